//! What each machine was, and from when until when: put together from what the story tells.

use ha_lab_engine::player::{Player, RecordedEvent};
use ha_lab_sim::{Event, MachineId, SimTime, Status};
use ha_lab_systems::ha::cluster::{raft, zab};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::{Config, Part};

use crate::Tone;

/// What a machine is, as far as a bar can show it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LaneState {
    /// Master or leader, of one shard at least.
    Leads,
    /// Follows, or serves like all others.
    Serves,
    /// Has no master, or is about to change its role.
    Seeks,
    /// Runs, and has no role to change.
    Helps,
    /// Stands still.
    Frozen,
    /// Is on its way up.
    Starts,
    /// Nothing runs.
    Down,
}

impl LaneState {
    /// How it looks.
    pub fn tone(self) -> Tone {
        match self {
            Self::Leads => Tone::Master,
            Self::Serves => Tone::Standby,
            Self::Seeks | Self::Starts => Tone::Busy,
            Self::Helps => Tone::Spare,
            Self::Frozen => Tone::Frozen,
            Self::Down => Tone::Down,
        }
    }

    /// How broad its bar is: who leads is seen without colours.
    pub fn width(self) -> f64 {
        match self {
            Self::Leads => 10.0,
            Self::Serves | Self::Seeks | Self::Frozen => 6.0,
            Self::Helps | Self::Starts => 3.0,
            Self::Down => 1.0,
        }
    }
}

/// From here on, until the next one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StateSpan {
    /// When.
    pub from: SimTime,
    /// The event with which it began.
    pub order: u64,
    /// What the machine is.
    pub being: LaneState,
}

/// One machine, as far as the story has told.
#[derive(Clone, Debug)]
struct Lane {
    part: Part,
    /// It is a member of an ensemble.
    is_member: bool,
    status: Status,
    /// Bit *i*: it leads shard *i*.
    leads: u32,
    /// What it is besides.
    role: LaneState,
    spells: Vec<StateSpan>,
}

/// The spells of all machines.
#[derive(Clone, Debug, Default)]
pub struct StateHistory {
    lanes: Vec<Lane>,
    branch: u32,
    /// The event that comes next.
    next: u64,
    has_roles: bool,
    shards: u8,
    warm: bool,
}

impl StateHistory {
    /// Takes in what the story has told since.
    pub fn follow(&mut self, player: &Player) {
        let ahead = player.story_ahead().last().or(player.story().last());
        let newest = ahead.map_or(0, |told| told.order + 1);
        if self.lanes.is_empty() || self.branch != player.branch() || newest < self.next {
            *self = Self::begin(player.world().config());
            self.branch = player.branch();
        }
        for story in [player.story(), player.story_ahead()] {
            let new = story.partition_point(|told| told.order < self.next);
            for told in &story[new..] {
                self.hear(told);
            }
        }
        self.next = self.next.max(newest);
    }

    fn begin(config: &Config) -> Self {
        let shape = config.shape();
        let lane = |(machine, part): &(MachineId, Part)| Lane {
            part: *part,
            is_member: config.members().contains(machine),
            status: Status::Down,
            leads: 0,
            role: LaneState::Helps,
            spells: vec![StateSpan { from: SimTime::ZERO, order: 0, being: LaneState::Down }],
        };
        Self {
            lanes: config.layout.parts().iter().map(lane).collect(),
            branch: 0,
            next: 0,
            has_roles: shape.has_roles(),
            shards: config.shards(),
            warm: !config.cold_start,
        }
    }

    fn hear(&mut self, told: &RecordedEvent) {
        let Some(machine) = told.event.machine() else { return };
        let (has_roles, shards, warm) = (self.has_roles, self.shards, self.warm);
        let Some(lane) = self.lanes.get_mut(machine.index()) else { return };
        match told.event {
            Event::Machine { status, .. } => {
                // Whoever thaws is what it was.
                if !status.has_process() || status == Status::Starting {
                    lane.leads = 0;
                    lane.role = lane.at_first(has_roles, shards, false);
                } else if told.at == SimTime::ZERO {
                    lane.role = lane.at_first(has_roles, shards, warm);
                }
                lane.status = status;
            }
            Event::Note { lane: shard, note, .. } => lane.say(shard, &note, shards),
            _ => return,
        }
        if told.at == SimTime::ZERO {
            lane.spells.clear();
        }
        let being = lane.being();
        if lane.spells.last().is_none_or(|last| last.being != being) {
            lane.spells.push(StateSpan { from: told.at, order: told.order, being });
        }
    }

    /// The spells of a machine, in order.
    pub fn of(&self, machine: MachineId) -> &[StateSpan] {
        self.lanes.get(machine.index()).map_or(&[], |lane| &lane.spells)
    }

    /// What a machine was at a moment.
    pub fn at(&self, machine: MachineId, at: SimTime) -> Option<LaneState> {
        let spells = self.of(machine);
        spells[..spells.partition_point(|spell| spell.from <= at)].last().map(|spell| spell.being)
    }
}

impl Lane {
    fn at_first(&self, has_roles: bool, shards: u8, warm: bool) -> LaneState {
        match self.part {
            // Raft begins as a follower, and Zab says that it looks for a leader.
            _ if self.is_member => LaneState::Serves,
            Part::Data(_) if has_roles && shards == 1 && !warm => LaneState::Seeks,
            Part::Data(_) => LaneState::Serves,
            _ => LaneState::Helps,
        }
    }

    fn being(&self) -> LaneState {
        match self.status {
            Status::Down | Status::Crashed => LaneState::Down,
            Status::Booting | Status::Starting => LaneState::Starts,
            Status::Frozen => LaneState::Frozen,
            Status::Up if self.leads > 0 => LaneState::Leads,
            Status::Up => self.role,
        }
    }

    fn say(&mut self, shard: u8, note: &Note, shards: u8) {
        let bit = 1 << (shard % 32);
        let role = match note {
            Note::BecameMaster { .. } | Note::SwitchoverFailed { .. } => {
                self.leads |= bit;
                return;
            }
            Note::SteppedDown { .. }
            | Note::SwitchoverBegan { .. }
            | Note::Restoring { .. }
            | Note::Raft(raft::Note::SteppedDown { .. }) => {
                self.leads &= !bit;
                LaneState::Seeks
            }
            Note::Follows { .. } | Note::Raft(raft::Note::BecameFollower { .. }) => {
                self.leads &= !bit;
                LaneState::Serves
            }
            Note::Trusted { .. } | Note::Zab(zab::Note::Established { leading: false, .. }) => LaneState::Serves,
            // Who stands once more says so next.
            Note::CanvassFailed { .. } if self.is_member => LaneState::Serves,
            Note::Suspected { .. }
            | Note::NoMaster { .. }
            | Note::Canvassing { .. }
            | Note::Decided { .. }
            | Note::Promoting { .. }
            | Note::Raft(
                raft::Note::BecamePreCandidate { .. }
                | raft::Note::BecameCandidate { .. }
                | raft::Note::BecameLeader { .. },
            )
            | Note::Zab(zab::Note::Looking { .. } | zab::Note::LostLeader { .. } | zab::Note::Halted) => {
                LaneState::Seeks
            }
            Note::Outside => LaneState::Helps,
            _ => return,
        };
        // Of a worker with many shards, only whether it owns any can be shown.
        if matches!(self.part, Part::Member(_)) || matches!(self.part, Part::Data(_)) && shards == 1 {
            self.role = role;
        } else if matches!(self.part, Part::Data(_)) {
            self.role = LaneState::Serves;
        }
    }
}
