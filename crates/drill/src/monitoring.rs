//! What the player can see: metrics, logs, health checks and recent changes.
//!
//! Invariant: these types hold no fault, scenario or world. Only the [exporter](crate::exporter) writes to them.

use ha_lab_engine::scenario::Text;
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::service::Failure;
use ha_lab_systems::sort;
use ha_lab_text::Names;

use crate::{Metric, Order, Series, Verb};

/// The place of all pods, in diagnoses and changes.
pub(crate) const DEPLOYMENT: &str = "deployment";

/// The error rate from which the alert fires.
pub(crate) const ALERT_PERCENT: u32 = 5;

/// The function of a machine.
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
    /// A proxy in front of the database.
    Proxy,
    /// A server that chooses the database's master, such as etcd.
    Manager,
    Pod,
    /// A Kubernetes node.
    Node,
    ControlPlane,
}

impl Group {
    /// All groups, in the order of a request.
    const ORDER: [Self; 14] = [
        Self::Clients,
        Self::Ingress,
        Self::Balancer,
        Self::App,
        Self::Pod,
        Self::Node,
        Self::ControlPlane,
        Self::Cache,
        Self::Dependency,
        Self::Proxy,
        Self::Database,
        Self::Witness,
        Self::Manager,
        Self::Other,
    ];

    /// Returns the metrics that are charted for such a machine.
    pub fn metrics(self) -> &'static [Metric] {
        use Metric::{Busy, Errors, FailedCalls, HitRatio, Lag, Latency, Queue, Requests, Retries, Unsynced};
        match self {
            Self::Clients => &[Requests, Retries, Errors],
            Self::Balancer => &[Requests, Errors, Latency, FailedCalls],
            Self::App | Self::Pod => &[Requests, Errors, Latency, Busy, Queue, FailedCalls],
            Self::Proxy => &[Requests, Errors, Latency],
            Self::Cache => &[Requests, HitRatio, Latency],
            Self::Dependency => &[Requests, Errors, Latency, Busy],
            Self::Database => &[Requests, Errors, Latency, Queue, Unsynced, Lag],
            Self::Ingress | Self::Witness | Self::Other | Self::Manager | Self::Node | Self::ControlPlane => &[],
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
    /// A request was answered with this HTTP status code.
    Answered(u16),
    QueryFailed,
    /// The line with this index in [`Monitoring::own_lines`].
    Own(usize),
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

/// The status of a pod.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PodPhase {
    Pending,
    NotReady,
    Ready,
    Terminating,
}

/// What the control plane reports about a pod.
#[derive(Clone, Debug)]
pub struct Pod {
    pub phase: PodPhase,
    pub node: Option<String>,
    pub version: u32,
    pub restarts: u16,
}

/// What the player sees of a teacher's [own action](crate::OwnAction).
#[derive(Clone, Debug)]
pub(crate) struct OwnButton {
    pub name: String,
    pub label: Text,
    pub takes_s: u32,
    /// The machines that have the button, or none for an action on the whole service.
    pub group: Option<Group>,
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
    /// The pod that has this name now.
    pub pod: Option<Pod>,
}

impl Machine {
    /// Returns its name in a diagnosis, where all client groups are one place, and so are all pods.
    pub fn place(&self) -> &str {
        match self.group {
            Group::Clients => "clients",
            Group::Pod => DEPLOYMENT,
            _ => &self.name,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Alert {
    /// This percentage of the requests fails.
    Errors(u32),
    /// Several database nodes take writes.
    Divergence,
    /// No database node reports that it is master, or answers queries.
    NoMaster,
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
    /// The texts of the teacher's own log lines so far.
    pub(crate) own_lines: Vec<Text>,
    pub(crate) own_buttons: Vec<OwnButton>,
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
        let rank = |machine: &Machine| Group::ORDER.iter().position(|group| *group == machine.group);
        let key = |machine: &Machine| (rank(machine), machine.name.len(), machine.name.clone());
        let mut ordered: Vec<&Machine> = Vec::new();
        // The player takes the place of the system's operator.
        let is_operator = |machine: &Machine| self.names.part(machine.id) == Some(Part::Operator);
        let is_listed =
            |machine: &&Machine| !is_operator(machine) && (machine.group != Group::Pod || machine.pod.is_some());
        for machine in self.machines.iter().filter(is_listed) {
            ordered.insert(ordered.partition_point(|other| key(other) < key(machine)), machine);
        }
        ordered
    }

    /// Returns the log lines of all machines, the newest first.
    pub fn feed(&self) -> Vec<(&Machine, &LogLine)> {
        let mut lines: Vec<_> = self
            .machines
            .iter()
            .flat_map(|machine| machine.log.iter().map(move |line| (machine, line)))
            .enumerate()
            .collect();
        sort::by_key(&mut lines, |(index, (_, line))| (line.at_s, *index));
        lines.into_iter().rev().map(|(_, line)| line).collect()
    }

    /// Returns the teacher's button or label for an order.
    pub(crate) fn own_button(&self, order: &Order) -> Option<&OwnButton> {
        let name = if order.verb == Verb::Own { &order.own } else { order.verb.name() };
        self.own_buttons.iter().find(|button| button.name == name)
    }

    /// Returns how long an order takes once it has started.
    pub fn takes_s(&self, order: &Order) -> u32 {
        let own = self.own_button(order).filter(|_| order.verb == Verb::Own);
        own.map_or(order.verb.takes_s(), |button| button.takes_s)
    }

    /// Returns what is wrong with the service at a time.
    pub fn alert_at(&self, at_s: u32) -> Option<Alert> {
        let errors = self.service.at(Metric::Errors, at_s).filter(|percent| *percent >= ALERT_PERCENT);
        let masters = self.group(Group::Database).filter(|node| node.series.at(Metric::Master, at_s) == Some(1));
        let no_master = (self.service.at(Metric::Master, at_s) == Some(0)).then_some(Alert::NoMaster);
        errors.map(Alert::Errors).or((masters.count() > 1).then_some(Alert::Divergence)).or(no_master)
    }

    pub fn alert(&self) -> Option<Alert> {
        self.alert_at(self.now_s())
    }

    /// Returns the time since which there has been no alert, or `None` if there is one now.
    pub fn healthy_since_s(&self) -> Option<u32> {
        (0..=self.now_s()).rev().take_while(|at_s| self.alert_at(*at_s).is_none()).last()
    }
}
