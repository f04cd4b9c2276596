//! MySQL Group Replication in single-primary mode. The agreed in-sync set is the group's membership.
//!
//! - A write, an election and a change of membership each need a majority of the current members.
//! - A silent member is expelled. One that stops leaves without waiting for a member that lags, and the majority shrinks with it.
//! - A member that has restarted has no vote until a working group admits it. Restarts therefore don't bring back a lost
//!   majority; the operator has to bootstrap a new group, or to force a smaller membership. `promote` does both.

use ha_lab_sim::{LocalTime, Micros, Outbox};

use crate::ha::config::{Config, Detection, SilenceLimit};
use crate::ha::master_standby::{DataNode, Master, State, data_nodes_of};
use crate::ha::message::Message;
use crate::ha::note::Note;
use crate::ha::parts::write_quorum::Confirmations;
use crate::ha::product::{Hold, ProductKind};
use crate::ha::system::Ha;
use crate::ha::topic::Topic;
use crate::ha::vocabulary::node_set::{bits, indexes};

/// The silence after which a member is suspected (XCom's `DETECTOR_LIVE_TIMEOUT`).
const SUSPICION_US: Micros = 5_000_000;
/// A suspicion is processed when it begins, and then at this interval (`SUSPICION_PROCESSING_THREAD_PERIOD`).
const PROCESSING_US: Micros = 15_000_000;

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
    let members = server.voter.in_sync.members;
    runs(&server.config).then(|| (members, majority_of(members)))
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
    runs(&server.config).then_some(Confirmations { from, needed, is_blocked: false })
}

/// Returns the nodes that the primary has heard within this time, and itself.
fn heard(server: &DataNode, master: &Master, now: LocalTime, within_us: Micros) -> u8 {
    let nodes = (0..).zip(&master.peers).filter(|(_, peer)| now.since(peer.heard_at) <= within_us);
    bits(nodes.map(|(node, _)| node)) | 1 << server.index
}

/// Whether this is a primary, and the members that it does not suspect are not a majority.
pub fn lacks_group_majority(server: &DataNode, now: LocalTime) -> bool {
    server.as_master().filter(|_| runs(&server.config)).is_some_and(|master| {
        let members = master.in_sync.members;
        ((heard(server, master, now, SUSPICION_US) & members).count_ones() as usize) < majority_of(members)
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
            Message::SetInSync { epoch: master.epoch, set: master.in_sync },
        );
    }
    update_group(server, now, out);
}

/// Proposes to remove or add one member, so that the old and the new majority overlap.
pub(crate) fn update_group(server: &mut DataNode, now: LocalTime, out: &mut Outbox<Ha>) {
    let Some(master) = server.as_master().filter(|master| master.proposed.is_none()) else { return };
    let (members, present) =
        (master.in_sync.members, heard(server, master, now, server.silence_limit_us()) & !server.shutdown.absent);
    let has_joined = |node: &u8| master.peers[usize::from(*node)].keeps_up(SUSPICION_US);
    let changed = indexes(members & !present).chain(indexes(present & !members).filter(has_joined)).next();
    if let Some(node) = changed.filter(|_| !lacks_group_majority(server, now)) {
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

/// Starts outside the group, after a restart.
pub(crate) fn leave_group(server: &mut DataNode, out: &mut Outbox<Ha>) {
    if runs(&server.config) {
        server.election.hold = Some(Hold::OutsideGroup);
        out.note(Note::Held(Hold::OutsideGroup));
    }
}

/// Whether this node ignores a message of the group. It joins when it learns that its previous incarnation is gone.
pub(crate) fn is_outside_group(server: &mut DataNode, body: &Message) -> bool {
    match body {
        _ if server.election.hold != Some(Hold::OutsideGroup) => false,
        Message::Request { .. } | Message::Check { .. } => false,
        Message::SetInSync { set, .. } if !set.has(server.index) => {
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
