//! Lays out the coordinator tier (a cluster's manager or the Sentinels) and the shared network that connects it to the
//! workers.
//!
//! ```text
//!      ┌────────── [ L1 ] ───────┐
//!   [ A ]    [ B ]     [ C ]     │
//!     │        │         │       │
//!   ──┴────┬───┴────┬────┴───┬───┘
//!        [ M1 ]   [ M2 ]   [ M3 ]
//! ```
//!
//! Every worker, member and balancer has one link to the network. Cutting it separates the machine from all others on
//! the network. The network runs below each row of workers and above each row of members. It connects rows along the
//! right margin, so that no wire passes behind a card.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Layout;

use super::geometry::{Path, Point, Rect};
use super::stage_layout::{Density, StageLayout};

/// The geometry of the shared network.
#[derive(Clone, Debug, PartialEq)]
pub struct Network {
    /// The lines to draw.
    pub lines: Vec<Path>,
    /// The x of the vertical line along the right margin.
    margin: f64,
    /// The y of each horizontal line, from top to bottom.
    heights: Vec<f64>,
    taps: Vec<Tap>,
}

/// A machine's connection to the network.
#[derive(Clone, Debug, PartialEq)]
struct Tap {
    machine: MachineId,
    /// The index of the horizontal line.
    line: usize,
    /// The polyline from the machine's box to that line.
    points: Vec<Point>,
}

impl Network {
    /// Returns the path between two machines, or `None` unless both are on the network.
    pub(super) fn route(&self, from: MachineId, to: MachineId) -> Option<Path> {
        let tap = |machine| self.taps.iter().find(|tap| tap.machine == machine);
        let (a, b) = (tap(from)?, tap(to)?);
        let mut corners = a.points.clone();
        if a.line != b.line {
            corners.extend([a.line, b.line].map(|line| Point::new(self.margin, self.heights[line])));
        }
        corners.extend(b.points.iter().rev());
        Some(Path::through(&corners))
    }
}

/// The dimensions of the worker and member tiers.
pub(super) struct Tiers {
    /// The workers' card density, card size and cards per row.
    pub workers: (Density, (f64, f64), usize),
    /// The members' box width and boxes per row.
    members: (f64, usize),
    rows: usize,
    /// The margin between the boxes and the sides of the stage.
    pub margin: f64,
}

/// The maximum width and the height of a member's box.
const MEMBER_SIZE: (f64, f64) = (196.0, 46.0);
/// The distance from a box to its network line.
const TAP_LENGTH: f64 = 34.0;
/// The distance between a network line and the neighboring row that doesn't connect to it.
const ROW_CLEARANCE: f64 = 14.0;

impl Tiers {
    /// The gap between two rows.
    pub const ROW_GAP: f64 = TAP_LENGTH + ROW_CLEARANCE;

    pub fn new(layout: &Layout, width: f64, margin: f64, narrow: bool) -> Self {
        let margin = margin + 8.0;
        let available_width = width - 2.0 * margin;
        let (count, members) = (layout.data.len(), layout.deciders().len());
        let per_row = if narrow && members > 3 { members.div_ceil(2) } else { members };
        let each = (available_width - 8.0 * (per_row.max(1) - 1) as f64) / per_row.max(1) as f64;
        let rows = members.div_ceil(per_row.max(1));
        Self {
            workers: worker_card(count, available_width, narrow),
            members: (each.min(MEMBER_SIZE.0), per_row),
            rows,
            margin,
        }
    }

    /// Returns the height of the network and the members below the workers.
    pub fn height(&self) -> f64 {
        let rows = self.rows as f64;
        2.0 * TAP_LENGTH + rows * MEMBER_SIZE.1 + (rows - 1.0) * Self::ROW_GAP
    }

    /// Places the members below the workers, which end at `top`, and connects all of them to the network.
    pub fn join(&self, stage: &mut StageLayout, layout: &Layout, top: f64) {
        let (width, per_row) = self.members;
        let mut heights = Vec::new();
        let worker_rows = layout.data.len().div_ceil(self.workers.2.max(1));
        for row in 0..worker_rows {
            let rows_below = (worker_rows - 1 - row) as f64;
            heights.push(top - rows_below * (self.workers.1.1 + Self::ROW_GAP) + TAP_LENGTH);
        }
        let mut y = top + 2.0 * TAP_LENGTH;
        for (row, ids) in layout.deciders().chunks(per_row.max(1)).enumerate() {
            if row > 0 {
                heights.push(y - TAP_LENGTH);
            }
            stage.row(ids, |index| layout.part(ids[usize::from(index)]), y, (width, MEMBER_SIZE.1), self.margin, 298.0);
            y += MEMBER_SIZE.1 + Self::ROW_GAP;
        }
        let margin = stage.width - self.margin / 2.0;
        let mut taps = Vec::new();
        for (index, machine) in layout.data.iter().enumerate() {
            let from = stage.rect(*machine).bottom_middle();
            taps.push(Tap::vertical(*machine, from, index / self.workers.2.max(1), &heights));
        }
        for (index, machine) in layout.deciders().iter().enumerate() {
            let line = worker_rows - 1 + index / per_row.max(1);
            taps.push(Tap::vertical(*machine, stage.rect(*machine).top_middle(), line, &heights));
        }
        let last = layout.balancers.len().saturating_sub(1);
        for (index, machine) in layout.balancers.iter().enumerate() {
            taps.push(Tap::along_margin(*machine, stage.rect(*machine), (last - index) as f64, margin, heights[0]));
        }
        let lines = lines(&heights, &taps, margin);
        for tap in &taps {
            let pairs = pairs(layout, tap.machine);
            // Put a balancer's handle close to its box.
            let share = if layout.balancers.contains(&tap.machine) { 0.16 } else { 0.5 };
            let name = format!("net-{}", tap.machine.number());
            stage.link(name, (tap.machine, None), pairs, Path::through(&tap.points), share);
            if let Some(link) = stage.links.last_mut() {
                link.net = true;
                // Keep the whole handle on screen, even on a phone.
                link.handle.x = link.handle.x.clamp(12.0, stage.width - 12.0);
            }
        }
        stage.network = Some(Network { lines, margin, heights, taps });
    }
}

impl Tap {
    /// Creates a vertical connection.
    fn vertical(machine: MachineId, from: Point, line: usize, heights: &[f64]) -> Self {
        Self { machine, line, points: vec![from, Point::new(from.x, heights[line])] }
    }

    /// Creates a connection along the right margin. It passes below the `others` boxes to its right.
    fn along_margin(machine: MachineId, rect: Rect, others: f64, margin: f64, height: f64) -> Self {
        let margin = margin - 5.0 * others;
        let mut points = vec![rect.right_middle()];
        if others > 0.0 {
            let from = Point::new(rect.right() - 24.0, rect.bottom());
            points = vec![from, Point::new(from.x, from.y + 12.0)];
        }
        points.push(Point::new(margin, points[points.len() - 1].y));
        points.push(Point::new(margin, height));
        Self { machine, line: 0, points }
    }
}

/// Returns the horizontal lines, trimmed to their connections, and the vertical line that joins them.
fn lines(heights: &[f64], taps: &[Tap], margin: f64) -> Vec<Path> {
    let mut lines: Vec<Path> = (heights.iter().enumerate())
        .map(|(line, height)| {
            let ends = taps.iter().filter(|tap| tap.line == line).filter_map(|tap| tap.points.last()).map(|end| end.x);
            let left = ends.clone().fold(margin, f64::min);
            let right = if heights.len() > 1 { margin } else { ends.fold(left, f64::max) };
            Path::line(Point::new(left, *height), Point::new(right, *height))
        })
        .collect();
    if let (Some(first), Some(last), true) = (heights.first(), heights.last(), heights.len() > 1) {
        lines.push(Path::line(Point::new(margin, *first), Point::new(margin, *last)));
    }
    lines
}

/// Returns the pairs that a machine's link carries. Workers reach workers and members, members reach every machine, and
/// balancers reach members.
fn pairs(layout: &Layout, machine: MachineId) -> Vec<(MachineId, MachineId)> {
    let is_balancer = layout.balancers.contains(&machine);
    let is_member = layout.deciders().contains(&machine);
    let workers = layout.data.iter().filter(|_| !is_balancer);
    let balancers = layout.balancers.iter().filter(|_| is_member);
    let others = workers.chain(layout.deciders()).chain(balancers).filter(|other| **other != machine);
    others.map(|other| (machine, *other)).collect()
}

/// Returns the workers' card density, card size and cards per row.
fn worker_card(count: usize, available_width: f64, narrow: bool) -> (Density, (f64, f64), usize) {
    let gap = if narrow || count > 5 { 8.0 } else { 22.0 };
    let each = |count: usize| (available_width - gap * (count.max(1) - 1) as f64) / count.max(1) as f64;
    if count <= 5 && each(count) >= 148.0 {
        return (Density::Compact, (each(count).min(176.0), 136.0), count);
    }
    let max_per_row = ((available_width + gap) / (96.0 + gap)).floor().max(1.0) as usize;
    let rows = count.div_ceil(max_per_row);
    let per_row = count.div_ceil(rows.max(1));
    (Density::Chip, (each(per_row).min(132.0), 128.0), per_row)
}
