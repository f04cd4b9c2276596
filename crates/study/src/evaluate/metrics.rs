//! The results for an incident list: availability, MTTF and MTTR with confidence intervals, the error budget, alerts
//! and possible improvements.

use ha_lab_systems::sort;
use ha_lab_theory::{Share, gamma_quantile};

use super::alerts::{Alert, OutageIntervals};
use super::datetime::{DAY_S, DateOrder, month_of};
use super::list::{Assumptions, List, ListedIncident, Remark, RemarkKind, Users};
use super::table::Layout;
use super::{EvaluationError, Query, test_plan, values};
use crate::limits;

/// The tail probability on each side of a 95% confidence interval.
const TAIL: f64 = 0.025;

/// The evaluated period.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Period {
    /// The start, in seconds since 1970.
    pub from: i64,
    /// The end, in seconds since 1970.
    pub until: i64,
    /// Whether the user left an end of the period open, so that it is that of a whole month, or of a monitor's checks.
    pub is_assumed: bool,
}

/// A mean time in seconds, with its 95% confidence interval.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Mean {
    /// The mean.
    pub mean_s: f64,
    /// The lower and upper bound.
    pub interval_s: (f64, f64),
}

/// An outage, which consists of one incident or several overlapping ones.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListedOutage {
    /// The line of the first incident.
    pub line: u64,
    /// The start time.
    pub from: i64,
    /// The end time.
    pub to: i64,
    /// The cause of the first incident, or empty.
    pub cause: String,
    /// The index of the first alert that would have fired, and after how many seconds.
    pub alert: Option<(usize, i64)>,
}

/// An error budget and how much of it was spent.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct BudgetUsage {
    /// The downtime allowed per window, in seconds.
    pub allowed_s: f64,
    /// The downtime in the last window, in seconds.
    pub last_s: i64,
    /// The highest downtime in any window, and the end of that window.
    pub worst: (i64, i64),
}

/// A hypothetical improvement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Improvement {
    /// Half as many outages, or outages half as long.
    Half,
    /// No outages with this cause.
    Without(String),
    /// No outage longer than the median, which is this many seconds.
    NoneLonger(i64),
    /// Monitoring detects every incident immediately.
    AtOnce,
}

/// An improvement and the downtime that it would have saved.
#[derive(Clone, Debug, PartialEq)]
pub struct ImprovementEffect {
    /// The improvement.
    pub help: Improvement,
    /// The downtime saved, in seconds.
    pub saved_s: i64,
    /// The resulting availability.
    pub availability: Share,
}

/// A fault that is worth testing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SuggestedTest {
    /// The cause that the fault resembles, or `None` for a test that is always recommended.
    pub cause: Option<String>,
    /// The built-in scenario that injects the fault.
    pub scenario: &'static str,
}

/// User reports, compared with monitoring.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct UserReports {
    /// The number of incidents with information about user reports.
    pub known: usize,
    /// The number of those that users noticed before monitoring did.
    pub first: usize,
    /// The median number of seconds by which users were earlier. Negative if they were later.
    pub earlier_s: Option<i64>,
    /// The total number of user reports, if the list counts them.
    pub reports: Option<u64>,
    /// The availability if outages start at their first user report, or `None` if no report came before its outage.
    pub availability: Option<Share>,
}

/// The results of evaluating an incident list.
#[derive(Clone, Debug, PartialEq)]
pub struct Evaluation {
    /// The evaluated period.
    pub period: Period,
    /// The outages, in order of time.
    pub outages: Vec<ListedOutage>,
    /// The total downtime, in seconds.
    pub down_s: i64,
    /// The availability.
    pub availability: Share,
    /// The 95% confidence interval of the unavailability. Without an outage it is 0 to 1, because nothing is known
    /// about outage lengths.
    pub interval: (f64, f64),
    /// The mean time to failure.
    pub mttf: Option<Mean>,
    /// The mean time to repair.
    pub mttr: Option<Mean>,
    /// The error budget.
    pub spent: BudgetUsage,
    /// The recommended alerts for the error budget.
    pub alerts: Vec<Alert>,
    /// The downtime by cause, longest first. Empty if no incident has a cause.
    pub causes: Vec<(String, i64)>,
    /// The possible improvements, most effective first.
    pub levers: Vec<ImprovementEffect>,
    /// The faults to test.
    pub tests: Vec<SuggestedTest>,
    /// The user reports, if the list has any.
    pub felt: Option<UserReports>,
    /// The number and total duration of planned maintenance windows, which don't count as outages. Overlapping ones are one.
    pub planned: (usize, i64),
    /// The services that the list names.
    pub services: Vec<String>,
    /// The rows that were ignored or adjusted.
    pub remarks: Vec<Remark>,
    /// The date order, if any date was ambiguous.
    pub order: Option<DateOrder>,
    /// Whether durations without a unit were assumed to be minutes.
    pub(crate) in_minutes: bool,
    /// Whether only some times have a time zone. The others count as UTC.
    pub mixes_zones: bool,
    /// The columns that were used.
    pub layout: Layout,
    /// How the cells were interpreted.
    pub assumptions: Assumptions,
}

impl Evaluation {
    pub(super) fn of(list: List, query: &Query) -> Result<Self, EvaluationError> {
        let List { incidents, mut remarks, order, in_minutes, mixes_zones, intervals, layout, mut assumptions } = list;
        let services = services(&incidents);
        let wanted = query.service.as_ref().map(|name| values::service_key(name));
        let is_selected = |incident: &ListedIncident| {
            let mut names = values::services(&incident.service).chain([incident.service.as_str()]);
            wanted.as_ref().is_none_or(|wanted| names.any(|name| values::service_key(name) == *wanted))
        };
        match &query.service {
            Some(name) if !incidents.iter().any(is_selected) => {
                return Err(EvaluationError::UnknownService { name: name.clone(), services });
            }
            None if services.len() > 1 => assumptions.merged_services = services.len(),
            _ => {}
        }
        // Rows without downtime only show that the system was being monitored.
        let (mut down, others): (Vec<_>, Vec<_>) =
            incidents.into_iter().partition(|row| row.from < row.to && is_selected(row));
        assumptions.same_day_rows = serialize_date_only(&mut down);
        // A monitor's checks say when it ran. The rest of the month would count as uptime.
        let has_every_check = assumptions.has_every_check;
        let all = || down.iter().chain(&others).filter(|row| !has_every_check || is_selected(row));
        // The last second that a row covers. An outage that ends at midnight doesn't reach into the next month.
        let last = all().map(|incident| (incident.to - 1).max(incident.from)).max().unwrap_or_default();
        let first = all().map(|incident| incident.from).min().unwrap_or_default();
        let month = |at: i64, is_end| month_of(at.div_euclid(DAY_S), is_end) * DAY_S;
        let (from, until) = if has_every_check { (first, last + 1) } else { (month(first, false), month(last, true)) };
        let period = Period {
            from: query.from.unwrap_or(from),
            until: query.until.unwrap_or(until),
            is_assumed: query.from.is_none() || query.until.is_none(),
        };
        if period.until <= period.from {
            return Err(EvaluationError::Period);
        }
        let usual = usual_interval(&intervals, wanted.as_deref()).filter(|_| has_every_check);
        let gaps = usual.map_or_default(|usual| unchecked(all().map(|row| row.from), usual, period));
        let mut inside = Vec::new();
        for mut incident in down {
            let to = if incident.is_open { period.until } else { incident.to.min(period.until) };
            (incident.from, incident.to) = (incident.from.max(period.from), to);
            if incident.from < incident.to {
                inside.push(incident);
            } else {
                remarks.push(incident.remark(RemarkKind::Outside));
            }
        }
        let (planned, counted): (Vec<_>, Vec<_>) = inside.into_iter().partition(|incident| incident.is_planned);
        let (mut outages, causes) = merge(&counted, &mut remarks);
        sort::by_key(&mut remarks, |remark| (remark.line, remark.record));

        let times = OutageIntervals(outages.iter().map(|outage| (outage.from, outage.to)).collect());
        let alerts = Alert::usual(&query.budget);
        for (index, outage) in outages.iter_mut().enumerate() {
            let fired = alerts.iter().enumerate().filter_map(|(alert, rule)| Some((alert, rule.fires(&times, index)?)));
            outage.alert = fired.min_by_key(|(alert, after_s)| (*after_s, *alert));
        }
        let lengths: Vec<_> = outages.iter().map(|outage| outage.to - outage.from).collect();
        // An outage that spans a gap in the checks still counts in full.
        let in_outage = |(from, _): &&(i64, i64)| outages.iter().any(|outage| (outage.from..outage.to).contains(from));
        assumptions.unchecked_s = gaps.iter().filter(|gap| !in_outage(gap)).map(|(from, to)| to - from).sum();
        let (down_s, period_s) = (lengths.iter().sum::<i64>(), period.until - period.from - assumptions.unchecked_s);
        let share = |down_s: f64| Share::but(down_s / period_s as f64);
        let (low, high) = downtime_interval(&lengths);
        let levers = improvements(&counted, &lengths, &causes, period_s);
        Ok(Self {
            period,
            down_s,
            availability: share(down_s as f64),
            interval: (low / period_s as f64, (high / period_s as f64).min(1.0)),
            mttf: mttf(lengths.len(), period_s - down_s),
            mttr: mttr(&lengths),
            spent: budget_usage(&times, query.budget.allowed_s(), query.budget.window_s as i64, period.until),
            tests: suggested_tests(&causes),
            felt: user_reports(&counted, down_s, period_s),
            planned: (
                merge(&planned, &mut Vec::new()).0.len(),
                covered_s(planned.iter().map(|window| (window.from, window.to))),
            ),
            outages,
            alerts,
            causes,
            levers,
            services,
            remarks,
            order,
            in_minutes,
            mixes_zones,
            layout,
            assumptions,
        })
    }

    /// Returns the number of invalid rows that were ignored.
    pub fn lost(&self) -> usize {
        self.remarks.iter().filter(|remark| remark.why.is_lost()).count()
    }
}

/// Returns the median time between two checks of one series, among those of a service if it has any.
///
/// The checks of several services come in bursts, so the median of the merged log would be the time within a burst.
fn usual_interval(intervals: &[(String, i64)], service: Option<&str>) -> Option<i64> {
    let service = service.filter(|service| intervals.iter().any(|(own, _)| own == service));
    let own = intervals.iter().filter(|(own, seconds)| *seconds > 0 && service.is_none_or(|service| own == service));
    let mut seconds: Vec<i64> = own.map(|(_, seconds)| *seconds).collect();
    sort::by_key(&mut seconds, |seconds| *seconds);
    seconds.get(seconds.len().saturating_sub(1) / 2).copied()
}

/// Returns the long gaps between a monitor's checks within a period, each from when the next check was due.
fn unchecked(checks: impl Iterator<Item = i64>, usual: i64, period: Period) -> Vec<(i64, i64)> {
    /// A gap of fewer intervals, or of less than an hour, is taken for jitter or for a restart of the monitor.
    const MIN_INTERVALS: i64 = 10;
    const MIN_GAP_S: i64 = 3_600;
    let times = sort::distinct(checks);
    let long = times.windows(2).filter(|pair| pair[1] - pair[0] > MIN_GAP_S.max(MIN_INTERVALS * usual));
    let gaps = long.map(|pair| ((pair[0] + usual).max(period.from), pair[1].min(period.until)));
    gaps.filter(|(from, to)| from < to && to - from < period.until - period.from).collect()
}

/// Places incidents that have the same date and no time of day one after another, and returns how many it moved.
///
/// Those of different services may have been simultaneous, so together they fill at most their day.
fn serialize_date_only(incidents: &mut [ListedIncident]) -> usize {
    let mut moved = 0;
    for day in incidents.chunk_by_mut(|one, next| one.from / DAY_S == next.from / DAY_S) {
        let is_one_service =
            day.iter().all(|incident| values::service_key(&incident.service) == values::service_key(&day[0].service));
        let mut end = day[0].to;
        for incident in day[1..].iter_mut().filter(|incident| incident.is_day_only) {
            let room_s = if is_one_service { i64::MAX } else { DAY_S - (incident.to - incident.from) };
            let shift_s = (end - incident.from).min(room_s).max(0);
            (incident.from, incident.to) = (incident.from + shift_s, incident.to + shift_s);
            end = end.max(incident.to);
            moved += usize::from(shift_s > 0);
        }
    }
    sort::by_key(incidents, |incident| incident.from);
    moved
}

/// Merges overlapping incidents. Returns the outages, and the downtime by cause.
fn merge(counted: &[ListedIncident], remarks: &mut Vec<Remark>) -> (Vec<ListedOutage>, Vec<(String, i64)>) {
    let mut causes: Vec<(String, i64)> = Vec::new();
    let mut outages: Vec<ListedOutage> = Vec::new();
    // The record or the line of the incident that ends last so far.
    let mut latest = 0;
    for incident in counted {
        // Overlapping downtime is attributed to the incident that began first.
        let mut own_s = incident.to - incident.from;
        if let Some(last) = outages.last_mut().filter(|last| incident.from < last.to) {
            own_s = (incident.to - last.to).max(0);
            // The systems that one incident affects overlap by nature.
            if incident.record != Some(latest) {
                remarks.push(incident.remark(RemarkKind::Overlaps { with: latest }));
            }
            if incident.to > last.to {
                (last.to, latest) = (incident.to, incident.record.unwrap_or(incident.line));
            }
        } else {
            latest = incident.record.unwrap_or(incident.line);
            let ListedIncident { line, from, to, .. } = *incident;
            outages.push(ListedOutage { line, from, to, cause: incident.cause.clone(), alert: None });
        }
        match causes.iter().position(|(cause, _)| cause.eq_ignore_ascii_case(&incident.cause)) {
            Some(index) => causes[index].1 += own_s,
            None if causes.len() < limits::CAUSES => causes.push((incident.cause.clone(), own_s)),
            None => {}
        }
    }
    sort::by_key(&mut causes, |(_, down_s)| -down_s);
    if causes.iter().all(|(cause, _)| cause.is_empty()) {
        causes.clear();
    }
    (outages, causes)
}

/// Returns the seconds that at least one of the intervals covers. They must be sorted by their start.
fn covered_s(intervals: impl Iterator<Item = (i64, i64)>) -> i64 {
    let add = |(sum, end): (i64, i64), (from, to): (i64, i64)| (sum + (to - from.max(end).min(to)), end.max(to));
    intervals.fold((0, i64::MIN), add).0
}

/// The services of all incidents in alphabetical order. Names that differ only in case, width or spacing are one service.
fn services(incidents: &[ListedIncident]) -> Vec<String> {
    let names = incidents.iter().flat_map(|incident| values::services(&incident.service));
    let mut names = sort::distinct(names.map(|name| (values::service_key(name), name)));
    names.dedup_by(|a, b| a.0 == b.0);
    names.into_iter().map(|(_, name)| name.to_owned()).collect()
}

/// Returns the 95% confidence interval of the expected downtime in the period, in seconds.
///
/// Outages arrive at random, so each observed length is a separate Poisson count, and the downtime is their weighted
/// sum. The interval is that of Fay and Feuer (*Statistics in Medicine* 16, 1997): gamma distributions with the sum's
/// mean and variance, where the upper one adds another outage of the greatest length. If all lengths are equal, it is
/// Garwood's exact interval.
fn downtime_interval(lengths: &[i64]) -> (f64, f64) {
    let sum: f64 = lengths.iter().map(|s| *s as f64).sum();
    let squares: f64 = lengths.iter().map(|s| (*s as f64) * (*s as f64)).sum();
    let longest = lengths.iter().max().map_or(0.0, |s| *s as f64);
    if sum <= 0.0 {
        return (0.0, f64::INFINITY);
    }
    let bound = |sum: f64, squares: f64, below: f64| gamma_quantile(sum * sum / squares, below) * squares / sum;
    (bound(sum, squares, TAIL), bound(sum + longest, squares + longest * longest, 1.0 - TAIL))
}

/// Returns the MTTF, with the exact interval for a Poisson count (Garwood, *Biometrika* 28, 1936).
fn mttf(count: usize, up_s: i64) -> Option<Mean> {
    let (count, up_s) = (count as f64, up_s as f64);
    let interval_s = (up_s / gamma_quantile(count + 1.0, 1.0 - TAIL), up_s / gamma_quantile(count, TAIL));
    (count > 0.0).then(|| Mean { mean_s: up_s / count, interval_s })
}

/// Returns the MTTR. The interval is exact for exponential lengths, and is widened if they vary more than that.
fn mttr(lengths: &[i64]) -> Option<Mean> {
    let count = lengths.len() as f64;
    let mean_s = lengths.iter().sum::<i64>() as f64 / count;
    if mean_s.is_nan() || mean_s <= 0.0 {
        return None;
    }
    let squares: f64 = lengths.iter().map(|s| (*s as f64 - mean_s) * (*s as f64 - mean_s)).sum();
    let relative_variance = if count > 1.0 { squares / (count - 1.0) / (mean_s * mean_s) } else { 1.0 };
    let shape = count / relative_variance.max(1.0);
    let bound = |below: f64| mean_s * shape / gamma_quantile(shape, below);
    Some(Mean { mean_s, interval_s: (bound(1.0 - TAIL), bound(TAIL)) })
}

fn budget_usage(times: &OutageIntervals, allowed_s: f64, window_s: i64, until: i64) -> BudgetUsage {
    // The worst window ends with an outage.
    let ends = times.0.iter().map(|outage| (times.down_s(outage.1 - window_s, outage.1), outage.1));
    let worst = ends.max_by_key(|(down_s, at)| (*down_s, -at)).unwrap_or((0, until));
    BudgetUsage { allowed_s, last_s: times.down_s(until - window_s, until), worst }
}

fn improvements(
    counted: &[ListedIncident],
    lengths: &[i64],
    causes: &[(String, i64)],
    period_s: i64,
) -> Vec<ImprovementEffect> {
    let down_s: i64 = lengths.iter().sum();
    let mut sorted = lengths.to_vec();
    sort::by_key(&mut sorted, |seconds| *seconds);
    let median = sorted.get(sorted.len() / 2).copied().unwrap_or(0);
    let above_median = lengths.iter().map(|length| (length - median).max(0)).sum();
    // Where another incident overlaps the one that is improved, the system would have been down all the same.
    let noticed_at_once = counted.iter().map(|incident| {
        let delay_s = incident.noticed.map_or(0, |at| at.clamp(incident.from, incident.to) - incident.from);
        (incident.from, incident.to - delay_s)
    });
    let without = |(cause, _): &(String, i64)| {
        let others = counted.iter().filter(|incident| !incident.cause.eq_ignore_ascii_case(cause));
        (Improvement::Without(cause.clone()), down_s - covered_s(others.map(|incident| (incident.from, incident.to))))
    };
    let mut by_cause: Vec<_> = causes.iter().filter(|(cause, _)| !cause.is_empty()).map(without).collect();
    sort::by_key(&mut by_cause, |(_, saved_s)| -saved_s);
    let all = [
        (Improvement::Half, down_s / 2),
        (Improvement::NoneLonger(median), above_median),
        (Improvement::AtOnce, down_s - covered_s(noticed_at_once)),
    ]
    .into_iter()
    .chain(by_cause.into_iter().take(3));
    let availability = |saved_s: i64| Share::but((down_s - saved_s).max(0) as f64 / period_s as f64);
    let improvements = all.filter(|(_, saved_s)| *saved_s > 0);
    let mut improvements: Vec<_> = improvements
        .map(|(help, saved_s)| ImprovementEffect { help, saved_s, availability: availability(saved_s) })
        .collect();
    sort::by_key(&mut improvements, |improvement| -improvement.saved_s);
    improvements
}

fn suggested_tests(causes: &[(String, i64)]) -> Vec<SuggestedTest> {
    let mut tests: Vec<SuggestedTest> = Vec::new();
    let known = causes.iter().filter_map(|(cause, _)| Some((Some(cause.clone()), test_plan::scenario_for(cause)?)));
    for (cause, scenario) in known.take(5).chain(test_plan::ALWAYS_SUGGESTED.map(|scenario| (None, scenario))) {
        if tests.iter().all(|test| test.scenario != scenario) {
            tests.push(SuggestedTest { cause, scenario });
        }
    }
    tests
}

fn user_reports(counted: &[ListedIncident], down_s: i64, period_s: i64) -> Option<UserReports> {
    let mut reports = UserReports::default();
    let mut earlier = Vec::new();
    for incident in counted {
        match incident.users {
            Some(Users::At(at)) => {
                earlier.push(incident.noticed.unwrap_or(incident.from) - at);
                reports.first += usize::from(at < incident.noticed.unwrap_or(incident.from));
            }
            Some(Users::Count(count)) => *reports.reports.get_or_insert(0) += count,
            Some(Users::First(first)) => reports.first += usize::from(first),
            None => continue,
        }
        reports.known += 1;
    }
    sort::by_key(&mut earlier, |seconds| *seconds);
    reports.earlier_s = earlier.get(earlier.len() / 2).copied();
    let since_report = |incident: &ListedIncident| match incident.users {
        Some(Users::At(at)) => (at.min(incident.from), incident.to),
        _ => (incident.from, incident.to),
    };
    let felt_s = covered_s(sort::distinct(counted.iter().map(since_report)).into_iter());
    reports.availability = (felt_s > down_s).then(|| Share::but(felt_s as f64 / period_s as f64));
    (reports.known > 0).then_some(reports)
}
