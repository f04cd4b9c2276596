//! What the trace has shown so far. It shares no code with the captions.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use ha_lab_engine::explain::chain::Defect;
use ha_lab_sim::{Event, Fault, MachineId, Micros, SimTime, Sink, Status};
use ha_lab_systems::ha::ingress::VrrpState;
use ha_lab_systems::ha::manager::zab;
use ha_lab_systems::ha::message::{Command, Kind};
use ha_lab_systems::ha::note::{Note, Outcome};
use ha_lab_systems::ha::protection::BreakerState;
use ha_lab_systems::ha::service::{self, CallResult, Failure};
use ha_lab_systems::ha::{Ha, sentinel};

use crate::naive::SECOND;

/// For how long something that keeps happening may be told in the present tense.
const RECENT_US: Micros = 8 * SECOND;

/// Something that has happened to a machine, or that it has done.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Deed {
    AsksForVotes,
    IsChosen,
    IsOrderedToPromote,
    /// Later than at the start.
    IsPromoted,
    IsMaster,
    StepsDown,
    EntersFailsafe,
    Retries,
    FailsRequest,
    TimesOut,
    Rejects(Failure),
    FallsBack,
    TakesOut(MachineId),
    TakesVip,
    SendsTo(MachineId),
    Misses,
}

/// A state of a machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum State {
    Slow,
    DiskSlow,
    DiskFull,
    Gray,
    ProgramDown,
    HoldsVip,
    QueueFull,
    /// Its breaker on the hop with this number.
    BreakerOpen(u8),
    Cut(MachineId),
    Lossy(MachineId),
    Delayed(MachineId),
}

#[derive(Default)]
pub struct Facts {
    now: SimTime,
    statuses: BTreeMap<MachineId, Status>,
    states: BTreeSet<(MachineId, State)>,
    /// The last time of each deed.
    deeds: BTreeMap<(MachineId, Deed), SimTime>,
    partition: u64,
    /// The epoch of each machine that is master of a shard.
    pub masters: BTreeMap<(MachineId, u8), u32>,
    /// The last epoch in which each machine was a candidate.
    pub bids: BTreeMap<MachineId, u32>,
    /// The newest epoch that has had a winner.
    pub won: u32,
    /// The requests that each machine has sent.
    requests: BTreeSet<(MachineId, u32, bool)>,
    /// The faults, with their times.
    pub faults: Vec<(SimTime, Fault<Ha>)>,
}

/// The events that haven't been read yet.
#[derive(Default)]
pub struct Trace(VecDeque<(SimTime, Event<Ha>)>);

impl Sink<Ha> for Trace {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        self.0.push_back((at, *event));
    }
}

impl Facts {
    /// Reads the events up to a time.
    pub fn read(&mut self, trace: &mut Trace, until: SimTime) {
        while let Some((at, event)) = trace.0.pop_front_if(|(at, _)| *at <= until) {
            self.event(at, &event);
        }
        self.now = until;
    }

    fn event(&mut self, at: SimTime, event: &Event<Ha>) {
        self.now = at;
        match *event {
            Event::Machine { machine, status, .. } => {
                self.statuses.insert(machine, status);
                if !status.has_process() {
                    self.masters.retain(|(master, _), _| *master != machine);
                    let is_of_process = |state| {
                        matches!(
                            state,
                            State::Gray
                                | State::HoldsVip
                                | State::QueueFull
                                | State::BreakerOpen(_)
                                | State::ProgramDown
                        )
                    };
                    self.states.retain(|(owner, state)| *owner != machine || !is_of_process(*state));
                }
            }
            Event::Fault { fault, .. } => self.fault(fault),
            Event::Note { machine, lane, note } => self.note(machine, lane, note),
            Event::Sent { from, to, brief, .. } => match brief.kind {
                Kind::Canvass | Kind::Notification => self.did(from, Deed::AsksForVotes),
                Kind::ReadRequest | Kind::WriteRequest => {
                    self.did(from, Deed::SendsTo(to));
                    if !self.requests.insert((from, brief.number, brief.is_probe)) {
                        self.did(from, Deed::Retries);
                    }
                }
                _ => {}
            },
            _ => {}
        }
    }

    fn did(&mut self, machine: MachineId, deed: Deed) {
        self.deeds.insert((machine, deed), self.now);
    }

    fn set(&mut self, machine: MachineId, state: State, is_on: bool) {
        if is_on {
            self.states.insert((machine, state));
        } else {
            self.states.remove(&(machine, state));
        }
    }

    fn fault(&mut self, fault: Fault<Ha>) {
        self.faults.push((self.now, fault));
        match fault {
            Fault::Slow(machine, permille) => self.set(machine, State::Slow, permille > 1_000),
            Fault::SlowDisk(machine, permille) => self.set(machine, State::DiskSlow, permille > 1_000),
            Fault::DiskFull(machine, is_full) => self.set(machine, State::DiskFull, is_full),
            Fault::Cut(from, to) => self.set(from, State::Cut(to), true),
            Fault::Mend(from, to) => self.set(from, State::Cut(to), false),
            Fault::Loss(from, to, ppm) => self.set(from, State::Lossy(to), ppm > 0),
            Fault::Delay(from, to, us, jitter_us) => self.set(from, State::Delayed(to), us + jitter_us > 0),
            Fault::Partition(groups) => self.partition = groups,
            Fault::Heal => {
                self.partition = 0;
                self.states.retain(|(_, state)| !matches!(state, State::Cut(_)));
            }
            Fault::Command(machine, Command::Promote) => self.did(machine, Deed::IsOrderedToPromote),
            _ => {}
        }
    }

    fn note(&mut self, machine: MachineId, shard: u8, note: Note) {
        match note {
            Note::Canvassing { epoch, .. } | Note::Sentinel(sentinel::Note::TriesFailover { epoch }) => {
                self.bids.insert(machine, epoch);
                self.did(machine, Deed::AsksForVotes);
            }
            Note::Decided { epoch, .. } | Note::Sentinel(sentinel::Note::Elected { epoch, .. }) => {
                self.won = self.won.max(epoch);
                self.did(machine, Deed::IsChosen);
            }
            Note::Zab(zab::Note::Elected { leader, .. }) => self.did(leader, Deed::IsChosen),
            Note::Promoting { .. } | Note::FenceOrdered { .. } => self.did(machine, Deed::IsChosen),
            Note::Sentinel(sentinel::Note::Selected { node }) | Note::OperatorActs { node, .. } => {
                self.did(node, Deed::IsChosen);
            }
            Note::BecameMaster { epoch, .. } => {
                self.masters.insert((machine, shard), epoch);
                self.did(machine, Deed::IsMaster);
                if self.now > SimTime::ZERO {
                    self.did(machine, Deed::IsPromoted);
                }
            }
            Note::SteppedDown { .. } => {
                self.masters.remove(&(machine, shard));
                self.did(machine, Deed::StepsDown);
            }
            Note::Failsafe { .. } => self.did(machine, Deed::EntersFailsafe),
            Note::TurnedGray { .. } | Note::Recovered => self.set(machine, State::Gray, note != Note::Recovered),
            Note::QueueFull { .. } | Note::QueueEased { .. } => {
                self.set(machine, State::QueueFull, matches!(note, Note::QueueFull { .. }));
            }
            Note::Health { node, up: false } | Note::Ejected { node, .. } | Note::Draining { node } => {
                self.did(machine, Deed::TakesOut(node));
            }
            Note::Finished { outcome: Outcome::Failed | Outcome::Unknown, .. } => self.did(machine, Deed::FailsRequest),
            Note::Service(note) => match note {
                service::Note::Called { result: CallResult::Miss, .. } => self.did(machine, Deed::Misses),
                service::Note::Called { result: CallResult::Failed(Failure::TimedOut), .. } => {
                    self.did(machine, Deed::TimesOut);
                }
                service::Note::Rejected { why, .. } => self.did(machine, Deed::Rejects(why)),
                service::Note::FellBack { .. } => self.did(machine, Deed::FallsBack),
                service::Note::Breaker { hop, state, .. } => {
                    self.set(machine, State::BreakerOpen(hop as u8), state != BreakerState::Closed);
                }
                service::Note::Vrrp { state: VrrpState::Master, .. } => {
                    self.set(machine, State::HoldsVip, true);
                    self.did(machine, Deed::TakesVip);
                }
                service::Note::Vrrp { .. } => self.set(machine, State::HoldsVip, false),
                service::Note::Program { up } => self.set(machine, State::ProgramDown, !up),
                _ => {}
            },
            _ => {}
        }
    }

    pub fn status(&self, machine: MachineId) -> Status {
        self.statuses.get(&machine).copied().unwrap_or(Status::Up)
    }

    pub fn is_up(&self, machine: MachineId) -> bool {
        self.status(machine) == Status::Up
    }

    pub fn is(&self, machine: MachineId, state: State) -> bool {
        self.states.contains(&(machine, state))
    }

    pub fn anyone_is(&self, state: State) -> bool {
        self.states.iter().any(|(_, other)| *other == state)
    }

    pub fn is_master(&self, machine: MachineId) -> bool {
        self.masters.keys().any(|(master, _)| *master == machine)
    }

    pub fn has(&self, machine: MachineId, deed: Deed) -> bool {
        self.deeds.contains_key(&(machine, deed))
    }

    pub fn anyone_has(&self, deed: Deed) -> bool {
        self.deeds.keys().any(|(_, other)| *other == deed)
    }

    /// Whether any machine has done this lately.
    pub fn happens(&self, deed: Deed) -> bool {
        self.deeds.iter().any(|((_, other), at)| *other == deed && self.now.since(*at) <= RECENT_US)
    }

    /// Whether messages can't get from one machine to another, or back.
    pub fn is_cut(&self, first: MachineId, second: MachineId) -> bool {
        let side = |machine: MachineId| self.partition >> (2 * machine.index()) & 3;
        side(first) != side(second) || self.is(first, State::Cut(second)) || self.is(second, State::Cut(first))
    }

    pub fn has_cuts(&self) -> bool {
        self.partition != 0 || self.states.iter().any(|(_, state)| matches!(state, State::Cut(_)))
    }

    /// Whether a machine has a fault. Those inside a process that the trace doesn't show only need it to be up.
    pub fn has_fault(&self, machine: MachineId, defect: Defect) -> bool {
        let on_link =
            |other, state: fn(MachineId) -> State| self.is(machine, state(other)) || self.is(other, state(machine));
        match defect {
            Defect::Down => matches!(self.status(machine), Status::Down | Status::Crashed),
            Defect::Frozen => self.status(machine) == Status::Frozen,
            Defect::ProgramDown => self.is(machine, State::ProgramDown),
            Defect::Slow => self.is(machine, State::Slow),
            Defect::Gray => self.is(machine, State::Gray),
            Defect::DiskFull => self.is(machine, State::DiskFull),
            Defect::DiskSlow => self.is(machine, State::DiskSlow),
            Defect::Cut(other) => self.is_cut(machine, other),
            Defect::Lossy(other) => on_link(other, State::Lossy),
            Defect::Delayed(other) => on_link(other, State::Delayed),
            Defect::Isolated => self.has_cuts(),
            Defect::DatabaseDown | Defect::AgentDown | Defect::BadData => self.status(machine).has_process(),
        }
    }
}
