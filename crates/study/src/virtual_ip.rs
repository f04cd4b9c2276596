//! Records from a trace which machines hold keepalived's virtual IP: its moves, and its split brains.
//!
//! A backup that preempts holds the address together with the old master until its first advertisement arrives. So two holders
//! are a split brain only if they last longer than an advertisement interval and a trip.

use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::{Event, MachineId, Micros, SimTime, Sink, Status};
use ha_lab_systems::ha::ingress::{Ingress, VrrpState};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::{Ha, service};

/// The most moves, and the most split brains, that are listed. Later ones are only counted.
const MAX_LISTED: usize = 10_000;

/// A change of the machine that took the virtual IP last.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Move {
    /// When it happened.
    pub at: SimTime,
    /// The previous holder, if there was one.
    pub from: Option<MachineId>,
    /// The new holder.
    pub to: MachineId,
}

/// A period in which several running machines held the virtual IP.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SplitBrain {
    /// When it began.
    pub from: SimTime,
    /// When it ended. `None` while it lasts.
    pub until: Option<SimTime>,
    /// The first two holders, the earlier one first.
    pub holders: [MachineId; 2],
}

/// The history of the virtual IP.
#[derive(Clone, Debug, Default)]
pub struct VipRecorder {
    /// The longest overlap of two holders in a regular handover.
    handover_us: Micros,
    /// The machines in the VRRP state `MASTER`, in the order in which they entered it, and whether each is running.
    masters: Vec<(MachineId, bool)>,
    holder: Option<MachineId>,
    moves: Vec<Move>,
    move_count: u64,
    overlap: Option<SplitBrain>,
    ended: Vec<SplitBrain>,
    ended_us: Micros,
}

impl VipRecorder {
    /// Creates a recorder, if the scenario has keepalived in front of it.
    pub fn of(scenario: &Scenario) -> Option<Self> {
        let vrrp = scenario.ingress.as_ref().and_then(Ingress::vrrp)?;
        Some(Self { handover_us: vrrp.advert_us + scenario.network.between_nodes.hi_us, ..Self::default() })
    }

    /// Returns the moves, oldest first.
    pub fn moves(&self) -> &[Move] {
        &self.moves
    }

    /// Returns the number of moves, including those beyond the limit of the list.
    pub fn move_count(&self) -> u64 {
        self.move_count
    }

    /// Returns the split brains up to `now`, oldest first.
    pub fn split_brains(&self, now: SimTime) -> impl Iterator<Item = SplitBrain> {
        self.ended.iter().copied().chain(self.split_brain_at(now))
    }

    /// Returns the total length of the split brains up to `now`.
    pub fn split_brain_us(&self, now: SimTime) -> Micros {
        self.ended_us + self.split_brain_at(now).map_or(0, |split| now.since(split.from))
    }

    fn split_brain_at(&self, now: SimTime) -> Option<SplitBrain> {
        self.overlap.filter(|overlap| now.since(overlap.from) > self.handover_us)
    }

    fn update(&mut self, at: SimTime) {
        let running: Vec<_> = self.masters.iter().filter(|(_, runs)| *runs).map(|(machine, _)| *machine).collect();
        if let [first, second, ..] = running[..] {
            self.overlap.get_or_insert(SplitBrain { from: at, until: None, holders: [first, second] });
        } else {
            if let Some(split) = self.split_brain_at(at) {
                self.ended_us += at.since(split.from);
                self.ended.extend((self.ended.len() < MAX_LISTED).then_some(SplitBrain { until: Some(at), ..split }));
            }
            self.overlap = None;
        }
        let Some(&to) = running.last() else { return };
        let from = self.holder.replace(to);
        if from != Some(to) && at > SimTime::ZERO {
            self.move_count += 1;
            self.moves.extend((self.moves.len() < MAX_LISTED).then_some(Move { at, from, to }));
        }
    }
}

impl Sink<Ha> for VipRecorder {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        let place = |machine| self.masters.iter().position(|(master, _)| *master == machine);
        match *event {
            Event::Machine { machine, status, .. } => match place(machine) {
                Some(place) if status.has_process() => self.masters[place].1 = status == Status::Up,
                Some(place) => _ = self.masters.remove(place),
                None => return,
            },
            Event::Note { machine, note: Note::Service(service::Note::Vrrp { state, .. }), .. } => {
                match (place(machine), state == VrrpState::Master) {
                    (None, true) => self.masters.push((machine, true)),
                    (Some(place), false) => _ = self.masters.remove(place),
                    _ => return,
                }
            }
            _ => return,
        }
        self.update(at);
    }
}
