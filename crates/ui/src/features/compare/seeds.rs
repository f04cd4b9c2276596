//! The comparison for 100 seeds. Web Workers run them, and each metric is shown as two histograms on one scale.

use ha_lab_engine::compare::{Metric, MetricValue};
use ha_lab_engine::player::Player;
use ha_lab_study::comparison::{RUNS, Range, SeedResult, SideResult};
use ha_lab_study::{MergedResults, Task};
use ha_lab_text::results::compare as i18n;
use ha_lab_view::drawing::fixed::fixed;
use ha_lab_view::results::compare::histogram;
use ha_lab_view::results::noise;
use yew::{Html, html};

use super::Msg;
use crate::browser::pool::{Pool, PoolError, PoolMessage, PoolStatus};
use crate::core::{Lab, Link};
use crate::widgets::button::on;
use crate::widgets::progress;
use crate::widgets::terms::terms;

/// The number of bins in a histogram.
const BINS: usize = 24;
/// The simulated time for which a run continues after its last scheduled action.
const TAIL_US: u64 = 30_000_000;

/// The progress and the results of running both scenarios with many seeds.
#[derive(Default)]
pub struct SeedRuns {
    pool: Option<Pool>,
    results: Vec<SeedResult>,
    error: Option<PoolError>,
}

impl SeedRuns {
    /// Starts running both scenarios, from seed 1.
    pub fn start(&mut self, players: [&Player; 2], link: &Link<Msg>) {
        let sides = players.map(|player| {
            // The user's actions become part of the schedule, where they apply.
            player.carry_over(player.scenario().clone()).player.as_scenario()
        });
        let ends = sides.iter().map(|side| {
            let last = side.faults.scheduled.iter().map(|scheduled| scheduled.span_us().1).max();
            side.until_us.max(last.map_or(0, |last| last + TAIL_US))
        });
        let until_us = ends.max().unwrap_or_default();
        let sides = sides.map(|side| side.to_json());
        let callback = link.reform(Msg::Worker);
        self.results.clear();
        match Pool::start(Task::Seeds { sides, seed: 1, runs: RUNS, until_us }, &callback) {
            Ok(pool) => (self.pool, self.error) = (Some(pool), None),
            Err(error) => self.error = Some(error),
        }
    }

    /// Terminates the workers, and keeps the results so far.
    pub fn stop(&mut self) {
        self.pool = None;
    }

    /// Handles a worker's message.
    pub fn handle(&mut self, message: PoolMessage) {
        let Some(pool) = &mut self.pool else { return };
        let status = pool.handle(message);
        if let MergedResults::Seeds(results) = pool.scheduler().sum() {
            self.results.clone_from(results);
        }
        match status {
            PoolStatus::Unchanged | PoolStatus::Progressed => {}
            PoolStatus::Finished => self.pool = None,
            PoolStatus::Failed(error) => (self.pool, self.error) = (None, Some(error)),
        }
    }
}

/// Reads a metric from one scenario's result for one seed. Returns `None` if there was nothing to measure.
type ReadMetric = fn(&SideResult) -> Option<u64>;

/// The metrics that get histograms.
const METRICS: [(Metric, ReadMetric); 8] = [
    (Metric::LongestOutage, |side| Some(side.longest_incident_us)),
    (Metric::LostWrites, |side| Some(side.lost)),
    (Metric::WritesAtRisk, |side| Some(side.at_risk)),
    (Metric::Unserved, |side| Some(side.failed_requests)),
    (Metric::WriteMedian, |side| side.write_response_us.map(|[median, _]| median)),
    (Metric::WriteSlowest, |side| side.write_response_us.map(|[_, slowest]| slowest)),
    (Metric::ReadMedian, |side| side.read_response_us.map(|[median, _]| median)),
    (Metric::ReadSlowest, |side| side.read_response_us.map(|[_, slowest]| slowest)),
];

/// Renders the start button or the progress, and the results so far.
pub fn view(runs: &SeedRuns, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().compare();
    let done = runs.results.len() as u64;
    let limits: Vec<_> = runs.results.iter().flat_map(|result| &result.sides).map(|side| side.limit_reached).collect();
    html! {
        <section class="w-worlds" data-testid="worlds">
            <h2 title={t.seeds_explain}>{ t.seeds }</h2>
            if runs.pool.is_some() {
                <div class="w-progress">
                    { progress::bar(done, RUNS, i18n::played(lab.lang(), done, RUNS)) }
                    <button type="button" data-testid="worlds-stop" onclick={on(link, Msg::StopSeeds)}>{ t.stop }</button>
                </div>
            } else if done < RUNS {
                <p class="fine">{ terms(lab, t.seeds_explain) }</p>
                <button type="button" data-testid="worlds-start"
                    onclick={on(link, Msg::StartSeeds)}>{ t.run_seeds }</button>
            }
            if let Some(error) = &runs.error { { progress::error(lab, error) } }
            if let Some(warning) = ha_lab_text::playback::limit::first_in_runs(lab.lang(), &limits) { <p class="fine">{ warning }</p> }
            if done > 0 { { for METRICS.iter().filter_map(|(metric, read)| distribution(lab, &runs.results, *metric, *read)) } }
        </section>
    }
}

/// Renders one metric's distribution over the seeds, or returns `None` if it is always 0.
fn distribution(lab: &Lab, results: &[SeedResult], metric: Metric, read: ReadMetric) -> Option<Html> {
    let samples = [0, 1].map(|side: usize| -> Vec<u64> {
        results.iter().filter_map(|item| read(item.sides[side].complete()?)).collect()
    });
    let histogram = histogram([&samples[0], &samples[1]], BINS).filter(|histogram| histogram.range.1 > 0)?;
    let is_time = !matches!(metric, Metric::LostWrites | Metric::WritesAtRisk | Metric::Unserved);
    let format_value = |value: u64| {
        i18n::amount(lab.lang(), if is_time { MetricValue::Time(value) } else { MetricValue::Count(value) })
    };
    let pairs: Vec<_> = results
        .iter()
        .filter_map(|result| read(result.sides[0].complete()?).zip(read(result.sides[1].complete()?)))
        .collect();
    let row = |side: usize| {
        let range = Range::of(samples[side].iter().copied());
        html! {
            <div class="w-heap" key={side}>
                <span class="w-number" aria-hidden="true">{ side + 1 }</span>
                <div class="w-bars" aria-hidden="true">
                    { for histogram.counts[side].iter().map(|count| {
                        let share = f64::from(*count) / f64::from(histogram.most);
                        html! { <i style={format!("height:{}%", fixed(share * 100.0, 1))}></i> }
                    }) }
                </div>
                <span class="sr">{ i18n::run(lab.lang(), side) }</span>
                if let Some(range) = range {
                    <b title={i18n::tenths(lab.lang(), &format_value(range.tenth), &format_value(range.ninth))}>
                        { format_value(range.median) }
                    </b>
                }
            </div>
        }
    };
    Some(html! {
        <div class="w-spread" key={i18n::measure(lab.lang(), metric)} data-testid={format!("spread-{metric:?}")}>
            <h3>
                <span>{ terms(lab, i18n::measure(lab.lang(), metric)) }</span>
                <span class="w-verdict">{ noise::verdict(lab.lang(), &pairs) }</span>
            </h3>
            { row(0) }
            { row(1) }
            <p class="w-ends"><span>{ format_value(histogram.range.0) }</span><span>{ format_value(histogram.range.1) }</span></p>
        </div>
    })
}
