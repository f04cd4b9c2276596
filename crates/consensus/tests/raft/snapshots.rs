//! Snapshots and log compaction (§5).

use ha_lab_consensus::raft::{Change, Input, Message, Note};

use super::net::{Lost, m};
use super::{assert_safe, guarded, plain, with_leader};

#[test]
fn a_follower_that_is_too_far_behind_gets_a_snapshot_and_then_the_rest() {
    let mut net = with_leader(guarded(), 3, 3);
    net.isolate(2);
    (0..10).for_each(|_| _ = net.propose(0));
    net.settle();
    net.compact(0);
    assert_eq!(net.server(0).log().base(), 11);
    let value = net.propose(0);
    net.settle();
    net.heal();
    net.heartbeat();
    net.heartbeat();
    assert!(net.noted(2, |note| matches!(note, Note::SnapshotInstalled { .. })));
    assert_eq!(net.values(2), net.values(0));
    assert_eq!(net.values(2).last(), Some(&value));
    assert_safe(&net);
}

#[test]
fn a_server_restarts_from_its_snapshot() {
    let mut net = with_leader(guarded(), 3, 3);
    let values: Vec<u32> = (0..5).map(|_| net.propose(0)).collect();
    net.settle();
    net.compact(1);
    net.settle();
    net.crash(1, Lost::AllBut(0));
    net.start(1);
    assert_eq!(net.values(1), values, "the state is restored from the local snapshot");
    assert_eq!(net.server(1).commit(), 6);
    assert_safe(&net);
}

/// §5.1: the configuration is part of the snapshot.
#[test]
fn a_snapshot_includes_the_configuration() {
    let mut net = with_leader(plain(), 4, 3);
    net.change(0, Change::Remove(m(2)));
    net.settle();
    net.compact(0);
    net.change(0, Change::AddVoter(m(3)));
    net.settle();
    net.heartbeat();
    let (_, members) = net.server(3).configuration();
    assert!(members.is_voter(m(3)) && !members.is_voter(m(2)));
    net.crash(0, Lost::AllBut(9));
    net.start(0);
    assert_eq!(net.server(0).configuration().1, members);
    assert_safe(&net);
}

#[test]
fn a_delayed_snapshot_discards_no_entries() {
    let mut net = with_leader(plain(), 3, 3);
    net.propose(0);
    net.settle();
    net.compact(0);
    let snapshot = net.server(0).log().snapshot().clone();
    (0..3).for_each(|_| _ = net.propose(0));
    net.settle();
    net.compact(1);
    let before = net.server(1).log().clone();
    net.step(1, Input::Message { from: m(0), body: Message::InstallSnapshot { term: 1, snapshot } });
    net.settle();
    assert_eq!(*net.server(1).log(), before);
    assert_safe(&net);
}

/// §5.2: a follower that has the snapshot's last entry keeps the later entries, because it may have acknowledged them.
#[test]
fn a_snapshot_of_known_entries_only_advances_the_commit_index() {
    let mut net = with_leader(plain(), 3, 3);
    net.propose(0);
    net.settle();
    net.compact(0);
    let snapshot = net.server(0).log().snapshot().clone();
    net.propose(0);
    net.settle();
    net.crash(1, Lost::Nothing);
    net.start(1);
    assert_eq!((net.server(1).commit(), net.server(1).log().last_index()), (0, 3));
    net.step(1, Input::Message { from: m(0), body: Message::InstallSnapshot { term: 1, snapshot } });
    assert_eq!((net.server(1).commit(), net.server(1).log().last_index()), (2, 3));
    assert_eq!(net.values(1).len(), 1);
    assert_safe(&net);
}

#[test]
fn a_lost_snapshot_is_sent_again() {
    let mut net = with_leader(plain(), 3, 3);
    net.isolate(2);
    (0..3).for_each(|_| _ = net.propose(0));
    net.settle();
    net.compact(0);
    net.heal();
    net.drop_filter = Some(|_, _, message| matches!(message, Message::InstallSnapshot { .. }));
    net.heartbeat();
    net.heartbeat();
    net.drop_filter = None;
    net.heartbeat();
    assert_eq!(net.values(2), [0; 0]);
    (0..12).for_each(|_| net.heartbeat());
    assert_eq!(net.values(2), net.values(0));
    assert_safe(&net);
}
