//! The player's sink, which keeps the metrics, the trace hash, and the events to display.
//!
//! It is in this crate rather than with the player for speed, because every event of a run on the page goes through it.

use std::collections::VecDeque;

use ha_lab_sim::{Event, Origin, Retention, SimTime, Sink, TraceHash};

use super::flights::Flights;
use super::{FateRecorder, InvariantChecker, MetricsRecorder, limits};
use crate::ha::message::Timer;
use crate::ha::note::Note;
use crate::ha::{Config, Ha};

/// An event, when it happened, and its number in the trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecordedEvent {
    /// When the event happened.
    pub at: SimTime,
    /// The number of earlier events in the run.
    pub order: u64,
    /// The event.
    pub event: Event<Ha>,
}

/// The state at one instant, which is cloned into checkpoints.
#[derive(Clone, Debug)]
pub struct RecorderState {
    /// The metrics recorder.
    pub metrics_recorder: MetricsRecorder,
    /// The invariant checker.
    pub invariants: InvariantChecker,
    /// The hash of the trace.
    pub hash: TraceHash,
    /// The messages in flight.
    pub flights: Flights,
    /// Where the latest requests failed.
    pub fates: FateRecorder,
}

/// The events recorded on the whole branch, including those after the playhead.
///
/// `ring` and `story` have no gaps, so an event that recurs in a replay is already there.
#[derive(Clone, Debug)]
pub struct EventLog {
    ring: VecDeque<RecordedEvent>,
    /// The number of the next event to add to the ring.
    ring_next: u64,
    key_events: Vec<RecordedEvent>,
    key_events_next: u64,
    /// Whether old summary events have been dropped.
    pub key_events_cut: bool,
}

/// The sink.
#[derive(Clone, Debug)]
pub struct TraceRecorder {
    /// The state at the current instant.
    pub instant: RecorderState,
    /// The events recorded so far.
    pub memory: EventLog,
    /// The kinds of events seen since this was last read.
    pub heard: SeenEvents,
    /// Whether events bypass the metrics recorder and the invariant checker.
    pub skips_metrics: bool,
}

/// The kinds of events seen in one step.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SeenEvents {
    /// Whether there was an event at which single-stepping stops.
    pub event: bool,
    /// Whether there was a summary event.
    pub key_events: bool,
    /// Whether there was a fault that the user didn't inject, or a change of master. Playback slows down for these.
    pub trouble: bool,
}

impl TraceRecorder {
    /// Creates the recorder before a run.
    pub fn new(config: &Config, seed: u64) -> Self {
        let instant = RecorderState {
            metrics_recorder: MetricsRecorder::new(config),
            invariants: InvariantChecker::new(config),
            hash: TraceHash::new(seed),
            flights: Flights::default(),
            fates: FateRecorder::new(config),
        };
        let memory = EventLog {
            ring: VecDeque::new(),
            ring_next: 0,
            key_events: Vec::new(),
            key_events_next: 0,
            key_events_cut: false,
        };
        Self { instant, memory, heard: SeenEvents::default(), skips_metrics: false }
    }
}

impl Sink<Ha> for TraceRecorder {
    fn event(&mut self, at: SimTime, order: u64, event: &Event<Ha>) {
        if !self.skips_metrics {
            self.instant.metrics_recorder.event(at, order, event);
            self.instant.fates.event(at, event);
            self.instant.invariants.event(at, event, &self.instant.metrics_recorder);
        }
        self.instant.hash.event(at, order, event);
        let is_probe = self.instant.flights.event(at, event);
        let is_key_event = event.tier() == Retention::KeyEvent;
        self.heard.key_events |= is_key_event;
        self.heard.event |= is_key_event || !is_probe && is_step_boundary(event);
        self.heard.trouble |= is_failure(event);
        self.memory.record(RecordedEvent { at, order, event: *event }, is_key_event);
    }
}

/// Whether single-stepping stops at this event.
fn is_step_boundary(event: &Event<Ha>) -> bool {
    match event {
        Event::Fired { timer, .. } => !matches!(timer, Timer::Probe | Timer::Request(_)),
        Event::Note { note, .. } => !is_probe_note(note),
        Event::Synced { .. } => false,
        _ => true,
    }
}

fn is_probe_note(note: &Note) -> bool {
    matches!(note, Note::Issued { id, .. } | Note::Finished { id, .. } | Note::Acknowledged { id, .. } if id.is_probe)
}

fn is_failure(event: &Event<Ha>) -> bool {
    match event {
        Event::Fault { origin, .. } => !matches!(origin, Origin::Hand),
        Event::Note { note, .. } => {
            matches!(note, Note::Suspected { .. } | Note::BecameMaster { .. } | Note::SwitchoverBegan { .. })
        }
        _ => false,
    }
}

impl EventLog {
    fn record(&mut self, recorded: RecordedEvent, is_key_event: bool) {
        if recorded.order == self.ring_next {
            if self.ring.len() == limits::RING {
                self.ring.pop_front();
            }
            self.ring.push_back(recorded);
            self.ring_next += 1;
        }
        if recorded.order >= self.key_events_next {
            self.key_events_next = recorded.order + 1;
            if is_key_event {
                if self.key_events.len() == limits::KEY_EVENTS {
                    self.key_events.drain(..limits::KEY_EVENTS / 4);
                    self.key_events_cut = true;
                }
                self.key_events.push(recorded);
            }
        }
    }

    /// Returns a copy that has only the summary events before number `order`, and records only summary events.
    #[must_use]
    pub fn summary_before(&self, order: u64) -> Self {
        let key_events = self.key_events[..self.key_events(order).1].to_vec();
        Self { ring: VecDeque::new(), ring_next: u64::MAX, key_events, key_events_next: order, ..*self }
    }

    /// Whether the ring stays free of gaps if the run continues from event number `order`.
    pub fn reaches(&self, order: u64) -> bool {
        (self.ring_begin()..=self.ring_next).contains(&order)
    }

    /// Prepares for the run to continue from event number `order`.
    pub fn resume_at(&mut self, order: u64) {
        if !self.reaches(order) {
            self.ring.clear();
            self.ring_next = order;
        }
    }

    /// Discards the events from number `order` on, because the run will differ from there.
    pub fn forget_from(&mut self, order: u64) {
        self.ring.truncate(self.ring.partition_point(|recorded| recorded.order < order));
        self.ring_next = self.ring_next.min(order);
        self.key_events.truncate(self.key_events.partition_point(|recorded| recorded.order < order));
        self.key_events_next = self.key_events_next.min(order);
    }

    /// Returns the number of the first event in the ring.
    fn ring_begin(&self) -> u64 {
        self.ring.front().map_or(self.ring_next, |recorded| recorded.order)
    }

    /// Returns the events in the ring before number `order`, oldest first.
    pub fn ring(&self, order: u64) -> impl DoubleEndedIterator<Item = &RecordedEvent> + ExactSizeIterator {
        self.ring.range(..self.ring.partition_point(|recorded| recorded.order < order))
    }

    /// Returns all events in the ring, including those after the playhead, oldest first.
    pub fn whole_ring(&self) -> impl DoubleEndedIterator<Item = &RecordedEvent> + ExactSizeIterator {
        self.ring.iter()
    }

    /// Returns the summary events, and how many of them are before event number `order`.
    pub fn key_events(&self, order: u64) -> (&[RecordedEvent], usize) {
        (&self.key_events, self.key_events.partition_point(|recorded| recorded.order < order))
    }
}
