//! The form's product section: the choice of a product, and its settings under its own names.

use ha_lab_engine::scenario::products::{self, Product, Setting, SettingError};
use ha_lab_text::Lang;
use ha_lab_text::forms::products as text;
use serde_json::Value;

/// One setting of the product, ready to be shown.
#[derive(Clone, Debug, PartialEq)]
pub struct ProductField {
    /// The setting.
    pub setting: &'static Setting,
    /// What was typed, or else the value without the setting's own unit.
    pub text: String,
    /// Why the text was rejected.
    pub error: Option<String>,
    /// The note that the last edit adjusted this setting.
    pub note: Option<String>,
}

/// The settings that are being typed.
///
/// Each keystroke applies them to the document as it was before, so that a half-typed `ttl` doesn't lower the other timeouts for
/// good. While one is rejected they stay together, because changing another may be the fix.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct ProductEdit {
    before: Value,
    typed: Vec<(String, String)>,
    error: Option<Box<SettingError>>,
    adjusted: Vec<(String, String)>,
}

impl ProductEdit {
    pub fn error(&self) -> Option<&SettingError> {
        self.error.as_deref()
    }

    /// Records the text of a setting, and returns the resulting document.
    pub fn type_in(&mut self, product: &Product, document: &Value, name: &str, text: String) -> Value {
        if self.error.is_none() && self.typed.last().is_none_or(|(last, _)| last != name) {
            *self = Self { before: document.clone(), ..Self::default() };
        }
        self.typed.retain(|(other, _)| other != name);
        self.typed.push((name.to_owned(), text));
        let given: Vec<_> = self.typed.iter().map(|(name, text)| (name.as_str(), text.as_str())).collect();
        match product.apply(&self.before, &given) {
            Ok(applied) => {
                (self.error, self.adjusted) = (None, applied.adjusted);
                applied.document
            }
            Err(error) => {
                (self.error, self.adjusted) = (Some(error), Vec::new());
                self.before.clone()
            }
        }
    }

    /// Returns the fields of the document's product.
    pub fn fields(&self, document: &Value, lang: Lang) -> Vec<ProductField> {
        let readings = product_of(document).map_or_default(|product| product.read(document));
        let fields = readings.into_iter().map(|reading| {
            let setting = reading.setting;
            let value_in = |list: &[(String, String)]| {
                list.iter().find(|(name, _)| *name == setting.name).map(|(_, text)| text.clone())
            };
            let symbol = setting.unit.time().map_or("", |(symbol, _)| symbol);
            let error = self.error().filter(|error| self.typed[error.index].0 == setting.name);
            ProductField {
                setting,
                text: value_in(&self.typed)
                    .unwrap_or_else(|| reading.text.strip_suffix(symbol).unwrap_or(&reading.text).to_owned()),
                error: error.map(|error| text::setting_error(lang, error)),
                note: value_in(&self.adjusted).map(|value| text::adjusted(lang, &setting.name, &value)),
            }
        });
        fields.collect()
    }
}

/// Returns the product that a document names.
pub(super) fn product_of(document: &Value) -> Option<&'static Product> {
    products::product(document["product"].as_str()?)
}

/// Returns the document with the system of a typical deployment. The clients, faults, texts and what is drawn stay.
pub(super) fn with_deployment(document: &Value, product: &Product) -> Value {
    let mut changed = product.preset().over(document);
    let typical = product.deployment(product.typical_nodes()).unwrap_or_default();
    for part in ["product", "system", "router"] {
        changed[part] = typical[part].clone();
    }
    for option in ["speed_permille", "eye_times"] {
        changed["view"][option] = typical["view"][option].clone();
    }
    changed["until_us"] = typical["until_us"].as_u64().max(document["until_us"].as_u64()).into();
    changed
}

/// Removes the product's name from a document.
pub(super) fn remove_product(document: &mut Value) {
    if let Some(fields) = document.as_object_mut() {
        fields.remove("product");
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::Scenario;
    use ha_lab_engine::scenario::products::{product, products};
    use serde_json::json;

    use super::super::Draft;
    use super::*;

    fn patroni() -> Draft {
        let mut draft = Draft::of(&Scenario::default());
        draft.choose_product(product("patroni"));
        draft
    }

    fn field(draft: &Draft, name: &str) -> ProductField {
        draft.product_fields(Lang::En).into_iter().find(|field| field.setting.name == name).unwrap()
    }

    fn product_name(draft: &Draft) -> Option<String> {
        draft.scenario().unwrap().product
    }

    #[test]
    #[ignore = "slow; ./dev ci runs it"]
    fn every_product_can_follow_every_other() {
        for first in products() {
            let mut start = Draft::of(&Scenario::default());
            start.choose_product(Some(first));
            for second in products() {
                let mut draft = start.clone();
                draft.choose_product(Some(second));
                assert_eq!(product_name(&draft).as_ref(), Some(&second.name), "after {}", first.name);
            }
        }
    }

    #[test]
    fn a_half_typed_value_leaves_no_trace() {
        let mut draft = patroni();
        draft.type_setting("ttl", "2".into());
        assert_eq!(field(&draft, "ttl").error.unwrap(), "ttl must be from 20s to 3600s, not 2.");
        assert!(!draft.is_valid() && draft.scenario().is_none());
        draft.type_setting("ttl", "20".into());
        assert_eq!(field(&draft, "loop_wait").note.unwrap(), "loop_wait was adjusted to 1s.");
        draft.type_setting("ttl", "200".into());
        let loop_wait = field(&draft, "loop_wait");
        assert_eq!((&*loop_wait.text, loop_wait.note), ("10", None));
        assert_eq!(product("patroni").unwrap().changed_settings(draft.document()), [("ttl", "200s".into())]);
    }

    #[test]
    fn a_rejected_value_can_be_fixed_in_another_field() {
        let mut draft = patroni();
        draft.type_setting("loop_wait", "20".into());
        assert!(field(&draft, "loop_wait").error.unwrap().contains("loop_wait + 2 × retry_timeout ≤ ttl"));
        draft.type_setting("ttl", "1min".into());
        let changed = product("patroni").unwrap().changed_settings(draft.document());
        assert_eq!(changed, [("ttl", "60s".into()), ("loop_wait", "20s".into())]);
        assert!(draft.is_valid());
    }

    #[test]
    fn the_product_follows_the_kind_of_system() {
        let mut draft = Draft::of(&Scenario::default());
        draft.lay(&product("patroni").unwrap().preset());
        draft.lay(&product("haproxy").unwrap().preset());
        draft.set("/system/master_standby/decision/manager/claim/ttl_us", json!(45_000_000));
        assert_eq!((product_name(&draft).as_deref(), &*field(&draft, "ttl").text), (Some("patroni"), "45"));
        draft.set("/system/master_standby/decision", json!("majority"));
        assert_eq!(product_name(&draft), None);
    }
}
