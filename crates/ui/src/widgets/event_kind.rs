//! The categories of events, with their icons.

use ha_lab_sim::{Event, Status};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::{Ha, Impact, service};

use crate::widgets::icons::Icon;

/// The category of an event, which determines its icon and style.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EventKind {
    Fault,
    Command,
    Promotion,
    Recovery,
    Role,
    Other,
}

impl EventKind {
    pub fn of(event: &Event<Ha>) -> Self {
        match event {
            Event::Fault { fault, .. } => match Impact::of(fault) {
                Impact::Harm => Self::Fault,
                Impact::Repair => Self::Recovery,
                Impact::Order => Self::Command,
            },
            Event::Machine { status: Status::Up | Status::Starting | Status::Booting, .. } => Self::Recovery,
            Event::Lost { .. } | Event::Machine { .. } => Self::Fault,
            Event::Note { note: Note::BecameMaster { .. }, .. } => Self::Promotion,
            Event::Note { note, .. } if is_role_change(note) => Self::Role,
            _ => Self::Other,
        }
    }

    pub fn icon(self) -> Icon {
        match self {
            Self::Fault => Icon::Cross,
            Self::Command => Icon::Person,
            Self::Promotion => Icon::Crown,
            Self::Recovery => Icon::Refresh,
            Self::Role => Icon::Right,
            Self::Other => Icon::More,
        }
    }

    pub fn class(self) -> &'static str {
        match self {
            Self::Fault => "fault",
            Self::Promotion => "rise",
            _ => "",
        }
    }
}

pub fn is_role_change(note: &Note) -> bool {
    matches!(
        note,
        Note::Suspected { .. }
            | Note::Trusted { .. }
            | Note::Canvassing { .. }
            | Note::Voted { .. }
            | Note::Decided { .. }
            | Note::CanvassFailed { .. }
            | Note::Fenced { .. }
            | Note::FenceOrdered { .. }
            | Note::FenceFailed { .. }
            | Note::Promoting { .. }
            | Note::BecameMaster { .. }
            | Note::SteppedDown { .. }
            | Note::Follows { .. }
            | Note::OperatorCalled { .. }
            | Note::OperatorActs { .. }
            | Note::SwitchoverBegan { .. }
            | Note::SwitchoverFailed { .. }
            | Note::Restoring { .. }
            | Note::Registry(_)
            | Note::Service(service::Note::Vrrp { .. } | service::Note::Breaker { .. })
            | Note::Raft(_)
            | Note::Zab(_)
    )
}
