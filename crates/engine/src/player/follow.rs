//! A run beside another one: the same seed, the same actions by hand, the same playhead.

use super::Player;
use crate::scenario::Action;
use crate::sim::SimTime;

impl Player {
    /// Goes to this moment of the course of events in which exactly this was done by hand. What cannot be done here is passed
    /// over.
    ///
    /// Only what has changed since the last time is run again, so another run can be followed frame by frame.
    pub fn follow(&mut self, seed: u64, actions: &[(SimTime, Action)], to: SimTime) {
        if seed != self.seed {
            let branch = self.branch.wrapping_add(1);
            *self = Self::with_seed(self.scenario.clone(), seed);
            self.branch = branch;
        }
        let common = self.actions.iter().zip(actions).take_while(|(mine, theirs)| mine == theirs).count();
        let others = [self.actions.get(common), actions.get(common)];
        if let Some(at) = others.into_iter().flatten().map(|(at, _)| *at).min() {
            self.rewrite(at, common, |player| {
                player.actions.truncate(common);
                player.actions.extend_from_slice(&actions[common..]);
            });
        }
        self.undone.clear();
        if self.now() != to {
            self.seek(to);
        }
    }
}
