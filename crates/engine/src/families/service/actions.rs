//! Actions on a service's tiers and zones.

use ha_lab_sim::{Fault, MachineId};
use ha_lab_systems::ha::ingress::Keepalived;
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::{Ha, Node};

use crate::scenario::{Action, ActionError, Run, Target};

impl Run {
    /// Returns the faults of an action that means something else in a service, or `None` for any other action.
    pub(crate) fn service_faults(&self, action: &Action) -> Result<Option<Vec<Fault<Ha>>>, ActionError> {
        let service = &self.layout().service;
        let to_apps = |command| service.apps.iter().map(|app| Fault::Command(*app, command)).collect();
        Ok(Some(match *action {
            Action::ServiceCrash { on } | Action::Restart { on } => {
                let machine = self.resolve(on)?;
                let keepalived = self.world.machine(machine).process().and_then(Node::keepalived);
                match (action, keepalived.map(Keepalived::is_program_up)) {
                    (Action::Restart { .. }, Some(false)) => vec![Fault::Command(machine, Command::ServiceStart)],
                    (Action::Restart { .. }, _) => return Ok(None),
                    (_, Some(false)) => return Err(ActionError::SoAlready),
                    (_, Some(true)) => vec![Fault::Command(machine, Command::ServiceCrash)],
                    (_, None) => vec![Fault::ProcessCrash(machine)],
                }
            }
            Action::BadRelease if !service.apps.is_empty() => to_apps(Command::BadRelease),
            Action::RollBack if !service.apps.is_empty() => to_apps(Command::Recover),
            Action::Drain { on } | Action::Ready { on } => {
                let server = self.resolve(on)?;
                let balancers = match service.ingress {
                    Some(_) if self.layout().entry_points().contains(&server) => service.ingress.as_slice(),
                    _ if service.apps.contains(&server) => &service.load_balancers,
                    _ => return Ok(None),
                };
                let is_drain = matches!(action, Action::Drain { .. });
                self.command_each(balancers, if is_drain { Command::Drain(server) } else { Command::Ready(server) })?
            }
            Action::CutZones { between } => self.between_zones(between, Fault::CutBetween)?,
            Action::MendZones { between } => self.between_zones(between, Fault::MendBetween)?,
            Action::MoveTraffic { zone } => self.move_traffic(zone)?,
            Action::DrainZone { zone } => self.drain_commands(self.zone(zone)?, true)?,
            Action::ReadyZone { zone } => self.drain_commands(self.zone(zone)?, false)?,
            Action::Set { option, to } => self.setting_commands(option, to)?,
            Action::Scale { apps } => self.scaling_commands(apps.into())?,
            _ => return Ok(None),
        }))
    }

    /// Returns the machines in a zone.
    pub(crate) fn zone(&self, zone: u8) -> Result<&[MachineId], ActionError> {
        self.zones.get(usize::from(zone)).map(Vec::as_slice).ok_or(ActionError::NoSuchZone(zone))
    }

    /// Returns the machines that lose power with a zone. Clients in a zone with a location are only near it.
    pub(crate) fn powered_by(&self, zone: u8) -> Result<Vec<MachineId>, ActionError> {
        let is_near = |id: &MachineId| self.world.config().placement.is_some() && self.layout().clients.contains(id);
        Ok(self.zone(zone)?.iter().copied().filter(|id| !is_near(id)).collect())
    }

    /// Resolves a target that serves requests itself: a data node, an app server or a machine of a side tier.
    pub(crate) fn server(&self, target: Target) -> Result<MachineId, ActionError> {
        let machine = self.resolve(target)?;
        if self.layout().part(machine).is_tier_server() { Ok(machine) } else { self.node(target) }
    }

    /// Returns the peer whose zone and links an added machine gets: a running one, in the zone with the fewest peers.
    pub(crate) fn neighbour_among(&self, peers: &[MachineId]) -> MachineId {
        let Some(placement) = &self.world.config().placement else { return peers[0] };
        let rank = |peer: &MachineId| {
            let in_zone = peers.iter().filter(|other| placement.zone(**other) == placement.zone(*peer));
            (!self.world.machine(*peer).status().has_process(), in_zone.count())
        };
        peers.iter().copied().min_by_key(rank).unwrap_or(peers[0])
    }

    /// Puts an added node into its zone. Returns the faults that extend the zone's cut links to it.
    pub(crate) fn join_zone(&mut self, node: MachineId, neighbour: MachineId) -> Vec<Fault<Ha>> {
        let Some(own) = self.world.config().placement.as_ref().and_then(|placement| placement.zone(node)) else {
            return Vec::new();
        };
        self.zones[usize::from(own)].push(node);
        let is_cut = |machine: &MachineId| self.world.network().link(neighbour, *machine).cut;
        let cut_off = (0..).zip(&self.zones).filter(|(_, zone)| !zone.is_empty() && zone.iter().all(is_cut));
        cut_off.filter_map(|(zone, _)| self.between_zones((own, zone), Fault::CutBetween).ok()).flatten().collect()
    }

    fn between_zones(&self, (a, b): (u8, u8), fault: fn(u32, u32) -> Fault<Ha>) -> Result<Vec<Fault<Ha>>, ActionError> {
        if a == b {
            return Err(ActionError::SameMachine);
        }
        let set = |zone| Ok::<_, ActionError>(self.zone(zone)?.iter().map(|machine| 1 << machine.index()).sum());
        Ok(vec![fault(set(a.min(b))?, set(a.max(b))?)])
    }

    /// Drains the entry points outside a zone at the ingress, and readies those in it.
    fn move_traffic(&self, zone: Option<u8>) -> Result<Vec<Fault<Ha>>, ActionError> {
        let ingress = self.running(Target::Ingress, self.resolve(Target::Ingress)?)?;
        let balancer = self.world.machine(ingress).process().and_then(Node::balancer).ok_or(ActionError::NoBalancer)?;
        let chosen = zone.map_or(Ok(balancer.nodes()), |zone| self.zone(zone))?;
        if !balancer.nodes().iter().any(|node| chosen.contains(node)) {
            return Err(ActionError::NoBalancer);
        }
        let backends = balancer.nodes().iter().zip(balancer.backends());
        let commands = backends
            .filter(|(node, backend)| chosen.contains(node) == backend.draining)
            .map(|(node, backend)| if backend.draining { Command::Ready(*node) } else { Command::Drain(*node) });
        Ok(commands.map(|command| Fault::Command(ingress, command)).collect())
    }

    /// Returns the commands that drain or ready these servers, at every running balancer where that is a change.
    pub(crate) fn drain_commands(&self, servers: &[MachineId], drains: bool) -> Result<Vec<Fault<Ha>>, ActionError> {
        let balancers = self.world.machines().filter_map(|(id, machine)| Some((id, machine.process()?.balancer()?)));
        let mut backends = balancers
            .flat_map(|(id, balancer)| {
                balancer
                    .nodes()
                    .iter()
                    .zip(balancer.backends())
                    .map(move |(server, backend)| (id, *server, backend.draining))
            })
            .filter(|(_, server, _)| servers.contains(server))
            .peekable();
        backends.peek().ok_or(ActionError::NotBalanced)?;
        let command = if drains { Command::Drain } else { Command::Ready };
        Ok(backends
            .filter(|(.., is_draining)| *is_draining != drains)
            .map(|(id, server, _)| Fault::Command(id, command(server)))
            .collect())
    }

    /// Sends a command to each of these load balancers that runs.
    pub(crate) fn command_each(
        &self,
        balancers: &[MachineId],
        command: Command,
    ) -> Result<Vec<Fault<Ha>>, ActionError> {
        let first = balancers.first().ok_or(ActionError::NoBalancer)?;
        let is_running = |id: &&MachineId| self.world.machine(**id).status().has_process();
        let commands: Vec<_> = balancers.iter().filter(is_running).map(|id| Fault::Command(*id, command)).collect();
        if commands.is_empty() { Err(ActionError::NotRunning(Target::of(self.layout(), *first))) } else { Ok(commands) }
    }
}
