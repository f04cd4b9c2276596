//! A Sentinel's monitoring of one node or of another Sentinel.
//!
//! The Sentinel checks each about 14 times a second, but sends a request only when the last reply is old enough.

use ha_lab_sim::{LocalTime, MachineId, Micros, Outbox, Rng};

use super::message::{Message, Report};
use crate::ha::message::Message as HaMessage;
use crate::ha::system::Ha;

/// `SENTINEL_PING_PERIOD`.
pub(super) const PING_US: Micros = 1_000_000;
/// `sentinel_info_period`. It is one second while the master, or the replica's link to it, is down.
pub(super) const INFO_US: Micros = 10_000_000;
/// `sentinel_publish_period`.
pub(in crate::ha) const HELLO_US: Micros = 2_000_000;
/// `sentinel_min_link_reconnect_period`.
const RECONNECT_US: Micros = 15_000_000;

/// The progress of reconfiguring a replica for its new master.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) enum ReconfigState {
    /// No command has been sent.
    #[default]
    None,
    /// The command was sent at this time.
    Told(LocalTime),
    /// The replica reports that it follows the new master.
    Begun,
    /// The replica's link to the new master is up.
    Done,
}

/// A node or another Sentinel (`sentinelRedisInstance`).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Instance {
    /// The monitored machine.
    pub machine: MachineId,
    /// Whether a connection is open or being opened.
    pub connected: bool,
    connected_at: LocalTime,
    /// When the oldest unanswered ping was sent (`act_ping_time`).
    pub(super) ping_pending_since: Option<LocalTime>,
    pinged_at: LocalTime,
    pub(super) answered_at: LocalTime,
    hello_at: Option<LocalTime>,
    /// Subjectively down.
    pub is_down: bool,
    /// Whether its down-after timeout was fired early. It then counts as down until its next reply to a ping.
    pub(super) timed_out_early: bool,
    /// When it was last found to be down.
    pub(super) down_at: Option<LocalTime>,

    /// For a node: its last `INFO` reply.
    pub report: Report,
    pub(super) info_at: Option<LocalTime>,
    /// When its reported role last changed. `master_at` is the same for its master.
    pub(super) role_at: LocalTime,
    pub(super) master_at: LocalTime,
    /// For a replica in a failover: the progress of its reconfiguration.
    pub(super) reconfig: ReconfigState,

    /// For a Sentinel: whether it agrees that the master is down.
    pub agrees: bool,
    pub(super) replied_at: LocalTime,
    /// For a Sentinel: its latest vote and that vote's epoch.
    pub vote: Option<(MachineId, u32)>,
}

impl Instance {
    /// Starts monitoring an instance. Its down-after timeout runs from now.
    pub(super) fn new(machine: MachineId, now: LocalTime, report: Report) -> Self {
        Self {
            machine,
            connected: false,
            connected_at: LocalTime::default(),
            ping_pending_since: Some(now),
            pinged_at: LocalTime::default(),
            answered_at: now,
            hello_at: Some(now),
            is_down: false,
            timed_out_early: false,
            down_at: None,
            report,
            info_at: None,
            role_at: now,
            master_at: now,
            reconfig: ReconfigState::None,
            agrees: false,
            replied_at: now,
            vote: None,
        }
    }

    /// Creates an instance that has long been monitored, with each periodic task at a random point in its period.
    pub(super) fn already_monitored(
        machine: MachineId,
        now: LocalTime,
        report: Report,
        info_us: Micros,
        rng: &mut Rng,
    ) -> Self {
        let mut ago = |period_us: Micros| LocalTime::from_us(now.us() - rng.below(period_us));
        Self {
            connected: true,
            ping_pending_since: None,
            answered_at: ago(PING_US),
            hello_at: Some(ago(HELLO_US)),
            info_at: Some(ago(info_us)),
            role_at: LocalTime::default(),
            master_at: LocalTime::default(),
            replied_at: LocalTime::default(),
            ..Self::new(machine, now, report)
        }
    }

    pub(super) fn send(&self, message: Message, out: &mut Outbox<Ha>) {
        out.stream(self.machine, HaMessage::Sentinel(message));
    }

    /// Keeps the connection up and the answers fresh (`sentinelReconnectInstance`, `sentinelSendPeriodicCommands`).
    pub(super) fn send_periodic(
        &mut self,
        now: LocalTime,
        ping_us: Micros,
        info_us: Option<Micros>,
        out: &mut Outbox<Ha>,
    ) {
        if !self.connected {
            if now.since(self.connected_at) < PING_US {
                return;
            }
            (self.connected, self.connected_at) = (true, now);
            self.ping(now, out);
        }
        if info_us.is_some_and(|period| self.info_at.is_none_or(|at| now.since(at) > period)) {
            self.send(Message::Info, out);
        }
        if now.since(self.answered_at) > ping_us && now.since(self.pinged_at) > ping_us / 2 {
            self.ping(now, out);
        }
    }

    fn ping(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        self.send(Message::Ping, out);
        self.pinged_at = now;
        self.ping_pending_since.get_or_insert(now);
    }

    /// Sends another Sentinel a hello message, if one is due.
    pub(super) fn send_hello(&mut self, now: LocalTime, hello: Message, out: &mut Outbox<Ha>) {
        if self.connected && self.hello_at.is_none_or(|at| now.since(at) > HELLO_US) {
            self.hello_at = Some(now);
            self.send(hello, out);
        }
    }

    /// Makes the next hello message due immediately.
    pub(super) fn force_hello(&mut self) {
        self.hello_at = None;
    }

    /// Returns how long a reply has been outstanding, and closes a stuck connection (`sentinelCheckSubjectivelyDown`).
    pub(super) fn check_link(&mut self, now: LocalTime, limit_us: Micros, out: &mut Outbox<Ha>) -> Micros {
        let silent_us = match self.ping_pending_since {
            Some(since) => now.since(since),
            None if !self.connected => now.since(self.answered_at),
            None => 0,
        };
        let stuck =
            self.ping_pending_since.is_some() && silent_us > limit_us / 2 && now.since(self.answered_at) > limit_us / 2;
        if self.connected && stuck && now.since(self.connected_at) > RECONNECT_US {
            out.close(self.machine);
            self.connected = false;
        }
        silent_us
    }

    /// Marks the instance down or up. Returns true if that is a change.
    pub(super) fn set_down(&mut self, now: LocalTime, is_down: bool) -> bool {
        if is_down && !self.is_down {
            self.down_at = Some(now);
        }
        std::mem::replace(&mut self.is_down, is_down) != is_down
    }

    /// Records the reply to a ping.
    pub(super) fn on_pong(&mut self, now: LocalTime) {
        (self.answered_at, self.ping_pending_since) = (now, None);
        self.timed_out_early = false;
    }

    /// Records the reply to `INFO`.
    pub(super) fn on_info(&mut self, now: LocalTime, report: Report) {
        if report.is_master != self.report.is_master {
            self.role_at = now;
        }
        if report.follows != self.report.follows || !report.is_master && self.report.is_master {
            self.master_at = now;
        }
        (self.report, self.info_at) = (report, Some(now));
    }

    /// Whether the instance has not been found down within the last `us` (`sentinelRedisInstanceNoDownFor`).
    pub(super) fn not_down_for(&self, now: LocalTime, us: Micros) -> bool {
        self.down_at.is_none_or(|at| now.since(at) > us)
    }
}
