//! Persistence: a server syncs its state before it announces it (§3.8, §10.2.1).

use ha_lab_consensus::raft::{Entry, Input, Message, Note, Pos, Role, Timer};

use super::net::{Lost, Net, m};
use super::{assert_safe, election_time_us, guarded, plain, with_leader};

#[test]
fn a_vote_is_not_answered_before_it_is_on_the_disk() {
    let mut net = Net::new(1, plain(), 3, 3);
    net.isolate(2);
    net.heal();
    net.cut(0, 2);
    net.stall_disk(1, true);
    net.campaign(0);
    net.settle();
    assert_eq!(net.server(1).vote(), Some(m(0)), "server 1 has voted");
    assert!(matches!(net.server(0).role(), Role::Candidate(_)), "server 1 hasn't replied yet");
    net.crash(1, Lost::AllBut(0));
    net.nodes[1].stalled = false;
    net.start(1);
    assert_eq!(net.server(1).vote(), None, "a power loss may lose a vote that was never sent");
    net.campaign(0);
    net.settle();
    assert!(net.server(0).is_leader());
    assert_safe(&net);
}

/// Otherwise it could campaign again in the same term after a crash, with a shorter log.
#[test]
fn a_candidate_requests_votes_only_after_syncing_its_own() {
    let mut net = Net::new(1, plain(), 3, 3);
    net.stall_disk(0, true);
    net.campaign(0);
    net.settle();
    assert_eq!((net.server(0).term(), net.server(1).term()), (1, 0));
    net.stall_disk(0, false);
    net.settle();
    assert!(net.server(0).is_leader());
    assert_safe(&net);
}

/// The sync of an earlier campaign doesn't start a later one.
#[test]
fn a_second_campaign_waits_for_its_own_sync() {
    let mut net = Net::new(1, plain(), 3, 3);
    net.stall_disk(0, true);
    net.campaign(0);
    net.campaign(0);
    net.sync_one(0);
    assert_eq!(
        (net.server(0).term(), net.nodes[0].disk.term, net.server(1).term()),
        (2, 1, 0),
        "the candidate has requested no votes"
    );
    net.sync_one(0);
    assert_eq!(net.server(1).vote(), Some(m(0)));
    assert_safe(&net);
}

/// Syncing entries that have since been truncated doesn't advance the synced index.
#[test]
fn truncated_entries_do_not_count_as_synced() {
    let mut net = with_leader(plain(), 3, 3);
    net.isolate(0);
    net.stall_disk(0, true);
    (0..5).for_each(|_| _ = net.propose(0));
    net.campaign(1);
    net.settle();
    net.heal();
    net.heartbeat();
    net.heartbeat();
    assert_eq!(net.server(0).log(), net.server(1).log());
    assert_eq!((net.server(0).log().last_index(), net.server(0).synced_index()), (2, 1));
    (0..5).for_each(|_| net.sync_one(0));
    assert_eq!(net.server(0).synced_index(), 1, "the synced entries have been truncated");
    net.stall_disk(0, false);
    net.settle();
    assert_eq!(net.server(0).synced_index(), 2);
    assert_safe(&net);
}

#[test]
fn an_entry_is_not_acknowledged_before_it_is_on_the_disk() {
    let mut net = with_leader(plain(), 3, 3);
    net.crash(2, Lost::Nothing);
    net.stall_disk(1, true);
    let value = net.propose(0);
    net.settle();
    assert_eq!(net.server(1).log().last_index(), 2, "the follower has the entry");
    assert_eq!(net.server(0).commit(), 1, "an unsynced entry doesn't count");
    net.stall_disk(1, false);
    net.settle();
    assert_eq!(net.values(0), [value]);
    assert_safe(&net);
}

/// §10.2.1: the leader replicates while its own disk is writing, and a majority of other servers is enough to commit.
#[test]
fn a_leader_with_a_slow_disk_commits_through_the_others() {
    let mut net = with_leader(plain(), 3, 3);
    net.stall_disk(0, true);
    let value = net.propose(0);
    net.settle();
    assert_eq!(net.values(0), [value], "two of three have the entry on disk");
    assert_eq!((net.server(0).synced_index(), net.server(0).log().last_index()), (1, 2));
    net.crash(2, Lost::Nothing);
    net.propose(0);
    net.settle();
    assert_eq!(net.server(0).commit(), 2, "the quorum needs the leader's own sync");
    net.stall_disk(0, false);
    net.settle();
    assert_eq!(net.server(0).commit(), 3);
    assert_safe(&net);
}

/// A server with a full disk takes no part until its whole state is written.
#[test]
fn a_server_with_a_full_disk_withdraws_and_recovers() {
    let config = guarded();
    let mut net = with_leader(config, 3, 3);
    net.nodes[0].full = true;
    net.propose(0);
    net.run(4 * election_time_us(&config));
    assert!(net.server(0).is_stuck() && !net.server(0).is_leader());
    let leader = net.leader().expect("another server is the leader");
    let value = net.propose(leader);
    net.run(100_000);
    assert!(net.values(leader).contains(&value));
    net.nodes[0].full = false;
    net.run(4 * election_time_us(&config));
    assert!(net.noted(0, |note| *note == Note::DiskRecovered));
    assert_eq!(net.values(0), net.values(leader));
    net.settle();
    net.crash(0, Lost::AllBut(0));
    net.start(0);
    assert_eq!(net.server(0).log().last_index(), net.server(leader).log().last_index(), "the whole log is on disk");
    assert_safe(&net);
}

/// While the state is being rewritten, the sync of an earlier write doesn't end the failure.
#[test]
fn a_server_withdraws_until_its_whole_state_is_synced() {
    let mut net = with_leader(plain(), 3, 3);
    net.stall_disk(0, true);
    net.propose(0);
    net.nodes[0].full = true;
    net.propose(0);
    net.settle();
    net.nodes[0].full = false;
    net.fire(0, Timer::Disk);
    net.sync_one(0);
    assert!(net.server(0).is_stuck(), "the first value is on the disk, the second is not");
    net.sync_one(0);
    assert!(!net.server(0).is_stuck());
    assert_eq!(net.nodes[0].disk.log, *net.server(0).log());
    assert_safe(&net);
}

/// The synced index of the log that a snapshot replaces doesn't apply to the new log.
#[test]
fn an_installed_snapshot_needs_its_own_sync() {
    let mut net = with_leader(plain(), 3, 3);
    net.isolate(0);
    (0..9).for_each(|_| _ = net.propose(0));
    net.campaign(1);
    net.settle();
    net.propose(1);
    net.settle();
    net.compact(1);
    net.settle();
    net.heal();
    net.stall_disk(0, true);
    net.heartbeat();
    net.heartbeat();
    assert!(net.noted(0, |note| matches!(note, Note::SnapshotInstalled { .. })));
    assert_eq!((net.server(0).log().last_index(), net.server(0).synced_index()), (3, 0));
    net.stall_disk(0, false);
    net.settle();
    assert_eq!(net.server(0).synced_index(), 3);
    assert_safe(&net);
}

/// The persisted log never has a newer term than the persisted term, wherever a crash cuts off the writes.
#[test]
fn a_term_is_on_the_disk_before_its_entries() {
    for kept in 0..3 {
        let mut net = with_leader(plain(), 3, 3);
        net.stall_disk(2, true);
        let entries = net.server(0).log().after(0, 1);
        let entries = entries.iter().map(|entry| Entry { term: 5, payload: entry.payload.clone() }).collect();
        let prev = Pos { term: 1, index: 1 };
        let body = Message::Append { term: 5, prev, entries, commit: 1 };
        net.step(2, Input::Message { from: m(1), body });
        net.crash(2, Lost::AllBut(kept));
        let disk = &net.nodes[2].disk;
        assert!(disk.log.last().term <= disk.term, "{kept} writes are kept");
    }
}

/// Heartbeat replies need no sync, so a slow disk doesn't look like a dead server.
#[test]
fn a_server_with_a_slow_disk_still_answers_heartbeats() {
    let mut net = with_leader(guarded(), 3, 3);
    net.stall_disk(1, true);
    net.propose(0);
    net.drop_filter = Some(|from, _, message| from == 2 || (from == 1 && matches!(message, Message::Appended { .. })));
    net.run(2_000_000);
    assert!(net.server(0).is_leader());
    assert_safe(&net);
}
