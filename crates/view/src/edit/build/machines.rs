//! Adding a machine to a tier, and removing one.

use ha_lab_engine::scenario::products::{Product, product};
use ha_lab_engine::scenario::{Balancer, Decision, MasterStandby, Router, Scenario, Setup, Target};
use ha_lab_systems::ha::ingress::Ingress;
use ha_lab_systems::ha::inspect::short_name;
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::ha::{Layout, Part, limits};
use ha_lab_text::edit::build as text;

use super::super::names::set_name;
use super::super::nodes::{drop_addition, pair, shrink};
use super::super::renumber::{index_of, is_same_kind, machines, with_index, without};
use super::zones::is_physical;
use super::{Builder, Outcome};

/// Returns the number of machines of a target's kind.
pub(super) fn count(scenario: &Scenario, kind: Target) -> u8 {
    if let (Target::App(_), Some(service)) = (kind, &scenario.service) {
        return service.app.nodes;
    }
    machines(scenario).into_iter().filter(|target| is_same_kind(*target, kind)).count() as u8
}

/// Returns the load balancers of a pool or a service.
pub(super) fn balancers(scenario: &mut Scenario) -> Option<&mut Balancer> {
    match &mut scenario.system {
        Setup::Pool(pool) => Some(&mut pool.balancer),
        _ => scenario.service.as_mut()?.load_balancers.as_mut(),
    }
}

/// Returns the scenario's product, if that is a database.
pub(super) fn database_product(scenario: &Scenario) -> Option<&'static Product> {
    product(scenario.product.as_deref()?).filter(|_| scenario.shape().stores_data)
}

/// Returns the option that counts the machines of a kind, and the most machines of that kind, spares included.
fn counter(scenario: &mut Scenario, kind: Target) -> Option<(&mut u8, usize)> {
    let part = kind.part()?;
    let tier = scenario.layout().tier(part);
    let Scenario { system, router, service, clients, .. } = scenario;
    match (part, router) {
        (Part::Client(_), _) => Some((&mut clients.client_groups, limits::CLIENT_GROUPS)),
        (Part::Proxy(_), Router::Proxy(proxy)) => Some((&mut proxy.proxies, limits::PROXIES)),
        _ => system.count_mut(kind).or_else(|| service.as_mut()?.count_mut(tier)),
    }
}

fn remove_entry<T>(list: &mut Vec<T>, index: u8) {
    if usize::from(index) < list.len() {
        list.remove(index.into());
    }
}

impl Builder {
    /// Makes the nodes that were added while the system ran part of the scenario.
    pub(super) fn keep_added_nodes(&mut self, layout: &Layout) {
        // The user's scaling would undo a step that changes the number of app servers, so its machines stay instead.
        let scaled = self.session.actions.iter().filter_map(|(_, action)| action.scales_to()).max();
        self.session.actions.retain(|(_, action)| action.scales_to().is_none());
        let app = if layout.is_pool() { Target::Node(0) } else { Target::App(0) };
        if let (Some(scaled), Some((apps, _))) = (scaled, counter(self.scenario(), app)) {
            *apps = scaled.max(*apps);
        }
        for _ in layout.initial_nodes()..layout.data.len() {
            if drop_addition(&mut self.session, 0)
                && let Some((nodes, _)) = counter(self.scenario(), Target::Node(0))
            {
                *nodes += 1;
            }
        }
        self.place_added();
        self.note_machines();
    }

    pub(super) fn add_machine(&mut self, kind: Target, zone: Option<u8>) -> Outcome {
        let (lang, scenario) = (self.lang, self.scenario());
        let is_node = matches!(kind, Target::Node(_));
        let (present, product) = (count(scenario, kind), database_product(scenario).filter(|_| is_node));
        let mut index = present;
        if let (Setup::SingleNode(single), true) = (&scenario.system, is_node) {
            scenario.system = Setup::MasterStandby(pair(single));
        } else {
            let counts_master = !is_node || !matches!(scenario.system, Setup::MasterStandby(_));
            let (number, most) = counter(scenario, kind).ok_or(lang.build().only_one)?;
            let most = product
                .map(|product| *product.node_range().end())
                .filter(|own| (1..most).contains(own))
                .unwrap_or(most);
            if usize::from(present) >= most {
                return Err(text::most_machines(lang, most));
            }
            index = *number + u8::from(!counts_master);
            *number += 1;
        }
        // Spare machines come last.
        self.renumber(&|target| {
            let is_spare = is_same_kind(target, kind) && (index..present).contains(&index_of(target));
            Some(with_index(target, index_of(target) + u8::from(is_spare)))
        });
        if zone.is_some() && is_physical(self.scenario(), kind) {
            self.move_machine(with_index(kind, index), zone);
        }
        Ok(())
    }

    pub(super) fn remove_machine(&mut self, target: Target) -> Outcome {
        let (t, scenario) = (self.lang.build(), self.session.scenario.clone());
        let (layout, index, present) = (scenario.layout(), index_of(target), count(&scenario, target));
        let mut parts = layout.parts().into_iter();
        let Some((machine, part)) = parts.find(|(id, _)| Target::of(&layout, *id) == target) else { return Ok(()) };
        let tier = layout.tier(part);
        match target {
            _ if present == 1 && (tier == Tier::Kubernetes || !layout.is_physical(machine)) => {
                return Err(self.lang.kubernetes().is_fixed.to_owned());
            }
            _ if layout.is_pod(machine) => {
                self.decrement(target);
                return Ok(());
            }
            _ if present == 1 && tier == Tier::Database && !matches!(target, Target::Node(_)) => {
                return Err(t.set_by_database.to_owned());
            }
            Target::Node(_) if present == 1 && scenario.service.is_none() => {
                return Err(self.lang.edit().last_node.to_owned());
            }
            _ if present == 1 => return self.remove_tier(tier),
            Target::Node(_) => {
                let fewest = database_product(&scenario).map(|product| (product, *product.node_range().start()));
                if let Some((product, fewest)) = fewest.filter(|(_, fewest)| usize::from(present) <= *fewest) {
                    return Err(text::fewest_nodes(self.lang, &product.title, fewest));
                }
                shrink(&mut self.scenario().system, index);
            }
            _ => self.decrement(target),
        }
        if let (Target::App(_), Some(balancers)) = (target, balancers(self.scenario())) {
            remove_entry(&mut balancers.weights, index);
        }
        if let Some(Ingress::Keepalived(vrrp)) = &mut self.scenario().ingress
            && layout.entry_points().contains(&machine)
        {
            remove_entry(&mut vrrp.priorities, index);
        }
        self.keep_later_names(&layout, target);
        self.renumber(&without(target));
        Ok(())
    }

    /// Lowers the number of machines of a target's kind by one.
    fn decrement(&mut self, target: Target) {
        if let (Target::Member(index), Setup::Cluster(cluster)) = (target, &mut self.scenario().system)
            && (index >= cluster.members || cluster.members == 1)
        {
            cluster.spare_members -= 1;
        } else if let Some((number, _)) = counter(self.scenario(), target) {
            *number -= 1;
        }
    }

    /// Lets the machines after a removed one keep their default names. Those of clients and Sentinels are translated, so they change.
    fn keep_later_names(&mut self, before: &Layout, removed: Target) {
        for (machine, part) in before.parts() {
            let on = Target::of(before, machine);
            let is_named = self.scenario().machines.names.iter().any(|entry| entry.on == on);
            if is_same_kind(on, removed)
                && on > removed
                && !is_named
                && !matches!(on, Target::ClientGroup(_) | Target::Sentinel(_))
            {
                set_name(self.scenario(), on, short_name(part));
            }
        }
    }

    /// Lowers the settings that count machines, and removes an ingress that leads nowhere.
    pub(super) fn fit_lists_to_machines(&mut self) {
        let scenario = self.scenario();
        let layout = scenario.layout();
        let (apps, entry_points) = (layout.machines_of(Tier::Apps).len(), layout.entry_points().len());
        if let Some(balancers) = balancers(scenario) {
            balancers.weights.truncate(apps);
            balancers.backups = balancers.backups.min((apps as u8).saturating_sub(1));
        }
        scenario.clients.reads_anywhere &= !matches!(scenario.system, Setup::SingleNode(_));
        scenario.ingress.take_if(|_| entry_points == 0 && scenario.service.is_none());
        if let Some(Ingress::Keepalived(vrrp)) = &mut scenario.ingress {
            vrrp.priorities.truncate(entry_points);
        }
        if let Setup::MasterStandby(MasterStandby { decision: Decision::Sentinels(sentinels), .. }) =
            &mut scenario.system
        {
            sentinels.quorum = sentinels.quorum.min(sentinels.count);
        }
    }
}
