//! MongoDB's failure detection (`src/mongo/db/repl/topology_coordinator.cpp`).
//!
//! - A new primary serves nothing until every member has answered a heartbeat or is marked down. This is its catch-up
//!   phase (`latestKnownOpTimeSinceHeartbeatRestart`). The real one also copies newer entries from those members.
//! - A primary steps down one election timeout after it last heard from a majority (`checkMemberTimeouts`).
//! - An arbiter refuses its vote until a heartbeat to the primary has failed (`processReplSetRequestVotes`).
//! - A secondary replicates from a new primary only after its requests to a silent old one have timed out
//!   (`oplog_fetcher.cpp`). Majority writes wait for that.
//!
//! Real members all send heartbeats to each other, but in Raft only the leader sends them. So the time at which a
//! secondary's heartbeat would fail is calculated, with a random phase.

use ha_lab_sim::{CloseReason, Domain, LocalTime, MachineId, Micros, Outbox, Rng};
use litemap::LiteMap;

use crate::ha::manager::Cmd;
use crate::ha::manager::member::{Core, Leadership, Member};
use crate::ha::manager::raft::{Input, Message as RaftMessage, Timer as RaftTimer};
use crate::ha::message::Timer;
use crate::ha::system::Ha;

/// The default `heartbeatTimeoutSecs`.
pub const HEARTBEAT_TIMEOUT_US: Micros = 10_000_000;

/// The limit of `calculateAwaitDataTimeout`.
const MAX_AWAIT_DATA_US: Micros = 30_000_000;
/// The default `oplogRetriedFindMaxSeconds`.
const RETRIED_FIND_US: Micros = 2_000_000;
/// The default `oplogNetworkTimeoutBufferSeconds`, which each request adds to its timeout.
const NETWORK_BUFFER_US: Micros = 5_000_000;

/// Returns how long a secondary stays with a silent sync source: for one `getMore` and one retry.
pub fn sync_source_timeout_us(election_timeout_us: Micros) -> Micros {
    (election_timeout_us / 2).min(MAX_AWAIT_DATA_US) + RETRIED_FIND_US + 2 * NETWORK_BUFFER_US
}

/// Returns how long a new primary waits for a silent member, if its first unanswered heartbeat is `silent_us` old.
pub fn catch_up_us(silent_us: Micros, interval_us: Micros, election_timeout_us: Micros) -> Micros {
    // The election restarts a heartbeat in flight, which keeps its deadline (`prepareHeartbeatRequestV1`).
    let elapsed_us = silent_us % (HEARTBEAT_TIMEOUT_US + interval_us);
    let fails_us = HEARTBEAT_TIMEOUT_US.checked_sub(elapsed_us).unwrap_or(HEARTBEAT_TIMEOUT_US);
    // The election timeout marks the member down too, but only the next heartbeat response ends the phase.
    fails_us.min(election_timeout_us.next_multiple_of(interval_us.max(1)))
}

/// A member's record of the others. Each map has at most one entry per member.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Heartbeats {
    /// When each member was last heard from. Winning an election resets these times (`restartHeartbeat`).
    heard_at: LiteMap<MachineId, LocalTime>,
    /// In the catch-up phase: the members that haven't answered, and when each is marked down.
    awaited: Option<LiteMap<MachineId, LocalTime>>,
    /// The member from which this secondary last received entries.
    sync_source: Option<MachineId>,
}

/// Whether this is a new primary that doesn't serve yet.
pub(crate) fn is_catching_up(server: &Member) -> bool {
    server.mongodb.heartbeats.awaited.is_some()
}

/// Runs one step of the core, with MongoDB's rules around it.
pub(crate) fn step_replica_set(server: &mut Member, now: LocalTime, input: Input<Cmd>, out: &mut Outbox<Ha>) {
    if let Input::Message { from, body } = &input {
        server.mongodb.heartbeats.heard_at.insert(*from, now);
        stop_awaiting(server, *from);
        match *body {
            RaftMessage::RequestVote { term, last, pre, transfer: true } if server.is_arbiter(server.me) => {
                // It doesn't know of the handover before its next heartbeat to the primary.
                let body = RaftMessage::RequestVote { term, last, pre, transfer: false };
                server.step_raft(now, Input::Message { from: *from, body }, None, out);
                if let Some(primary) = server.leader() {
                    release_arbiter(server, now, primary, out);
                }
                return;
            }
            RaftMessage::RequestVote { .. } => release_arbiter(server, now, *from, out),
            RaftMessage::Append { term, .. } | RaftMessage::InstallSnapshot { term, .. } if term >= server.term() => {
                if awaits_sync_source(server, now) {
                    // The primary sends the entries again after each heartbeat.
                    return;
                }
                server.mongodb.heartbeats.sync_source = Some(*from);
            }
            _ => {}
        }
    }
    let was_catching_up = is_catching_up(server);
    match input {
        Input::Timer(RaftTimer::Quorum) => check_liveness(server, now, out),
        input => server.step_raft(now, input, None, out),
    }
    if is_catching_up(server) && !was_catching_up {
        // An arbiter gets no entries, so it would answer only after a heartbeat interval.
        server.step_raft(now, Input::Timer(RaftTimer::Heartbeat), None, out);
    }
    continue_catch_up(server, now, out);
}

/// Whether the sync source has been silent for long enough to cause an election, but has not timed out yet.
fn awaits_sync_source(server: &Member, now: LocalTime) -> bool {
    let timing = server.raft_config().timing;
    let failed_us = timing.base_us().saturating_sub(timing.heartbeat_us()).max(timing.heartbeat_us());
    let heard_at =
        server.mongodb.heartbeats.sync_source.and_then(|source| server.mongodb.heartbeats.heard_at.get(&source));
    heard_at.is_some_and(|at| (failed_us..sync_source_timeout_us(timing.base_us())).contains(&now.since(*at)))
}

/// Marks a member down if its process is gone, because heartbeats to it then fail without a timeout.
pub(crate) fn member_closed(
    server: &mut Member,
    now: LocalTime,
    peer: MachineId,
    reason: CloseReason,
    out: &mut Outbox<Ha>,
) {
    if super::is_mongodb(server) && reason != CloseReason::TimedOut {
        release_arbiter(server, now, peer, out);
        server.mongodb.heartbeats.sync_source.take_if(|source| *source == peer);
        stop_awaiting(server, peer);
        continue_catch_up(server, now, out);
    }
}

/// Returns how long this member refuses votes after a heartbeat, if it is a MongoDB arbiter: until the next one times out.
pub(crate) fn arbiter_lease_us(server: &Member) -> Option<Micros> {
    (super::is_mongodb(server) && server.is_arbiter(server.me))
        .then(|| server.raft_config().timing.heartbeat_us() + HEARTBEAT_TIMEOUT_US)
}

/// Lets an arbiter vote again if `peer`, which is not a healthy primary, is the one that it follows.
fn release_arbiter(server: &mut Member, now: LocalTime, peer: MachineId, out: &mut Outbox<Ha>) {
    if server.is_arbiter(server.me) && server.leader() == Some(peer) {
        out.cancel_timer(Timer::Raft(RaftTimer::Lease));
        server.step_raft(now, Input::Timer(RaftTimer::Lease), None, out);
    }
}

/// Steps down if a majority has been silent for an election timeout, and otherwise schedules the next check.
fn check_liveness(server: &mut Member, now: LocalTime, out: &mut Outbox<Ha>) {
    if server.leadership.is_none() || !server.raft_config().check_quorum {
        return;
    }
    let silent_us = |member: MachineId| match server.mongodb.heartbeats.heard_at.get(&member) {
        _ if member == server.me => 0,
        heard_at => heard_at.map_or(Micros::MAX, |at| now.since(*at)),
    };
    let mut silences: Vec<_> = server.members().into_iter().map(silent_us).collect();
    silences.sort_unstable();
    let majority_us = silences.get(silences.len() / 2).copied().unwrap_or(0);
    match server.raft_config().timing.base_us().saturating_sub(majority_us) {
        0 => server.step_raft(now, Input::QuorumLost, None, out),
        left_us => out.set_timer(Timer::Raft(RaftTimer::Quorum), left_us, left_us),
    }
}

/// Starts the catch-up phase of a member that has just won an election.
pub(crate) fn begin_catch_up(server: &mut Member, now: LocalTime) {
    let Core::Raft(core) = &server.core else { return };
    let timing = core.raft.config().timing;
    let interval_us = timing.heartbeat_us().max(1);
    let mut rng = Rng::keyed(server.config.seed, Domain::Tick, server.me.number().into(), now.us());
    let mut awaited = LiteMap::new();
    for member in core.raft.configuration().1.voters().filter(|member| *member != server.me) {
        let was_primary = server.followed.is_some_and(|(primary, _)| primary == member);
        let silent_us = match server.mongodb.heartbeats.heard_at.insert(member, now) {
            Some(heard_at) if was_primary => now.since(heard_at).saturating_sub(rng.below(interval_us)),
            _ => rng.below(HEARTBEAT_TIMEOUT_US + interval_us),
        };
        awaited.insert(member, now.after(catch_up_us(silent_us, interval_us, timing.base_us())));
    }
    server.mongodb.heartbeats.awaited = Some(awaited);
    server.mongodb.heartbeats.sync_source = None;
}

fn stop_awaiting(server: &mut Member, member: MachineId) {
    if let Some(awaited) = &mut server.mongodb.heartbeats.awaited {
        awaited.remove(&member);
    }
}

/// Starts serving if the catch-up phase is over, and otherwise sets its timer.
pub(crate) fn continue_catch_up(server: &mut Member, now: LocalTime, out: &mut Outbox<Ha>) {
    let Some(awaited) = &server.mongodb.heartbeats.awaited else { return };
    if let Some(end) = awaited.values().max().filter(|end| **end > now) {
        return out.set_timer(Timer::PrimaryCatchUp, end.since(now), end.since(now));
    }
    end_catch_up(server, out);
    // The members that were marked down may have been the majority.
    check_liveness(server, now, out);
    if let Some(Leadership { epoch, base, .. }) = server.leadership {
        server.start_serving(now, epoch, base, out);
    }
}

/// Ends the catch-up phase, if the member is in it.
pub(crate) fn end_catch_up(server: &mut Member, out: &mut Outbox<Ha>) {
    if server.mongodb.heartbeats.awaited.take().is_some() {
        out.cancel_timer(Timer::PrimaryCatchUp);
    }
}
