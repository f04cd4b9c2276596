//! Tests of reconfiguration while the ensemble runs.

use super::net::{MS, Net, S, config, id};
use crate::zab::{LeaderDiscovery, Members, Note, Refusal, State};

/// Three members under member 2, and two servers that stand by.
fn three_and_two() -> Net {
    let mut net = Net::with_spares(config(3), 2, 1);
    net.start_all();
    assert!(net.run_until(10 * S, |net| net.nodes.iter().all(super::net::Node::serves)), "{}", net.tell());
    net
}

fn members(net: &Net, node: usize) -> Members {
    net.voters(node).now.members
}

fn of(machines: &[usize]) -> Members {
    Members::of(machines.iter().copied().map(id))
}

fn refused(net: &Net, why: Refusal) -> bool {
    net.nodes.iter().any(|node| node.said(0, |note| *note == Note::ReconfigRefused { why }).is_some())
}

#[test]
fn a_server_that_stands_by_follows_without_a_vote() {
    let mut net = three_and_two();
    let value = net.propose(4);
    net.run(S);
    assert!((0..5).all(|node| net.values(node) == [value]), "it forwards, and is sent everything");
    let leader = net.leader().expect("somebody leads");
    assert!(leader < 3, "but cannot be elected");
    // Two of three are gone: the two that stand by cannot make up for them.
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
    assert!((0..5).all(|node| members(&net, node) == of(&[0, 1, 2, 3, 4])), "{}", net.tell());
    // Five members survive two losses.
    (0..2).for_each(|node| net.crash_machine(node, 0));
    net.run(20 * S);
    let leader = net.leader().unwrap_or_else(|| panic!("{}", net.tell()));
    let value = net.propose(leader);
    net.run(S);
    assert!((2..5).all(|node| net.values(node).last() == Some(&value)));
}

#[test]
fn a_removed_leader_names_its_successor_and_nobody_has_to_vote() {
    let mut net = three_and_two();
    let (leader, before) = (net.leader().expect("somebody leads"), net.now);
    net.change(|members| members.remove(id(leader)));
    assert!(net.run_until(S, |net| net.leader().is_some_and(|now| now != leader)), "{}", net.tell());
    let successor = net.leader().expect("just seen");
    let designated = |note: &Note| matches!(note, Note::Elected { how: LeaderDiscovery::Designated, .. });
    assert!(net.nodes[successor].said(before, designated).is_some());
    let voted = |note: &Note| matches!(note, Note::Voted { .. });
    assert!(net.nodes[..3].iter().all(|node| node.said(before, voted).is_none()), "{}", net.tell());
    net.run(S);
    assert!(matches!(net.nodes[leader].state(), Some(State::Following { .. })), "it follows on, without a vote");
    assert_eq!(members(&net, leader).len(), 2);
}

#[test]
fn a_change_waits_for_the_one_before() {
    let mut net = three_and_two();
    let leader = net.leader().expect("somebody leads");
    net.change(|members| members.insert(id(3)));
    net.change(|members| members.insert(id(4)));
    net.run(S);
    assert!(refused(&net, Refusal::ReconfigInProgress));
    assert_eq!(members(&net, leader), of(&[0, 1, 2, 3]));
}

#[test]
fn members_that_nobody_has_heard_of_are_not_taken_in() {
    let mut net = three_and_two();
    (3..5).for_each(|node| net.crash_process(node));
    net.run(100 * MS);
    net.change(|members| *members = of(&[2, 3, 4]));
    assert!(refused(&net, Refusal::NewConfigNoQuorum), "one of three is not enough");
    net.change(|members| *members = of(&[2]));
    assert!(refused(&net, Refusal::BadMembers), "nobody could take over from it");
    net.change(|members| *members = of(&[0, 1, 2, 3, 4]));
    net.run(S);
    assert_eq!(members(&net, 0).len(), 5, "three of five are in step");
}

#[test]
fn who_was_away_hears_of_the_new_members_in_the_election() {
    let mut net = three_and_two();
    let leader = net.leader().expect("somebody leads");
    let away = (leader + 1) % 3;
    net.crash_process(away);
    for new in [3, 4] {
        net.change(|members| members.insert(id(new)));
        net.run(S);
    }
    // Of the members that it knows, only one is left, and that one does not lead.
    net.change(|members| members.remove(id(leader)));
    net.run(2 * S);
    net.crash_process(leader);
    let before = net.now;
    net.start(away);
    assert!(net.run_until(5 * S, |net| net.nodes[away].serves()), "{}", net.tell());
    let learnt = |note: &Note| matches!(note, Note::Looking { why: crate::zab::LookingReason::NewMembers, .. });
    assert!(net.nodes[away].said(before, learnt).is_some(), "{}", net.tell());
    assert_eq!(members(&net, away).len(), 4);
    net.run(S);
    assert_eq!(net.nodes[away].disk.in_force, net.voters(away).now.version, "and it will know after a restart");
}

/// Members 0 and 1 know nothing of the change that 2 had on its disk when it died.
#[test]
fn a_change_that_was_not_committed_is_forgotten_or_completed_but_never_half() {
    for survivor_has_it in [false, true] {
        let mut net = three_and_two();
        let leader = net.leader().expect("somebody leads");
        let others: Vec<usize> = (0..3).filter(|node| *node != leader).collect();
        if !survivor_has_it {
            (0..5).filter(|node| *node != leader).for_each(|node| net.cut(leader, node));
        }
        net.change(|members| members.insert(id(3)));
        net.run(3 * MS);
        net.crash_machine(leader, usize::MAX);
        net.heal();
        assert!(net.run_until(20 * S, |net| net.leader().is_some()), "{}", net.tell());
        net.run(S);
        let seen: Vec<Members> = others.iter().map(|node| members(&net, *node)).collect();
        assert_eq!(seen[0], seen[1]);
        assert_eq!(seen[0].contains(id(3)), survivor_has_it, "{}", net.tell());
    }
}
