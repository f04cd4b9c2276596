//! The messages, timers and notes of a group's members.

use std::rc::Rc;

use ha_lab_sim::MachineId;
use serde::Serialize;

use super::view::View;
use crate::ha::parts::log::Log;

/// A message between two members.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// The sender is alive.
    Alive(Alive),
    /// The sender has expelled itself.
    Left,
    /// The sender has restarted, and asks to join before its previous incarnation has been expelled.
    Join,
    /// The sender's log, for a member that is to become the primary.
    Log(Rc<Log>),
}

/// What a member says about itself once a second.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Alive {
    pub(super) view: View,
    /// The nodes that it hears, as a bit set.
    pub(super) hears: u8,
    /// Whether it could become the primary.
    pub(super) may_lead: bool,
    /// Whether it restarted before the group had expelled it.
    pub(super) is_quick_restart: bool,
}

/// A timer of a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Timer {
    /// The next run of the failure detector.
    Tick,
    /// A suspicion times out.
    Expulsion,
    /// The state exchange with a new member ends.
    Exchange,
}

/// A change of the group's view, which its leader notes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Note {
    /// The group suspects a member.
    Unreachable {
        /// The member that the leader doesn't hear.
        member: MachineId,
    },
    /// A node that is joining doesn't hear every member, which blocks writes.
    JoinBlocked {
        /// The node.
        node: MachineId,
    },
}
