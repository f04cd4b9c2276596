//! Reports the limits of the simulator that a command's runs have reached. If there are none, it adds nothing to the output.

use std::io::{self, Write};

use ha_lab_systems::ha::limits::Limit;
use ha_lab_text::playback::limit::in_runs;
use serde_json::{Value, json};

use crate::language::{lang, pick};
use crate::output::row;

/// The limits that many runs have reached.
#[derive(Default)]
pub struct LimitReport {
    runs: u64,
    /// Each limit, with the number of runs that reached it before any other.
    reached: Vec<(Limit, u64)>,
}

impl LimitReport {
    /// Counts the first limit of each run.
    pub fn of(runs: impl IntoIterator<Item = Option<Limit>>) -> Self {
        let mut report = Self::default();
        for limit in runs {
            report.runs += 1;
            let Some(limit) = limit else { continue };
            match report.reached.iter_mut().find(|(known, _)| *known == limit) {
                Some((_, count)) => *count += 1,
                None => report.reached.push((limit, 1)),
            }
        }
        report
    }

    /// Returns a warning for each limit.
    pub fn warnings(&self) -> impl Iterator<Item = String> {
        self.reached.iter().map(|(limit, count)| in_runs(lang(), *limit, *count, self.runs))
    }

    /// Prints the warnings as rows of a report.
    pub fn print(&self, out: &mut impl Write) -> io::Result<()> {
        self.warnings().try_for_each(|warning| row(out, pick("warning", "警告"), &warning))
    }

    /// Adds the limits to a command's JSON output.
    pub fn add_to(&self, output: &mut Value) {
        if !self.reached.is_empty() {
            let entry = |(limit, runs): &(Limit, u64)| json!({ "limit": limit, "value": limit.value(), "runs": runs });
            output["limits_reached"] = self.reached.iter().map(entry).collect();
        }
    }
}

/// Returns the JSON of one run, with the limit that it has reached.
pub fn with_limit(mut run: Value, limit: Option<Limit>) -> Value {
    if let Some(limit) = limit {
        run["limit_reached"] = json!(limit);
    }
    run
}
