//! Tests of a cluster's metrics, where each shard is a separate service with an owner assigned by the manager.

use ha_lab_sim::{Fault, Sink, Status};

use super::trace_builder::{A, B, C, TraceBuilder, cluster, config, ms, pos};
use ha_lab_systems::ha::manager::registry;
use ha_lab_systems::ha::message::{OpKind, Pos, RequestId};
use ha_lab_systems::ha::note::{FencedBy, Note, Outcome, StepDown};
use ha_lab_systems::measure::{Cause, Elections, Health, Phases, State, StateChange};

/// Two shards: A is the owner of the first, B of the second.
fn trace() -> TraceBuilder {
    TraceBuilder::new(cluster(1, 2))
}

/// A dies at 1000 ms. The manager gives its shard to B, which serves it from 2500 ms. The other shard is unaffected.
fn one_owner_lost() -> TraceBuilder {
    let mut trace = trace();
    trace.served_except(4000, &[(1050, 2500)]);
    trace.on_shard(1).served_except(4000, &[]);
    trace.on_shard(0).kill(1000, A);
    trace.lease_expired(1900, 0);
    trace.registry(1950, registry::Note::Assigned { shard: 0, worker: 1, token: 7 });
    trace.balancer_routes(1980, B, 7); // the balancer switches before B is ready
    trace.decided(2000, B, 7);
    trace.fenced(2100, B, 7, FencedBy::Lease);
    trace.promoted(2300, B, 7, pos(1, 0));
    trace
}

#[test]
fn the_time_availability_is_that_of_an_average_key() {
    let metrics = one_owner_lost().recorder().strict_metrics(ms(4000));
    assert_eq!(metrics.probes.any_down_us, 1_452_000, "from the first failed probe to the first successful one");
    assert_eq!(metrics.probes.downtime_us, 726_000, "only half of the keys were down");
    assert_eq!(metrics.probes.partial_us, 1_452_000, "the other shard was served throughout");
    let time = metrics.probes.availability.unwrap();
    assert_eq!((time.good, time.all), (2 * 4_000_000 - 1_452_000, 2 * 4_000_000));
    assert_eq!((metrics.probes.outages, metrics.failovers), (1, 1));
    assert_eq!(metrics.probes.mttr_us, Some(1_452_000), "an outage lasts as long as its shard is down");
    assert_eq!(metrics.probes.mttf_us, Some(8_000_000 - 1_452_000), "the uptime of two shards, with one failure");
    assert_eq!(metrics.probes.longest_outage_us, Some(1_452_000));
}

#[test]
fn an_outage_records_its_shard_and_its_phases() {
    let recorder = one_owner_lost().recorder();
    let [outage] = recorder.outages() else { panic!("one outage: {:?}", recorder.outages()) };
    assert_eq!((outage.shard, outage.cause, outage.fault_at), (0, Cause::Fault, Some(ms(1000))));
    assert_eq!((outage.started, outage.ended), (ms(1050), Some(ms(2502))));
    assert_eq!((outage.noticed, outage.promoted), (Some(ms(1900)), Some((B, 7))));
    let expected = Phases {
        detect_us: 850_000, // the manager detects the expired lease
        decide_us: 100_000,
        fence_us: 100_000,
        replay_us: 0,
        promote_us: 200_000,
        redirect_us: 0, // the balancer had already switched
        resume_us: 202_000,
        repair_us: 0,
    };
    assert_eq!(outage.phases, expected);
    assert_eq!(recorder.strict_metrics(ms(4000)).probes.mttd_us, Some(850_000));
    let [failover] = recorder.failovers() else { panic!("one failover") };
    assert_eq!((failover.shard, failover.from, failover.to, failover.outage), (0, Some(A), B, Some(0)));
}

#[test]
fn a_balancer_that_follows_late_redirects_late() {
    let mut trace = TraceBuilder::new(cluster(1, 2));
    trace.on_shard(1).served_except(4000, &[(1050, 3000)]);
    trace.kill(1000, B);
    trace.lease_expired(1900, 1);
    trace.decided(2000, C, 7);
    trace.promoted(2000, C, 7, pos(1, 0));
    trace.on_shard(0).balancer_routes(2100, C, 7); // of another shard
    trace.on_shard(1).balancer_routes(2600, C, 7);
    let recorder = trace.recorder();
    let outage = &recorder.outages()[0];
    assert_eq!((outage.shard, outage.promoted), (1, Some((C, 7))));
    assert_eq!((outage.phases.redirect_us, outage.phases.resume_us), (600_000, 402_000));
}

#[test]
fn the_timeline_is_down_only_if_all_shards_are() {
    let mut trace = trace();
    trace.served_except(4000, &[(1000, 2000)]);
    trace.on_shard(1).served_except(4000, &[(1500, 3000)]);
    let recorder = trace.recorder();
    let expected = [(0, State::Up), (1000, State::PartlyDown), (1500, State::Down), (2002, State::PartlyDown)];
    let expected = expected.into_iter().chain([(3002, State::Up)]);
    assert_eq!(
        recorder.timeline(),
        expected.map(|(at, state)| StateChange { from: ms(at), state }).collect::<Vec<_>>()
    );
    let metrics = recorder.strict_metrics(ms(4000));
    assert_eq!((metrics.probes.any_down_us, metrics.probes.partial_us), (2_002_000, 1_500_000));
    assert_eq!(metrics.probes.downtime_us, u64::midpoint(1_002_000, 1_502_000));
    let outages: Vec<_> = recorder.outages().iter().map(|outage| (outage.shard, outage.started)).collect();
    assert_eq!(outages, [(0, ms(1000)), (1, ms(1500))], "ordered by start time");

    let health_at = |at| trace.recorder_at(at).service(ms(at)).writes;
    let expected = [(900, Health::Up), (1300, Health::PartlyDown), (1800, Health::Down), (2500, Health::PartlyDown)];
    for (at, health) in expected.into_iter().chain([(3500, Health::Up)]) {
        assert_eq!(health_at(at), health, "at {at} ms");
    }
}

#[test]
fn a_shards_late_result_is_backdated() {
    let mut trace = trace();
    trace.served_except(2500, &[(1000, 1200)]); // refused at once
    trace.on_shard(1).probes(0, 0, 900, Outcome::Done);
    trace.probes(0, 900, 1500, Outcome::Unknown); // hang for 1 s
    trace.probes(0, 1500, 3500, Outcome::Done);
    assert!(trace.recorder_at(1800).outages().is_empty(), "the order of the outages is not known yet");
    let recorder = trace.recorder();
    let outages: Vec<_> = recorder.outages().iter().map(|outage| (outage.shard, outage.started)).collect();
    assert_eq!(outages, [(1, ms(900)), (0, ms(1000))]);
}

#[test]
fn each_outage_has_the_fault_and_the_failover_of_its_shard() {
    let mut trace = trace();
    trace.served_except(5000, &[(1050, 2000)]);
    trace.on_shard(1).served_except(5000, &[(1550, 3000)]);
    trace.on_shard(0).kill(1000, A);
    trace.lease_expired(1400, 0);
    trace.decided(1700, C, 7);
    trace.promoted(1800, C, 7, pos(1, 0));
    trace.on_shard(1).kill(1500, B);
    trace.lease_expired(1900, 1);
    trace.decided(2700, C, 7); // the same token as in the other shard: it says nothing about this one
    trace.promoted(2800, C, 7, pos(1, 0));
    let recorder = trace.recorder();
    let found: Vec<_> =
        recorder.outages().iter().map(|i| (i.shard, i.fault_at, i.noticed, i.phases.decide_us)).collect();
    assert_eq!(
        found,
        [(0, Some(ms(1000)), Some(ms(1400)), 300_000), (1, Some(ms(1500)), Some(ms(1900)), 800_000)],
        "a machine that doesn't own a shard neither causes nor detects its outage"
    );
    let failovers: Vec<_> = recorder.failovers().iter().map(|f| (f.shard, f.from, f.to, f.outage)).collect();
    assert_eq!(failovers, [(0, Some(A), C, Some(0)), (1, Some(B), C, Some(1))]);
}

#[test]
fn a_worker_that_returns_before_its_lease_expires_counts_as_a_repair() {
    let mut trace = trace();
    trace.served_except(4000, &[(1050, 1600)]);
    trace.on_shard(1).served_except(4000, &[]);
    trace.on_shard(0).kill(1000, A);
    trace.restart(1400, A);
    let recorder = trace.recorder();
    let [outage] = recorder.outages() else { panic!("one outage") };
    assert_eq!((outage.promoted, outage.noticed), (None, None));
    assert_eq!(outage.phases, Phases { repair_us: 552_000, ..Phases::default() });
    assert!(recorder.failovers().is_empty());

    // It resumes as master in its old epoch, so there was no failover.
    trace.promoted(1500, A, 1, pos(1, 0));
    let recorder = trace.recorder();
    let phases = recorder.outages()[0].phases;
    assert_eq!(
        (phases.repair_us, phases.decide_us, phases.detect_us),
        (350_000, 0, 0),
        "repair lasts until the restart"
    );
    assert!(recorder.failovers().is_empty());
}

#[test]
fn a_healthy_workers_expired_lease_is_a_false_alarm() {
    for (frozen, cause) in [(false, Cause::FalseAlarm), (true, Cause::Fault)] {
        let mut trace = trace();
        trace.served_except(4000, &[(2000, 2500)]);
        trace.on_shard(1).served_except(4000, &[]);
        if frozen {
            trace.fault(900, Fault::Freeze(A));
            trace.status(900, A, Status::Frozen);
        }
        trace.on_shard(0).lease_expired(1950, 0);
        trace.decided(2200, B, 7);
        trace.promoted(2400, B, 7, pos(1, 0));
        assert_eq!(trace.recorder().outages()[0].cause, cause);
    }
}

#[test]
fn a_leader_change_in_the_manager_is_not_a_failover() {
    let mut trace = one_owner_lost();
    let before = trace.recorder().strict_metrics(ms(4000));
    let member = trace.config.layout.members[1];
    trace.on_shard(0).suspects(1200, member, A);
    trace.decided(1300, member, 900);
    trace.promoted(1400, member, 900, pos(0, 0));
    let id = RequestId { client_group: 0, ordinal: 0, is_probe: false };
    trace.note(1500, member, Note::Acknowledged { id, pos: pos(900, 1), standbys: 2 });
    assert_eq!(trace.recorder().strict_metrics(ms(4000)), before);
}

#[test]
fn the_elections_of_a_cluster_are_its_managers() {
    let mut trace = one_owner_lost();
    let [first, second, _] = trace.config.layout.members[..] else { panic!("three members") };
    trace.on_shard(0).kill(1200, first);
    trace.decided(1500, second, 2);
    trace.promoted(1600, second, 2, pos(0, 0));
    let mut elections = Elections::new(&trace.config);
    for (at, event) in trace.events() {
        elections.event(at, 0, &event);
    }
    let found: Vec<_> = elections.list().iter().map(|e| (e.started, e.elected, e.leader)).collect();
    assert_eq!(found, [(ms(1200), ms(1500), second)]);
}

// ---- data --------------------------------------------------------------------------------------

#[test]
fn each_shard_has_its_own_history() {
    // Both shards are in epoch 1 and then in epoch 7, but their logs are unrelated.
    let mut trace = trace();
    for index in 1..=5 {
        trace.on_shard(0).write(u64::from(index) * 100, 2 * index, 0, A, pos(1, index));
        trace.on_shard(1).write(u64::from(index) * 100, 2 * index + 1, 1, B, pos(1, index));
    }
    trace.kill(900, A);
    trace.on_shard(0).promoted(1000, B, 7, pos(1, 3));
    let metrics = trace.recorder().strict_metrics(ms(1100));
    assert_eq!((metrics.writes.acked, metrics.writes.lost, metrics.achieved_loss), (10, 2, 2));
    trace.kill(1900, B);
    trace.on_shard(1).promoted(2000, C, 7, pos(1, 1));
    let recorder = trace.recorder();
    let metrics = recorder.strict_metrics(ms(2100));
    assert_eq!((metrics.writes.acked, metrics.writes.lost), (10, 6));
    assert_eq!(metrics.achieved_loss, 4, "the most that one promotion lost");
    assert_eq!(recorder.failovers().iter().map(|f| (f.shard, f.lost)).collect::<Vec<_>>(), [(0, 2), (1, 4)]);

    // A read of one shard misses nothing that was written to the other.
    trace.on_shard(0).read(3000, 2, 100, 0, pos(1, 5));
    trace.on_shard(1).read(3000, 2, 101, 1, pos(1, 5));
    assert_eq!(trace.recorder().strict_metrics(ms(3100)).reads.stale, 0);
    trace.on_shard(1).read(3200, 2, 102, 3, pos(0, 0)); // another key of the shard: nothing was written to it
    trace.on_shard(1).read(3200, 2, 103, 1, pos(1, 4));
    assert_eq!(trace.recorder().strict_metrics(ms(3300)).reads.stale, 1);
}

#[test]
fn a_write_that_is_lost_late_belongs_to_its_shards_failover() {
    let mut trace = trace();
    trace.on_shard(0).write_slowly(900, 50, 300, 0, 0, A, pos(1, 1)); // the acknowledgement is in flight
    trace.kill(950, A);
    trace.on_shard(0).promoted(1000, B, 7, Pos::default());
    trace.on_shard(1).promoted(1100, C, 8, Pos::default());
    let recorder = trace.recorder();
    assert_eq!(recorder.failovers().iter().map(|f| (f.shard, f.lost)).collect::<Vec<_>>(), [(0, 1), (1, 0)]);
}

#[test]
fn masters_of_different_shards_are_not_a_split_brain() {
    let mut trace = trace();
    let recorder = trace.recorder_at(900);
    assert!(!recorder.dual_master() && recorder.split_brains().is_empty());
    trace.on_shard(1).promoted(1000, C, 7, Pos::default());
    trace.on_shard(0).promoted(1200, C, 8, Pos::default());
    trace.on_shard(1).note(2000, B, Note::SteppedDown { epoch: 1, why: StepDown::LeaseLost });
    let recorder = trace.recorder();
    let found: Vec<_> = recorder.split_brains().iter().map(|s| (s.shard, s.from, s.until, s.nodes)).collect();
    assert_eq!(found, [(1, ms(1000), Some(ms(2000)), [B, C]), (0, ms(1200), None, [A, C])]);
    let metrics = recorder.strict_metrics(ms(3000));
    assert_eq!((metrics.split_brains, metrics.split_brain_us), (2, 1_000_000 + 1_800_000));
}

// ---- stale holders -----------------------------------------------------------------------------

#[test]
fn a_master_that_acts_without_its_lease_is_a_stale_holder_until_it_stops() {
    let mut trace = trace();
    trace.on_shard(0).heartbeat(900, A, 1);
    trace.lease_expired(1000, 0);
    assert_eq!(
        trace.recorder_at(1100).strict_metrics(ms(1100)).stale_holders,
        0,
        "A has not acted since its lease expired"
    );
    for at in [1200, 1300, 1400] {
        trace.heartbeat(at, A, 1);
    }
    trace.on_shard(0).write(1250, 0, 0, A, pos(1, 1));
    trace.on_shard(0).write(1350, 1, 0, A, pos(1, 2));
    trace.registry(1450, registry::Note::Assigned { shard: 0, worker: 1, token: 7 });
    trace.decided(1500, B, 7);
    trace.promoted(1500, B, 7, pos(1, 2));
    trace.heartbeat(1600, B, 7); // it owns the shard
    trace.heartbeat(1650, A, 1);
    trace.note(1700, A, Note::SteppedDown { epoch: 1, why: StepDown::NewerEpoch });
    let metrics = trace.recorder().strict_metrics(ms(2000));
    assert_eq!((metrics.stale_holders, metrics.writes.by_stale_holders), (1, 2));
    assert_eq!((metrics.writes.acked, metrics.writes.lost), (2, 0), "a stale holder doesn't imply lost writes");

    // It restarts as master, which is a second episode.
    trace.promoted(2100, A, 1, pos(1, 2));
    trace.heartbeat(2200, A, 1);
    assert_eq!(trace.recorder().strict_metrics(ms(3000)).stale_holders, 2);
}

#[test]
fn stale_holders_are_counted_per_shard() {
    let mut trace = trace();
    // B owns the second shard and is a standby of the first. It sends heartbeats under a valid lease.
    trace.lease_expired(1000, 0);
    trace.on_shard(1).heartbeat(1100, B, 1);
    // A owned only the first shard, so acting as master of the second would be stale.
    trace.on_shard(0).heartbeat(1200, A, 1);
    assert_eq!(trace.recorder().strict_metrics(ms(2000)).stale_holders, 1);
    trace.on_shard(1).heartbeat(1300, A, 1);
    assert_eq!(trace.recorder().strict_metrics(ms(2000)).stale_holders, 2);
}

#[test]
fn a_repeated_assignment_note_creates_no_stale_holder() {
    let mut trace = trace();
    trace.lease_expired(1000, 0);
    for at in [1100, 1500] {
        trace.registry(at, registry::Note::Revoked { worker: 0, lease: 1 });
        trace.registry(at + 1, registry::Note::Assigned { shard: 0, worker: 0, token: 7 });
        trace.on_shard(0).heartbeat(at + 100, A, 7);
    }
    assert_eq!(trace.recorder().strict_metrics(ms(2000)).stale_holders, 0);
    trace.registry(1900, registry::Note::HandedOver { shard: 0, from: 0, to: 2, token: 9 });
    trace.heartbeat(2000, A, 7);
    assert_eq!(trace.recorder().strict_metrics(ms(3000)).stale_holders, 1);
}

#[test]
fn there_are_no_stale_holders_without_a_manager() {
    let mut trace = TraceBuilder::new(config(1));
    trace.promoted(1000, B, 2, Pos::default());
    trace.heartbeat(1100, A, 1);
    let metrics = trace.recorder().strict_metrics(ms(2000));
    assert_eq!((metrics.stale_holders, metrics.split_brains), (0, 1));
}

// ---- one shard ---------------------------------------------------------------------------------

/// Compares the same events in a master-standby system and in a cluster with one shard.
#[test]
fn a_cluster_with_one_shard_has_the_metrics_of_a_master_with_standbys() {
    let record = |mut trace: TraceBuilder| {
        trace.served_except(4000, &[(1050, 2500)]);
        trace.kill(1000, A);
        trace.suspects(1300, B, A);
        trace.decided(1500, B, 2);
        trace.promoted(1800, B, 2, pos(1, 2));
        trace.write(500, 0, 0, A, pos(1, 1));
        trace.write(600, 1, 1, A, pos(1, 2));
        trace.write(700, 2, 2, A, pos(1, 3));
        trace.request(
            2600,
            1000,
            RequestId { client_group: 0, ordinal: 3, is_probe: false },
            OpKind::Read,
            5,
            Outcome::Unknown,
            pos(0, 0),
        );
        trace.recorder()
    };
    let (pair, cluster) = (record(TraceBuilder::new(config(1))), record(TraceBuilder::new(cluster(1, 1))));
    let mut metrics = [pair.strict_metrics(ms(4000)), cluster.strict_metrics(ms(4000))];
    metrics[1].per_node.truncate(metrics[0].per_node.len());
    metrics[0].probes.mttd_us = None; // a node's own suspicion is ignored when a manager decides
    metrics[1].probes.mttd_us = None;
    assert_eq!(metrics[0], metrics[1]);
    assert_eq!(metrics[0].probes.any_down_us, metrics[0].probes.downtime_us);
    assert_eq!(pair.timeline(), cluster.timeline());
    assert_eq!(pair.failovers(), cluster.failovers());
}
