//! `--timings` and `--set`, which every command that takes a scenario accepts.
//!
//! The order is always the same: the file, the preset, each `--set` of a field, and then those of a product's
//! settings. Only the result is validated, except that a YAML file must be valid by itself.

use ha_lab_engine::scenario::timings::{Timing, timings};
use ha_lab_engine::scenario::{self, Change, MAX_BYTES, Scenario, SetError, VERSION};
use ha_lab_text::{calculator, mistake, warning};
use ha_lab_typed::{AmountError, NumberError, Stored};
use serde_json::Value as Json;

use crate::document::Kind;
use crate::error::Error;
use crate::language::{lang, pick, tr};
use crate::preset_report::PresetReport;
use crate::product_settings;
use crate::products::ProductParser;

const HEADING: &str = "Changing the scenario (validated after both options are applied; see docs/scenario-format.md)";

/// The changes to a scenario that were given on the command line.
#[derive(Default, clap::Args)]
pub struct Overrides {
    /// Apply the defaults of a real system. They override the scenario, and the output lists what they replaced and what the
    /// preset doesn't model
    #[arg(long = "timings", value_name = "SYSTEM", value_parser = presets(), help_heading = HEADING)]
    pub preset: Option<&'static Timing>,
    /// Set a field, after --timings. Repeat it for more fields. Keys and units work as in YAML, with dots for the
    /// indentation: `--set clients.timeout=500ms`, `--set network.loss=5%`, `--set app.nodes=5`, `--set load=200/s`. With
    /// --timings, or if the scenario has a product, you can also use the product's own names: `--set ttl=20s` (see
    /// 'halab list PRODUCT')
    #[arg(long = "set", value_name = "FIELD=VALUE", value_parser = parse_assignment, help_heading = HEADING)]
    pub fields: Vec<(String, String)>,
}

fn presets() -> ProductParser<&'static Timing> {
    ProductParser(timings().iter().map(|timing| (timing.name.as_str(), timing)).collect())
}

/// Splits `FIELD=VALUE`.
fn parse_assignment(text: &str) -> Result<(String, String), String> {
    let parts = text.split_once('=').filter(|(path, _)| !path.is_empty());
    let (path, value) = parts.ok_or("expected FIELD=VALUE, such as network.loss_ppm=100")?;
    Ok((path.trim().to_owned(), value.to_owned()))
}

impl Overrides {
    pub fn is_empty(&self) -> bool {
        self.preset.is_none() && self.fields.is_empty()
    }

    /// Whether `--set` names this field.
    pub fn sets(&self, path: &str) -> bool {
        self.fields.iter().any(|(keys, _)| scenario::field_path(keys).is_some_and(|set| set.to_string() == path))
    }

    /// Parses a scenario with the overrides applied. `name` is for error messages.
    pub fn parse(&self, text: &str, name: &str) -> Result<(Scenario, PresetReport), Error> {
        if scenario::is_json(text) {
            return self.parse_json(text, name, None);
        }
        let yaml = scenario::read(text).map_err(|error| Error::Yaml { name: name.to_owned(), error })?;
        let (mut scenario, report) = self.parse_json(&yaml.to_json(), name, Some(&yaml))?;
        scenario.faults.written = yaml.faults.written;
        Ok((scenario, report))
    }

    /// `yaml` is the scenario that the JSON was written from, whose events may name groups of machines.
    fn parse_json(&self, text: &str, name: &str, yaml: Option<&Scenario>) -> Result<(Scenario, PresetReport), Error> {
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
        for (keys, value) in &self.fields {
            if let Some(name) = product_settings::name_in(keys, &with_fields, self.preset, has_product) {
                settings.push((name, scenario::unquoted(value)));
                continue;
            }
            let (changed, warnings) = scenario::set_key(&with_defaults(&with_fields), keys, value)
                .map_err(|error| set_error(keys, &error))?;
            for found in warnings {
                eprintln!("halab: {}", about_set(keys, &warning(lang(), &found.kind)));
            }
            with_fields = changed;
        }
        let mut result = if settings.is_empty() {
            with_fields.clone()
        } else {
            product_settings::apply(with_defaults(&with_fields), self.preset, &settings)?
        };
        if let Some(yaml) = yaml {
            scenario::regroup(yaml, &mut result);
        }
        scenario::place_added_machines(&scenario::parse_lenient(&written), &mut result);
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
            changes.retain(|change| change.path != "product" || change.was_written);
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

fn about_set(keys: &str, message: &str) -> String {
    tr!("--set {keys}: {message}", "--set {keys}：{message}")
}

fn set_error(keys: &str, error: &SetError) -> Error {
    Error::Usage(match error {
        SetError::Yaml(error) => about_set(keys, &mistake(lang(), &error.mistakes[0].kind)),
        SetError::Amount { path, found, stored, error } => about_set(path, &amount_error(found, *stored, error)),
    })
}

fn amount_error(found: &str, stored: Stored, error: &AmountError) -> String {
    let examples = if stored == Stored::Microseconds {
        pick("a time such as 500ms or 30s", "时间（如 500ms、30s）")
    } else {
        pick("a percentage such as 5% or a factor such as 2x", "百分比（如 5%）、倍数（如 2x）")
    };
    match error {
        AmountError::Number(error @ NumberError::Ambiguous { .. }) => calculator::not_read(lang(), error),
        AmountError::NotWhole => tr!(
            "'{found}' is not a whole number in the field's own unit, or is too large.",
            "“{found}”换算成该字段的单位后不是整数，或者数值过大。"
        ),
        _ => tr!(
            "found '{found}'; expected {examples}, or a whole number in the field's own unit.",
            "不能写“{found}”，应为{examples}或以该字段的单位计的整数。"
        ),
    }
}

/// Returns the document with all defaults written out, so that setting one option of a group keeps the others. A document
/// that can't be read is returned as it is: its errors are reported at the end.
fn with_defaults(document: &Json) -> Json {
    match scenario::read_as::<Scenario>(&document.to_string(), MAX_BYTES) {
        Ok(scenario) if document["version"] == VERSION => scenario::to_value(&scenario),
        _ => document.clone(),
    }
}
