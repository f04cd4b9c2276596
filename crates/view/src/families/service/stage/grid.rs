//! The grid of a service's stage: the sizes of its columns (tiers) and bands (zones).
//!
//! Requests flow along x, and the bands are stacked along y. An upright stage is computed in the same way, and then transposed.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::ha::{Layout, Part};

use super::measures::{ADD_WIDTH, BUTTON, CARD_HEIGHT, LABEL_HEIGHT, Measures};
use super::mechanism::Mechanism;
use super::placer;
use super::plan::{ColumnPlan, Plan};
use crate::drawing::geometry::Rect;
use crate::families::cluster::manager::Shape;
use crate::families::kubernetes::layout::ClusterPlan;
use crate::stage::card::parts::HEIGHTS;
use crate::stage::layout::{Density, Placement, StageLayout};

/// The width of a card: the least, with mechanisms, and with a row of workers or a sentence.
const CARD_WIDTHS: [f64; 3] = [106.0, 132.0, 168.0];

/// The width of a name that fits beside a button, in units of the font size.
const MAX_SHORT_NAME: f64 = 6.5;

/// Which cells have a card for each of their machines.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Cells {
    Open,
    Collapsed,
    OpenIfNotable,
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
pub(crate) fn run(count: usize, item: f64, gap: f64) -> f64 {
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
    max_rows: usize,
    /// The number of cards in each column and band.
    cards: Vec<Vec<usize>>,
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
    pub fn new(plan: &'a Plan, measures: &'static Measures, cells: Cells, max_rows: usize) -> Self {
        let is_outside = |column: &&ColumnPlan| {
            column.tier == Tier::Clients
                || column.part == Part::KubernetesService
                || column.tier == Tier::Ingress && plan.band_of(column.machines[0]).is_none()
        };
        let outside = plan.columns.iter().take_while(is_outside).count();
        let mut grid = Self { plan, measures, outside, rows: Vec::new(), max_rows, cards: Vec::new() };
        let cards = |column: usize, band: usize| {
            let machines = grid.machines(column, band);
            let is_open = cells == Cells::Open || cells == Cells::OpenIfNotable && plan.is_notable(&machines);
            if is_open || !plan.columns[column].is_uniform { machines.len() } else { machines.len().min(1) }
        };
        let of_column = |column| (0..=plan.zones.len()).map(|band| cards(column, band)).collect();
        grid.cards = (0..plan.columns.len()).map(of_column).collect();
        for band in 0..=plan.zones.len() {
            let most = grid.cards[outside..].iter().map(|column| column[band]).max().unwrap_or(0);
            if most > 0 || band < plan.zones.len() {
                grid.rows.push(most.div_ceil(most.div_ceil(max_rows).max(1)).max(1));
            }
        }
        grid
    }

    /// Whether one card stands for several machines of this cell.
    pub(crate) fn is_collapsed(&self, column: usize, band: usize) -> bool {
        self.cards[column][band] == 1 && self.machines(column, band).len() > 1
    }

    /// Whether any cards are behind each other.
    pub(crate) fn is_deep(&self) -> bool {
        (0..self.plan.columns.len()).any(|column| self.depth(column) > 1)
    }

    pub fn machines(&self, column: usize, band: usize) -> Vec<MachineId> {
        let is_in_band = |machine: &MachineId| self.plan.band_of(*machine).unwrap_or(self.plan.zones.len()) == band;
        self.plan.columns[column].machines.iter().copied().filter(is_in_band).collect()
    }

    /// Returns the number of boxes in a column outside the zones, and how many of them are side by side. The slider is one of them.
    pub(crate) fn outside_boxes(&self, column: usize) -> (usize, usize) {
        let count = self.plan.columns[column].machines.len() + usize::from(column == 0);
        (count, if self.measures.is_upright { count.min(self.max_rows).min(3) } else { count })
    }

    /// Returns how many cards a column has behind each other.
    fn depth(&self, column: usize) -> usize {
        if column < self.outside {
            let (count, rows) = self.outside_boxes(column);
            return count.div_ceil(rows);
        }
        let depths = self.rows.iter().enumerate().map(|(band, rows)| self.cards[column][band].div_ceil(*rows));
        depths.max().unwrap_or(1)
    }

    /// Returns the distance between two cards that are behind each other. The database's have links between them.
    pub(crate) fn depth_gap(&self, column: usize) -> f64 {
        if self.measures.is_dense() {
            return self.measures.column_gap.0;
        }
        if self.plan.columns[column].tier == Tier::Database || self.measures.is_upright { 20.0 } else { 10.0 }
    }

    fn is_subject(&self, column: usize) -> bool {
        self.plan.columns[column].machines.iter().any(|machine| self.plan.open.contains(machine))
    }

    pub(crate) fn least_card(&self, column: usize) -> f64 {
        let plan = &self.plan.columns[column];
        match (self.measures.is_upright, plan.is_failover) {
            _ if let Some((least, _)) = self.node_lengths(column) => least,
            (true, _) if plan.part == Part::KubernetesService => CARD_HEIGHT.0,
            (true, true) => CARD_HEIGHT.1,
            (true, false)
                if self.measures.is_dense() && (plan.name_width < MAX_SHORT_NAME || column < self.outside) =>
            {
                HEIGHTS[usize::from(column == 0 || self.is_subject(column))]
            }
            (true, false) => CARD_HEIGHT.0,
            (false, _) => (12.0 * plan.name_width + 38.0).clamp(CARD_WIDTHS[0], 200.0),
        }
    }

    /// Returns the space above a band's cards for the name of its zone.
    pub(crate) fn label_row(&self, band: usize) -> f64 {
        if band < self.plan.zones.len() { self.measures.label_row } else { 0.0 }
    }

    fn least_band(&self, band: usize, card: f64) -> f64 {
        let m = self.measures;
        let cards = run(self.rows[band], card, m.row_gap.0) + 2.0 * m.padding + self.label_row(band);
        if band < self.plan.zones.len() { cards.max(LABEL_HEIGHT) } else { cards }
    }

    /// Whether the buttons that add a tier or a zone are in the top right corner, instead of below the stage.
    pub(crate) fn adds_in_corner(&self) -> bool {
        !self.measures.is_upright && self.measures.label > 0.0
    }

    /// Returns the space along the flow for the zones' labels, or else for the buttons that add a tier or a zone.
    pub fn label(&self) -> f64 {
        match self.plan.zones.len() {
            0 if self.plan.is_editable && self.adds_in_corner() => ADD_WIDTH,
            0 => 0.0,
            _ => self.measures.label,
        }
    }

    /// Returns the number of rows of zone links below the stage. Only an upright stage has them there.
    pub(crate) fn link_rows(&self) -> usize {
        let zones = self.plan.zones.len();
        if self.measures.is_upright { (zones * zones.saturating_sub(1) / 2).div_ceil(self.links_per_row()) } else { 0 }
    }

    pub(crate) fn links_per_row(&self) -> usize {
        if self.measures.is_dense() && self.plan.zones.len() > 2 { 3 } else { 2 }
    }

    /// Returns the height of the buttons below the stage.
    fn footer(&self) -> f64 {
        let rows = self.link_rows() + usize::from(self.plan.is_editable && !self.adds_in_corner());
        rows as f64 * (BUTTON + 6.0) + 4.0
    }

    /// Returns the least gap after a column. It may have to hold a "+" button.
    fn least_gap(&self) -> f64 {
        self.measures.column_gap.0.max(if self.plan.is_editable { BUTTON + 6.0 } else { 0.0 })
    }

    fn least_along(&self) -> f64 {
        let (m, count) = (self.measures, self.plan.columns.len());
        let cards: f64 = (0..count).map(|at| run(self.depth(at), self.least_card(at), self.depth_gap(at))).sum();
        let footer = if m.is_upright { self.footer() } else { 0.0 };
        2.0 * m.margin + cards + count as f64 * (self.least_gap() + m.heading) + self.label() + footer
    }

    /// Returns the space before and after the bands.
    fn around_bands(&self) -> (f64, f64) {
        let m = self.measures;
        if m.is_upright { (m.gutter.max(m.margin), m.margin) } else { (m.gutter, self.footer()) }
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

    pub(crate) fn least_size(&self) -> (f64, f64) {
        let (along, across) = (self.least_along(), self.least_across());
        let (width, height) = if self.measures.is_upright { (across, along) } else { (along, across) };
        let panel =
            self.plan.cluster.as_ref().filter(|cluster| cluster.is_beside).map_or(0.0, ClusterPlan::panel_height);
        (width + self.extra().0, (height + self.extra().1).max(panel))
    }

    /// Returns how much longer along the flow a column's cards need to be for their mechanism, icon and badge.
    fn wanted_growth(&self, column: usize) -> f64 {
        let plan = &self.plan.columns[column];
        let wanted = if let Some((_, wanted)) = self.node_lengths(column) {
            wanted
        } else if self.measures.is_upright {
            let is_open = |band: usize| self.cards[column][band] > 0 && !self.is_collapsed(column, band);
            let has_any = !plan.mechanisms.is_empty() && (0..=self.plan.zones.len()).any(is_open);
            if has_any { plan.card_height() } else { HEIGHTS[1] }
        } else {
            let is_wide = plan.is_failover
                || plan.part == Part::KubernetesService
                || plan.mechanisms.contains(&Mechanism::Workers);
            CARD_WIDTHS[1 + usize::from(is_wide)].max((13.0 * plan.name_width + 56.0).min(200.0))
        };
        (wanted - self.least_card(column)).max(0.0)
    }

    /// Returns how much higher a band of a wide stage needs to be for its cards' mechanisms.
    fn wanted_band_growth(&self, band: usize) -> f64 {
        let m = self.measures;
        let of_column = |column: usize| {
            let plan = &self.plan.columns[column];
            let card = if self.is_collapsed(column, band) { m.card.0 } else { plan.card_height() };
            let lane = if plan.is_aside { BUTTON } else { 0.0 };
            run(self.cards[column][band].min(self.rows[band]), card, m.row_gap.0) + lane
        };
        let most = (self.outside..self.plan.columns.len()).map(of_column).fold(0.0, f64::max);
        if m.is_upright { 0.0 } else { (most - run(self.rows[band], m.card.0, m.row_gap.0)).max(0.0) }
    }

    /// Returns the size at which the cards show all their mechanisms.
    pub(crate) fn size_with_mechanisms(&self) -> (f64, f64) {
        let along: f64 =
            (0..self.plan.columns.len()).map(|column| self.depth(column) as f64 * self.wanted_growth(column)).sum();
        let across: f64 = (0..self.rows.len()).map(|band| self.wanted_band_growth(band)).sum();
        let (width, height) = self.least_size();
        if self.measures.is_upright { (width, height + along) } else { (width + along, height + across) }
    }

    /// Returns the height that the stage takes if it may have any.
    pub(crate) fn roomy_height(&self) -> f64 {
        self.size_with_mechanisms().1 + if self.measures.is_upright { 0.0 } else { 48.0 }
    }

    /// Returns the length of each column's cards, after they have taken what they need for their mechanisms from `spare`.
    fn card_lengths(&self, spare: &mut f64) -> Vec<f64> {
        let count = self.plan.columns.len();
        let mut cards: Vec<f64> = (0..count).map(|column| self.least_card(column)).collect();
        let wanted: f64 = (0..count).map(|column| self.depth(column) as f64 * self.wanted_growth(column)).sum();
        // A card gains from any extra width, but nothing from a part of a row.
        let share = if self.measures.is_upright { 1.0 } else { (*spare / wanted.max(1.0)).clamp(0.0, 1.0) };
        for (most, only_subject) in [(HEIGHTS[1], false), (f64::INFINITY, true), (f64::INFINITY, false)] {
            for column in (0..count).filter(|column| !only_subject || self.is_subject(*column)) {
                let growth = (self.least_card(column) + share * self.wanted_growth(column)).min(most) - cards[column];
                // Pods gain from any extra room.
                let growth = if self.plan.columns[column].has_pods() {
                    growth.min(*spare / self.depth(column) as f64)
                } else {
                    growth
                };
                let total = growth * self.depth(column) as f64;
                if (0.0..=*spare + 0.01).contains(&total) {
                    cards[column] += growth;
                    *spare -= total;
                }
            }
        }
        cards
    }

    /// Shares the space across the flow among the bands, and returns them with the size of a card without mechanisms.
    fn bands(&self, across: f64) -> (Vec<Span>, f64) {
        let (m, count, (before, after)) = (self.measures, self.rows.len(), self.around_bands());
        let mut lengths: Vec<f64> = (0..count).map(|band| self.least_band(band, m.card.0)).collect();
        let mut spare = across - before - after - self.bands_length(m.card.0);
        let mut grow = |spare: &mut f64, wanted: &dyn Fn(usize) -> f64| {
            let missing: Vec<f64> = (0..count)
                .map(|band| (self.least_band(band, m.card.0) + wanted(band) - lengths[band]).max(0.0))
                .collect();
            let share = (*spare / missing.iter().sum::<f64>().max(1.0)).clamp(0.0, 1.0);
            for (length, missing) in lengths.iter_mut().zip(missing) {
                *length += share * missing;
                *spare -= share * missing;
            }
            share
        };
        grow(&mut spare, &|band| self.wanted_band_growth(band));
        let share = grow(&mut spare, &|band| self.rows[band] as f64 * (m.card.1 - m.card.0));
        let card = m.card.0 + share * (m.card.1 - m.card.0);
        let for_clients = (self.clients_length(card) - self.bands_length(m.card.0)).max(0.0);
        let growth = take(&mut spare, count, if m.is_upright { across } else { for_clients + 110.0 / count as f64 });
        let (mut at, mut bands) = (before + spare / 2.0, Vec::new());
        for length in lengths {
            bands.push(Span { start: at, length: length + growth });
            at += length + growth + m.band_gap;
        }
        (bands, card)
    }

    /// Shares the space among cards and gaps.
    fn tracks(&self, along: f64, across: f64) -> Tracks {
        let (m, count) = (self.measures, self.plan.columns.len());
        let mut spare = along - self.least_along();
        let cards = self.card_lengths(&mut spare);
        let depths = (0..count).map(|column| self.depth(column)).sum();
        let mut column_gap = self.least_gap() + take(&mut spare, count, if m.is_upright { 0.0 } else { 30.0 });
        let growth = take(&mut spare, depths, if m.is_upright { 4.0 } else { 24.0 });
        column_gap += take(&mut spare, count, m.column_gap.1 - m.column_gap.0);
        let cards: Vec<f64> = cards.into_iter().map(|card| card + growth).collect();
        let (mut at, mut columns, mut zones_start) = (m.margin + spare / 2.0, Vec::new(), 0.0);
        for (column, card) in cards.iter().enumerate() {
            if column == self.outside {
                zones_start = at - if m.is_upright { 2.0 } else { (column_gap / 2.0).min(24.0) };
                at += if m.is_upright { self.label() } else { 0.0 };
            }
            at += m.heading;
            columns.push(Span { start: at, length: run(self.depth(column), *card, self.depth_gap(column)) });
            at += columns[column].length + column_gap;
        }
        let zones =
            Span { start: zones_start, length: at + if m.is_upright { 0.0 } else { self.label() } - zones_start };
        let (bands, card_across) = self.bands(across);
        Tracks { columns, cards, bands, card_across, column_gap, zones }
    }

    /// Lays out a stage of this size, which is at least [`Self::least_size`].
    pub fn stage(&self, layout: &Layout, width: f64, height: f64) -> StageLayout {
        let (is_upright, least_height) = (self.measures.is_upright, self.least_size().1);
        let size = (width - self.extra().0, height - self.extra().1);
        let tracks = if is_upright { self.tracks(size.1, size.0) } else { self.tracks(size.0, size.1) };
        let service = placer::place(self, &tracks, size);
        let place = |(machine, part)| Placement { machine, part, rect: service.router.card(machine) };
        StageLayout {
            reduced: None,
            subset: self.plan.subset.clone(),
            manager: self.plan.manager_room.map(|room| {
                let shape = Shape::strip(room);
                let x = if is_upright { (width - shape.width) / 2.0 } else { width - shape.width - 4.0 };
                Box::new(shape.at(x, height - shape.heights()[0], shape.heights()[0]))
            }),
            width,
            height,
            least_height,
            density: Density::Chip,
            places: layout
                .parts()
                .into_iter()
                .map(place)
                .filter(|place| self.plan.subset.has_card(layout, place.machine))
                .collect(),
            hub: None,
            network: None,
            links: service.router.links(&self.plan.pairs),
            hubs: Vec::new(),
            areas: Vec::new(),
            service: Some(Box::new(service)),
        }
    }

    fn node_lengths(&self, column: usize) -> Option<(f64, f64)> {
        Some(
            self.plan
                .cluster
                .as_ref()
                .filter(|_| self.plan.columns[column].has_pods())?
                .node_lengths(self.measures.is_upright),
        )
    }

    /// Returns the width and height of what is outside the grid.
    fn extra(&self) -> (f64, f64) {
        let (width, height) = self.plan.cluster.as_ref().map_or((0.0, 0.0), ClusterPlan::extra);
        (width, height + self.plan.manager_room.map_or(0.0, |room| Shape::strip(room).heights()[0]))
    }
}
