//! The same comparison in a hundred worlds: played by the workers, shown as small heaps on one scale.

use ha_lab_engine::compare::{Metric, MetricValue};
use ha_lab_engine::player::Player;
use ha_lab_study::comparison::{RUNS, Range, SeedResult, SideResult};
use ha_lab_study::{MergedResults, Task};
use ha_lab_text::compare as i18n;
use ha_lab_view::compare::histogram;
use ha_lab_view::fixed;
use yew::{Html, html};

use super::Msg;
use crate::browser::pool::{Pool, PoolError, PoolMessage, PoolStatus};
use crate::core::{Lab, Link};
use crate::widgets::button::on;
use crate::widgets::progress;
use crate::widgets::terms::terms;

/// Columns of a heap.
const STEPS: usize = 24;
/// How long a run goes on after the last thing that was done in it, in simulated time.
const AFTER_US: u64 = 30_000_000;

/// What is played in many worlds, and what came of it.
#[derive(Default)]
pub struct Worlds {
    pool: Option<Pool>,
    done: Vec<SeedResult>,
    error: Option<PoolError>,
}

impl Worlds {
    /// Plays both from the first seed on.
    pub fn start(&mut self, players: [&Player; 2], link: &Link<Msg>) {
        let sides = players.map(|player| {
            // What was done by hand is a part of the schedule, if it can be done there.
            player.carry_over(player.scenario().clone()).player.as_scenario()
        });
        let ends = sides.iter().map(|side| {
            let last = side.faults.scheduled.iter().map(|scheduled| scheduled.span_us().1).max();
            side.until_us.max(last.map_or(0, |last| last + AFTER_US))
        });
        let until_us = ends.max().unwrap_or_default();
        let sides = sides.map(|side| side.to_json());
        let message = link.reform(Msg::Worker);
        self.done.clear();
        match Pool::start(Task::Worlds { sides, seed: 1, runs: RUNS, until_us }, &message) {
            Ok(pool) => (self.pool, self.error) = (Some(pool), None),
            Err(error) => self.error = Some(error),
        }
    }

    /// Lets the workers go, and keeps what there is.
    pub fn stop(&mut self) {
        self.pool = None;
    }

    /// Hears a worker.
    pub fn handle(&mut self, message: PoolMessage) {
        let Some(pool) = &mut self.pool else { return };
        let status = pool.handle(message);
        if let MergedResults::Worlds(worlds) = pool.scheduler().sum() {
            self.done.clone_from(worlds);
        }
        match status {
            PoolStatus::Unchanged | PoolStatus::Progressed => {}
            PoolStatus::Finished => self.pool = None,
            PoolStatus::Failed(error) => (self.pool, self.error) = (None, Some(error)),
        }
    }
}

/// A figure of one side in one world; none if there was nothing to measure.
type Of = fn(&SideResult) -> Option<u64>;

/// What is shown of the worlds.
const SHOWN: [(Metric, Of); 7] = [
    (Metric::LongestOutage, |side| Some(side.longest_outage_us)),
    (Metric::LostWrites, |side| Some(side.lost)),
    (Metric::Unserved, |side| Some(side.unserved)),
    (Metric::WriteMedian, |side| side.write_response_us.map(|[median, _]| median)),
    (Metric::WriteSlowest, |side| side.write_response_us.map(|[_, slowest]| slowest)),
    (Metric::ReadMedian, |side| side.read_response_us.map(|[median, _]| median)),
    (Metric::ReadSlowest, |side| side.read_response_us.map(|[_, slowest]| slowest)),
];

/// The way to them, how far they are, and what they came to.
pub fn view(lab: &Lab, worlds: &Worlds, link: &Link<Msg>) -> Html {
    let t = lab.lang.compare();
    let done = worlds.done.len() as u64;
    html! {
        <section class="w-worlds" data-testid="worlds">
            <h2 title={t.worlds_explain}>{ t.worlds }</h2>
            if worlds.pool.is_some() {
                <div class="w-progress">
                    { progress::bar(done, RUNS, i18n::played(lab.lang, done, RUNS)) }
                    <button type="button" data-testid="worlds-stop" onclick={on(link, Msg::StopSeeds)}>{ t.stop }</button>
                </div>
            } else if done < RUNS {
                <p class="fine">{ terms(lab, t.worlds_explain) }</p>
                <button type="button" data-testid="worlds-start"
                    onclick={on(link, Msg::StartSeeds)}>{ t.play_worlds }</button>
            }
            if let Some(error) = &worlds.error { { progress::error(lab, error) } }
            if done > 0 { { for SHOWN.iter().filter_map(|(measure, of)| spread(lab, &worlds.done, *measure, *of)) } }
        </section>
    }
}

/// One figure over all worlds; none where it never moves from 0.
fn spread(lab: &Lab, worlds: &[SeedResult], measure: Metric, of: Of) -> Option<Html> {
    let samples =
        [0, 1].map(|side: usize| -> Vec<u64> { worlds.iter().filter_map(|one| of(&one.sides[side])).collect() });
    let heap = histogram([&samples[0], &samples[1]], STEPS).filter(|heap| heap.range.1 > 0)?;
    let is_time = !matches!(measure, Metric::LostWrites | Metric::Unserved);
    let said =
        |value: u64| i18n::amount(lab.lang, if is_time { MetricValue::Time(value) } else { MetricValue::Count(value) });
    let pairs = || worlds.iter().filter_map(|world| Some((of(&world.sides[0])?, of(&world.sides[1])?)));
    let (better, worse) = (pairs().filter(|(a, b)| b < a).count(), pairs().filter(|(a, b)| b > a).count());
    let row = |side: usize| {
        let range = Range::of(samples[side].iter().copied());
        html! {
            <div class="w-heap" key={side}>
                <span class="w-number" aria-hidden="true">{ side + 1 }</span>
                <div class="w-bars" aria-hidden="true">
                    { for heap.counts[side].iter().map(|count| {
                        let share = f64::from(*count) / f64::from(heap.most);
                        html! { <i style={format!("height:{}%", fixed(share * 100.0, 1))}></i> }
                    }) }
                </div>
                <span class="sr">{ i18n::run(lab.lang, side) }</span>
                if let Some(range) = range {
                    <b title={i18n::tenths(lab.lang, &said(range.tenth), &said(range.ninth))}>{ said(range.median) }</b>
                }
            </div>
        }
    };
    Some(html! {
        <div class="w-spread" key={i18n::measure(lab.lang, measure)} data-testid={format!("spread-{measure:?}")}>
            <h3>
                <span>{ terms(lab, i18n::measure(lab.lang, measure)) }</span>
                <span class="w-verdict">{ i18n::in_worlds(lab.lang, better, worse, pairs().count()) }</span>
            </h3>
            { row(0) }
            { row(1) }
            <p class="w-ends"><span>{ said(heap.range.0) }</span><span>{ said(heap.range.1) }</span></p>
        </div>
    })
}
