//! The diagnosis names the right wait and setting, and the engine confirms that the setting matters.

use ha_lab_engine::scenario::{Scenario, parse, preset};

use super::*;
use crate::analysis::why::AnswerSearch;

fn played(scenario: Scenario, seconds: u64) -> Player {
    let mut player = Player::new(scenario);
    player.seek(SimTime::from_us(seconds * 1_000_000));
    player
}

fn built_in(name: &str, seconds: u64) -> Player {
    played(parse(preset(name).expect("a built-in scenario").json).expect("valid"), seconds)
}

/// Returns the first part of "Why?".
fn answer(player: &Player) -> String {
    let mut search =
        AnswerSearch::new(player, Harm::last(player, HarmKind::Outage).expect("an outage"), None, Lang::En);
    while search.answer().diagnosis.is_none() {
        search.advance(&mut || true);
    }
    search.answer().account.clone()
}

/// Returns the settings behind the longest wait of the last outage.
fn settings(player: &Player) -> Vec<Setting> {
    let diagnosis = Diagnosis::of(player, None).expect("an outage");
    let (wait, us) = diagnosis.waits[0];
    let longest = why::share(Lang::En, wait, us, diagnosis.length_us());
    let ranked = diagnosis.ranked_settings(player, None, Lang::En).into_iter();
    ranked.filter(|(_, share)| *share == longest).map(|(setting, _)| setting).collect()
}

/// A scenario, a time in seconds, the longest wait of its outage, and the end of the pointer of the setting behind it.
const CASES: [(&str, u64, WaitPhase, &str); 27] = [
    ("crash", 20, WaitPhase::Detection, "/detection/heartbeat_us"),
    ("redis-sentinel", 25, WaitPhase::Detection, "/down_after_us"),
    ("leader-crash", 22, WaitPhase::ElectionTimeout, "/election_lo_us"),
    ("leader-crash-zookeeper", 22, WaitPhase::ElectionTimeout, "/sync_limit"),
    ("asymmetric-link", 22, WaitPhase::RepeatedElections, "/pre_vote"),
    ("split-votes", 32, WaitPhase::RepeatedElections, "/election_hi_us"),
    ("manager-lease", 28, WaitPhase::LeaseExpiry, "/claim/ttl_us"),
    ("lease-too-long", 44, WaitPhase::LeaseExpiry, "/claim/ttl_us"),
    ("vip-hanging-connections", 17, WaitPhase::Detection, "/detection/heartbeat_us"),
    ("operator-at-night", 75, WaitPhase::Operator, "/reaction_lo_us"),
    ("cold-standby", 35, WaitPhase::Promotion, "/start_up_us"),
    ("dns-long-ttl", 45, WaitPhase::Redirection, "/dns/ttl_us"),
    ("planned-switchover", 18, WaitPhase::FirstWrite, "/between_nodes/lo_us"),
    ("drain-and-join", 16, WaitPhase::Handover, "/between_nodes/lo_us"),
    ("majority-loss", 42, WaitPhase::NoMajority, "/members"),
    ("four-members", 42, WaitPhase::NoMajority, "/members"),
    ("no-failover-without-majority", 48, WaitPhase::NoMajority, "/standbys"),
    ("single-node", 35, WaitPhase::NoNode, "/system"),
    ("no-copies", 40, WaitPhase::NoNode, "/copies"),
    ("only-balancer", 35, WaitPhase::NoRouter, "/balancers"),
    ("two-proxies", 18, WaitPhase::ClientTimeout, "/clients/timeout_us"),
    ("silent-fallback", 15, WaitPhase::Replica, "/degrade/after_us"),
    ("pool-crash", 20, WaitPhase::HealthCheck, "/check/interval_us"),
    ("gray-node", 35, WaitPhase::HealthCheck, "/check/deep"),
    ("overload", 36, WaitPhase::Overload, "/servers"),
    ("overload-cascade", 90, WaitPhase::Overload, "/retry_budget"),
    ("poison-write", 36, WaitPhase::Restore, "/restore_us"),
];

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn changing_the_named_setting_shortens_the_longest_wait() {
    let mut wrong = Vec::new();
    for (name, seconds, wait, ending) in CASES {
        let player = built_in(name, seconds);
        let diagnosis = Diagnosis::of(&player, None).expect(name);
        assert_eq!(diagnosis.length_us(), Incident::at_playhead(&player, None).unwrap().record.length_us(), "{name}");
        let (found, before_us) = diagnosis.waits[0];
        let setting = settings(&player).into_iter().next();
        let Some(setting) = setting.filter(|setting| found == wait && setting.pointer.ends_with(ending)) else {
            wrong.push(format!("{name}: {}", answer(&player)));
            continue;
        };
        let after = Diagnosis::of(&played(setting.alternative.scenario, seconds), None).map(|after| after.waits);
        let after_us = after.iter().flatten().find(|(other, _)| *other == wait).map_or(0, |(_, us)| *us);
        if after_us * 10 > before_us * 9 {
            wrong.push(format!("{name}: {before_us} µs, and {after_us} µs with {}", setting.alternative.name));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_lease_that_expires_under_a_healthy_master_is_made_longer() {
    let player = built_in("lease-too-short", 28);
    assert_eq!(settings(&player)[0].value, "1.5 s, which the manager raises to 4.5 s");
    let before = Diagnosis::of(&player, None).expect("an outage");
    let longer = settings(&player).remove(0).alternative.scenario;
    let after = Diagnosis::of(&played(longer, 28), None).expect("the slow link outlasts this lease too");
    assert!(after.harm.began() > before.until);
}

#[test]
fn some_outages_have_no_setting_that_shortens_them() {
    for (name, seconds, wait) in [
        ("gray-failure", 40, WaitPhase::Undetected),
        ("full-disk", 35, WaitPhase::Undetected),
        ("bad-release", 30, WaitPhase::Undetected),
        ("deep-checks", 28, WaitPhase::Manual),
        ("manager-full", 52, WaitPhase::Repair),
    ] {
        let player = built_in(name, seconds);
        let answer = answer(&player);
        assert_eq!(Diagnosis::of(&player, None).expect(name).waits[0].0, wait, "{name}: {answer}");
        assert!(settings(&player).is_empty(), "{name}: {answer}");
    }
}

#[test]
fn an_ongoing_outage_is_explained_even_before_a_probe_has_timed_out() {
    assert!(Diagnosis::of(&built_in("crash", 9), None).is_none());
    for (name, seconds, wait) in [
        ("crash", 12, WaitPhase::Detection),
        ("leader-crash", 14, WaitPhase::ElectionTimeout),
        ("worker-crash", 12, WaitPhase::LeaseExpiry),
        ("worker-crash", 18, WaitPhase::LeaseExpiry),
        ("operator-at-night", 30, WaitPhase::Operator),
        ("dns-long-ttl", 25, WaitPhase::Redirection),
        ("majority-loss", 25, WaitPhase::NoMajority),
        ("single-node", 12, WaitPhase::NoNode),
        ("fence-race", 45, WaitPhase::FenceLoop),
        ("leader-in-minority", 12, WaitPhase::ElectionTimeout),
        ("leader-in-minority", 24, WaitPhase::Network),
        ("split-brain-prevented", 24, WaitPhase::Network),
        ("lost-disk", 24, WaitPhase::NoSuccessor),
    ] {
        let player = built_in(name, seconds);
        let diagnosis = Diagnosis::of(&player, None).expect(name);
        assert_eq!(
            (diagnosis.waits[0].0, diagnosis.harm.ended().is_none()),
            (wait, true),
            "{name}: {}",
            answer(&player)
        );
    }
}

#[test]
fn the_longest_wait_agrees_with_the_probes_and_has_its_setting() {
    let player = built_in("leader-crash", 22);
    let longest_us = Diagnosis::of(&player, None).unwrap().waits[0].1;
    // The probes time the same phase by its events, and the chain by samples.
    let detect_us = player.metrics_recorder().outages()[0].phases.detect_us;
    assert!(longest_us.abs_diff(detect_us) <= 200_000, "{longest_us} µs, but {detect_us} µs by the probes");
    let setting = settings(&player).remove(0);
    assert_eq!((setting.name, setting.value.as_str()), ("Election timeout", "3 s to 6 s"));
}

#[test]
fn a_products_own_rule_is_named_when_it_prevents_the_failover() {
    for (keys, reason, setting) in [
        (
            "product: patroni, synchronous_mode: on",
            "C can't take over: it isn't a synchronous",
            "Second synchronous standby",
        ),
        ("product: patroni, pause: true", "the cluster is in maintenance mode", "Maintenance mode"),
        ("product: mha", "MHA aborted the failover, because B didn't answer", ""),
    ] {
        let yaml = format!("database: {{nodes: 3, {keys}}}\nevents: [10s: kill A B]");
        let player = played(ha_lab_engine::scenario::read(&yaml).unwrap(), 55);
        assert!(answer(&player).contains(reason), "{}", answer(&player));
        assert_eq!(Diagnosis::of(&player, None).unwrap().waits[0].0, WaitPhase::NoSuccessor, "{keys}");
        assert_eq!(settings(&player).first().map_or("", |setting| setting.name), setting, "{keys}");
    }
}

fn overloaded(events: &str, seconds: u64) -> Player {
    let yaml = format!(
        "load: 200/s\napp: {{nodes: 4, workers: 4, service_time: 50ms}}\ndatabase: 1\nload_balancers: 1\nevents:\n{events}"
    );
    played(ha_lab_engine::scenario::read(&yaml).unwrap(), seconds)
}

#[test]
fn the_named_value_is_the_one_in_force_and_its_alternative_comes_after_the_change() {
    let player = overloaded("  - 1s: set clients.attempts=1\n  - 3s: set app.nodes=1\n", 12);
    let setting = settings(&player).remove(0);
    assert_eq!((setting.pointer.as_str(), setting.value.as_str()), ("/service/app/nodes", "1"));
    assert_eq!(played(setting.alternative.scenario, 4).run().apps_in_use(), 2);
}

#[test]
fn a_protection_that_was_switched_off_is_suggested_and_one_that_was_switched_on_is_not() {
    let suggestion = |events: &str| {
        let player = overloaded(&format!("  - 1s: set app.shed_after=100ms\n{events}  - 3s: load 3x\n"), 12);
        let settings = Diagnosis::of(&player, None).unwrap().ranked_settings(&player, None, Lang::En);
        let mut candidates =
            candidates::Candidates::new(&player, &Diagnosis::of(&player, None).unwrap(), None, Lang::En);
        assert!(settings.iter().all(|(setting, _)| {
            setting.alternative.scenario.service.as_ref().unwrap().app.worker.shed_after_us.is_none()
        }));
        let all = std::iter::from_fn(|| (!candidates.is_empty()).then(|| candidates.take(&Advice::default())));
        all.flatten().map(|candidate| candidate.setting).find(|setting| setting.pointer.ends_with("/shed_after_us"))
    };
    assert_eq!(suggestion(""), None);
    let changed = played(suggestion("  - 2s: set app.shed_after=off\n").unwrap().alternative.scenario, 3);
    assert!(changed.world().config().service.as_ref().unwrap().app.worker.shed_after_us.is_some());
}

#[test]
fn too_few_servers_after_scaling_down_are_an_overload_and_not_a_retry_storm() {
    let yaml = "scenario: traffic-spike\nclients: {attempts: 3}\nload: 60/s\nevents: [5s: set app.nodes=1]";
    let player = played(ha_lab_engine::scenario::read(yaml).unwrap(), 20);
    let diagnosis = Diagnosis::of(&player, None).expect("an outage");
    assert_eq!(diagnosis.waits[0].0, WaitPhase::Overload);
    assert_eq!(settings(&player)[0].pointer, "/service/app/nodes");
}
