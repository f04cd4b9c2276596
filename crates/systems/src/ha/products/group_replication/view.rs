//! The group's view of who is reachable (`xcom_detector.cc`), and the expulsions that follow from it
//! (`Gcs_suspicions_manager`).
//!
//! 1. Every member tells all others once a second that it is alive.
//! 2. The oldest member that a member hears is its *leader*, which need not be the primary. A leader that hears a majority
//!    publishes whom it hears. The members pass this view on, so it also reaches those that the leader can't.
//! 3. A member that the view lacks for the expel timeout is expelled, even if others still hear it.
//!
//! If the link between the two oldest members is cut, each takes itself for the leader, and either can be expelled.

use ha_lab_sim::{LocalTime, Micros, Outbox};

use super::{Alive, Member, Message, Note, SUSPICION_US, Timer, join, majority_of, members, send, set_timer};
use crate::ha::decision::{Decision, Explain as _, Reason, Role};
use crate::ha::master_standby::{DataNode, State};
use crate::ha::message::Timer as NodeTimer;
use crate::ha::note::{self, StepDown};
use crate::ha::product::Hold;
use crate::ha::system::Ha;
use crate::ha::vocabulary::node_set::{bits, indexes};

/// The interval of `alive_task` and `detector_task`.
pub(super) const TICK_US: Micros = 1_000_000;

/// XCom's global view. The sets are bit sets of data nodes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct View {
    /// The epoch of the membership, the view's number and its leader. The greatest replaces all others.
    id: (u32, u32, u8),
    members: u8,
    /// The members that the leader hears, and the nodes that may join.
    pub(super) alive: u8,
    /// The nodes that the leader hears and that want to join, but don't hear every member.
    pub(super) joining: u8,
    /// The number of the view in which each member joined.
    joined: [u32; u8::BITS as usize],
}

impl View {
    pub(super) fn has(self, node: usize) -> bool {
        self.members >> node & 1 == 1
    }

    fn suspects(self) -> u8 {
        self.members & !self.alive
    }
}

/// Returns how long a suspicion lasts before the expulsion.
fn expel_us(server: &DataNode) -> Micros {
    server.silence_limit_us().saturating_sub(SUSPICION_US + server.config.nodes.detection.heartbeat_us)
}

/// Returns the view, unless it is older than the primary that this node knows.
pub(super) fn current(server: &DataNode) -> Option<View> {
    let view = server.product.get::<Member>()?.view;
    (view.id.0 >= server.voter.in_sync.epoch).then_some(view)
}

/// Returns this node and those that it hears.
pub(super) fn heard(server: &DataNode, now: LocalTime) -> u8 {
    let limit_us = SUSPICION_US.min(server.silence_limit_us());
    let peers = (0..).zip(&super::own(server).peers);
    bits(peers.filter(|(_, peer)| peer.heard_at.is_some_and(|at| now.since(at) < limit_us)).map(|(node, _)| node))
        | 1 << server.index
}

fn hears_majority(server: &DataNode, now: LocalTime) -> bool {
    (heard(server, now) & members(server)).count_ones() as usize >= majority_of(members(server))
}

/// Returns the members whose suspicion has timed out.
pub(super) fn expelled(server: &DataNode, now: LocalTime) -> u8 {
    let has_timed_out = |at: LocalTime| now.since(at) >= expel_us(server);
    let peers = (0..).zip(&super::own(server).peers);
    bits(peers.filter(|(_, peer)| peer.suspected_at.is_some_and(has_timed_out)).map(|(node, _)| node))
}

/// Whether the view lacks the primary that this node follows.
pub(super) fn suspects_primary(server: &DataNode) -> bool {
    let primary = server.voter.master.and_then(|master| server.config.layout.data_index(master));
    current(server).zip(primary).is_some_and(|(view, primary)| view.suspects() >> primary & 1 == 1)
}

/// Runs the failure detector, and tells the others that this node is alive.
pub(super) fn tick(server: &mut DataNode, now: LocalTime, out: &mut Outbox<Ha>) {
    set_timer(Timer::Tick, TICK_US, out);
    if server.election.hold != Some(Hold::OutsideGroup) {
        publish(server, now, out);
        announce(server, now, out);
    } else if super::own(server).is_quick_restart {
        for node in server.other_holders() {
            send(node, Message::Join, out);
        }
    }
}

fn announce(server: &DataNode, now: LocalTime, out: &mut Outbox<Ha>) {
    let alive = Alive {
        view: super::own(server).view,
        hears: heard(server, now),
        may_lead: super::election::may_lead(server),
        is_quick_restart: super::own(server).is_quick_restart,
    };
    for node in server.other_holders() {
        send(node, Message::Alive(alive), out);
    }
}

/// Replaces the view if this node is the leader, and sees something else.
fn publish(server: &mut DataNode, now: LocalTime, out: &mut Outbox<Ha>) {
    let (old, members, heard, me) = (super::own(server).view, members(server), heard(server, now), server.index as u8);
    let number = old.id.1 + 1;
    let joined = std::array::from_fn(|node| if old.has(node) { old.joined[node] } else { number });
    let leader = indexes(members & heard).min_by_key(|node| (old.suspects() >> node & 1, joined[usize::from(*node)]));
    if leader != Some(me) || !hears_majority(server, now) {
        return;
    }
    let epoch = server.voter.in_sync.epoch;
    let joining = join::incomplete(server, heard & !members, heard & members);
    let view = View { id: (epoch, number, me), members, alive: heard & !joining, joining, joined };
    if epoch < old.id.0 || (epoch, members, view.alive, joining) == (old.id.0, old.members, old.alive, old.joining) {
        return;
    }
    let machine = |node: u8| server.config.layout.data[usize::from(node)];
    let suspects = indexes(view.suspects() & !old.suspects()).map(|node| Note::Unreachable { member: machine(node) });
    let blockers = indexes(joining & !old.joining).map(|node| Note::JoinBlocked { node: machine(node) });
    suspects.chain(blockers).for_each(|it| out.note(note::Note::Group(it)));
    adopt(server, now, view, out);
}

/// Handles another node's sign of life. A node outside the group only notes it.
pub(super) fn on_alive(server: &mut DataNode, now: LocalTime, from: usize, alive: Alive, out: &mut Outbox<Ha>) {
    let peer = super::own_mut(server).peer(from);
    (peer.heard_at, peer.said) = (Some(now), alive);
    super::own_mut(server).left &= !(1 << from);
    if server.election.hold == Some(Hold::OutsideGroup) {
        let was_member = alive.view.has(server.index);
        let own = super::own_mut(server);
        own.is_quick_restart |= own.has_restarted && was_member;
    } else if alive.view.id > super::own(server).view.id {
        adopt(server, now, alive.view, out);
        announce(server, now, out);
    }
}

fn adopt(server: &mut DataNode, now: LocalTime, view: View, out: &mut Outbox<Ha>) {
    let old = std::mem::replace(&mut super::own_mut(server).view, view);
    for node in indexes(view.suspects() | old.suspects()) {
        let suspected_at = &mut super::own_mut(server).peer(node.into()).suspected_at;
        *suspected_at = (view.suspects() >> node & 1 == 1).then(|| suspected_at.unwrap_or(now));
    }
    let new_suspects = view.suspects() & !old.suspects();
    let primary = server.voter.master.and_then(|master| server.config.layout.data_index(master));
    let heartbeat_us = server.config.nodes.detection.heartbeat_us;
    // A secondary that doesn't hear the primary has its own timeout, which the others' votes must not miss.
    let hears_primary = now.since(server.voter.detector.heard_at()) + heartbeat_us < SUSPICION_US;
    if new_suspects >> server.index & 1 == 1 {
        set_timer(Timer::Expulsion, expel_us(server), out);
    } else if hears_primary && primary.is_some_and(|primary| new_suspects >> primary & 1 == 1) {
        set_timer(Timer::Expulsion, expel_us(server).saturating_sub(heartbeat_us), out);
    }
    if old.joining != 0 {
        server.commit(now, out);
    }
}

/// Handles the timeout of a suspicion that this node doesn't share: of itself, or of a primary that it still hears.
pub(super) fn on_expulsion(server: &mut DataNode, now: LocalTime, out: &mut Outbox<Ha>) {
    let is_suspected = current(server).is_some_and(|view| view.suspects() >> server.index & 1 == 1);
    let is_settled = matches!(server.state, State::Standby | State::Candidate(_) | State::Master(_));
    if is_suspected && is_settled && hears_majority(server, now) {
        expel_self(server, now, out);
    } else if suspects_primary(server) && server.state == State::Standby && !server.voter.suspects {
        server.voter.suspects = true;
        out.cancel_timer(NodeTimer::Silence);
        out.decides(|| (Decision::Implied(Role::Suspects), vec![Reason::Timer]));
        super::expel_master(server);
        server.start_failover(now, out);
    }
}

/// Leaves the group. A member does this itself, in case the leader that suspected it has failed since.
fn expel_self(server: &mut DataNode, now: LocalTime, out: &mut Outbox<Ha>) {
    server.step_down(now, StepDown::Removed, out);
    server.state = State::Standby;
    (server.voter.master, server.voter.suspects, server.standby.linked) = (None, true, false);
    out.cancel_timer(NodeTimer::Silence);
    out.cancel_timer(NodeTimer::Canvass);
    for node in server.other_holders() {
        send(node, Message::Left, out);
    }
    let own = super::own_mut(server);
    (own.has_restarted, own.is_quick_restart) = (false, false);
    super::leave_group(server, out);
}
