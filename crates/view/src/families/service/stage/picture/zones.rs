//! The zones and the links between them, each with the action of its button.

use ha_lab_engine::scenario::Action;
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Node;
use ha_lab_systems::ha::service::Tier;
use ha_lab_text::families::service::stage as say;
use ha_lab_text::{length, zone_choice};

use super::{Label, Source, fits};
use crate::drawing::geometry::Rect;
use crate::export::figure::TextStyle;
use crate::families::service::stage::measures::{BUTTON, LABEL_HEIGHT};
use crate::families::service::stage::{ZoneBox, ZoneLinkBox};
use crate::stage::card::node::Health;
use crate::stage::partition::Heading;

/// A zone.
#[derive(Clone, Debug)]
pub struct Zone {
    /// Its index in `network.zones`.
    pub index: u8,
    /// Its bounds.
    pub rect: Rect,
    /// The bounds of its texts and buttons.
    pub label: Rect,
    /// Its name.
    pub name: Label,
    /// Its state if that is unusual, such as the votes on its side of a partition, and its region if that fits too.
    pub note: Label,
    /// Whether all of its machines are down.
    pub is_down: bool,
    /// Whether its side of a partition has a majority.
    pub has_majority: Option<bool>,
    /// The action that fails or restores it, with a description. `None` if it has no machines.
    pub toggle: Option<(Action, String)>,
    /// The action that moves all traffic to it, or back to all zones, with a description. `None` if nothing can move traffic there.
    pub traffic: Option<(Action, String)>,
}

impl Zone {
    /// Whether its name, note and buttons are side by side, instead of one below the other.
    pub fn is_row(&self) -> bool {
        self.label.h <= BUTTON
    }

    /// Whether its name shares a row with a small button, above its note.
    pub fn is_dense(&self) -> bool {
        is_dense(self.label)
    }
}

fn is_dense(label: Rect) -> bool {
    BUTTON < label.h && label.h < LABEL_HEIGHT
}

/// The link between two zones.
#[derive(Clone, Debug)]
pub struct ZoneLink {
    /// Where it is.
    pub place: ZoneLinkBox,
    /// Its latency or state, after the zones' names unless its place shows them.
    pub label: Label,
    /// Whether nothing passes.
    pub is_cut: bool,
    /// The action that cuts or reconnects it, with a description. `None` if a zone is empty.
    pub toggle: Option<(Action, String)>,
}

impl Source<'_> {
    /// Returns a zone's name as a heading.
    pub(super) fn zone_name(&self, zone: u8) -> String {
        let geography = self.player.scenario().network.geography.as_ref();
        let own =
            geography.and_then(|geography| geography.zones.get(usize::from(zone))).filter(|own| !own.name.is_empty());
        own.map_or_else(|| zone_choice(self.lang, usize::from(zone) + 1, &[]), |own| own.name.clone())
    }

    pub(super) fn zone(&self, place: &ZoneBox) -> Zone {
        let (lang, layout, zone) = (self.lang, &self.world.config().layout, place.zone);
        let servers: Vec<MachineId> =
            place.machines.iter().copied().filter(|id| !layout.clients.contains(id)).collect();
        let is_down = !servers.is_empty()
            && servers.iter().all(|id| Health::of(self.world.machine(*id).status()) == Health::Down);
        let votes = self.votes(&servers).filter(|votes| votes.is_viable.is_some());
        let has_all_traffic = self.has_all_traffic(&servers);
        let state = match &votes {
            _ if is_down => lang.service_stage().zone_down,
            Some(votes) => votes.fitting(0.0),
            None if has_all_traffic == Some(true) => say::has_all_traffic(lang),
            None if self.is_drained(&servers) => lang.service_stage().zone_drained,
            None => "",
        };
        let region = self.player.scenario().network.geography.as_ref().map_or("", |geography| geography.region(zone));
        let notes: Vec<String> =
            [state, region].into_iter().filter(|note| !note.is_empty()).map(str::to_owned).collect();
        let (name, max_width) = (self.names.zone(lang, zone), (place.label.w - 12.0).min(220.0));
        let toggle = if is_down { Action::ZoneUp { zone } } else { Action::ZoneDown { zone } };
        let traffic =
            |has_all: bool| (Action::MoveTraffic { zone: (!has_all).then_some(zone) }, say::move_traffic(lang, &name));
        Zone {
            index: zone,
            rect: place.rect,
            label: place.label,
            name: self.label(
                &self.zone_name(zone),
                max_width - if is_dense(place.label) { BUTTON } else { 0.0 },
                TextStyle::bold(13.0, ""),
            ),
            note: self.list(&notes, max_width, TextStyle::plain(11.5, "")),
            is_down,
            has_majority: votes.and_then(|votes| votes.is_viable),
            toggle: (!servers.is_empty()).then(|| (toggle, say::toggle_zone(lang, &name, is_down))),
            traffic: has_all_traffic.filter(|_| !is_dense(place.label) || place.label.w > 150.0).map(traffic),
        }
    }

    /// Returns the votes on the side of a partition that has all of these machines' part of the database.
    fn votes(&self, machines: &[MachineId]) -> Option<Heading> {
        let database = self.world.config().layout.machines_of(Tier::Database);
        let own: Vec<&MachineId> = machines.iter().filter(|id| database.contains(id)).collect();
        let index = self.sides.iter().position(|side| !own.is_empty() && own.iter().all(|id| side.contains(id)))?;
        Some(Heading::of_side(self.world, index, &self.sides[index], self.lang))
    }

    /// Whether balancers are in front of some of these machines, and have drained all of those.
    fn is_drained(&self, machines: &[MachineId]) -> bool {
        let balancers = self.world.machines().filter_map(|(_, machine)| machine.process()?.balancer());
        let backends = balancers.flat_map(|balancer| balancer.nodes().iter().zip(balancer.backends()));
        let mut own = backends.filter(|(node, _)| machines.contains(node)).peekable();
        own.peek().is_some() && own.all(|(_, backend)| backend.draining)
    }

    /// Returns whether the ingress has drained all backends but these, or `None` if it has none or only these.
    fn has_all_traffic(&self, machines: &[MachineId]) -> Option<bool> {
        let balancer = self.process(self.world.config().layout.service.ingress?).and_then(Node::balancer)?;
        let own = balancer.nodes().iter().filter(|node| machines.contains(node)).count();
        let mut backends = balancer.nodes().iter().zip(balancer.backends());
        (own > 0 && own < balancer.nodes().len())
            .then(|| backends.all(|(node, backend)| machines.contains(node) != backend.draining))
    }

    pub(super) fn zone_links(&self) -> Vec<ZoneLink> {
        self.service.zone_links.iter().map(|place| self.zone_link(*place)).collect()
    }

    fn zone_link(&self, place: ZoneLinkBox) -> ZoneLink {
        let (lang, between @ (a, b), network) = (self.lang, place.between, self.world.network());
        let machines = |zone: u8| {
            self.service.zones.iter().filter(move |other| other.zone == zone).flat_map(|zone| &zone.machines)
        };
        let pairs: Vec<_> = machines(a).flat_map(|from| machines(b).map(move |to| (*from, *to))).collect();
        let is_cut = !pairs.is_empty() && pairs.iter().all(|(from, to)| self.is_cut(*from, *to));
        let action = match pairs.iter().any(|(from, to)| network.group(*from) != network.group(*to)) {
            _ if !is_cut => Action::CutZones { between },
            true => Action::Heal,
            false => Action::MendZones { between },
        };
        let state = match &self.player.scenario().network.geography {
            _ if is_cut => lang.service_stage().cut.to_owned(),
            Some(geography) => length(lang, geography.latency_us(a, b)),
            None => lang.service_stage().link.to_owned(),
        };
        let (style, max_width) = (TextStyle::plain(11.5, ""), place.button.w - 32.0);
        let label = if place.gap.is_some() && !self.service.is_upright {
            self.label(&state, max_width, style)
        } else {
            let with_names = format!("{} – {} · {state}", self.zone_name(a), self.zone_name(b));
            let names = format!("{} – {}", self.zone_name(a), self.zone_name(b));
            let short = format!("{} – {}", zone_choice(lang, usize::from(a) + 1, &[]), b + 1);
            let with_numbers = [if fits(&names, max_width, style) { names } else { short }, state];
            self.list(
                if fits(&with_names, max_width, style) { std::slice::from_ref(&with_names) } else { &with_numbers },
                max_width,
                style,
            )
        };
        let names = [a, b].map(|zone| self.names.zone(lang, zone));
        let toggle = (!pairs.is_empty()).then(|| (action, say::toggle_link(lang, [&names[0], &names[1]], is_cut)));
        ZoneLink { place, label, is_cut, toggle }
    }
}
