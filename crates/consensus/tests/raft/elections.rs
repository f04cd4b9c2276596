//! Leader election: at most one leader per term, and no unnecessary elections.

use ha_lab_consensus::raft::{Input, Message, Note, Pos, Refusal, Role, RoleChangeReason, Timer};

use super::net::{Lost, Net, m};
use super::{assert_safe, election_time_us, guarded, plain, with_leader};

/// §3.4: timeouts are random, so one server usually campaigns before the others.
#[test]
fn an_ensemble_elects_a_leader_by_itself_and_another_when_it_dies() {
    let config = guarded();
    let mut net = Net::new(7, config, 5, 5);
    net.run(election_time_us(&config));
    let first = net.leader().expect("a leader");
    let value = net.propose(first);
    net.run(50_000);
    net.crash(first, Lost::AllBut(0));
    net.run(2 * election_time_us(&config));
    let second = net.leader().expect("a new leader");
    assert_ne!(first, second);
    assert_eq!(net.values(second), [value], "the new leader has the committed value");
    assert_safe(&net);
}

/// §3.4: with equal timeouts, votes could split forever, which is why timeouts are random.
#[test]
fn a_split_vote_elects_no_leader() {
    let mut net = Net::new(1, plain(), 4, 4);
    net.campaign(0);
    net.campaign(1);
    net.partition(0b0101);
    net.settle();
    assert_eq!(net.leader(), None);
    assert_eq!((net.server(2).vote(), net.server(3).vote()), (Some(m(0)), Some(m(1))));
    net.heal();
    net.campaign(0);
    net.settle();
    assert_eq!(net.leader(), Some(0), "in the next term");
    assert_safe(&net);
}

/// §3.6.1: a server that lacks a possibly committed entry is not elected.
#[test]
fn a_server_with_an_older_log_gets_no_vote() {
    let mut net = with_leader(plain(), 3, 3);
    net.isolate(2);
    net.propose(0);
    net.settle();
    net.heal();
    net.campaign(2);
    net.settle();
    assert!(!net.server(2).is_leader());
    let refused = |note: &Note| matches!(note, Note::VoteRefused { why: Refusal::BehindMe, .. });
    assert!(net.noted(1, refused) && net.noted(0, refused));
    assert!(
        net.noted(0, |note| matches!(note, Note::SteppedDown { why: RoleChangeReason::NewerTerm, .. })),
        "the candidate's newer term still deposes the leader"
    );
    net.campaign(1);
    net.settle();
    assert_eq!(net.leader(), Some(1));
    assert_safe(&net);
}

/// §3.4: one vote per term, even across a crash.
#[test]
fn a_server_that_crashes_after_its_vote_does_not_vote_again() {
    let mut net = Net::new(1, plain(), 5, 5);
    net.partition(0b00101);
    net.campaign(0);
    net.settle();
    assert_eq!(net.server(2).vote(), Some(m(0)));
    net.crash(2, Lost::AllBut(0));
    net.start(2);
    net.heal();
    let last = Pos::default();
    net.step(
        2,
        Input::Message { from: m(1), body: Message::RequestVote { term: 1, last, pre: false, transfer: false } },
    );
    assert!(net.noted(2, |note| matches!(note, Note::VoteRefused { why: Refusal::AlreadyVoted, .. })));
    assert_safe(&net);
}

/// §9.6: without pre-vote, an isolated server returns with a high term and deposes a healthy leader. With pre-vote, its
/// term doesn't change.
#[test]
fn with_pre_vote_an_isolated_server_does_not_depose_the_leader() {
    for config in [plain(), guarded()] {
        let mut net = with_leader(config, 3, 3);
        net.isolate(2);
        net.run(10 * election_time_us(&config));
        let value = net.propose(0);
        net.settle();
        net.heal();
        net.run(5 * election_time_us(&config));
        let deposed = net.noted(0, |note| matches!(note, Note::SteppedDown { .. }));
        assert_eq!(deposed, !config.pre_vote, "{config:?}");
        assert_eq!(net.server(0).term() > 1, !config.pre_vote);
        assert_eq!(net.values(2), [value], "the isolated server catches up in both cases");
        assert_safe(&net);
    }
}

/// §9.6 and §4.2.3: servers that hear from the leader reject even a candidate with an up-to-date log. They grant the
/// same request once the leader is silent.
#[test]
fn a_server_that_hears_the_leader_rejects_other_candidates() {
    let mut net = with_leader(guarded(), 3, 3);
    net.campaign(2);
    net.settle();
    assert!(net.server(0).is_leader());
    assert!(net.noted(1, |note| matches!(note, Note::VoteRefused { why: Refusal::HearsLeader, pre: true, .. })));
    assert_eq!(*net.server(2).role(), Role::Follower, "a majority has refused");
    net.crash(0, Lost::Nothing);
    net.fire(1, Timer::Lease);
    net.campaign(2);
    net.settle();
    assert_eq!(net.leader(), Some(2));
    assert_safe(&net);
}

/// §6.2: a leader on the minority side of a partition steps down by itself.
#[test]
fn a_leader_without_a_majority_steps_down() {
    for config in [plain(), guarded()] {
        let mut net = with_leader(config, 5, 5);
        net.partition(0b00011);
        net.run(2 * election_time_us(&config));
        assert_eq!(net.server(0).is_leader(), !config.check_quorum);
        let noticed = |note: &Note| matches!(note, Note::SteppedDown { why: RoleChangeReason::NoQuorum, .. });
        assert_eq!(net.noted(0, noticed), config.check_quorum);
        assert!(net.leader().is_some_and(|leader| leader >= 2), "the majority has a leader of its own");
        assert_safe(&net);
    }
}

/// The leader lease needs check-quorum: otherwise a leader that can send but not receive would block elections forever.
#[test]
fn a_leader_that_cannot_receive_does_not_block_elections() {
    let config = guarded();
    let mut net = with_leader(config, 3, 3);
    net.cut(1, 0);
    net.cut(2, 0);
    net.run(4 * election_time_us(&config));
    assert!(!net.server(0).is_leader());
    assert!(net.leader().is_some());
    assert_safe(&net);
}

/// §3.3: an old leader learns of the newer term from the first reply.
#[test]
fn an_old_leader_steps_down_when_it_sees_a_newer_term() {
    let mut net = with_leader(plain(), 3, 3);
    net.isolate(0);
    net.campaign(1);
    net.settle();
    assert!(net.server(0).is_leader() && net.server(1).is_leader(), "two servers act as leader, in different terms");
    net.propose(0);
    net.settle();
    assert_eq!(net.server(0).commit(), 1, "the old leader cannot commit");
    net.heal();
    net.fire(0, Timer::Heartbeat);
    net.settle();
    assert!(!net.server(0).is_leader());
    net.heartbeat();
    assert_eq!(net.server(0).leader(), Some(m(1)));
    assert_eq!(net.server(0).log(), net.server(1).log());
    assert_safe(&net);
}
