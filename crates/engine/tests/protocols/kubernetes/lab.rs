//! Runs a YAML scenario on Kubernetes, and keeps what the tests check.

use std::ops::Range;

use ha_lab_engine::scenario::{self, Run, Scenario, read_event, read_machine};
use ha_lab_sim::{Event, MachineId, SimTime, Sink, Status};
use ha_lab_systems::ha::kubernetes::{Cluster, Note, Pod, inspect};
use ha_lab_systems::ha::note::Outcome;
use ha_lab_systems::ha::{Ha, note};
use ha_lab_systems::measure::MetricsRecorder;

#[track_caller]
pub fn read(text: &str) -> Scenario {
    scenario::read(text).unwrap_or_else(|error| panic!("{error:?}\n{text}"))
}

/// The observations of a run. Times are in milliseconds.
#[derive(Clone)]
pub struct Trace {
    pub notes: Vec<(u64, Note)>,
    pub recorder: MetricsRecorder,
    /// The end of each user request, and whether it succeeded.
    requests: Vec<(u64, bool)>,
}

impl Sink<Ha> for Trace {
    fn event(&mut self, at: SimTime, number: u64, event: &Event<Ha>) {
        self.recorder.event(at, number, event);
        let at_ms = at.us() / 1_000;
        match *event {
            Event::Note { note: note::Note::Kubernetes(note), .. } => self.notes.push((at_ms, note)),
            Event::Note { note: note::Note::Finished { id, outcome, .. }, .. } if !id.is_probe => {
                self.requests.push((at_ms, outcome == Outcome::Done));
            }
            _ => {}
        }
    }
}

/// A run in progress.
#[derive(Clone)]
pub struct Lab {
    pub scenario: Scenario,
    pub run: Run,
    pub trace: Trace,
    /// The fewest ready pods so far.
    pub least_ready: u8,
    /// The most pods so far, without terminating ones.
    pub most_pods: u8,
}

impl Lab {
    pub fn start(scenario: Scenario, seed: u64) -> Self {
        let recorder = MetricsRecorder::new(&scenario.config(seed));
        let mut trace = Trace { notes: Vec::new(), recorder, requests: Vec::new() };
        let mut run = Run::new(&scenario, seed);
        run.start(&mut trace);
        Self { scenario, run, trace, least_ready: u8::MAX, most_pods: 0 }
    }

    /// Starts a run with clients.
    #[track_caller]
    pub fn loaded(text: &str) -> Self {
        Self::start(read(text), 1)
    }

    /// Starts a run without clients, which is much faster.
    #[track_caller]
    pub fn idle(text: &str) -> Self {
        Self::start(without_clients(read(text)), 1)
    }

    /// Runs until a time in seconds.
    pub fn until(&mut self, second: u64) -> &mut Self {
        self.until_checking(second, |_| {})
    }

    /// Runs until a time in seconds, and calls `check` after every step.
    pub fn until_checking(&mut self, second: u64, mut check: impl FnMut(&Self)) -> &mut Self {
        let end = SimTime::from_us(second * 1_000_000);
        while self.run.next_at().is_some_and(|at| at <= end) {
            self.run.advance(&mut self.trace);
            self.least_ready = self.least_ready.min(self.ready());
            self.most_pods = self.most_pods.max(self.cluster().count(|_| true));
            check(self);
        }
        self.run.run_until(end, &mut self.trace);
        self
    }

    /// Applies an event now.
    #[track_caller]
    pub fn act(&mut self, event: &str) -> &mut Self {
        for action in read_event(event, &self.scenario).unwrap_or_else(|error| panic!("{event}: {error}")) {
            self.run.act(&action, &mut self.trace).unwrap_or_else(|error| panic!("{event}: {error}"));
        }
        self
    }

    pub fn machine(&self, name: &str) -> MachineId {
        self.run.resolve(read_machine(name, &self.scenario).unwrap()).unwrap()
    }

    pub fn is_running(&self, name: &str) -> bool {
        self.run.world().machine(self.machine(name)).status() == Status::Up
    }

    pub fn cluster(&self) -> &Cluster {
        inspect::cluster(self.run.world()).unwrap()
    }

    pub fn ready(&self) -> u8 {
        self.cluster().count(Pod::is_healthy)
    }

    pub fn unscheduled(&self) -> u8 {
        self.cluster().count(|pod| pod.node.is_none())
    }

    pub fn terminating(&self) -> u8 {
        self.cluster().pods.iter().map(|pod| u8::from(pod.is_terminating)).sum()
    }

    /// Returns the number of pods on each node, without terminating ones.
    pub fn per_node(&self) -> Vec<u8> {
        self.cluster().nodes.iter().map(|node| self.cluster().count(|pod| pod.node == Some(node.machine))).collect()
    }

    /// Returns the number of pods of each version, without terminating ones.
    pub fn per_version(&self) -> Vec<u8> {
        let cluster = self.cluster();
        cluster.replica_sets.iter().map(|set| cluster.count(|pod| pod.spec.version == set.version)).collect()
    }

    /// Returns the second of each event with this reason.
    pub fn seconds(&self, reason: &str) -> Vec<u64> {
        self.trace.notes.iter().filter(|(_, note)| note.reason() == reason).map(|(at_ms, _)| at_ms / 1_000).collect()
    }

    pub fn count(&self, reason: &str) -> usize {
        self.seconds(reason).len()
    }

    /// Returns the share of the requests that failed among those that ended in these seconds, rounded up.
    #[track_caller]
    pub fn failed_percent(&self, seconds: Range<u64>) -> usize {
        let ended = || self.trace.requests.iter().filter(|(at_ms, _)| seconds.contains(&(at_ms / 1_000)));
        assert!(ended().next().is_some(), "no request ended in {seconds:?}");
        (100 * ended().filter(|(_, succeeded)| !succeeded).count()).div_ceil(ended().count())
    }
}

pub fn without_clients(mut scenario: Scenario) -> Scenario {
    (scenario.clients.mean_gap_us, scenario.clients.probe_us) = (None, None);
    scenario
}
