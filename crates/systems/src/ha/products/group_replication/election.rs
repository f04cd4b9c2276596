//! The choice of the primary (`sort_members_for_election`): the member with the lowest `server_uuid`, which in the lab is the
//! first by name.
//!
//! Logs aren't compared. A member that lags first learns the missing transactions from one that has them.

use std::rc::Rc;

use ha_lab_sim::{LocalTime, MachineId, Outbox};

use super::{Message, electorate, send, view};
use crate::ha::master_standby::{DataNode, State};
use crate::ha::message::{Pos, Refusal, Timer};
use crate::ha::parts::log::Log;
use crate::ha::parts::voter::VoteRequest;
use crate::ha::system::Ha;
use crate::ha::vocabulary::node_set::{bits, indexes};
use crate::ha::wait::{Goal, Wait};

/// Whether this node could become the primary.
pub(super) fn may_lead(server: &DataNode) -> bool {
    server.voter.remembers
        && server.voter.in_sync.has(server.index)
        && server.config.is_candidate(server.index)
        && !server.is_outdated()
        && !server.disk.read_only
        && !server.is_stopping()
}

/// Returns the members that this node would rather elect than a candidate.
fn preferred(server: &DataNode, now: LocalTime, candidate: MachineId) -> u8 {
    let (Some((members, _)), Some(candidate)) = (electorate(server), server.config.layout.data_index(candidate)) else {
        return 0;
    };
    let is_eligible = |node: &u8| match usize::from(*node) {
        node if server.voter.master == Some(server.config.layout.data[node]) => false,
        node if node == server.index => may_lead(server),
        node => super::own(server).peers.get(node).is_some_and(|peer| peer.said.may_lead),
    };
    bits(indexes(members & view::heard(server, now) & ((1 << candidate) - 1)).filter(is_eligible))
}

/// Returns whether this node ignores a request for its vote. Otherwise it sends its log to a candidate that lags.
pub(super) fn ignores_candidate(
    server: &DataNode,
    now: LocalTime,
    candidate: MachineId,
    request: VoteRequest,
    out: &mut Outbox<Ha>,
) -> bool {
    let (refusal, is_first) = (server.would_say(candidate, request), preferred(server, now, candidate) == 0);
    if refusal == Refusal::BehindMe && is_first {
        send(candidate, Message::Log(Rc::new(server.log.clone())), out);
    }
    refusal == Refusal::None && request.handover == 0 && !is_first
}

/// Takes over a longer log, and asks for the votes again.
pub(super) fn learn(server: &mut DataNode, log: &Log, out: &mut Outbox<Ha>) {
    let is_electing = matches!(server.state, State::Standby | State::Candidate(_)) && server.voter.suspects;
    if is_electing && server.voter.chosen.is_none() && log.last() > server.log.last() {
        server.replace_log(log, out);
        server.state = State::Standby;
        out.set_timer(Timer::Canvass, 0, 0);
    }
}

/// Returns the end of the log with which a candidate ends up asking for this node's vote.
pub(crate) fn learned_end(server: &DataNode, last: Pos) -> Pos {
    if super::runs(&server.config) { last.max(server.log.last()) } else { last }
}

/// Returns the wait for the failure of every member that this node would rather elect.
pub(crate) fn wait_for_no_preferred_member(server: &DataNode, now: LocalTime, candidate: MachineId) -> Wait {
    Wait::each(indexes(preferred(server, now, candidate)).map(usize::from).map(|node| {
        let machine = server.config.layout.data[node];
        if node == server.index { Wait::NEVER } else { Wait::Answer(machine, Goal::Reply).fails() }
    }))
}
