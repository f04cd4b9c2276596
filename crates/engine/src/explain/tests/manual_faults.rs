//! Tests what users do but built-in scenarios don't: killing any machine, or all machines of one kind.

use ha_lab_sim::{MachineId, Micros, SimTime};
use ha_lab_systems::measure::Health;

use super::{judge_forecast, oracle};
use crate::explain::{Explanation, Outlook, ServiceStatus, beliefs, limits};
use crate::player::Player;
use crate::scenario::{Action, Target, parse, preset};

/// One scenario for each kind of system and each kind of router.
const SYSTEMS: [&str; 11] = [
    "crash",
    "frozen-lease",
    "shared-storage",
    "dns-long-ttl",
    "manager-lease",
    "redis-sentinel",
    "pool-crash",
    "leader-crash",
    "leader-crash-zookeeper",
    "worker-crash",
    "worker-crash-zookeeper",
];
const KILLED_AT_US: Micros = 6_000_000;
/// Longer than any lease in these scenarios.
const WATCHED_US: Micros = 20_000_000;

/// Returns a built-in scenario without its own faults, just after `victims` have been killed.
fn after_killing(name: &str, victims: &[Target]) -> Player {
    let mut scenario = parse(preset(name).expect("it is ready").json).expect("it is valid");
    scenario.faults.scheduled.clear();
    let mut player = Player::new(scenario);
    player.seek(SimTime::from_us(KILLED_AT_US));
    for on in victims {
        player.act(Action::MachineCrash { on: *on }).expect("it runs");
    }
    player
}

/// Returns the sets of machines to kill. For each kind of machine: the first, all but the first, and all.
fn victims(name: &str) -> Vec<Vec<Target>> {
    let player = after_killing(name, &[]);
    let layout = &player.world().config().layout;
    let named = |ids: &[MachineId]| ids.iter().map(|id| Target::of(layout, *id)).collect::<Vec<_>>();
    let mut all: Vec<Vec<Target>> = Vec::new();
    let others = layout.parts().into_iter().map(|(id, _)| id).filter(|id| {
        ![&layout.data, &layout.members, &layout.sentinels, &layout.clients].iter().any(|kind| kind.contains(id))
    });
    all.extend(others.map(|id| named(&[id])));
    for kind in [&layout.data, &layout.members, &layout.sentinels].into_iter().filter(|kind| kind.len() > 1) {
        all.extend([named(&kind[..1]), named(&kind[1..]), named(kind)]);
    }
    all
}

#[test]
fn a_service_that_is_said_to_stay_as_it_is_does() {
    let mut promises = 0;
    for name in SYSTEMS {
        for victims in victims(name) {
            let mut player = after_killing(name, &victims);
            player.seek(player.now().after(1_500_000));
            let moment = format!("{name}, 1.5 s after {victims:?} crashed (again: cargo test explain::tests::by_hand)");
            let outlook = Outlook::of(&player);
            let now = Explanation::with(&player, &outlook);
            judge_forecast(&moment, &player, &outlook, now.forecast);
            if now.fare == ServiceStatus::Served && now.forecast.unserved.is_none() {
                player.seek(now.at.after(WATCHED_US));
                assert_eq!(player.metrics_recorder().service(player.now()).writes, Health::Up, "{moment}");
                promises += 1;
            }
        }
    }
    assert!(promises > 5, "only {promises} promises were put to the test");
}

#[test]
fn without_its_manager_a_master_serves_until_its_lease_runs_out_and_that_is_foreseen() {
    let player = after_killing("manager-lease", &[0, 1, 2].map(Target::Member));
    let now = Explanation::of(&player);
    let end = now.forecast.unserved.expect("the lease cannot be renewed");
    assert!(now.fare == ServiceStatus::Served && (3_000_000..15_000_000).contains(&end.since(now.at)), "{now:?}");
}

#[test]
fn a_lucky_second_on_a_lossy_link_promises_nothing() {
    let mut player = after_killing("crash", &[]);
    player.act(Action::Loss { between: (Target::Node(0), Target::Proxy(0)), ppm: 100_000 }).expect("there is a link");
    assert!(Outlook::of(&player).until().since(player.now()) >= limits::HORIZON_US);
}

/// Role transitions last only a few milliseconds, during which a process has neither role.
#[test]
fn nobody_is_called_wrong_who_is_right_at_any_moment_of_a_failover() {
    for name in SYSTEMS {
        let has_members = !after_killing(name, &[]).world().config().layout.members.is_empty();
        for victim in [Some(Target::Node(0)), has_members.then_some(Target::Member(0))].into_iter().flatten() {
            let mut player = after_killing(name, &[victim]);
            while player.now().us() < KILLED_AT_US + 12_000_000 {
                player.seek(player.now().after(20_000));
                for belief in beliefs(player.world()) {
                    let moment = format!("{name} at {} µs, {victim:?} crashed at 6 s", player.now().us());
                    oracle::judge(player.world(), &belief).unwrap_or_else(|why| panic!("{moment}: {belief:?}: {why}"));
                }
            }
        }
    }
}
