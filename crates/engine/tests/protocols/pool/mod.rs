//! The load-balanced pool: protocol tests, and a scenario builder with three nodes, a balancer and two client groups.

mod balancing;
mod health_checks;
mod keepalived;
mod measured;
mod overload;
mod products;
mod random;
mod retries;

use ha_lab_engine::scenario::{Action, Latency, Pool, Run, Scenario, Scheduled, Service, Setup, Target};
use ha_lab_sim::{Event, MachineId, SimTime, Sink};
use ha_lab_systems::ha::message::{Kind, OpKind};
use ha_lab_systems::ha::note::{Note, Outcome};
use ha_lab_systems::ha::pool::{Balancer, Worker};
use ha_lab_systems::ha::{Ha, Node};
use ha_lab_systems::measure::MetricsRecorder;

pub const MS: u64 = 1_000;
pub const S: u64 = 1_000_000;

/// A scenario under construction. Messages take 1 to 2 ms, and a node serves two requests at a time in 20 ms each.
#[derive(Clone)]
pub struct Builder(pub Scenario);

/// A finished run.
pub struct Observed {
    pub run: Run,
    pub recorder: MetricsRecorder,
    pub notes: Vec<(u64, MachineId, Note)>,
    /// The client requests that a balancer sent, with time and node.
    pub sent: Vec<(u64, MachineId)>,
}

impl Sink<Ha> for Observed {
    fn event(&mut self, at: SimTime, order: u64, event: &Event<Ha>) {
        self.recorder.event(at, order, event);
        match *event {
            Event::Note { machine, note, .. } => self.notes.push((at.us(), machine, note)),
            Event::Sent { to, brief, .. } if !brief.is_probe && self.run.layout().data_index(to).is_some() => {
                if matches!(brief.kind, Kind::ReadRequest | Kind::WriteRequest) {
                    self.sent.push((at.us(), to));
                }
            }
            _ => {}
        }
    }
}

/// Three nodes with a health check every 200 ms, and no retries.
pub fn builder() -> Builder {
    let mut builder = Builder(Scenario::default());
    let mut pool = Pool::default();
    pool.worker.service_us = 20 * MS;
    pool.worker.service = Service::Fixed;
    pool.balancer.retries = None;
    pool.balancer.timeout_us = 300 * MS;
    let check = pool.balancer.check.as_mut().expect("checks are on");
    (check.interval_us, check.timeout_us) = (200 * MS, 100 * MS);
    builder.0.system = Setup::Pool(pool);
    builder.0.clients.mean_gap_us = Some(40 * MS);
    builder.0.clients.timeout_us = 500 * MS;
    builder.0.clients.attempts = 1;
    builder.0.clients.backoff_us = 100 * MS;
    let quick = Latency { lo_us: MS, hi_us: 2 * MS };
    (builder.0.network.between_nodes, builder.0.network.to_clients) = (quick, quick);
    (builder.0.machines.boot_us, builder.0.machines.start_us) = (500 * MS, 100 * MS);
    builder
}

impl Builder {
    pub fn with(mut self, change: impl FnOnce(&mut Pool)) -> Self {
        let Setup::Pool(pool) = &mut self.0.system else { panic!("not a pool") };
        change(pool);
        self
    }

    pub fn at(mut self, ms: u64, action: Action) -> Self {
        self.0.faults.scheduled.push(Scheduled::at(ms * MS, action));
        self
    }

    pub fn run(&self, until_ms: u64) -> Observed {
        self.run_in_steps(until_ms, until_ms, |_| {})
    }

    /// Runs the scenario, and calls `inspect` every 10 ms.
    pub fn run_while(&self, until_ms: u64, inspect: impl FnMut(&Observed)) -> Observed {
        self.run_in_steps(until_ms, 10, inspect)
    }

    fn run_in_steps(&self, until_ms: u64, step_ms: u64, mut inspect: impl FnMut(&Observed)) -> Observed {
        self.0.validate().unwrap_or_else(|problems| panic!("{problems}"));
        let run = Run::new(&self.0, self.0.seed);
        let recorder = MetricsRecorder::new(run.world().config());
        let mut observed = Observed { run: run.clone(), recorder, notes: Vec::new(), sent: Vec::new() };
        let mut run = run;
        run.start(&mut observed);
        for ms in (step_ms..=until_ms).step_by(step_ms as usize) {
            run.run_until(SimTime::from_us(ms * MS), &mut observed);
            observed.run = run.clone();
            inspect(&observed);
        }
        observed
    }
}

impl Observed {
    /// Returns the time of the first matching note, in microseconds.
    pub fn first(&self, predicate: impl Fn(&Note) -> bool) -> Option<u64> {
        self.notes.iter().find(|(_, _, note)| predicate(note)).map(|(at, ..)| *at)
    }

    pub fn count(&self, predicate: impl Fn(&Note) -> bool) -> usize {
        self.notes.iter().filter(|(_, _, note)| predicate(note)).count()
    }

    /// Counts the client requests that succeeded and that didn't, in a time range.
    pub fn ended(&self, from_ms: u64, to_ms: u64) -> (usize, usize) {
        let ended = self.notes.iter().filter_map(|(at, _, note)| match note {
            Note::Finished { id, outcome, .. } if !id.is_probe && (from_ms * MS..to_ms * MS).contains(at) => {
                Some(*outcome == Outcome::Done)
            }
            _ => None,
        });
        let (mut done, mut failed) = (0, 0);
        for succeeded in ended {
            if succeeded { done += 1 } else { failed += 1 }
        }
        (done, failed)
    }

    /// Counts the client requests of one kind that failed or whose outcome is unknown.
    pub fn failed(&self, kind: OpKind) -> usize {
        self.count(|note| {
            matches!(note, Note::Finished { id, kind: finished_kind, outcome, .. }
                if !id.is_probe && *finished_kind == kind && *outcome != Outcome::Done)
        })
    }

    /// Counts the requests sent to each node in a time range.
    pub fn shares(&self, from_ms: u64, to_ms: u64) -> Vec<usize> {
        let within = |at: u64| (from_ms * MS..to_ms * MS).contains(&at);
        let sent_to = |node: &MachineId| self.sent.iter().filter(|(at, to)| within(*at) && to == node).count();
        self.run.layout().data.iter().map(sent_to).collect()
    }

    pub fn worker(&self, index: usize) -> Option<&Worker> {
        self.run.world().machine(self.run.layout().data[index]).process().and_then(Node::worker)
    }

    pub fn balancer(&self, index: usize) -> Option<&Balancer> {
        self.run.world().machine(self.run.layout().balancers[index]).process().and_then(Node::balancer)
    }
}

pub fn node(index: u8) -> Target {
    Target::Node(index)
}

pub fn crash(index: u8) -> Action {
    Action::MachineCrash { on: node(index) }
}

pub fn restart(index: u8) -> Action {
    Action::Restart { on: node(index) }
}
