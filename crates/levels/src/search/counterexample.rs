//! A run that breaks a program: replaying it, shrinking it, and storing it.

use ha_lab_engine::scenario::{Action, Scenario, Scheduled, Text, read_back, to_value};
use ha_lab_sim::{Micros, SimTime};
use serde::{Deserialize, Serialize};

use crate::check::replay;
use crate::trial::{SECOND, Trial, system};
use crate::{Level, Replay};

const FORMAT: u64 = 1;
/// How much later the harm may come after a fault is left out, or the program is edited.
const SLACK_US: Micros = 4 * SECOND;
/// The longest run that is read from storage.
const LONGEST_US: Micros = 300 * SECOND;

/// The faults of a run. It doesn't include the program, so it can be tried on another.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Counterexample {
    /// The number of the run that has found it, from 1, which is also its seed.
    pub run: u64,
    pub has_clients: bool,
    /// In the order of their times.
    pub faults: Vec<(Micros, Action)>,
    /// The time at which the harm was noticed.
    pub until_us: Micros,
}

#[derive(Serialize, Deserialize)]
struct Stored {
    format: u64,
    counterexample: Counterexample,
}

impl Counterexample {
    /// Returns `None` if the text is damaged, or from a newer release.
    pub fn from_json(text: &str) -> Option<Self> {
        let stored = read_back::<Stored>(text).ok().filter(|stored| stored.format == FORMAT)?;
        Some(stored.counterexample).filter(|it| it.until_us <= LONGEST_US)
    }

    pub fn to_json(&self) -> String {
        to_value(&Stored { format: FORMAT, counterexample: self.clone() }).to_string()
    }

    /// Returns the faults that a run has applied, if it has ended with harm.
    pub(super) fn of(trial: &Trial) -> Option<Self> {
        let Scenario { seed, clients, faults, .. } = &trial.scenario;
        let timed = |fault: &Scheduled| (fault.at_us.unwrap_or(0), fault.action.clone());
        trial.monitor.harm.as_ref().map(|_| Self {
            run: *seed,
            has_clients: clients.mean_gap_us.is_some(),
            faults: faults.scheduled.iter().map(timed).collect(),
            until_us: trial.now().us(),
        })
    }

    pub(super) fn start(&self, source: &str) -> Trial {
        let mut scenario = Scenario { seed: self.run, ..system(source) };
        if !self.has_clients {
            (scenario.clients.mean_gap_us, scenario.clients.probe_us) = (None, None);
        }
        Trial::of(scenario, true)
    }

    /// Runs a program under these faults, up to its first violation.
    pub(super) async fn try_on(&self, source: &str) -> Trial {
        let mut trial = self.start(source);
        let faults = self
            .faults
            .iter()
            .filter(|(at_us, _)| *at_us <= self.until_us)
            .map(|(at_us, action)| (*at_us, Some(action)));
        for (at_us, action) in faults.chain([(self.until_us + SLACK_US, None)]) {
            if trial.wait(SimTime::from_us(at_us).since(trial.now())).await.is_err() {
                break;
            }
            if let Some(action) = action {
                trial.try_act(action.clone());
            }
        }
        trial
    }

    /// Returns the run to watch. It has a harm if these faults break the program.
    pub async fn replay(&self, source: &str) -> Replay {
        let mut trial = self.try_on(source).await;
        let run = self.run;
        trial.scenario.story = Text {
            en: format!("Run {run} of the search, with only the faults that it needs."),
            zh: format!("搜索的第 {run} 次运行，只保留了必需的故障。"),
        };
        replay(trial, Level::LAST.number())
    }

    /// Leaves out faults until the run needs every one that remains. Returns `None` if it doesn't break the program.
    pub(super) async fn shrink(&self, source: &str) -> Option<Self> {
        let mut best = Self::of(&self.try_on(source).await)?;
        loop {
            let count = best.faults.len();
            for length in [8, 4, 2, 1] {
                let mut end = best.faults.len();
                while end > 0 {
                    let start = end.saturating_sub(length);
                    best.try_without(|index| (start..end).contains(&index), source).await;
                    end = start.min(best.faults.len());
                }
            }
            // Leaving out a fault alone makes no difference if its repair then has an effect of its own.
            for first in (0..best.faults.len()).rev() {
                if let Some(repair) = super::steps::repair_of(&best.faults, first) {
                    best.try_without(|index| index == first || index == repair, source).await;
                }
            }
            if best.faults.len() == count {
                return Some(best);
            }
        }
    }

    async fn try_without(&mut self, is_left_out: impl Fn(usize) -> bool, source: &str) {
        let kept = self.faults.iter().enumerate().filter(|(index, _)| !is_left_out(*index));
        let smaller = Self { faults: kept.map(|(_, fault)| fault.clone()).collect(), ..*self };
        if let Some(smaller) = Self::of(&smaller.try_on(source).await) {
            *self = smaller;
        }
    }
}
