//! Cheap copies of a player, which only play forward.

use ha_lab_sim::{Origin, SimTime};
use ha_lab_systems::measure::recorder::TraceRecorder;

use super::Player;
use super::checkpoint::{Checkpoint, Checkpoints};
use crate::scenario::{AppliedAction, Schedule};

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
            instant.metrics_recorder.take_back(lists);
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

    /// Replaces the actions that are still ahead with those of another run, and injects no random fault after `calm_from`.
    pub(crate) fn replace_future(&mut self, actions: &[AppliedAction], calm_from: SimTime) {
        // A checkpoint comes after the scheduled actions of its microsecond, and before the manual ones.
        let now = self.now();
        let ahead = |origin| {
            let is_due = origin == Origin::Hand || now == SimTime::ZERO;
            let own = actions.iter().filter(move |it| it.origin == origin && (it.at > now || it.at == now && is_due));
            own.map(|applied| (applied.at, applied.resolved.clone()))
        };
        self.actions.truncate(self.done);
        self.actions.extend(ahead(Origin::Hand));
        self.run.replace_plan(Schedule::of(ahead(Origin::Schedule)), calm_from);
    }
}
