//! A continuous-time Markov chain: states that are up or down, and the rates at which one becomes another.
//!
//! The first state is where everything is up, and where the chain starts. Times are hours, rates are per hour.
//!
//! ```
//! use ha_lab_theory::{Chain, SteadyState};
//!
//! let mut node = Chain::new();
//! let (up, down) = (node.up("up"), node.down("down"));
//! node.arc(up, down, 1.0 / 1000.0);
//! node.arc(down, up, 1.0);
//! assert!(SteadyState::of(&node).availability().text().starts_with("0.999000999000999"));
//! ```

use std::borrow::Cow;

/// A state of a chain, numbered in the order added.
pub type State = usize;

/// A continuous-time Markov chain.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Chain {
    names: Vec<Cow<'static, str>>,
    is_up: Vec<bool>,
    arcs: Vec<(State, State, f64)>,
}

impl Chain {
    /// A chain without states.
    pub fn new() -> Self {
        Self::default()
    }

    /// Builds the chain of all states reachable from `first`. `describe` returns a state's name and whether the service is up; `next`
    /// returns its successors and their rates per hour.
    pub fn explore<S: Copy + PartialEq>(
        first: S,
        describe: impl Fn(S) -> (String, bool),
        next: impl Fn(S) -> Vec<(S, f64)>,
    ) -> Self {
        let mut chain = Self::new();
        let mut states = vec![first];
        let mut arcs = Vec::new();
        while let Some(current) = states.get(chain.len()).copied() {
            let (name, is_up) = describe(current);
            let from = chain.state(name.into(), is_up);
            for (successor, per_hour) in next(current) {
                let to = states.iter().position(|other| *other == successor).unwrap_or_else(|| {
                    states.push(successor);
                    states.len() - 1
                });
                if from != to {
                    arcs.push((from, to, per_hour));
                }
            }
        }
        for (from, to, per_hour) in arcs {
            chain.arc(from, to, per_hour);
        }
        chain
    }

    /// Adds a state in which the service is up.
    pub fn up(&mut self, name: impl Into<Cow<'static, str>>) -> State {
        self.state(name.into(), true)
    }

    /// Adds a state in which the service is down.
    pub fn down(&mut self, name: impl Into<Cow<'static, str>>) -> State {
        self.state(name.into(), false)
    }

    /// Adds a state.
    pub fn state(&mut self, name: Cow<'static, str>, is_up: bool) -> State {
        self.names.push(name);
        self.is_up.push(is_up);
        self.names.len() - 1
    }

    /// Adds a transition at this rate per hour. A rate of 0 adds nothing.
    pub fn arc(&mut self, from: State, to: State, per_hour: f64) {
        assert!(per_hour >= 0.0 && per_hour.is_finite() && from != to, "{from} -> {to} at {per_hour} per hour");
        assert!(from.max(to) < self.len(), "states are added before their arcs");
        if per_hour > 0.0 {
            self.arcs.push((from, to, per_hour));
        }
    }

    /// Returns the number of states.
    pub fn len(&self) -> usize {
        self.names.len()
    }

    /// Whether the chain has no states.
    pub fn is_empty(&self) -> bool {
        self.names.is_empty()
    }

    /// Returns a state's name.
    pub fn name(&self, state: State) -> &Cow<'static, str> {
        &self.names[state]
    }

    /// Whether the service is up in a state.
    pub fn is_up(&self, state: State) -> bool {
        self.is_up[state]
    }

    /// Returns the transitions: source, target and rate per hour.
    pub fn arcs(&self) -> &[(State, State, f64)] {
        &self.arcs
    }

    /// The rates as a matrix, row by row; its diagonal is 0.
    pub fn rates(&self) -> Matrix {
        let mut rates = Matrix::zero(self.len());
        for &(from, to, per_hour) in &self.arcs {
            rates.rows[from][to] += per_hour;
        }
        rates
    }

    /// Returns the chain up to its first failure: all down states merge into one absorbing state, the last.
    #[must_use]
    pub(crate) fn until_failure(&self) -> Self {
        let mut chain = Self::new();
        let mut index = vec![0; self.len()];
        for state in (0..self.len()).filter(|state| self.is_up(*state)) {
            index[state] = chain.up(self.name(state).clone());
        }
        let failed = chain.down("failed");
        for &(from, to, per_hour) in &self.arcs {
            if self.is_up(from) {
                chain.arc(index[from], if self.is_up(to) { index[to] } else { failed }, per_hour);
            }
        }
        chain
    }
}

/// A square matrix with non-negative entries, so that products suffer no cancellation.
#[derive(Clone, Debug, PartialEq)]
pub struct Matrix {
    /// Row by row.
    pub rows: Vec<Vec<f64>>,
}

impl Matrix {
    /// Returns the zero matrix.
    pub(crate) fn zero(size: usize) -> Self {
        Self { rows: vec![vec![0.0; size]; size] }
    }

    /// Returns the identity matrix.
    pub fn one(size: usize) -> Self {
        let mut identity = Self::zero(size);
        for (index, row) in identity.rows.iter_mut().enumerate() {
            row[index] = 1.0;
        }
        identity
    }

    /// This matrix times another.
    #[must_use]
    pub fn times(&self, other: &Self) -> Self {
        let mut product = Self::zero(self.rows.len());
        for (row, into) in self.rows.iter().zip(&mut product.rows) {
            for (factor, from) in row.iter().zip(&other.rows).filter(|(factor, _)| **factor > 0.0) {
                for (sum, entry) in into.iter_mut().zip(from) {
                    *sum += factor * entry;
                }
            }
        }
        product
    }

    /// This matrix times a column.
    pub(crate) fn times_column(&self, column: &[f64]) -> Vec<f64> {
        self.rows.iter().map(|row| row.iter().zip(column).map(|(a, b)| a * b).sum()).collect()
    }

    /// Normalises each row to sum to 1, so that rounding errors do not accumulate probability.
    #[must_use]
    pub(crate) fn with_rows_of_one(mut self) -> Self {
        for row in &mut self.rows {
            let sum: f64 = row.iter().sum();
            divide(row, sum);
        }
        self
    }
}

/// Divides every entry by `divisor`.
pub(super) fn divide(entries: &mut [f64], divisor: f64) {
    for entry in entries {
        *entry /= divisor;
    }
}
