//! Divides the width of the stage among the sides of a partition and the zones.
//!
//! Groups are nested columns: the stage contains sides, and a side contains zones. A box that belongs to no group spans
//! the groups if it lies above or below all of them, and otherwise gets a column of its own.

use std::ops::RangeInclusive;

use ha_lab_sim::MachineId;

use super::AreaKind;
use super::bands::{Band, Sizes};

/// A box on the stage.
#[derive(Clone, Copy)]
pub(super) struct Item {
    /// The machine, or `None` for a hub.
    pub machine: Option<MachineId>,
    pub band: Band,
    pub side: Option<usize>,
    pub zone: Option<usize>,
    /// Whether it is inside the manager's box, and so takes no room in its band.
    pub is_boxed: bool,
}

/// The room that the manager's box takes in a column.
#[derive(Clone, Copy, Default)]
pub(super) struct Home {
    /// The column's side of a partition, or `None` for the whole stage.
    pub side: Option<usize>,
    /// The width at the column's right end.
    pub aside: f64,
    /// The least width of the rest.
    pub least_width: f64,
}

/// A vertical strip of the stage.
#[derive(Default)]
pub(super) struct Column {
    /// The group that it is drawn as, if any.
    pub kind: Option<AreaKind>,
    /// All items in it, including those of its children.
    pub items: Vec<Item>,
    /// The items that are spread over its own width.
    pub own: Vec<Item>,
    children: Vec<Self>,
    /// The distance between its edges and its content.
    pub padding: f64,
    /// The distance between its children.
    spacing: f64,
    home: Home,
    pub x: f64,
    pub width: f64,
}

/// The width that a group's label needs at least, and the width that is comfortable.
const LABEL_WIDTH: (f64, f64) = (104.0, 250.0);

impl Column {
    /// Returns the columns for a stage of this width. The result is wider if they don't fit.
    pub(crate) fn arrange(items: Vec<Item>, width: f64, sizes: &Sizes, home: Home) -> Self {
        let mut stage = Self { padding: sizes.margin, own: items.clone(), items, ..Self::default() };
        if stage.items.iter().any(|item| item.side.is_some() || item.zone.is_some()) {
            stage.padding = if sizes.narrow { 4.0 } else { 12.0 };
            stage.divide(true, sizes);
        }
        match stage.children.iter_mut().find(|child| home.side.is_some() && child.kind == home.side.map(AreaKind::Side))
        {
            Some(side) => side.home = home,
            None => stage.home = home,
        }
        let most = stage.items.len();
        // A narrower gap between the groups is better than smaller text.
        let excess = stage.span(most.max(1), false, sizes) - width;
        if sizes.narrow && (0.0..=stage.spacing / 2.0).contains(&excess) {
            stage.spacing -= excess;
        }
        let rows = (1..most).find(|rows| stage.span(*rows, false, sizes) <= width).unwrap_or(most);
        stage.spread(0.0, width.max(stage.span(rows, false, sizes)), rows, sizes);
        stage
    }

    /// Moves the items into a column for each side, or for each zone.
    fn divide(&mut self, into_sides: bool, sizes: &Sizes) {
        let group = |item: &Item| if into_sides { item.side } else { item.zone };
        let Some(last) = self.items.iter().filter_map(group).max() else {
            if into_sides {
                self.divide(false, sizes);
            }
            return;
        };
        let grouped = band_range(self.items.iter().filter(|item| group(item).is_some() || item.zone.is_some()));
        self.own.retain(|item| !grouped.contains(&item.band));
        self.spacing = match (into_sides, sizes.narrow) {
            (true, true) => 32.0,
            (true, false) => 72.0,
            (false, true) => 8.0,
            (false, false) => 16.0,
        };
        // What belongs to no side lies between the first two, and what belongs to no zone follows the zones.
        let mut groups: Vec<_> = (0..=last).map(Some).collect();
        groups.insert(if into_sides { 1 } else { groups.len() }, None);
        for index in groups {
            let is_inside = |item: &&Item| group(item) == index && grouped.contains(&item.band);
            let items: Vec<Item> = self.items.iter().filter(is_inside).copied().collect();
            if items.is_empty() {
                continue;
            }
            let kind = index.map(if into_sides { AreaKind::Side } else { AreaKind::Zone });
            if kind.is_none() && into_sides {
                self.spacing /= 3.0;
            }
            let padding = kind.map_or(0.0, |_| sizes.padding);
            let mut child = Self { kind, padding, own: items.clone(), items, ..Self::default() };
            if into_sides {
                child.divide(false, sizes);
            }
            self.children.push(child);
        }
    }

    /// Returns the width for at most `rows` rows in each band: the least one, or one that `is_comfortable`.
    fn span(&self, rows: usize, is_comfortable: bool, sizes: &Sizes) -> f64 {
        let mut widest = self.children_span(rows, is_comfortable, sizes).max(self.home.least_width);
        for band in Band::ALL {
            let (size, per_row) = (sizes.of(band), self.count(band).div_ceil(rows) as f64);
            let width =
                if is_comfortable { per_row * size.pitch } else { per_row * (size.least + size.gap) - size.gap };
            widest = widest.max(width);
        }
        let label = if is_comfortable { LABEL_WIDTH.1 } else { LABEL_WIDTH.0 };
        (widest + 2.0 * self.padding + self.home.aside).max(self.kind.map_or(0.0, |_| label))
    }

    fn children_span(&self, rows: usize, is_comfortable: bool, sizes: &Sizes) -> f64 {
        let spans = self.children.iter().map(|child| child.span(rows, is_comfortable, sizes) + self.spacing);
        spans.sum::<f64>() - self.spacing
    }

    /// Sets the column's position, and centers its children in it.
    fn spread(&mut self, x: f64, width: f64, rows: usize, sizes: &Sizes) {
        (self.x, self.width) = (x, width);
        let [least, most] = [false, true].map(|is_comfortable| self.children_span(rows, is_comfortable, sizes));
        let share = ((self.inner_width() - least) / (most - least).max(1.0)).clamp(0.0, 1.0);
        let mut x = self.middle() - f64::midpoint(least, (most - least) * share);
        for child in &mut self.children {
            let [least, most] = [false, true].map(|is_comfortable| child.span(rows, is_comfortable, sizes));
            child.spread(x, least + (most - least) * share, rows, sizes);
            x += child.width + self.spacing;
        }
    }

    pub fn inner_width(&self) -> f64 {
        self.width - self.home.aside - 2.0 * self.padding
    }

    /// Returns the x on which its bands are centered.
    pub fn middle(&self) -> f64 {
        self.x + (self.width - self.home.aside) / 2.0
    }

    /// Returns how many of its own items are in a band.
    pub fn count(&self, band: Band) -> usize {
        self.own.iter().filter(|item| item.band == band && !item.is_boxed).count()
    }

    /// Returns this column and all columns in it, each before its children.
    pub fn all(&self) -> Vec<&Self> {
        let mut all = vec![self];
        for child in &self.children {
            all.append(&mut child.all());
        }
        all
    }
}

/// Returns the bands from the highest to the lowest that has one of the items.
pub(super) fn band_range<'a>(items: impl Iterator<Item = &'a Item>) -> RangeInclusive<Band> {
    let (first, last) =
        items.fold((Band::Helpers, Band::Clients), |(first, last), item| (first.min(item.band), last.max(item.band)));
    first..=last
}
