//! A node's log positions, and the progress of its timer.

/// How far a node's log is written, committed and diverged.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LogView {
    /// The index of the last entry.
    pub last: u32,
    /// The index of the last entry that the node knows to be committed.
    pub committed: u32,
    /// The index of the first entry that differs from the master's log.
    pub(crate) diverged: Option<u32>,
    /// The number of client writes from `diverged` on.
    pub strays: u32,
}

/// Returns a timer's elapsed fraction and remaining time. All arguments are on the machine's local clock.
pub fn ring(now_us: u64, set_at_us: u64, deadline_us: u64) -> (f64, u64) {
    let total_us = deadline_us.saturating_sub(set_at_us);
    let left = deadline_us.saturating_sub(now_us);
    let share = if total_us == 0 { 1.0 } else { 1.0 - left as f64 / total_us as f64 };
    (share.clamp(0.0, 1.0), left)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_ring_fills_until_its_timer_fires() {
        assert_eq!(ring(100, 100, 300), (0.0, 200));
        assert_eq!(ring(200, 100, 300), (0.5, 100));
        assert_eq!(ring(900, 100, 300), (1.0, 0));
    }
}
