//! A number of requests and probes, with the part of the load that they represent.

use std::ops::{Add, AddAssign, Sub, SubAssign};

use super::super::metrics::Share;

/// The weight of a user's request, and of an average probe.
pub(super) const UNIT: u64 = 1_000;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Count {
    /// The users' requests, and the probes that count.
    pub(super) all: u32,
    /// The users' requests.
    pub(super) requests: u32,
    pub(super) weight: u64,
}

impl Count {
    pub(super) const REQUEST: Self = Self { all: 1, requests: 1, weight: UNIT };

    /// Returns the count of one probe. Without a weight, it doesn't count.
    pub(super) fn probe(weight: u64) -> Self {
        Self { all: (weight > 0).into(), requests: 0, weight }
    }

    pub(super) fn without_probes(self) -> Self {
        Self { all: self.requests, requests: self.requests, weight: UNIT * u64::from(self.requests) }
    }

    /// Returns this count's share of the weight that it has together with `other`.
    pub(super) fn share_beside(self, other: Self) -> Option<Share> {
        let unit = if self.weight.is_multiple_of(UNIT) && other.weight.is_multiple_of(UNIT) { UNIT } else { 1 };
        Share::of(self.weight / unit, (self.weight + other.weight) / unit)
    }
}

impl Add for Count {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self { all: self.all + other.all, requests: self.requests + other.requests, weight: self.weight + other.weight }
    }
}

impl Sub for Count {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        Self { all: self.all - other.all, requests: self.requests - other.requests, weight: self.weight - other.weight }
    }
}

impl AddAssign for Count {
    fn add_assign(&mut self, other: Self) {
        *self = *self + other;
    }
}

impl SubAssign for Count {
    fn sub_assign(&mut self, other: Self) {
        *self = *self - other;
    }
}
