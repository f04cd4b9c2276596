//! The end of a drill: the player's run beside the run without a response and the reference response, and the score.

use ha_lab_engine::scenario::{Action, Scenario};
use ha_lab_sim::{MachineId, SimTime};

use crate::clue::Signature;
use crate::review::Runs;
use crate::simulation::{Hazard, Simulation};
use crate::{Attempt, Choice, Contradiction, Drill, Entry, LENGTH_S, Leftover, Monitoring, Order, Review, Risk};

/// A lost write counts as this many failed requests, because its client was told that it had succeeded.
pub(crate) const LOST_WRITE_WEIGHT: u64 = 20;
/// How long after the alert the reference response begins. It is short, because players can pause to think.
pub const REACTION_S: u32 = 5;

/// A finished run.
#[derive(Clone, Debug)]
pub struct Outcome {
    pub failed_requests: u64,
    pub lost_writes: u64,
    /// The writes that were lost up to each second.
    pub lost_by_second: Vec<u32>,
    pub leftovers: Vec<Leftover>,
    /// The senders and receivers behind [`Leftover::Network`].
    pub cut_links: Vec<(MachineId, MachineId)>,
    /// The dangerous orders, by their index in the journal.
    pub hazards: Vec<(usize, Hazard)>,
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
        Self::of_orders(Simulation::new(drill, &drill.scenario), alert_s, after_s, orders)
    }

    fn of_orders(mut simulation: Simulation, alert_s: u32, after_s: u32, orders: &[Order]) -> Self {
        simulation.run_until(alert_s + after_s);
        for order in orders {
            simulation.give(order.clone());
        }
        simulation.finish(alert_s + LENGTH_S)
    }

    pub fn harm(&self) -> u64 {
        self.failed_requests + LOST_WRITE_WEIGHT * self.lost_writes
    }

    /// The avoided share is cubed. Otherwise, trying one action after another would cost only a few points.
    pub(crate) fn response_points(&self, nothing: &Self, reference: &Self) -> u32 {
        let avoidable = nothing.harm().saturating_sub(reference.harm()).max(1);
        let avoided = nothing.harm().saturating_sub(self.harm()).min(avoidable);
        (u128::from(Score::FULL.response) * u128::from(avoided).pow(3) / u128::from(avoidable).pow(3)) as u32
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
    /// The points that [risks](Risk) have cost.
    pub safety: u32,
}

impl Score {
    /// The most points for each part, and the cost of one hint.
    pub const FULL: Self = Self { response: 60, cause: 15, place: 10, prevention: 15, hints: 5, safety: 0 };

    pub fn total(self) -> u32 {
        (self.response + self.cause + self.place + self.prevention).saturating_sub(self.hints + self.safety)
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
    pub review: Review,
    /// What rules out the cause that the player named, if that is wrong and its clues don't fit.
    pub(crate) contradiction: Option<Contradiction>,
}

impl Debrief {
    pub(crate) fn new(drill: Drill, at_alert: &Simulation, attempt: Attempt, player: Outcome) -> Self {
        let (alert_s, end_s) = (at_alert.now_s(), at_alert.now_s() + LENGTH_S);
        let nothing = if player.journal.is_empty() { player.clone() } else { at_alert.clone().finish(end_s) };
        let reference = Outcome::of_orders(at_alert.clone(), alert_s, REACTION_S, &drill.response);
        let chosen = drill.preventions.iter().find(|(choice, _)| Some(&choice.id) == attempt.prevention.as_ref());
        let prevented =
            chosen.map(|(choice, scenario)| (choice.clone(), Simulation::new(&drill, scenario).finish(end_s)));
        let review =
            Runs { drill: &drill, at_alert, player: &player, nothing: &nothing, reference: &reference }.review();
        let named = attempt.diagnosis.as_ref().map(|it| &it.cause).filter(|cause| **cause != drill.cause.id);
        let named = drill.ticket.possible_answers().into_iter().find(|kind| Some(&kind.name) == named);
        let contradiction =
            named.and_then(Signature::of).and_then(|it| it.contradiction(&nothing.monitoring, alert_s + REACTION_S));
        Self { drill, alert_s, attempt, player, nothing, reference, prevented, review, contradiction }
    }

    /// Returns the points for a run's response: none for the harm of doing nothing, and all for that of the reference.
    pub fn response_points(&self, outcome: &Outcome) -> u32 {
        outcome.response_points(&self.nothing, &self.reference)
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
            safety: if self.drill.ticket.scores_safety() {
                self.review.risks.iter().map(Risk::points).sum()
            } else {
                0
            },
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
