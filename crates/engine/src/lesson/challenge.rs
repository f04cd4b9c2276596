//! Challenges, in which the reader changes a system until it meets a goal for every tested seed.

use super::{Assertion, Variant};
use crate::scenario::Text;

/// A challenge: the step's system misses a goal, and the reader has to fix it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Challenge {
    /// The goal that the system must meet, and until when.
    pub goal: Assertion,
    /// The maximum number of machines, excluding clients.
    pub machines: Option<usize>,
    /// The scenario fields that the reader may change, such as `system` or `clients.retry_budget`.
    pub free: Vec<String>,
    /// The hints, which the reader reveals one at a time.
    pub hints: Vec<Text>,
    /// The explanation of the solution, shown after success.
    pub solution: Text,
    /// The variants, of which a student number selects one.
    pub variants: Vec<Variant>,
}
