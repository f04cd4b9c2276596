//! The manager's record as rows. Entries come from its newest committed state, and bars from its leader's timers.

use ha_lab_engine::explain::{Committed, member, session_time_left};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::StagePart;
use ha_lab_sim::{Event, MachineId};
use ha_lab_systems::ha::manager::registry::{Note, Shard, ttl_us};
use ha_lab_systems::ha::manager::tree::{Change, Path, Tree};
use ha_lab_systems::ha::manager::{ClusterConfig, Election, Protocol};
use ha_lab_systems::ha::product::ProductKind;
use ha_lab_systems::ha::{Config, note};
use ha_lab_text::families::cluster::manager as say;
use ha_lab_text::families::cluster::manager::ManagerTexts;
use ha_lab_text::{Lang, Names};

use super::{failure, recent_notes};

/// The state of a row. Where only some rows fit, later states come first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Status {
    /// Nothing is wrong.
    #[default]
    Healthy,
    /// The entry is gone, and is struck out.
    Deleted,
    /// It has just been written, or its watch has just fired.
    Changed,
    /// Its lease isn't being renewed.
    Expiring,
    /// It has no owner.
    Vacant,
}

/// An entry of the record, or a heading.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Row {
    /// The entry's path, or the heading.
    pub key: String,
    /// The workers that it names.
    pub value: String,
    /// The same with an explanation, if there is one.
    pub long_value: Option<String>,
    /// The share of its lease that is left.
    pub bar: Option<f64>,
    /// Its token, its remaining time, or its watch.
    pub note: String,
    /// Its state.
    pub status: Status,
    /// Whether it is a heading.
    pub is_heading: bool,
    /// The group of rows that it belongs to.
    pub(super) part: Option<StagePart>,
    /// Whether its note is about a fencing token.
    pub(super) has_token: bool,
}

/// What the box shows.
#[derive(Clone, Debug)]
pub struct Record {
    /// The headings and entries.
    pub rows: Vec<Row>,
    /// Whether a leader times the leases.
    pub has_leader: bool,
    /// Whether the majority is lost, so that nothing can change.
    pub is_frozen: bool,
}

/// Returns the groups of rows in a manager's record, each with its usual number of rows.
pub(crate) fn sections(config: &Config) -> [(StagePart, usize); 2] {
    let (workers, shards) = (1 + config.layout.data.len(), 1 + usize::from(config.shards()));
    match config.cluster().map(|cluster| cluster.workers.election) {
        _ if config.layout.balancers.is_empty() => [(StagePart::Owners, 2), (StagePart::Leases, workers)],
        _ if is_partition(config) => [(StagePart::Owners, 3), (StagePart::Leases, workers)],
        None | Some(Election::None) => [(StagePart::Leases, workers), (StagePart::Owners, shards)],
        _ => [(StagePart::Queue, workers), (StagePart::Owners, shards)],
    }
}

fn is_partition(config: &Config) -> bool {
    config.runs(ProductKind::Kafka) && config.shards() == 1
}

impl Record {
    /// Returns the record at the playhead, if the system has a manager.
    pub fn of(player: &Player, names: &Names, lang: Lang) -> Option<Self> {
        let state = Committed::of(player.world())?;
        let reader = Reader::new(player, &state, names, lang)?;
        let section = |(part, _)| {
            let rows = match part {
                StagePart::Leases => reader.workers(),
                StagePart::Queue => reader.queue(),
                _ if reader.config.layout.balancers.is_empty() => reader.leader_key(),
                _ if is_partition(reader.config) => reader.partition(),
                _ => reader.shards(),
            };
            rows.into_iter().map(move |row| Row { part: Some(part), ..row })
        };
        let rows = sections(reader.config).into_iter().flat_map(section).collect();
        Some(Self { rows, has_leader: state.has_leader, is_frozen: !state.has_majority })
    }
}

pub(crate) struct Reader<'a> {
    player: &'a Player,
    config: &'a Config,
    cluster: &'a ClusterConfig,
    state: &'a Committed<'a>,
    recent: Vec<(MachineId, Note)>,
    names: &'a Names,
    lang: Lang,
    t: &'static ManagerTexts,
}

fn heading(text: &str) -> Row {
    Row { key: text.to_owned(), is_heading: true, ..Row::default() }
}

/// Says what a worker watches: one node, or else the whole queue.
pub(super) fn watch(lang: Lang, path: Path) -> String {
    node_name(path).map_or_else(|| say::texts(lang).watches_all.to_owned(), |node| say::watches(lang, &node))
}

pub(crate) fn node_name(path: Path) -> Option<String> {
    path.number().map(|number| format!("n_{number}"))
}

impl<'a> Reader<'a> {
    pub(crate) fn new(player: &'a Player, state: &'a Committed<'a>, names: &'a Names, lang: Lang) -> Option<Self> {
        let config = player.world().config();
        let of_registry =
            |(machine, note)| if let note::Note::Registry(note) = note { Some((machine, note)) } else { None };
        let recent = recent_notes(player).filter_map(of_registry).collect();
        Some(Self { player, config, cluster: config.cluster()?, state, recent, names, lang, t: say::texts(lang) })
    }

    fn machine(&self, worker: u8) -> MachineId {
        self.config.layout.data[usize::from(worker)]
    }

    fn name(&self, worker: u8) -> String {
        self.names.name(self.lang, self.machine(worker))
    }

    /// Returns the bar of a worker's lease. It has its time if it isn't being renewed, or with `shows_time`.
    pub(crate) fn lease(&self, worker: u8, shows_time: bool) -> Row {
        let world = self.player.world();
        let Some(left_us) = session_time_left(world, worker).filter(|_| self.state.has_leader) else {
            let note = if self.state.registry.worker(worker).is_some() { self.t.paused } else { self.t.expired };
            return Row { note: note.to_owned(), ..Row::default() };
        };
        // ZooKeeper rounds a session up to its next tick, and hears of keep-alives up to a tick late.
        let tick_us = if let Protocol::Zab(zab) = self.cluster.manager.protocol { zab.tick_us } else { 0 };
        let is_expiring = left_us == 0
            || left_us + 2 * self.cluster.workers.lease.keep_alive_us + tick_us < ttl_us(self.config)
            || failure(world, self.machine(worker), true).is_some();
        Row {
            bar: Some((left_us as f64 / (ttl_us(self.config) + tick_us) as f64).min(1.0)),
            note: if is_expiring || shows_time { say::expires_in(self.lang, left_us) } else { String::new() },
            status: if is_expiring { Status::Expiring } else { Status::Healthy },
            ..Row::default()
        }
    }

    /// Returns a worker's registration, unless it has never had one.
    fn worker(&self, worker: u8) -> Option<Row> {
        let key = match self.name(worker) {
            name if self.config.runs(ProductKind::Kafka) => format!("/brokers/{name}"),
            name if self.config.layout.balancers.is_empty() => format!("/members/{name}"),
            name => format!("/workers/{name}"),
        };
        if self.state.registry.worker(worker).is_some() {
            let is_new = self
                .recent
                .iter()
                .any(|(_, note)| matches!(*note, Note::Registered { worker: own, .. } if own == worker));
            let lease = self.lease(worker, false);
            return Some(Row {
                key,
                status: if is_new { lease.status.max(Status::Changed) } else { lease.status },
                ..lease
            });
        }
        let mut ends = self.player.key_events().iter().rev().filter_map(|record| match record.event {
            Event::Note { note: note::Note::Registry(note), .. } => match note {
                Note::Expired { worker: own, lease, .. } if own == worker => Some((lease, true)),
                Note::Revoked { worker: own, lease } if own == worker => Some((lease, false)),
                _ => None,
            },
            _ => None,
        });
        let (lease, has_expired) = ends.next()?;
        let has_expired = has_expired || ends.any(|end| end == (lease, true));
        let note = if has_expired { self.t.expired } else { self.t.deleted }.to_owned();
        Some(Row { key, note, status: Status::Deleted, ..Row::default() })
    }

    /// Returns a worker's registration, and then those that wait behind it.
    fn registrations(&self, worker: u8) -> Vec<Row> {
        let Some(oldest) = self.worker(worker) else { return Vec::new() };
        if !self.state.registry.is_queued(worker) {
            return vec![oldest];
        }
        // A row for each would fill the box while a worker restarts in a loop.
        let newest = Row { key: oldest.key.clone(), value: self.t.new.to_owned(), ..self.queued() };
        vec![Row { value: self.t.old.to_owned(), ..oldest }, newest]
    }

    fn queued(&self) -> Row {
        Row { note: self.t.queued.to_owned(), status: Status::Changed, ..Row::default() }
    }

    fn workers(&self) -> Vec<Row> {
        let title = match self.cluster.manager.protocol {
            _ if self.config.layout.balancers.is_empty() => self.t.members,
            _ if self.config.runs(ProductKind::Kafka) => self.t.sessions,
            Protocol::Raft(_) => self.t.leases,
            Protocol::Zab(_) => self.t.ephemeral_nodes,
        };
        let rows = (0..self.config.layout.data.len() as u8).flat_map(|worker| self.registrations(worker));
        [heading(title)].into_iter().chain(rows).collect()
    }

    pub(crate) fn was_woken(&self, machine: MachineId) -> bool {
        self.recent.iter().any(|(own, note)| *own == machine && matches!(note, Note::NodeFired { .. }))
    }

    /// Returns the changes in the trace while there is no leader. The last one may have stopped before any other machine heard
    /// of its last commits.
    fn logged_changes(&self) -> impl Iterator<Item = Note> {
        let records = self.player.key_events().iter().take(if self.state.has_leader { 0 } else { usize::MAX });
        records.filter_map(|record| match record.event {
            Event::Note { note: note::Note::Registry(note), .. } => Some(note),
            _ => None,
        })
    }

    /// Returns the nodes of the queue in order, each with its worker.
    pub(crate) fn numbered_nodes(&self) -> Vec<(Path, u8)> {
        let tree =
            self.state.member.map_or_else(|| Tree::provision(self.config), |member| member.applied().tree.clone());
        let owned = tree.nodes().filter_map(|(path, node)| Some((path, node.owner?)));
        let alive = owned.filter(|(_, (worker, lease))| self.state.registry.has_lease(*worker, *lease));
        let (mut nodes, mut deleted): (Vec<_>, _) =
            (alive.map(|(path, (worker, _))| (path, worker)).collect(), Vec::new());
        for note in self.logged_changes() {
            match note {
                Note::Znode { path, change: Change::Created { owner: Some(worker) } }
                    if !nodes.contains(&(path, worker)) =>
                {
                    nodes.push((path, worker));
                }
                Note::Znode { path, change: Change::Deleted } => deleted.push(path),
                _ => {}
            }
        }
        // A number is never used again.
        nodes.retain(|(path, _)| !deleted.contains(path));
        nodes
    }

    /// Returns the numbered nodes in order, each with its session and its watch, and then the sessions without a node.
    fn queue(&self) -> Vec<Row> {
        let nodes = self.numbered_nodes();
        let row = |(place, &(path, worker)): (usize, &(Path, u8))| {
            let is_queued =
                self.state.registry.is_queued(worker) && nodes[..place].iter().any(|(_, own)| *own == worker);
            let row = if is_queued {
                Row { value: self.name(worker), ..self.queued() }
            } else {
                self.candidate(worker, place == 0)
            };
            (path, row)
        };
        let mut rows: Vec<(Path, Row)> = nodes.iter().enumerate().map(row).collect();
        for (_, note) in &self.recent {
            if let Note::Znode { path, change: Change::Deleted } = *note
                && rows.iter().all(|(other, _)| *other != path)
            {
                rows.push((path, Row { note: self.t.deleted.to_owned(), status: Status::Deleted, ..Row::default() }));
            }
        }
        ha_lab_systems::sort::by_key(&mut rows, |(path, _)| *path);
        let title = match self.config.layout.data.iter().filter(|machine| self.was_woken(**machine)).count() {
            0 => heading(self.t.queue),
            woken => Row { note: say::woken(self.lang, woken), status: Status::Changed, ..heading(self.t.queue) },
        };
        let rows = rows.into_iter().filter_map(|(path, row)| Some(Row { key: node_name(path)?, ..row }));
        let others = self.state.registry.workers().filter(|(worker, _)| nodes.iter().all(|(_, own)| own != worker));
        [title].into_iter().chain(rows).chain(others.flat_map(|(worker, _)| self.registrations(worker))).collect()
    }

    /// Returns the path that a worker watches.
    pub(crate) fn watch_of(&self, worker: MachineId) -> Option<Path> {
        let members = self.config.layout.members.iter().filter_map(|id| member(self.player.world().machine(*id)));
        members.flat_map(|member| member.watches_of(worker)).next()
    }

    fn candidate(&self, worker: u8, is_first: bool) -> Row {
        let (machine, row) = (self.machine(worker), Row { value: self.name(worker), ..self.lease(worker, false) });
        let note = match self.watch_of(machine) {
            _ if row.status == Status::Expiring => return row,
            _ if is_first => self.t.holds_lock.to_owned(),
            Some(path) => watch(self.lang, path),
            None if self.was_woken(machine) => self.t.woken.to_owned(),
            None => String::new(),
        };
        Row { note, status: if self.was_woken(machine) { Status::Changed } else { row.status }, ..row }
    }

    /// Returns a shard's owner and token.
    fn owner(&self, key: String, number: u8) -> Row {
        let shard = self.shard(number);
        let Some(owner) = shard.owner else {
            let note = match shard.in_sync.members | shard.eligible {
                _ if self.config.agent().is_some() || shard.token == 0 => String::new(),
                0 => self.t.data_lost.to_owned(),
                complete if self.config.agrees_in_sync() => {
                    say::waits_for(self.lang, &self.names.members(self.lang, complete))
                }
                _ => String::new(),
            };
            return Row { key, value: self.t.nobody.to_owned(), note, status: Status::Vacant, ..Row::default() };
        };
        let is_new = self.recent.iter().any(|(_, note)| match *note {
            Note::Assigned { shard: own, token, .. } | Note::HandedOver { shard: own, token, .. } => {
                (own, token) == (number, shard.token)
            }
            _ => false,
        });
        let (value, status) = (self.name(owner), self.lease(owner, false).status);
        Row {
            key,
            long_value: (status == Status::Expiring).then(|| say::until_expiry(self.lang, &value, self.names)),
            value,
            note: if self.config.nodes.fencing.epochs {
                say::token(self.lang, shard.token, is_new)
            } else {
                self.t.no_tokens.to_owned()
            },
            status: if is_new { status.max(Status::Changed) } else { status },
            has_token: true,
            ..Row::default()
        }
    }

    pub(crate) fn shard(&self, number: u8) -> Shard {
        let mut shard = self.state.registry.shard(number).copied().unwrap_or_default();
        for note in self.logged_changes() {
            if let Note::Assigned { shard: own, worker, token } | Note::HandedOver { shard: own, to: worker, token, .. } =
                note
                && own == number
                && token > shard.token
            {
                (shard.owner, shard.token) = (Some(worker), token);
            }
        }
        shard
    }

    fn shards(&self) -> Vec<Row> {
        let rows = (0..self.config.shards()).map(|shard| self.owner(format!("/shards/{}", shard + 1), shard));
        [heading(self.t.owners)].into_iter().chain(rows).collect()
    }

    /// Returns the only shard's owner with its lease, and its token.
    fn holder(&self, key: &str) -> (Row, String) {
        let owner = self.owner(key.to_owned(), 0);
        let Some(lease) = self.shard(0).owner.map(|worker| self.lease(worker, true)) else {
            return (owner, String::new());
        };
        (Row { key: owner.key, value: owner.value, status: owner.status, ..lease }, owner.note)
    }

    fn leader_key(&self) -> Vec<Row> {
        let (holder, token) = self.holder("/leader");
        // Patroni has no fencing tokens.
        let note = if self.config.agent().is_some() { String::new() } else { token };
        vec![Row { note, has_token: true, ..heading(self.t.leader_key) }, holder]
    }

    fn partition(&self) -> Vec<Row> {
        let (key, value) = (self.t.in_sync.to_owned(), self.names.members(self.lang, self.shard(0).in_sync.members));
        vec![heading(self.t.partition), self.holder(self.t.leader).0, Row { key, value, ..Row::default() }]
    }
}
