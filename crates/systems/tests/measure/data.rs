//! Tests of the metrics for lost writes and stale reads.

use ha_lab_sim::Fault;

use super::trace_builder::{A, B, C, TraceBuilder, config, ms, pos};
use ha_lab_systems::ha::config::Decision;
use ha_lab_systems::ha::manager::raft;
use ha_lab_systems::ha::message::{OpKind, Pos, RequestId};
use ha_lab_systems::ha::note::{Note, Outcome, StepDown};
use ha_lab_systems::measure::{Reads, Share, Writes};

fn trace() -> TraceBuilder {
    TraceBuilder::new(config(1))
}

fn writes(trace: &TraceBuilder) -> Writes {
    trace.recorder().strict_metrics(ms(10_000)).writes
}

fn reads(trace: &TraceBuilder) -> Reads {
    trace.recorder().strict_metrics(ms(10_000)).reads
}

fn request(ordinal: u32) -> RequestId {
    RequestId { client_group: 0, ordinal, is_probe: false }
}

#[test]
fn a_timed_out_write_is_unknown_not_failed() {
    let mut trace = trace();
    trace.write(100, 0, 1, A, pos(1, 1));
    trace.request(200, 1000, request(1), OpKind::Write, 1, Outcome::Unknown, Pos::default());
    trace.request(300, 2, request(2), OpKind::Write, 1, Outcome::Failed, Pos::default());
    trace.request(400, 1000, request(3), OpKind::Read, 1, Outcome::Unknown, Pos::default());
    trace.read(500, 2, 4, 1, pos(1, 1));
    let metrics = trace.recorder().strict_metrics(ms(10_000));
    assert_eq!(metrics.writes, Writes { acked: 1, failed: 1, unknown: 1, ..Writes::default() });
    assert_eq!(metrics.reads, Reads { served: 1, failed: 1, stale: 0 });
    assert_eq!(metrics.availability.writes, Share::of(1, 3));
    assert_eq!(metrics.availability.reads, Share::of(1, 2));
    assert_eq!(metrics.availability.requests, Share::of(2, 5));
}

#[test]
fn probes_are_excluded_from_client_metrics() {
    let mut trace = trace();
    trace.probes(0, 0, 1000, Outcome::Failed);
    trace.promoted(2000, B, 2, Pos::default());
    let metrics = trace.recorder().strict_metrics(ms(10_000));
    assert_eq!(metrics.availability.requests, None);
    assert_eq!(metrics.writes, Writes::default());
}

#[test]
fn an_acknowledged_write_that_the_new_master_lacks_is_lost() {
    let mut trace = trace();
    for index in 1..=5 {
        trace.write(u64::from(index) * 100, index, 1, A, pos(1, index));
    }
    trace.kill(900, A);
    trace.promoted(1000, B, 2, pos(1, 3));
    assert_eq!(writes(&trace).lost, 2);
    let recorder = trace.recorder();
    assert_eq!(recorder.failovers()[0].lost, 2);
    assert_eq!(recorder.strict_metrics(ms(2000)).achieved_loss, 2);

    // The next promotion does not count them again.
    trace.kill(1900, B);
    trace.promoted(2000, C, 3, pos(2, 4));
    assert_eq!(writes(&trace).lost, 2);
    // A master with an even shorter log loses writes that the previous one had kept.
    trace.kill(2800, C);
    trace.restart(2900, A);
    trace.promoted(3000, A, 4, pos(1, 1));
    assert_eq!(writes(&trace).lost, 4);
    assert_eq!(trace.recorder().strict_metrics(ms(4000)).achieved_loss, 2);
}

#[test]
fn a_write_that_was_never_acknowledged_cannot_be_lost() {
    let mut trace = trace();
    trace.request(100, 1000, request(1), OpKind::Write, 1, Outcome::Unknown, Pos::default());
    trace.note(101, A, Note::Acknowledged { id: request(1), pos: pos(1, 1), standbys: 0 });
    trace.promoted(500, B, 2, Pos::default());
    assert_eq!(writes(&trace).lost, 0);
}

#[test]
fn the_surviving_log_is_traced_through_every_master() {
    let mut trace = trace();
    trace.write(100, 1, 1, A, pos(1, 10));
    trace.promoted(1000, B, 2, pos(1, 10));
    trace.write(1100, 2, 1, B, pos(2, 12));
    trace.promoted(2000, C, 3, pos(2, 12));
    trace.write(2100, 3, 1, C, pos(3, 14));
    assert_eq!(writes(&trace).lost, 0);
    // A log that diverged before index 12 of epoch 2 lacks two of the three.
    trace.promoted(3000, A, 4, pos(2, 11));
    assert_eq!(writes(&trace).lost, 2);
}

#[test]
fn entries_of_a_leader_that_never_served_can_be_inherited() {
    // B is elected in term 2 and appends an entry after A's, but never serves. C has all of them, and leads next.
    let mut trace = trace();
    for n in 1..=3 {
        trace.write(100 * u64::from(n), n, 1, A, pos(1, n));
    }
    let last = raft::Pos { term: 1, index: 3 };
    trace.note(500, B, Note::Raft(raft::Note::BecameLeader { term: 2, last }));
    trace.follows(600, C, B, 2);
    trace.promoted(900, C, 3, pos(2, 4));
    assert_eq!(writes(&trace), Writes { acked: 3, ..Writes::default() });
}

#[test]
fn an_answer_that_arrives_after_the_promotion_counts_too() {
    let mut trace = trace();
    trace.write_slowly(100, 1, 500, 1, 1, A, pos(1, 1)); // acknowledged at 101, known at 600
    trace.promoted(300, B, 2, Pos::default());
    assert_eq!(writes(&trace), Writes { acked: 1, lost: 1, ..Writes::default() });
    let losses = |trace: &TraceBuilder| trace.recorder().failovers().first().map(|it| (it.lost, it.at_risk));
    assert_eq!(losses(&trace), Some((0, 1)), "A is still a master");
    trace.kill(700, A);
    assert_eq!(losses(&trace), Some((1, 0)));
}

#[test]
fn writes_acknowledged_by_a_superseded_master_are_lost_and_conflicting() {
    let mut trace = trace();
    trace.promoted(300, B, 2, Pos::default());
    trace.write(400, 1, 1, A, pos(1, 1)); // A is unaware of the promotion
    trace.write(400, 2, 1, B, pos(2, 1));
    assert_eq!(writes(&trace), Writes { acked: 2, lost: 1, conflicting: 1, ..Writes::default() });
    trace.promoted(900, C, 3, pos(2, 1));
    assert_eq!(writes(&trace), Writes { acked: 2, lost: 1, conflicting: 1, ..Writes::default() });
}

/// Without epochs or a central decision, rank decides when two masters meet.
fn ranked() -> TraceBuilder {
    let mut config = config(1);
    config.nodes.decision = Decision::Alone { canvass_us: 0 };
    TraceBuilder::new(config)
}

#[test]
fn the_last_remaining_master_keeps_its_writes() {
    let mut trace = ranked();
    trace.write(100, 1, 1, A, pos(1, 1)); // B has this one,
    trace.write(200, 2, 1, A, pos(1, 2)); // but not this one
    trace.promoted(300, B, 2, pos(1, 1));
    trace.write(400, 3, 1, A, pos(1, 3));
    for n in 0..5 {
        trace.write(500 + 10 * u64::from(n), 4 + n, 1, B, pos(2, 2 + n));
    }
    assert_eq!(writes(&trace), Writes { acked: 8, lost: 2, conflicting: 1, ..Writes::default() }, "B took over last");
    // The link heals. B is outranked and A starts a new epoch, so A's writes return and B's extra writes are lost.
    trace.note(900, B, Note::SteppedDown { epoch: 2, why: StepDown::Outranked });
    trace.promoted(910, A, 4, pos(1, 3));
    trace.follows(920, B, A, 4);
    assert_eq!(writes(&trace), Writes { acked: 8, lost: 5, conflicting: 5, ..Writes::default() });
    let recorder = trace.recorder();
    assert_eq!(recorder.failovers().iter().map(|failover| failover.lost).collect::<Vec<_>>(), [0, 5]);
}

#[test]
fn the_remaining_masters_log_survives() {
    let mut trace = ranked();
    trace.promoted(300, B, 2, Pos::default());
    trace.write(400, 1, 1, A, pos(1, 1));
    trace.write(400, 2, 1, B, pos(2, 1));
    trace.write(500, 3, 1, B, pos(2, 2));
    assert_eq!(writes(&trace).lost, 1);
    trace.kill(900, B);
    assert_eq!(writes(&trace).lost, 2);
}

#[test]
fn losing_the_last_copy_loses_every_acknowledged_write() {
    let mut trace = trace();
    for index in 1..=5 {
        trace.write(u64::from(index) * 100, index, 1, A, pos(1, index));
    }
    for node in [A, B, C] {
        trace.note(10, node, Note::CaughtUp { pos: Pos::default() });
    }
    trace.fault(1000, Fault::WipeDisk(C));
    trace.fault(1100, Fault::WipeDisk(A));
    assert_eq!(writes(&trace).lost, 0, "B has a copy");
    trace.fault(1200, Fault::WipeDisk(B));
    assert_eq!(writes(&trace).lost, 5);
    assert_eq!(trace.recorder().strict_metrics(ms(2000)).achieved_loss, 5);
    // A master that starts with an empty log has none of them.
    trace.promoted(1300, A, 1, Pos::default());
    trace.write(1400, 6, 1, A, pos(1, 1));
    assert_eq!(writes(&trace), Writes { acked: 6, lost: 5, ..Writes::default() });
}

#[test]
fn a_superseded_masters_late_acknowledgement_can_be_valid() {
    // The acknowledgement is late, but the successor has the write, so it isn't lost.
    let mut trace = trace();
    trace.promoted(300, B, 2, pos(1, 1));
    trace.write(400, 1, 1, A, pos(1, 1));
    assert_eq!(writes(&trace), Writes { acked: 1, ..Writes::default() });
}

#[test]
fn two_masters_of_one_epoch_have_separate_branches() {
    let mut trace = trace();
    trace.promoted(300, B, 2, Pos::default());
    trace.promoted(400, C, 2, Pos::default());
    trace.write(500, 1, 1, B, pos(2, 1));
    trace.write(500, 2, 1, C, pos(2, 1));
    assert_eq!(writes(&trace), Writes { acked: 2, lost: 1, conflicting: 1, ..Writes::default() });
}

#[test]
fn restoring_a_backup_loses_later_writes() {
    let mut trace = trace();
    for index in 1..=9 {
        trace.write(u64::from(index) * 100, index, 1, A, pos(1, index));
    }
    trace.note(1000, A, Note::Restoring { pos: pos(1, 4), takes_us: 500_000 });
    trace.promoted(1500, A, 2, pos(1, 4));
    assert_eq!(writes(&trace).lost, 5);
    assert_eq!(trace.recorder().strict_metrics(ms(2000)).achieved_loss, 5, "there was no failover");
}

#[test]
fn a_read_that_misses_an_acknowledged_write_is_stale() {
    let mut trace = trace();
    trace.write(100, 1, 7, A, pos(1, 5)); // known to its client at 102
    trace.read(101, 5, 2, 7, pos(1, 4)); // issued before that: may still see the old version
    trace.read(103, 5, 3, 7, pos(1, 4)); // stale
    trace.read(103, 5, 4, 8, pos(1, 4)); // another key
    trace.read(104, 5, 5, 7, pos(1, 6)); // newer is fine
    assert_eq!(reads(&trace), Reads { served: 4, failed: 0, stale: 1 });
}

#[test]
fn after_a_loss_reads_are_stale_until_the_key_is_written_again() {
    let mut trace = trace();
    trace.write(100, 1, 7, A, pos(1, 5));
    trace.promoted(300, B, 2, pos(1, 4));
    trace.read(400, 2, 2, 7, pos(1, 3));
    trace.write(500, 3, 7, B, pos(2, 5));
    trace.read(600, 2, 4, 7, pos(2, 5));
    assert_eq!(reads(&trace).stale, 1);
}

#[test]
fn long_histories_are_counted_exactly() {
    let mut trace = trace();
    for index in 1..=30_000_u32 {
        trace.write(u64::from(index), index, 1, A, pos(1, index));
    }
    let mut short = trace.recorder();
    trace.promoted(40_000, B, 2, pos(1, 12_345));
    assert_eq!(writes(&trace).lost, 30_000 - 12_345);
    let note = Note::BecameMaster { epoch: 2, base: pos(1, 8_191), logs_read: 1 };
    ha_lab_sim::Sink::event(&mut short, ms(40_000), 0, &ha_lab_sim::Event::Note { machine: B, lane: 0, note });
    assert_eq!(short.strict_metrics(ms(50_000)).writes.lost, 30_000 - 8_191);
}
