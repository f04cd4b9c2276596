//! The load balancer: accepts client requests, picks a worker for each, and monitors the workers' health.
//!
//! Its backends are the machines of [`Layout::data`](crate::ha::Layout::data). For each it tracks active and passive
//! [`health`](super::health), draining, and the requests in flight. A worker gets new requests only if it is healthy,
//! not ejected and not draining. A worker that has just returned gets less than its share for a while (slow start).
//!
//! Invariants: a request is in flight at one worker at a time and, unless retries stay on the same worker, is tried at
//! most once on each. Every request is answered, if only by a timeout. Retries stay within the budget, and ejections
//! within their limit.

use std::rc::Rc;

use ha_lab_sim::{CloseReason, Input, LocalTime, MachineId, Micros, Outbox};

use super::budget::{Grant, RetryTokens};
use super::config::{BalancerConfig, Retries, Strategy};
use super::health::{Checks, Outlier, most_ejected};
use super::strategy::{Candidate, Picker, attempt_rng};
use crate::ha::config::{Config, SystemKind};
use crate::ha::limits::{KEYS, REQUESTS, SITES};
use crate::ha::link::{Link, confirm_refusal};
use crate::ha::message::{Answer, Command, Message, Op, OpKind, RequestId, Timer};
use crate::ha::note::Note;
use crate::ha::system::Ha;

/// The load is measured over this many seconds.
pub const WINDOW: usize = 5;
/// The interval at which the load is sampled.
const LOAD_SAMPLE_US: Micros = 1_000_000;
/// A worker's minimum weight in slow start, in thousandths of its own (Envoy's `min_weight_percent` is 10%).
const MIN_WEIGHT_PERMILLE: u64 = 100;

/// A balancer.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Balancer {
    config: Rc<Config>,
    backends: Vec<Backend>,
    /// Separate pickers for user requests and for probes.
    pickers: [Picker; 2],
    slots: Vec<Option<Forwarded>>,
    tokens: Option<RetryTokens>,
    /// User requests sent to workers, including retries, in each of the last seconds. `sending` counts the current one.
    sent: [u32; WINDOW],
    sending: u32,
    /// Retries since the start.
    retries: u32,
    /// Whether no worker has been available since a request last found none.
    no_worker_available: bool,
    /// Whether the balancer is in panic mode: so few workers are healthy that it uses all of them.
    panic_mode: bool,
}

/// What a balancer knows of one worker.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Backend {
    /// The state of active health checks.
    pub checks: Checks,
    /// The state of passive outlier detection.
    pub outlier: Outlier,
    /// Whether the operator is draining the worker.
    pub draining: bool,
    /// User requests and probes in flight.
    pub active: [u16; 2],
    /// When the worker's slow start began. `None` once it gets its full share.
    warming_since: Option<LocalTime>,
    link: Link,
}

/// A request in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Forwarded {
    client: MachineId,
    id: RequestId,
    attempt: u8,
    op: Op,
    /// The worker of the latest attempt.
    at: u8,
    /// Whether the request is waiting for its retry delay, and so is not at any worker.
    delayed: bool,
    /// Attempts so far.
    tries: u8,
    /// Bit *i*: the request has been tried at worker *i*.
    tried: u8,
    /// Whether an attempt may have taken effect.
    unknown: bool,
    /// The connection's state when the request was sent.
    link: Link,
}

impl Forwarded {
    /// Whether the request is waiting for a response from this worker.
    fn is_at(&self, worker: usize) -> bool {
        !self.delayed && usize::from(self.at) == worker
    }
}

impl Backend {
    /// Whether the worker is healthy, not ejected, and not draining.
    pub fn is_in(&self) -> bool {
        self.checks.is_up() && !self.outlier.is_out() && !self.draining
    }

    /// Whether the worker gets new requests. In panic mode, only draining excludes it.
    fn takes_requests(&self, panic_mode: bool) -> bool {
        self.is_in() || panic_mode && !self.draining
    }

    /// Returns the worker's current share of its full weight, in thousandths. It is below 1000 during slow start.
    pub fn share_permille(&self, now: LocalTime, slow_start_us: Micros) -> u32 {
        let Some(since) = self.warming_since else { return 1_000 };
        (now.since(since) * 1_000 / slow_start_us.max(1)).clamp(MIN_WEIGHT_PERMILLE, 1_000) as u32
    }
}

impl Balancer {
    pub(in crate::ha) fn new(config: Rc<Config>) -> Self {
        let workers = config.layout.data.len();
        let options = options(&config);
        let picker = Picker::new(options.strategy, workers);
        Self {
            backends: vec![Backend::default(); workers],
            pickers: [picker.clone(), picker],
            slots: Vec::new(),
            tokens: options.retries.and_then(|retries| retries.budget).map(RetryTokens::new),
            sent: [0; WINDOW],
            sending: 0,
            retries: 0,
            no_worker_available: false,
            panic_mode: false,
            config,
        }
    }

    /// Returns the state of each worker.
    pub fn backends(&self) -> &[Backend] {
        &self.backends
    }

    /// Whether the balancer is in panic mode, and sends requests to unhealthy workers too.
    pub fn panics(&self) -> bool {
        self.panic_mode
    }

    /// Whether a worker gets new requests.
    pub fn sends_to(&self, backend: &Backend) -> bool {
        backend.takes_requests(self.panic_mode)
    }

    /// Returns the retry budget, if there is one.
    pub fn tokens(&self) -> Option<RetryTokens> {
        self.tokens
    }

    /// Returns the number of user requests sent to workers in the last [`WINDOW`] seconds, including retries.
    pub fn sent_lately(&self) -> u32 {
        self.sent.iter().sum()
    }

    /// Returns the number of retries since the balancer started.
    pub fn retries(&self) -> u32 {
        self.retries
    }

    /// Whether every request has been answered.
    pub(in crate::ha) fn is_idle(&self) -> bool {
        self.slots.iter().all(Option::is_none)
    }

    pub(in crate::ha) fn reconfigure(&mut self, config: Rc<Config>, now: LocalTime) {
        for index in self.backends.len()..config.layout.data.len() {
            self.backends.push(Backend::default());
            self.begin_slow_start(now, index);
        }
        for picker in &mut self.pickers {
            picker.resize(self.backends.len());
        }
        self.config = config;
    }

    pub(in crate::ha) fn step(&mut self, now: LocalTime, input: &Input<Ha>, out: &mut Outbox<Ha>) {
        match *input {
            Input::Start => {
                for index in 0..self.backends.len() {
                    self.check(index, out);
                }
                out.set_timer(Timer::Tally, LOAD_SAMPLE_US, LOAD_SAMPLE_US);
            }
            Input::Timer(Timer::Check(index)) => self.check(usize::from(index), out),
            Input::Timer(Timer::CheckTimeout(index)) => {
                if self.backends[usize::from(index)].checks.missed() {
                    self.checked(now, usize::from(index), false, out);
                }
            }
            Input::Timer(Timer::Ejection(index)) => self.ejection_over(now, usize::from(index), out),
            Input::Timer(Timer::Tally) => self.sample_load(out),
            Input::Timer(Timer::Upstream(slot)) => self.timed_out(now, usize::from(slot), out),
            Input::Timer(Timer::Retry(slot)) => self.retry_after_delay(now, usize::from(slot), out),
            Input::Message { from, ref body, .. } => self.message(now, from, body, out),
            Input::Opened { peer } => {
                if let Some(index) = self.config.layout.data_index(peer) {
                    self.backends[index].link.opened();
                }
            }
            Input::Closed { peer, reason } => self.closed(now, peer, reason, out),
            Input::Command(Command::AddNode(node)) => {
                if let Some(index) = self.config.layout.data_index(node) {
                    self.check(index, out);
                    self.update_panic_mode(out);
                }
            }
            Input::Command(Command::Drain(node)) => self.drain(node, out),
            Input::Command(Command::Ready(node)) => self.ready(now, node, out),
            Input::Timer(_) | Input::Synced(_) | Input::WriteFailed(_) | Input::Command(_) => {}
        }
    }

    fn message(&mut self, now: LocalTime, from: MachineId, body: &Message, out: &mut Outbox<Ha>) {
        match *body {
            Message::Request { id, attempt, op, .. } => self.request(now, from, id, attempt, op, out),
            Message::Response { id, attempt, answer, .. } => {
                let Some(index) = self.config.layout.data_index(from) else { return };
                self.backends[index].link.responded();
                let is_match = |slot: &Option<Forwarded>| {
                    slot.is_some_and(|forwarded| {
                        (forwarded.id, forwarded.attempt) == (id, attempt) && forwarded.is_at(index)
                    })
                };
                // A response that arrives after its timeout is dropped.
                if let Some(slot) = self.slots.iter().position(is_match) {
                    self.attempt_ended(now, slot, answer, out);
                }
            }
            Message::CheckReply { round, well: healthy, .. } => {
                let Some(index) = self.config.layout.data_index(from) else { return };
                if self.backends[index].checks.answered(round) {
                    out.cancel_timer(Timer::CheckTimeout(index as u8));
                    self.checked(now, index, healthy, out);
                }
            }
            _ => {}
        }
    }

    // ---- health --------------------------------------------------------------------------------------

    fn check(&mut self, index: usize, out: &mut Outbox<Ha>) {
        let Some(check) = options(&self.config).check else { return };
        let round = self.backends[index].checks.begin();
        out.datagram(self.config.layout.data[index], Message::Check { round, deep: check.deep });
        out.set_timer(Timer::CheckTimeout(index as u8), check.timeout_us, check.timeout_us);
    }

    /// Counts the result of a health check, and schedules the next one.
    fn checked(&mut self, now: LocalTime, index: usize, healthy: bool, out: &mut Outbox<Ha>) {
        let Some(check) = options(&self.config).check else { return };
        out.set_timer(Timer::Check(index as u8), check.interval_us, check.interval_us);
        if self.backends[index].checks.record(healthy, check) {
            out.note(Note::Health { node: self.config.layout.data[index], up: healthy });
            if healthy {
                self.begin_slow_start(now, index);
            }
            self.update_panic_mode(out);
        }
    }

    /// Enters or leaves panic mode. With most workers out, the rest would collapse under the whole load, and with all
    /// out, the checks themselves may be at fault.
    fn update_panic_mode(&mut self, out: &mut Outbox<Ha>) {
        let threshold = options(&self.config).panic_permille as usize;
        let not_draining = || self.backends.iter().filter(|backend| !backend.draining);
        let panic_mode =
            not_draining().filter(|backend| backend.is_in()).count() * 1_000 < not_draining().count() * threshold;
        if std::mem::replace(&mut self.panic_mode, panic_mode) != panic_mode {
            out.note(Note::Panics { on: panic_mode });
        }
    }

    /// Records the result of a user request. Enough consecutive failures eject the worker, within the limit on
    /// ejections.
    fn record_result(&mut self, index: usize, succeeded: bool, out: &mut Outbox<Ha>) {
        let Some(ejection) = options(&self.config).ejection else { return };
        let ejected = self.backends.iter().filter(|backend| backend.outlier.is_out()).count();
        let has_room = ejected < most_ejected(self.backends.len(), ejection);
        if let Some((failures, for_us)) = self.backends[index].outlier.record(succeeded, has_room, ejection) {
            out.note(Note::Ejected { node: self.config.layout.data[index], failures, for_us });
            out.set_timer(Timer::Ejection(index as u8), for_us, for_us);
            self.update_panic_mode(out);
        }
    }

    fn ejection_over(&mut self, now: LocalTime, index: usize, out: &mut Outbox<Ha>) {
        let Some(ejection) = options(&self.config).ejection else { return };
        if self.backends[index].outlier.period_ended() {
            out.note(Note::Reinstated { node: self.config.layout.data[index] });
            self.begin_slow_start(now, index);
            self.update_panic_mode(out);
        }
        let probation = self.backends[index].outlier.pause_us(ejection);
        if probation > 0 {
            out.set_timer(Timer::Ejection(index as u8), probation, probation);
        }
    }

    /// Begins a returning worker's slow start.
    fn begin_slow_start(&mut self, now: LocalTime, index: usize) {
        self.backends[index].warming_since = (options(&self.config).slow_start_us > 0).then_some(now);
    }

    fn drain(&mut self, node: MachineId, out: &mut Outbox<Ha>) {
        let Some(index) = self.config.layout.data_index(node) else { return };
        if !std::mem::replace(&mut self.backends[index].draining, true) {
            out.note(Note::Draining { node });
            self.update_panic_mode(out);
            self.check_drained(index, out);
        }
    }

    fn ready(&mut self, now: LocalTime, node: MachineId, out: &mut Outbox<Ha>) {
        let Some(index) = self.config.layout.data_index(node) else { return };
        if std::mem::take(&mut self.backends[index].draining) {
            out.note(Note::Ready { node });
            self.update_panic_mode(out);
            self.begin_slow_start(now, index);
        }
    }

    fn check_drained(&self, index: usize, out: &mut Outbox<Ha>) {
        if self.backends[index].draining && self.backends[index].active == [0, 0] {
            out.note(Note::Drained { node: self.config.layout.data[index] });
        }
    }

    fn sample_load(&mut self, out: &mut Outbox<Ha>) {
        self.sent.rotate_right(1);
        self.sent[0] = std::mem::take(&mut self.sending);
        out.set_timer(Timer::Tally, LOAD_SAMPLE_US, LOAD_SAMPLE_US);
    }

    // ---- requests ------------------------------------------------------------------------------------

    fn request(&mut self, now: LocalTime, client: MachineId, id: RequestId, attempt: u8, op: Op, out: &mut Outbox<Ha>) {
        if !id.canary
            && let Some(tokens) = &mut self.tokens
            && tokens.deposit()
        {
            out.note(Note::RetriesStopped { on: false });
        }
        let link = Link::default();
        let forwarded =
            Forwarded { client, id, attempt, op, at: 0, delayed: false, tries: 0, tried: 0, unknown: false, link };
        let slot = match self.slots.iter().position(Option::is_none) {
            Some(slot) => slot,
            None if self.slots.len() < REQUESTS * SITES => {
                self.slots.push(None);
                self.slots.len() - 1
            }
            None => return out.stream(client, Message::Response { id, attempt, answer: Answer::Failed, epoch: 0 }),
        };
        self.slots[slot] = Some(forwarded);
        let picked = self.pick(now, &forwarded);
        self.send(slot, picked, out);
    }

    /// Picks an available worker that has not been tried yet.
    fn pick(&mut self, now: LocalTime, forwarded: &Forwarded) -> Option<u8> {
        let BalancerConfig { strategy, weights, slow_start_us, .. } = options(&self.config);
        let mut candidates = Vec::with_capacity(self.backends.len());
        for (index, backend) in (0_u8..).zip(&mut self.backends) {
            let share = backend.share_permille(now, *slow_start_us);
            if share == 1_000 {
                backend.warming_since = None;
            }
            if backend.takes_requests(self.panic_mode) && forwarded.tried >> index & 1 == 0 {
                let weight = if *strategy == Strategy::Weighted { weights.get(usize::from(index)) } else { None };
                let weight_milli = weight.map_or(share, |weight| weight.saturating_mul(share)).max(1);
                candidates.push(Candidate { index, weight_milli, active: backend.active[0] });
            }
        }
        // Probes cycle through all keys, whereas a user request has its own.
        let key = if forwarded.id.canary {
            u64::from(forwarded.id.ordinal) % (KEYS as u64 - 1)
        } else {
            forwarded.op.key.into()
        };
        let mut rng = attempt_rng(self.config.seed, forwarded.id, forwarded.attempt, forwarded.tries.into());
        self.pickers[usize::from(forwarded.id.canary)].pick(&candidates, key, &mut rng)
    }

    fn send(&mut self, slot: usize, to: Option<u8>, out: &mut Outbox<Ha>) {
        let Some(forwarded) = &mut self.slots[slot] else { return };
        let Some(to) = to else {
            // No worker is available, so fail at once, as HAProxy does with a 503.
            if !std::mem::replace(&mut self.no_worker_available, true) {
                out.note(Note::NobodyIn);
            }
            return self.answer(slot, Answer::Failed, out);
        };
        self.no_worker_available = false;
        let index = usize::from(to);
        (forwarded.at, forwarded.delayed) = (to, false);
        forwarded.tries += 1;
        forwarded.tried |= 1 << to;
        forwarded.link = self.backends[index].link;
        let Forwarded { id, attempt, op, .. } = *forwarded;
        self.backends[index].active[usize::from(id.canary)] += 1;
        self.sending += u32::from(!id.canary);
        out.stream(self.config.layout.data[index], Message::Request { id, attempt, op, epoch: 0 });
        let timeout_us = options(&self.config).timeout_us;
        out.set_timer(Timer::Upstream(slot as u16), timeout_us, timeout_us);
    }

    fn timed_out(&mut self, now: LocalTime, slot: usize, out: &mut Outbox<Ha>) {
        let Some(forwarded) = self.slots[slot] else { return };
        let index = usize::from(forwarded.at);
        // If nothing has arrived on the connection since the request was sent, the worker may be dead.
        let link = &mut self.backends[index].link;
        if link.is_silent_since(forwarded.link) {
            link.closed();
            out.close(self.config.layout.data[index]);
        }
        // Only a balancer that retries by the kind of failure tells a connect timeout from a response timeout.
        let by_kind = options(&self.config).retries.is_some_and(|retries| retries.only_failed_connections);
        let answer = if by_kind && link.never_connected(forwarded.link) { Answer::Refused } else { Answer::Unknown };
        self.attempt_ended(now, slot, answer, out);
    }

    fn closed(&mut self, now: LocalTime, peer: MachineId, reason: CloseReason, out: &mut Outbox<Ha>) {
        let Some(index) = self.config.layout.data_index(peer) else {
            // A client that has disconnected needs no response.
            return;
        };
        let refused = confirm_refusal(peer, reason, out);
        let link = self.backends[index].link;
        self.backends[index].link.closed();
        for slot in 0..self.slots.len() {
            if let Some(forwarded) = self.slots[slot].filter(|forwarded| forwarded.is_at(index)) {
                let answer =
                    if refused && link.refusal_covers(forwarded.link) { Answer::Refused } else { Answer::Unknown };
                self.attempt_ended(now, slot, answer, out);
            }
        }
    }

    /// Finishes an attempt by answering the client or retrying. [`Answer::Refused`] means any failed connection.
    fn attempt_ended(&mut self, now: LocalTime, slot: usize, answer: Answer, out: &mut Outbox<Ha>) {
        let Some(forwarded) = &mut self.slots[slot] else { return };
        let succeeded = matches!(answer, Answer::Done(_));
        forwarded.unknown |= answer == Answer::Unknown && forwarded.op.kind != OpKind::Read;
        let forwarded = *forwarded;
        let index = usize::from(forwarded.at);
        let active = &mut self.backends[index].active[usize::from(forwarded.id.canary)];
        *active = active.saturating_sub(1);
        if !forwarded.id.canary {
            self.record_result(index, succeeded, out);
        }
        self.check_drained(index, out);
        match if succeeded { None } else { self.retry_target(now, &forwarded, answer, out) } {
            Some(to) => self.retry(slot, to, out),
            None => self.answer(slot, answer, out),
        }
    }

    fn retry(&mut self, slot: usize, to: u8, out: &mut Outbox<Ha>) {
        let delay_us = options(&self.config).retries.and_then(|retries| retries.same_worker_after_us);
        let (Some(delay_us), Some(forwarded)) = (delay_us, &mut self.slots[slot]) else {
            return self.send(slot, Some(to), out);
        };
        forwarded.delayed = true;
        out.cancel_timer(Timer::Upstream(slot as u16));
        out.set_timer(Timer::Retry(slot as u16), delay_us, delay_us);
    }

    /// Retries on the same worker even if health checks have since marked it down, like HAProxy. A draining worker is
    /// the exception, because the operator has been told that it gets no more requests.
    fn retry_after_delay(&mut self, now: LocalTime, slot: usize, out: &mut Outbox<Ha>) {
        let Some(forwarded) = self.slots[slot] else { return };
        let to = if self.backends[usize::from(forwarded.at)].draining {
            self.pick(now, &forwarded)
        } else {
            Some(forwarded.at)
        };
        self.send(slot, to, out);
    }

    /// Returns the worker on which to retry a failed request, if it is retried.
    fn retry_target(
        &mut self,
        now: LocalTime,
        forwarded: &Forwarded,
        failure: Answer,
        out: &mut Outbox<Ha>,
    ) -> Option<u8> {
        let Retries { most, writes, only_failed_connections, same_worker_after_us, .. } =
            options(&self.config).retries?;
        if forwarded.tries > most
            || forwarded.unknown && !writes
            || only_failed_connections && failure != Answer::Refused
        {
            return None;
        }
        let to = if same_worker_after_us.is_some() { forwarded.at } else { self.pick(now, forwarded)? };
        let grant = match &mut self.tokens {
            None => Grant::Given,
            // A probe is retried if a user request would be, but takes no token.
            Some(tokens) if forwarded.id.canary => return tokens.has_one().then_some(to),
            Some(tokens) => tokens.withdraw(),
        };
        if grant == Grant::RunOut {
            out.note(Note::RetriesStopped { on: true });
        }
        if grant != Grant::Given {
            return None;
        }
        self.retries += u32::from(!forwarded.id.canary);
        Some(to)
    }

    fn answer(&mut self, slot: usize, answer: Answer, out: &mut Outbox<Ha>) {
        let Some(Forwarded { client, id, attempt, unknown, .. }) = self.slots[slot].take() else { return };
        let answer = match answer {
            Answer::Done(_) => answer,
            _ if unknown => Answer::Unknown,
            // The client would take a refusal for the balancer's own, and switch balancers.
            Answer::Refused => Answer::Failed,
            _ => answer,
        };
        out.cancel_timer(Timer::Upstream(slot as u16));
        out.stream(client, Message::Response { id, attempt, answer, epoch: 0 });
    }
}

fn options(config: &Config) -> &BalancerConfig {
    match &config.system {
        SystemKind::Pool(pool) => &pool.balancer,
        _ => unreachable!("balancers are booted in pools only"),
    }
}
