//! Every limit of the player in one place: memory stays bounded however long the session.

pub use crate::measure::limits::{FLIGHTS, LOSSES, RING, STORY};
use crate::sim::Micros;

/// Simulated time between two checkpoints, while there is room for them.
pub const CHECKPOINT_US: Micros = 30_000_000;
/// Most actions of the user on one branch: each is kept, for undo and for the saved session.
pub const ACTIONS: usize = 4_096;
/// Most checkpoints; at this number every other one goes, and the time between them doubles.
pub const CHECKPOINTS: usize = 1024;
/// Most bytes that they may take together, by their logs, machines and what is under way; beyond, every other one goes, too.
pub const CHECKPOINT_BYTES: usize = 128 << 20;
/// What a machine takes of a checkpoint beside its logs, about.
pub const MACHINE_BYTES: usize = 6 << 10;
/// What a message or timer under way takes, about, with what clients, balancers and the ledger remember of its request.
pub const PENDING_BYTES: usize = 320;
/// How far the newest events reach back at least after a journey in time, if the run is that old.
pub const LOOK_BACK_US: Micros = 5_000_000;
/// Events between two questions whether it is enough for this frame.
pub const SLICE_EVENTS: u64 = 256;
/// Longest simulated time between two such questions.
pub const SLICE_US: Micros = 1_000_000;
/// Longest simulated time that passes unseen after a fault, where it is to be shown slowly.
pub const TROUBLE_US: Micros = 10_000;
/// How far a step looks for the next thing that happens.
pub const STEP_US: Micros = 60_000_000;
