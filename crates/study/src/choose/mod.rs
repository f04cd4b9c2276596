//! The adviser: simulates every [`Design`] and compares the results with the user's [`Requirements`].
//!
//! Every design is an ordinary scenario. Each fault is injected with several seeds, and the worst outage and data loss are kept
//! ([`FaultImpact`]). Yearly availability is predicted, not simulated. A design meets "lose nothing" only if no run loses a write,
//! double faults included, and its [`Replication`] never acknowledges a write that only one machine has.
//!
//! ```
//! use ha_lab_study::choose::{Shortfall, Requirements, Recommendation};
//!
//! let choice = Recommendation::of(&Requirements::default(), 2);
//! assert!(!choice.fits.is_empty());
//! let near = choice.near.expect("something just fails");
//! assert!(!near.lacks.is_empty() && !near.lacks.contains(&Shortfall::Machines));
//! ```

mod design;
mod faults;
mod replication;
mod sizing;

use std::thread;

pub use design::{DESIGNS, Design, Product};
pub use faults::InjectedFault;
use ha_lab_engine::scenario::{Run, Scenario};
use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::MetricsRecorder;
use ha_lab_systems::sort;
use ha_lab_theory::Share;
pub use replication::{Mode, Replication};
pub use sizing::{Sizing, sizings};

pub use crate::compat::choose::*;
use crate::predict::{Phase, Prediction, Rates};
use crate::progress::Progress;
use crate::runs::spread;

/// How much of what was confirmed may be lost when a machine dies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LossTolerance {
    /// Nothing.
    Nothing,
    /// What was written in the last few seconds.
    Moment,
    /// It does not matter.
    Anything,
}

impl LossTolerance {
    /// How many microseconds of writes.
    fn allowed_us(self) -> Micros {
        match self {
            Self::Nothing => 0,
            Self::Moment => 5_000_000,
            Self::Anything => Micros::MAX,
        }
    }
}

/// What an engineer answers.
#[derive(Clone, Debug, PartialEq)]
pub struct Requirements {
    /// What may be lost.
    pub loss: LossTolerance,
    /// How long one failure may keep it down.
    pub outage_us: Micros,
    /// The availability that a year should have.
    pub objective: f64,
    /// Somebody is on call, day and night.
    pub on_call: bool,
    /// Over how many zones machines can be spread. With more than one, the loss of one has to be survived.
    pub zones: u8,
    /// How many machines there may be.
    pub machines: u8,
    /// What is there already.
    pub has: Option<Product>,
    /// How long a machine is up and down, on average.
    pub rates: Rates,
}

impl Default for Requirements {
    fn default() -> Self {
        Self {
            loss: LossTolerance::Nothing,
            outage_us: 60_000_000,
            objective: 0.999,
            on_call: false,
            zones: 1,
            machines: 3,
            has: None,
            // A failure a quarter, and an hour until it is repaired.
            rates: Rates { mttf_us: 90.0 * 86_400e6, mttr_us: 3_600e6 },
        }
    }
}

/// What a blow cost.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FaultImpact {
    /// The longest outage; none if it did not come back by itself.
    pub outage_us: Option<Micros>,
    /// Confirmed writes that were lost.
    pub lost: u64,
}

impl FaultImpact {
    /// How long all clients take for so many writes.
    pub fn lost_us(self) -> Micros {
        self.lost * design::GAP_US / design::SITES
    }

    fn worse(self, other: Self) -> Self {
        let outage_us = self.outage_us.zip(other.outage_us).map(|(one, other)| one.max(other));
        Self { outage_us, lost: self.lost.max(other.lost) }
    }
}

/// A run that is to be played.
#[derive(Clone, Copy, Debug)]
pub struct Job {
    /// Of which design.
    pub design: &'static Design,
    /// What is done to it.
    pub blow: InjectedFault,
    seed: u64,
}

/// Seeds of each blow.
const SEEDS: u64 = 3;
/// Simulated time that is played at once.
const STEP_US: Micros = 1_000_000;
/// Simulated time between two looks.
const LOOK_US: Micros = 5_000_000;

impl Job {
    /// All runs for these needs.
    pub fn all(needs: &Requirements) -> Vec<Self> {
        let mut jobs = Vec::new();
        for design in DESIGNS.iter().filter(|design| design.suits(needs.has)) {
            for (_, blow) in InjectedFault::ALL.into_iter().filter(|(_, fault)| fault.applies_to(design, needs)) {
                jobs.extend((1..=SEEDS).map(|seed| Self { design, blow, seed }));
            }
        }
        jobs
    }

    /// Plays it.
    pub fn play(&self, needs: &Requirements) -> FaultImpact {
        let mut trial = self.begin(needs);
        loop {
            if let Some(seen) = trial.go_on() {
                return seen;
            }
        }
    }

    /// Begins to play it, for who has something else to do meanwhile.
    pub fn begin(&self, needs: &Requirements) -> Trial {
        let scenario = self.design.scenario(needs, self.blow);
        let run = Run::new(&scenario, self.seed);
        let mut trial = Trial {
            ledger: MetricsRecorder::new(run.world().config()),
            run,
            // Nobody takes over: it is down until it is repaired.
            is_alone: self.design.nodes == 1,
            settled_us: self.blow.settled_us(),
            last_us: scenario.until_us,
        };
        trial.run.start(&mut trial.ledger);
        trial
    }
}

/// A run that is being played.
#[derive(Debug)]
pub struct Trial {
    run: Run,
    ledger: MetricsRecorder,
    is_alone: bool,
    settled_us: Micros,
    last_us: Micros,
}

impl Trial {
    /// Simulates the next second; what the blow cost, once that is known.
    pub fn go_on(&mut self) -> Option<FaultImpact> {
        if self.is_alone {
            return Some(FaultImpact::default());
        }
        let now_us = self.run.now().us() + STEP_US;
        self.run.run_until(SimTime::from_us(now_us), &mut self.ledger);
        if now_us < self.settled_us || !now_us.is_multiple_of(LOOK_US) {
            return None;
        }
        let is_open = self.ledger.incidents().iter().any(|incident| incident.open());
        if is_open && now_us < self.last_us {
            return None;
        }
        let lengths = self.ledger.incidents().iter().map(|incident| incident.outage_us(self.run.now()));
        let outage_us = (!is_open).then(|| lengths.max().unwrap_or(0));
        Some(FaultImpact { outage_us, lost: self.ledger.metrics(self.run.now()).writes.lost })
    }
}

/// What a design lacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shortfall {
    /// Somebody who acts, day and night.
    OnCall,
    /// It takes too many machines.
    Machines,
    /// It is down too long when its master dies.
    Outage,
    /// It loses too much then.
    Loss,
    /// It is down too long when a zone fails.
    Zone,
    /// When the network splits, two masters confirm writes, and those of one are lost.
    Split,
    /// Its year is not good enough.
    Year,
    /// Nothing may be lost, and it loses writes when two machines fail.
    DoubleFault,
    /// Nothing may be lost, and it can acknowledge a write that only one machine has, although no run lost one.
    Replication,
}

/// Where a design is weakest, of what it can do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Weakness {
    /// What was confirmed can be lost.
    Loses,
    /// Nobody takes over: it waits for a repair.
    Repair,
    /// It waits for a human.
    Human,
    /// It does not come back by itself when a zone fails.
    Zone,
    /// Most of a failover is this part of it.
    Phase(Phase, Micros),
    /// It loses writes only when two machines fail.
    DoubleFault,
    /// It falls back to asynchronous replication.
    Fallback,
}

/// What a design comes to.
#[derive(Clone, Debug, PartialEq)]
pub struct Verdict {
    /// Which.
    pub design: &'static Design,
    /// When its master dies.
    pub crash: FaultImpact,
    /// When a zone fails, if there are several.
    pub zone: Option<FaultImpact>,
    /// When the network splits, if there is somebody to be separated from.
    pub split: Option<FaultImpact>,
    /// The double fault that lost the most writes, if the design has more than one node.
    pub double_fault: Option<(InjectedFault, FaultImpact)>,
    /// Its replication mode and fallback.
    pub replication: Replication,
    /// Its predicted year.
    pub availability: Share,
    /// How many machines it takes that are not there yet.
    pub machines: u8,
    /// What is missing for it to fit; nothing if it does.
    pub lacks: Vec<Shortfall>,
    /// Its weak point.
    pub weak: Weakness,
}

/// What was computed to fit, and what just does not.
#[derive(Clone, Debug, PartialEq)]
pub struct Recommendation {
    /// The best two or three.
    pub fits: Vec<Verdict>,
    /// The nearest miss.
    pub near: Option<Verdict>,
    /// Everything that was played.
    pub all: Vec<Verdict>,
}

/// Designs that are proposed.
const PROPOSED: usize = 3;

impl Recommendation {
    /// Plays everything on so many threads.
    pub fn of(needs: &Requirements, threads: usize) -> Self {
        Self::watched(needs, threads, &Progress::default()).expect("nobody stops it")
    }

    /// The same with an eye on it. None if it was stopped: a design that was spared a blow would look too good.
    pub fn watched(needs: &Requirements, threads: usize, progress: &Progress) -> Option<Self> {
        let jobs = Job::all(needs);
        progress.expect(jobs.len() as u64);
        let seen = spread(jobs.len() as u64, threads, progress, |place| jobs[place as usize].play(needs));
        (seen.len() == jobs.len()).then(|| Self::from(needs, &jobs, &seen))
    }

    /// The same on all cores.
    pub fn on_all_cores(needs: &Requirements) -> Self {
        Self::of(needs, thread::available_parallelism().map_or(1, usize::from))
    }

    /// Of runs that have been played, in the order of [`Job::all`].
    pub fn from(needs: &Requirements, jobs: &[Job], seen: &[FaultImpact]) -> Self {
        let designs = DESIGNS.iter().filter(|design| jobs.iter().any(|job| job.design == *design));
        let mut all: Vec<_> = designs
            .map(|design| {
                Verdict::of(needs, design, |fault| {
                    let own = jobs.iter().zip(seen).filter(|(job, _)| job.design == design && job.blow == fault);
                    own.map(|(_, seen)| *seen).reduce(FaultImpact::worse)
                })
            })
            .collect();
        // What is there already, then the fewest machines; the list begins with the simplest.
        sort::by_key(&mut all, |verdict| (!verdict.design.is_at_hand(needs.has), verdict.machines));
        let fits: Vec<_> = all.iter().filter(|verdict| verdict.lacks.is_empty()).take(PROPOSED).cloned().collect();
        let near = all.iter().filter(|verdict| !verdict.lacks.is_empty()).min_by_key(|verdict| {
            // Next to designs that fit, one that is merely bigger teaches nothing. If none fits, it may be the way out.
            let is_less_useful = if fits.is_empty() {
                !verdict.design.is_at_hand(needs.has)
            } else {
                verdict.lacks.contains(&Shortfall::Machines)
            };
            (is_less_useful, verdict.lacks.len(), verdict.machines)
        });
        Self { fits, near: near.cloned(), all }
    }
}

impl Verdict {
    /// Judges a design. `worst` returns the worst run with a fault, if that fault was injected.
    fn of(needs: &Requirements, design: &'static Design, worst: impl Fn(InjectedFault) -> Option<FaultImpact>) -> Self {
        let scenario = design.scenario(needs, InjectedFault::Crash);
        let prediction = Prediction::of(&scenario, needs.rates);
        let double_faults = InjectedFault::ALL.into_iter().map(|(_, fault)| fault).filter(|fault| fault.is_double());
        let double_faults = double_faults.filter_map(|fault| Some((fault, worst(fault)?)));
        let mut verdict = Self {
            design,
            crash: worst(InjectedFault::Crash).unwrap_or_default(),
            zone: worst(InjectedFault::Zone),
            split: worst(InjectedFault::Split),
            double_fault: double_faults.max_by_key(|(_, seen)| (seen.lost, seen.outage_us.is_none())),
            replication: Replication::of(&scenario),
            availability: prediction.availability,
            machines: design.machines(needs.has),
            lacks: Vec::new(),
            weak: Weakness::Repair,
        };
        verdict.lacks = verdict.unmet(needs);
        verdict.weak = verdict.weak_point(&prediction);
        verdict
    }

    fn loses_in_single_fault(&self) -> bool {
        [Some(self.crash), self.zone, self.split].into_iter().flatten().any(|seen| seen.lost > 0)
    }

    fn loses_in_double_fault(&self) -> bool {
        self.double_fault.is_some_and(|(_, seen)| seen.lost > 0)
    }

    fn unmet(&self, needs: &Requirements) -> Vec<Shortfall> {
        let repair_us = needs.rates.mttr_us as Micros;
        let is_down_too_long = |seen: FaultImpact| seen.outage_us.unwrap_or(repair_us) > needs.outage_us;
        let loses = |seen: FaultImpact| seen.lost_us() > needs.loss.allowed_us();
        // Only the most direct evidence of data loss is reported: a single fault, a double fault, or the replication mode.
        let needs_proof = needs.loss == LossTolerance::Nothing && !self.loses_in_single_fault();
        let loses_later = self.loses_in_double_fault();
        let lacks = [
            (Shortfall::OnCall, self.design.by_hand && !needs.on_call),
            (Shortfall::Machines, self.machines > needs.machines),
            (Shortfall::Outage, is_down_too_long(self.crash)),
            (Shortfall::Loss, loses(self.crash) || self.zone.is_some_and(loses)),
            (Shortfall::Zone, self.zone.is_some_and(is_down_too_long)),
            (Shortfall::Split, self.split.is_some_and(loses)),
            (Shortfall::DoubleFault, needs_proof && loses_later),
            (Shortfall::Replication, needs_proof && !loses_later && !self.replication.always_replicates()),
            (Shortfall::Year, self.availability.down > 1.0 - needs.objective),
        ];
        lacks.into_iter().filter(|(_, is_missing)| *is_missing).map(|(lack, _)| lack).collect()
    }

    fn weak_point(&self, prediction: &Prediction) -> Weakness {
        if self.design.nodes == 1 {
            return Weakness::Repair;
        }
        if self.design.by_hand {
            return Weakness::Human;
        }
        if self.loses_in_single_fault() {
            return Weakness::Loses;
        }
        if self.loses_in_double_fault() {
            return Weakness::DoubleFault;
        }
        if self.replication.async_after_us().is_some() {
            return Weakness::Fallback;
        }
        if self.zone.is_some_and(|seen| seen.outage_us.is_none()) {
            return Weakness::Zone;
        }
        let longest = prediction.failover.iter().max_by(|one, other| one.us().total_cmp(&other.us()));
        longest.map_or(Weakness::Repair, |step| Weakness::Phase(step.phase, step.us().max(0.0) as Micros))
    }
}

/// The scenario in which the master of a design dies, to be opened in the lab.
pub fn demo_scenario(design: &Design, needs: &Requirements) -> Scenario {
    design.scenario(needs, InjectedFault::Crash)
}

#[cfg(test)]
mod tests;
