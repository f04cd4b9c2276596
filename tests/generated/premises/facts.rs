//! What the trace has shown so far. It shares no code with the captions.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use ha_lab_engine::explain::chain::Defect;
use ha_lab_sim::{Event, Fault, MachineId, Micros, SimTime, Sink, Status, World};
use ha_lab_systems::ha::ingress::VrrpState;
use ha_lab_systems::ha::manager::{registry, zab};
use ha_lab_systems::ha::message::{Command, Kind};
use ha_lab_systems::ha::note::{AgentNote, LagNote, Note, StepDown};
use ha_lab_systems::ha::product::Hold;
use ha_lab_systems::ha::protection::BreakerState;
use ha_lab_systems::ha::service::{self, Failure};
use ha_lab_systems::ha::{Ha, kubernetes, script, sentinel};

use super::cluster::ClusterFacts;
use super::traffic::Traffic;
use crate::naive::SECOND;

/// For how long something that keeps happening may be told in the present tense.
pub const RECENT_US: Micros = 8 * SECOND;

/// Something that has happened to a machine, or that it has done.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Deed {
    AsksForVotes,
    IsChosen,
    Replays,
    IsOrderedToPromote,
    /// Later than at the start.
    IsPromoted,
    IsMaster,
    StepsDown,
    EntersFailsafe,
    HandsOver,
    DefersFailover,
    FindsNoReplica,
    Lags,
    Fences(MachineId),
    LosesLease,
    IsPoisoned,
    /// Its process has started or resumed, later than at the start.
    Starts,
    LosesMessage,
    ReachesLimit,
    GetsDnsUpdate,
    Rejects(Failure),
    FallsBack,
    HasNoBackend,
    TakesOut(MachineId),
    TakesVip,
    SendsTo(MachineId),
    HearsFrom(MachineId),
}

/// A state of a machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum State {
    Slow,
    DiskSlow,
    DiskFull,
    Gray,
    AppliesLate,
    ProgramDown,
    HoldsVip,
    QueueFull,
    /// Its breaker on the hop with this number.
    BreakerOpen(u8),
    Cut(MachineId),
    Lossy(MachineId),
    Delayed(MachineId),
    DatabaseDown,
    AgentDown,
    Stopping,
    /// It takes no part in its ensemble, because it has lost its votes.
    Outside,
    ReadOnly,
    ScriptServes,
    ScriptFailed,
    /// This backend has failed its health checks.
    MarksDown(MachineId),
    Ejects(MachineId),
    Drains(MachineId),
}

impl State {
    /// Whether it is a state of the hardware or the network, which outlasts the process.
    fn outlasts_process(self) -> bool {
        matches!(self, Self::Slow | Self::DiskSlow | Self::DiskFull | Self::Cut(_) | Self::Lossy(_) | Self::Delayed(_))
    }
}

#[derive(Default)]
pub struct Facts {
    pub now: SimTime,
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
    /// Each epoch that has had a candidate, and whether it has had a winner.
    pub elections: BTreeMap<u32, bool>,
    /// The rules that have kept a node from becoming master.
    pub holds: Vec<Hold>,
    /// The data nodes, which the manager's notes name by their index.
    data: Vec<MachineId>,
    pub has_full_manager: bool,
    pub traffic: Traffic,
    pub cluster: ClusterFacts,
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
    /// Returns the facts at the start of a run. The trace doesn't show the first pods, so they come from its world.
    pub fn at_start(world: &World<Ha>) -> Self {
        let (layout, cluster) = (&world.config().layout, ClusterFacts::at_start(world));
        let is_unused = |id: &&MachineId| layout.is_pod(**id) && cluster.pods.get(id).is_none_or(|pod| !pod.is_ready);
        let statuses = layout.service.apps.iter().filter(is_unused).map(|id| (*id, Status::Down)).collect();
        let traffic = Traffic::new(world.config().clients.timeout_us);
        Self { statuses, data: layout.data.clone(), traffic, cluster, ..Self::default() }
    }

    /// Reads the events up to a time.
    pub fn read(&mut self, trace: &mut Trace, until: SimTime) {
        while let Some((at, event)) = trace.0.pop_front_if(|(at, _)| *at <= until) {
            self.event(at, &event);
        }
        self.now = until;
    }

    fn event(&mut self, at: SimTime, event: &Event<Ha>) {
        self.now = at;
        self.traffic.event(at, event);
        self.cluster.event(event);
        match *event {
            Event::Machine { machine, status, .. } => {
                if self.statuses.insert(machine, status).is_some_and(|old| old != status) && status == Status::Up {
                    self.did(machine, Deed::Starts);
                }
                if !status.has_process() {
                    self.masters.retain(|(master, _), _| *master != machine);
                    self.states.retain(|(owner, state)| *owner != machine || state.outlasts_process());
                }
            }
            Event::Fault { fault, .. } => self.fault(fault),
            Event::Note { machine, lane, note } => self.note(machine, lane, note),
            Event::Sent { from, to, brief, .. } => match brief.kind {
                Kind::Canvass | Kind::Notification => self.did(from, Deed::AsksForVotes),
                Kind::ReadRequest | Kind::WriteRequest => self.did(from, Deed::SendsTo(to)),
                _ => {}
            },
            Event::Arrived { to, brief, .. } if brief.kind == Kind::DnsUpdate => self.did(to, Deed::GetsDnsUpdate),
            Event::Arrived { from, to, .. } => self.did(to, Deed::HearsFrom(from)),
            Event::Lost { from, .. } | Event::Held { from, .. } => self.did(from, Deed::LosesMessage),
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
            Fault::CutBetween(here, there) | Fault::MendBetween(here, there) => {
                let members = |set: u32| (0..32).filter(move |bit| set >> bit & 1 == 1).map(MachineId::from_index);
                for (from, to) in members(here).flat_map(|from| members(there).map(move |to| (from, to))) {
                    self.set(from, State::Cut(to), matches!(fault, Fault::CutBetween(..)));
                    self.set(to, State::Cut(from), matches!(fault, Fault::CutBetween(..)));
                }
            }
            Fault::Command(machine, Command::Stop) => {
                self.set(machine, State::Stopping, self.status(machine).has_process());
            }
            Fault::Command(machine, Command::Switchover(_)) => self.did(machine, Deed::HandsOver),
            Fault::Command(_, Command::NoSpace(is_full)) => self.has_full_manager = is_full,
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
                self.elections.entry(epoch).or_default();
                self.did(machine, Deed::AsksForVotes);
            }
            Note::Decided { epoch, .. } | Note::Sentinel(sentinel::Note::Elected { epoch, .. }) => {
                self.won = self.won.max(epoch);
                self.elections.insert(epoch, true);
                self.did(machine, Deed::IsChosen);
            }
            Note::Zab(zab::Note::Elected { leader, .. }) => self.did(leader, Deed::IsChosen),
            Note::Promoting { .. } => self.did(machine, Deed::IsChosen),
            Note::Lag(LagNote::Replaying { .. }) => {
                self.did(machine, Deed::IsChosen);
                self.did(machine, Deed::Replays);
            }
            Note::Lag(LagNote::Applied { index }) => self.set(machine, State::AppliesLate, index.is_some()),
            Note::FenceOrdered { target, .. } => {
                self.did(machine, Deed::IsChosen);
                self.did(machine, Deed::Fences(target));
            }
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
            Note::SteppedDown { why, .. } => {
                if why == StepDown::Handover {
                    self.did(machine, Deed::HandsOver);
                }
                self.masters.remove(&(machine, shard));
                self.did(machine, Deed::StepsDown);
            }
            Note::Failsafe { .. } => self.did(machine, Deed::EntersFailsafe),
            Note::TurnedGray { .. } | Note::Recovered => self.set(machine, State::Gray, note != Note::Recovered),
            Note::QueueFull { .. } | Note::QueueEased { .. } => {
                self.set(machine, State::QueueFull, matches!(note, Note::QueueFull { .. }));
            }
            Note::Health { node, up } => self.take_out(machine, node, State::MarksDown, !up),
            Note::Ejected { node, .. } => self.take_out(machine, node, State::Ejects, true),
            Note::Reinstated { node } => self.take_out(machine, node, State::Ejects, false),
            Note::Draining { node } => self.take_out(machine, node, State::Drains, true),
            Note::Ready { node } => self.take_out(machine, node, State::Drains, false),
            Note::Kubernetes(kubernetes::Note::Endpoint { pod, .. }) => {
                self.set(machine, State::MarksDown(pod), false);
                self.set(machine, State::Ejects(pod), false);
            }
            Note::NobodyIn => self.did(machine, Deed::HasNoBackend),
            Note::SwitchoverBegan { .. } => self.did(machine, Deed::HandsOver),
            Note::FailoverDeferred { .. }
            | Note::Sentinel(sentinel::Note::Waits { .. } | sentinel::Note::Tilt { on: true }) => {
                self.did(machine, Deed::DefersFailover);
            }
            Note::Sentinel(sentinel::Note::Aborted { why: sentinel::Abort::NoGoodReplica }) => {
                self.did(machine, Deed::FindsNoReplica);
            }
            Note::Registry(registry::Note::Expired { worker, .. }) => {
                if let Some(&node) = self.data.get(usize::from(worker)) {
                    self.did(node, Deed::LosesLease);
                }
            }
            Note::Held(hold) => self.holds.push(hold),
            Note::Poisoned { .. } => self.did(machine, Deed::IsPoisoned),
            Note::Outside => self.set(machine, State::Outside, true),
            Note::LimitReached(_) => self.did(machine, Deed::ReachesLimit),
            Note::Script(script::Note::Serves { on, .. }) => self.set(machine, State::ScriptServes, on),
            Note::Script(script::Note::Failed { .. }) => self.set(machine, State::ScriptFailed, true),
            Note::Agent(note) => self.agent_note(machine, note),
            Note::Service(note) => self.service_note(machine, note),
            _ => {}
        }
    }

    fn take_out(&mut self, router: MachineId, backend: MachineId, how: fn(MachineId) -> State, is_out: bool) {
        self.set(router, how(backend), is_out);
        if is_out {
            self.did(router, Deed::TakesOut(backend));
        }
    }

    fn agent_note(&mut self, machine: MachineId, note: AgentNote) {
        match note {
            AgentNote::Crashed | AgentNote::Restarting { .. } | AgentNote::RestartOrdered { .. } => {
                self.set(machine, State::DatabaseDown, true);
            }
            AgentNote::Started => self.set(machine, State::DatabaseDown, false),
            AgentNote::Exited | AgentNote::Resumed => self.set(machine, State::AgentDown, note == AgentNote::Exited),
            AgentNote::Lagging { .. } => self.did(machine, Deed::Lags),
            AgentNote::ReleasesLock => {}
        }
    }

    fn service_note(&mut self, machine: MachineId, note: service::Note) {
        match note {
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
            service::Note::ReadOnly { on } => self.set(machine, State::ReadOnly, on),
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

    /// Returns when a machine last did this.
    pub fn last(&self, machine: MachineId, deed: Deed) -> Option<SimTime> {
        self.deeds.get(&(machine, deed)).copied()
    }

    pub fn has_lately(&self, machine: MachineId, deed: Deed) -> bool {
        self.last(machine, deed).is_some_and(|at| self.now.since(at) <= RECENT_US)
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

    /// Whether a machine has a fault.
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
            Defect::Isolated => {
                self.partition != 0
                    || self
                        .states
                        .iter()
                        .any(|it| matches!(*it, (from, State::Cut(to)) if from == machine || to == machine))
            }
            Defect::DatabaseDown => self.is(machine, State::DatabaseDown),
            Defect::AgentDown => self.is(machine, State::AgentDown),
            Defect::BadData => self.has(machine, Deed::IsPoisoned),
        }
    }
}
