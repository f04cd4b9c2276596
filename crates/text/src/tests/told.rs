//! Checks the logs of built-in scenarios.

use ha_lab_engine::scenario::Run;
use ha_lab_sim::{Retention, SimTime};

use super::super::{Lang, Names, event};

/// Returns the log messages for the key events of a built-in scenario.
fn told_of(name: &str, lang: Lang) -> Vec<String> {
    let scenario = ha_lab_engine::scenario::parse(ha_lab_engine::scenario::preset(name).unwrap().json).unwrap();
    let mut run = Run::new(&scenario, scenario.seed);
    let mut told = Vec::new();
    run.start(&mut told);
    run.run_until(SimTime::from_us(scenario.until_us), &mut told);
    let names = Names::of(run.world().config());
    told.retain(|(_, what)| what.tier() == Retention::Story);
    told.iter().map(|(_, what)| event(lang, what, &names)).collect()
}

#[test]
fn the_log_says_nothing_that_the_run_contradicts() {
    let says = |name, lang, part| told_of(name, lang).iter().any(|said| said.contains(part));
    assert!(says("split-brain", Lang::En, "not for votes") && !says("split-brain", Lang::En, "asks the voters"));
    assert!(says("frozen-epoch", Lang::En, "A refuses B its vote in epoch 2: it is master itself"));
    assert!(!says("split-brain-prevented", Lang::Zh, "A 启动后"), "it never restarted");
    assert!(!says("frozen-epoch", Lang::Zh, "A 已启动"), "it thawed");
    assert!(!says("single-node", Lang::En, "old master"), "there never was another");
    assert!(says("cold-standby", Lang::En, "starts its service"));
}

#[test]
fn sites_that_look_for_the_leader_do_not_bury_its_election() {
    let told = told_of("no-stale-reads", Lang::En);
    let routed = told.iter().filter(|said| said.contains("now sends writes to")).count();
    assert!((3..20).contains(&routed), "{routed} of {}", told.len());
}
