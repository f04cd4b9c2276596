//! The metrics of a drill's monitoring, and their values over time.

/// The period over which the current value of a metric is averaged.
const WINDOW_S: u32 = 5;

/// A measured quantity. Those from `Reporting` on are states, which are 1 or 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Metric {
    Requests,
    Retries,
    Errors,
    Latency,
    LatencyP99,
    Queries,
    Busy,
    Queue,
    FailedCalls,
    HitRatio,
    Unsynced,
    Lag,
    Reporting,
    Running,
    Master,
    HoldsAddress,
    DiskErrors,
    Changed,
    Shedding,
    Limiting,
    Ready,
    Cordoned,
}

impl Metric {
    /// Each metric with its name in a kind's `clues`.
    pub(crate) const ALL: [(Self, &'static str); 22] = [
        (Self::Requests, "requests"),
        (Self::Retries, "retries"),
        (Self::Errors, "errors"),
        (Self::Latency, "latency"),
        (Self::LatencyP99, "latency_p99"),
        (Self::Queries, "queries"),
        (Self::Busy, "busy"),
        (Self::Queue, "queue"),
        (Self::FailedCalls, "failed_calls"),
        (Self::HitRatio, "hit_ratio"),
        (Self::Unsynced, "unsynced"),
        (Self::Lag, "lag"),
        (Self::Reporting, "reporting"),
        (Self::Running, "running"),
        (Self::Master, "master"),
        (Self::HoldsAddress, "holds_address"),
        (Self::DiskErrors, "disk_errors"),
        (Self::Changed, "changed"),
        (Self::Shedding, "shedding"),
        (Self::Limiting, "limiting"),
        (Self::Ready, "ready"),
        (Self::Cordoned, "cordoned"),
    ];

    /// The metrics of the whole service.
    pub const DASHBOARD: [Self; 4] = [Self::Errors, Self::LatencyP99, Self::Requests, Self::Queries];

    pub fn is_state(self) -> bool {
        self as usize >= Self::Reporting as usize
    }
}

/// One second of all metrics, each as a sum and a count, so that a mean over several seconds has the right weights.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Sample([(u32, u32); Metric::ALL.len()]);

impl Sample {
    pub fn add(&mut self, metric: Metric, sum: u32, count: u32) {
        let total = &mut self.0[metric as usize];
        *total = (total.0.saturating_add(sum), total.1 + count);
    }

    pub fn set(&mut self, metric: Metric, value: u32) {
        self.0[metric as usize] = (value, 1);
    }

    pub fn sum(&self, metric: Metric) -> u32 {
        self.0[metric as usize].0
    }
}

/// The metrics of a machine or of the service, for each second since the start.
#[derive(Clone, Debug, Default)]
pub struct Series(pub(crate) Vec<Sample>);

impl Series {
    /// Returns the mean over the `length_s` seconds before `end_s`, or `None` without data.
    pub fn mean(&self, metric: Metric, end_s: u32, length_s: u32) -> Option<u32> {
        let samples = self.0.get(end_s.saturating_sub(length_s) as usize..end_s as usize)?;
        let pairs = samples.iter().map(|sample| sample.0[metric as usize]);
        let (sum, count) = pairs.fold((0, 0), |total, pair| (total.0 + u64::from(pair.0), total.1 + u64::from(pair.1)));
        (sum + count / 2).checked_div(count).map(|mean| mean as u32)
    }

    /// Returns the value that a chart shows at a time. It is `None` as soon as a machine stops reporting.
    pub fn at(&self, metric: Metric, at_s: u32) -> Option<u32> {
        // The control plane reports whether a node or a pod is ready, and whether a node is cordoned.
        let is_own = !matches!(metric, Metric::Reporting | Metric::Ready | Metric::Cordoned);
        let is_silent = is_own && self.mean(Metric::Reporting, at_s, 1) == Some(0);
        self.mean(metric, at_s, if metric.is_state() { 1 } else { WINDOW_S }).filter(|_| !is_silent)
    }

    pub fn latest(&self, metric: Metric) -> Option<u32> {
        self.at(metric, self.0.len() as u32)
    }

    /// Whether a state holds now.
    pub fn is(&self, state: Metric) -> bool {
        self.latest(state) == Some(1)
    }
}
