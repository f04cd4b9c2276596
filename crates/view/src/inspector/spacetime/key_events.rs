//! Classifies key events, and places their marks on the lanes.

use ha_lab_sim::{Event, MachineId, Scope, SimTime, Status};
use ha_lab_systems::ha::ingress::VrrpState;
use ha_lab_systems::ha::manager::{raft, zab};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::protection::BreakerState;
use ha_lab_systems::ha::{Ha, service};

use crate::stage::marks::{Mark, Shape, Tint};
use ha_lab_systems::ha::{Impact, about};

/// The kind of a key event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum EventKind {
    /// A fault.
    Fault,
    /// A repair, or a machine that is starting or up again.
    Repair,
    /// An operator command.
    Order,
    /// A node became master or leader.
    Promotion,
    /// A master or leader stepped down.
    StepDown,
    /// Failure detection, a vote or an election.
    Election,
    /// Fencing of an old master.
    Fencing,
    /// Any other key event.
    Other,
}

impl EventKind {
    /// Classifies an event. Returns `None` if it isn't a key event, or is a machine's initial start.
    pub fn of(at: SimTime, event: &Event<Ha>) -> Option<Self> {
        match event {
            Event::Fault { fault, .. } => Some(match Impact::of(fault) {
                Impact::Harm => Self::Fault,
                Impact::Repair => Self::Repair,
                Impact::Order => Self::Order,
            }),
            Event::Machine { status: Status::Up, .. } if at == SimTime::ZERO => None,
            Event::Machine { status: Status::Up | Status::Starting | Status::Booting, .. } => Some(Self::Repair),
            Event::Machine { .. } => Some(Self::Fault),
            Event::Note { note, .. } if note.is_key_event() => Some(Self::of_note(note)),
            _ => None,
        }
    }

    fn of_note(note: &Note) -> Self {
        match note {
            Note::BecameMaster { .. } => Self::Promotion,
            Note::SteppedDown { .. }
            | Note::Raft(raft::Note::SteppedDown { .. })
            | Note::Zab(zab::Note::SteppedDown { .. }) => Self::StepDown,
            Note::Suspected { .. }
            | Note::NoMaster { .. }
            | Note::Canvassing { .. }
            | Note::CanvassFailed { .. }
            | Note::Voted { .. }
            | Note::Decided { .. }
            | Note::Raft(
                raft::Note::BecamePreCandidate { .. }
                | raft::Note::BecameCandidate { .. }
                | raft::Note::BecameLeader { .. }
                | raft::Note::VoteGranted { .. }
                | raft::Note::VoteRefused { .. },
            )
            | Note::Zab(zab::Note::Looking { .. } | zab::Note::Elected { .. } | zab::Note::Voted { .. }) => {
                Self::Election
            }
            Note::FenceOrdered { .. } | Note::FenceFailed { .. } | Note::Fenced { .. } | Note::StaleRefused { .. } => {
                Self::Fencing
            }
            Note::OperatorCalled { .. } | Note::OperatorActs { .. } | Note::SwitchoverBegan { .. } => Self::Order,
            Note::Poisoned { .. } | Note::TurnedGray { .. } | Note::DiskFailed | Note::QueueFull { .. } => Self::Fault,
            Note::Recovered | Note::Trusted { .. } => Self::Repair,
            Note::Service(note) => match note {
                service::Note::Vrrp { state: VrrpState::Master, .. } => Self::Election,
                service::Note::Vrrp { state: VrrpState::Fault, .. } => Self::StepDown,
                service::Note::Breaker { state: BreakerState::Open, .. } | service::Note::Program { up: false } => {
                    Self::Fault
                }
                service::Note::Breaker { state: BreakerState::Closed, .. } | service::Note::Program { up: true } => {
                    Self::Repair
                }
                _ => Self::Other,
            },
            _ => Self::Other,
        }
    }

    /// Returns the mark, or `None` for a fault, which is drawn as a cross.
    pub fn mark(self) -> Option<Mark> {
        let new_mark = |shape, tint, size| Some(Mark { shape, tint, size });
        match self {
            Self::Fault => None,
            Self::Repair => new_mark(Shape::Ring, Tint::Up, 4.5),
            Self::Order => new_mark(Shape::Flag, Tint::Accent, 6.0),
            Self::Promotion => new_mark(Shape::Triangle, Tint::Accent, 7.5),
            Self::StepDown => new_mark(Shape::Frame, Tint::Accent, 4.5),
            Self::Election => new_mark(Shape::Lozenge, Tint::Vote, 5.5),
            Self::Fencing => new_mark(Shape::Bolt, Tint::Warn, 7.0),
            Self::Other => new_mark(Shape::Dot, Tint::Heartbeat, 2.8),
        }
    }
}

/// Where an event is marked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Location {
    /// On a lane.
    Lane(MachineId),
    /// Between two lanes.
    Between(MachineId, MachineId),
    /// Across all lanes.
    All,
}

impl Location {
    /// Returns the location of a key event.
    pub fn of(event: &Event<Ha>) -> Self {
        match event {
            Event::Fault { fault, .. } => match (fault.scope(), about(fault)) {
                (Scope::Way(a, b) | Scope::Link(a, b), _) => Self::Between(a, b),
                (_, Some(machine)) => Self::Lane(machine),
                _ => Self::All,
            },
            _ => event.machine().map_or(Self::All, Self::Lane),
        }
    }

    /// Whether the location includes a machine.
    pub fn has(self, machine: MachineId) -> bool {
        match self {
            Self::Lane(lane) => lane == machine,
            Self::Between(a, b) => a == machine || b == machine,
            Self::All => true,
        }
    }
}
