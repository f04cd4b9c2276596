//! Which links a figure draws, and their labels and arrowheads.
//!
//! Minimal, plain and labelled pictures leave out the links that the present roles don't use. `roles` says what each link
//! carries, and `labels` finds room for the words.

mod labels;
mod roles;
#[cfg(test)]
mod tests;

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{LinkRule, Target};
use ha_lab_sim::MachineId;

pub use self::labels::WireLabel;
use self::labels::{Caption, arrowhead};
use self::roles::{Flow, Payload, Roles};
use super::layout::Link;
use super::{LinkState, Picture, View, WireState};
use crate::lesson::either;

/// Returns what a link carries, the most important first.
fn flows(roles: &Roles, link: &Link) -> Vec<Flow> {
    let both_ways = link.pairs.iter().flat_map(|&(a, b)| [roles.flow(a, b), roles.flow(b, a)]);
    let mut flows = ha_lab_systems::sort::distinct(both_ways.flatten());
    if let Some(first) = flows.first().map(|flow| flow.payload) {
        flows.retain(|flow| flow.payload == first);
    }
    flows
}

/// Whether a rule applies to a link. One that carries nothing has no direction.
fn applies(player: &Player, rule: &LinkRule, link: &Link, flows: &[Flow]) -> bool {
    let has = |targets: &[Target], machine: MachineId| {
        targets.is_empty() || targets.iter().any(|target| player.run().resolve(*target) == Ok(machine))
    };
    let joins = |from, to| has(&rule.from, from) && has(&rule.to, to);
    if flows.is_empty() {
        return rule.carries.is_none() && link.pairs.iter().any(|&(a, b)| joins(a, b) || joins(b, a));
    }
    flows.iter().any(|flow| rule.carries.is_none_or(|traffic| flow.payload.is(traffic)) && joins(flow.from, flow.to))
}

impl<'a> View<'a> {
    /// Whether the picture leaves out unused links. A picture with buttons has them all, so that they can be cut.
    fn omits_links(self) -> bool {
        self.stage.is_minimal()
            || self.stage.subset.has_labels
            || !self.has_buttons && self.player.scenario().view.plain
    }

    fn rules(self) -> &'a [LinkRule] {
        self.player.scenario().view.links.as_deref().filter(|_| self.stage.subset.has_labels).unwrap_or_default()
    }

    /// Returns the indexes of the author's rules that apply to a link of this stage.
    pub fn applied_link_rules(self) -> Vec<usize> {
        let (roles, rules) = (Roles::of(self.player), self.rules());
        let is_applied =
            |rule| self.stage.links.iter().any(|link| applies(self.player, rule, link, &flows(&roles, link)));
        (0..rules.len()).filter(|index| is_applied(&rules[*index])).collect()
    }

    fn is_left_out(self, roles: &Roles, link: &Link) -> bool {
        let flows = flows(roles, link);
        let is_hidden = self.rules().iter().any(|rule| rule.hide && applies(self.player, rule, link, &flows));
        let is_unused = flows.is_empty() && !link.net && !link.pairs.iter().any(|&(a, b)| roles.is_on_standby(a, b));
        (is_hidden || is_unused) && LinkState::of(self.player.world(), self.stage, link) == LinkState::Up
    }

    /// Returns the pairs of machines whose messages have no link to travel on.
    pub(super) fn pairs_left_out(self) -> Vec<(MachineId, MachineId)> {
        if !self.omits_links() {
            return Vec::new();
        }
        let roles = Roles::of(self.player);
        let left_out = self.stage.links.iter().filter(|link| self.is_left_out(&roles, link));
        left_out.flat_map(|link| &link.pairs).flat_map(|&(a, b)| [(a, b), (b, a)]).collect()
    }

    /// Removes the unused links from a picture, and labels the others if the author has asked for that.
    pub(super) fn explain_links(self, picture: &mut Picture) {
        if !self.omits_links() {
            return;
        }
        let (roles, world, mut captions) = (Roles::of(self.player), self.player.world(), Vec::new());
        picture.wires.retain(|wire| !self.is_left_out(&roles, &self.stage.links[wire.link]));
        for (index, wire) in picture.wires.iter_mut().enumerate() {
            let link = &self.stage.links[wire.link];
            let mut flows = flows(&roles, link);
            flows.retain(|flow| [flow.from, flow.to].iter().all(|end| world.machine(*end).status().has_process()));
            let Some(&first) = flows.first().filter(|_| wire.state != WireState::Cut) else { continue };
            if wire.state == WireState::Idle
                && (first.payload <= Payload::Requests || first.payload == Payload::CacheLookups)
                && self.stage.service.is_none()
            {
                wire.state = WireState::Used;
            }
            // The manager's servers share the network's line, which has no direction.
            let is_on_network = link.net && self.stage.reduced.is_none();
            if !self.stage.subset.has_labels || is_on_network && world.config().layout.deciders().contains(&link.ends.0)
            {
                continue;
            }
            match wire.state {
                WireState::Idle if !is_on_network => wire.state = WireState::Labelled,
                WireState::Used if first.payload == Payload::Reads => wire.state = WireState::Reads,
                _ => {}
            }
            let own = self.stage.rect(link.ends.0).centre();
            let starts_at_own = link.path.at(0.0).0.distance(own) < link.path.at(1.0).0.distance(own);
            let is_own = |machine| link.pairs.iter().any(|(near, _)| *near == machine);
            let ends = ha_lab_systems::sort::distinct(flows.iter().map(|flow| is_own(flow.from) == starts_at_own));
            wire.heads = ends.into_iter().map(|is_at_end| arrowhead(&link.path, is_at_end)).collect();
            let mut rules =
                self.rules().iter().filter(|rule| rule.label.is_some() && applies(self.player, rule, link, &flows));
            let text = match rules.next_back().and_then(|rule| rule.label.as_ref()) {
                Some(label) => either(self.lang, label).trim().to_owned(),
                None => self.names.reword(self.lang, first.payload.label(self.lang)).into_owned(),
            };
            captions.extend((!text.is_empty()).then_some(Caption { wire: index, text, flow: first }));
        }
        labels::place(self, picture, &captions);
    }
}
