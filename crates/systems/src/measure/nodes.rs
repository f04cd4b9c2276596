//! Up and down times of every machine.

use ha_lab_sim::{Micros, SimTime, Status};

/// One machine's uptime counters.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct NodeTally {
    up: bool,
    /// The last change.
    since: SimTime,
    up_us: Micros,
    /// The total of completed downtimes.
    repaired_us: Micros,
    repairs: u32,
    failures: u32,
    /// Whether the machine has ever been up. One that waits for its first start has not failed.
    known: bool,
}

/// How often and how long a machine was down.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct NodeMetrics {
    /// Time up.
    pub up_us: Micros,
    /// Time down or frozen, since it was first up.
    pub down_us: Micros,
    /// How often it went down or froze.
    pub failures: u32,
    /// Mean time to failure: time up, divided by the number of failures.
    pub mttf_us: Option<Micros>,
    /// Mean time to repair, over the completed downtimes.
    pub mttr_us: Option<Micros>,
}

impl NodeTally {
    /// Records a change of status. A frozen machine counts as down, because it answers nothing.
    pub(super) fn record_status(&mut self, at: SimTime, status: Status) {
        let up = status == Status::Up;
        if up == self.up {
            return;
        }
        let passed = at.since(self.since);
        if self.up {
            self.up_us += passed;
            self.failures += 1;
        } else if self.known {
            self.repaired_us += passed;
            self.repairs += 1;
        } else {
            self.known = true;
        }
        self.up = up;
        self.since = at;
    }

    pub(super) fn metrics(&self, now: SimTime) -> NodeMetrics {
        let running = now.since(self.since);
        let up_us = self.up_us + if self.up { running } else { 0 };
        let down_us = self.repaired_us + if self.known && !self.up { running } else { 0 };
        NodeMetrics {
            up_us,
            down_us,
            failures: self.failures,
            mttf_us: super::metrics::mean(up_us, self.failures.into()),
            mttr_us: super::metrics::mean(self.repaired_us, self.repairs.into()),
        }
    }
}
