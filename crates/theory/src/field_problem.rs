//! The validation errors that callers get, with their paths as text. The validators produce [`ha_lab_typed::Problem`].

use std::fmt;

use crate::ValidationError;

/// A validation error, with its path as a string.
#[derive(Clone, Debug, PartialEq)]
pub struct Problem {
    /// The field, such as `params.components[2].mttr_hours`; empty for the whole document.
    pub field: String,
    /// What is wrong with the field.
    pub wrong: ValidationError,
}

impl From<ha_lab_typed::Problem<ValidationError>> for Problem {
    fn from(problem: ha_lab_typed::Problem<ValidationError>) -> Self {
        Self { field: problem.path.to_string(), wrong: problem.kind }
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let separator = if self.field.is_empty() { "" } else { ": " };
        write!(f, "{}{separator}{}", self.field, self.wrong)
    }
}

/// Converts the validators' problems to those that callers get.
pub(crate) fn convert(problems: crate::problem::Problems) -> Vec<Problem> {
    problems.into_iter().map(Problem::from).collect()
}
