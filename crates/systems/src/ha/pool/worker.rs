//! A pool's worker: a number of servers with a bounded queue in front of them.
//!
//! A request is served at once if a server is free, queued if there is room, and rejected otherwise, since a fast
//! failure is better than a late response. A request that has waited too long is still served, because the worker can't
//! know that its client has given up. That is the work that an overloaded pool wastes.
//!
//! Invariants: no more user requests are served concurrently than there are servers, nothing waits while a server is
//! free, and the queue is first in, first out. Probes and deep checks use the same queue and take the same time, but
//! occupy no queue slot and no server (see [`pool`](super)).

use std::collections::VecDeque;
use std::rc::Rc;

use ha_lab_sim::{Domain, Input, LocalTime, MachineId, Micros, Outbox, Rng};

use super::config::{Service, WorkerConfig};
use crate::ha::config::{Config, SystemKind};
use crate::ha::durable::Durable;
use crate::ha::gray::{Gray, GrayFailure};
use crate::ha::limits::{CANARIES_WAITING, WORK_SLOTS};
use crate::ha::message::{Answer, Message, Pos, RequestId, Timer};
use crate::ha::note::Note;
use crate::ha::system::Ha;

/// A worker.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Worker {
    config: Rc<Config>,
    gray: Gray,
    waiting: VecDeque<Job>,
    running: Vec<Option<Job>>,
    /// The user requests in the queue. `busy` counts those being served.
    queued: u16,
    busy: u8,
    /// When the worker started. `None` once it has warmed up.
    started: Option<LocalTime>,
    /// Whether a request has been rejected, and the queue has not been half empty since.
    overflows: bool,
}

/// A request or deep check that is queued or being served.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Job {
    from: MachineId,
    kind: JobKind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum JobKind {
    Request(RequestId, u8),
    /// A deep check: does what a request does.
    Check(u32),
}

impl Job {
    /// Whether the job occupies a queue slot and a server.
    fn uses_capacity(self) -> bool {
        matches!(self.kind, JobKind::Request(id, _) if !id.canary)
    }

    fn answer(self, succeeded: bool, out: &mut Outbox<Ha>) {
        match self.kind {
            JobKind::Request(id, attempt) => {
                let answer = if succeeded { Answer::Done(Pos::default()) } else { Answer::Failed };
                out.stream(self.from, Message::Response { id, attempt, answer, epoch: 0 });
            }
            JobKind::Check(round) => {
                out.datagram(self.from, Message::CheckReply { round, master: false, epoch: 0, well: succeeded });
            }
        }
    }
}

impl Worker {
    pub(in crate::ha) fn new(config: Rc<Config>, durable: &Durable) -> Self {
        Self {
            config,
            gray: Gray::new(durable),
            waiting: VecDeque::new(),
            running: Vec::new(),
            queued: 0,
            busy: 0,
            started: None,
            overflows: false,
        }
    }

    fn options(&self) -> &WorkerConfig {
        match &self.config.system {
            SystemKind::Pool(pool) => &pool.worker,
            _ => unreachable!("workers are booted in pools only"),
        }
    }

    /// Returns the number of servers busy with user requests.
    pub fn busy(&self) -> u8 {
        self.busy
    }

    /// Returns the number of queued user requests.
    pub fn queued(&self) -> u16 {
        self.queued
    }

    /// Whether nothing is queued or being served.
    pub(in crate::ha) fn is_idle(&self) -> bool {
        self.waiting.is_empty() && self.running.iter().all(Option::is_none)
    }

    /// Whether the queue has overflowed, and has not been half empty since.
    pub fn overflows(&self) -> bool {
        self.overflows
    }

    /// Returns the worker's current gray failure, if any.
    pub fn trouble(&self) -> GrayFailure {
        self.gray.trouble
    }

    /// Returns the current service time in thousandths of the usual, which is higher during warm-up.
    pub fn cold_permille(&self, now: LocalTime) -> u32 {
        let (Some(started), Some(warm_up)) = (self.started, self.options().warm_up) else { return 1_000 };
        let left = warm_up.lasts_us.saturating_sub(now.since(started));
        let extra = u64::from(warm_up.permille.saturating_sub(1_000));
        1_000 + (extra * left / warm_up.lasts_us.max(1)) as u32
    }

    pub(in crate::ha) fn step(&mut self, now: LocalTime, input: &Input<Ha>, first: bool, out: &mut Outbox<Ha>) {
        match *input {
            Input::Start => {
                // At the start of a run, workers are already warm.
                self.started = (!first && self.options().warm_up.is_some()).then_some(now);
                self.gray.start(out);
            }
            Input::Message { from, body: Message::Request { id, attempt, .. }, .. } => {
                self.arrive(now, Job { from, kind: JobKind::Request(id, attempt) }, out);
            }
            Input::Message { from, body: Message::Check { round, deep: true }, .. } => {
                self.arrive(now, Job { from, kind: JobKind::Check(round) }, out);
            }
            // A shallow check only tests that the process runs.
            Input::Message { from, body: Message::Check { round, deep: false }, .. } => {
                Job { from, kind: JobKind::Check(round) }.answer(true, out);
            }
            Input::Timer(Timer::Work(slot)) => self.served(now, usize::from(slot), out),
            Input::Command(command) => self.gray.command(command, out, |write, out| _ = out.persist(write)),
            _ => {}
        }
    }

    fn arrive(&mut self, now: LocalTime, job: Job, out: &mut Outbox<Ha>) {
        match self.gray.trouble {
            GrayFailure::Fails => return job.answer(false, out),
            GrayFailure::Hangs => return,
            GrayFailure::None => {}
        }
        let full = self.busy >= self.options().servers && self.queued >= self.options().queue;
        let probes = self.waiting.len() - usize::from(self.queued);
        if full || !job.uses_capacity() && probes >= CANARIES_WAITING {
            if !std::mem::replace(&mut self.overflows, true) {
                out.note(Note::QueueFull { waiting: self.queued });
            }
            return job.answer(false, out);
        }
        self.queued += u16::from(job.uses_capacity());
        self.waiting.push_back(job);
        self.serve(now, out);
    }

    /// Serves from the head of the queue as long as servers are free.
    fn serve(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        while self.busy < self.options().servers {
            let Some(slot) = self.free_slot() else { return };
            let Some(job) = self.waiting.pop_front() else { return };
            if job.uses_capacity() {
                self.queued -= 1;
                self.busy += 1;
            }
            let takes_us = self.service_time_us(now, job);
            self.running[slot] = Some(job);
            out.work(Timer::Work(slot as u16), takes_us);
        }
    }

    fn free_slot(&mut self) -> Option<usize> {
        if let Some(slot) = self.running.iter().position(Option::is_none) {
            return Some(slot);
        }
        // Servers need only a few slots, and probes and checks use the rest.
        (self.running.len() < WORK_SLOTS).then(|| {
            self.running.push(None);
            self.running.len() - 1
        })
    }

    fn service_time_us(&mut self, now: LocalTime, job: Job) -> Micros {
        let WorkerConfig { service_us, service, .. } = *self.options();
        let drawn = match (service, job.kind) {
            // The service time belongs to the request, whichever worker serves it and however often it is retried.
            (Service::Exponential, JobKind::Request(id, _)) => {
                let request_key = u64::from(id.site) | 1 << 16 | u64::from(id.canary) << 17;
                Rng::keyed(self.config.seed, Domain::Request, request_key, id.ordinal.into()).exponential(service_us)
            }
            (Service::Fixed, _) | (_, JobKind::Check(_)) => service_us,
        };
        let cold = self.cold_permille(now);
        if cold == 1_000 {
            self.started = None;
        }
        (drawn.saturating_mul(u64::from(cold)) / 1_000).max(1)
    }

    fn served(&mut self, now: LocalTime, slot: usize, out: &mut Outbox<Ha>) {
        let Some(job) = self.running.get_mut(slot).and_then(Option::take) else { return };
        self.busy -= u8::from(job.uses_capacity());
        match self.gray.trouble {
            GrayFailure::None => job.answer(true, out),
            GrayFailure::Fails => job.answer(false, out),
            GrayFailure::Hangs => {}
        }
        self.serve(now, out);
        if self.overflows && self.queued * 2 <= self.options().queue {
            self.overflows = false;
            out.note(Note::QueueEased { waiting: self.queued });
        }
    }
}
