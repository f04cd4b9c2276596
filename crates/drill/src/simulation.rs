//! Runs a drill's scenario second by second, and carries out the operator's orders one after the other.

use ha_lab_engine::scenario::{Action, ActionError, Run, Scenario, Target};
use ha_lab_sim::{MachineId, Micros, SimTime, Sink, TraceHash};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::{Ha, Node};
use ha_lab_systems::measure::MetricsRecorder;

use crate::exporter::Exporter;
use crate::{
    Drill, Entry, Group, Leftover, Message, Metric, Monitoring, Order, Outcome, OwnAction, Progress, Refusal, Verb,
};

pub const SECOND_US: Micros = 1_000_000;

/// A switchover has failed if its target isn't master after this long.
const HANDOVER_S: u32 = 30;

/// What was dangerous about an order, whether or not monitoring could show it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Hazard {
    /// It stopped a healthy process, or deposed a healthy master.
    Interrupts,
    Unfenced {
        master: String,
        was_alive: bool,
    },
}

#[derive(Clone)]
pub struct Simulation {
    scenario: Scenario,
    own_actions: Vec<OwnAction>,
    run: Run,
    sinks: (Exporter, (MetricsRecorder, TraceHash)),
    pub journal: Vec<Entry>,
    /// The actions that the orders came to.
    applied: Vec<(SimTime, Action)>,
    /// The machines that the operator has powered off. Others without power can't be switched on.
    fenced: Vec<MachineId>,
    /// The journal's index of a switchover that has begun, but not ended.
    handover: Option<usize>,
    hazards: Vec<(usize, Hazard)>,
    lost_by_second: Vec<u32>,
}

impl Simulation {
    /// Starts a drill's scenario, or one with a changed design.
    pub fn new(drill: &Drill, scenario: &Scenario) -> Self {
        let mut run = Run::new(scenario, scenario.seed);
        let exporter = Exporter::new(drill, scenario, run.world());
        let mut sinks = (exporter, (MetricsRecorder::new(run.world().config()), TraceHash::new(scenario.seed)));
        run.start(&mut (&mut sinks as &mut dyn Sink<Ha>));
        Self {
            scenario: scenario.clone(),
            own_actions: drill.actions.clone(),
            run,
            sinks,
            journal: Vec::new(),
            applied: Vec::new(),
            fenced: Vec::new(),
            handover: None,
            hazards: Vec::new(),
            lost_by_second: vec![0],
        }
    }

    pub fn monitoring(&self) -> &Monitoring {
        &self.sinks.0.monitoring
    }

    pub fn now_s(&self) -> u32 {
        self.monitoring().now_s()
    }

    /// Whether the protective setting that a verb turns on is on.
    pub fn is_on(&self, verb: Verb) -> bool {
        let config = self.run.world().config();
        config.service.as_ref().is_some_and(|service| match verb {
            Verb::ShedLoad => service.app.worker.shed_after_us.is_some(),
            Verb::StopRetries => config.clients.attempts < self.scenario.clients.attempts,
            Verb::LimitDependency => config.dependency().is_some_and(|dependency| dependency.call.bulkhead.is_some()),
            Verb::Coalesce => service.cache.is_some_and(|cache| cache.coalesce),
            _ => false,
        })
    }

    /// Queues an order, and returns whether the system has what it is for.
    pub fn give(&mut self, order: Order) -> bool {
        let (is_possible, takes_s) = (order.is_possible(self.monitoring()), self.monitoring().takes_s(&order));
        if is_possible {
            self.journal.push(Entry::after(&self.journal, order, self.now_s(), takes_s));
        }
        is_possible
    }

    /// Removes an order that hasn't started. The run is then as if it had never been given.
    pub fn cancel(&mut self, index: usize) {
        if self.journal.get(index).is_some_and(|entry| entry.is_queued(self.now_s())) {
            for entry in self.journal.split_off(index).into_iter().skip(1) {
                self.journal.push(Entry::after(
                    &self.journal,
                    entry.order,
                    entry.given_s,
                    entry.done_s - entry.starts_s,
                ));
            }
        }
    }

    pub fn run_until(&mut self, end_s: u32) {
        for now_s in self.now_s() + 1..=end_s {
            self.run.run_until(SimTime::from_secs(now_s.into()), &mut (&mut self.sinks as &mut dyn Sink<Ha>));
            if let Some(index) = self.journal.iter().position(|entry| entry.progress == Progress::Pending) {
                let result = self.work_on(index, now_s);
                let entry = &mut self.journal[index];
                match result {
                    _ if now_s < entry.done_s => {}
                    Ok(progress) => entry.progress = progress,
                    Err(refusal) => entry.fail(refusal),
                }
                if (entry.order.verb, entry.progress) == (Verb::Switchover, Progress::Done) {
                    self.handover = Some(index);
                }
            }
            self.sinks.0.scrape(&self.scenario, self.run.world());
            self.follow_handover();
            self.lost_by_second.push(self.sinks.1.0.lost() as u32);
        }
    }

    /// Applies the actions of an order that are due now.
    fn work_on(&mut self, index: usize, now_s: u32) -> Result<Progress, Refusal> {
        let Entry { order, done_s, .. } = self.journal[index].clone();
        let machine = self.monitoring().machine(&order.on).map(|machine| machine.id);
        let is_silent = |id: MachineId| !self.sinks.0.reaches(self.run.world(), id);
        let is_dead = |id: MachineId| !self.run.world().machine(id).status().has_os();
        let foreign = machine.filter(|id| !self.fenced.contains(id));
        match order.verb {
            Verb::Fence if foreign.is_some_and(is_dead) => return Ok(Progress::NoChange),
            // These go to the load balancers, the control plane or the power switch, and not to the machine.
            Verb::Drain | Verb::Undrain | Verb::DeletePod | Verb::Fence => {}
            _ if foreign.is_some_and(|id| is_dead(id) || is_silent(id)) => return Err(Refusal::NoAnswer),
            Verb::Switchover if self.run.resolve(Target::Master).is_ok_and(is_silent) => return Err(Refusal::NoMaster),
            _ => {}
        }
        let actions = match self.own_actions.iter().find(|own| own.name == order.own) {
            Some(own) if now_s == done_s && own.machine.as_ref().is_none_or(|name| *name == order.on) => {
                own.events.clone()
            }
            _ => order.actions(done_s - now_s, &self.run, &self.scenario, self.monitoring()),
        };
        let setting = Verb::SETTINGS.into_iter().find(|(on, off)| [*on, *off].contains(&order.verb)).map(|(on, _)| on);
        let (was_on, mut result) = (setting.map(|verb| self.is_on(verb)), Ok(Progress::Done));
        for action in actions {
            let hazard = self.hazard(&order, &action);
            match self.run.act(&action, &mut (&mut self.sinks as &mut dyn Sink<Ha>)) {
                Ok(()) => {
                    self.applied.push((self.run.now(), action));
                    self.fenced.extend(machine.filter(|_| order.verb == Verb::Fence));
                    self.hazards.extend(hazard.map(|hazard| (index, hazard)));
                }
                Err(ActionError::SoAlready) => result = Ok(Progress::NoChange),
                Err(error) => result = Err(Refusal::of(&error)),
            }
        }
        let is_same = setting.is_some_and(|verb| was_on == Some(false) && !self.is_on(verb));
        result.map(|progress| if is_same { Progress::NoChange } else { progress })
    }

    /// Returns what is dangerous about an order's action, before it is applied.
    fn hazard(&self, order: &Order, action: &Action) -> Option<Hazard> {
        let (world, monitoring) = (self.run.world(), self.monitoring());
        let is_healthy = |id: MachineId| {
            world.machine(id).process().is_some()
                && Leftover::fault_of(world, &monitoring.machines[id.index()]).is_none()
        };
        match action {
            Action::ProcessCrash { .. } | Action::PowerLoss { .. } | Action::DeletePod { .. } => {
                is_healthy(monitoring.machine(&order.on)?.id).then_some(Hazard::Interrupts)
            }
            Action::Promote { .. } => {
                let master = &monitoring.machines[self.run.resolve(Target::Master).ok()?.index()];
                let is_fence = |entry: &Entry| {
                    entry.order == Order::new(Verb::Fence, &master.name) && entry.progress != Progress::Pending
                };
                let was_alive = world.machine(master.id).process().and_then(Node::masters).is_some();
                let is_known_stopped = master.series.is(Metric::Reporting) || self.journal.iter().any(is_fence);
                (master.name != order.on && (was_alive || !is_known_stopped))
                    .then(|| Hazard::Unfenced { master: master.name.clone(), was_alive })
            }
            _ => None,
        }
    }

    /// Marks a switchover as failed if the master gives it up.
    fn follow_handover(&mut self) {
        let Some(index) = self.handover else { return };
        let (monitoring, entry) = (&self.sinks.0.monitoring, &mut self.journal[index]);
        let has_aborted = |message| matches!(message, Message::Note(Note::SwitchoverFailed { .. }));
        let aborted_by = monitoring
            .group(Group::Database)
            .find(|node| node.log.iter().any(|line| line.at_s >= entry.done_s && has_aborted(line.message)));
        match aborted_by.map(|master| &master.series) {
            _ if monitoring.machine(&entry.order.on).is_some_and(|target| target.series.is(Metric::Master)) => {}
            Some(master) if master.is(Metric::DiskErrors) || master.latest(Metric::Unsynced) > Some(1) => {
                entry.fail(Refusal::MasterDisk);
            }
            None if monitoring.now_s() < entry.done_s + HANDOVER_S => return,
            _ => entry.fail(Refusal::Aborted),
        }
        self.handover = None;
    }

    pub fn finish(mut self, end_s: u32) -> Outcome {
        self.run_until(end_s);
        let (exporter, (recorder, hash)) = self.sinks;
        self.scenario.until_us = u64::from(end_s) * SECOND_US;
        Outcome {
            failed_requests: exporter.monitoring.failed_requests,
            lost_writes: recorder.lost(),
            lost_by_second: self.lost_by_second,
            leftovers: Leftover::all(self.run.world(), &exporter.monitoring),
            cut_links: crate::leftover::cut_links(self.run.world(), &exporter.monitoring),
            hazards: self.hazards,
            monitoring: exporter.monitoring,
            journal: self.journal,
            scenario: self.scenario,
            actions: self.applied,
            trace: hash.value(),
        }
    }
}
