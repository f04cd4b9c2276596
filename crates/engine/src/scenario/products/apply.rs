//! Applies a product's settings to a scenario document, and reads them back.

use crate::scenario::defaults::complete;
use ha_lab_typed::NumberError;
use ha_lab_typed::json::shorten;
use serde_json::Value;

use super::super::document::Text;
use super::setting::flag;
use super::values::{Values, mentions};
use super::{Product, Setting, Unit, combined, fields, is_same_name, letters, vrrp_state};

/// A document with settings applied.
#[derive(Clone, Debug, PartialEq)]
pub struct Applied {
    /// The changed document. Only the settings have been validated.
    pub document: Value,
    /// The settings that were rounded, or that the product lowers to meet one of its rules, with the values in effect.
    pub adjusted: Vec<(String, String)>,
}

/// The value of a setting in a document.
#[derive(Clone, Debug, PartialEq)]
pub struct Reading<'a> {
    /// The setting.
    pub setting: &'a Setting,
    /// The value as you would type it, such as `30s`.
    pub text: String,
    /// Whether the value is the default.
    pub is_default: bool,
    /// Whether the condition in [`Setting::needs`] is met.
    pub is_active: bool,
}

/// A setting that was rejected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SettingError {
    /// The setting's position in the given list.
    pub index: usize,
    /// The product's title.
    pub product: String,
    /// The name as it was typed, shortened.
    pub name: String,
    /// The value as it was typed, shortened.
    pub found: String,
    /// Why it was rejected.
    pub problem: SettingProblem,
    /// What to write instead, or what the lab does instead.
    pub hint: Option<Text>,
}

/// Why a setting was rejected. The enum is exhaustive, so that a new variant doesn't compile until it has its text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SettingProblem {
    /// The table has no such name.
    Unknown {
        /// The setting that was probably meant.
        closest: Option<String>,
        /// All settings.
        known: Vec<String>,
    },
    /// The real product has this setting, but the lab doesn't model it.
    NotModelled,
    /// The scenario lacks the part that the setting controls.
    NotApplicable,
    /// The text is not a value of this unit.
    Invalid(Unit),
    /// The number can be read in two ways.
    Ambiguous(NumberError),
    /// The number is outside these limits.
    OutOfRange {
        /// The smallest value.
        min: String,
        /// The largest value.
        max: String,
    },
    /// The setting has no effect unless this condition is met.
    Needs(String),
    /// The values violate one of the product's rules.
    Rule {
        /// The rule, such as `quorum ≤ sentinels`.
        rule: String,
        /// The names in the rule, with their values.
        values: Vec<(String, String)>,
    },
}

impl Product {
    /// Applies settings, given as the names and values that the user typed. Their order doesn't matter, except that the last
    /// value of a name counts. Fields that don't depend on a changed setting stay as they are.
    ///
    /// # Errors
    ///
    /// Returns the first setting that is unknown, invalid or without effect, or that violates a rule of the product.
    pub fn apply(&self, document: &Value, given: &[(&str, &str)]) -> Result<Applied, Box<SettingError>> {
        let error = |index: usize, problem| {
            let (name, found) = given[index];
            let has_hint = matches!(
                problem,
                SettingProblem::Unknown { .. }
                    | SettingProblem::NotModelled
                    | SettingProblem::Invalid(_)
                    | SettingProblem::Needs(_)
            );
            let hint = self
                .hints
                .iter()
                .find(|(known, _)| has_hint && known.split(", ").any(|known| is_same_name(name, known)));
            Box::new(SettingError {
                index,
                product: self.title.clone(),
                name: shorten(name),
                found: shorten(found),
                problem,
                hint: hint.map(|(_, hint)| hint.clone()),
            })
        };
        let before = Values::read(self, document);
        let mut wanted = before.clone();
        let (mut settings, mut is_master) = (Vec::new(), Vec::new());
        for (index, (name, text)) in given.iter().enumerate() {
            if vrrp_state::is_state(self, name) {
                is_master = vrrp_state::read(text).map_err(|problem| error(index, problem))?;
                continue;
            }
            if self.always_has(name, text) {
                continue;
            }
            let setting = self.setting(name).ok_or_else(|| error(index, self.unknown(name)))?;
            before.get(&setting.name).ok_or_else(|| error(index, SettingProblem::NotApplicable))?;
            wanted.set(&setting.name, Some(setting.read(text).map_err(|problem| error(index, problem))?));
            settings.push((index, setting));
        }
        let is_given = |name: &str| settings.iter().any(|(_, setting)| setting.name == name);
        // A value that follows its formula keeps following it.
        for setting in self.settings.iter().filter(|setting| !is_given(&setting.name)) {
            if before.get(&setting.name) == before.default_of(setting).as_ref() {
                wanted.set(&setting.name, wanted.default_of(setting));
            }
        }
        let mut after = wanted.clone();
        combined::adjust(&mut after, &is_given);
        if is_master.contains(&true) {
            vrrp_state::cancel_nopreempt(&mut after, &is_master);
        }
        for (index, setting) in settings.iter().rev() {
            check(&after, setting).map_err(|problem| error(*index, problem))?;
        }

        let unchanged = before.fields();
        let changed = after.fields().into_iter().filter(|field| !unchanged.contains(field));
        let document = fields::write(document, changed.collect());
        let adjusted = self.read(&document).into_iter().filter(|reading| reading.is_active);
        let adjusted = adjusted.filter(|reading| wanted.text(reading.setting).is_some_and(|text| text != reading.text));
        Ok(Applied {
            adjusted: adjusted.map(|reading| (reading.setting.name.clone(), reading.text)).collect(),
            document,
        })
    }

    /// Returns the value of every setting that applies to the document, in the table's order.
    pub fn read(&self, document: &Value) -> Vec<Reading<'_>> {
        let values = Values::read(self, document);
        let readings = self.settings.iter().filter_map(|setting| {
            Some(Reading {
                setting,
                text: values.text(setting)?,
                is_default: values.get(&setting.name) == values.default_of(setting).as_ref(),
                is_active: values.is_active(setting)?,
            })
        });
        readings.collect()
    }

    /// Returns the settings that differ from their defaults, as a list that [`Self::apply`] accepts for a typical deployment
    /// with as many nodes, or after [`Self::install`]. It leaves out values that the real product rejects, so the document
    /// may differ in more than these.
    pub fn changed_settings(&self, document: &Value) -> Vec<(&str, String)> {
        let typical = match self.tier {
            Some(_) => Some(self.install(document)),
            None => fields::nodes(&complete(document)).and_then(|nodes| self.deployment(nodes)),
        };
        let Some(typical) = typical else { return Vec::new() };
        let readings = self.read(document).into_iter().filter(|reading| !reading.is_default);
        let mut changed: Vec<_> = readings.map(|reading| (reading.setting.name.as_str(), reading.text)).collect();
        loop {
            let given: Vec<_> = changed.iter().map(|(name, text)| (*name, text.as_str())).collect();
            let Err(error) = self.apply(&typical, &given) else { return changed };
            changed.remove(error.index);
        }
    }

    /// Whether a setting that can't be changed has this value in the lab.
    fn always_has(&self, name: &str, text: &str) -> bool {
        let is_value =
            |value: &str| text.trim().eq_ignore_ascii_case(value) || flag(text).is_some() && flag(text) == flag(value);
        self.fixed.iter().any(|(known, value)| is_same_name(name, known) && is_value(value))
    }

    fn unknown(&self, name: &str) -> SettingProblem {
        if self.has_setting(name) {
            return SettingProblem::NotModelled;
        }
        let known: Vec<String> = self.settings.iter().map(|setting| setting.name.clone()).collect();
        let typed: String = letters(name).take(64).collect();
        let distances = known.iter().filter_map(|name| {
            let known: String = letters(name).collect();
            let distance = strsim::levenshtein(&typed, &known);
            (distance <= known.len().div_ceil(4) || typed.len() > 3 && known.contains(&typed))
                .then_some((distance, name))
        });
        SettingProblem::Unknown { closest: distances.min().map(|(_, name)| name.clone()), known }
    }
}

/// Checks a given setting's condition, and the rules that mention it.
fn check(values: &Values<'_>, setting: &Setting) -> Result<(), SettingProblem> {
    if let Some(condition) = &setting.needs
        && values.is_active(setting) != Some(true)
        && values.get(&setting.name) != values.default_of(setting).as_ref()
    {
        return Err(SettingProblem::Needs(condition.clone()));
    }
    let product = values.product;
    let Some(rule) = product.rules.iter().find(|rule| mentions(rule, &setting.name) && values.violates(rule)) else {
        return Ok(());
    };
    let settings = product.settings.iter().filter_map(|setting| Some((setting.name.clone(), values.text(setting)?)));
    let nodes = values.nodes.map(|nodes| ("nodes".to_owned(), nodes.to_string()));
    let values = settings.chain(nodes).filter(|(name, _)| mentions(rule, name)).collect();
    Err(SettingProblem::Rule { rule: rule.clone(), values })
}
