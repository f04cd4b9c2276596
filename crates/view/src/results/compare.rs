//! Support for comparing runs: "What if" alternatives, the differences between two scenarios, and histograms over many
//! seeds.
//!
//! Alternatives and differences are derived from the settings form, so they need no code of their own for a new option.

use std::mem::discriminant;

use ha_lab_engine::lesson::Step;
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Scenario, parse, to_value};
use ha_lab_systems::sort;
use ha_lab_text::analysis::why;
use ha_lab_text::results::compare::{experiments, when_off};
use ha_lab_text::{Lang, about};
use serde_json::{Value, json};

use crate::analysis::diagnosis::{Diagnosis, allowed, timeouts};
use crate::forms::settings::{self, Control, Field, Page, Unit, chosen};

/// A scenario that differs from the current one in one setting.
#[derive(Clone, Debug, PartialEq)]
pub struct Alternative {
    /// The setting and its new value.
    pub name: String,
    /// The explanation of the new value.
    pub explain: &'static str,
    /// The changed scenario.
    pub scenario: Scenario,
}

/// The settings to vary, most instructive first. A field gets the rank of the first suffix that matches its pointer.
const RANKED_SETTINGS: [&str; 23] = [
    "/persistence/appendonly",
    "/replication/mode",
    "/decision",
    "/fencing/epochs",
    "/fencing/lease",
    "/fencing/stonith",
    "/standbys",
    "/members",
    "/nodes",
    "/reads",
    "/idempotence",
    "/balancer/strategy",
    "/balancer/check/deep",
    "/retry_budget",
    "/balancer/ejection",
    "/fallback",
    "/router",
    "/standby/serves_reads",
    "/detection/limit",
    "/durability",
    "/min_replicas",
    "/pre_vote",
    "/check_quorum",
];
/// The settings of a service to vary. They come before the others.
const SERVICE_SETTINGS: [&str; 13] = [
    "/database/circuit_breaker",
    "/dependency/call/bulkhead",
    "/dependency/call/circuit_breaker",
    "/skip_dependency",
    "/clients/circuit_breaker",
    "/load_balancers/rate_limit",
    "/app/worker/shed_after_us",
    "/cache/coalesce",
    "/stale_cache",
    "/service/cache",
    "/app/nodes",
    "/keepalived/preempt",
    "/steering",
];

/// Maximum number of alternatives.
const MAX_ALTERNATIVES: usize = 14;

/// Maximum number of alternatives for the settings behind an outage.
const MAX_BEHIND_OUTAGE: usize = 3;

/// The changes that "What if" offers for a run. They are experiments, which haven't been simulated and may not help.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Suggestions {
    /// Changes of the settings that caused most of the outage. Each comes with a text that says how much.
    pub behind_outage: Vec<(Alternative, String)>,
    /// The timeouts that are not among those, followed by the [`alternatives`] that the products and the challenge allow.
    pub others: Vec<Alternative>,
    /// Whether a challenge limits the changes.
    is_restricted: bool,
}

impl Suggestions {
    /// Returns the suggestions for the outage with this index, or else for the current or last one.
    pub fn of(player: &Player, outage: Option<usize>, lang: Lang) -> Self {
        Self::in_challenge(player, outage, None, lang)
    }

    /// Like [`Self::of`], but if the run is an attempt at the `challenge`, only the changes that it allows.
    pub fn in_challenge(player: &Player, outage: Option<usize>, challenge: Option<&Step>, lang: Lang) -> Self {
        let scenario = player.scenario();
        let challenge = challenge.filter(|step| allowed::is_attempt(step, scenario));
        let ranked = Diagnosis::of(player, outage).map(|diagnosis| diagnosis.ranked_settings(player, challenge, lang));
        let mut found = Self { is_restricted: challenge.is_some(), ..Self::default() };
        for (setting, share) in ranked.into_iter().flatten() {
            if found.behind_outage.len() < MAX_BEHIND_OUTAGE && !found.has(&setting.alternative) {
                found.behind_outage.push((setting.alternative, share));
            }
        }
        let timeouts = timeouts(scenario, challenge, lang).into_iter().map(|setting| setting.alternative);
        for alternative in timeouts.chain(allowed_alternatives(scenario, challenge, lang)) {
            if !found.has(&alternative) {
                found.others.push(alternative);
            }
        }
        found
    }

    /// Returns the text above the changes, which says that they aren't advice.
    pub fn note(&self, lang: Lang) -> String {
        experiments(lang, self.is_restricted)
    }

    fn has(&self, alternative: &Alternative) -> bool {
        let mut all = self.behind_outage.iter().map(|(known, _)| known).chain(&self.others);
        all.any(|known| known.scenario == alternative.scenario)
    }
}

/// Returns alternatives to a scenario, most instructive first. Each changes one setting.
pub fn alternatives(scenario: &Scenario, lang: Lang) -> Vec<Alternative> {
    alternatives_by(scenario, lang, &|_, changed, _| parse(&changed.to_string()).ok())
}

/// Like [`alternatives`], but only those that the scenario's products and the challenge allow.
fn allowed_alternatives(scenario: &Scenario, challenge: Option<&Step>, lang: Lang) -> Vec<Alternative> {
    alternatives_by(scenario, lang, &|before, changed, field| {
        let wanted = value_text(field, &changed, lang);
        // A product's nearest setting may give another value than the one that the card names.
        let changed = allowed::by_products(before, changed, &field.pointer, false)
            .map(|fitted| fitted.document)
            .filter(|changed| value_text(field, changed, lang) == wanted)?;
        parse(&changed.to_string()).ok().filter(|changed| allowed::is_allowed(scenario, changed, challenge))
    })
}

/// Returns the alternatives for which `build` returns a scenario. It gets the document before and after the change of a field.
fn alternatives_by(
    scenario: &Scenario,
    lang: Lang,
    build: &dyn Fn(&Value, Value, &Field) -> Option<Scenario>,
) -> Vec<Alternative> {
    let is_service = scenario.is_service();
    let document = to_value(scenario);
    let ranked =
        || SERVICE_SETTINGS.iter().filter(|ending| is_service && is_useful(ending, scenario)).chain(&RANKED_SETTINGS);
    let mut found: Vec<(usize, Alternative)> = Vec::new();
    for field in Page::BEHAVIOR.iter().copied().flat_map(|page| settings::fields(&document, page, lang)) {
        let Some(rank) = ranked().position(|ending| field.pointer.ends_with(ending)) else { continue };
        for (value, explain) in other_values(&field, document.pointer(&field.pointer).unwrap_or(&Value::Null), lang) {
            let mut changed = document.clone();
            let Some(slot) = changed.pointer_mut(&field.pointer) else { continue };
            *slot = value;
            let name = about(lang, name_of(&field, scenario, lang), &value_text(&field, &changed, lang));
            let Some(scenario) = build(&document, changed, &field) else { continue };
            if !found.iter().any(|(_, other)| other.scenario == scenario) {
                found.push((rank, Alternative { name, explain, scenario }));
            }
        }
    }
    sort::by_key(&mut found, |(rank, _)| *rank);
    found.into_iter().map(|(_, alternative)| alternative).take(MAX_ALTERNATIVES).collect()
}

/// Whether a service has the tier that a fallback needs.
fn is_useful(ending: &str, scenario: &Scenario) -> bool {
    let service = scenario.service.as_ref();
    match ending {
        "/skip_dependency" => scenario.dependency().is_some(),
        "/stale_cache" => service.is_some_and(|service| service.cache.is_some()),
        _ => true,
    }
}

/// Returns a field's name. Every hop of a service has the same settings, so theirs say which hop it is.
fn name_of(field: &Field, scenario: &Scenario, lang: Lang) -> &'static str {
    let ending = SERVICE_SETTINGS.iter().find(|ending| field.pointer.ends_with(**ending));
    ending.and_then(|ending| setting_name(ending, scenario, lang)).unwrap_or(field.label.name)
}

/// Returns the name that a setting has outside the settings form, if it differs. `ending` is the end of its JSON pointer.
pub(crate) fn setting_name(ending: &str, scenario: &Scenario, lang: Lang) -> Option<&'static str> {
    match ending {
        "/app/nodes" if scenario.kubernetes().is_some() => Some(lang.kubernetes().replicas),
        "/members" if scenario.config(scenario.seed).shape().is_managed() => {
            Some(ha_lab_text::analysis::advice::manager_servers(lang))
        }
        _ => why::setting_name(lang, ending),
    }
}

/// Returns the other values to try for a field, each with its explanation.
fn other_values(field: &Field, value: &Value, lang: Lang) -> Vec<(Value, &'static str)> {
    let explain = field.label.explain;
    let off = || when_off(lang, field.pointer.rsplit('/').next().unwrap_or_default()).unwrap_or_default();
    match &field.control {
        Control::Choice(choices) => {
            let selected = chosen(choices, value);
            let others = choices.iter().enumerate().filter(|(index, _)| Some(*index) != selected);
            others.map(|(_, choice)| (choice.contents.clone(), choice.explain)).collect()
        }
        Control::Flag if value == true => vec![(json!(false), off())],
        Control::Flag => vec![(json!(true), explain)],
        Control::Present(contents) if value.is_null() => vec![(contents.clone(), explain)],
        Control::Present(_) => vec![(Value::Null, off())],
        Control::Number(Unit::Count) => {
            let number = value.as_u64().unwrap_or_default();
            // One, two or four standbys make two, three or five data nodes.
            let others = if field.pointer.ends_with("/standbys") { [1, 2, 4] } else { [1, 3, 5] };
            others.into_iter().filter(|other| *other != number).map(|other| (json!(other), explain)).collect()
        }
        _ => Vec::new(),
    }
}

/// Formats a field's value for display.
pub(crate) fn value_text(field: &Field, document: &Value, lang: Lang) -> String {
    let t = lang.texts();
    let value = document.pointer(&field.pointer).unwrap_or(&Value::Null);
    match &field.control {
        Control::Choice(choices) => chosen(choices, value).map_or_else(String::new, |at| choices[at].name.to_string()),
        Control::Flag => if value == true { t.switched_on } else { t.switched_off }.to_owned(),
        Control::Present(_) => if value.is_null() { t.switched_off } else { t.switched_on }.to_owned(),
        Control::Number(unit) => format!("{} {}", unit.show(value), unit.name(t)).trim_end().to_owned(),
        _ => String::new(),
    }
}

/// One setting in which two scenarios differ.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    /// The setting's name.
    pub name: &'static str,
    /// Its value in each scenario.
    pub of: [String; 2],
}

/// Returns every setting in which two scenarios differ.
pub fn changes(sides: [&Scenario; 2], lang: Lang) -> Vec<Change> {
    let documents = sides.map(to_value);
    let mut changes: Vec<(String, Change)> = Vec::new();
    let pages = Page::ALL.iter().copied().filter(|page| *page != Page::About);
    for page in pages {
        let fields = documents.each_ref().map(|document| settings::fields(document, page, lang));
        for field in fields.iter().flatten() {
            let is_known = |(pointer, _): &(String, Change)| field.pointer.starts_with(pointer.as_str());
            let [first, other] = documents.each_ref().map(|document| document.pointer(&field.pointer));
            if first == other || matches!(field.control, Control::List(_)) || changes.iter().any(is_known) {
                continue;
            }
            let values = documents.each_ref().map(|document| value_text(field, document, lang));
            // If both chose the same variant, only its options differ, and those have their own fields.
            if values[0] != values[1] {
                // A part of this field can be on an earlier page.
                changes.retain(|(pointer, _)| !pointer.starts_with(&format!("{}/", field.pointer)));
                changes.push((field.pointer.clone(), Change { name: name_of(field, sides[0], lang), of: values }));
            }
        }
    }
    changes.into_iter().map(|(_, change)| change).collect()
}

/// Returns the other scenarios in `catalog` that have the same kind of system, or are services too, with their indexes.
pub fn similar_scenarios<'a>(
    scenario: &'a Scenario,
    catalog: &'a [Scenario],
) -> impl Iterator<Item = (usize, &'a Scenario)> {
    let is_similar = move |other: &Scenario| {
        let is_same_system = discriminant(&other.system) == discriminant(&scenario.system);
        other.is_service() == scenario.is_service() && (is_same_system || scenario.is_service()) && other != scenario
    };
    catalog.iter().enumerate().filter(move |(_, other)| is_similar(other))
}

/// Histograms of one metric on both sides of a comparison, with shared bins of equal width.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Histogram {
    /// The number of runs in each bin, for each side.
    pub counts: [Vec<u32>; 2],
    /// The largest count.
    pub most: u32,
    /// The smallest and largest value.
    pub range: (u64, u64),
}

/// Sorts both samples into `steps` shared bins. Returns `None` if both are empty.
pub fn histogram(samples: [&[u64]; 2], steps: usize) -> Option<Histogram> {
    let all = || samples.into_iter().flatten().copied();
    let (from, to) = (all().min()?, all().max()?);
    let width = u128::from(to - from) + 1;
    let counts = samples.map(|sample| {
        let mut counts = vec![0; steps];
        for value in sample {
            counts[(u128::from(value - from) * steps as u128 / width) as usize] += 1;
        }
        counts
    });
    let most = counts.iter().flatten().copied().max()?;
    Some(Histogram { counts, most, range: (from, to) })
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{preset, presets};

    use super::*;

    fn built_in(name: &str) -> Scenario {
        parse(preset(name).expect("the scenario is built in").json).expect("valid")
    }

    #[test]
    fn the_number_of_pods_is_called_replicas() {
        for (name, expected) in [("kubernetes", "Replicas"), ("web-service", "App servers")] {
            let scenario = built_in(name);
            let mut document = to_value(&scenario);
            document["service"]["app"]["nodes"] = json!(5);
            let scaled = parse(&document.to_string()).expect("valid");
            assert_eq!(changes([&scenario, &scaled], Lang::En)[0].name, expected);
        }
    }

    #[test]
    #[ignore = "slow; ./dev ci runs it"]
    fn every_scenario_has_alternatives_that_change_one_setting() {
        for preset in ha_lab_test_support::sampling::sample_every(3, ha_lab_engine::scenario::presets_with_clients()) {
            let scenario = built_in(preset.name);
            let alternatives = alternatives(&scenario, Lang::En);
            assert!(!alternatives.is_empty(), "{}", preset.name);
            assert!(alternatives.iter().all(|alternative| !alternative.explain.is_empty()), "{}", preset.name);
            // Check every fourth one, because computing the differences is slow.
            for alternative in alternatives.iter().step_by(4) {
                assert_eq!(alternative.scenario.validate(), Ok(()));
                let changes = changes([&scenario, &alternative.scenario], Lang::En);
                assert_eq!(changes.len(), 1, "{}: {}: {changes:?}", preset.name, alternative.name);
                assert!(
                    alternative.name.starts_with(changes[0].name) && alternative.name.ends_with(&changes[0].of[1]),
                    "{changes:?}"
                );
            }
        }
    }

    #[test]
    fn synchronous_replication_is_the_first_alternative_to_lost_writes() {
        let alternatives = alternatives(&built_in("async-loss"), Lang::En);
        assert_eq!(alternatives[0].name, "Replication: Semi-synchronous");
        assert_eq!(alternatives[1].name, "Replication: Synchronous");
    }

    #[test]
    fn switching_an_option_off_is_described_by_what_is_then_missing() {
        let alternatives = alternatives(&built_in("crash"), Lang::En);
        let off = alternatives.iter().find(|alternative| alternative.name.ends_with(": Off")).expect("epochs are on");
        assert_eq!(Some(off.explain), when_off(Lang::En, "epochs"));
    }

    #[test]
    fn the_timeout_is_suggested_first_before_and_after_an_outage() {
        for (name, first) in [("leader-crash", "Election timeout: 1.5 s to 3 s"), ("manager-lease", "Lease TTL: 5 s")] {
            let mut player = Player::new(built_in(name));
            let before = Suggestions::of(&player, None, Lang::En);
            assert_eq!((before.behind_outage.len(), before.others[0].name.as_str()), (0, first));
            player.seek(ha_lab_sim::SimTime::from_us(28_000_000));
            let after = Suggestions::of(&player, None, Lang::En);
            assert_eq!(after.behind_outage[0].0.name, first);
            assert!(after.others.iter().all(|other| other.name != first));
        }
    }

    #[test]
    fn similar_scenarios_have_the_same_kind_of_system() {
        let catalog: Vec<Scenario> = presets().iter().map(|preset| built_in(preset.name)).collect();
        let similar: Vec<_> =
            similar_scenarios(&built_in("crash"), &catalog).map(|(index, _)| presets()[index].name).collect();
        assert!(
            similar.contains(&"async-loss") && !similar.contains(&"crash") && !similar.contains(&"pool-crash"),
            "{similar:?}"
        );
    }

    #[test]
    fn both_sides_share_their_bins() {
        let histogram = histogram([&[0, 1, 9], &[9, 9]], 5).expect("a sample");
        assert_eq!(histogram.counts, [vec![2, 0, 0, 0, 1], vec![0, 0, 0, 0, 2]]);
        assert_eq!((histogram.most, histogram.range), (2, (0, 9)));
        assert_eq!(super::histogram([&[], &[]], 5), None);
    }
}
