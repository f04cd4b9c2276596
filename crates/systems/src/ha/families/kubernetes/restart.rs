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

/// The recent exits of one container.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct BackOff {
    /// The restarts that have counted since it last ran for a long time.
    restarts: u8,
    last_exit_us: Option<Micros>,
    restarted_us: Micros,
}

impl BackOff {
    /// Records an exit, and returns the wait before the restart. `wait_us` gives the back-off after a number of restarts.
    ///
    /// The kubelet kills a container for a failed probe and restarts it in one pass, with the status from before the kill. So
    /// `doBackOff` first compares the back-off with the time since the *previous* exit, and does nothing if there was none.
    pub fn exited(&mut self, now_us: Micros, by_probe: bool, wait_us: impl Fn(u8) -> Micros) -> Micros {
        let since_exit_us = self.last_exit_us.replace(now_us).map(|exit_us| now_us.saturating_sub(exit_us));
        let earlier = if now_us.saturating_sub(self.restarted_us) > STABLE_US { 0 } else { self.restarts };
        let is_over = by_probe && since_exit_us.is_none_or(|since_us| since_us >= wait_us(earlier));
        let for_us = wait_us(if is_over { 0 } else { earlier });
        self.restarts = earlier.saturating_add((!by_probe || since_exit_us.is_some()).into());
        self.restarted_us = now_us + for_us;
        for_us
    }
}
