//! Validation rules for a service's tiers, its ingress and its zones.

use ha_lab_sim::limits::MACHINES;
use ha_lab_systems::ha::limits::ATTEMPTS;
use ha_lab_systems::ha::pool::{BalancerConfig, Strategy};
use ha_lab_systems::ha::service::{ServiceLayout, Tier};

use crate::scenario::options::is_readable;
use crate::scenario::rules::Checker;
use crate::scenario::write::to_value;
use crate::scenario::{Actual, Rule, Scenario, Setup};

impl Scenario {
    /// Returns the number of machines that the options ask for, even if a world can't hold them.
    pub(crate) fn wanted_machines(&self) -> usize {
        self.system_layout().machines() + ServiceLayout::wanted(self.service.as_ref(), self.ingress.as_ref())
    }

    /// Returns the most attempts that the clients, the load balancers and the app servers make for one call.
    pub(crate) fn attempts_by_tier(&self) -> [u8; 3] {
        let Some(service) = &self.service else {
            return match (&self.system, self.dependency()) {
                (Setup::Pool(pool), Some(dependency)) => {
                    [self.clients.attempts, pool.balancer.call_policy().attempts, dependency.call.attempts]
                }
                _ => [self.clients.attempts, 1, 1],
            };
        };
        let calls = Tier::ALL.iter().filter_map(|tier| service.call_policy(*tier));
        let by_app = calls.fold(0, |most, call| most.max(call.attempts));
        let by_balancer = service.load_balancers.as_ref().map_or(1, |balancers| balancers.call_policy().attempts);
        [self.clients.attempts, by_balancer, by_app]
    }
}

impl Checker<'_> {
    pub(crate) fn tiers(&mut self) {
        let scenario = self.scenario;
        let machines = scenario.wanted_machines();
        if machines > MACHINES {
            let rule = Rule::MostMachines { most: MACHINES };
            self.refuse(rule, Actual::literal(machines), &["service", "system", "clients.sites"]);
        }
        if let Some(ingress) = &scenario.ingress {
            let count = self.layout.entry_points().len();
            if count == 0 {
                self.refuse(Rule::IngressNeedsEntryPoints, Actual::literal("ingress"), &["ingress", "router"]);
            } else if let Some(vrrp) = ingress.vrrp().filter(|vrrp| vrrp.priorities.len() > count) {
                let found = Actual::Items(vrrp.priorities.len());
                self.refuse(Rule::OnePriorityEach { count }, found, &["ingress.keepalived.priorities"]);
            }
        }
        let Some(service) = &scenario.service else {
            return self.attempts(["system.pool.balancer.retries.most", "system.pool.dependency.call.attempts"]);
        };
        if matches!(scenario.system, Setup::Pool(_)) {
            self.refuse(Rule::ServiceNeedsData, Actual::literal("service"), &["service", "system"]);
        }
        if let Some(balancers) = &service.load_balancers {
            self.balancer(balancers, "service.load_balancers", service.app.nodes, "service.app.nodes");
        }
        self.attempts(["service.load_balancers.retries.most", "service.app.database.attempts"]);
    }

    fn attempts(&mut self, [by_balancer, by_app]: [&str; 2]) {
        let attempts = self.scenario.attempts_by_tier().map(usize::from).iter().product::<usize>();
        if attempts > ATTEMPTS {
            let fields = ["clients.attempts", by_balancer, by_app];
            self.refuse(Rule::MostAttempts { most: ATTEMPTS }, Actual::literal(attempts), &fields);
        }
    }

    /// Checks the options of load balancers at `path`, which have `workers` workers.
    pub(crate) fn balancer(&mut self, options: &BalancerConfig, path: &str, workers: u8, workers_path: &str) {
        let at = |field: &str| format!("{path}.{field}");
        let (weights, count) = (options.weights.len(), usize::from(workers));
        if weights > 0 && options.strategy != Strategy::Weighted {
            self.refuse(Rule::WeightsNeedWeighted, Actual::literal("weights"), &[&at("weights"), &at("strategy")]);
        } else if weights > count {
            self.refuse(Rule::OneWeightEach { count }, Actual::literal(weights), &[&at("weights"), workers_path]);
        }
        if options.passive_check.is_some() && options.ejection.is_some() {
            self.refuse(
                Rule::OnePassiveCheck,
                Actual::literal("passive_check"),
                &[&at("passive_check"), &at("ejection")],
            );
        }
        if options.backups >= workers.max(1) {
            let rule = Rule::NotAllBackups { workers };
            self.refuse(rule, Actual::literal(options.backups), &[&at("backups"), workers_path]);
        }
    }

    pub(crate) fn geography(&mut self) {
        let network = &self.scenario.network;
        let Some(geography) = &network.geography else { return };
        if geography.zones.len() > network.zones.len() {
            let (rule, found) = (Rule::OneEntryPerZone { count: network.zones.len() }, geography.zones.len());
            self.refuse(rule, Actual::Items(found), &["network.geography.zones", "network.zones"]);
        }
        for (index, zone) in geography.zones.iter().enumerate() {
            let at = |field: &str| format!("network.geography.zones[{index}].{field}");
            for (field, name) in [("name", &zone.name), ("region", &zone.region)] {
                if !name.is_empty() && !is_readable(name) {
                    self.refuse(Rule::Readable, Actual::json(&to_value(name)), &[&at(field)]);
                }
            }
            let mut earlier = geography.zones[..index].iter();
            if !zone.name.is_empty() && earlier.any(|other| other.name.eq_ignore_ascii_case(&zone.name)) {
                self.refuse(Rule::ZoneNameOfItsOwn, Actual::json(&to_value(&zone.name)), &[&at("name")]);
            }
        }
        for (index, link) in geography.links.iter().enumerate() {
            self.zone_link(link.between, &format!("network.geography.links[{index}].between"));
        }
    }

    pub(crate) fn zone_link(&mut self, (first, second): (u8, u8), at: &str) {
        self.zone(first, &format!("{at}[0]"));
        self.zone(second, &format!("{at}[1]"));
        if first == second {
            self.refuse(Rule::DifferentZones, Actual::Counts(first, second), &[at]);
        }
    }
}
