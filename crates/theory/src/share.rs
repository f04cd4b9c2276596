//! A fraction of time or a probability, with its complement: availability and unavailability.

use super::decimal;

/// A fraction and its complement, stored separately so that both stay precise. The default, all zero, is for sums.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Share {
    /// The share: the availability.
    pub up: f64,
    /// The complement: the unavailability.
    pub down: f64,
}

impl Share {
    /// Returns the availability for these up and down times, given in the same unit.
    pub fn of_times(up: f64, down: f64) -> Self {
        Self { up: up / (up + down), down: down / (up + down) }
    }

    /// Creates a share from its complement.
    pub fn but(down: f64) -> Self {
        Self { up: decimal::complement(down), down }
    }

    /// Returns the probability that two independent parts are both up.
    #[must_use]
    pub fn and(self, other: Self) -> Self {
        Self { up: self.up * other.up, down: self.down + self.up * other.down }
    }

    /// Returns the probability that at least one of two independent parts is up.
    #[must_use]
    pub fn or(self, other: Self) -> Self {
        Self { up: self.up + self.down * other.up, down: self.down * other.down }
    }

    /// How many nines: 3 for 0.999.
    pub fn nines(self) -> f64 {
        -libm::log10(self.down)
    }

    /// Formats the share as a JSON number. Near 1 it has more digits than an `f64` can hold.
    pub fn text(self) -> String {
        let near_one = (self.down < 0.5).then(|| decimal::complement_of(&self.down.to_string()));
        near_one.flatten().unwrap_or_else(|| decimal::number(self.up))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn twelve_nines_keep_the_digits_of_the_unavailability() {
        assert_eq!(Share::but(2.345_678_901_234e-12).text(), "0.999999999997654321098766");
        assert_eq!(Share { up: 2.5e-20, down: 1.0 }.text(), "2.5e-20");
    }

    #[test]
    fn two_shares_combine_in_series_and_in_parallel() {
        let (a, b) = (Share::of_times(999.0, 1.0), Share::of_times(99.0, 1.0));
        assert!((a.and(b).down - (1.0 - 0.999 * 0.99)).abs() < 1e-16);
        assert!((a.or(b).down - 1e-5).abs() < 1e-20);
        assert!((a.or(b).nines() - 5.0).abs() < 1e-14);
    }
}
