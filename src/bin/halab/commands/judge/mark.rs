//! What the results of challenges and drills have in common.

/// The result of one solution. A better one compares greater.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct Mark {
    /// Whether a challenge is solved, or a drill could be graded.
    pub is_passed: bool,
    /// From 0 to 100.
    pub score: Option<u64>,
    pub verdict: &'static str,
    pub warnings: Vec<String>,
}
