//! The availability of a real system, computed from its incident list.
//!
//! An [`IncidentFile`] is CSV, JSON or xlsx. Its columns get their roles by name and content, and its rows become
//! incidents. Overlapping incidents are one outage, and planned maintenance is not an outage. Every result comes with
//! its [`Layout`] and [`Assumptions`], which a [`Query`] can override. Ambiguous input is an [`EvaluationError`], and a
//! row that is left out is a [`Remark`].
//!
//! ```
//! use ha_lab_study::evaluate::{Query, evaluate};
//!
//! let list = "Incidents of the shop;;\nStart;Duration (min);Cause\n05.03.2024 14:02;10;deploy\n17.03.2024 02:10;35;disk full";
//! let found = evaluate(list, &Query::default()).unwrap();
//! assert_eq!((found.outages.len(), found.down_s), (2, 45 * 60));
//! assert_eq!(found.tests[0].scenario, "full-disk");
//! ```

mod alerts;
mod calendar;
mod column;
mod datetime;
mod delimited;
mod detect;
mod duration;
mod file;
mod json;
mod list;
mod metrics;
mod nested;
mod sheet;
mod state;
mod table;
mod test_plan;
mod values;
mod xlsx;
mod zone;

pub use alerts::Alert;
pub use column::Column;
pub use datetime::{DAY_S, DateOrder, civil};
pub use duration::Unit;
pub use file::IncidentFile;
use ha_lab_theory::explore::Budget;
pub use list::{Assumptions, Remark, RemarkKind};
pub use metrics::{
    BudgetUsage, Evaluation, Improvement, ImprovementEffect, ListedOutage, Mean, Period, SuggestedTest, UserReports,
};
pub use table::Layout;
pub use zone::parse_offset;

/// The options for evaluating an incident list.
#[derive(Clone, Debug, PartialEq)]
pub struct Query {
    /// The objective and its window.
    pub budget: Budget,
    /// The start of the period, in seconds since 1970. Defaults to the start of the month of the first incident, or the first check.
    pub from: Option<i64>,
    /// The end of the period. Defaults to the end of the month of the last incident, or the last check.
    pub until: Option<i64>,
    /// The date order, if the user gave one.
    pub order: Option<DateOrder>,
    /// Only incidents of this service. Case, spacing and the Unicode form are ignored.
    pub service: Option<String>,
    /// Roles assigned by the user: the name or number (from 1) of a column, or `None` to use no column. The last entry for a role wins.
    pub columns: Vec<(Column, Option<String>)>,
    /// The worksheet or JSON array to read.
    pub sheet: Option<String>,
    /// The unit of durations that have none.
    pub unit: Option<Unit>,
    /// The year of dates that have none.
    pub year: Option<u32>,
    /// The time zone of times that have none or an ambiguous one, in seconds ahead of UTC.
    pub utc_offset_s: Option<i64>,
    /// What the user says that words in the state column mean: true for up. [`OTHER_STATES`] is every unknown word.
    pub states: Vec<(String, bool)>,
}

/// In [`Query::states`], all the words that are otherwise unknown.
pub const OTHER_STATES: &str = "*";

impl Default for Query {
    fn default() -> Self {
        let budget = Budget { objective: 0.999, window_s: 30.0 * DAY_S as f64 };
        Self {
            budget,
            from: None,
            until: None,
            order: None,
            service: None,
            columns: Vec::new(),
            sheet: None,
            unit: None,
            year: None,
            utc_offset_s: None,
            states: Vec::new(),
        }
    }
}

/// The reason a list can't be evaluated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EvaluationError {
    /// The list is empty.
    Empty,
    /// The file is too large.
    TooLong,
    /// The list has too many rows.
    TooMany,
    /// The columns don't include a start, plus an end or a duration.
    NoColumns {
        /// The roles that were found.
        known: Vec<Column>,
    },
    /// The order of day and month is ambiguous.
    Dates {
        /// The line of an ambiguous date.
        line: u64,
        /// The date.
        found: String,
        /// The possible orders, each with the resulting date in days since 1970.
        readings: Vec<(DateOrder, i64)>,
    },
    /// Some dates have the day first, others the month.
    MixedDates,
    /// No row can be counted.
    Nothing {
        /// The reason for each row.
        remarks: Vec<Remark>,
    },
    /// The period ends before it starts.
    Period,
    /// The text begins like JSON but has a syntax error.
    InvalidJson {
        /// The line of the error, from 1.
        line: usize,
        /// Its column, from 1.
        column: usize,
    },
    /// The archive is damaged or not an xlsx workbook.
    InvalidWorkbook,
    /// The workbook exceeds a size limit, packed or unpacked.
    WorkbookTooLarge,
    /// Several sheets hold incidents.
    AmbiguousSheet {
        /// Their names.
        sheets: Vec<String>,
    },
    /// The requested sheet doesn't exist.
    UnknownSheet {
        /// The requested name.
        name: String,
        /// The sheets of the file.
        sheets: Vec<String>,
    },
    /// The user has to choose the column for a role.
    AmbiguousColumn {
        /// The role.
        role: Column,
        /// The index and name of each candidate.
        candidates: Vec<(usize, String)>,
    },
    /// A requested column doesn't exist.
    UnknownColumn {
        /// The requested name or number.
        name: String,
        /// The columns of the list.
        headers: Vec<String>,
    },
    /// No row has the requested service.
    UnknownService {
        /// The requested name.
        name: String,
        /// The services of the list. Empty if it has no service column.
        services: Vec<String>,
    },
    /// The state column has words that may mean up or down.
    UnknownStates {
        /// The words, shortened.
        states: Vec<String>,
    },
    /// The dates have no year, and neither the title nor the period gives one.
    NoYear {
        /// The line of the first such date.
        line: u64,
        /// The date.
        found: String,
    },
}

/// Evaluates a list in CSV, JSON or JSON Lines. For xlsx, use [`IncidentFile`].
///
/// # Errors
///
/// Why the list cannot be evaluated.
pub fn evaluate(text: &str, query: &Query) -> Result<Evaluation, EvaluationError> {
    IncidentFile::from_text(text)?.evaluate(query)
}

/// Parses a year such as `2025`, for [`Query::year`].
pub fn parse_year(text: &str) -> Option<u32> {
    text.trim().trim_end_matches('年').parse().ok().filter(|year| datetime::YEARS.contains(year))
}

/// Parses a timestamp into seconds since 1970. With `is_end`, a date without a time means the end of that day. Returns
/// `None` if the date is invalid or ambiguous.
pub fn parse_timestamp(text: &str, is_end: bool) -> Option<i64> {
    let found = datetime::read(text)?;
    let datetime::Day::Known(day) = found.day? else { return None };
    let second = found.second.unwrap_or(if is_end { DAY_S } else { 0 });
    Some(day * DAY_S + second - found.zone.and_then(|zone| zone.offset_s(false)).unwrap_or(0))
}

#[cfg(test)]
mod check_log_tests;
#[cfg(test)]
mod format_tests;
#[cfg(test)]
mod reading_tests;
#[cfg(test)]
mod tests;
