//! Resolves the timestamps of a list to UTC. What a cell leaves open (day or month first, the year, the time zone) comes from the
//! rest of the list or from the user.

use ha_lab_systems::sort;

use super::column::Column;
use super::datetime::{self, DAY_S, DateOrder, DateOrderError, Day, Timestamp};
use super::list::{Assumptions, RemarkKind, truncate};
use super::sheet::Row;
use super::table::Table;
use super::zone::Zone;
use super::{EvaluationError, Query};

/// The roles whose cells are timestamps.
const TIMES: [Column; 6] = [Column::Date, Column::Start, Column::EndDate, Column::End, Column::Noticed, Column::Users];
const HALF_YEAR_DAYS: i64 = 183;

/// A resolved timestamp.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Time {
    /// Seconds since 1970.
    pub at: i64,
    /// Whether the cell has no time of day, so that `at` is midnight.
    pub(crate) is_date_only: bool,
}

/// How to complete a timestamp that has no date or no year.
#[derive(Clone, Copy)]
pub(crate) enum Near {
    /// There is no reference time.
    Nothing,
    /// The first such time at or after this one.
    After(i64),
    /// The closest such time.
    Around(i64),
}

/// A row with its timestamps parsed.
pub struct Record<'a> {
    /// The row.
    pub row: &'a Row,
    stamps: Vec<(Column, Result<Timestamp, RemarkKind>)>,
}

impl<'a> Record<'a> {
    fn new(table: &Table, row: &'a Row) -> Self {
        let start = table.cell(row, Column::Start);
        // Next to an end column, 2025-03-05 14:00-05:00 is a time with an offset.
        let is_single =
            table.has(Column::End) && datetime::read(start).is_some_and(|timestamp| timestamp.day.is_some());
        let range = if is_single { None } else { datetime::range(start) };
        let parse = |role| match (role, table.cell(row, role), &range) {
            (Column::Start, _, Some((timestamp, _))) | (Column::End, "", Some((_, timestamp))) => {
                Some((role, Ok(timestamp.clone())))
            }
            (_, "", _) => None,
            (_, cell, _) => {
                let hour = || Some(Timestamp { day: None, second: Some(table.hour_s(row, role)?), zone: None });
                let timestamp = datetime::read(cell).or_else(hour);
                Some((role, timestamp.ok_or_else(|| RemarkKind::Unread { found: truncate(cell) })))
            }
        };
        Self { row, stamps: TIMES.into_iter().filter_map(parse).collect() }
    }

    /// The timestamp with this role. A range provides both the start and the end.
    fn get(&self, role: Column) -> Result<Option<Timestamp>, RemarkKind> {
        self.stamps.iter().find(|(known, _)| *known == role).map(|(_, timestamp)| timestamp.clone()).transpose()
    }

    /// A time of day combined with the date from its separate column.
    fn combined(&self, time: Column, date: Column) -> Result<Option<(Column, Timestamp)>, RemarkKind> {
        Ok(match self.get(time)? {
            Some(timestamp) if timestamp.day.is_some() => Some((time, timestamp)),
            Some(timestamp) => Some((time, Timestamp { day: self.get(date)?.and_then(|date| date.day), ..timestamp })),
            None => self.get(date)?.map(|timestamp| {
                (date, Timestamp { second: timestamp.second.filter(|second| *second > 0), ..timestamp })
            }),
        })
    }

    /// The readable timestamps.
    fn stamps(&self) -> impl Iterator<Item = (Column, &Timestamp)> {
        self.stamps.iter().filter_map(|(role, timestamp)| Some((*role, timestamp.as_ref().ok()?)))
    }
}

/// The conventions that the timestamps of a list follow.
pub(crate) struct Calendar<'a> {
    table: &'a Table<'a>,
    /// The rows of the table.
    pub records: Vec<Record<'a>>,
    /// The order of day and month, if any date leaves it open.
    pub order: Option<DateOrder>,
    /// The first day of the twelve months that hold the dates without a year, if there are such dates.
    year_start: Option<i64>,
    /// The user's time zone.
    utc_offset_s: Option<i64>,
    /// The zones in the names of columns.
    column_zones: Vec<(Column, Zone)>,
    has_us_zones: bool,
}

impl<'a> Calendar<'a> {
    /// Determines the conventions, or fails if the user has to state one.
    pub fn new(table: &'a Table<'a>, query: &Query) -> Result<Self, EvaluationError> {
        let column_zones =
            TIMES.iter().filter_map(|role| Some((*role, Zone::of_column(table.header(*role))?))).collect();
        let records: Vec<_> = table.rows.iter().map(|row| Record::new(table, row)).collect();
        let (mut first_day, mut order) = (None, None);
        let stamps: Vec<_> =
            records.iter().flat_map(|record| record.stamps().map(|stamp| (record.row, stamp))).collect();
        let days = || stamps.iter().filter_map(|(row, (role, timestamp))| Some((*row, *role, timestamp.day?)));
        let starts = || days().filter(|(_, role, _)| matches!(role, Column::Date | Column::Start));
        let lacks_year = |day: Day| matches!(day, Day::NoYear(_) | Day::OpenNoYear(_));
        if let Some((row, role, _)) = starts().find(|(_, _, day)| lacks_year(*day)) {
            first_day = year_start(table, query);
            if first_day.is_none() && starts().all(|(_, _, day)| lacks_year(day)) {
                return Err(EvaluationError::NoYear { line: row.line, found: truncate(table.cell(row, role)) });
            }
        }
        // Without a known year, a leap year allows every date.
        let year = first_day.map_or(2_000, |day| datetime::civil(day).0 as u32);
        let ambiguous = days().filter_map(|(row, role, day)| match day {
            Day::Open(date) => Some((row, role, date)),
            Day::OpenNoYear([a, b]) => Some((row, role, [a, b, year])),
            Day::Known(_) | Day::NoYear(_) => None,
        });
        let ambiguous: Vec<_> = ambiguous.collect();
        if !ambiguous.is_empty() {
            let dates: Vec<_> = ambiguous.iter().map(|(_, _, date)| *date).collect();
            let found = query.order.map_or_else(|| datetime::order_of(&dates), Ok).map_err(|error| match error {
                DateOrderError::Open(index, readings) => {
                    let (row, role, _) = ambiguous[index];
                    EvaluationError::Dates { line: row.line, found: truncate(table.cell(row, role)), readings }
                }
                DateOrderError::None => EvaluationError::MixedDates,
            })?;
            order = Some(found);
        }
        let has_us_zones = stamps.iter().any(|(_, (_, timestamp))| timestamp.zone.as_ref().is_some_and(Zone::is_us));
        Ok(Self {
            table,
            records,
            order,
            year_start: first_day,
            utc_offset_s: query.utc_offset_s,
            column_zones,
            has_us_zones,
        })
    }

    /// The offset that a cell or its column's name states.
    fn stated_offset_s(&self, role: Column, timestamp: &Timestamp) -> Option<i64> {
        let of_column = self.column_zones.iter().find(|(known, _)| *known == role).map(|(_, zone)| zone);
        timestamp.zone.as_ref().or(of_column)?.offset_s(self.has_us_zones)
    }

    /// The first offset that a row states. It applies to the row's other times, as in `14:00-14:30 PST`.
    fn row_offset_s(&self, record: &Record) -> Option<i64> {
        record.stamps().find_map(|(role, timestamp)| self.stated_offset_s(role, timestamp))
    }

    /// When the incident in a row began.
    pub fn start(&self, record: &Record) -> Result<Time, RemarkKind> {
        let (role, timestamp) = record.combined(Column::Start, Column::Date)?.ok_or(RemarkKind::NoStart)?;
        self.resolve(record, role, &timestamp, Near::Nothing)
    }

    /// When it ended, if the row says so.
    pub fn end(&self, record: &Record, from: i64) -> Result<Option<Time>, RemarkKind> {
        let Some((role, end)) = record.combined(Column::End, Column::EndDate)? else { return Ok(None) };
        let start = record.get(Column::Start)?.and_then(|start| start.zone);
        if let Some((a, b)) =
            start.as_ref().zip(end.zone.as_ref()).filter(|(a, b)| a != b && self.utc_offset_s.is_none())
            && let Some(Zone::Name(name)) = [a, b].into_iter().find(|zone| zone.offset_s(self.has_us_zones).is_none())
        {
            return Err(RemarkKind::UnknownZone { found: name.to_uppercase() });
        }
        self.resolve(record, role, &end, Near::After(from)).map(Some)
    }

    /// The timestamp in a single cell.
    pub fn time(&self, record: &Record, role: Column, near: Near) -> Result<Option<Time>, RemarkKind> {
        record.get(role)?.map(|timestamp| self.resolve(record, role, &timestamp, near)).transpose()
    }

    fn resolve(&self, record: &Record, role: Column, timestamp: &Timestamp, near: Near) -> Result<Time, RemarkKind> {
        let invalid = || RemarkKind::Unread { found: truncate(self.table.cell(record.row, role)) };
        let offset_s =
            self.stated_offset_s(role, timestamp).or(self.utc_offset_s).or_else(|| self.row_offset_s(record));
        let since_midnight = timestamp.second.unwrap_or(0) - offset_s.unwrap_or(0);
        // The first day on which this time of day is not earlier than `at`.
        let first_day = |at: i64| (at - since_midnight + DAY_S - 1).div_euclid(DAY_S);
        let order = self.order.unwrap_or(DateOrder::DayFirst);
        let with_year = |month, day| {
            let earliest = match near {
                Near::Nothing => self.year_start.ok_or(RemarkKind::NoYear)?,
                Near::After(at) | Near::Around(at) => at.div_euclid(DAY_S) - HALF_YEAR_DAYS,
            };
            let year = datetime::civil(earliest).0 as u32;
            (year..=year + 1)
                .filter_map(|year| datetime::day_of(year, month, day))
                .find(|day| *day >= earliest)
                .ok_or_else(invalid)
        };
        let day = match (timestamp.day, near) {
            (Some(Day::Known(day)), _) => day,
            (Some(Day::Open(date)), _) => order.day(date).ok_or_else(invalid)?,
            (Some(Day::OpenNoYear([day, month])), _) if order == DateOrder::DayFirst => with_year(month, day)?,
            (Some(Day::NoYear([month, day]) | Day::OpenNoYear([month, day])), _) => with_year(month, day)?,
            (None, Near::Nothing) => return Err(RemarkKind::NoStart),
            (None, Near::After(at)) => first_day(at),
            (None, Near::Around(at)) => first_day(at - DAY_S / 2),
        };
        Ok(Time { at: day * DAY_S + since_midnight, is_date_only: timestamp.second.is_none() })
    }

    /// Whether some rows have a time zone and others don't, and the user gave none for the latter.
    pub fn mixes_zones(&self) -> bool {
        let rows =
            self.records.iter().filter(|record| record.stamps().any(|(_, timestamp)| timestamp.second.is_some()));
        self.utc_offset_s.is_none() && sort::distinct(rows.map(|record| self.row_offset_s(record).is_some())).len() > 1
    }

    /// The assumptions about years and time zones.
    pub fn assumptions(&self) -> Assumptions {
        let mut assumptions = Assumptions { year_start: self.year_start, ..Assumptions::default() };
        let mut unknown = Vec::new();
        for (role, timestamp) in self.records.iter().flat_map(Record::stamps) {
            let stated = self.stated_offset_s(role, timestamp);
            assumptions.is_converted_to_utc |= stated.or(self.utc_offset_s).is_some_and(|offset_s| offset_s != 0);
            if stated.is_none() {
                assumptions.utc_offset_s = self.utc_offset_s;
                if let (Some(Zone::Name(name)), None) = (&timestamp.zone, self.utc_offset_s) {
                    unknown.push(name.to_uppercase());
                }
            }
        }
        Assumptions { unknown_zones: sort::distinct(unknown), ..assumptions }
    }
}

/// The first day of the twelve months that hold the dates without a year: from the user, the title, or a period of up to a year.
fn year_start(table: &Table, query: &Query) -> Option<i64> {
    let year_of = |day: i64| datetime::civil(day).0 as u32;
    let days = (query.from.map(|at| at.div_euclid(DAY_S)), query.until.map(|at| (at - 1).div_euclid(DAY_S)));
    let year = match (query.year.or(table.year), days) {
        (Some(year), _) => year,
        (None, (Some(from), Some(until))) if year_of(from) != year_of(until) => {
            return (until - from < 2 * HALF_YEAR_DAYS).then_some(from);
        }
        (None, (from, until)) => year_of(from.or(until)?),
    };
    datetime::day_of(year, 1, 1)
}
