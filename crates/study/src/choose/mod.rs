//! The adviser: simulates every [`Design`] and compares the results with the user's [`Requirements`].
//!
//! Every design is an ordinary scenario. Each fault is injected with several seeds, and the worst outage and data loss are kept
//! ([`FaultImpact`]). Yearly availability is predicted, not simulated. A design meets "lose nothing" only if no run loses a write,
//! double faults included, and its [`Replication`] never acknowledges a write that only one machine has.
//!
//! ```
//! use ha_lab_study::choose::{Shortfall, Requirements, Recommendation};
//!
//! let recommendation = Recommendation::of(&Requirements::default(), 2);
//! assert!(!recommendation.fits.is_empty());
//! let near = recommendation.near.expect("a design narrowly misses");
//! assert!(!near.lacks.is_empty() && !near.lacks.contains(&Shortfall::Machines));
//! ```

mod design;
mod faults;
mod replication;
mod sizing;

use std::thread;

pub use design::{DESIGNS, Design, Product};
pub use faults::InjectedFault;
use ha_lab_engine::scenario::Run;
use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::MetricsRecorder;
use ha_lab_systems::sort;
use ha_lab_theory::Share;
pub use replication::{Mode, Replication};
pub use sizing::{Sizing, sizings};

use crate::predict::{PredictedPhase, Prediction, Rates};
use crate::progress::Progress;
use crate::runs::parallel_map;

/// How many acknowledged writes may be lost when a machine fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LossTolerance {
    /// No writes.
    Nothing,
    /// The writes of the last few seconds.
    Moment,
    /// Any number of writes.
    Anything,
}

impl LossTolerance {
    /// Returns the recovery point objective (RPO).
    fn allowed_us(self) -> Micros {
        match self {
            Self::Nothing => 0,
            Self::Moment => 5_000_000,
            Self::Anything => Micros::MAX,
        }
    }
}

/// The user's requirements and constraints.
#[derive(Clone, Debug, PartialEq)]
pub struct Requirements {
    /// The acceptable data loss.
    pub loss: LossTolerance,
    /// The longest acceptable outage after a single fault (the recovery time objective).
    pub outage_us: Micros,
    /// The target availability over a year.
    pub objective: f64,
    /// Whether an operator is on call at all times.
    pub on_call: bool,
    /// The number of zones available. With more than one, the service must survive the loss of a zone.
    pub zones: u8,
    /// The maximum number of machines.
    pub machines: u8,
    /// The product that the user already runs.
    pub has: Option<Product>,
    /// The MTTF and MTTR of a machine.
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
            rates: Rates::DEFAULT,
        }
    }
}

/// The outage and data loss that an injected fault caused.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FaultImpact {
    /// The longest outage, or `None` if the service didn't recover by itself.
    pub outage_us: Option<Micros>,
    /// The number of acknowledged writes that were lost.
    pub lost: u64,
}

impl FaultImpact {
    /// Returns the time in which the clients issue as many writes as were lost.
    pub fn lost_us(self) -> Micros {
        self.lost * design::GAP_US / design::CLIENT_GROUPS
    }

    fn worse(self, other: Self) -> Self {
        let outage_us = self.outage_us.zip(other.outage_us).map(|(a, b)| a.max(b));
        Self { outage_us, lost: self.lost.max(other.lost) }
    }
}

/// One run: a design, a fault and a seed.
#[derive(Clone, Copy, Debug)]
pub struct Job {
    /// The design to simulate.
    pub design: &'static Design,
    /// The fault to inject.
    pub fault: InjectedFault,
    seed: u64,
}

/// The number of seeds per fault.
const SEEDS: u64 = 3;
/// The simulated time per step of a [`Trial`].
const STEP_US: Micros = 1_000_000;
/// The simulated time between checks for recovery.
const CHECK_EVERY_US: Micros = 5_000_000;

impl Job {
    /// Returns all runs for these requirements.
    pub fn all(requirements: &Requirements) -> Vec<Self> {
        let mut jobs = Vec::new();
        for design in DESIGNS.iter().filter(|design| design.supports_product(requirements.has)) {
            for (_, injected) in
                InjectedFault::ALL.into_iter().filter(|(_, fault)| fault.applies_to(design, requirements))
            {
                jobs.extend((1..=SEEDS).map(|seed| Self { design, fault: injected, seed }));
            }
        }
        jobs
    }

    /// Simulates the run to completion.
    pub fn play(&self, requirements: &Requirements) -> FaultImpact {
        let mut trial = self.begin(requirements);
        loop {
            if let Some(impact) = trial.go_on() {
                return impact;
            }
        }
    }

    /// Starts the run incrementally, so the caller can do other work in between.
    pub fn begin(&self, requirements: &Requirements) -> Trial {
        let scenario = self.design.scenario(requirements, self.fault);
        let run = Run::new(&scenario, self.seed);
        let mut trial = Trial {
            recorder: MetricsRecorder::new(run.world().config()),
            run,
            // A single node has no failover, so it is down until it is repaired.
            is_single_node: self.design.nodes == 1,
            settled_us: self.fault.settled_us(),
            until_us: scenario.until_us,
        };
        trial.run.start(&mut trial.recorder);
        trial
    }
}

/// A run in progress.
#[derive(Debug)]
pub struct Trial {
    run: Run,
    recorder: MetricsRecorder,
    is_single_node: bool,
    settled_us: Micros,
    until_us: Micros,
}

impl Trial {
    /// Simulates one more second, and returns the fault's impact once it is known.
    pub fn go_on(&mut self) -> Option<FaultImpact> {
        if self.is_single_node {
            return Some(FaultImpact::default());
        }
        let now_us = self.run.now().us() + STEP_US;
        self.run.run_until(SimTime::from_us(now_us), &mut self.recorder);
        if now_us < self.settled_us || !now_us.is_multiple_of(CHECK_EVERY_US) {
            return None;
        }
        let incidents = self.recorder.service_incidents(self.run.now());
        let is_open = incidents.iter().any(|incident| incident.ended.is_none());
        if is_open && now_us < self.until_us {
            return None;
        }
        let lengths = incidents.iter().map(ha_lab_systems::measure::ServiceIncident::length_us);
        let outage_us = (!is_open).then(|| lengths.max().unwrap_or(0));
        Some(FaultImpact { outage_us, lost: self.recorder.lost() })
    }
}

/// A requirement that a design doesn't meet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shortfall {
    /// It needs an operator on call.
    OnCall,
    /// It needs too many machines.
    Machines,
    /// The outage after a master crash is too long.
    Outage,
    /// It loses too many writes when the master or a zone fails.
    Loss,
    /// The outage after a zone failure is too long.
    Zone,
    /// In a partition, two masters acknowledge writes, and one side's writes are lost.
    Split,
    /// Its yearly availability is below the objective.
    Year,
    /// Nothing may be lost, and it loses writes when two machines fail.
    DoubleFault,
    /// Nothing may be lost, and it can acknowledge a write that only one machine has, although no run lost one.
    Replication,
}

/// The main weakness of a design.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Weakness {
    /// It can lose acknowledged writes.
    Loses,
    /// It has no failover, so an outage lasts until the repair.
    Repair,
    /// Failover waits for an operator.
    Human,
    /// It doesn't recover by itself from a zone failure.
    Zone,
    /// This phase, of this length, is the longest part of a failover.
    Phase(PredictedPhase, Micros),
    /// It loses writes only when two machines fail.
    DoubleFault,
    /// It falls back to asynchronous replication.
    Fallback,
}

/// The results for one design.
#[derive(Clone, Debug, PartialEq)]
pub struct Verdict {
    /// The design.
    pub design: &'static Design,
    /// The impact of a master crash.
    pub crash: FaultImpact,
    /// The impact of a zone failure, if there are several zones.
    pub zone: Option<FaultImpact>,
    /// The impact of a partition, if the design has more than one node.
    pub split: Option<FaultImpact>,
    /// The double fault that lost the most writes, if the design has more than one node.
    pub double_fault: Option<(InjectedFault, FaultImpact)>,
    /// Its replication mode and fallback.
    pub replication: Replication,
    /// The predicted long-term availability.
    pub availability: Share,
    /// The number of new machines needed.
    pub machines: u8,
    /// The unmet requirements. Empty if the design fits.
    pub lacks: Vec<Shortfall>,
    /// The main weakness.
    pub weak: Weakness,
}

/// The designs that meet the requirements, and the one that comes closest among the rest.
#[derive(Clone, Debug, PartialEq)]
pub struct Recommendation {
    /// Up to three designs that meet the requirements, best first.
    pub fits: Vec<Verdict>,
    /// The design that misses the requirements most narrowly.
    pub near: Option<Verdict>,
    /// All designs that were simulated.
    pub all: Vec<Verdict>,
}

/// The maximum number of designs to recommend.
const MAX_RECOMMENDED: usize = 3;

impl Recommendation {
    /// Simulates all designs on `threads` threads.
    pub fn of(requirements: &Requirements, threads: usize) -> Self {
        Self::watched(requirements, threads, &Progress::default()).expect("not cancelled")
    }

    /// Like [`Self::of`], with progress reporting and cancellation. Returns `None` if cancelled, because a design that
    /// skipped a fault would look too good.
    pub fn watched(requirements: &Requirements, threads: usize, progress: &Progress) -> Option<Self> {
        let jobs = Job::all(requirements);
        progress.expect(jobs.len() as u64);
        let impact =
            parallel_map(jobs.len() as u64, threads, progress, |index| jobs[index as usize].play(requirements));
        (impact.len() == jobs.len()).then(|| Self::from(requirements, &jobs, &impact))
    }

    /// Like [`Self::of`], on all cores.
    pub fn on_all_cores(requirements: &Requirements) -> Self {
        Self::of(requirements, thread::available_parallelism().map_or(1, usize::from))
    }

    /// Builds the recommendation from the results of `jobs`, in the order of [`Job::all`].
    pub fn from(requirements: &Requirements, jobs: &[Job], impact: &[FaultImpact]) -> Self {
        let designs = DESIGNS.iter().filter(|design| jobs.iter().any(|job| job.design == *design));
        let mut all: Vec<_> = designs
            .map(|design| {
                Verdict::of(requirements, design, |fault| {
                    let runs = jobs.iter().zip(impact).filter(|(job, _)| job.design == design && job.fault == fault);
                    runs.map(|(_, impact)| *impact).reduce(FaultImpact::worse)
                })
            })
            .collect();
        // Prefer what the user already runs, then fewer machines. The sort is stable, so ties go to the simpler design.
        sort::by_key(&mut all, |verdict| (!verdict.design.uses_existing(requirements.has), verdict.machines));
        let fits: Vec<_> =
            all.iter().filter(|verdict| verdict.lacks.is_empty()).take(MAX_RECOMMENDED).cloned().collect();
        let near = all.iter().filter(|verdict| !verdict.lacks.is_empty()).min_by_key(|verdict| {
            // If some designs fit, one that only needs more machines is not worth showing. If none fits, it may be the
            // solution.
            let is_less_useful = if fits.is_empty() {
                !verdict.design.uses_existing(requirements.has)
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
    fn of(
        requirements: &Requirements,
        design: &'static Design,
        worst: impl Fn(InjectedFault) -> Option<FaultImpact>,
    ) -> Self {
        let scenario = design.scenario(requirements, InjectedFault::Crash);
        let prediction = Prediction::of(&scenario, requirements.rates);
        let double_faults = InjectedFault::ALL.into_iter().map(|(_, fault)| fault).filter(|fault| fault.is_double());
        let double_faults = double_faults.filter_map(|fault| Some((fault, worst(fault)?)));
        let mut verdict = Self {
            design,
            crash: worst(InjectedFault::Crash).unwrap_or_default(),
            zone: worst(InjectedFault::Zone),
            split: worst(InjectedFault::Split),
            double_fault: double_faults.max_by_key(|(_, impact)| (impact.lost, impact.outage_us.is_none())),
            replication: Replication::of(&scenario),
            availability: prediction.availability,
            machines: design.machines(requirements.has),
            lacks: Vec::new(),
            weak: Weakness::Repair,
        };
        verdict.lacks = verdict.unmet(requirements);
        verdict.weak = verdict.weakness(&prediction);
        verdict
    }

    fn loses_in_single_fault(&self) -> bool {
        [Some(self.crash), self.zone, self.split].into_iter().flatten().any(|impact| impact.lost > 0)
    }

    fn loses_in_double_fault(&self) -> bool {
        self.double_fault.is_some_and(|(_, impact)| impact.lost > 0)
    }

    fn unmet(&self, requirements: &Requirements) -> Vec<Shortfall> {
        let repair_us = requirements.rates.mttr_us as Micros;
        let is_down_too_long = |impact: FaultImpact| impact.outage_us.unwrap_or(repair_us) > requirements.outage_us;
        let loses = |impact: FaultImpact| impact.lost_us() > requirements.loss.allowed_us();
        // Only the most direct evidence of data loss is reported: a single fault, a double fault, or the replication mode.
        let needs_proof = requirements.loss == LossTolerance::Nothing && !self.loses_in_single_fault();
        let loses_later = self.loses_in_double_fault();
        let shortfalls = [
            (Shortfall::OnCall, self.design.by_hand && !requirements.on_call),
            (Shortfall::Machines, self.machines > requirements.machines),
            (Shortfall::Outage, is_down_too_long(self.crash)),
            (Shortfall::Loss, loses(self.crash) || self.zone.is_some_and(loses)),
            (Shortfall::Zone, self.zone.is_some_and(is_down_too_long)),
            (Shortfall::Split, self.split.is_some_and(loses)),
            (Shortfall::DoubleFault, needs_proof && loses_later),
            (Shortfall::Replication, needs_proof && !loses_later && !self.replication.always_replicates()),
            (Shortfall::Year, self.availability.down > 1.0 - requirements.objective),
        ];
        shortfalls.into_iter().filter(|(_, is_missing)| *is_missing).map(|(shortfall, _)| shortfall).collect()
    }

    fn weakness(&self, prediction: &Prediction) -> Weakness {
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
        if self.zone.is_some_and(|impact| impact.outage_us.is_none()) {
            return Weakness::Zone;
        }
        let longest = prediction.failover.iter().max_by(|a, b| a.us().total_cmp(&b.us()));
        longest.map_or(Weakness::Repair, |step| Weakness::Phase(step.phase, step.us().max(0.0) as Micros))
    }
}

#[cfg(test)]
mod tests;
