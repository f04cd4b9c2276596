//! Checks the logs of built-in scenarios.

use ha_lab_engine::scenario::Run;
use ha_lab_sim::{Retention, SimTime};

use crate::{Lang, Names, event};

/// Returns the log messages for the key events of a built-in scenario.
fn log_of(name: &str, lang: Lang) -> Vec<String> {
    let scenario = ha_lab_engine::scenario::parse(ha_lab_engine::scenario::preset(name).unwrap().json).unwrap();
    let mut run = Run::new(&scenario, scenario.seed);
    let mut logged = Vec::new();
    run.start(&mut logged);
    run.run_until(SimTime::from_us(scenario.until_us), &mut logged);
    let names = Names::of(run.world().config());
    logged.retain(|(_, record)| record.tier() == Retention::KeyEvent);
    logged.iter().map(|(_, record)| event(lang, record, &names)).collect()
}

#[test]
fn the_log_agrees_with_the_run() {
    let contains = |name, lang, part| log_of(name, lang).iter().any(|line| line.contains(part));
    assert!(contains("split-brain", Lang::En, "not for votes") && !contains("split-brain", Lang::En, "requests votes"));
    assert!(contains("frozen-epoch", Lang::En, "A refuses to vote for B in epoch 2: it is master itself"));
    assert!(!contains("split-brain-prevented", Lang::Zh, "A 启动后"), "the node never restarted");
    assert!(!contains("frozen-epoch", Lang::Zh, "A 已启动"), "the node was unfrozen");
    assert!(!contains("single-node", Lang::En, "old master"), "a single node has no old master");
    assert!(contains("cold-standby", Lang::En, "starts its service"));
}

#[test]
fn client_retries_do_not_flood_the_log_during_an_election() {
    let logged = log_of("no-stale-reads", Lang::En);
    let routed = logged.iter().filter(|line| line.contains("now sends writes to")).count();
    assert!((3..20).contains(&routed), "{routed} of {}", logged.len());
}
