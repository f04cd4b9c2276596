//! The lanes of a figure: which machines have one, and in which order.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::topic::Topic;
use ha_lab_systems::ha::{Config, Layout, Part};
use ha_lab_systems::sort;

use super::{Arrow, Options, Step, Subject};

/// The rules for the lanes of one figure.
pub(super) struct Lanes<'a> {
    layout: &'a Layout,
    /// The manager's servers, if they share one lane.
    manager: &'a [MachineId],
    /// The witness, if only our model of the product has one.
    unreal: Option<MachineId>,
    is_outage: bool,
    ends: &'a [MachineId],
    options: &'a Options,
}

impl<'a> Lanes<'a> {
    pub fn new(config: &'a Config, subject: &Subject, ends: &'a [MachineId], options: &'a Options) -> Self {
        let (layout, unreal) = (&config.layout, config.layout.witness.filter(|_| !config.has_messages_on(Topic::Vote)));
        let is_their_election = matches!(subject, Subject::Failover(it) if layout.members.contains(&it.machine));
        let manager: &[MachineId] = if is_their_election { &[] } else { &layout.members };
        Self { layout, manager, unreal, is_outage: matches!(subject, Subject::Outage(_)), ends, options }
    }

    /// Returns the machines that share a machine's lane.
    pub fn lane(&self, machine: MachineId) -> Vec<MachineId> {
        if self.manager.contains(&machine) { self.manager.to_vec() } else { vec![machine] }
    }

    fn is_listed(&self, machine: MachineId) -> bool {
        self.lane(machine)
            .iter()
            .any(|machine| self.options.lanes.contains(machine) || self.options.kept.contains(machine))
    }

    fn is_hidden(&self, machine: MachineId) -> bool {
        let is_unwanted = if self.options.lanes.is_empty() {
            self.lane(machine).iter().all(|machine| self.options.hide.contains(machine))
        } else {
            !self.is_listed(machine)
        };
        is_unwanted && !self.ends.contains(&machine) || self.unreal == Some(machine)
    }

    /// Removes hidden machines except for their faults, relays that decide nothing, and messages within a lane. The steps have to
    /// be in order.
    pub fn reduce(&self, mut steps: Vec<Step>) -> Vec<Step> {
        steps.retain(|step| !matches!(step, Step::Arrow(it) if self.lane(it.first().from).contains(&it.last().to)));
        for machine in sort::distinct(steps.iter().flat_map(Step::machines)) {
            let is_hidden = self.is_hidden(machine);
            // A router that sends a request to a dead machine is part of an outage's explanation.
            let is_dead_end = |step: &Step| matches!(step, Step::Arrow(it) if it.first().from == machine && it.last().arrived().is_none());
            // An app server's calls are its own, although they have the same request ID.
            let has_own_part = self.ends.contains(&machine)
                || self.is_listed(machine)
                || self.is_outage && steps.iter().any(is_dead_end)
                || matches!(self.layout.part(machine), Part::App(_) | Part::Data(_));
            if is_hidden || !has_own_part {
                let mut joined = join(&steps, machine);
                let is_there = |step: &Step| step.machines().contains(&machine);
                if is_hidden || !joined.iter().any(is_there) {
                    for step in joined.iter_mut().filter(|step| step.is_fault() && is_there(step)) {
                        if let Step::Note(note) = step {
                            note.machine = None;
                        }
                    }
                    joined.retain(|step| !is_there(step));
                    steps = joined;
                }
            }
        }
        steps
    }

    /// Returns the lanes of these steps: the author's order, or else that of a request's path, with the manager or the Sentinels
    /// between the first data node and the others.
    pub fn of(&self, steps: &[Step]) -> Vec<Vec<MachineId>> {
        let machines = sort::distinct(steps.iter().flat_map(Step::machines));
        let first_node = machines.iter().copied().find(|machine| self.layout.data.contains(machine));
        // A machine that the author has asked for has a lane even without rows. "clients" means those with requests.
        let listed = self.options.lanes.iter().filter(|it| !self.layout.clients.contains(it)).chain(&self.options.kept);
        let mut lanes = sort::distinct(machines.iter().chain(listed).map(|machine| self.lane(*machine)));
        sort::by_key(&mut lanes, |lane| {
            let tier = match self.layout.part(lane[0]) {
                Part::Client(_) => 0,
                Part::Ingress => 1,
                Part::LoadBalancer(_) | Part::KubernetesService => 2,
                Part::App(_) | Part::KubernetesNode(_) | Part::ControlPlane => 3,
                Part::Cache(_) | Part::Dependency => 4,
                Part::Proxy(_) | Part::Balancer(_) | Part::Dns => 5,
                Part::Data(_) if first_node == Some(lane[0]) => 6,
                Part::Member(_) | Part::Sentinel(_) | Part::Fencer | Part::Operator | Part::Storage => 7,
                Part::Data(_) | Part::Witness => 8,
            };
            let listed = self.options.lanes.iter().position(|machine| lane.contains(machine));
            // The clients stay on the left even if the author hasn't listed them.
            (listed.map_or(if tier == 0 { 0 } else { usize::MAX }, |place| place + 1), tier, lane[0])
        });
        lanes
    }
}

/// Joins each request or answer that arrives at a machine with the message that passes it on.
fn join(steps: &[Step], machine: MachineId) -> Vec<Step> {
    let passes_on = |incoming: &Arrow, outgoing: &Arrow| {
        let (before, after) = (incoming.last(), outgoing.first());
        (before.to, after.from) == (machine, machine)
            && incoming.first().from != outgoing.last().to
            && before.arrived().is_some_and(|arrived| arrived < after.sent)
            && before.topic == Topic::Request
            && (before.brief.kind, &before.requests, before.value) == (after.brief.kind, &after.requests, after.value)
    };
    let mut joined: Vec<Step> = Vec::new();
    for step in steps {
        let Step::Arrow(outgoing) = step else {
            joined.push(step.clone());
            continue;
        };
        let incoming = joined.iter_mut().rev().find_map(|earlier| match earlier {
            Step::Arrow(incoming) if passes_on(incoming, outgoing) => Some(incoming),
            _ => None,
        });
        match incoming {
            Some(incoming) => {
                incoming.hops.extend(outgoing.hops.iter().cloned());
                incoming.is_stale |= outgoing.is_stale;
                incoming.goes_back |= outgoing.goes_back;
            }
            None => joined.push(step.clone()),
        }
    }
    joined
}
