//! Lookahead: runs a copy of the world with no further scheduled faults, random faults or user actions.

use ha_lab_sim::{SimTime, World};
use ha_lab_systems::event_loop;
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::roles::Roles;
use ha_lab_systems::measure::MetricsRecorder;
use ha_lab_systems::measure::recorder::{RecordedEvent, TraceRecorder};

use super::Player;

/// A copy of the player's world that runs on from the playhead without new faults.
///
/// The copy has the same random number generators, so it matches the player's world until that receives a fault or
/// action.
#[derive(Clone, Debug)]
pub struct Lookahead {
    world: World<Ha>,
    roles: Roles,
    recorder: TraceRecorder,
}

impl Player {
    /// Returns an independent copy of the world at the playhead.
    pub fn ahead(&self) -> Lookahead {
        let world = self.world().clone();
        let (config, seed) = (self.world().config(), self.seed);
        let recorder = TraceRecorder { instant: self.recorder.instant.clone(), ..TraceRecorder::new(config, seed) };
        Lookahead { roles: Roles::of(config), recorder, world }
    }
}

impl Lookahead {
    /// Runs up to and including `until`.
    pub fn play(&mut self, until: SimTime) {
        event_loop::run_until(&mut self.world, until, &mut self.roles, &mut self.recorder);
    }

    /// Returns the copy's simulated time.
    pub fn now(&self) -> SimTime {
        self.world.now()
    }

    /// Returns the copy's world.
    pub fn world(&self) -> &World<Ha> {
        &self.world
    }

    /// Returns the copy's metrics recorder.
    pub fn metrics_recorder(&self) -> &MetricsRecorder {
        &self.recorder.instant.metrics_recorder
    }

    /// Returns the key events since the copy was made.
    pub fn key_events(&self) -> &[RecordedEvent] {
        self.recorder.memory.key_events(u64::MAX).0
    }
}
