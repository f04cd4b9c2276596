//! Playing, seeking and stepping.

use ha_lab_sim::SimTime;
use ha_lab_systems::measure::Violation;
use ha_lab_systems::measure::recorder::SeenEvents;

use super::checkpoint::Checkpoint;
use super::{Player, limits};

/// How far a step goes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StepBy {
    /// To the next message, timer or key event. Probe traffic is skipped.
    Event,
    /// To the next key event: a fault, a role change, or a machine going up or down.
    KeyEvent,
}

impl StepBy {
    fn is_reached(self, seen: SeenEvents) -> bool {
        match self {
            Self::Event => seen.event,
            Self::KeyEvent => seen.key_events,
        }
    }
}

/// Conditions for stopping before the target time.
#[derive(Clone, Copy, Debug)]
pub(super) struct StopConditions {
    /// Stop before the user action with this index.
    pub(super) action: usize,
    /// Whether to stop at an event that triggers slow motion.
    pub(super) trouble: bool,
}

impl StopConditions {
    pub(super) const NONE: Self = Self { action: usize::MAX, trouble: false };
}

impl Player {
    /// Plays to `until`, or until `should_stop` returns true. `should_stop` is called every few hundred events.
    ///
    /// Returns the time reached. If that is before `until`, call again to continue.
    pub fn play(&mut self, until: SimTime, should_stop: impl FnMut() -> bool) -> SimTime {
        self.run_to(until, should_stop, StopConditions::NONE);
        self.now()
    }

    /// Like [`Self::play`], but stops and returns true soon after a planned fault, a suspected failure or a change of
    /// master.
    pub fn play_to_trouble(&mut self, until: SimTime, should_stop: impl FnMut() -> bool) -> bool {
        self.recorder.heard = SeenEvents::default();
        self.run_to(until, should_stop, StopConditions { trouble: true, ..StopConditions::NONE });
        self.recorder.heard.trouble
    }

    /// Seeks to `to`, including all events in that microsecond.
    pub fn seek(&mut self, to: SimTime) {
        self.seek_before_action(to, usize::MAX);
    }

    /// Steps to the next event. Returns false if there is none within [`limits::STEP_US`].
    pub fn step_forward(&mut self, by: StepBy) -> bool {
        let last = self.now().after(limits::STEP_US);
        while self.next_at().is_some_and(|at| at <= last) {
            self.recorder.heard = SeenEvents::default();
            self.tick();
            self.drop_reached_furthest();
            if by.is_reached(self.recorder.heard) {
                return true;
            }
        }
        self.run_to(last, || false, StopConditions::NONE);
        false
    }

    /// Reverses [`Player::step_forward`]. Returns false at the start of the run.
    pub fn step_back(&mut self, by: StepBy) -> bool {
        let playhead = (self.now(), self.world().events());
        self.save_furthest();
        let mut from = playhead;
        loop {
            if by == StepBy::KeyEvent {
                // The recorded key events show which checkpoint interval to search.
                let (key_events, before) = self.recorder.memory.key_events(from.1);
                if let Some(record) = before.checked_sub(1).map(|last| key_events[last]) {
                    from = from.min((record.at, record.order));
                }
            }
            let start = self.checkpoints.before(from.0, from.1).clone();
            let begin = (start.at(), start.order());
            if let Some(stop) = self.last_step_boundary(start.clone(), playhead, by) {
                self.restore(start);
                while self.world().events() < stop {
                    self.tick();
                }
                return true;
            }
            if begin.1 == self.checkpoints.start().order() {
                self.restore(start);
                return begin < playhead;
            }
            from = (begin.0, begin.1 - 1);
        }
    }

    /// Returns the event count at the last step boundary between a checkpoint and `playhead`.
    fn last_step_boundary(&mut self, start: Checkpoint, playhead: (SimTime, u64), by: StepBy) -> Option<u64> {
        let mut stop = None;
        self.restore(start);
        while self.next_at().is_some_and(|at| at <= playhead.0) {
            self.recorder.heard = SeenEvents::default();
            self.tick();
            let reached = (self.now(), self.world().events());
            if reached >= playhead {
                break;
            }
            if by.is_reached(self.recorder.heard) {
                stop = Some(reached.1);
            }
        }
        stop
    }

    // ---- running -----------------------------------------------------------------------------------

    /// Returns the time of the next event, planned action or user action.
    fn next_at(&self) -> Option<SimTime> {
        let action = self.actions.get(self.done).map(|(at, _)| *at);
        self.run.next_at().into_iter().chain(action).min()
    }

    /// Runs a single event or action.
    fn tick(&mut self) {
        let Some(next) = self.next_at() else { return };
        let checkpoint_at = self.checkpoints.next_at(self.now());
        if checkpoint_at < next {
            self.run.run_until(checkpoint_at, &mut self.recorder);
            self.save_checkpoint();
        }
        if self.run.next_at().is_some_and(|at| at <= next) {
            self.run.advance(&mut self.recorder);
        } else {
            self.run.run_until(next, &mut self.recorder);
            self.apply_next_action();
        }
    }

    /// Runs everything up to and including `until`, unless it is stopped before.
    pub(super) fn run_to(&mut self, until: SimTime, mut should_stop: impl FnMut() -> bool, stops: StopConditions) {
        loop {
            if let Some(violation) = self.unexplained_violation() {
                if self.now() > violation.at {
                    self.seek_before_action(violation.at, stops.action);
                }
                return self.drop_reached_furthest();
            }
            let action = self.actions.get(self.done).map(|(at, _)| *at).filter(|_| self.done < stops.action);
            let goal = until.min(self.checkpoints.next_at(self.now())).min(action.unwrap_or(SimTime::NEVER));
            while self.now() < goal {
                let before = self.world().events();
                let slice_us = if stops.trouble { self.slice_us.min(limits::TROUBLE_US) } else { self.slice_us };
                self.run.run_until(goal.min(self.now().after(slice_us)), &mut self.recorder);
                let events = self.world().events() - before;
                if events > 2 * limits::SLICE_EVENTS {
                    self.slice_us = (self.slice_us / 2).max(1);
                } else if events < limits::SLICE_EVENTS / 2 {
                    self.slice_us = (self.slice_us * 2).min(limits::SLICE_US);
                }
                self.recorder.instant.invariants.audit(self.now(), self.run.world());
                if self.unexplained_violation().is_some() {
                    break;
                }
                if self.now() < goal && (should_stop() || stops.trouble && self.recorder.heard.trouble) {
                    return self.drop_reached_furthest();
                }
            }
            if self.unexplained_violation().is_some() {
                continue;
            }
            self.run.run_until(self.now(), &mut self.recorder); // the playhead may be mid-microsecond
            self.save_checkpoint();
            if action.is_some_and(|at| at <= self.now()) {
                self.apply_next_action();
            } else if self.now() >= until || stops.trouble && self.recorder.heard.trouble || should_stop() {
                return self.drop_reached_furthest();
            }
        }
    }

    /// Returns an invariant violation that no action explains. That is a bug in the simulator, so the run stops.
    fn unexplained_violation(&self) -> Option<Violation> {
        self.violation().filter(|violation| violation.because.is_none())
    }

    /// Applies the next user action after all events in its microsecond, or skips it if it doesn't apply on this
    /// branch.
    pub(super) fn apply_next_action(&mut self) {
        let (_, action) = &self.actions[self.done];
        let _ = self.run.act(action, &mut self.recorder);
        self.done += 1;
    }

    /// Keeps fewer than `limit` checkpoints, which saves memory and makes seeking back slower.
    #[doc(hidden)]
    pub fn limit_checkpoints(&mut self, limit: usize) {
        self.checkpoints.limit = limit.clamp(2, limits::CHECKPOINTS);
    }

    /// Takes a checkpoint if one is due.
    fn save_checkpoint(&mut self) {
        if self.checkpoints.is_due(self.now()) {
            let checkpoint = self.checkpoint();
            self.checkpoints.push(checkpoint);
        }
    }

    fn checkpoint(&mut self) -> Checkpoint {
        let bytes = self.run.share_and_count_memory()
            + self.run.layout().machines() * limits::MACHINE_BYTES
            + (self.run.world().pending() + self.run.queued_requests()) * limits::PENDING_BYTES
            + self.recorder.instant.metrics_recorder.traffic_bytes()
            + self.run.cache_entries() * limits::CACHE_ENTRY_BYTES;
        Checkpoint {
            run: self.run.clone(),
            instant: self.recorder.instant.clone(),
            lists: None,
            bytes,
            done: self.done,
        }
    }

    /// Drops the saved furthest point once the playhead has reached it.
    fn drop_reached_furthest(&mut self) {
        if self.furthest.as_ref().is_some_and(|furthest| furthest.order() <= self.world().events()) {
            let furthest = self.furthest.take();
            // The saved point may still be later, since time can advance without events.
            self.furthest = furthest.filter(|furthest| furthest.at() > self.now());
        }
    }

    // ---- jumping -----------------------------------------------------------------------------------

    /// Remembers the furthest point before the playhead leaves it.
    pub(super) fn save_furthest(&mut self) {
        if self.furthest.is_none() {
            self.furthest = Some(Box::new(self.checkpoint()));
        }
    }

    pub(super) fn restore(&mut self, checkpoint: Checkpoint) {
        self.recorder.memory.resume_at(checkpoint.order());
        self.run = checkpoint.run;
        self.recorder.instant = checkpoint.instant;
        if let Some(lists) = &checkpoint.lists {
            self.recorder.instant.metrics_recorder.take_back(lists);
        }
        self.done = checkpoint.done;
    }

    /// Seeks to `to` without applying user actions from index `actions` on.
    pub(super) fn seek_before_action(&mut self, to: SimTime, actions: usize) {
        if let Some(start) = self.start_for(to, actions).cloned() {
            self.save_furthest();
            self.restore(start);
        }
        self.run_to(to, || false, StopConditions { action: actions, ..StopConditions::NONE });
    }

    /// Returns the checkpoint to restore to reach `to`, or `None` to continue from the playhead.
    pub(super) fn start_for(&self, to: SimTime, actions: usize) -> Option<&Checkpoint> {
        let furthest = self.furthest.as_deref().filter(|furthest| furthest.survives_change(to, actions));
        let best = furthest.unwrap_or_else(|| self.checkpoints.last_for(to, actions));
        if self.now() <= to && self.done <= actions && best.order() <= self.world().events() {
            return None;
        }
        // Start early enough that the user can see the events leading up to `to`.
        if self.recorder.memory.reaches(best.order()) || to.since(best.at()) >= limits::LOOK_BACK_US {
            return Some(best);
        }
        let earlier = SimTime::from_us(to.us().saturating_sub(limits::LOOK_BACK_US));
        Some(self.checkpoints.last_for(earlier, actions))
    }
}
