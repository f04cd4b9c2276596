//! Assigns roles to columns by name and content.
//!
//! The user's choices come first. A column whose content doesn't fit a role never gets it, whatever its name. If two columns fit the
//! start, end or duration equally well and disagree, the user has to choose.

mod checks;
mod hours;

use std::collections::BTreeSet;

use ha_lab_systems::sort;
use ha_lab_typed::NumberError;

use super::column::{Column, Name, Rank};
use super::sheet::Row;
use super::state::{Reading, State, kuma_status};
use super::{EvaluationError, Query, datetime, duration, values};

/// The number of non-empty cells per column that decide what it holds.
const SAMPLE: usize = 100;
/// The most values that a column of states or services is expected to have.
const FEW_VALUES: usize = 4;

/// The result of the detection.
#[derive(Default)]
pub struct Roles {
    /// The roles in display order, each with the index of its column.
    pub columns: Vec<(Column, usize)>,
    /// Columns that also fit the start, end or duration.
    pub alternatives: Vec<(Column, usize)>,
    /// Whether a time or duration column was chosen by its content alone.
    pub is_guessed: bool,
    /// Whether the roles are enough to compute outages.
    pub is_complete: bool,
    /// The first role that the user has to assign, and the candidates.
    pub ambiguous: Option<(Column, Vec<usize>)>,
    /// Whether the state column has the codes of Uptime Kuma.
    pub(crate) is_kuma: bool,
    /// A status column that is not used, because nothing says what its codes mean.
    pub unused_status: Option<usize>,
    /// An unused column whose few values may mark different kinds of rows.
    pub unused_kinds: Option<usize>,
    /// How the state column is read.
    pub reading: Reading,
    /// A column that tells the checks of one service apart, such as a port or a region.
    pub series: Option<usize>,
}

/// Assigns the roles. Fails only if the user named a column that doesn't exist.
pub fn roles(headers: &[String], rows: &[&Row], query: &Query) -> Result<Roles, EvaluationError> {
    let mut profiles: Vec<_> =
        headers.iter().enumerate().map(|(index, name)| Profile::new(index, name, rows)).collect();
    hours::mark(&mut profiles, headers, query);
    let mut detector = Detector { profiles: &profiles, rows, roles: Roles::default(), disabled: Vec::new() };
    for (role, choice) in query.columns.iter().rev() {
        match choice {
            _ if !detector.is_open(*role) => {}
            Some(name) => detector.assign(*role, find(headers, name)?),
            None => detector.disabled.push(*role),
        }
    }
    // An end takes precedence over a duration, so it would override the user's choice.
    if detector.has(Column::Length) {
        detector.disabled.extend([Column::End, Column::EndDate]);
    }
    let is_duration_chosen = detector.has(Column::Length);
    detector.checks_by_name(kuma_status(headers));
    detector.times_by_name();
    detector.times_by_content();
    if !is_duration_chosen {
        detector.checks_by_content();
    }
    detector.state();
    detector.last_resort();
    detector.details();
    detector.note_unused_status();
    detector.note_unused_kinds();
    let is_complete = detector.has_start() && detector.has_extent();
    let reading = detector.get(Column::State).map_or_default(Profile::reading);
    let mut roles = Roles { is_complete, reading, ..detector.roles };
    roles.alternatives.retain(|(_, index)| roles.columns.iter().all(|(_, used)| used != index));
    sort::by_key(&mut roles.columns, |(role, _)| Column::ALL.iter().position(|known| known == role));
    Ok(roles)
}

/// The index of the column with this number (from 1) or name.
fn find(headers: &[String], name: &str) -> Result<usize, EvaluationError> {
    let name = name.trim();
    let by_number = name.parse::<usize>().ok().filter(|number| (1..=headers.len()).contains(number));
    (by_number.map(|number| number - 1))
        .or_else(|| headers.iter().position(|header| values::service_key(header) == values::service_key(name)))
        .ok_or_else(|| EvaluationError::UnknownColumn { name: name.to_owned(), headers: headers.to_vec() })
}

/// The kind of timestamps in a column.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Times {
    DateTime,
    Date,
    TimeOfDay,
}

/// A column's name and a summary of its content.
struct Profile<'a> {
    index: usize,
    name: Name,
    has_name: bool,
    sample: Vec<&'a str>,
    times: Option<Times>,
    is_range: bool,
    is_duration: bool,
    is_number: bool,
}

impl<'a> Profile<'a> {
    fn new(index: usize, header: &str, rows: &[&'a Row]) -> Self {
        let name = Name::new(header);
        let cells = rows.iter().map(|row| row.get(index)).filter(|cell| !values::is_blank(cell));
        let sample: Vec<_> = cells.take(SAMPLE).collect();
        let is_most = |count: usize| count > 0 && 2 * count >= sample.len();
        let mostly = |fits: &dyn Fn(&str) -> bool| is_most(sample.iter().filter(|cell| fits(cell)).count());
        let is_number = mostly(&|cell| duration::is_bare(cell) && duration::read(cell, None).is_ok());
        let stamps: Vec<_> = sample.iter().filter_map(|cell| datetime::start_of(cell)).collect();
        let times = if !is_most(stamps.len()) {
            None
        } else if !is_most(stamps.iter().filter(|stamp| stamp.day.is_some()).count()) {
            Some(Times::TimeOfDay)
        } else if stamps.iter().all(|stamp| stamp.second.unwrap_or(0) == 0) {
            Some(Times::Date)
        } else {
            Some(Times::DateTime)
        };
        // 45000 can be a spreadsheet date, and 1:20 a time of day, but not in a column of durations.
        let is_amount = is_number && name.unit().is_some() && name.rank(Column::Length).is_some();
        let times =
            times.filter(|times| !is_amount && !(name.is_duration() && (is_number || *times == Times::TimeOfDay)));
        let is_duration = matches!(times, None | Some(Times::TimeOfDay))
            && mostly(&|cell| matches!(duration::read(cell, name.unit()), Ok(_) | Err(NumberError::Ambiguous { .. })));
        let is_range = mostly(&|cell| datetime::range(cell).is_some());
        Self { index, name, has_name: !header.is_empty(), sample, times, is_range, is_duration, is_number }
    }

    fn has_dates(&self) -> bool {
        matches!(self.times, Some(Times::Date | Times::DateTime))
    }

    fn is_time_of_day(&self) -> bool {
        self.times == Some(Times::TimeOfDay)
    }

    fn is_boolean(&self) -> bool {
        self.sample.iter().all(|cell| values::boolean(cell).is_some())
    }

    fn is_text(&self) -> bool {
        !self.sample.is_empty() && self.times.is_none() && !self.is_boolean()
    }

    /// Whether the name gives no hint at a role. Numbers under an unknown name are more likely IDs than timestamps.
    fn is_unexplained(&self) -> bool {
        let has_role = Column::ALL.iter().any(|role| self.name.rank(*role).is_some());
        !self.has_name || !has_role && !self.name.is_not_actual() && !self.is_number
    }
}

struct Detector<'a> {
    profiles: &'a [Profile<'a>],
    rows: &'a [&'a Row],
    roles: Roles,
    /// Roles that must stay unassigned.
    disabled: Vec<Column>,
}

impl<'a> Detector<'a> {
    fn get(&self, role: Column) -> Option<&'a Profile<'a>> {
        self.roles.columns.iter().find(|(known, _)| *known == role).map(|(_, index)| &self.profiles[*index])
    }

    fn has(&self, role: Column) -> bool {
        self.get(role).is_some()
    }

    fn is_open(&self, role: Column) -> bool {
        !self.has(role) && !self.disabled.contains(&role)
    }

    fn has_start(&self) -> bool {
        self.has(Column::Start) || self.has(Column::Date)
    }

    /// Whether a row says how long its incident lasted.
    fn has_duration(&self) -> bool {
        [Column::End, Column::EndDate, Column::Length].iter().any(|role| self.has(*role))
            || self.get(Column::Start).is_some_and(|start| start.is_range)
    }

    /// The same, or a later Up row does.
    fn has_extent(&self) -> bool {
        self.has_duration() || self.has(Column::State)
    }

    fn assign(&mut self, role: Column, index: usize) {
        if self.is_open(role) {
            self.roles.columns.push((role, index));
        }
    }

    fn mark_ambiguous(&mut self, role: Column, candidates: &[&Profile]) {
        self.roles.ambiguous.get_or_insert_with(|| (role, candidates.iter().map(|column| column.index).collect()));
    }

    /// The columns without a role that pass a test.
    fn unassigned(&self, fits: impl Fn(&Profile<'a>) -> bool) -> Vec<&'a Profile<'a>> {
        let is_free = |column: &&Profile| self.roles.columns.iter().all(|(_, index)| *index != column.index);
        self.profiles.iter().filter(is_free).filter(|column| fits(column)).collect()
    }

    /// The free columns that pass a test and whose name fits a role, best first.
    fn ranked(&self, role: Column, fits: impl Fn(&Profile<'a>) -> bool) -> Vec<(Rank, &'a Profile<'a>)> {
        let named = self.unassigned(fits).into_iter().filter_map(|column| Some((column.name.rank(role)?, column)));
        let mut ranked: Vec<_> = named.collect();
        sort::by_key(&mut ranked, |(rank, column)| {
            (*rank, column.times == Some(Times::Date), column.name.unit().is_none(), column.index)
        });
        ranked
    }

    /// Assigns the best candidate, and asks if an equally good one disagrees with it.
    fn choose(&mut self, role: Column, candidates: &[(Rank, &Profile)]) {
        let Some(((best_rank, best), others)) = candidates.split_first().filter(|_| self.is_open(role)) else { return };
        self.assign(role, best.index);
        let others: Vec<_> = others.iter().filter(|(_, other)| !self.agree(best, other)).collect();
        self.roles.alternatives.extend(others.iter().map(|(_, other)| (role, other.index)));
        let rivals = others.iter().filter(|(rank, _)| rank == best_rank).map(|(_, other)| *other);
        let tied: Vec<_> = [*best].into_iter().chain(rivals).collect();
        // Next to an end, the duration is only a fallback.
        if tied.len() > 1 && !(role == Column::Length && self.has(Column::End)) {
            self.mark_ambiguous(role, &tied);
        }
    }

    /// Whether two columns hold the same times or durations wherever both have one.
    fn agree(&self, a: &Profile, b: &Profile) -> bool {
        self.rows.iter().all(|row| {
            let (x, y) = (row.get(a.index), row.get(b.index));
            if a.times.is_some() && b.times.is_some() {
                return datetime::read(x).zip(datetime::read(y)).is_none_or(|(x, y)| x.agrees_with(&y));
            }
            let both = duration::read(x, a.name.unit()).ok().zip(duration::read(y, b.name.unit()).ok());
            both.is_none_or(|(x, y)| duration::agree(x, y))
        })
    }

    fn times_by_name(&mut self) {
        self.timestamp(Column::End, Column::EndDate);
        self.timestamp(Column::Start, Column::Date);
        if !self.has_start() {
            self.choose(Column::Start, &self.ranked(Column::Noticed, Profile::has_dates));
        }
        self.choose(Column::Length, &self.ranked(Column::Length, |column| column.is_duration));
    }

    /// Finds the start or the end: one column, or a date and a time of day.
    fn timestamp(&mut self, time: Column, date: Column) {
        let dated = self.ranked(time, Profile::has_dates);
        let clocks = self.ranked(time, Profile::is_time_of_day);
        let prefers_clock = clocks.first().is_some_and(|(clock, _)| {
            dated.first().is_none_or(|(rank, column)| clock <= rank || column.times == Some(Times::Date))
        });
        self.choose(time, if prefers_clock { &clocks } else { &dated });
        let Some(chosen) = self.get(time) else { return };
        if !chosen.is_time_of_day() {
            return self.join_time_of_day(time, date);
        }
        let mut dates = self.ranked(time, |column| column.times == Some(Times::Date));
        if time == Column::End {
            // "Closed date" is not the date of "End time".
            dates.retain(|(rank, _)| chosen.name.rank(time).is_none_or(|own| rank.tier <= own.tier));
        } else if dates.is_empty() {
            dates = self.ranked(time, Profile::has_dates);
        }
        self.choose(date, &dates);
    }

    /// Pairs a date with an unnamed time of day in the next column.
    fn join_time_of_day(&mut self, time: Column, date: Column) {
        let Some(chosen) = self.get(time).filter(|column| column.times == Some(Times::Date)) else { return };
        let is_its_time = |column: &Profile| {
            column.index == chosen.index + 1
                && column.is_time_of_day()
                && (column.name.is_generic() || self.roles.is_guessed && column.is_unexplained())
        };
        if let Some(next) = self.unassigned(is_its_time).first().filter(|_| self.is_open(date)) {
            self.roles.columns.retain(|(role, _)| *role != time);
            self.roles.columns.extend([(date, chosen.index), (time, next.index)]);
        }
    }

    /// Handles lists without a header, or with names in another language: the first timestamp is the start, the second the end.
    fn times_by_content(&mut self) {
        let is_headerless = self.profiles.iter().all(|column| !column.has_name);
        let dated = self.unassigned(|column| column.has_dates() && column.is_unexplained());
        let needs_date = self.get(Column::Start).is_some_and(Profile::is_time_of_day) && self.is_open(Column::Date);
        let guesses_start = !self.has_start() && self.is_open(Column::Start) && !dated.is_empty();
        if needs_date || guesses_start {
            let role = if needs_date { Column::Date } else { Column::Start };
            let Some(first) = dated.first() else { return };
            if !is_headerless && dated.len() > if self.has_duration() { 1 } else { 2 } {
                self.mark_ambiguous(role, &dated);
            }
            self.roles.is_guessed = true;
            self.assign(role, first.index);
            self.join_time_of_day(Column::Start, Column::Date);
        }
        let Some(start) = self.get(Column::Start).filter(|_| !self.has_duration()) else { return };
        // After a full timestamp, "0:30" is more likely a duration than the time of the end.
        let is_end = |column: &Profile| column.has_dates() || column.is_time_of_day() && start.is_time_of_day();
        let ends = self.unassigned(|column| column.index > start.index && column.is_unexplained() && is_end(column));
        let durations = self.unassigned(|column| {
            let is_clear = if is_headerless { column.index > start.index } else { column.times.is_none() };
            column.is_duration && column.is_unexplained() && is_clear
        });
        if let Some(end) = ends.first().filter(|_| (guesses_start || is_headerless) && self.is_open(Column::End)) {
            // More times of day in a row are a list of events, not one start and one end.
            if end.is_time_of_day() && ends.len() > 1 {
                self.mark_ambiguous(Column::End, &ends);
            }
            self.roles.is_guessed = true;
            self.assign(Column::End, end.index);
            self.join_time_of_day(Column::End, Column::EndDate);
        } else if let Some(first) = durations.iter().min_by_key(|column| column.is_number) {
            if durations.iter().filter(|column| column.is_number == first.is_number).count() > 1 {
                self.mark_ambiguous(Column::Length, &durations);
            }
            self.roles.is_guessed = true;
            self.assign(Column::Length, first.index);
        }
    }

    /// Finds the column that marks rows as Up or Down.
    fn state(&mut self) {
        let extents: Vec<_> = [Column::End, Column::Length].iter().filter_map(|role| self.get(*role)).collect();
        let is_state = |column: &Profile| {
            let rows = || self.rows.iter().map(|row| (row, row.get(column.index)));
            let with = |state| rows().filter(move |(_, cell)| State::named(cell) == Some(state));
            let is_known = |cell: &&&str| State::named(cell).is_some();
            if 2 * column.sample.iter().filter(is_known).count() <= column.sample.len() {
                return false;
            }
            let (has_up, has_down) = (with(State::Up).next().is_some(), with(State::Down).next().is_some());
            if extents.is_empty() {
                return has_up && has_down;
            }
            // If only the Up rows have an end, "Up" is the current status of a resolved incident. So is a column of nothing but "OK".
            let is_over = |row: &Row| extents.iter().any(|extent| !values::is_blank(row.get(extent.index)));
            if has_down {
                // A severity or a cause can be unknown too, and the incident is an outage all the same.
                let has_unknown = column.name.rank(Column::State).is_some() && with(State::Unknown).next().is_some();
                with(State::Down).any(|(row, _)| is_over(row))
                    && (has_up || has_unknown || with(State::Paused).next().is_some())
            } else {
                rows().any(|(_, cell)| cell.eq_ignore_ascii_case("up"))
            }
        };
        let states = self.unassigned(is_state);
        if let Some(best) = states.iter().min_by_key(|column| column.name.rank(Column::State).is_none()) {
            self.assign(Column::State, best.index);
        }
    }

    /// With a required role still missing, asks about columns that could fill it.
    ///
    /// If there are none, names alone decide, so that the error can quote the unreadable cells.
    fn last_resort(&mut self) {
        if self.has_start() && !self.has_extent() {
            let ends = self.unassigned(|column| column.times.is_some() && !column.is_number);
            let durations =
                self.unassigned(|column| column.is_duration && !column.is_boolean() && !column.name.is_category());
            for (role, candidates) in [(Column::End, ends), (Column::Length, durations)] {
                if !candidates.is_empty() && self.is_open(role) && self.ranked(role, |_| true).is_empty() {
                    return self.mark_ambiguous(role, &candidates);
                }
            }
        }
        for role in [Column::Start, Column::End, Column::Length] {
            let is_missing = if role == Column::Start { !self.has_start() } else { !self.has_extent() };
            let named =
                self.ranked(role, |column| column.sample.is_empty() || !column.is_boolean() && !column.is_number);
            if let Some((_, best)) = named.first().filter(|_| is_missing) {
                self.assign(role, best.index);
            }
        }
    }

    /// Assigns the optional roles.
    fn details(&mut self) {
        let is_reports = |column: &Profile| {
            column.times.is_some()
                || column.is_number
                || column.sample.iter().any(|cell| values::is_by_users(cell).is_some())
        };
        self.take_best(Column::Users, is_reports);
        self.take_best(Column::Noticed, |column| column.times.is_some());
        self.take_best(Column::Planned, |column| {
            let is_flag = |cell: &&str| values::boolean(cell).is_some() || values::is_maintenance(cell);
            column.times.is_none()
                && if column.is_number { column.is_boolean() } else { column.sample.iter().any(is_flag) }
        });
        let has_names =
            |column: &Profile| column.is_number || column.sample.iter().any(|cell| values::boolean(cell).is_none());
        self.take_best(Column::Cause, |column| column.is_text() && has_names(column));
        // "website_time" and "server_status" are measurements of a service, whereas "host_id" may name one with numbers.
        let is_measurement = |column: &Profile| {
            column.name.is_measurement() && (column.is_number || column.is_duration || column.has_results())
                || column.is_number
                    && (column.name.may_count_machines() || column.sample.iter().any(|cell| cell.contains('.')))
        };
        self.take_best(Column::Service, |column| has_names(column) && !column.has_dates() && !is_measurement(column));
        self.checked_service();
        self.checked_series();
        // A type or impact column can mark maintenance, in addition to any other role it has.
        let marks_maintenance = |column: &&Profile| {
            let is_planned =
                if column.name.is_category() { values::is_maintenance } else { values::is_explicitly_planned };
            let can_classify =
                column.name.is_category() || !column.has_name || column.name.rank(Column::Cause).is_some();
            can_classify && self.rows.iter().any(|row| is_planned(row.get(column.index)))
        };
        if let Some(column) =
            self.profiles.iter().filter(marks_maintenance).min_by_key(|column| !column.name.is_category())
        {
            self.assign(Column::Planned, column.index);
        }
        let start = self.get(Column::Start).map_or(usize::MAX, |start| start.index);
        let unnamed = self
            .unassigned(|column| !column.has_name && column.index > start && column.is_text() && !column.is_duration);
        if let Some(first) = unnamed.first().filter(|_| self.profiles.iter().all(|column| !column.has_name)) {
            self.assign(Column::Cause, first.index);
        }
    }

    /// Notes a column that could be a state or a service, because a few words recur in it.
    fn note_unused_kinds(&mut self) {
        let has_few_values = |column: &Profile| {
            let distinct: BTreeSet<&str> = sort::into_tree(column.sample.iter().copied());
            let is_few = (2..=FEW_VALUES.min(column.sample.len() / 2)).contains(&distinct.len());
            is_few && column.has_name && column.is_text() && !column.is_number && !column.is_duration
        };
        let unused = self.unassigned(has_few_values).first().map(|column| column.index);
        let is_needed = self.is_open(Column::State) && self.is_open(Column::Service);
        self.roles.unused_kinds = unused.filter(|index| is_needed && self.roles.series != Some(*index));
    }

    fn take_best(&mut self, role: Column, fits: impl Fn(&Profile<'a>) -> bool) {
        if let Some((_, best)) = self.ranked(role, fits).first() {
            self.assign(role, best.index);
        }
    }
}
