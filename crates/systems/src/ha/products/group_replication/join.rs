//! The state exchange with a node that joins (`gcs_xcom_state_exchange.cc`). No transaction commits until every member has the
//! newcomer's state.
//!
//! A newcomer that the leader hears, but another member doesn't, therefore blocks all writes.

use ha_lab_sim::{CloseReason, Domain, LocalTime, MachineId, Micros, Outbox, Rng};

use super::view::{self, TICK_US};
use super::{Member, Peer, Timer, members};
use crate::ha::master_standby::DataNode;
use crate::ha::message::Timer as NodeTimer;
use crate::ha::system::Ha;
use crate::ha::vocabulary::node_set::{bits, indexes};
use crate::ha::wait::{Goal, Query, Timeout, Wait};

/// The longest measured pause of a join over working connections.
const EXCHANGE_US: Micros = 450_000;
/// XCom replaces a connection at the third ping that shows it to be broken (`pre_process_incoming_ping`).
const RECONNECTION_US: Micros = 2 * TICK_US;

/// Returns the newcomers that don't hear all of these members.
pub(super) fn incomplete(server: &DataNode, newcomers: u8, members: u8) -> u8 {
    bits(indexes(newcomers).filter(|node| members & !super::own(server).peers[usize::from(*node)].said.hears != 0))
}

/// Whether writes wait for a state exchange.
pub(super) fn blocks_writes(server: &DataNode) -> bool {
    server.product.get::<Member>().is_some_and(|own| own.is_exchanging) || blockers(server) != 0
}

fn blockers(server: &DataNode) -> u8 {
    view::current(server).map_or(0, |view| view.joining & !members(server))
}

/// Notes a peer that has closed its connections as it went silent. A machine that has crashed leaves them open.
pub(super) fn on_closed(server: &mut DataNode, now: LocalTime, peer: usize, reason: CloseReason) {
    let peer = super::own_mut(server).peer(peer);
    peer.has_closed |= reason == CloseReason::Reset && peer.heard_at.is_some_and(|at| now.since(at) <= TICK_US);
}

/// Begins the exchange with a node that the primary admits. After a quick reboot, XCom still has its old connection in about
/// half of the recorded runs.
pub(super) fn begin_exchange(server: &mut DataNode, now: LocalTime, node: u8, out: &mut Outbox<Ha>) {
    let mut rng = rng(server, now);
    let peer = super::own_mut(server).peer(node.into());
    let is_broken = !std::mem::take(&mut peer.has_closed) && peer.said.is_quick_restart && rng.below(2) == 0;
    let (least_us, most_us) = if is_broken { (RECONNECTION_US, RECONNECTION_US + TICK_US) } else { (0, EXCHANGE_US) };
    super::own_mut(server).is_exchanging = true;
    out.set_timer(NodeTimer::Group(Timer::Exchange), least_us, most_us);
}

/// Returns how long a new primary waits for the old one, which has restarted and keeps asking to join. It asks for about a
/// third of the time, and sleeps in between. If it is admitted right after its expulsion, both changes make one view, and the
/// election waits for the state exchange.
pub(crate) fn delay_promotion_us(server: &mut DataNode, now: LocalTime) -> Micros {
    let mut rng = rng(server, now);
    let Some(Member { peers, .. }) = server.product.get_mut() else { return 0 };
    let is_asking = |peer: &Peer| peer.asked_at.is_some_and(|at| now.since(at) < 2 * TICK_US);
    let old_primary =
        indexes(server.shutdown.absent).map(usize::from).find(|node| peers.get(*node).is_some_and(is_asking));
    let Some(node) = old_primary.filter(|_| rng.below(3) == 0) else { return 0 };
    peers[node].has_closed = true;
    RECONNECTION_US + rng.below(TICK_US)
}

fn rng(server: &DataNode, now: LocalTime) -> Rng {
    Rng::keyed(server.config.seed, Domain::Tick, server.me.number().into(), now.us())
}

pub(super) fn end_exchange(server: &mut DataNode, now: LocalTime, out: &mut Outbox<Ha>) {
    super::own_mut(server).is_exchanging = false;
    server.commit(now, out);
}

/// Returns what a member waits for before it takes part in a commit: the state of every newcomer.
pub(crate) fn wait_for_newcomers(server: &DataNode) -> Wait {
    Wait::each(machines(server, blockers(server)).map(|node| Wait::Answer(node, Goal::Reply)))
}

/// Returns what a primary waits for, if a state exchange blocks its writes.
pub(crate) fn wait_for_exchange(server: &DataNode, query: Query<'_>) -> Option<Wait> {
    let alive = view::current(server).filter(|view| view.joining != 0).map_or(0, |view| view.alive & members(server));
    let all_members = Wait::each(machines(server, alive).map(|member| Wait::Answer(member, Goal::Copy)));
    let left_us = if alive == 0 { query.left_us(NodeTimer::Group(Timer::Exchange)) } else { 3 * TICK_US + EXCHANGE_US };
    let wait = [wait_for_newcomers(server), all_members, Wait::Timer(Timeout::Reconnection, left_us)];
    blocks_writes(server).then(|| Wait::each(wait))
}

fn machines(server: &DataNode, nodes: u8) -> impl Iterator<Item = MachineId> {
    indexes(nodes & !(1 << server.index)).map(|node| server.config.layout.data[usize::from(node)])
}
