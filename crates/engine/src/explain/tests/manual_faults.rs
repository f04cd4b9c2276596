//! Tests what users do but built-in scenarios don't: killing any machine, or all machines of one kind.

use ha_lab_sim::{MachineId, Micros, SimTime};
use ha_lab_systems::measure::Level;

use super::{check_forecast, oracle};
use crate::explain::{Explanation, Outlook, beliefs, limits};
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
    let mut scenario = parse(preset(name).expect("a built-in scenario").json).expect("a valid scenario");
    scenario.faults.scheduled.clear();
    let mut player = Player::new(scenario);
    player.seek(SimTime::from_us(KILLED_AT_US));
    for on in victims {
        player.act(Action::MachineCrash { on: *on }).expect("the machine is running");
    }
    player
}

/// Returns the sets of machines to kill. For each kind of machine: the first, all but the first, and all.
fn victims(name: &str) -> Vec<Vec<Target>> {
    let player = after_killing(name, &[]);
    let layout = &player.world().config().layout;
    let targets = |ids: &[MachineId]| ids.iter().map(|id| Target::of(layout, *id)).collect::<Vec<_>>();
    let mut sets: Vec<Vec<Target>> = Vec::new();
    let others = layout.parts().into_iter().map(|(id, _)| id).filter(|id| {
        ![&layout.data, &layout.members, &layout.sentinels, &layout.clients].iter().any(|kind| kind.contains(id))
    });
    sets.extend(others.map(|id| targets(&[id])));
    for kind in [&layout.data, &layout.members, &layout.sentinels].into_iter().filter(|kind| kind.len() > 1) {
        sets.extend([targets(&kind[..1]), targets(&kind[1..]), targets(kind)]);
    }
    sets
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_service_that_is_forecast_to_stay_up_stays_up() {
    let mut checked = 0;
    for name in SYSTEMS {
        for victims in victims(name) {
            let mut player = after_killing(name, &victims);
            player.seek(player.now().after(1_500_000));
            let label = format!(
                "{name}, 1.5 s after {victims:?} crashed (reproduce with cargo test explain::tests::manual_faults -- --include-ignored)"
            );
            let outlook = Outlook::of(&player);
            let explanation = Explanation::with(&player, &outlook);
            check_forecast(&label, &player, &outlook, explanation.forecast);
            if explanation.is_up() && explanation.forecast.unserved.is_none() {
                player.seek(explanation.at.after(WATCHED_US));
                assert_eq!(player.metrics_recorder().status(player.now()).unwrap().level, Level::Up, "{label}");
                checked += 1;
            }
        }
    }
    assert!(checked > 5, "only {checked} forecasts were checked");
}

#[test]
fn lease_expiry_is_forecast_when_the_manager_is_down() {
    let player = after_killing("manager-lease", &[0, 1, 2].map(Target::Member));
    let explanation = Explanation::of(&player);
    let end = explanation.forecast.unserved.expect("the lease cannot be renewed");
    assert!(explanation.is_up() && (3_000_000..15_000_000).contains(&end.since(explanation.at)), "{explanation:?}");
}

#[test]
fn a_lossy_link_never_counts_as_settled() {
    let mut player = after_killing("crash", &[]);
    player.act(Action::Loss { between: (Target::Node(0), Target::Proxy(0)), ppm: 100_000 }).expect("there is a link");
    assert!(Outlook::of(&player).until().since(player.now()) >= limits::HORIZON_US);
}

/// Role transitions last only a few milliseconds, during which a process has neither role.
#[test]
fn no_correct_belief_is_reported_during_a_failover() {
    for name in SYSTEMS {
        let has_members = !after_killing(name, &[]).world().config().layout.members.is_empty();
        for victim in [Some(Target::Node(0)), has_members.then_some(Target::Member(0))].into_iter().flatten() {
            let mut player = after_killing(name, &[victim]);
            while player.now().us() < KILLED_AT_US + 12_000_000 {
                player.seek(player.now().after(20_000));
                for belief in beliefs(player.world()) {
                    let label = format!("{name} at {} µs, {victim:?} crashed at 6 s", player.now().us());
                    oracle::check(player.world(), &belief).unwrap_or_else(|why| panic!("{label}: {belief:?}: {why}"));
                }
            }
        }
    }
}
