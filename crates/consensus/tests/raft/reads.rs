//! Linearizable reads with the read index (§6.4).

use ha_lab_consensus::raft::{Config, Message, Role};

use super::net::Lost;
use super::{assert_safe, guarded, plain, with_leader};

#[test]
fn a_leader_reads_when_a_majority_has_confirmed_it() {
    let mut net = with_leader(guarded(), 3, 3);
    net.propose(0);
    net.settle();
    let read = net.read(0);
    assert_eq!(net.reads, [], "not before the round is answered");
    assert_eq!(net.server(0).pending_reads(), 1);
    net.settle();
    assert_eq!(net.reads, [(0, read, Some(2))]);
    assert_safe(&net);
}

/// A leader that hasn't noticed its replacement gets no majority for the heartbeat round, and doesn't answer. Without
/// the round, it returns stale data.
#[test]
fn a_deposed_leader_does_not_answer_a_read() {
    for broken in [false, true] {
        let mut net = with_leader(Config { read_index_without_quorum: broken, ..plain() }, 3, 3);
        net.isolate(0);
        net.campaign(1);
        net.settle();
        net.propose(1);
        net.settle();
        assert!(matches!(net.server(0).role(), Role::Leader(_)), "the deposed leader hasn't noticed");
        let read = net.read(0);
        net.settle();
        let stale = net.checks.violation.clone();
        assert_eq!(stale.is_some_and(|violation| violation.starts_with("stale read")), broken);
        net.heal();
        net.heartbeat();
        if !broken {
            assert_eq!(net.reads, [(0, read, None)], "the read is refused when the leader steps down");
        }
    }
}

/// A new leader doesn't know the commit index until it has committed an entry of its own term.
#[test]
fn a_new_leader_delays_reads_until_its_first_entry_is_committed() {
    let mut net = with_leader(plain(), 3, 3);
    let value = net.propose(0);
    net.drop_filter =
        Some(|from, _, message| from == 0 && matches!(message, Message::Append { entries, .. } if entries.is_empty()));
    net.settle();
    assert_eq!(net.values(0), [value]);
    assert_eq!(net.server(1).commit(), 1, "the followers don't have the new commit index");
    net.crash(0, Lost::Nothing);
    net.drop_filter = Some(|from, _, message| from == 1 && matches!(message, Message::Append { .. }));
    net.campaign(1);
    net.settle();
    assert!(net.server(1).is_leader());
    let read = net.read(1);
    net.heartbeat();
    assert_eq!(net.reads, []);
    net.drop_filter = None;
    net.heartbeat();
    net.heartbeat();
    assert_eq!(net.reads, [(1, read, Some(3))]);
    assert_eq!(net.values(1), [value]);
    assert_safe(&net);
}

#[test]
fn a_follower_waits_until_it_has_applied_the_read_index() {
    let mut net = with_leader(guarded(), 3, 3);
    net.drop_filter = Some(|_, to, message| to == 2 && matches!(message, Message::Append { .. }));
    let value = net.propose(0);
    net.settle();
    let read = net.read(2);
    net.settle();
    assert_eq!(net.reads, [], "the follower hasn't applied the read index yet");
    net.drop_filter = None;
    net.heartbeat();
    net.heartbeat();
    assert_eq!(net.reads, [(2, read, Some(2))]);
    assert_eq!(net.values(2), [value]);
    assert_safe(&net);
}

#[test]
fn without_a_leader_there_is_no_read() {
    let mut net = with_leader(guarded(), 3, 3);
    net.crash(1, Lost::Nothing);
    net.start(1);
    let read = net.read(1);
    assert_eq!(net.reads, [(1, read, None)]);
}
