//! The results of one of a container's probes (`pkg/kubelet/prober/worker.go`).

use serde::Serialize;

use super::{Deployment, Probe};

/// One of a container's three probes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum ProbeKind {
    /// Whether the app has finished starting.
    Startup,
    /// Whether the pod should get requests.
    Readiness,
    /// Whether the container should keep running.
    Liveness,
}

impl ProbeKind {
    /// All kinds.
    pub const ALL: [Self; 3] = [Self::Startup, Self::Readiness, Self::Liveness];

    /// Returns a Deployment's probe of this kind.
    pub fn of(self, deployment: &Deployment) -> Option<Probe> {
        match self {
            Self::Startup => deployment.startup_probe,
            Self::Readiness => deployment.readiness_probe,
            Self::Liveness => deployment.liveness_probe,
        }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Prober {
    /// The last result that has reached its threshold.
    pub passes: bool,
    /// The number of the probe that hasn't been answered yet.
    pub awaits: Option<u32>,
    /// Whether the next probe became due meanwhile. It then starts as soon as that one ends.
    pub is_overdue: bool,
    /// The consecutive failures.
    pub failures: u16,
    successes: u16,
}

impl Prober {
    pub fn new(passes: bool) -> Self {
        Self { passes, ..Self::default() }
    }

    /// Counts a result, and returns whether it has just reached its threshold.
    pub fn record(&mut self, passed: bool, probe: Probe) -> bool {
        self.awaits = None;
        (self.successes, self.failures) =
            if passed { (self.successes.saturating_add(1), 0) } else { (0, self.failures.saturating_add(1)) };
        let is_reached = self.successes == probe.success_threshold || self.failures == probe.failure_threshold;
        if is_reached {
            self.passes = passed;
        }
        is_reached
    }
}
