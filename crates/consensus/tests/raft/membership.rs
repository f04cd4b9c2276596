//! Membership changes (§4).

use ha_lab_consensus::raft::{
    Busy, Change, Durable, Effect, Input, Members, Message, Note, Outbox, Pos, Raft, Role, RoleChangeReason, Timer,
};

use super::net::{Lost, Value, m};
use super::{assert_safe, election_time_us, guarded, plain, with_leader};

fn refused(why: Busy) -> impl Fn(&Note) -> bool {
    move |note| *note == Note::Refused { why }
}

/// §4.1: a change takes effect as soon as it is in the log, and the next one waits until it is committed.
#[test]
fn members_change_one_by_one() {
    let mut net = with_leader(guarded(), 5, 3);
    net.change(0, Change::AddLearner(m(3)));
    assert!(net.server(0).configuration().1.is_learner(m(3)), "the change takes effect at once");
    net.change(0, Change::AddLearner(m(4)));
    assert!(net.noted(0, refused(Busy::ChangePending)));
    net.settle();
    net.change(0, Change::AddLearner(m(4)));
    net.settle();
    net.heartbeat();
    let (_, members) = net.server(3).configuration();
    assert!(members.is_learner(m(3)) && members.is_learner(m(4)) && members.quorum() == 2);
    assert_safe(&net);
}

/// §4.2.1: a new voter gets the log before it counts. Otherwise the ensemble could be unavailable while it catches up.
#[test]
fn a_new_voter_catches_up_before_it_votes() {
    let mut net = with_leader(guarded(), 4, 3);
    (0..50).for_each(|_| _ = net.propose(0));
    net.settle();
    net.isolate(3);
    net.change(0, Change::AddVoter(m(3)));
    net.settle();
    assert!(!net.server(0).configuration().1.contains(m(3)), "the new server is not a member yet");
    let value = net.propose(0);
    net.settle();
    assert_eq!(net.values(0).last(), Some(&value), "two of three still decide");
    net.heal();
    net.heartbeat();
    net.heartbeat();
    net.heartbeat();
    assert!(net.server(3).configuration().1.is_voter(m(3)));
    assert_eq!(net.values(3), net.values(0));
    assert_safe(&net);
}

#[test]
fn adding_an_unreachable_voter_is_aborted() {
    let mut net = with_leader(guarded(), 4, 3);
    net.crash(3, Lost::Nothing);
    net.change(0, Change::AddVoter(m(3)));
    net.run(3_000_000);
    assert!(net.noted(0, |note| *note == Note::CatchUpFailed { server: m(3) }));
    assert!(net.server(0).as_leader().expect("server 0 is the leader").progress.get(m(3)).is_none());
    net.change(0, Change::Remove(m(2)));
    net.settle();
    assert!(!net.server(0).configuration().1.contains(m(2)), "other changes are possible again");
    assert_safe(&net);
}

/// §4.2.1: a round that takes longer than an election timeout is followed by another, for the entries added meanwhile.
#[test]
fn a_new_voter_that_is_slow_gets_another_round() {
    let mut net = with_leader(guarded(), 4, 3);
    (0..10).for_each(|_| _ = net.propose(0));
    net.settle();
    net.stall_disk(3, true);
    net.change(0, Change::AddVoter(m(3)));
    net.settle();
    net.fire(0, Timer::CatchUp);
    net.propose(0);
    net.stall_disk(3, false);
    net.settle();
    net.heartbeat();
    net.heartbeat();
    let round = |wanted| move |note: &Note| matches!(note, Note::CatchingUp { round, .. } if *round == wanted);
    assert!(net.noted(0, round(2)) && !net.noted(0, round(3)));
    assert!(net.server(3).configuration().1.is_voter(m(3)));
    assert_safe(&net);
}

/// Ongaro's correction of 2015: until a leader has committed an entry of its own term, a change that it hasn't seen may
/// be pending.
#[test]
fn a_new_leader_changes_nothing_before_its_first_entry_is_committed() {
    let mut net = with_leader(plain(), 4, 3);
    net.drop_filter = Some(|from, _, message| from == 1 && matches!(message, Message::Append { .. }));
    net.crash(0, Lost::Nothing);
    net.campaign(1);
    net.settle();
    assert!(net.server(1).is_leader());
    net.change(1, Change::AddLearner(m(3)));
    assert!(net.noted(1, refused(Busy::NothingCommitted)));
    net.drop_filter = None;
    net.heartbeat();
    net.change(1, Change::AddLearner(m(3)));
    net.settle();
    assert!(net.server(1).configuration().1.is_learner(m(3)));
    assert_safe(&net);
}

/// §4.2.2: a leader that removes itself keeps leading until the change is committed, but doesn't count itself.
#[test]
fn a_leader_that_removes_itself_steps_down_when_that_is_committed() {
    let mut net = with_leader(plain(), 3, 3);
    net.partition(0b011);
    net.stall_disk(1, true);
    net.change(0, Change::Remove(m(0)));
    net.settle();
    assert!(net.server(0).is_leader(), "the leader continues until the change commits");
    net.stall_disk(1, false);
    net.settle();
    assert!(net.server(0).is_leader(), "one of two, itself not counted, is not a majority");
    net.heal();
    net.heartbeat();
    net.heartbeat();
    assert!(net.noted(0, |note| matches!(note, Note::SteppedDown { why: RoleChangeReason::Removed, .. })));
    net.campaign(1);
    net.settle();
    assert_eq!(net.leader(), Some(1));
    net.campaign(0);
    net.settle();
    assert_eq!(net.leader(), Some(1), "a server that knows of its removal doesn't campaign");
    assert_safe(&net);
}

/// §4.1: an uncommitted change can be truncated, which restores the previous configuration.
#[test]
fn a_change_that_was_not_committed_is_undone() {
    let mut net = with_leader(plain(), 4, 3);
    net.isolate(0);
    net.change(0, Change::AddLearner(m(3)));
    net.settle();
    net.campaign(1);
    net.settle();
    net.heal();
    net.heartbeat();
    net.heartbeat();
    assert_eq!(net.server(0).configuration().1, Members::of((0..3).map(m)));
    assert!(net.noted(0, |note| matches!(note, Note::MembersUndone { .. })));
    assert_safe(&net);
}

/// §4.2.3: a server that hasn't learned of its removal keeps campaigning. Servers that hear the leader ignore it.
#[test]
fn a_removed_server_does_not_disturb_the_others() {
    for config in [plain(), guarded()] {
        let mut net = with_leader(config, 4, 4);
        net.isolate(3);
        net.change(0, Change::Remove(m(3)));
        net.settle();
        net.heal();
        net.run(10 * election_time_us(&config));
        let disturbed = net.noted(0, |note| matches!(note, Note::SteppedDown { .. }));
        assert_eq!(disturbed, !config.check_quorum);
        assert_safe(&net);
    }
}

#[test]
fn a_learner_neither_votes_nor_campaigns_nor_counts() {
    let mut net = with_leader(guarded(), 4, 3);
    net.change(0, Change::AddLearner(m(3)));
    net.settle();
    net.partition(0b1001);
    let value = net.propose(0);
    net.settle();
    assert_eq!(net.server(3).log().last(), net.server(0).log().last());
    assert!(!net.values(0).contains(&value), "leader and learner are not a majority of three");
    net.fire(3, Timer::Election);
    assert_eq!(*net.server(3).role(), Role::Follower, "a learner doesn't campaign");
    assert_safe(&net);
}

/// A learner is promoted through the same catch-up rounds as a new server.
#[test]
fn a_learner_is_promoted() {
    let mut net = with_leader(guarded(), 2, 1);
    net.change(0, Change::AddLearner(m(1)));
    net.settle();
    net.step(0, Input::Change(Change::AddVoter(m(1))));
    net.settle();
    let (_, members) = net.server(1).configuration();
    assert!(members.is_voter(m(1)) && members.quorum() == 2);
    assert_safe(&net);
}

/// A server that is added again with an empty disk has lost its log, and its configuration is outdated until it has
/// caught up. Until then it doesn't campaign, or vote for a candidate with less than it once had.
#[test]
fn a_wiped_server_votes_only_for_logs_as_long_as_its_old_one() {
    let mut disk = Durable::<Value>::new(Members::of([0, 1, 2].map(m)));
    disk.floor = Pos { term: 1, index: 5 };
    let outcome = |input| {
        let mut server = Raft::new(plain(), m(0), &disk);
        let mut out = Outbox::default();
        server.step(Input::Start, &mut out);
        server.step(input, &mut out);
        let granted = |effect: &Effect<Value>| matches!(effect, Effect::Note(Note::VoteGranted { .. }));
        (server.term(), out.effects().any(granted))
    };
    assert_eq!(outcome(Input::Timer(Timer::Election)), (0, false), "the server doesn't campaign");
    let vote_request = |index| {
        let body = Message::RequestVote { term: 2, last: Pos { term: 1, index }, pre: false, transfer: false };
        Input::Message { from: m(1), body }
    };
    assert_eq!((outcome(vote_request(4)), outcome(vote_request(5))), ((2, false), (2, true)));
}
