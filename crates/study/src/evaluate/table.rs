//! A sheet split into title, header and data rows, with a role assigned to each useful column.

use ha_lab_systems::sort;

use super::column::{Column, Name};
use super::detect::{self, Roles};
use super::duration::Unit;
use super::list::truncate;
use super::sheet::{HEADER_ROWS, Row, Sheet};
use super::state::{Reading, State};
use super::{EvaluationError, OTHER_STATES, Query, datetime, values};
use crate::limits;

/// The columns of a list, and which of them are used for what.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Layout {
    /// The name of the worksheet or JSON array. Empty if the file is a single table.
    pub sheet: String,
    /// The name of each column. Empty for a column without one.
    pub headers: Vec<String>,
    /// The roles in use, each with the index of its column.
    pub columns: Vec<(Column, usize)>,
    /// Columns that also fit a role, but less well.
    pub alternatives: Vec<(Column, usize)>,
    /// Whether a time or duration column was chosen by its content alone.
    pub is_guessed: bool,
}

impl Layout {
    /// The index of the column that has a role.
    pub fn index(&self, role: Column) -> Option<usize> {
        self.columns.iter().find(|(known, _)| *known == role).map(|(_, index)| *index)
    }
}

/// The data rows of a sheet, and how to read them.
pub struct Table<'a> {
    /// The columns and their roles.
    pub layout: Layout,
    /// The rows below the header, without summary rows and repeated headers.
    pub rows: Vec<&'a Row>,
    /// The number of summary rows, such as "Total".
    pub summary_rows: usize,
    /// The year in the title or the sheet name, if there is exactly one.
    pub year: Option<u32>,
    /// Whether the rows are Uptime Kuma's heartbeats.
    pub(crate) is_kuma: bool,
    /// The index of a status column that is not used, because nothing says what its codes mean.
    pub unused_status: Option<usize>,
    /// The index of an unused column whose few values may mark different kinds of rows.
    pub unused_kinds: Option<usize>,
    /// The index of a column that tells the checks of one service apart.
    pub series: Option<usize>,
    reading: Reading,
    /// What the user says that states mean, by their [`state_key`].
    given_states: Vec<(String, State)>,
    /// Whether the roles are enough to compute outages.
    is_complete: bool,
    /// A role that the user has to assign, and the candidates.
    ambiguous: Option<(Column, Vec<usize>)>,
}

impl<'a> Table<'a> {
    /// Finds the header and assigns roles.
    pub fn new(sheet: &'a Sheet, query: &Query) -> Result<Self, EvaluationError> {
        let header = if sheet.keys.is_some() { None } else { find_header(&sheet.rows) };
        let (above, below) = sheet.rows.split_at(header.map_or(0, |at| at + 1));
        if below.len() > limits::INCIDENTS {
            return Err(EvaluationError::TooMany);
        }
        let width = above.last().into_iter().chain(below).map(Row::width).max().unwrap_or(0);
        let mut headers = sheet.keys.clone().unwrap_or_else(|| header_names(above, width));
        let has_units_row = header.is_some() && below.first().is_some_and(|row| add_units(&mut headers, row));
        let below = &below[usize::from(has_units_row)..];
        let is_decoration = |row: &Row| {
            above.last().is_some_and(|header| header.cells().eq(row.cells()))
                || row.cells().all(|cell| cell.chars().all(|ch| "-:=".contains(ch)))
        };
        // An incident whose extent is "Total" has a date.
        let is_summary = |row: &&Row| row.cells().next().is_some_and(values::is_summary) && !has_date(row);
        let (summaries, rows): (Vec<_>, Vec<_>) = below.iter().filter(|row| !is_decoration(row)).partition(is_summary);
        let Roles {
            columns,
            alternatives,
            is_guessed,
            is_complete,
            ambiguous,
            is_kuma,
            unused_status,
            unused_kinds,
            reading,
            series,
        } = detect::roles(&headers, &rows, query)?;
        let titles = above.iter().rev().skip(1).flat_map(Row::cells).chain([sheet.name.as_str()]);
        Ok(Self {
            layout: Layout { sheet: sheet.name.clone(), headers, columns, alternatives, is_guessed },
            rows,
            summary_rows: summaries.len(),
            year: only_year(titles),
            is_kuma,
            unused_status,
            unused_kinds,
            series,
            reading,
            given_states: query
                .states
                .iter()
                .map(|(word, is_up)| (state_key(word), if *is_up { State::Up } else { State::Down }))
                .collect(),
            is_complete,
            ambiguous,
        })
    }

    /// Whether the sheet has the columns of an incident list, even if the user still has to choose among them.
    pub fn is_complete(&self) -> bool {
        self.is_complete && !self.rows.is_empty()
    }

    /// Fails if a required role is missing or ambiguous.
    pub fn check(&self) -> Result<(), EvaluationError> {
        if let Some((role, candidates)) = &self.ambiguous {
            let candidates = candidates.iter().map(|index| (*index, self.layout.headers[*index].clone())).collect();
            return Err(EvaluationError::AmbiguousColumn { role: *role, candidates });
        }
        // Without rows, the roles are guesses from names alone.
        let is_empty_list = self.rows.is_empty() && !self.layout.columns.is_empty();
        if !self.is_complete && !is_empty_list {
            return Err(EvaluationError::NoColumns {
                known: self.layout.columns.iter().map(|(role, _)| *role).collect(),
            });
        }
        if self.rows.is_empty() { Err(EvaluationError::Empty) } else { Ok(()) }
    }

    /// Returns the columns with a name and some content that no role uses, and that aren't reported in another way.
    pub fn unused_columns(&self) -> Vec<usize> {
        let Layout { headers, columns, alternatives, .. } = &self.layout;
        let is_known = |index: usize| {
            columns.iter().chain(alternatives).any(|(_, used)| *used == index)
                || [self.series, self.unused_status, self.unused_kinds].contains(&Some(index))
                || Name::is_clock_minute(&headers[index])
        };
        let has_content =
            |index: usize| !headers[index].is_empty() && self.rows.iter().any(|row| !row.get(index).is_empty());
        (0..headers.len()).filter(|index| !is_known(*index) && has_content(*index)).collect()
    }

    /// Whether a column has this role.
    pub fn has(&self, role: Column) -> bool {
        self.layout.index(role).is_some()
    }

    /// The name of the column with this role, or an empty string.
    pub fn header(&self, role: Column) -> &str {
        self.layout.index(role).map_or("", |index| &self.layout.headers[index])
    }

    /// What a row records. `None` if its state is not a known one.
    pub fn state(&self, row: &Row) -> Option<State> {
        let Some(index) = self.layout.index(Column::State) else { return Some(State::Down) };
        let cell = row.get(index);
        let known = || self.is_kuma.then(|| State::of_kuma(cell)).flatten().or_else(|| self.reading.state(cell));
        if self.given_states.is_empty() {
            return known();
        }
        let given = |key: &str| self.given_states.iter().rfind(|(word, _)| word == key).map(|(_, state)| *state);
        given(&state_key(cell)).or_else(known).or_else(|| given(OTHER_STATES))
    }

    /// The seconds since midnight, if the cell with this role is a bare hour. The next column may have the minute.
    pub(crate) fn hour_s(&self, row: &Row, role: Column) -> Option<i64> {
        let Layout { headers, columns, .. } = &self.layout;
        let index = self.layout.index(role)?;
        let hour =
            row.get(index).parse::<u8>().ok().filter(|hour| *hour <= 24 && Name::is_clock_hour(&headers[index]))?;
        let has_minutes = headers.get(index + 1).is_some_and(|header| Name::is_clock_minute(header))
            && columns.iter().all(|(_, used)| *used != index + 1);
        let minute = row.get(index + 1).parse::<u8>().ok().filter(|minute| has_minutes && *minute < 60);
        Some(3_600 * i64::from(hour) + 60 * i64::from(minute.unwrap_or(0)))
    }

    /// The cell with this role. Placeholders such as "n/a" are empty.
    pub fn cell<'r>(&self, row: &'r Row, role: Column) -> &'r str {
        self.layout.index(role).map(|index| row.get(index)).filter(|cell| !values::is_blank(cell)).unwrap_or_default()
    }
}

/// Returns what the spellings of a state share. Users answer with the shortened form that the question quotes.
fn state_key(cell: &str) -> String {
    values::service_key(&truncate(cell))
}

/// Whether a row has a date. Five digits could be a spreadsheet date, but also a sum.
pub(crate) fn has_date(row: &Row) -> bool {
    row.cells().any(|cell| cell.len() != 5 && datetime::start_of(cell).is_some_and(|timestamp| timestamp.day.is_some()))
}

/// The index of the header row, which never has a date.
fn find_header(rows: &[Row]) -> Option<usize> {
    let rows = &rows[..rows.len().min(HEADER_ROWS)];
    let is_wide = |row: &Row| row.cells().count() > 1;
    let candidates = || rows.iter().enumerate().filter(|(_, row)| is_wide(row) && !has_date(row));
    let time_names = |row: &Row| row.cells().map(Name::new).filter(Name::is_about_time).count();
    // Of equal rows the first one wins: the others are repetitions.
    let named = candidates().map(|(at, row)| (at, time_names(row))).filter(|(_, count)| *count > 1);
    if let Some((at, _)) = named.rev().max_by_key(|(_, count)| *count) {
        return Some(at);
    }
    // With unknown names, the header is the widest row above the data.
    let data = rows.iter().position(|row| is_wide(row) && has_date(row)).unwrap_or(1);
    let above = candidates().filter(|(at, _)| *at < data);
    above.rev().max_by_key(|(_, row)| row.cells().count()).map(|(at, _)| at)
}

/// The column names, given the rows up to the header.
///
/// A header such as "Date, Time, Date, Time" is qualified by the merged cells above it: "Start" and "End".
fn header_names(above: &[Row], width: usize) -> Vec<String> {
    let Some((header, titles)) = above.split_last() else { return vec![String::new(); width] };
    let has_duplicates = sort::distinct(header.cells()).len() < header.cells().count();
    let groups = titles.last().filter(|row| has_duplicates && row.cells().count() > 1);
    let mut group = "";
    let name = |index| {
        group = groups.map(|row| row.get(index)).filter(|cell| !cell.is_empty()).unwrap_or(group);
        let own = header.get(index);
        if Name::new(own).is_generic() { format!("{group} {own}").trim().to_owned() } else { own.to_owned() }
    };
    (0..width).map(name).collect()
}

/// Appends the units to the column names if the row is a row of units, and returns whether it is.
fn add_units(headers: &mut [String], row: &Row) -> bool {
    let unit = |cell: &str| Unit::named(&cell.trim_matches(['(', ')', '[', ']']).to_lowercase());
    let is_units =
        row.cells().any(|cell| unit(cell).is_some()) && !row.cells().any(|cell| cell.contains(char::is_numeric));
    for (index, header) in headers.iter_mut().enumerate().filter(|_| is_units) {
        if let Some(unit) = unit(row.get(index)) {
            header.extend([" (", unit.symbol(), ")"]);
        }
    }
    is_units
}

/// The year in titles such as "Incidents 2025". Full dates don't count: they often say when the list was exported.
fn only_year<'a>(titles: impl Iterator<Item = &'a str>) -> Option<u32> {
    let numbers = titles.flat_map(|title| title.split(|ch: char| !ch.is_ascii_digit() && !"-/.".contains(ch)));
    let years = numbers.filter_map(|number| number.trim_matches(['-', '.']).parse().ok());
    match sort::distinct(years.filter(|year| datetime::YEARS.contains(year)))[..] {
        [year] => Some(year),
        _ => None,
    }
}
