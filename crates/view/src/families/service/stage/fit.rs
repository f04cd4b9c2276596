//! Chooses the grid and the scale at which a service makes the best use of its room.
//!
//! The orientation, and whether cells collapse, depend only on the system and the room. So a cell that opens moves its neighbors,
//! but doesn't rearrange the stage.

use ha_lab_systems::ha::Layout;

use super::grid::{Cells, Grid};
use super::measures::{DENSE, Measures, TIGHT, UPRIGHT, UPRIGHT_WITH_GUTTER, WIDE};
use super::plan::Plan;
use crate::families::cluster::manager::Frame;
use crate::stage::layout::StageLayout;

/// The most cards that a band has side by side.
const MAX_ROWS: usize = 6;
/// The number of machines up to which a system never collapses.
const MAX_SMALL: usize = 10;
/// The height that a phone shows between the caption and the status.
const DENSE_HEIGHT: f64 = 390.0;
/// The scale down to which a stage that may shrink stays wide.
const LEAST_WIDE_SCALE: f64 = 0.75;

/// The most width for the manager's strip. An enlarged stage is still that wide.
const MANAGER_ROOM: f64 = 620.0;

/// The room for a stage, and the least and the largest scale. A height of zero means any height.
#[derive(Clone, Copy)]
struct Room {
    width: f64,
    height: f64,
    zoom: (f64, f64),
}

/// Returns the layout of a service and its scale, which is within `zoom` unless the stage would be too wide. A height of zero means
/// any height.
pub(crate) fn fit(layout: &Layout, plan: &Plan, (width, height): (f64, f64), zoom: (f64, f64)) -> (StageLayout, f64) {
    let room = Room { width: width.max(1.0), height, zoom };
    let manager_room = plan.has_manager.then(|| room.width.min(MANAGER_ROOM));
    let mut with_strip = plan.clone();
    with_strip.manager_room = manager_room;
    let (stage, scale) = fit_grid(layout, &with_strip, room);
    if manager_room.is_some() && height > 0.0 && stage.height * scale > height + 0.5 {
        // The manager's strip would be scrolled out of view, so its row goes into its column's heading.
        let (mut stage, scale) = fit_grid(layout, plan, room);
        let mut columns =
            stage.service.iter().filter(|service| !service.is_upright).flat_map(|service| &service.columns);
        if let Some(heading) = columns.find(|column| column.is_failover).map(|column| column.heading) {
            stage.manager = Some(Box::new(Frame::in_heading(heading)));
            return (stage, scale);
        }
    }
    (stage, scale)
}

fn fit_grid(layout: &Layout, plan: &Plan, room @ Room { height, zoom, .. }: Room) -> (StageLayout, f64) {
    let mut with_panel = plan.clone();
    with_panel.cluster.iter_mut().for_each(|cluster| cluster.is_beside = true);
    let has_room =
        plan.cluster.is_some() && room.scale_for(room.best(&with_panel, &[&TIGHT], Cells::Open).least_size()) >= 1.0;
    let plan = if has_room { &with_panel } else { plan };
    let may_collapse = plan.machines() > MAX_SMALL;
    let wide = room.best(plan, &[&TIGHT], if may_collapse { Cells::Collapsed } else { Cells::Open });
    let dense = || {
        room.best(
            plan,
            &[&DENSE],
            if may_collapse || plan.zones.len() > 1 { Cells::OpenIfNotable } else { Cells::Open },
        )
    };
    // In a low frame on a phone, a few columns may be narrow enough, but too high.
    let is_too_high =
        !plan.is_editable && room.scale(&wide) < LEAST_WIDE_SCALE && room.scale(&wide) < room.scale(&dense());
    let is_wide = room.is_wide_enough(&wide) && !is_too_high;
    let all: &[&Measures] = if is_wide { &[&TIGHT, &WIDE] } else { &[&UPRIGHT, &UPRIGHT_WITH_GUTTER] };
    let (open, collapsed) = (room.best(plan, all, Cells::Open), room.best(plan, all, Cells::Collapsed));
    let fits = |size| room.scale_for(size) >= 1.0;
    let is_tall = may_collapse || !plan.zones.is_empty() || plan.cluster.is_some();
    let needs_dense = if height > 0.0 { !fits(open.size_with_mechanisms()) } else { is_tall };
    if !is_wide && !plan.is_editable && needs_dense {
        let grid = dense();
        let (scale, least) = (room.scale(&grid), grid.least_size().1);
        let height = if height > 0.0 { height / scale } else { grid.roomy_height().min(DENSE_HEIGHT) };
        return (grid.stage(layout, room.width / scale, height.max(least)), scale);
    }
    let collapses = if plan.is_large() {
        !(is_wide && height > 0.0 && fits(open.size_with_mechanisms()))
    } else {
        may_collapse && !fits(open.least_size()) && (is_wide || fits(collapsed.least_size()))
    };
    let (grid, most) = if collapses {
        (room.best(plan, &[collapsed.measures], Cells::OpenIfNotable), room.scale(&collapsed))
    } else {
        (open, zoom.1)
    };
    let scale = room.scale(&grid).min(most);
    let (least, full) = (grid.least_size().1, grid.size_with_mechanisms().1);
    // An upright stage scrolls rather than leave out mechanisms, unless a large one nearly fits without them.
    let scrolls = !is_wide && zoom.0 >= 1.0 && !(collapses && least < 1.3 * height);
    let height =
        if height > 0.0 { (height / scale).max(if scrolls { full } else { least }) } else { grid.roomy_height() };
    (grid.stage(layout, room.width / scale, height), scale)
}

impl Room {
    fn scale_for(self, (width, height): (f64, f64)) -> f64 {
        (self.width / width).min(if self.height > 0.0 { self.height / height } else { f64::INFINITY })
    }

    fn is_wide_enough(self, grid: &Grid) -> bool {
        self.width / grid.least_size().0 >= self.zoom.0.max(LEAST_WIDE_SCALE)
    }

    /// Returns the scale of a grid. Room goes to the mechanisms before it goes to larger text.
    fn scale(self, grid: &Grid) -> f64 {
        let (least, most) = (grid.least_size(), if grid.measures.is_upright { 1.0 } else { self.zoom.1 });
        let for_mechanisms = self.scale_for(grid.size_with_mechanisms()).max(1.0);
        self.scale_for(least).min(for_mechanisms).min(most).max(self.zoom.0).min(self.width / least.0)
    }

    /// Returns how well a grid suits the room: its class, and its merit within that class.
    fn rate(self, grid: &Grid) -> (u8, f64) {
        let (least, full) = (grid.least_size(), grid.size_with_mechanisms());
        // Cards behind each other hide their links.
        let clarity = if grid.is_deep() { 0.75 } else { 1.0 };
        if !self.is_wide_enough(grid) || grid.measures.is_upright && least.0 > self.width {
            (0, -least.0)
        } else if grid.measures.is_upright {
            (1, -full.1)
        } else if self.scale_for(least) < 1.0 {
            (1, self.scale_for(least))
        } else {
            (if self.scale_for(full) < 1.0 { 2 } else { 3 }, self.scale_for(full).min(self.zoom.1) * clarity)
        }
    }

    /// Returns the grid that suits the room best. Among equals, it has the later measures and the most rows.
    fn best<'a>(self, plan: &'a Plan, all: &[&'static Measures], cells: Cells) -> Grid<'a> {
        let mut best = Grid::new(plan, all[0], cells, 1);
        let mut rating = self.rate(&best);
        for measures in all {
            for rows in 1..=MAX_ROWS {
                let grid = Grid::new(plan, measures, cells, rows);
                let own = self.rate(&grid);
                if own >= rating {
                    (best, rating) = (grid, own);
                }
            }
        }
        best
    }
}
