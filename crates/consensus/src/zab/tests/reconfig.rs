//! Tests of reconfiguration while the ensemble runs.

use super::net::{MS, Net, S, config, id};
use crate::zab::{LeaderDiscovery, Members, Note, Refusal, State};

/// Three members led by member 2, and two spare servers.
fn three_and_two() -> Net {
    let mut net = Net::with_spares(config(3), 2, 1);
    net.start_all();
    assert!(net.run_until(10 * S, |net| net.nodes.iter().all(super::net::Node::serves)), "{}", net.format_notes());
    net
}

fn members(net: &Net, node: usize) -> Members {
    net.voters(node).now.members
}

fn member_set(machines: &[usize]) -> Members {
    Members::of(machines.iter().copied().map(id))
}

fn refused(net: &Net, why: Refusal) -> bool {
    net.nodes.iter().any(|node| node.first_note(0, |note| *note == Note::ReconfigRefused { why }).is_some())
}

#[test]
fn a_spare_server_follows_without_voting() {
    let mut net = three_and_two();
    let value = net.propose(4);
    net.run(S);
    assert!((0..5).all(|node| net.values(node) == [value]), "the spare forwards proposals and receives all commits");
    let leader = net.leader().expect("there is a leader");
    assert!(leader < 3, "a spare cannot be elected");
    // Two of three members are down, and the spares don't count towards the quorum.
    (0..3).filter(|node| *node != leader).for_each(|node| net.crash_process(node));
    net.run(5 * S);
    assert_eq!(net.leader(), None);
}

#[test]
fn a_new_member_counts_when_the_change_is_committed() {
    let mut net = three_and_two();
    net.change(|members| members.insert(id(3)));
    net.run(S);
    net.change(|members| members.insert(id(4)));
    net.run(S);
    assert!((0..5).all(|node| members(&net, node) == member_set(&[0, 1, 2, 3, 4])), "{}", net.format_notes());
    // Five members survive two losses.
    (0..2).for_each(|node| net.crash_machine(node, 0));
    net.run(20 * S);
    let leader = net.leader().unwrap_or_else(|| panic!("{}", net.format_notes()));
    let value = net.propose(leader);
    net.run(S);
    assert!((2..5).all(|node| net.values(node).last() == Some(&value)));
}

#[test]
fn a_removed_leader_designates_its_successor_without_an_election() {
    let mut net = three_and_two();
    let (leader, before) = (net.leader().expect("there is a leader"), net.now);
    net.change(|members| members.remove(id(leader)));
    assert!(net.run_until(S, |net| net.leader().is_some_and(|current| current != leader)), "{}", net.format_notes());
    let successor = net.leader().expect("checked above");
    let designated = |note: &Note| matches!(note, Note::Elected { how: LeaderDiscovery::Designated, .. });
    assert!(net.nodes[successor].first_note(before, designated).is_some());
    let voted = |note: &Note| matches!(note, Note::Voted { .. });
    assert!(net.nodes[..3].iter().all(|node| node.first_note(before, voted).is_none()), "{}", net.format_notes());
    net.run(S);
    assert!(
        matches!(net.nodes[leader].state(), Some(State::Following { .. })),
        "the old leader follows without voting"
    );
    assert_eq!(members(&net, leader).len(), 2);
}

#[test]
fn a_reconfiguration_waits_for_the_previous_one() {
    let mut net = three_and_two();
    let leader = net.leader().expect("there is a leader");
    net.change(|members| members.insert(id(3)));
    net.change(|members| members.insert(id(4)));
    net.run(S);
    assert!(refused(&net, Refusal::ReconfigInProgress));
    assert_eq!(members(&net, leader), member_set(&[0, 1, 2, 3]));
}

#[test]
fn a_reconfiguration_needs_a_connected_quorum_of_the_new_members() {
    let mut net = three_and_two();
    (3..5).for_each(|node| net.crash_process(node));
    net.run(100 * MS);
    net.change(|members| *members = member_set(&[2, 3, 4]));
    assert!(refused(&net, Refusal::NewConfigNoQuorum), "one of three is not enough");
    net.change(|members| *members = member_set(&[2]));
    assert!(refused(&net, Refusal::BadMembers), "a single member has no successor");
    net.change(|members| *members = member_set(&[0, 1, 2, 3, 4]));
    net.run(S);
    assert_eq!(members(&net, 0).len(), 5, "three of five are synchronised");
}

#[test]
fn a_returning_member_learns_the_new_configuration_in_the_election() {
    let mut net = three_and_two();
    let leader = net.leader().expect("there is a leader");
    let absent = (leader + 1) % 3;
    net.crash_process(absent);
    for new in [3, 4] {
        net.change(|members| members.insert(id(new)));
        net.run(S);
    }
    // Only one member of its old configuration is left, and that one is not the leader.
    net.change(|members| members.remove(id(leader)));
    net.run(2 * S);
    net.crash_process(leader);
    let before = net.now;
    net.start(absent);
    assert!(net.run_until(5 * S, |net| net.nodes[absent].serves()), "{}", net.format_notes());
    let learned = |note: &Note| matches!(note, Note::Looking { why: crate::zab::LookingReason::NewMembers, .. });
    assert!(net.nodes[absent].first_note(before, learned).is_some(), "{}", net.format_notes());
    assert_eq!(members(&net, absent).len(), 4);
    net.run(S);
    assert_eq!(net.nodes[absent].disk.in_force, net.voters(absent).now.version, "the configuration is on disk");
}

/// Member 2 crashes with a reconfiguration on its disk that members 0 and 1 haven't received.
#[test]
fn an_uncommitted_reconfiguration_is_either_dropped_or_completed() {
    for survivor_has_it in [false, true] {
        let mut net = three_and_two();
        let leader = net.leader().expect("there is a leader");
        let others: Vec<usize> = (0..3).filter(|node| *node != leader).collect();
        if !survivor_has_it {
            (0..5).filter(|node| *node != leader).for_each(|node| net.cut(leader, node));
        }
        net.change(|members| members.insert(id(3)));
        net.run(3 * MS);
        net.crash_machine(leader, usize::MAX);
        net.heal();
        assert!(net.run_until(20 * S, |net| net.leader().is_some()), "{}", net.format_notes());
        net.run(S);
        let seen: Vec<Members> = others.iter().map(|node| members(&net, *node)).collect();
        assert_eq!(seen[0], seen[1]);
        assert_eq!(seen[0].contains(id(3)), survivor_has_it, "{}", net.format_notes());
    }
}
