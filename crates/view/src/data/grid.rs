//! The logs side by side: a row for each node, and a column for each position at which some log has a write to show.
//!
//! Probes get a column only in an election. Once the user has written, the other clients' writes get none. With shards, these
//! are the logs of the first, which holds `x`.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Term;
use ha_lab_sim::{Event, MachineId, Micros};
use ha_lab_systems::ha::inspect::current_master;
use ha_lab_systems::ha::message::{Entry, Pos};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::script::shown_epoch;
use ha_lab_systems::measure::{Operation, OperationState};
use ha_lab_systems::sort;
use ha_lab_text::data::Labels;
use ha_lab_text::{Lang, Names};

use super::replicas::{Replica, replicas};
use crate::stage::Tag;
use crate::stage::card::node::{diverged, writes_behind};

/// The most columns: of the user's writes, which have labels, and of all clients' writes.
const MAX_OWN_COLUMNS: usize = 5;
const MAX_COLUMNS: usize = 12;
/// The colors of successive epochs.
const EPOCH_COLOURS: [&str; 4] = ["--p5", "--p1", "--p4", "--p6"];
/// How long a row says that its log was truncated.
const TRUNCATION_NOTE_US: Micros = 10_000_000;

/// What a log has at one position.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum CellState {
    /// An entry that some running node knows to be committed.
    Committed,
    /// An entry on the disk of a node that doesn't run. Whether it was committed isn't stored.
    OnDisk,
    /// An entry that isn't committed yet.
    Uncommitted,
    /// An entry that the master's log doesn't have.
    Diverged,
    /// The user's write was here, and the node has removed it.
    Truncated,
    /// A snapshot has replaced the entry.
    Snapshot,
    /// An entry that is folded away.
    Folded,
    /// The log is shorter.
    Missing,
}

/// One position of one log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cell {
    /// What is there.
    pub state: CellState,
    /// The epoch of the entry that the log has there now.
    pub epoch: Option<u32>,
    /// The value, if the cell stands for the user's write.
    pub value: Option<u8>,
}

impl Cell {
    /// Returns the colors of its fill, its border and its text, as CSS custom properties, and whether the border is dashed.
    pub fn style(self) -> ([&'static str; 3], bool) {
        let colour = EPOCH_COLOURS[(self.epoch.unwrap_or(1) as usize % 4 + 3) % 4];
        match self.state {
            CellState::Committed | CellState::OnDisk => ([colour, colour, "--on-phase"], false),
            CellState::Uncommitted => (["--surface", colour, colour], true),
            CellState::Diverged => (["--down-soft", "--down-line", "--down"], false),
            CellState::Truncated => (["--surface", "--down-line", "--down"], true),
            CellState::Snapshot => (["--sunken", "--edge", "--muted"], false),
            CellState::Folded => (["--surface", "--surface", colour], false),
            CellState::Missing => (["--surface", "--line", "--muted"], false),
        }
    }

    /// Returns its text, which may be empty.
    pub fn label(self) -> String {
        match (self.value, self.state) {
            (Some(value), _) => format!("x={value}"),
            (_, CellState::Diverged) => "×".to_owned(),
            (_, CellState::Snapshot) => "…".to_owned(),
            (_, CellState::Folded) => "•".to_owned(),
            _ => String::new(),
        }
    }

    /// Names its state.
    pub fn meaning(self, labels: Labels) -> String {
        labels.word(match self.state {
            CellState::Committed => Term::Committed,
            CellState::OnDisk => Term::OnDisk,
            CellState::Uncommitted => Term::Uncommitted,
            CellState::Diverged => Term::Diverged,
            CellState::Truncated => Term::Truncated,
            CellState::Snapshot => Term::Snapshot,
            CellState::Folded => Term::OtherEntry,
            CellState::Missing => Term::Missing,
        })
    }
}

/// One node's log.
#[derive(Clone, Debug)]
pub struct Row {
    /// The node.
    pub machine: MachineId,
    /// A cell for each column.
    pub cells: Vec<Cell>,
    /// How it differs from the others.
    pub note: Option<Tag>,
}

/// The logs at the playhead.
#[derive(Clone, Debug)]
pub struct LogGrid {
    /// Its heading.
    pub title: String,
    /// The log index of each column.
    pub columns: Vec<u32>,
    /// The number of columns for which to leave room.
    pub capacity: usize,
    /// The logs.
    pub rows: Vec<Row>,
}

impl LogGrid {
    /// Reads the logs of a system that stores data.
    pub fn of(player: &Player, lang: Lang) -> Self {
        let (replicas, master) = (replicas(player.world()), current_master(player.world()));
        let master = replicas.iter().find(|replica| Some(replica.machine) == master).copied();
        let writes = player.metrics_recorder().operations().iter().filter(|it| !it.request.is_read).collect();
        let logs = Logs { player, replicas, master, writes };
        let capacity = if logs.writes.is_empty() { MAX_COLUMNS } else { MAX_OWN_COLUMNS };
        let (columns, labels) = (logs.columns(capacity), Labels::of(player.scenario(), lang));
        let row = |replica: &Replica| {
            let diverged = logs.diverged(replica);
            let cells: Vec<Cell> = columns.iter().map(|index| logs.cell(replica, *index, diverged)).collect();
            Row { machine: replica.machine, note: logs.note(replica, &cells, labels), cells }
        };
        let title = labels.word(if player.world().config().shards() > 1 { Term::ShardLogs } else { Term::Logs });
        Self { title, rows: logs.replicas.iter().map(row).collect(), columns, capacity }
    }

    /// Returns the legend: a sample of each epoch, and of each other state that a cell has.
    pub fn keys(&self, labels: Labels, names: &Names) -> Vec<(Cell, String)> {
        let cells = || self.rows.iter().flat_map(|row| &row.cells);
        let sample = |state, epoch| Cell { state, epoch, value: None };
        let epochs =
            sort::distinct(cells().filter(|cell| cell.state != CellState::Diverged).filter_map(|cell| cell.epoch))
                .into_iter();
        let states =
            sort::distinct(cells().map(|cell| cell.state).filter(|state| *state > CellState::OnDisk)).into_iter();
        (epochs.map(|epoch| (sample(CellState::Committed, Some(epoch)), labels.epoch(epoch, names))))
            .chain(states.map(|state| (sample(state, None), sample(state, None).meaning(labels))))
            .collect()
    }
}

struct Logs<'a> {
    player: &'a Player,
    replicas: Vec<Replica<'a>>,
    master: Option<Replica<'a>>,
    /// The user's writes.
    writes: Vec<&'a Operation>,
}

impl Logs<'_> {
    fn is_shown(&self, entry: &Entry) -> bool {
        if self.writes.is_empty() { entry.request.is_none_or(|id| !id.canary) } else { entry.own_value().is_some() }
    }

    fn diverged(&self, replica: &Replica) -> Option<u32> {
        diverged(replica.log, self.master.filter(|master| master.machine != replica.machine)?.log)
    }

    /// Returns the newest positions. Diverged entries keep up to two thirds of the room, so that they don't scroll away.
    fn columns(&self, capacity: usize) -> Vec<u32> {
        let (mut columns, mut newest) = (Vec::new(), Vec::new());
        newest.extend(self.writes.iter().flat_map(|write| &write.entries).map(|(pos, _)| pos.index));
        for replica in &self.replicas {
            let diverged = self.diverged(replica).unwrap_or(u32::MAX);
            for (pos, _) in replica.log.newest_first().filter(|(_, entry)| self.is_shown(entry)).take(capacity) {
                newest.push(pos.index);
                columns.extend((pos.index >= diverged).then_some(pos.index));
            }
        }
        // Even a probe's entry decides a vote, so the newest one that some log lacks gets a column.
        let running = self.replicas.iter().filter(|replica| self.master.is_none() && replica.committed.is_some());
        let latest = running.map(|replica| replica.log.last()).max();
        newest.extend(latest.filter(|pos| self.replicas.iter().any(|it| it.log.last() < *pos)).map(|pos| pos.index));
        let mut columns: Vec<u32> = sort::distinct(columns).into_iter().rev().take(capacity * 2 / 3).collect();
        for index in sort::distinct(newest).into_iter().rev() {
            if columns.len() < capacity && !columns.contains(&index) {
                columns.push(index);
            }
        }
        sort::distinct(columns)
    }

    fn cell(&self, replica: &Replica, index: u32, diverged: Option<u32>) -> Cell {
        let (entry, pos) = (replica.log.get(index), replica.log.pos(index));
        let is_compacted = index <= replica.log.base_index();
        let was_here = |(own, node): &(Pos, MachineId)| (own.index, *node) == (index, replica.machine);
        let removed = self.writes.iter().find(|write| write.entries.iter().any(was_here)).filter(|_| !is_compacted);
        let commits = |other: &Replica| {
            other.committed >= Some(index) && (other.log.pos(index) == pos || index <= other.log.base_index())
        };
        let mut value = entry.and_then(|entry| entry.own_value());
        let state = match entry {
            _ if let Some(write) = removed.filter(|_| value.is_none()) => {
                value = write.value;
                CellState::Truncated
            }
            None if is_compacted => CellState::Snapshot,
            None => CellState::Missing,
            Some(entry) if !self.is_shown(&entry) => CellState::Folded,
            _ if diverged.is_some_and(|first| first <= index) => CellState::Diverged,
            _ if self.replicas.iter().any(commits) => CellState::Committed,
            _ if replica.committed.is_none() => CellState::OnDisk,
            _ => CellState::Uncommitted,
        };
        Cell { state, epoch: entry.map(|entry| shown_epoch(self.player.world(), entry.epoch)), value }
    }

    fn note(&self, replica: &Replica, cells: &[Cell], labels: Labels) -> Option<Tag> {
        let has = |state| cells.iter().any(|cell| cell.state == state);
        let shows = |state| {
            self.writes.iter().any(|write| write.state == state && cells.iter().any(|cell| cell.value == write.value))
        };
        let leading = self.master.or_else(|| self.replicas.iter().copied().max_by_key(|other| other.log.last()))?.log;
        let lacking = leading.newest_first().take_while(|(pos, _)| pos.index > replica.log.last_index());
        let own = lacking.filter(|(_, entry)| entry.own_value().is_some());
        let behind = if self.writes.is_empty() { writes_behind(replica.log, leading) } else { own.count() as u32 };
        // Even a gap of probes decides a vote.
        let is_ahead = |other: &Replica| other.committed.is_some() && other.log.last() > replica.log.last();
        let (text, ink) = match () {
            () if shows(OperationState::Lost) => (labels.word(Term::Lost), "--down"),
            () if shows(OperationState::Disputed) => (labels.word(Term::AtRisk), "--warn"),
            () if has(CellState::Diverged) => (labels.word(Term::Diverged), "--down"),
            () if has(CellState::Truncated) || self.was_truncated(replica.machine) => {
                (labels.word(Term::Truncated), "--warn")
            }
            () if behind > 0 => (labels.behind(behind), "--muted"),
            () if self.master.is_none() && self.replicas.iter().any(is_ahead) => {
                (labels.word(Term::ShorterLog), "--muted")
            }
            () if !self.writes.is_empty() && has(CellState::Uncommitted) => (labels.word(Term::Uncommitted), "--muted"),
            () => return None,
        };
        Some(Tag { text, ink })
    }

    fn was_truncated(&self, node: MachineId) -> bool {
        let mut recent =
            self.player.story().iter().rev().take_while(|it| self.player.now().since(it.at) < TRUNCATION_NOTE_US);
        recent.any(
            |it| matches!(it.event, Event::Note { machine, lane: 0, note: Note::Rewound { .. } } if machine == node),
        )
    }
}
