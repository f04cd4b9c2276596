//! The adviser: simulates every [`Design`] and compares the results with the user's [`Needs`].
//!
//! Every design is an ordinary scenario. Each fault is injected with several seeds, and the worst outage and data loss are kept
//! ([`Seen`]). Yearly availability is predicted, not simulated. A design meets "lose nothing" only if no run loses a write,
//! double faults included, and its [`Replication`] never acknowledges a write that only one machine has.
//!
//! ```
//! use ha_lab_study::choose::{Lack, Needs, Choice};
//!
//! let choice = Choice::of(&Needs::default(), 2);
//! assert!(!choice.fits.is_empty());
//! let near = choice.near.expect("something just fails");
//! assert!(!near.lacks.is_empty() && !near.lacks.contains(&Lack::Machines));
//! ```

mod backwards;
mod design;
mod faults;
mod replication;

use std::thread;

pub use backwards::{Way, ways};
pub use design::{DESIGNS, Design, Product};
pub use faults::Blow;
use ha_lab_engine::scenario::{Run, Scenario};
use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::Ledger;
use ha_lab_systems::sort;
use ha_lab_theory::Share;
pub use replication::{Mode, Replication};

use crate::predict::{Phase, Prediction, Rates};
use crate::progress::Progress;
use crate::runs::spread;

/// How much of what was confirmed may be lost when a machine dies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Loss {
    /// Nothing.
    Nothing,
    /// What was written in the last few seconds.
    Moment,
    /// It does not matter.
    Anything,
}

impl Loss {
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
pub struct Needs {
    /// What may be lost.
    pub loss: Loss,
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

impl Default for Needs {
    fn default() -> Self {
        Self {
            loss: Loss::Nothing,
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
pub struct Seen {
    /// The longest outage; none if it did not come back by itself.
    pub outage_us: Option<Micros>,
    /// Confirmed writes that were lost.
    pub lost: u64,
}

impl Seen {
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
    pub blow: Blow,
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
    pub fn all(needs: &Needs) -> Vec<Self> {
        let mut jobs = Vec::new();
        for design in DESIGNS.iter().filter(|design| design.suits(needs.has)) {
            for (_, blow) in Blow::ALL.into_iter().filter(|(_, fault)| fault.applies_to(design, needs)) {
                jobs.extend((1..=SEEDS).map(|seed| Self { design, blow, seed }));
            }
        }
        jobs
    }

    /// Plays it.
    pub fn play(&self, needs: &Needs) -> Seen {
        let mut trial = self.begin(needs);
        loop {
            if let Some(seen) = trial.go_on() {
                return seen;
            }
        }
    }

    /// Begins to play it, for who has something else to do meanwhile.
    pub fn begin(&self, needs: &Needs) -> Trial {
        let scenario = self.design.scenario(needs, self.blow);
        let run = Run::new(&scenario, self.seed);
        let mut trial = Trial {
            ledger: Ledger::new(run.world().config()),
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
    ledger: Ledger,
    is_alone: bool,
    settled_us: Micros,
    last_us: Micros,
}

impl Trial {
    /// Simulates the next second; what the blow cost, once that is known.
    pub fn go_on(&mut self) -> Option<Seen> {
        if self.is_alone {
            return Some(Seen::default());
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
        Some(Seen { outage_us, lost: self.ledger.figures(self.run.now()).writes.lost })
    }
}

/// What a design lacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lack {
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
pub enum Weak {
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
    pub crash: Seen,
    /// When a zone fails, if there are several.
    pub zone: Option<Seen>,
    /// When the network splits, if there is somebody to be separated from.
    pub split: Option<Seen>,
    /// The double fault that lost the most writes, if the design has more than one node.
    pub double_fault: Option<(Blow, Seen)>,
    /// Its replication mode and fallback.
    pub replication: Replication,
    /// Its predicted year.
    pub availability: Share,
    /// How many machines it takes that are not there yet.
    pub machines: u8,
    /// What is missing for it to fit; nothing if it does.
    pub lacks: Vec<Lack>,
    /// Its weak point.
    pub weak: Weak,
}

/// What was computed to fit, and what just does not.
#[derive(Clone, Debug, PartialEq)]
pub struct Choice {
    /// The best two or three.
    pub fits: Vec<Verdict>,
    /// The nearest miss.
    pub near: Option<Verdict>,
    /// Everything that was played.
    pub all: Vec<Verdict>,
}

/// Designs that are proposed.
const PROPOSED: usize = 3;

impl Choice {
    /// Plays everything on so many threads.
    pub fn of(needs: &Needs, threads: usize) -> Self {
        Self::watched(needs, threads, &Progress::default()).expect("nobody stops it")
    }

    /// The same with an eye on it. None if it was stopped: a design that was spared a blow would look too good.
    pub fn watched(needs: &Needs, threads: usize, progress: &Progress) -> Option<Self> {
        let jobs = Job::all(needs);
        progress.expect(jobs.len() as u64);
        let seen = spread(jobs.len() as u64, threads, progress, |place| jobs[place as usize].play(needs));
        (seen.len() == jobs.len()).then(|| Self::from(needs, &jobs, &seen))
    }

    /// The same on all cores.
    pub fn on_all_cores(needs: &Needs) -> Self {
        Self::of(needs, thread::available_parallelism().map_or(1, usize::from))
    }

    /// Of runs that have been played, in the order of [`Job::all`].
    pub fn from(needs: &Needs, jobs: &[Job], seen: &[Seen]) -> Self {
        let designs = DESIGNS.iter().filter(|design| jobs.iter().any(|job| job.design == *design));
        let mut all: Vec<_> = designs
            .map(|design| {
                Verdict::of(needs, design, |fault| {
                    let own = jobs.iter().zip(seen).filter(|(job, _)| job.design == design && job.blow == fault);
                    own.map(|(_, seen)| *seen).reduce(Seen::worse)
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
                verdict.lacks.contains(&Lack::Machines)
            };
            (is_less_useful, verdict.lacks.len(), verdict.machines)
        });
        Self { fits, near: near.cloned(), all }
    }
}

impl Verdict {
    /// Judges a design. `worst` returns the worst run with a fault, if that fault was injected.
    fn of(needs: &Needs, design: &'static Design, worst: impl Fn(Blow) -> Option<Seen>) -> Self {
        let scenario = design.scenario(needs, Blow::Crash);
        let prediction = Prediction::of(&scenario, needs.rates);
        let double_faults = Blow::ALL.into_iter().map(|(_, fault)| fault).filter(|fault| fault.is_double());
        let double_faults = double_faults.filter_map(|fault| Some((fault, worst(fault)?)));
        let mut verdict = Self {
            design,
            crash: worst(Blow::Crash).unwrap_or_default(),
            zone: worst(Blow::Zone),
            split: worst(Blow::Split),
            double_fault: double_faults.max_by_key(|(_, seen)| (seen.lost, seen.outage_us.is_none())),
            replication: Replication::of(&scenario),
            availability: prediction.availability,
            machines: design.machines(needs.has),
            lacks: Vec::new(),
            weak: Weak::Repair,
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

    fn unmet(&self, needs: &Needs) -> Vec<Lack> {
        let repair_us = needs.rates.mttr_us as Micros;
        let is_down_too_long = |seen: Seen| seen.outage_us.unwrap_or(repair_us) > needs.outage_us;
        let loses = |seen: Seen| seen.lost_us() > needs.loss.allowed_us();
        // Only the most direct evidence of data loss is reported: a single fault, a double fault, or the replication mode.
        let needs_proof = needs.loss == Loss::Nothing && !self.loses_in_single_fault();
        let loses_later = self.loses_in_double_fault();
        let lacks = [
            (Lack::OnCall, self.design.by_hand && !needs.on_call),
            (Lack::Machines, self.machines > needs.machines),
            (Lack::Outage, is_down_too_long(self.crash)),
            (Lack::Loss, loses(self.crash) || self.zone.is_some_and(loses)),
            (Lack::Zone, self.zone.is_some_and(is_down_too_long)),
            (Lack::Split, self.split.is_some_and(loses)),
            (Lack::DoubleFault, needs_proof && loses_later),
            (Lack::Replication, needs_proof && !loses_later && !self.replication.always_replicates()),
            (Lack::Year, self.availability.down > 1.0 - needs.objective),
        ];
        lacks.into_iter().filter(|(_, is_missing)| *is_missing).map(|(lack, _)| lack).collect()
    }

    fn weak_point(&self, prediction: &Prediction) -> Weak {
        if self.design.nodes == 1 {
            return Weak::Repair;
        }
        if self.design.by_hand {
            return Weak::Human;
        }
        if self.loses_in_single_fault() {
            return Weak::Loses;
        }
        if self.loses_in_double_fault() {
            return Weak::DoubleFault;
        }
        if self.replication.async_after_us().is_some() {
            return Weak::Fallback;
        }
        if self.zone.is_some_and(|seen| seen.outage_us.is_none()) {
            return Weak::Zone;
        }
        let longest = prediction.failover.iter().max_by(|one, other| one.us().total_cmp(&other.us()));
        longest.map_or(Weak::Repair, |step| Weak::Phase(step.phase, step.us().max(0.0) as Micros))
    }
}

/// The scenario in which the master of a design dies, to be opened in the lab.
pub fn to_play(design: &Design, needs: &Needs) -> Scenario {
    design.scenario(needs, Blow::Crash)
}

#[cfg(test)]
mod tests;
