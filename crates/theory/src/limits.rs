//! Input limits of the analytical models. Beyond them, results would be meaningless or lose precision.

/// Shortest and longest time in hours: 3.6 microseconds, 114,000 years.
pub const HOURS: (f64, f64) = (1e-9, 1e9);
/// Shortest and longest time in seconds: a nanosecond, 31 years.
pub const SECONDS: (f64, f64) = (1e-9, 1e9);
/// Slowest and fastest rate per second.
pub(crate) const PER_SECOND: (f64, f64) = (1e-9, 1e12);
/// Smallest and greatest plain factor: capacities and demands.
pub(crate) const FACTOR: (f64, f64) = (1e-9, 1e9);
/// Greatest exponent by which a node fails more often when it carries more.
pub(crate) const GAMMA: f64 = 10.0;
/// Range of a Weibull distribution's shape. Below it, the mean grows extremely large.
pub const SHAPE: (f64, f64) = (0.1, 100.0);
/// Range of a lognormal distribution's μ, the logarithm of its median in hours.
pub(crate) const MU: (f64, f64) = (-20.0, 20.0);
/// Greatest σ of a lognormal distribution.
pub(crate) const SIGMA: f64 = 5.0;
/// Maximum nodes: far more than any real quorum, so that a chart can show where more nodes stop helping.
pub const NODES: u32 = 101;
/// Maximum data nodes of a managed cluster, and maximum members of its manager, because their state counts multiply.
pub const MANAGED: u32 = 7;
/// Maximum consecutive missed heartbeats or probes.
pub const MISSES: u32 = 30;
/// Maximum components in series.
pub(crate) const COMPONENTS: usize = 100;
/// Maximum blocks in a diagram, including groups.
pub const BLOCKS: usize = 100;
/// Maximum nesting depth of a diagram.
pub const BLOCK_DEPTH: usize = 10;
/// Longest name of a block, in characters.
pub const NAME_CHARS: usize = 40;
/// Maximum points in time at which a model is evaluated.
pub const TIMES: usize = 100;
/// Maximum rows of a table.
pub const ROWS: usize = 1_000;
/// Maximum requests in one file.
pub(crate) const REQUESTS: usize = 10_000;
/// Largest file of requests, in bytes.
pub const REQUEST_BYTES: usize = 16 << 20;
/// Maximum errors reported at once.
pub const PROBLEMS: usize = 50;
/// A probability below this may have lost digits to the range of floating point, and is refused.
pub(crate) const SMALLEST: f64 = 1e-290;
