//! Checks that a change that "Why?" offers helps, by the naive calculation, and that `halab run --set` repeats its numbers.

use std::collections::BTreeSet;

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::products::{Reading, product, service_products};
use ha_lab_engine::scenario::{Scenario, to_value};
use ha_lab_sim::SimTime;
use ha_lab_systems::measure::Share;
use ha_lab_test_support::cli::halab;
use ha_lab_test_support::sampling::sample_every;
use ha_lab_text::Lang;
use ha_lab_view::analysis::diagnosis::{Advice, Offer};
use serde_json::{Value, json};

use crate::description::Description;
use crate::generator::generate;
use crate::naive::Log;
use crate::search::{Findings, check_seeds, save, search_slowly};

const VALID: &str = "an offered change is a valid scenario";
const HELPS: &str = "an offered change helps";
const REPEATS: &str = "halab run with a change's arguments has its numbers";
const KEEPS: &str = "a change leaves every other setting as it was";
const DISTINCT: &str = "at most 20 changes are tried, each with its own name and arguments";

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_outages_get_advice_that_helps() {
    search_slowly(26, generate, check, &[VALID, HELPS, REPEATS, DISTINCT, KEEPS]);
}

/// In this seed, the users stop sending during the outage.
#[test]
fn a_generated_outage_without_requests_gets_advice_that_helps() {
    check_seeds(&[44], generate, check, &[HELPS]);
}

#[test]
fn a_generated_change_to_standbys_keeps_a_single_nodes_read_time() {
    let slow = |_| Description {
        settings: [("database", "{nodes: 1, read: 25ms}"), ("until", "12s"), ("events", "[5s: kill A]")]
            .map(|(key, value)| (key.into(), value.into()))
            .into(),
    };
    check_seeds(&[0], slow, check, &[KEEPS]);
}

fn check(description: &Description, scenario: &Scenario, findings: &mut Findings) {
    let mut player = Player::new(scenario.clone());
    player.seek(SimTime::from_us(scenario.until_us));
    let Some(advice) = Advice::of(&player, Lang::En) else { return };
    let until_us = advice.until.us();
    let tried: Vec<&Offer> = advice.offers.iter().chain(&advice.others).collect();
    for (index, offer) in tried.iter().enumerate() {
        let name = &offer.setting.alternative.name;
        let is_new =
            tried[..index].iter().all(|other| other.set != offer.set && other.setting.alternative.name != *name);
        findings.require(DISTINCT, is_new && index < 20, || format!("{name}: {:?}", offer.set));
        let others = other_changes(scenario, offer);
        findings.require(KEEPS, others.is_empty(), || format!("{name} also changes {others:?}"));
    }
    for offer in advice.offers.iter().chain(sample_every(4, &advice.others)) {
        repeat(description, offer, until_us, findings);
    }
    if advice.offers.is_empty() {
        return;
    }
    // Under a light load, no user may send a request in the time that a change gains. The failed probes break that tie.
    let harm = |scenario: &Scenario| {
        let log = Log::of(&Scenario { until_us, ..scenario.clone() });
        let probes = log.count_at(0..until_us, u64::MAX, |request| request.is_probe && request.is_light_load);
        (log.downtime(until_us).us, probes.bad)
    };
    let before = harm(scenario);
    for offer in &advice.offers {
        let (name, changed) = (&offer.setting.alternative.name, &offer.setting.alternative.scenario);
        findings.require(VALID, changed.validate().is_ok(), || format!("{name}: {:?}", changed.validate()));
        // The cure for a split brain may cost availability.
        if offer.after.split_brain_us >= offer.before.split_brain_us {
            let after = harm(changed);
            findings.require(HELPS, after < before, || format!("{name}: {before:.0?} becomes {after:.0?}"));
        }
    }
}

/// Returns each value of a document by its pointer, in which all kinds of system have the same name.
fn values(document: &Value, pointer: &str) -> Vec<(String, Value)> {
    let Value::Object(fields) = document else { return vec![(pointer.to_owned(), document.clone())] };
    let inner = |(key, value): (&String, &Value)| {
        values(value, &format!("{pointer}/{}", if pointer == "/system" { "*" } else { key }))
    };
    fields.iter().flat_map(inner).collect()
}

/// Returns the settings that a change alters, besides as many as its name lists.
fn other_changes(scenario: &Scenario, offer: &Offer) -> Vec<String> {
    let changed = &offer.setting.alternative;
    let [old, new] = [scenario, &changed.scenario].map(|it| values(&to_value(it), ""));
    let differs = |(pointer, value): &&(String, Value)| {
        // Faults that name a group follow its size, and so do the zones.
        !pointer.starts_with("/faults")
            && pointer != "/network/zones"
            && new.iter().any(|(other, new)| other == pointer && new != value)
    };
    let differing: Vec<String> =
        old.iter().filter(differs).map(|(pointer, _)| pointer.replace("hi_us", "lo_us")).collect();
    let differing: Vec<String> = differing.into_iter().collect::<BTreeSet<_>>().into_iter().collect();
    let named = if offer.setting.pointer == "/system" { 0 } else { changed.name.matches(": ").count() };
    // A product derives several of the lab's settings from one of its own, so those follow.
    let in_use =
        old.iter().filter(|(pointer, _)| pointer.ends_with("/product")).filter_map(|(_, name)| product(name.as_str()?));
    let [before, after] = [scenario, &changed.scenario].map(to_value);
    let follows_product = in_use.chain(service_products(&before)).any(|product| {
        let (old, new) = (product.read(&before), product.read(&after));
        let is_changed =
            |new: &&Reading| !old.iter().any(|it| (&it.setting.name, &it.text) == (&new.setting.name, &new.text));
        let given: Vec<_> =
            new.iter().filter(is_changed).map(|it| (it.setting.name.as_str(), it.text.as_str())).collect();
        given
            .chunks(1)
            .chain([&given[..]])
            .any(|given| product.apply(&before, given).is_ok_and(|it| it.document == after))
    });
    if differing.len() <= named || follows_product { Vec::new() } else { differing }
}

fn repeat(description: &Description, offer: &Offer, until_us: u64, findings: &mut Findings) {
    let file = save(description, &format!("advice-{:?}", std::thread::current().id()));
    let until = format!("{until_us}us");
    let mut arguments = vec!["run", file.to_str().expect("UTF-8"), "--json", "--until", &until];
    arguments.extend(offer.set.iter().flat_map(|set| ["--set", set]));
    let output = halab(&arguments);
    let run: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
    let found = json!([run["run_availability"], run["writes"]["lost"], run["split_brain_us"], run["reads"]["stale"]]);
    let after = offer.after;
    let stated =
        json!([after.availability.map(Share::fraction), after.lost_writes, after.split_brain_us, after.stale_reads]);
    // Parsing may change the last bit of a fraction, so both sides are parsed.
    let stated: Value = serde_json::from_str(&stated.to_string()).expect("JSON");
    findings.require(REPEATS, found == stated, || {
        format!(
            "{:?} until {until}: {found} instead of {stated} {}",
            offer.set,
            String::from_utf8_lossy(&output.stderr)
        )
    });
}
