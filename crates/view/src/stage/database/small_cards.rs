//! The small cards of everything but the data nodes: clients, routers and other helpers.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::config::Router;
use ha_lab_systems::ha::fencing::{Fencer, Operator};
use ha_lab_systems::ha::router::Dns;
use ha_lab_systems::ha::storage::Storage;
use ha_lab_text::stage::drawing::accepts;
use ha_lab_text::{Lang, cuts_power, machine_status, option_name, sentinel_believes, text, was_called};

use super::Source;
use crate::families;
use crate::stage::card::node::Health;
use crate::stage::card::parts::HEIGHTS;
use crate::stage::layout::{Hub, Placement};
use crate::stage::{Card, Form, HubLabel, View};

/// Returns a short name for how clients find the master.
pub(crate) fn router_name(lang: Lang, router: Router) -> &'static str {
    match router {
        Router::Proxy { .. } => option_name!(lang, proxy),
        Router::Vip => "VIP",
        Router::Dns { .. } => option_name!(lang, dns),
        Router::Discovery | Router::Balancer => option_name!(lang, discovery),
    }
}

impl View<'_> {
    /// Returns the card of a router or a helper. While it is up, `line` may say what it is doing.
    pub(crate) fn device_card(
        &self,
        &Placement { machine, part, rect }: &Placement,
        line: impl FnOnce() -> Option<String>,
    ) -> Card {
        let lang = self.lang;
        let mut card = Card { has_kill_button: false, is_flat: rect.h < HEIGHTS[1], ..self.card(machine) };
        let kind = match part {
            Part::Witness => text!(lang, witness),
            Part::Proxy(_) => text!(lang, proxy),
            Part::Balancer(_) => text!(lang, balancer),
            _ => "",
        };
        if !kind.is_empty() && self.names.own(machine).is_none() {
            card.name = format!("{kind} {}", card.name);
        }
        if card.health == Health::Up {
            card.line = line()
                .unwrap_or_else(|| machine_status(lang, self.player.world().machine(machine).status()).to_owned());
        }
        card
    }
}

impl Source<'_> {
    /// Returns the card of a machine on the stage, or `None` if it is a data node.
    pub(super) fn small_card(&self, place: &Placement) -> Option<Card> {
        match place.part {
            Part::Data(_) => None,
            Part::Client(_) => Some(Card { form: Form::Bare, ..self.view.card(place.machine) }),
            _ if let Some(card) =
                families::of_system(self.world.config()).find_map(|it| it.small_card(self.view, place)) =>
            {
                Some(card)
            }
            _ => Some(self.view.device_card(place, || self.line(place))),
        }
    }

    fn line(&self, &Placement { machine, part, .. }: &Placement) -> Option<String> {
        let Part::Proxy(_) = part else { return self.activity(machine) };
        Some(match self.routes.iter().find(|(from, _)| *from == machine) {
            Some((_, Some(to))) => self.towards(*to),
            _ => text!(self.lang, no_target).to_owned(),
        })
    }

    fn towards(&self, target: MachineId) -> String {
        format!("→ {}", self.names.name(self.lang, target))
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
