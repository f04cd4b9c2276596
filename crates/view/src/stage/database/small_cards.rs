//! The small cards of everything but the data nodes: clients, routers, a manager's members and other helpers.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::config::Router;
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::pool::inspect::{Pressure, load};
use ha_lab_systems::ha::{NodeKind, Part};
use ha_lab_text::cluster::member_numbers;
use ha_lab_text::{
    Lang, cuts_power, doing, gist, holds, option_name, pool, sentinel_believes, status, text, was_called,
};

use super::Picture;
use crate::cluster::{member_view, routes};
use crate::simple_card::{Ballots, ballots};
use crate::{Badge, CardText, Health, Hub, Placement, Tone};

/// Below this width, a balancer's routes are written without spaces.
const NARROW_BALANCER: f64 = 200.0;

/// The card of a machine that isn't a data node.
#[derive(Clone, Debug)]
pub struct SmallCard {
    /// The machine and its bounds.
    pub place: Placement,
    /// Its name.
    pub name: String,
    /// Whether it runs.
    pub health: Health,
    /// The color scheme. [`Tone::Standby`] is the neutral one.
    pub tone: Tone,
    /// What it is doing. Clients have no line.
    pub line: String,
    /// How it is drawn.
    pub kind: Kind,
}

/// The kinds of small card.
#[derive(Clone, Debug)]
pub enum Kind {
    /// A client group.
    Clients,
    /// A proxy, balancer, witness, Sentinel, DNS server, fencing device, storage or operator.
    Device,
    /// A member of the manager.
    Member(Member),
}

/// What only the card of a manager's member has.
#[derive(Clone, Debug)]
pub struct Member {
    /// Its role or status.
    pub badge: Badge,
    /// The votes of a candidate, which take the place of its line.
    pub ballots: Option<Ballots>,
    /// More about its state, for a tooltip.
    pub detail: String,
    /// Its role, for tests.
    pub role: &'static str,
}

/// Returns a short name for how clients find the master.
pub fn router_name(lang: Lang, router: Router) -> &'static str {
    match router {
        Router::Proxy { .. } => option_name!(lang, proxy),
        Router::Vip => "VIP",
        Router::Dns { .. } => option_name!(lang, dns),
        Router::Discovery | Router::Balancer => option_name!(lang, discovery),
    }
}

impl Picture<'_> {
    /// Returns the card of a machine on the stage, or `None` if it is a data node.
    pub fn small_card(&self, place: &Placement) -> Option<SmallCard> {
        let health = Health::of(self.world.machine(place.machine).status());
        let name = self.names.heading(self.lang, place.machine);
        let tone = if health == Health::Down { Tone::Down } else { Tone::Standby };
        let mut card = SmallCard { place: *place, name, health, tone, line: String::new(), kind: Kind::Clients };
        match place.part {
            Part::Data(_) => return None,
            Part::Client(_) => {}
            Part::Member(_) => self.describe_member(&mut card),
            _ => self.describe_device(&mut card),
        }
        Some(card)
    }

    fn describe_member(&self, card: &mut SmallCard) {
        let (lang, machine) = (self.lang, card.place.machine);
        let (view, names) = (member_view(self.player, machine), self.names.spoken_by(machine));
        let CardText { badge, line, .. } = self.formatter.member(machine, &view, card.place.rect.w);
        let mut detail = doing(lang, view.doing, &names);
        if view.health == Health::Up {
            detail = format!("{detail} · {}", member_numbers(lang, (view.term, view.committed, view.last), &names));
        }
        let role = view.role.map_or("none", |role| if role == Role::Leader { "leader" } else { "member" });
        card.line = if self.details || view.health != Health::Up { line } else { gist::term(lang, view.term, &names) };
        card.tone = badge.tone;
        card.kind = Kind::Member(Member { badge, ballots: ballots(self.player, machine, view.doing), detail, role });
    }

    fn describe_device(&self, card: &mut SmallCard) {
        let (lang, Placement { machine, part, rect }) = (self.lang, card.place);
        let kind = match part {
            Part::Witness => text!(lang, witness),
            Part::Proxy(_) => text!(lang, proxy),
            Part::Balancer(_) => text!(lang, balancer),
            _ => "",
        };
        if !kind.is_empty() && self.names.own(machine).is_none() {
            card.name = format!("{kind} {}", card.name);
        }
        if card.health == Health::Frozen {
            card.tone = Tone::Frozen;
        }
        let line = match part {
            _ if card.health != Health::Up => None,
            Part::Proxy(_) => Some(match self.routes.iter().find(|(from, _)| *from == machine) {
                Some((_, Some(to))) => self.towards(*to),
                _ => text!(lang, no_target).to_owned(),
            }),
            Part::Balancer(_) if self.world.config().shape().has_roles() => Some(self.shard_routes(machine, rect.w)),
            Part::Balancer(_) => load(self.world).map(|load| {
                card.tone = if load.pressure() > Pressure::Calm { Tone::Warn } else { Tone::Standby };
                pool::load(lang, load)
            }),
            _ => self.activity(machine),
        };
        card.line = line.unwrap_or_else(|| status(lang, self.world.machine(machine).status()).to_owned());
        card.kind = Kind::Device;
    }

    fn towards(&self, target: MachineId) -> String {
        format!("→ {}", self.names.name(self.lang, target))
    }

    /// Returns a balancer's route for each shard: "1 → A · 2 → B", or "1→A 2→B" on a narrow card.
    fn shard_routes(&self, balancer: MachineId, width: f64) -> String {
        let name = |to: Option<MachineId>| to.map_or_else(|| "?".to_owned(), |to| self.names.name(self.lang, to));
        let (arrow, separator) = if width < NARROW_BALANCER { ("→", " ") } else { (" → ", " · ") };
        let routes = (1..).zip(routes(self.world, balancer));
        routes.map(|(shard, (_, to))| format!("{shard}{arrow}{}", name(to))).collect::<Vec<_>>().join(separator)
    }

    /// Says what a fencing device, operator, storage, Sentinel or DNS server is doing.
    fn activity(&self, machine: MachineId) -> Option<String> {
        let (lang, names, config) = (self.lang, self.names, self.world.config());
        Some(match &self.world.machine(machine).process()?.kind {
            NodeKind::Fencer(fencer) => {
                let fenced = config.layout.data.iter().enumerate().filter(|(index, _)| fencer.is_at_work(*index));
                cuts_power(lang, fenced.map(|(_, id)| *id), names)
            }
            NodeKind::Operator(operator) => was_called(lang, operator.calls().iter().map(|call| call.node), names),
            NodeKind::Storage(storage) => {
                holds(lang, storage.log().last_index(), config.nodes.fencing.epochs.then_some(storage.reserved()))
            }
            NodeKind::Sentinel(sentinel) => sentinel_believes(lang, sentinel, names),
            NodeKind::Dns(dns) => self.towards(dns.record().0),
            _ => return None,
        })
    }

    /// Returns the name of the point where the clients' routes meet, such as a virtual IP, and where it leads.
    pub fn hub(&self, hub: &Hub) -> (&'static str, String) {
        let name = match self.world.config().router {
            Router::Vip => option_name!(self.lang, vip),
            other => router_name(self.lang, other),
        };
        let to = self.names.list(self.lang, hub.targets(&self.routes).into_iter());
        (name, format!("→ {}", if to.is_empty() { "?" } else { &to }))
    }
}
