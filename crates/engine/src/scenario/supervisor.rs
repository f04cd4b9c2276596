//! Options of the supervisor that restarts a machine's process, such as systemd or the kubelet.

use ha_lab_sim::Micros;
use ha_lab_systems::ha::kubernetes::{Probe, restart};
use ha_lab_systems::ha::options::{Field, HOUR, HasOptions, MS, count, part, seconds};
use serde::{Deserialize, Serialize};

/// The interval at which supervisors look at their processes.
pub(super) const POLL_US: Micros = 100_000;

/// A supervisor, such as systemd, on every machine. It restarts a process that has crashed, but not one that was
/// stopped on purpose. It can't restart a machine that is down.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Supervisor {
    /// The delay before a restart (systemd: `RestartSec`).
    pub restart_delay_us: Micros,
    /// The maximum delay of an exponential backoff, as in Kubernetes' `CrashLoopBackOff`. The first restart is then
    /// immediate, the second waits for `restart_delay_us`, and each further one waits twice as long. The backoff resets
    /// once the process has run for ten minutes. With `null`, every restart waits for `restart_delay_us`.
    pub max_restart_delay_us: Option<Micros>,
    /// The limit on restarts, after which the supervisor leaves the process down. With `null`, it never gives up.
    pub start_limit: Option<StartLimit>,
    /// A liveness probe, which kills a process that is frozen, has a gray failure or has a full queue. `null` turns it off.
    pub liveness_probe: Option<LivenessProbe>,
}

impl Supervisor {
    /// systemd's defaults, with `Restart=on-failure`.
    pub const SYSTEMD: Self = Self {
        restart_delay_us: 100_000,
        max_restart_delay_us: None,
        start_limit: Some(StartLimit::SYSTEMD),
        liveness_probe: None,
    };

    /// The kubelet's defaults, with a liveness probe.
    pub const KUBERNETES: Self = Self {
        restart_delay_us: restart::FIRST_BACK_OFF_US,
        max_restart_delay_us: Some(restart::MAX_BACK_OFF_US),
        start_limit: None,
        liveness_probe: Some(LivenessProbe::KUBERNETES),
    };

    /// Returns the delay before a restart that follows `earlier` others. With a backoff, the first is immediate, as in Kubernetes.
    pub(super) fn delay_us(&self, earlier: u8) -> Micros {
        self.max_restart_delay_us
            .map_or(self.restart_delay_us, |max_us| restart::back_off_us(earlier, self.restart_delay_us, max_us))
    }
}

impl Default for Supervisor {
    fn default() -> Self {
        Self::SYSTEMD
    }
}

impl HasOptions for Supervisor {
    const OPTIONS: &'static [Field] = &[
        seconds("restart_delay_us", 0, HOUR),
        seconds("max_restart_delay_us", MS, HOUR).or_none(restart::MAX_BACK_OFF_US),
        part::<StartLimit>("start_limit"),
        part::<LivenessProbe>("liveness_probe"),
    ];
}

/// A limit on restarts. The supervisor gives up on a process that needs more than `starts` restarts in the period `within_us`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct StartLimit {
    /// The maximum number of restarts in the period `within_us` (systemd: `StartLimitBurst`).
    pub starts: u8,
    /// The period over which restarts are counted (systemd: `StartLimitIntervalSec`).
    pub within_us: Micros,
}

impl StartLimit {
    const SYSTEMD: Self = Self { starts: 5, within_us: 10_000_000 };
}

impl Default for StartLimit {
    fn default() -> Self {
        Self::SYSTEMD
    }
}

impl HasOptions for StartLimit {
    const OPTIONS: &'static [Field] = &[count("starts", 1, 100), seconds("within_us", MS, HOUR)];
}

/// A liveness probe.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct LivenessProbe {
    /// The interval between two probes (`periodSeconds`).
    pub period_us: Micros,
    /// Consecutive failed probes before the process is killed (`failureThreshold`).
    pub failures: u8,
}

impl LivenessProbe {
    const KUBERNETES: Self =
        Self { period_us: Probe::DEFAULT.period_us, failures: Probe::DEFAULT.failure_threshold as u8 };
}

impl Default for LivenessProbe {
    fn default() -> Self {
        Self::KUBERNETES
    }
}

impl HasOptions for LivenessProbe {
    const OPTIONS: &'static [Field] = &[seconds("period_us", POLL_US.cast_signed(), HOUR), count("failures", 1, 100)];
}
