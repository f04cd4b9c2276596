//! Runs a program through the levels in order, until a case fails.

use std::cell::RefCell;
use std::rc::Rc;

use ha_lab_engine::causes::SlicedWork;
use ha_lab_engine::player::Session;
use ha_lab_engine::scenario::{Scenario, Text};
use ha_lab_engine::snapshot::{Snapshot, ViewState};
use ha_lab_script::tokens::code;
use ha_lab_sim::SimTime;
use ha_lab_systems::ha::script::Error;
use ha_lab_text::Lang;

use crate::cases::{CASES, Case};
use crate::trial::{MS, SECOND, Trial};
use crate::{Harm, Level};

/// The runs of each case.
pub const SEEDS: u64 = 5;

/// A run to watch.
#[derive(Clone, Debug)]
pub struct Replay {
    pub level: u8,
    /// The system and its faults. The story describes them.
    pub scenario: Scenario,
    pub harm: Option<Harm>,
    /// The line that acted.
    pub line: Option<u16>,
    /// The time of the harm, or else the end of the case.
    pub end: SimTime,
}

impl Replay {
    /// Returns the run just before its first fault.
    pub fn before_faults(&self) -> Session {
        let first_us = self.scenario.faults.scheduled.first().and_then(|fault| fault.at_us).unwrap_or(0);
        self.at(first_us.saturating_sub(700 * MS))
    }

    /// Returns the run just before its harm.
    pub fn before_harm(&self) -> Session {
        match self.harm {
            Some(Harm::Outage(us, _)) => self.at(self.end.us().saturating_sub(us + 700 * MS)),
            Some(_) => self.at(self.end.us().saturating_sub(SECOND)),
            None => self.before_faults(),
        }
    }

    /// Returns the run at its harm.
    pub fn at_harm(&self) -> Session {
        self.at(self.end.us())
    }

    /// Returns the part of a link after `#m=`. It opens the run at its harm, which its description then names.
    pub fn to_link(&self) -> String {
        let mut session = self.at_harm();
        let [en, zh] = [Lang::En, Lang::Zh].map(|lang| crate::text::what_happened(lang, self));
        session.scenario.story = Text { en, zh };
        Snapshot { session, hash: None, shown: ViewState::default() }.to_link()
    }

    fn at(&self, us: u64) -> Session {
        Session { now: SimTime::from_us(us), ..Session::of(self.scenario.clone()) }
    }
}

/// The result of a check.
#[derive(Clone, Debug, Default)]
pub struct Report {
    /// The highest level that has passed with all before it, or 0.
    pub passed: u8,
    /// The first run that has failed, or else the first run of the last case.
    pub replay: Option<Replay>,
    /// How many runs of that case have failed.
    pub failed_runs: u64,
    runs: u64,
}

/// A check in progress.
pub struct Check {
    work: SlicedWork,
    report: Rc<RefCell<Report>>,
    runs: u64,
}

impl Check {
    /// Starts to check this level and the earlier ones.
    pub fn up_to(level: Level, source: &str) -> Result<Self, Error> {
        Self::new(&CASES[..CASES.partition_point(|case| case.level <= level.number())], SEEDS, source)
    }

    /// Starts a single run of a level's first case, which passes no level.
    pub fn preview(level: Level, source: &str) -> Result<Self, Error> {
        Self::new(&CASES[CASES.partition_point(|case| case.level < level.number())..][..1], 1, source)
    }

    /// Checks all levels with other seeds too, to test the levels themselves.
    pub fn with_seeds(seeds: u64, source: &str) -> Result<Self, Error> {
        Self::new(&CASES, seeds, source)
    }

    fn new(cases: &'static [Case], seeds: u64, source: &str) -> Result<Self, Error> {
        ha_lab_script::install();
        ha_lab_script::check_syntax(source)?;
        let report = Rc::default();
        Ok(Self {
            work: SlicedWork::new(run_all(cases, seeds, source.to_owned(), Rc::clone(&report))),
            report,
            runs: cases.len() as u64 * seeds,
        })
    }

    /// Works until `should_stop` returns true. Returns the report once it is complete.
    pub fn advance(&mut self, should_stop: &mut dyn FnMut() -> bool) -> Option<Report> {
        self.work.advance(should_stop);
        self.work.is_done().then(|| self.report.borrow().clone())
    }

    /// Works until the report is complete.
    pub fn finish(mut self) -> Report {
        self.work.advance(&mut || false);
        self.report.take()
    }

    /// Returns the number of finished runs, and of all.
    pub fn progress(&self) -> (u64, u64) {
        (self.report.borrow().runs, self.runs)
    }
}

async fn run_all(cases: &[Case], seeds: u64, source: String, report: Rc<RefCell<Report>>) {
    for (index, case) in cases.iter().enumerate() {
        for seed in 1..=seeds {
            let replay = run(case, &source, seed).await;
            let mut report = report.borrow_mut();
            // A program that reaches a limit takes long to do so.
            let is_error = matches!(replay.harm, Some(Harm::Error(..)));
            report.runs += 1;
            report.failed_runs += u64::from(replay.harm.is_some());
            if seed == 1 || is_error || replay.harm.is_some() && report.failed_runs == 1 {
                report.replay = Some(replay);
            }
            if is_error {
                return;
            }
        }
        if report.borrow().failed_runs > 0 {
            return;
        }
        if seeds >= SEEDS && cases.get(index + 1).is_none_or(|next| next.level > case.level) {
            report.borrow_mut().passed = case.level;
        }
    }
}

async fn run(case: &Case, source: &str, seed: u64) -> Replay {
    let mut trial = Trial::new(source, seed);
    if trial.warm_up().await.is_ok() {
        trial.scenario.story = Text { en: case.en.into(), zh: case.zh.into() };
        // The monitor has the result.
        let _ = (case.run)(&mut trial).await;
    }
    replay(trial, case.level)
}

/// Returns a finished run as one to watch.
pub(crate) fn replay(mut trial: Trial, level: u8) -> Replay {
    let (now, source) = (trial.now(), trial.scenario.script().unwrap_or_default());
    let (end, harm, line) = trial.monitor.harm.map_or((now, None, None), |(at, harm, line)| (at, Some(harm), line));
    let may_serve =
        code(source).zip(code(source).skip(1)).find(|(first, name)| [first.text, name.text] == ["fn", "may_serve"]);
    let (harm, line) = match (harm, may_serve) {
        (Some(Harm::TwoMasters { old, new }), Some((handler, _))) => {
            (Some(Harm::StillServes { old, new }), Some(handler.line))
        }
        (harm, _) => (harm, line),
    };
    // An outage is long, and other harms turn on single messages.
    if let Some(harm) = &harm {
        trial.scenario.view.speed_permille = if matches!(harm, Harm::Outage(..)) { 1_000 } else { 250 };
    }
    Replay { level, scenario: Scenario { until_us: now.us() + 2 * SECOND, ..trial.scenario }, harm, line, end }
}
