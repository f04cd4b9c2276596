//! Prediction questions: the reader predicts an outcome, and the run provides the answer.
//!
//! The answer comes from the engine's state, so an author can't get it wrong.

use ha_lab_sim::SimTime;
use serde::{Deserialize, Serialize};

use super::assertion::{Master, master};
use super::{Curve, Step};
use crate::player::Player;
use crate::scenario::Text;

/// A prediction that the reader is asked to make.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Forecast {
    /// What to predict.
    pub of: ForecastKind,
    /// The time at which the answer is read from the run.
    pub until: SimTime,
    /// The explanation shown after the outcome.
    pub why: Text,
}

/// The kind of prediction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ForecastKind {
    /// Which node will be master.
    Master,
    /// Which node will be master, if any.
    MasterOrNobody,
    /// How availability will change over time.
    Availability,
}

/// The actual outcome of a prediction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ForecastOutcome {
    /// The resulting master.
    Master(Master),
    /// The resulting availability curve.
    Availability(Curve),
}

impl ForecastKind {
    /// All kinds of prediction.
    pub const ALL: [Self; 3] = [Self::Master, Self::MasterOrNobody, Self::Availability];

    /// Returns the name used in lesson files.
    pub fn name(self) -> &'static str {
        match self {
            Self::Master => "master",
            Self::MasterOrNobody => "master_or_nobody",
            Self::Availability => "availability",
        }
    }

    /// Whether the outcome is a valid answer. "Nobody" isn't if the question asks for a node.
    pub fn is_answered_by(self, outcome: &ForecastOutcome) -> bool {
        !matches!((self, outcome), (Self::Master, ForecastOutcome::Master(Master::Nobody)))
    }
}

impl Forecast {
    /// Returns the outcome from a player that has reached `until`.
    pub fn came(&self, from: SimTime, player: &Player) -> ForecastOutcome {
        match self.of {
            ForecastKind::Master | ForecastKind::MasterOrNobody => ForecastOutcome::Master(master(player.world())),
            ForecastKind::Availability => {
                ForecastOutcome::Availability(Curve::of(player.metrics_recorder(), from, self.until))
            }
        }
    }
}

impl Step {
    /// Returns the step's prediction, if any.
    pub fn forecast(&self) -> Option<&Forecast> {
        self.question.as_ref()?.forecast.as_ref()
    }

    /// Returns the number of data nodes, including those that are added before the step's prediction has its outcome.
    pub fn nodes(&self) -> usize {
        super::nodes_at(&self.snapshot, self.forecast().map_or(self.snapshot.session.now, |forecast| forecast.until))
    }

    /// Returns the number of options: the written choices, or the nodes and possibly "nobody". A drawing question has
    /// none.
    pub fn answers(&self) -> usize {
        match (&self.question, self.forecast().map(|forecast| forecast.of)) {
            (_, Some(ForecastKind::Master)) => self.nodes(),
            (_, Some(ForecastKind::MasterOrNobody)) => self.nodes() + 1,
            (_, Some(ForecastKind::Availability)) | (None, _) => 0,
            (Some(question), None) => question.choices.len(),
        }
    }
}
