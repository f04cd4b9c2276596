//! The simulation loop, compiled here once for each kind of sink.
//!
//! Generic code is compiled where it is used, and the page compiles the crates above this one for size. But
//! [`World::advance`] is never inlined, so they use the copies that these functions instantiate: one of each, optimized
//! for speed.

use ha_lab_sim::{Sink, World};

use super::MetricsRecorder;
use super::recorder::TraceRecorder;
use crate::event_loop;
use crate::ha::Ha;
use crate::ha::roles::Watch;

/// Advances the world for the player.
pub fn recorded(world: &mut World<Ha>, recorder: &mut Watch<'_, TraceRecorder>) -> bool {
    event_loop::advance(world, recorder.roles, recorder.sink)
}

/// Advances the world for studies.
pub fn counted(world: &mut World<Ha>, recorder: &mut Watch<'_, MetricsRecorder>) -> bool {
    event_loop::advance(world, recorder.roles, recorder.sink)
}

/// Advances the world for any other sink, with dynamic dispatch.
pub fn heard(world: &mut World<Ha>, sink: &mut Watch<'_, &mut dyn Sink<Ha>>) -> bool {
    world.advance(sink)
}
