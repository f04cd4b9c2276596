//! `--timings` and `--set`, which every command that takes a scenario accepts.
//!
//! The order is always the same: the file, the preset, each `--set` of a field, and then those of a product's
//! settings. Only the result is validated, except that a YAML file must be valid by itself.

use ha_lab_engine::scenario::timings::{Timing, set, timings};
use ha_lab_engine::scenario::{self, Change, MAX_BYTES, ReadError, Scenario, VERSION};
use ha_lab_text::{Lang, calculator, mistake};
use ha_lab_typed::{self as typed, NumberError, Quantity};
use serde_json::Value as Json;

use crate::document::Kind;
use crate::error::Error;
use crate::language::{lang, pick, tr};
use crate::preset_report::PresetReport;
use crate::product_settings;
use crate::products::ProductParser;

const HEADING: &str = "Changing the scenario (validated after both options are applied; see docs/presets.md)";

/// The changes to a scenario that were given on the command line.
#[derive(Default, clap::Args)]
pub struct Overrides {
    /// Apply the defaults of a real system. They override the scenario, and the output lists what they replaced and what the
    /// preset doesn't model
    #[arg(long = "timings", value_name = "SYSTEM", value_parser = presets(), help_heading = HEADING)]
    pub preset: Option<&'static Timing>,
    /// Set a field, after --timings. Repeat it for more fields. Numbers take units: `--set clients.timeout_us=500ms`,
    /// `--set network.loss_ppm=5%`. With --timings, or if the scenario has a product, you can also use the product's own
    /// names: `--set ttl=20s` (see 'halab list PRODUCT'). A service's keys work as in YAML: `--set app.nodes=5`,
    /// `--set load=200/s`
    #[arg(long = "set", value_name = "FIELD=VALUE", value_parser = parse_assignment, help_heading = HEADING)]
    pub fields: Vec<(String, Json)>,
}

fn presets() -> ProductParser<&'static Timing> {
    ProductParser(timings().iter().map(|timing| (timing.name.as_str(), timing)).collect())
}

/// Parses `FIELD=VALUE` and converts units. A value that isn't JSON is a string.
fn parse_assignment(text: &str) -> Result<(String, Json), String> {
    let parts = text.split_once('=').filter(|(path, _)| !path.is_empty());
    let (path, value) = parts.ok_or("expected FIELD=VALUE, such as network.loss_ppm=100")?;
    let (path, mut value) = (path.trim(), serde_json::from_str(value).unwrap_or_else(|_| value.trim().into()));
    convert_units(path, &mut value)?;
    Ok((path.to_owned(), value))
}

impl Overrides {
    pub fn is_empty(&self) -> bool {
        self.preset.is_none() && self.fields.is_empty()
    }

    /// Whether `--set` names this field.
    pub fn sets(&self, path: &str) -> bool {
        self.fields.iter().any(|(set, _)| set == path)
    }

    /// Parses a scenario with the overrides applied. `name` is for error messages.
    pub fn parse(&self, text: &str, name: &str) -> Result<(Scenario, PresetReport), Error> {
        if !scenario::is_json(text) {
            let scenario = scenario::read(text).map_err(|error| Error::Yaml { name: name.to_owned(), error })?;
            return self.parse(&scenario.to_json(), name);
        }
        let invalid = |name: String| |problems| Error::Document { name, kind: Kind::Scenario, problems };
        if self.is_empty() {
            return Ok((scenario::parse(text).map_err(invalid(name.to_owned()))?, PresetReport::default()));
        }
        let written: Json = scenario::read_as(text, MAX_BYTES).map_err(invalid(name.to_owned()))?;
        let with_preset = match self.preset {
            Some(preset) => product_settings::with_preset(&with_defaults(&written), preset),
            None => written.clone(),
        };
        let has_product = self.preset.is_some() || written.get("product").is_some() || self.sets("product");
        let (mut with_fields, mut settings) = (with_preset.clone(), Vec::new());
        for assignment @ (path, value) in &self.fields {
            let document = with_defaults(&with_fields);
            match scenario::set_service_key(&document, path, &as_typed(value)) {
                Some(changed) => with_fields = changed.map_err(|error| mistake_in(path, &error))?,
                None if product_settings::is_setting(path, has_product) => settings.push(assignment),
                None => with_fields = set(&document, path, value.clone()),
            }
        }
        let result = if settings.is_empty() {
            with_fields.clone()
        } else {
            product_settings::apply(with_defaults(&with_fields), self.preset, &settings)?
        };
        let scenario = scenario::parse(&result.to_string()).map_err(invalid(tr!(
            "{name} with {}",
            "{name} 加上 {}",
            self.flags()
        )))?;
        let report = self.preset.map(|preset| {
            // A field that --set overwrites doesn't count as replaced by the preset.
            let by_preset = scenario::changes(&written, &with_preset);
            let by_settings = scenario::changes(&with_fields, &result);
            let has = |changes: &[Change], path: &str| changes.iter().any(|change| change.path == path);
            let mut changes = scenario::changes(&written, &result);
            changes.retain(|Change { path, .. }| !self.sets(path) && !has(&by_settings, path) && has(&by_preset, path));
            PresetReport::new(preset, changes)
        });
        Ok((scenario, report.unwrap_or_default()))
    }

    /// Returns the options that were given, such as `--timings etcd and --set`.
    pub fn flags(&self) -> String {
        let preset = self.preset.map(|preset| format!("--timings {}", preset.name));
        let set = (!self.fields.is_empty()).then(|| "--set".to_owned());
        preset.into_iter().chain(set).collect::<Vec<_>>().join(pick(" and ", " 和 "))
    }
}

/// Returns the value of a `--set` as text.
pub fn as_typed(value: &Json) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

fn mistake_in(path: &str, error: &ReadError) -> Error {
    let message = mistake(lang(), &error.mistakes[0].kind);
    Error::Usage(tr!("--set {path}: {message}", "--set {path}：{message}"))
}

/// Returns the document with all defaults written out, so that setting one option of a group keeps the others. A document
/// that can't be read is returned as it is: its errors are reported at the end.
fn with_defaults(document: &Json) -> Json {
    match scenario::read_as::<Scenario>(&document.to_string(), MAX_BYTES) {
        Ok(scenario) if document["version"] == VERSION => scenario::to_value(&scenario),
        _ => document.clone(),
    }
}

/// The unit of a field, which is the end of its name.
#[derive(Clone, Copy)]
enum Unit {
    Microseconds,
    /// A fraction with this many decimal places: 3 for per mille, 6 for ppm.
    Parts(i32),
}

impl Unit {
    const SUFFIXES: [(&str, Self); 5] = [
        ("_us", Self::Microseconds),
        ("_permille", Self::Parts(3)),
        ("_milli", Self::Parts(3)),
        ("_ppm", Self::Parts(6)),
        ("_ppb", Self::Parts(9)),
    ];

    fn of(path: &str) -> Option<Self> {
        // The items of a list have the list's unit, and some fields are named by their unit alone.
        let name = format!("_{}", path.rsplit('.').next()?.split('[').next()?);
        Self::SUFFIXES.into_iter().find(|(suffix, _)| name.ends_with(suffix)).map(|(_, unit)| unit)
    }

    /// Converts `500ms`, `5%` or `2x` to the field's unit. A number without a unit is in that unit already.
    fn read(self, text: &str) -> Result<i64, String> {
        let (wanted, places, examples) = match self {
            Self::Microseconds => (Quantity::Time { unit_us: 1 }, 0, "a time such as 500ms or 30s"),
            Self::Parts(places) => {
                let examples = "a percentage such as 5% or a factor such as 2x";
                if text.ends_with(['%', '％', '‰']) || text.ends_with("ppm") {
                    (Quantity::Share, places, examples)
                } else {
                    (Quantity::Number, if text.ends_with(['x', '×']) { places } else { 0 }, examples)
                }
            }
        };
        let invalid = || format!("found '{text}'; expected {examples}, or a whole number in the field's own unit.");
        let number = typed::read(text, wanted).map_err(|error| match error {
            NumberError::Ambiguous { .. } => calculator::not_read(Lang::En, &error),
            _ => invalid(),
        })?;
        let whole = number.shifted(places).whole().and_then(|whole| i64::try_from(whole).ok());
        whole.ok_or_else(|| format!("'{text}' is not a whole number in the field's own unit, or is too large."))
    }
}

/// Replaces every string in a field that has a unit by its number, also inside lists and objects.
fn convert_units(path: &str, value: &mut Json) -> Result<(), String> {
    match value {
        Json::String(text) => {
            if let Some(unit) = Unit::of(path) {
                *value = unit.read(text).map_err(|message| format!("{path}: {message}"))?.into();
            }
            Ok(())
        }
        Json::Array(items) => items.iter_mut().try_for_each(|item| convert_units(path, item)),
        Json::Object(fields) => {
            fields.iter_mut().try_for_each(|(name, field)| convert_units(&format!("{path}.{name}"), field))
        }
        _ => Ok(()),
    }
}
