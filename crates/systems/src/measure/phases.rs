//! The breakdown of an outage: detection, decision, fencing, replay, promotion, redirection.

use ha_lab_sim::{Micros, SimTime};

use super::promotions::Promotion;

/// The phases of an outage, in order. They add up to exactly its duration.
///
/// A phase is 0 if its milestone is missing or came before the previous one. Failed attempts count in `decide_us`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Phases {
    /// Until the future master suspected the old one.
    pub detect_us: Micros,
    /// Until the new master was chosen.
    pub decide_us: Micros,
    /// Until the old master could not write any more.
    pub fence_us: Micros,
    /// Until the new master had applied the writes that it had only received.
    pub replay_us: Micros,
    /// Until the new master was serving.
    pub promote_us: Micros,
    /// Until clients were routed to the new master.
    pub redirect_us: Micros,
    /// Until clients got responses again.
    pub resume_us: Micros,
    /// Time that no promotion explains: waiting for the fault to be repaired.
    pub repair_us: Micros,
}

impl Phases {
    /// Returns the duration of the whole outage.
    pub fn sum_us(&self) -> Micros {
        self.detect_us
            + self.decide_us
            + self.fence_us
            + self.replay_us
            + self.promote_us
            + self.redirect_us
            + self.resume_us
            + self.repair_us
    }

    /// Breaks down an outage that ends because requests go around a failed load balancer or app server.
    pub(super) fn of_detour(started: SimTime, ended: SimTime, noticed: Option<SimTime>) -> Self {
        let noticed = noticed.unwrap_or(ended).clamp(started, ended);
        Self { detect_us: noticed.since(started), redirect_us: ended.since(noticed), ..Self::default() }
    }

    /// Breaks an outage down into phases.
    ///
    /// - If a standby was promoted, its milestones give the phases.
    /// - If the old master became master again, the time until it restarted is repair, followed by its milestones. If
    ///   it never stopped and held no election (it restored a backup), all time until it was master again is repair.
    /// - If no node became master, there is detection if any node noticed, and then repair.
    pub(super) fn of(
        started: SimTime,
        ended: SimTime,
        promotion: Option<&Promotion>,
        noticed: Option<SimTime>,
    ) -> Self {
        let mut reached = started;
        let mut until = |milestone: Option<SimTime>| {
            let next = milestone.map_or(reached, |at| at.clamp(reached, ended));
            let elapsed = next.since(reached);
            reached = next;
            elapsed
        };
        let Some(promotion) = promotion else {
            return Self { detect_us: until(noticed), repair_us: until(Some(ended)), ..Self::default() };
        };
        let repair_us = if promotion.from == Some(promotion.to) {
            let without_election = promotion.decided.is_none().then_some(promotion.at);
            until(promotion.up.filter(|up| *up >= started).or(without_election))
        } else {
            0
        };
        Self {
            repair_us,
            detect_us: until(promotion.suspected),
            decide_us: until(promotion.decided),
            fence_us: until(promotion.fenced),
            replay_us: until(promotion.replayed),
            promote_us: until(Some(promotion.at)),
            redirect_us: until(promotion.routed),
            resume_us: until(Some(ended)),
        }
    }
}
