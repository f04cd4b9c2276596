//! Counts every probe and request once, as served or failed, in slices of 100 ms.
//!
//! A request counts when it finishes, or as failed when the client timeout has passed since it was first sent. Waiting
//! for the timeout alone would show "up" for seconds while every request hangs. So a request that is *overdue* (it has
//! taken 1.5 times as long as usual) counts as failed at once, if there is other evidence of trouble: its stream has
//! gone silent after a fault, or has just had a real failure. If it is then answered in time, the count is corrected.
//!
//! A *stream* is the reads or the writes of one client group to one shard.

use std::collections::VecDeque;

use ha_lab_sim::{Event, Fault, MachineId, Micros, Origin, SimTime, Status};

use super::super::limits;
use super::Degradation;
use crate::ha::limits::{KEYS, SHARDS, SITES};
use crate::ha::message::{Command, OpKind, RequestId};
use crate::ha::note::{Note, Outcome};
use crate::ha::service::{self, Failure};
use crate::ha::{Config, Ha, Impact};

/// The length of a slice.
pub(super) const SLICE_US: Micros = 100_000;
/// The minimum delay beyond the usual latency before a request is overdue. It covers one TCP retransmission.
const MIN_SLACK_US: Micros = 250_000;
/// Consecutive failures after which a stream's next success is a recovery.
const FAILURES_IN_OUTAGE: u32 = 3;
/// For how long a rejection by a rate limit or by load shedding explains failures.
const LIMITED_US: Micros = 1_500_000;

// A set of streams is a `u32`, with one byte for each client group and two bits for each shard.
const _: () = assert!(SITES <= 4 && SHARDS <= 4);
const WRITE_STREAMS: u32 = 0x5555_5555;

/// The probes and requests counted in 100 ms.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Slice {
    pub(super) start: SimTime,
    pub(super) sent: u32,
    pub(super) served: u32,
    pub(super) failed: u32,
    /// The served requests that a fallback answered.
    pub(super) fallbacks: u32,
    /// The sum of the latencies of the served requests.
    pub(super) latency_us: Micros,
    pub(super) served_streams: u32,
    pub(super) failed_streams: u32,
    /// When the newest served request was sent.
    pub(super) served_until: SimTime,
    /// When the earliest failed request was sent, but not before the latest fault.
    pub(super) failing_since: SimTime,
    /// The latest fault or operator command before the failures.
    pub(super) injected_at: Option<SimTime>,
    /// The latest success that followed a failure in its stream.
    pub(super) recovered_at: SimTime,
    /// Whether a service is under a fault that makes it slow rather than stops it.
    pub(super) is_gradual: bool,
}

impl Slice {
    pub(super) fn end(&self) -> SimTime {
        self.start.after(SLICE_US)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct InFlight {
    id: RequestId,
    issued: SimTime,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Stream {
    /// The requests in flight that haven't been counted, oldest first.
    waiting: VecDeque<InFlight>,
    /// The requests in flight that count as failed, with the time at which they do.
    overdue: VecDeque<(InFlight, SimTime)>,
    /// The usual latency: the recent maximum, which decays with each success. It is 0 until the first success.
    usual_us: Micros,
    last_served: SimTime,
    last_failed: SimTime,
    /// The latest failure that can't be corrected.
    last_confirmed: Option<SimTime>,
    failures_in_a_row: u32,
}

/// The requests in flight, and the slices that can still change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Requests {
    timeout_us: Micros,
    shard_of: [u8; KEYS],
    shards: u8,
    clients: Vec<MachineId>,
    streams: Vec<Stream>,
    /// The slices in which anything was counted, oldest first.
    slices: VecDeque<Slice>,
    slice_end: SimTime,
    has_traffic: bool,
    /// The latest fault or operator command.
    injected_at: Option<SimTime>,
    /// Whether that was a fault. During a planned change, requests are held on purpose.
    is_after_fault: bool,
    is_service: bool,
    /// Whether that was a change of a service's load or speed. Its queues then make answers late, and they come in bursts.
    is_gradual: bool,
    /// The machines whose queue is full.
    overloaded: Vec<MachineId>,
    /// When a rate limit or load shedding last rejected a request.
    limited_at: Option<SimTime>,
    /// Whether a fallback answered the request that finishes next.
    is_fallback: bool,
}

impl Requests {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            timeout_us: config.clients.timeout_us,
            shard_of: std::array::from_fn(|key| config.shard_of(key as u8)),
            shards: config.shards(),
            clients: config.layout.clients.clone(),
            streams: vec![Stream::default(); 8 * config.layout.clients.len()],
            slices: VecDeque::new(),
            slice_end: SimTime::from_us(SLICE_US),
            has_traffic: false,
            injected_at: None,
            is_after_fault: false,
            is_service: config.is_service(),
            is_gradual: false,
            overloaded: Vec::new(),
            limited_at: None,
            is_fallback: false,
        }
    }

    #[inline]
    pub(super) fn event(&mut self, at: SimTime, event: &Event<Ha>) {
        match *event {
            Event::Note { note: Note::Issued { id, kind, key }, .. } => {
                self.has_traffic = true;
                self.slice_at(at).sent += 1;
                let stream = self.stream_of(id, kind, key);
                self.streams[stream].waiting.push_back(InFlight { id, issued: at });
            }
            Event::Note { note: Note::Finished { id, kind, key, outcome, .. }, .. } => {
                self.finished(at, self.stream_of(id, kind, key), id, outcome);
                self.is_fallback = false;
            }
            Event::Note { note: Note::Service(note), .. } => match note {
                service::Note::FellBack { .. } => self.is_fallback = true,
                service::Note::Rejected { why: Failure::RateLimited | Failure::Shed, .. } => self.limited_at = Some(at),
                _ => {}
            },
            Event::Note { machine, note: Note::QueueFull { .. }, .. } if !self.overloaded.contains(&machine) => {
                self.overloaded.push(machine);
            }
            Event::Note { machine, note: Note::QueueEased { .. }, .. } => self.overloaded.retain(|m| *m != machine),
            Event::Machine { machine, status, .. } if status != Status::Up => self.stopped(machine),
            Event::Fault { origin, ref fault } if origin != Origin::Process => {
                let impact = Impact::of(fault);
                if impact != Impact::Repair {
                    let slows =
                        matches!(fault, Fault::Slow(..) | Fault::SlowDisk(..) | Fault::Command(_, Command::Load(_)));
                    self.is_gradual = self.is_service && slows;
                    (self.injected_at, self.is_after_fault) = (Some(at), impact == Impact::Harm && !self.is_gradual);
                }
            }
            _ => {}
        }
    }

    fn stream_of(&self, id: RequestId, kind: OpKind, key: u8) -> usize {
        usize::from(8 * id.site + 2 * self.shard_of[usize::from(key)] + u8::from(kind == OpKind::Read))
    }

    /// Handles a machine that has stopped. A stopped client group's requests say nothing about the service.
    fn stopped(&mut self, machine: MachineId) {
        self.overloaded.retain(|other| *other != machine);
        if let Some(group) = self.clients.iter().position(|client| *client == machine) {
            self.streams[8 * group..8 * (group + 1)].fill(Stream::default());
        }
    }

    fn finished(&mut self, now: SimTime, index: usize, id: RequestId, outcome: Outcome) {
        let stream = &mut self.streams[index];
        let waiting = stream.waiting.iter().position(|request| request.id == id);
        let (request, counted_at) = if let Some(request) = waiting.and_then(|place| stream.waiting.remove(place)) {
            (request, None)
        } else {
            let overdue = stream.overdue.iter().position(|(request, _)| request.id == id);
            let Some((request, at)) = overdue.and_then(|place| stream.overdue.remove(place)) else { return };
            (request, Some(at))
        };
        if outcome == Outcome::Done && now.since(request.issued) <= self.timeout_us {
            if counted_at.is_none_or(|at| self.retract_failure(at)) {
                self.count_success(now, index, request);
            }
        } else {
            stream.last_confirmed = Some(now);
            if counted_at.is_none() {
                self.count_failure(now, index, request);
            }
        }
    }

    fn count_success(&mut self, now: SimTime, index: usize, request: InFlight) {
        let latency_us = now.since(request.issued);
        let Stream { failures_in_a_row, last_failed, .. } = self.streams[index];
        if failures_in_a_row >= FAILURES_IN_OUTAGE {
            // Older requests that still hang belong to the outage, and must not degrade the service after it.
            while self.streams[index].waiting.front().is_some_and(|older| older.issued < request.issued) {
                self.count_oldest_as_failed(last_failed, index);
            }
        }
        let stream = &mut self.streams[index];
        stream.usual_us = latency_us.max(stream.usual_us - stream.usual_us / 32).max(1);
        (stream.last_served, stream.failures_in_a_row) = (now, 0);
        let is_fallback = self.is_fallback;
        let slice = self.slice_at(now);
        slice.served += 1;
        slice.fallbacks += u32::from(is_fallback);
        slice.served_streams |= 1 << index;
        slice.latency_us += latency_us;
        slice.served_until = slice.served_until.max(request.issued);
        if failures_in_a_row > 0 {
            slice.recovered_at = now;
        }
    }

    fn count_failure(&mut self, at: SimTime, index: usize, request: InFlight) {
        let stream = &mut self.streams[index];
        stream.last_failed = stream.last_failed.max(at);
        stream.failures_in_a_row = stream.failures_in_a_row.saturating_add(1);
        let injected_at = self.injected_at.filter(|injected_at| *injected_at <= at);
        let since = injected_at.map_or(request.issued, |injected_at| injected_at.max(request.issued)).min(at);
        let slice = self.slice_at(at);
        slice.failing_since = if slice.failed == 0 { since } else { slice.failing_since.min(since) };
        slice.failed += 1;
        slice.failed_streams |= 1 << index;
        slice.injected_at = slice.injected_at.max(injected_at);
    }

    fn count_oldest_as_failed(&mut self, at: SimTime, index: usize) {
        let at = at.max(self.oldest_open_slice());
        let Some(request) = self.streams[index].waiting.pop_front() else { return };
        self.streams[index].overdue.push_back((request, at));
        self.count_failure(at, index, request);
    }

    /// Takes back a failure that was counted at `at`. Returns `false` if that slice is already final.
    fn retract_failure(&mut self, at: SimTime) -> bool {
        let Some(slice) = self.slices.iter_mut().rfind(|slice| slice.start <= at) else { return false };
        slice.failed -= 1;
        if slice.failed == 0 {
            slice.failed_streams = 0;
        }
        true
    }

    /// Returns the slice that contains `at`, and creates it if necessary.
    fn slice_at(&mut self, at: SimTime) -> &mut Slice {
        let start = SimTime::from_us(at.us() - at.us() % SLICE_US);
        let mut place = self.slices.iter().rposition(|slice| slice.start <= start).map_or(0, |place| place + 1);
        if place > 0 && self.slices[place - 1].start == start {
            place -= 1;
        } else {
            self.slices.insert(place, Slice { start, is_gradual: self.is_gradual, ..Slice::default() });
        }
        &mut self.slices[place]
    }

    /// Returns the start of the oldest slice that can still change.
    fn oldest_open_slice(&self) -> SimTime {
        let open_us = self.timeout_us.min(limits::CORRECTION_US).next_multiple_of(SLICE_US) + 2 * SLICE_US;
        SimTime::from_us(self.slice_end.us().saturating_sub(open_us))
    }

    #[inline]
    pub(super) fn is_slice_over(&self, now: SimTime) -> bool {
        now >= self.slice_end
    }

    /// Counts the requests that have timed out or become overdue, and starts the slice that contains `now`.
    pub(super) fn next_slice(&mut self, now: SimTime) {
        let slice_start = SimTime::from_us(self.slice_end.us() - SLICE_US);
        for index in 0..self.streams.len() {
            self.count_late_requests(slice_start, now, index);
        }
        self.slice_end = SimTime::from_us(now.us() - now.us() % SLICE_US + SLICE_US);
    }

    fn count_late_requests(&mut self, slice_start: SimTime, now: SimTime, index: usize) {
        let timeout_us = self.timeout_us;
        while let Some(oldest) = self.streams[index].waiting.front() {
            let stream = &self.streams[index];
            let slack_us = (stream.usual_us / 2).max(MIN_SLACK_US);
            let limit_us = stream.usual_us + slack_us;
            let is_silent = self.is_after_fault
                && now.since(stream.last_served) > slack_us
                && (stream.failures_in_a_row > 0
                    || stream.waiting.get(1).is_some_and(|next| now.since(next.issued) > limit_us));
            // A slow request may just be in a retry, which a probe never is.
            let has_just_failed =
                oldest.id.canary && stream.last_confirmed.is_some_and(|at| now.since(at) <= timeout_us);
            let is_suspect = stream.usual_us > 0 && (is_silent || has_just_failed);
            let deadline = oldest.issued.after(if is_suspect { limit_us.min(timeout_us) } else { timeout_us });
            if deadline >= now {
                break;
            }
            // A silent stream's failures must come after its last success.
            let at = if is_silent { deadline.max(slice_start) } else { deadline };
            self.count_oldest_as_failed(at, index);
        }
        let stream = &mut self.streams[index];
        while stream.overdue.pop_front_if(|(request, _)| now.since(request.issued) > timeout_us).is_some() {
            stream.last_confirmed = Some(now);
        }
    }

    /// Removes and returns the oldest slice, if it can no longer change.
    pub(super) fn take_final_slice(&mut self) -> Option<Slice> {
        let oldest_open = self.oldest_open_slice();
        self.slices.pop_front_if(|slice| slice.start < oldest_open)
    }

    /// Returns the slices that have ended by `now`, but can still change.
    pub(super) fn recent_slices(&self, now: SimTime) -> impl Iterator<Item = &Slice> {
        self.slices.iter().take_while(move |slice| slice.end() <= now)
    }

    pub(super) fn has_traffic(&self) -> bool {
        self.has_traffic
    }

    /// Whether any request has failed for certain at or after `since`.
    pub(super) fn has_failed_since(&self, since: SimTime) -> bool {
        self.streams.iter().any(|stream| stream.last_confirmed >= Some(since))
    }

    /// Finds the pattern in the streams that keep failing, if there are any.
    pub(super) fn degradation(&self, failing: Option<u32>) -> Degradation {
        let scattered = match self.limited_at {
            _ if !self.overloaded.is_empty() => Degradation::Overload,
            Some(at) if self.slice_end.since(at) <= LIMITED_US => Degradation::Limited,
            _ => Degradation::Scattered,
        };
        let Some(failing) = failing else { return scattered };
        let affected = |first: u32, step: u32| {
            (0..4).filter(|index| failing & first << (step * index) != 0).fold(0_u8, |set, index| set | 1 << index)
        };
        let (groups, shards) = (affected(0xff, 8), affected(0x0303_0303, 2));
        if (groups.count_ones() as usize) < self.clients.len() {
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
