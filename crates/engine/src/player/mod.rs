//! Time travel over a scenario and a list of actions.
//!
//! A [`Player`] runs a [`Scenario`] and lets the user apply actions, seek to any time and act again from there. The
//! scenario, seed and timed actions fully determine the run, so the past is replayed from the nearest checkpoint
//! instead of being stored.
//!
//! Invariants:
//!
//! - **Seeking is deterministic**: the state at a given time is bit-for-bit the same however you got there.
//! - **An action runs after all events in its microsecond**, so its time is enough to replay it. Actions in the same
//!   microsecond keep their order.
//! - **Actions and the redo stack form one time-ordered list**, split by a cursor. Undo moves the cursor back, redo
//!   moves it forward, and acting in the past moves later actions behind it. Scheduled faults are affected only by
//!   the actions that cancel and restore them, and random faults never are.
//! - **Memory is bounded** by [`limits`].
//!
//! ```
//! use ha_lab_engine::player::Player;
//! use ha_lab_engine::scenario::{Action, Scenario, Target};
//! use ha_lab_sim::SimTime;
//!
//! let mut player = Player::new(Scenario::default());
//! player.seek(SimTime::from_us(8_000_000));
//! player.act(Action::MachineCrash { on: Target::Master }).unwrap();
//! player.seek(SimTime::from_us(20_000_000));
//! let failed_over = player.hash();
//! player.undo();
//! assert_eq!(player.now(), SimTime::from_us(20_000_000), "undo keeps the playhead");
//! player.redo();
//! assert_eq!(player.hash(), failed_over);
//! ```

mod checkpoint;
mod follow;
mod history;
pub mod limits;
mod lookahead;
mod pace;
mod replay;
mod schedule;
mod scout;
mod seek;
mod session;
mod steps;

#[cfg(test)]
mod tests;

use checkpoint::{Checkpoint, Checkpoints};
use ha_lab_sim::{SimTime, World};
use ha_lab_systems::ha::Ha;
pub use ha_lab_systems::measure::recorder::RecordedEvent;
use ha_lab_systems::measure::recorder::TraceRecorder;
use ha_lab_systems::measure::{FateRecorder, Metrics, MetricsRecorder, Violation};
pub use ha_lab_systems::measure::{Flight, Lost};
pub use history::ActionOutcome;
pub use lookahead::Lookahead;
pub use pace::{Pace, SPEEDS};
pub use replay::Replay;
pub(crate) use schedule::changes_schedule;
pub use seek::StepBy;
pub use session::{CarriedOver, Session, SessionError};

use crate::scenario::{Action, Run, Scenario};

/// The exclusive upper bound for randomly chosen seeds.
const SEEDS: u64 = 1_000_000;

/// Interactive playback of a scenario. See the [module](self).
#[derive(Clone, Debug)]
pub struct Player {
    scenario: Scenario,
    seed: u64,
    run: Run,
    recorder: TraceRecorder,
    /// The user's actions on this branch, sorted by time. Those from `done` on are after the playhead.
    actions: Vec<(SimTime, Action)>,
    done: usize,
    /// The redo stack, with the next action last.
    undone: Vec<(SimTime, Action)>,
    checkpoints: Checkpoints,
    /// The furthest point of this branch, while the playhead is elsewhere.
    furthest: Option<Box<Checkpoint>>,
    branch: u32,
    /// The simulated time that recently contained about [`limits::SLICE_EVENTS`] events.
    slice_us: u64,
}

impl Player {
    /// Starts a scenario with its own seed. The scenario must be valid.
    pub fn new(scenario: Scenario) -> Self {
        let seed = scenario.seed;
        Self::with_seed(scenario, seed)
    }

    /// Starts a scenario with another seed.
    pub fn with_seed(scenario: Scenario, seed: u64) -> Self {
        let mut run = Run::new(&scenario, seed);
        let mut recorder = TraceRecorder::new(run.world().config(), seed);
        run.start(&mut recorder);
        let start = Checkpoint { run: run.clone(), instant: recorder.instant.clone(), lists: None, bytes: 0, done: 0 };
        Self {
            scenario,
            seed,
            run,
            recorder,
            actions: Vec::new(),
            done: 0,
            undone: Vec::new(),
            checkpoints: Checkpoints::new(start),
            furthest: None,
            branch: 0,
            slice_us: 1_000,
        }
    }

    /// Starts again from the beginning, with the same or another seed.
    ///
    /// Moves the user's actions to the redo stack and returns its length. The nodes that they added stay, and are added at
    /// time zero.
    pub fn restart(&mut self, seed: Option<u64>) -> usize {
        let seed = seed.unwrap_or(self.seed);
        let mut other = Self::with_seed(self.scenario.clone(), seed);
        std::mem::swap(self, &mut other);
        self.undone = other.undone;
        for (at, action) in other.actions.into_iter().rev() {
            if action.adds_node() {
                self.actions.push((SimTime::ZERO, Action::AddNode));
            } else {
                self.undone.push((at, action));
            }
        }
        self.branch = other.branch.wrapping_add(1);
        if !self.actions.is_empty() {
            self.seek(SimTime::ZERO);
        }
        self.undone.len()
    }

    /// Returns a seed that differs from the current one and is short enough to write down. `share` is a fresh random
    /// number in `0.0..1.0`.
    pub fn other_seed(&self, share: f64) -> u64 {
        let seed = (share * SEEDS as f64) as u64 % SEEDS;
        if seed == self.seed { (seed + 1) % SEEDS } else { seed }
    }

    /// Returns the scenario.
    pub fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Returns the seed of this run.
    pub fn seed(&self) -> u64 {
        self.seed
    }

    /// Returns the time of the playhead.
    pub fn now(&self) -> SimTime {
        self.run.now()
    }

    /// Returns the machines at the furthest time on this branch, including those that are added after the playhead.
    #[doc(hidden)]
    pub fn furthest_layout(&self) -> &ha_lab_systems::ha::Layout {
        self.furthest.as_ref().map_or(&self.run, |furthest| &furthest.run).layout()
    }

    /// Returns [`Run::written_values`] for this whole branch, including the writes after the playhead.
    #[doc(hidden)]
    pub fn written_values(&self) -> &[String] {
        let (now, furthest) = (self.run.written_values(), self.furthest.as_ref().map(|it| it.run.written_values()));
        furthest.filter(|furthest| furthest.len() > now.len()).unwrap_or(now)
    }

    /// Returns the furthest time reached on this branch.
    pub fn explored(&self) -> SimTime {
        self.furthest.as_ref().map_or(self.now(), |furthest| furthest.at().max(self.now()))
    }

    /// Returns the run at the playhead.
    pub fn run(&self) -> &Run {
        &self.run
    }

    /// Returns the world at the playhead.
    pub fn world(&self) -> &World<Ha> {
        self.run.world()
    }

    /// Returns the metrics from the start of the run up to the playhead.
    pub fn metrics(&self) -> Metrics {
        self.metrics_recorder().metrics(self.now())
    }

    /// Returns the metrics recorder at the playhead.
    pub fn metrics_recorder(&self) -> &MetricsRecorder {
        &self.recorder.instant.metrics_recorder
    }

    /// Returns where the latest requests failed.
    pub(crate) fn fates(&self) -> &FateRecorder {
        &self.recorder.instant.fates
    }

    /// Returns the first invariant violation up to the playhead. The run stops there unless an action explains it.
    pub fn violation(&self) -> Option<Violation> {
        self.recorder.instant.invariants.violation()
    }

    /// Returns the metrics recorder at the furthest time on this branch, for drawing the timeline beyond the playhead.
    pub fn explored_metrics_recorder(&self) -> &MetricsRecorder {
        self.furthest.as_ref().map_or(self.metrics_recorder(), |furthest| &furthest.instant.metrics_recorder)
    }

    /// Returns the trace hash up to the playhead.
    pub fn hash(&self) -> u64 {
        self.recorder.instant.hash.value()
    }

    /// Returns the branch ID. When it changes, anything drawn beyond the playhead is stale.
    pub fn branch(&self) -> u32 {
        self.branch
    }

    /// Returns the key events up to the playhead, oldest first; see [`limits::KEY_EVENTS`].
    pub fn key_events(&self) -> &[RecordedEvent] {
        let (key_events, now) = self.recorder.memory.key_events(self.world().events());
        &key_events[..now]
    }

    /// Returns the key events from the playhead to the furthest time on this branch.
    pub fn key_events_ahead(&self) -> &[RecordedEvent] {
        let (key_events, now) = self.recorder.memory.key_events(self.world().events());
        &key_events[now..]
    }

    /// Whether the oldest key events have been dropped.
    pub fn key_events_are_cut(&self) -> bool {
        self.recorder.memory.key_events_cut
    }

    /// Returns the most recent events of all kinds up to the playhead, oldest first; see [`limits::RING`].
    pub fn recent_events(&self) -> impl DoubleEndedIterator<Item = &RecordedEvent> + ExactSizeIterator {
        self.recorder.memory.ring(self.world().events())
    }

    /// Like [`Self::recent_events`], but includes known events after the playhead. Event numbers are consecutive.
    pub fn buffered_events(&self) -> impl DoubleEndedIterator<Item = &RecordedEvent> + ExactSizeIterator {
        self.recorder.memory.whole_ring()
    }

    /// Returns the messages in flight, in the order they were first sent.
    pub fn flights(&self) -> impl DoubleEndedIterator<Item = &Flight> + ExactSizeIterator {
        self.recorder.instant.flights.flying().iter()
    }

    /// Returns the most recently lost messages, oldest first; see [`limits::LOSSES`].
    pub fn losses(&self) -> impl DoubleEndedIterator<Item = &Lost> {
        self.recorder.instant.flights.lost()
    }

    /// Returns the user's actions on this branch, sorted by time. Some may be after the playhead.
    pub fn actions(&self) -> &[(SimTime, Action)] {
        &self.actions
    }

    /// Returns the number of user actions applied up to the playhead.
    pub fn actions_done(&self) -> usize {
        self.done
    }
}
