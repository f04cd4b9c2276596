//! The drawn network links: their state, and cutting and repairing them with a click.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::SimTime;
use ha_lab_systems::ha::Impact;
use ha_lab_view::stage::layout::Link;
use ha_lab_view::stage::{LinkState, is_cut_at_far_end};

use super::Lab;

/// Whether two consecutive actions come from one click. A click on a link cuts or repairs every pair of machines that uses the link,
/// and a fault can cancel the schedule.
pub(super) fn are_one_click(one: &(SimTime, Action), other: &(SimTime, Action)) -> bool {
    let cuts = |action: &Action| matches!(action, Action::Cut { .. });
    let repairs = |action: &Action| {
        action.impact() == Impact::Repair || matches!(action, Action::Ready { .. } | Action::Scale { .. })
    };
    one.0 == other.0 && (cuts(&one.1) && cuts(&other.1) || repairs(&one.1) && repairs(&other.1))
        || Player::is_cancellation_by(one, other)
}

impl Lab {
    /// Returns whether a link of the plan works.
    pub fn link_state(&self, link: &Link) -> LinkState {
        LinkState::of(self.player.world(), &self.plan, link)
    }

    /// Cuts the link with this index in the plan, or repairs it.
    pub fn toggle_link(&mut self, index: usize) {
        let Some(link) = self.plan.links.get(index).cloned() else { return };
        let repairs = self.link_state(&link) != LinkState::Up;
        let layout = self.player.world().config().layout.clone();
        for &(from, to) in &link.pairs {
            // A machine that is cut off at its own link stays cut off.
            if repairs && is_cut_at_far_end(self.player.world(), &self.plan, &link, (from, to)) && link.pairs.len() > 1
            {
                continue;
            }
            let (from, to) = (Target::of(&layout, from), Target::of(&layout, to));
            let (both_ways, between) = (true, (from, to));
            let actions = if repairs {
                vec![
                    Action::Mend { from, to, both_ways },
                    Action::Loss { between, ppm: 0 },
                    Action::Delay { between, latency_us: 0, jitter_us: 0 },
                ]
            } else {
                vec![Action::Cut { from, to, both_ways }]
            };
            for action in actions {
                if self.player.can(&action).is_ok() {
                    self.act(action);
                }
            }
        }
    }
}
