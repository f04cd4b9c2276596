//! What the player can see: metrics, logs, health checks and recent changes.
//!
//! Invariant: these types hold no fault, scenario or world. Only the [exporter](crate::exporter) writes to them.

use ha_lab_engine::scenario::Text;
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::service::Failure;
use ha_lab_text::Names;

/// The period over which the current value of a metric is averaged.
const WINDOW_S: u32 = 5;
/// The error rate from which the alert fires.
const ALERT_PERCENT: u32 = 5;

/// A measured quantity. Those from `Reporting` on are states, which are 1 or 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Metric {
    Requests,
    Retries,
    Errors,
    Latency,
    LatencyP99,
    Queries,
    Busy,
    Queue,
    FailedCalls,
    HitRatio,
    Unsynced,
    Lag,
    Reporting,
    Running,
    Master,
    HoldsAddress,
    DiskErrors,
    Changed,
}

impl Metric {
    /// Each metric with its name in a kind's `clues`.
    pub(crate) const ALL: [(Self, &'static str); 18] = [
        (Self::Requests, "requests"),
        (Self::Retries, "retries"),
        (Self::Errors, "errors"),
        (Self::Latency, "latency"),
        (Self::LatencyP99, "latency_p99"),
        (Self::Queries, "queries"),
        (Self::Busy, "busy"),
        (Self::Queue, "queue"),
        (Self::FailedCalls, "failed_calls"),
        (Self::HitRatio, "hit_ratio"),
        (Self::Unsynced, "unsynced"),
        (Self::Lag, "lag"),
        (Self::Reporting, "reporting"),
        (Self::Running, "running"),
        (Self::Master, "master"),
        (Self::HoldsAddress, "holds_address"),
        (Self::DiskErrors, "disk_errors"),
        (Self::Changed, "changed"),
    ];

    /// The metrics of the whole service.
    pub const DASHBOARD: [Self; 4] = [Self::Errors, Self::LatencyP99, Self::Requests, Self::Queries];

    pub fn is_state(self) -> bool {
        self as usize >= Self::Reporting as usize
    }
}

/// One second of all metrics, each as a sum and a count, so that a mean over several seconds has the right weights.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Sample([(u32, u32); Metric::ALL.len()]);

impl Sample {
    pub fn add(&mut self, metric: Metric, sum: u32, count: u32) {
        let total = &mut self.0[metric as usize];
        *total = (total.0.saturating_add(sum), total.1 + count);
    }

    pub fn set(&mut self, metric: Metric, value: u32) {
        self.0[metric as usize] = (value, 1);
    }

    pub fn sum(&self, metric: Metric) -> u32 {
        self.0[metric as usize].0
    }
}

/// The metrics of a machine or of the service, for each second since the start.
#[derive(Clone, Debug, Default)]
pub struct Series(pub(crate) Vec<Sample>);

impl Series {
    /// Returns the mean over the `length_s` seconds before `end_s`, or `None` without data.
    pub fn mean(&self, metric: Metric, end_s: u32, length_s: u32) -> Option<u32> {
        let samples = self.0.get(end_s.saturating_sub(length_s) as usize..end_s as usize)?;
        let pairs = samples.iter().map(|sample| sample.0[metric as usize]);
        let (sum, count) = pairs.fold((0, 0), |total, pair| (total.0 + u64::from(pair.0), total.1 + u64::from(pair.1)));
        (sum + count / 2).checked_div(count).map(|mean| mean as u32)
    }

    /// Returns the value that a chart shows at a time. It is `None` as soon as a machine stops reporting.
    pub fn at(&self, metric: Metric, at_s: u32) -> Option<u32> {
        let is_silent = self.mean(Metric::Reporting, at_s, 1) == Some(0) && metric != Metric::Reporting;
        self.mean(metric, at_s, if metric.is_state() { 1 } else { WINDOW_S }).filter(|_| !is_silent)
    }

    pub fn latest(&self, metric: Metric) -> Option<u32> {
        self.at(metric, self.0.len() as u32)
    }

    /// Whether a state holds now.
    pub fn is(&self, state: Metric) -> bool {
        self.latest(state) == Some(1)
    }
}

/// The function of a machine, in the order of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Group {
    Clients,
    Ingress,
    Balancer,
    App,
    Cache,
    Dependency,
    Database,
    Witness,
    /// Any other machine, such as a fencing device.
    Other,
}

impl Group {
    /// Returns the metrics that are charted for such a machine.
    pub fn metrics(self) -> &'static [Metric] {
        use Metric::{Busy, Errors, FailedCalls, HitRatio, Lag, Latency, Queue, Requests, Retries, Unsynced};
        match self {
            Self::Clients => &[Requests, Retries, Errors],
            Self::Balancer => &[Requests, Errors, Latency, FailedCalls],
            Self::App => &[Requests, Errors, Latency, Busy, Queue, FailedCalls],
            Self::Cache => &[Requests, HitRatio, Latency],
            Self::Dependency => &[Requests, Errors, Latency, Busy],
            Self::Database => &[Requests, Errors, Latency, Queue, Unsynced, Lag],
            Self::Ingress | Self::Witness | Self::Other => &[],
        }
    }
}

/// What the load balancers, or DNS, report about a backend.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Check {
    Passes,
    Fails,
    Drained,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Message {
    Started,
    Exited,
    CallFailed(MachineId, Failure),
    Rejected(Failure),
    /// A note that the real program would log too.
    Note(Note),
}

#[derive(Clone, Copy, Debug)]
pub struct LogLine {
    pub at_s: u32,
    pub message: Message,
    /// How often the message was repeated in the following seconds.
    pub repeats: u32,
}

/// An entry in the team's change log.
#[derive(Clone, Debug)]
pub struct Change {
    pub at_s: u32,
    pub machine: String,
    pub text: Text,
}

#[derive(Clone, Debug)]
pub struct Machine {
    pub id: MachineId,
    /// Its name in orders and diagnoses.
    pub name: String,
    pub group: Group,
    pub zone: Option<String>,
    pub series: Series,
    pub log: Vec<LogLine>,
    pub check: Option<Check>,
    /// For a load balancer: how many backends get requests, and how many it has.
    pub backends: Option<(usize, usize)>,
}

impl Machine {
    /// Returns its name in a diagnosis, where all client groups are one place.
    pub fn place(&self) -> &str {
        if self.group == Group::Clients { "clients" } else { &self.name }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Alert {
    /// This percentage of the requests fails.
    Errors(u32),
    /// Several database nodes take writes.
    Divergence,
}

#[derive(Clone, Debug)]
pub struct Monitoring {
    pub names: Names,
    /// The service as its clients see it.
    pub service: Series,
    /// The machines, by their IDs.
    pub machines: Vec<Machine>,
    pub zones: Vec<String>,
    /// The changes so far, the oldest first.
    pub changes: Vec<Change>,
    pub failed_requests: u64,
}

impl Monitoring {
    pub fn now_s(&self) -> u32 {
        self.service.0.len() as u32
    }

    pub fn machine(&self, name: &str) -> Option<&Machine> {
        self.machines.iter().find(|machine| machine.name == name)
    }

    pub fn group(&self, group: Group) -> impl Iterator<Item = &Machine> {
        self.machines.iter().filter(move |machine| machine.group == group)
    }

    /// Returns the places that a diagnosis can name, in the order of a request.
    pub fn places(&self) -> Vec<&str> {
        let mut places: Vec<&str> = self.in_order().into_iter().map(Machine::place).collect();
        places.dedup();
        places.extend(self.zones.iter().map(String::as_str));
        places
    }

    /// Returns the machines by their function and name. The order of their IDs would show which node started as master.
    pub fn in_order(&self) -> Vec<&Machine> {
        let key = |machine: &Machine| (machine.group as u8, machine.name.len(), machine.name.clone());
        let mut ordered: Vec<&Machine> = Vec::new();
        for machine in &self.machines {
            ordered.insert(ordered.partition_point(|other| key(other) < key(machine)), machine);
        }
        ordered
    }

    /// Returns what is wrong with the service at a time.
    pub fn alert_at(&self, at_s: u32) -> Option<Alert> {
        let errors = self.service.at(Metric::Errors, at_s).filter(|percent| *percent >= ALERT_PERCENT);
        let masters = self.group(Group::Database).filter(|node| node.series.at(Metric::Master, at_s) == Some(1));
        errors.map(Alert::Errors).or((masters.count() > 1).then_some(Alert::Divergence))
    }

    pub fn alert(&self) -> Option<Alert> {
        self.alert_at(self.now_s())
    }

    /// Returns the time since which there has been no alert, or `None` if there is one now.
    pub fn healthy_since_s(&self) -> Option<u32> {
        (0..=self.now_s()).rev().take_while(|at_s| self.alert_at(*at_s).is_none()).last()
    }
}
