//! The load, errors and latency of a service's tiers, as their callers see them. Probes and operations on `x` don't count.
//!
//! Each retry is a call of its own, so a tier's load can exceed the clients' request rate.

use std::collections::VecDeque;
use std::sync::Arc;

use ha_lab_sim::{Event, Fault, MachineId, Micros, SimTime, Sink};
use litemap::LiteMap;
use serde::Serialize;

use super::limits;
use crate::ha::Ha;
use crate::ha::message::{Command, Kind};
use crate::ha::note::Note;
use crate::ha::own_value::OwnRequest;
use crate::ha::service::{self, CallResult, Failure, FallbackKind};

const SECOND_US: Micros = 1_000_000;
/// The most calls for `x` that are remembered until they end. A proxy's never do.
const OWN_CALLS: usize = 32;
/// By how much a call's length on its caller's clock may differ from the times of its events.
const CLOCK_ERROR_US: Micros = 500;

/// The calls on one link, or to some machines.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Calls {
    /// Calls that were sent. The other counts are of calls that have ended; a proxy doesn't report those.
    pub sent: u64,
    /// Calls that were answered. At a cache, these are the hits.
    pub served: u64,
    /// Cache misses.
    pub misses: u64,
    /// Calls that failed.
    pub failed: u64,
    /// The total response time of the calls that were answered or missed.
    pub response_us: Micros,
    /// The total time of the calls that failed.
    pub failed_us: Micros,
}

impl Calls {
    fn plus(self, other: Self) -> Self {
        Self {
            sent: self.sent + other.sent,
            served: self.served + other.served,
            misses: self.misses + other.misses,
            failed: self.failed + other.failed,
            response_us: self.response_us + other.response_us,
            failed_us: self.failed_us + other.failed_us,
        }
    }

    /// Returns the mean response time, if any call was answered.
    pub fn mean_response_us(&self) -> Option<Micros> {
        self.response_us.checked_div(self.served + self.misses)
    }
}

/// What happened in a period.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TierCounts {
    links: LiteMap<(MachineId, MachineId), Calls>,
    failures: LiteMap<(MachineId, Failure), u64>,
    fallbacks: LiteMap<FallbackKind, u64>,
    requests: u64,
}

impl TierCounts {
    /// Returns each caller and server that had calls between them.
    pub fn links(&self) -> impl Iterator<Item = (MachineId, MachineId, Calls)> {
        self.links.iter().map(|((from, to), calls)| (*from, *to, *calls))
    }

    /// Returns the calls to these machines.
    pub fn calls_to(&self, servers: &[MachineId]) -> Calls {
        self.links().filter(|(_, to, _)| servers.contains(to)).map(|link| link.2).fold(Calls::default(), Calls::plus)
    }

    /// Returns the calls that these machines made.
    pub fn calls_from(&self, callers: &[MachineId]) -> Calls {
        self.links().filter(|(from, ..)| callers.contains(from)).map(|link| link.2).fold(Calls::default(), Calls::plus)
    }

    /// Returns where calls failed, why, and how many. A rejection is listed at the machine that rejects, and any other failure at
    /// the server that was called. An error response thus appears at every server that passes it on.
    pub fn failures(&self) -> impl Iterator<Item = (MachineId, Failure, u64)> {
        self.failures.iter().map(|((machine, why), count)| (*machine, *why, *count))
    }

    /// Returns how many of the clients' requests each fallback answered.
    pub fn fallbacks(&self) -> impl Iterator<Item = (FallbackKind, u64)> {
        self.fallbacks.iter().map(|(kind, count)| (*kind, *count))
    }

    /// Returns how many requests the clients have issued, not counting retries.
    pub fn requests(&self) -> u64 {
        self.requests
    }

    fn add(&mut self, other: &Self) {
        self.requests += other.requests;
        for (from, to, calls) in other.links() {
            let sum = self.links.entry((from, to)).or_default();
            *sum = sum.plus(calls);
        }
        for (machine, why, count) in other.failures() {
            *self.failures.entry((machine, why)).or_default() += count;
        }
        for (kind, count) in other.fallbacks() {
            *self.fallbacks.entry(kind).or_default() += count;
        }
    }

    fn note(&mut self, machine: MachineId, note: service::Note) {
        match note {
            service::Note::Called { to, took_us, result } => {
                let calls = self.links.entry((machine, to)).or_default();
                match result {
                    CallResult::Served => calls.served += 1,
                    CallResult::Miss => calls.misses += 1,
                    CallResult::Failed(why) => {
                        calls.failed += 1;
                        calls.failed_us += took_us;
                        return *self.failures.entry((to, why)).or_default() += 1;
                    }
                }
                calls.response_us += took_us;
            }
            service::Note::Rejected { why, .. } => *self.failures.entry((machine, why)).or_default() += 1,
            service::Note::FellBack { kind } => *self.fallbacks.entry(kind).or_default() += 1,
            _ => {}
        }
    }
}

/// Records the traffic between a service's tiers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TierRecorder {
    /// The number of the second that `current` covers.
    second: u64,
    current: TierCounts,
    /// The seconds before the current one, the latest first.
    previous: VecDeque<Arc<TierCounts>>,
    /// The number of the first whole second since the users' load was changed.
    steady_from: u64,
    /// All seconds before the current one.
    earlier: TierCounts,
    /// The caller, server and start of the latest calls for `x`. The note about a call's end doesn't name its request.
    own_calls: VecDeque<(MachineId, MachineId, SimTime)>,
}

impl TierRecorder {
    /// The period that [`recent`](Self::recent) covers.
    pub const RECENT_US: Micros = 2 * SECOND_US;

    /// Returns the counts of the last whole second before `now`, which must not be before the last event.
    pub fn last_second(&self, now: SimTime) -> TierCounts {
        self.second_before(now, 1).cloned().unwrap_or_default()
    }

    /// Returns the counts of the last two whole seconds before `now`, which vary less than those of one.
    pub fn recent(&self, now: SimTime) -> TierCounts {
        let mut recent = self.second_before(now, 2).cloned().unwrap_or_default();
        recent.add(&self.last_second(now));
        recent
    }

    /// Returns the calls per second that `select` picks, and their sum, over the latest seconds in which they were steady.
    ///
    /// Requests arrive at random, so one second of a load of 150/s can have 174. The period ends at a change of the load,
    /// and at a second whose calls or failures differ by more than three standard deviations, so changes show at once.
    pub fn steady_calls(&self, now: SimTime, select: &dyn Fn(&TierCounts) -> Calls) -> (u64, Calls) {
        let calls = |age: u64| self.second_before(now, age).map_or_default(select);
        let longest = (now.us() / SECOND_US).saturating_sub(self.steady_from).min(limits::STEADY_SECONDS as u64);
        let (mut sum, mut seconds) = (calls(1), 1);
        while seconds < longest {
            let older = calls(seconds + 1);
            let agrees = |one: u64, all: u64| (one * seconds).abs_diff(all).pow(2) <= 9 * seconds * (one + all);
            if !agrees(older.sent, sum.sent) || !agrees(older.failed, sum.failed) {
                break;
            }
            (sum, seconds) = (sum.plus(older), seconds + 1);
        }
        ((sum.sent + seconds / 2) / seconds, sum)
    }

    /// Returns the counts of the second that is `age` before the one of `now`, if they are known.
    fn second_before(&self, now: SimTime, age: u64) -> Option<&TierCounts> {
        match age.checked_sub((now.us() / SECOND_US).saturating_sub(self.second))? {
            0 => Some(&self.current),
            age => self.previous.get(age as usize - 1).map(Arc::as_ref),
        }
    }

    /// Returns the counts since the start of the run.
    pub fn total(&self) -> TierCounts {
        let mut total = self.earlier.clone();
        total.add(&self.current);
        total
    }

    pub(super) fn record(&mut self, at: SimTime, event: &Event<Ha>) {
        match event {
            Event::Sent { from, to, brief, .. }
                if matches!(brief.kind, Kind::ReadRequest | Kind::WriteRequest) && !brief.is_probe =>
            {
                if OwnRequest::of_ordinal(brief.number).is_some() {
                    self.own_calls.push_front((*from, *to, at));
                    self.own_calls.truncate(OWN_CALLS);
                } else {
                    self.counts_at(at).links.entry((*from, *to)).or_default().sent += 1;
                }
            }
            Event::Note { note: Note::Issued { id, .. }, .. } if !id.is_probe && id.own().is_none() => {
                self.counts_at(at).requests += 1;
            }
            Event::Note { machine, note: Note::Service(note), .. } if !self.ends_own_call(at, *machine, *note) => {
                self.counts_at(at).note(*machine, *note);
            }
            Event::Fault { fault: Fault::Command(_, Command::Load(_)), .. } => {
                self.steady_from = at.us().div_ceil(SECOND_US);
            }
            _ => {}
        }
    }

    /// Whether a note is about the end of a call for `x`, which is then forgotten.
    fn ends_own_call(&mut self, at: SimTime, machine: MachineId, note: service::Note) -> bool {
        match note {
            service::Note::Called { to, took_us, .. } => {
                let index = self.own_calls.iter().position(|&(caller, server, sent)| {
                    (caller, server) == (machine, to) && at.since(sent).abs_diff(took_us) <= CLOCK_ERROR_US
                });
                index.and_then(|index| self.own_calls.remove(index)).is_some()
            }
            service::Note::Rejected { id, .. } => id.own().is_some(),
            _ => false,
        }
    }

    /// Returns the approximate size of the recent seconds' counts.
    pub(super) fn bytes(&self) -> usize {
        // The capacity of a list doubles as it grows.
        let links: usize = self.previous.iter().map(|second| second.links.len().next_power_of_two()).sum();
        links * size_of::<((MachineId, MachineId), Calls)>()
    }

    fn counts_at(&mut self, at: SimTime) -> &mut TierCounts {
        if at.us() / SECOND_US != self.second {
            self.earlier.add(&self.current);
            for _ in 0..(at.us() / SECOND_US - self.second).min(limits::STEADY_SECONDS as u64 + 1) {
                self.previous.push_front(Arc::new(std::mem::take(&mut self.current)));
            }
            self.previous.truncate(limits::STEADY_SECONDS);
            self.second = at.us() / SECOND_US;
        }
        &mut self.current
    }
}

impl Sink<Ha> for TierRecorder {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        self.record(at, event);
    }
}
