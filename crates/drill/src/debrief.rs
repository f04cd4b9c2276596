//! The end of a drill: the player's run beside the run without a response and the reference response, and the score.

use ha_lab_engine::scenario::{Action, Scenario};
use ha_lab_sim::SimTime;

use crate::simulation::{Entry, Simulation};
use crate::{Attempt, Choice, Drill, LENGTH_S, Monitoring, Order};

/// A lost write counts as this many failed requests, because its client was told that it had succeeded.
pub const LOST_WRITE_WEIGHT: u64 = 20;
/// How long after the alert the reference response begins. It is short, because players can pause to think.
pub const REACTION_S: u32 = 5;

/// A finished run.
#[derive(Clone, Debug)]
pub struct Outcome {
    pub failed_requests: u64,
    pub lost_writes: u64,
    pub monitoring: Monitoring,
    pub journal: Vec<Entry>,
    /// The scenario and the actions with which the lab replays the run.
    pub scenario: Scenario,
    pub actions: Vec<(SimTime, Action)>,
    pub trace: u64,
}

impl Outcome {
    /// Runs a drill with orders that are all given `after_s` seconds after the alert. Impossible ones are left out.
    pub fn of_response(drill: &Drill, alert_s: u32, after_s: u32, orders: &[Order]) -> Self {
        let mut simulation = Simulation::new(&drill.scenario, &drill.changes);
        simulation.run_until(alert_s + after_s);
        for order in orders {
            if order.is_possible(simulation.monitoring()) {
                simulation.give(order.clone());
            }
        }
        simulation.finish(alert_s + LENGTH_S)
    }

    pub fn harm(&self) -> u64 {
        self.failed_requests + LOST_WRITE_WEIGHT * self.lost_writes
    }

    /// Whether this run does at most half the harm of another.
    pub fn halves(&self, other: &Self) -> bool {
        2 * self.harm() <= other.harm()
    }
}

/// The points for each part of a drill.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Score {
    pub response: u32,
    pub cause: u32,
    pub place: u32,
    pub prevention: u32,
    /// The points that hints have cost.
    pub hints: u32,
}

impl Score {
    /// The most points for each part, and the cost of one hint.
    pub const FULL: Self = Self { response: 60, cause: 15, place: 10, prevention: 15, hints: 5 };

    pub fn total(self) -> u32 {
        (self.response + self.cause + self.place + self.prevention).saturating_sub(self.hints)
    }
}

#[derive(Clone, Debug)]
pub struct Debrief {
    pub drill: Drill,
    pub alert_s: u32,
    pub attempt: Attempt,
    pub player: Outcome,
    pub nothing: Outcome,
    pub reference: Outcome,
    /// The chosen change to the design, and the same fault's run with it and without a response.
    pub prevented: Option<(Choice, Outcome)>,
}

impl Debrief {
    pub(crate) fn new(drill: Drill, alert_s: u32, attempt: Attempt, player: Outcome) -> Self {
        let end_s = alert_s + LENGTH_S;
        let start = |scenario| Simulation::new(scenario, &drill.changes);
        let nothing = if player.journal.is_empty() { player.clone() } else { start(&drill.scenario).finish(end_s) };
        let reference = Outcome::of_response(&drill, alert_s, REACTION_S, &drill.response);
        let chosen = drill.preventions.iter().find(|(choice, _)| Some(&choice.id) == attempt.prevention.as_ref());
        let prevented = chosen.map(|(choice, scenario)| (choice.clone(), start(scenario).finish(end_s)));
        Self { drill, alert_s, attempt, player, nothing, reference, prevented }
    }

    /// Returns the points for a run's response: none for the harm of doing nothing, and all for that of the reference.
    ///
    /// The avoided share is cubed. Otherwise, trying one action after another would cost only a few points.
    pub fn response_points(&self, outcome: &Outcome) -> u32 {
        let avoidable = self.nothing.harm().saturating_sub(self.reference.harm()).max(1);
        let avoided = self.nothing.harm().saturating_sub(outcome.harm()).min(avoidable);
        (u128::from(Score::FULL.response) * u128::from(avoided).pow(3) / u128::from(avoidable).pow(3)) as u32
    }

    pub fn score(&self) -> Score {
        let (full, diagnosis) = (Score::FULL, self.attempt.diagnosis.as_ref());
        let points = |points: u32, is_right: bool| if is_right { points } else { 0 };
        Score {
            response: self.response_points(&self.player),
            cause: points(full.cause, diagnosis.is_some_and(|it| it.cause == self.drill.cause.id)),
            place: points(full.place, diagnosis.is_some_and(|it| self.drill.places.contains(&it.place))),
            prevention: points(
                full.prevention,
                self.prevented.as_ref().is_some_and(|(_, run)| run.halves(&self.nothing)),
            ),
            hints: full.hints * self.attempt.hints as u32,
        }
    }

    /// Returns the change to the design that prevents the outage.
    pub fn best_prevention(&self) -> &Choice {
        let mut choices = self.drill.preventions.iter().map(|(choice, _)| choice);
        choices.find(|choice| choice.id == self.drill.prevention).expect("it is one of the choices")
    }

    /// Returns a hash of the traces of all runs that the score depends on.
    pub fn trace(&self) -> String {
        let runs =
            [&self.player, &self.nothing, &self.reference].into_iter().chain(self.prevented.iter().map(|it| &it.1));
        format!("{:016x}", runs.fold(0_u64, |hash, run| hash.rotate_left(13) ^ run.trace))
    }
}
