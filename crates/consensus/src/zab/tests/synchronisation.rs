//! Protocol tests for synchronising followers that lag behind or have extra transactions.

use super::net::{MS, Net, Node, S};
use crate::zab::{Note, SyncMode, Zxid};

/// Returns the mode and starting zxid of each synchronisation of `follower` since `since`.
fn mode(net: &Net, follower: usize, since: u64) -> Vec<(SyncMode, Zxid)> {
    let for_follower = |(at, note): &(u64, Note)| match *note {
        Note::Synchronising { follower: to, mode, from } if *at >= since && to.index() == follower => {
            Some((mode, from))
        }
        _ => None,
    };
    net.nodes.iter().flat_map(|node| node.notes.iter().filter_map(for_follower)).collect()
}

fn propose(net: &mut Net, node: usize, values: u32) {
    for _ in 0..values {
        net.propose(node);
    }
    net.run(100 * MS);
}

fn all_serve(net: &mut Net) -> u64 {
    assert!(net.run_until(20 * S, |net| net.nodes.iter().all(Node::serves)), "{}", net.format_notes());
    let since = net.now;
    net.run(100 * MS);
    since
}

fn all_agree(net: &Net) {
    for node in &net.nodes {
        assert_eq!(node.applied, net.checker.history, "{}", net.format_notes());
    }
}

#[test]
fn a_follower_that_is_slightly_behind_gets_a_diff() {
    let mut net = Net::established(3);
    propose(&mut net, 2, 5);
    net.crash_process(0);
    propose(&mut net, 2, 7);
    let since = net.now;
    net.start(0);
    all_serve(&mut net);
    assert_eq!(mode(&net, 0, since), [(SyncMode::Diff, Zxid::new(1, 5))], "{}", net.format_notes());
    all_agree(&net);
}

#[test]
fn a_follower_behind_the_retained_log_gets_a_snapshot() {
    let mut net = Net::established(3);
    net.crash_process(0);
    // Of 300 transactions, the newest 40 and those after the last snapshot are retained, in whole chunks.
    propose(&mut net, 2, 300);
    let log = net.nodes[2].zab.as_ref().expect("the process is running").storage().history();
    assert!((40..120).contains(&log.len()) && log.floor() > Zxid::ZERO, "{} kept", log.len());
    let since = net.now;
    net.start(0);
    all_serve(&mut net);
    assert_eq!(mode(&net, 0, since), [(SyncMode::Snap, Zxid::ZERO)], "{}", net.format_notes());
    all_agree(&net);
    // The data survives a restart of all members.
    (0..3).for_each(|node| net.crash_process(node));
    net.start_all();
    all_serve(&mut net);
    all_agree(&net);
}

/// Crashes the leader, member 2, with a proposal on its disk that no other member has received.
fn with_unreplicated_proposal() -> Net {
    let mut net = Net::established(3);
    propose(&mut net, 2, 3);
    net.partition(&[2]);
    propose(&mut net, 2, 1);
    assert_eq!(net.nodes[2].disk.log.last(), Zxid::new(1, 4));
    net.crash_machine(2, 0);
    net.heal();
    assert!(net.run_until(10 * S, |net| net.leader() == Some(1)), "{}", net.format_notes());
    net
}

#[test]
fn a_crashed_leaders_unreplicated_proposal_is_truncated() {
    let mut net = with_unreplicated_proposal();
    let since = net.now;
    net.start(2);
    all_serve(&mut net);
    assert_eq!(mode(&net, 2, since), [(SyncMode::Trunc, Zxid::new(1, 4))], "{}", net.format_notes());
    let truncated = |note: &Note| *note == Note::Truncated { to: Zxid::new(1, 3), dropped: 1 };
    assert!(net.nodes[2].first_note(since, truncated).is_some());
    assert_eq!(net.nodes[2].disk.log.last(), Zxid::new(1, 3));
    all_agree(&net);
}

#[test]
fn outstanding_proposals_are_sent_after_trunc() {
    let mut net = with_unreplicated_proposal();
    net.nodes[0].sync_us = (400 * MS, 400 * MS);
    let value = net.propose(1);
    net.run(10 * MS);
    let since = net.now;
    net.start(2);
    assert!(net.run_until(300 * MS, |net| net.values(2).contains(&value)), "{}", net.format_notes());
    assert_eq!(mode(&net, 2, since), [(SyncMode::Trunc, Zxid::new(1, 4))]);
    assert!(!net.values(0).contains(&value) || net.now - since < 400 * MS, "its acknowledgement made the quorum");
    net.run(S);
    all_agree(&net);
}

#[test]
fn a_history_is_not_truncated_across_epochs() {
    let mut net = with_unreplicated_proposal();
    propose(&mut net, 1, 2);
    let since = net.now;
    net.start(2);
    all_serve(&mut net);
    // The others don't have 1.4: in their history, 2.1 follows 1.3.
    assert_eq!(mode(&net, 2, since), [(SyncMode::Snap, Zxid::new(1, 4))], "{}", net.format_notes());
    all_agree(&net);
}

#[test]
fn a_crashed_leaders_proposal_is_kept_if_its_successor_has_it() {
    let mut net = Net::established(3);
    propose(&mut net, 2, 3);
    // Only member 0 receives the proposal, and its acknowledgement is lost.
    net.cut(2, 1);
    net.cut(0, 2);
    let value = net.propose(2);
    net.run(50 * MS);
    assert!((0..3).all(|node| !net.values(node).contains(&value)), "the proposal is not committed");
    net.crash_machine(2, 0);
    net.heal();
    assert!(net.run_until(10 * S, |net| net.leader().is_some()), "{}", net.format_notes());
    assert_eq!(net.leader(), Some(0), "the longer history wins over the higher member");
    net.run(100 * MS);
    assert!(net.values(0).contains(&value) && net.values(1).contains(&value), "{}", net.format_notes());
    net.start(2);
    all_serve(&mut net);
    all_agree(&net);
}

#[test]
fn a_follower_synchronised_under_load_misses_nothing() {
    let mut net = Net::established(3);
    propose(&mut net, 2, 5);
    net.crash_process(0);
    net.run(100 * MS);
    // Messages to member 0 take 20 ms, and there is a new proposal every 2 ms.
    net.latency_us = (20 * MS, 20 * MS);
    let since = net.now;
    net.start(0);
    for _ in 0..200 {
        net.propose(2);
        net.run(2 * MS);
    }
    net.run(S);
    assert_eq!(mode(&net, 0, since).len(), 1, "the first attempt is enough\n{}", net.format_notes());
    assert_eq!(net.checker.history.len(), 205);
    all_agree(&net);
}

#[test]
fn a_leader_that_dies_before_it_is_established_leaves_its_epoch_unused() {
    let mut net = Net::established(3);
    net.crash_process(2);
    let proposed = |note: &Note| matches!(note, Note::EpochAccepted { epoch: 2 });
    assert!(net.run_until(S, |net| net.nodes[0].first_note(0, proposed).is_some()), "{}", net.format_notes());
    net.crash_machine(1, 9);
    assert!(!net.nodes[1].serves() && net.nodes[0].disk.accepted_epoch == 2 && net.nodes[0].disk.current_epoch == 1);
    net.start(2);
    assert!(net.run_until(20 * S, |net| net.leader().is_some()), "{}", net.format_notes());
    let leader = net.leader().expect("checked above");
    assert_eq!(net.nodes[leader].disk.current_epoch, 3, "{}", net.format_notes());
    net.start(1);
    all_serve(&mut net);
    all_agree(&net);
}
