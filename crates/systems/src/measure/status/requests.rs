//! Counts every request once, in the slice in which it was first sent.
//!
//! A request is served if it succeeds within one client timeout, on whichever attempt. It has failed as soon as it ends
//! otherwise, or that time has passed. Until then it is pending. The stored counts never contain a guess.

use std::collections::VecDeque;

use ha_lab_sim::{Event, Fault, MachineId, Micros, Origin, SimTime, Status};

use super::count::{Count, UNIT};
use super::slice::{Request, SLICE_US, Slice};
use super::stream::{Guess, Stream, Trouble};
use crate::ha::limits::{CLIENT_GROUPS, KEYS, SHARDS};
use crate::ha::message::{Command, OpKind, RequestId};
use crate::ha::note::{Note, Outcome};
use crate::ha::{Config, FaultDescriptor, Ha, Impact, service};

/// The users' requests per second from which they time an outage well enough, so that probes don't count.
const DENSE_LOAD: u64 = 40;
/// For how long after the client timeout a failure is a reason to expect more.
const TROUBLE_US: Micros = 500_000;
const OPEN: &str = "a slice with a request in flight is open";

// A set of streams is a `u32`, with one byte for each client group and two bits for each shard.
const _: () = assert!(CLIENT_GROUPS <= 4 && SHARDS <= 4);

/// A client group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Group {
    machine: MachineId,
    is_up: bool,
    load_permille: u32,
    /// The number of its first request since it last stopped. `None` until it has sent one.
    first_request: Option<u32>,
}

/// The requests in flight, and the slices that can still change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Requests {
    timeout_us: Micros,
    mean_gap_us: Option<Micros>,
    shard_of: [u8; KEYS],
    groups: Vec<Group>,
    /// The weight of each stream's probes, if all client groups have the same load.
    weights: Vec<u64>,
    streams: Vec<Stream>,
    /// The slices in which anything was sent, from the oldest one with a request in flight. The client timeout bounds them.
    slices: VecDeque<Slice>,
    slice_end: SimTime,
    has_traffic: bool,
    /// The users' requests that succeeded after the client timeout.
    late: u64,
    /// In a service or a pool: the clients' retries that the next request or probe adds to its slice.
    retries: Option<u32>,
    /// When a request that counts last failed.
    failed_at: Option<SimTime>,
    /// The latest fault or operator command.
    injected_at: Option<SimTime>,
    /// Whether that can make requests hang. Load and slow machines only delay them, and so does a planned change.
    can_hang: bool,
    /// The longest time that an overdue request has taken to succeed since then.
    longest_wait_us: Micros,
    /// Whether a fallback answered the request that finishes next.
    is_fallback: bool,
}

impl Requests {
    pub(super) fn new(config: &Config) -> Self {
        let group =
            |machine: &MachineId| Group { machine: *machine, is_up: true, load_permille: 1_000, first_request: None };
        Self {
            timeout_us: config.clients.timeout_us,
            mean_gap_us: config.clients.mean_gap_us,
            shard_of: std::array::from_fn(|key| config.shard_of(key as u8)),
            groups: config.layout.clients.iter().map(group).collect(),
            weights: probe_weights(config),
            streams: vec![Stream::default(); 8 * config.layout.clients.len()],
            slices: VecDeque::new(),
            slice_end: SimTime::from_us(SLICE_US),
            has_traffic: false,
            late: 0,
            retries: config.has_tiers().then_some(0),
            failed_at: None,
            injected_at: None,
            can_hang: false,
            longest_wait_us: 0,
            is_fallback: false,
        }
    }

    #[inline]
    pub(super) fn event(&mut self, at: SimTime, event: &Event<Ha>) {
        match *event {
            Event::Note { note: Note::Issued { id, kind, key }, .. } => {
                self.sent(at, self.stream_of(id, kind, key), id);
            }
            Event::Note { note: Note::Finished { id, kind, key, outcome, .. }, .. } => {
                self.finished(at, self.stream_of(id, kind, key), id, outcome);
                self.is_fallback = false;
            }
            Event::Note { note: Note::Service(service::Note::FellBack { .. }), .. } => self.is_fallback = true,
            Event::Sent { from, ref brief, .. }
                if let Some(retries) = &mut self.retries
                    && brief.is_retry() =>
            {
                *retries += u32::from(self.groups.iter().any(|group| group.machine == from));
            }
            Event::Machine { machine, status, .. } => self.machine_changed(at, machine, status),
            Event::Fault { origin, ref fault } if origin != Origin::Process => self.injected(at, fault),
            _ => {}
        }
    }

    fn stream_of(&self, id: RequestId, kind: OpKind, key: u8) -> usize {
        usize::from(8 * id.client_group + 2 * self.shard_of[usize::from(key)] + u8::from(kind == OpKind::Read))
    }

    /// Returns the loads of the running client groups, in thousandths of the usual.
    fn loads(&self) -> impl Iterator<Item = u64> {
        self.groups.iter().filter(|group| group.is_up).map(|group| group.load_permille.into())
    }

    fn probe_weight(&self, stream: usize) -> u64 {
        let own = u64::from(self.groups[stream / 8].load_permille) * self.loads().count() as u64;
        (self.weights[stream] * own).checked_div(self.loads().sum()).unwrap_or(self.weights[stream])
    }

    fn sent(&mut self, now: SimTime, index: usize, id: RequestId) {
        let permille: u64 = self.loads().sum();
        let is_sparse = is_light_load(self.mean_gap_us, permille);
        let gap_us = self.mean_gap_us.and_then(|gap_us| (gap_us * 1_000).checked_div(permille));
        let count = match (id.is_probe, is_sparse) {
            (false, _) => Count::REQUEST,
            (true, true) => Count::probe(self.probe_weight(index)),
            (true, false) => Count::default(),
        };
        // A stream that users never use is not a part of the service.
        let stream = u32::from(!id.is_probe || self.weights[index] > 0) << index;
        let overdue_at = now.after(self.streams[index].overdue_after_us().min(self.timeout_us));
        let (ordinal, injected_at) = (id.ordinal, self.injected_at);
        self.streams[index].push(id, Request { ordinal, stream, count, is_sparse, sent: now, overdue_at, injected_at });
        if !id.is_probe {
            self.groups[usize::from(id.client_group)].first_request.get_or_insert(ordinal);
        }
        self.has_traffic = true;
        let retries = self.retries.as_mut().map_or(0, std::mem::take);
        let slice = self.current_slice(now);
        slice.retries += retries;
        (slice.is_sparse, slice.gap_us) = (is_sparse, gap_us);
        slice.sent += count.all;
        slice.requests += u32::from(!id.is_probe);
    }

    fn finished(&mut self, now: SimTime, index: usize, id: RequestId, outcome: Outcome) {
        match self.streams[index].take(id) {
            Some(request) if outcome == Outcome::Done && now.since(request.sent) <= self.timeout_us => {
                return self.count_success(now, index, &request);
            }
            Some(request) => self.count_failure(now, index, &request),
            None => {}
        }
        let is_counted =
            self.groups[usize::from(id.client_group)].first_request.is_some_and(|first| first <= id.ordinal);
        self.late += u64::from(outcome == Outcome::Done && !id.is_probe && is_counted);
    }

    fn count_success(&mut self, now: SimTime, index: usize, request: &Request) {
        let has_recovered = self.streams[index].served(now, request);
        if now > request.overdue_at {
            self.longest_wait_us =
                self.longest_wait_us.max(now.since(request.sent.max(self.injected_at.unwrap_or_default())));
        }
        let slice = slice_of(&mut self.slices, request).expect(OPEN);
        slice.serve(request, now.since(request.sent), self.is_fallback);
        if has_recovered && request.stream != 0 {
            // Under a dense load, the availability must stay the share of requests that were served, however long they waited.
            let is_prompt = request.is_sparse || now <= request.overdue_at;
            slice.recovered_at = slice.recovered_at.max(if is_prompt { now } else { request.sent });
        }
    }

    fn count_failure(&mut self, now: SimTime, index: usize, request: &Request) {
        self.streams[index].failed(request);
        if request.count.all > 0 {
            self.failed_at = Some(now);
        }
        slice_of(&mut self.slices, request).expect(OPEN).fail(request);
    }

    /// Leaves out the requests of a client group that stops, because they say nothing about the service.
    fn machine_changed(&mut self, now: SimTime, machine: MachineId, status: Status) {
        let Some(index) = self.groups.iter().position(|group| group.machine == machine) else { return };
        self.current_slice(now).changes_load = true;
        let group = &mut self.groups[index];
        group.is_up = status == Status::Up;
        if group.is_up {
            return;
        }
        group.first_request = None;
        if !status.has_process() {
            group.load_permille = 1_000;
        }
        for stream in &mut self.streams[8 * index..8 * (index + 1)] {
            for request in std::mem::take(stream).in_flight().filter(|request| request.count.all > 0) {
                slice_of(&mut self.slices, request).expect(OPEN).sent -= 1;
            }
        }
    }

    fn injected(&mut self, now: SimTime, fault: &Fault<Ha>) {
        if let Fault::Command(machine, Command::Load(permille)) = *fault
            && let Some(group) = self.groups.iter_mut().find(|group| group.machine == machine)
        {
            group.load_permille = permille;
            self.current_slice(now).changes_load = true;
        }
        let impact = Impact::of(fault);
        if impact != Impact::Repair {
            let slows = FaultDescriptor::of(fault).only_slows;
            let hangs_already = self.can_hang && self.in_flight().any(|request| request.overdue_at <= now);
            (self.injected_at, self.can_hang) = (Some(now), hangs_already || impact == Impact::Harm && !slows);
            self.longest_wait_us = 0;
            self.streams.iter_mut().for_each(|stream| stream.hit(now));
        }
    }

    fn current_slice(&mut self, now: SimTime) -> &mut Slice {
        let start = Slice::start_of(now);
        if self.slices.back().is_none_or(|last| last.start < start) {
            self.slices.push_back(Slice { start, ..Slice::default() });
        }
        self.slices.back_mut().expect("there is a slice")
    }

    #[inline]
    pub(super) fn is_slice_over(&self, now: SimTime) -> bool {
        now >= self.slice_end
    }

    /// Counts the requests that have timed out, and starts the slice that contains `now`.
    pub(super) fn next_slice(&mut self, now: SimTime) {
        for index in 0..self.streams.len() {
            while let Some(request) = self.streams[index].take_timed_out(now, self.timeout_us) {
                self.count_failure(now, index, &request);
            }
        }
        self.slice_end = Slice::start_of(now).after(SLICE_US);
    }

    /// Removes and returns the oldest slice, if all its requests and probes have ended. Call it after `next_slice`.
    pub(super) fn take_final_slice(&mut self) -> Option<Slice> {
        let open_from = self.streams.iter().filter_map(Stream::oldest).min().unwrap_or(self.slice_end);
        self.slices.pop_front_if(|slice| slice.end() <= open_from && slice.end() < self.slice_end)
    }

    /// Returns the slices that have ended by `now` but aren't final, with the outcomes that are known.
    pub(super) fn open_slices(&self, now: SimTime) -> VecDeque<Slice> {
        let mut slices: VecDeque<Slice> = self.slices.iter().take_while(|slice| slice.end() <= now).copied().collect();
        for request in self.in_flight().filter(|request| self.has_timed_out(now, request)) {
            if let Some(slice) = slice_of(&mut slices, request) {
                slice.fail(request);
            }
        }
        slices
    }

    /// Like [`open_slices`](Self::open_slices), but only those requests are pending for which it is too early to guess.
    pub(super) fn guessed_slices(&self, now: SimTime) -> VecDeque<Slice> {
        let has_just_failed = self.failed_at.is_some_and(|at| now.since(at) <= self.timeout_us + TROUBLE_US);
        // One slow request may be chance.
        let are_several_overdue = || self.in_flight().filter(|request| request.overdue_at <= now).nth(1).is_some();
        let trouble = match () {
            () if has_just_failed => Trouble::Failures,
            () if self.can_hang && are_several_overdue() => Trouble::Fault { longest_wait_us: self.longest_wait_us },
            () => Trouble::None,
        };
        let mut slices = self.open_slices(now);
        for (request, guess) in self.streams.iter().flat_map(|stream| stream.guesses(now, trouble)) {
            match (slice_of(&mut slices, request).filter(|_| !self.has_timed_out(now, request)), guess) {
                (Some(slice), Guess::Fails) => slice.fail(request),
                (Some(slice), Guess::Succeeds) => slice.serve(request, now.since(request.sent), false),
                _ => {}
            }
        }
        slices
    }

    fn in_flight(&self) -> impl Iterator<Item = &Request> {
        self.streams.iter().flat_map(Stream::in_flight)
    }

    fn has_timed_out(&self, now: SimTime, request: &Request) -> bool {
        now.since(request.sent) > self.timeout_us
    }

    pub(super) fn has_traffic(&self) -> bool {
        self.has_traffic
    }

    pub(super) fn late(&self) -> u64 {
        self.late
    }

    /// Whether any request has failed for certain at or after `since`.
    pub(super) fn has_failed_since(&self, since: SimTime) -> bool {
        self.failed_at >= Some(since)
    }
}

/// Returns the weight of each stream's probes: the stream's part of its client group's load, relative to an equal part.
fn probe_weights(config: &Config) -> Vec<u64> {
    let keys = u16::from(config.first_probe_key());
    let weight = |stream: u8| {
        let (client_group, shard, is_read) = (stream / 8, stream % 8 / 2, stream % 2 == 1);
        let shards = (0..config.shards()).filter(|shard| config.uses_shard(client_group, *shard)).count() as u64;
        let is_in_shard =
            |drawn: &u16| config.shard_of(config.item_of_group(client_group, *drawn, keys) as u8) == shard;
        let reads = u64::from(config.clients.read_permille);
        let of_kind = 2 * UNIT * if is_read { reads } else { 1_000 - reads } / 1_000;
        of_kind * shards * (0..keys).filter(is_in_shard).count() as u64 / u64::from(keys)
    };
    (0..8 * config.layout.clients.len() as u8).map(weight).collect()
}

fn slice_of<'a>(slices: &'a mut VecDeque<Slice>, request: &Request) -> Option<&'a mut Slice> {
    let index = slices.binary_search_by_key(&Slice::start_of(request.sent), |slice| slice.start).ok()?;
    slices.get_mut(index)
}

/// Whether probes count, if the loads of the client groups add up to `permille`.
pub(in super::super) fn is_light_load(mean_gap_us: Option<Micros>, permille: u64) -> bool {
    // The gap is rounded to microseconds.
    mean_gap_us.is_none_or(|gap_us| permille * 1_000 < DENSE_LOAD * (gap_us - 1))
}
