//! Fills the [`Monitoring`] with what real monitoring could collect: counts and logs from the trace, and each process's gauges.
//!
//! Invariant: injected faults, and the notes that announce them, are left out. A machine that is down or frozen reports nothing.

use std::collections::BTreeMap;

use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::{Event, MachineId, SimTime, Sink, Status, World};
use ha_lab_systems::ha::ingress::{Keepalived, VrrpState};
use ha_lab_systems::ha::message::Kind;
use ha_lab_systems::ha::note::{Note, Outcome};
use ha_lab_systems::ha::service::{CallResult, Note as ServiceNote};
use ha_lab_systems::ha::{Ha, Node, Part};
use ha_lab_text::Names;

use crate::monitoring::{Change, Check, Group, LogLine, Machine, Message, Metric, Monitoring, Sample, Series};
use crate::simulation::SECOND_US;

/// A message that repeats within this time is counted instead of logged.
const REPEAT_S: u32 = 10;
const MAX_LOG_LINES: usize = 100;
/// For how long a change counts as recent.
const RECENT_S: u32 = 90;

pub struct Exporter {
    pub monitoring: Monitoring,
    changes: Vec<Change>,
    /// The current second of each machine, and of the service.
    samples: [Sample; ha_lab_sim::limits::MACHINES],
    service: Sample,
    /// The start of each request in flight, by its client group and ordinal.
    issued: BTreeMap<u64, u64>,
    /// The response times of the current second, in milliseconds.
    latencies: Vec<u32>,
}

impl Exporter {
    pub fn new(scenario: &Scenario, world: &World<Ha>, changes: &[Change]) -> Self {
        let zones = scenario.network.geography.iter().flat_map(|geography| &geography.zones);
        let monitoring = Monitoring {
            names: Names::in_scenario(scenario, world.config()),
            service: Series::default(),
            machines: Vec::new(),
            zones: zones.map(|zone| zone.name.clone()).filter(|name| !name.is_empty()).collect(),
            changes: Vec::new(),
            failed_requests: 0,
        };
        let mut exporter = Self {
            monitoring,
            changes: changes.to_vec(),
            samples: Default::default(),
            service: Sample::default(),
            issued: BTreeMap::new(),
            latencies: Vec::new(),
        };
        exporter.discover(scenario, world);
        exporter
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
                group: group_of(part),
                zone: zone.and_then(|zone| monitoring.zones.get(usize::from(zone))).cloned(),
                series: Series(vec![Sample::default(); monitoring.now_s() as usize]),
                log: Vec::new(),
                check: None,
                backends: None,
            });
        }
    }

    /// Ends a second.
    pub fn scrape(&mut self, scenario: &Scenario, world: &World<Ha>) {
        self.discover(scenario, world);
        let monitoring = &mut self.monitoring;
        let now_s = monitoring.now_s() + 1;
        monitoring.changes.extend(self.changes.iter().filter(|change| change.at_s.max(1) == now_s).cloned());
        let log_end = |id| Some(world.machine(id).process()?.log()?.last().index);
        let newest = ha_lab_systems::ha::inspect::current_master(world).and_then(log_end);
        for machine in &mut monitoring.machines {
            let mut sample = std::mem::take(&mut self.samples[machine.id.index()]);
            let host = world.machine(machine.id);
            let is_reporting = host.status().has_os() && host.status() != Status::Frozen;
            let process = host.process().filter(|_| is_reporting);
            if is_reporting {
                add_rates(&mut sample, machine.group);
                sample.add(Metric::Unsynced, host.disk().unsynced() as u32, 1);
            } else {
                sample = Sample::default();
            }
            let is_recent = |at_s: u32| at_s + RECENT_S > now_s;
            let is_disk_error =
                |line: &LogLine| line.message == Message::Note(Note::DiskFailed) && is_recent(line.at_s);
            let keepalived = process.and_then(Node::keepalived);
            for (state, holds) in [
                (Metric::Reporting, is_reporting),
                (Metric::Running, process.is_some() && keepalived.is_none_or(Keepalived::is_program_up)),
                (Metric::Master, process.and_then(Node::masters).is_some()),
                (Metric::HoldsAddress, keepalived.is_some_and(|keepalived| keepalived.state() == VrrpState::Master)),
                (Metric::DiskErrors, machine.log.iter().any(is_disk_error)),
                (Metric::Changed, monitoring.changes.iter().any(|it| it.machine == machine.name && is_recent(it.at_s))),
            ] {
                sample.add(state, holds.into(), 1);
            }
            if let Some(worker) = process.and_then(Node::worker) {
                sample.add(Metric::Busy, 100 * u32::from(worker.busy()), worker.options().servers.into());
                sample.add(Metric::Queue, worker.queued().into(), 1);
            } else if let Some(end) = process.and(log_end(machine.id)) {
                sample.add(Metric::Queue, host.waiting() as u32, 1);
                sample.add(Metric::Lag, newest.unwrap_or(end).saturating_sub(end), newest.is_some().into());
            }
            if machine.group == Group::Database {
                self.service.add(Metric::Queries, sample.sum(Metric::Requests), 0);
            }
            machine.series.0.push(sample);
            machine.check = check_of(world, machine.id);
            machine.backends = process.and_then(Node::balancer).map(|balancer| {
                (
                    balancer.backends().iter().filter(|backend| balancer.sends_to(backend)).count(),
                    balancer.backends().len(),
                )
            });
        }
        let mut service = std::mem::take(&mut self.service);
        service.add(Metric::Requests, 0, 1);
        service.add(Metric::Queries, 0, 1);
        if let Some(p99) = self.latencies.get(self.latencies.len() * 99 / 100) {
            service.add(Metric::LatencyP99, *p99, 1);
        }
        self.latencies.clear();
        monitoring.service.0.push(service);
    }

    fn log(&mut self, at: SimTime, machine: MachineId, message: Message) {
        let Some(Machine { log, .. }) = self.monitoring.machines.get_mut(machine.index()) else { return };
        let at_s = (at.us() / SECOND_US) as u32;
        let mut recent = log.iter_mut().rev().take_while(|line| line.at_s + REPEAT_S > at_s);
        // Merging a change of state into an earlier line would put it out of order.
        let is_frequent = matches!(
            message,
            Message::CallFailed(..) | Message::Rejected(_) | Message::Note(Note::QueueFull { .. } | Note::DiskFailed)
        );
        if let Some(line) = recent.find(|line| is_frequent && line.message == message) {
            line.repeats += 1;
            return;
        }
        if log.len() == MAX_LOG_LINES {
            log.remove(0);
        }
        log.push(LogLine { at_s, message, repeats: 0 });
    }

    fn note(&mut self, at: SimTime, machine: MachineId, note: &Note) {
        let sample = &mut self.samples[machine.index()];
        let key = |site: u8, ordinal: u32| u64::from(site) << 32 | u64::from(ordinal);
        match *note {
            Note::Issued { id, .. } if !id.canary => {
                sample.add(Metric::Requests, 1, 0);
                self.issued.insert(key(id.site, id.ordinal), at.us());
            }
            Note::Finished { id, outcome, .. } if !id.canary => {
                let failed = u32::from(outcome != Outcome::Done);
                sample.add(Metric::Errors, 100 * failed, 1);
                self.service.add(Metric::Errors, 100 * failed, 1);
                self.monitoring.failed_requests += u64::from(failed);
                if let Some(issued_us) = self.issued.remove(&key(id.site, id.ordinal)) {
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
                    CallResult::Failed(why) => self.log(at, machine, Message::CallFailed(to, why)),
                }
            }
            Note::Service(ServiceNote::Rejected { why, .. }) => self.log(at, machine, Message::Rejected(why)),
            _ if is_logged(note) => self.log(at, machine, Message::Note(*note)),
            _ => {}
        }
    }

    fn is_client(&self, machine: MachineId) -> bool {
        self.monitoring.machines.get(machine.index()).is_some_and(|machine| machine.group == Group::Clients)
    }
}

impl Sink<Ha> for Exporter {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        let is_request = |kind| matches!(kind, Kind::ReadRequest | Kind::WriteRequest);
        match event {
            Event::Arrived { to, brief, .. } if !brief.canary && is_request(brief.kind) => {
                self.samples[to.index()].add(Metric::Requests, 1, 0);
            }
            Event::Sent { from, brief, .. } if !brief.canary => match brief.kind {
                Kind::Done => self.samples[from.index()].add(Metric::Errors, 0, 1),
                Kind::Failed => self.samples[from.index()].add(Metric::Errors, 100, 1),
                kind if is_request(kind) && self.is_client(*from) => {
                    self.samples[from.index()].add(Metric::Retries, 1, 0);
                    self.service.add(Metric::Requests, 1, 0);
                }
                _ => {}
            },
            Event::Machine { machine, status: Status::Up, .. } => self.log(at, *machine, Message::Started),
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
        Part::Ingress => Group::Ingress,
        Part::LoadBalancer(_) => Group::Balancer,
        Part::App(_) => Group::App,
        Part::Cache(_) => Group::Cache,
        Part::Dependency => Group::Dependency,
        Part::Data(_) => Group::Database,
        Part::Witness => Group::Witness,
        _ => Group::Other,
    }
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

/// Whether a real program would log this. A note that isn't listed stays hidden, so a new one can't give a cause away.
fn is_logged(note: &Note) -> bool {
    matches!(
        note,
        Note::Routed { .. }
            | Note::Health { .. }
            | Note::Suspected { .. }
            | Note::NoMaster { .. }
            | Note::Trusted { .. }
            | Note::CanvassFailed { .. }
            | Note::Decided { .. }
            | Note::BecameMaster { .. }
            | Note::SteppedDown { .. }
            | Note::Follows { .. }
            | Note::Degraded { .. }
            | Note::Rewound { .. }
            | Note::DiskFailed
            | Note::SwitchoverBegan { .. }
            | Note::SwitchoverFailed { .. }
            | Note::Ejected { .. }
            | Note::Reinstated { .. }
            | Note::Draining { .. }
            | Note::Ready { .. }
            | Note::NobodyIn
            | Note::QueueFull { .. }
            | Note::ShuttingDown
            | Note::Service(
                ServiceNote::Breaker { .. }
                    | ServiceNote::UsesFront { .. }
                    | ServiceNote::CacheEjected { .. }
                    | ServiceNote::Vrrp { .. }
                    | ServiceNote::Program { .. }
                    | ServiceNote::OutOfMemory
            )
    )
}
