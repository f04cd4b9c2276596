//! What a comparison needs beside the runs: which settings could be another, what two scenarios differ in, and how a figure
//! spreads over many worlds.
//!
//! All of it is made from the fields of the settings, so a new option can be compared as soon as it has a field.

use std::mem::discriminant;

use ha_lab_engine::scenario::{Scenario, parse, to_value};
use ha_lab_systems::sort;
use ha_lab_text::{Lang, about};
use serde_json::{Value, json};

use super::form::{self, Control, Field, Page, Unit, chosen};

/// One setting that could be another.
#[derive(Clone, Debug, PartialEq)]
pub struct Alternative {
    /// Which one, and what it would be.
    pub name: String,
    /// What that means.
    pub explain: &'static str,
    /// The scenario with it.
    pub scenario: Scenario,
}

/// Settings whose change tells most, the first first. A field belongs to the first of these in which its pointer ends.
const TELLING: [&str; 22] = [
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
/// Offers that are made at most.
const MOST: usize = 14;
/// Pages whose fields decide on the system.
const PAGES: [Page; 6] = [Page::System, Page::Replication, Page::Failover, Page::Balancer, Page::Router, Page::Clients];

/// What could be asked of a scenario, the most telling first. Each differs from it in one setting.
#[inline(never)]
pub fn alternatives(scenario: &Scenario, lang: Lang) -> Vec<Alternative> {
    let document = to_value(scenario);
    let mut found: Vec<(usize, Alternative)> = Vec::new();
    for field in PAGES.into_iter().flat_map(|page| form::fields(&document, page, lang)) {
        let Some(rank) = TELLING.iter().position(|ending| field.pointer.ends_with(ending)) else { continue };
        for (value, explain) in others(&field, document.pointer(&field.pointer).unwrap_or(&Value::Null)) {
            let mut changed = document.clone();
            let Some(place) = changed.pointer_mut(&field.pointer) else { continue };
            *place = value;
            let name = about(lang, field.label.name, &said(&field, &changed, lang));
            // What cannot be had together is no offer.
            let Ok(scenario) = parse(&changed.to_string()) else { continue };
            if !found.iter().any(|(_, other)| other.scenario == scenario) {
                found.push((rank, Alternative { name, explain, scenario }));
            }
        }
    }
    sort::by_key(&mut found, |(rank, _)| *rank);
    found.into_iter().map(|(_, offer)| offer).take(MOST).collect()
}

/// What a field could hold instead, and what that means.
fn others(field: &Field, value: &Value) -> Vec<(Value, &'static str)> {
    let explain = field.label.explain;
    match &field.control {
        Control::Choice(choices) => {
            let here = chosen(choices, value);
            let others = choices.iter().enumerate().filter(|(place, _)| Some(*place) != here);
            others.map(|(_, choice)| (choice.contents.clone(), choice.explain)).collect()
        }
        Control::Flag => vec![(json!(!value.as_bool().unwrap_or_default()), explain)],
        Control::Present(contents) => vec![(if value.is_null() { contents.clone() } else { Value::Null }, explain)],
        Control::Number(Unit::Count) => {
            let number = value.as_u64().unwrap_or_default();
            // Two, three or five nodes hold the data: one of them is the master.
            let others = if field.pointer.ends_with("/standbys") { [1, 2, 4] } else { [1, 3, 5] };
            others.into_iter().filter(|other| *other != number).map(|other| (json!(other), explain)).collect()
        }
        _ => Vec::new(),
    }
}

/// What a field of a document holds, in words.
pub(super) fn said(field: &Field, document: &Value, lang: Lang) -> String {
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
    /// Its name.
    pub name: &'static str,
    /// What it is in either.
    pub of: [String; 2],
}

/// Every setting in which two scenarios differ.
#[inline(never)]
pub fn changes(sides: [&Scenario; 2], lang: Lang) -> Vec<Change> {
    let documents = sides.map(to_value);
    let mut changes: Vec<(String, Change)> = Vec::new();
    let pages = Page::ALL.into_iter().filter(|page| *page != Page::About);
    for page in pages {
        let fields = documents.each_ref().map(|document| form::fields(document, page, lang));
        for field in fields.iter().flatten() {
            let is_known = |(pointer, _): &(String, Change)| field.pointer.starts_with(pointer.as_str());
            let [one, other] = documents.each_ref().map(|document| document.pointer(&field.pointer));
            if one == other || matches!(field.control, Control::List(_)) || changes.iter().any(is_known) {
                continue;
            }
            let of = documents.each_ref().map(|document| said(field, document, lang));
            // Of a choice only the options inside may differ: those have fields of their own.
            if of[0] != of[1] {
                changes.push((field.pointer.clone(), Change { name: field.label.name, of }));
            }
        }
    }
    changes.into_iter().map(|(_, change)| change).collect()
}

/// Ready scenarios with the same system as this one, with their places on the shelf.
pub fn similar_scenarios<'a>(
    scenario: &'a Scenario,
    shelf: &'a [Scenario],
) -> impl Iterator<Item = (usize, &'a Scenario)> {
    let is_kin =
        move |other: &Scenario| discriminant(&other.system) == discriminant(&scenario.system) && other != scenario;
    shelf.iter().enumerate().filter(move |(_, other)| is_kin(other))
}

/// How something spreads over many worlds: equal steps from the least to the most, and how many worlds fall into each.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Histogram {
    /// Of either side.
    pub counts: [Vec<u32>; 2],
    /// The highest of all.
    pub most: u32,
    /// Where it begins and ends.
    pub range: (u64, u64),
}

/// Both sides on one scale.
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

/// Released names of items that have been renamed.
mod compat {
    #[doc(hidden)]
    #[deprecated = "use `Alternative`"]
    pub type Offer = super::Alternative;
    #[doc(hidden)]
    #[deprecated = "use `Histogram`"]
    pub type Heap = super::Histogram;
    #[doc(hidden)]
    pub use super::alternatives as offers;
    #[doc(hidden)]
    pub use super::histogram as heap;
    #[doc(hidden)]
    pub use super::similar_scenarios as kin;
}
pub use compat::*;

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{preset, presets};

    use super::*;

    fn ready(name: &str) -> Scenario {
        parse(preset(name).expect("there is one").json).expect("valid")
    }

    #[test]
    fn every_scenario_has_telling_offers_that_differ_in_one_setting() {
        for preset in presets() {
            let scenario = ready(preset.name);
            let alternatives = alternatives(&scenario, Lang::En);
            assert!(!alternatives.is_empty(), "{}", preset.name);
            // One in four of them: looking for every difference takes its time.
            for offer in alternatives.iter().step_by(4) {
                assert_eq!(offer.scenario.validate(), Ok(()));
                let changes = changes([&scenario, &offer.scenario], Lang::En);
                assert_eq!(changes.len(), 1, "{}: {}: {changes:?}", preset.name, offer.name);
                assert!(
                    offer.name.starts_with(changes[0].name) && offer.name.ends_with(&changes[0].of[1]),
                    "{changes:?}"
                );
            }
        }
    }

    #[test]
    fn the_first_question_to_lost_writes_is_whether_somebody_should_have_waited() {
        let alternatives = alternatives(&ready("async-loss"), Lang::En);
        assert_eq!(alternatives[0].name, "Replication: Semi-synchronous");
        assert_eq!(alternatives[1].name, "Replication: Synchronous");
    }

    #[test]
    fn scenarios_are_compared_with_their_kin() {
        let shelf: Vec<Scenario> = presets().iter().map(|preset| ready(preset.name)).collect();
        let kin: Vec<_> = similar_scenarios(&ready("crash"), &shelf).map(|(place, _)| presets()[place].name).collect();
        assert!(kin.contains(&"async-loss") && !kin.contains(&"crash") && !kin.contains(&"pool-crash"), "{kin:?}");
    }

    #[test]
    fn both_sides_lie_on_one_scale() {
        let histogram = histogram([&[0, 1, 9], &[9, 9]], 5).expect("a sample");
        assert_eq!(histogram.counts, [vec![2, 0, 0, 0, 1], vec![0, 0, 0, 0, 2]]);
        assert_eq!((histogram.most, histogram.range), (2, (0, 9)));
        assert_eq!(super::histogram([&[], &[]], 5), None);
    }
}
