//! Tests of which nodes are able to acknowledge writes.

use ha_lab_sim::Status;

use super::trace_builder::{A, B, C, TraceBuilder, config, ms};
use ha_lab_systems::ha::config::{Fallback, Lease, ReplicationMode};
use ha_lab_systems::ha::message::{InSync, Pos, RequestId};
use ha_lab_systems::ha::note::{Note, StepDown};
use ha_lab_systems::measure::SplitBrain;

fn trace(mode: ReplicationMode, fallback: Fallback) -> TraceBuilder {
    let mut config = config(1);
    config.nodes.replication.mode = mode;
    config.nodes.replication.fallback = fallback;
    TraceBuilder::new(config)
}

/// B is promoted at 1000 ms while A still believes that it is master. C follows B from 1100 ms on.
fn two_masters(mode: ReplicationMode, fallback: Fallback) -> TraceBuilder {
    let mut trace = trace(mode, fallback);
    trace.promoted(1000, B, 2, Pos::default());
    trace.votes(1000, C, B, 2);
    trace.follows(1100, C, B, 2);
    trace
}

fn split_us(trace: &TraceBuilder) -> u64 {
    trace.recorder().strict_metrics(ms(5000)).split_brain_us
}

#[test]
fn two_masters_that_need_no_standby_are_a_split_brain() {
    let mut trace = two_masters(ReplicationMode::Async, Fallback::Strict);
    assert!(trace.recorder().dual_master());
    trace.note(3000, A, Note::SteppedDown { epoch: 1, why: StepDown::NewerEpoch });
    let recorder = trace.recorder();
    let expected = SplitBrain { shard: 0, from: ms(1000), until: Some(ms(3000)), nodes: [A, B], epochs: [1, 2] };
    assert_eq!(recorder.split_brains(), [expected]);
    assert_eq!((recorder.strict_metrics(ms(5000)).split_brains, split_us(&trace)), (1, 2_000_000));
    assert!(!recorder.dual_master());
}

#[test]
fn a_master_without_followers_cannot_acknowledge() {
    let trace = two_masters(ReplicationMode::SemiSync { standbys: 1 }, Fallback::Strict);
    assert!(trace.recorder().split_brains().is_empty());
    assert!(trace.recorder().dual_master());
}

#[test]
fn with_epoch_fencing_a_standby_that_voted_rejects_its_old_master() {
    for (epochs, split) in [(true, 0), (false, 100_000)] {
        let mut config = config(1);
        config.nodes.replication.mode = ReplicationMode::SemiSync { standbys: 1 };
        config.nodes.fencing.epochs = epochs;
        let mut trace = TraceBuilder::new(config);
        trace.votes(900, C, B, 2);
        trace.promoted(1000, B, 2, Pos::default());
        trace.note(1200, B, Note::Degraded { on: true, needed: 1 });
        // Until 1300 ms C still accepts A's entries, unless its vote for B fences A.
        trace.follows(1300, C, B, 2);
        assert_eq!(split_us(&trace), split, "epochs: {epochs}");
    }
}

#[test]
fn a_standby_that_hears_its_master_again_follows_again() {
    let mut trace = two_masters(ReplicationMode::SemiSync { standbys: 1 }, Fallback::Strict);
    trace.note(1500, C, Note::Decided { epoch: 3, votes: 1, needed: 1, logs_read: 1 });
    trace.follows(1600, B, A, 1); // B steps down, which leaves one master, followed only by B
    trace.promoted(2000, B, 5, Pos::default());
    trace.note(2500, C, Note::Trusted { master: A }); // not the one it followed last
    assert_eq!(split_us(&trace), 0);
    trace.follows(3000, C, A, 1);
    trace.note(3500, C, Note::Decided { epoch: 6, votes: 1, needed: 1, logs_read: 1 });
    trace.note(4000, C, Note::Trusted { master: A });
    trace.note(4000, B, Note::Degraded { on: true, needed: 1 });
    assert_eq!(split_us(&trace), 1_000_000);
}

#[test]
fn a_degraded_master_can_acknowledge_again() {
    let mut trace = two_masters(ReplicationMode::SemiSync { standbys: 1 }, Fallback::Degrade { after_us: 1 });
    trace.note(2000, A, Note::Degraded { on: true, needed: 1 });
    trace.note(2500, A, Note::Degraded { on: false, needed: 1 });
    assert_eq!(split_us(&trace), 500_000);
}

#[test]
fn a_frozen_master_can_acknowledge_again_when_it_resumes() {
    let mut trace = two_masters(ReplicationMode::Async, Fallback::Strict);
    trace.status(500, A, Status::Frozen);
    trace.status(4000, A, Status::Up);
    trace.note(4200, A, Note::SteppedDown { epoch: 1, why: StepDown::LeaseLost });
    assert_eq!(split_us(&trace), 200_000);
}

#[test]
fn with_a_lease_a_resumed_master_counts_only_once_it_acts() {
    let mut config = config(1);
    config.nodes.fencing.lease = Some(Lease { length_us: 1, drift_ppm: 0 });
    let mut trace = TraceBuilder::new(config);
    trace.promoted(1000, B, 2, Pos::default());
    trace.status(500, A, Status::Frozen);
    trace.status(2000, A, Status::Up);
    assert!(trace.recorder().split_brains().is_empty());
    let id = RequestId { client_group: 0, ordinal: 1, is_probe: false };
    trace.note(2300, A, Note::Acknowledged { id, pos: Pos::default(), standbys: 0 });
    trace.note(2400, A, Note::SteppedDown { epoch: 1, why: StepDown::LeaseLost });
    assert_eq!(split_us(&trace), 100_000);
}

#[test]
fn a_dead_master_cannot_acknowledge_and_restarts_without_the_role() {
    let mut trace = two_masters(ReplicationMode::Async, Fallback::Strict);
    trace.kill(500, A);
    trace.restart(2000, A);
    assert!(trace.recorder().split_brains().is_empty());
    assert!(!trace.recorder().dual_master());
}

#[test]
fn every_member_of_the_in_sync_set_must_follow() {
    let set = |members| Note::InSyncSet { set: InSync { epoch: 1, version: u32::from(members), members } };
    let set_of_two = |members| Note::InSyncSet { set: InSync { epoch: 2, version: u32::from(members), members } };
    let mut trace = two_masters(ReplicationMode::Sync, Fallback::Strict);
    trace.note(1100, B, set_of_two(0b110));
    assert!(trace.recorder().split_brains().is_empty(), "A waits for B and C");
    trace.note(2000, A, set(0b001));
    assert!(trace.recorder().split_brains().is_empty(), "a strict master acknowledges nothing alone");

    let mut trace = two_masters(ReplicationMode::Sync, Fallback::Degrade { after_us: 1 });
    trace.note(1100, B, set_of_two(0b110));
    trace.note(2000, A, set(0b001));
    assert_eq!(split_us(&trace), 3_000_000, "a degraded master continues alone");
}

#[test]
fn a_switchover_leaves_no_instant_with_two_masters() {
    let mut trace = trace(ReplicationMode::Async, Fallback::Strict);
    trace.note(1000, A, Note::SwitchoverBegan { to: B });
    trace.promoted(1100, B, 2, Pos::default());
    trace.note(1200, A, Note::SteppedDown { epoch: 1, why: StepDown::Handover });
    assert!(trace.recorder().split_brains().is_empty());
    assert!(trace.recorder().failovers()[0].planned);
    assert_eq!(trace.recorder().failovers()[0].outage, None, "no client noticed");
}

#[test]
fn an_overlap_within_one_instant_is_not_a_split_brain() {
    let mut trace = trace(ReplicationMode::Async, Fallback::Strict);
    trace.promoted(1000, B, 2, Pos::default());
    trace.note(1000, A, Note::SteppedDown { epoch: 1, why: StepDown::NewerEpoch });
    let recorder = trace.recorder();
    assert!(recorder.split_brains().is_empty());
    assert_eq!(recorder.strict_metrics(ms(2000)).split_brains, 0);
}
