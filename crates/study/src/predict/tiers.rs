//! The tiers in front of a service's data system, as groups in series.
//!
//! | tier | needs | a failure costs |
//! | --- | --- | --- |
//! | the entry points: load balancers, or else app servers | one machine | the time until clients use another |
//! | app servers behind load balancers | one, or all that the load needs if overload collapses them | the share that the rest can't carry |
//! | the dependency | nothing if it is skipped | its share of the requests |
//! | the cache | nothing if the database can take the load without it, and otherwise one node | nothing while enough are up |
//!
//! If nothing takes a failed machine out of rotation, each of n machines fails one nth of the requests. That is the availability of
//! a single machine, so such a tier counts as one.

use ha_lab_engine::scenario::{Check, Class, Scenario};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::ingress::Ingress;
use ha_lab_systems::ha::service::{ServiceLayout, Tier};
use ha_lab_theory::Share;

use super::capacity::Load;
use super::{HOUR_US, InSeries, Rates, binomial, in_series, midpoint_us};

/// The kind of a component in series.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Series {
    /// The nodes that serve.
    Nodes,
    /// The proxies or balancers.
    Router,
    /// The storage that all nodes share.
    Storage,
    /// The manager ensemble.
    Manager,
    /// The load balancers of a service.
    LoadBalancers,
    /// The app servers.
    Apps,
    /// The dependency that the app servers call.
    Dependency,
    /// The zones, each of which takes its machines down together.
    Zones,
    /// The cache, if the database can't take the load without it.
    Cache,
}

/// A tier that the service needs.
#[derive(Clone, Debug, PartialEq)]
pub struct TierModel {
    /// Which tier it is.
    pub part: Series,
    /// The machines that count.
    pub machines: Vec<MachineId>,
    /// How many of them must be up.
    pub needed: u8,
    /// The outage when the machine in use fails and another takes over.
    pub takeover_us: f64,
    /// The share of requests that need the tier.
    pub share: f64,
    /// Whether it has several machines but counts as one, because a failed machine keeps getting its requests.
    pub is_unchecked: bool,
    /// How many machines the load keeps busy, if fewer reject the excess and serve the rest. Otherwise 0.
    pub busy: f64,
}

impl TierModel {
    /// Returns a tier that all requests need, and in which a failure costs nothing while enough machines are up.
    pub(super) fn new(part: Series, machines: &[MachineId], needed: usize) -> Self {
        let needed = needed.min(machines.len()) as u8;
        Self { part, machines: machines.to_vec(), needed, takeover_us: 0.0, share: 1.0, is_unchecked: false, busy: 0.0 }
    }

    /// Returns the rates at which one of its machines affects a request.
    pub fn effective(&self, machine: Rates) -> Rates {
        Rates { mttf_us: (machine.mttf_us + machine.mttr_us) / self.share - machine.mttr_us, ..machine }
    }

    /// Returns the mean share of requests that are rejected because too few of `machines` machines are up, although some are.
    pub(crate) fn shortage(&self, machines: u32, machine: Share) -> f64 {
        let short = (u32::from(self.needed)..=machines).filter(|up| f64::from(*up) < self.busy);
        short.map(|up| exactly(up, machines, machine) * (1.0 - f64::from(up) / self.busy)).sum()
    }

    /// Returns the rates of a single part whose downtime equals the tier's rejected requests, if there are any.
    pub fn shortage_rates(&self, machine: Rates) -> Option<Rates> {
        machine.with_unavailability(self.shortage(self.machines.len() as u32, machine.share()))
    }

    /// Returns the tier as a component in series.
    pub(super) fn in_series(&self, machine: Rates) -> InSeries {
        let (rates, part) = (self.effective(machine), self.part);
        let (machines, needed) = (self.machines.len() as u32, u32::from(self.needed));
        let share = Share::but(fewer_than(needed, machines, rates.share()));
        let outages_per_hour = exactly(needed, machines, rates.share()) * f64::from(needed) * HOUR_US / rates.mttf_us;
        let takeover = (self.takeover_us > 0.0).then(|| Rates { mttr_us: self.takeover_us, ..rates }.in_series(part));
        let shortage = self.shortage_rates(rates).map(|rates| rates.in_series(part));
        let parts: Vec<_> =
            [InSeries { part, share, outages_per_hour }].into_iter().chain(takeover).chain(shortage).collect();
        let (share, outages_per_hour) = in_series(&parts);
        InSeries { part, share, outages_per_hour }
    }

    /// Returns the class whose random faults hit this tier.
    pub(crate) fn class(&self, scenario: &Scenario) -> Class {
        match self.part {
            Series::Nodes => Class::Data,
            Series::Router if scenario.shape().has_balancers => Class::Balancers,
            Series::Router => Class::Proxies,
            Series::Storage => Class::Storage,
            Series::Manager => Class::Members,
            Series::LoadBalancers => Class::LoadBalancers,
            Series::Apps => Class::Apps,
            Series::Cache => Class::Caches,
            Series::Dependency | Series::Zones => Class::All,
        }
    }

    /// Makes the tier the one that clients call.
    fn called_by_clients(self, scenario: &Scenario) -> Self {
        let manager = scenario.ingress.as_ref().and_then(Ingress::traffic_manager);
        let takes_turns = scenario.ingress.is_none() && self.part == Series::Apps;
        if takes_turns || manager.is_some_and(|manager| manager.check.is_none()) {
            return self.unchecked();
        }
        let (needed, busy) = if manager.is_some() { (self.needed, self.busy) } else { (1, 0.0) };
        let takeover_us = if self.machines.len() > needed.into() { entry_takeover_us(scenario) } else { 0.0 };
        Self { needed, takeover_us, busy, ..self }
    }

    fn unchecked(self) -> Self {
        Self { is_unchecked: self.machines.len() > 1, ..Self::new(self.part, &self.machines[..1], 1) }
    }
}

/// Returns the probability that exactly `up` of `all` machines are up.
pub(super) fn exactly(up: u32, all: u32, machine: Share) -> f64 {
    binomial(all, up) * machine.up.powi(up.cast_signed()) * machine.down.powi((all - up).cast_signed())
}

/// Returns the probability that fewer than `needed` of `all` machines are up.
pub(super) fn fewer_than(needed: u32, all: u32, machine: Share) -> f64 {
    if needed > all { 1.0 } else { (0..needed).map(|up| exactly(up, all, machine)).sum() }
}

/// Returns the tiers in front of the data system that a service needs, in the order in which requests pass them.
pub fn tiers(scenario: &Scenario) -> Vec<TierModel> {
    let machines = scenario.layout().service;
    let Some(service) = &scenario.service else { return dependency(scenario, &machines).into_iter().collect() };
    let load = Load::of(scenario);
    let busy = load.busy_apps(service);
    let apps = if busy > 1.0 && busy < machines.apps.len() as f64 && load.apps_shed_excess(service) {
        TierModel { busy, ..TierModel::new(Series::Apps, &machines.apps, 1) }
    } else {
        TierModel::new(Series::Apps, &machines.apps, (libm::ceil(busy) as usize).max(1))
    };
    let mut tiers = match &service.load_balancers {
        None => vec![apps.called_by_clients(scenario)],
        Some(options) => {
            let avoids_failed = options.check.is_some()
                || options.ejection.is_some()
                || options.passive_check.is_some()
                || options.retries.is_some();
            let balancers = TierModel::new(Series::LoadBalancers, &machines.load_balancers, 1);
            vec![balancers.called_by_clients(scenario), if avoids_failed { apps } else { apps.unchecked() }]
        }
    };
    tiers.extend(Tier::sides().filter_map(|tier| side_tier(tier, scenario, &machines, &load)));
    tiers
}

/// Returns the model of a tier that the app servers call besides the data system, if the service needs it.
fn side_tier(tier: Tier, scenario: &Scenario, machines: &ServiceLayout, load: &Load<'_>) -> Option<TierModel> {
    match tier {
        Tier::Dependency => dependency(scenario, machines),
        Tier::Cache => {
            let needed = load.caches_needed();
            (needed > 0).then(|| TierModel::new(Series::Cache, &machines.caches, needed))
        }
        Tier::Clients
        | Tier::Ingress
        | Tier::LoadBalancers
        | Tier::Apps
        | Tier::Router
        | Tier::Database
        | Tier::Kubernetes => None,
    }
}

fn dependency(scenario: &Scenario, machines: &ServiceLayout) -> Option<TierModel> {
    let share = f64::from(scenario.dependency()?.share_permille) / 1e3;
    let model = TierModel { share, ..TierModel::new(Series::Dependency, machines.dependency.as_slice(), 1) };
    (share > 0.0 && !scenario.skips_dependency()).then_some(model)
}

/// Returns the proxies or balancers of the data system, if it has any.
pub fn routers(scenario: &Scenario) -> Option<TierModel> {
    let layout = scenario.layout();
    let routers = TierModel::new(Series::Router, layout.fronts(), 1);
    match &scenario.service {
        _ if routers.machines.is_empty() => None,
        // App servers switch to the other router after a call times out.
        Some(service) if routers.machines.len() > 1 => {
            Some(TierModel { takeover_us: service.app.database.timeout_us as f64, ..routers })
        }
        Some(_) => Some(routers),
        None => Some(routers.called_by_clients(scenario)),
    }
}

/// Returns the mean time from the failure of the entry point in use until clients are served by another.
pub(crate) fn entry_takeover_us(scenario: &Scenario) -> f64 {
    let to_clients = scenario.network.to_clients;
    let noticed_us = match &scenario.ingress {
        None => scenario.clients.timeout_us as f64,
        // The master down timer (RFC 5798) runs from the last advertisement, which is half an interval old.
        Some(Ingress::Keepalived(vrrp)) => {
            let count = scenario.layout().entry_points().len();
            let priorities = ha_lab_systems::sort::distinct((0..count).map(|position| vrrp.priority(position)));
            let backup = priorities[priorities.len().saturating_sub(2)..].first().copied().unwrap_or(0);
            (f64::from(vrrp.down_adverts) - 0.5) * vrrp.advert_us as f64 + vrrp.skew_us(backup, vrrp.advert_us) as f64
        }
        Some(Ingress::Dns(dns)) => dns.check.map_or(0.0, detection_us) + dns.ttl_us as f64 / 2.0,
        Some(Ingress::GlobalBalancer(balancer)) => balancer.check.map_or(0.0, detection_us),
    };
    noticed_us + 4.0 * midpoint_us(to_clients.lo_us, to_clients.hi_us)
}

/// Returns the mean time until health checks mark a silent machine down.
pub(crate) fn detection_us(check: Check) -> f64 {
    f64::from(check.fall.max(1)) * (check.interval_us + check.timeout_us) as f64 - check.interval_us as f64 / 2.0
}
