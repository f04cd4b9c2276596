//! What each of the player's actions did, found by replaying the incident without it, and what was unsafe.

use crate::advice::Advice;
use crate::simulation::{Hazard, Simulation};
use crate::{Drill, Leftover, Order, Outcome, Progress, Verb};

/// The most actions that are replayed, which bounds the time for a debrief.
pub(crate) const MAX_REVIEWED: usize = 20;
/// A difference in harm counts if it exceeds both of these. Any action changes the timing of a few requests.
const NOISE_REQUESTS: u64 = 10;
const NOISE_PERCENT: u64 = 2;

/// The effect of one action.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    Helped,
    /// It helped, but other actions would have made up for it.
    Redundant,
    /// It made no difference to the requests, but repaired this.
    Repaired(Leftover),
    /// It fenced a machine that turned out to be dead, before a promotion.
    Precaution,
    NoEffect,
    /// It made no difference to the requests, but left this behind.
    Left(Leftover),
    Harmed,
}

/// The failed requests and the lost writes of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Cost {
    pub failed_requests: u64,
    pub lost_writes: u64,
}

/// An action's verdict, with the run without it.
#[derive(Clone, Debug)]
pub struct Effect {
    pub verdict: Verdict,
    pub without: Cost,
    /// How long the next action had to wait for it.
    pub delay_s: u32,
}

/// Something that costs points for safety.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Risk {
    /// This order interrupted a healthy machine, and the outage would have ended as well without it.
    Needless(Order),
    /// A node was promoted while this master wasn't fenced.
    Unfenced {
        master: String,
        was_alive: bool,
    },
    Left(Leftover),
}

#[derive(Clone, Debug, Default)]
pub struct Review {
    /// The effect of each entry of the journal, up to [`MAX_REVIEWED`].
    pub effects: Vec<Effect>,
    /// The run without any of the actions that are [redundant](Verdict::Redundant) or didn't help.
    pub without_redundant: Cost,
    pub risks: Vec<Risk>,
    pub(crate) advice: Advice,
}

impl Risk {
    pub fn points(&self) -> u32 {
        match self {
            Self::Left(Leftover::TwoMasters | Leftover::NoMaster) => 20,
            Self::Needless(order) if order.verb == Verb::Fence => 15,
            Self::Unfenced { .. } => 10,
            Self::Needless(_) | Self::Left(_) => 5,
        }
    }
}

impl Cost {
    fn of(outcome: &Outcome) -> Self {
        Self { failed_requests: outcome.failed_requests, lost_writes: outcome.lost_writes }
    }
}

pub(crate) fn is_worse(run: &Outcome, other: &Outcome) -> bool {
    run.harm() > other.harm() + NOISE_REQUESTS.max(run.harm() * NOISE_PERCENT / 100)
}

/// The runs of a drill that a review compares.
pub struct Runs<'a> {
    pub drill: &'a Drill,
    pub(crate) at_alert: &'a Simulation,
    pub player: &'a Outcome,
    pub nothing: &'a Outcome,
    pub reference: &'a Outcome,
}

impl Runs<'_> {
    pub fn review(&self) -> Review {
        let count = self.player.journal.len().min(MAX_REVIEWED);
        let (effects, least_without): (_, Vec<i64>) = (0..count).map(|index| self.effect(index)).unzip();
        let mut review = Review { effects, ..Review::default() };
        self.find_redundant(&mut review);
        let has_helped = |index: usize| review.effects.get(index).is_none_or(|it| it.verdict == Verdict::Helped);
        review.risks = self.risks(self.player, &has_helped);
        review.advice = self.advice(&review, &least_without);
        review
    }

    /// Replays the player's run without some of its orders. The others are given at the same times, so they may start sooner.
    pub fn without(&self, omitted: &[usize]) -> Outcome {
        if omitted.len() == self.player.journal.len() {
            return self.nothing.clone();
        }
        self.replay(&|index, order| Vec::from_iter((!omitted.contains(&index)).then(|| order.clone())))
    }

    /// Replays the player's run with the orders that `replace` returns for each index and order of the journal.
    pub fn replay(&self, replace: &dyn Fn(usize, &Order) -> Vec<Order>) -> Outcome {
        let mut simulation = self.at_alert.clone();
        for (index, entry) in self.player.journal.iter().enumerate() {
            for order in replace(index, &entry.order) {
                simulation.run_until(entry.given_s);
                simulation.give(order);
            }
        }
        simulation.finish(self.player.monitoring.now_s())
    }

    /// Returns an action's effect, and the least points without it.
    fn effect(&self, index: usize) -> (Effect, i64) {
        let (player, without) = (self.player, self.without(&[index]));
        let (entry, later) = (&player.journal[index], &player.journal[index + 1..]);
        let only_in =
            |run: &Outcome, other: &Outcome| run.leftovers.iter().find(|it| !other.leftovers.contains(it)).cloned();
        let precedes_promotion = later.iter().any(|later| later.order.verb == Verb::Promote);
        let verdict = match (only_in(player, &without), only_in(&without, player)) {
            _ if entry.order.verb == Verb::Fence && entry.progress == Progress::NoChange && precedes_promotion => {
                Verdict::Precaution
            }
            _ if is_worse(&without, player) => Verdict::Helped,
            _ if is_worse(player, &without) => Verdict::Harmed,
            (Some(left), _) => Verdict::Left(left),
            (_, Some(repaired)) => Verdict::Repaired(repaired),
            _ => Verdict::NoEffect,
        };
        let next = later.first().zip(without.journal.get(index)).filter(|(next, sooner)| next.order == sooner.order);
        let delay_s = next.map_or(0, |(next, sooner)| next.done_s.saturating_sub(sooner.done_s));
        (Effect { verdict, without: Cost::of(&without), delay_s }, self.least_points(&without, &[]))
    }

    /// Finds the actions that seem useless only because each makes up for the other.
    fn find_redundant(&self, review: &mut Review) {
        let is_idle = |index: &usize| {
            !matches!(review.effects[*index].verdict, Verdict::Helped | Verdict::Precaution)
                && self.player.journal[*index].progress == Progress::Done
        };
        let idle: Vec<usize> = (0..review.effects.len()).filter(is_idle).collect();
        let Some(none) = (idle.len() > 1).then(|| self.without(&idle)).filter(|none| is_worse(none, self.player))
        else {
            return;
        };
        let suffices = |index: &usize| {
            let others: Vec<usize> = idle.iter().copied().filter(|other| other != index).collect();
            let alone = self.without(&others);
            is_worse(&none, &alone) && 2 * alone.harm() <= none.harm() + self.player.harm()
        };
        let sufficient: Vec<usize> = idle.iter().copied().filter(suffices).collect();
        // If none suffices alone, several combinations do.
        for index in if sufficient.is_empty() { &idle } else { &sufficient } {
            review.effects[*index].verdict = Verdict::Redundant;
        }
        review.without_redundant = Cost::of(&none);
    }

    /// Returns a run's risks. `has_helped` takes an index of its journal.
    pub fn risks(&self, run: &Outcome, has_helped: &dyn Fn(usize) -> bool) -> Vec<Risk> {
        let (drill, mut risks) = (self.drill, Vec::new());
        for (index, hazard) in &run.hazards {
            let order = &run.journal[*index].order;
            let is_justified = drill.response.contains(order) || has_helped(*index);
            risks.extend(match hazard {
                Hazard::Interrupts => (!is_justified).then(|| Risk::Needless(order.clone())),
                Hazard::Unfenced { master, was_alive } => {
                    Some(Risk::Unfenced { master: master.clone(), was_alive: *was_alive })
                }
            });
        }
        let is_unsafe = |leftover: &&Leftover| match leftover {
            _ if self.reference.leftovers.contains(leftover) => false,
            Leftover::TwoMasters | Leftover::NoMaster => true,
            Leftover::Off(place) | Leftover::Drained(place) => {
                !drill.places.contains(place) && !self.nothing.leftovers.contains(leftover)
            }
            _ => false,
        };
        risks.extend(run.leftovers.iter().filter(is_unsafe).cloned().map(Risk::Left));
        risks
    }
}
