//! An app server: a [`Worker`] whose requests go on to call the dependency, the cache and the data system.
//!
//! A request first spends its service time, then calls the dependency if it needs it, and then reads or writes. It keeps its
//! worker throughout, so any slow call reduces the capacity for all requests. In a pool, it ends after the dependency.
//!
//! Invariants: every request that has a worker waits for exactly one call, its own or the one it is coalesced with. Probes read
//! the cache but never change it.

mod probes;

use std::rc::Rc;

use ha_lab_sim::{Domain, Input, LocalTime, MachineId, Outbox, Rng};
use litemap::LiteMap;

use super::config::ServiceConfig;
use super::note::{Failure, FallbackKind, Note, Reporter};
use super::popularity::Popularity;
use super::tier::Hop;
use crate::ha::config::{Config, SystemKind};
use crate::ha::inspect::Role;
use crate::ha::kubernetes::{self, PodSpec, ProbeTarget};
use crate::ha::message::{Answer, Command, Message, OpKind, Pos, Timer};
use crate::ha::parts::caller::{Call, Caller, Ended, Pending};
use crate::ha::parts::durable::Durable;
use crate::ha::parts::route::{CacheRoute, DataRoute, Route};
use crate::ha::pool::{Worker, WorkerConfig};
use crate::ha::program::Program;
use crate::ha::protection::Guard;
use crate::ha::system::Ha;
use crate::ha::wait::{Goal, Query, Timeout, Wait};
use crate::ha::{GrayFailure, Stop};

/// An app server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct App {
    config: Rc<Config>,
    worker: Worker,
    database: Option<Caller>,
    cache: Option<Caller>,
    dependency: Option<Caller>,
    popularity: Option<Popularity>,
    /// The progress of each request, by its worker slot.
    request_states: Vec<RequestState>,
    /// With coalescing: the items that are being read from the data system, each with the slots that wait for that read.
    fetching: LiteMap<u16, Vec<u16>>,
    is_read_only: bool,
    /// The pod that it runs in, and its node.
    pod: Option<(PodSpec, MachineId)>,
}

/// What a request has found out so far.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct RequestState {
    /// The version of the expired cache entry.
    expired: Option<Pos>,
    /// The item that the request reads for others too.
    fetches: Option<u16>,
    fallback: Option<FallbackKind>,
}

impl App {
    #[inline(never)]
    pub(in crate::ha) fn new(config: Rc<Config>, machine: MachineId, index: u8, durable: &Durable) -> Self {
        let service = config.service.as_ref();
        let caller = |hop, policy, route| Caller::new(&config, hop, policy, route);
        let popularity = Popularity::of(&config);
        Self {
            worker: Worker::new(&config, worker_options(&config), Hop::Backends, durable),
            database: service.filter(|_| !config.layout.data.is_empty()).map(|ServiceConfig { app, .. }| {
                let location = durable.pod.map_or(machine, |(_, node)| node);
                let route = DataRoute::new(Rc::clone(&config), location, index, app.database.timeout_us);
                caller(Hop::Database, app.database_policy(), Route::Data(route))
            }),
            cache: service.and_then(|service| service.cache).zip(popularity.clone()).map(|(cache, popularity)| {
                caller(Hop::Cache, cache.call, Route::Cache(CacheRoute::new(&config, cache, popularity)))
            }),
            dependency: (config.dependency().zip(config.layout.service.dependency))
                .map(|(dependency, server)| caller(Hop::Dependency, dependency.call, Route::Fixed(server))),
            popularity,
            request_states: Vec::new(),
            fetching: LiteMap::new(),
            is_read_only: false,
            pod: durable.pod,
            config,
        }
    }

    /// Returns the workers and the queue.
    pub fn worker(&self) -> &Worker {
        &self.worker
    }

    /// Returns the overload protection of the calls on a hop, if the app server makes such calls.
    pub fn guard(&self, hop: Hop) -> Option<&Guard> {
        self.caller(hop).map(Caller::guard)
    }

    /// Returns the calls to the data system and the dependency that haven't ended.
    pub fn pending(&self) -> impl Iterator<Item = &Pending> {
        self.dependency.iter().chain(&self.database).flat_map(|caller| caller.slots().map(|(_, pending)| pending))
    }

    /// Returns the number of workers that wait for a call on a hop, including those that share another one's read.
    pub fn workers_waiting_on(&self, hop: Hop) -> usize {
        let calling = self.caller(hop).into_iter().flat_map(Caller::slots).map(|(_, pending)| pending.id);
        let sharing = self
            .fetching
            .values()
            .flatten()
            .filter(|_| hop == Hop::Database)
            .filter_map(|slot| Some(self.worker.call(*slot)?.id));
        calling.chain(sharing).filter(|id| !id.is_probe).count()
    }

    /// Whether the app server is in read-only mode.
    pub fn is_read_only(&self) -> bool {
        self.is_read_only
    }

    fn caller(&self, hop: Hop) -> Option<&Caller> {
        match hop {
            Hop::Database => self.database.as_ref(),
            Hop::Cache => self.cache.as_ref(),
            Hop::Dependency => self.dependency.as_ref(),
            Hop::Service | Hop::Backends => None,
        }
    }

    fn callers(&mut self) -> impl Iterator<Item = &mut Caller> {
        [self.database.as_mut(), self.cache.as_mut(), self.dependency.as_mut()].into_iter().flatten()
    }

    fn apply_policies(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let service = self.config.service.as_ref();
        let policies = [
            service.map(|service| service.app.database_policy()).filter(|_| self.database.is_some()),
            service.and_then(|service| service.cache).map(|cache| cache.call),
            self.config.dependency().map(|dependency| dependency.call),
        ];
        for (caller, policy) in self.callers().zip(policies.into_iter().flatten()) {
            caller.set_policy(now, policy, out);
        }
        if self.is_read_only && options(&self.config).app.fallbacks.read_only_us.is_none() {
            out.cancel_timer(Timer::ReadOnly);
            self.set_read_only(false, out);
        }
    }

    /// Makes the first call of a request that has spent its service time.
    fn begin(&mut self, now: LocalTime, slot: u16, out: &mut Outbox<Ha>) {
        let Some(call) = self.worker.call(slot) else {
            // A deep check tests only this server.
            return self.worker.finish(now, slot, Answer::Done(Pos::default()), out);
        };
        if self.request_states.len() <= slot.into() {
            self.request_states.resize(usize::from(slot) + 1, RequestState::default());
        }
        *self.request_state(slot) = RequestState::default();
        let share_permille = self.config.dependency().map_or(0, |dependency| dependency.share_permille);
        match &mut self.dependency {
            Some(dependency) if call.id.rng(self.config.seed, Domain::Item, 1).chance_ppm(share_permille * 1_000) => {
                dependency.call(now, call, out);
            }
            _ => self.access_data(now, call, out),
        }
    }

    fn request_state(&mut self, slot: u16) -> &mut RequestState {
        &mut self.request_states[usize::from(slot)]
    }

    fn dependency_returned(&mut self, now: LocalTime, Ended { call, answer, .. }: Ended, out: &mut Outbox<Ha>) {
        if !answer.is_success() {
            if !self.config.skips_dependency() {
                return self.worker.finish(now, call.owner, Answer::Failed, out);
            }
            self.request_state(call.owner).fallback = Some(FallbackKind::SkippedDependency);
        }
        self.access_data(now, call, out);
    }

    fn access_data(&mut self, now: LocalTime, call: Call, out: &mut Outbox<Ha>) {
        let is_read = call.op.kind == OpKind::Read;
        if self.is_read_only && !is_read {
            Reporter::new(&self.config).rejected(call.id, Failure::ReadOnly, out);
            return self.worker.finish(now, call.owner, Answer::Failed, out);
        }
        if self.is_read_only {
            self.request_state(call.owner).fallback = Some(FallbackKind::ReadOnly);
        }
        match self.cache.as_mut().filter(|_| is_read) {
            Some(cache) => cache.call(now, call, out),
            None => self.call_database(now, call, out),
        }
    }

    fn call_database(&mut self, now: LocalTime, call: Call, out: &mut Outbox<Ha>) {
        match &mut self.database {
            Some(database) => database.call(now, call, out),
            None => self.succeed(now, call.owner, Pos::default(), out),
        }
    }

    fn cache_returned(&mut self, now: LocalTime, Ended { call, answer, .. }: Ended, out: &mut Outbox<Ha>) {
        match answer {
            Answer::Done(version) => return self.succeed(now, call.owner, version, out),
            Answer::Miss(expired) => self.request_state(call.owner).expired = expired,
            _ => {}
        }
        if let Some(item) = self.coalesced_item(call) {
            if let Some(waiting) = self.fetching.get_mut(&item) {
                return waiting.push(call.owner);
            }
            if !call.id.is_probe {
                self.fetching.insert(item, Vec::new());
                self.request_state(call.owner).fetches = Some(item);
            }
        }
        self.call_database(now, call, out);
    }

    /// Returns a request's item, if misses are coalesced.
    fn coalesced_item(&self, call: Call) -> Option<u16> {
        let coalesces = options(&self.config).cache.is_some_and(|cache| cache.coalesce);
        Some(self.popularity.as_ref().filter(|_| coalesces)?.item(call.id))
    }

    fn read_returned(&mut self, now: LocalTime, Ended { call, answer, .. }: Ended, out: &mut Outbox<Ha>) {
        if let Answer::Done(version) = answer {
            self.update_cache(now, call, Some(version), out);
        }
        let item = self.request_state(call.owner).fetches.take();
        let waiting = item.and_then(|item| self.fetching.remove(&item)).unwrap_or_default();
        let serves_stale = options(&self.config).app.fallbacks.stale_cache;
        for slot in std::iter::once(call.owner).chain(waiting) {
            match (answer, self.request_state(slot).expired) {
                (Answer::Done(version), _) => self.succeed(now, slot, version, out),
                (_, Some(version)) if serves_stale => {
                    self.worker.finish(now, slot, Answer::Fallback(FallbackKind::StaleCache, version), out);
                }
                _ => self.worker.finish(now, slot, Answer::Failed, out),
            }
        }
    }

    fn write_returned(&mut self, now: LocalTime, Ended { call, answer, .. }: Ended, out: &mut Outbox<Ha>) {
        if answer != Answer::Failed {
            self.update_cache(now, call, None, out);
        }
        if let Answer::Done(version) = answer {
            return self.succeed(now, call.owner, version, out);
        }
        if let Some(for_us) = options(&self.config).app.fallbacks.read_only_us
            && !call.id.is_probe
            && !self.is_read_only
        {
            self.set_read_only(true, out);
            out.set_timer(Timer::ReadOnly, for_us, for_us);
        }
        self.worker.finish(now, call.owner, answer, out);
    }

    /// Stores or deletes a request's item in the cache, without waiting for a response.
    fn update_cache(&mut self, now: LocalTime, call: Call, version: Option<Pos>, out: &mut Outbox<Ha>) {
        if let (Some(cache), Some(popularity), false) = (&mut self.cache, &self.popularity, call.id.is_probe)
            && let Some(node) = cache.target(now, call, out)
        {
            out.stream(node, Message::CacheUpdate { item: popularity.item(call.id), version });
        }
    }

    fn succeed(&mut self, now: LocalTime, slot: u16, version: Pos, out: &mut Outbox<Ha>) {
        let answer =
            self.request_state(slot).fallback.map_or(Answer::Done(version), |kind| Answer::Fallback(kind, version));
        self.worker.finish(now, slot, answer, out);
    }

    fn set_read_only(&mut self, on: bool, out: &mut Outbox<Ha>) {
        self.is_read_only = on;
        out.note(crate::ha::note::Note::Service(Note::ReadOnly { on }));
    }
}

impl Program for App {
    fn step(&mut self, now: LocalTime, input: Input<Ha>, first: bool, _: &mut Rng, out: &mut Outbox<Ha>) {
        match &input {
            Input::Message { body: Message::Kubernetes(kubernetes::Message::Probe { round, target }), .. } => {
                self.probe(now, *round, *target, out);
            }
            Input::Timer(Timer::ReadOnly) => self.set_read_only(false, out),
            Input::Command(Command::Set(..)) => self.apply_policies(now, out),
            _ => {}
        }
        for caller in self.callers() {
            caller.step(now, &input, first, out);
        }
        if let Some(slot) = self.worker.advance(now, &input, first, out) {
            self.begin(now, slot, out);
        }
        loop {
            let Some(ended) = self.callers().find_map(Caller::take_ended) else { return };
            match ended.hop {
                _ if ended.call.owner == probes::NO_WORKER => self.probe_returned(ended, out),
                Hop::Dependency => self.dependency_returned(now, ended, out),
                Hop::Cache => self.cache_returned(now, ended, out),
                Hop::Database if ended.call.op.kind == OpKind::Read => self.read_returned(now, ended, out),
                Hop::Database => self.write_returned(now, ended, out),
                Hop::Service | Hop::Backends => unreachable!("an app server makes no calls on this hop"),
            }
        }
    }

    fn reconfigure(&mut self, config: Rc<Config>, _: LocalTime) {
        self.worker.set_options(worker_options(&config));
        if let Some(database) = &mut self.database {
            database.reconfigure(&config);
        }
        self.config = config;
    }

    fn stop(&self) -> Stop {
        self.worker.stop()
    }

    fn role(&self) -> Role {
        Role::Worker
    }

    fn trouble(&self) -> GrayFailure {
        self.worker.trouble()
    }

    fn callees(&self) -> Vec<(Hop, Vec<MachineId>)> {
        // With a gray failure, it fails its requests before it calls anybody.
        let in_use =
            |hop| Some((hop, self.caller(hop).filter(|_| self.trouble() == GrayFailure::None)?.route().in_use()));
        [Hop::Dependency, Hop::Database].into_iter().filter_map(in_use).collect()
    }

    fn write_target(&self, _: u8) -> Option<MachineId> {
        self.database.as_ref()?.route().next_hop()
    }

    fn wait(&self, query: Query<'_>) -> Wait {
        let call = |hop, query| self.caller(hop).map_or(Wait::NOTHING, |caller| caller.wait(query));
        match query.goal {
            Goal::Serve => Wait::each([
                self.worker.wait(query),
                Wait::Own(Goal::Call(Hop::Dependency)),
                Wait::Own(Goal::Call(Hop::Database)),
            ]),
            Goal::Call(Hop::Dependency) => {
                let answer = call(Hop::Dependency, query.with(Goal::Accept));
                let skipped = answer.clone().fails().possible_if(self.config.skips_dependency());
                Wait::any([answer, skipped])
            }
            Goal::Call(hop) => Wait::each([
                call(hop, query.with(Goal::Serve)),
                query.timer(Timeout::ReadOnly, Timer::ReadOnly).needed_if(self.is_read_only && !query.is_read),
            ]),
            // It queues behind the requests, which hold their workers while they wait for the database.
            Goal::Check { deep: true } => Wait::Own(Goal::Call(Hop::Database)).needed_if(self.worker.queued() > 0),
            Goal::Probe(ProbeTarget::Database) => Wait::Own(Goal::Call(Hop::Database)),
            _ => self.worker.wait(query),
        }
    }
}

fn worker_options(config: &Config) -> WorkerConfig {
    if let SystemKind::Pool(pool) = &config.system { pool.worker } else { options(config).app.worker }
}

pub(super) fn options(config: &Config) -> &ServiceConfig {
    config.service.as_ref().expect("tiers are booted in services only")
}
