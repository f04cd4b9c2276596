//! Log replication and commitment (§3.5, §3.6).

use ha_lab_consensus::raft::{Config, Entry, Input, Kind, Message, Note, Pos};

use super::net::{Lost, Net, Value, m};
use super::{assert_safe, guarded, plain, with_leader};

/// Whether it is an append with an entry of a newer term.
fn carries_newer(message: &Message<Value>, term: u32) -> bool {
    matches!(message, Message::Append { entries, .. } if entries.iter().any(|entry| entry.term > term))
}

#[test]
fn an_entry_on_a_majority_is_committed_and_applied_everywhere() {
    let mut net = with_leader(guarded(), 5, 5);
    net.partition(0b00111);
    let values = [net.propose(0), net.propose(0)];
    net.settle();
    assert_eq!(net.values(0), values);
    assert_eq!(net.values(2), values, "the commit index is sent at once");
    assert_eq!(net.values(4), [0; 0]);
    net.heal();
    net.heartbeat();
    net.heartbeat();
    assert_eq!(net.values(4), values);
    assert_safe(&net);
}

/// Figure 3.7 (§3.6.2): an entry of an earlier term is not committed just because a majority has it, since it can still
/// be overwritten. It is committed together with an entry of the leader's own term.
#[test]
fn an_old_entry_on_a_majority_is_not_committed_by_counting() {
    let mut net = with_leader(plain(), 5, 5);
    // (a) S1 leads and has an entry that only S2 gets.
    net.partition(0b00011);
    net.propose(0);
    net.settle();
    // (b) S1 crashes. S5 is elected by S3 and S4, and appends a different entry at the same index to its own log only.
    net.crash(0, Lost::Nothing);
    net.partition(0b11100);
    net.drop_filter = Some(|from, _, message| from == 4 && matches!(message, Message::Append { .. }));
    net.campaign(4);
    net.settle();
    assert!(net.server(4).is_leader());
    // (c) S5 crashes. S1 is elected again and replicates its old entry to a majority, but no entry of its new term.
    net.crash(4, Lost::Nothing);
    net.start(0);
    net.heal();
    net.drop_filter = Some(|_, _, message| carries_newer(message, 1));
    net.campaign(0);
    net.settle();
    net.campaign(0);
    net.settle();
    assert!(net.server(0).is_leader());
    let term = net.server(0).term();
    let old = Pos { term: 1, index: 2 };
    for follower in [2, 3] {
        let entries = net.server(0).log().after(1, 1);
        let append = Message::Append { term, prev: Pos { term: 1, index: 1 }, entries, commit: 1 };
        net.step(follower, Input::Message { from: m(0), body: append });
    }
    net.settle();
    assert!([0, 1, 2, 3].iter().all(|server| net.server(*server).log().has(old)), "four of five have the entry");
    assert_eq!(net.server(0).commit(), 0, "the entry is not committed, and the restart reset the commit index");
    // In (d), S5 would be elected and overwrite it. This is (e): S1 replicates an entry of its own term, which commits
    // both.
    net.drop_filter = None;
    net.heartbeat();
    net.heartbeat();
    assert!(net.server(0).commit() > 2);
    assert_safe(&net);
}

/// Figure 3.7 (d): the old entry is overwritten although a majority had it.
#[test]
fn an_old_entry_on_a_majority_can_be_overwritten() {
    let mut net = with_leader(plain(), 3, 3);
    net.isolate(0);
    net.propose(0);
    net.settle();
    net.crash(0, Lost::Nothing);
    net.heal();
    net.drop_filter = Some(|from, _, message| from == 2 && matches!(message, Message::Append { .. }));
    net.campaign(2);
    net.settle();
    assert!(net.server(2).is_leader(), "server 2 leads term 2 with an unreplicated entry");
    net.isolate(2);
    net.start(0);
    net.drop_filter = Some(|_, _, message| carries_newer(message, 2));
    net.campaign(0);
    net.settle();
    net.campaign(0);
    net.settle();
    let (term, prev) = (net.server(0).term(), Pos { term: 1, index: 1 });
    let entries = net.server(0).log().after(1, 1);
    net.step(1, Input::Message { from: m(0), body: Message::Append { term, prev, entries, commit: 1 } });
    net.settle();
    assert!(net.server(1).log().has(Pos { term: 1, index: 2 }), "two of three have the old entry");
    net.crash(0, Lost::Nothing);
    net.drop_filter = None;
    net.heal();
    net.heartbeat();
    assert!(!net.server(2).is_leader(), "server 2 steps down on seeing the newer term");
    net.campaign(2);
    net.settle();
    assert!(net.server(2).is_leader());
    assert!(net.server(1).log().has(Pos { term: 2, index: 2 }), "the newer entry wins");
    assert!(net.noted(1, |note| matches!(note, Note::ConflictRepaired { .. })));
    assert_safe(&net);
}

/// §3.5: a long conflicting tail costs one round trip per term, not one per entry.
#[test]
fn conflicts_are_found_in_one_step_for_each_term() {
    let mut net = with_leader(Config { append_entries: 500, ..plain() }, 3, 3);
    net.isolate(0);
    (0..400).for_each(|_| _ = net.propose(0));
    net.campaign(1);
    net.settle();
    (0..300).for_each(|_| _ = net.propose(1));
    net.settle();
    net.campaign(2);
    net.settle();
    net.heal();
    net.kinds.clear();
    net.heartbeat();
    net.heartbeat();
    assert_eq!(net.server(0).log(), net.server(2).log());
    let refused = net.kinds[&Kind::AppendRefused];
    assert!(refused <= 3, "one for the old term, one for the index, one spare: {refused}");
    let repaired = |note: &Note| matches!(note, Note::ConflictRepaired { dropped: 400, .. });
    assert!(net.noted(0, repaired), "the conflicting tail is truncated at once");
    assert_eq!(net.values(0), net.values(2));
    assert_safe(&net);
}

/// If the follower's conflicting tail has newer terms, the follower skips them itself.
#[test]
fn a_follower_with_many_newer_terms_is_repaired_as_fast() {
    let mut net = with_leader(plain(), 3, 3);
    net.partition(0b011);
    (0..100).for_each(|_| _ = net.propose(0));
    net.settle();
    let payload = net.server(0).log().after(0, 1)[0].payload.clone();
    let entries = (0..90).map(|i| Entry { term: 3 + i / 30, payload: payload.clone() }).collect();
    let append = Message::Append { term: 5, prev: Pos { term: 1, index: 1 }, entries, commit: 1 };
    net.step(2, Input::Message { from: m(1), body: append });
    net.heal();
    net.heartbeat();
    net.campaign(0);
    net.kinds.clear();
    net.settle();
    net.heartbeat();
    assert_eq!(net.server(2).log(), net.server(0).log());
    assert!(net.kinds[&Kind::AppendRefused] <= 3, "{:?}", net.kinds);
    assert_safe(&net);
}

/// A delayed append must not truncate later entries, which may have been acknowledged.
#[test]
fn a_message_that_is_delayed_or_duplicated_changes_nothing() {
    let mut net = with_leader(plain(), 3, 3);
    let old = {
        let log = net.server(0).log();
        Message::Append { term: 1, prev: Pos { term: 0, index: 0 }, entries: log.after(0, 1), commit: 0 }
    };
    net.crash(2, Lost::Nothing);
    net.drop_filter = Some(|_, _, message| matches!(message, Message::Append { entries, .. } if entries.is_empty()));
    net.propose(0);
    net.propose(0);
    net.settle();
    let before = net.server(1).log().clone();
    assert_eq!(before.last_index(), 3);
    net.step(1, Input::Message { from: m(0), body: old });
    net.settle();
    assert_eq!(*net.server(1).log(), before);
    assert_safe(&net);
}

/// A follower may commit only up to the last entry that the append verified, because its log may conflict after that.
#[test]
fn a_follower_commits_only_verified_entries() {
    let mut net = with_leader(plain(), 3, 3);
    let prev = Pos { term: 1, index: 1 };
    let entry = net.server(0).log().after(0, 1)[0].clone();
    let append = |term, entries, commit| Message::Append { term, prev, entries, commit };
    net.step(2, Input::Message { from: m(1), body: append(2, [entry.clone(), entry].into(), 1) });
    assert_eq!((net.server(2).log().last_index(), net.server(2).commit()), (3, 1));
    net.step(2, Input::Message { from: m(0), body: append(3, [].into(), 3) });
    assert_eq!(net.server(2).commit(), 1, "the next append would show that the tail is wrong");
}

/// The follower may have truncated its log since that term.
#[test]
fn a_reply_from_an_earlier_term_is_ignored() {
    let mut net = with_leader(plain(), 3, 3);
    net.isolate(0);
    net.campaign(1);
    net.settle();
    net.heal();
    net.heartbeat();
    net.isolate(0);
    net.campaign(0);
    net.heal();
    net.campaign(0);
    net.settle();
    assert!(net.server(0).is_leader());
    net.isolate(0);
    net.propose(0);
    net.settle();
    let (term, last) = (net.server(0).term(), net.server(0).log().last_index());
    let appended = |term| Input::Message { from: m(1), body: Message::Appended { term, matched: last } };
    net.step(0, appended(term - 1));
    assert!(net.server(0).commit() < last);
    net.step(0, appended(term));
    assert_eq!(net.server(0).commit(), last);
}

/// Flow control limits the appends in flight and the entries per append, and all entries still arrive.
#[test]
fn a_follower_is_not_flooded() {
    let mut net = with_leader(Config { append_entries: 4, inflight: 3, ..guarded() }, 3, 3);
    let (mut max_in_flight, mut in_flight) = (0, 0);
    net.stall_disk(1, true);
    for _ in 0..100 {
        net.propose(0);
        let progress =
            net.server(0).as_leader().and_then(|leader| leader.progress.get(m(1))).expect("server 0 is the leader");
        if let ha_lab_consensus::raft::Flow::Replicate { inflight } = &progress.flow {
            in_flight = inflight.len();
        }
        max_in_flight = max_in_flight.max(in_flight);
    }
    assert_eq!(max_in_flight, 3);
    net.settle();
    net.stall_disk(1, false);
    net.settle();
    for _ in 0..3 {
        net.heartbeat();
    }
    assert_eq!(net.values(1).len(), 100);
    assert_eq!(net.values(1), net.values(0));
    assert_safe(&net);
}

/// The next heartbeat reveals the loss.
#[test]
fn a_lost_append_is_sent_again() {
    let mut net = with_leader(guarded(), 3, 3);
    net.drop_filter = Some(|_, to, message| to == 1 && matches!(message, Message::Append { .. }));
    let value = net.propose(0);
    net.settle();
    net.drop_filter = None;
    net.heartbeat();
    net.heartbeat();
    assert_eq!(net.values(1), [value]);
    assert_safe(&net);
}

/// The commit index is not persisted, so a restarted server learns it from the leader.
#[test]
fn an_ensemble_keeps_its_committed_entries_through_a_power_loss() {
    let mut net = with_leader(plain(), 3, 3);
    let values: Vec<u32> = (0..5).map(|_| net.propose(0)).collect();
    net.settle();
    (0..3).for_each(|server| net.crash(server, Lost::AllBut(0)));
    (0..3).for_each(|server| net.start(server));
    assert_eq!(net.values(1), [0; 0]);
    net.campaign(1);
    net.settle();
    net.heartbeat();
    assert!((0..3).all(|server| net.values(server) == values));
    assert_safe(&net);
}

#[test]
fn an_ensemble_of_one_needs_only_its_disk() {
    let mut net = Net::new(1, guarded(), 1, 1);
    net.run(1_000_000);
    net.stall_disk(0, true);
    let value = net.propose(0);
    net.settle();
    assert_eq!(net.values(0), [0; 0]);
    net.stall_disk(0, false);
    net.settle();
    assert_eq!(net.values(0), [value]);
    assert_safe(&net);
}
