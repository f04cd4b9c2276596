//! The layout of the stage. From top to bottom: clients, the router, the data nodes, a cluster's manager, and helpers.
//!
//! Boxes never overlap or leave the stage. Link handles are kept far enough apart for touch wherever there is space.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::config::Router;
use ha_lab_systems::ha::{Layout, Part};

use super::geometry::{Path, Point, Rect};
use super::network::{Network, Tiers};

/// How much a node's card shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Density {
    /// Everything: up to three in a row, if they are wide enough.
    Full,
    /// Shorter texts and icon-only buttons: up to five in a row.
    Compact,
    /// Only the name, role, status and one number.
    Chip,
}

/// What routes requests from clients to nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RouterKind {
    /// Proxy machines.
    Proxy,
    /// A virtual IP, which is not a machine.
    Address,
    /// A DNS name, with the DNS server beside it.
    Name,
    /// Service discovery: clients connect to nodes directly.
    Discovery,
    /// Load balancer machines, which spread requests over all nodes.
    Balancer,
}

impl From<&Router> for RouterKind {
    fn from(router: &Router) -> Self {
        match router {
            Router::Proxy { .. } => Self::Proxy,
            Router::Vip => Self::Address,
            Router::Dns { .. } => Self::Name,
            Router::Discovery => Self::Discovery,
            Router::Balancer => Self::Balancer,
        }
    }
}

/// A machine's position on the stage.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Placement {
    /// The machine.
    pub machine: MachineId,
    /// Its function in the system.
    pub part: Part,
    /// Its bounds.
    pub rect: Rect,
}

/// A network link that the user can cut.
#[derive(Clone, Debug, PartialEq)]
pub struct Link {
    /// A name that is unique within the layout.
    pub name: String,
    /// The machines at its ends. The second is `None` if the link ends at the hub or at the shared network.
    pub ends: (MachineId, Option<MachineId>),
    /// Every pair of machines that communicates over it.
    pub pairs: Vec<(MachineId, MachineId)>,
    /// The path to draw.
    pub path: Path,
    /// The position of the handle that cuts it.
    pub handle: Point,
    /// Whether it connects to the shared network of workers and manager.
    pub net: bool,
}

/// The positions of all machines and links.
#[derive(Clone, Debug, PartialEq)]
pub struct StageLayout {
    /// The requested width.
    pub width: f64,
    /// The actual height, which is at least the requested one.
    pub height: f64,
    /// The minimum height that the system needs.
    pub least_height: f64,
    /// How much the nodes' cards show.
    pub density: Density,
    /// All machines.
    pub places: Vec<Placement>,
    /// The box of the virtual IP, DNS name or service discovery. `None` with proxies or balancers.
    pub hub: Option<Rect>,
    /// The shared network of workers and manager, if there is a manager tier.
    pub network: Option<Network>,
    /// All links.
    pub links: Vec<Link>,
}

/// The minimum distance between two handles (WCAG 2.5.8 requires 24 pixels).
const MIN_HANDLE_DISTANCE: f64 = 25.0;
const NARROW_WIDTH: f64 = 600.0;
const CLIENT_SIZE: (f64, f64) = (96.0, 46.0);
const HELPER_SIZE: (f64, f64) = (200.0, 46.0);
const HUB_SIZE: (f64, f64) = (264.0, 38.0);
const ROW_GAP: f64 = 34.0;
/// The minimum gaps between clients and router, and between router and nodes.
const MIN_GAPS: (f64, f64) = (52.0, 62.0);
/// The maximum of the same gaps.
const MAX_GAPS: (f64, f64) = (96.0, 150.0);

impl StageLayout {
    /// Lays out a system on a stage of this width and at least this height.
    pub fn new(layout: &Layout, router: RouterKind, width: f64, height: f64) -> Self {
        let narrow = width < NARROW_WIDTH;
        let margin = if narrow { 10.0 } else { 18.0 };
        let count = layout.data.len();
        let tiers = if layout.deciders().is_empty() { None } else { Some(Tiers::new(layout, width, margin, narrow)) };
        let (density, card, per_row) =
            tiers.as_ref().map_or_else(|| card(count, width - 2.0 * margin, narrow), |tiers| tiers.workers);
        let row_gap = tiers.as_ref().map_or(ROW_GAP, |_| Tiers::ROW_GAP);
        let below = tiers.as_ref().map_or(0.0, Tiers::height);
        let rows = count.div_ceil(per_row.max(1));
        let helpers = helpers(layout);
        let arcs_h = if count > 2 && !layout.is_pool() && tiers.is_none() {
            14.0 + 16.0 * (per_row.min(count) - 1) as f64
        } else {
            0.0
        };
        let helper_gap = if layout.witness.is_some() || layout.storage.is_some() { 46.0 } else { 12.0 };

        let nodes_h = rows as f64 * card.1 + (rows.max(1) - 1) as f64 * row_gap;
        let helpers_h =
            if helpers.is_empty() { 0.0 } else { HELPER_SIZE.1 + if arcs_h > 0.0 { 10.0 } else { helper_gap } };
        let fixed = CLIENT_SIZE.1 + HUB_SIZE.1.max(HELPER_SIZE.1) + nodes_h + arcs_h + below + helpers_h + 16.0;
        let least_height = fixed + MIN_GAPS.0 + MIN_GAPS.1;
        let free = (height - fixed).max(MIN_GAPS.0 + MIN_GAPS.1);
        let upper = (free * 0.42).clamp(MIN_GAPS.0, MAX_GAPS.0);
        let lower = (free - upper).clamp(MIN_GAPS.1, MAX_GAPS.1);
        let height = height.max(fixed + upper + lower);
        let top = 10.0 + (height - fixed - upper - lower) / 2.0;

        let mut stage = Self {
            width,
            height,
            least_height,
            density,
            places: Vec::new(),
            hub: None,
            network: None,
            links: Vec::new(),
        };
        let client_w = CLIENT_SIZE.0.min((width - 2.0 * margin) / layout.clients.len().max(1) as f64 - 4.0);
        stage.row(&layout.clients, Part::Client, top, (client_w, CLIENT_SIZE.1), margin, 180.0);
        let router_y = top + CLIENT_SIZE.1 + upper;
        let routers = if router == RouterKind::Balancer { &layout.balancers } else { &layout.proxies };
        if matches!(router, RouterKind::Proxy | RouterKind::Balancer) && !routers.is_empty() {
            let part = if router == RouterKind::Balancer { Part::Balancer } else { Part::Proxy };
            // A balancer's box is wider, because it shows the pool's load.
            let wide = if router == RouterKind::Balancer { HUB_SIZE.0 } else { HELPER_SIZE.0 };
            let each = wide.min((width - 2.0 * margin) / routers.len() as f64 - 8.0);
            stage.row(routers, part, router_y, (each, HELPER_SIZE.1), margin, 300.0);
        } else {
            // The DNS server is beside the hub, so the hub moves left and shrinks if space is short.
            let gap: f64 = if narrow { 20.0 } else { 70.0 };
            let beside = layout.dns.map_or(0.0, |_| gap.min(width / 16.0) + HELPER_SIZE.0);
            let hub_w = HUB_SIZE.0.min(width - 2.0 * margin - beside);
            let middle = (width / 2.0).min(width - margin - beside - hub_w / 2.0);
            let hub = Rect::centred(middle, router_y, hub_w, HUB_SIZE.1);
            stage.hub = Some(hub);
            if let Some(dns) = layout.dns {
                let x = hub.right() + beside - HELPER_SIZE.0;
                let rect =
                    Rect { x, y: router_y + (HUB_SIZE.1 - HELPER_SIZE.1) / 2.0, w: HELPER_SIZE.0, h: HELPER_SIZE.1 };
                stage.places.push(Placement { machine: dns, part: Part::Dns, rect });
            }
        }
        let nodes_y = router_y + HUB_SIZE.1.max(HELPER_SIZE.1) + lower;
        for (row, ids) in layout.data.chunks(per_row.max(1)).enumerate() {
            let y = nodes_y + row as f64 * (card.1 + row_gap);
            let first = row * per_row;
            let margin = tiers.as_ref().map_or(margin, |tiers| tiers.margin);
            stage.row(ids, |index| Part::Data(first as u8 + index), y, card, margin, 298.0);
        }
        let ids: Vec<_> = helpers.iter().map(|(machine, _)| *machine).collect();
        let helper_y = nodes_y + nodes_h + arcs_h + below + helpers_h - HELPER_SIZE.1;
        let each = HELPER_SIZE.0.min((width - 2.0 * margin) / helpers.len().max(1) as f64 - 8.0);
        stage.row(&ids, |index| helpers[usize::from(index)].1, helper_y, (each, HELPER_SIZE.1), margin, 226.0);

        stage.join_clients(layout);
        match tiers {
            Some(tiers) => tiers.join(&mut stage, layout, nodes_y + nodes_h),
            None => stage.join_nodes(layout, per_row),
        }
        for helper in [layout.witness, layout.storage].into_iter().flatten() {
            stage.join_helper(layout, helper);
        }
        stage
    }

    /// Spreads machines evenly over a row.
    pub(super) fn row(
        &mut self,
        ids: &[MachineId],
        part: impl Fn(u8) -> Part,
        y: f64,
        (w, h): (f64, f64),
        margin: f64,
        pitch: f64,
    ) {
        let count = ids.len() as f64;
        let pitch = pitch.max(w + 12.0).min((self.width - 2.0 * margin) / count);
        for (index, machine) in ids.iter().enumerate() {
            let x = self.width / 2.0 + (index as f64 - (count - 1.0) / 2.0) * pitch;
            self.places.push(Placement { machine: *machine, part: part(index as u8), rect: Rect::centred(x, y, w, h) });
        }
    }

    /// Returns a machine's bounds.
    pub fn rect(&self, machine: MachineId) -> Rect {
        self.places
            .iter()
            .find(|placement| placement.machine == machine)
            .map_or_else(Rect::default, |placement| placement.rect)
    }

    fn join_clients(&mut self, layout: &Layout) {
        let Some(hub) = self.hub else {
            let routers = || layout.proxies.iter().chain(&layout.balancers);
            for (index, proxy) in routers().enumerate() {
                // Handles of the first proxy sit above those of the second.
                let share = if routers().count() == 1 { 0.5 } else { 0.35 + 0.3 * index as f64 };
                let bounds = self.rect(*proxy);
                for client in &layout.clients {
                    self.pair(
                        *client,
                        *proxy,
                        Path::drop(self.rect(*client).bottom_middle(), bounds.top_middle()),
                        share,
                    );
                }
                for node in &layout.data {
                    self.pair(*proxy, *node, Path::drop(bounds.bottom_middle(), self.rect(*node).top_middle()), share);
                }
            }
            return;
        };
        let all = |machine: MachineId, others: &[MachineId]| others.iter().map(|other| (machine, *other)).collect();
        let behind = layout.data.iter().chain(&layout.dns).chain(&layout.sentinels);
        let behind: Vec<_> = behind.copied().collect();
        for client in &layout.clients {
            let path = Path::drop(self.rect(*client).bottom_middle(), hub.top_middle());
            self.link(format!("clients-{}", client.number()), (*client, None), all(*client, &behind), path, 0.45);
        }
        for node in &layout.data {
            let path = Path::drop(hub.bottom_middle(), self.rect(*node).top_middle());
            self.link(format!("clients-{}", node.number()), (*node, None), all(*node, &layout.clients), path, 0.55);
        }
        if let Some(dns) = layout.dns {
            let path = Path::line(hub.right_middle(), self.rect(dns).left_middle());
            self.link(format!("clients-{}", dns.number()), (dns, None), all(dns, &layout.clients), path, 0.5);
        }
    }

    fn join_nodes(&mut self, layout: &Layout, per_row: usize) {
        if layout.is_pool() {
            return; // pool workers don't communicate with each other
        }
        for (b, node) in layout.data.iter().enumerate() {
            for (a, other) in layout.data.iter().enumerate().take(b) {
                let (left, right) = (self.rect(*other), self.rect(*node));
                let same_row = a / per_row == b / per_row;
                let path = if same_row && b - a == 1 {
                    Path::line(left.right_middle(), right.left_middle())
                } else if same_row && b / per_row == (layout.data.len() - 1) / per_row {
                    let span = (b - a) as f64;
                    // Offset the ends of longer arcs, so that arcs don't hide each other.
                    let shift = 10.0 * (span - 1.0);
                    let (from, to) = (left.bottom_middle(), right.bottom_middle());
                    Path::bow(Point::new(from.x + shift, from.y), Point::new(to.x - shift, to.y), 16.0 * span - 6.0)
                } else if same_row {
                    Path::bow(left.bottom_middle(), right.bottom_middle(), 22.0)
                } else {
                    Path::line(left.bottom_middle(), right.top_middle())
                };
                self.pair(*other, *node, path, 0.5);
            }
        }
    }

    /// Connects every data node to the witness or shared storage below it.
    fn join_helper(&mut self, layout: &Layout, helper: MachineId) {
        let bounds = self.rect(helper);
        let count = layout.data.len() as f64;
        for (index, node) in layout.data.iter().enumerate() {
            let side = index as f64 - (count - 1.0) / 2.0;
            let from = self.rect(*node).bottom_middle();
            let from = Point::new(from.x - side.signum() * 34.0, from.y);
            let to = Point::new(bounds.x + bounds.w / 2.0 + side * bounds.w * 0.8 / count.max(1.0), bounds.y);
            let share = if count > 2.0 && side.abs() < 1.0 { 0.72 } else { 0.5 };
            self.pair(*node, helper, Path::drop(from, to), share);
        }
    }

    fn pair(&mut self, a: MachineId, b: MachineId, path: Path, share: f64) {
        self.link(format!("{}-{}", a.number(), b.number()), (a, Some(b)), vec![(a, b)], path, share);
    }

    pub(super) fn link(
        &mut self,
        name: String,
        ends: (MachineId, Option<MachineId>),
        pairs: Vec<(MachineId, MachineId)>,
        path: Path,
        share: f64,
    ) {
        // If another handle is too close, use the nearest free position along the link.
        let clearance =
            |at: Point| self.links.iter().map(|link| link.handle.distance(at)).fold(f64::INFINITY, f64::min);
        let tries = (0..20).map(|step| share + f64::from((step + 1) / 2) * if step % 2 == 0 { 0.035 } else { -0.035 });
        let candidates = || tries.clone().filter(|share| (0.12..0.88).contains(share)).map(|share| path.at(share).0);
        let free = candidates().find(|at| clearance(*at) >= MIN_HANDLE_DISTANCE);
        let clearest = || {
            candidates()
                .max_by(|a, b| clearance(*a).total_cmp(&clearance(*b)))
                .expect("a candidate position is on the link")
        };
        let handle = free.unwrap_or_else(clearest);
        self.links.push(Link { name, ends, pairs, path, handle, net: false });
    }

    /// Returns the path of a message, and whether the message travels along it in reverse.
    pub fn route(&self, from: MachineId, to: MachineId) -> (Path, bool) {
        if let Some(path) = self.network.as_ref().and_then(|network| network.route(from, to)) {
            return (path, false);
        }
        let is_direct =
            |link: &&Link| matches!(link.ends, (a, Some(b)) if (a, b) == (from, to) || (a, b) == (to, from));
        if let Some(link) = self.links.iter().find(is_direct) {
            return (link.path.clone(), link.ends.0 != from);
        }
        let to_hub =
            |machine| self.links.iter().find(|link| link.ends == (machine, None) && !link.net).map(|link| &link.path);
        let is_above = |machine| self.rect(machine).y < self.hub.map_or(0.0, |hub| hub.y);
        let (upper, lower) = if is_above(from) { (from, to) } else { (to, from) };
        match (to_hub(upper), to_hub(lower)) {
            // Go through the hub: down the client's link, then along the other machine's link.
            (Some(down), Some(on)) if is_above(upper) != is_above(lower) => (down.then(on), upper != from),
            _ => (self.straight_path(from, to), false),
        }
    }

    /// Returns a straight line between two machines that have no drawn link.
    fn straight_path(&self, from: MachineId, to: MachineId) -> Path {
        let (a, b) = (self.rect(from), self.rect(to));
        if a.bottom() <= b.y {
            Path::line(a.bottom_middle(), b.top_middle())
        } else if b.bottom() <= a.y {
            Path::line(a.top_middle(), b.bottom_middle())
        } else if a.x < b.x {
            Path::line(a.right_middle(), b.left_middle())
        } else {
            Path::line(a.left_middle(), b.right_middle())
        }
    }

    /// Returns the handle of a link that carries traffic between two machines, preferring a cut link.
    pub fn cut_point(&self, from: MachineId, to: MachineId, is_cut: impl Fn(&Link) -> bool) -> Option<Point> {
        let carries = |link: &&Link| link.pairs.contains(&(from, to)) || link.pairs.contains(&(to, from));
        let mut links = self.links.iter().filter(carries);
        links.clone().find(|link| is_cut(link)).or_else(|| links.next()).map(|link| link.handle)
    }
}

/// Returns the nodes' card density, card size and cards per row.
fn card(count: usize, width: f64, narrow: bool) -> (Density, (f64, f64), usize) {
    // Use a smaller gap when there are many cards.
    let gap = if narrow || count > 6 { 8.0 } else { 22.0 };
    let each = |count: usize| (width - gap * (count.max(1) - 1) as f64) / count.max(1) as f64;
    let available = each(count);
    if count <= 3 && available >= 196.0 {
        (Density::Full, (available.min(214.0), 164.0), count)
    } else if available >= 148.0 {
        (Density::Compact, (available.min(176.0), 136.0), count)
    } else if available >= 96.0 {
        (Density::Chip, (available.min(132.0), 128.0), count)
    } else {
        let per_row = if count <= 4 { 2 } else { 3 };
        (Density::Chip, (each(per_row).min(132.0), 128.0), per_row)
    }
}

/// Returns the machines in the bottom row.
fn helpers(layout: &Layout) -> Vec<(MachineId, Part)> {
    let named = [
        (layout.fencer, Part::Fencer),
        (layout.witness, Part::Witness),
        (layout.storage, Part::Storage),
        (layout.operator, Part::Operator),
    ];
    named.into_iter().filter_map(|(machine, part)| machine.map(|machine| (machine, part))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Lays out every kind of system at several screen sizes, from a phone to a large monitor.
    fn stages() -> Vec<(String, StageLayout)> {
        let mut stages = Vec::new();
        for (width, height) in [(896.0, 474.0), (1500.0, 800.0), (640.0, 520.0), (375.0, 0.0)] {
            for data in 1..=5 {
                for (router, proxies) in [
                    (RouterKind::Proxy, 1),
                    (RouterKind::Proxy, 2),
                    (RouterKind::Address, 0),
                    (RouterKind::Name, 0),
                    (RouterKind::Discovery, 0),
                ] {
                    for (clients, helpers) in [(1, false), (3, true), (4, false)] {
                        let witness = helpers && data % 2 == 0;
                        let dns = router == RouterKind::Name;
                        let layout = Layout::new(data, witness, proxies, dns, helpers, helpers, clients);
                        let name = format!("{data} nodes, {router:?} {proxies}, {clients} sites, {width} × {height}");
                        stages.push((name.clone(), StageLayout::new(&layout, router, width, height)));
                        let layout = layout.with_storage();
                        stages.push((format!("{name}, shared"), StageLayout::new(&layout, router, width, height)));
                    }
                }
            }
            for (workers, balancers) in (1..=8).flat_map(|workers| [(workers, 1), (workers, 2)]) {
                for clients in [1, 2, 4] {
                    let layout = Layout::new(workers, false, 0, false, false, false, clients).with_balancers(balancers);
                    let name = format!("pool of {workers}, {balancers}, {clients} sites, {width} × {height}");
                    stages.push((name, StageLayout::new(&layout, RouterKind::Balancer, width, height)));
                }
            }
        }
        stages.extend(clusters());
        stages
    }

    /// Lays out clusters of every size, and master-standby systems under a manager or Sentinels.
    fn clusters() -> Vec<(String, StageLayout)> {
        let mut stages = Vec::new();
        for (width, height) in [(896.0, 474.0), (1500.0, 800.0), (640.0, 520.0), (375.0, 0.0)] {
            for members in 1..=7 {
                for (workers, balancers) in (1..=8).flat_map(|workers| [(workers, 1), (workers, 2)]) {
                    for clients in [1, 2, 4] {
                        let layout = Layout::new(workers, false, 0, false, false, false, clients);
                        let layout = layout.with_balancers(balancers).with_members(members);
                        let size = format!("{members} members, {workers} workers, {balancers}, {clients} sites");
                        let name = format!("{size}, {width} × {height}");
                        stages.push((name, StageLayout::new(&layout, RouterKind::Balancer, width, height)));
                    }
                }
                for (router, proxies) in
                    [(RouterKind::Proxy, 1), (RouterKind::Proxy, 2), (RouterKind::Address, 0), (RouterKind::Name, 0)]
                {
                    for data in 2..=5 {
                        let layout = Layout::new(data, false, proxies, router == RouterKind::Name, false, false, 2);
                        let watched = StageLayout::new(&layout.clone().with_sentinels(members), router, width, height);
                        stages.push((
                            format!("{data} nodes under {members} Sentinels, {router:?}, {width} × {height}"),
                            watched,
                        ));
                        let name = format!("{data} nodes under {members}, {router:?}, {width} × {height}");
                        stages.push((name, StageLayout::new(&layout.with_members(members), router, width, height)));
                    }
                }
            }
        }
        stages
    }

    #[test]
    fn boxes_do_not_overlap_or_leave_the_stage() {
        for (name, stage) in stages() {
            let boxes: Vec<Rect> = stage.places.iter().map(|placement| placement.rect).chain(stage.hub).collect();
            for (i, a) in boxes.iter().enumerate() {
                assert!(
                    a.x >= 0.0 && a.y >= 0.0 && a.right() <= stage.width && a.bottom() <= stage.height,
                    "{name}: {a:?}"
                );
                assert!(boxes.iter().take(i).all(|b| !a.overlaps(*b)), "{name}: {a:?}");
            }
        }
    }

    #[test]
    fn every_machine_is_placed() {
        let layout = Layout::new(4, true, 2, false, true, true, 3);
        let stage = StageLayout::new(&layout, RouterKind::Proxy, 896.0, 474.0);
        assert_eq!(stage.places.len(), layout.machines());
        assert_eq!(stage.density, Density::Compact);
    }

    #[test]
    fn handles_are_24_pixels_apart_on_a_projector() {
        for (name, stage) in stages().into_iter().filter(|(_, stage)| stage.width > 800.0) {
            for (i, a) in stage.links.iter().enumerate() {
                for b in stage.links.iter().take(i) {
                    let apart = a.handle.distance(b.handle);
                    assert!(apart >= 24.0, "{name}: {} and {} are {apart:.0} apart", a.name, b.name);
                }
            }
        }
    }

    #[test]
    fn the_largest_cluster_fits_on_a_projector() {
        let at = |workers, members, clients| {
            let layout = Layout::new(workers, false, 0, false, false, false, clients);
            StageLayout::new(&layout.with_balancers(1).with_members(members), RouterKind::Balancer, 896.0, 474.0)
        };
        for (workers, density) in [(1, Density::Compact), (5, Density::Compact), (6, Density::Chip), (8, Density::Chip)]
        {
            let stage = at(workers, 7, 2);
            assert_eq!((stage.height, stage.density), (474.0, density), "{workers} workers");
            let members = stage.places.iter().filter(|placement| matches!(placement.part, Part::Member(_)));
            assert!(
                members.clone().all(|placement| (placement.rect.h - 46.0).abs() < 0.1 && placement.rect.w >= 100.0),
                "{members:?}"
            );
        }
    }

    #[test]
    fn a_network_link_carries_all_traffic_to_the_network() {
        let layout = Layout::new(4, false, 0, false, false, false, 2).with_balancers(1).with_members(3);
        for width in [896.0, 360.0] {
            assert_links_carry_network_traffic(&layout, &StageLayout::new(&layout, RouterKind::Balancer, width, 474.0));
        }
    }

    fn assert_links_carry_network_traffic(layout: &Layout, stage: &StageLayout) {
        let on_net = || layout.data.iter().chain(&layout.members).chain(&layout.balancers);
        for machine in on_net() {
            let link = stage.links.iter().find(|link| link.net && link.ends.0 == *machine).unwrap();
            for other in on_net().filter(|other| *other != machine) {
                let direct = layout.balancers.contains(machine) && layout.data.contains(other)
                    || layout.data.contains(machine) && layout.balancers.contains(other);
                assert!(link.handle.x >= 12.0 && link.handle.x <= stage.width - 12.0);
                let carried = link.pairs.contains(&(*machine, *other)) || link.pairs.contains(&(*other, *machine));
                assert_eq!(carried, !direct, "{machine:?} {other:?}");
            }
        }
    }

    #[test]
    fn messages_follow_the_network_lines() {
        for (name, stage) in clusters() {
            let lines = &stage.network.as_ref().unwrap().lines;
            let on_net: Vec<_> = stage.links.iter().filter(|link| link.net).collect();
            for (a, b) in on_net.iter().flat_map(|a| on_net.iter().map(move |b| (a, b))) {
                let (path, reversed) = stage.route(a.ends.0, b.ends.0);
                if a.ends.0 == b.ends.0 || stage.links.iter().any(|link| link.ends == (a.ends.0, Some(b.ends.0))) {
                    continue;
                }
                assert!(!reversed, "{name}");
                let near = |path: &Path, at: Point| path.at(path.nearest(at)).0.distance(at) < 1.0;
                for share in 0..=20 {
                    let at = path.at(f64::from(share) / 20.0).0;
                    let paths = lines.iter().chain([&a.path, &b.path]);
                    assert!(paths.clone().any(|path| near(path, at)), "{name}: {} to {}, {at:?}", a.name, b.name);
                    let covers = |rect: Rect| {
                        rect.x + 1.0 < at.x
                            && at.x < rect.right() - 1.0
                            && rect.y + 1.0 < at.y
                            && at.y < rect.bottom() - 1.0
                    };
                    let hidden = stage.places.iter().find(|placement| covers(placement.rect));
                    assert!(hidden.is_none(), "{name}: {} to {} under {hidden:?}", a.name, b.name);
                }
            }
        }
    }

    #[test]
    fn a_projector_needs_no_scrolling() {
        for (name, stage) in stages().into_iter().filter(|(_, stage)| stage.width > 800.0 && stage.height > 474.0) {
            assert!(stage.height <= 800.0, "{name} is {} high", stage.height);
        }
    }

    #[test]
    fn a_reply_takes_the_path_of_its_request() {
        let layout = Layout::new(3, false, 0, false, false, false, 2);
        let stage = StageLayout::new(&layout, RouterKind::Address, 896.0, 474.0);
        let (client, node) = (layout.clients[0], layout.data[2]);
        let (forward, reversed) = stage.route(client, node);
        let (back, back_reversed) = stage.route(node, client);
        assert_eq!(forward, back);
        assert!(!reversed && back_reversed);
        assert!(forward.at(0.0).0.distance(stage.rect(client).bottom_middle()) < 1.0);
        assert!(forward.at(1.0).0.distance(stage.rect(node).top_middle()) < 1.0);
    }
}
