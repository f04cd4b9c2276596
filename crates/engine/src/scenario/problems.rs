//! The validation errors that callers get, with their paths as text. The validators produce [`ha_lab_typed::Problem`].

use std::fmt;

use ha_lab_typed::json::{Position, SyntaxErrorKind, truncate};
use ha_lab_typed::{self as typed, Cause};

use super::problem::{Actual, Expected, Mismatch};

/// The maximum length of a displayed path, in characters. Field names are user input, so they can be arbitrarily long.
const MAX_PATH: usize = 300;

/// A non-empty list of validation errors.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub struct Problems(pub Vec<Problem>);

/// A validation error, with its path and value as strings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The field, such as `system.master_standby.replication.mode`, or `line 3, column 7` for a JSON syntax error.
    pub path: String,
    /// The value found, as JSON or described in English. Empty if the field is missing.
    pub found: String,
    /// The expected value.
    pub expected: Expected,
    /// The same as `found`, in a form that can be translated.
    pub actual: Actual,
}

impl Problem {
    /// Returns the position in the text, if `path` is a position rather than a field.
    pub fn position(&self) -> Option<Position> {
        let Expected::Syntax(error) = &self.expected else { return None };
        (self.path == error.position.to_string()).then_some(error.position)
    }
}

impl Default for Problem {
    fn default() -> Self {
        typed::Problem::at_root(Mismatch { actual: Actual::Missing, expected: Expected::Present }).into()
    }
}

impl From<typed::Problem<Mismatch>> for Problem {
    fn from(typed::Problem { path, kind: Mismatch { actual, expected } }: typed::Problem<Mismatch>) -> Self {
        let path = match &expected {
            Expected::Syntax(error) if path.0.is_empty() && error.kind != SyntaxErrorKind::Mistake(Cause::Empty) => {
                error.position.to_string()
            }
            _ => path.to_string(),
        };
        Self { path, found: actual.to_string(), expected, actual }
    }
}

impl From<typed::Problem<Mismatch>> for Problems {
    fn from(problem: typed::Problem<Mismatch>) -> Self {
        Self(vec![problem.into()])
    }
}

impl Problems {
    /// Returns the problems as an error, if there are any.
    ///
    /// # Errors
    ///
    /// Fails unless `problems` is empty.
    pub fn check(problems: Vec<typed::Problem<Mismatch>>) -> Result<(), Self> {
        if problems.is_empty() { Ok(()) } else { Err(Self(problems.into_iter().map(Problem::from).collect())) }
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.path.is_empty() {
            write!(f, "{}: ", truncate(&self.path, MAX_PATH))?;
        }
        if self.found.is_empty() {
            write!(f, "missing; expected {}", self.expected)
        } else {
            write!(f, "found {}; expected {}", self.found, self.expected)
        }
    }
}

impl fmt::Display for Problems {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, problem) in self.0.iter().enumerate() {
            write!(f, "{}{problem}", if index == 0 { "" } else { "\n" })?;
        }
        Ok(())
    }
}
