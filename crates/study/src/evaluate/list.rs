//! Turns rows into incidents. A row that can't be counted gets a remark with its line.

use ha_lab_systems::sort;
use ha_lab_typed::secrets::mask_secrets;
use ha_lab_typed::{self as typed, NumberError, Quantity};
use litemap::LiteMap;

use super::calendar::{Calendar, Near, Record, Time};
use super::column::{Column, Name};
use super::datetime::{DAY_S, DateOrder};
use super::duration::{self, Unit};
use super::state::State;
use super::table::{Layout, Table};
use super::{EvaluationError, Query, values};

/// An incident. Times are seconds since 1970, on the list's clock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListedIncident {
    /// The line in the file.
    pub line: u64,
    /// The position in a JSON array, if the line doesn't identify the row.
    pub record: Option<u64>,
    /// The start time.
    pub from: i64,
    /// The end time.
    pub to: i64,
    /// Whether it is still going on, so that it lasts until the end of the period.
    pub(crate) is_open: bool,
    /// Whether only the date of the start is known.
    pub(crate) is_day_only: bool,
    /// The cause as written, or empty.
    pub cause: String,
    /// The affected service, or empty.
    pub service: String,
    /// Whether it was planned maintenance.
    pub is_planned: bool,
    /// When monitoring detected it.
    pub noticed: Option<i64>,
    /// What users reported.
    pub users: Option<Users>,
}

impl ListedIncident {
    /// A remark about its row.
    pub fn remark(&self, why: RemarkKind) -> Remark {
        Remark { line: self.line, record: self.record, why }
    }
}

/// What users reported about an incident.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Users {
    /// They first reported it at this time.
    At(i64),
    /// This many users reported it.
    Count(u64),
    /// Whether they noticed it before monitoring did.
    First(bool),
}

/// The reason a row is ignored or adjusted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RemarkKind {
    /// The row has no start time.
    NoStart,
    /// A cell can't be parsed.
    Unread {
        /// The cell, shortened.
        found: String,
    },
    /// A duration is ambiguous.
    TwoMeanings {
        /// The cell.
        found: String,
        /// An unambiguous way to write each reading.
        readings: [String; 2],
    },
    /// The row has no end time.
    Open,
    /// The row has no end time, so the incident counts until the end of the period.
    OpenUntilNow,
    /// The end is before the start.
    EndsFirst,
    /// The incident is outside the evaluated period.
    Outside,
    /// The incident overlaps another, and the shared downtime counts once.
    Overlaps {
        /// The line of the other incident, or its position if the remark has a [`Remark::record`].
        with: u64,
    },
    /// The duration cannot be read.
    InvalidDuration {
        /// The cell, shortened.
        found: String,
    },
    /// The date has no year, unlike others in the list.
    NoYear,
    /// Start and end have different time zones, and one of them is unknown or ambiguous.
    UnknownZone {
        /// Its abbreviation.
        found: String,
    },
    /// The row records uptime. Reported only if no row records downtime.
    NotDown,
}

impl RemarkKind {
    /// Whether the row is invalid, and so excluded from all results.
    pub fn is_lost(&self) -> bool {
        !matches!(self, Self::OpenUntilNow | Self::Outside | Self::Overlaps { .. })
    }
}

/// A warning about a row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remark {
    /// The line in the file.
    pub line: u64,
    /// The position in its JSON array, from 1, if the line doesn't identify the row.
    pub record: Option<u64>,
    /// The reason for the warning.
    pub why: RemarkKind,
}

/// How the cells of a list were interpreted, beyond what they say themselves.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Assumptions {
    /// The unit applied to durations that are bare numbers, if any were used.
    pub unit: Option<Unit>,
    /// The unit of the first part of durations such as `1:20`, if any were used.
    pub clock_unit: Option<Unit>,
    /// The first day of the twelve months in which dates without a year were placed, counted from 1970.
    pub year_start: Option<i64>,
    /// The user's time zone in seconds ahead of UTC, if it was applied to any time.
    pub utc_offset_s: Option<i64>,
    /// Whether any time was converted to UTC from another zone.
    pub is_converted_to_utc: bool,
    /// Unknown or ambiguous zone abbreviations, which were ignored.
    pub unknown_zones: Vec<String>,
    /// Whether each outage lasts from a Down row to the next Up row.
    pub is_event_log: bool,
    /// The number of rows skipped because they record uptime or a paused monitor.
    pub up_rows: usize,
    /// The number of rows skipped because their duration is zero.
    pub zero_rows: usize,
    /// The number of rows skipped because their impact is "none".
    pub harmless_rows: usize,
    /// The number of summary rows skipped, such as "Total".
    pub summary_rows: usize,
    /// The number of incidents whose start or end has no time of day.
    pub date_only_rows: usize,
    /// The number of rows whose duration contradicts their start and end, which were used instead.
    pub conflicting_rows: usize,
    /// The number of services that were evaluated as one system, or 0.
    pub merged_services: usize,
    /// The number of rows skipped because their state is unknown.
    pub unknown_rows: usize,
    /// The seconds that those rows cover.
    pub unknown_s: i64,
    /// The index of a status column that was not used, because nothing says what its codes mean.
    pub unused_status: Option<usize>,
    /// The index of an unused column whose few values may mark different kinds of rows.
    pub unused_kinds: Option<usize>,
    /// The indexes of the columns that have a name and some content, but no use.
    pub unused_columns: Vec<usize>,
    /// Whether the rows were read as Uptime Kuma's heartbeats.
    pub is_uptime_kuma: bool,
    /// Whether the rows include the checks that changed nothing, so that they show when monitoring began and ended.
    pub has_every_check: bool,
    /// The number of incidents without a time of day that were placed after another one on the same date.
    pub same_day_rows: usize,
    /// The worksheets, arrays and objects that have dates but were not read, each with the number of such rows.
    pub unread_sheets: Vec<(String, usize)>,
    /// The phrases in the state column that were read as Up.
    pub up_phrases: Vec<String>,
    /// The seconds of the period in which a monitor's log has no checks. They count as neither up nor down.
    pub unchecked_s: i64,
}

/// A parsed incident list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct List {
    /// The incidents, sorted by start time.
    pub incidents: Vec<ListedIncident>,
    /// The remarks, sorted by line.
    pub remarks: Vec<Remark>,
    /// The date order, if any date was ambiguous.
    pub order: Option<DateOrder>,
    /// Whether durations without a unit were assumed to be minutes.
    pub(crate) in_minutes: bool,
    /// Whether only some times have a time zone. The others count as UTC.
    pub mixes_zones: bool,
    /// The seconds from each check of a log to the next one of its series, with the key of its service.
    pub(crate) intervals: Vec<(String, i64)>,
    /// The columns that were used.
    pub layout: Layout,
    /// How the cells were interpreted.
    pub assumptions: Assumptions,
}

/// The beginning of a cell, for quoting in a message.
pub fn truncate(text: &str) -> String {
    mask_secrets(text).chars().take(40).collect()
}

/// Reads all rows. The result has at least one incident.
pub fn read(table: &Table, query: &Query) -> Result<List, EvaluationError> {
    let calendar = Calendar::new(table, query)?;
    let starts: Vec<_> = calendar.records.iter().map(|record| calendar.start(record)).collect();
    check_states(table, &starts)?;
    let has_extents = calendar.records.iter().any(|record| has_extent(&calendar, table, record));
    let is_event_log = table.has(Column::State) && !has_extents;
    let mut reader = Reader {
        table,
        calendar: &calendar,
        unit: query
            .unit
            .or_else(|| Name::new(table.header(Column::Length)).unit())
            .or_else(|| infer_unit(table, &calendar)),
        thousands: duration::thousands_separator(table.rows.iter().map(|row| table.cell(row, Column::Length))),
        planned_flag: planned_flag(table),
        impacts: impact_columns(table),
        until: query.until,
        has_ends: is_event_log || (has_extents || starts.len() == 1) && !has_unused_end(table),
        last_starts: LiteMap::new(),
        assumptions: Assumptions {
            is_event_log,
            summary_rows: table.summary_rows,
            up_phrases: up_phrases(table),
            unused_status: table.unused_status,
            unused_kinds: table.unused_kinds,
            unused_columns: table.unused_columns(),
            is_uptime_kuma: table.is_kuma,
            ..calendar.assumptions()
        },
    };
    reader.note_last_starts(&starts);
    let log = if is_event_log { by_series(table, &starts) } else { Vec::new() };
    let events = pair_events(table, &log);
    reader.assumptions.has_every_check = has_every_check(&log, &events);
    let (mut incidents, mut remarks, mut has_lost_outage) = (Vec::new(), Vec::new(), false);
    for ((record, start), event) in calendar.records.iter().zip(starts).zip(events) {
        let about_row = |why| Remark { line: record.row.line, record: record.row.record, why };
        match start.and_then(|start| reader.incident(record, start, event)) {
            Ok((incident, remark)) => {
                incidents.push(incident);
                remarks.extend(remark.map(about_row));
            }
            Err(why) => {
                has_lost_outage |= matches!(table.state(record.row), None | Some(State::Down));
                remarks.push(about_row(why));
            }
        }
    }
    let Reader { assumptions, unit, .. } = reader;
    // 100 % is a result only if the list says so, not if its outages are unreadable.
    let has_passed_checks = assumptions.has_every_check
        && !has_lost_outage
        && table.rows.iter().any(|row| table.state(row) == Some(State::Up));
    let has_no_downtime = assumptions.up_rows == incidents.len()
        || !remarks.is_empty() && incidents.iter().all(|incident| incident.from == incident.to);
    if has_no_downtime && !has_passed_checks {
        remarks.extend(incidents.iter().take(assumptions.up_rows).map(|incident| incident.remark(RemarkKind::NotDown)));
        return Err(EvaluationError::Nothing { remarks });
    }
    sort::by_key(&mut incidents, |incident| (incident.from, incident.line));
    Ok(List {
        incidents,
        remarks,
        order: calendar.order,
        in_minutes: unit.is_none() && assumptions.unit.is_some(),
        mixes_zones: calendar.mixes_zones(),
        intervals: intervals(&log).map(|(service, seconds)| (service.to_owned(), seconds)).collect(),
        layout: table.layout.clone(),
        assumptions,
    })
}

/// Fails if a row that would count has a state that may mean up or down.
fn check_states(table: &Table, starts: &[Result<Time, RemarkKind>]) -> Result<(), EvaluationError> {
    let rows = table.rows.iter().zip(starts).filter(|(row, start)| start.is_ok() && table.state(row).is_none());
    let states = sort::distinct(rows.map(|(row, _)| truncate(table.cell(row, Column::State))));
    if states.is_empty() { Ok(()) } else { Err(EvaluationError::UnknownStates { states }) }
}

fn up_phrases(table: &Table) -> Vec<String> {
    let up = table.rows.iter().filter(|row| table.state(row) == Some(State::Up));
    let cells = up.map(|row| table.cell(row, Column::State));
    sort::distinct(cells.filter(|cell| State::of_word(cell).is_none()).map(truncate))
}

/// Whether the list has a column of ends, but is read by its durations.
fn has_unused_end(table: &Table) -> bool {
    let is_end = |header: &String| Name::new(header).rank(Column::End).is_some();
    !table.has(Column::End) && !table.has(Column::EndDate) && table.layout.headers.iter().any(is_end)
}

/// Returns the columns that rate the impact, unlike "Impact end", in which "None" is a missing time.
fn impact_columns(table: &Table) -> Vec<usize> {
    let Layout { headers, columns, .. } = &table.layout;
    let has_role = |index: &usize| columns.iter().any(|(role, used)| used == index && *role != Column::Planned);
    (0..headers.len()).filter(|index| Name::new(&headers[*index]).is_impact() && !has_role(index)).collect()
}

fn is_no_impact(cell: &str) -> bool {
    ["none", "no impact", "无", "无影响"].iter().any(|word| cell.eq_ignore_ascii_case(word))
}

/// Whether a row has an end or a duration.
fn has_extent(calendar: &Calendar, table: &Table, record: &Record) -> bool {
    !table.cell(record.row, Column::Length).is_empty() || calendar.end(record, 0) != Ok(None)
}

/// The value that marks maintenance, if the planned column holds yes and no. In a severity column, 1 doesn't mean yes.
fn planned_flag(table: &Table) -> Option<bool> {
    let name = Name::new(table.header(Column::Planned));
    let mut cells = table.rows.iter().map(|row| table.cell(row, Column::Planned));
    let has_flags =
        name.rank(Column::Planned).is_some() || cells.all(|cell| cell.is_empty() || values::boolean(cell).is_some());
    has_flags.then(|| !name.is_negated())
}

/// The unit with which most bare durations match their row's start and end.
fn infer_unit(table: &Table, calendar: &Calendar) -> Option<Unit> {
    let both = calendar.records.iter().filter_map(|record| {
        let cell = Some(table.cell(record.row, Column::Length)).filter(|cell| duration::is_bare(cell))?;
        let from = calendar.start(record).ok()?.at;
        Some((cell, calendar.end(record, from).ok()?.filter(|end| !end.is_date_only)?.at - from))
    });
    let both: Vec<_> = both.take(100).collect();
    let error = |unit: &Unit| -> i64 {
        both.iter().filter_map(|(cell, seconds)| Some((duration::read(cell, Some(*unit)).ok()? - seconds).abs())).sum()
    };
    let fits = |unit: &Unit| {
        let matches = |(cell, seconds): &&(&str, i64)| {
            duration::read(cell, Some(*unit)).is_ok_and(|read| duration::agree(read, *seconds))
        };
        2 * both.iter().filter(matches).count() > both.len()
    };
    Unit::ALL.iter().copied().filter(fits).min_by_key(error)
}

/// What the other rows of an event log say about a row.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Event {
    /// Nothing.
    Alone,
    /// The state that begins with this row ends at this time.
    EndsAt(i64),
    /// That state never ends, and the service's last row is at this time.
    LastsUntil(i64),
    /// The service was already in this state.
    Repeats,
}

/// A row of an event log: its service and series, its time and its index.
type Entry<'a> = ((String, Option<&'a str>), i64, usize);

/// The rows of an event log, sorted by what was checked and then by time.
fn by_series<'a>(table: &Table<'a>, starts: &[Result<Time, RemarkKind>]) -> Vec<Entry<'a>> {
    let log = table.rows.iter().zip(starts).enumerate().filter_map(|(index, (row, start))| {
        Some((
            (values::service_key(table.cell(row, Column::Service)), table.series.map(|index| row.get(index))),
            start.as_ref().ok()?.at,
            index,
        ))
    });
    sort::distinct(log)
}

/// Returns the seconds from each row to the next one of its series, with the key of its service.
fn intervals<'a>(log: &'a [Entry<'_>]) -> impl Iterator<Item = (&'a str, i64)> {
    log.windows(2).filter(|pair| pair[0].0 == pair[1].0).map(|pair| (pair[0].0.0.as_str(), pair[1].1 - pair[0].1))
}

/// Whether most rows repeat a state. In a short log, the first row of each series is left out if the times are regular.
fn has_every_check(log: &[Entry<'_>], events: &[Event]) -> bool {
    let repeats = events.iter().filter(|event| **event == Event::Repeats).count();
    let gaps: Vec<i64> = intervals(log).map(|(_, seconds)| seconds).collect();
    let is_regular =
        gaps.len() > 1 && gaps.iter().all(|gap| (1..DAY_S).contains(gap) && 5 * (gap - gaps[0]).abs() <= gaps[0]);
    2 * repeats > if is_regular { gaps.len() } else { events.len() }
}

/// Ends each row of an event log at the next row of the same service that has another state.
fn pair_events(table: &Table, log: &[Entry<'_>]) -> Vec<Event> {
    let mut events = vec![Event::Alone; table.rows.len()];
    let mut current: Option<(_, State, usize)> = None;
    for &(ref service, at, index) in log {
        let Some(state) = table.state(table.rows[index]) else { continue };
        match current.filter(|(known, ..)| *known == service) {
            Some((_, same, first)) if same == state => {
                (events[first], events[index]) = (Event::LastsUntil(at), Event::Repeats);
            }
            before => {
                if let Some((.., first)) = before {
                    events[first] = Event::EndsAt(at);
                }
                current = Some((service, state, index));
            }
        }
    }
    events
}

struct Reader<'a> {
    table: &'a Table<'a>,
    calendar: &'a Calendar<'a>,
    /// The unit of the duration column, if it is known.
    unit: Option<Unit>,
    /// The thousands separator of the duration column, if its decimal mark shows which it is.
    thousands: Option<char>,
    /// The value that marks maintenance, if the planned column holds yes and no.
    planned_flag: Option<bool>,
    /// The indexes of the columns that rate the impact.
    impacts: Vec<usize>,
    until: Option<i64>,
    /// Whether a missing end shows that an incident is going on. It doesn't if none of several has ended, or the ends aren't used.
    has_ends: bool,
    /// When each service's last incident began. Only that one can still be open: a service that fails again was up in between.
    last_starts: LiteMap<String, i64>,
    assumptions: Assumptions,
}

impl Reader<'_> {
    fn note_last_starts(&mut self, starts: &[Result<Time, RemarkKind>]) {
        let table = self.table;
        for (row, start) in table.rows.iter().zip(starts) {
            // Maintenance is often listed in advance.
            if let (Ok(start), false) = (start, self.is_planned(table.cell(row, Column::Planned))) {
                let service = values::service_key(table.cell(row, Column::Service));
                let last = self.last_starts.get(&service).map_or(start.at, |last| start.at.max(*last));
                self.last_starts.insert(service, last);
            }
        }
    }

    /// Whether an incident without an end is still going on. Otherwise its end is missing.
    fn is_ongoing(&self, record: &Record, from: i64) -> bool {
        let service = values::service_key(self.table.cell(record.row, Column::Service));
        let is_last = self.assumptions.is_event_log || self.last_starts.get(&service).is_none_or(|last| from >= *last);
        // A log of checks says nothing about the time after a service's last check.
        is_last && self.until.map_or(self.has_ends && !self.assumptions.has_every_check, |until| until > from)
    }

    /// The incident in a row. A row without downtime yields one of length zero.
    fn incident(
        &mut self,
        record: &Record,
        start: Time,
        event: Event,
    ) -> Result<(ListedIncident, Option<RemarkKind>), RemarkKind> {
        let (table, row, from) = (self.table, record.row, start.at);
        let state = table.state(row);
        let (to, remark) = match event {
            _ if matches!(state, Some(State::Up | State::Paused)) => {
                self.assumptions.up_rows += 1;
                (from, None)
            }
            _ if state == Some(State::Unknown) => {
                self.assumptions.unknown_rows += 1;
                self.assumptions.unknown_s += self.unknown_s(record, from, event);
                (from, None)
            }
            Event::Alone if self.impacts.iter().any(|index| is_no_impact(row.get(*index))) => {
                self.assumptions.harmless_rows += 1;
                (from, None)
            }
            Event::Repeats => (from, None),
            Event::EndsAt(to) => (to, None),
            Event::LastsUntil(to) if self.assumptions.has_every_check && self.until.is_none() => (to, None),
            Event::Alone | Event::LastsUntil(_) => self.end(record, start)?,
        };
        // An unreadable detection time doesn't invalidate the incident.
        let noticed = self.calendar.time(record, Column::Noticed, Near::Around(from)).ok().flatten();
        let incident = ListedIncident {
            line: row.line,
            record: row.record,
            from,
            to,
            is_open: remark == Some(RemarkKind::OpenUntilNow),
            is_day_only: start.is_date_only,
            cause: table.cell(row, Column::Cause).to_owned(),
            service: table.cell(row, Column::Service).to_owned(),
            is_planned: self.is_planned(table.cell(row, Column::Planned))
                || table.is_kuma && table.has(Column::Planned) && state == Some(State::Maintenance),
            noticed: noticed.map(|time| time.at),
            users: self.users(record, from),
        };
        Ok((incident, remark))
    }

    /// How long the state of a row was unknown, as far as the list says.
    fn unknown_s(&self, record: &Record, from: i64, event: Event) -> i64 {
        let length = || self.parse_duration(self.table.cell(record.row, Column::Length)).unwrap_or(0);
        match event {
            Event::Repeats => 0,
            Event::EndsAt(to) | Event::LastsUntil(to) => to - from,
            Event::Alone => {
                self.calendar.end(record, from).ok().flatten().map_or_else(length, |end| (end.at - from).max(0))
            }
        }
    }

    fn end(&mut self, record: &Record, start: Time) -> Result<(i64, Option<RemarkKind>), RemarkKind> {
        let from = start.at;
        let length = self.table.cell(record.row, Column::Length);
        let end = self.calendar.end(record, from)?;
        let to = match end {
            Some(end) if length.is_empty() => end.at + if end.is_date_only { DAY_S } else { 0 },
            // An outage can be shorter than the precision of its timestamps.
            Some(end) if end.at == from && !end.is_date_only => from + self.duration(length).unwrap_or(0),
            Some(end) if !end.is_date_only => {
                let conflicts = self.parse_duration(length).is_ok_and(|read| !self.fits(length, read, end.at - from));
                self.assumptions.conflicting_rows += usize::from(conflicts);
                end.at
            }
            // The end of the period isn't known yet, because it depends on all rows.
            None if length.is_empty() && self.is_ongoing(record, from) => {
                return Ok((from + 1, Some(RemarkKind::OpenUntilNow)));
            }
            None if length.is_empty() => return Err(RemarkKind::Open),
            _ => from + self.duration(length)?,
        };
        if to < from {
            return Err(RemarkKind::EndsFirst);
        }
        let is_date_only = start.is_date_only || length.is_empty() && end.is_some_and(|end| end.is_date_only);
        self.assumptions.zero_rows += usize::from(to == from);
        self.assumptions.date_only_rows += usize::from(to > from && is_date_only);
        Ok((to, None))
    }

    /// Whether a duration matches its row's times. A decimal such as 0.1 hours may be off by its last digit.
    fn fits(&self, cell: &str, read_s: i64, actual_s: i64) -> bool {
        let decimals = cell.trim().rsplit_once('.').map(|(_, digits)| digits.len()).filter(|_| duration::is_bare(cell));
        let step_s = decimals.and_then(|count| self.parse_duration(&format!("0.{:0>count$}", 1)).ok());
        duration::agree(read_s, actual_s) || (read_s - actual_s).abs() <= step_s.unwrap_or(0)
    }

    fn parse_duration(&self, cell: &str) -> Result<i64, NumberError> {
        duration::read(&cell.replace(|ch| Some(ch) == self.thousands, ""), self.unit)
    }

    fn duration(&mut self, cell: &str) -> Result<i64, RemarkKind> {
        let seconds = self.parse_duration(cell).map_err(|error| match error {
            NumberError::Ambiguous { found, readings } => RemarkKind::TwoMeanings { found, readings },
            _ => RemarkKind::InvalidDuration { found: truncate(cell) },
        })?;
        if duration::is_bare(cell) {
            self.assumptions.unit = Some(self.unit.unwrap_or(Unit::Minutes));
        } else if duration::has_two_parts(cell) {
            let is_short = duration::is_minutes_and_seconds(self.unit);
            self.assumptions.clock_unit = Some(if is_short { Unit::Minutes } else { Unit::Hours });
        }
        Ok(seconds)
    }

    fn is_planned(&self, cell: &str) -> bool {
        match values::boolean(cell).zip(self.planned_flag) {
            Some((flag, planned)) => flag == planned,
            None => values::is_maintenance(cell),
        }
    }

    fn users(&self, record: &Record, from: i64) -> Option<Users> {
        let cell = self.table.cell(record.row, Column::Users);
        // Larger numbers are Unix timestamps.
        let count = typed::read(cell, Quantity::Count).ok().and_then(typed::Decimal::whole);
        if let Some(count) = count.filter(|count| *count < 1_000_000_000) {
            return u64::try_from(count).ok().map(Users::Count);
        }
        match self.calendar.time(record, Column::Users, Near::Around(from)) {
            Ok(time) => time.map(|time| Users::At(time.at)),
            Err(_) => Some(Users::First(values::is_by_users(cell).unwrap_or(false))),
        }
    }
}
