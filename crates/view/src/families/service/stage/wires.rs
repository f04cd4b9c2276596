//! The paths between the machines of a service. Like the grid, they are computed with requests flowing along x.

use ha_lab_sim::MachineId;

use super::Cell;
use super::grid::Grid;
use crate::drawing::geometry::{Path, Point, Rect};
use crate::stage::layout::Link;

/// The distance that a path keeps from the boxes that it passes.
const CLEARANCE: f64 = 4.0;

/// Where a machine is, before an upright stage is transposed.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Seat {
    pub machine: MachineId,
    pub column: usize,
    pub band: Option<usize>,
    pub card: Rect,
    /// The box at which its links to other columns end: its card, or its bundle.
    pub port: Rect,
    /// Where the gap before its column ends. From there, links run straight, below any heading.
    pub entry: f64,
    /// Where the gap after its column begins.
    pub exit: f64,
    /// Whether it is inside a node's card, and has that node's links.
    pub is_pod: bool,
}

/// Finds the paths between machines.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Router {
    /// The machines, ordered by ID.
    seats: Vec<Seat>,
    /// The "+" buttons that are in a column.
    buttons: Vec<Rect>,
    column_gap: f64,
    is_upright: bool,
    /// The column of the machines that take part in the database's failover.
    failover: Option<usize>,
    /// Whether the links among peers, and those to the failover column, share one trunk in each gap.
    has_trunks: bool,
    /// The pairs whose link is cut. Each has a path of its own, so that you can see which it is.
    cut: Vec<(MachineId, MachineId)>,
}

impl Router {
    pub fn new(mut seats: Vec<Seat>, cells: &[Cell], column_gap: f64, grid: &Grid) -> Self {
        ha_lab_systems::sort::by_key(&mut seats, |seat| seat.machine);
        let (plan, is_upright) = (grid.plan, grid.measures.is_upright);
        let is_in_the_way = |cell: &&Cell| plan.is_editable && cell.add.overlaps(cell.rect);
        let buttons = cells.iter().filter(is_in_the_way).map(|cell| cell.add).collect();
        let failover = plan.columns.iter().position(|column| column.is_failover);
        let has_trunks = plan.zones.len() > 1 || failover.is_some_and(|column| plan.columns[column].machines.len() > 1);
        Self { seats, buttons, column_gap, is_upright, failover, has_trunks, cut: plan.cut.clone() }
    }

    fn seat(&self, machine: MachineId) -> Option<&Seat> {
        self.seats.binary_search_by_key(&machine, |seat| seat.machine).ok().map(|index| &self.seats[index])
    }

    /// Returns the bounds of a machine's card on the stage. They are empty if it is hidden.
    pub fn card(&self, machine: MachineId) -> Rect {
        self.seat(machine).map_or_default(|seat| seat.card.transposed_if(self.is_upright))
    }

    /// Returns the first machine of a machine's bundle, or else the machine.
    pub(crate) fn first_of_bundle(&self, machine: MachineId) -> MachineId {
        let port = self.seat(machine).map(|seat| seat.port);
        self.seats.iter().find(|seat| Some(seat.port) == port && !seat.is_pod).map_or(machine, |seat| seat.machine)
    }

    /// Returns one link for all pairs that have the same path.
    pub fn links(&self, pairs: &[(MachineId, MachineId)]) -> Vec<Link> {
        let mut links: Vec<Link> = Vec::new();
        for &(from, to) in pairs {
            let are_peers = self.seat(from).map(|seat| seat.column) == self.seat(to).map(|seat| seat.column);
            let (a, b) = if are_peers { (from, to) } else { (self.first_of_bundle(from), self.first_of_bundle(to)) };
            if let Some(link) = links.iter_mut().find(|link| link.ends == (a, Some(b))) {
                link.pairs.push((from, to));
            } else {
                let (name, path) = (format!("{}-{}", a.number(), b.number()), self.route(a, b).0);
                let handle = path.at(self.middle(&path)).0;
                links.push(Link { name, ends: (a, Some(b)), pairs: vec![(from, to)], path, handle, net: false });
            }
        }
        links
    }

    /// Returns the share of a path that lies in the middle of its last bend. Before that, several paths may share a lane.
    pub fn middle(&self, path: &Path) -> f64 {
        let along = |share: f64| if self.is_upright { path.at(share).0.y } else { path.at(share).0.x };
        let entries = self.seats.iter().map(|seat| seat.entry).filter(|entry| *entry <= along(1.0) + 4.0);
        let last_gap = entries.fold(0.0, f64::max) - self.column_gap / 2.0;
        if along(0.0) > last_gap {
            return 0.5;
        }
        (1..60).map(|step| f64::from(step) / 60.0).find(|share| along(*share) >= last_gap).unwrap_or(0.5)
    }

    /// Whether a message travels along its path in reverse.
    pub fn is_reversed(&self, from: MachineId, to: MachineId) -> bool {
        let order = |machine: MachineId| (self.seat(machine).map(|seat| seat.column), machine);
        order(from) > order(to)
    }

    /// Returns the path of a message, and whether the message travels along it in reverse.
    pub fn route(&self, from: MachineId, to: MachineId) -> (Path, bool) {
        let (Some(a), Some(b)) = (self.seat(from), self.seat(to)) else {
            return (Path::line(Point::default(), Point::default()), false);
        };
        let is_reversed = self.is_reversed(from, to);
        let (a, b) = if is_reversed { (b, a) } else { (a, b) };
        (if a.column == b.column { self.between_peers(a, b) } else { self.between_columns(a, b) }, is_reversed)
    }

    fn between_peers(&self, &Seat { card: a, exit, .. }: &Seat, &Seat { card: b, .. }: &Seat) -> Path {
        if a.right() < b.x {
            return self.bend(a.right_middle(), b.left_middle());
        }
        if b.right() < a.x {
            return self.bend(a.left_middle(), b.right_middle());
        }
        if self.has_trunks {
            return self.along_trunk(a.right_middle(), exit, b.right_middle());
        }
        // The ends are off the middle, where the links to other columns are.
        let shift = (b.y - a.y).signum() * a.h / 4.0;
        let (from, to) = (Point::new(a.right(), a.centre().y + shift), Point::new(b.right(), b.centre().y - shift));
        let x = from.x.max(to.x) + (14.0 + 0.25 * (to.y - from.y).abs()).min(self.column_gap);
        self.cubic([from, Point::new(x, from.y), Point::new(x, to.y), to])
    }

    /// Returns a path that passes below the boxes of the columns in between.
    fn between_columns(&self, a: &Seat, b: &Seat) -> Path {
        let (from, to) = (a.port.right_middle(), b.port.left_middle());
        if self.has_trunks && self.failover == Some(b.column) && a.column + 1 == b.column {
            return self.along_trunk(from, a.exit, to);
        }
        let between = || self.seats.iter().filter(|seat| a.column < seat.column && seat.column < b.column);
        let (exit, entry) = (Point::new(a.exit.max(from.x), from.y), Point::new(b.entry.min(to.x), to.y));
        let with_ends = |middle: Path| self.straight(&[from, exit]).then(&middle).then(&self.straight(&[entry, to]));
        let junction = self.junction(a).filter(|_| !self.cut.contains(&(a.machine, b.machine)));
        let (Some(left), Some(right)) =
            (between().map(|seat| seat.entry).reduce(f64::min), between().map(|seat| seat.exit).reduce(f64::max))
        else {
            let Some(y) = junction else { return with_ends(self.bend(exit, entry)) };
            let middle = Point::new(f64::midpoint(exit.x, entry.x), y);
            return with_ends(self.bend(exit, middle).then(&self.bend(middle, entry)));
        };
        let mut y = junction.unwrap_or(from.y);
        let obstacle = |y: f64| {
            let lane = Rect { x: left, y: y - CLEARANCE + 0.5, w: right - left, h: 2.0 * CLEARANCE - 1.0 };
            between().map(|seat| seat.port).chain(self.buttons.iter().copied()).find(|other| other.overlaps(lane))
        };
        while let Some(other) = obstacle(y) {
            y = other.bottom() + CLEARANCE;
        }
        let (lane, middle) = (Point::new(left, y), junction.map(|y| Point::new(f64::midpoint(exit.x, left), y)));
        let first = middle.map_or_else(|| self.bend(exit, lane), |at| self.bend(exit, at).then(&self.bend(at, lane)));
        with_ends(first.then(&self.bend(Point::new(right, y), entry)))
    }

    /// Returns where across the flow the links from a machine's cell join, if it has several cards. Separate links would cross.
    fn junction(&self, from: &Seat) -> Option<f64> {
        let cell = || {
            self.seats
                .iter()
                .filter(|seat| (seat.column, seat.band) == (from.column, from.band))
                .map(|seat| seat.port.centre().y)
        };
        let (first, last) = (cell().reduce(f64::min)?, cell().reduce(f64::max)?);
        (first < last).then(|| f64::midpoint(first, last))
    }

    /// Returns a path that crosses the flow on the trunk in the gap that begins at `exit`.
    fn along_trunk(&self, from: Point, exit: f64, to: Point) -> Path {
        let (x, corner) = (exit + (self.column_gap / 2.0).min(20.0), ((to.y - from.y) / 2.0).clamp(-4.0, 4.0));
        let beside = |end: Point| Point::new(x + (end.x - x).signum() * corner.abs(), end.y);
        self.straight(&[
            from,
            beside(from),
            Point::new(x, from.y + corner),
            Point::new(x, to.y - corner),
            beside(to),
            to,
        ])
    }

    fn straight(&self, corners: &[Point]) -> Path {
        Path::through(&corners.iter().map(|corner| self.turn(*corner)).collect::<Vec<_>>())
    }

    fn turn(&self, point: Point) -> Point {
        if self.is_upright { Point::new(point.y, point.x) } else { point }
    }

    /// Returns an S-curve that leaves and arrives along the flow.
    fn bend(&self, from: Point, to: Point) -> Path {
        let x = f64::midpoint(from.x, to.x);
        self.cubic([from, Point::new(x, from.y), Point::new(x, to.y), to])
    }

    fn cubic(&self, points: [Point; 4]) -> Path {
        let [from, a, b, to] = points.map(|point| self.turn(point));
        Path::cubic(from, a, b, to)
    }
}
