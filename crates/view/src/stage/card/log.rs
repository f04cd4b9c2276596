//! The graphics on a node's card: the log bar and the timer ring.

use ha_lab_systems::ha::cluster::LogRef;
use ha_lab_systems::ha::message::Entry;

/// The number of cells in a log bar.
pub const CELLS: usize = 12;

/// The state of one log entry on one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cell {
    /// The node has the entry, and it is committed.
    Committed,
    /// The node has the entry, but it isn't committed yet.
    Pending,
    /// The node's entry differs from the master's.
    Diverged,
    /// The node is lagging and doesn't have the entry.
    Missing,
    /// Nothing has been written there yet.
    Empty,
}

/// The positions in a node's log that its bar shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LogView {
    /// The index of the last entry.
    pub last: u32,
    /// The index of the last entry that the node knows to be committed.
    pub committed: u32,
    /// The index of the first entry that differs from the master's log.
    pub diverged: Option<u32>,
    /// The number of client writes from `diverged` on.
    pub strays: u32,
}

/// Returns the indexes of the newest client writes in the leading log. All bars show these entries, so that they can be
/// compared. Probe writes are left out, because there are forty per second.
pub fn window(log: LogRef<'_>) -> Vec<u32> {
    let is_client_write = |entry: &Entry| entry.request.is_some_and(|id| !id.canary);
    let newest = log.newest_first().filter(|(_, entry)| is_client_write(entry)).map(|(pos, _)| pos.index);
    let mut window: Vec<u32> = newest.take(CELLS).collect();
    window.reverse();
    window
}

/// Returns the cells of a node's bar for the entries in the [`window`].
pub fn cells(window: &[u32], log: LogView) -> [Cell; CELLS] {
    let mut cells = [Cell::Empty; CELLS];
    for (cell, index) in cells.iter_mut().zip(window) {
        *cell = if *index > log.last || log.diverged.is_some_and(|first| *index >= first) {
            Cell::Missing
        } else if *index <= log.committed {
            Cell::Committed
        } else {
            Cell::Pending
        };
    }
    // Diverged entries are drawn at the end of the bar.
    let diverged_count = (log.strays as usize).min(CELLS);
    cells[CELLS - diverged_count..].fill(Cell::Diverged);
    cells
}

/// Returns a timer's elapsed fraction and remaining time. All arguments are on the machine's local clock.
pub fn ring(now_us: u64, set_at_us: u64, deadline_us: u64) -> (f64, u64) {
    let total_us = deadline_us.saturating_sub(set_at_us);
    let left = deadline_us.saturating_sub(now_us);
    let share = if total_us == 0 { 1.0 } else { 1.0 - left as f64 / total_us as f64 };
    (share.clamp(0.0, 1.0), left)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_bar_shows_missing_and_diverged_entries() {
        use Cell::{Committed as C, Diverged as D, Empty as E, Missing as M, Pending as P};
        let window = [3, 9, 12, 20, 31];
        let standby = cells(&window, LogView { last: 15, committed: 10, ..LogView::default() });
        assert_eq!(standby[..6], [C, C, P, M, M, E]);
        let old = cells(&window, LogView { last: 14, committed: 10, diverged: Some(11), strays: 2 });
        assert_eq!(old, [C, C, M, M, M, E, E, E, E, E, D, D]);
    }

    #[test]
    fn a_ring_fills_until_its_timer_fires() {
        assert_eq!(ring(100, 100, 300), (0.0, 200));
        assert_eq!(ring(200, 100, 300), (0.5, 100));
        assert_eq!(ring(900, 100, 300), (1.0, 0));
    }
}
