//! The chosen event: marked everywhere, with what led to it.

use std::rc::Rc;

use ha_lab_engine::moment::Shown;
use ha_lab_engine::why::{self, Cause};
use ha_lab_systems::ha::Part;
use ha_lab_view::spacetime::Where;

use super::Lab;

impl Lab {
    /// Chooses an event of the trace and goes to its moment; or lets go of the one that is chosen.
    #[inline(never)]
    pub fn choose(&mut self, order: Option<u64>) {
        self.lit = order.map(|order| why::chain(&self.player, order)).unwrap_or_default().into();
        match self.lit.first().copied() {
            Some(cause) => self.look_at(&cause),
            None => self.chosen = None,
        }
    }

    /// Marks the event and the outage of a link. Playhead and selection stay as the link has them.
    #[inline(never)]
    pub(super) fn mark(&mut self, shown: &Shown) {
        self.incident = shown.outage;
        if let Some(order) = shown.event.filter(|order| *order < self.player.world().events()) {
            self.lit = why::chain(&self.player, order).into();
            self.chosen = self.lit.first().map(|cause| cause.order);
            self.chosen_on = self.player.branch();
            self.asks_why = shown.why;
        }
    }

    /// Goes on to another event of the same chain, which stays as it is.
    #[inline(never)]
    pub fn follow(&mut self, order: u64) {
        let link = self.lit.iter().find(|cause| cause.order == order).copied();
        if let Some(cause) = link {
            self.look_at(&cause);
        }
    }

    fn look_at(&mut self, cause: &Cause) {
        self.pace.playing = false;
        self.go(cause.at);
        self.chosen = Some(cause.order);
        self.chosen_on = self.player.branch();
        // Whose state machine shows what happened.
        if let Where::Lane(machine) = Where::of(&cause.event)
            && matches!(self.part(machine), Part::Data(_) | Part::Member(_))
        {
            self.selected = machine;
        }
    }

    /// The link that is chosen.
    pub fn chosen_link(&self) -> Option<&Cause> {
        self.lit.iter().find(|cause| Some(cause.order) == self.chosen)
    }

    /// In another course of events there is no such event.
    pub fn keep_chosen(&mut self) {
        if self.chosen.is_none() || self.player.branch() != self.chosen_on {
            self.chosen = None;
            self.lit = Rc::default();
        }
    }
}
