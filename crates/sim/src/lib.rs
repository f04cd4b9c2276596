//! A deterministic discrete-event simulator of machines, networks, clocks and disks. It has no high-availability logic.
//!
//! A [`World`] holds machines. Each machine runs one process, a pure state machine that takes an [`Input`] and puts its effects
//! in an [`Outbox`]. The world does the scheduling: it owns the time ([`SimTime`]), the event queue and the random number
//! generators ([`Rng`]). It reports everything that happens to a [`Sink`] as an [`Event`], which is the only way to follow a
//! run.
//!
//! Invariants:
//!
//! - **The same seed gives the same trace, bit for bit**, native or wasm, debug or release. Nothing here
//!   iterates over a hash map, reads a wall clock, or draws from a shared stream of random numbers.
//! - **Events of the same microsecond run first in, first out.**
//! - **A step's effects are applied when it ends.** If a machine freezes during a step's service time, the effects are held until
//!   it resumes, and a condition checked at the start may no longer hold.
//! - **Every buffer has a limit**, named in [`limits`].
//!
//! ```
//! use ha_lab_sim::echo::{self, Echo};
//! use ha_lab_sim::{SimTime, TraceHash, World};
//!
//! // Two machines that greet each other once a second, simulated for a minute, twice.
//! let run = |seed| {
//!     let mut hash = TraceHash::new(seed);
//!     let mut world = World::<Echo>::new(seed, echo::two_machines());
//!     world.start(&mut hash);
//!     world.run_until(SimTime::from_us(60_000_000), &mut hash);
//!     hash.value()
//! };
//! assert_eq!(run(7), run(7));
//! assert_ne!(run(7), run(8));
//! ```

mod connection;
mod disk;
pub mod echo;
pub mod limits;
mod machine;
mod network;
mod queue;
mod report;
mod rng;
mod system;
mod time;
mod timers;
mod trace;
mod wide;
mod world;

pub use connection::CloseReason;
pub use disk::{Disk, Ticket};
pub use machine::{ArmedTimer, Machine, MachineSpec, Status};
pub use network::{Link, LinkSpec, Network};
pub use report::Report;
pub use rng::{Domain, Rng};
pub use system::GuestOrder;
pub use system::{Input, Lane, MessageBrief, Outbox, Output, Process, SourceLocation, StableHash, System, Wire};
pub use time::{LocalTime, Micros, SimTime};
pub use trace::{Event, Loss, Retention, Sink, TraceHash};
pub use world::{Detail, Fault, InFlight, MachineId, Origin, Scope, World, WorldSpec};
