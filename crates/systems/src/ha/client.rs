//! A client group: sends requests, times them out and retries them, and sends probes.
//!
//! Requests arrive as an open-loop Poisson process, so a slow service doesn't slow its users down. At a fixed interval,
//! the group sends one write probe and one read probe (`canary`) to every shard, over the real route and without
//! retries.
//!
//! A request's arrival time and operation depend only on the seed, the client group, and the request's ordinal.

use std::rc::Rc;

use ha_lab_sim::{CloseReason, Domain, Input, LocalTime, MachineId, Micros, Outbox, Rng};
use litemap::LiteMap;

use super::config::{Config, Dns, Router, SystemKind};
use super::limits::{KEYS, REQUESTS};
use super::link::{Link, confirm_refusal};
use super::message::{Answer, Command, Message, Op, OpKind, Pos, RequestId, Timer};
use super::note::{Note, Outcome};
use super::pool::{Grant, RetryTokens};
use super::system::Ha;

/// A restarted client group continues with the request number that it would have reached at one request (or one probe
/// per shard) in this interval.
const RENUMBER_US: Micros = 250;

/// A client group.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    config: Rc<Config>,
    site: u8,
    next_request: u32,
    next_probe: u32,
    slots: Vec<Option<Pending>>,
    /// The node to which writes go. `None` with proxies.
    route: Option<MachineId>,
    /// The last confirmed route: where a write last succeeded, or the master that was last announced.
    confirmed_route: Option<MachineId>,
    /// The newest epoch seen. It stays 0 behind a virtual IP, which carries no epoch.
    newest_epoch: u32,
    /// The proxy, balancer or Sentinel in use, by index.
    proxy: usize,
    /// Whether a DNS query, Sentinel query or ARP request is unanswered.
    lookup_pending: bool,
    load_permille: u32,
    poison_next: bool,
    /// The round-robin position for reads that may go to any node.
    round_robin: u32,
    /// Members of an ensemble at which a write timed out.
    avoided: LiteMap<MachineId, Avoidance>,
    /// The state of each connection.
    links: LiteMap<MachineId, Link>,
    /// The retry budget, if there is one.
    tokens: Option<RetryTokens>,
}

/// Why a client avoids a member of an ensemble.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Avoidance {
    /// Until this time, the client ignores redirects of writes to the member.
    until: LocalTime,
    /// The member is trusted again if it leads in a newer term than this.
    epoch: u32,
    /// Whether the member sent no response at all.
    silent: bool,
}

/// A request in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Pending {
    /// The request's ID.
    pub id: RequestId,
    /// The operation.
    pub op: Op,
    /// The attempt number.
    pub attempt: u8,
    /// Where the request was sent. `None` while it waits.
    pub target: Option<MachineId>,
    /// Whether an earlier attempt may have taken effect.
    pub unknown: bool,
    /// The connection's state when the request was sent.
    link: Link,
}

impl Client {
    pub(super) fn new(config: Rc<Config>, site: u8) -> Self {
        Self {
            tokens: config.clients.retry_budget.map(RetryTokens::new),
            config,
            site,
            next_request: 0,
            next_probe: 0,
            slots: Vec::new(),
            route: None,
            confirmed_route: None,
            newest_epoch: 0,
            proxy: usize::from(site),
            lookup_pending: false,
            load_permille: 1000,
            poison_next: false,
            round_robin: 0,
            avoided: LiteMap::new(),
            links: LiteMap::new(),
        }
    }

    /// Returns the requests in flight.
    pub fn pending(&self) -> impl Iterator<Item = &Pending> {
        self.slots.iter().flatten()
    }

    /// Returns the requests in flight, each with the slot number of its timers.
    pub fn slots(&self) -> impl Iterator<Item = (u16, &Pending)> {
        (0..).zip(&self.slots).filter_map(|(slot, pending)| Some((slot, pending.as_ref()?)))
    }

    /// Returns the node to which writes go, unless they go through a proxy.
    pub fn route(&self) -> Option<MachineId> {
        self.route
    }

    /// Returns the machine to which writes are sent.
    pub fn next_hop(&self) -> Option<MachineId> {
        match self.config.router {
            Router::Proxy { .. } => Some(self.config.layout.proxies[self.proxy % self.config.layout.proxies.len()]),
            Router::Balancer => Some(self.config.layout.balancers[self.proxy % self.config.layout.balancers.len()]),
            Router::Vip | Router::Dns { .. } | Router::Discovery => self.route,
        }
    }

    pub(super) fn reconfigure(&mut self, config: Rc<Config>) {
        self.config = config;
    }

    pub(super) fn step(&mut self, now: LocalTime, input: Input<Ha>, first: bool, out: &mut Outbox<Ha>) {
        match input {
            Input::Start => {
                if !first {
                    // The counters were lost in the restart, and request IDs must stay unique.
                    let unused = (now.us() / RENUMBER_US) as u32;
                    let probes = now.us() * u64::from(self.config.shards()) / RENUMBER_US;
                    (self.next_request, self.next_probe) = (unused, probes as u32);
                }
                self.start(first, out);
            }
            Input::Timer(Timer::Arrival) => self.arrive(out),
            Input::Timer(Timer::Canary) => self.send_probes(out),
            Input::Timer(Timer::Request(slot)) => self.timed_out(now, usize::from(slot), out),
            Input::Timer(Timer::Retry(slot)) => self.send(usize::from(slot), out),
            Input::Timer(Timer::Ttl) => self.expire(out),
            Input::Message { from, body, .. } => match body {
                Message::Response { id, attempt, answer, epoch } => {
                    self.links.entry(from).or_default().responded();
                    self.avoided.retain(|_, avoidance| avoidance.until > now);
                    if let Some(avoidance) = self.avoided.get_mut(&from) {
                        avoidance.silent = false;
                    }
                    self.answered(id, attempt, answer, epoch, out);
                }
                Message::Announce { asked: is_reply } => self.announced(from, is_reply, out),
                Message::DnsAnswer { node, epoch } => self.resolved(node, epoch, out),
                _ => {}
            },
            Input::Opened { peer } => self.links.entry(peer).or_default().opened(),
            Input::Closed { peer, reason } => self.closed(now, peer, reason, out),
            Input::Command(Command::Load(permille)) => {
                self.load_permille = permille;
                self.schedule_arrival(out);
            }
            Input::Command(Command::SendPoison) => {
                self.poison_next = true;
                self.arrive(out);
            }
            Input::Timer(_) | Input::Synced(_) | Input::WriteFailed(_) | Input::Command(_) => {}
        }
    }

    fn start(&mut self, first: bool, out: &mut Outbox<Ha>) {
        let master = self.config.layout.data[0];
        match self.config.router {
            Router::Proxy { .. } | Router::Balancer => {}
            Router::Dns(Dns { ttl_us }) => {
                if first {
                    self.set_route(master, 1, out);
                    out.set_timer(Timer::Ttl, 1, ttl_us.max(1)); // the clients' caches have different ages
                }
            }
            Router::Vip => self.set_route(master, 0, out),
            Router::Discovery => self.set_route(master, 1, out),
        }
        self.schedule_arrival(out);
        if self.config.clients.canary_us.is_some() {
            self.send_probes(out);
        }
    }

    // ---- routing -------------------------------------------------------------------------------------

    fn set_route(&mut self, to: MachineId, epoch: u32, out: &mut Outbox<Ha>) {
        self.newest_epoch = self.newest_epoch.max(epoch);
        if self.route != Some(to) || self.confirmed_route != Some(to) {
            (self.route, self.confirmed_route) = (Some(to), Some(to));
            out.note(Note::Routed { to, epoch });
        }
    }

    /// Handles an announcement of the virtual IP. The latest one wins, except for a late reply to a request that is
    /// already resolved, whose sender was frozen.
    fn announced(&mut self, from: MachineId, is_reply: bool, out: &mut Outbox<Ha>) {
        if std::mem::take(&mut self.lookup_pending) || !is_reply {
            self.set_route(from, 0, out);
        }
    }

    fn resolved(&mut self, node: MachineId, epoch: u32, out: &mut Outbox<Ha>) {
        self.lookup_pending = false;
        self.set_route(node, epoch, out);
        let Router::Dns(Dns { ttl_us }) = self.config.router else { return out.cancel_timer(Timer::Ttl) };
        out.set_timer(Timer::Ttl, ttl_us, ttl_us);
        for slot in 0..self.slots.len() {
            if self.slots[slot].is_some_and(|pending| pending.target.is_none() && pending.attempt == 0) {
                self.send(slot, out);
            }
        }
    }

    /// Asks a Sentinel for the master, unless a query is already pending.
    fn ask_sentinels(&mut self, out: &mut Outbox<Ha>) {
        if !self.lookup_pending {
            self.expire(out);
        }
    }

    /// Refreshes an expired or missing cache entry. The old one stays in use until the answer arrives.
    fn expire(&mut self, out: &mut Outbox<Ha>) {
        let sentinels = &self.config.layout.sentinels;
        if self.lookup_pending && !sentinels.is_empty() {
            self.proxy += 1; // this Sentinel doesn't answer, so try the next
        }
        let sentinel = sentinels.get(self.proxy % sentinels.len().max(1));
        let Some(dns) = self.config.layout.dns.or(sentinel.copied()) else { return };
        self.lookup_pending = true;
        out.datagram(dns, Message::DnsQuery);
        let timeout_us = self.config.clients.timeout_us;
        out.set_timer(Timer::Ttl, timeout_us, timeout_us);
    }

    /// Returns the machine to send a request to.
    fn target(&mut self, op: Op) -> Option<MachineId> {
        let anywhere = op.kind == OpKind::Read
            && self.config.clients.reads_anywhere
            && self.config.nodes.standby.serves_reads
            && !matches!(self.config.router, Router::Proxy { .. } | Router::Balancer);
        if anywhere {
            let data = &self.config.layout.data;
            let first = self.round_robin as usize + 1 + usize::from(self.site);
            let is_responsive = |node: &MachineId| self.avoided.get(node).is_none_or(|avoidance| !avoidance.silent);
            let steps = (0..data.len()).find(|step| is_responsive(&data[(first + step) % data.len()]));
            self.round_robin = self.round_robin.wrapping_add(1 + steps.unwrap_or(0) as u32);
            return Some(data[(first + steps.unwrap_or(0)) % data.len()]);
        }
        self.next_hop()
    }

    /// Changes the route after a failure: tries the next proxy or node, or looks up the virtual IP again.
    fn reroute(&mut self, failed: MachineId, hint: Option<MachineId>, out: &mut Outbox<Ha>) {
        match self.config.router {
            Router::Proxy { .. } | Router::Balancer if self.next_hop() == Some(failed) => self.proxy += 1,
            // Sentinels are more reliable than the nodes' hints.
            Router::Discovery if self.route == Some(failed) && !self.config.layout.sentinels.is_empty() => {
                self.ask_sentinels(out);
            }
            Router::Discovery if self.route == Some(failed) => {
                if let Some(next) = self.next_node(failed, hint).filter(|next| *next != failed) {
                    self.route = Some(next);
                    out.note(Note::Tries { node: next });
                }
            }
            Router::Vip if self.route == Some(failed) => {
                self.lookup_pending = true;
                for node in &self.config.layout.data {
                    out.datagram(*node, Message::WhoHas);
                }
            }
            _ => {}
        }
    }

    fn targets_ensemble(&self) -> bool {
        matches!(self.config.system, SystemKind::Ensemble(_))
    }

    /// Avoids a member of an ensemble that doesn't respond. Its followers keep redirecting to it until their election
    /// timeouts, and twice the client timeout covers most of those.
    fn avoid_member(&mut self, now: LocalTime, node: MachineId, silent: bool) {
        if self.targets_ensemble() {
            let until = now.after(2 * self.config.clients.timeout_us);
            let silent = silent || self.avoided.get(&node).is_some_and(|avoidance| avoidance.silent);
            self.avoided.insert(node, Avoidance { until, epoch: self.newest_epoch, silent });
        }
    }

    /// With discovery: returns the node to try after `failed`. A node that was just found dead is skipped even if
    /// others still name it as master, and the client then stays where it is.
    fn next_node(&self, failed: MachineId, hint: Option<MachineId>) -> Option<MachineId> {
        let data = &self.config.layout.data;
        let is_healthy = |node: &MachineId| !self.avoided.contains_key(node);
        if let Some(hint) = hint {
            let is_new =
                |node: &MachineId| self.avoided.get(node).is_none_or(|avoidance| avoidance.epoch < self.newest_epoch);
            return Some(hint).filter(is_new);
        }
        let index = self.config.layout.data_index(failed).unwrap_or(0);
        let others = || (1..data.len()).map(|step| data[(index + step) % data.len()]);
        let is_responsive = |node: &MachineId| self.avoided.get(node).is_some_and(|avoidance| !avoidance.silent);
        others().find(is_healthy).or_else(|| others().find(is_responsive)).or_else(|| others().next())
    }

    // ---- requests ------------------------------------------------------------------------------------

    fn rng(&self, ordinal: u32) -> Rng {
        Rng::keyed(self.config.seed, Domain::Request, self.site.into(), ordinal.into())
    }

    fn schedule_arrival(&mut self, out: &mut Outbox<Ha>) {
        let Some(mean) = self.config.clients.mean_gap_us.filter(|_| self.load_permille > 0) else {
            return out.cancel_timer(Timer::Arrival);
        };
        let gap = self.rng(self.next_request).exponential(mean * 1000 / u64::from(self.load_permille)).max(1);
        out.set_timer(Timer::Arrival, gap, gap);
    }

    fn arrive(&mut self, out: &mut Outbox<Ha>) {
        let ordinal = self.next_request;
        let mut rng = self.rng(ordinal);
        rng.word(); // the first draw was the arrival gap
        let read = rng.chance_ppm(self.config.clients.read_permille * 1000);
        let key = rng.below(u64::from(self.first_probe_key())) as u8;
        let kind = if std::mem::take(&mut self.poison_next) {
            OpKind::Poison
        } else if read {
            OpKind::Read
        } else {
            OpKind::Write
        };
        self.next_request += 1;
        self.issue(RequestId { site: self.site, ordinal, canary: false }, Op { kind, key }, out);
        self.schedule_arrival(out);
    }

    /// Returns the first probe key. The last keys, one per shard, are reserved for probes.
    fn first_probe_key(&self) -> u8 {
        KEYS as u8 - self.config.shards()
    }

    /// Sends one write probe and one read probe to every shard.
    fn send_probes(&mut self, out: &mut Outbox<Ha>) {
        for key in (self.first_probe_key()..KEYS as u8).rev() {
            for kind in [OpKind::Write, OpKind::Read] {
                let id = RequestId { site: self.site, ordinal: self.next_probe, canary: true };
                self.next_probe += 1;
                self.issue(id, Op { kind, key }, out);
            }
        }
        if let Some(interval_us) = self.config.clients.canary_us {
            out.set_timer(Timer::Canary, interval_us, interval_us);
        }
    }

    fn issue(&mut self, id: RequestId, op: Op, out: &mut Outbox<Ha>) {
        out.note(Note::Issued { id, kind: op.kind, key: op.key });
        if !id.canary
            && let Some(tokens) = &mut self.tokens
            && tokens.deposit()
        {
            out.note(Note::RetriesStopped { on: false });
        }
        let pending = Pending { id, op, attempt: 0, target: None, unknown: false, link: Link::default() };
        let slot = match self.slots.iter().position(Option::is_none) {
            Some(slot) => slot,
            None if self.slots.len() < REQUESTS => {
                self.slots.push(None);
                self.slots.len() - 1
            }
            None => {
                // No slot is free: the client group itself is overloaded.
                let Op { kind, key } = op;
                let version = Pos::default();
                return out.note(Note::Finished { id, kind, key, outcome: Outcome::Failed, version });
            }
        };
        self.slots[slot] = Some(pending);
        self.send(slot, out);
    }

    fn send(&mut self, slot: usize, out: &mut Outbox<Ha>) {
        let Some(pending) = self.slots[slot] else { return };
        let target = self.target(pending.op);
        let link = target.map_or(Link::default(), |target| *self.links.entry(target).or_default());
        if let Some(pending) = &mut self.slots[slot] {
            (pending.target, pending.link) = (target, link);
        }
        let timeout = self.config.clients.timeout_us;
        out.set_timer(Timer::Request(slot as u16), timeout, timeout);
        if let Some(target) = target {
            let Pending { id, op, attempt, .. } = pending;
            out.stream(target, Message::Request { id, attempt, op, epoch: self.newest_epoch });
        } else if !self.lookup_pending && matches!(self.config.router, Router::Dns { .. }) {
            self.expire(out);
        }
    }

    fn answered(&mut self, id: RequestId, attempt: u8, answer: Answer, epoch: u32, out: &mut Outbox<Ha>) {
        if self.config.router != Router::Vip {
            self.newest_epoch = self.newest_epoch.max(epoch);
        }
        let is_match = |pending: &Option<Pending>| pending.is_some_and(|p| p.id == id && p.attempt == attempt);
        let Some(slot) = self.slots.iter().position(is_match) else { return };
        let target = self.slots[slot].and_then(|pending| pending.target);
        match answer {
            Answer::Done(version) => {
                let write_request = self.slots[slot].filter(|pending| pending.op.kind != OpKind::Read);
                if let Some(target) = write_request.and_then(|pending| pending.target) {
                    self.avoided.remove(&target);
                    if self.route == Some(target) {
                        self.set_route(target, self.newest_epoch, out);
                    }
                }
                self.finish(slot, Outcome::Done, version, out);
            }
            Answer::NotMaster(_) | Answer::Refused => {
                let hint = if let Answer::NotMaster(hint) = answer { hint } else { None };
                if let Some(target) = target {
                    self.reroute(target, hint, out);
                }
                self.failed(slot, false, out);
            }
            Answer::Failed => self.failed(slot, false, out),
            Answer::Unknown => self.failed(slot, true, out),
        }
    }

    fn timed_out(&mut self, now: LocalTime, slot: usize, out: &mut Outbox<Ha>) {
        let Some(pending) = self.slots[slot] else { return };
        if let Some(target) = pending.target {
            let read_anywhere = self.config.clients.reads_anywhere && pending.op.kind == OpKind::Read;
            // Such a read says nothing about where writes should go.
            let ignored = self.targets_ensemble() && read_anywhere;
            if !ignored {
                self.avoid_member(now, target, false);
            }
            self.on_silence(now, target, pending.link, out);
            if !ignored {
                self.reroute(target, None, out);
            }
        }
        self.failed(slot, pending.target.is_some(), out);
    }

    /// Handles a timeout. If nothing has arrived on the connection since the request was sent, the peer may be dead, so
    /// later requests use a new connection.
    fn on_silence(&mut self, now: LocalTime, target: MachineId, sent_on: Link, out: &mut Outbox<Ha>) {
        let link = self.links.entry(target).or_default();
        if link.is_silent_since(sent_on) {
            link.closed();
            out.close(target);
            self.avoid_member(now, target, true);
        }
    }

    fn closed(&mut self, now: LocalTime, peer: MachineId, reason: CloseReason, out: &mut Outbox<Ha>) {
        let refused = confirm_refusal(peer, reason, out);
        let link = self.links.entry(peer).or_default();
        let before = *link;
        link.closed();
        self.avoid_member(now, peer, true);
        self.reroute(peer, None, out);
        for slot in 0..self.slots.len() {
            if let Some(pending) = self.slots[slot].filter(|pending| pending.target == Some(peer)) {
                self.failed(slot, !(refused && before.refusal_covers(pending.link)), out);
            }
        }
    }

    /// Retries a failed attempt, or finishes the request.
    fn failed(&mut self, slot: usize, unknown: bool, out: &mut Outbox<Ha>) {
        let limit = self.config.clients.attempts;
        let backoff = self.config.clients.backoff_us;
        let Some(pending) = &mut self.slots[slot] else { return };
        pending.unknown |= unknown && pending.op.kind != OpKind::Read;
        pending.target = None;
        let is_last_attempt = pending.id.canary || pending.attempt + 1 >= limit;
        let grant = if is_last_attempt {
            Grant::Refused
        } else {
            self.tokens.as_mut().map_or(Grant::Given, RetryTokens::withdraw)
        };
        if grant == Grant::RunOut {
            out.note(Note::RetriesStopped { on: true });
        }
        if grant != Grant::Given {
            let outcome = if pending.unknown { Outcome::Unknown } else { Outcome::Failed };
            return self.finish(slot, outcome, Pos::default(), out);
        }
        pending.attempt += 1;
        let delay_us: Micros = backoff << (pending.attempt - 1).min(10);
        // Jitter of up to half the backoff keeps retries from synchronizing.
        let request_key = u64::from(self.site) << 32 | u64::from(pending.id.ordinal);
        let mut rng = Rng::keyed(self.config.seed, Domain::Attempt, request_key, pending.attempt.into());
        let delay_us = rng.between(delay_us, delay_us + delay_us / 2);
        out.cancel_timer(Timer::Request(slot as u16));
        out.set_timer(Timer::Retry(slot as u16), delay_us, delay_us);
    }

    fn finish(&mut self, slot: usize, outcome: Outcome, version: Pos, out: &mut Outbox<Ha>) {
        let Some(Pending { id, op: Op { kind, key }, .. }) = self.slots[slot].take() else { return };
        out.cancel_timer(Timer::Request(slot as u16));
        out.cancel_timer(Timer::Retry(slot as u16));
        out.note(Note::Finished { id, kind, key, outcome, version });
    }
}
