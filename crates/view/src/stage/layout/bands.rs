//! Sizes the boxes, stacks the bands, and places every box in its band and column.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::{Function, Layout, Part};

use super::columns::{Column, Item, band_range};
use super::links::{Wiring, arc_depth};
use super::{Area, AreaKind, Density, Hub, Placement, RouterKind, StageLayout, StageOptions, manager_box};
use crate::drawing::geometry::{Point, Rect};
use crate::families::cluster::manager::Shape;

const NARROW_WIDTH: f64 = 600.0;
/// The height of every box but a data node's card and a hub.
const BOX_HEIGHT: f64 = 46.0;
const HUB_HEIGHT: f64 = 38.0;
/// The height of the clients and the routers in a lesson, which have a single row of text.
const FLAT_HEIGHT: f64 = 32.0;
/// The size of a hub without a label.
pub(super) const JUNCTION: f64 = 8.0;
/// The width that is kept free beside the data nodes, for the button that adds one.
const ADD_BUTTON_WIDTH: f64 = 44.0;
/// The height of the label at the top of an [`Area`].
pub(super) const LABEL_HEIGHT: f64 = 26.0;
/// The distance between the boxes in an [`Area`] and its bottom.
pub(super) const AREA_BOTTOM: f64 = 8.0;

/// A horizontal band of the stage. They are ordered from top to bottom.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Band {
    Clients,
    Routers,
    Data,
    Deciders,
    Helpers,
}

impl Band {
    pub const ALL: [Self; 5] = [Self::Clients, Self::Routers, Self::Data, Self::Deciders, Self::Helpers];

    fn of(part: Part) -> Self {
        match part.descriptor().function {
            Function::Client => Self::Clients,
            Function::Locator | Function::Forwarder | Function::App => Self::Routers,
            Function::Data => Self::Data,
            Function::Decider => Self::Deciders,
            Function::Helper | Function::Storage | Function::SideServer | Function::Host => Self::Helpers,
        }
    }
}

/// The widths of the boxes of one band.
#[derive(Clone, Copy)]
pub(super) struct Size {
    /// The width below which the band takes another row.
    pub least: f64,
    most: f64,
    /// The least distance between two boxes.
    pub gap: f64,
    /// The distance between the centers of two boxes, if there is space.
    pub pitch: f64,
    /// The width of the longest name.
    name: f64,
}

/// The horizontal measures of a stage.
pub(super) struct Sizes {
    pub narrow: bool,
    pub margin: f64,
    /// The distance between the edges of an [`Area`] and its boxes.
    pub padding: f64,
    bands: [Size; 5],
}

impl Sizes {
    fn new(layout: &Layout, items: &[Item], width: f64, options: &StageOptions) -> Self {
        let narrow = width < NARROW_WIDTH;
        // The shared network runs along the right edge.
        let for_network = if layout.deciders().is_empty() { 0.0 } else { 8.0 };
        // `around_name` is the width of what a box shows beside its name.
        let size = |band: Band, (least, most): (f64, f64), pitch: f64, around_name: f64| {
            let machines =
                items.iter().filter(|item| item.band == band && !item.is_boxed).filter_map(|item| item.machine);
            let name = 14.0 * machines.filter_map(|id| options.name_widths.get(id.index())).fold(0.0, |a, b| b.max(a));
            let most = most.max(name + around_name);
            Size { least: least.max((name + 16.0).min(112.0)), most, gap: 8.0, pitch: pitch.max(most + 32.0), name }
        };
        // A balancer's box is wider, because it shows a route for each shard.
        let router = match () {
            () if options.manager.is_some() && !layout.balancers.is_empty() => 330.0,
            () if layout.proxies.is_empty() && layout.dns.is_none() => 264.0,
            () => 200.0,
        };
        Self {
            narrow,
            margin: for_network + if narrow { 10.0 } else { 18.0 },
            padding: for_network + if narrow { 6.0 } else { 12.0 },
            bands: [
                size(Band::Clients, (60.0, 96.0), 180.0, 20.0),
                size(Band::Routers, (104.0, router), if layout.dns.is_some() { 270.0 } else { 300.0 }, 130.0),
                size(Band::Data, (96.0, 214.0), 320.0, 124.0),
                size(Band::Deciders, (100.0, 196.0), 298.0, 150.0),
                size(Band::Helpers, (104.0, 200.0), 226.0, 130.0),
            ],
        }
    }

    pub fn of(&self, band: Band) -> Size {
        self.bands[band as usize]
    }

    /// Returns the number of rows that a band takes in a column, and the boxes in each but the last.
    fn wrap(&self, column: &Column, band: Band) -> (usize, usize) {
        let (size, count) = (self.of(band), column.count(band));
        let fitting = ((column.inner_width() + size.gap + 0.01) / (size.least + size.gap)) as usize;
        let rows = count.div_ceil(fitting.max(1));
        (rows, count.div_ceil(rows.max(1)).max(1))
    }
}

/// A vertical distance: when height is short, as usual, and when there is plenty.
type Gap = [f64; 3];

/// Returns a gap at a level from 0 (tight) through 1 (usual) to 2 (wide).
fn at_level([tight, usual, wide]: Gap, level: f64) -> f64 {
    if level < 1.0 { tight + (usual - tight) * level } else { usual + (wide - usual) * (level - 1.0) }
}

/// The vertical positions of the bands.
#[derive(Default)]
struct Stack {
    /// The top and bottom of each band. The bottom includes the arcs below the last row.
    bands: [(f64, f64); 5],
    /// The distance between the tops of two rows of each band.
    row_pitch: [f64; 5],
    /// The distance between a box and its line of the shared network.
    tap: f64,
    /// How far the middle of a ring lies below its ends.
    ring_depth: f64,
    /// The top of the manager's box, if it is a strip.
    strip_top: f64,
    height: f64,
}

/// Everything that the positions depend on.
struct Grid<'a> {
    whole: &'a Layout,
    /// The machines that are drawn.
    layout: &'a Layout,
    options: &'a StageOptions,
    sizes: Sizes,
    columns: Vec<&'a Column>,
    density: Density,
    /// The width and height of a data node's card.
    card: (f64, f64),
    /// The manager's box, and its column.
    manager: Option<(&'a Column, Shape)>,
}

/// Returns a stage with all boxes but without links, and what is needed to add them. Without a `panel_width`, a manager's box is a strip.
pub(super) fn place(
    [whole, layout]: [&Layout; 2],
    router: RouterKind,
    (width, height): (f64, f64),
    options: &StageOptions,
    may_shrink: bool,
    panel_width: Option<f64>,
) -> (StageLayout, Wiring) {
    let (home, boxed) = manager_box::home(layout, options, panel_width).unwrap_or_default();
    let items = items([whole, layout], router, options, (home.side, &boxed));
    let sizes = Sizes::new(layout, &items, width, options);
    let root = Column::arrange(items, width, &sizes, home);
    let column = root.all().into_iter().find(|column| column.kind == home.side.map(AreaKind::Side));
    let manager = column.zip(options.manager.as_ref()).map(|(column, plan)| {
        let width = panel_width.unwrap_or(column.inner_width().min(Shape::STRIP_WIDTHS.1));
        (column, plan.shape(width, panel_width.is_some(), boxed))
    });
    let mut grid =
        Grid { whole, layout, options, sizes, columns: root.all(), density: Density::Full, card: (0.0, 0.0), manager };
    grid.choose_cards(true);
    if may_shrink && grid.stack(0.0, 0.0).height > height {
        grid.choose_cards(false);
    }
    let [tight, usual, wide] = [0.0, 1.0, 2.0].map(|level| grid.stack(level, 0.0).height);
    let level = if height >= usual {
        (1.0 + (height - usual) / (wide - usual)).min(2.0)
    } else if may_shrink {
        ((height - tight) / (usual - tight)).max(0.0)
    } else {
        1.0
    };
    let spare = height - at_level([tight, usual, wide], level);
    let stack = grid.stack(level, spare.max(0.0) / 2.0);
    let mut stage = StageLayout {
        least_height: if may_shrink { tight } else { usual },
        areas: grid.areas(&stack),
        ..StageLayout::empty(
            root.width,
            if spare > -0.01 { height } else { stack.height },
            grid.density,
            &options.subset,
        )
    };
    let mut wiring = Wiring { tap: stack.tap, anchors: Vec::new() };
    for item in &root.items {
        grid.place(*item, &stack, &mut stage, &mut wiring);
    }
    if let Some(manager) = &grid.manager {
        manager_box::add(&mut stage, whole, manager, stack.strip_top, may_shrink);
    }
    stage.hub = stage.hubs.first().map(|hub| hub.rect);
    (stage, wiring)
}

/// Returns all boxes, band by band. Their order doesn't depend on the groups, so that the page can animate them.
fn items(
    [whole, layout]: [&Layout; 2],
    router: RouterKind,
    options: &StageOptions,
    (box_side, boxed): (Option<usize>, &[MachineId]),
) -> Vec<Item> {
    let group = |groups: &[Vec<MachineId>], machine| groups.iter().position(|group| group.contains(&machine));
    let has_hub = !matches!(router, RouterKind::Proxy | RouterKind::Balancer) || layout.fronts().is_empty();
    let has_hub = has_hub && !layout.data.is_empty();
    let (mut parts, mut items) = (whole.parts(), Vec::<Item>::new());
    parts.retain(|(machine, _)| options.subset.has(*machine));
    for band in Band::ALL {
        for client in layout.clients.iter().filter(|_| has_hub && band == Band::Routers) {
            let side = group(&options.sides, *client);
            if !items.iter().any(|item| item.machine.is_none() && item.side == side) {
                items.push(Item { machine: None, band, side, zone: None, is_boxed: false });
            }
        }
        for &(machine, _) in parts.iter().filter(|(_, part)| Band::of(*part) == band) {
            let is_boxed = boxed.contains(&machine);
            let (side, zone) = if is_boxed {
                (box_side, None)
            } else {
                (group(&options.sides, machine), group(&options.zones, machine))
            };
            items.push(Item {
                machine: Some(machine),
                band: if is_boxed { Band::Data } else { band },
                side,
                zone,
                is_boxed,
            });
        }
    }
    items
}

impl Grid<'_> {
    fn has_network(&self) -> bool {
        !self.layout.deciders().is_empty()
    }

    /// Returns the width that the data nodes leave free in a column if they can. It is the same on both ends.
    fn reserved(&self, column: &Column) -> f64 {
        let is_short = self.sizes.narrow || self.manager.is_some() && column.inner_width() < NARROW_WIDTH;
        if self.columns.len() > 1 || self.options.is_lesson || is_short {
            0.0
        } else {
            2.0 * (ADD_BUTTON_WIDTH + 8.0 - column.padding)
        }
    }

    /// Chooses the density and size of the data nodes' cards, which are the same in all columns.
    fn choose_cards(&mut self, may_be_full: bool) {
        let size = self.sizes.of(Band::Data);
        let available = |gap: f64, keeps_reserve: bool| {
            let each = self.columns.iter().filter(|column| column.count(Band::Data) > 0).map(|column| {
                let width = column.inner_width() - if keeps_reserve { self.reserved(column) } else { 0.0 };
                (width + gap) / self.sizes.wrap(column, Band::Data).1 as f64 - gap
            });
            each.fold(f64::INFINITY, f64::min)
        };
        let count = self.layout.data.len();
        let gap = if self.sizes.narrow || count > 5 { size.gap } else { 22.0 };
        let full = available(48.0, true);
        let compact = available(gap.max(16.0), true);
        let apart = available(84.0, true);
        // The cards don't grow into the room of a hidden machine.
        let may_be_full = may_be_full && self.whole.deciders().is_empty() && count == self.whole.data.len();
        let may_be_full = may_be_full && !self.sizes.narrow && count <= 5 && !self.options.is_lesson;
        (self.density, self.card) = if may_be_full && full >= 196.0 {
            (Density::Full, (full.min(size.most), 132.0))
        } else if compact >= 148.0 {
            let most = (size.name + 110.0).max(if self.manager.is_some() { 226.0 } else { 190.0 });
            (Density::Compact, (compact.min(most), 112.0))
        } else {
            let width = compact.max(size.least).min(available(size.gap, false)).min((size.name + 40.0).max(132.0));
            (Density::Chip, (width, 112.0))
        };
        if self.options.is_lesson {
            self.card.1 = self.options.lesson_card_height(self.density);
        } else if self.options.without_buttons && self.density != Density::Chip {
            self.card.1 = 100.0;
        }
        if self.options.has_variables || self.options.subset.has_labels {
            // The labels of links and of a program's messages need room between the cards.
            self.card.0 = self.card.0.min(apart.max(168.0));
        }
        if self.options.has_variables {
            self.card.1 += crate::stage::card::script::EXTRA_HEIGHT;
        }
    }

    fn box_height(&self, band: Band) -> f64 {
        match band {
            Band::Data => self.card.1,
            _ if !self.options.is_lesson => BOX_HEIGHT,
            Band::Routers if self.has_junction() && self.layout.fronts().is_empty() && self.layout.dns.is_none() => {
                JUNCTION
            }
            Band::Clients | Band::Routers => FLAT_HEIGHT,
            _ => BOX_HEIGHT,
        }
    }

    /// Whether a hub is a plain dot.
    fn has_junction(&self) -> bool {
        self.options.has_junction || self.layout.fronts().len() < self.whole.fronts().len()
    }

    /// Whether a column's data nodes hang in a half ring, whose inside is left to the messages between them.
    fn is_ring(&self, column: &Column) -> bool {
        let (rows, per_row) = self.sizes.wrap(column, Band::Data);
        let StageOptions { ensemble, zones, .. } = self.options;
        *ensemble && zones.is_empty() && rows == 1 && per_row >= 3
    }

    /// Returns the height of the arcs that join the boxes in the last row of a band.
    fn arcs(&self, column: &Column, band: Band, level: f64) -> f64 {
        let has_arcs = match band {
            Band::Data => !self.has_network() && super::links::has_peer_links(self.whole) && !self.is_ring(column),
            Band::Deciders => self.manager.is_none(),
            _ => false,
        };
        // Arcs cross the borders of zones, but not those of a side. A program's messages stay labelled until they are lost there.
        let side = column.own.first().and_then(|item| item.side);
        let is_peer = |item: &&Item| item.band == band && (item.side == side || self.options.has_variables);
        let peers = self.columns[0].items.iter().filter(is_peer).count();
        let span = peers.div_ceil(self.sizes.wrap(column, band).0.max(1)).saturating_sub(1);
        let least_span = if self.sizes.narrow { 1 } else { 2 };
        if has_arcs && span >= least_span { arc_depth(span) + at_level([2.0, 6.0, 12.0], level) } else { 0.0 }
    }

    /// Returns the bands that an area covers. All sides are equally high.
    fn bands_of(&self, column: &Column) -> (Band, Band) {
        match column.kind {
            Some(AreaKind::Side(_)) => band_range(self.columns[0].items.iter().filter(|item| item.side.is_some())),
            _ => band_range(column.items.iter()),
        }
        .into_inner()
    }

    /// Returns how many layers of areas, sides and zones, start and end with a band.
    fn borders(&self, band: Band) -> (f64, f64) {
        let mut found = [[false; 2]; 2];
        for column in self.columns.iter().filter(|column| column.kind.is_some()) {
            let (first, last) = self.bands_of(column);
            let layer = usize::from(matches!(column.kind, Some(AreaKind::Zone(_))));
            found[0][layer] |= first == band;
            found[1][layer] |= last == band;
        }
        let [starts, ends] = found.map(|[side, zone]| f64::from(u8::from(side) + u8::from(zone)));
        (starts, ends)
    }

    /// Stacks the bands below `top`, with their gaps at a level from 0 to 2.
    fn stack(&self, level: f64, top: f64) -> Stack {
        let gap = |gap: Gap| at_level(gap, level);
        let has_ring = self.columns.iter().any(|column| self.is_ring(column));
        let tap = gap([15.0, 22.0, 34.0]);
        let ring_depth = gap(if self.layout.data.len() > 3 { [72.0, 200.0, 280.0] } else { [72.0, 90.0, 210.0] });
        let mut stack = Stack { tap, ring_depth, ..Stack::default() };
        let (mut y, mut has_arcs) = (top, false);
        let has_deciders = self.columns.iter().any(|column| column.count(Band::Deciders) > 0);
        for band in Band::ALL {
            let row_gap = match band {
                Band::Data | Band::Deciders if self.has_network() => tap + gap([16.0, 24.0, 24.0]),
                Band::Data => gap([30.0, 40.0, 56.0]),
                _ => 12.0,
            };
            let row_pitch = self.box_height(band) + row_gap;
            let (mut height, mut with_arcs) = (0.0_f64, 0.0_f64);
            for column in self.columns.iter().filter(|column| column.count(band) > 0) {
                let ring = if band == Band::Data && self.is_ring(column) { ring_depth } else { 0.0 };
                let rows = self.sizes.wrap(column, band).0 as f64 * row_pitch - row_gap + ring;
                (height, with_arcs) = (height.max(rows), with_arcs.max(rows + self.arcs(column, band, level)));
            }
            if height == 0.0 {
                continue;
            }
            let above = match band {
                Band::Clients => gap([4.0, 6.0, 6.0]),
                // A card has labels on its upper edge.
                _ if y - top < 1.0 => 16.0,
                Band::Routers if has_ring => gap([14.0, 20.0, 30.0]),
                Band::Routers => gap([14.0, 26.0, 64.0]),
                Band::Data if has_ring => gap([20.0, 26.0, 36.0]),
                Band::Data => gap([24.0, 40.0, 110.0]),
                Band::Deciders => 2.0 * tap,
                Band::Helpers if has_arcs => 10.0,
                Band::Helpers if self.layout.witness.or(self.layout.storage).is_none() => 12.0,
                Band::Helpers => gap([22.0, 32.0, 46.0]),
            };
            let above = above + if self.options.subset.has_labels && band != Band::Clients { 14.0 } else { 0.0 };
            let (starts, ends) = self.borders(band);
            // A label may use the gap above its band, except for the top margin.
            y += above.max(starts * LABEL_HEIGHT + above.min(10.0));
            if band == Band::Data && self.has_network() {
                stack.strip_top =
                    y + height + tap + if self.options.zones.is_empty() { 3.0 } else { 3.0 + AREA_BOTTOM };
                // The network runs below the last row.
                with_arcs += if has_deciders { 0.0 } else { tap };
            }
            stack.bands[band as usize] = (y, y + with_arcs);
            stack.row_pitch[band as usize] = row_pitch;
            has_arcs = with_arcs > height;
            // The network lies exactly between the workers and the deciders.
            y += with_arcs + if band == Band::Data && has_deciders && ends < 2.0 { 0.0 } else { ends * AREA_BOTTOM };
        }
        match &self.manager {
            // Below the network is its label.
            Some((_, shape)) if shape.is_panel => y += gap([0.0, 18.0, 18.0]),
            Some((column, shape)) => {
                let is_alone = shape.members.is_empty() || self.layout.data.is_empty();
                stack.strip_top = if is_alone { y + 4.0 } else { stack.strip_top } + shape.clearance();
                y = y.max(stack.strip_top + shape.heights()[0] + column.kind.map_or(0.0, |_| AREA_BOTTOM));
            }
            None => {}
        }
        stack.height = y + gap([4.0, 6.0, 6.0]);
        stack
    }

    fn areas(&self, stack: &Stack) -> Vec<Area> {
        let area = |column: &&Column| {
            let kind = column.kind?;
            let (first, last) = self.bands_of(column);
            // A side also encloses the borders of its zones.
            let (starts, ends) = match kind {
                AreaKind::Side(_) => (self.borders(first).0, self.borders(last).1),
                AreaKind::Zone(_) => (1.0, 1.0),
            };
            let y = stack.bands[first as usize].0 - starts * LABEL_HEIGHT;
            let h = stack.bands[last as usize].1 + ends * AREA_BOTTOM - y;
            let machines = column.items.iter().filter_map(|item| item.machine).collect();
            Some(Area { kind, rect: Rect { x: column.x, y, w: column.width, h }, machines })
        };
        self.columns.iter().filter_map(area).collect()
    }

    /// Adds a box to the stage.
    fn place(&self, item: Item, stack: &Stack, stage: &mut StageLayout, wiring: &mut Wiring) {
        let (band, size) = (item.band, self.sizes.of(item.band));
        let found = self.columns.iter().find_map(|column| {
            let mut peers = column.own.iter().filter(|other| other.band == band && !other.is_boxed);
            Some((column, peers.position(|other| (other.machine, other.side) == (item.machine, item.side))?))
        });
        let Some((column, index)) = found else { return };
        let (per_row, inner) = (self.sizes.wrap(column, band).1, column.inner_width());
        let (row, position) = (index / per_row, (index % per_row) as f64);
        let count = per_row.min(column.count(band) - row * per_row) as f64;
        let (w, reserved) = if band == Band::Data {
            (self.card.0, self.reserved(column))
        } else {
            (size.most.min((inner + size.gap) / per_row as f64 - size.gap), 0.0)
        };
        let pitch_in = |width: f64| (width - w) / (count - 1.0).max(1.0);
        let pitch = size.pitch.min(pitch_in(inner - reserved).max(w + 16.0)).min(pitch_in(inner));
        let middle = (count - 1.0) / 2.0;
        let mut x = column.middle() + (position - middle) * pitch;
        if band == Band::Routers && self.layout.dns.is_some() {
            // Center the hub instead of the whole row, as far as the DNS server beside it allows.
            x += (middle * pitch).min((inner - w) / 2.0 - middle * pitch);
        }
        let y = stack.bands[band as usize].0 + row as f64 * stack.row_pitch[band as usize];
        let mut rect = Rect::centred(x, y, w, self.box_height(band));
        let Some(machine) = item.machine else {
            let clients = self.columns[0].items.iter().filter(|at| at.band == Band::Clients && at.side == item.side);
            let h = rect.h.min(HUB_HEIGHT);
            let rect = Rect { y: y + (rect.h - h) / 2.0, h, ..rect };
            let rect = if self.has_junction() { Rect::centred(x, rect.y, JUNCTION, JUNCTION) } else { rect };
            stage.hubs.push(Hub { rect, clients: clients.filter_map(|client| client.machine).collect() });
            return;
        };
        if band == Band::Data && self.is_ring(column) {
            wiring.anchors.push((machine, bend(&mut rect, position - middle, middle, stack.ring_depth)));
        }
        stage.places.push(Placement { machine, part: self.whole.part(machine), rect });
    }
}

/// Lowers a card of a row onto a parabola, and returns the point at which its links end. The card is `offset` places from
/// the middle of the row, whose ends are `middle` places from it.
///
/// The points form a convex polygon with all cards outside, so no link passes behind a card.
fn bend(card: &mut Rect, offset: f64, middle: f64, depth: f64) -> Point {
    let end = 0.35 * card.h;
    let inner_edge = if offset < 0.0 { card.right() } else { card.x };
    if offset.abs() > middle - 0.25 {
        return Point::new(inner_edge, card.y + end);
    }
    let sag = |offset: f64| 1.0 - (offset / middle).powi(2);
    card.y += end + (depth - end) * sag(offset) / sag(middle.fract());
    // Other than in the middle, the point lies just inside the card's rounded corner.
    if offset.abs() < 0.25 { card.top_middle() } else { Point::new(inner_edge + 3.0 * offset.signum(), card.y + 3.0) }
}
