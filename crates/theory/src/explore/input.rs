//! The inputs of architectures: their kinds, slider ranges and valid ranges.

use ha_lab_typed::{NumberError, Quantity};

use crate::problem::{Kind, Range, ValidationError};
use crate::{decimal, limits};

/// Seconds of an hour.
const HOUR_S: f64 = 3_600.0;

/// An input. Times are mean times.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Input {
    /// Up time of a node, or of the first part of a series.
    Mttf,
    /// Repair time of a node, or of the first part of a series.
    Mttr,
    /// Up time of the second part.
    Mttf2,
    /// Repair time of the second part.
    Mttr2,
    /// Up time of the third part.
    Mttf3,
    /// Repair time of the third part.
    Mttr3,
    /// How many nodes there are.
    Nodes,
    /// How many of them must be up.
    Needed,
    /// Time from the master's failure until the standby serves.
    Failover,
    /// Probability that the automatic failover works.
    Coverage,
    /// Duration of a manual failover.
    Manual,
    /// Time until a test detects a failed standby.
    Test,
    /// Time from the preferred master's repair until failback.
    Wait,
    /// Downtime during a failback.
    Failback,
    /// Duration of an election.
    Election,
    /// How many nodes hold the data of a managed cluster.
    Copies,
    /// How many members its manager has.
    Members,
    /// How long a lease in the manager lasts after the last keep-alive.
    Lease,
    /// Time from a lease's expiry until the next data node serves.
    Promotion,
    /// Failure rate of the standby divided by the master's.
    Dormancy,
    /// The exponent by which a node's failure rate grows with its load.
    Gamma,
    /// The load, in nodes that it keeps busy.
    Demand,
    /// How many nodes can be repaired at once.
    Crews,
    /// Share of the failures that take all nodes down.
    CommonCause,
}

/// What an input is measured in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Amount {
    /// Seconds.
    Time,
    /// A number from 0 to 1.
    Share,
    /// A whole number.
    Count,
    /// A plain number.
    Factor,
}

/// A unit of time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Time {
    /// Seconds.
    Second,
    /// Minutes.
    Minute,
    /// Hours.
    Hour,
    /// Days.
    Day,
    /// Years of 365 days.
    Year,
}

/// The units of time, shortest first.
pub const TIMES: [Time; 5] = [Time::Second, Time::Minute, Time::Hour, Time::Day, Time::Year];

impl Time {
    /// Its length in seconds.
    pub fn seconds(self) -> f64 {
        match self {
            Self::Second => 1.0,
            Self::Minute => 60.0,
            Self::Hour => HOUR_S,
            Self::Day => 24.0 * HOUR_S,
            Self::Year => 8_760.0 * HOUR_S,
        }
    }
}

/// How positions on a slider or chart axis map to values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scale {
    /// Linear.
    Linear,
    /// Logarithmic.
    Log,
    /// Logarithmic in the distance to 1, with exactly 0 and 1 at the ends.
    Nines,
    /// Linear, in whole numbers.
    Whole,
}

/// The values that a slider reaches.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Span {
    /// Smallest.
    pub from: f64,
    /// Greatest.
    pub to: f64,
    /// The scale between the two ends.
    pub scale: Scale,
}

/// The number of nines that a [`Scale::Nines`] slider reaches before it jumps to 1.
const NEAREST_NINES: f64 = 6.0;

impl Span {
    const fn log(from: f64, to: f64) -> Self {
        Self { from, to, scale: Scale::Log }
    }

    const fn whole(from: u32, to: u32) -> Self {
        Self { from: from as f64, to: to as f64, scale: Scale::Whole }
    }

    /// Returns the value at a position from 0 to 1.
    pub fn at(&self, position: f64) -> f64 {
        let linear = self.from + (self.to - self.from) * position;
        match self.scale {
            Scale::Linear => linear,
            Scale::Whole => libm::round(linear),
            Scale::Log => self.from * libm::pow(self.to / self.from, position),
            Scale::Nines if position <= 0.0 => 0.0,
            Scale::Nines if position >= 1.0 => 1.0,
            Scale::Nines => 1.0 - libm::pow(10.0, -NEAREST_NINES * position),
        }
    }

    /// Returns the position of a value, clamped to the range 0 to 1.
    pub fn place(&self, value: f64) -> f64 {
        let position = match self.scale {
            Scale::Linear | Scale::Whole => (value - self.from) / (self.to - self.from),
            Scale::Log => libm::log(value / self.from) / libm::log(self.to / self.from),
            Scale::Nines => -libm::log10(decimal::complement(value.clamp(0.0, 1.0))) / NEAREST_NINES,
        };
        if position.is_nan() { 0.0 } else { position.clamp(0.0, 1.0) }
    }
}

impl Input {
    /// The number of inputs.
    pub(super) const COUNT: usize = Self::CommonCause as usize + 1;

    /// Returns a language-independent identifier for tests and files.
    pub fn name(self) -> &'static str {
        match self {
            Self::Mttf => "mttf",
            Self::Mttr => "mttr",
            Self::Mttf2 => "mttf-2",
            Self::Mttr2 => "mttr-2",
            Self::Mttf3 => "mttf-3",
            Self::Mttr3 => "mttr-3",
            Self::Nodes => "nodes",
            Self::Needed => "needed",
            Self::Failover => "failover",
            Self::Coverage => "coverage",
            Self::Manual => "manual-failover",
            Self::Test => "standby-test",
            Self::Wait => "failback-wait",
            Self::Failback => "failback",
            Self::Election => "election",
            Self::Copies => "copies",
            Self::Members => "members",
            Self::Lease => "lease",
            Self::Promotion => "promotion",
            Self::Dormancy => "dormancy",
            Self::Gamma => "gamma",
            Self::Demand => "demand",
            Self::Crews => "crews",
            Self::CommonCause => "common-cause",
        }
    }

    /// Returns the model parameter's name, its unit, and the size of that unit in this input's units.
    pub(crate) fn field(self) -> (&'static str, &'static str, f64) {
        const HOURS: &str = "hours";
        const SECONDS: &str = "seconds";
        match self {
            Self::Mttf | Self::Mttf2 | Self::Mttf3 => ("mttf_hours", HOURS, HOUR_S),
            Self::Mttr | Self::Mttr2 | Self::Mttr3 => ("mttr_hours", HOURS, HOUR_S),
            Self::Test => ("standby_test_mean_hours", HOURS, HOUR_S),
            Self::Wait => ("failback_wait_mean_hours", HOURS, HOUR_S),
            Self::Failover => ("failover_mean_seconds", SECONDS, 1.0),
            Self::Manual => ("manual_failover_mean_seconds", SECONDS, 1.0),
            Self::Failback => ("failback_mean_seconds", SECONDS, 1.0),
            Self::Election => ("election_mean_seconds", SECONDS, 1.0),
            Self::Lease => ("lease_mean_seconds", SECONDS, 1.0),
            Self::Promotion => ("promotion_mean_seconds", SECONDS, 1.0),
            Self::Copies => ("copies", "", 1.0),
            Self::Members => ("members", "", 1.0),
            Self::Nodes => ("n", "", 1.0),
            Self::Needed => ("k", "", 1.0),
            Self::Coverage => ("coverage", "", 1.0),
            Self::Dormancy => ("dormancy_factor", "", 1.0),
            Self::Gamma => ("gamma", "", 1.0),
            Self::Demand => ("demand", "", 1.0),
            Self::Crews => ("crews", "", 1.0),
            Self::CommonCause => ("common_cause", "", 1.0),
        }
    }

    /// Returns the kind of quantity.
    pub fn amount(self) -> Amount {
        match self {
            Self::Nodes | Self::Needed | Self::Crews | Self::Copies | Self::Members => Amount::Count,
            Self::Coverage | Self::CommonCause => Amount::Share,
            Self::Dormancy | Self::Gamma | Self::Demand => Amount::Factor,
            _ => Amount::Time,
        }
    }

    /// Whether it is an up time, which may be given as an MTBF.
    pub fn is_up_time(self) -> bool {
        matches!(self, Self::Mttf | Self::Mttf2 | Self::Mttf3)
    }

    /// The repair time that goes with an up time.
    pub(super) fn repair(self) -> Self {
        match self {
            Self::Mttf2 => Self::Mttr2,
            Self::Mttf3 => Self::Mttr3,
            _ => Self::Mttr,
        }
    }

    /// Returns the default value.
    pub fn start(self) -> f64 {
        match self {
            Self::Mttf => 1_000.0 * HOUR_S,
            Self::Mttf2 => 2_000.0 * HOUR_S,
            Self::Mttf3 => 5_000.0 * HOUR_S,
            Self::Mttr | Self::Mttr2 | Self::Mttr3 => 10.0 * HOUR_S,
            Self::Nodes | Self::Copies | Self::Members => 3.0,
            Self::Needed | Self::Demand | Self::Crews | Self::Promotion => 2.0,
            Self::Failover | Self::Lease => 30.0,
            Self::Coverage => 0.95,
            Self::Manual => 1_800.0,
            Self::Test => 24.0 * HOUR_S,
            Self::Wait => HOUR_S,
            Self::Failback | Self::Election => 5.0,
            Self::Dormancy => 1.0,
            Self::Gamma | Self::CommonCause => 0.0,
        }
    }

    /// Returns the default display unit.
    pub fn unit(self) -> Time {
        match self {
            Self::Failover | Self::Failback | Self::Election | Self::Lease | Self::Promotion => Time::Second,
            Self::Manual => Time::Minute,
            _ => Time::Hour,
        }
    }

    /// Returns the slider's range, which is narrower than the valid range. Some inputs cannot exceed `nodes`.
    pub fn span(self, nodes: u32) -> Span {
        match self {
            Self::Mttf | Self::Mttf2 | Self::Mttf3 => Span::log(HOUR_S, 1e6 * HOUR_S),
            Self::Mttr | Self::Mttr2 | Self::Mttr3 => Span::log(1.0, 1_000.0 * HOUR_S),
            Self::Failover | Self::Failback | Self::Election | Self::Lease | Self::Promotion => {
                Span::log(0.01, 100_000.0)
            }
            Self::Manual => Span::log(1.0, 1_000_000.0),
            Self::Test | Self::Wait => Span::log(60.0, 10_000.0 * HOUR_S),
            Self::Coverage => Span { from: 0.0, to: 1.0, scale: Scale::Nines },
            Self::CommonCause => Span { from: 0.0, to: 0.5, scale: Scale::Linear },
            Self::Dormancy => Span { from: 0.0, to: 1.0, scale: Scale::Linear },
            Self::Gamma => Span { from: 0.0, to: 4.0, scale: Scale::Linear },
            Self::Nodes => Span::whole(1, 15),
            Self::Copies | Self::Members => Span::whole(1, limits::MANAGED),
            Self::Needed | Self::Crews => Span::whole(1, nodes.max(2)),
            Self::Demand => Span { from: 0.1, to: f64::from(nodes.max(1)), scale: Scale::Linear },
        }
    }

    /// Returns the valid range, with times in seconds.
    pub fn range(self) -> Range {
        let seconds = |(from, to): (f64, f64), unit: f64| Range::closed("seconds", (from * unit, to * unit));
        match self {
            Self::Failover | Self::Failback | Self::Election | Self::Manual | Self::Lease | Self::Promotion => {
                seconds(limits::SECONDS, 1.0)
            }
            Self::Coverage | Self::Dormancy => Range::closed("", (0.0, 1.0)),
            // With all failures common, nodes would never fail by themselves.
            Self::CommonCause => Range::closed("", (0.0, 0.99)),
            Self::Gamma => Range::closed("", (0.0, limits::GAMMA)),
            Self::Demand => Range::closed("", limits::FACTOR),
            Self::Copies | Self::Members => Range::closed("", (1.0, f64::from(limits::MANAGED))),
            Self::Nodes | Self::Needed | Self::Crews => Range::closed("", (1.0, f64::from(limits::NODES))),
            _ => seconds(limits::HOURS, HOUR_S),
        }
    }

    /// Whether a value is allowed, whatever the other inputs are.
    pub fn check(self, value: f64) -> Result<f64, ValidationError> {
        let range = self.range();
        if !range.has(value) {
            return Err(ValidationError::Range { found: value, expected: range });
        }
        if self.amount() == Amount::Count && libm::trunc(value) < value {
            return Err(ValidationError::Kind { found: decimal::number(value), expected: Kind::Whole });
        }
        Ok(value)
    }
}

/// Parses user input as an exact decimal number, in percent if `percent`.
///
/// ```
/// use ha_lab_theory::explore::read;
///
/// assert_eq!(read("99.9999", true).unwrap().to_string(), "0.999999");
/// assert!(read("many", false).is_err());
/// ```
pub fn read(text: &str, percent: bool) -> Result<f64, ValidationError> {
    read_as(text, if percent { Quantity::Share } else { Quantity::Number })
}

/// Parses user input of the `wanted` kind. Shares are returned from 0 to 1, times in seconds.
pub fn read_as(text: &str, wanted: Quantity) -> Result<f64, ValidationError> {
    let number = ha_lab_typed::read(text, wanted).map_err(|error| match error {
        NumberError::Empty => ValidationError::Kind { found: String::new(), expected: Kind::Number },
        NumberError::NoNumber { found } => ValidationError::Kind { found, expected: Kind::Number },
        other => ValidationError::Typed(other),
    })?;
    let is_time = matches!(wanted, Quantity::Time { .. } | Quantity::Duration);
    Ok(if is_time { number.shifted(-6) } else { number }.to_f64())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slider_positions_round_trip() {
        for input in [Input::Mttf, Input::Coverage, Input::Dormancy, Input::Failover, Input::CommonCause] {
            let span = input.span(3);
            for step in 0..=100 {
                let position = f64::from(step) / 100.0;
                assert!((span.place(span.at(position)) - position).abs() < 1e-6, "{input:?} at {position}");
            }
            assert!(
                input.check(span.from).is_ok() && input.check(span.to).is_ok(),
                "{input:?}: both ends of the slider are valid"
            );
        }
    }

    #[test]
    fn typed_numbers_are_parsed_exactly() {
        assert_eq!(read(" 99.9 ", true), Ok(0.999));
        assert_eq!(read("1e3", false), Ok(1_000.0));
        assert_eq!(read("1e1", true), Ok(0.1));
        assert_eq!(read("９９，９ %", true), Ok(0.999));
        for text in ["", "many", "inf", "NaN", "1.2.3", "--1"] {
            assert!(matches!(read(text, false), Err(ValidationError::Kind { expected: Kind::Number, .. })), "'{text}'");
        }
        assert!(matches!(Input::Mttf.check(read("1e999", false).unwrap_or(1.0)), Err(ValidationError::Range { .. })));
        assert!(matches!(Input::Nodes.check(2.5), Err(ValidationError::Kind { expected: Kind::Whole, .. })));
        assert!(matches!(Input::Nodes.check(102.0), Err(ValidationError::Range { .. })));
    }
}
