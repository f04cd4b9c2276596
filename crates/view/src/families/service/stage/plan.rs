//! What the layout of a service depends on: which machine is in which column and zone, and who calls whom.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Target;
use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::action::USUAL;
use ha_lab_systems::ha::config::Router;
use ha_lab_systems::ha::ingress::Ingress;
use ha_lab_systems::ha::kubernetes::inspect;
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::ha::{Config, Ha, Layout, Node, Part};
use ha_lab_systems::sort;
use ha_lab_text::{Lang, Names};

use super::mechanism::Mechanism;
use crate::export::figure::TextStyle;
use crate::families::kubernetes::layout::{ClusterPlan, NODE_HEIGHT};
use crate::stage::Subset;
use crate::stage::card::node::Health;
use crate::stage::card::parts::{HEIGHTS, widest};

/// The number of machines above which a system is large.
const MAX_MEDIUM: usize = 16;

/// The inputs of a service's layout.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Plan {
    pub(super) columns: Vec<ColumnPlan>,
    /// The zones in the order in which they are drawn.
    pub(super) zones: Vec<ZonePlan>,
    /// The pairs of machines that are joined by a link, with the caller first.
    pub(super) pairs: Vec<(MachineId, MachineId)>,
    /// Those whose link is cut.
    pub(super) cut: Vec<(MachineId, MachineId)>,
    /// The machines that need a card of their own, even if their tier is collapsed.
    pub(crate) open: Vec<MachineId>,
    /// Whether the stage needs room for the buttons that add machines, tiers and zones.
    pub(crate) is_editable: bool,
    conditions: Vec<Condition>,
    pub(super) cluster: Option<ClusterPlan>,
    /// The width that the strip of a manager may take, below the grid. It is known once the room is.
    pub(super) manager_room: Option<f64>,
    /// Whether that strip is drawn.
    pub(super) has_manager: bool,
    pub(super) subset: Subset,
}

/// What faults have done to a machine. It changes seldom, unlike the machine's load, so the layout can depend on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Condition {
    health: Health,
    is_impaired: bool,
    /// The first machine on its side of a partition.
    side: MachineId,
    /// Its node, if it is a pod.
    node: Option<MachineId>,
}

/// Returns the condition of each machine.
pub fn conditions(world: &World<Ha>) -> Vec<Condition> {
    let group = |machine| world.network().group(machine);
    let all = || world.machines().map(|(id, _)| id);
    let condition = |id: MachineId| {
        let machine = world.machine(id);
        Condition {
            health: Health::of(machine.status()),
            is_impaired: machine.slow_permille().max(machine.disk().slow_permille()) > USUAL
                || machine.disk().is_full()
                || machine.process().is_some_and(Node::is_gray),
            side: all().find(|other| group(*other) == group(id)).unwrap_or(id),
            node: inspect::cluster(world).and_then(|cluster| cluster.pod(id)?.node),
        }
    };
    all().map(condition).collect()
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct ColumnPlan {
    pub tier: Tier,
    pub is_failover: bool,
    /// Whether requests to later columns go past this one, as with a cache or DNS.
    pub is_aside: bool,
    /// Whether its machines are interchangeable, so that one card can sum them up.
    pub is_uniform: bool,
    pub machines: Vec<MachineId>,
    /// The width of the longest name in any language, in units of the font size.
    pub name_width: f64,
    pub mechanisms: Vec<Mechanism>,
    /// The kind of its machines.
    pub part: Part,
}

impl ColumnPlan {
    /// Whether its machines are Kubernetes nodes.
    pub(crate) fn has_pods(&self) -> bool {
        matches!(self.part, Part::KubernetesNode(_))
    }

    /// Returns the height at which its cards show everything.
    pub(crate) fn card_height(&self) -> f64 {
        if self.has_pods() {
            NODE_HEIGHT
        } else if self.part == Part::KubernetesService || self.mechanisms.iter().any(|mechanism| mechanism.has_marks())
        {
            HEIGHTS[3]
        } else {
            HEIGHTS[2]
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct ZonePlan {
    pub zone: u8,
    /// The first zone of its region.
    pub region: u8,
    pub machines: Vec<MachineId>,
}

impl Plan {
    /// Returns the plan of a service at its playhead.
    pub(crate) fn of(player: &Player, names: &Names) -> Self {
        let config = player.world().config();
        let (pairs, network) = (pairs(config), player.world().network());
        Self {
            columns: columns(config, names),
            zones: zones(player),
            cut: pairs.iter().copied().filter(|(a, b)| !network.passes(*a, *b) || !network.passes(*b, *a)).collect(),
            pairs,
            open: crate::playback::captions::ever_highlighted(player),
            is_editable: true,
            conditions: conditions(player.world()),
            cluster: ClusterPlan::of(player.world()),
            manager_room: None,
            has_manager: !config.layout.members.is_empty(),
            subset: Subset::default(),
        }
    }

    /// Returns the plan of a subset. It has none if a Kubernetes node, Service or control plane is hidden,
    /// because those hold other cards, or if only
    /// the clients and their way in are left.
    pub(crate) fn of_subset(&self, layout: &Layout, subset: &Subset, has_manager: bool) -> Option<Self> {
        let is_drawn = |machine: &MachineId| subset.has_card(layout, *machine);
        let is_of_cluster = |machine: &MachineId| {
            matches!(layout.part(*machine), Part::KubernetesNode(_) | Part::KubernetesService | Part::ControlPlane)
        };
        if subset.hidden.iter().any(is_of_cluster) {
            return None;
        }
        let mut plan = Self { has_manager, subset: subset.clone(), ..self.clone() };
        plan.columns.iter_mut().for_each(|column| column.machines.retain(is_drawn));
        // Links pass over a tier that is hidden.
        for column in self.columns.iter().filter(|column| !column.is_aside && !column.machines.iter().any(is_drawn)) {
            let is_inside = |machine: &MachineId| column.machines.contains(machine);
            let callers =
                sort::distinct(plan.pairs.iter().filter(|(a, b)| !is_inside(a) && is_inside(b)).map(|(a, _)| *a));
            let servers =
                sort::distinct(plan.pairs.iter().filter(|(a, b)| is_inside(a) && !is_inside(b)).map(|(_, b)| *b));
            let is_aside = |id: &MachineId| {
                self.columns.iter().any(|own| (own.is_aside || own.is_failover) && own.machines.contains(id))
            };
            let callers = callers.into_iter().filter(|caller| !is_aside(caller));
            plan.pairs.extend(
                callers
                    .flat_map(|caller| servers.iter().filter(|id| !is_aside(id)).map(move |server| (caller, *server))),
            );
        }
        plan.pairs.retain(|(a, b)| is_drawn(a) && is_drawn(b));
        plan.columns.retain(|column| !column.machines.is_empty());
        plan.zones.retain(|zone| zone.machines.is_empty() || zone.machines.iter().any(is_drawn));
        plan.zones.iter_mut().for_each(|zone| zone.machines.retain(is_drawn));
        let is_inside = |column: &ColumnPlan| column.tier > Tier::Ingress && column.part != Part::KubernetesService;
        plan.columns.iter().any(is_inside).then_some(plan)
    }

    /// Returns the number of machines. Hidden ones count, so that hiding doesn't expand the cells that are left.
    pub(super) fn machines(&self) -> usize {
        self.columns.iter().map(|column| column.machines.len()).sum::<usize>() + self.subset.hidden.len()
    }

    /// Whether the system has so many machines that its cells collapse, or at least share their links.
    pub(super) fn is_large(&self) -> bool {
        self.machines() > MAX_MEDIUM
    }

    /// Whether one of these machines has to be open, or a fault has set it apart from the others.
    pub(super) fn is_notable(&self, machines: &[MachineId]) -> bool {
        let condition = |machine: &MachineId| self.conditions.get(machine.index());
        machines.iter().any(|machine| self.open.contains(machine) || condition(machine) != condition(&machines[0]))
    }

    /// Returns the position in `zones` of a machine's zone.
    pub(super) fn band_of(&self, machine: MachineId) -> Option<usize> {
        self.zones.iter().position(|zone| zone.machines.contains(&machine))
    }
}

fn columns(config: &Config, names: &Names) -> Vec<ColumnPlan> {
    let (layout, mut parts) = (&config.layout, config.layout.parts());
    parts.retain(|(machine, part)| !layout.is_pod(*machine) && *part != Part::ControlPlane);
    let key = |part: Part| match layout.tier(part) {
        Tier::Kubernetes => (Tier::Apps, false),
        tier => (tier, tier == Tier::Database && !matches!(part, Part::Data(_))),
    };
    let column = |(tier, is_failover)| {
        let machines = parts.iter().filter(|(_, part)| key(*part) == (tier, is_failover));
        let machines: Vec<MachineId> = machines.map(|(machine, _)| *machine).collect();
        let names = machines.iter().flat_map(|machine| Lang::ALL.map(|lang| names.heading(lang, *machine)));
        let name_width = names.map(|name| widest(&name, TextStyle::bold(1.0, ""))).fold(0.0, f64::max);
        let is_aside = match tier {
            Tier::Ingress => matches!(config.ingress, Some(Ingress::Dns(_))),
            Tier::Router => matches!(config.router, Router::Dns(_)),
            _ => tier.is_side(),
        };
        let mechanisms = if is_failover { Vec::new() } else { Mechanism::of(config, tier) };
        let part = layout.part(machines[0]);
        let is_uniform = !matches!(layout.tier(part), Tier::Clients | Tier::Database | Tier::Kubernetes)
            && !mechanisms.contains(&Mechanism::VrrpPriority);
        ColumnPlan { tier, is_failover, is_aside, is_uniform, machines, name_width, mechanisms, part }
    };
    sort::distinct(parts.iter().map(|(_, part)| key(*part))).into_iter().map(column).collect()
}

fn zones(player: &Player) -> Vec<ZonePlan> {
    let (network, layout) = (&player.scenario().network, &player.world().config().layout);
    let region_name = |zone| network.geography.as_ref().map(|geography| geography.region(zone));
    let zone = |(zone, targets): (u8, &Vec<Target>)| {
        let machines = layout.parts().into_iter().map(|(machine, _)| machine);
        // Only the placement has the machines that were added during the run.
        let is_inside = |machine: &MachineId| match &player.world().config().placement {
            Some(placement) => placement.zone(*machine) == Some(zone),
            None => targets.contains(&Target::of(layout, *machine)),
        };
        ZonePlan {
            zone,
            region: (0..zone).find(|other| region_name(*other) == region_name(zone)).unwrap_or(zone),
            machines: machines.filter(is_inside).collect(),
        }
    };
    let mut zones: Vec<ZonePlan> = (0..=u8::MAX).zip(&network.zones).map(zone).collect();
    sort::by_key(&mut zones, |zone| (zone.region, zone.zone));
    zones
}

fn pairs(config: &Config) -> Vec<(MachineId, MachineId)> {
    let (layout, service) = (&config.layout, &config.layout.service);
    let is_forwarded = matches!(config.ingress, Some(Ingress::GlobalBalancer(_)));
    let global_balancer = if is_forwarded { service.ingress.as_slice() } else { &[] };
    // A pod uses the links of its node.
    let hosts = if layout.is_on_kubernetes() { &service.kubernetes_nodes } else { &service.apps };
    let chain = [
        &layout.clients,
        global_balancer,
        &service.load_balancers,
        service.kubernetes_service.as_slice(),
        hosts,
        layout.fronts(),
        &layout.data,
    ];
    let chain: Vec<&[MachineId]> = chain.into_iter().filter(|tier| !tier.is_empty()).collect();
    let database_callers = if service.apps.is_empty() { &layout.clients } else { hosts };
    let mut helpers = layout.machines_of(Tier::Database);
    helpers.retain(|machine| !layout.data.contains(machine));
    let warms_up =
        config.service.as_ref().and_then(|service| service.cache).is_some_and(|cache| cache.warm_up_items > 0);
    let database_entry = if layout.fronts().is_empty() { &layout.data } else { layout.fronts() };
    let apps = if layout.is_pool() { &layout.data } else { hosts };
    let sides: Vec<_> = Tier::sides().map(|tier| layout.machines_of(tier)).collect();
    let sides = sides.iter().map(|machines| (apps.as_slice(), machines.as_slice()));
    let lookups = (layout.clients.as_slice(), if is_forwarded { &[] } else { service.ingress.as_slice() });
    let others: [(&[MachineId], &[MachineId]); 3] = [
        (&service.caches, if warms_up { database_entry } else { &[] }),
        (database_callers, layout.dns.as_slice()),
        (&layout.data, &helpers),
    ];
    let mut pairs = Vec::new();
    for (callers, servers) in chain.windows(2).map(|hop| (hop[0], hop[1])).chain([lookups]).chain(sides).chain(others) {
        pairs.extend(callers.iter().flat_map(|from| servers.iter().map(|to| (*from, *to))));
    }
    let has_vrrp = matches!(config.ingress, Some(Ingress::Keepalived(_)));
    let vrrp_peers = if has_vrrp { layout.entry_points() } else { &[] };
    for peers in [vrrp_peers, if layout.is_pool() { &[] } else { &layout.data }, layout.deciders()] {
        for (index, later) in peers.iter().enumerate() {
            pairs.extend(peers[..index].iter().map(|earlier| (*earlier, *later)));
        }
    }
    pairs
}
