//! Forecasts what will happen if there are no further faults or actions.
//!
//! The forecast simulates a copy of the world ([`Lookahead`]) until it settles, so it matches what the engine will do. It
//! stays valid until a user action, scheduled fault or random fault occurs.

use std::rc::Rc;

use ha_lab_sim::{Event, Micros, Origin, SimTime, Status, World};
use ha_lab_systems::ha::ingress::VrrpState;
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::manager::registry;
use ha_lab_systems::ha::master_standby::DataNode;
use ha_lab_systems::ha::message::Timer;
use ha_lab_systems::ha::note::{FencedBy, Note};
use ha_lab_systems::ha::shards::Database;
use ha_lab_systems::ha::{Config, Ha, sentinel, service};

use super::belief::beliefs;
use super::defects::lossy_link;
use super::{is_up_or_unknown, limits, serves_some_writes};
use crate::player::{Lookahead, Player, RecordedEvent};

/// The near future of a run.
#[derive(Clone, Debug)]
pub struct Outlook {
    /// The starting point: the run, its branch, the playhead and the event count.
    run: Rc<Config>,
    branch: u32,
    from: SimTime,
    order: u64,
    /// The running copy, or `None` once the lookahead is complete.
    ahead: Option<Box<Lookahead>>,
    horizon: SimTime,
    until: SimTime,
    pub(super) key_events: Vec<RecordedEvent>,
    /// The number of the copy's key events processed so far.
    processed: usize,
    /// The times at which writes start or stop being served.
    service: Vec<(SimTime, bool)>,
    /// When a write last failed, and when the current partial outage began.
    failed_at: Option<SimTime>,
    partly_since: Option<SimTime>,
    /// When the system became quiet (all served, no false beliefs or role changes), and when an older timer was last
    /// pending.
    quiet_since: Option<SimTime>,
    waited_at: SimTime,
}

impl Outlook {
    /// Starts a lookahead from the playhead.
    pub fn begin(player: &Player) -> Self {
        let (now, world) = (player.now(), player.world());
        let longest_wait_us = world.machines().flat_map(|(_, machine)| {
            let local = machine.local(now);
            machine
                .timers()
                .iter()
                .filter(|armed| is_long_timer(armed.timer))
                .map(move |armed| armed.deadline.since(local))
        });
        let deferred =
            world.machines().filter_map(|(_, machine)| machine.process()?.data()?.deferral(machine.local(now)));
        let longest_wait_us = longest_wait_us.chain(deferred.map(|(_, left_us)| left_us));
        let longest_wait_us = longest_wait_us.max().unwrap_or(0).min(limits::LONGEST_TIMER_US) + limits::AFTER_TIMER_US;
        let serves = is_up_or_unknown(player.metrics_recorder().status(now));
        Self {
            run: Rc::clone(world.config()),
            branch: player.branch(),
            from: now,
            order: world.events(),
            ahead: Some(Box::new(player.ahead())),
            horizon: now.after(longest_wait_us.max(limits::HORIZON_US)),
            until: now,
            key_events: Vec::new(),
            processed: 0,
            service: vec![(now, serves)],
            failed_at: None,
            partly_since: None,
            quiet_since: None,
            waited_at: now,
        }
    }

    /// Runs a complete lookahead.
    pub fn of(player: &Player) -> Self {
        let mut outlook = Self::begin(player);
        outlook.look(|| false);
        outlook
    }

    /// Continues until `should_stop`, which is called after each step, returns true. Returns whether the lookahead is
    /// complete.
    pub fn look(&mut self, mut should_stop: impl FnMut() -> bool) -> bool {
        while let Some(ahead) = &mut self.ahead {
            ahead.play(ahead.now().after(limits::STEP_US));
            self.until = ahead.now();
            for record in &ahead.key_events()[self.processed..] {
                if self.key_events.len() < limits::KEY_EVENTS && is_key_event(&record.event) {
                    self.key_events.push(*record);
                }
                self.horizon = self.horizon.max(horizon_after(record, self.from));
            }
            self.processed = ahead.key_events().len();
            let status = ahead.metrics_recorder().status(self.until);
            let serves = is_up_or_unknown(status);
            self.failed_at =
                status.is_some_and(|status| !serves && !status.is_provisional).then_some(self.until).or(self.failed_at);
            if !serves {
                self.partly_since = self.partly_since.or(Some(self.until)).filter(|_| serves_some_writes(status));
            }
            // Requests that time out later can show that a recovery was none.
            if let ([_, .., (recovered, true)], Some(status)) = (&self.service[..], status)
                && !serves
                && status.since <= *recovered
            {
                self.service.pop();
            }
            if self.service.last().is_none_or(|(_, before)| *before != serves) {
                self.service.push((self.until, serves));
            }
            let is_quiet = serves && !is_in_transition(ahead.world()) && beliefs(ahead.world()).is_empty();
            self.quiet_since = self.quiet_since.or(Some(self.until)).filter(|_| is_quiet);
            // The system may only look quiet because a lease hasn't expired yet, or a lossy link hasn't dropped
            // anything.
            if self.quiet_since.is_none_or(|since| has_timer_older_than(ahead.world(), self.until.since(since)))
                || lossy_link(ahead.world()).is_some()
            {
                self.waited_at = self.until;
            }
            let has_settled = self.until.since(self.waited_at) >= limits::SETTLED_US;
            if has_settled || self.until >= self.horizon || ahead.world().events() - self.order > limits::EVENTS {
                self.ahead = None;
            } else if should_stop() {
                return false;
            }
        }
        true
    }

    /// Whether the lookahead is complete.
    pub fn is_complete(&self) -> bool {
        self.ahead.is_none()
    }

    /// Whether the forecast is still valid for the player.
    pub fn holds_for(&self, player: &Player) -> bool {
        let after = player.key_events().iter().rev().take_while(|record| record.order >= self.order);
        let is_injected =
            |event: &Event<Ha>| matches!(event, Event::Fault { origin, .. } if *origin != Origin::Process);
        // A different run can have the same branch ID and time.
        Rc::ptr_eq(player.world().config(), &self.run)
            && player.branch() == self.branch
            && (self.from..=self.until).contains(&player.now())
            && !after.map(|record| &record.event).any(is_injected)
    }

    /// Returns the time up to which the forecast was simulated.
    pub fn until(&self) -> SimTime {
        self.until
    }

    /// Returns the key events after `now`, in order.
    pub fn key_events(&self, now: SimTime) -> &[RecordedEvent] {
        &self.key_events[self.key_events.partition_point(|record| record.at <= now)..]
    }

    /// Returns when writes resume for the rest of the forecast, if that is after `now`.
    pub(crate) fn served_again(&self, now: SimTime) -> Option<SimTime> {
        let (since, serves) = self.service.last().copied()?;
        (serves && since > now).then_some(since)
    }

    /// Returns when a partial outage begins that lasts for the rest of the forecast, if that is after `now`.
    pub(crate) fn partly_served(&self, now: SimTime) -> Option<SimTime> {
        self.partly_since.filter(|since| *since > now && matches!(self.service[..], [.., (_, false)]))
    }

    /// Whether a write is forecast to fail after `now`.
    pub(crate) fn sees_failures(&self, now: SimTime) -> bool {
        self.failed_at.is_some_and(|at| at > now)
    }

    /// Returns the number of times that writes are forecast to stop being served after `now`.
    pub fn relapses(&self, now: SimTime) -> usize {
        self.service.iter().filter(|(since, serves)| *since > now && !serves).count()
    }

    /// Returns when writes stop being served, if they are served at `now`.
    pub(crate) fn stops_serving(&self, now: SimTime) -> Option<SimTime> {
        let index = self.service.partition_point(|(since, _)| *since <= now);
        let (_, serves) = self.service[index.checked_sub(1)?];
        self.service.get(index).filter(|_| serves).map(|(since, _)| *since)
    }
}

/// Returns how far a lookahead that began at `from` must run to see what an event leads to.
fn horizon_after(record: &RecordedEvent, from: SimTime) -> SimTime {
    let (wait_us, max_us) = match record.event {
        Event::Note { note: Note::BecameMaster { .. }, .. } => (0, limits::HORIZON_US),
        Event::Note { note: Note::FailoverDeferred { left_us, .. }, .. } => (left_us, limits::LONGEST_TIMER_US),
        _ => return from,
    };
    record.at.after(wait_us).min(from.after(max_us)).after(limits::AFTER_TIMER_US)
}

/// Whether the timer can run long enough to extend the horizon.
fn is_long_timer(timer: Timer) -> bool {
    matches!(
        timer,
        Timer::Operator | Timer::Recovery | Timer::Restore | Timer::LeaseWait | Timer::Fence | Timer::FenceDone(_)
    )
}

/// Whether any pending timer was set at least `us` ago. Backup timers don't affect the service, so they are ignored.
fn has_timer_older_than(world: &World<Ha>, us: Micros) -> bool {
    world.machines().filter(|(_, machine)| machine.status() == Status::Up).any(|(_, machine)| {
        let local = machine.local(world.now());
        machine
            .timers()
            .iter()
            .any(|armed| !matches!(armed.timer, Timer::Backup | Timer::Persist) && local.since(armed.set_at) >= us)
    })
}

/// Whether any machine is starting or changing roles.
pub(super) fn is_in_transition(world: &World<Ha>) -> bool {
    let is_transitional = |role: Role| {
        matches!(
            role,
            Role::Suspecting
                | Role::Candidate
                | Role::Fencing
                | Role::Promoting
                | Role::Restoring
                | Role::Rejoining
                | Role::SteppingDown
                | Role::PreCandidate
                | Role::Elected
                | Role::Looking
                | Role::Joining
        )
    };
    world.machines().any(|(_, machine)| match machine.status() {
        Status::Starting | Status::Booting => true,
        Status::Up => machine.process().is_some_and(|process| {
            let managed = |node: &DataNode| is_transitional(node.role()) && node.role() != Role::Rejoining;
            match process.holder() {
                Some(worker) => worker.database() != Database::Running || process.data_nodes().any(managed),
                None => is_transitional(process.role()),
            }
        }),
        Status::Frozen | Status::Crashed | Status::Down => false,
    })
}

/// Whether an event is significant enough to appear in a forecast.
pub(super) fn is_key_event(event: &Event<Ha>) -> bool {
    match event {
        Event::Machine { status, .. } => matches!(status, Status::Up | Status::Down),
        Event::Note { note, .. } => match note {
            Note::Registry(note) => matches!(
                note,
                registry::Note::Expired { .. }
                    | registry::Note::Assigned { .. }
                    | registry::Note::Vacant { .. }
                    | registry::Note::Spared { .. }
                    | registry::Note::HandedOver { .. }
                    | registry::Note::LeaseLost { .. }
                    | registry::Note::RenewalFailed { .. }
            ),
            Note::Sentinel(note) => !matches!(
                note,
                sentinel::Note::MadeReplica { .. }
                    | sentinel::Note::TriesFailover { .. }
                    | sentinel::Note::Saved { .. }
                    | sentinel::Note::Loaded { .. }
            ),
            Note::Service(note) => matches!(
                note,
                service::Note::Vrrp { state: VrrpState::Master, .. }
                    | service::Note::UsesFront { .. }
                    | service::Note::Breaker { .. }
            ),
            Note::Fenced { by, .. } => matches!(by, FencedBy::PowerCut | FencedBy::Lease | FencedBy::Operator),
            Note::Suspected { .. }
            | Note::NoMaster { .. }
            | Note::Trusted { .. }
            | Note::Canvassing { .. }
            | Note::OperatorCalled { .. }
            | Note::OperatorActs { .. }
            | Note::FenceOrdered { .. }
            | Note::FenceFailed { .. }
            | Note::BecameMaster { .. }
            | Note::SteppedDown { .. }
            | Note::Routed { .. }
            | Note::Health { .. }
            | Note::Degraded { .. }
            | Note::ShortOfStandbys { .. }
            | Note::Failsafe { .. }
            | Note::MasterStopped { .. }
            | Note::FailoverDeferred { .. }
            | Note::Agent(_)
            | Note::Script(_)
            | Note::SwitchoverFailed { .. }
            | Note::Ejected { .. }
            | Note::Reinstated { .. }
            | Note::NobodyIn
            | Note::Panics { .. } => true,
            _ => false,
        },
        _ => false,
    }
}
