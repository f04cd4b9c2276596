//! An outage taken apart: detection, decision, fencing, promotion, redirection.

use super::promotions::Promotion;
use crate::sim::{Micros, SimTime};

/// The parts of an outage, in order; together they are exactly the outage.
///
/// A part is 0 when its milestone is missing or came before the one ahead of it. Attempts that failed count in
/// `decide_us`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Phases {
    /// Until the later master suspected the old one.
    pub detect_us: Micros,
    /// Until it was decided that it takes over.
    pub decide_us: Micros,
    /// Until the old master could not write any more.
    pub fence_us: Micros,
    /// Until it had replayed its log and was master.
    pub promote_us: Micros,
    /// Until the clients were sent to it.
    pub redirect_us: Micros,
    /// Until they got answers again.
    pub resume_us: Micros,
    /// What no promotion explains: the time until what was broken was mended.
    pub repair_us: Micros,
}

impl Phases {
    /// The whole outage.
    pub fn sum_us(&self) -> Micros {
        self.detect_us
            + self.decide_us
            + self.fence_us
            + self.promote_us
            + self.redirect_us
            + self.resume_us
            + self.repair_us
    }

    /// Takes an outage apart.
    ///
    /// - A standby was promoted: its milestones.
    /// - The master itself became master anew: until it ran again is repair, then its milestones. If it never
    ///   stopped running, nor asked anybody (it restored a backup), until it was master again is repair.
    /// - Nobody became master: detection if anybody noticed, then repair.
    pub(super) fn of(
        started: SimTime,
        ended: SimTime,
        promotion: Option<&Promotion>,
        noticed: Option<SimTime>,
    ) -> Self {
        let mut reached = started;
        let mut until = |milestone: Option<SimTime>| {
            let next = milestone.map_or(reached, |at| at.clamp(reached, ended));
            let passed = next.since(reached);
            reached = next;
            passed
        };
        let Some(promotion) = promotion else {
            return Self { detect_us: until(noticed), repair_us: until(Some(ended)), ..Self::default() };
        };
        let repair_us = if promotion.from == Some(promotion.to) {
            let alone = promotion.decided.is_none().then_some(promotion.at);
            until(promotion.up.filter(|up| *up >= started).or(alone))
        } else {
            0
        };
        Self {
            repair_us,
            detect_us: until(promotion.suspected),
            decide_us: until(promotion.decided),
            fence_us: until(promotion.fenced),
            promote_us: until(Some(promotion.at)),
            redirect_us: until(promotion.routed),
            resume_us: until(Some(ended)),
        }
    }
}
