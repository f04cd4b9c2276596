//! Runs a world's events for any sink, with optimized code even if the caller is unoptimized.
//!
//! Generic code is compiled in the crate that uses it, and the tests' profile doesn't optimize the crates above this one.
//! With `cfg(checked)`, every sink therefore shares this crate's loop through dynamic dispatch. Without it, each sink
//! gets its own loop, which is faster.

use ha_lab_sim::{SimTime, Sink, World};

use crate::ha::Ha;
use crate::ha::roles::{Roles, Watch};

/// Runs all events up to and including `until`.
#[inline(always)]
pub fn run_until(world: &mut World<Ha>, until: SimTime, roles: &mut Roles, sink: &mut impl Sink<Ha>) {
    if cfg!(checked) {
        run_until_dynamic(world, until, roles, sink);
    } else {
        world.run_until(until, &mut Watch { roles, sink });
    }
}

/// Runs the next event, and returns whether there was one.
#[inline(always)]
pub fn advance(world: &mut World<Ha>, roles: &mut Roles, sink: &mut impl Sink<Ha>) -> bool {
    if cfg!(checked) { advance_dynamic(world, roles, sink) } else { world.advance(&mut Watch { roles, sink }) }
}

#[inline(never)]
fn run_until_dynamic(world: &mut World<Ha>, until: SimTime, roles: &mut Roles, mut sink: &mut dyn Sink<Ha>) {
    world.run_until(until, &mut Watch { roles, sink: &mut sink });
}

#[inline(never)]
fn advance_dynamic(world: &mut World<Ha>, roles: &mut Roles, mut sink: &mut dyn Sink<Ha>) -> bool {
    world.advance(&mut Watch { roles, sink: &mut sink })
}
