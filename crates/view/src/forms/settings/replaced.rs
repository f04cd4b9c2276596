//! The settings that a preset replaced, with the names and units of the form.

use ha_lab_engine::scenario::{Change, changes, parse_lenient, to_value};
use ha_lab_text::Lang;
use serde_json::Value;

use super::{Field, Page, fields, pointer, variant};
use crate::results::compare::value_text;

/// One setting that a preset replaced.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Replaced {
    /// Its path in the scenario file.
    pub path: String,
    /// Its label; empty if the form has no field for it.
    pub name: &'static str,
    /// The old value.
    pub from: String,
    /// The new value.
    pub to: String,
}

/// Returns every setting that differs between the two documents, those of the system first.
pub(super) fn replaced(before: &Value, after: &Value, lang: Lang) -> Vec<Replaced> {
    let [old, new] = [before, after].map(|document| Side::of(document, lang));
    let (system, others): (Vec<_>, Vec<_>) = changes(before, after)
        .into_iter()
        .filter(|change| change.path != "product")
        .partition(|change| change.path.starts_with("system"));
    let row = |Change { path, .. }| {
        let at = pointer(&path);
        let name = old.field(&at).or_else(|| new.field(&at)).map_or("", |field| field.label.name);
        Replaced { path, name, from: old.value(&at, lang), to: new.value(&at, lang) }
    };
    system.into_iter().chain(others).map(row).collect()
}

/// A document with its defaults, and all of its form fields.
struct Side {
    document: Value,
    fields: Vec<Field>,
}

impl Side {
    fn of(document: &Value, lang: Lang) -> Self {
        let document = to_value(&parse_lenient(document));
        let fields = Page::ALL.iter().copied().flat_map(|page| fields(&document, page, lang)).collect();
        Self { document, fields }
    }

    /// Returns the last field at a pointer: for an optional number, the number rather than its switch.
    fn field(&self, pointer: &str) -> Option<&Field> {
        self.fields.iter().rfind(|field| field.pointer == pointer)
    }

    fn value(&self, pointer: &str, lang: Lang) -> String {
        let in_words = self.field(pointer).map(|field| value_text(field, &self.document, lang));
        in_words.filter(|words| !words.is_empty()).unwrap_or_else(|| match self.document.pointer(pointer) {
            None | Some(Value::Null | Value::Bool(false)) => lang.texts().switched_off.to_owned(),
            Some(Value::Bool(true)) => lang.texts().switched_on.to_owned(),
            Some(name @ Value::String(_)) => variant(name).to_owned(),
            Some(other) => other.to_string(),
        })
    }
}
