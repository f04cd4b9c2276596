//! Tells which requests fail while the service is degraded.

use ha_lab_sim::{Event, MachineId, Micros, SimTime, Status};

use super::Degradation;
use super::slice::Slice;
use crate::ha::note::Note;
use crate::ha::service::{self, Failure};
use crate::ha::{Config, Ha};

/// For how long a rejection by a rate limit or by load shedding explains failures.
const LIMITED_US: Micros = 1_500_000;
/// The streams of writes; see `Requests::stream_of`.
const WRITE_STREAMS: u32 = 0x5555_5555;

/// The signs of overload in the trace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Symptoms {
    groups: usize,
    shards: u8,
    /// The machines whose queue is full.
    overloaded: Vec<MachineId>,
    /// When a rate limit or load shedding last rejected a request.
    limited_at: Option<SimTime>,
}

impl Symptoms {
    pub(super) fn new(config: &Config) -> Self {
        Self { groups: config.layout.clients.len(), shards: config.shards(), overloaded: Vec::new(), limited_at: None }
    }

    #[inline]
    pub(super) fn event(&mut self, at: SimTime, event: &Event<Ha>) {
        match *event {
            Event::Note {
                note: Note::Service(service::Note::Rejected { why: Failure::RateLimited | Failure::Shed, .. }),
                ..
            } => self.limited_at = Some(at),
            Event::Note { machine, note: Note::QueueFull { .. }, .. } if !self.overloaded.contains(&machine) => {
                self.overloaded.push(machine);
            }
            Event::Note { machine, note: Note::QueueEased { .. }, .. } => self.overloaded.retain(|m| *m != machine),
            Event::Machine { machine, status, .. } if status != Status::Up => self.overloaded.retain(|m| *m != machine),
            _ => {}
        }
    }

    /// Names the pattern in the streams that keep failing, or else the reason for scattered failures.
    pub(super) fn degradation(&self, now: SimTime, failing: Option<u32>) -> Degradation {
        let scattered = match self.limited_at {
            _ if !self.overloaded.is_empty() => Degradation::Overload,
            Some(at) if now.since(at) <= LIMITED_US => Degradation::Limited,
            _ => Degradation::Scattered,
        };
        let Some(failing) = failing else { return scattered };
        let affected = |first: u32, step: u32| {
            (0..4).filter(|index| failing & first << (step * index) != 0).fold(0_u8, |set, index| set | 1 << index)
        };
        let (groups, shards) = (affected(0xff, 8), affected(0x0303_0303, 2));
        if (groups.count_ones() as usize) < self.groups {
            Degradation::ClientGroups(groups)
        } else if shards.count_ones() < self.shards.into() {
            Degradation::Shards(shards)
        } else if failing & !WRITE_STREAMS == 0 {
            Degradation::ReadsOnly
        } else if failing & WRITE_STREAMS == 0 {
            Degradation::WritesOnly
        } else {
            scattered
        }
    }
}

/// Returns the streams with failures in these slices, if some failed in three and none failed again after a success.
pub(super) fn failing_streams<'a>(slices: impl Iterator<Item = &'a Slice>) -> Option<u32> {
    let (mut once, mut twice, mut thrice, mut recovered) = (0, 0, 0, 0);
    for slice in slices {
        if recovered & slice.failed_streams != 0 {
            return None;
        }
        recovered |= once & slice.served_streams;
        thrice |= twice & slice.failed_streams;
        twice |= once & slice.failed_streams;
        once |= slice.failed_streams;
    }
    (thrice != 0).then_some(once)
}
