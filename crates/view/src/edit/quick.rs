//! The two settings of a system that matter most, with a few values for each. They are fields of the settings form.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::products::overview;
use ha_lab_engine::scenario::{Scenario, parse, to_value};
use ha_lab_systems::ha::manager::registry::ttl_us;
use ha_lab_text::{Lang, Options, edit, length};
use serde_json::{Value, json};

use super::Edit;
use crate::forms::settings::{self, Control, Draft, Field, Page, Unit};

/// The number of quick settings.
const SETTINGS: usize = 2;
/// A number is offered from a fifth of its value to five times its value.
const SPAN: u64 = 5;

/// A setting with the values on offer. Each gives a valid scenario that behaves differently.
#[derive(Clone, Debug)]
pub struct QuickSetting {
    /// The label.
    pub name: &'static str,
    /// A one-sentence explanation.
    pub explain: &'static str,
    /// The name of each value, and the scenario that has it.
    pub choices: Vec<(String, Scenario)>,
    /// The index of the current value.
    pub selected: usize,
}

/// What the page shows of a [`QuickSetting`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QuickSelect {
    /// The label.
    pub name: &'static str,
    /// A one-sentence explanation.
    pub explain: &'static str,
    /// The name of each value.
    pub values: Vec<String>,
    /// The index of the current value.
    pub selected: usize,
}

impl QuickSelect {
    /// Returns the first quick setting of the default scenario, without the code and the labels of the settings form.
    pub fn of_first_screen(lang: Lang) -> Self {
        let explain = if lang == Lang::En { Options::EN.missed.explain } else { Options::ZH.missed.explain };
        let values = [1, 2, 3, 5, 10].map(|seconds| length(lang, seconds * 1_000_000)).into();
        Self { name: lang.edit().failure_timeout, explain, values, selected: 2 }
    }
}

/// A field that may be a quick setting.
#[derive(Clone, Copy, Default)]
struct Candidate {
    /// The end of its JSON pointer.
    pointer: &'static str,
    /// A label in place of the form's.
    name: Option<&'static str>,
    /// For a count of periods: the period's field, relative to the count's object. The product is shown.
    period: Option<&'static str>,
    /// Fields of the same object that keep their ratio to this one.
    scaled: &'static [&'static str],
}

/// Returns the candidates for a scenario, the most important first.
fn candidates(scenario: &Scenario, lang: Lang) -> Vec<Candidate> {
    let t = lang.edit();
    let plain = |pointer| Candidate { pointer, ..Candidate::default() };
    let named = |pointer, name| Candidate { name: Some(name), ..plain(pointer) };
    if let Some(own) = crate::families::quick_settings(scenario) {
        return own.iter().copied().map(plain).collect();
    }
    let mut all = if scenario.shape().is_managed() {
        let has_leases =
            scenario.config(0).ensemble().is_some_and(ha_lab_systems::ha::manager::EnsembleConfig::is_like_etcd);
        let name = if has_leases { t.lease_timeout } else { t.session_timeout };
        vec![Candidate { scaled: &["keep_alive_us", "retry_timeout_us"], ..named("/claim/ttl_us", name) }]
    } else if scenario.layout().sentinels.is_empty() {
        vec![
            Candidate { period: Some("../../heartbeat_us"), ..named("/missed/heartbeats", t.failure_timeout) },
            plain("/phi/threshold_milli"),
            Candidate { scaled: &["election_hi_us"], ..named("/election_lo_us", t.election_timeout) },
            Candidate { period: Some("tick_us"), ..named("/election_ticks", t.election_timeout) },
            Candidate { scaled: &["election_timeout_us"], ..plain("/hashicorp/heartbeat_timeout_us") },
            Candidate { period: Some("tick_us"), ..named("/sync_limit", t.failure_timeout) },
            named("/check/interval_us", t.check_interval),
        ]
    } else {
        vec![named("/down_after_us", t.failure_timeout)]
    };
    let others = [
        "/replication/mode",
        "/cluster/reads",
        "/balancer/strategy",
        "/balancer/timeout_us",
        "/boot_us",
        "/durability",
    ];
    all.splice(..0, ["/node_monitor_grace_period_us", "/toleration_us", "/endpoint_delay_us"].map(plain));
    all.extend(others.map(plain));
    all
}

/// Returns the labels that quick settings have in place of the form's, each with the end of its JSON pointer.
pub(crate) fn quick_names(scenario: &Scenario, lang: Lang) -> Vec<(&'static str, &'static str)> {
    candidates(scenario, lang).into_iter().filter_map(|candidate| Some((candidate.pointer, candidate.name?))).collect()
}

/// Returns the quick settings of a scenario.
pub fn quick_settings(scenario: &Scenario, lang: Lang) -> Vec<QuickSetting> {
    let pages = [Page::Kubernetes, Page::System, Page::Replication, Page::Failover, Page::Balancer, Page::Machines];
    let mut settings = on_pages(scenario, &pages, lang);
    if let Some(acks) = kafka_acks(scenario, lang) {
        settings.truncate(SETTINGS - 1);
        settings.push(acks);
    }
    settings
}

/// Returns Kafka's `acks`, which its users know instead of a replication mode.
fn kafka_acks(scenario: &Scenario, lang: Lang) -> Option<QuickSetting> {
    let help = overview(scenario.product.as_deref()?)?.acks_help.as_ref()?;
    // The product's own way to apply a setting would add its code to the first load.
    let (document, workers) = (to_value(scenario), "/system/cluster/data/workers");
    document.pointer(workers).filter(|workers| workers["fire_and_forget"] != true)?;
    let choice = |(name, mode): (&str, &str)| {
        Some((name.to_owned(), with_value(&document, &format!("{workers}/replication/mode"), mode.into(), &[])?))
    };
    let choices: Vec<_> = [("1", "async"), ("all", "sync")].into_iter().filter_map(choice).collect();
    let selected =
        choices.iter().position(|(_, other)| other.system == scenario.system).filter(|_| choices.len() > 1)?;
    let explain = if lang == Lang::En { &help.en } else { &help.zh };
    Some(QuickSetting { name: "acks", explain, choices, selected })
}

/// Returns the quick settings among the fields of some pages.
pub(super) fn on_pages(scenario: &Scenario, pages: &[Page], lang: Lang) -> Vec<QuickSetting> {
    let draft = Draft::of(scenario);
    let document = draft.document();
    let fields: Vec<Field> = pages.iter().flat_map(|page| settings::system_fields(document, *page, lang)).collect();
    let setting = |candidate: Candidate| {
        let field = fields.iter().find(|field| {
            field.pointer.ends_with(candidate.pointer) && !matches!(field.control, Control::Present(_))
        })?;
        let current = document.pointer(&field.pointer)?;
        let values = match &field.control {
            Control::Number(unit) => numbers(document, field, (*unit, candidate.period), lang),
            Control::Choice(choices) => {
                let chosen = settings::chosen(choices, current);
                let value =
                    |index, contents: &Value| if Some(index) == chosen { current.clone() } else { contents.clone() };
                choices
                    .iter()
                    .enumerate()
                    .map(|(index, choice)| (choice.name.to_string(), value(index, &choice.contents)))
                    .collect()
            }
            _ => return None,
        };
        let mut choices = Vec::new();
        let mut selected = None;
        for (name, value) in values {
            if value == *current {
                selected = Some(choices.len());
                choices.push((name, scenario.clone()));
            } else {
                choices.extend(
                    with_value(document, &field.pointer, value, candidate.scaled).map(|changed| (name, changed)),
                );
            }
        }
        let name = candidate.name.unwrap_or(field.label.name);
        Some(QuickSetting {
            name,
            explain: field.label.explain,
            selected: selected.filter(|_| choices.len() > 1)?,
            choices,
        })
    };
    candidates(scenario, lang).into_iter().filter_map(setting).take(SETTINGS).collect()
}

impl QuickSetting {
    /// Returns what the page shows of it.
    pub fn to_select(&self) -> QuickSelect {
        let values = self.choices.iter().map(|(name, _)| name.clone()).collect();
        QuickSelect { name: self.name, explain: self.explain, values, selected: self.selected }
    }

    /// Returns the edit that selects the value with this index, unless it is selected.
    pub fn select(&self, index: usize, player: &Player, lang: Lang) -> Option<Edit> {
        let (value, scenario) = self.choices.get(index).filter(|_| index != self.selected)?;
        let mut scenario = scenario.clone();
        scenario.machines.names.clone_from(&player.scenario().machines.names);
        let changed = edit::changed(lang, self.name, &self.choices[self.selected].0, value);
        Some(Edit::replay(player, player, scenario, lang, changed.clone(), &changed))
    }
}

/// Returns the pointer of a field, given relative to the object that contains `pointer`.
fn beside(pointer: &str, relative: &str) -> String {
    let parents = 1 + relative.matches("../").count();
    let object = pointer.rsplitn(parents + 1, '/').last().unwrap_or_default();
    format!("{object}/{}", relative.trim_start_matches("../"))
}

/// Returns the current value of a number and the round numbers around it, with their names.
fn numbers(document: &Value, field: &Field, (unit, period): (Unit, Option<&str>), lang: Lang) -> Vec<(String, Value)> {
    let number = |pointer: &str| document.pointer(pointer).and_then(Value::as_u64);
    let current = number(&field.pointer).unwrap_or(0);
    let period_us = period.and_then(|period| number(&beside(&field.pointer, period)));
    let round = (0..12).flat_map(|power| [1, 2, 3, 5].map(|digit| digit * 10_u64.pow(power)));
    let mut values: Vec<u64> =
        round.filter(|value| (current.div_ceil(SPAN)..=current * SPAN).contains(value)).collect();
    if let Err(position) = values.binary_search(&current) {
        values.insert(position, current);
    }
    let name = |value: u64| match (period_us, unit) {
        (Some(period_us), _) => length(lang, value * period_us),
        (None, Unit::Ms | Unit::Seconds) => length(lang, value),
        (None, _) => unit.show(&json!(value)),
    };
    values.into_iter().map(|value| (name(value), json!(value))).collect()
}

/// Returns the scenario with another value, unless it would be invalid or the value would have no effect.
fn with_value(document: &Value, pointer: &str, value: Value, scaled: &[&str]) -> Option<Scenario> {
    // Without weights, this strategy is plain round robin.
    if value == "weighted" {
        return None;
    }
    let mut document = document.clone();
    let new = value.as_u64();
    let old = std::mem::replace(document.pointer_mut(pointer)?, value).as_u64();
    for name in scaled {
        if let (Some(field), Some(old), Some(new)) = (document.pointer_mut(&beside(pointer, name)), old, new)
            && let Some(number) = field.as_u64()
        {
            *field = json!((u128::from(number) * u128::from(new) / u128::from(old.max(1))) as u64);
        }
    }
    if let Some(weights) = document.pointer_mut(&beside(pointer, "weights")).filter(|_| pointer.ends_with("/strategy"))
    {
        *weights = json!([]);
    }
    let scenario = parse(&document.to_string()).ok()?;
    // A manager grants only a TTL within its own bounds.
    (!pointer.ends_with("/ttl_us") || Some(ttl_us(&scenario.config(0))) == new).then_some(scenario)
}
