//! Zones as common causes: what a service loses when all machines of a zone are down together.
//!
//! Every state with a zone down belongs to the first zone that is down in it. For each zone, the states of the later zones are
//! enumerated, and in each state every group needs enough of its remaining machines. The zones' terms therefore add up without
//! counting a state twice.

use ha_lab_engine::scenario::{Action, Class, Scenario};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Config;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_theory::Share;

use super::tiers::{TierModel, fewer_than, routers, tiers};
use super::{HOUR_US, InSeries, Rates, Series, in_series};

/// A zone is assumed to fail this many times less often than a machine.
pub const ZONE_MTTF_FACTOR: u64 = 10;

/// What the failure of one zone does to a service.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ZoneModel {
    /// The zone's index.
    pub zone: u8,
    /// The zone's MTTF and MTTR.
    pub rates: Rates,
    /// Whether the service is down without this zone, even if all other machines are up.
    pub is_single_point: bool,
    /// The share of requests that fail while this zone is down, beyond what it would be anyway.
    pub risk: f64,
    /// The mean duration of the failover that the zone's failure causes.
    takeover_us: f64,
}

/// The groups of machines that a service needs.
struct Groups {
    /// Each group, with the availability of one of its machines.
    needed: Vec<(TierModel, Share)>,
    /// The groups that only a failover needs.
    for_failover: Vec<TierModel>,
    /// The data nodes that may become master.
    candidates: Vec<MachineId>,
    config: Config,
}

const ALWAYS_UP: Share = Share { up: 1.0, down: 0.0 };

impl Groups {
    fn of(scenario: &Scenario, rates: &dyn Fn(Class) -> Option<Rates>, failover_us: f64) -> Self {
        let config = scenario.config(scenario.seed);
        let layout = &config.layout;
        let replicas = replicas(scenario, &config);
        let is_candidate = |node: &MachineId| layout.data_index(*node).is_some_and(|index| config.is_candidate(index));
        let candidates: Vec<_> = replicas.iter().copied().filter(is_candidate).collect();
        let majority = |part, machines: &[MachineId]| TierModel::new(part, machines, machines.len() / 2 + 1);
        let needed_nodes = scenario.system.redundancy(&scenario.clients).needed;
        let nodes =
            TierModel { takeover_us: failover_us, ..TierModel::new(Series::Nodes, &replicas, needed_nodes.into()) };

        let mut failing = tiers(scenario);
        failing.extend(routers(scenario));
        failing.extend([nodes, TierModel::new(Series::Storage, layout.storage.as_slice(), 1)]);
        let mut for_failover =
            vec![majority(Series::Manager, &layout.sentinels), TierModel::new(Series::Nodes, &candidates, 1)];
        if scenario.shape().decider == Decider::Majority {
            for_failover.push(majority(Series::Nodes, &layout.voters().collect::<Vec<_>>()));
        }
        if let Some((_, members, lease)) = scenario.system.manager() {
            let manager = majority(Series::Manager, &layout.members[..layout.members.len().min(members.into())]);
            if lease.checked && !lease.failsafe { &mut failing } else { &mut for_failover }.push(manager);
        }
        let with_share = |group: TierModel| {
            let share = rates(group.class(scenario)).map_or(ALWAYS_UP, Rates::share);
            (group, share)
        };
        let mut needed: Vec<_> = failing.into_iter().map(with_share).collect();
        // DNS or the global balancer fails only if the scenario puts it into a zone.
        needed.push((TierModel::new(Series::Router, layout.service.ingress.as_slice(), 1), ALWAYS_UP));
        Self { needed, for_failover, candidates, config }
    }

    /// Returns how many of these machines are in the bit set of zones.
    fn count_in(&self, zones: u32, machines: &[MachineId]) -> u32 {
        let zone = |machine: &MachineId| self.config.placement.as_ref()?.zone(*machine);
        machines.iter().filter_map(zone).filter(|zone| zones >> zone & 1 == 1).count() as u32
    }

    /// Returns the service's unavailability while the bit set of zones is down. `machines_fail`: other machines may be down too.
    fn down_without(&self, zones: u32, machines_fail: bool) -> f64 {
        let down = |group: &TierModel, machine: Share| {
            let left = group.machines.len() as u32 - self.count_in(zones, &group.machines);
            let machine = if machines_fail { machine } else { ALWAYS_UP };
            Share::but(group.share * (fewer_than(group.needed.into(), left, machine) + group.shortage(left, machine)))
        };
        let may_lose_master = self.count_in(zones, &self.candidates) > 0;
        let for_failover = self.for_failover.iter().filter(|_| may_lose_master).map(|group| down(group, ALWAYS_UP));
        self.needed
            .iter()
            .map(|(group, machine)| down(group, *machine))
            .chain(for_failover)
            .fold(ALWAYS_UP, Share::and)
            .down
    }

    /// Returns the mean length of the longest takeover when this zone fails. Any machine of a group may be the one in use.
    fn takeover_us(&self, zone: u8) -> f64 {
        let mean_us = |(group, _): &(TierModel, Share)| {
            group.takeover_us * f64::from(self.count_in(1 << zone, &group.machines))
                / group.machines.len().max(1) as f64
        };
        self.needed.iter().map(mean_us).fold(0.0, f64::max)
    }
}

/// Returns the data nodes that the models cover: with shards, the replicas of the first.
pub(crate) fn replicas(scenario: &Scenario, config: &Config) -> Vec<MachineId> {
    let (holders, count) = (config.first_holders(0), scenario.system.redundancy(&scenario.clients).nodes);
    let nodes = (0..).zip(&config.layout.data).filter(|(index, _)| holders >> index & 1 == 1);
    nodes.map(|(_, node)| *node).take(count.into()).collect()
}

/// Returns the model of each zone that has servers and can fail. Only zones with a geography are modelled.
fn models(
    scenario: &Scenario,
    machine: &dyn Fn(Class) -> Option<Rates>,
    zone_rates: &dyn Fn(u8) -> Option<Rates>,
    failover_us: f64,
) -> Vec<ZoneModel> {
    if scenario.network.geography.is_none() {
        return Vec::new();
    }
    let groups = Groups::of(scenario, machine, failover_us);
    let parts = groups.config.layout.parts();
    let servers: Vec<_> = parts.into_iter().filter(|(_, part)| Class::All.has(*part)).map(|(id, _)| id).collect();
    let used = (0..scenario.network.zones.len() as u8).filter(|zone| groups.count_in(1 << zone, &servers) > 0);
    let zones: Vec<_> = used.filter_map(|zone| Some((zone, zone_rates(zone)?))).collect();
    let usual = groups.down_without(0, true);
    let model = |(index, &(zone, rates)): (usize, &(u8, Rates))| {
        let mut states = vec![(1_u32 << zone, 1.0)];
        for (later, rates) in &zones[index + 1..] {
            let Share { up, down } = rates.share();
            states = states.into_iter().flat_map(|(set, p)| [(set, p * up), (set | 1 << later, p * down)]).collect();
        }
        let down: f64 = states.into_iter().map(|(set, p)| p * groups.down_without(set, true)).sum();
        let risk = ((down - usual) / (1.0 - usual).max(f64::MIN_POSITIVE)).clamp(0.0, 1.0);
        let is_single_point = groups.down_without(1 << zone, false) >= 1.0;
        let takeover_us = if is_single_point { 0.0 } else { groups.takeover_us(zone) };
        ZoneModel { zone, rates, is_single_point, risk, takeover_us }
    };
    zones.iter().enumerate().map(model).collect()
}

/// Returns the model of each zone that has servers, if every machine fails at these rates.
pub fn zones(scenario: &Scenario, machine: Rates) -> Vec<ZoneModel> {
    models(scenario, &|_| Some(machine), &|_| Some(assumed(machine)), 0.0)
}

fn assumed(machine: Rates) -> Rates {
    Rates { mttf_us: machine.mttf_us * ZONE_MTTF_FACTOR as f64, ..machine }
}

/// Returns the rates of a zone that the scenario takes down repeatedly.
pub(crate) fn recurring_rates(scenario: &Scenario, zone: u8) -> Option<Rates> {
    let given = scenario.faults.recurring.iter().find(|recurring| recurring.action == Action::ZoneDown { zone })?;
    let startup_us = scenario.machines.boot_us + scenario.machines.start_us;
    Some(Rates { mttf_us: given.mttf_us as f64, mttr_us: (given.mttr_us + startup_us) as f64 })
}

/// Returns all zones as one component in series, if any can fail. A zone that the scenario takes down repeatedly has those rates.
pub(super) fn all_in_series(scenario: &Scenario, machine: Option<Rates>, failover_us: f64) -> Option<InSeries> {
    let zone_rates = |zone| recurring_rates(scenario, zone).or(machine.map(assumed));
    let models = models(scenario, &|class| Rates::of_others(scenario, class, machine), &zone_rates, failover_us);
    let part = |model: &ZoneModel| {
        let (down, per_us) = (model.rates.share().down, 1.0 / (model.rates.mttf_us + model.rates.mttr_us));
        let outages = if model.takeover_us > 0.0 { 1.0 } else { model.risk };
        let share = Share::but((down * model.risk + model.takeover_us * per_us).min(1.0));
        InSeries { part: Series::Zones, share, outages_per_hour: outages * per_us * HOUR_US }
    };
    let (share, outages_per_hour) = in_series(&models.iter().map(part).collect::<Vec<_>>());
    (!models.is_empty()).then_some(InSeries { part: Series::Zones, share, outages_per_hour })
}
