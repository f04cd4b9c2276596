//! The drawn network links: their state, and cutting and repairing them with a click.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::{MachineId, SimTime};
use ha_lab_view::Link;

use super::Lab;

/// Whether two consecutive actions come from one click. A click on a link cuts or repairs every pair of machines that uses the link,
/// and a fault can cancel the schedule.
pub(super) fn are_one_click(one: &(SimTime, Action), other: &(SimTime, Action)) -> bool {
    let cuts = |action: &Action| matches!(action, Action::Cut { .. });
    let repairs = |action: &Action| {
        matches!(
            action,
            Action::Mend { .. } | Action::Loss { ppm: 0, .. } | Action::Delay { latency_us: 0, jitter_us: 0, .. }
        )
    };
    one.0 == other.0 && (cuts(&one.1) && cuts(&other.1) || repairs(&one.1) && repairs(&other.1))
        || Player::is_cancellation_by(one, other)
}

impl Lab {
    /// Whether no pair of machines that uses the link can communicate, in either direction.
    pub fn is_cut(&self, link: &Link) -> bool {
        let network = self.player.world().network();
        !link.pairs.iter().any(|(a, b)| network.passes(*a, *b) || network.passes(*b, *a))
    }

    /// Returns whether a link is cut, and whether it is impaired in another way.
    pub fn link_state(&self, link: &Link) -> (bool, bool) {
        let network = self.player.world().network();
        let is_healthy = |(a, b): &(MachineId, MachineId)| {
            let works = |a, b| network.passes(a, b) && !network.link(a, b).is_impaired();
            works(*a, *b) && works(*b, *a)
        };
        let is_cut = self.is_cut(link);
        (is_cut, !is_cut && !link.pairs.iter().all(|pair| is_healthy(pair) || self.is_cut_at_far_end(link, *pair)))
    }

    /// Whether a pair on a link to the shared network is cut at the other machine's link.
    fn is_cut_at_far_end(&self, link: &Link, (a, b): (MachineId, MachineId)) -> bool {
        let other = if link.ends.0 == a { b } else { a };
        let far = self.plan.links.iter().find(|link| link.net && link.ends.0 == other);
        link.net && far.is_some_and(|far| self.is_cut(far))
    }

    /// Cuts the link with this index in the plan, or repairs it.
    pub fn toggle_link(&mut self, index: usize) {
        let Some(link) = self.plan.links.get(index).cloned() else { return };
        let (is_cut, is_impaired) = self.link_state(&link);
        let repairs = is_cut || is_impaired;
        let layout = self.player.world().config().layout.clone();
        for &(from, to) in &link.pairs {
            // A machine that is cut off at its own link stays cut off.
            if repairs && self.is_cut_at_far_end(&link, (from, to)) && link.pairs.len() > 1 {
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
