//! The error type of every document reader and validator.

use std::fmt;

use crate::Path;

/// An error in a document: where it is, and what is wrong.
///
/// `K` is the kind of error. The JSON reader, scenarios and the analytical models each define their own.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem<K> {
    /// The field; empty for the whole document.
    pub path: Path,
    /// What is wrong with the field.
    pub kind: K,
}

impl<K> Problem<K> {
    /// Returns a problem with the whole document.
    pub fn at_root(kind: K) -> Self {
        Self { path: Path::default(), kind }
    }

    /// Returns the same problem in a document that contains the original one at `parent`.
    #[must_use]
    pub fn within(self, parent: &Path) -> Self {
        Self { path: Path([&parent.0[..], &self.path.0].concat()), ..self }
    }
}

impl<K: fmt::Display> fmt::Display for Problem<K> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let separator = if self.path.0.is_empty() { "" } else { ": " };
        write!(f, "{}{separator}{}", self.path, self.kind)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_nested_problem_has_the_full_path() {
        let problem = Problem::at_root("is missing");
        assert_eq!(problem.to_string(), "is missing");
        let nested = problem.within(&Path::of("params.n")).within(&Path::default().index(2));
        assert_eq!(nested.to_string(), "[2].params.n: is missing");
    }
}
