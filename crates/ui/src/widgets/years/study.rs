//! The subject of a long-term study, and its results so far.

use ha_lab_study::years::{
    Cause, Diagram, DiagramReport, DiagramStudy, DiagramTally, Estimate, ExactResults, History, RareTally, Report,
    Study, SystemModel, Tally,
};
use ha_lab_study::{MergedResults, Task};
use ha_lab_theory::blocks::{Answer, Block};

use super::year_s;

/// The estimated unavailability after some number of years.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Checkpoint {
    pub years: u64,
    pub unavailability: f64,
    /// The 95% confidence interval.
    pub interval: (f64, f64),
}

/// What is simulated.
#[derive(Clone, Debug, PartialEq)]
pub enum Subject {
    SystemModel(Box<SystemModel>),
    /// A diagram of system models, with its exact results.
    Diagram(Diagram, ExactResults, DiagramSource),
}

/// The source of a diagram. It provides the names of the blocks.
#[derive(Clone, Debug, PartialEq)]
pub enum DiagramSource {
    /// An architecture with common-cause failures. Holds two exact shares of the downtime: node failures, then the common cause.
    Architecture(f64, f64),
    /// A diagram from the editor, and its exact answer.
    Editor(Box<Block>, Box<Answer>),
}

impl Subject {
    /// Whether two subjects give the same simulation results. The names of blocks don't matter.
    pub fn has_same_model(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::SystemModel(a), Self::SystemModel(b)) => a == b,
            (Self::Diagram(a, ..), Self::Diagram(b, ..)) => a == b,
            _ => false,
        }
    }

    /// Returns the task that simulates this subject.
    pub fn task(&self, seed: u64, years: u64) -> Task {
        match self {
            Self::SystemModel(model) => Task::Years { system_model: model.clone(), seed, years },
            Self::Diagram(diagram, ..) => Task::Diagram { diagram: Box::new(diagram.clone()), seed, years },
        }
    }
}

/// The results of a study so far.
pub struct StudyResults {
    pub subject: Subject,
    pub seed: u64,
    /// The number of years requested.
    pub years: u64,
    /// The totals of the finished years.
    pub tally: Tally,
    /// The downtime attributed to each block of a diagram.
    pub hung_us: Vec<u128>,
    /// The results of rare-event sampling, if it is used.
    pub rare: Option<RareTally>,
    /// The estimate after each batch of years.
    pub convergence: Vec<Checkpoint>,
    /// The events that led to the longest outage. It is set when the study ends.
    pub history: Option<History>,
}

impl StudyResults {
    pub fn new(subject: Subject, seed: u64, years: u64) -> Self {
        let (tally, hung_us) = (Tally::default(), Vec::new());
        Self { subject, seed, years, tally, hung_us, rare: None, convergence: Vec::new(), history: None }
    }

    /// Returns the report, or `None` until the first years have finished.
    pub fn report(&self) -> Option<StudyReport<'_>> {
        let (seed, years) = (self.seed, self.years);
        Some(match &self.subject {
            Subject::SystemModel(model) => {
                let study = Study { system_model: model, seed, years };
                let report = Report::of(study, self.tally.clone())?.with_rare(self.rare.clone());
                StudyReport::SystemModel(Box::new(Report { history: self.history.clone(), ..report }))
            }
            Subject::Diagram(diagram, exact, _) => {
                let tally = DiagramTally { whole: self.tally.clone(), hung_us: self.hung_us.clone() };
                StudyReport::Diagram(Box::new(DiagramStudy { diagram, seed, years }.report(tally, exact)?))
            }
        })
    }

    /// Ends the study, and reconstructs the history of the longest outage.
    pub fn finish(&mut self) {
        // Diagrams are skipped, because the page doesn't display an outage history for them.
        let Subject::SystemModel(model) = &self.subject else { return };
        let study = Study { system_model: model, seed: self.seed, years: self.years };
        self.history = self.tally.longest.and_then(|longest| study.history(longest).ok());
    }

    /// Copies the scheduler's merged results, and adds a checkpoint if more years have finished.
    pub fn update(&mut self, merged: &MergedResults) {
        let tally = match merged {
            MergedResults::Years(tally, rare) => {
                self.rare = rare.as_deref().cloned();
                tally.as_ref()
            }
            MergedResults::Diagram(tally) => {
                self.hung_us.clone_from(&tally.hung_us);
                &tally.whole
            }
            MergedResults::Failovers(_)
            | MergedResults::Seeds(_)
            | MergedResults::Judged(_)
            | MergedResults::Faults(_)
            | MergedResults::Batches(_) => return,
        };
        if tally.years == self.tally.years {
            return;
        }
        self.tally = tally.clone();
        let checkpoint = self.report().and_then(|report| {
            let (years, unavailability) = (self.tally.years, report.estimate().unavailability);
            report.interval().map(|interval| Checkpoint { years, unavailability, interval })
        });
        self.convergence.extend(checkpoint);
    }
}

/// The report for either kind of [`Subject`].
pub enum StudyReport<'a> {
    SystemModel(Box<Report<'a>>),
    Diagram(Box<DiagramReport<'a>>),
}

impl StudyReport<'_> {
    /// Returns the long-run estimate.
    pub fn estimate(&self) -> &Estimate {
        match self {
            Self::SystemModel(report) => &report.estimate,
            Self::Diagram(report) => &report.estimate,
        }
    }

    /// Returns the 95% confidence interval of the unavailability, or `None` if there is too little data.
    pub fn interval(&self) -> Option<(f64, f64)> {
        match self {
            Self::SystemModel(report) => report.interval(),
            Self::Diagram(report) => report.interval(),
        }
    }

    /// Returns the exact unavailability, if the theory has a model for it.
    pub fn exact(&self) -> Option<f64> {
        match self {
            Self::SystemModel(report) => report.theory.as_ref().map(|theory| theory.availability.down),
            Self::Diagram(report) => Some(report.exact.down),
        }
    }

    /// Returns the mean downtime per year, in seconds.
    pub fn mean_s(&self) -> f64 {
        match self {
            Self::SystemModel(report) => report.mean_us() / 1e6,
            Self::Diagram(report) => report.estimate.unavailability * year_s(),
        }
    }

    /// Returns the causes of downtime, each with its share.
    pub fn causes(&self) -> Vec<(Cause, f64)> {
        match self {
            Self::SystemModel(report) => report.causes(),
            Self::Diagram(report) => report.causes(),
        }
    }

    /// Whether rare-event sampling was used.
    pub fn is_rare(&self) -> bool {
        matches!(self, Self::SystemModel(report) if report.rare.is_some())
    }

    pub fn to_json(&self) -> serde_json::Value {
        match self {
            Self::SystemModel(report) => report.to_json(),
            Self::Diagram(report) => report.to_json(),
        }
    }
}
