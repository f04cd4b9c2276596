//! The chain of events of an outage, from its fault to its end.

use std::mem::discriminant;

use ha_lab_engine::causes::Harm;
use ha_lab_engine::event_chain::{self, Cause, CauseKind};
use ha_lab_engine::explain::key_events;
use ha_lab_engine::player::{Player, RecordedEvent};
use ha_lab_sim::Event;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::service;
use ha_lab_systems::sort;

use crate::analysis::diagnosis::Diagnosis;
use crate::inspector::spacetime::EventKind;

/// The maximum number of events that are listed besides the causes of the failover.
const MAX_OTHER_EVENTS: usize = 12;

impl Diagnosis {
    /// Returns the events that decided the outage, oldest first: its faults and repairs, the causes of its failover, and the changes of
    /// route. Probes are left out, because they only measure the outage. For a split brain, the events end where it began.
    pub fn chain(&self, player: &Player) -> Vec<Cause> {
        let (began, split) =
            (self.harm.began(), if let Harm::SplitBrain(split) = self.harm { Some(split) } else { None });
        // An incident ends when its last failed request is sent, which may be just before the event that ends it.
        let timeout_us = if matches!(self.harm, Harm::Outage(_)) { player.scenario().clients.timeout_us } else { 0 };
        let until = split.map_or(self.until.after(timeout_us), |split| split.from);
        let events = key_events(player, self.trigger.fault.map_or(began, |(at, _)| at.min(began)), until);
        let is_node =
            |record: &RecordedEvent| record.event.machine().is_some_and(|id| player.run().layout().data.contains(&id));
        let is_kind = |record: &RecordedEvent, kind| EventKind::of(record.at, &record.event) == Some(kind);
        let promotion = events.iter().rfind(|record| is_kind(record, EventKind::Promotion) && is_node(record));
        let last = promotion.or_else(|| events.iter().rfind(|record| is_kind(record, EventKind::Election)));
        let mut chain = last.map(|record| event_chain::chain(player, record.order)).unwrap_or_default();
        if let Some(began) = split.and_then(|split| event_chain::split_brain_began(player, &split)) {
            chain.extend(event_chain::chain(player, began));
        }
        let is_listed = |record: &&RecordedEvent| match record.event {
            Event::Fault { .. } => true,
            Event::Note { note, .. } => {
                matches!(
                    note,
                    Note::Routed { .. }
                        | Note::Health { .. }
                        | Note::Ejected { .. }
                        | Note::Degraded { .. }
                        | Note::QueueFull { .. }
                        | Note::Service(_)
                )
            }
            _ => false,
        };
        let others: Vec<&RecordedEvent> = if player.world().config().is_service() {
            first_of_each_kind(events.iter().filter(is_listed))
        } else {
            events.iter().filter(is_listed).take(MAX_OTHER_EVENTS).collect()
        };
        chain.extend(others.into_iter().map(|record| Cause {
            at: record.at,
            order: record.order,
            event: record.event,
            how: CauseKind::Did,
        }));
        chain.retain(|cause| !is_probe(cause));
        sort::by_key(&mut chain, |cause| cause.order);
        chain.dedup_by_key(|cause| cause.order);
        chain
    }
}

/// Returns one event for each instant with faults, and the first of each kind of note. All machines of a tier report the same.
fn first_of_each_kind<'a>(events: impl Iterator<Item = &'a RecordedEvent>) -> Vec<&'a RecordedEvent> {
    let is_like = |first: &RecordedEvent, later: &RecordedEvent| match (first.event, later.event) {
        (Event::Fault { .. }, Event::Fault { .. }) => first.at == later.at,
        (Event::Note { note: Note::Service(first), .. }, Event::Note { note: Note::Service(later), .. }) => {
            match (first, later) {
                (service::Note::Breaker { state, .. }, service::Note::Breaker { state: other, .. }) => state == other,
                (service::Note::Vrrp { .. } | service::Note::UsesFront { .. } | service::Note::Program { .. }, _) => {
                    first == later
                }
                _ => discriminant(&first) == discriminant(&later),
            }
        }
        (Event::Note { note: first, .. }, Event::Note { note: later, .. }) => {
            discriminant(&first) == discriminant(&later)
        }
        _ => false,
    };
    let mut firsts: Vec<&RecordedEvent> = Vec::new();
    for record in events {
        if firsts.len() < MAX_OTHER_EVENTS && !firsts.iter().any(|first| is_like(first, record)) {
            firsts.push(record);
        }
    }
    firsts
}

fn is_probe(cause: &Cause) -> bool {
    match cause.event {
        Event::Note { note: Note::Issued { id, .. } | Note::Finished { id, .. }, .. } => id.canary,
        Event::Sent { brief, .. } | Event::Arrived { brief, .. } => brief.canary,
        _ => cause.how == CauseKind::Request,
    }
}
