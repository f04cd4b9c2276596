//! The grid of a service's stage: the sizes of its columns (tiers) and bands (zones), and the scale at which it fits.
//!
//! Requests flow along x, and the bands are stacked along y. An upright stage is computed in the same way, and then transposed.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Layout;
use ha_lab_systems::ha::service::Tier;

use super::mechanism::{ROW, WIDE_CARD, per_row};
use super::placer;
use super::plan::{ColumnPlan, Plan};
use crate::{Density, Placement, Rect, StageLayout};

/// The side of a "+" button, and the height of other buttons (WCAG 2.5.8).
pub(super) const BUTTON: f64 = 24.0;
pub(super) const ADD_WIDTH: f64 = 80.0;
/// The most cards that a band has side by side.
const MAX_ROWS: usize = 6;

/// The measures of one orientation. A pair is the least and the most.
pub(super) struct Measures {
    pub is_upright: bool,
    /// The size of a card across the flow.
    pub card: (f64, f64),
    pub row_gap: (f64, f64),
    pub column_gap: (f64, f64),
    pub margin: f64,
    /// The distance between the edges of a band and its cards.
    pub padding: f64,
    pub band_gap: f64,
    /// The space for headings: above all columns, or in front of each.
    pub heading: f64,
    /// The space for a zone's name and buttons, along the flow.
    pub label: f64,
}

pub(super) const WIDE: Measures = Measures {
    is_upright: false,
    card: (40.0, 48.0),
    row_gap: (8.0, 18.0),
    column_gap: (34.0, 130.0),
    margin: 12.0,
    padding: 8.0,
    band_gap: 28.0,
    heading: 52.0,
    label: 116.0,
};
const UPRIGHT: Measures = Measures {
    is_upright: true,
    card: (104.0, 150.0),
    row_gap: (6.0, 14.0),
    column_gap: (30.0, 30.0),
    margin: 4.0,
    padding: 5.0,
    band_gap: 10.0,
    heading: 38.0,
    label: 72.0,
};

/// Returns the layout of a service and its scale, which is within `zoom` unless the stage would be too wide. A height of zero means
/// any height.
#[inline(never)]
pub(crate) fn fit(layout: &Layout, plan: &Plan, (width, height): (f64, f64), zoom: (f64, f64)) -> (StageLayout, f64) {
    let scale_for = |(least_width, least_height): (f64, f64)| {
        let by_height = if height > 0.0 { height / least_height } else { f64::INFINITY };
        (width / least_width).min(by_height).min(zoom.1)
    };
    let fitting = |grid: &Grid| scale_for(grid.least_size());
    // Turning the stage has to gain more than a little. Among equals, the grid with the most rows has the clearest links.
    let score = |grid: &Grid| fitting(grid) * if grid.measures.is_upright { 0.8 } else { 1.0 };
    let grids = [&UPRIGHT, &WIDE].map(|measures| (1..=MAX_ROWS).map(move |rows| Grid::new(plan, measures, rows)));
    let grid = grids.into_iter().flatten().max_by(|a, b| score(a).total_cmp(&score(b))).expect("there are grids");
    // Room goes to the mechanisms before it goes to larger text.
    let for_mechanisms = scale_for(grid.size_with_mechanisms()).max(1.0);
    let scale = fitting(&grid).min(for_mechanisms).max(zoom.0).min(width.max(1.0) / grid.least_size().0);
    (grid.stage(layout, width.max(1.0) / scale, height / scale), scale)
}

/// A stretch along one axis.
#[derive(Clone, Copy)]
pub(super) struct Span {
    pub start: f64,
    pub length: f64,
}

impl Span {
    pub fn end(self) -> f64 {
        self.start + self.length
    }

    pub fn by(self, across: Self) -> Rect {
        Rect { x: self.start, y: across.start, w: self.length, h: across.length }
    }
}

/// Returns the length of `count` items with gaps between them.
pub(super) fn run(count: usize, item: f64, gap: f64) -> f64 {
    (count as f64 * (item + gap) - gap).max(0.0)
}

/// Moves as much of `spare` as allowed into `count` equal parts, and returns what each gets.
pub(super) fn take(spare: &mut f64, count: usize, most: f64) -> f64 {
    let each = (*spare / count.max(1) as f64).clamp(0.0, most);
    *spare -= each * count as f64;
    each
}

/// How the machines are divided among rows.
pub(super) struct Grid<'a> {
    pub plan: &'a Plan,
    pub measures: &'static Measures,
    /// The number of leading columns that are outside the zones: the clients, and an ingress that is in no zone.
    pub outside: usize,
    /// The number of rows in each band: one for each zone, and one for the machines in no zone, if there are any.
    pub rows: Vec<usize>,
}

/// The positions of the columns and bands.
pub(super) struct Tracks {
    pub columns: Vec<Span>,
    /// The size along the flow of each column's cards.
    pub cards: Vec<f64>,
    pub bands: Vec<Span>,
    pub card_across: f64,
    pub column_gap: f64,
    /// The extent of the zones along the flow.
    pub zones: Span,
}

impl<'a> Grid<'a> {
    fn new(plan: &'a Plan, measures: &'static Measures, max_rows: usize) -> Self {
        let is_outside = |column: &&ColumnPlan| {
            column.tier == Tier::Clients || column.tier == Tier::Ingress && plan.band_of(column.machines[0]).is_none()
        };
        let outside = plan.columns.iter().take_while(is_outside).count();
        let mut grid = Self { plan, measures, outside, rows: Vec::new() };
        for band in 0..=plan.zones.len() {
            let most = (outside..plan.columns.len()).map(|column| grid.machines(column, band).len()).max().unwrap_or(0);
            if most > 0 || band < plan.zones.len() {
                grid.rows.push(most.div_ceil(most.div_ceil(max_rows).max(1)).max(1));
            }
        }
        grid
    }

    pub fn machines(&self, column: usize, band: usize) -> Vec<MachineId> {
        let is_in_band = |machine: &MachineId| self.plan.band_of(*machine).unwrap_or(self.plan.zones.len()) == band;
        self.plan.columns[column].machines.iter().copied().filter(is_in_band).collect()
    }

    /// Returns the number of boxes in a column outside the zones, and how many of them are side by side. The slider is one of them.
    pub fn outside_boxes(&self, column: usize) -> (usize, usize) {
        let count = self.plan.columns[column].machines.len() + usize::from(column == 0);
        (count, if self.measures.is_upright { count.min(3) } else { count })
    }

    /// Returns how many cards a column has behind each other.
    fn depth(&self, column: usize) -> usize {
        if column < self.outside {
            let (count, rows) = self.outside_boxes(column);
            return count.div_ceil(rows);
        }
        let depths = self.rows.iter().enumerate().map(|(band, rows)| self.machines(column, band).len().div_ceil(*rows));
        depths.max().unwrap_or(1)
    }

    /// Returns the distance between two cards that are behind each other. The database's have links between them.
    pub fn depth_gap(&self, column: usize) -> f64 {
        if self.plan.columns[column].tier == Tier::Database { 24.0 } else { 10.0 }
    }

    fn least_card(&self, column: usize) -> f64 {
        if self.measures.is_upright {
            44.0
        } else {
            (13.0 * self.plan.columns[column].name_width + 38.0).clamp(112.0, 180.0)
        }
    }

    fn least_band(&self, band: usize, card: f64) -> f64 {
        let m = self.measures;
        let cards = run(self.rows[band], card, m.row_gap.0) + 2.0 * m.padding;
        if band < self.plan.zones.len() { cards.max(UPRIGHT.label) } else { cards }
    }

    /// Returns the space along the flow for the zones' labels, or else for the buttons that add a tier or a zone.
    fn label(&self) -> f64 {
        match (self.plan.zones.is_empty(), self.measures.is_upright) {
            (false, _) => self.measures.label,
            (true, false) => ADD_WIDTH,
            (true, true) => 0.0,
        }
    }

    /// Returns the number of rows of buttons below an upright stage: two zone links in each, and then the "+" buttons.
    pub fn footer_rows(&self) -> usize {
        let zones = self.plan.zones.len();
        (zones * zones.saturating_sub(1) / 2).div_ceil(2) + 1
    }

    fn least_along(&self) -> f64 {
        let (m, count) = (self.measures, self.plan.columns.len());
        let cards: f64 = (0..count).map(|at| run(self.depth(at), self.least_card(at), self.depth_gap(at))).sum();
        let upright = count as f64 * m.heading + self.footer_rows() as f64 * (BUTTON + 6.0) + 8.0;
        2.0 * m.margin + cards + count as f64 * m.column_gap.0 + self.label() + if m.is_upright { upright } else { 0.0 }
    }

    /// Returns the space before and after the bands.
    fn around_bands(&self) -> (f64, f64) {
        (if self.measures.is_upright { self.measures.margin } else { self.measures.heading }, 4.0)
    }

    fn bands_length(&self, card: f64) -> f64 {
        let gap = self.measures.band_gap;
        (0..self.rows.len()).map(|band| self.least_band(band, card) + gap).sum::<f64>() - gap
    }

    /// Returns what the clients need across the flow. A wide stage has their "+" button in line with them.
    fn clients_length(&self, card: f64) -> f64 {
        let m = self.measures;
        run(self.outside_boxes(0).1, card, m.row_gap.0) + if m.is_upright { 0.0 } else { BUTTON + 8.0 }
    }

    fn least_across(&self) -> f64 {
        let (card, (before, after)) = (self.measures.card.0, self.around_bands());
        before + self.bands_length(card).max(self.clients_length(card)) + after
    }

    fn least_size(&self) -> (f64, f64) {
        let (along, across) = (self.least_along(), self.least_across());
        if self.measures.is_upright { (across, along) } else { (along, across) }
    }

    /// Returns how much longer along the flow a column's cards need to be for their mechanisms.
    fn wanted_growth(&self, column: usize) -> f64 {
        match self.plan.columns[column].mechanisms.len() {
            count if self.measures.is_upright => count as f64 * ROW,
            0 | 1 => 0.0,
            _ => WIDE_CARD - self.least_card(column),
        }
    }

    /// Returns how much wider across the flow a band needs to be for its cards' mechanisms. `card` gives a column's card length.
    fn wanted_band_growth(&self, band: usize, card: &dyn Fn(usize) -> f64) -> f64 {
        let of_column = |column: usize| {
            let cards = self.machines(column, band).len().min(self.rows[band]);
            let rows = self.plan.columns[column].mechanisms.len().div_ceil(per_row(card(column)));
            (cards * rows) as f64 * ROW
        };
        (self.outside..self.plan.columns.len()).filter(|_| !self.measures.is_upright).map(of_column).fold(0.0, f64::max)
    }

    /// Returns the size at which the cards show all their mechanisms.
    fn size_with_mechanisms(&self) -> (f64, f64) {
        let along: f64 =
            (0..self.plan.columns.len()).map(|column| self.depth(column) as f64 * self.wanted_growth(column)).sum();
        let across: f64 = (0..self.rows.len()).map(|band| self.wanted_band_growth(band, &|_| WIDE_CARD)).sum();
        let (width, height) = self.least_size();
        if self.measures.is_upright { (width, height + along) } else { (width + along, height + across) }
    }

    /// Returns the length of each column's cards, after they have taken what they need for their mechanisms from `spare`.
    fn card_lengths(&self, spare: &mut f64) -> Vec<f64> {
        let length = |column: usize| {
            let (wanted, depth) = (self.wanted_growth(column), self.depth(column) as f64);
            let step = if self.measures.is_upright { ROW } else { wanted.max(1.0) };
            let growth = wanted.min(((*spare + 0.01) / depth / step).floor().max(0.0) * step);
            *spare -= growth * depth;
            self.least_card(column) + growth
        };
        (0..self.plan.columns.len()).map(length).collect()
    }

    /// Shares the space among cards and gaps.
    fn tracks(&self, along: f64, across: f64) -> Tracks {
        let (m, count) = (self.measures, self.plan.columns.len());
        let mut spare = along - self.least_along();
        let cards = self.card_lengths(&mut spare);
        let depths = (0..count).map(|column| self.depth(column)).sum();
        let mut column_gap = m.column_gap.0 + take(&mut spare, count, 12.0);
        let growth = take(&mut spare, depths, if m.is_upright { 4.0 } else { 30.0 });
        column_gap += take(&mut spare, count, m.column_gap.1 - m.column_gap.0);
        let cards: Vec<f64> = cards.into_iter().map(|card| card + growth).collect();
        let (mut at, mut columns, mut zones_start) = (m.margin + spare / 2.0, Vec::new(), 0.0);
        for (column, card) in cards.iter().enumerate() {
            if column == self.outside {
                zones_start = at - if m.is_upright { 2.0 } else { (column_gap / 2.0).min(24.0) };
                at += if m.is_upright { self.label() } else { 0.0 };
            }
            at += if m.is_upright { m.heading } else { 0.0 };
            columns.push(Span { start: at, length: run(self.depth(column), *card, self.depth_gap(column)) });
            at += columns[column].length + column_gap;
        }
        let zones =
            Span { start: zones_start, length: at + if m.is_upright { 0.0 } else { self.label() } - zones_start };

        let (before, after) = self.around_bands();
        let rows = self.rows.iter().sum::<usize>().max(self.outside_boxes(0).1);
        let card_across = m.card.0 + take(&mut (across - self.least_across()), rows, m.card.1 - m.card.0);
        let mut spare = across - before - after - self.bands_length(card_across);
        let for_clients = (self.clients_length(card_across) - self.bands_length(card_across)).max(0.0);
        let for_mechanisms =
            (0..self.rows.len()).map(|band| self.wanted_band_growth(band, &|column| cards[column])).fold(0.0, f64::max);
        let growth =
            take(&mut spare, self.rows.len(), for_clients + for_mechanisms + if m.is_upright { across } else { 110.0 });
        let (mut at, mut bands) = (before + spare / 2.0, Vec::new());
        for band in 0..self.rows.len() {
            bands.push(Span { start: at, length: self.least_band(band, card_across) + growth });
            at = bands[band].end() + m.band_gap;
        }
        Tracks { columns, cards, bands, card_across, column_gap, zones }
    }

    /// Lays out a stage of this width and at least this height.
    fn stage(&self, layout: &Layout, width: f64, height: f64) -> StageLayout {
        let (is_upright, least_height) = (self.measures.is_upright, self.least_size().1);
        let roomy = self.size_with_mechanisms().1 + if is_upright { 0.0 } else { 48.0 * self.rows.len() as f64 };
        let height = if height > 0.0 { height.max(least_height) } else { roomy };
        let tracks = if is_upright { self.tracks(height, width) } else { self.tracks(width, height) };
        let service = placer::place(self, &tracks, width);
        let place = |(machine, part)| Placement { machine, part, rect: service.router.card(machine) };
        StageLayout {
            width,
            height,
            least_height,
            density: Density::Chip,
            places: layout.parts().into_iter().map(place).collect(),
            hub: None,
            network: None,
            links: service.router.links(&self.plan.pairs),
            hubs: Vec::new(),
            areas: Vec::new(),
            service: Some(Box::new(service)),
        }
    }
}
