//! Patroni's synchronous modes, tags, maintenance mode and manual failover.

use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::patroni::Ineligible;
use ha_lab_systems::ha::product::Hold;

use super::{Outcome, database};

fn patroni(settings: &str, events: &str) -> Outcome {
    database(&format!("patroni, {settings}"), events).run(160, 1)
}

fn declined(run: &Outcome, why: Ineligible) -> bool {
    run.is_down() && run.first(|note| *note == Note::Held(Hold::Patroni(why))).is_some()
}

#[test]
fn an_asynchronous_replica_is_neither_awaited_nor_promoted() {
    assert_eq!(patroni("synchronous_mode: on", "20s: kill C").outages(), [0.0; 0]);
    assert!(declined(&patroni("synchronous_mode: on, nodes: 4", "20s: kill A B"), Ineligible::NotSynchronous));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_node_count_and_the_tags_choose_the_synchronous_replicas() {
    for (settings, expected) in [("synchronous_node_count: 2", "BC"), ("nosync: [B]", "C"), ("nofailover: [B, C]", "D")]
    {
        let stalls = |node: &char| {
            patroni(&format!("synchronous_mode: on, nodes: 5, {settings}"), &format!("20s: kill {node}")).downtime()
                > 0.0
        };
        assert_eq!("BCDE".chars().filter(stalls).collect::<String>(), expected, "{settings}");
    }
}

#[test]
fn writes_wait_until_the_member_key_of_a_silent_replica_expires() {
    for run in database("patroni, synchronous_mode: on, nodes: 2", "20s: kill B").runs(90) {
        assert!((27.0..=40.5).contains(&run.downtime()), "{:?}", run.outages());
    }
}

#[test]
fn a_synchronous_replica_that_stops_is_replaced_first() {
    assert_eq!(patroni("synchronous_mode: on", "20s: stop B").outages(), [0.0; 0]);
}

#[test]
fn the_sync_key_outlives_its_members() {
    let run = patroni("synchronous_mode: on, nodes: 2", "20s: power_loss A B, 80s: restart B");
    assert_eq!((run.promoted_nodes(), run.is_down(), run.metrics().writes.lost), (vec![1], false, 0));
}

#[test]
fn failsafe_mode_forgets_an_expired_member() {
    assert_eq!(patroni("failsafe_mode: true", "10s: kill C, 90s: kill etcd").outages(), [0.0; 0]);
    assert!(patroni("failsafe_mode: true", "85s: kill C, 90s: kill etcd").is_down());
}

#[test]
fn quorum_mode_promotes_only_with_a_quorum_of_the_voters() {
    assert!(declined(&patroni("synchronous_mode: quorum", "19s: cut A C, 20s: kill A B"), Ineligible::NoQuorum));
    let run = patroni("synchronous_mode: quorum", "19s: cut A B, 20s: kill A");
    assert_eq!((run.promoted_nodes(), run.metrics().writes.lost), (vec![2], 0));
}

#[test]
fn strict_mode_needs_only_one_replica() {
    let strict = "synchronous_mode: quorum, synchronous_node_count: 2, synchronous_mode_strict: true";
    assert!(patroni(strict, "20s: process_crash C").downtime() <= 10.1);
    assert!(patroni(strict, "20s: process_crash B C").is_down());
}

#[test]
fn a_manual_failover_ignores_the_lag_limit_and_the_sync_key() {
    for (settings, faults) in
        [("nodes: 3", "0s: load 10x, 10s: cut A C, 50s: kill A B"), ("synchronous_mode: on", "50s: kill A B")]
    {
        let run = patroni(settings, &format!("{faults}, 100s: promote C"));
        assert!(matches!(run.promotions()[..], [(at, 2)] if (100.0..104.0).contains(&at)), "{:?}", run.promotions());
    }
}

#[test]
fn a_switchover_needs_a_good_candidate() {
    for (settings, expected) in [("nofailover: 1", &[][..]), ("synchronous_mode: on", &[]), ("nofailover: [B]", &[2])] {
        let run = patroni(settings, "15s: switchover to C");
        assert_eq!(run.promoted_nodes(), expected, "{settings}");
        assert!(run.recorder.failovers().iter().all(|failover| failover.planned && failover.lost == 0));
    }
}

#[test]
fn maintenance_mode_leaves_everything_to_the_operator() {
    assert_eq!(patroni("pause: true", "20s: kill etcd").outages(), [0.0; 0]);
    assert!(declined(&patroni("pause: true", "20s: database_crash A"), Ineligible::Paused));
    assert_eq!(patroni("pause: true", "20s: kill A, 90s: promote B").promoted_nodes(), [1]);
}

#[test]
fn a_lag_limit_below_one_write_excludes_every_replica_that_is_behind() {
    for (limit, has_failover) in [("0", false), ("1000", false), ("1MB", true)] {
        let settings = format!("patroni, maximum_lag_on_failover: {limit}");
        let run = database(&settings, "5s: [cut A B, cut A C], 30s: power off A").run(120, 1);
        assert_eq!(run.is_down(), !has_failover, "{limit}");
    }
    assert!(!database("patroni, maximum_lag_on_failover: 0", "20s: power off A").run(120, 1).is_down());
}

/// As in the recording `patroni/31-01`.
#[test]
fn strict_quorum_mode_blocks_writes_only_once_it_has_had_a_synchronous_standby() {
    let is_down = |settings: &str| {
        database(&format!("patroni, synchronous_mode_strict: true, nodes: 2, {settings}"), "10s: cut A B")
            .run(120, 1)
            .is_down()
    };
    assert!(!is_down("synchronous_mode: quorum, nosync: 1"));
    assert!(is_down("synchronous_mode: quorum"));
    assert!(is_down("synchronous_mode: true, nosync: 1"));
}

#[test]
fn a_primary_whose_lock_expires_while_it_stops_exits_and_rejoins() {
    for mode in [true, false] {
        let events = "24s: freeze B, 38s: stop A, 46s: restart A, 69s: thaw B, 150s: kill master";
        let run = database(&format!("patroni, nodes: 2, failsafe_mode: {mode}"), events).run(220, 1);
        assert!(!run.is_down(), "{mode}: {:?}", run.outages());
    }
}
