//! MySQL Group Replication in single-primary mode. The agreed in-sync set is the group's membership.
//!
//! - A write, an election and a change of membership each need a majority of the current members.
//! - A silent member is expelled. One that stops leaves without waiting for a member that lags, and the majority shrinks with it.
//! - A member that has restarted has no vote until a working group admits it. Restarts therefore don't bring back a lost
//!   majority; the operator has to bootstrap a new group, or to force a smaller membership. `promote` does both.
//!
//! `view` decides who is expelled, `election` who becomes the primary, and `join` how a new member delays writes.

pub(super) mod election;
pub(super) mod join;
mod view;
mod vocabulary;

use ha_lab_sim::{Input, LocalTime, MachineId, Micros, Outbox};
pub use vocabulary::{Alive, Message, Note, Timer};

use crate::ha::config::{Config, Detection, SilenceLimit};
use crate::ha::master_standby::{DataNode, Master, State, data_nodes_of};
use crate::ha::message::{Message as NodeMessage, Timer as NodeTimer};
use crate::ha::note;
use crate::ha::parts::durable::Durable;
use crate::ha::parts::voter::VoteRequest;
use crate::ha::parts::write_quorum::Confirmations;
use crate::ha::product::{Hold, ProductKind};
use crate::ha::system::Ha;
use crate::ha::topic::Topic;
use crate::ha::vocabulary::node_set::{bits, indexes};

/// The silence after which a member is suspected (XCom's `DETECTOR_LIVE_TIMEOUT`).
const SUSPICION_US: Micros = 5_000_000;
/// A suspicion is processed when it begins, and then at this interval (`SUSPICION_PROCESSING_THREAD_PERIOD`).
const PROCESSING_US: Micros = 15_000_000;

/// The state of a member.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Member {
    view: view::View,
    /// What it knows of each data node.
    peers: Vec<Peer>,
    /// The member that has expelled itself since the last recorded membership, as a bit set. Only one counts, so that the old
    /// and the new majority overlap.
    left: u8,
    has_restarted: bool,
    /// Whether it restarted before the group had expelled it.
    is_quick_restart: bool,
    /// Whether it is a primary that is admitting a member.
    is_exchanging: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Peer {
    heard_at: Option<LocalTime>,
    said: Alive,
    /// Since when the view has lacked it.
    suspected_at: Option<LocalTime>,
    /// Whether its connections from before its last failure are closed.
    has_closed: bool,
    /// When it last asked to join after a quick restart.
    asked_at: Option<LocalTime>,
}

impl Member {
    /// Returns the state of a node that has just started, if it is a member of a group.
    pub(in crate::ha::products) fn start(config: &Config, _: &Durable) -> Option<Self> {
        runs(config).then(Self::default)
    }

    fn peer(&mut self, node: usize) -> &mut Peer {
        self.peers.resize(self.peers.len().max(node + 1), Peer::default());
        &mut self.peers[node]
    }
}

fn send(to: MachineId, message: Message, out: &mut Outbox<Ha>) {
    out.datagram(to, NodeMessage::Group(Box::new(message)));
}

fn set_timer(timer: Timer, after_us: Micros, out: &mut Outbox<Ha>) {
    out.set_timer(NodeTimer::Group(timer), after_us, after_us);
}

/// Returns the members, as this node knows them.
fn members(server: &DataNode) -> u8 {
    server.as_master().map_or(server.voter.in_sync, |master| master.in_sync).members
}

/// Starts the failure detector. After a restart, the node is outside the group.
pub(crate) fn start(server: &mut DataNode, now: LocalTime, first: bool, out: &mut Outbox<Ha>) {
    if !runs(&server.config) {
        return;
    }
    out.set_timer(NodeTimer::Group(Timer::Tick), view::TICK_US, 2 * view::TICK_US);
    if first {
        for node in indexes(members(server)) {
            own_mut(server).peer(node.into()).heard_at = Some(now);
        }
    } else {
        own_mut(server).has_restarted = true;
        leave_group(server, out);
    }
}

/// Handles the group's own inputs, and returns whether the data node must not get this one.
pub(crate) fn takes_input(server: &mut DataNode, now: LocalTime, input: &Input<Ha>, out: &mut Outbox<Ha>) -> bool {
    match *input {
        _ if !runs(&server.config) => return false,
        Input::Timer(NodeTimer::Group(Timer::Tick)) => view::tick(server, now, out),
        Input::Timer(NodeTimer::Group(Timer::Expulsion)) => view::on_expulsion(server, now, out),
        Input::Timer(NodeTimer::Group(Timer::Exchange)) => join::end_exchange(server, now, out),
        Input::Message { from, ref body, .. } => return takes_message(server, now, from, body, out),
        Input::Closed { peer, reason } if let Some(peer) = server.config.layout.data_index(peer) => {
            join::on_closed(server, now, peer, reason);
            return false;
        }
        _ => return false,
    }
    true
}

fn takes_message(
    server: &mut DataNode,
    now: LocalTime,
    from: MachineId,
    body: &NodeMessage,
    out: &mut Outbox<Ha>,
) -> bool {
    match *body {
        NodeMessage::Group(ref message) if let Some(sender) = server.config.layout.data_index(from) => {
            match &**message {
                Message::Alive(alive) => view::on_alive(server, now, sender, *alive, out),
                Message::Left if own(server).left & members(server) == 0 => {
                    own_mut(server).left = 1 << sender;
                }
                Message::Left => {}
                Message::Join => own_mut(server).peer(sender).asked_at = Some(now),
                Message::Log(log) => election::learn(server, log, out),
            }
            true
        }
        _ if is_outside_group(server, body) => true,
        NodeMessage::Canvass { epoch, last, handover, pre } => {
            election::ignores_candidate(server, now, from, VoteRequest { epoch, last, handover, pre }, out)
        }
        // The primary has been expelled, although this node still hears it.
        NodeMessage::Heartbeat { epoch, .. }
        | NodeMessage::Append { epoch, .. }
        | NodeMessage::SetInSync { epoch, .. } => {
            epoch == server.voter.master_epoch && server.voter.suspects && view::suspects_primary(server)
        }
        _ => false,
    }
}

/// Lets a new primary remove a member that has expelled itself, which counts as agreeing.
pub(crate) fn inherit_departure(server: &mut DataNode) {
    if let (State::Master(master), Some(own)) = (&mut server.state, server.product.get_mut::<Member>()) {
        let left = std::mem::take(&mut own.left) & master.in_sync.members;
        master.shot |= u32::from(left);
        server.shutdown.absent |= left;
    }
}

/// Returns the detection that is in effect, given one whose timeout is the time to suspect plus the expel timeout.
pub fn expel_detection(mut detection: Detection) -> Detection {
    if let SilenceLimit::Missed { heartbeats } = &mut detection.limit
        && let Some(expel_us) = (u64::from(*heartbeats) * detection.heartbeat_us).checked_sub(SUSPICION_US)
    {
        // XCom's detector looks once a second, which adds one heartbeat.
        *heartbeats =
            1 + (SUSPICION_US + expel_us.next_multiple_of(PROCESSING_US)).div_ceil(detection.heartbeat_us) as u32;
    }
    detection
}

fn majority_of(members: u8) -> usize {
    members.count_ones() as usize / 2 + 1
}

/// Whether the data nodes are the members of a group.
pub fn runs(config: &Config) -> bool {
    config.runs(ProductKind::GroupReplication)
}

/// Whether this is a group, and the messages on a topic only stand in for its agreement on a new view.
pub(crate) fn lacks_messages_on(config: &Config, topic: Topic) -> bool {
    runs(config) && matches!(topic, Topic::PreVote | Topic::Vote | Topic::Handover)
}

/// Returns the group's members as a bit set, and how many of them are a majority.
pub fn electorate(server: &DataNode) -> Option<(u8, usize)> {
    let members = server.voter.in_sync.members & !server.product.get::<Member>()?.left;
    Some((members, majority_of(members)))
}

/// Returns how long a member waits before an election. When the primary leaves, all get the new view first, so none is refused
/// for asking too early.
pub(crate) fn view_change_us(server: &DataNode) -> Micros {
    if runs(&server.config) && server.voter.master_has_stopped() { server.config.vote_round_trip_us } else { 0 }
}

/// Whether a majority of a group agrees to a change: the machines that have recorded it, and the nodes that are leaving.
pub(crate) fn is_agreed(config: &Config, primary: &Master, recorded_by: u32) -> Option<bool> {
    let members = primary.in_sync.members;
    let agreeing = (data_nodes_of(config, recorded_by) | primary.shot as u8) & members;
    runs(config).then(|| agreeing.count_ones() as usize >= majority_of(members))
}

/// Returns the confirmations that make a majority together with the primary.
pub(crate) fn group_majority(server: &DataNode, master: &Master) -> Option<Confirmations> {
    let members = master.in_sync.members;
    let (from, needed) = (members & !(1 << server.index), majority_of(members) as u8 - 1);
    runs(&server.config).then(|| Confirmations { from, needed, is_blocked: join::blocks_writes(server) })
}

/// Returns the primary, and the nodes that answer it.
fn heard(server: &DataNode, master: &Master, now: LocalTime) -> u8 {
    let nodes = (0..).zip(&master.peers).filter(|(_, peer)| now.since(peer.heard_at) <= SUSPICION_US);
    bits(nodes.map(|(node, _)| node)) | 1 << server.index
}

/// Whether this is a primary, and the members that it does not suspect are not a majority.
pub fn lacks_group_majority(server: &DataNode, now: LocalTime) -> bool {
    server.as_master().filter(|_| runs(&server.config)).is_some_and(|master| {
        let members = master.in_sync.members;
        ((heard(server, master, now) & members).count_ones() as usize) < majority_of(members)
    })
}

/// With each heartbeat: updates the membership, and lets the nodes outside it join.
pub(crate) fn check_group(server: &mut DataNode, now: LocalTime, out: &mut Outbox<Ha>) {
    let Some(master) = server.as_master().filter(|_| runs(&server.config) && !lacks_group_majority(server, now)) else {
        return;
    };
    for node in indexes(server.holders & !master.in_sync.members) {
        out.datagram(
            server.config.layout.data[usize::from(node)],
            NodeMessage::SetInSync { epoch: master.epoch, set: master.in_sync },
        );
    }
    update_group(server, now, out);
}

/// Proposes to remove or add one member, so that the old and the new majority overlap.
pub(crate) fn update_group(server: &mut DataNode, now: LocalTime, out: &mut Outbox<Ha>) {
    let Some(master) = server.as_master().filter(|master| master.proposed.is_none()) else { return };
    let (members, gone) = (master.in_sync.members, view::expelled(server, now) | server.shutdown.absent);
    let newcomers = view::current(server).map_or(0, |view| view.alive) & heard(server, master, now) & !members & !gone;
    let has_joined = |node: &u8| master.peers[usize::from(*node)].keeps_up(SUSPICION_US);
    let changed = indexes(members & gone & !(1 << server.index)).chain(indexes(newcomers).filter(has_joined)).next();
    if let Some(node) = changed.filter(|_| !lacks_group_majority(server, now)) {
        if members >> node & 1 == 0 {
            join::begin_exchange(server, now, node, out);
        }
        server.propose_in_sync(now, members ^ 1 << node, out);
    }
}

/// Whether a member that is stopping has no transaction that waits for the majority.
pub(crate) fn may_leave_group(server: &DataNode) -> bool {
    server.as_master().is_none_or(|master| master.waiting.is_empty())
}

/// Marks a silent primary, so that this node expels it if it is elected.
pub(crate) fn expel_master(server: &mut DataNode) {
    let master = server.voter.master.filter(|_| runs(&server.config));
    server.shutdown.absent |= bits(master.and_then(|master| Some(server.config.layout.data_index(master)? as u8)));
}

/// Removes a primary that has announced its stop.
pub(crate) fn master_leaves_group(server: &mut DataNode, master: usize) {
    if runs(&server.config) {
        server.voter.in_sync.members &= !(1 << master);
        server.voter.in_sync.version += 1;
    }
}

fn leave_group(server: &mut DataNode, out: &mut Outbox<Ha>) {
    server.election.hold = Some(Hold::OutsideGroup);
    out.note(note::Note::Held(Hold::OutsideGroup));
}

/// Whether this node ignores a message of the group. It joins when it learns that its previous incarnation is gone.
fn is_outside_group(server: &mut DataNode, body: &NodeMessage) -> bool {
    match body {
        _ if server.election.hold != Some(Hold::OutsideGroup) => false,
        NodeMessage::Request { .. } | NodeMessage::Check { .. } => false,
        NodeMessage::SetInSync { set, .. } if !set.has(server.index) => {
            server.election.hold = None;
            false
        }
        _ => true,
    }
}

/// Makes this node a group of its own, on the operator's command. On a primary that has lost its majority, that is
/// `group_replication_force_members`.
pub(crate) fn bootstrap_group(server: &mut DataNode, now: LocalTime, out: &mut Outbox<Ha>) {
    let (me, is_member, is_blocked) = (1 << server.index, runs(&server.config), lacks_group_majority(server, now));
    match &mut server.state {
        State::Standby | State::Candidate(_) if is_member => server.voter.in_sync.members = me,
        State::Master(master) if is_blocked => {
            master.in_sync.members = me;
            server.propose_in_sync(now, me, out);
        }
        _ => {}
    }
}

fn own(node: &DataNode) -> &Member {
    node.product.get().expect("the node is a member of a group")
}

fn own_mut(node: &mut DataNode) -> &mut Member {
    node.product.get_mut().expect("the node is a member of a group")
}
