//! The kubelet's back-off between restarts of a container. A machine's supervisor follows the same rules.

use ha_lab_sim::Micros;

/// The wait before the second restart.
pub const FIRST_BACK_OFF_US: Micros = 10_000_000;
/// The longest wait.
pub const MAX_BACK_OFF_US: Micros = 300_000_000;
/// A process that has run for longer than this is restarted at once again.
pub const STABLE_US: Micros = 600_000_000;

/// Returns the wait before a restart that follows `earlier` ones. The first restart is immediate, and then the wait doubles.
pub fn back_off_us(earlier: u8, first_us: Micros, max_us: Micros) -> Micros {
    earlier.checked_sub(1).map_or(0, |doublings| max_us.min(first_us << doublings.min(20)))
}
