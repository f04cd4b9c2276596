//! The settings that you are editing, as a JSON document and as the text of the JSON tab.
//!
//! Typed text is kept verbatim, even if it is invalid, until a field or a preset changes the document. While the text is not a
//! JSON object, the other tabs show no fields, because changing one would discard the text.

use ha_lab_engine::scenario::products::{Product, SettingError, product};
use ha_lab_engine::scenario::timings::Timing;
use ha_lab_engine::scenario::{Problem, Scenario, normalize_numbers, parse, to_text, to_value, with_defaults};
use ha_lab_text::Lang;
use serde_json::Value;

use super::lists::follow_zones;
use super::product::{ProductEdit, ProductField, product_of, remove_product, with_deployment};
use super::replaced::{Replaced, replaced};

/// Settings that have not been applied yet.
#[derive(Clone, Debug, PartialEq)]
pub struct Draft {
    /// The most recent JSON object.
    document: Value,
    /// The text of the JSON tab, if it was edited last.
    typed: Option<String>,
    /// Whether the text is a JSON object.
    is_object: bool,
    is_changed: bool,
    /// The name of the preset that made the last change, and the document before it.
    last_preset: Option<(String, Value)>,
    product_edit: ProductEdit,
    /// The validation errors.
    pub problems: Vec<Problem>,
}

impl Draft {
    /// Creates a draft of a scenario.
    pub fn of(scenario: &Scenario) -> Self {
        Self {
            document: to_value(scenario),
            typed: None,
            is_object: true,
            is_changed: false,
            last_preset: None,
            product_edit: ProductEdit::default(),
            problems: Vec::new(),
        }
    }

    /// Returns the document, or the most recent one if the text is not a JSON object.
    pub fn document(&self) -> &Value {
        &self.document
    }

    /// Returns the document for the form fields, or `null` if the text is not a JSON object.
    pub fn fields(&self) -> &Value {
        if self.is_object { &self.document } else { &Value::Null }
    }

    /// Returns the text of the JSON tab.
    pub fn text(&self) -> String {
        self.typed.clone().unwrap_or_else(|| to_text(&self.document))
    }

    /// Replaces the text of the JSON tab.
    pub fn type_in(&mut self, text: String) {
        self.problems = check(&text);
        let mut document = serde_json::from_str(&text).ok().filter(Value::is_object);
        document.iter_mut().for_each(normalize_numbers);
        self.is_object = document.is_some();
        self.document = document.as_ref().map_or_else(|| std::mem::take(&mut self.document), with_defaults);
        (self.typed, self.is_changed, self.last_preset) = (Some(text), true, None);
        self.product_edit = ProductEdit::default();
    }

    /// Sets the field at a JSON pointer. If that makes it another kind of system, the document loses its product.
    pub fn set(&mut self, pointer: &str, value: Value) {
        if !self.is_object {
            return;
        }
        let product = self.product().filter(|product| product.describes(&self.document));
        if pointer == "/network/zones" {
            follow_zones(&mut self.document, &value);
        }
        if let Some(slot) = self.document.pointer_mut(pointer) {
            *slot = value;
            self.document = with_defaults(&self.document);
            if product.is_some_and(|product| !product.describes(&self.document)) {
                remove_product(&mut self.document);
            }
            self.document_changed();
        }
    }

    /// Returns the document's product.
    pub fn product(&self) -> Option<&'static Product> {
        product_of(self.fields())
    }

    /// Replaces the system with a typical deployment of a product. With `None` the system stays, without a product.
    pub fn choose_product(&mut self, product: Option<&Product>) {
        if self.is_object {
            match product {
                Some(product) => self.document = with_defaults(&with_deployment(&self.document, product)),
                None => remove_product(&mut self.document),
            }
            self.document_changed();
        }
    }

    /// Returns the settings of the document's product.
    pub fn product_fields(&self, lang: Lang) -> Vec<ProductField> {
        self.product_edit.fields(self.fields(), lang)
    }

    /// Sets one of the product's settings to the text that was typed.
    pub fn type_setting(&mut self, name: &str, text: String) {
        let Some(product) = self.product() else { return };
        let mut edit = std::mem::take(&mut self.product_edit);
        self.document = with_defaults(&edit.type_in(product, &self.document, name, text));
        self.document_changed();
        self.product_edit = edit;
    }

    /// Returns the product's setting that was rejected.
    pub fn setting_error(&self) -> Option<&SettingError> {
        self.product_edit.error()
    }

    /// Whether the draft can be applied.
    pub fn is_valid(&self) -> bool {
        self.problems.is_empty() && self.setting_error().is_none()
    }

    /// Applies a timing preset, and names its product unless the preset covers only a part of the system.
    pub fn lay(&mut self, timing: &Timing) {
        // A second click must not clear the list of what the first one replaced.
        if self.is_object && self.before(timing).is_none() {
            let before = self.document.clone();
            self.document = timing.over(&before);
            if product(&timing.name).is_some_and(|product| product.describes(&self.document)) {
                self.document["product"] = timing.name.as_str().into();
            }
            self.document_changed();
            self.last_preset = Some((timing.name.clone(), before));
        }
    }

    /// Returns the settings that this preset replaced, if it made the last change.
    pub fn replaced_by(&self, timing: &Timing, lang: Lang) -> Vec<Replaced> {
        self.before(timing).map_or_default(|before| replaced(before, &self.document, lang))
    }

    fn before(&self, timing: &Timing) -> Option<&Value> {
        self.last_preset.as_ref().filter(|(name, _)| *name == timing.name).map(|(_, before)| before)
    }

    /// Returns the scenario, if the draft is valid.
    pub fn scenario(&self) -> Option<Scenario> {
        parse(&self.text()).ok().filter(|_| self.setting_error().is_none())
    }

    /// Whether the draft has been edited.
    pub fn is_changed(&self) -> bool {
        self.is_changed
    }

    fn document_changed(&mut self) {
        (self.typed, self.is_changed, self.last_preset) = (None, true, None);
        self.product_edit = ProductEdit::default();
        self.problems = check(&to_text(&self.document));
    }
}

fn check(text: &str) -> Vec<Problem> {
    parse(text).err().map_or_else(Vec::new, |problems| problems.0)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn typed_text_is_kept_verbatim() {
        let mut draft = Draft::of(&Scenario::default());
        let original = draft.text();
        for text in ["", "{", "{\"version\": 1,", "{ \"version\" : 1 ,\n\n \"seed\":7}", "[1]"] {
            draft.type_in(text.into());
            assert_eq!(draft.text(), text);
        }
        assert!(draft.scenario().is_none() && !draft.problems.is_empty(), "a list is not a scenario");
        draft.type_in("{ \"version\" : 1 ,\n \"seed\":7 }".into());
        assert_eq!(draft.scenario().map(|scenario| scenario.seed), Some(7), "the typed text is applied");
        draft.type_in(original);
        assert_eq!(draft.scenario(), Some(Scenario::default()));
        assert!(draft.is_changed() && !Draft::of(&Scenario::default()).is_changed());
    }

    #[test]
    fn a_preset_lists_what_it_replaced_until_the_next_change() {
        let preset =
            |name: &str| ha_lab_engine::scenario::timings::timings().iter().find(|timing| timing.name == name).unwrap();
        let (patroni, etcd) = (preset("patroni"), preset("etcd"));
        let mut draft = Draft::of(&Scenario::default());
        draft.set("/system/master_standby/replication/mode", json!("sync"));
        draft.lay(patroni);
        draft.lay(patroni);
        let rows = draft.replaced_by(patroni, Lang::En);
        let row = |path: &str| rows.iter().find(|row| row.path == path).map(|row| (&*row.from, &*row.to));
        let labels = Lang::En.options();
        assert_eq!(row("system.master_standby.replication.mode"), Some((labels.sync.name, labels.asynchronous.name)));
        assert_eq!(row("network.between_nodes.lo_us"), Some(("140 ms", "0.2 ms")));
        assert_eq!(draft.replaced_by(etcd, Lang::En), []);
        draft.set("/seed", json!(8));
        assert_eq!(draft.replaced_by(patroni, Lang::En), []);

        let mut draft = Draft::of(&Scenario::default());
        draft.lay(etcd);
        let first = &draft.replaced_by(etcd, Lang::Zh)[0];
        assert_eq!((&*first.path, first.name), ("system", Lang::Zh.options().system.name));
    }

    /// A field on another tab must not discard unfinished text.
    #[test]
    fn a_field_cannot_overwrite_unfinished_text() {
        let mut draft = Draft::of(&Scenario::default());
        draft.type_in("{\"version\": 1, \"seed\": 7".into());
        assert!(draft.fields().is_null() && draft.document().is_object());
        draft.set("/seed", json!(8));
        assert_eq!(draft.text(), "{\"version\": 1, \"seed\": 7");
        draft.type_in("{\"version\": 1, \"seed\": 7}".into());
        draft.set("/seed", json!(8));
        assert_eq!(draft.scenario().map(|scenario| scenario.seed), Some(8));
    }
}
