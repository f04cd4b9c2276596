//! Places the cards, headings and buttons of a service in its grid.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::service::Tier;

use super::grid::{Grid, Span, Tracks, run, take};
use super::measures::{ADD_WIDTH, BUTTON, CARD_HEIGHT, LABEL_HEIGHT};
use super::plan::ColumnPlan;
use super::wires::{Router, Seat};
use super::{Cell, Column, ServiceStage, ZoneBox, ZoneLinkBox};
use crate::drawing::geometry::Rect;

/// The space for the button of the link between two adjacent zones.
const LINK_WIDTH: f64 = 116.0;

/// Returns the boxes of a stage of this width.
pub(super) fn place(grid: &Grid, tracks: &Tracks, size: (f64, f64)) -> ServiceStage {
    let mut placer = Placer { grid, tracks, seats: Vec::new(), cells: Vec::new(), slider: Rect::default() };
    for column in 0..grid.plan.columns.len() {
        if column < grid.outside {
            placer.place_outside(column);
        } else {
            (0..grid.rows.len()).for_each(|band| placer.place_cell(column, band));
        }
    }
    placer.finish(size)
}

/// Collects the boxes of a grid.
struct Placer<'a> {
    grid: &'a Grid<'a>,
    tracks: &'a Tracks,
    seats: Vec<Seat>,
    cells: Vec<Cell>,
    slider: Rect,
}

impl Placer<'_> {
    fn all_bands(&self) -> Span {
        let bands = &self.tracks.bands;
        Span { start: bands[0].start, length: bands[bands.len() - 1].end() - bands[0].start }
    }

    /// Returns the bounds of a card that is `depth` cards from the start of `along`.
    fn card(&self, column: usize, along: f64, depth: usize, (y, h): (f64, f64)) -> Rect {
        let w = self.tracks.cards[column];
        Rect { x: along + depth as f64 * (w + self.grid.depth_gap(column)), y, w, h }
    }

    /// Returns the size across the flow of `count` cards that share `room`. On a wide stage, they grow for their mechanism.
    fn card_across(&self, column: usize, count: usize, room: f64) -> f64 {
        let m = self.grid.measures;
        let each = (room + m.row_gap.0) / count.max(1) as f64 - m.row_gap.0;
        let wanted = self.grid.plan.columns[column].card_height();
        if !m.is_upright && wanted <= each + 0.01 {
            wanted
        } else if !m.is_upright && self.grid.plan.columns[column].has_pods()
            || m.is_upright && self.grid.plan.columns[column].part == Part::KubernetesService
        {
            each.min(300.0)
        } else {
            self.tracks.card_across.min(each).max(m.card.0)
        }
    }

    fn seat(&mut self, machine: MachineId, column: usize, card: Rect, port: Rect) {
        let (m, span) = (self.grid.measures, self.tracks.columns[column]);
        let label = if m.is_upright && column == self.grid.outside { self.grid.label() } else { 0.0 };
        let band = self.grid.plan.band_of(machine);
        self.seats.push(Seat {
            machine,
            column,
            band,
            card,
            port,
            entry: span.start - m.heading - label,
            exit: span.end(),
            is_pod: false,
        });
    }

    /// Adds a cell. Its "+" button is at `add_y`, or else in the gap after the column.
    fn add_cell(&mut self, column: usize, zone: Option<u8>, across: Span, add_y: Option<f64>) {
        let rect = self.tracks.columns[column].by(across);
        let add = match add_y {
            Some(y) => Rect::centred(rect.centre().x, y, BUTTON, BUTTON),
            None => Rect { x: rect.right() + 4.0, y: rect.bottom() - BUTTON - 3.0, w: BUTTON, h: BUTTON },
        };
        let ColumnPlan { tier, is_failover, .. } = self.grid.plan.columns[column];
        self.cells.push(Cell { tier, is_failover, zone, rect, add });
    }

    fn place_cell(&mut self, column: usize, band: usize) {
        let (grid, m, Span { start, length }) = (self.grid, self.grid.measures, self.tracks.bands[band]);
        let across = Span { start: start + grid.label_row(band), length: length - grid.label_row(band) };
        let (plan, machines) = (&grid.plan.columns[column], grid.machines(column, band));
        let is_collapsed = grid.is_collapsed(column, band);
        let count = if is_collapsed { 1 } else { machines.len() };
        let depth = count.div_ceil(grid.rows[band]);
        let rows = count.div_ceil(depth.max(1));
        let room = across.length - 2.0 * m.padding - if plan.is_aside { BUTTON } else { 0.0 };
        let card =
            self.card_across(column, rows, if is_collapsed && !m.is_upright { room.min(m.card.1) } else { room });
        let mut spare = across.length - 2.0 * m.padding - run(rows, card, m.row_gap.0);
        let has_room_to_add = rows == 0 || !m.is_upright && spare >= BUTTON + 2.0;
        let for_add = if has_room_to_add && grid.plan.is_editable { BUTTON + 2.0 } else { 0.0 };
        let gap = m.row_gap.0 + take(&mut (spare - for_add), rows, m.row_gap.1 - m.row_gap.0);
        spare -= (gap - m.row_gap.0) * rows.saturating_sub(1) as f64;
        // The links to later columns pass below a column that is aside.
        let top = across.start + m.padding + if plan.is_aside { 0.0 } else { (spare / 2.0).min(spare - for_add) };
        let length = run(depth, self.tracks.cards[column], grid.depth_gap(column));
        let start = self.tracks.columns[column].start + (self.tracks.columns[column].length - length) / 2.0;
        let is_bundled =
            plan.tier != Tier::Database && (depth > 1 || grid.plan.is_large() && rows > 1 && !plan.has_pods());
        let bundle = Rect { x: start - 3.0, y: top - 3.0, w: length + 6.0, h: run(rows, card, gap) + 6.0 };
        for (index, machine) in machines.iter().enumerate() {
            let index = if is_collapsed { 0 } else { index };
            let mut card = self.card(column, start, index / rows, (top + (index % rows) as f64 * (card + gap), card));
            if is_collapsed && m.is_upright {
                card.w = card.w.min(CARD_HEIGHT.0 + 4.0);
            }
            self.seat(*machine, column, card, if is_bundled { bundle } else { card });
        }
        let below = top + run(rows, card, gap) + 5.0;
        let add_y = if rows == 0 { across.start + (across.length - BUTTON) / 2.0 } else { below };
        self.add_cell(
            column,
            grid.plan.zones.get(band).map(|zone| zone.zone),
            across,
            has_room_to_add.then_some(add_y),
        );
    }

    /// Places a column that is outside the zones. Each client group is as level with its zone as the others allow.
    fn place_outside(&mut self, column: usize) {
        let (grid, all) = (self.grid, self.all_bands());
        let (plan, (count, rows)) = (&grid.plan.columns[column], grid.outside_boxes(column));
        let for_add = if grid.measures.is_upright { 0.0 } else { BUTTON + 8.0 };
        let card = self.card_across(column, rows, all.length - for_add);
        let (pitch, is_upright) = (card + grid.measures.row_gap.0, grid.measures.is_upright);
        let wanted = |machine: &MachineId| {
            let band = grid.plan.band_of(*machine);
            let across = band.map_or(all, |band| self.tracks.bands[band]);
            let label_row = band.map_or(0.0, |band| grid.label_row(band));
            let with_it = plan.machines.iter().filter(|other| grid.plan.band_of(**other) == band).count();
            let middle = across.start + (across.length + label_row - run(with_it, card, pitch - card)) / 2.0;
            if plan.is_aside { all.start } else { middle }
        };
        let mut boxes: Vec<(f64, Option<MachineId>)> = plan.machines.iter().map(|id| (wanted(id), Some(*id))).collect();
        ha_lab_systems::sort::by(&mut boxes, |a, b| a.0.total_cmp(&b.0));
        boxes.resize(count, (all.start, None));
        let end = all.end() - for_add;
        let mut free = all.start;
        for (depth, line) in boxes.chunks(rows).enumerate() {
            free = all.start;
            for (index, (wanted, machine)) in line.iter().enumerate() {
                let y = wanted.max(free).min(end - run(line.len() - index, card, pitch - card));
                let card = self.card(column, self.tracks.columns[column].start, depth, (y, card));
                match machine {
                    Some(machine) => self.seat(*machine, column, card, card),
                    None if is_upright => self.slider = card,
                    None => self.slider = Rect { h: grid.measures.card.0, ..card },
                }
                free = y + pitch;
            }
        }
        let add_y = if column == 0 { self.slider.bottom() + 4.0 } else { free - 4.0 };
        self.add_cell(column, None, all, (!is_upright).then_some(add_y));
    }

    fn heading(&self, column: usize) -> Rect {
        let (m, span, all) = (self.grid.measures, self.tracks.columns[column], self.all_bands());
        if m.is_dense() {
            return Rect::default();
        }
        if m.heading > 0.0 {
            return Span { start: span.start - m.heading, length: BUTTON }.by(all);
        }
        if m.is_upright {
            return Rect { x: span.start, y: all.start - m.gutter + 6.0, w: span.length, h: m.gutter - 10.0 };
        }
        let spread =
            (self.tracks.column_gap / 2.0 - 2.0).min(self.tracks.columns[0].start - 2.0 + 40.0 * column as f64);
        Rect { x: span.start - spread, y: all.start - m.gutter + 1.0, w: span.length + 2.0 * spread, h: m.gutter - 4.0 }
    }

    fn zone(&self, band: usize) -> ZoneBox {
        let (m, plan, rect) =
            (self.grid.measures, &self.grid.plan.zones[band], self.tracks.zones.by(self.tracks.bands[band]));
        let label = match m.label {
            w if m.is_dense() => Rect { w: w - 9.0, ..rect },
            _ if m.is_upright => Rect { w: LABEL_HEIGHT, ..rect },
            0.0 => Rect { x: rect.x + 4.0, y: rect.y + 2.0, w: rect.w - 8.0, h: BUTTON },
            w => Rect { x: rect.right() - w, w, ..rect },
        };
        let [rect, label] = [rect, label].map(|rect| rect.transposed_if(m.is_upright));
        ZoneBox { zone: plan.zone, rect, label, machines: plan.machines.clone() }
    }

    /// Returns the links between the zones. A wide stage has their buttons in the gap above the later zone.
    fn zone_links(&self, footer: impl Fn(usize) -> Rect) -> Vec<ZoneLinkBox> {
        let (m, zones, along) = (self.grid.measures, &self.grid.plan.zones, self.tracks.zones);
        let pairs = (1..zones.len()).flat_map(|later| (0..later).rev().map(move |earlier| (earlier, later)));
        let link = |(index, (earlier, later)): (usize, (usize, usize))| {
            let gap = along.by(Span { start: self.tracks.bands[later - 1].end(), length: m.band_gap });
            // The buttons keep away from the database's column, where most links cross the gap.
            let pitch = ((gap.w - LINK_WIDTH) / (later - 1).max(1) as f64).min(190.0);
            let (x, w) = match later - 1 - earlier {
                0 if m.label > 0.0 => (gap.right() - m.label, m.label),
                0 => (gap.x, LINK_WIDTH - 6.0),
                skipped => (gap.x + LINK_WIDTH - m.label + (skipped - 1) as f64 * pitch, pitch - 6.0),
            };
            let button = if m.is_upright { footer(index) } else { Rect { x, y: gap.y + 2.0, w, h: BUTTON } };
            let (one, other) = (zones[earlier].zone, zones[later].zone);
            let gap = (earlier + 1 == later).then(|| gap.transposed_if(m.is_upright));
            ZoneLinkBox { between: (one.min(other), one.max(other)), button, gap }
        };
        pairs.enumerate().map(link).collect()
    }

    fn regions(&self) -> Vec<Rect> {
        let (tracks, mut first) = (self.tracks, 0);
        let mut regions = Vec::new();
        for zones in self.grid.plan.zones.chunk_by(|a, b| a.region == b.region) {
            let (start, end) = (tracks.bands[first].start, tracks.bands[first + zones.len() - 1].end());
            let rect = Rect {
                x: tracks.zones.start - 2.0,
                y: start - 2.0,
                w: tracks.zones.length + 4.0,
                h: end - start + 4.0,
            };
            regions.push(rect.transposed_if(self.grid.measures.is_upright));
            first += zones.len();
        }
        if regions.len() > 1 { regions } else { Vec::new() }
    }

    fn finish(self, size @ (width, _): (f64, f64)) -> ServiceStage {
        let (grid, is_upright) = (self.grid, self.grid.measures.is_upright);
        let turn = |rect: Rect| rect.transposed_if(is_upright);
        let end = self.tracks.zones.end();
        let top = if is_upright { end } else { self.all_bands().end() } + 6.0;
        let footer = |index: usize| {
            let per_row = grid.links_per_row();
            let w = ((width - 4.0) / per_row as f64 - 6.0).min(if is_upright { 220.0 } else { 120.0 });
            let x = (width - run(per_row, w, 6.0)) / 2.0 + (index % per_row) as f64 * (w + 6.0);
            Rect { x, y: top + (index / per_row) as f64 * (BUTTON + 6.0), w, h: BUTTON }
        };
        let corner = |row: usize| {
            let y = self.all_bands().start - grid.measures.gutter + row as f64 * BUTTON;
            Rect { x: end - ADD_WIDTH, y, w: ADD_WIDTH, h: BUTTON }
        };
        let [add_tier, add_zone] = [0, 1].map(|index| match grid.plan.is_editable {
            true if grid.adds_in_corner() => corner(index),
            true => footer(2 * grid.link_rows() + index),
            false => Rect::default(),
        });
        let column = |(index, plan): (usize, &ColumnPlan)| Column {
            tier: plan.tier,
            is_failover: plan.is_failover,
            heading: turn(self.heading(index)),
            mechanisms: plan.mechanisms.clone(),
            machines: plan.machines.clone(),
        };
        let mut bundles: Vec<Rect> =
            self.seats.iter().filter(|seat| seat.port != seat.card).map(|seat| turn(seat.port)).collect();
        bundles.dedup();
        let mut seats = self.seats.clone();
        grid.plan.cluster.iter().for_each(|cluster| cluster.add_seats(&mut seats, size, is_upright));
        ServiceStage {
            is_upright,
            columns: grid.plan.columns.iter().enumerate().map(column).collect(),
            zones: (0..grid.plan.zones.len()).map(|band| self.zone(band)).collect(),
            regions: self.regions(),
            zone_links: self.zone_links(footer),
            cells: self.cells.iter().map(|cell| Cell { rect: turn(cell.rect), add: turn(cell.add), ..*cell }).collect(),
            bundles,
            slider: turn(self.slider),
            add_tier,
            add_zone,
            router: Router::new(seats, &self.cells, self.tracks.column_gap, grid),
        }
    }
}
