//! Challenges judged: a solution is played in a hundred worlds, and has to keep the goal in each.
//!
//! A [`Challenge`] is a system that fails, and a goal. Whoever solves it changes the fields of the scenario that it leaves open;
//! users, faults and network stay those of the challenge, and each world draws the faults' times anew. So nobody wins by luck, or
//! by doing away with the fault.
//!
//! ```
//! use ha_lab_engine::lesson::Lesson;
//! use ha_lab_engine::scenario::parse;
//! use ha_lab_study::judge::Trial;
//!
//! let lesson = Lesson::parse(r#"{ "lesson": 1, "steps": [{
//!     "moment": { "scenario": "async-loss", "at": "0s" },
//!     "challenge": { "goal": { "until": "60s", "lost_writes": 0 }, "free": ["system.master_standby.replication"] }
//! }]}"#)?;
//! let asynchronous = &lesson.steps[0].moment.session.scenario;
//! let synchronous = parse(&asynchronous.to_json().replace(r#""mode": "async""#, r#""mode": "sync""#))?;
//! for (solution, solves) in [(asynchronous, false), (&synchronous, true)] {
//!     let trial = Trial::new(&lesson.steps[0], solution).expect("it fits the challenge");
//!     assert_eq!((0..20).all(|world| trial.world(world).holds()), solves);
//! }
//! # Ok::<(), ha_lab_engine::scenario::Problems>(())
//! ```

use serde::{Deserialize, Serialize};

use super::progress::Progress;
use super::runs::spread;
use super::worlds::{in_world, instants, played};
use crate::ha::{Config, Part};
use crate::lesson::{Challenge, Claim, Fact, Step, Verdict};
use crate::moment::{Moment, Shown};
use crate::player::Session;
use crate::scenario::timings::set;
use crate::scenario::{Problems, Scenario, parse, to_text, to_value};
use crate::sim::{Micros, SimTime};

/// In how many worlds a solution has to hold.
pub const WORLDS: u64 = 100;

/// A solution before its judge.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trial {
    scenario: Scenario,
    goal: Claim,
    until: SimTime,
    instants: Vec<Micros>,
}

/// A trial as workers are given it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Case {
    scenario: String,
    facts: Vec<Fact>,
    until_us: Micros,
}

impl Case {
    pub(super) fn trial(self) -> Result<Trial, Problems> {
        let (scenario, until) = (parse(&self.scenario)?, SimTime::from_us(self.until_us));
        let goal = Claim { until: Some(until), facts: self.facts };
        Ok(Trial { instants: instants([&scenario]), scenario, goal, until })
    }
}

/// What came of a solution in one world.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Judged {
    /// The number of the world, from 0.
    pub world: u64,
    /// What was asked for, and whether it was so.
    pub verdicts: Vec<Verdict>,
}

/// Why a solution is not even tried.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unfit {
    /// This step sets no challenge.
    NoChallenge,
    /// More machines than allowed.
    Machines {
        /// As many as it has.
        has: usize,
        /// As many as it may have.
        most: usize,
    },
    /// It is another kind of system: what the challenge leaves open is not there.
    Other {
        /// The field that it lacks.
        field: String,
    },
    /// Together with the challenge's users and faults it is no valid scenario.
    Invalid(Problems),
}

impl Judged {
    /// Whether the goal was kept.
    pub fn holds(&self) -> bool {
        self.verdicts.iter().all(|verdict| verdict.holds)
    }

    /// How badly it was missed: first by how many of its claims, then by how much.
    pub fn miss(&self) -> (usize, u64) {
        let missed = self.verdicts.iter().map(Verdict::miss).filter(|miss| *miss > 0);
        (missed.clone().count(), missed.sum())
    }
}

impl Trial {
    /// Puts the free fields of a solution into the scenario of a challenge.
    ///
    /// # Errors
    ///
    /// If the two do not go together, or there are more machines than allowed.
    pub fn new(step: &Step, solution: &Scenario) -> Result<Self, Unfit> {
        let Some(Challenge { goal, machines: most, free }) = &step.challenge else { return Err(Unfit::NoChallenge) };
        let (mut document, theirs) = (to_value(&step.moment.session.scenario), to_value(solution));
        for path in free {
            let value = theirs.pointer(&format!("/{}", path.replace('.', "/")));
            let value = value.ok_or_else(|| Unfit::Other { field: path.clone() })?;
            document = set(&document, path, value.clone());
        }
        let scenario = parse(&to_text(&document)).map_err(Unfit::Invalid)?;
        let has = machines(&scenario.config(scenario.seed));
        if let Some(most) = *most
            && has > most
        {
            return Err(Unfit::Machines { has, most });
        }
        let until = goal.until.unwrap_or(step.moment.session.now);
        Ok(Self { instants: instants([&scenario]), scenario, goal: goal.clone(), until })
    }

    /// For workers to play.
    pub fn case(&self) -> Case {
        Case { scenario: self.scenario.to_json(), facts: self.goal.facts.clone(), until_us: self.until.us() }
    }

    fn scenario(&self, world: u64) -> Scenario {
        in_world(&self.scenario, &self.instants, 1 + world)
    }

    /// Plays the world with this number.
    pub fn world(&self, world: u64) -> Judged {
        let (run, ledger) = played(&self.scenario(world), self.until);
        Judged { world, verdicts: self.goal.judge_run(run.world(), &ledger, self.until) }
    }

    /// The first so many worlds on so many threads; fewer if whoever watches has seen enough.
    pub fn worlds_watched(&self, worlds: u64, threads: usize, progress: &Progress) -> Vec<Judged> {
        progress.expect(worlds);
        spread(worlds, threads, progress, |world| self.world(world))
    }

    /// The end of the world with this number, to look at: going back shows how it came to it.
    pub fn moment(&self, world: u64) -> Moment {
        let scenario = self.scenario(world);
        let session =
            Session { seed: scenario.seed, scenario, actions: Vec::new(), undone: Vec::new(), now: self.until };
        Moment { session, hash: None, shown: Shown::default() }
    }
}

/// Machines that somebody has to buy: all but users and whoever is on duty.
pub fn machines(config: &Config) -> usize {
    let is_bought = |part: &Part| !matches!(part, Part::Client(_) | Part::Operator);
    config.layout.parts().into_iter().filter(|(_, part)| is_bought(part)).count()
}
