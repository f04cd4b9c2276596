//! Fills the [`Monitoring`] with what real monitoring could collect: counts and logs from the trace, and each process's gauges.
//!
//! Invariant: injected faults, and the notes that announce them, are left out. A machine that is down or frozen reports nothing.

mod log;

use std::collections::BTreeMap;

use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::limits::MACHINES;
use ha_lab_sim::{Event, MachineId, SimTime, Sink, Status, World};
use ha_lab_systems::ha::ingress::{Keepalived, VrrpState};
use ha_lab_systems::ha::kubernetes::inspect::cluster;
use ha_lab_systems::ha::message::Kind;
use ha_lab_systems::ha::note::{Note, Outcome};
use ha_lab_systems::ha::service::{CallResult, Failure, Note as ServiceNote};
use ha_lab_systems::ha::{Ha, Node, Part};
use ha_lab_text::Names;

use self::log::{LastError, REPEAT_S, is_logged};
use crate::metric::Sample;
use crate::simulation::SECOND_US;
use crate::{Change, Check, Drill, Group, Machine, Message, Metric, Monitoring, OwnButton, Pod, PodPhase, Series};

/// A database counts as having a master for this long after it has answered a query.
const ANSWERED_S: u32 = 5;
/// A query that a proxy has forwarded is forgotten after this long.
const FORWARDED_US: u64 = 60 * SECOND_US;
/// For how long a change counts as recent.
const RECENT_S: u32 = 90;

#[derive(Clone)]
pub(crate) struct Exporter {
    pub monitoring: Monitoring,
    changes: Vec<Change>,
    own_lines: Vec<Change>,
    /// The machine whose network path the monitoring shares, and the set of those that it can't reach.
    vantage: Option<MachineId>,
    unreachable: u32,
    /// The current second of each machine, and of the service.
    samples: [Sample; MACHINES],
    service: Sample,
    errors: [LastError; MACHINES],
    /// The start of each request in flight, by its client group and ordinal.
    issued: BTreeMap<u64, u64>,
    /// When a proxy forwarded each query, by its database node and ordinal.
    forwarded: BTreeMap<u64, u64>,
    /// The last second in which the database answered an app server.
    answered_s: u32,
    /// The response times of the current second, in milliseconds.
    latencies: Vec<u32>,
}

fn key(owner: u8, ordinal: u32) -> u64 {
    u64::from(owner) << 32 | u64::from(ordinal)
}

impl Exporter {
    pub fn new(drill: &Drill, scenario: &Scenario, world: &World<Ha>) -> Self {
        let zones = scenario.network.geography.iter().flat_map(|geography| &geography.zones);
        let monitoring = Monitoring {
            names: Names::in_scenario(scenario, world.config()),
            service: Series::default(),
            machines: Vec::new(),
            zones: zones.map(|zone| zone.name.clone()).filter(|name| !name.is_empty()).collect(),
            changes: Vec::new(),
            failed_requests: 0,
            own_lines: Vec::new(),
            own_buttons: Vec::new(),
        };
        let mut exporter = Self {
            monitoring,
            changes: drill.changes.clone(),
            own_lines: drill.logs.clone(),
            vantage: None,
            unreachable: 0,
            samples: Default::default(),
            service: Sample::default(),
            errors: Default::default(),
            issued: BTreeMap::new(),
            forwarded: BTreeMap::new(),
            answered_s: 0,
            latencies: Vec::new(),
        };
        exporter.discover(scenario, world);
        let machine = |name: &Option<String>| exporter.monitoring.machine(name.as_ref()?);
        let buttons = drill.actions.iter().map(|own| OwnButton {
            name: own.name.clone(),
            label: own.label.clone(),
            takes_s: own.takes_s,
            group: machine(&own.machine).map(|machine| machine.group),
        });
        (exporter.monitoring.own_buttons, exporter.vantage) =
            (buttons.collect(), machine(&drill.monitored_from).map(|machine| machine.id));
        exporter
    }

    /// Whether the network lets the monitoring and the operator reach a machine.
    pub fn reaches(&self, world: &World<Ha>, machine: MachineId) -> bool {
        let network = world.network();
        self.vantage
            .is_none_or(|from| from == machine || network.passes(from, machine) && network.passes(machine, from))
    }

    /// Adds the machines that aren't monitored yet.
    fn discover(&mut self, scenario: &Scenario, world: &World<Ha>) {
        let (monitoring, config) = (&mut self.monitoring, world.config());
        for id in (monitoring.machines.len()..config.layout.machines()).map(MachineId::from_index) {
            monitoring.names = Names::in_scenario(scenario, config);
            let zone = config.placement.as_ref().and_then(|placement| placement.zone(id));
            let part = config.layout.part(id);
            monitoring.machines.push(Machine {
                id,
                name: match part {
                    Part::Client(index) => format!("clients{}", index + 1),
                    _ => monitoring.names.identifier(id),
                },
                group: if config.layout.is_pod(id) { Group::Pod } else { group_of(part) },
                zone: zone.and_then(|zone| monitoring.zones.get(usize::from(zone))).cloned(),
                series: Series(vec![Sample::default(); monitoring.now_s() as usize]),
                log: Vec::new(),
                check: None,
                backends: None,
                pod: None,
            });
        }
    }

    /// Ends a second.
    pub(crate) fn scrape(&mut self, scenario: &Scenario, world: &World<Ha>) {
        self.discover(scenario, world);
        let now_s = self.monitoring.now_s() + 1;
        let is_due = |change: &&Change| change.at_s.max(1) == now_s;
        self.monitoring.changes.extend(self.changes.iter().filter(is_due).cloned());
        for line in self.own_lines.iter().filter(is_due).cloned().collect::<Vec<_>>() {
            if let Some(machine) = self.monitoring.machine(&line.machine) {
                self.log(world.now(), machine.id, Message::Own(self.monitoring.own_lines.len()));
                self.monitoring.own_lines.push(line.text);
            }
        }
        let machines = (0..self.monitoring.machines.len()).map(MachineId::from_index);
        self.unreachable = machines.clone().fold(0, |set, id| set | u32::from(!self.reaches(world, id)) << id.index());
        for id in machines {
            self.scrape_machine(id, world, now_s);
        }
        self.forwarded.retain(|_, at_us| *at_us + FORWARDED_US > world.now().us());
        let mut service = std::mem::take(&mut self.service);
        service.add(Metric::Requests, 0, 1);
        service.add(Metric::Queries, 0, 1);
        if let Some(p99) = self.latencies.get(self.latencies.len() * 99 / 100) {
            service.add(Metric::LatencyP99, *p99, 1);
        }
        if let Some(is_reported) =
            self.monitoring.group(Group::Database).map(|node| node.series.is(Metric::Master)).max()
        {
            service.set(Metric::Master, (is_reported || self.answered_s + ANSWERED_S > now_s).into());
        }
        self.latencies.clear();
        self.monitoring.service.0.push(service);
    }

    fn scrape_machine(&mut self, id: MachineId, world: &World<Ha>, now_s: u32) {
        let is_reachable = |id: &MachineId| self.unreachable >> id.index() & 1 == 0;
        let host = world.machine(id);
        let is_reporting = host.status().has_os() && host.status() != Status::Frozen && is_reachable(&id);
        let process = host.process().filter(|_| is_reporting);
        let log_end = |id| Some(world.machine(id).process()?.log()?.last().index);
        let newest = ha_lab_systems::ha::inspect::current_master(world).filter(is_reachable).and_then(log_end);
        let pod = pod_of(world, id, &self.monitoring);
        let node = cluster(world).and_then(|cluster| cluster.node(id));
        let (machine, changes) = (&mut self.monitoring.machines[id.index()], &self.monitoring.changes);
        let mut sample = std::mem::take(&mut self.samples[id.index()]);
        if is_reporting {
            add_rates(&mut sample, machine.group);
            sample.add(Metric::Unsynced, host.disk().unsynced() as u32, 1);
        } else {
            sample = Sample::default();
        }
        let has_logged =
            |message, within_s| machine.log.iter().any(|it| it.message == message && it.at_s + within_s > now_s);
        let is_changed =
            |it: &Change| [&machine.name, machine.place()].contains(&&*it.machine) && it.at_s + RECENT_S > now_s;
        let keepalived = process.and_then(Node::keepalived);
        let is_ready =
            node.is_some_and(|node| node.is_ready) || pod.as_ref().is_some_and(|pod| pod.phase == PodPhase::Ready);
        for (state, holds) in [
            (Metric::Reporting, is_reporting),
            (Metric::Running, process.is_some() && keepalived.is_none_or(Keepalived::is_program_up)),
            (Metric::Master, process.and_then(Node::masters).is_some()),
            (Metric::HoldsAddress, keepalived.is_some_and(|keepalived| keepalived.state() == VrrpState::Master)),
            (Metric::DiskErrors, has_logged(Message::Note(Note::DiskFailed), RECENT_S)),
            (Metric::Changed, changes.iter().any(is_changed)),
            (Metric::Shedding, has_logged(Message::Rejected(Failure::Shed), 2 * REPEAT_S)),
            (Metric::Limiting, has_logged(Message::Rejected(Failure::BulkheadFull), 2 * REPEAT_S)),
            (Metric::Ready, is_ready),
            (Metric::Cordoned, node.is_some_and(|node| node.is_cordoned)),
        ] {
            sample.add(state, holds.into(), 1);
        }
        if let Some(worker) = process.and_then(Node::worker) {
            sample.add(Metric::Busy, 100 * u32::from(worker.busy()), worker.options().servers.into());
            sample.add(Metric::Queue, worker.queued().into(), 1);
        } else if let Some(end) = process.and(log_end(id)) {
            sample.add(Metric::Queue, host.waiting() as u32, 1);
            sample.add(Metric::Lag, newest.unwrap_or(end).saturating_sub(end), newest.is_some().into());
        }
        if machine.group == Group::Database {
            self.service.add(Metric::Queries, sample.sum(Metric::Requests), 0);
        }
        machine.series.0.push(sample);
        machine.check = check_of(world, id).filter(|_| machine.group != Group::Pod);
        machine.pod = pod;
        machine.backends = process.and_then(Node::balancer).map(|balancer| {
            let used = balancer.backends().iter().filter(|backend| balancer.sends_to(backend)).count();
            (used, cluster(world).map_or(balancer.backends().len(), |cluster| cluster.pods.len().max(used)))
        });
    }

    fn note(&mut self, at: SimTime, machine: MachineId, note: &Note) {
        match *note {
            Note::Service(ServiceNote::Program { up }) => self.set_closed(machine, !up),
            Note::ShuttingDown => self.set_closed(machine, true),
            _ => {}
        }
        let sample = &mut self.samples[machine.index()];
        match *note {
            Note::Issued { id, .. } if !id.is_probe => {
                sample.add(Metric::Requests, 1, 0);
                self.issued.insert(key(id.client_group, id.ordinal), at.us());
            }
            Note::Finished { id, outcome, .. } if !id.is_probe => {
                let failed = u32::from(outcome != Outcome::Done);
                sample.add(Metric::Errors, 100 * failed, 1);
                self.service.add(Metric::Errors, 100 * failed, 1);
                self.monitoring.failed_requests += u64::from(failed);
                if let Some(issued_us) = self.issued.remove(&key(id.client_group, id.ordinal)) {
                    let took_ms = ((at.us() - issued_us) / 1_000) as u32;
                    self.latencies.insert(self.latencies.partition_point(|other| *other < took_ms), took_ms);
                }
            }
            Note::Service(ServiceNote::Called { to, took_us, result }) => {
                sample.add(Metric::FailedCalls, 100 * u32::from(matches!(result, CallResult::Failed(_))), 1);
                let server = &mut self.samples[to.index()];
                server.add(Metric::Latency, (took_us / 1_000) as u32, 1);
                match result {
                    CallResult::Served => server.add(Metric::HitRatio, 100, 1),
                    CallResult::Miss => server.add(Metric::HitRatio, 0, 1),
                    CallResult::Failed(why) => self.log_failed_call(at, machine, to, why),
                }
                if result == CallResult::Served && matches!(self.group(to), Some(Group::Database | Group::Proxy)) {
                    self.answered_s = (at.us() / SECOND_US) as u32;
                }
            }
            Note::Service(ServiceNote::Rejected { why, .. }) => self.log_rejection(at, machine, why),
            _ if is_logged(note) => self.log(at, machine, Message::Note(*note)),
            _ => {}
        }
    }

    fn group(&self, machine: MachineId) -> Option<Group> {
        self.monitoring.machines.get(machine.index()).map(|machine| machine.group)
    }
}

impl Sink<Ha> for Exporter {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        let is_request = |kind| matches!(kind, Kind::ReadRequest | Kind::WriteRequest);
        match event {
            Event::Arrived { to, brief, .. } if !brief.is_probe && is_request(brief.kind) => {
                self.samples[to.index()].add(Metric::Requests, 1, 0);
            }
            Event::Sent { from, to, brief, .. } if !brief.is_probe => match brief.kind {
                Kind::Failed if self.is_refusal(at, *from) => {}
                Kind::Done | Kind::Failed => {
                    self.samples[from.index()].add(Metric::Errors, 100 * u32::from(brief.kind == Kind::Failed), 1);
                    self.log_answer(at, *from, brief.kind == Kind::Done);
                    // A proxy doesn't note its calls as an app server does.
                    if let Some(sent_us) = self.forwarded.remove(&key(from.index() as u8, brief.number)) {
                        self.samples[from.index()].add(Metric::Latency, ((at.us() - sent_us) / 1_000) as u32, 1);
                    }
                }
                kind if is_request(kind) && self.group(*from) == Some(Group::Proxy) => {
                    self.forwarded.insert(key(to.index() as u8, brief.number), at.us());
                }
                kind if is_request(kind) && self.group(*from) == Some(Group::Clients) => {
                    self.samples[from.index()].add(Metric::Retries, 1, 0);
                    self.service.add(Metric::Requests, 1, 0);
                }
                _ => {}
            },
            Event::Machine { machine, status: Status::Up, .. } => {
                self.set_closed(*machine, false);
                self.log(at, *machine, Message::Started);
            }
            Event::Machine { machine, status: Status::Crashed, .. } => self.log(at, *machine, Message::Exited),
            Event::Note { machine, note, .. } => self.note(at, *machine, note),
            _ => {}
        }
    }
}

/// Turns the counts of a second into rates. Until then, `Retries` counts all attempts.
fn add_rates(sample: &mut Sample, group: Group) {
    sample.add(Metric::Requests, 0, 1);
    if group == Group::Clients {
        sample.set(Metric::Retries, sample.sum(Metric::Retries).saturating_sub(sample.sum(Metric::Requests)));
    }
}

fn group_of(part: Part) -> Group {
    match part {
        Part::Client(_) => Group::Clients,
        Part::Ingress | Part::KubernetesService => Group::Ingress,
        Part::LoadBalancer(_) => Group::Balancer,
        Part::App(_) => Group::App,
        Part::Cache(_) => Group::Cache,
        Part::Dependency => Group::Dependency,
        Part::Data(_) => Group::Database,
        Part::Witness => Group::Witness,
        Part::Proxy(_) => Group::Proxy,
        Part::Member(_) | Part::Sentinel(_) => Group::Manager,
        Part::KubernetesNode(_) => Group::Node,
        Part::ControlPlane => Group::ControlPlane,
        _ => Group::Other,
    }
}

/// Returns what the control plane has recorded about the pod on an app machine.
fn pod_of(world: &World<Ha>, machine: MachineId, monitoring: &Monitoring) -> Option<Pod> {
    let pod = cluster(world)?.pod(machine)?;
    let phase = match (pod.is_terminating, pod.has_started, pod.ready_since) {
        (true, ..) => PodPhase::Terminating,
        (_, false, _) => PodPhase::Pending,
        (.., None) => PodPhase::NotReady,
        _ => PodPhase::Ready,
    };
    let node = pod.node.map(|node| monitoring.machines[node.index()].name.clone());
    Some(Pod { phase, node, version: pod.spec.version, restarts: pod.restarts })
}

/// Returns the best result that a running balancer has for a backend. One that has no health checks reports only a drain.
fn check_of(world: &World<Ha>, backend: MachineId) -> Option<Check> {
    let balancers = world.machines().filter_map(|(_, machine)| machine.process()?.balancer());
    let checks = balancers.filter_map(|balancer| {
        let state = &balancer.backends()[balancer.nodes().iter().position(|node| *node == backend)?];
        match (state.draining, state.is_in()) {
            (true, _) => Some(Check::Drained),
            (_, true) => balancer.options().check.map(|_| Check::Passes),
            _ => Some(Check::Fails),
        }
    });
    checks.min_by_key(|check| *check as u8)
}
