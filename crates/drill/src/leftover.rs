//! What is still wrong with the system when a drill ends.

use ha_lab_sim::{MachineId, Status, World};
use ha_lab_systems::ha::ingress::Keepalived;
use ha_lab_systems::ha::{Ha, Node};

use crate::{Check, Group, Machine, Metric, Monitoring};

/// A defect of the system. The strings are places.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Leftover {
    TwoMasters,
    NoMaster,
    Network,
    Off(String),
    Stopped(String),
    Drained(String),
    /// It fails or ignores its requests.
    Failing(String),
    Slow(String),
    DiskFull(String),
    SlowDisk(String),
}

impl Leftover {
    pub(crate) fn all(world: &World<Ha>, monitoring: &Monitoring) -> Vec<Self> {
        let nodes: Vec<&Machine> = monitoring.group(Group::Database).collect();
        let is_master = |node: &&&Machine| world.machine(node.id).process().and_then(Node::masters).is_some();
        let mut all = Vec::from_iter(match nodes.iter().filter(is_master).count() {
            0 if !nodes.is_empty() => Some(Self::NoMaster),
            2.. => Some(Self::TwoMasters),
            _ => None,
        });
        all.extend((!cut_links(world, monitoring).is_empty()).then_some(Self::Network));
        for machine in monitoring.in_order() {
            let is_drained = machine.check == Some(Check::Drained) || machine.series.is(Metric::Cordoned);
            let drained = is_drained.then(|| Self::Drained(machine.name.clone()));
            for leftover in Self::fault_of(world, machine).into_iter().chain(drained) {
                if !all.contains(&leftover) {
                    all.push(leftover);
                }
            }
        }
        all
    }

    /// Returns what is wrong with a machine itself.
    pub(crate) fn fault_of(world: &World<Ha>, machine: &Machine) -> Option<Self> {
        let (host, is_pod) = (world.machine(machine.id), machine.group == Group::Pod);
        let has_program = |process: &Node| process.keepalived().is_none_or(Keepalived::is_program_up);
        let fault = match host.process() {
            Some(process) if process.is_gray() => Self::Failing,
            // Pods come and go by themselves.
            _ if is_pod => return None,
            _ if host.status() == Status::Down => Self::Off,
            process if !process.is_some_and(has_program) => Self::Stopped,
            _ if host.disk().is_full() => Self::DiskFull,
            _ if host.disk().slow_permille() > 1_000 => Self::SlowDisk,
            _ if host.slow_permille() > 1_000 => Self::Slow,
            _ => return None,
        };
        Some(fault(machine.place().to_owned()))
    }
}

/// Returns each sender and receiver between which the network passes nothing.
pub(crate) fn cut_links(world: &World<Ha>, monitoring: &Monitoring) -> Vec<(MachineId, MachineId)> {
    let machines = || monitoring.machines.iter().map(|machine| machine.id);
    let links = machines().flat_map(|from| machines().map(move |to| (from, to)));
    links.filter(|(from, to)| from != to && !world.network().passes(*from, *to)).collect()
}
