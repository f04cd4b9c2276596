//! Reads single values, and records each as used, assumed or not modelled.

use ha_lab_sim::Micros;
use ha_lab_systems::ha::kubernetes::PodCount;

use super::{DeploymentNote, DeploymentProblem, SECOND_US, product};
use crate::resource::Field;
use crate::template::{self, Value};
use crate::{Assumed, ImportError, Note, Reason, Unmodelled, Used};

pub(super) const HOUR_S: u64 = 3_600;
pub(super) const DAY_S: u64 = 24 * HOUR_S;

/// The lists of the report.
#[derive(Default)]
pub(super) struct Record {
    pub used: Vec<Used>,
    pub assumed: Vec<Assumed>,
    pub unmodelled: Vec<Unmodelled>,
    pub notes: Vec<Note>,
}

pub(super) fn invalid(setting: &str, field: Field) -> ImportError {
    let is_template = template::has_variable(field.value());
    if is_template { DeploymentProblem::Template } else { DeploymentProblem::Invalid(setting.into()) }.at(field.place())
}

/// Returns a time as `5s` or `500ms`.
pub(super) fn time_text(us: Micros) -> String {
    if us.is_multiple_of(SECOND_US) { format!("{}s", us / SECOND_US) } else { format!("{}ms", us / 1_000) }
}

impl Record {
    pub fn used(&mut self, setting: &str, value: &str, field: Field) {
        self.used.push(Used { product: product(), setting: setting.into(), value: value.into(), place: field.place() });
    }

    pub(crate) fn assume(&mut self, setting: &str, value: &str, reason: Reason) {
        self.assumed.push(Assumed { product: product(), setting: setting.into(), value: value.into(), reason });
    }

    pub fn unmodelled(&mut self, setting: &str, field: Field) {
        self.unmodelled.push(Unmodelled { product: product(), setting: setting.into(), place: field.place() });
    }

    pub fn note(&mut self, note: DeploymentNote) {
        self.notes.push(Note::Deployment(note));
    }

    /// Returns a setting's text, or its default if it is missing or a variable.
    pub fn text(&mut self, setting: &str, field: Option<Field>, default: &str, unit: &str) -> String {
        let (text, reason) = match field.map(|field| (template::evaluate(field.value()), field)) {
            Some((Value::Literal(text), field)) => {
                self.used(setting, &format!("{text}{unit}"), field);
                return text;
            }
            Some((Value::Default { variable, text }, field)) => {
                (text, Reason::VariableDefault(variable, field.place()))
            }
            Some((Value::Missing(variable), field)) => (default.into(), Reason::Variable(variable, field.place())),
            None => (default.into(), Reason::NotSet),
        };
        self.assume(setting, &format!("{text}{unit}"), reason);
        text
    }

    /// Returns a whole number, and `max` for a larger one.
    pub fn number(
        &mut self,
        setting: &str,
        field: Option<Field>,
        default: u64,
        max: u64,
        unit: &str,
    ) -> Result<u64, ImportError> {
        let text = self.text(setting, field, &default.to_string(), unit);
        let Some(field) = field else { return Ok(default) };
        let number: u64 = text.parse().map_err(|_| invalid(setting, field))?;
        if number > max {
            self.used.retain(|row| row.setting != setting);
            self.assumed.retain(|row| row.setting != setting);
            self.assume(setting, &format!("{max}{unit}"), Reason::Simplified(field.place()));
            self.note(DeploymentNote::Limited(setting.into(), field.place()));
        }
        Ok(number.min(max))
    }

    pub fn seconds(
        &mut self,
        setting: &str,
        field: Option<Field>,
        default_us: Micros,
        max_s: u64,
    ) -> Result<Micros, ImportError> {
        Ok(self.number(setting, field, default_us / SECOND_US, max_s, "s")? * SECOND_US)
    }

    /// Returns a number or a percentage of pods. More than 100 has the same effect as 100.
    pub fn pods(&mut self, setting: &str, field: Option<Field>, default: &str) -> Result<PodCount, ImportError> {
        let text = self.text(setting, field, default, "");
        let number = text.strip_suffix('%').unwrap_or(&text).parse::<u32>();
        if let Some(field) = field.filter(|_| number.is_err()) {
            return Err(invalid(setting, field));
        }
        let number = number.unwrap_or_default().min(100);
        Ok(if text.ends_with('%') { PodCount::SharePermille(10 * number) } else { PodCount::Pods(number as u8) })
    }
}
