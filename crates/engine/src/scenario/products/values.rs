//! The values of all settings of a product, their conversion from and to scenario fields, and the formulas in its table.

use crate::scenario::defaults::complete;
use serde_json::Value;

use super::fields::{self, Fields};
use super::{Product, Setting, combined};

/// A value for each setting of a product.
#[derive(Clone)]
pub(super) struct Values<'a> {
    pub product: &'a Product,
    /// In the order of the product's settings; `None` for a setting that doesn't apply to the scenario.
    slots: Vec<Option<Value>>,
    pub nodes: Option<usize>,
}

impl<'a> Values<'a> {
    pub fn defaults(product: &'a Product) -> Self {
        let mut values = Self { product, slots: vec![None; product.settings.len()], nodes: None };
        for setting in &product.settings {
            values.set(&setting.name, values.default_of(setting));
        }
        values
    }

    /// Reads the values from a document. A setting whose condition is not met has its default.
    pub fn read(product: &'a Product, document: &Value) -> Self {
        let document = complete(document);
        let apps = || Some(fields::get(&document, "service.app.nodes")?.as_u64()? as usize);
        let nodes = if product.tier.is_some() { apps() } else { fields::nodes(&document) };
        let mut values = Self { product, slots: Vec::new(), nodes };
        values.slots.extend(product.settings.iter().map(|setting| {
            match setting.fields.iter().find_map(|path| fields::get(&document, path)) {
                Some(field) => {
                    combined::read_instead_of_field(product, &setting.name, &document).or_else(|| setting.decode(field))
                }
                None => combined::read(product, &setting.name, &document),
            }
        }));
        for setting in product.settings.iter().filter(|setting| setting.needs.is_some()) {
            match values.is_active(setting) {
                Some(true) => {}
                Some(false) => values.set(&setting.name, values.default_of(setting)),
                None => values.set(&setting.name, None),
            }
        }
        values
    }

    /// Returns the scenario fields that these values determine.
    pub fn fields(&self) -> Fields {
        let mut fields = combined::write(self).unwrap_or_default();
        for setting in self.product.settings.iter().filter(|setting| self.is_active(setting) == Some(true)) {
            if let Some(value) = self.get(&setting.name) {
                fields.extend(setting.fields.iter().map(|path| (path.clone(), setting.encode(value))));
            }
        }
        fields
    }

    fn index(&self, name: &str) -> usize {
        let index = self.product.settings.iter().position(|setting| setting.name == name);
        index.unwrap_or_else(|| panic!("{name} is in the table of {}", self.product.name))
    }

    pub fn get(&self, name: &str) -> Option<&Value> {
        self.slots[self.index(name)].as_ref()
    }

    pub fn number(&self, name: &str) -> Option<u64> {
        self.get(name)?.as_u64()
    }

    /// Returns one node's value. A list that is too short leaves the default.
    pub fn of_node(&self, name: &str, node: usize) -> Option<Value> {
        match self.get(name)? {
            Value::Array(each) => {
                each.get(node).cloned().or_else(|| self.default_of(&self.product.settings[self.index(name)]))
            }
            shared => Some(shared.clone()),
        }
    }

    pub fn flag(&self, name: &str) -> Option<bool> {
        self.get(name)?.as_bool()
    }

    pub fn text(&self, setting: &Setting) -> Option<String> {
        self.get(&setting.name).map(|value| setting.format(value))
    }

    pub fn set(&mut self, name: &str, value: Option<Value>) {
        let index = self.index(name);
        self.slots[index] = value;
    }

    /// Returns a setting's default, which may depend on the other values.
    pub fn default_of(&self, setting: &Setting) -> Option<Value> {
        match setting.default_formula() {
            Some(formula) => Some((self.evaluate(formula)?.round() as u64).into()),
            None => combined::default_of(self, setting).or_else(|| setting.default_value()),
        }
    }

    /// Whether a setting's condition is met. Returns `None` if the setting that it depends on doesn't apply.
    pub fn is_active(&self, setting: &Setting) -> Option<bool> {
        let Some(condition) = &setting.needs else { return Some(true) };
        let (name, wanted) = condition.split_once(['=', '≠']).expect("a condition compares a setting with a value");
        let other = &self.product.settings[self.index(name.trim())];
        let value = self.get(&other.name)?;
        let each = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
        Some(each.iter().any(|value| (other.format(value) == wanted.trim()) == condition.contains('=')))
    }

    /// Whether a rule such as `a + 2 × b ≤ c` is violated. It is not if one of its settings has no effect.
    pub fn violates(&self, rule: &str) -> bool {
        let (left, right) = rule.split_once(['≤', '<']).expect("a rule is an inequality");
        let sides = self.evaluate(left).zip(self.evaluate(right));
        sides.is_some_and(|(left, right)| if rule.contains('<') { left >= right } else { left > right })
    }

    /// Evaluates a sum of products of numbers and names.
    fn evaluate(&self, formula: &str) -> Option<f64> {
        let factor = |word: &str| match word.trim() {
            "nodes" => self.nodes.map(|nodes| nodes as f64),
            word => word.parse().ok().or_else(|| {
                let is_active = self.is_active(&self.product.settings[self.index(word)])?;
                // A set of nodes counts as its last one, so that `< nodes` holds for both forms.
                let value = self.get(word)?;
                value
                    .as_array()
                    .and_then(|nodes| nodes.last())
                    .unwrap_or(value)
                    .as_u64()
                    .filter(|_| is_active)
                    .map(|number| number as f64)
            }),
        };
        formula.split('+').map(|term| term.split('×').map(factor).product::<Option<f64>>()).sum()
    }
}

/// Whether a rule mentions this name.
pub(super) fn mentions(rule: &str, name: &str) -> bool {
    rule.split(['≤', '<', '+', '×']).any(|word| word.trim() == name)
}
