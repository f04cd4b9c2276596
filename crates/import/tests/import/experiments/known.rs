//! The table of known differences in `docs/contributing/fidelity-tables.md`, which is generated from `differences.json`.

use std::collections::BTreeSet;

use super::comparison::{Comparison, Difference};

/// A row of the table.
pub struct KnownDifference<'a> {
    pub experiments: BTreeSet<&'a str>,
    differences: Vec<Difference>,
    /// How far a real time may be outside the lab's range.
    bound_ms: u64,
    /// The outcomes that the lab may have instead of the real one.
    outcomes: BTreeSet<&'a str>,
}

fn code_spans(cell: &str) -> BTreeSet<&str> {
    cell.split('`').skip(1).step_by(2).collect()
}

impl<'a> KnownDifference<'a> {
    fn parse(row: &'a str) -> Option<Self> {
        let mut cells = row.split('|').skip(1).map(str::trim);
        let (experiments, differences, bound) = (cells.next()?, cells.next()?, cells.next()?);
        let named = |name| Difference::ALL.into_iter().find(|difference| difference.name() == name);
        Some(Self {
            experiments: code_spans(experiments),
            differences: differences.split(", ").map(named).collect::<Option<_>>()?,
            bound_ms: (1e3 * bound.split_once(" s")?.0.parse::<f64>().ok()?).round() as u64,
            outcomes: code_spans(bound),
        })
    }

    fn allows(&self, comparison: &Comparison<'_>, difference: Difference) -> bool {
        let has_listed_outcomes = || comparison.lab_outcomes().iter().all(|it| self.outcomes.contains(it.as_str()));
        self.differences.contains(&difference)
            && comparison.distance_ms(difference) <= self.bound_ms
            && (difference != Difference::Outcome || has_listed_outcomes())
    }
}

pub fn known_differences(manual: &str) -> Vec<KnownDifference<'_>> {
    let rows = manual.lines().filter(|line| line.starts_with("| `"));
    rows.map(|row| KnownDifference::parse(row).unwrap_or_else(|| panic!("no difference or no bound in {row}")))
        .collect()
}

/// Whether the table lists exactly the differences of a comparison, and each is within its bound.
pub fn is_as_listed(table: &[KnownDifference<'_>], comparison: &Comparison<'_>) -> bool {
    let rows = || table.iter().filter(|row| row.experiments.contains(comparison.experiment.name.as_str()));
    let found = comparison.differences();
    rows().flat_map(|row| &row.differences).all(|listed| found.contains(listed))
        && found.iter().all(|difference| rows().any(|row| row.allows(comparison, *difference)))
}
