//! Keeps a run in sync with another: the same seed, user actions and playhead.

use ha_lab_sim::SimTime;

use super::Player;
use crate::scenario::Action;

impl Player {
    /// Seeks to `to` on the branch with exactly this seed and these user actions, skipping actions that don't apply.
    ///
    /// Only the part that changed since the last call is rerun, so this can be called every frame.
    pub fn follow(&mut self, seed: u64, actions: &[(SimTime, Action)], to: SimTime) {
        if seed != self.seed {
            let branch = self.branch.wrapping_add(1);
            *self = Self::with_seed(self.scenario.clone(), seed);
            self.branch = branch;
        }
        let common = self.actions.iter().zip(actions).take_while(|(own, given)| own == given).count();
        let first_changed = [self.actions.get(common), actions.get(common)];
        if let Some(at) = first_changed.into_iter().flatten().map(|(at, _)| *at).min() {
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
