//! Runs a drill's scenario second by second, and carries out the operator's orders one after the other.

use ha_lab_engine::scenario::{Action, ActionError, Run, Scenario};
use ha_lab_sim::{MachineId, Micros, SimTime, Sink, TraceHash};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::measure::MetricsRecorder;

use crate::exporter::Exporter;
use crate::monitoring::{Change, Monitoring};
use crate::{Order, Outcome, Verb};

pub const SECOND_US: Micros = 1_000_000;

/// How far an order has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    Pending,
    Done,
    /// Everything was already as ordered.
    NoChange,
    /// The machine doesn't answer, or refuses.
    Failed,
}

/// An order in the operator's journal.
#[derive(Clone, Debug)]
pub struct Entry {
    pub order: Order,
    pub given_s: u32,
    /// When it is complete. It starts when the one before it is.
    pub done_s: u32,
    pub progress: Progress,
}

pub struct Simulation {
    scenario: Scenario,
    run: Run,
    sinks: (Exporter, (MetricsRecorder, TraceHash)),
    pub journal: Vec<Entry>,
    /// The actions that the orders came to.
    applied: Vec<(SimTime, Action)>,
    /// The machines that the operator has powered off. Others without power can't be switched on.
    fenced: Vec<MachineId>,
}

impl Simulation {
    pub fn new(scenario: &Scenario, changes: &[Change]) -> Self {
        let mut run = Run::new(scenario, scenario.seed);
        let exporter = Exporter::new(scenario, run.world(), changes);
        let mut sinks = (exporter, (MetricsRecorder::new(run.world().config()), TraceHash::new(scenario.seed)));
        run.start(&mut (&mut sinks as &mut dyn Sink<Ha>));
        Self { scenario: scenario.clone(), run, sinks, journal: Vec::new(), applied: Vec::new(), fenced: Vec::new() }
    }

    pub fn monitoring(&self) -> &Monitoring {
        &self.sinks.0.monitoring
    }

    pub fn now_s(&self) -> u32 {
        self.monitoring().now_s()
    }

    pub fn give(&mut self, order: Order) {
        let given_s = self.now_s();
        let done_s = self.journal.last().map_or(0, |entry| entry.done_s).max(given_s) + order.verb.takes_s();
        self.journal.push(Entry { order, given_s, done_s, progress: Progress::Pending });
    }

    pub fn run_until(&mut self, end_s: u32) {
        for now_s in self.now_s() + 1..=end_s {
            self.run.run_until(SimTime::from_secs(now_s.into()), &mut (&mut self.sinks as &mut dyn Sink<Ha>));
            if let Some(index) = self.journal.iter().position(|entry| entry.progress == Progress::Pending) {
                self.journal[index].progress = self.work_on(&self.journal[index].clone(), now_s);
            }
            self.sinks.0.scrape(&self.scenario, self.run.world());
        }
    }

    fn work_on(&mut self, Entry { order, done_s, .. }: &Entry, now_s: u32) -> Progress {
        let machine = self.monitoring().machine(&order.on).map(|machine| machine.id);
        let is_off = |id| !self.run.world().machine(id).status().has_os();
        let is_dead = machine.is_some_and(|id| is_off(id) && !self.fenced.contains(&id));
        let mut progress = Progress::Done;
        // Draining is an order to the load balancers.
        if is_dead && !matches!(order.verb, Verb::Drain | Verb::Undrain) {
            progress = if order.verb == Verb::Fence { Progress::NoChange } else { Progress::Failed };
        } else {
            for action in order.actions(done_s - now_s, &self.run, &self.scenario, self.monitoring()) {
                match self.act(action) {
                    Ok(()) => self.fenced.extend(machine.filter(|_| order.verb == Verb::Fence)),
                    Err(ActionError::SoAlready) => progress = Progress::NoChange,
                    Err(_) => progress = Progress::Failed,
                }
            }
        }
        if now_s < *done_s { Progress::Pending } else { progress }
    }

    fn act(&mut self, action: Action) -> Result<(), ActionError> {
        self.run.act(&action, &mut (&mut self.sinks as &mut dyn Sink<Ha>))?;
        self.applied.push((self.run.now(), action));
        Ok(())
    }

    pub fn finish(mut self, end_s: u32) -> Outcome {
        self.run_until(end_s);
        let (exporter, (recorder, hash)) = self.sinks;
        self.scenario.until_us = u64::from(end_s) * SECOND_US;
        Outcome {
            failed_requests: exporter.monitoring.failed_requests,
            lost_writes: recorder.lost(),
            monitoring: exporter.monitoring,
            journal: self.journal,
            scenario: self.scenario,
            actions: self.applied,
            trace: hash.value(),
        }
    }
}
