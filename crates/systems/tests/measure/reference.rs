//! A slow and obvious reference implementation of the metrics, computed from all events at once: first for each shard,
//! then for all together.

mod logs;
mod manager;
mod system;

use ha_lab_sim::{Event, Fault, MachineId, Origin, SimTime, Status};
pub use system::System;

use ha_lab_systems::ha::config::{Fallback, ReplicationMode};
use ha_lab_systems::ha::limits::SEATS;
use ha_lab_systems::ha::message::{Brief, Command, InSync, Kind, OpKind, Pos, Refusal, RequestId};
use ha_lab_systems::ha::note::{Note, Outcome};
use ha_lab_systems::ha::{Config, Ha, Part};
use ha_lab_systems::measure::{NodeMetrics, Reads, Writes};

/// All events of one shard, in order.
struct Reference<'a> {
    config: &'a Config,
    shard: u8,
    events: &'a [(SimTime, Event<Ha>)],
    now: SimTime,
    promotions: Vec<Promotion>,
    /// The surviving log from each event index on.
    logs: Vec<(usize, Promotion)>,
    /// The status changes of each machine.
    statuses: Vec<Vec<(usize, SimTime, Status)>>,
    /// The event indexes at which each machine sent a heartbeat or an acknowledgement.
    acts: Vec<Vec<usize>>,
}

/// One probe, with the indexes of its two events.
#[derive(Clone, Copy, Debug)]
struct Probe {
    issued: (usize, SimTime),
    finished: Option<(usize, SimTime, bool)>,
}

/// A span of time; open ones have no end.
type Span = (SimTime, Option<SimTime>);

/// Whether an event concerns this shard, or all shards.
fn concerns(config: &Config, shard: u8, event: &Event<Ha>) -> bool {
    match event {
        Event::Note { note: Note::Issued { key, .. } | Note::Finished { key, .. }, .. } => {
            config.shard_of(*key) == shard
        }
        Event::Note { machine, lane, note } => match config.layout.part(*machine) {
            Part::Member(_) => matches!(note, Note::Registry(_)),
            _ => *lane == shard,
        },
        Event::Sent { brief, .. } => brief.lane == shard,
        _ => true,
    }
}

impl<'a> Reference<'a> {
    fn new(config: &'a Config, shard: u8, events: &'a [(SimTime, Event<Ha>)], now: SimTime) -> Self {
        let machines = config.layout.machines();
        let (statuses, acts) = (vec![Vec::new(); machines], vec![Vec::new(); machines]);
        let (promotions, logs) = (Vec::new(), Vec::new());
        let mut reference = Self { config, shard, events, now, promotions, logs, statuses, acts };
        for (position, (at, event)) in events.iter().enumerate() {
            match *event {
                Event::Machine { machine, status, .. } => {
                    reference.statuses[machine.index()].push((position, *at, status));
                }
                Event::Sent { from: node, brief: Brief { kind: Kind::Heartbeat, .. }, .. }
                | Event::Note { machine: node, note: Note::Acknowledged { .. }, .. } => {
                    reference.acts[node.index()].push(position);
                }
                Event::Note { machine: node, note: Note::BecameMaster { epoch, base, .. }, .. } => {
                    reference.promotions.push(Promotion { position, node, epoch, base });
                }
                _ => {}
            }
        }
        reference.logs = reference.find_logs();
        reference
    }

    fn notes(&self) -> impl Iterator<Item = (usize, SimTime, MachineId, Note)> {
        self.events.iter().enumerate().filter_map(|(position, (at, event))| match event {
            Event::Note { machine, note, .. } => Some((position, *at, *machine, *note)),
            _ => None,
        })
    }

    fn statuses(&self, machine: MachineId) -> impl Iterator<Item = (usize, SimTime, Status)> {
        self.statuses[machine.index()].iter().copied()
    }

    fn status_before(&self, machine: MachineId, position: usize) -> Option<Status> {
        self.statuses(machine).take_while(|(p, ..)| *p < position).last().map(|(_, _, status)| status)
    }

    // ---- outages -----------------------------------------------------------------------------------

    /// Returns the probes of one client group and kind, grouped by the periods in which its machine ran.
    fn probes(&self, client_group: usize, write: bool) -> Vec<Vec<Probe>> {
        let client = self.config.layout.clients[client_group];
        let stops = self.statuses(client).filter(|(_, _, status)| *status != Status::Up).map(|(position, ..)| position);
        let mut from = 0;
        let mut uptimes = Vec::new();
        for stop in stops.chain([usize::MAX]) {
            let mut uptime: Vec<(RequestId, Probe)> = Vec::new();
            for (position, at, machine, note) in
                self.notes().filter(|(position, ..)| from <= *position && *position < stop)
            {
                match note {
                    Note::Issued { id, kind, .. }
                        if machine == client && id.is_probe && (kind == OpKind::Write) == write =>
                    {
                        uptime.push((id, Probe { issued: (position, at), finished: None }));
                    }
                    Note::Finished { id, kind, outcome, .. }
                        if machine == client && id.is_probe && (kind == OpKind::Write) == write =>
                    {
                        if let Some((_, probe)) = uptime.iter_mut().find(|(known, _)| *known == id) {
                            probe.finished = Some((position, at, outcome == Outcome::Done));
                        }
                    }
                    _ => {}
                }
            }
            uptimes.push(uptime.into_iter().map(|(_, probe)| probe).collect());
            from = stop;
        }
        uptimes
    }

    /// Returns when one client group was down, and the time up to which that is final.
    fn site_down(&self, client_group: usize, write: bool) -> (Vec<Span>, SimTime) {
        let uptimes = self.probes(client_group, write);
        let mut spans: Vec<Span> = Vec::new();
        let mut last_edge = SimTime::ZERO;
        let mut last_good = SimTime::ZERO;
        let mut horizon = self.now.after(1);
        let count = uptimes.len();
        for (uptime, probes) in uptimes.into_iter().enumerate() {
            let result = |position: usize| probes.get(position).and_then(|probe| probe.finished);
            let has_result =
                |position: usize, wanted: bool| result(position).is_some_and(|(_, _, good)| good == wanted);
            let mut failed: Option<usize> = None;
            let mut at = 0;
            let mut known_from = 0; // the event index from which the current state is known
            loop {
                if spans.last().is_some_and(|span| span.1.is_none()) {
                    // The group is up again at the first two consecutive successes to be known, even if earlier probes still hang.
                    let known =
                        |position: &usize| [*position, position + 1].map(|p| result(p).unwrap().0).into_iter().max();
                    let pairs = (at..probes.len())
                        .filter(|position| has_result(*position, true) && has_result(position + 1, true));
                    let Some(first) = pairs.min_by_key(|position| (known(position).max(Some(known_from)), *position))
                    else {
                        break;
                    };
                    known_from = known(&first).unwrap().max(known_from);
                    last_edge = result(first).unwrap().1.max(last_edge);
                    spans.last_mut().unwrap().1 = Some(last_edge);
                    last_good = probes[first + 1].issued.1;
                    at = first + 2;
                    continue;
                }
                let Some((position, _, good)) = result(at) else { break };
                // A result counts only once all earlier results are known.
                known_from = known_from.max(position);
                match failed {
                    _ if good => (failed, last_good) = (None, probes[at].issued.1),
                    None => failed = Some(at),
                    Some(first) => {
                        let (_, issued) = probes[first].issued;
                        // A later success shows that the cause came before it.
                        let behind = probes[at + 1..].iter().filter_map(|probe| probe.finished);
                        let good = behind.filter(|(p, _, good)| *p < known_from && *good).map(|(_, at, _)| at);
                        // That doesn't hold if probes take different routes.
                        let shares_route = write || !self.config.clients.reads_anywhere;
                        let completed = good.filter(|_| shares_route).fold(result(first).unwrap().1, SimTime::min);
                        let fault = self.trigger(last_good, issued, completed, known_from);
                        let fault = fault.or_else(|| self.order(last_good, completed, known_from));
                        last_edge = fault.map_or(issued, |at| at.max(issued)).max(last_edge);
                        match spans.last_mut().filter(|(_, to)| *to == Some(last_edge)) {
                            Some(last) => last.1 = None, // it was never up in between
                            None => spans.push((last_edge, None)),
                        }
                        failed = None;
                    }
                }
                at += 1;
            }
            if uptime + 1 == count {
                if spans.last().is_some_and(|span| span.1.is_none()) {
                    // A failed probe is final, and so is a success before it, unless an earlier probe still hangs.
                    while has_result(at, false) || has_result(at, true) && has_result(at + 1, false) {
                        at += 1;
                    }
                    let good = probes[at.min(probes.len())..].iter().filter_map(|probe| probe.finished);
                    horizon = good.filter(|(_, _, good)| *good).map(|(_, at, _)| at).fold(horizon, SimTime::min);
                } else if let Some(first) = failed.or(Some(at)).and_then(|position| probes.get(position)) {
                    horizon = first.issued.1;
                }
                horizon = horizon.max(last_edge);
            }
        }
        spans.retain(|(from, to)| *to != Some(*from));
        (spans, horizon)
    }

    /// Returns the faults that had an effect, and whether each could break the service.
    fn faults(&self) -> Vec<(usize, SimTime, bool)> {
        let mut faults = Vec::new();
        for (position, (at, event)) in self.events.iter().enumerate() {
            let Event::Fault { origin, fault } = *event else { continue };
            let status = fault.machine().and_then(|machine| self.status_before(machine, position));
            let breaks = match fault {
                Fault::ProcessCrash(_) => status.is_some_and(Status::has_process),
                Fault::MachineCrash(_) | Fault::PowerLoss(_) => status != Some(Status::Down),
                Fault::Freeze(_) => status == Some(Status::Up),
                Fault::Partition(_) => true,
                Fault::Command(_, Command::Load(permille)) => {
                    permille > 1000 && status.is_some_and(Status::has_process)
                }
                _ => false,
            };
            if origin == Origin::Process || !breaks {
                continue;
            }
            let master =
                self.promotions.iter().filter(|p| p.position < position).max_by_key(|p| p.epoch).map(|p| p.node);
            let harmful = match fault.machine().map(|machine| (machine, self.config.layout.part(machine))) {
                Some((machine, Part::Data(_))) => {
                    master.is_none_or(|master| master == machine)
                        || self.config.nodes.replication.mode != ReplicationMode::Async
                }
                Some((_, Part::Witness | Part::Fencer | Part::Operator | Part::Member(_))) => false,
                _ => true,
            };
            faults.push((position, *at, harmful));
        }
        faults
    }

    fn trigger(&self, last_good: SimTime, issued: SimTime, completed: SimTime, known_from: usize) -> Option<SimTime> {
        let faults: Vec<_> = self.faults().into_iter().filter(|(position, ..)| *position < known_from).collect();
        let between: Vec<_> = faults.iter().filter(|(_, at, _)| last_good < *at && *at <= issued).collect();
        let found = between.iter().rev().find(|(_, _, harmful)| *harmful).copied();
        let found = found.or(between.last().copied());
        found
            .or(faults.iter().find(|(_, at, harmful)| issued < *at && *at <= completed && *harmful))
            .map(|(_, at, _)| *at)
    }

    /// Returns the start of the first switchover, before which its outage cannot begin.
    fn order(&self, last_good: SimTime, completed: SimTime, known_from: usize) -> Option<SimTime> {
        let is_data = |machine: MachineId| matches!(self.config.layout.part(machine), Part::Data(_));
        let switchover_start = |(position, at, machine, note): (usize, SimTime, MachineId, Note)| {
            (position < known_from && is_data(machine) && matches!(note, Note::SwitchoverBegan { .. })).then_some(at)
        };
        self.notes().filter_map(switchover_start).find(|at| last_good < *at && *at <= completed)
    }

    /// Returns the time up to which all results are final.
    fn horizon(&self) -> SimTime {
        let client_groups = 0..self.config.layout.clients.len();
        let horizons =
            client_groups.flat_map(|client_group| [true, false].map(|write| self.site_down(client_group, write).1));
        horizons.min().unwrap()
    }

    /// Returns when single client groups were down, as far as that is final.
    fn sites_down(&self, write: bool, horizon: SimTime) -> Vec<Span> {
        (0..self.config.layout.clients.len())
            .flat_map(|client_group| self.site_down(client_group, write).0)
            .filter(|(from, _)| *from < horizon)
            .map(|(from, to)| (from, to.filter(|to| *to < horizon)))
            .collect()
    }

    /// Returns the outages of the service.
    fn outages(&self, write: bool, horizon: SimTime) -> Vec<Span> {
        let client_groups = self.config.layout.clients.len();
        let spans = self.sites_down(write, horizon);
        let mut outages = Vec::<Span>::new();
        for pair in boundaries(&spans, self.now).windows(2) {
            let down = spans.iter().filter(|span| covers(span, pair)).count();
            // An outage continues into the next interval only if enough client groups stay down in between.
            let stays = |(from, to): &&Span| *from < pair[0] && to.is_none_or(|to| to > pair[0]);
            let stay = spans.iter().filter(stays).count();
            if down > 0 && 2 * down >= client_groups {
                let last = outages.last_mut().filter(|(_, to)| *to == Some(pair[0]));
                match last.filter(|_| 2 * stay >= client_groups) {
                    Some(last) => last.1 = Some(pair[1]),
                    None => outages.push((pair[0], Some(pair[1]))),
                }
            }
        }
        // An outage that reaches the present is ongoing unless enough client groups have come up.
        let still_down = spans.iter().filter(|(_, to)| to.is_none()).count();
        if still_down > 0 && 2 * still_down >= client_groups {
            match outages.last_mut().filter(|(_, to)| *to == Some(self.now)) {
                Some(last) => last.1 = None,
                None => outages.push((self.now, None)),
            }
        }
        outages
    }

    // ---- data --------------------------------------------------------------------------------------

    /// Whether a write is in the surviving log at an event index.
    fn contains(&self, pos: Pos, position: usize) -> bool {
        let Some((_, mut at)) = self.logs.iter().rfind(|(from, _)| *from < position).copied() else { return true };
        let mut last = u32::MAX;
        while at.epoch != pos.epoch {
            last = last.min(at.base.index);
            let Some(before) = self.promotions.iter().copied().find(|p| p.epoch == at.base.epoch) else { return false };
            at = before;
        }
        pos.index <= last
    }

    /// Returns the response times of successful reads or writes.
    fn responses(&self, reads: bool) -> Vec<u64> {
        let done = self.finished().into_iter().filter(|(_, _, kind, _, outcome, _)| {
            *outcome == Outcome::Done && *kind != OpKind::Poison && (*kind == OpKind::Read) == reads
        });
        done.filter_map(|(position, request, ..)| Some((position, self.issued(request, position)?)))
            .map(|(position, issued)| self.events[position].0.since(self.events[issued].0))
            .collect()
    }

    fn finished(&self) -> Vec<(usize, RequestId, OpKind, u8, Outcome, Pos)> {
        self.notes()
            .filter_map(|(position, _, _, note)| match note {
                Note::Finished { id, kind, key, outcome, version } if !id.is_probe => {
                    Some((position, id, kind, key, outcome, version))
                }
                _ => None,
            })
            .collect()
    }

    /// Returns when a request was issued, unless its client group has stopped since.
    fn issued(&self, request: RequestId, position: usize) -> Option<usize> {
        let client = self.config.layout.clients[usize::from(request.client_group)];
        let issued = self
            .notes()
            .filter(|(p, _, _, note)| *p < position && matches!(note, Note::Issued { id, .. } if *id == request))
            .last()?;
        let stopped = self.statuses(client).any(|(p, _, status)| issued.0 < p && p < position && !status.has_process());
        (!stopped).then_some(issued.0)
    }

    /// Counts the acknowledgements of requests that the surviving log then had at an earlier position too.
    fn duplicates(&self) -> u64 {
        let acknowledged = self.notes().filter_map(|(position, _, _, note)| match note {
            Note::Acknowledged { id, pos, .. } if !id.is_probe => Some((position, id, pos)),
            _ => None,
        });
        let all: Vec<_> = acknowledged.collect();
        let repeats = |&&(now, id, pos): &&(usize, _, Pos)| {
            all.iter().any(|&(then, other, first)| {
                other == id
                    && then < now
                    && first.index < pos.index
                    && self.contains(first, now)
                    && self.contains(pos, now)
            })
        };
        all.iter().filter(repeats).count() as u64
    }

    fn writes(&self) -> Writes {
        // With an ensemble, only the nodes' own notes count, and these runs have none.
        let repeated = if self.config.ensemble().is_some() { 0 } else { self.duplicates() };
        let mut writes = Writes { repeated, ..Writes::default() };
        let (_, stale) = self.stale_holders();
        for (position, id, kind, _, outcome, version) in self.finished() {
            match (kind, outcome) {
                (OpKind::Read, _) => continue,
                (_, Outcome::Done) => writes.acked += 1,
                (_, Outcome::Failed) => writes.failed += 1,
                (_, Outcome::Unknown) => writes.unknown += 1,
            }
            if outcome != Outcome::Done || kind == OpKind::Poison {
                continue;
            }
            let issued = self.issued(id, position).unwrap_or(position);
            let acknowledged = self
                .notes()
                .filter(|(p, _, _, note)| {
                    let is_match = matches!(note, Note::Acknowledged { id: i, pos, .. } if *i == id && *pos == version);
                    is_match && issued < *p && *p < position
                })
                .last();
            writes.by_stale_holders += u64::from(acknowledged.is_some_and(|(p, ..)| stale.contains(&p)));
            let during_dual_master =
                acknowledged.is_some_and(|(p, _, by, _)| self.masters(p).iter().any(|other| other.node != by));
            let lost = !self.contains(version, self.events.len());
            writes.lost += u64::from(lost);
            writes.conflicting += u64::from(lost && during_dual_master);
        }
        writes
    }

    fn reads(&self) -> Reads {
        let mut reads = Reads::default();
        for (position, id, kind, key, outcome, version) in self.finished() {
            if kind != OpKind::Read {
                continue;
            }
            if outcome != Outcome::Done {
                reads.failed += 1;
                continue;
            }
            reads.served += 1;
            let misses = |issued: usize| {
                self.finished().iter().any(|(p, _, k, other, o, written)| {
                    *p < issued && *k == OpKind::Write && *other == key && *o == Outcome::Done && *written > version
                })
            };
            reads.stale += u64::from(self.issued(id, position).is_some_and(misses));
        }
        reads
    }

    // ---- roles -------------------------------------------------------------------------------------

    fn failovers(&self) -> u32 {
        let promotions = &self.promotions;
        let newest_before = |p: &Promotion| self.newest(p.position);
        promotions
            .iter()
            .filter(|p| p.epoch > 1 && newest_before(p).is_some_and(|before| before.node != p.node))
            .count() as u32
    }

    /// Whether a master that was frozen has since shown that it considers its lease valid.
    fn has_acted_since_freeze(&self, node: MachineId, position: usize) -> bool {
        let frozen = self.statuses(node).filter(|(p, _, status)| *p <= position && *status == Status::Frozen).last();
        let Some((frozen, ..)) = frozen.filter(|_| is_leased(self.config)) else { return true };
        self.acts[node.index()].iter().any(|act| frozen < *act && *act <= position)
            || self.promotions.iter().any(|p| p.node == node && frozen < p.position && p.position <= position)
    }

    /// Computes from scratch which nodes can acknowledge writes after some of the events.
    fn writable_masters(&self, events: &[(usize, MachineId, Note)], position: usize) -> Vec<(u32, MachineId)> {
        let data = &self.config.layout.data;
        let up = |node: MachineId| self.status_before(node, position + 1) == Some(Status::Up);
        let started = |node: MachineId| {
            let stopped = self.statuses(node).filter(|(p, _, status)| *p <= position && !status.has_process());
            stopped.last().map_or(0, |(p, ..)| p)
        };
        let notes_of = |node: MachineId| {
            let from = started(node);
            events.iter().filter(move |(p, m, _)| *m == node && from <= *p && *p <= position)
        };
        let mastership = |node: MachineId| {
            let mut mastership = None;
            for (_, _, note) in notes_of(node) {
                match note {
                    Note::BecameMaster { epoch, .. } => mastership = Some((*epoch, [true; 2], false)),
                    Note::SteppedDown { .. } | Note::Follows { .. } => mastership = None,
                    Note::SwitchoverBegan { .. } => {
                        mastership = mastership.map(|(e, [_, has_standbys], d)| (e, [false, has_standbys], d));
                    }
                    Note::SwitchoverFailed { .. } => {
                        mastership = mastership.map(|(e, [_, has_standbys], d)| (e, [true, has_standbys], d));
                    }
                    Note::ShortOfStandbys { on } => {
                        mastership = mastership.map(|(e, [takes_writes, _], d)| (e, [takes_writes, !on], d));
                    }
                    Note::Degraded { on, .. } => mastership = mastership.map(|(e, w, _)| (e, w, *on)),
                    _ => {}
                }
            }
            mastership
        };
        let follows = |node: MachineId| {
            let (mut followed, mut is_following) = (None, false);
            for (_, _, note) in notes_of(node) {
                match note {
                    Note::Follows { master, epoch } => (followed, is_following) = (Some((*master, *epoch)), true),
                    Note::Trusted { master }
                        if followed.is_some_and(|(m, _)| m == *master) && mastership(node).is_none() =>
                    {
                        is_following = true;
                    }
                    Note::BecameMaster { .. } | Note::Decided { .. } | Note::Restoring { .. } => is_following = false,
                    Note::Canvassing { epoch, .. } | Note::Voted { epoch, why: Refusal::None, .. }
                        if self.config.nodes.fencing.epochs && followed.is_some_and(|(_, e)| e < *epoch) =>
                    {
                        is_following = false;
                    }
                    _ => {}
                }
            }
            followed.filter(|_| is_following && up(node))
        };
        let all_sets = events.iter().filter(|(p, ..)| *p <= position).filter_map(|(_, node, note)| match note {
            Note::InSyncSet { set } => Some((*node, *set)),
            _ => None,
        });
        let all_sets: Vec<(MachineId, InSync)> = all_sets.collect();
        let holders = self.first_holders();
        let mut writable = Vec::new();
        for node in data {
            let is_active = up(*node) && self.has_acted_since_freeze(*node, position);
            let Some((epoch, [true, true], degraded)) = mastership(*node).filter(|_| is_active) else { continue };
            let followers: Vec<_> =
                data.iter().filter(|other| *other != node && follows(**other) == Some((*node, epoch))).collect();
            let enough = match self.config.nodes.replication.mode {
                ReplicationMode::Async | ReplicationMode::SharedStorage => true,
                _ if degraded => true,
                ReplicationMode::SemiSync { standbys: needed } => followers.len() >= usize::from(needed),
                ReplicationMode::Sync => {
                    let own = all_sets.iter().rfind(|(sender, _)| sender == node).map(|(_, set)| *set);
                    let set = own.filter(|set| set.epoch == epoch).or(all_sets.iter().map(|(_, set)| *set).max());
                    let members = set.map_or(holders, |set| set.members);
                    let others: Vec<_> =
                        (0..data.len()).filter(|i| members >> i & 1 == 1 && data[*i] != *node).collect();
                    if others.is_empty() {
                        matches!(self.config.nodes.replication.fallback, Fallback::Degrade { .. })
                    } else {
                        others.iter().all(|i| followers.contains(&&data[*i]))
                    }
                }
            };
            if enough {
                writable.push((epoch, *node));
            }
        }
        writable.sort();
        writable
    }

    fn split_brains(&self) -> (u32, u64) {
        let notes: Vec<_> = self
            .notes()
            .filter(|(_, _, machine, note)| note.is_key_event() && self.config.layout.data_index(*machine).is_some())
            .map(|(position, _, machine, note)| (position, machine, note))
            .collect();
        assert!(self.config.layout.data.len() <= SEATS);
        let is_first_act = |position: &usize| {
            self.acts.iter().enumerate().any(|(machine, acts)| {
                let node = MachineId::from_index(machine);
                acts.binary_search(position).is_ok() && !self.has_acted_since_freeze(node, position - 1)
            })
        };
        let changes = self.events.iter().enumerate().filter(|(position, (_, event))| match event {
            Event::Note { note, .. } if note.is_key_event() => true,
            Event::Machine { .. } => true,
            _ => is_first_act(position),
        });
        // The nodes that could acknowledge writes, from each instant on.
        let mut states: Vec<(SimTime, Vec<(u32, MachineId)>)> = Vec::new();
        for (position, (at, _)) in changes {
            let writable = self.writable_masters(&notes, position);
            let pair = if writable.len() < 2 { Vec::new() } else { writable[writable.len() - 2..].to_vec() };
            if states.last().is_none_or(|(_, last)| *last != pair) {
                // A state of zero length is dropped, but still separates the states before and after it.
                states.push((*at, pair));
            }
        }
        let ends: Vec<SimTime> = states.iter().skip(1).map(|(at, _)| *at).chain([self.now]).collect();
        let mut spans = states.iter().zip(ends).filter(|((_, pair), _)| !pair.is_empty());
        let open = states.last().is_some_and(|(from, pair)| !pair.is_empty() && *from == self.now);
        spans.by_ref().fold((u32::from(open), 0), |(count, us), ((from, _), to)| {
            (count + u32::from(to > *from), us + to.since(*from))
        })
    }

    fn node(&self, machine: MachineId) -> NodeMetrics {
        let mut metrics = NodeMetrics::default();
        let changes: Vec<_> = self.statuses(machine).map(|(_, at, status)| (at, status == Status::Up)).collect();
        let ends = changes.iter().skip(1).map(|(at, _)| *at).chain([self.now]);
        let started = changes.iter().position(|(_, up)| *up).unwrap_or(changes.len());
        let (mut repairs, mut repaired_us, mut failing) = (0, 0, 0);
        for ((from, up), to) in changes.iter().zip(ends).skip(started) {
            if *up {
                metrics.up_us += to.since(*from);
                repaired_us += std::mem::take(&mut failing);
            } else {
                metrics.down_us += to.since(*from);
                failing += to.since(*from);
            }
        }
        for pair in changes[started..].windows(2) {
            metrics.failures += u32::from(pair[0].1 && !pair[1].1);
            repairs += u64::from(!pair[0].1 && pair[1].1);
        }
        metrics.mttf_us = (metrics.failures > 0).then(|| metrics.up_us / u64::from(metrics.failures));
        metrics.mttr_us = (repairs > 0).then(|| repaired_us / repairs);
        metrics
    }
}

fn is_leased(config: &Config) -> bool {
    config.nodes.fencing.lease.is_some() || config.cluster().is_some_and(|cluster| cluster.workers.lease.checked)
}

/// Returns all instants at which a span begins or ends, and the present.
fn boundaries<'a>(spans: impl IntoIterator<Item = &'a Span>, now: SimTime) -> Vec<SimTime> {
    let mut boundaries: Vec<SimTime> = spans.into_iter().flat_map(|(from, to)| [*from, to.unwrap_or(now)]).collect();
    boundaries.push(now);
    boundaries.sort();
    boundaries.dedup();
    boundaries
}

/// Whether a span covers the interval between two boundaries.
fn covers((from, to): &Span, between: &[SimTime]) -> bool {
    *from <= between[0] && to.is_none_or(|to| to >= between[1])
}

#[derive(Clone, Copy, Debug)]
struct Promotion {
    position: usize,
    node: MachineId,
    epoch: u32,
    base: Pos,
}
