//! What comes if nobody does anything more: a copy of the world that goes on without its schedule, its dice of failure and
//! its user.

use super::Player;
use crate::ha::Ha;
use crate::ha::roles::{Roles, Watch};
use crate::measure::Ledger;
use crate::measure::recorder::{Recorder, Told};
use crate::sim::{SimTime, World};

/// The world of a player from its playhead on, without new faults. The player stays where it is.
///
/// As long as nobody does anything to the player's own world, that one goes the same way: the same dice fall in both.
#[derive(Clone, Debug)]
pub struct Ahead {
    world: World<Ha>,
    roles: Roles,
    recorder: Recorder,
}

impl Player {
    /// A copy of the world at the playhead, to be played on by itself.
    pub fn ahead(&self) -> Ahead {
        let world = self.world().clone();
        let (config, seed) = (self.world().config(), self.seed);
        let recorder = Recorder { instant: self.recorder.instant.clone(), ..Recorder::new(config, seed) };
        Ahead { roles: Roles::of(config), recorder, world }
    }
}

impl Ahead {
    /// Plays on up to and including `until`.
    pub fn play(&mut self, until: SimTime) {
        self.world.run_until(until, &mut Watch { roles: &mut self.roles, sink: &mut self.recorder });
    }

    /// How far it is.
    pub fn now(&self) -> SimTime {
        self.world.now()
    }

    /// The world there.
    pub fn world(&self) -> &World<Ha> {
        &self.world
    }

    /// The ledger there.
    pub fn ledger(&self) -> &Ledger {
        &self.recorder.instant.ledger
    }

    /// The turns of the story since the copy was made.
    pub fn story(&self) -> &[Told] {
        self.recorder.memory.story(u64::MAX).0
    }
}
