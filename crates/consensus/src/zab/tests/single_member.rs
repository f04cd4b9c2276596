//! Tests of one member against scripted peers: what it sends, and above all what it must not send yet.

use std::rc::Rc;

use ha_lab_sim::{CloseReason, Ticket};

use super::net::{Lab, MS, S, config, id};
use crate::zab::{
    Config, Configuration, Durable, Effect, Input, LeaderPhase, Message, Notification, Outbox, PeerState,
    ProcessingDelays, Record, Refusal, Snapshot, State, Timer, Vote, Write, Zab, Zxid,
};

type Effects = Vec<Effect<Lab>>;

/// The member under test, and the next ticket of its disk.
struct Harness {
    zab: Zab<Lab>,
    next_ticket: Ticket,
    /// Tickets that are not synced, oldest first.
    unsynced: Vec<Ticket>,
}

impl Harness {
    /// Member `me` of `members`, started from `disk`.
    fn start(members: usize, me: usize, disk: &Durable<Lab>) -> (Self, Effects) {
        Self::with_config(config(members), me, disk)
    }

    fn with_config(config: Config, me: usize, disk: &Durable<Lab>) -> (Self, Effects) {
        let zab = Zab::new(config, id(me), disk);
        let mut member = Self { zab, next_ticket: Ticket::FIRST, unsynced: Vec::new() };
        let effects = member.step(Input::Start);
        (member, effects)
    }

    fn step(&mut self, input: Input<Lab>) -> Effects {
        let mut out = Outbox::new(self.next_ticket);
        self.zab.step(input, &mut out);
        let (effects, next) = out.into_parts();
        self.next_ticket = next;
        self.unsynced.extend(effects.iter().filter_map(|effect| match effect {
            Effect::Persist(ticket, _) => Some(*ticket),
            _ => None,
        }));
        effects
    }

    fn receive(&mut self, from: usize, body: Message<Lab>) -> Effects {
        self.step(Input::Message { from: id(from), body })
    }

    /// Syncs all pending writes.
    fn sync(&mut self) -> Effects {
        let last = self.unsynced.drain(..).next_back().expect("nothing was written");
        self.step(Input::Synced(last))
    }

    /// Member 0 of three, following member 2.
    fn following(disk: &Durable<Lab>) -> Self {
        let (mut member, _) = Self::start(3, 0, disk);
        for (peer, state) in [(1, PeerState::Following), (2, PeerState::Leading)] {
            member.receive(peer, notification(vote(2, disk.log.last(), disk.current_epoch, 1), state));
        }
        assert_eq!(member.zab.leader(), Some(id(2)));
        member
    }

    /// The highest member, elected but without followers yet.
    fn leading(members: usize, disk: &Durable<Lab>) -> Self {
        let me = members - 1;
        let (mut member, _) = Self::start(members, me, disk);
        for peer in 0..me {
            member.receive(peer, notification(vote(me, disk.log.last(), disk.current_epoch, 1), PeerState::Looking));
        }
        member.step(Input::Timer(Timer::Finalize));
        assert_eq!(member.zab.state(), State::Leading { phase: LeaderPhase::Gathering });
        member
    }
}

fn vote(leader: usize, zxid: Zxid, peer_epoch: u32, round: u32) -> Vote {
    Vote { leader: id(leader), zxid, peer_epoch, round, stands: true }
}

fn notification(vote: Vote, state: PeerState) -> Message<Lab> {
    let configuration = Configuration { version: Zxid::ZERO, members: config(3).members };
    Message::Notification(Notification { vote, state, configuration })
}

fn record(epoch: u32, counter: u32) -> Record<Lab> {
    Record { zxid: Zxid::new(epoch, counter), txn: epoch * 1000 + counter }
}

/// A disk with the given number of transactions in each epoch, starting at epoch 1.
pub fn disk(counters: &[u32]) -> Durable<Lab> {
    let mut disk = Durable { accepted_epoch: counters.len() as u32, ..Durable::default() };
    disk.current_epoch = disk.accepted_epoch;
    for (epoch, counter) in (1..).zip(counters) {
        for counter in 1..=*counter {
            let records = Rc::from([record(epoch, counter)]);
            disk.apply(Write::Append { after: disk.log.last(), records });
        }
    }
    disk
}

/// Returns the messages sent to a member.
fn sent(effects: &Effects, to: usize) -> Vec<&Message<Lab>> {
    let to_member = |effect| match effect {
        &Effect::Send(peer, ref body) if peer == id(to) => Some(body),
        _ => None,
    };
    effects.iter().filter_map(to_member).collect()
}

fn timer_us(effects: &Effects, wanted: Timer) -> Option<u64> {
    effects.iter().find_map(|effect| match effect {
        Effect::SetTimer(timer, us, _) if *timer == wanted => Some(*us),
        _ => None,
    })
}

fn ack_epoch(current_epoch: u32, last: Zxid) -> Message<Lab> {
    Message::AckEpoch { current_epoch: Some(current_epoch), last }
}

// ---- election -----------------------------------------------------------------------------------------------

#[test]
fn a_vote_with_a_quorum_starts_finalize_wait() {
    let (mut member, _) = Harness::start(3, 1, &disk(&[2]));
    let effects = member.receive(0, notification(vote(1, Zxid::new(1, 2), 1, 1), PeerState::Looking));
    assert_eq!(timer_us(&effects, Timer::Finalize), Some(200 * MS), "two of three agree");
    // Member 2 has one more transaction.
    let effects = member.receive(2, notification(vote(2, Zxid::new(1, 3), 1, 1), PeerState::Looking));
    assert!(effects.contains(&Effect::CancelTimer(Timer::Finalize)));
    assert_eq!(member.zab.vote().leader, id(2));
    member.step(Input::Timer(Timer::Finalize));
    assert_eq!(member.zab.leader(), Some(id(2)));
}

#[test]
fn a_worse_vote_does_not_extend_finalize_wait() {
    let (mut member, _) = Harness::start(5, 4, &disk(&[2]));
    for peer in [0, 1] {
        member.receive(peer, notification(vote(4, Zxid::new(1, 2), 1, 1), PeerState::Looking));
    }
    for _ in 0..3 {
        let effects = member.receive(2, notification(vote(2, Zxid::new(1, 1), 1, 9), PeerState::Looking));
        assert_eq!(timer_us(&effects, Timer::Finalize), None);
    }
    member.step(Input::Timer(Timer::Finalize));
    assert_eq!(member.zab.leader(), Some(id(4)));
}

#[test]
fn notifications_are_resent_with_exponential_backoff() {
    let (mut member, effects) = Harness::start(3, 0, &Durable::default());
    let mut pauses = vec![timer_us(&effects, Timer::Notify).expect("the timer is set")];
    for _ in 0..5 {
        let effects = member.step(Input::Timer(Timer::Notify));
        assert_eq!((sent(&effects, 1).len(), sent(&effects, 2).len()), (1, 1));
        pauses.extend(timer_us(&effects, Timer::Notify));
    }
    assert_eq!(pauses, [200 * MS, 400 * MS, 800 * MS, 1600 * MS, 2 * S, 2 * S], "up to maxNotificationInterval");
}

#[test]
fn a_member_joins_a_later_round_and_notifies_peers_in_an_earlier_one() {
    let (mut member, _) = Harness::start(3, 1, &disk(&[2]));
    member.receive(0, notification(vote(0, Zxid::new(1, 1), 1, 7), PeerState::Looking));
    assert_eq!((member.zab.round(), member.zab.vote().leader), (7, id(1)), "in round 7, still for the better history");
    let effects = member.receive(2, notification(vote(2, Zxid::new(1, 9), 1, 3), PeerState::Looking));
    assert_eq!(member.zab.vote().leader, id(1), "a vote of an earlier round does not count");
    assert_eq!(sent(&effects, 2), [&notification(vote(1, Zxid::new(1, 2), 1, 7), PeerState::Looking)]);
}

#[test]
fn a_member_joins_only_a_leader_that_confirms_it_leads() {
    let (mut member, _) = Harness::start(3, 0, &Durable::default());
    let leader_vote = vote(2, Zxid::new(4, 1), 4, 9);
    member.receive(1, notification(leader_vote, PeerState::Following));
    assert_eq!(member.zab.state(), State::Looking);
    // Member 2 has restarted and is looking too. The notifications of its former followers are stale.
    let (mut five, _) = Harness::start(5, 0, &Durable::default());
    for peer in [1, 2, 3] {
        five.receive(peer, notification(vote(4, Zxid::new(4, 1), 4, 9), PeerState::Following));
    }
    assert_eq!(five.zab.state(), State::Looking);
    five.receive(4, notification(vote(4, Zxid::new(4, 1), 4, 9), PeerState::Leading));
    assert_eq!((five.zab.leader(), five.zab.round()), (Some(id(4)), 9));
}

#[test]
fn a_follower_answers_a_looking_member() {
    let mut member = Harness::following(&disk(&[1]));
    let effects = member.receive(1, notification(vote(1, Zxid::ZERO, 0, 1), PeerState::Looking));
    assert_eq!(sent(&effects, 1), [&notification(vote(2, Zxid::new(1, 1), 1, 1), PeerState::Following)]);
}

#[test]
fn a_follower_tries_an_unready_leader_five_times() {
    let mut member = Harness::following(&Durable::default());
    for attempt in 1..5 {
        let effects = if attempt % 2 == 0 {
            member.receive(2, Message::Refused)
        } else {
            member.step(Input::Closed { peer: id(2), reason: CloseReason::Refused })
        };
        assert_eq!(timer_us(&effects, Timer::Connect), Some(100 * MS));
        let effects = member.step(Input::Timer(Timer::Connect));
        assert_eq!(sent(&effects, 2), [&Message::FollowerInfo { accepted_epoch: 0 }]);
    }
    member.receive(2, Message::Refused);
    assert_eq!(member.zab.state(), State::Looking);
}

#[test]
fn a_vote_is_resent_after_a_connection_reset() {
    let (mut member, _) = Harness::start(3, 1, &disk(&[2]));
    let effects = member.step(Input::Closed { peer: id(2), reason: CloseReason::Reset });
    assert_eq!(sent(&effects, 2), [&notification(vote(1, Zxid::new(1, 2), 1, 1), PeerState::Looking)]);
    let effects = member.step(Input::Closed { peer: id(2), reason: CloseReason::Refused });
    assert!(sent(&effects, 2).is_empty(), "the peer is not running");
}

/// A leader's processing delays, during which the other members wait.
#[test]
fn processing_delays_apply_at_every_step() {
    let work =
        ProcessingDelays { stop_us: 20 * MS, cold_us: 10 * MS, vote_us: 4 * MS, listen_us: 8 * MS, serve_us: 40 * MS };
    let (mut member, effects) = Harness::with_config(Config { work, ..config(3) }, 2, &disk(&[1]));
    assert!(sent(&effects, 0).is_empty() && timer_us(&effects, Timer::Restart) == Some(2 * MS), "up to half less");
    assert_eq!(sent(&member.step(Input::Timer(Timer::Restart)), 0).len(), 1, "the vote is sent after the delay");
    member.receive(0, notification(vote(2, Zxid::new(1, 1), 1, 1), PeerState::Looking));
    member.step(Input::Timer(Timer::Finalize));
    let effects = member.receive(0, Message::FollowerInfo { accepted_epoch: 1 });
    assert_eq!(sent(&effects, 0), [&Message::Refused], "the leader doesn't accept followers yet");
    member.step(Input::Timer(Timer::Restart));
    member.receive(0, Message::FollowerInfo { accepted_epoch: 1 });
    member.sync();
    member.receive(0, ack_epoch(1, Zxid::new(1, 1)));
    member.receive(0, Message::Ack(Zxid::new(2, 0)));
    member.sync();
    assert_eq!(member.zab.state(), State::Leading { phase: LeaderPhase::Starting });
    assert_eq!(sent(&member.step(Input::Timer(Timer::Restart)), 0), [&Message::UpToDate]);
    // The only follower disconnects.
    member.step(Input::Closed { peer: id(0), reason: CloseReason::Reset });
    member.step(Input::Timer(Timer::HalfTick));
    let effects = member.step(Input::Timer(Timer::HalfTick));
    assert!(effects.contains(&Effect::ServiceStopped) && member.zab.state() == State::Stopping);
    assert_eq!(timer_us(&effects, Timer::Restart), Some(15 * MS), "only a follower is cold");
    member.step(Input::Timer(Timer::Restart));
    assert_eq!(member.zab.state(), State::Looking);
}

// ---- discovery ----------------------------------------------------------------------------------------------

#[test]
fn a_new_epoch_exceeds_all_accepted_epochs_and_the_leader_persists_it_first() {
    let mut member = Harness::leading(5, &disk(&[1]));
    assert!(sent(&member.receive(0, Message::FollowerInfo { accepted_epoch: 6 }), 0).is_empty(), "two of five");
    let effects = member.receive(1, Message::FollowerInfo { accepted_epoch: 3 });
    assert!(effects.contains(&Effect::Persist(Ticket::FIRST, Write::AcceptedEpoch(7))));
    assert!(
        sent(&effects, 0).is_empty() && sent(&effects, 1).is_empty(),
        "the leader's accepted epoch is not on disk yet"
    );
    assert!(sent(&member.receive(2, Message::FollowerInfo { accepted_epoch: 1 }), 2).is_empty());
    let effects = member.sync();
    for follower in 0..3 {
        assert_eq!(sent(&effects, follower), [&Message::LeaderInfo { epoch: 7 }]);
    }
}

#[test]
fn synchronisation_waits_for_a_quorum_to_accept_the_epoch() {
    let mut member = Harness::leading(5, &disk(&[1]));
    for follower in [0, 1] {
        member.receive(follower, Message::FollowerInfo { accepted_epoch: 1 });
    }
    member.sync();
    assert!(sent(&member.receive(0, ack_epoch(1, Zxid::new(1, 1))), 0).is_empty(), "two of five");
    // This member had already accepted the epoch, so its acknowledgement doesn't count for this leader.
    let effects = member.receive(1, Message::AckEpoch { current_epoch: None, last: Zxid::new(1, 1) });
    assert!(sent(&effects, 0).is_empty() && sent(&effects, 1).is_empty());
    member.receive(2, Message::FollowerInfo { accepted_epoch: 1 });
    let effects = member.receive(2, ack_epoch(1, Zxid::ZERO));
    for follower in 0..3 {
        let upto = Zxid::new(1, 1);
        assert_eq!(sent(&effects, follower).first(), Some(&&Message::Diff { upto }));
        assert_eq!(sent(&effects, follower).last(), Some(&&Message::NewLeader { epoch: 2 }));
    }
}

#[test]
fn a_leader_gives_up_if_a_follower_has_a_newer_history() {
    for (current_epoch, last) in [(2, Zxid::new(1, 1)), (1, Zxid::new(1, 2))] {
        let mut member = Harness::leading(3, &disk(&[1]));
        member.receive(0, Message::FollowerInfo { accepted_epoch: 2 });
        member.sync();
        let effects = member.receive(0, ack_epoch(current_epoch, last));
        assert!(effects.contains(&Effect::Close(id(0))) && sent(&effects, 0).is_empty());
    }
}

#[test]
fn an_epoch_is_persisted_before_it_is_acknowledged() {
    let mut member = Harness::following(&disk(&[2]));
    let effects = member.receive(2, Message::LeaderInfo { epoch: 5 });
    assert!(effects.contains(&Effect::Persist(Ticket::FIRST, Write::AcceptedEpoch(5))));
    assert!(sent(&effects, 2).is_empty());
    assert_eq!(sent(&member.sync(), 2), [&ack_epoch(1, Zxid::new(1, 2))]);
}

#[test]
fn an_epoch_is_acknowledged_to_only_one_leader() {
    let mut member = Harness::following(&Durable { accepted_epoch: 5, ..disk(&[2]) });
    let effects = member.receive(2, Message::LeaderInfo { epoch: 5 });
    assert_eq!(sent(&effects, 2), [&Message::AckEpoch { current_epoch: None, last: Zxid::new(1, 2) }]);
}

#[test]
fn the_accepted_epoch_survives_a_crash_and_rejects_older_leaders() {
    let mut member = Harness::following(&Durable { accepted_epoch: 5, ..disk(&[2]) });
    for _ in 0..5 {
        let effects = member.receive(2, Message::LeaderInfo { epoch: 4 });
        assert!(!sent(&effects, 2).iter().any(|body| matches!(body, Message::AckEpoch { .. })));
    }
    assert_eq!(member.zab.state(), State::Looking);
}

// ---- synchronisation ----------------------------------------------------------------------------------------

/// Member 0 after DIFF, having accepted the leader's epoch 2.
fn at_diff() -> Harness {
    let mut member = Harness::following(&disk(&[2]));
    member.receive(2, Message::LeaderInfo { epoch: 2 });
    member.sync();
    member.receive(2, Message::Diff { upto: Zxid::new(1, 3) });
    member
}

#[test]
fn a_follower_acknowledges_newleader_after_its_sync_and_serves_after_uptodate() {
    let mut member = at_diff();
    member.receive(2, Message::History(Rc::from([record(1, 3)])));
    let effects = member.receive(2, Message::NewLeader { epoch: 2 });
    assert!(sent(&effects, 2).is_empty());
    assert_eq!(member.zab.storage().stable().current_epoch, 1);
    let effects = member.sync();
    assert_eq!(sent(&effects, 2), [&Message::Ack(Zxid::new(2, 0))]);
    assert_eq!(member.zab.storage().stable().current_epoch, 2);
    assert_eq!(member.zab.delivered(), Zxid::ZERO, "the history is not committed yet");
    let effects = member.receive(2, Message::UpToDate);
    let delivered = effects.iter().filter(|effect| matches!(effect, Effect::Delivered { .. })).count();
    assert_eq!((delivered, member.zab.serves()), (3, true));
}

#[test]
fn sync_limit_applies_from_newleader_on() {
    let mut member = at_diff();
    let effects = member.receive(2, Message::History(Rc::from([record(1, 3)])));
    assert_eq!(timer_us(&effects, Timer::Silence), Some(2 * S), "initLimit: ten ticks of 200 ms");
    let effects = member.receive(2, Message::NewLeader { epoch: 2 });
    assert!(effects.contains(&Effect::CancelTimer(Timer::Silence)), "no leader timeout runs during the write");
    assert_eq!(timer_us(&member.sync(), Timer::Silence), Some(S), "syncLimit: five");
}

#[test]
fn the_current_epoch_is_written_after_the_history() {
    let mut member = at_diff();
    let effects = member.receive(2, Message::History(Rc::from([record(1, 3)])));
    let log = effects.iter().find_map(|effect| match effect {
        Effect::Persist(ticket, Write::Append { .. }) => Some(*ticket),
        _ => None,
    });
    // A crash in between finds the new history under the old epoch, never the other way round (ZOOKEEPER-4643).
    member.receive(2, Message::NewLeader { epoch: 2 });
    member.step(Input::Synced(log.expect("the history is written")));
    let stable = member.zab.storage().stable();
    assert_eq!((stable.log.last(), stable.current_epoch), (Zxid::new(1, 3), 1));
}

#[test]
fn a_proposal_received_before_newleader_is_acknowledged_after_it() {
    let mut member = at_diff();
    member.receive(2, Message::History(Rc::from([record(1, 3)])));
    member.receive(2, Message::Propose(record(2, 1)));
    assert!(sent(&member.sync(), 2).is_empty(), "ZOOKEEPER-4646");
    member.receive(2, Message::NewLeader { epoch: 2 });
    assert_eq!(sent(&member.sync(), 2), [&Message::Ack(Zxid::new(2, 0)), &Message::Ack(Zxid::new(2, 1))]);
}

#[test]
fn a_log_is_not_truncated_below_its_snapshot() {
    let mut disk = disk(&[4]);
    disk.apply(Write::Checkpoint { snapshot: Snapshot { zxid: Zxid::new(1, 3), ..Snapshot::default() }, keep: 9 });
    let mut member = Harness::following(&disk);
    member.receive(2, Message::LeaderInfo { epoch: 2 });
    member.sync();
    member.receive(2, Message::Trunc { upto: Zxid::new(1, 2) });
    assert_eq!((member.zab.state(), member.zab.last()), (State::Halted, Zxid::new(1, 4)));
}

#[test]
fn a_member_rolls_back_deliveries_that_its_leader_lacks() {
    let mut member = at_diff();
    member.receive(2, Message::History(Rc::from([record(1, 3)])));
    member.receive(2, Message::NewLeader { epoch: 2 });
    member.sync();
    member.receive(2, Message::UpToDate);
    assert_eq!(member.zab.delivered(), Zxid::new(1, 3));
    // This happens only if members lost their disks and still voted.
    member.step(Input::Timer(Timer::Silence));
    for (peer, state) in [(1, PeerState::Following), (2, PeerState::Leading)] {
        member.receive(peer, notification(vote(2, Zxid::new(1, 2), 2, 2), state));
    }
    member.receive(2, Message::LeaderInfo { epoch: 3 });
    member.sync();
    let effects = member.receive(2, Message::Trunc { upto: Zxid::new(1, 2) });
    assert!(effects.contains(&Effect::InstallSnapshot(Snapshot::default())));
    assert_eq!(member.zab.delivered(), Zxid::ZERO, "the member reloads its snapshot");
}

// ---- broadcast ----------------------------------------------------------------------------------------------

/// Member 2 of three, established in epoch 2 with member 0.
fn established() -> Harness {
    let mut member = Harness::leading(3, &disk(&[1]));
    member.receive(0, Message::FollowerInfo { accepted_epoch: 1 });
    member.sync();
    member.receive(0, ack_epoch(1, Zxid::new(1, 1)));
    member.receive(0, Message::Ack(Zxid::new(2, 0)));
    assert!(!member.zab.serves(), "the leader's current epoch is not on disk yet");
    let effects = member.sync();
    assert_eq!(sent(&effects, 0), [&Message::UpToDate]);
    assert!(member.zab.serves());
    member
}

#[test]
fn a_leader_counts_itself_when_its_own_log_is_synced() {
    let mut member = established();
    let effects = member.step(Input::Propose(7));
    assert_eq!(sent(&effects, 0), [&Message::Propose(Record { zxid: Zxid::new(2, 1), txn: 7 })]);
    let effects = member.receive(0, Message::Ack(Zxid::new(2, 1)));
    assert!(sent(&effects, 0).is_empty(), "only one of three members has the proposal");
    let effects = member.sync();
    assert_eq!(sent(&effects, 0), [&Message::Commit(Zxid::new(2, 1))]);
    assert!(effects.contains(&Effect::Delivered { zxid: Zxid::new(2, 1), txn: 7 }));
}

#[test]
fn an_unsynchronised_followers_acknowledgement_does_not_count() {
    let mut member = established();
    member.receive(1, Message::FollowerInfo { accepted_epoch: 1 });
    member.receive(1, ack_epoch(1, Zxid::new(1, 1)));
    member.step(Input::Propose(7));
    member.sync();
    member.receive(1, Message::Ack(Zxid::new(2, 1)));
    assert_eq!(member.zab.delivered(), Zxid::new(1, 1));
    member.receive(0, Message::Ack(Zxid::new(2, 1)));
    assert_eq!(member.zab.delivered(), Zxid::new(2, 1));
}

#[test]
fn a_reconnected_follower_must_acknowledge_again() {
    let mut member = established();
    member.step(Input::Propose(7));
    member.receive(0, Message::Ack(Zxid::new(2, 1)));
    // After reconnecting, the follower is truncated to the commit point and gets the proposal again.
    member.receive(0, Message::FollowerInfo { accepted_epoch: 2 });
    let effects = member.receive(0, Message::AckEpoch { current_epoch: None, last: Zxid::new(2, 1) });
    let expected = [
        &Message::Trunc { upto: Zxid::new(1, 1) },
        &Message::Propose(Record { zxid: Zxid::new(2, 1), txn: 7 }),
        &Message::NewLeader { epoch: 2 },
    ];
    assert_eq!(sent(&effects, 0), expected);
    member.sync();
    assert_eq!(member.zab.delivered(), Zxid::new(1, 1));
}

#[test]
fn too_many_proposals_are_refused() {
    let mut member = established();
    for value in 0..1_000 {
        assert!(member.step(Input::Propose(value)).iter().any(|effect| matches!(effect, Effect::Proposed { .. })));
    }
    let why = Refusal::Busy;
    assert!(member.step(Input::Propose(1_000)).contains(&Effect::ProposalRefused { txn: 1_000, why }));
}

#[test]
fn a_leader_without_followers_steps_down_at_the_next_full_tick() {
    let mut member = established();
    member.step(Input::Closed { peer: id(0), reason: CloseReason::Reset });
    member.step(Input::Timer(Timer::HalfTick));
    assert!(member.zab.serves());
    let effects = member.step(Input::Timer(Timer::HalfTick));
    assert!(effects.contains(&Effect::ServiceStopped) && member.zab.state() == State::Looking);
}

#[test]
fn messages_from_non_members_are_ignored() {
    let mut member = Harness::leading(3, &Durable::default());
    assert!(member.receive(5, Message::FollowerInfo { accepted_epoch: 9 }).is_empty());
}

#[test]
fn a_snapshot_replaces_the_history_only_once_the_rest_has_arrived() {
    let old = disk(&[4]);
    let mut member = Harness::following(&old);
    member.receive(2, Message::LeaderInfo { epoch: 3 });
    member.sync();
    member.receive(2, Message::Snap { snapshot: Snapshot::default(), upto: Zxid::new(2, 1) });
    member.receive(2, Message::History(Rc::from([record(1, 1)])));
    // A crash here must not lose anything that the member has acknowledged.
    assert_eq!(member.zab.storage().ahead().log, old.log);
    member.receive(2, Message::History(Rc::from([record(2, 1)])));
    member.receive(2, Message::NewLeader { epoch: 3 });
    member.sync();
    assert_eq!(member.zab.storage().stable().log.last(), Zxid::new(2, 1));
    assert_eq!(member.zab.storage().stable().log.len(), 2);
}
