//! Tries the debrief's advice before it is given, so that following it never lowers the score.

use crate::review::{Runs, is_worse};
use crate::{Hazard, Order, Outcome, Refusal, Review, Risk, Verb};

/// What the debrief may advise.
#[derive(Clone, Debug, Default)]
pub struct Advice {
    /// The journal's indexes of the actions without which the score is lower, whatever their verdicts.
    pub needed: Vec<usize>,
    /// The masters to fence before the promotion that replaced them.
    pub(crate) fence_first: Vec<String>,
    /// The journal's index of a switchover that the master's disk stopped, and the order to give in its place.
    pub instead: Option<(usize, Order)>,
}

impl Runs<'_> {
    /// Returns the points for a run's response, less those for these risks.
    fn points(&self, run: &Outcome, risks: &[Risk]) -> i64 {
        let safety: u32 = risks.iter().filter(|_| self.drill.ticket.scores_safety()).map(Risk::points).sum();
        i64::from(run.response_points(self.nothing, self.reference)) - i64::from(safety)
    }

    /// Returns a lower bound of a run's points. It takes a replay to justify an interruption, so only `candidates` are tried.
    pub(crate) fn least_points(&self, run: &Outcome, candidates: &[&Order]) -> i64 {
        let has_helped = |index: usize| {
            candidates.contains(&&run.journal[index].order)
                && is_worse(&Runs { player: run, ..*self }.without(&[index]), run)
        };
        self.points(run, &self.risks(run, &has_helped))
    }

    /// `least_without` has the [least points](Self::least_points) without each reviewed action, and without candidates.
    pub fn advice(&self, review: &Review, least_without: &[i64]) -> Advice {
        let (journal, own) = (&self.player.journal, self.points(self.player, &review.risks));
        let interruptions = self.player.hazards.iter().filter(|(_, hazard)| *hazard == Hazard::Interrupts);
        let mut justified: Vec<&Order> = interruptions.map(|(index, _)| &journal[*index].order).collect();
        justified.retain(|order| {
            self.drill.ticket.scores_safety()
                && !self.drill.response.contains(order)
                && !review.risks.contains(&Risk::Needless((*order).clone()))
        });
        let holds = |index: usize, orders: &[Order]| {
            let run = self.replay(&|at, order| if at == index { orders.to_vec() } else { vec![order.clone()] });
            self.least_points(&run, &justified) >= own
        };
        let is_needed = |index: &usize| least_without[*index] < own && (justified.is_empty() || !holds(*index, &[]));
        let mut advice = Advice { needed: (0..least_without.len()).filter(is_needed).collect(), ..Advice::default() };
        let mut tried = Vec::new();
        for (index, hazard) in &self.player.hazards {
            if let Hazard::Unfenced { master, .. } = hazard
                && !tried.contains(&master)
            {
                tried.push(master);
                if holds(*index, &[Order::new(Verb::Fence, master), journal[*index].order.clone()]) {
                    advice.fence_first.push(master.clone());
                }
            }
        }
        let stopped = journal.iter().position(|entry| entry.refusal == Some(Refusal::MasterDisk));
        let cure = self.drill.response.iter().find(|order| [Verb::FreeDisk, Verb::Fence].contains(&order.verb));
        advice.instead = stopped.zip(cure.cloned()).filter(|(index, cure)| holds(*index, std::slice::from_ref(cure)));
        advice
    }
}
