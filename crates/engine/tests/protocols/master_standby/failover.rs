//! Failure detection and failover.

use ha_lab_engine::scenario::{
    Action, Decision, Detection, Scenario, Setup, SilenceLimit, SingleNode, Standby, Target,
};
use ha_lab_systems::ha::note::Note;

use super::fixture::{A, Builder, Observed, builder, crash, isolate};
use super::schedules::{MS, S};

#[test]
fn a_standby_takes_over_from_a_master_that_crashes() {
    let observed = builder().at(2_000, crash(Target::Master)).run(6_000);
    let [(0, A), (took_over, successor)] = observed.promotions()[..] else { panic!("{:?}", observed.promotions()) };
    assert!(
        successor != A && (2_200 * MS..3_000 * MS).contains(&took_over),
        "three missed heartbeats and a vote: {took_over}"
    );
    assert!(observed.writes_done(4_000, 6_000) > 20);
    assert!(observed.record.lost().is_empty());
}

#[test]
fn without_a_majority_no_standby_takes_over() {
    let observed = builder().at(2_000, crash(Target::Node(0))).at(2_000, crash(Target::Node(2))).run(10_000);
    assert_eq!(observed.promotions().len(), 1);
    assert_eq!(observed.writes_done(3_000, 10_000), 0);
}

#[test]
fn a_witness_gives_a_pair_a_majority() {
    let pair = |standbys| builder().with(|system| system.standbys = standbys).at(2_000, crash(Target::Master));
    assert!(pair(1).run(6_000).promotions().len() == 2, "the standby and the witness are two of three");
    let observed = pair(1).at(2_000, crash(Target::Witness)).run(6_000);
    assert_eq!(observed.promotions().len(), 1, "a dead witness still counts toward the number of voters");
}

#[test]
fn a_cold_start_elects_a_master_and_only_one() {
    for decision in [Decision::Majority, Decision::Operator { reaction_lo_us: S, reaction_hi_us: S }] {
        let observed =
            builder().with(|system| (system.cold_start, system.decision) = (true, decision.clone())).run(8_000);
        assert_eq!(observed.promotions().len(), 1, "{decision:?}");
        assert!(observed.writes_done(5_000, 8_000) > 20);
    }
}

#[test]
fn a_single_node_is_down_until_it_is_up_again() {
    let mut builder = Builder(Scenario { system: Setup::SingleNode(SingleNode::default()), ..builder().0 });
    builder = builder.at(2_000, crash(Target::Master)).at(5_000, Action::Restart { on: Target::Node(0) });
    let observed = builder.run(9_000);
    assert_eq!(observed.writes_done(2_100, 5_000), 0);
    assert!(observed.writes_done(7_000, 9_000) > 20);
    assert!(observed.record.lost().is_empty(), "synced writes survive the restart");
}

#[test]
fn a_cold_standby_takes_over_late() {
    let late = builder().with(|system| system.standby = Standby { start_up_us: 3 * S, serves_reads: false });
    let observed = late.at(2_000, crash(Target::Master)).run(9_000);
    assert!((5_200 * MS..6_500 * MS).contains(&observed.promotions()[1].0), "{:?}", observed.promotions());
}

#[test]
fn an_operator_reacts_slowly_and_does_not_replace_a_master_that_has_recovered() {
    let operator = |lo: u64, hi: u64| Decision::Operator { reaction_lo_us: lo * S, reaction_hi_us: hi * S };
    let night = builder().with(|system| system.decision = operator(4, 6));
    let observed = night.clone().at(2_000, crash(Target::Master)).run(12_000);
    assert!((6_200 * MS..9_000 * MS).contains(&observed.promotions()[1].0), "{:?}", observed.promotions());
    let observed = night.at(2_000, isolate(&[Target::Node(0)])).at(3_000, Action::Heal).run(12_000);
    assert!(observed.first(|_, note| matches!(note, Note::OperatorCalled { .. })).is_some());
    assert_eq!(observed.promotions().len(), 1, "the operator finds that the master has recovered");
}

#[test]
fn a_short_timeout_makes_the_master_role_flap() {
    let flap = |heartbeats| {
        let mut builder = builder().with(|system| {
            system.detection = Detection { heartbeat_us: 100 * MS, limit: SilenceLimit::Missed { heartbeats } };
        });
        // Latencies vary by up to 150 ms.
        builder.0.network.between_nodes.hi_us = 150 * MS;
        builder.run(40_000)
    };
    let (tight, wide) = (flap(1), flap(5));
    let alarms = |observed: &Observed| observed.count(|_, note| matches!(note, Note::Suspected { .. }));
    assert!(alarms(&tight) > 100, "{}", alarms(&tight));
    assert!(tight.promotions().len() > 2, "{:?}", tight.promotions());
    assert_eq!((alarms(&wide), wide.promotions().len()), (0, 1));
}

#[test]
fn phi_accrual_adapts_to_the_network() {
    let limit = SilenceLimit::Phi { threshold_milli: 8_000 };
    let mut builder = builder().with(|system| system.detection = Detection { heartbeat_us: 100 * MS, limit });
    builder.0.network.between_nodes.hi_us = 100 * MS;
    let observed = builder.at(20_000, crash(Target::Master)).run(26_000);
    assert_eq!(
        observed.promotions().len(),
        2,
        "no false alarm in twenty seconds, and the real one: {:?}",
        observed.promotions()
    );
}
