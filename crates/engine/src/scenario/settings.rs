//! Reading and changing the options that can change while a system runs.

use ha_lab_systems::ha::Config;
use ha_lab_systems::ha::config::SystemKind;
use ha_lab_systems::ha::limits::ATTEMPTS;
use ha_lab_systems::ha::options::FieldType;
use ha_lab_typed::{Path, Problem};
use serde_json::{Value, json};

use super::action::{Setting, SettingValue};
use super::{Action, Actual, Clients, Expected, Mismatch, Rule, Scenario, Setup, parse_lenient, timings, to_value};

/// Returns the JSON that a value stands for, or else what the setting takes.
pub(super) fn to_json(setting: Setting, value: SettingValue) -> Result<Value, Expected> {
    let field = setting.field();
    match (field.holds, value) {
        (FieldType::Flag, SettingValue::Switch(is_on)) => Ok(is_on.into()),
        (FieldType::Part(_), SettingValue::Switch(is_on)) => Ok(is_on.then(|| json!({})).into()),
        (_, SettingValue::Switch(is_on)) if field.when_on.is_some() => Ok(field.when_on.filter(|_| is_on).into()),
        (FieldType::Number { min, max, .. }, SettingValue::Number(number)) if (min..=max).contains(&number.into()) => {
            Ok(number.into())
        }
        (FieldType::Number { min, max, .. }, _) => Err(Expected::Number { min, max }),
        _ => Err(Expected::Bool),
    }
}

/// Returns the value that a setting's JSON stands for.
pub(super) fn from_json(setting: Setting, json: &Value) -> SettingValue {
    let field = setting.field();
    match json {
        Value::Number(number) => {
            SettingValue::Number(number.as_u64().and_then(|number| number.try_into().ok()).unwrap_or(u32::MAX))
        }
        Value::Null if matches!(field.holds, FieldType::Number { .. }) && field.when_on.is_none() => {
            SettingValue::Number(0)
        }
        _ => SettingValue::Switch(json.as_bool().unwrap_or(!json.is_null())),
    }
}

/// Whether a complete document has the tier that a setting belongs to.
pub(super) fn applies_to(setting: Setting, document: &Value) -> bool {
    Path::of(setting.object()).get(document).is_some_and(Value::is_object)
}

/// Returns a setting's value in a complete document, unless its tier is missing or its feature is off.
fn value_in(setting: Setting, document: &Value) -> Option<SettingValue> {
    let parent = Path::of(setting.path()).parent().get(document).filter(|parent| parent.is_object())?;
    Some(from_json(setting, &parent[setting.field().name]))
}

impl Scenario {
    /// Returns the settings of the scenario's tiers with their values. Those of a feature that is off have their defaults.
    pub fn settings(&self) -> Vec<(Setting, SettingValue)> {
        let document = to_value(self);
        let own = || Setting::all().filter(|setting| applies_to(*setting, &document));
        let features = own().filter(|setting| matches!(setting.field().holds, FieldType::Part(_)));
        let all_on =
            features.fold(document.clone(), |all_on, feature| timings::set(&all_on, feature.path(), json!({})));
        let all_on = to_value(&parse_lenient(&all_on));
        own()
            .filter_map(|setting| Some((setting, value_in(setting, &document).or_else(|| value_in(setting, &all_on))?)))
            .collect()
    }

    /// Returns the scenario with the settings that a run of it has now.
    #[must_use]
    pub fn with_settings_of(mut self, config: &Config) -> Self {
        self.clients = Clients { reads_anywhere: self.clients.reads_anywhere, ..config.clients };
        self.service.clone_from(&config.service);
        if let SystemKind::Pool(pool) = &config.system {
            self.system = Setup::Pool(pool.clone());
        }
        self
    }

    /// Returns the actions that give a run of this scenario the settings of `other`.
    pub fn actions_towards(&self, other: &Self) -> Vec<Action> {
        let wanted = to_value(other);
        let change =
            |(option, from)| value_in(option, &wanted).filter(|to| *to != from).map(|to| Action::Set { option, to });
        self.settings().into_iter().filter_map(change).collect()
    }
}

/// Returns the configuration of a running system with one setting changed.
pub(super) fn changed(config: &Config, setting: Setting, value: SettingValue) -> Result<Config, Problem<Mismatch>> {
    let refuse = |expected| Mismatch::at(Path::of(setting.path()), Actual::json(&to_value(&value)), expected);
    let document = to_value(&Scenario::default().with_settings_of(config));
    if !applies_to(setting, &document) {
        return Err(refuse(Expected::Rule(Rule::OptionOfOwnTier)));
    }
    let scenario = parse_lenient(&timings::set(&document, setting.path(), to_json(setting, value).map_err(refuse)?));
    if scenario.attempts_by_tier().map(usize::from).iter().product::<usize>() > ATTEMPTS {
        return Err(refuse(Expected::Rule(Rule::MostAttempts { most: ATTEMPTS })));
    }
    Ok(Config {
        clients: Clients { reads_anywhere: config.clients.reads_anywhere, ..scenario.clients },
        service: scenario.service,
        system: if let Setup::Pool(pool) = scenario.system { SystemKind::Pool(pool) } else { config.system.clone() },
        ..config.clone()
    })
}
