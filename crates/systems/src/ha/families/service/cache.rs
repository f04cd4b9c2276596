//! A cache node: a [`Worker`] that keeps the versions of items in memory, each until its TTL is over.
//!
//! An expired entry is a miss, but stays available for the stale-cache fallback until it is replaced or deleted.

use std::rc::Rc;

use ha_lab_sim::{Domain, Input, LocalTime, MachineId, Outbox, Rng};

use super::app::options;
use super::config::{CacheConfig, CacheStart};
use super::note::Note;
use super::popularity::Popularity;
use super::tier::Hop;
use crate::ha::GrayFailure;
use crate::ha::config::Config;
use crate::ha::inspect::Role;
use crate::ha::message::{Answer, Message, Op, OpKind, Pos, RequestId};
use crate::ha::parts::caller::{Call, Caller};
use crate::ha::parts::durable::Durable;
use crate::ha::parts::route::{CacheRoute, DataRoute, Route};
use crate::ha::pool::Worker;
use crate::ha::program::Program;
use crate::ha::system::Ha;

/// A cache node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Cache {
    config: Rc<Config>,
    options: CacheConfig,
    machine: MachineId,
    worker: Worker,
    popularity: Popularity,
    /// The entry of each item, and then that of the user's own value.
    entries: Vec<Option<Entry>>,
    /// The items that the warm-up has yet to load. The last is being read.
    to_load: Vec<u16>,
    database: Caller,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Entry {
    version: Pos,
    expires: LocalTime,
}

impl Cache {
    #[inline(never)]
    pub(in crate::ha) fn new(config: Rc<Config>, machine: MachineId, index: u8, durable: &Durable) -> Self {
        let policy = options(&config).app.database;
        let (options, popularity) =
            options(&config).cache.zip(Popularity::of(&config)).expect("the service has a cache");
        let route = Route::Data(DataRoute::new(Rc::clone(&config), machine, index, policy.timeout_us));
        Self {
            options,
            machine,
            worker: Worker::new(&config, options.worker(), Hop::Cache, durable),
            popularity,
            entries: vec![None; usize::from(options.items) + 1],
            to_load: Vec::new(),
            database: Caller::new(&config, Hop::Database, policy, route),
            config,
        }
    }

    /// Returns the queue of lookups.
    pub fn worker(&self) -> &Worker {
        &self.worker
    }

    /// Returns the number of entries that have not expired.
    pub fn entries(&self, now: LocalTime) -> usize {
        self.entries.iter().flatten().filter(|entry| entry.expires > now).count()
    }

    /// Returns the time until each stored entry expires, the most popular item first.
    pub fn times_to_live(&self, now: LocalTime) -> impl Iterator<Item = ha_lab_sim::Micros> {
        self.entries.iter().flatten().map(move |entry| entry.expires.since(now))
    }

    /// Returns the cached version of the user's own value, unless it has expired.
    pub fn own_version(&self, now: LocalTime) -> Option<Pos> {
        self.entries.last()?.filter(|entry| entry.expires > now).map(|entry| entry.version)
    }

    /// Whether the node is loading items, and refuses lookups.
    pub fn is_warming_up(&self) -> bool {
        !self.to_load.is_empty()
    }

    fn start(&mut self, now: LocalTime, first: bool, out: &mut Outbox<Ha>) {
        let route = CacheRoute::new(&self.config, self.options, self.popularity.clone());
        let items: Vec<u16> =
            (0..self.options.items).filter(|item| route.node_of(*item) == Some(self.machine)).collect();
        if !first || self.options.start == CacheStart::Cold {
            self.to_load = items.into_iter().take(self.options.warm_up_items.into()).rev().collect();
            return self.load_next(now, out);
        }
        for item in items {
            let mut entry = self.entry(now, item, Pos::default());
            if self.options.start == CacheStart::Steady {
                let mut rng = Rng::keyed(self.config.seed, Domain::Expiry, item.into(), u64::MAX);
                entry.expires = now.after(rng.between(0, entry.expires.since(now)));
            }
            self.entries[usize::from(item)] = Some(entry);
        }
    }

    /// Returns an entry that is stored now.
    fn entry(&self, now: LocalTime, item: u16, version: Pos) -> Entry {
        let CacheConfig { ttl_us, ttl_jitter_permille, .. } = self.options;
        let mut rng = Rng::keyed(self.config.seed, Domain::Expiry, item.into(), now.us());
        let jitter_us = rng.between(0, ttl_us * u64::from(ttl_jitter_permille) / 1_000);
        Entry { version, expires: now.after(ttl_us - jitter_us) }
    }

    fn load_next(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let Some(&item) = self.to_load.last() else { return };
        // Clients never reach these ordinals.
        let id = RequestId { client_group: 0, ordinal: u32::MAX - u32::from(item), is_probe: false };
        let op = Op { kind: OpKind::Read, key: self.config.key_of_item(item) };
        self.database.call(now, Call::new(id, op), out);
    }

    /// Stores the item that the warm-up has read, or skips it if the read failed.
    fn loaded(&mut self, now: LocalTime, answer: Answer, out: &mut Outbox<Ha>) {
        if let (Some(item), Answer::Done(version)) = (self.to_load.pop(), answer) {
            self.entries[usize::from(item)] = Some(self.entry(now, item, version));
        }
        if !self.is_warming_up() {
            out.note(crate::ha::note::Note::Service(Note::CacheWarm { items: self.entries(now) as u16 }));
        }
        self.load_next(now, out);
    }
}

/// It waits for nothing, because a read that it fails goes on to the database.
impl Program for Cache {
    fn step(&mut self, now: LocalTime, input: Input<Ha>, first: bool, _: &mut Rng, out: &mut Outbox<Ha>) {
        if self.options.warm_up_items > 0 {
            self.database.step(now, &input, first, out);
        }
        match input {
            Input::Start => self.start(now, first, out),
            Input::Message { from, body: Message::Request { id, attempt, .. }, .. } if self.is_warming_up() => {
                return out.stream(from, Message::Response { id, attempt, answer: Answer::Refused, epoch: 0 });
            }
            Input::Message { body: Message::CacheUpdate { item, version }, .. } => {
                self.entries[usize::from(item)] = version.map(|version| self.entry(now, item, version));
            }
            _ => {}
        }
        if let Some(slot) = self.worker.advance(now, &input, first, out) {
            let entry =
                self.worker.call(slot).and_then(|call| self.entries[usize::from(self.popularity.item(call.id))]);
            let answer = match entry {
                Some(entry) if entry.expires > now => Answer::Done(entry.version),
                expired => Answer::Miss(expired.map(|entry| entry.version)),
            };
            self.worker.finish(now, slot, answer, out);
        }
        while let Some(ended) = self.database.take_ended() {
            self.loaded(now, ended.answer, out);
        }
    }

    fn reconfigure(&mut self, config: Rc<Config>, _: LocalTime) {
        self.database.reconfigure(&config);
        self.options = options(&config).cache.unwrap_or(self.options);
        self.worker.set_options(self.options.worker());
        self.config = config;
    }

    fn role(&self) -> Role {
        Role::Worker
    }

    fn trouble(&self) -> GrayFailure {
        self.worker.trouble()
    }
}
