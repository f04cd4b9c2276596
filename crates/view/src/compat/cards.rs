//! The released parts of cards: the log bar, the load bar, and their texts.

use ha_lab_engine::player::Player;
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::manager::LogRef;
use ha_lab_systems::ha::message::Entry;
use ha_lab_systems::ha::pool::inspect::BackendStatus;

use super::CardText;
use crate::lesson::subject::texts_about;
use crate::stage::card::log::LogView;
use crate::stage::card::node::Health;
use crate::stage::card::pool::WorkerView;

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

/// One cell of a worker's load bar.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Slot {
    /// A busy server.
    Busy,
    /// An idle server.
    Idle,
    /// An occupied part of the queue.
    Taken,
    /// A free part of the queue.
    Free,
}

/// Returns the cells of a worker's load bar: first its servers, then its queue.
pub fn slots(worker: &WorkerView) -> [Slot; CELLS] {
    let servers = usize::from(worker.servers).min(CELLS / 3);
    let busy = share(worker.busy.into(), worker.servers.into(), servers);
    let queue = CELLS - servers;
    let taken = share(worker.queued.into(), worker.queue.into(), queue);
    let mut slots = [Slot::Free; CELLS];
    for (index, slot) in slots.iter_mut().enumerate() {
        *slot = match index.checked_sub(servers) {
            None if index < busy => Slot::Busy,
            None => Slot::Idle,
            Some(index) if index < taken => Slot::Taken,
            Some(_) => Slot::Free,
        };
    }
    slots
}

/// Scales `part` of `whole` to a number of cells. It rounds up, so that a nonzero part gets at least one cell.
fn share(part: usize, whole: usize, cells: usize) -> usize {
    if whole == 0 { 0 } else { (part * cells).div_ceil(whole).min(cells) }
}

/// Returns the line of a pool worker's simple card, given the text of its detailed card.
pub fn worker_line(worker: &WorkerView, text: &CardText) -> String {
    let is_serving = worker.health == Health::Up && worker.standing == BackendStatus::In;
    if is_serving { text.ends.join(" · ") } else { text.line.clone() }
}

/// Returns the English texts on the cards of a step's subject, for a stage of this size. A machine without a card has none.
pub fn card_texts(player: &Player, subject: &[MachineId], size: (f64, f64)) -> Vec<Vec<String>> {
    texts_about(player, &subject.iter().map(|machine| (*machine, String::new())).collect::<Vec<_>>(), size)
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{parse, preset};
    use ha_lab_sim::SimTime;

    use super::*;
    use crate::stage::card::pool::workers;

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
    fn a_bar_shows_servers_and_then_the_queue() {
        use Slot::{Busy as B, Free as F, Idle as I, Taken as T};
        let mut player = Player::new(parse(preset("pool-crash").unwrap().json).unwrap());
        player.seek(SimTime::from_us(1_000_000));
        let mut worker = workers(player.world())[0];
        (worker.busy, worker.servers, worker.queued, worker.queue) = (1, 2, 1, 40);
        assert_eq!(slots(&worker), [B, I, T, F, F, F, F, F, F, F, F, F]);
        (worker.busy, worker.servers, worker.queued) = (8, 8, 40);
        assert_eq!(slots(&worker), [B, B, B, B, T, T, T, T, T, T, T, T]);
        worker.queue = 0;
        assert_eq!(slots(&worker)[4..], [F; 8]);
    }
}
