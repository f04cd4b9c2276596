//! The drawn wires: what is wrong with them, and cutting and mending them by a click.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::{MachineId, SimTime};
use ha_lab_view as view;

use super::Lab;

/// Whether a click on a link did both: it cuts every pair that talks over the link, or mends all that is wrong between them.
pub fn are_one_click(one: &(SimTime, Action), other: &(SimTime, Action)) -> bool {
    let cuts = |action: &Action| matches!(action, Action::Cut { .. });
    let mends = |action: &Action| {
        matches!(
            action,
            Action::Mend { .. } | Action::Loss { ppm: 0, .. } | Action::Delay { latency_us: 0, jitter_us: 0, .. }
        )
    };
    one.0 == other.0 && (cuts(&one.1) && cuts(&other.1) || mends(&one.1) && mends(&other.1))
}

impl Lab {
    /// Whether every pair that talks over a link is cut, and whether anything else is wrong with it.
    pub fn link_state(&self, link: &view::Link) -> (bool, bool) {
        let network = self.player.world().network();
        let passes = |(a, b): &(MachineId, MachineId)| network.passes(*a, *b) || network.passes(*b, *a);
        let is_whole = |(a, b): &(MachineId, MachineId)| {
            let fine = |a, b| network.passes(a, b) && !network.link(a, b).is_impaired();
            fine(*a, *b) && fine(*b, *a)
        };
        let is_cut = !link.pairs.iter().any(passes);
        (is_cut, !is_cut && !link.pairs.iter().all(|pair| is_whole(pair) || self.is_cut_beyond(link, *pair)))
    }

    /// Whether a pair on a link to the common network is cut where the other one meets it.
    #[inline(never)]
    fn is_cut_beyond(&self, link: &view::Link, (a, b): (MachineId, MachineId)) -> bool {
        let network = self.player.world().network();
        let passes = |(a, b): &(MachineId, MachineId)| network.passes(*a, *b) || network.passes(*b, *a);
        let other = if link.ends.0 == a { b } else { a };
        let beyond = self.plan.links.iter().find(|link| link.net && link.ends.0 == other);
        link.net && beyond.is_some_and(|link| !link.pairs.iter().any(passes))
    }

    /// Cuts a link, or mends it.
    pub fn toggle(&mut self, index: usize) {
        let Some(link) = self.plan.links.get(index).cloned() else { return };
        let (is_cut, impaired) = self.link_state(&link);
        let layout = self.player.world().config().layout.clone();
        for (from, to) in link.pairs.clone() {
            // Who is cut off on the other side stays so.
            if (is_cut || impaired) && self.is_cut_beyond(&link, (from, to)) && link.pairs.len() > 1 {
                continue;
            }
            let (from, to) = (Target::of(&layout, from), Target::of(&layout, to));
            let (both_ways, between) = (true, (from, to));
            let actions = if is_cut || impaired {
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
