//! The results of the search for weak spots, as a table with a summary, and as marks on the stage.

use crate::text::{series, weak_spots as i18n};
use ha_lab_engine::player::Session;
use ha_lab_engine::scenario::{Action, Run, Scenario, Text};
use ha_lab_engine::snapshot::{Snapshot, ViewState};
use ha_lab_sim::SimTime;
use ha_lab_study::faults::{FaultRun, Outcome, Row, has_verdict, healthy, recovery_timeout_us, single_failures};
use ha_lab_systems::ha::ingress::Ingress;
use ha_lab_text::{Lang, Names, count, duration};

use crate::drawing::geometry::Point;
use crate::stage::layout::{AreaKind, StageLayout};
use crate::text::weak_spots::FaultTexts;

/// How long before its fault a replay opens.
pub(crate) const LEAD_US: u64 = 2_000_000;

/// The distance from a card's left edge to the middle of its badge.
const BADGE_INSET: f64 = 24.0;

/// The cells of a row: the failure, its result, the downtime, the failed requests and the lost writes.
pub type Cells = [String; 5];

/// Returns the table's headings.
pub fn headings(lang: Lang) -> [&'static str; 5] {
    let t = FaultTexts::of(lang);
    [t.failure, t.result, t.downtime, t.failed_requests, t.lost_writes]
}

/// Returns the cells of a row, which describe its worst run. A number that doesn't apply, or isn't known, is a dash.
pub fn cells(lang: Lang, row: &Row, scenario: &Scenario, names: &Names) -> Cells {
    let worst = row.worst();
    let (alike, all) = (row.runs().iter().filter(|run| run.outcome == worst.outcome).count(), row.runs().len());
    let mut outcome = i18n::outcome(lang, worst);
    if row.runs().iter().any(|run| run.limit_reached.is_some()) {
        outcome = ha_lab_text::playback::limit::marked(lang, &outcome);
    }
    let growing = |text: String, is_growing: bool| if is_growing { text + "+" } else { text };
    let is_known = worst.outcome != Outcome::Inconclusive;
    let number = |applies: bool, number: u64, is_growing| {
        if applies && is_known { growing(count(number), is_growing) } else { "–".into() }
    };
    let downtime = if worst.downtime_us == 0 { "0".to_owned() } else { duration(lang, worst.downtime_us) };
    let others = row
        .runs()
        .iter()
        .filter(|run| run.fault != worst.fault)
        .filter_map(|run| Some(names.target(lang, run.machine()?)));
    [
        i18n::or_identical(lang, i18n::failure(lang, &worst.fault, names), &ha_lab_systems::sort::distinct(others)),
        if alike < all { i18n::in_some_seeds(lang, &outcome, alike, all) } else { outcome },
        if is_known { growing(downtime, worst.outcome.is_lasting()) } else { "–".into() },
        number(scenario.clients.mean_gap_us.is_some(), worst.failed_or_late_requests, worst.outcome.is_lasting()),
        number(scenario.shape().stores_data, worst.lost_writes, false),
    ]
}

/// A machine, zone or link without which requests keep failing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WeakSpot<'a> {
    /// Its worst run.
    pub run: &'a FaultRun,
    /// Whether it is a single point of failure. Otherwise the service stays degraded.
    pub is_single_point: bool,
}

impl WeakSpot<'_> {
    /// Returns where its badge goes: on the top edge of its card, zone or link button. `None` if the stage doesn't show it.
    pub fn anchor(&self, run: &Run, plan: &StageLayout) -> Option<Point> {
        let rect = match (&self.run.fault, &plan.service) {
            (Action::ZoneDown { zone }, Some(service)) => service.zones.iter().find(|each| each.zone == *zone)?.label,
            (Action::ZoneDown { zone }, None) => {
                plan.areas.iter().find(|area| area.kind == AreaKind::Zone((*zone).into()))?.rect
            }
            (Action::CutZones { between }, service) => {
                service.as_ref()?.zone_links.iter().find(|link| link.between == *between)?.button
            }
            _ => {
                let machine = run.resolve(self.run.machine()?).ok()?;
                plan.places.iter().find(|place| place.machine == machine)?.rect
            }
        };
        // The middle of a card's edge is for the labels of failed requests.
        let inset = if self.run.machine().is_some() { BADGE_INSET } else { rect.w / 2.0 };
        Some(Point { x: rect.x + inset, y: rect.y })
    }
}

/// Returns each weak spot once, worst first.
pub fn weak_spots(rows: &[Row]) -> Vec<WeakSpot<'_>> {
    let mut spots: Vec<WeakSpot> = Vec::new();
    for run in rows.iter().map(Row::worst).filter(|run| run.outcome.is_lasting()) {
        if run.machine().is_none() || spots.iter().all(|spot| spot.run.machine() != run.machine()) {
            spots.push(WeakSpot { run, is_single_point: run.outcome.is_single_point() });
        }
    }
    spots
}

/// Returns the summary: the single points of failure, then what degrades the service, then a warning if it is unhealthy anyway.
/// If it is down without a fault, the summary begins with that, and doesn't say that there is no single point of failure.
pub fn summary(lang: Lang, rows: &[Row], scenario: &Scenario, names: &Names) -> Vec<String> {
    let spots = weak_spots(rows);
    let faults = single_failures(scenario);
    let subjects = |is_single_point: bool| -> Vec<String> {
        let is_listed = |fault: &&Action| {
            spots.iter().any(|spot| spot.is_single_point == is_single_point && spot.run.fault == **fault)
        };
        faults.iter().filter(is_listed).map(|fault| i18n::subject(lang, fault, names)).collect()
    };
    let baseline_ppm = rows.iter().flat_map(Row::runs).map(|run| run.baseline_failing_ppm).max().unwrap_or(0);
    let (has_verdict, single_points) = (has_verdict(rows), subjects(true));
    let mut lines = Vec::new();
    if rows.iter().flat_map(Row::runs).any(|run| run.outcome == Outcome::Inconclusive && run.limit_reached.is_none()) {
        lines.push(i18n::no_verdict(lang, baseline_ppm));
    }
    let assumed: Vec<String> = scenario.machines.assumed.iter().map(|on| names.target(lang, *on)).collect();
    if has_verdict && single_points.is_empty() && !assumed.is_empty() {
        lines.push(i18n::conditional_verdict(lang, &assumed));
    } else if has_verdict || !single_points.is_empty() {
        lines.push(i18n::single_points(lang, &single_points, rows.len() >= faults.len()));
    }
    lines.extend(Some(subjects(false)).filter(|list| !list.is_empty()).map(|list| i18n::degrading(lang, &list)));
    if has_verdict && baseline_ppm > 0 {
        lines.push(i18n::baseline(lang, baseline_ppm));
    }
    lines.extend(series::overload(lang, scenario));
    let limit = rows.iter().flat_map(Row::runs).find_map(|run| run.limit_reached);
    lines.extend(limit.map(|limit| ha_lab_text::playback::limit::in_some_runs(lang, limit)));
    lines.extend(ha_lab_text::guide::evidence::summaries(lang, scenario));
    lines
}

/// Returns the JSON name of what the summary rests on: `simulated`, or `none` if the service is down without a fault.
pub fn verdict_name(rows: &[Row]) -> &'static str {
    if has_verdict(rows) { "simulated" } else { "none" }
}

/// Returns the notes on how the results are measured.
pub fn notes(lang: Lang, scenario: &Scenario, seeds: u64) -> Vec<String> {
    let t = FaultTexts::of(lang);
    let method = i18n::method(lang, seeds, recovery_timeout_us(&healthy(scenario)));
    let has_managed_ingress = scenario.ingress.as_ref().and_then(Ingress::traffic_manager).is_some();
    let optional = [(has_managed_ingress, t.managed_ingress), (scenario.layout().operator.is_some(), t.operator)];
    let optional = optional.into_iter().filter(|(applies, _)| *applies).map(|(_, note)| note.to_owned());
    std::iter::once(method).chain(optional).collect()
}

/// Returns the scenario that replays a run, with its result as the description, and the time at which to open it.
pub fn replay(run: &FaultRun, scenario: &Scenario) -> (Scenario, SimTime) {
    let names = Names::in_scenario(scenario, &scenario.config(scenario.seed));
    let text = |write: &dyn Fn(Lang) -> String| {
        let [en, zh] = Lang::ALL.map(|lang| names.reword(lang, &write(lang)).into_owned());
        Text { en, zh }
    };
    let title = text(&|lang| i18n::failure(lang, &run.fault, &names));
    let story = text(&|lang| i18n::story(lang, run, &names));
    (Scenario { title, story, ..run.scenario(scenario) }, SimTime::from_us(run.at_us.saturating_sub(LEAD_US)))
}

/// Returns a link to the end of a replay, where the timeline and `halab run` show all that was measured. `page` may be empty.
pub fn link(replay: Scenario, page: &str) -> String {
    let session = Session { now: SimTime::from_us(replay.until_us), ..Session::of(replay) };
    let page = page.split('#').next().unwrap_or_default();
    format!("{page}#m={}", Snapshot { session, hash: None, shown: ViewState::default() }.to_link())
}

/// Whether two scenarios have the same weak spots, because they differ only in their faults, seeds, texts and names.
pub fn is_same_system(first: &Scenario, second: &Scenario) -> bool {
    let system = |scenario| {
        let Scenario { system, router, service, ingress, clients, network, mut machines, .. } = healthy(scenario);
        machines.names.clear();
        (system, router, service, ingress, clients, network, machines)
    };
    system(first) == system(second)
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{Router, Target, parse, preset};
    use ha_lab_study::Progress;
    use ha_lab_study::faults::{measure, rows};

    use super::*;

    #[test]
    #[ignore = "slow; ./dev ci runs it"]
    fn a_row_whose_run_reached_a_limit_of_the_simulator_is_marked() {
        let yaml = "database: 1\nrouter: discovery\nload: 1000/s\nclients: {sites: 1, timeout: 6s, attempts: 1}";
        let scenario = ha_lab_engine::scenario::read(yaml).expect("valid");
        let names = Names::in_scenario(&scenario, &scenario.config(1));
        let crash = vec![Action::MachineCrash { on: Target::Node(0) }];
        let rows = rows(&ha_lab_study::faults::Batch::new(&scenario, 1, crash).finish());
        assert_eq!(cells(Lang::En, &rows[0], &scenario, &names)[1], "No verdict (simulator limit)");
        assert!(summary(Lang::En, &rows, &scenario, &names).iter().any(|line| line.contains("limit of 4,096 unsent")));
    }

    #[test]
    fn the_table_names_the_single_point_of_failure_once_and_its_rows_open_as_the_same_system() {
        let scenario = parse(preset("crash").expect("built in").json).expect("valid");
        let names = Names::in_scenario(&scenario, &scenario.config(1));
        let rows = rows(&measure(&scenario, 1..2, 1, &Progress::default()));
        assert_eq!(summary(Lang::En, &rows, &scenario, &names), ["1 single point of failure: P1."]);
        assert_eq!(summary(Lang::Zh, &rows, &scenario, &names), ["1 处单点故障：P1。"]);
        assert_eq!(summary(Lang::En, &rows[2..], &scenario, &names), ["No single point of failure so far."]);
        let spots: Vec<_> = weak_spots(&rows).iter().map(|spot| spot.run.machine()).collect();
        assert_eq!(spots, [Some(Target::Proxy(0))]);

        let [failure, result, downtime, ..] = cells(Lang::En, &rows[0], &scenario, &names);
        assert!(
            failure.starts_with("P1 ") && result == "Stays down" && downtime.ends_with('+'),
            "{failure}, {downtime}"
        );
        assert_eq!(rows[7].worst().outcome, Outcome::Unaffected);
        assert_eq!(cells(Lang::En, &rows[7], &scenario, &names), ["C freezes", "No impact", "0", "0", "0"]);

        let (replayed, at) = replay(rows[2].worst(), &scenario);
        assert_eq!((replayed.validate(), at.us() + LEAD_US), (Ok(()), rows[2].worst().at_us));
        assert!(replayed.story.en.contains(&cells(Lang::En, &rows[2], &scenario, &names)[1]));
        assert!(is_same_system(&replayed, &scenario));
        assert!(!is_same_system(&Scenario { router: Router::Vip, ..scenario.clone() }, &scenario));
    }
}
