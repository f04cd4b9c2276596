//! Checks the causes that "Why?" gives for an outage as a student would: by deleting events from the file, and running it again.
//!
//! The downtime is that of the naive calculation. Its thresholds leave room on both sides, because it counts only the users'
//! requests.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::Range;

use ha_lab_engine::causes::{CausalAction, Harm, HarmKind};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::{Micros, SimTime};
use ha_lab_text::Lang;
use ha_lab_view::analysis::why::{Answer, AnswerSearch};

use crate::description::{Description, EVENT};
use crate::generator::generate_many_faults;
use crate::naive::{Log, SECOND};
use crate::search::{Findings, search_seeds};

const ENOUGH: &str = "the causes alone keep the downtime";
const NEEDED: &str = "the causes do less without any one of them";
const COMPLETE: &str = "no other event makes much of the downtime";
const EVIDENCE: &str = "the downtime without a cause is as stated";
const SHORT: &str = "the first line has at most two sentences";

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_causes_agree_with_deleting_events_from_the_file() {
    search_seeds(26, generate_many_faults, check, &[ENOUGH, NEEDED, COMPLETE, EVIDENCE, SHORT]);
}

/// The runs of a file with only some of its events. An event is known by its time.
struct Runs<'a> {
    description: &'a Description,
    period: Range<Micros>,
    known: RefCell<BTreeMap<Vec<Micros>, Option<f64>>>,
}

impl Runs<'_> {
    /// Returns the seconds of downtime in the period, or `None` if the file is invalid or its users send too little.
    fn downtime(&self, events: &[Micros]) -> Option<f64> {
        *self.known.borrow_mut().entry(events.to_vec()).or_insert_with(|| {
            let mut description = self.description.clone();
            description.settings.retain(|(path, line)| path != EVENT || events.contains(&time_us(line)));
            let log = Log::of(&Scenario { until_us: self.period.end, ..description.scenario().ok()? });
            let mut seconds = self.period.clone().step_by(SECOND as usize);
            let has_traffic = seconds.all(|from| log.count(from..from + SECOND).sent() > 0);
            has_traffic.then(|| (log.downtime(self.period.end).us - log.downtime(self.period.start).us) / SECOND as f64)
        })
    }
}

fn time_us(event: &str) -> Micros {
    1_000 * event.split("ms:").next().unwrap().parse::<Micros>().unwrap()
}

fn without(events: &[Micros], event: Micros) -> Vec<Micros> {
    events.iter().copied().filter(|other| *other != event).collect()
}

fn answer(player: &Player, harm: Harm) -> Answer {
    let mut search = AnswerSearch::new(player, harm, None, Lang::En);
    while search.answer().diagnosis.is_none() {
        search.advance(&mut || true);
    }
    search.answer().clone()
}

fn check(description: &Description, scenario: &Scenario, findings: &mut Findings) {
    let all: Vec<_> =
        description.settings.iter().filter(|(path, _)| path == EVENT).map(|(_, it)| time_us(it)).collect();
    // Half of the questions come just after the last event.
    let now_us = all.iter().max().unwrap_or(&0) + if scenario.seed % 4 < 2 { 2 * SECOND } else { 25 * SECOND };
    let mut player = Player::new(scenario.clone());
    player.seek(SimTime::from_us(now_us));
    let Some(harm) = Harm::last(&player, HarmKind::Outage) else { return };
    let period = match harm.ended() {
        Some(ended) => harm.began().us()..ended.us(),
        None => harm.began().us().max(now_us.saturating_sub(10 * SECOND))..now_us + 60 * SECOND,
    };
    let runs = Runs { description, period, known: RefCell::default() };
    let Some(whole) = runs.downtime(&all).filter(|seconds| *seconds >= 3.0) else { return };

    let answer = answer(&player, harm);
    let line = &answer.account;
    findings.require(SHORT, line.matches(". ").count() < 2, || line.clone());
    let times = |actions: &[CausalAction]| -> Vec<_> {
        all.iter().copied().filter(|at| actions.iter().any(|it| it.applied.at.us() == *at)).collect()
    };
    let (causes, also) = (times(answer.needed()), times(answer.causes.as_ref().map_or(&[], |it| &it.also_enough)));
    let is_far_less = |seconds: f64| seconds < (0.7 * whole).min(whole - 2.0);
    let mut require = |rule, events: &[Micros], holds: &dyn Fn(f64) -> bool| {
        if let Some(seconds) = runs.downtime(events) {
            let details = || format!("{events:?} give {seconds:.1} s of {whole:.1} s; the causes are {causes:?}");
            findings.require(rule, holds(seconds), details);
        }
    };
    require(ENOUGH, &causes, &|seconds| !is_far_less(seconds));
    for cause in &causes {
        require(NEEDED, &without(&causes, *cause), &|seconds| seconds <= 0.95 * whole);
    }
    for other in all.iter().filter(|at| !causes.contains(at) && !also.contains(at)) {
        require(COMPLETE, &without(&all, *other), &|seconds| !is_far_less(seconds));
    }
    // A line that hits several machines is several actions, and can only be deleted whole.
    let is_whole_line =
        |at| answer.needed().iter().chain(answer.others()).filter(|it| it.applied.at == at).count() == 1;
    for cause in answer.needed().iter().filter(|cause| is_whole_line(cause.applied.at)) {
        let stated = cause.without.map(|outcome| outcome.amount as f64 / SECOND as f64);
        let is_stated = |seconds: f64| stated.is_some_and(|stated| (seconds - stated).abs() <= 1.0 + 0.1 * seconds);
        require(EVIDENCE, &without(&all, cause.applied.at.us()), &is_stated);
    }
}
