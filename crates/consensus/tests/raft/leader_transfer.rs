//! Leadership transfer (§3.10).

use ha_lab_consensus::raft::{Busy, Input, Message, Note, RoleChangeReason};

use super::net::{Lost, m};
use super::{assert_safe, guarded, with_leader};

/// The followers vote for the successor although they still hear the leader.
#[test]
fn the_successor_leads_at_once_with_the_whole_log() {
    let mut net = with_leader(guarded(), 3, 3);
    let value = net.propose(0);
    net.step(0, Input::Transfer(m(2)));
    let before = net.now_us;
    net.settle();
    assert_eq!(net.leader(), Some(2));
    assert!(net.now_us - before < 20_000, "within round trips, not timeouts");
    assert!(net.noted(0, |note| *note == Note::TransferDone { to: m(2) }));
    assert!(net.noted(2, |note| matches!(note, Note::BecameCandidate { why: RoleChangeReason::TimeoutNow, .. })));
    assert_eq!(net.values(2), [value]);
    assert_safe(&net);
}

#[test]
fn a_successor_that_is_behind_catches_up_first_and_proposals_wait() {
    let mut net = with_leader(guarded(), 3, 3);
    net.isolate(2);
    let value = net.propose(0);
    net.settle();
    net.step(0, Input::Transfer(m(2)));
    net.propose(0);
    assert!(net.noted(0, |note| *note == Note::Refused { why: Busy::Transferring }));
    net.heal();
    net.heartbeat();
    net.heartbeat();
    assert_eq!(net.leader(), Some(2));
    assert_eq!(net.values(2), [value]);
    assert_safe(&net);
}

#[test]
fn a_transfer_to_a_dead_server_is_aborted_and_the_leader_continues() {
    let mut net = with_leader(guarded(), 3, 3);
    net.crash(2, Lost::Nothing);
    net.step(0, Input::Transfer(m(2)));
    net.run(400_000);
    assert!(net.noted(0, |note| *note == Note::TransferFailed { to: m(2) }));
    let value = net.propose(0);
    net.settle();
    assert!(net.server(0).is_leader());
    assert_eq!(net.values(0), [value]);
    assert_safe(&net);
}

#[test]
fn timeout_now_from_an_old_leader_is_ignored() {
    let mut net = with_leader(guarded(), 3, 3);
    net.step(0, Input::Transfer(m(1)));
    net.settle();
    assert_eq!(net.leader(), Some(1));
    net.step(2, Input::Message { from: m(0), body: Message::TimeoutNow { term: 1 } });
    net.settle();
    assert_eq!(net.leader(), Some(1));
    assert_eq!(net.server(1).term(), 2);
    assert_safe(&net);
}
