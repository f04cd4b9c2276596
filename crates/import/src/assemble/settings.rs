//! Checks a part's settings against its product's table, and lists each setting as used, assumed or not modelled.

use ha_lab_engine::scenario::products::{Applied, Product, Setting, SettingError, SettingProblem};
use ha_lab_typed::{self as typed, Quantity};
use serde_json::Value as Json;

use crate::part::{Given, Part};
use crate::report::{Assumed, Note, Reason, Unmodelled, Used};
use crate::template::Value;

/// The lists of an import.
#[derive(Default)]
pub(super) struct Lists {
    pub used: Vec<Used>,
    pub assumed: Vec<Assumed>,
    pub unmodelled: Vec<Unmodelled>,
    pub notes: Vec<Note>,
}

/// Settings by name, with their values as text.
pub(super) type Settings = Vec<(String, String)>;

/// A product's table, with the settings that follow from the rest of the system.
pub(super) struct Table {
    pub product: &'static Product,
    /// The document that the settings are applied to.
    pub document: Json,
    pub implied: Settings,
}

/// The settings of a part that its table accepts.
pub(super) struct Accepted {
    /// The settings to write into the scenario.
    pub written: Settings,
    /// The value in effect of every setting.
    pub effective: Settings,
    /// The table's document with the settings applied.
    pub document: Json,
}

impl Lists {
    /// Applies a part's settings, and lists those for which `is_listed` holds.
    pub fn apply(&mut self, part: &Part, table: &Table, is_listed: impl Fn(&str) -> bool) -> Accepted {
        self.unmodelled.extend(part.unmodelled.iter().cloned());
        self.notes.extend(part.notes.iter().cloned());
        let (applied, written, rejected) = accept(part, table);
        let product = part.product;
        let readings = table.product.read(&applied.document);
        let applies = |name| readings.iter().any(|reading| table.product.setting(name) == Some(reading.setting));
        for given in part.given.iter().filter(|given| !applies(given.name) && given.place.line > 0) {
            self.unmodelled.push(Unmodelled { product, setting: given.name.to_owned(), place: given.place.clone() });
        }
        for reading in readings.iter().filter(|reading| is_listed(&reading.setting.name)) {
            let (setting, mut value) = (reading.setting.name.clone(), reading.text.clone());
            let given = part.given.iter().find(|given| table.product.setting(given.name) == Some(reading.setting));
            let error = given.and_then(|given| rejected.iter().find(|error| error.name == given.name));
            let reason = match (given, error) {
                (Some(Given { place, .. }), Some(SettingError { problem: SettingProblem::Needs(_), .. }))
                    if place.line > 0 && setting == "timeout queue" =>
                {
                    self.unmodelled.push(Unmodelled { product, setting, place: place.clone() });
                    continue;
                }
                (Some(Given { place, .. }), Some(error)) if place.line > 0 || place.file.is_empty() => {
                    Reason::Rejected { error: Box::new(error.clone()), place: place.clone() }
                }
                _ if !reading.is_active => continue,
                (None, _) => {
                    if rounds_to_ticks(product, &setting) {
                        value = reading.setting.default_text();
                    }
                    Reason::NotSet
                }
                // Line 0 of a file stands for a default that its reader supplied.
                (Some(Given { place, .. }), _) if place.line == 0 && !place.file.is_empty() => Reason::NotSet,
                (Some(Given { value: Value::Missing(variable), place, .. }), _) => {
                    Reason::Variable(variable.clone(), place.clone())
                }
                (Some(Given { value: Value::Default { variable, .. }, place, .. }), _) => {
                    Reason::VariableDefault(variable.clone(), place.clone())
                }
                (Some(Given { is_simplified: true, place, .. }), _) => Reason::Simplified(place.clone()),
                (Some(Given { value: Value::Literal(text), place, name, .. }), _) => {
                    let is_clamped = written.iter().any(|(other, value)| other == name && value != text);
                    if !is_clamped && applied.adjusted.iter().all(|(name, _)| *name != setting) {
                        self.used.push(Used { product, setting, value, place: place.clone() });
                        continue;
                    }
                    if !is_clamped && rounds_to_ticks(product, &setting) {
                        let (written, place) = (format!("{}ms", text.trim_end_matches("ms")), place.clone());
                        self.used.push(Used {
                            product,
                            setting: setting.clone(),
                            value: written.clone(),
                            place: place.clone(),
                        });
                        self.notes.push(Note::Adjusted { setting, written, effective: value, place });
                        continue;
                    }
                    self.notes.push(Note::Balancer(crate::BalancerNote::Nearest(name, value.clone(), place.clone())));
                    Reason::Simplified(place.clone())
                }
            };
            self.assumed.push(Assumed { product, setting, value, reason });
        }
        let effective = readings.into_iter().map(|reading| (reading.setting.name.clone(), reading.text)).collect();
        Accepted { written, effective, document: applied.document }
    }
}

/// Whether the program itself rounds a setting down to whole heartbeats, although it reports the value that it was given.
fn rounds_to_ticks(product: &Product, setting: &str) -> bool {
    product.name == "etcd" && setting == "election-timeout"
}

/// Applies as many settings as the table accepts. Returns the result, those settings, and the errors of the others.
fn accept(part: &Part, table: &Table) -> (Applied, Settings, Vec<SettingError>) {
    let known = part.given.iter().filter(|given| table.product.setting(given.name).is_some());
    let given: Settings = known.filter_map(|given| Some((given.name.into(), given.value.text()?.into()))).collect();
    let mut settings = table.implied.clone();
    settings.retain(|(name, _)| given.iter().all(|(other, _)| other != name));
    settings.extend(given);
    let mut rejected = Vec::new();
    // Each round removes a setting, or moves one into its range.
    loop {
        let pairs: Vec<_> = settings.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
        let error = match table.product.apply(&table.document, &pairs) {
            Ok(applied) => return (applied, settings, rejected),
            Err(error) => *error,
        };
        let (name, value) = &mut settings[error.index];
        if let Some(limit) = table.product.setting(name).and_then(|setting| nearest(setting, value, &error.problem)) {
            *value = limit;
        } else {
            settings.remove(error.index);
            rejected.push(error);
        }
    }
}

/// Returns the limit that a number exceeds. That is closer to the truth than the default.
fn nearest(setting: &Setting, value: &str, problem: &SettingProblem) -> Option<String> {
    let SettingProblem::OutOfRange { min, max } = problem else { return None };
    let quantity = setting.unit.time().map_or(Quantity::Count, |(_, unit_us)| Quantity::Time { unit_us });
    let number = |text: &str| typed::read(text, quantity).ok()?.whole();
    let value = number(value)?;
    if value > number(max)? { Some(max.clone()) } else { (value < number(min)?).then(|| min.clone()) }
}
