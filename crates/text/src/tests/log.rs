//! Checks the logs of built-in scenarios.

use ha_lab_engine::scenario::Run;
use ha_lab_sim::{Retention, SimTime};

use super::super::{Lang, Names, event};

/// Returns the log messages for the key events of a built-in scenario.
fn log_of(name: &str, lang: Lang) -> Vec<String> {
    let scenario = ha_lab_engine::scenario::parse(ha_lab_engine::scenario::preset(name).unwrap().json).unwrap();
    let mut run = Run::new(&scenario, scenario.seed);
    let mut traced = Vec::new();
    run.start(&mut traced);
    run.run_until(SimTime::from_us(scenario.until_us), &mut traced);
    let names = Names::of(run.world().config());
    traced.retain(|(_, what)| what.tier() == Retention::Story);
    traced.iter().map(|(_, what)| event(lang, what, &names)).collect()
}

#[test]
fn the_log_agrees_with_the_run() {
    let says = |name, lang, part| log_of(name, lang).iter().any(|rendered| rendered.contains(part));
    assert!(says("split-brain", Lang::En, "not for votes") && !says("split-brain", Lang::En, "asks the voters"));
    assert!(says("frozen-epoch", Lang::En, "A refuses B its vote in epoch 2: it is master itself"));
    assert!(!says("split-brain-prevented", Lang::Zh, "A 启动后"), "it never restarted");
    assert!(!says("frozen-epoch", Lang::Zh, "A 已启动"), "it thawed");
    assert!(!says("single-node", Lang::En, "old master"), "there never was another");
    assert!(says("cold-standby", Lang::En, "starts its service"));
}

#[test]
fn client_retries_do_not_flood_the_log_during_an_election() {
    let traced = log_of("no-stale-reads", Lang::En);
    let routed = traced.iter().filter(|rendered| rendered.contains("now sends writes to")).count();
    assert!((3..20).contains(&routed), "{routed} of {}", traced.len());
}
