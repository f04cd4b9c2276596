//! A worker: a number of servers with a bounded queue in front of them. App servers and cache nodes are built on it.
//!
//! A request is served at once if a server is free, queued if there is room, and rejected otherwise, since a fast
//! failure is better than a late response. Without load shedding or a deadline, a request that has waited too long is
//! still served, because the worker can't know that its client has given up. That is the work that an overloaded pool wastes.
//!
//! Invariants: a user request starts only on a free server, nothing waits while a server is
//! free, and the queue is first in, first out. Probes and deep checks use the same queue and take the same time, but
//! occupy no queue slot and no server (see [`pool`](super)).

use std::rc::Rc;

use ha_lab_sim::{Domain, Input, LocalTime, MachineId, Micros, Outbox, Rng};

use super::config::{Service, WorkerConfig};
use crate::ha::config::{Config, SystemKind};
use crate::ha::inspect::Role;
use crate::ha::limits::{Limit, WORK_SLOTS};
use crate::ha::message::{Answer, Command, Message, Pos, Timer};
use crate::ha::note::Note;
use crate::ha::parts::caller::Call;
use crate::ha::parts::durable::Durable;
use crate::ha::parts::gray::{Gray, GrayFailure};
use crate::ha::parts::shutdown::Stop;
use crate::ha::program::Program;
use crate::ha::protection::{Admission, has_passed};
use crate::ha::service::{self, Failure, Hop, Reporter};
use crate::ha::system::Ha;
use crate::ha::wait::{Goal, Query, Wait};

/// A worker.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Worker {
    seed: u64,
    options: WorkerConfig,
    /// The hop on which the worker is called.
    hop: Hop,
    /// Whether requests go on to a data system.
    has_side_effects: bool,
    reporter: Reporter,
    gray: Gray,
    admission: Admission<Job>,
    running: Vec<Option<Job>>,
    /// When the worker started. `None` once it has warmed up.
    started: Option<LocalTime>,
    /// When the queue overflowed. `None` once it has been half empty again.
    overflowed: Option<LocalTime>,
}

/// A request or deep check that is queued or being served.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Job {
    from: MachineId,
    arrived: LocalTime,
    kind: JobKind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum JobKind {
    Request(Call),
    /// A deep check: does what a request does.
    Check(u32),
}

impl Job {
    fn request(self) -> Option<Call> {
        if let JobKind::Request(call) = self.kind { Some(call) } else { None }
    }

    /// Whether the job occupies no queue slot and no server.
    fn is_probe(self) -> bool {
        self.request().is_none_or(|call| call.id.is_probe)
    }

    fn answer(self, answer: Answer, out: &mut Outbox<Ha>) {
        match self.kind {
            JobKind::Request(Call { id, attempt, .. }) => {
                out.stream(self.from, Message::Response { id, attempt, answer, epoch: 0 });
            }
            JobKind::Check(round) => {
                out.datagram(
                    self.from,
                    Message::CheckReply { round, master: false, epoch: 0, well: answer.is_success() },
                );
            }
        }
    }
}

impl Worker {
    #[inline(never)]
    pub(in crate::ha) fn new(config: &Config, options: WorkerConfig, hop: Hop, durable: &Durable) -> Self {
        Self {
            seed: config.seed,
            options,
            hop,
            has_side_effects: config.service.is_some() && hop == Hop::Backends,
            reporter: Reporter::new(config),
            gray: Gray::new(durable),
            admission: Admission::new(options.servers.into(), options.queue, options.rate_limit),
            running: Vec::new(),
            started: None,
            overflowed: None,
        }
    }

    pub(in crate::ha) fn set_options(&mut self, options: WorkerConfig) {
        self.options = options;
        self.admission.set_limits(options.servers.into(), options.queue, options.rate_limit);
    }

    /// Returns the worker's options.
    pub fn options(&self) -> &WorkerConfig {
        &self.options
    }

    /// Returns the number of servers busy with user requests.
    pub fn busy(&self) -> u8 {
        self.admission.busy() as u8
    }

    /// Returns the number of queued user requests.
    pub fn queued(&self) -> u16 {
        self.admission.queued()
    }

    /// Returns the rate limit's tokens, and how many its bucket can hold.
    pub fn bucket(&self, now: LocalTime) -> Option<(u32, u32)> {
        self.admission.bucket(now)
    }

    /// Returns the number of user requests that have been queued for longer than this.
    pub fn queued_for(&self, now: LocalTime, wait_us: Micros) -> usize {
        self.admission.jobs().take_while(|job| now.since(job.arrived) > wait_us).count()
    }

    /// Returns whether each queued request is a retry, starting with the oldest.
    pub fn queued_retries(&self) -> impl Iterator<Item = bool> {
        self.admission.jobs().map(|job| matches!(job.kind, JobKind::Request(call) if call.attempt > 0))
    }

    /// Whether the queue has overflowed, and has not been half empty since.
    pub fn overflows(&self) -> bool {
        self.overflowed.is_some()
    }

    /// Returns the current service time in thousandths of the usual, which is higher during warm-up.
    pub fn cold_permille(&self, now: LocalTime) -> u32 {
        let (Some(started), Some(warm_up)) = (self.started, self.options.warm_up) else { return 1_000 };
        let left = warm_up.lasts_us.saturating_sub(now.since(started));
        let extra = u64::from(warm_up.permille.saturating_sub(1_000));
        1_000 + (extra * left / warm_up.lasts_us.max(1)) as u32
    }

    /// Handles an input. Returns the slot of a job that has spent its service time, and keeps its server until it is finished.
    pub(in crate::ha) fn advance(
        &mut self,
        now: LocalTime,
        input: &Input<Ha>,
        first: bool,
        out: &mut Outbox<Ha>,
    ) -> Option<u16> {
        match *input {
            Input::Start => {
                // At the start of a run, workers are already warm.
                self.started = (!first && self.options.warm_up.is_some()).then_some(now);
                self.gray.start(out);
            }
            Input::Message { from, body: Message::Request { id, attempt, op, deadline_us, .. }, .. } => {
                let call =
                    Call { attempt, deadline: deadline_us.map(|left_us| now.after(left_us)), ..Call::new(id, op) };
                self.arrive(now, Job { from, arrived: now, kind: JobKind::Request(call) }, out);
            }
            Input::Message { from, body: Message::Check { round, deep }, .. } => {
                let job = Job { from, arrived: now, kind: JobKind::Check(round) };
                // A shallow check only tests that the process runs.
                if deep { self.arrive(now, job, out) } else { job.answer(Answer::Done(Pos::default()), out) }
            }
            Input::Timer(Timer::Work(slot)) => return Some(slot),
            Input::Command(Command::Set(..)) => self.serve(now, out),
            Input::Command(command) => self.gray.command(command, out, |write, out| _ = out.persist(write)),
            _ => {}
        }
        None
    }

    /// Returns the call that the request in a slot makes to another server. A check makes none.
    pub(in crate::ha) fn call(&self, slot: u16) -> Option<Call> {
        Some(Call { owner: slot, ..self.running[usize::from(slot)]?.request()? })
    }

    fn arrive(&mut self, now: LocalTime, job: Job, out: &mut Outbox<Ha>) {
        match self.gray.trouble {
            GrayFailure::Fails => return job.answer(Answer::Failed, out),
            GrayFailure::Hangs => return,
            GrayFailure::None => {}
        }
        self.shed(now, out);
        let Err(why) = self.admission.arrive(now, job, job.is_probe(), out) else { return self.serve(now, out) };
        if why == Failure::QueueFull && !self.overflows() {
            self.overflowed = Some(now);
            out.note(Note::QueueFull { waiting: self.queued() });
        }
        self.reject(job, why, out);
        if let (Failure::QueueFull, Some(since), Some(limit_us)) = (why, self.overflowed, self.options.crash_after_us)
            && now.since(since) >= limit_us
        {
            out.note(Note::Service(service::Note::OutOfMemory));
            out.exit();
        }
    }

    fn reject(&self, job: Job, why: Failure, out: &mut Outbox<Ha>) {
        if let Some(call) = job.request() {
            self.reporter.rejected(call.id, why, out);
        }
        job.answer(Answer::Failed, out);
    }

    /// Rejects the jobs at the head of the queue that have waited too long.
    fn shed(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        while let Some(&job) = self.admission.oldest() {
            let why = if has_passed(job.request().and_then(|call| call.deadline), now) {
                Failure::DeadlinePassed
            } else if self.options.shed_after_us.is_some_and(|limit_us| now.since(job.arrived) > limit_us) {
                Failure::Shed
            } else {
                return;
            };
            self.admission.remove(|_| true);
            self.reject(job, why, out);
        }
    }

    /// Serves from the head of the queue as long as servers are free.
    fn serve(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        loop {
            self.shed(now, out);
            let Some(job) = self.admission.next() else { return };
            let slot = self.running.iter().position(Option::is_none).unwrap_or(self.running.len());
            if job.is_probe() && slot >= WORK_SLOTS {
                out.note(Note::LimitReached(Limit::Calls));
                job.answer(Answer::Failed, out);
                continue;
            }
            if slot == self.running.len() {
                self.running.push(None);
            }
            let takes_us = self.service_time_us(now, job);
            self.running[slot] = Some(job);
            out.work(Timer::Work(slot as u16), takes_us);
        }
    }

    fn service_time_us(&mut self, now: LocalTime, job: Job) -> Micros {
        let WorkerConfig { service_us, service, .. } = self.options;
        let drawn = match (service, job.request()) {
            // The service time belongs to the request, whichever worker of the tier serves it and however often it is retried.
            (Service::Exponential, Some(Call { id, .. })) => {
                let tier = if self.hop == Hop::Backends { 0 } else { self.hop as u64 };
                let request_key = u64::from(id.client_group) | 1 << 16 | u64::from(id.is_probe) << 17 | tier << 18;
                Rng::keyed(self.seed, Domain::Request, request_key, id.ordinal.into()).exponential(service_us)
            }
            (Service::Fixed, _) | (_, None) => service_us,
        };
        let cold = self.cold_permille(now);
        if cold == 1_000 {
            self.started = None;
        }
        (drawn.saturating_mul(u64::from(cold)) / 1_000).max(1)
    }

    /// Answers the job in a slot, and frees its server.
    pub(in crate::ha) fn finish(&mut self, now: LocalTime, slot: u16, answer: Answer, out: &mut Outbox<Ha>) {
        let Some(job) = self.running.get_mut(usize::from(slot)).and_then(Option::take) else { return };
        self.admission.release(job.is_probe());
        match self.gray.trouble {
            GrayFailure::None => job.answer(answer, out),
            // A write may have reached the data system by now.
            GrayFailure::Fails if self.has_side_effects => job.answer(Answer::Unknown, out),
            GrayFailure::Fails => job.answer(Answer::Failed, out),
            GrayFailure::Hangs => {}
        }
        self.serve(now, out);
        if self.overflows() && self.queued() * 2 <= self.options.queue {
            self.overflowed = None;
            out.note(Note::QueueEased { waiting: self.queued() });
        }
    }
}

impl Program for Worker {
    /// Handles an input, and answers a request as soon as it has spent its service time.
    fn step(&mut self, now: LocalTime, input: Input<Ha>, first: bool, _: &mut Rng, out: &mut Outbox<Ha>) {
        if let Some(slot) = self.advance(now, &input, first, out) {
            self.finish(now, slot, Answer::Done(Pos::default()), out);
        }
    }

    fn reconfigure(&mut self, config: Rc<Config>, _: LocalTime) {
        match (config.dependency(), &config.system) {
            (Some(dependency), _) => self.set_options(dependency.worker),
            (None, SystemKind::Pool(pool)) => self.set_options(pool.worker),
            (None, _) => {}
        }
    }

    fn stop(&self) -> Stop {
        Stop::WhenIdle { is_idle: self.admission.is_empty() && self.running.iter().all(Option::is_none) }
    }

    fn role(&self) -> Role {
        Role::Worker
    }

    fn trouble(&self) -> GrayFailure {
        self.gray.trouble
    }

    fn wait(&self, query: Query<'_>) -> Wait {
        let has_no_token = self.bucket(query.now).is_some_and(|(tokens, _)| tokens == 0);
        let is_saturated = has_no_token || self.overflows() || self.queued() > u16::from(self.options.servers);
        match query.goal {
            Goal::Accept | Goal::Serve => Wait::Capacity.needed_if(is_saturated),
            Goal::Reject => Wait::NOTHING.possible_if(self.gray.trouble == GrayFailure::Fails),
            _ => Wait::NOTHING,
        }
    }
}
