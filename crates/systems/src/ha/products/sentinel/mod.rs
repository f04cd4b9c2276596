//! Redis Sentinel: processes that monitor a master and its replicas, and run failovers.
//!
//! ```text
//!            pings                      pings
//!  Sentinel ───────▶ nodes   Sentinel ◀───────▶ Sentinel
//!     │
//!     │ no answer for down-after-milliseconds: subjectively down
//!     │ a quorum finds so: objectively down
//!     ▼
//!  wait start ─▶ select replica ─▶ REPLICAOF NO ONE ─▶ wait promotion ─▶ move replicas ─▶ update configuration
//! ```
//!
//! 1. Each Sentinel's timer fires 10 to 19 times a second, at random intervals, and drives all of its work
//!    (`instance`, and [`failover`] for the master).
//! 2. A Sentinel that finds the master down asks the others. A quorum allows a failover, but leading it takes the votes
//!    of a majority. Each Sentinel has one vote per epoch.
//! 3. The leader promotes a replica, confirms that in its next `INFO`, and tells the other Sentinels. From then on,
//!    clients are given the new master.
//! 4. After a failed attempt by any Sentinel, the next must wait for twice `failover-timeout`.
//! 5. The nodes obey. The old master is not fenced: it accepts writes until a Sentinel reaches it and makes it a
//!    replica, and those writes are lost.
//!
//! The model follows `sentinel.c` of Redis 7.0.15, whose names are given in the comments. As a simplification,
//! Sentinels send hello messages only directly, and not through the nodes' channels.

mod failover;
mod instance;
mod message;
mod options;
mod persistence;
mod reasons;
mod wait;

use std::rc::Rc;

pub use failover::{Failover, FailoverPhase};
use ha_lab_sim::{Input, LocalTime, MachineId, Micros, Outbox, Rng, Ticket};
pub(crate) use instance::Instance;
pub(in crate::ha) use message::brief;
pub use message::{Abort, Message, Note, Report};
pub use options::{FullSync, MinReplicas, Sentinels};
pub use persistence::{Fsync, Persistence, SavePoint, SavePoints};

pub(in crate::ha) use self::instance::HELLO_US;
use self::instance::{INFO_US, PING_US};
use crate::ha::config::{Config, Decision};
use crate::ha::decision::{self, Explain as _, Reason};
use crate::ha::inspect::Role;
use crate::ha::message::{Command, Message as HaMessage, Timer};
use crate::ha::note::Note as HaNote;
use crate::ha::parts::durable::{Durable, Write};
use crate::ha::parts::early_timer::EarlyTimer;
use crate::ha::program::Program;
use crate::ha::system::Ha;
use crate::ha::topic::Topic;
use crate::ha::wait::{Query, Wait};

/// `CONFIG_DEFAULT_HZ`: the timer fires at least this often per second, and less than twice as often.
const HZ: u64 = 10;
/// `sentinel_tilt_trigger` and `sentinel_tilt_period`.
const TILT_US: (Micros, Micros) = (2_000_000, 30_000_000);
/// A Sentinel's uptime when the simulation starts, which is at least as long as any of its periods.
const INITIAL_UPTIME_US: Micros = 20_000_000;

/// What a Sentinel keeps in its configuration file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct SavedConfig {
    /// `current-epoch`.
    pub epoch: u32,
    /// The latest vote and its epoch (`leader-epoch`).
    pub vote: Option<(MachineId, u32)>,
    /// The current master.
    pub master: MachineId,
    /// The epoch of the failover that made it master (`config-epoch`).
    pub since: u32,
}

/// A Sentinel.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Sentinel {
    config: Rc<Config>,
    me: MachineId,
    saved: SavedConfig,
    /// The data nodes, by index.
    nodes: Vec<Instance>,
    /// The other Sentinels.
    others: Vec<Instance>,
    /// Whether a quorum considers the master down (objectively down).
    objectively_down: bool,
    failover: Option<Failover>,
    /// When this Sentinel, or one that it voted for, last attempted a failover (`failover_start_time`).
    failover_started_at: Option<LocalTime>,
    /// Whether the wait after that attempt has been logged.
    delay_logged: bool,
    last_tick: LocalTime,
    tilted_at: Option<LocalTime>,
    /// The pending disk write. The messages in `held_messages` wait for it.
    unsaved: Option<Ticket>,
    held_messages: Vec<(MachineId, Message)>,
}

impl Sentinel {
    #[inline(never)]
    pub(in crate::ha) fn new(config: Rc<Config>, me: MachineId, durable: &Durable) -> Self {
        let first = SavedConfig { epoch: 0, vote: None, master: config.layout.data[0], since: 0 };
        Self {
            me,
            saved: durable.sentinel.unwrap_or(first),
            nodes: Vec::new(),
            others: Vec::new(),
            objectively_down: false,
            failover: None,
            failover_started_at: None,
            delay_logged: false,
            last_tick: LocalTime::default(),
            tilted_at: None,
            unsaved: None,
            held_messages: Vec::new(),
            config,
        }
    }

    fn start(&mut self, now: LocalTime, first: bool, rng: &mut Rng, out: &mut Outbox<Ha>) {
        let layout = &self.config.layout;
        let master = self.saved.master;
        let warm = first && !self.config.cold_start;
        let info_us = self.options().info_us;
        let mut monitor = |machine, report| {
            if warm {
                Instance::already_monitored(machine, now, report, info_us, rng)
            } else {
                Instance::new(machine, now, report)
            }
        };
        let epoch = u32::from(warm);
        let is_master = Report { is_master: true, epoch, newest: epoch, ..Report::default() };
        let replica = Report { follows: warm.then_some(master), linked: warm, ..is_master };
        let replica = Report { is_master: false, ..replica };
        self.nodes =
            layout.data.iter().map(|id| monitor(*id, if *id == master { is_master } else { replica })).collect();
        let others = layout.sentinels.iter().filter(|id| **id != self.me);
        self.others = others.map(|id| monitor(*id, Report::default())).collect();
        self.last_tick = now;
        out.set_timer(Timer::Sentinel, 1, 1_000_000 / HZ);
    }

    /// The timer (`sentinelTimer`): the master first, then its replicas, then the other Sentinels.
    fn tick(&mut self, now: LocalTime, rng: &mut Rng, out: &mut Outbox<Ha>) {
        if now.since(self.last_tick) > TILT_US.0 && self.tilted_at.replace(now).is_none() {
            out.note(HaNote::Sentinel(Note::Tilt { on: true }));
        } else if self.tilted_at.is_some_and(|at| now.since(at) >= TILT_US.1) {
            self.tilted_at = None;
            out.note(HaNote::Sentinel(Note::Tilt { on: false }));
        }
        self.last_tick = now;
        let master = self.index(self.saved.master);
        self.check_node(now, master, out);
        if self.tilted_at.is_none() {
            self.handle_failover(now, rng, out);
        }
        for index in (0..self.nodes.len()).filter(|index| *index != master) {
            self.check_node(now, index, out);
        }
        let limit_us = self.options().down_after_us;
        let hello = Message::Hello { epoch: self.saved.epoch, master: self.master(), since: self.saved.since };
        for other in &mut self.others {
            other.send_periodic(now, limit_us.min(PING_US), None, out);
            other.send_hello(now, hello, out);
            if self.tilted_at.is_none() {
                let silent_us = other.check_link(now, limit_us, out);
                other.set_down(now, silent_us > limit_us);
            }
        }
        if let Some(Failover { phase: FailoverPhase::Update(node), .. }) = self.failover {
            self.switch_master(now, self.nodes[node].machine, out);
        }
        let pause = 1_000 / (HZ + rng.below(HZ)) * 1_000;
        out.set_timer(Timer::Sentinel, pause, pause);
    }

    /// Checks one node.
    fn check_node(&mut self, now: LocalTime, index: usize, out: &mut Outbox<Ha>) {
        let Sentinels { down_after_us: limit_us, info_us: normal_info_us, .. } = self.options();
        let is_failing_over = self.objectively_down || self.failover.is_some();
        let tilted = self.tilted_at.is_some();
        let node = &mut self.nodes[index];
        let master = node.machine;
        let is_master = master == self.saved.master;
        let info_us = match is_master {
            true => INFO_US,
            false if is_failing_over || node.report.down_s != 0 => PING_US,
            false => normal_info_us,
        };
        node.send_periodic(now, limit_us.min(PING_US), Some(info_us), out);
        if tilted {
            return;
        }
        let pending_us = node.check_link(now, limit_us, out);
        let silent_us = if node.timed_out_early { now.since(node.answered_at) } else { pending_us };
        // A master that reports itself as a replica counts as down.
        let reports_replica = is_master && !node.report.is_master && now.since(node.role_at) > limit_us + 2 * INFO_US;
        let is_down = pending_us > limit_us || reports_replica || node.timed_out_early;
        if node.set_down(now, is_down) && is_master {
            out.note(if is_down { HaNote::Suspected { master, silent_us } } else { HaNote::Trusted { master } });
            if is_down {
                let reasons = [Reason::Waited(silent_us), Reason::Unanswered(master, Topic::Ping)];
                out.means(|| (decision::Decision::SubjectivelyDown { master }, reasons.into()));
            }
        }
    }

    fn on_message(&mut self, now: LocalTime, from: MachineId, message: Message, rng: &mut Rng, out: &mut Outbox<Ha>) {
        match message {
            Message::Ping => out.stream(from, HaMessage::Sentinel(Message::Pong)),
            Message::Pong => {
                if let Some(instance) = self.find(from) {
                    instance.on_pong(now);
                }
            }
            Message::Report(report) => self.on_info(now, self.index(from), report, out),
            Message::IsMasterDown { master, epoch, vote } => {
                let is_same_master = master == self.saved.master;
                let down = is_same_master && self.tilted_at.is_none() && self.node(master).is_down;
                let vote = if is_same_master && vote { self.vote(now, from, epoch, rng, out) } else { None };
                self.send_after_save(from, Message::MasterDown { down, vote }, out);
            }
            Message::MasterDown { down, vote } => {
                if let Some(other) = self.find(from) {
                    (other.agrees, other.replied_at) = (down, now);
                    other.vote = vote.or(other.vote);
                }
            }
            Message::Hello { epoch, master, since } => {
                if epoch > self.saved.epoch {
                    self.saved.epoch = epoch;
                    self.save(out);
                }
                if since > self.saved.since {
                    self.saved.since = since;
                    if master == self.saved.master { self.save(out) } else { self.switch_master(now, master, out) }
                }
            }
            Message::Info | Message::ReplicaOf { .. } | Message::FullResync => {}
        }
    }

    /// Writes the configuration file.
    fn save(&mut self, out: &mut Outbox<Ha>) {
        self.unsaved = Some(out.persist(Write::Sentinel(self.saved)));
    }

    /// Sends a message once any pending vote is on disk.
    fn send_after_save(&mut self, to: MachineId, message: Message, out: &mut Outbox<Ha>) {
        if self.unsaved.is_some() {
            self.held_messages.push((to, message));
        } else {
            out.stream(to, HaMessage::Sentinel(message));
        }
    }

    fn options(&self) -> Sentinels {
        match self.config.nodes.decision {
            Decision::Sentinels(options) => options,
            _ => unreachable!("Sentinels are booted only under Sentinel failover"),
        }
    }

    fn index(&self, node: MachineId) -> usize {
        self.config.layout.data_index(node).expect("the node is a data node")
    }

    fn node(&self, node: MachineId) -> &Instance {
        &self.nodes[self.index(node)]
    }

    fn find(&mut self, machine: MachineId) -> Option<&mut Instance> {
        self.nodes.iter_mut().chain(&mut self.others).find(|instance| instance.machine == machine)
    }

    // ---- inspection ----------------------------------------------------------------------------------

    /// Returns the master that this Sentinel reports to clients (`sentinelGetCurrentMasterAddress`).
    pub fn master(&self) -> MachineId {
        match self.failover {
            Some(Failover { phase: FailoverPhase::Move(node) | FailoverPhase::Update(node), .. }) => {
                self.nodes[node].machine
            }
            _ => self.saved.master,
        }
    }

    /// Returns the persistent configuration.
    pub fn memory(&self) -> SavedConfig {
        self.saved
    }

    /// Returns whether the master is subjectively down, and whether it is objectively down.
    pub fn finds_down(&self) -> (bool, bool) {
        (self.nodes.get(self.index(self.saved.master)).is_some_and(|node| node.is_down), self.objectively_down)
    }

    /// Returns the failover that this Sentinel has started.
    pub fn failover(&self) -> Option<Failover> {
        self.failover
    }

    /// Whether the Sentinel is in TILT mode, and so only monitors.
    pub fn is_tilted(&self) -> bool {
        self.tilted_at.is_some()
    }
}

impl Program for Sentinel {
    fn step(&mut self, now: LocalTime, input: Input<Ha>, first: bool, rng: &mut Rng, out: &mut Outbox<Ha>) {
        let now = now.after(INITIAL_UPTIME_US);
        match input {
            Input::Start => self.start(now, first, rng, out),
            Input::Timer(Timer::Sentinel) => self.tick(now, rng, out),
            Input::Message { from, body: HaMessage::Sentinel(message), .. } => {
                self.on_message(now, from, message, rng, out);
            }
            Input::Message { from, body: HaMessage::DnsQuery, .. } => {
                let node = self.master();
                out.datagram(from, HaMessage::DnsAnswer { node, epoch: self.node(node).report.epoch });
            }
            Input::Closed { peer, .. } => {
                if let Some(instance) = self.find(peer) {
                    instance.connected = false;
                }
            }
            // If the disk fails, Redis logs that and continues.
            Input::Synced(ticket) | Input::WriteFailed(ticket) if Some(ticket) >= self.unsaved => {
                self.unsaved = None;
                for (to, message) in std::mem::take(&mut self.held_messages) {
                    out.stream(to, HaMessage::Sentinel(message));
                }
            }
            Input::Command(Command::Switchover(_)) => self.force(now, rng, out),
            Input::Command(Command::FireTimer(_)) => {
                let master = self.index(self.saved.master);
                self.nodes[master].timed_out_early = true;
                self.tick(now, rng, out);
            }
            _ => {}
        }
    }

    fn reconfigure(&mut self, config: Rc<Config>, now: LocalTime) {
        let added = &config.layout.data[self.nodes.len()..];
        self.nodes
            .extend(added.iter().map(|node| Instance::new(*node, now.after(INITIAL_UPTIME_US), Report::default())));
        self.config = config;
    }

    fn role(&self) -> Role {
        Role::Sentinel
    }

    fn epoch(&self) -> u32 {
        self.memory().epoch
    }

    fn early_timer(&self) -> EarlyTimer {
        EarlyTimer::Deadline((!self.is_tilted() && !self.finds_down().0).then_some(Timer::Silence))
    }

    fn wait(&self, query: Query<'_>) -> Wait {
        self.wait_for_goal(query)
    }
}
