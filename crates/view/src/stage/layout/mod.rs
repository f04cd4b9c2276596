//! The layout of the stage. From top to bottom: clients, the router, the data nodes, Sentinels, and helpers. A manager's box
//! is beside them, or else below.
//!
//! The sides of a partition and the zones divide these bands into columns. Boxes never overlap or leave the stage. Link
//! handles are kept far enough apart for touch wherever there is space.

mod bands;
mod columns;
mod links;
mod manager_box;
pub mod network;
mod options;
pub mod scaling;

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::config::Router;
use ha_lab_systems::ha::{Layout, Part};
use ha_lab_systems::sort;

pub(crate) use self::links::{Wiring, arc_depth};
pub use self::options::StageOptions;
use crate::drawing::geometry::{Path, Point, Rect};
use crate::families;
use crate::families::service::stage::ServiceStage;
use crate::stage::Subset;
use crate::stage::layout::network::Network;

/// How much a node's card shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Density {
    /// Everything: up to five in a row, if they are wide enough.
    Full,
    /// Shorter texts and icon-only buttons: up to five in a row.
    Compact,
    /// The narrowest card, with Kill as its only button.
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

/// The box of a virtual IP, a DNS name or service discovery.
#[derive(Clone, Debug, PartialEq)]
pub struct Hub {
    /// Its bounds.
    pub rect: Rect,
    /// The client groups that are drawn as going through it.
    pub clients: Vec<MachineId>,
}

impl Hub {
    /// Whether it is a plain dot, without a label.
    pub(crate) fn is_junction(&self) -> bool {
        self.rect.w <= bands::JUNCTION
    }

    /// Returns the nodes to which its clients send requests, given the [`current_routes`](crate::stage::card::node::current_routes).
    pub fn targets(&self, routes: &[(MachineId, Option<MachineId>)]) -> Vec<MachineId> {
        sort::distinct(routes.iter().filter(|(from, _)| self.clients.contains(from)).filter_map(|(_, to)| *to))
    }
}

/// What the machines of an [`Area`] have in common.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AreaKind {
    /// The side of a partition with this index.
    Side(usize),
    /// The zone with this index.
    Zone(usize),
}

/// A box around a group of machines. Its top is kept free for a label.
#[derive(Clone, Debug, PartialEq)]
pub struct Area {
    /// What it stands for.
    pub kind: AreaKind,
    /// Its bounds.
    pub rect: Rect,
    /// The machines inside it. A zone that a partition divides has one area on each side.
    pub machines: Vec<MachineId>,
}

/// The positions of all machines and links.
#[derive(Clone, Debug, PartialEq)]
pub struct StageLayout {
    /// The requested width, or more if the sides and zones don't fit into it.
    pub width: f64,
    /// The actual height, which is at least the requested one.
    pub height: f64,
    /// The minimum height that the system needs.
    pub least_height: f64,
    /// How much the nodes' cards show.
    pub density: Density,
    /// All machines.
    pub places: Vec<Placement>,
    /// The box of the virtual IP, DNS name or service discovery. `None` with proxies or balancers. It is the first of `hubs`.
    pub hub: Option<Rect>,
    /// The shared network of workers and manager, if there is a manager band.
    pub network: Option<Network>,
    /// All links. A partition has none across its gap.
    pub links: Vec<Link>,
    /// One hub for the clients on each side of a partition, and otherwise at most one.
    pub hubs: Vec<Hub>,
    /// The sides of a partition from left to right, each followed by its zones. Without a partition, only the zones.
    pub areas: Vec<Area>,
    /// The tiers and zones of a service, which has no hubs, network or areas.
    pub service: Option<Box<ServiceStage>>,
    /// Present if the machines are placed in plain rows. The stage then has no hubs or `service`.
    pub reduced: Option<Box<super::reduced::Reduced>>,
    /// What is drawn of the system.
    pub subset: Subset,
    /// The manager's box.
    pub manager: Option<Box<crate::families::cluster::manager::Frame>>,
}

/// How far a message gets into the gap of a partition.
const INTO_GAP: f64 = 10.0;

impl StageLayout {
    /// Lays out a system on a stage of this width and at least this height.
    pub fn new(layout: &Layout, router: RouterKind, width: f64, height: f64) -> Self {
        Self::with_options(layout, router, (width, height), &StageOptions::default())
    }

    /// Like [`new`](Self::new), but also considers names, zones and a partition.
    pub(crate) fn with_options(layout: &Layout, router: RouterKind, size: (f64, f64), options: &StageOptions) -> Self {
        match &options.service {
            Some(plan) => families::fit_tiers(layout, plan, size, (1.0, 1.0)).0,
            None => Self::build(layout, router, size, options, false),
        }
    }

    /// Lays out a system. If it `may_shrink`, gaps and cards get smaller where the height would be exceeded.
    pub(crate) fn build(
        layout: &Layout,
        router: RouterKind,
        size: (f64, f64),
        options: &StageOptions,
        may_shrink: bool,
    ) -> Self {
        let visible = options.subset.visible(layout);
        let place = |panel_width| bands::place([layout, &visible], router, size, options, may_shrink, panel_width);
        let (mut stage, wiring) = match &options.manager {
            Some(plan) if plan.may_be_panel => manager_box::best(size, may_shrink, &place),
            _ => place(None),
        };
        stage.join([layout, &visible], &wiring);
        // A hidden server of the manager is a point on its box, which only the network needs.
        let hidden: Vec<_> = stage.places.extract_if(.., |place| place.rect.w == 0.0).collect();
        stage.links.retain(|link| hidden.iter().all(|place| place.machine != link.ends.0));
        stage
    }

    /// Returns a stage without machines.
    pub(crate) fn empty(width: f64, height: f64, density: Density, subset: &Subset) -> Self {
        Self {
            width,
            height,
            least_height: height,
            density,
            places: Vec::new(),
            hub: None,
            network: None,
            links: Vec::new(),
            hubs: Vec::new(),
            areas: Vec::new(),
            service: None,
            reduced: None,
            subset: subset.clone(),
            manager: None,
        }
    }

    /// Whether a machine has a card.
    pub fn has(&self, machine: MachineId) -> bool {
        self.places.iter().any(|place| place.machine == machine)
    }

    /// Whether the stage has no words but names and roles.
    pub fn is_minimal(&self) -> bool {
        self.subset.cards == ha_lab_engine::scenario::Cards::Minimal
    }

    /// Whether the cards are those of a lock's contenders.
    pub fn has_lock(&self) -> bool {
        self.subset.cards == ha_lab_engine::scenario::Cards::Lock
    }

    /// Returns a machine's bounds.
    pub fn rect(&self, machine: MachineId) -> Rect {
        self.places
            .iter()
            .find(|placement| placement.machine == machine)
            .map_or_else(Rect::default, |placement| placement.rect)
    }

    /// Returns the sides of the partition from left to right, or nothing if there is none.
    pub fn sides(&self) -> impl Iterator<Item = &Area> + Clone {
        self.areas.iter().filter(|area| matches!(area.kind, AreaKind::Side(_)))
    }

    /// Returns the gaps between the sides of the partition.
    pub fn gaps(&self) -> impl Iterator<Item = Rect> {
        let gap = |(left, right): (&Area, &Area)| Rect {
            x: left.rect.right(),
            w: right.rect.x - left.rect.right(),
            ..left.rect
        };
        self.sides().zip(self.sides().skip(1)).map(gap)
    }

    /// Returns the bounds of a machine's side, if it is on one.
    pub(crate) fn side_of(&self, machine: MachineId) -> Option<Rect> {
        self.sides().find(|side| side.machines.contains(&machine)).map(|side| side.rect)
    }

    /// Whether two machines are on different sides of a partition.
    pub(crate) fn are_apart(&self, a: MachineId, b: MachineId) -> bool {
        matches!((self.side_of(a), self.side_of(b)), (Some(a), Some(b)) if a != b)
    }

    /// Returns the path of a message, and whether the message travels along it in reverse. A path to another side of a
    /// partition ends in the gap.
    pub fn route(&self, from: MachineId, to: MachineId) -> (Path, bool) {
        if let Some(service) = &self.service {
            return families::route(service, from, to);
        }
        if self.are_apart(from, to) {
            return (self.path_to_gap(from, to), false);
        }
        if let Some(link) = self.direct_link(from, to) {
            return (link.path.clone(), link.ends.0 != from);
        }
        if let Some(route) = self.network.as_ref().and_then(|network| network.route(from, to)) {
            return route;
        }
        if let Some(link) = self.link_to_hidden(from, to) {
            let own = self.rect(link.ends.0).centre();
            let starts_at_card = link.path.at(0.0).0.distance(own) < link.path.at(1.0).0.distance(own);
            return (link.path.clone(), starts_at_card != (link.ends.0 == from));
        }
        let is_client = |machine| self.hubs.iter().any(|hub| hub.clients.contains(&machine));
        let (client, server) = if is_client(from) { (from, to) } else { (to, from) };
        let to_hub = |machine, other| {
            let is_wanted = |link: &&Link| link.ends.1.is_none() && !link.net && link.pairs.contains(&(machine, other));
            self.links.iter().find(is_wanted).map(|link| &link.path)
        };
        match (to_hub(client, server), to_hub(server, client)) {
            // Go through the hub: down the client's link, then along the other machine's link.
            (Some(down), Some(on)) => (down.then(on), client != from),
            _ => (Path::between(self.rect(from), self.rect(to)), false),
        }
    }

    /// Returns the link that joins just these two machines.
    pub(crate) fn direct_link(&self, a: MachineId, b: MachineId) -> Option<&Link> {
        self.links.iter().find(|link| link.ends == (a, Some(b)) || link.ends == (b, Some(a)))
    }

    /// Returns the link between a machine with a card, and the dot, the box or the outline that stands for the other.
    pub(crate) fn link_to_hidden(&self, a: MachineId, b: MachineId) -> Option<&Link> {
        let stands_for = |link: &Link, other| !self.has(other) || link.net && self.reduced.is_some();
        let find = |pair: (MachineId, MachineId)| {
            self.links
                .iter()
                .find(|link| link.ends == (pair.0, None) && link.pairs.contains(&pair) && stands_for(link, pair.1))
        };
        find((a, b)).or_else(|| find((b, a)))
    }

    /// Returns the path from a machine into the gap that lies between it and a machine on another side.
    fn path_to_gap(&self, from: MachineId, to: MachineId) -> Path {
        let (sender, receiver, side) = (self.rect(from), self.rect(to), self.side_of(from).unwrap_or_default());
        let (start, x) = if receiver.x > sender.x {
            (sender.right_middle(), side.right() + INTO_GAP)
        } else {
            (sender.left_middle(), side.x - INTO_GAP)
        };
        let way = Rect { x: start.x.min(x), y: start.y - 1.0, w: (x - start.x).abs(), h: 2.0 };
        if self.places.iter().any(|place| place.machine != from && place.rect.overlaps(way)) {
            // Pass below the boxes that are in the way.
            let start = sender.bottom_middle();
            let end = Point::new(x, start.y + 12.0);
            return Path::cubic(start, Point::new(start.x, end.y), Point::new(start.x, end.y), end);
        }
        let rise = (receiver.centre().y - start.y).clamp(-sender.h, sender.h) / 2.0;
        Path::line(start, Point::new(x, start.y + rise))
    }

    /// Returns where traffic between two machines is stopped: in the gap of a partition, or else at the handle of a link
    /// that carries it, preferring a cut link.
    pub(crate) fn cut_point(&self, from: MachineId, to: MachineId, is_cut: impl Fn(&Link) -> bool) -> Option<Point> {
        if self.are_apart(from, to) {
            return Some(self.path_to_gap(from, to).at(1.0).0);
        }
        let carries = |link: &&Link| link.pairs.contains(&(from, to)) || link.pairs.contains(&(to, from));
        let mut links = self.links.iter().filter(carries);
        links.clone().find(|link| is_cut(link)).or_else(|| links.next()).map(|link| link.handle)
    }
}

#[cfg(test)]
mod scenario_tests;
#[cfg(test)]
mod tests;
