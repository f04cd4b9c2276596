//! Checks that every belief reported as false is false, and that forecasts come true.
//!
//! Sample times are seeded. `LAB_SEED=7 cargo test explain` picks different ones.

mod manual_faults;
mod oracle;
mod situations;

use std::collections::BTreeSet;

use ha_lab_sim::{Domain, Origin, Rng};

use super::outlook::is_turn;
use super::*;
use crate::scenario::{Scenario, parse, presets};

/// The number of sample times per scenario.
const MOMENTS: usize = 10;
/// The time span from which samples are drawn.
const STRETCH_US: Micros = 60_000_000;

/// Visits each built-in scenario at its sample times, in order, with a label that says how to reproduce the case.
fn each_moment(mut visit: impl FnMut(&str, &Player)) {
    let seed = std::env::var("LAB_SEED").ok().and_then(|seed| seed.parse().ok()).unwrap_or(1);
    for (number, preset) in presets().iter().enumerate() {
        let scenario: Scenario = parse(preset.json).expect("ready scenarios are valid");
        let mut dice = Rng::keyed(seed, Domain::Step, number as u64, 0);
        let mut moments: Vec<Micros> = (0..MOMENTS).map(|_| dice.below(STRETCH_US)).collect();
        moments.sort_unstable();
        let mut player = Player::new(scenario);
        for moment in moments {
            player.seek(SimTime::from_us(moment));
            let name = preset.name;
            visit(&format!("?scenario={name}&at={moment}us (again: LAB_SEED={seed} cargo test explain)"), &player);
        }
    }
}

/// Returns the time of the next user action, scheduled fault or random fault. A forecast holds only until then.
fn disturbed_at(later: &Player, order: u64) -> SimTime {
    let outside = |event: &Event<Ha>| matches!(event, Event::Fault { origin, .. } if *origin != Origin::Process);
    let found = later.story().iter().find(|told| told.order >= order && outside(&told.event));
    found.map_or(SimTime::NEVER, |told| told.at)
}

/// Runs on and compares the outcome with the forecast. Returns the number of predictions that were checked.
fn judge_forecast(moment: &str, player: &Player, outlook: &Outlook, forecast: Forecast) -> usize {
    let order = player.world().events();
    let mut later = player.clone();
    later.seek(outlook.until());
    let disturbed = disturbed_at(&later, order);
    let what = |told: &RecordedEvent| (told.at, told.event);
    let happened = later.story().iter().filter(|told| told.order >= order && is_turn(&told.event)).map(what);
    let happened: Vec<_> = happened.take(limits::KEY_EVENTS).take_while(|(at, _)| *at < disturbed).collect();
    let foreseen: Vec<_> = outlook.turns.iter().map(what).take_while(|(at, _)| *at < disturbed).collect();
    assert_eq!(foreseen, happened, "{moment}");
    let there = |then: SimTime| {
        let mut there = player.clone();
        there.seek(then);
        there
    };
    let mut judged = 0;
    for (wanted, served) in [(forecast.served, true), (forecast.unserved, false)] {
        let Some(then) = wanted.filter(|then| *then < disturbed) else { continue };
        let serves = there(then).metrics_recorder().service(then).writes == Health::Up;
        assert_eq!(serves, served, "{moment}: writes at {} µs", then.us());
        judged += 1;
    }
    if let Some(then) = forecast.partly.filter(|then| *then < disturbed) {
        assert_eq!(
            there(then).metrics_recorder().service(then).writes,
            Health::PartlyDown,
            "{moment}: at {} µs",
            then.us()
        );
        judged += 1;
    }
    // If the forecast says that writes are only delayed, none may fail.
    if let Some(then) = forecast.served.filter(|then| *then < disturbed && !forecast.fails) {
        let outages = |player: &Player| player.metrics_recorder().incidents().iter().filter(|one| !one.open()).count();
        let begun = player.metrics_recorder().incidents().len();
        assert!(outages(&there(then)) <= begun, "{moment}: an outage before {} µs", then.us());
    }
    if let Some((then, who)) = forecast.master.filter(|(then, _)| *then < disturbed) {
        let there = there(then);
        let leads = there.world().machine(who).process().is_some_and(oracle::leads);
        assert!(leads, "{moment}: {who:?} is no master at {} µs", then.us());
        judged += 1;
    }
    judged
}

#[test]
fn who_is_called_wrong_is_wrong_and_every_forecast_comes_true() {
    let (mut wrong, mut came_true) = (0, 0);
    each_moment(|moment, player| {
        let outlook = Outlook::of(player);
        let now = Explanation::with(player, &outlook);
        for belief in &now.beliefs {
            oracle::judge(player.world(), belief).unwrap_or_else(|why| panic!("{moment}: {belief:?}: {why}"));
            wrong += 1;
        }
        for trouble in &now.troubles {
            let Trouble::Apart([one, other]) = *trouble else { continue };
            let network = player.world().network();
            assert!(!network.passes(one, other) || !network.passes(other, one), "{moment}: {trouble:?}");
        }
        let all_run = player.world().machines().all(|(_, machine)| machine.status() == Status::Up);
        assert!(all_run || !now.is_calm(), "{moment}: calm, but somebody is down");
        came_true += judge_forecast(moment, player, &outlook, now.forecast);
    });
    assert!(wrong > 100 && came_true > 100, "the moments are badly drawn: {wrong} errors, {came_true} forecasts");
}

/// A forecast must not be reused for another run that is at the same time.
#[test]
fn what_comes_next_is_not_said_of_another_run() {
    let [one, other] = ["crash", "async-loss"].map(|name| {
        let mut player =
            Player::new(parse(presets().iter().find(|preset| preset.name == name).expect("ready").json).unwrap());
        player.seek(SimTime::from_us(12_000_000));
        player
    });
    let outlook = Outlook::of(&one);
    assert!(outlook.holds_for(&one) && !outlook.holds_for(&other));
}

#[test]
fn the_code_of_every_turn_is_at_hand_and_tells_of_it() {
    let mut places = BTreeSet::new();
    for preset in presets() {
        let mut player = Player::new(parse(preset.json).expect("ready scenarios are valid"));
        for second in 0..60 {
            player.seek(SimTime::from_us(second * 1_000_000));
            for place in player.world().machines().filter_map(|(_, machine)| machine.turned_at()) {
                if !places.insert((place.file(), place.line())) {
                    continue;
                }
                let code = code_at(place).unwrap_or_else(|| panic!("{}: no code for {place}", preset.name));
                let source = format!("{}/../{}", env!("CARGO_MANIFEST_DIR"), code.file);
                let source = std::fs::read_to_string(source).expect("the file that was compiled");
                let line = source.lines().nth(place.line() as usize - 1).map(str::trim);
                assert_eq!(line, Some(code.lines[code.told_at].trim()), "{place}");
                assert!(line.is_some_and(|line| line.contains("note(")), "{place} tells of nothing: {line:?}");
            }
        }
    }
    assert!(places.len() > 30, "only these take a turn: {places:?}");
}
