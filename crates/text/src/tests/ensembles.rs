//! Checks the texts about ensembles, for both Raft and Zab.

use ha_lab_systems::ha::manager::{raft, zab};

use super::*;

fn dialects() -> [Names; 2] {
    [Terminology::Raft, Terminology::Zab].map(|terminology| {
        let mut names = names();
        names.terminology = terminology;
        names
    })
}

fn raft_notes() -> Vec<raft::Note> {
    use raft::{Busy, Members, Note, Pos, Refusal, RoleChangeReason};
    let at = Pos { term: 2, index: 128 };
    let members = Members::of([m(0), m(1), m(2)]);
    let reasons = [
        RoleChangeReason::Started,
        RoleChangeReason::Timeout,
        RoleChangeReason::TimeoutNow,
        RoleChangeReason::Told,
        RoleChangeReason::PreVoteWon,
        RoleChangeReason::Elected,
        RoleChangeReason::NewerTerm,
        RoleChangeReason::HeardLeader,
        RoleChangeReason::Refused,
        RoleChangeReason::NoQuorum,
        RoleChangeReason::Removed,
        RoleChangeReason::DiskFailed,
    ];
    let refusals =
        [Refusal::OlderTerm, Refusal::AlreadyVoted, Refusal::HasLeader, Refusal::BehindMe, Refusal::HearsLeader];
    let busy = [
        Busy::Transferring,
        Busy::Full,
        Busy::ChangePending,
        Busy::NothingCommitted,
        Busy::NoSuchChange,
        Busy::NoSuchSuccessor,
        Busy::DiskFailed,
        Busy::Unhealthy,
    ];
    let mut notes = vec![
        Note::BecameCandidate { term: 2, why: RoleChangeReason::Timeout },
        Note::BecamePreCandidate { term: 2, why: RoleChangeReason::Timeout },
        Note::BecameLeader { term: 2, last: at },
        Note::VoteGranted { candidate: m(1), term: 2, pre: true },
        Note::CommittedTo { index: 128 },
        Note::ConflictRepaired { after: at, dropped: 3 },
        Note::MembersAppended { index: 128, members },
        Note::MembersCommitted { index: 128, members },
        Note::MembersUndone { index: 128, members },
        Note::CatchingUp { server: m(1), round: 2, goal: 128 },
        Note::CatchUpFailed { server: m(1) },
        Note::SnapshotTaken { pos: at },
        Note::SnapshotSent { to: m(1), pos: at },
        Note::SnapshotInstalled { pos: at },
        Note::TransferBegan { to: m(1) },
        Note::TransferDone { to: m(1) },
        Note::TransferFailed { to: m(1) },
        Note::ReadRefused { term: 2, leader: None },
        Note::DiskFailed,
        Note::DiskRecovered,
    ];
    notes.extend(reasons.map(|why| Note::SteppedDown { term: 2, why }));
    notes.extend(reasons.map(|why| Note::BecameFollower { term: 2, leader: None, why }));
    notes.extend(refusals.map(|why| Note::VoteRefused { candidate: m(1), term: 2, pre: true, why }));
    notes.extend(busy.map(|why| Note::Refused { why }));
    notes
}

fn zab_notes() -> Vec<zab::Note> {
    use zab::{DropReason, LeaderDiscovery, LookingReason, Members, Note, Refusal, SyncMode, Zxid};
    let at = Zxid::new(2, 128);
    let reasons = [
        LookingReason::Started,
        LookingReason::LeaderClosed,
        LookingReason::LeaderSilent,
        LookingReason::LeaderRefused,
        LookingReason::OldEpoch,
        LookingReason::OutOfOrder,
        LookingReason::NoQuorum,
        LookingReason::QuorumLost,
        LookingReason::Rollover,
        LookingReason::DiskFailed,
        LookingReason::Removed,
        LookingReason::NewMembers,
    ];
    let refusals = [Refusal::ReconfigInProgress, Refusal::NewConfigNoQuorum, Refusal::BadMembers];
    let mut notes = vec![
        Note::Voted { leader: m(1), zxid: at, peer_epoch: 2 },
        Note::EpochProposed { epoch: 2 },
        Note::EpochAccepted { epoch: 2 },
        Note::Truncated { to: at, dropped: 2 },
        Note::Established { epoch: 2, leading: true, upto: at },
        Note::Delivered { upto: at },
        Note::SnapshotTaken { upto: at },
        Note::RequestDropped { follower: m(1) },
        Note::Halted,
        Note::Reconfigured { members: Members::of([m(0), m(1)]) },
    ];
    notes.extend(
        [LeaderDiscovery::Voted, LeaderDiscovery::Joined, LeaderDiscovery::Designated].map(|how| Note::Elected {
            leader: m(1),
            round: 3,
            how,
        }),
    );
    notes.extend(refusals.map(|why| Note::ReconfigRefused { why }));
    notes.extend(reasons.map(|why| Note::Looking { round: 3, why }));
    notes.extend(reasons.map(|why| Note::LostLeader { leader: m(1), why }));
    notes.extend(reasons.map(|why| Note::SteppedDown { epoch: 2, why }));
    notes.extend([SyncMode::Diff, SyncMode::Trunc, SyncMode::Snap].map(|mode| Note::Synchronising {
        follower: m(1),
        mode,
        from: at,
    }));
    notes.extend(
        [DropReason::Closed, DropReason::Silent, DropReason::Slow, DropReason::Ahead]
            .map(|why| Note::FollowerDropped { follower: m(1), why }),
    );
    notes
}

#[test]
fn every_note_of_an_ensemble_is_a_sentence_in_both_languages() {
    let id = RequestId { client_group: 1, ordinal: 12, is_probe: false };
    let (first, pos) = (Pos { epoch: 1, index: 120 }, Pos { epoch: 2, index: 128 });
    let mut all = notes();
    all.extend([true, false].map(|twice| Note::Repeated { id, first, pos, twice }));
    all.push(Note::Outside);
    all.extend(
        [StepDown::NoQuorum, StepDown::DiskFailed, StepDown::Removed].map(|why| Note::SteppedDown { epoch: 2, why }),
    );
    all.extend(raft_notes().into_iter().map(Note::Raft));
    all.extend(zab_notes().into_iter().map(Note::Zab));
    for names in dialects() {
        for note in &all {
            for machine in [0, 1] {
                let logged = Event::Note { machine: m(machine), lane: 0, note: *note };
                check_sentence(&format!("{logged:?}"), |lang| event(lang, &logged, &names));
            }
        }
    }
}

#[test]
fn a_raft_ensemble_has_a_leader_and_terms() {
    let [raft, zab] = dialects();
    let leader = Event::Note { machine: m(1), lane: 0, note: Note::Follows { master: m(0), epoch: 3 } };
    assert_eq!(event(Lang::En, &leader, &raft), "B follows the leader A in term 3.");
    assert_eq!(event(Lang::Zh, &leader, &raft), "B 开始跟随领导者 A（任期 3）。");
    assert_eq!(event(Lang::En, &leader, &zab), "B follows the leader A in epoch 3.");
    for note in notes().into_iter().chain(raft_notes().into_iter().map(Note::Raft)) {
        let shared = [Note::Health { node: m(0), up: true }, Note::Recovered];
        if note.is_key_event() && !shared.contains(&note) && raft_only(&note) {
            let text = event(Lang::En, &Event::Note { machine: m(1), lane: 0, note }, &raft);
            assert!(!text.contains("master") && !text.contains("epoch"), "{text}");
        }
    }
}

/// Whether a member or client of a Raft ensemble can produce this note.
fn raft_only(note: &Note) -> bool {
    matches!(
        note,
        Note::Routed { .. }
            | Note::Suspected { .. }
            | Note::NoMaster { .. }
            | Note::Trusted { .. }
            | Note::Canvassing { .. }
            | Note::Voted { why: Refusal::None | Refusal::HearsMaster | Refusal::AlreadyVoted | Refusal::BehindMe, .. }
            | Note::Decided { .. }
            | Note::CanvassFailed { .. }
            | Note::BecameMaster { .. }
            | Note::Follows { .. }
            | Note::Rewound { .. }
            | Note::Copied { .. }
            | Note::SwitchoverBegan { .. }
            | Note::SwitchoverFailed { .. }
            | Note::Raft(_)
    )
}

#[test]
fn every_message_and_timer_of_an_ensemble_is_a_sentence_in_both_languages() {
    let kinds = [
        Kind::ReadIndex,
        Kind::ReadIndexReply,
        Kind::Notification,
        Kind::FollowerInfo,
        Kind::NotLeading,
        Kind::LeaderInfo,
        Kind::AckEpoch,
        Kind::Diff,
        Kind::Trunc,
        Kind::History,
        Kind::NewLeader,
        Kind::UpToDate,
        Kind::Propose,
        Kind::Ack,
        Kind::Commit,
        Kind::Forward,
        Kind::SyncRequest,
        Kind::SyncReply,
        Kind::Designate,
    ];
    let timers = [
        raft::Timer::Election,
        raft::Timer::Lease,
        raft::Timer::Heartbeat,
        raft::Timer::Quorum,
        raft::Timer::Transfer,
        raft::Timer::CatchUp,
        raft::Timer::Disk,
    ];
    let timers = timers.map(Timer::Raft).into_iter().chain(zab::Timer::ALL.map(Timer::Zab));
    let mut all: Vec<Event<Ha>> = timers.map(|timer| Event::Fired { machine: m(0), timer }).collect();
    for kind in KINDS.into_iter().chain(kinds) {
        for (is_probe, number, count) in [(false, 3, 0), (true, 3, 1), (false, 0, 5)] {
            let brief = Brief { kind, is_probe, epoch: 2, number, encoded_detail: count, lane: 0 };
            all.push(Event::Arrived { id: 1, from: m(0), to: m(1), brief });
        }
    }
    for names in dialects().into_iter().chain([names()]) {
        for logged in &all {
            check_sentence(&format!("{logged:?}"), |lang| event(lang, logged, &names));
        }
    }
}

#[test]
fn a_member_card_shows_its_activity() {
    let (a, b) = (m(0), m(1));
    let all = [
        MemberActivity::Leads { term: 3, with: 2, of: 3, beat_us: 400_000 },
        MemberActivity::Takes { term: 3 },
        MemberActivity::Follows { leader: a, term: 3, left_us: 2_400_000 },
        MemberActivity::Waits { term: 3, left_us: 2_400_000 },
        MemberActivity::Stands { term: 4, pre: true, votes: 1, needed: 2 },
        MemberActivity::Stands { term: 4, pre: false, votes: 1, needed: 2 },
        MemberActivity::Looks { vote: b, round: 3, votes: 1, needed: 2 },
        MemberActivity::Joins { leader: a },
        MemberActivity::Outside,
        MemberActivity::Spare,
        MemberActivity::Removed,
        MemberActivity::Halted { left_us: 4_200_000 },
    ];
    for names in dialects() {
        for activity in all {
            for lang in Lang::ALL {
                for text in [
                    doing(lang, NodeActivity::Member(activity), &names),
                    doing_briefly(lang, NodeActivity::Member(activity), &names),
                ] {
                    let typography_error = typography_error(lang, &text)
                        .filter(|typography_error| typography_error != "no Han in Chinese");
                    assert_eq!(typography_error, None, "{activity:?}: {text}");
                }
            }
        }
    }
    let [raft, _] = dialects();
    assert_eq!(doing(Lang::En, NodeActivity::Member(all[2]), &raft), "term 3 · follows A · election timeout in 2.4 s");
}
