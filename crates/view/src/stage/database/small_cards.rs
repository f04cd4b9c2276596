//! The small cards of everything but the data nodes: clients, routers, a manager's members and other helpers.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::config::Router;
use ha_lab_systems::ha::fencing::{Fencer, Operator};
use ha_lab_systems::ha::router::Dns;
use ha_lab_systems::ha::storage::Storage;
use ha_lab_text::stage::drawing::accepts;
use ha_lab_text::stage::manager;
use ha_lab_text::{Lang, cuts_power, machine_status, option_name, sentinel_believes, text, was_called};

use super::Source;
use crate::stage::card::cluster::routes;
use crate::stage::card::node::Health;
use crate::stage::card::parts::HEIGHTS;
use crate::stage::card::text::SLIM;
use crate::stage::layout::{Hub, Placement};
use crate::stage::{Card, Form, HubLabel};

/// Below this width, a balancer's routes are written without spaces.
const NARROW_BALANCER: f64 = 200.0;

/// Returns a short name for how clients find the master.
pub(crate) fn router_name(lang: Lang, router: Router) -> &'static str {
    match router {
        Router::Proxy { .. } => option_name!(lang, proxy),
        Router::Vip => "VIP",
        Router::Dns { .. } => option_name!(lang, dns),
        Router::Discovery | Router::Balancer => option_name!(lang, discovery),
    }
}

impl Source<'_> {
    /// Returns the card of a machine on the stage, or `None` if it is a data node.
    pub(super) fn small_card(&self, place: &Placement) -> Option<Card> {
        match place.part {
            Part::Data(_) => None,
            Part::Client(_) => Some(Card { form: Form::Bare, ..self.view.card(place.machine) }),
            Part::Member(_) => Some(self.member(place.machine)),
            _ => Some(self.device(place)),
        }
    }

    /// Returns the card of a manager's member. Outside the manager's box, its name says what it is.
    fn member(&self, machine: MachineId) -> Card {
        let mut card = self.view.member_card(machine);
        let is_outside = self.stage.manager.as_ref().is_some_and(|frame| !frame.rect.overlaps(card.rect));
        if is_outside && card.rect.w >= SLIM && self.names.own(machine).is_none() {
            card.name = format!("{} {}", manager::texts(self.lang).server, card.name);
        }
        card
    }

    fn device(&self, &Placement { machine, part, rect }: &Placement) -> Card {
        let lang = self.lang;
        let mut card = Card { has_kill_button: false, is_flat: rect.h < HEIGHTS[1], ..self.view.card(machine) };
        let kind = match part {
            Part::Witness => text!(lang, witness),
            Part::Proxy(_) => text!(lang, proxy),
            Part::Balancer(_) => text!(lang, balancer),
            _ => "",
        };
        if !kind.is_empty() && self.names.own(machine).is_none() {
            card.name = format!("{kind} {}", card.name);
        }
        let line = match part {
            _ if card.health != Health::Up => return card,
            Part::Proxy(_) => Some(match self.routes.iter().find(|(from, _)| *from == machine) {
                Some((_, Some(to))) => self.towards(*to),
                _ => text!(lang, no_target).to_owned(),
            }),
            Part::Balancer(_) => Some(self.shard_routes(machine, rect.w)),
            _ => self.activity(machine),
        };
        card.line = line.unwrap_or_else(|| machine_status(lang, self.world.machine(machine).status()).to_owned());
        card
    }

    fn towards(&self, target: MachineId) -> String {
        format!("→ {}", self.names.name(self.lang, target))
    }

    /// Returns a balancer's route for each shard: "1 → A · 2 → B", or "1→A 2→B" on a narrow card.
    fn shard_routes(&self, balancer: MachineId, width: f64) -> String {
        let name = |to: Option<MachineId>| to.map_or_else(|| "?".to_owned(), |to| self.names.name(self.lang, to));
        let (arrow, separator) = if width < NARROW_BALANCER { ("→", " ") } else { (" → ", " · ") };
        if let [(_, to)] = routes(self.world, balancer)[..] {
            return format!("→ {}", name(to));
        }
        let routes = (1..).zip(routes(self.world, balancer));
        routes.map(|(shard, (_, to))| format!("{shard}{arrow}{}", name(to))).collect::<Vec<_>>().join(separator)
    }

    /// Says what a fencing device, operator, storage, Sentinel or DNS server is doing.
    fn activity(&self, machine: MachineId) -> Option<String> {
        let (lang, names, config) = (self.lang, self.names, self.world.config());
        let process = self.world.machine(machine).process()?;
        Some(match process {
            _ if let Some(fencer) = process.get::<Fencer>() => {
                let fenced = config.layout.data.iter().enumerate().filter(|(index, _)| fencer.is_at_work(*index));
                cuts_power(lang, fenced.map(|(_, id)| *id), names)
            }
            _ if let Some(operator) = process.get::<Operator>() => {
                was_called(lang, operator.calls().iter().map(|call| call.node), names)
            }
            _ if let Some(storage) = process.get::<Storage>() => {
                accepts(lang, config.nodes.fencing.epochs.then_some(storage.reserved()))
            }
            _ if let Some(sentinel) = process.sentinel() => sentinel_believes(lang, sentinel, names),
            _ if let Some(dns) = process.get::<Dns>() => self.towards(dns.record().0),
            _ => return None,
        })
    }

    /// Returns the name of the point where the clients' routes meet, such as a virtual IP, and where it leads.
    pub(super) fn hub(&self, hub: &Hub) -> HubLabel {
        let name = match self.world.config().router {
            Router::Vip => option_name!(self.lang, vip),
            other => router_name(self.lang, other),
        };
        let to = self.names.list(self.lang, hub.targets(&self.routes).into_iter());
        let to = format!("→ {}", if to.is_empty() { "?" } else { &to });
        HubLabel { rect: hub.rect, text: (!hub.is_junction()).then_some((name, to)) }
    }
}
