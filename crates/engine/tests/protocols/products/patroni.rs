//! Patroni's agent and retry timeout, and the renew deadline of Kubernetes.

use ha_lab_systems::ha::message::OpKind;
use ha_lab_systems::ha::note::{AgentNote, FencedBy, Note, Outcome, StepDown};
use serde_json::json;

use super::{Setup, node, preset, system};

const START_TIMEOUT: &str = "decision.manager.agent.primary_start_timeout_us";

fn patroni() -> Setup {
    preset("patroni")
}

fn stepped_down(run: &super::Outcome, reason: StepDown) -> Option<f64> {
    run.first(|note| matches!(note, Note::SteppedDown { why, .. } if *why == reason))
}

#[test]
fn a_dead_database_is_restarted_in_place_at_the_next_loop() {
    for run in patroni().at(25.0, "database_crash", "master").runs(90) {
        assert_eq!(run.promoted_nodes(), [0]);
        assert!(matches!(run.outages()[..], [outage] if (3.0..14.0).contains(&outage)), "{:?}", run.outages());
        assert!(run.first(|note| matches!(note, Note::Fenced { by: FencedBy::SameNode, .. })).is_some());
        assert!(run.recorder.failovers().is_empty() && run.metrics().writes.lost == 0);
    }
}

#[test]
fn a_restart_in_place_works_again_and_again_on_any_master() {
    let setup = patroni().at(5.0, "stop", node(0)).at(10.0, "restart", node(0));
    let run = setup.at(30.0, "database_crash", "master").at(60.0, "database_crash", "master").run(100, 1);
    assert!(matches!(run.promoted_nodes()[..], [first, second, third] if first != 0 && [second, third] == [first; 2]));
}

#[test]
fn without_a_start_timeout_the_agent_releases_the_lock() {
    for run in patroni().with(START_TIMEOUT, 0).at(25.0, "database_crash", "master").runs(90) {
        assert!(matches!(run.promotions()[..], [(at, 1 | 2)] if at < 35.6), "{:?}", run.promotions());
        assert!(
            run.notes.iter().any(|(at, node, note)| *at > 25.0 && *node == 0 && matches!(note, Note::Follows { .. }))
        );
    }
}

#[test]
fn a_slow_restart_fails_over_after_the_start_timeout() {
    let slow = patroni().with("decision.manager.agent.restart_us", 100_000_000).with(START_TIMEOUT, 30_000_000);
    let run = slow.at(25.0, "database_crash", "master").run(200, 1);
    assert!(matches!(run.promotions()[..], [(at, 1 | 2)] if (55.0..66.0).contains(&at)), "{:?}", run.promotions());
}

#[test]
fn the_agent_keeps_the_lock_when_no_standby_could_take_over() {
    let alone = patroni().with("standbys", 1).with(START_TIMEOUT, 0).at(5.0, "stop", node(1));
    let run = alone.at(25.0, "database_crash", node(0)).run(60, 1);
    assert_eq!(
        (run.promoted_nodes(), run.first(|note| *note == Note::Agent(AgentNote::ReleasesLock))),
        (vec![0], None)
    );
}

#[test]
fn a_process_crash_kills_both_and_so_does_a_database_crash_without_an_agent() {
    let both = patroni().at(25.0, "process_crash", "master").run(90, 1);
    assert!(both.downtime() > 20.0);
    assert!(both.first(|note| matches!(note, Note::Fenced { by: FencedBy::Lease, .. })).is_some());
    let end = |action| system(&json!({ "master_standby": {} })).at(10.0, action, "master").run(30, 1).notes;
    assert_eq!(end("database_crash"), end("process_crash"));
}

#[test]
fn a_master_that_reboots_within_the_ttl_keeps_its_role() {
    let setup = patroni().with("standbys", 1).at(21.0, "machine_crash", node(0)).at(23.0, "restart", node(0));
    for run in setup.runs(120) {
        assert_eq!(run.promoted_nodes(), [0]);
    }
}

fn lagging_standby() -> Setup {
    let setup = patroni().with("standbys", 1).set("clients.mean_gap_us", 200_000).at(10.0, "process_crash", node(1));
    setup.at(100.0, "machine_crash", node(0)).at(105.0, "restart", node(1))
}

#[test]
fn a_standby_beyond_the_lag_limit_is_not_promoted() {
    for run in lagging_standby().at(200.0, "restart", node(0)).runs(260) {
        assert!(run.first(|note| matches!(note, Note::Agent(AgentNote::Lagging { .. }))).is_some());
        assert!(matches!(run.promotions()[..], [(at, 0)] if at > 200.0), "{:?}", run.promotions());
        assert_eq!(run.metrics().writes.lost, 0);
    }
    let unlimited = lagging_standby().with("decision.manager.agent.maximum_lag_on_failover", 0).run(200, 1);
    assert!(unlimited.promoted_nodes() == [1] && unlimited.metrics().writes.lost > 50);
}

#[test]
fn the_operator_can_accept_the_loss_and_the_old_master_is_a_candidate_again() {
    let setup = lagging_standby().act(160.0, &json!({ "accept_loss": { "shard": 0 } }));
    let run = setup.at(180.0, "restart", node(0)).at(220.0, "stop", node(1)).run(260, 1);
    assert!(run.promoted_nodes() == [1, 0] && run.promotions()[0].0 > 160.0, "{:?}", run.promotions());
    assert!(run.metrics().writes.lost > 50);
}

#[test]
fn a_standby_that_has_caught_up_may_be_promoted_again() {
    let setup = patroni().with("standbys", 1).at(10.0, "process_crash", node(1)).at(100.0, "restart", node(1));
    assert_eq!(setup.at(130.0, "machine_crash", node(0)).run(200, 1).promoted_nodes(), [1]);
}

#[test]
fn the_master_steps_down_within_one_loop_and_the_retry_timeout() {
    for run in patroni().etcd(19.0, "machine_crash").etcd(37.0, "restart").runs(120) {
        let at = stepped_down(&run, StepDown::RenewalFailed).expect("the master steps down");
        assert!((29.0..=39.0).contains(&at), "{at}");
        assert_eq!((run.promoted_nodes(), run.outages().len()), (vec![0], 1));
    }
}

#[test]
fn the_loss_of_one_etcd_member_demotes_nobody() {
    for (product, member) in [("patroni", 0), ("patroni", 1), ("kubernetes", 0), ("kubernetes", 1)] {
        for run in preset(product).at(19.0, "machine_crash", json!({ "member": member })).runs(80) {
            assert_eq!(run.outages(), [0.0; 0], "{product}, member {member}");
        }
    }
}

#[test]
fn a_demoted_primary_still_serves_reads() {
    let reads_after_demotion = |setup: Setup| {
        let run = setup.etcd(19.0, "machine_crash").run(70, 1);
        let is_read = |note: &Note| matches!(note, Note::Finished { kind: OpKind::Read, outcome: Outcome::Done, .. });
        let demoted = stepped_down(&run, StepDown::RenewalFailed).expect("the master steps down");
        run.notes.iter().filter(|(at, _, note)| *at > demoted + 0.1 && is_read(note)).count()
    };
    assert!(reads_after_demotion(patroni()) > 0, "until HAProxy marks it down");
    let only_node = patroni().at(1.0, "stop", node(1)).at(1.0, "stop", node(2));
    assert!(reads_after_demotion(only_node.set("clients.reads_anywhere", true)) > 20);
}

#[test]
fn failsafe_mode_checks_the_members_in_every_loop() {
    let setup = patroni().with("decision.manager.claim.failsafe", true).etcd(15.0, "machine_crash");
    for run in setup.at(75.0, "machine_crash", node(2)).runs(120) {
        let at = stepped_down(&run, StepDown::StandbyUnreachable).expect("the master steps down");
        assert!((75.0..88.1).contains(&at), "{at}");
        assert_eq!(run.outages().len(), 1);
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_fresh_lease_does_not_lapse_after_etcd_returns() {
    for retry_timeout_us in [Some(10_000_000), None] {
        for returns in [96.0, 100.0] {
            let setup = patroni().with("decision.manager.claim.retry_timeout_us", retry_timeout_us);
            for run in setup.etcd(21.0, "machine_crash").etcd(returns, "restart").runs(170) {
                assert_eq!(run.outages().len(), 1, "{retry_timeout_us:?}, {returns}: {:?}", run.outages());
            }
        }
    }
}

#[test]
fn a_kubernetes_leader_gives_up_at_the_renew_deadline() {
    for run in preset("kubernetes").etcd(20.5, "freeze").etcd(33.5, "thaw").runs(90) {
        let at = stepped_down(&run, StepDown::RenewalFailed).expect("the master steps down");
        assert!((30.5..=32.5).contains(&at), "{at}");
        assert!(!run.promoted_nodes().is_empty(), "the service recovers");
    }
}
