//! Options as their types name them: a new one appears in the form by itself, behind those that have a place of their own.

use ha_lab_engine::scenario::Scenario;
use ha_lab_systems::ha::options::{self, FieldType, HasOptions};
use ha_lab_text::{self as i18n, Label};
use serde_json::json;

use super::{Control, Field, Form};

/// Which options of a part are shown.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Which {
    /// These, in this order.
    Only(&'static [&'static str]),
    /// All others.
    AllBut(&'static [&'static str]),
}

/// All of them.
pub(crate) const ALL: Which = Which::AllBut(&[]);

impl Form<'_> {
    /// The numbers and flags of what stands there.
    pub(crate) fn options(&mut self, at: &str, which: Which) -> &mut [Field] {
        self.named(at, which, false)
    }

    /// The same where they belong to the field above.
    pub(crate) fn inner_options(&mut self, at: &str, which: Which) {
        self.named(at, which, true);
    }

    #[inline(never)]
    fn named(&mut self, at: &str, which: Which, inner: bool) -> &mut [Field] {
        let before = self.fields.len();
        let (part, all) = options_at(at);
        let shown: Vec<&options::Field> = match which {
            Which::Only(names) => names.iter().filter_map(|name| all.iter().find(|one| one.name == *name)).collect(),
            Which::AllBut(names) => all.iter().filter(|one| !names.contains(&one.name)).collect(),
        };
        for option in shown {
            self.option(at, part, option, inner);
        }
        &mut self.fields[before..]
    }

    fn option(&mut self, at: &str, part: &str, option: &options::Field, inner: bool) {
        let pointer = format!("{at}/{}", option.name);
        let said = |name: &str| i18n::option(self.lang, part, name);
        let label = said(option.name).unwrap_or(Label { name: "", explain: "" });
        match (option.holds, option.when_on) {
            (FieldType::Flag, _) => self.add(&pointer, label, Control::Flag, inner),
            (FieldType::Number { unit, .. }, None) => self.add(&pointer, label, Control::Number(unit.into()), inner),
            (FieldType::Number { unit, .. }, Some(when_on)) => {
                // The switch may have words of its own.
                let switch = said(&format!("has_{}", option.name)).unwrap_or(label);
                self.add(&pointer, switch, Control::Present(json!(when_on)), inner);
                self.number_if_any(&pointer, label, unit.into());
            }
            (FieldType::Length(_) | FieldType::Part(_), _) => {}
        }
    }
}

/// The options of what stands at a pointer, and what it is called. The items of a list are called as the list.
fn options_at(pointer: &str) -> (&str, &'static [options::Field]) {
    let names = pointer.split('/').skip(1).filter(|name| !name.starts_with(|letter: char| letter.is_ascii_digit()));
    names.fold(("", Scenario::OPTIONS), |(_, all), name| {
        let inner = all.iter().find_map(|option| match option.holds {
            FieldType::Part(inner) if option.name.trim_end_matches("[]") == name => Some(inner),
            _ => None,
        });
        (name, inner.unwrap_or_default())
    })
}

#[cfg(test)]
mod tests {
    use ha_lab_text::Lang;

    use super::*;

    /// Calls `found` for each option that can be filled in, with what it belongs to.
    fn visit(part: &str, fields: &[options::Field], found: &mut impl FnMut(&str, &options::Field)) {
        for field in fields {
            match field.holds {
                // What is done is described by the form of the schedule.
                FieldType::Part(_) if ["scheduled[]", "recurring[]"].contains(&field.name) => {}
                FieldType::Part(inner) => visit(field.name.trim_end_matches("[]"), inner, found),
                FieldType::Number { .. } | FieldType::Flag => found(part, field),
                FieldType::Length(_) => {}
            }
        }
    }

    #[test]
    fn every_option_has_a_name_and_an_explanation() {
        visit("", Scenario::OPTIONS, &mut |part, field| {
            let is_for_people = field.name != "version" && !field.name.ends_with("[]");
            for lang in Lang::ALL.into_iter().filter(|_| is_for_people) {
                let label = i18n::option(lang, part, field.name);
                assert!(label.is_some(), "{part}.{}: it needs its two sentences in i18n/labels.rs", field.name);
            }
        });
    }
}
