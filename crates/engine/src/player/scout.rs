//! Cheap copies of a player, which only play forward.

use ha_lab_sim::SimTime;
use ha_lab_systems::measure::recorder::TraceRecorder;

use super::Player;
use super::checkpoint::{Checkpoint, Checkpoints};
use crate::scenario::Action;

impl Player {
    /// Returns a cheap copy that plays on from the playhead. It can't seek back, and has no [`wire`](Self::wire).
    #[doc(hidden)]
    #[must_use]
    pub fn scout(&self) -> Self {
        let (run, instant) = (self.run.clone(), self.recorder.instant.clone());
        self.scout_at(Checkpoint { run, instant, lists: None, bytes: 0, done: self.done })
    }

    /// Returns a [scout](Self::scout) at the last checkpoint that isn't after `at`.
    pub(crate) fn scout_from(&self, at: SimTime) -> Self {
        self.scout_at(self.checkpoints.before(at, u64::MAX).clone())
    }

    /// Returns the time of the last checkpoint that isn't after `at`.
    pub(crate) fn checkpoint_before(&self, at: SimTime) -> SimTime {
        self.checkpoints.before(at, u64::MAX).at()
    }

    fn scout_at(&self, start: Checkpoint) -> Self {
        let (mut instant, memory) = (start.instant.clone(), self.recorder.memory.summary_before(start.order()));
        if let Some(lists) = &start.lists {
            instant.ledger.take_back(lists);
        }
        Self {
            scenario: self.scenario.clone(),
            run: start.run.clone(),
            recorder: TraceRecorder { instant, memory, ..self.recorder },
            actions: self.actions.clone(),
            done: start.done,
            undone: Vec::new(),
            checkpoints: Checkpoints::new(start),
            furthest: None,
            ..*self
        }
    }

    /// Drops the scheduled and manual actions that are still ahead, and keeps the fates of all requests that fail from now on.
    pub(crate) fn begin_experiment(&mut self) {
        self.actions.truncate(self.done);
        let entries = self.run.schedule().upcoming().iter().map(|entry| entry.index).collect();
        self.run.change_schedule(&Action::CancelScheduled { entries });
        self.recorder.instant.fates.keep_more();
    }
}
