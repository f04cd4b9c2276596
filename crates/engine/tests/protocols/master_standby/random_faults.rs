//! Recurring faults.

use ha_lab_engine::scenario::{Action, Distribution, Recurring, Target};
use ha_lab_sim::{Event, Fault, Origin};
use ha_lab_systems::ha::Ha;

use super::fixture::{A, B, Builder, Observed, builder};
use super::schedules::S;

/// The action happens after 4 s and is undone after 2 s, exactly or on average.
fn every_four_seconds(action: Action, distribution: Distribution) -> Builder {
    let mut builder = builder();
    builder.0.faults.recurring = vec![Recurring { action, mttf_us: 4 * S, mttr_us: 2 * S, distribution }];
    builder
}

fn faults(observed: &Observed) -> Vec<(u64, Fault<Ha>)> {
    let random_fault = |(at, event): &(u64, Event<Ha>)| match event {
        Event::Fault { origin: Origin::Random, fault } => Some((*at, *fault)),
        _ => None,
    };
    observed.events.iter().filter_map(random_fault).collect()
}

#[test]
fn a_link_is_repeatedly_cut_and_restored() {
    let action = Action::Cut { from: Target::Node(0), to: Target::Node(1), both_ways: false };
    let found = faults(&every_four_seconds(action.clone(), Distribution::Fixed).run(15_000));
    let (cut, mend) = (Fault::Cut(A, B), Fault::Mend(A, B));
    assert_eq!(found, [(4 * S, cut), (6 * S, mend), (10 * S, cut), (12 * S, mend)]);
    // Random times depend only on the seed.
    let random = every_four_seconds(action, Distribution::Exponential);
    let times = |builder: &Builder| faults(&builder.run(60_000)).into_iter().map(|(at, _)| at).collect::<Vec<_>>();
    let (once, mut other) = (times(&random), random.clone());
    assert!(once.len() > 8 && once == times(&random), "{once:?}");
    other.0.faults.recurring[0].action = Action::Slow { on: Target::Node(2), permille: 3_000 };
    assert_eq!(once, times(&other), "the times don't depend on the action");
    other.0.seed += 1;
    assert_ne!(once, times(&other));
}

/// The master freezes and a standby takes over. The thaw applies to the frozen machine, not to the new master.
#[test]
fn a_fault_on_a_role_is_undone_on_the_same_machine() {
    let observed = every_four_seconds(Action::Freeze { on: Target::Master }, Distribution::Fixed).run(13_000);
    let masters: Vec<_> = observed.promotions().into_iter().map(|(_, machine)| machine).collect();
    let found = faults(&observed);
    let [first, second] = [masters[0], masters[1]];
    assert_ne!(first, second, "another node takes over");
    let expected =
        [(4, Fault::Freeze(first)), (6, Fault::Thaw(first)), (10, Fault::Freeze(second)), (12, Fault::Thaw(second))];
    assert_eq!(found, expected.map(|(at, fault)| (at * S, fault)));
}

#[test]
fn a_fault_on_a_vacant_role_is_skipped() {
    let builder = every_four_seconds(Action::MachineCrash { on: Target::OldMaster }, Distribution::Fixed);
    assert_eq!(faults(&builder.run(9_000)), [], "there is no old master yet");
    let after_switchover = builder.at(7_000, Action::Switchover { to: None }).run(13_000);
    let found = faults(&after_switchover);
    assert!(
        matches!(found[..], [(_, Fault::MachineCrash(crashed)), (_, Fault::Restart(other))] if crashed == other),
        "{found:?}"
    );
    assert_eq!(found[0].0, 10 * S);
    assert!(after_switchover.writes_done(10_000, 13_000) > 0);
}
