//! Plants a cause among harmless actions, and checks that "Why?" finds it and that its repairs work.
//!
//! The expected answer comes from the table of systems, and not from a replay.

use std::collections::BTreeMap;
use std::sync::Mutex;

use ha_lab_engine::causes::{Harm, HarmKind, Repair};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Scenario, Scheduled, read, read_event};
use ha_lab_sim::{Domain, Rng, SimTime};
use ha_lab_test_support::sampling::{on_all_cores, sample_every, seeds};
use ha_lab_text::Lang;
use ha_lab_view::analysis::why::Answer;

use crate::naive::{Log, SECOND};

use crate::known_failures::KNOWN_FAILURES;
use crate::search::Surprises;

const FOUND: &str = "the planted causes are found";
const REPAIRED: &str = "the offered repairs work";

/// A system, and what is known about its faults.
struct System {
    yaml: &'static str,
    harm: HarmKind,
    /// Each of these does the harm alone.
    single: &'static [&'static str],
    /// These do it only together.
    pairs: &'static [[&'static str; 2]],
    /// Faults that use up the redundancy. They are repaired long before a pair, and may last beside a single cause.
    tolerated: &'static [&'static str],
    /// Actions that do no harm in any combination.
    harmless: &'static [&'static str],
}

const ON_NODES: &[&str] =
    &["slow B 2x", "slow_disk A 2x", "delay A B 20ms", "clock_rate B 1%", "write x", "read x", "load 2x"];
const ON_APPS: &[&str] =
    &["slow app-2 1.2x", "clock_jump app-1 100ms", "clock_rate app-2 1%", "load 0.9x", "slow app-3 1.1x"];

const STANDBYS: System = System {
    yaml: "database: 3",
    harm: HarmKind::Outage,
    single: &["gray master", "hang A", "disk_full A", "kill P1", "bad_release"],
    pairs: &[["kill B", "kill master"], ["freeze C", "kill A"], ["isolate C", "power_loss A"]],
    tolerated: &["kill C", "freeze B", "cut B C"],
    harmless: ON_NODES,
};
const ENSEMBLE: System = System {
    yaml: "database: etcd",
    single: &["bad_release"],
    pairs: &[["kill B", "kill A"], ["freeze C", "kill B"], ["stop A", "process_crash C"]],
    tolerated: &["kill C", "process_crash B"],
    ..STANDBYS
};
const MANAGED: System = System {
    yaml: "database: patroni",
    single: &["kill P1", "freeze P1", "bad_release"],
    pairs: &[["kill M1", "kill M2"], ["freeze M3", "kill M1"]],
    tolerated: &["kill C", "kill M3"],
    ..STANDBYS
};
const MASTERS: System = System {
    yaml: "database: multi-master",
    single: &["bad_release"],
    pairs: &[["kill B", "kill A"], ["freeze A", "power_loss B"]],
    tolerated: &["slow_disk B 5x"],
    ..STANDBYS
};

const SYSTEMS: [System; 17] = [
    STANDBYS,
    ENSEMBLE,
    MANAGED,
    System { yaml: "database: zookeeper", ..ENSEMBLE },
    System { yaml: "database: mongodb", ..ENSEMBLE },
    System {
        yaml: "scenario: worker-crash",
        single: &["kill L1", "freeze L1"],
        tolerated: &["kill M3", "freeze M2"],
        ..MANAGED
    },
    System {
        yaml: "database: 1\nrouter: {proxy: {proxies: 2}}",
        single: &["kill A", "freeze A", "disk_full A"],
        pairs: &[["kill P2", "kill P1"]],
        tolerated: &["kill P1", "freeze P2"],
        harmless: &["slow A 2x", "slow_disk A 2x", "write x", "read x", "load 2x"],
        ..STANDBYS
    },
    System {
        yaml: "database: {product: redis, nodes: 2, down-after-milliseconds: 5000}",
        single: &["gray A", "bad_release"],
        pairs: &[["kill B", "kill A"]],
        tolerated: &["kill B", "kill sentinel3"],
        ..STANDBYS
    },
    System {
        yaml: "load_balancers: 1\napp: 2\nload: 10/s",
        single: &["kill lb-1", "bad_release"],
        pairs: &[["kill app-1", "kill app-2"], ["drain app-2", "freeze app-1"]],
        tolerated: &["kill app-2", "freeze app-1"],
        harmless: &["slow app-2 1.2x", "clock_rate app-2 1%", "load 1.2x", "delay lb-1 app-1 5ms"],
        ..STANDBYS
    },
    System {
        yaml: "scenario: web-service",
        single: &["bad_release", "disk_full A"],
        pairs: &[["kill lb-1", "kill lb-2"], ["kill B", "kill A"]],
        tolerated: &["kill lb-2", "kill C", "kill app-3"],
        harmless: ON_APPS,
        ..STANDBYS
    },
    System {
        yaml: "scenario: three-zones",
        single: &["bad_release", "gray A"],
        pairs: &[["fail zone 2", "fail zone 1"]],
        tolerated: &["kill lb-5", "kill C", "kill app-9"],
        harmless: ON_APPS,
        ..STANDBYS
    },
    System {
        yaml: "kubernetes: {nodes: 3}\napp: {replicas: 3}",
        single: &["gray app-1", "hang app-1"],
        pairs: &[["kill control-plane", "kill node-1"]],
        tolerated: &["kill control-plane", "cordon node-3"],
        harmless: ON_APPS,
        ..STANDBYS
    },
    System {
        yaml: "scenario: split-brain",
        harm: HarmKind::SplitBrain,
        single: &["partition A clients1 | B clients2", "cut A B"],
        pairs: &[],
        tolerated: &["slow_disk B 5x"],
        ..STANDBYS
    },
    System {
        yaml: "database: 2",
        harm: HarmKind::LostWrites,
        single: &[],
        pairs: &[["wipe_disk B", "wipe_disk A"]],
        tolerated: &["freeze B"],
        harmless: &["slow B 2x", "clock_rate B 1%", "read x", "slow_disk B 2x"],
    },
    MASTERS,
    System { yaml: "database: mysql-dual-master\nkeepalived: on", ..MASTERS },
    System { yaml: "database: leaderless", tolerated: &["kill C", "freeze B"], ..MASTERS },
];

struct Case {
    system: &'static System,
    /// All actions, in order of time.
    events: Vec<(SimTime, Action)>,
    planted: Vec<SimTime>,
    scenario: Scenario,
}

fn generate(seed: u64) -> Case {
    let (system, mut rng) = (&SYSTEMS[seed as usize % SYSTEMS.len()], Rng::keyed(seed, Domain::Schedule, u64::MAX, 1));
    let scenario = Scenario { seed, ..read(&format!("{}\nevents: []", system.yaml)).expect(system.yaml) };
    let action = |text: &str| read_event(text, &scenario).expect(text).remove(0);
    let mut time = |from: u64, until: u64| SimTime::from_us(rng.between(from * SECOND, until * SECOND));
    let mut choice = Rng::keyed(seed, Domain::Schedule, u64::MAX, 2);
    let mut index = |count: usize| choice.below(count as u64) as usize;

    let is_pair = system.single.is_empty() || seed.is_multiple_of(3) && !system.pairs.is_empty();
    let causes = if is_pair {
        system.pairs[index(system.pairs.len())].to_vec()
    } else {
        vec![system.single[index(system.single.len())]]
    };
    let mut events: Vec<_> =
        causes.iter().zip([time(50, 55), time(60, 65)]).map(|(text, at)| (at, action(text))).collect();
    let planted = events.iter().map(|(at, _)| *at).collect();

    let fault = action(system.tolerated[index(system.tolerated.len())]);
    let at = if is_pair || index(2) == 0 { time(3, 15) } else { time(66, 75) };
    events.extend(fault.undo().filter(|_| is_pair || index(2) == 0).map(|undo| (at.after(2 * SECOND), undo)));
    events.push((at, fault));
    let mut harmless = system.harmless.to_vec();
    for _ in 0..=index(4) {
        let (at, action) = (time(2, 100), action(harmless.swap_remove(index(harmless.len()))));
        events.extend(action.undo().filter(|_| index(3) == 0).map(|undo| (at.after(5 * SECOND), undo)));
        events.push((at, action));
    }
    events.sort_by_key(|(at, _)| *at);
    Case { system, events, planted, scenario }
}

/// Every failover that a single fault starts is over by then.
const ASKED_AT: SimTime = SimTime::from_secs(125);

/// Whether nearly all requests succeed for some seconds, from `after_us` after these actions on.
fn serves_after(player: &Player, actions: &[Action], after_us: u64) -> bool {
    share_after(player, actions, after_us, 7) >= Some(0.97)
}

fn share_after(player: &Player, actions: &[Action], after_us: u64, seconds: u64) -> Option<f64> {
    let (mut scenario, from_us) = (player.as_scenario(), ASKED_AT.us() + after_us + SECOND);
    scenario.faults.scheduled.extend(actions.iter().map(|action| Scheduled::at(ASKED_AT.us(), action.clone())));
    scenario.until_us = from_us + seconds * SECOND + scenario.clients.timeout_us;
    Log::of(&scenario).count(from_us..from_us + seconds * SECOND).share()
}

fn check_repairs(case: &Case, player: &Player, repairs: &[Repair]) -> Result<(), String> {
    for repair in repairs {
        if let Some(percent) = repair.failing_percent {
            let served = share_after(player, &repair.actions, repair.after_us, 40).unwrap_or(0.0);
            if (100.0 * (1.0 - served) - f64::from(percent)).abs() > 10.0 {
                return Err(format!("{repair:?} serves {served}"));
            }
            continue;
        }
        let mut repaired = player.scout();
        repair.actions.iter().for_each(|action| _ = repaired.act(action.clone()));
        repaired.seek(ASKED_AT.after(repair.after_us + SECOND));
        if !serves_after(player, &repair.actions, repair.after_us)
            || repaired.metrics_recorder().split_brain_now().is_some()
        {
            return Err(format!("{repair:?} doesn't work"));
        }
    }
    let undos: Vec<_> = case
        .events
        .iter()
        .filter(|(at, _)| case.planted.contains(at))
        .filter_map(|(_, action)| action.undo())
        .collect();
    if repairs.iter().all(|repair| repair.actions.is_empty()) && serves_after(player, &undos, 50 * SECOND) {
        return Err(format!("{undos:?} helps, but the repairs are {repairs:?}"));
    }
    Ok(())
}

/// Returns what is wrong with the causes, and with the repairs.
fn check(case: &Case) -> [Result<(), String>; 2] {
    let mut player = Player::new(case.scenario.clone());
    for (at, action) in &case.events {
        player.seek(*at);
        let is_applied = player.act(action.clone()).is_ok();
        assert!(is_applied || !case.planted.contains(at), "{}: {action:?}", case.system.yaml);
    }
    player.seek(ASKED_AT);
    let Some(harm) = Harm::last(&player, case.system.harm) else { return [Err("no harm".into()), Ok(())] };
    let answer = Answer::of(&player, harm, Lang::En);
    let found: Vec<_> = answer.needed().iter().map(|cause| cause.applied.at).collect();
    [
        if found == case.planted {
            Ok(())
        } else {
            Err(format!("found {found:?} instead of {:?}: {}", case.planted, answer.account))
        },
        answer.repairs.map_or(Ok(()), |repairs| check_repairs(case, &player, &repairs)),
    ]
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_causes_are_found_and_their_repairs_work() {
    let seeds: Vec<_> = sample_every(2, seeds(SYSTEMS.len() as u64)).collect();
    let violations = Mutex::new([BTreeMap::new(), BTreeMap::new()]);
    on_all_cores(&seeds, |&seed| {
        let case = generate(seed);
        let results = check(&case);
        for (violations, result) in violations.lock().expect("the lock is not poisoned").iter_mut().zip(results) {
            violations.extend(
                result.err().map(|error| (seed, format!("{error}: {:?}, {:?}", case.system.yaml, case.events))),
            );
        }
    });
    let violations = violations.into_inner().expect("the lock is not poisoned");
    for (rule, violations) in [FOUND, REPAIRED].into_iter().zip(violations) {
        let Surprises { new, passing } = Surprises::of(KNOWN_FAILURES, rule, &seeds, &violations);
        assert!(new.is_empty() && passing.is_empty(), "{rule}: fails for {new:?}, and no longer for {passing:?}");
    }
}
