//! The logs side by side: a row for each node, with its latest entries from left to right.
//!
//! Probes get no cell, and once the user has written, neither do the other clients' writes. All rows start at the same index and
//! close their gaps, so equal entries share a column, and so do the first that conflict. With shards, these are the logs of the
//! first, which holds `x`.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Term;
use ha_lab_sim::{Event, MachineId, Micros};
use ha_lab_systems::ha::inspect::current_master;
use ha_lab_systems::ha::message::{Entry, Pos};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::script::shown_epoch;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::measure::{Operation, OperationState};
use ha_lab_systems::sort;
use ha_lab_text::data::{Labels, widest};
use ha_lab_text::playback::lag::to_apply;
use ha_lab_text::{Lang, Names};

use super::replicas::{Replica, replicas};
use crate::stage::Tag;
use crate::stage::card::node::{diverged, writes_behind};

/// The most columns: of the user's writes, which have labels, and of all clients' writes.
const MAX_OWN_COLUMNS: usize = 6;
const MAX_COLUMNS: usize = 12;
/// The most columns if a value is wider than [`NARROW_LETTERS`].
const MAX_WIDE_COLUMNS: usize = 3;
const NARROW_LETTERS: usize = 4;
/// The widest value in a row's note.
const NOTE_LETTERS: usize = 10;
/// The colors of successive epochs.
const EPOCH_COLOURS: [&str; 4] = ["--p5", "--p1", "--p4", "--p6"];
/// What marks a no-op in a narrow cell.
const NO_OP: &str = "∅";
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
    /// An entry on a standby's disk that it hasn't applied, so that its reads don't see it.
    Unapplied,
    /// An entry that a standby has neither applied nor synced.
    Received,
    /// An entry that the master's log doesn't have.
    Diverged,
    /// The user's write was here, and the node has removed it.
    Truncated,
    /// A snapshot has replaced the entry.
    Snapshot,
    /// Newer entries for which there is no room, or hidden ones that decide an election.
    Folded,
    /// The log ends before this column.
    Missing,
}

/// One position of one log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cell {
    /// What is there.
    pub state: CellState,
    /// The epoch of the entry that the log has there now.
    pub epoch: Option<u32>,
    /// The write's number, if the cell stands for the user's write.
    pub value: Option<u8>,
    /// The entry's log index, if the cell stands for one entry.
    pub index: Option<u32>,
    /// Whether no client has asked for the entry, as with the no-op that opens a Raft leader's term.
    pub is_no_op: bool,
}

impl Cell {
    const fn blank(state: CellState) -> Self {
        Self { state, epoch: None, value: None, index: None, is_no_op: false }
    }

    /// Returns the colors of its fill, its border and its text, as CSS custom properties, and whether the border is dashed.
    pub fn style(self) -> ([&'static str; 3], bool) {
        let colour = EPOCH_COLOURS[(self.epoch.unwrap_or(1) as usize % 4 + 3) % 4];
        match self.state {
            CellState::Committed | CellState::OnDisk => ([colour, colour, "--on-phase"], false),
            CellState::Uncommitted => (["--surface", colour, colour], true),
            CellState::Unapplied => (["--warn-soft", "--warn-line", "--warn"], false),
            CellState::Received => (["--surface", "--warn-line", "--warn"], true),
            CellState::Diverged => (["--down-soft", "--down-line", "--down"], false),
            CellState::Truncated => (["--surface", "--down-line", "--down"], true),
            CellState::Snapshot => (["--sunken", "--edge", "--muted"], false),
            CellState::Folded => (["--surface", colour, colour], false),
            CellState::Missing => (["--surface", "--line", "--muted"], false),
        }
    }

    /// Returns its text, which may be empty. A value is shortened to the width of `letters` Latin letters.
    pub fn label(self, lang: Lang, names: &Names, letters: usize) -> String {
        match (self.value, self.state) {
            (Some(write), _) => format!("{}{}", names.grid_prefix(lang), names.short_value(lang, write, letters)),
            (_, CellState::Diverged) => "×".to_owned(),
            (_, CellState::Snapshot) => "…".to_owned(),
            (_, CellState::Folded) => "+".to_owned(),
            _ => String::new(),
        }
    }

    /// Names its state.
    pub fn meaning(self, labels: Labels) -> String {
        labels.word(match self.state {
            CellState::Committed => Term::Committed,
            CellState::OnDisk => Term::OnDisk,
            CellState::Uncommitted => Term::Uncommitted,
            CellState::Unapplied => Term::Unapplied,
            CellState::Received => Term::Received,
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
    /// The lowest log index in each column.
    pub columns: Vec<u32>,
    /// The number of columns for which to leave room.
    pub capacity: usize,
    /// The logs.
    pub rows: Vec<Row>,
    /// Whether each cell shows its entry's term, as in Raft and Zab.
    pub(crate) shows_terms: bool,
    /// Which entries have no cell, if any.
    pub remark: Option<String>,
}

impl LogGrid {
    /// Reads the logs of a system that stores data.
    pub fn of(player: &Player, lang: Lang) -> Self {
        let (replicas, master) = (replicas(player.world()), current_master(player.world()));
        let master = replicas.iter().find(|replica| Some(replica.machine) == master).copied();
        let writes = player.metrics_recorder().operations().iter().filter(|it| !it.request.is_read);
        let writes: Vec<Operation> = writes.map(|write| with_entry(write, &replicas)).collect();
        let logs = Logs { player, replicas, master, writes: writes.iter().collect() };
        let most_own =
            if widest(player.written_values()) > NARROW_LETTERS { MAX_WIDE_COLUMNS } else { MAX_OWN_COLUMNS };
        let capacity = if logs.writes.is_empty() { MAX_COLUMNS } else { most_own };
        let labels = Labels::of(player.scenario(), lang);
        let mut lists: Vec<Vec<Cell>> = logs.replicas.iter().map(|replica| logs.cells(replica)).collect();
        let start = logs.start(&lists, capacity);
        for cells in &mut lists {
            cells.retain(|cell| cell.index >= Some(start));
        }
        let row = |(replica, cells): (&Replica, &Vec<Cell>)| {
            let note = logs.note(replica, cells, labels);
            Row { machine: replica.machine, cells: aligned(replica, cells, &lists, capacity), note }
        };
        let mut rows: Vec<Row> = logs.replicas.iter().zip(&lists).map(row).collect();
        if let Some(latest) = logs.hidden_lead(&rows) {
            for (row, replica) in rows.iter_mut().zip(&logs.replicas) {
                let is_ahead = replica.log.last() == latest && row.cells.len() < capacity;
                row.cells
                    .extend(is_ahead.then_some(Cell { index: Some(latest.index), ..Cell::blank(CellState::Folded) }));
            }
        }
        let width = rows.iter().map(|row| row.cells.len()).max().unwrap_or(0);
        for row in &mut rows {
            row.cells.resize(width, Cell::blank(CellState::Missing));
        }
        let index = |column: usize| rows.iter().filter_map(|row| row.cells[column].index).min().unwrap_or(start);
        Self {
            title: labels.word(if player.world().config().shards() > 1 { Term::ShardLogs } else { Term::Logs }),
            columns: (0..width).map(index).collect(),
            capacity,
            rows,
            shows_terms: logs.is_ensemble(),
            remark: logs.hidden().map(|hides_clients| labels.hidden_entries(hides_clients)),
        }
    }

    /// Returns a cell's text, and the term that follows it in small print. A value is shortened to `letters` Latin letters.
    pub fn texts(&self, cell: Cell, labels: Labels, names: &Names, letters: usize) -> (String, Option<u32>) {
        let term = cell.epoch.filter(|_| self.shows_terms);
        match term {
            Some(term) if self.capacity == MAX_COLUMNS => {
                (format!("{}{term}", if cell.is_no_op { NO_OP } else { "" }), None)
            }
            _ if cell.is_no_op => (labels.word(Term::NoOp), term),
            _ => (cell.label(labels.lang, names, letters), term),
        }
    }

    /// Returns the legend: a sample of each epoch, and of each other state that a cell has.
    pub fn keys(&self, labels: Labels, names: &Names) -> Vec<(Cell, String)> {
        let cells = || self.rows.iter().flat_map(|row| &row.cells);
        let sample = |state, epoch| Cell { epoch, ..Cell::blank(state) };
        let epochs =
            sort::distinct(cells().filter(|cell| cell.state != CellState::Diverged).filter_map(|cell| cell.epoch))
                .into_iter();
        let states =
            sort::distinct(cells().map(|cell| cell.state).filter(|state| *state > CellState::OnDisk)).into_iter();
        (epochs.map(|epoch| (sample(CellState::Committed, Some(epoch)), labels.epoch(epoch, names))))
            .chain(states.map(|state| (sample(state, None), sample(state, None).meaning(labels))))
            .collect()
    }

    /// Returns the lines of the legend that have no sample.
    pub fn remarks(&self, labels: Labels) -> Vec<String> {
        let has_mark =
            self.capacity == MAX_COLUMNS && self.rows.iter().flat_map(|row| &row.cells).any(|it| it.is_no_op);
        has_mark
            .then(|| format!("{NO_OP} {}", labels.word(Term::NoOp)))
            .into_iter()
            .chain(self.remark.clone())
            .collect()
    }
}

/// Returns a row: a cell for each entry of the others that its snapshot has replaced, and then its own, as far as they fit.
fn aligned(replica: &Replica, own: &[Cell], all: &[Vec<Cell>], capacity: usize) -> Vec<Cell> {
    let is_compacted = |cell: &&Cell| cell.index <= Some(replica.log.base_index());
    let is_kept = |cell: &&Cell| !matches!(cell.state, CellState::Diverged | CellState::Truncated);
    let compacted = all.iter().map(|cells| cells.iter().filter(is_compacted).filter(is_kept).count()).max();
    let mut cells = vec![Cell::blank(CellState::Snapshot); compacted.unwrap_or(0)];
    for cell in own.iter().filter(|cell| !is_compacted(cell)) {
        // A write that was removed keeps its place until a later master's entry takes it.
        let is_later = |other: &Cell| other.epoch > cell.epoch || other.value > cell.value || other.index >= cell.index;
        if cell.state != CellState::Truncated {
            cells.push(*cell);
        } else if !own.iter().any(|other| other.state != CellState::Truncated && is_later(other)) {
            cells.push(Cell { epoch: None, ..*cell });
        }
    }
    if cells.len() > capacity {
        cells.truncate(capacity);
        cells[capacity - 1] = Cell { index: cells[capacity - 1].index, ..Cell::blank(CellState::Folded) };
    }
    cells
}

struct Logs<'a> {
    player: &'a Player,
    replicas: Vec<Replica<'a>>,
    master: Option<Replica<'a>>,
    /// The user's writes.
    writes: Vec<&'a Operation>,
}

/// Returns a write with its log position, also at the instant when a log has it and the metrics recorder doesn't yet.
fn with_entry(write: &Operation, replicas: &[Replica]) -> Operation {
    let mut write = write.clone();
    if write.entries.is_empty() && write.ended.is_none() {
        let in_log = |replica: &Replica| {
            let mut newest = replica.log.newest_first().take(MAX_COLUMNS);
            Some((newest.find(|(_, entry)| entry.own_value() == Some(write.request.number))?.0, replica.machine))
        };
        write.entries = replicas.iter().find_map(in_log).into_iter().collect();
    }
    write
}

fn is_probe(entry: &Entry) -> bool {
    entry.request.is_some_and(|id| id.is_probe)
}

impl Logs<'_> {
    fn diverged(&self, replica: &Replica) -> Option<u32> {
        diverged(replica.log, self.master.filter(|master| master.machine != replica.machine)?.log)
    }

    fn is_ensemble(&self) -> bool {
        self.player.world().config().shape().decider == Decider::Members
    }

    /// Returns whether other clients' writes are among the entries that get no cell, or `None` if there are no such entries.
    fn hidden(&self) -> Option<bool> {
        let clients = &self.player.world().config().clients;
        let hides_clients = !self.writes.is_empty()
            && self.replicas.iter().any(|replica| {
                replica
                    .log
                    .newest_first()
                    .any(|(_, it)| it.request.is_some() && !is_probe(&it) && it.own_value().is_none())
            });
        (hides_clients || clients.probe_us.is_some() && clients.probes_writes()).then_some(hides_clients)
    }

    /// Returns the cells of all entries of a log that are shown, and of the user's writes that it had, in the order of their indexes.
    fn cells(&self, replica: &Replica) -> Vec<Cell> {
        let diverged = self.diverged(replica);
        let is_shown = |entry: &Entry| match entry.request {
            _ if self.writes.is_empty() => !is_probe(entry),
            request => request.is_none() && self.is_ensemble(),
        };
        let entries = replica.log.newest_first().filter(|(_, entry)| is_shown(entry));
        let own = self.writes.iter().filter_map(|write| self.own_cell(replica, write, diverged));
        let mut cells: Vec<Cell> =
            entries.map(|(pos, entry)| self.cell(replica, pos, &entry, diverged)).chain(own).collect();
        sort::by_key(&mut cells, |cell| cell.index);
        cells
    }

    /// Returns the index at which the rows start. That leaves room for the newest entries, but the user's last write and
    /// diverged entries don't scroll away.
    fn start(&self, lists: &[Vec<Cell>], capacity: usize) -> u32 {
        let fitting = |cells: &Vec<Cell>| {
            let present = cells.iter().rev().filter(|cell| cell.state != CellState::Truncated);
            present.filter_map(|cell| cell.index).nth(capacity).map_or(0, |index| index + 1)
        };
        let all = lists.iter().map(fitting).max().unwrap_or(0);
        let kept = if self.writes.is_empty() {
            lists.iter().filter(|cells| cells.iter().any(|cell| cell.state == CellState::Diverged)).map(fitting).max()
        } else {
            self.writes.iter().rev().find_map(|write| Some(write.entries.last()?.0.index))
        };
        kept.map_or(all, |kept| kept.min(all))
    }

    /// Returns the end of the most up-to-date running log in an election, if another log would look the same.
    fn hidden_lead(&self, rows: &[Row]) -> Option<Pos> {
        let running =
            || self.replicas.iter().zip(rows).filter(|(it, _)| self.master.is_none() && it.committed.is_some());
        let (longest, longest_row) = running().max_by_key(|(it, _)| it.log.last())?;
        let latest = longest.log.last();
        running().any(|(it, row)| it.log.last() < latest && row.cells == longest_row.cells).then_some(latest)
    }

    /// Returns the cell of one of the user's writes, if the log has it or had it.
    fn own_cell(&self, replica: &Replica, write: &Operation, diverged: Option<u32>) -> Option<Cell> {
        let (log, mut entries) = (replica.log, write.entries.iter());
        let present = |(pos, _): &(Pos, MachineId)| {
            Some((*pos, log.get(pos.index).filter(|it| it.epoch == pos.epoch && it.own_value() == write.value)?))
        };
        if let Some((pos, entry)) = entries.clone().find_map(present) {
            // While two masters disagree, it isn't decided whose writes will be dropped.
            let cell = self.cell(replica, pos, &entry, diverged.filter(|_| write.state != OperationState::Disputed));
            // Only an ensemble's lesson is about the terms of its entries.
            return Some(Cell { epoch: cell.epoch.filter(|_| self.is_ensemble()), ..cell });
        }
        if let Some((pos, _)) =
            entries.clone().find(|(pos, node)| *node == replica.machine && pos.index > log.base_index())
        {
            let (epoch, index) = (Some(pos.epoch), Some(pos.index));
            return Some(Cell { epoch, value: write.value, index, ..Cell::blank(CellState::Truncated) });
        }
        let (pos, _) = entries.find(|(pos, _)| write.state != OperationState::Lost && pos.index <= log.base_index())?;
        Some(Cell { index: Some(pos.index), ..Cell::blank(CellState::Snapshot) })
    }

    fn cell(&self, replica: &Replica, pos: Pos, entry: &Entry, diverged: Option<u32>) -> Cell {
        let index = pos.index;
        let commits = |other: &Replica| {
            other.committed >= Some(index) && (other.log.pos(index) == Some(pos) || index <= other.log.base_index())
        };
        let state = match () {
            () if diverged.is_some_and(|first| first <= index) => CellState::Diverged,
            () if index > replica.applied && index > replica.synced => CellState::Received,
            () if index > replica.applied => CellState::Unapplied,
            () if self.replicas.iter().any(commits) => CellState::Committed,
            () if replica.committed.is_none() => CellState::OnDisk,
            () => CellState::Uncommitted,
        };
        let (epoch, is_no_op) =
            (shown_epoch(self.player.world(), entry.epoch), entry.request.is_none() && self.is_ensemble());
        Cell { state, epoch: Some(epoch), value: entry.own_value(), index: Some(index), is_no_op }
    }

    fn note(&self, replica: &Replica, cells: &[Cell], labels: Labels) -> Option<Tag> {
        let has = |state| cells.iter().any(|cell| cell.state == state);
        // The row may also have a write that has survived, so the note names its own.
        let note_on = |state, term| {
            let is_shown =
                |write: &&&Operation| write.state == state && cells.iter().any(|cell| cell.value == write.value);
            let shown: Vec<u8> = self.writes.iter().filter(is_shown).map(|write| write.request.number).collect();
            let (lang, names) = (labels.lang, shown.first().map(|_| Names::of_player(self.player))?);
            let values: Vec<String> = shown.iter().map(|write| names.short_value(lang, *write, NOTE_LETTERS)).collect();
            Some(format!("{}{} {}", names.grid_prefix(lang), values.join(","), labels.word(term)))
        };
        let leading = self.master.or_else(|| self.replicas.iter().copied().max_by_key(|other| other.log.last()))?.log;
        let lacking = leading.newest_first().take_while(|(pos, _)| pos.index > replica.log.last_index());
        let own = lacking.filter(|(_, entry)| entry.own_value().is_some());
        let behind = if self.writes.is_empty() { writes_behind(replica.log, leading) } else { own.count() as u32 };
        let is_counted =
            |entry: &Entry| if self.writes.is_empty() { entry.is_write() } else { entry.own_value().is_some() };
        let unapplied = replica.log.newest_first().take_while(|(pos, _)| pos.index > replica.applied);
        let unapplied = unapplied.filter(|(_, entry)| is_counted(entry)).count() as u32;
        // Even a gap of probes decides a vote.
        let is_ahead = |other: &Replica| other.committed.is_some() && other.log.last() > replica.log.last();
        let (text, ink) = match () {
            () if let Some(text) = note_on(OperationState::Lost, Term::Lost) => (text, "--down"),
            () if let Some(text) = note_on(OperationState::Disputed, Term::AtRisk) => (text, "--warn"),
            () if has(CellState::Diverged) => (labels.word(Term::Diverged), "--down"),
            () if has(CellState::Truncated) || self.was_truncated(replica.machine) => {
                (labels.word(Term::Truncated), "--warn")
            }
            () if unapplied > 0 => (to_apply(labels.lang, unapplied), "--warn"),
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
            self.player.key_events().iter().rev().take_while(|it| self.player.now().since(it.at) < TRUNCATION_NOTE_US);
        recent.any(
            |it| matches!(it.event, Event::Note { machine, lane: 0, note: Note::Rewound { .. } } if machine == node),
        )
    }
}
