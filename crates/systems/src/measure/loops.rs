//! The world's loop, compiled here once for each kind of listener.
//!
//! Generic code is compiled where it is used, and the page compiles the crates above this one for size. But [`World::advance`]
//! is never inlined, so they take the copies that these functions make: fast ones, and one of each.

use super::Ledger;
use super::recorder::Recorder;
use crate::ha::Ha;
use crate::ha::roles::Watch;
use crate::sim::{Sink, World};

/// For the player.
pub fn recorded(world: &mut World<Ha>, recorder: &mut Watch<'_, Recorder>) -> bool {
    world.advance(recorder)
}

/// For studies.
pub fn counted(world: &mut World<Ha>, ledger: &mut Watch<'_, Ledger>) -> bool {
    world.advance(ledger)
}

/// For who listens seldom.
pub fn heard(world: &mut World<Ha>, sink: &mut Watch<'_, &mut dyn Sink<Ha>>) -> bool {
    world.advance(sink)
}
