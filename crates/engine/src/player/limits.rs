//! The player's limits, which keep memory bounded however long a session runs.

use ha_lab_sim::Micros;
pub use ha_lab_systems::measure::limits::{LOSSES, RING};

/// The initial interval between checkpoints, in simulated time.
pub(crate) const CHECKPOINT_US: Micros = 30_000_000;
/// The maximum number of user actions on a branch. All are kept, for undo and for saving the session.
pub const ACTIONS: usize = 4_096;
/// The maximum number of checkpoints. At the limit, every other one is dropped and the interval doubles.
pub(crate) const CHECKPOINTS: usize = 1024;
/// The maximum total size of checkpoints, counting logs, machines, pending events and traffic counts. Above it, every
/// other one is dropped.
pub(crate) const CHECKPOINT_BYTES: usize = 128 << 20;
/// The approximate size of a machine in a checkpoint, excluding its logs.
pub(crate) const MACHINE_BYTES: usize = 6 << 10;
/// The approximate size of a pending message or timer, including its request's state in clients, load balancers and the
/// metrics recorder.
pub(crate) const PENDING_BYTES: usize = 320;
/// The approximate size of an item's slot in a cache node.
pub(super) const CACHE_ENTRY_BYTES: usize = 24;

/// The minimum span of recent events available after a seek, if the run is that old.
pub const LOOK_BACK_US: Micros = 5_000_000;
/// The target number of events between checks of the frame's time budget.
pub(crate) const SLICE_EVENTS: u64 = 256;
/// The maximum simulated time between checks of the frame's time budget.
pub const SLICE_US: Micros = 1_000_000;
/// The maximum simulated time between a fault and the start of slow motion.
pub(crate) const TROUBLE_US: Micros = 10_000;
/// How far ahead a step searches for the next event.
pub const STEP_US: Micros = 60_000_000;
