//! Protocol tests for elections, broadcast and failure detection time.

use super::net::{Config, MS, Net, Node, S, config};
use super::single_member::disk;
use crate::zab::{DropReason, LeaderDiscovery, LookingReason, Note, State, Vote, Zab, Zxid};

/// Builds a test network whose members have these histories. A first delivery registers them with the checker.
fn with_disks(counters: &[&[u32]]) -> Net {
    let mut net = Net::new(config(counters.len()), 1);
    for (node, counters) in net.nodes.iter_mut().zip(counters) {
        node.disk = disk(counters);
    }
    net
}

/// Returns the elected leader.
fn elected(net: &mut Net) -> Option<usize> {
    net.start_all();
    net.run_until(5 * S, |net| net.nodes.iter().all(Node::vote_is_settled));
    let leads = |node: &Node| matches!(node.state(), Some(State::Leading { .. }));
    net.nodes.iter().position(leads)
}

impl Node {
    fn vote_is_settled(&self) -> bool {
        !matches!(self.state(), None | Some(State::Looking))
    }

    fn vote(&self) -> Vote {
        self.zab.as_ref().expect("the process is running").vote()
    }
}

// ---- election -----------------------------------------------------------------------------------------------

#[test]
fn the_highest_id_wins_a_tie() {
    assert_eq!(elected(&mut with_disks(&[&[], &[], &[], &[], &[]])), Some(4));
}

#[test]
fn the_highest_zxid_wins() {
    assert_eq!(elected(&mut with_disks(&[&[2], &[3], &[2]])), Some(1));
}

#[test]
fn a_newer_epoch_beats_a_longer_history() {
    // Member 0 follows epoch 2 already, though nothing was proposed in it yet.
    assert_eq!(elected(&mut with_disks(&[&[2, 0], &[9], &[9]])), Some(0));
}

#[test]
fn half_of_an_even_ensemble_cannot_elect_a_leader() {
    let mut net = Net::established(4);
    net.partition(&[0, 1]);
    net.run(20 * S);
    assert_eq!(net.leader(), None, "{}", net.format_notes());
    net.heal();
    assert!(net.run_until(30 * S, |net| net.nodes.iter().all(Node::serves)), "{}", net.format_notes());
}

#[test]
fn an_ensemble_of_one_needs_only_its_disk() {
    let mut net = Net::established(1);
    let value = net.propose(0);
    assert!(net.values(0).is_empty(), "the proposal is not synced yet");
    net.run(10 * MS);
    assert_eq!(net.values(0), [value]);
}

#[test]
fn a_late_joiner_finds_the_established_leader() {
    let mut net = Net::established(3);
    net.crash_process(0);
    net.run(S);
    let (before, leader) = (net.now, net.leader());
    net.start(0);
    assert!(net.run_until(S, |net| net.nodes[0].serves()), "{}", net.format_notes());
    assert!(net.now - before < 50 * MS, "joining takes only a round trip: {} us", net.now - before);
    assert_eq!(net.leader(), leader);
    let joined = |note: &Note| matches!(note, Note::Elected { how: LeaderDiscovery::Joined, .. });
    assert!(net.nodes[0].first_note(before, joined).is_some(), "{}", net.format_notes());
    // All members report the same leader, epoch and round.
    assert!(net.nodes.iter().all(|node| node.vote().peer_epoch == 1 && node.vote().leader.index() == 2));
}

#[test]
fn a_restarted_leader_does_not_resume_on_stale_notifications() {
    let mut net = Net::established(3);
    net.crash_machine(2, 0);
    net.start(2);
    let started = net.now;
    // The others still follow the old leader, whose new process is looking.
    net.run(100 * MS);
    assert_eq!(net.nodes[2].state(), Some(State::Looking), "{}", net.format_notes());
    assert!(net.run_until(10 * S, |net| net.nodes.iter().all(Node::serves)), "{}", net.format_notes());
    assert!(net.nodes[0].disk.current_epoch == 2 && net.now - started < 5 * S, "{}", net.format_notes());
}

// ---- failure detection --------------------------------------------------------------------------------------

#[test]
fn a_leader_process_crash_is_detected_at_once() {
    let mut net = Net::established(3);
    let crashed_at = net.now;
    net.crash_process(2);
    assert!(net.run_until(S, |net| net.leader().is_some()), "{}", net.format_notes());
    let closed = |note: &Note| matches!(note, Note::LostLeader { why: LookingReason::LeaderClosed, .. });
    assert!(
        net.nodes[0].first_note(crashed_at, closed).expect("the follower detects the failure") - crashed_at < 5 * MS,
        "{}",
        net.format_notes()
    );
    // The election takes the time: 200 ms of `finalizeWait`, up to 200 ms more if one member notified the other while
    // that was still following, and one connection retry, because a follower finishes before its leader.
    assert!(
        (200 * MS..600 * MS).contains(&(net.now - crashed_at)),
        "{} us\n{}",
        net.now - crashed_at,
        net.format_notes()
    );
}

#[test]
fn a_leader_machine_crash_is_detected_after_sync_limit() {
    let mut net = Net::established(3);
    let crashed_at = net.now;
    net.crash_machine(2, 0);
    assert!(net.run_until(10 * S, |net| net.leader().is_some()), "{}", net.format_notes());
    let silent = |note: &Note| matches!(note, Note::LostLeader { why: LookingReason::LeaderSilent, .. });
    let detection_us =
        net.nodes[0].first_note(crashed_at, silent).expect("the follower detects the failure") - crashed_at;
    let limit_us = net.config.sync_us();
    assert!((limit_us - 200 * MS..=limit_us).contains(&detection_us), "{detection_us} us\n{}", net.format_notes());
}

#[test]
fn a_follower_is_dropped_after_sync_limit_or_at_once_if_its_process_crashes() {
    for is_machine_crash in [true, false] {
        let mut net = Net::established(3);
        let crashed_at = net.now;
        if is_machine_crash {
            net.crash_machine(0, 0);
        } else {
            net.crash_process(0);
        }
        net.run(5 * S);
        let dropped = |note: &Note| matches!(note, Note::FollowerDropped { .. });
        let detection_us =
            net.nodes[2].first_note(crashed_at, dropped).expect("the leader drops the follower") - crashed_at;
        let why = if is_machine_crash { DropReason::Silent } else { DropReason::Closed };
        assert!(
            net.nodes[2]
                .notes
                .iter()
                .any(|(_, note)| matches!(note, Note::FollowerDropped { why: w, .. } if *w == why))
        );
        let limit_us = net.config.sync_us();
        let expected = if is_machine_crash { limit_us - 200 * MS..limit_us + 200 * MS } else { 0..5 * MS };
        assert!(expected.contains(&detection_us), "{detection_us} us\n{}", net.format_notes());
        assert!(net.nodes[2].serves(), "two of three are a quorum");
    }
}

#[test]
fn a_partitioned_leader_steps_down() {
    let mut net = Net::established(5);
    net.partition(&[4]);
    let partitioned_at = net.now;
    let value = net.propose(4);
    assert!(net.run_until(10 * S, |net| !net.nodes[4].serves()), "{}", net.format_notes());
    assert!(net.now - partitioned_at <= net.config.sync_us() + 2 * net.config.tick_us, "{}", net.format_notes());
    let lost = |note: &Note| matches!(note, Note::SteppedDown { epoch: 1, why: LookingReason::QuorumLost });
    assert!(net.nodes[4].first_note(partitioned_at, lost).is_some());
    assert!(net.run_until(10 * S, |net| net.leader() == Some(3)), "{}", net.format_notes());
    assert!(!net.values(4).contains(&value), "no other member has the proposal");
}

#[test]
fn a_resumed_leader_cannot_commit() {
    let mut net = Net::established(3);
    net.freeze(2);
    let stale = net.propose(2);
    assert!(net.run_until(10 * S, |net| net.leader() == Some(1)), "{}", net.format_notes());
    let value = net.propose(1);
    net.run(100 * MS);
    // The old leader handles its queued inputs as leader, then finds that its followers have left.
    net.thaw(2);
    assert!(net.nodes[2].serves());
    net.run(5 * S);
    assert!(net.nodes.iter().all(Node::serves) && net.leader() == Some(1), "{}", net.format_notes());
    for node in 0..3 {
        assert_eq!(net.values(node), [value], "{stale} was lost\n{}", net.format_notes());
    }
}

#[test]
fn a_follower_with_a_stalled_disk_is_dropped() {
    let mut net = Net::established(3);
    net.nodes[0].sync_us = (60 * S, 60 * S);
    let started_at = net.now;
    net.propose(2);
    net.run(3 * S);
    let slow = |note: &Note| matches!(note, Note::FollowerDropped { why: DropReason::Slow, .. });
    let dropped_us =
        net.nodes[2].first_note(started_at, slow).expect("the leader drops the stalled follower") - started_at;
    assert!(dropped_us <= net.config.sync_us() + 2 * net.config.tick_us, "{dropped_us} us");
    assert!(net.nodes[2].serves(), "{}", net.format_notes());
}

// ---- broadcast ----------------------------------------------------------------------------------------------

#[test]
fn a_proposal_is_committed_when_a_quorum_has_it_on_the_disk() {
    let mut net = Net::established(3);
    for node in [0, 1] {
        net.nodes[node].sync_us = (300 * MS, 300 * MS);
    }
    let value = net.propose(2);
    net.run(290 * MS);
    assert_eq!(net.nodes[0].zab.as_ref().map(Zab::last), Some(Zxid::new(1, 1)), "both have received it");
    assert!(net.values(2).is_empty(), "only the leader has it on the disk");
    net.run(30 * MS);
    assert!((0..3).all(|node| net.values(node) == [value]), "{}", net.format_notes());
}

#[test]
fn a_follower_forwards_to_its_leader() {
    let mut net = Net::established(3);
    let values: Vec<_> = (0..30).map(|i| net.propose(i % 3)).collect();
    net.run(S);
    let mut delivered = net.values(0);
    assert!(net.values(1) == delivered && net.values(2) == delivered);
    delivered.sort_unstable();
    assert_eq!(delivered, values, "every value is delivered once, in the same order");
}

#[test]
fn a_member_without_a_leader_refuses_proposals() {
    let mut net = Net::established(3);
    net.partition(&[0]);
    net.run(3 * S);
    let value = net.propose(0);
    assert_eq!(net.nodes[0].refused, [value]);
}

#[test]
fn sync_waits_for_outstanding_proposals() {
    let mut net = Net::established(3);
    net.nodes[1].sync_us = (100 * MS, 100 * MS);
    net.nodes[2].sync_us = (100 * MS, 100 * MS);
    net.nodes[0].sync_us = (100 * MS, 100 * MS);
    let value = net.propose(2);
    net.run(10 * MS);
    net.sync(0, 77);
    net.run(50 * MS);
    assert!(net.nodes[0].synced.is_empty() && net.values(0).is_empty());
    net.run_until(S, |net| !net.nodes[0].synced.is_empty());
    assert_eq!((net.nodes[0].synced.as_slice(), net.values(0)), (&[77][..], vec![value]));
    // With no outstanding proposals, it takes one round trip.
    let requested_at = net.now;
    net.sync(0, 78);
    net.run_until(S, |net| net.nodes[0].synced.len() == 2);
    assert!(net.now - requested_at < 10 * MS);
}

#[test]
fn touched_sessions_are_sent_with_the_ping_reply() {
    let mut net = Net::established(3);
    net.nodes[0].zab.as_mut().expect("the process is running").touched().extend([3, 5]);
    net.run(net.config.tick_us);
    assert!(net.nodes[2].touched.iter().eq(&[3, 5]), "within a tick");
    assert!(
        net.nodes[0].zab.as_mut().expect("the process is running").touched().is_empty(),
        "the sessions are reported once"
    );
}

#[test]
fn counter_overflow_starts_a_new_epoch() {
    let mut net = Net::new(Config { last_counter: 3, ..config(3) }, 1);
    net.start_all();
    assert!(net.run_until(10 * S, |net| net.nodes.iter().all(Node::serves)), "{}", net.format_notes());
    for _ in 0..3 {
        net.propose(2);
    }
    net.run(100 * MS);
    let refused = net.propose(2);
    assert_eq!(net.nodes[2].refused, [refused]);
    assert!(net.run_until(10 * S, |net| net.nodes.iter().all(Node::serves)), "{}", net.format_notes());
    let value = net.propose(2);
    net.run(100 * MS);
    assert_eq!(net.nodes[0].applied.last(), Some(&(Zxid::new(2, 1), value)), "{}", net.format_notes());
}

// ---- disks --------------------------------------------------------------------------------------------------

#[test]
fn a_member_halts_on_a_full_disk_and_rejoins_when_space_is_freed() {
    let mut net = Net::established(3);
    net.nodes[2].disk_full = true;
    for _ in 0..8 {
        net.propose(2);
    }
    net.run(20 * MS);
    assert_eq!(net.nodes[2].state(), Some(State::Halted), "{}", net.format_notes());
    assert!(net.run_until(10 * S, |net| net.leader() == Some(1)), "{}", net.format_notes());
    net.nodes[2].disk_full = false;
    assert!(net.run_until(20 * S, |net| net.nodes.iter().all(Node::serves)), "{}", net.format_notes());
    let value = net.propose(2);
    net.run(S);
    assert!((0..3).all(|node| net.values(node).last() == Some(&value)), "{}", net.format_notes());
}

#[test]
fn acknowledged_writes_survive_a_total_power_loss() {
    let mut net = Net::established(5);
    let first: Vec<_> = (0..50).map(|_| net.propose(4)).collect();
    net.run(S);
    net.propose(4);
    net.run(2 * MS);
    for node in 0..5 {
        net.crash_machine(node, 0);
    }
    net.run(S);
    net.start_all();
    assert!(net.run_until(20 * S, |net| net.nodes.iter().all(Node::serves)), "{}", net.format_notes());
    assert!((0..5).all(|node| net.values(node).starts_with(&first)), "{}", net.format_notes());
}
