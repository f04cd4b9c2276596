//! The rows of the user's writes and reads of `x`, and those of a split brain.

mod request;

use ha_lab_sim::{Event, MachineId, SimTime, Sink};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::{Kind, OpKind, RequestId};
use ha_lab_systems::ha::note::{Note as TraceNote, Outcome};
use ha_lab_systems::ha::own_value::DELAY_US;
use ha_lab_systems::measure::{Operation, OperationState, SplitBrain};

use self::request::Request;
use super::choice::{Candidates, Group, Rank};
use super::excerpt::{Excerpt, Wanted};
use super::failover::{self, Failover};
use super::subject::went_wrong;
use super::{Arrow, Detail, Note, Promotion, Step, limits, payload};
use crate::player::{Player, RecordedEvent};

/// Returns all that the figure of the operations up to index `last` could show.
pub(super) fn of_own_value(player: &Player, last: usize, from: SimTime) -> Candidates {
    let all: Vec<&Operation> =
        player.metrics_recorder().operations()[..=last].iter().filter(|it| it.at >= from).collect();
    let Some(&target) = all.last() else { return Candidates::default() };
    let missed = missed_write(&all, target);
    let filler =
        all.iter().copied().rfind(|it| it.request.is_read && it.value == target.value && !is_cached(player, it));
    let mut operations = all[all.len().saturating_sub(limits::OPERATIONS)..].to_vec();
    for needed in missed.into_iter().chain(filler.filter(|_| is_cached(player, target))) {
        if !operations.contains(&needed) {
            operations.insert(operations.partition_point(|other| other.at < needed.at), needed);
        }
    }

    let end = end_of(player, target);
    let mut promotions = Promotion::all(player);
    promotions.retain(|it| it.shard == 0 && player.run().layout().data.contains(&it.machine));
    promotions.retain(|it| (operations[0].at..=end).contains(&it.record.at));
    let recent = &promotions[promotions.len().saturating_sub(limits::PROMOTIONS)..];
    let failovers: Vec<Failover> = recent.iter().map(|promotion| Failover::of(player, *promotion)).collect();

    let mut wanted = Wanted::default();
    for operation in &operations {
        wanted
            .add(operation.at, operation.ended.map_or(player.now(), |ended| ended.after(DELAY_US + limits::MARGIN_US)));
    }
    for failover in &failovers {
        failover.ask(&mut wanted);
        wanted.readings.push(failover.at());
        wanted.readings.extend(failover.fault().map(|fault| fault.at));
    }
    wanted.readings.extend(target.ended);
    wanted.readings.clone().into_iter().for_each(|at| wanted.add(at, at));
    let excerpt = Excerpt::of(player, wanted);

    let requests: Vec<Request> =
        operations.iter().filter_map(|it| Request::of_operation(player, &excerpt, it)).collect();
    let is_needed = |request: &&Request| request.operation == Some(target) || request.operation == missed;
    let mut candidates = Candidates {
        requests: requests.iter().filter(is_needed).map(|request| request.id).collect(),
        earlier: requests.iter().rev().filter(|request| !is_needed(request)).map(|request| request.id).collect(),
        ends: requests.iter().filter(is_needed).flat_map(Request::ends).collect(),
        groups: Vec::new(),
    };
    // A copy matters if its receiver later serves a read, or becomes master.
    let readers = operations.iter().filter(|it| it.request.is_read).filter_map(|read| read.node);
    let users: Vec<MachineId> = readers.chain(recent.iter().map(|promotion| promotion.machine)).collect();
    candidates.groups.extend(requests.iter().flat_map(|request| request.groups(&users)));
    for failover in &failovers {
        let before = || requests.iter().filter(|request| request.issued.order < failover.promotion.record.order);
        // A request that goes to the new master needs the promotion to make sense.
        let next = || requests.iter().find(|request| request.issued.order > failover.promotion.record.order);
        let Some(owner) = before().rfind(is_needed).or_else(next).or_else(|| before().next_back()) else { continue };
        let mut groups = failover.groups(&excerpt, false);
        for request in &requests {
            let news = request.discarders().flat_map(|machine| failover.news_for(&excerpt, machine));
            groups.push(Group { request: Some(request.id), ..Group::new(Rank::Cause, news.collect()) });
        }
        candidates
            .groups
            .extend(groups.into_iter().map(|group| Group { request: group.request.or(Some(owner.id)), ..group }));
        candidates.ends.extend(Some(failover.promotion.machine).filter(|_| is_needed(&owner)));
    }
    if let Some(last) = requests.iter().find(|request| request.operation == Some(target)) {
        let write = requests.iter().find(|request| request.operation == missed.or(Some(target)));
        candidates.groups.extend(reasons(player, &excerpt, last, write, &failovers));
    }
    candidates
}

/// Returns the write that a stale read has missed.
fn missed_write<'a>(operations: &[&'a Operation], read: &Operation) -> Option<&'a Operation> {
    let is_missed =
        |write: &&Operation| write.state.is_acknowledged() && write.ended < Some(read.at) && write.value != read.value;
    operations.iter().copied().rfind(is_missed).filter(|_| read.state == OperationState::Stale)
}

fn is_cached(player: &Player, read: &Operation) -> bool {
    read.node.is_some_and(|node| player.run().layout().service.caches.contains(&node))
}

/// Returns when an operation's fate was decided: for a lost write when it was lost, and otherwise when it ended.
fn end_of(player: &Player, operation: &Operation) -> SimTime {
    let ended = operation.ended.unwrap_or(player.now());
    if !matches!(operation.state, OperationState::Lost | OperationState::Disputed | OperationState::Restored) {
        return ended;
    }
    let mut later = player.metrics_recorder().failovers().iter().filter(|it| it.shard == 0 && it.at >= operation.at);
    let first = later.clone().next().map_or(ended, |failover| failover.at);
    later.find(|failover| failover.lost > 0).map_or(first, |failover| failover.at).max(ended)
}

/// Returns what explains the last operation besides its own messages. `write` is that operation, or the write that it has missed.
fn reasons(
    player: &Player,
    excerpt: &Excerpt,
    last: &Request,
    write: Option<&Request>,
    failovers: &[Failover],
) -> Vec<Group> {
    let Some(operation) = last.operation.filter(|operation| went_wrong(operation)) else { return Vec::new() };
    let mut steps = Vec::new();
    if matches!(operation.state, OperationState::Failed | OperationState::Unknown) {
        steps.extend(last.finished().into_iter().flat_map(|finished| failover::faults_behind(player, finished)));
    }
    // The fill that a stale hit returns.
    if let Some(hit) = last.served_by().filter(|_| is_cached(player, operation)) {
        let mut fills = excerpt.messages.iter().filter(|it| it.brief.kind == Kind::CacheUpdate && it.to == hit.from);
        let fill = fills.rfind(|fill| fill.value == hit.value && fill.arrived().is_some_and(|it| it < hit.sent));
        steps.extend(fill.map(|fill| Step::Arrow(Arrow::of(fill))));
    }
    let mut groups = vec![Group::new(Rank::Subject, steps)];
    let Some((write, value)) =
        write.and_then(|it| Some((it, it.operation.filter(|it| it.state.is_acknowledged())?.value?)))
    else {
        return groups;
    };
    let lacks = |node: MachineId, record: RecordedEvent, read_at: SimTime| {
        let was_sent =
            write.messages().any(|it| payload::is_copy(it.brief.kind) && it.to == node && it.sent.order < record.order);
        let is_missing = excerpt.value(read_at, node).is_some_and(|held| held < value);
        let is_written =
            write.served_by().is_some_and(|answer| answer.sent.order < record.order && answer.from != node);
        (is_written && is_missing && !was_sent).then(|| {
            Step::Note(Note { machine: Some(node), detail: Detail::NotReplicated(value), ..Note::of(&record) })
        })
    };
    let at_fault =
        failovers.iter().find_map(|it| it.fault().and_then(|fault| lacks(it.promotion.machine, fault, fault.at)));
    let at_read = || {
        let (answer, ended) = (last.served_by().filter(|_| operation.request.is_read)?, operation.ended?);
        lacks(answer.from, request::sent_event(answer), ended).filter(|_| failovers.is_empty())
    };
    groups.push(Group::new(Rank::Cause, at_fault.or_else(at_read).into_iter().collect()));
    groups.push(Group::new(Rank::Cause, write.removal().into_iter().collect()));
    groups
}

/// Returns all that the figure of a split brain could show.
pub(super) fn of_split_brain(player: &Player, split: &SplitBrain) -> Candidates {
    let is_master = |it: &Promotion| {
        it.shard == split.shard
            && it.record.at <= split.from
            && (0..2).any(|side| (it.machine, it.epoch()) == (split.nodes[side], Some(split.epochs[side])))
    };
    let promotion = Promotion::all(player).into_iter().rfind(is_master);
    let failover = promotion.map(|promotion| Failover::of(player, promotion));
    let writes = acknowledged_writes(player, split);

    let mut wanted = Wanted { requests: writes.iter().map(|write| write.id).collect(), ..Wanted::default() };
    for write in &writes {
        wanted.add(write.issued, write.ended);
    }
    if let Some(failover) = &failover {
        failover.ask(&mut wanted);
    }
    let excerpt = Excerpt::of(player, wanted);

    let requests: Vec<Request> = writes.iter().filter_map(|write| Request::of(player, &excerpt, write.id)).collect();
    let mut groups: Vec<Group> = failover.iter().flat_map(|failover| failover.groups(&excerpt, false)).collect();
    groups.extend(requests.iter().flat_map(|request| request.groups(&split.nodes)));
    for step in groups.iter_mut().flat_map(|group| &mut group.steps) {
        if let Step::Arrow(arrow) = step {
            arrow.names_epoch |= arrow.first().brief.kind == Kind::Done && split.nodes.contains(&arrow.first().from);
        }
    }
    // It can also begin later than the promotion, for example when the old master comes back.
    let began = player.story().iter().rfind(|it| it.at == split.from && matches!(it.event, Event::Fault { .. }));
    groups.push(Group::new(Rank::Subject, began.map(super::faults::step).into_iter().collect()));
    let ends = requests.iter().flat_map(Request::ends).chain(split.nodes).collect();
    Candidates { groups, requests: requests.iter().map(|request| request.id).collect(), ends, ..Candidates::default() }
}

/// A write that a node has acknowledged to its client.
#[derive(Clone, Copy)]
struct Write {
    id: RequestId,
    node: Option<MachineId>,
    issued: SimTime,
    ended: SimTime,
}

/// Returns a write that each master has acknowledged during a split brain: the user's, or else a client's, or else a probe.
fn acknowledged_writes(player: &Player, split: &SplitBrain) -> Vec<Write> {
    let until = split.until.unwrap_or(player.now()).min(player.now());
    let mut search = WriteSearch { split, pending: Vec::new(), found: Vec::new() };
    for node in split.nodes {
        let is_own = |it: &&Operation| {
            it.state.is_acknowledged() && it.node == Some(node) && (split.from..=until).contains(&it.at)
        };
        if let Some(own) = player.metrics_recorder().operations().iter().find(is_own).filter(|_| split.shard == 0) {
            let before = SimTime::from_us(own.at.us().saturating_sub(1));
            player.tell_again(before, (own.ended.unwrap_or(until), u64::MAX), &mut search);
        }
    }
    let has_both = |search: &WriteSearch| search.found.iter().filter(|write| !write.id.canary).count() == 2;
    player.tell_until(split.from, (until.min(split.from.after(limits::SPLIT_US)), u64::MAX), &mut search, has_both);
    search.found
}

struct WriteSearch<'a> {
    split: &'a SplitBrain,
    pending: Vec<Write>,
    /// The best write of each node so far.
    found: Vec<Write>,
}

impl Sink<Ha> for WriteSearch<'_> {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        let Event::Note { machine, lane, note } = *event else { return };
        match note {
            TraceNote::Issued { id, kind: OpKind::Write, .. } if at >= self.split.from => {
                self.pending.push(Write { id, node: None, issued: at, ended: at });
            }
            TraceNote::Acknowledged { id, .. } if lane == self.split.shard && self.split.nodes.contains(&machine) => {
                self.pending.iter_mut().filter(|write| write.id == id).for_each(|write| write.node = Some(machine));
            }
            TraceNote::Finished { id, outcome, .. } => {
                let write =
                    self.pending.iter().rfind(|write| write.id == id).map(|write| Write { ended: at, ..*write });
                self.pending.retain(|write| write.id != id);
                let Some(write) = write.filter(|write| outcome == Outcome::Done && write.node.is_some()) else {
                    return;
                };
                let worth = |write: &Write| (write.id.own().is_some(), !write.id.canary);
                self.found.retain(|other| other.node != write.node || worth(other) >= worth(&write));
                if self.found.iter().all(|other| other.node != write.node) {
                    self.found.push(write);
                }
            }
            _ => {}
        }
    }
}
