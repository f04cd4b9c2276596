//! Each machine's state over time, reconstructed from the key events.

use ha_lab_engine::player::{Player, RecordedEvent};
use ha_lab_sim::{Event, MachineId, SimTime, Status};
use ha_lab_systems::ha::ingress::VrrpState;
use ha_lab_systems::ha::manager::{raft, zab};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::{Config, Part, service};

use crate::stage::card::text::Tone;

/// A machine's state, as its bar shows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LaneState {
    /// The master or leader of at least one shard, or the holder of the virtual IP.
    Leads,
    /// A standby, a follower, a pool worker, or a server in a service's tiers.
    Serves,
    /// Without a master, or changing its role.
    Seeks,
    /// Running, with no role in replication.
    Helps,
    /// Frozen.
    Frozen,
    /// Booting, or starting its process.
    Starts,
    /// Crashed or powered off.
    Down,
}

impl LaneState {
    /// Returns the tone that sets the bar's color.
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

    /// Returns the bar's width. A master's bar is widest, so that it stands out without color.
    pub fn width(self) -> f64 {
        match self {
            Self::Leads => 10.0,
            Self::Serves | Self::Seeks | Self::Frozen => 6.0,
            Self::Helps | Self::Starts => 3.0,
            Self::Down => 1.0,
        }
    }
}

/// A period in one state. It lasts until the next span starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StateSpan {
    /// The start time.
    pub from: SimTime,
    /// The number of the event that started it.
    pub order: u64,
    /// The state.
    pub(crate) being: LaneState,
}

/// The history and current state of one machine.
#[derive(Clone, Debug)]
struct Lane {
    part: Part,
    /// Whether it is a member of an ensemble.
    is_member: bool,
    status: Status,
    /// Bit *i* is set if it is the master of shard *i*.
    led_shards: u32,
    /// Its state while it is up and not a master.
    role: LaneState,
    spans: Vec<StateSpan>,
}

/// The state history of all machines.
#[derive(Clone, Debug, Default)]
pub struct StateHistory {
    lanes: Vec<Lane>,
    branch: u32,
    /// The number of the next event to read.
    next: u64,
    has_roles: bool,
    shards: u8,
    warm: bool,
}

impl StateHistory {
    /// Reads new key events from the player.
    pub fn follow(&mut self, player: &Player) {
        let last_event = player.key_events_ahead().last().or(player.key_events().last());
        let newest = last_event.map_or(0, |record| record.order + 1);
        let is_other_system = self.lanes.len() != player.world().machines().count();
        if is_other_system || self.branch != player.branch() || newest < self.next {
            *self = Self::begin(player.world().config());
            self.branch = player.branch();
        }
        for events in [player.key_events(), player.key_events_ahead()] {
            let new = events.partition_point(|record| record.order < self.next);
            for record in &events[new..] {
                self.apply(record);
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
            led_shards: 0,
            role: LaneState::Helps,
            spans: vec![StateSpan { from: SimTime::ZERO, order: 0, being: LaneState::Down }],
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

    fn apply(&mut self, record: &RecordedEvent) {
        let Some(machine) = record.event.machine() else { return };
        let (has_roles, shards, warm) = (self.has_roles, self.shards, self.warm);
        let Some(lane) = self.lanes.get_mut(machine.index()) else { return };
        match record.event {
            Event::Machine { status, .. } => {
                // Only a restart resets the role. A machine that unfreezes keeps it.
                if !status.has_process() || status == Status::Starting {
                    lane.led_shards = 0;
                    lane.role = lane.initial_state(has_roles, shards, false);
                } else if record.at == SimTime::ZERO {
                    lane.role = lane.initial_state(has_roles, shards, warm);
                }
                lane.status = status;
            }
            Event::Note { lane: shard, note, .. } => lane.apply_note(shard, &note, shards),
            _ => return,
        }
        if record.at == SimTime::ZERO {
            lane.spans.clear();
        }
        let state = lane.state();
        if lane.spans.last().is_none_or(|last| last.being != state) {
            lane.spans.push(StateSpan { from: record.at, order: record.order, being: state });
        }
    }

    /// Returns a machine's spans, in order.
    pub fn of(&self, machine: MachineId) -> &[StateSpan] {
        self.lanes.get(machine.index()).map_or(&[], |lane| &lane.spans)
    }

    /// Returns a machine's state at a time.
    pub fn at(&self, machine: MachineId, at: SimTime) -> Option<LaneState> {
        let spans = self.of(machine);
        spans[..spans.partition_point(|span| span.from <= at)].last().map(|span| span.being)
    }
}

impl Lane {
    fn initial_state(&self, has_roles: bool, shards: u8, warm: bool) -> LaneState {
        match self.part {
            // Raft starts as a follower, and Zab reports when it starts looking for a leader.
            _ if self.is_member => LaneState::Serves,
            Part::Data(_) if has_roles && shards == 1 && !warm => LaneState::Seeks,
            Part::Data(_) | Part::LoadBalancer(_) => LaneState::Serves,
            part if part.is_tier_server() => LaneState::Serves,
            _ => LaneState::Helps,
        }
    }

    fn state(&self) -> LaneState {
        match self.status {
            Status::Down | Status::Crashed => LaneState::Down,
            Status::Booting | Status::Starting => LaneState::Starts,
            Status::Frozen => LaneState::Frozen,
            Status::Up if self.led_shards > 0 => LaneState::Leads,
            Status::Up => self.role,
        }
    }

    fn apply_note(&mut self, shard: u8, note: &Note, shards: u8) {
        let bit = 1 << (shard % 32);
        let role = match note {
            Note::Service(service::Note::Vrrp { state, .. }) => {
                self.led_shards = u32::from(*state == VrrpState::Master);
                return;
            }
            Note::BecameMaster { .. } | Note::SwitchoverFailed { .. } => {
                self.led_shards |= bit;
                return;
            }
            Note::SteppedDown { .. }
            | Note::SwitchoverBegan { .. }
            | Note::Restoring { .. }
            | Note::Raft(raft::Note::SteppedDown { .. }) => {
                self.led_shards &= !bit;
                LaneState::Seeks
            }
            Note::Follows { .. } | Note::Raft(raft::Note::BecameFollower { .. }) => {
                self.led_shards &= !bit;
                LaneState::Serves
            }
            Note::Trusted { .. } | Note::Copied { .. } | Note::Zab(zab::Note::Established { leading: false, .. }) => {
                LaneState::Serves
            }
            // If the member starts another election, a new note follows.
            Note::CanvassFailed { .. } if self.is_member => LaneState::Serves,
            Note::Suspected { .. }
            | Note::Copying { .. }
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
        // For a worker with several shards, the bar shows only whether it owns any.
        if matches!(self.part, Part::Member(_)) || matches!(self.part, Part::Data(_)) && shards == 1 {
            self.role = role;
        } else if matches!(self.part, Part::Data(_)) {
            self.role = LaneState::Serves;
        }
    }
}
