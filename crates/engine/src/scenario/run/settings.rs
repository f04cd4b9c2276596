//! Changing the settings of a running system, and its number of app servers.

use std::rc::Rc;

use ha_lab_sim::{Fault, MachineId, Origin, Sink, System as _};
use ha_lab_systems::ha::ingress::Ingress;
use ha_lab_systems::ha::kubernetes::inspect::cluster;
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::roles::Watch;
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::ha::{Config, Durable, Ha, limits};

use super::super::{Setting, SettingValue, settings};
use super::{ActionError, Run};

impl Run {
    pub(super) fn config_with(&self, setting: Setting, value: SettingValue) -> Result<Rc<Config>, ActionError> {
        settings::changed(self.world.config(), setting, value)
            .map(Rc::new)
            .map_err(|problem| ActionError::OutOfRange(problem.into()))
    }

    /// Returns the commands that make the machines apply a setting. One that is down reads it when it starts.
    pub(crate) fn setting_commands(
        &self,
        setting: Setting,
        value: SettingValue,
    ) -> Result<Vec<Fault<Ha>>, ActionError> {
        let config = self.config_with(setting, value)?;
        // A global balancer and a Service wait as long as the clients do.
        let waiting = config.layout.service.ingress.into_iter().chain(config.layout.service.kubernetes_service);
        let waiting = waiting.filter(|_| config.clients.timeout_us != self.world.config().clients.timeout_us);
        let machines = config.layout.machines_of(setting.tier()).into_iter().chain(waiting);
        Ok(machines.map(|machine| Fault::Command(machine, Command::Set(setting, value))).collect())
    }

    /// Returns the number of app servers up to the last one that isn't drained.
    pub fn apps_in_use(&self) -> u8 {
        if let Some(cluster) = cluster(&self.world) {
            return cluster.replicas;
        }
        let is_in_use = |app: &MachineId| self.drain_commands(&[*app], false).unwrap_or_default().is_empty();
        self.layout().machines_of(Tier::Apps).iter().rposition(is_in_use).map_or(0, |last| last as u8 + 1)
    }

    /// Returns the commands after which the first `count` app servers get requests.
    pub(crate) fn scaling_commands(&self, count: usize) -> Result<Vec<Fault<Ha>>, ActionError> {
        let (layout, apps) = (self.layout(), self.layout().machines_of(Tier::Apps));
        if count > self.max_apps() {
            return Err(ActionError::TooManyApps(self.max_apps()));
        }
        let (kept, surplus) = apps.split_at(count.min(apps.len()));
        let mut commands = self.drain_commands(kept, false).unwrap_or_default();
        if !surplus.is_empty() {
            commands.extend(self.drain_commands(surplus, true)?);
        }
        let add = if layout.is_pool() { Command::AddNode } else { Command::AddApp };
        let missing = (layout.machines()..).take(count - kept.len()).map(MachineId::from_index);
        commands.extend(missing.map(|app| Fault::Command(app, add(app))));
        Ok(commands)
    }

    fn max_apps(&self) -> usize {
        let (config, apps) = (self.world.config(), self.layout().machines_of(Tier::Apps));
        // keepalived's peers are fixed at the start.
        let run_keepalived =
            matches!(config.ingress, Some(Ingress::Keepalived(_))) && config.layout.entry_points() == apps;
        if apps.is_empty() || run_keepalived {
            apps.len()
        } else if config.layout.is_pool() {
            config.max_nodes()
        } else {
            limits::APPS.min(apps.len() + ha_lab_sim::limits::MACHINES - config.layout.machines())
        }
    }

    /// Starts an app server, with the release and the network faults of the one beside it.
    #[cold]
    pub(super) fn add_app(&mut self, origin: Origin, app: MachineId, mut sink: &mut dyn Sink<Ha>) {
        let mut config = Config::clone(self.world.config());
        let neighbour = self.neighbour_among(&config.layout.service.apps);
        config.layout.service.apps.push(app);
        config.service.iter_mut().for_each(|service| service.app.nodes += 1);
        config.placement.iter_mut().for_each(|placement| placement.add_beside(neighbour));
        let config = Rc::new(config);
        let bad_release = self.world.machine(neighbour).disk().image().bad_release;
        let disk = Durable { bad_release, ..Ha::provision(&config, app) };
        self.world.reconfigure(config);
        let watch = &mut Watch { roles: &mut self.roles, sink: &mut sink };
        self.world.add_machine(origin, neighbour, disk, Command::AddApp(app), watch);
        for cut in [self.join_zone(app, neighbour), self.join_side(app, neighbour)].concat() {
            if self.world.would_change(&cut) {
                self.apply(origin, cut, sink);
            }
        }
        self.plan.add_random_faults(neighbour, app, self.world.now());
    }
}
