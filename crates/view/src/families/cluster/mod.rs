//! Ensembles and clusters.

pub mod cards;
pub(crate) mod form;
pub(crate) mod lease;
pub mod lock;
pub mod manager;
pub(crate) mod member;
pub(crate) mod quorum;

use ha_lab_engine::explain::Situation;
use ha_lab_engine::player::Player;
use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::{Ha, Part};
use ha_lab_text::families::cluster::manager::{ShardNews, texts};
use ha_lab_text::{Names, NodeActivity};

use self::cards::{active_routes, activity, routes};
use self::manager::Plan;
use self::manager::news::of_shards;
use super::{Routes, Stage};
use crate::stage::card::node::{membership, only_node};
use crate::stage::card::text::SLIM;
use crate::stage::layout::{Placement, StageOptions};
use crate::stage::{Card, Subset, View};

/// Below this width, a balancer's routes are written without spaces.
const NARROW_BALANCER: f64 = 200.0;

pub(super) struct Cluster;

impl Stage for Cluster {
    fn plan(&self, options: &mut StageOptions, player: &Player, names: &Names, subset: &Subset) {
        options.manager = Plan::of(player.world(), names, subset);
    }

    fn data_cards(&self, view: View) -> Option<Vec<Card>> {
        (view.player.world().config().shards() > 1).then(|| view.cluster_cards())
    }

    fn small_card(&self, view: View, place: &Placement) -> Option<Card> {
        match place.part {
            Part::Member(_) => Some(member(view, place.machine)),
            Part::Balancer(_) => Some(view.device_card(place, || Some(shard_routes(view, place)))),
            _ => None,
        }
    }

    fn annotate(&self, view: View, cards: &mut [Card]) {
        view.compare_with_record(cards);
    }

    fn activity(&self, player: &Player, node: MachineId) -> Option<NodeActivity> {
        let machine = player.world().machine(node);
        let process = machine.process()?;
        if process.member().is_some() {
            return Some(membership(player, machine));
        }
        Some(activity(player.world(), machine, only_node(process)?))
    }

    fn routes(&self, world: &World<Ha>) -> Option<Routes> {
        world.config().shape().has_balancers.then(|| active_routes(world))
    }

    fn shard_news(&self, player: &Player, situation: &Situation) -> Option<ShardNews> {
        of_shards(player, situation)
    }
}

/// Returns the card of a manager's member. Outside the manager's box, its name says what it is.
fn member(view: View, machine: MachineId) -> Card {
    let mut card = view.member_card(machine);
    let is_outside = view.stage.manager.as_ref().is_some_and(|frame| !frame.rect.overlaps(card.rect));
    if is_outside && card.rect.w >= SLIM && view.names.own(machine).is_none() {
        card.name = format!("{} {}", texts(view.lang).server, card.name);
    }
    card
}

/// Returns a balancer's route for each shard: "1 → A · 2 → B", or "1→A 2→B" on a narrow card.
fn shard_routes(view: View, balancer: &Placement) -> String {
    let name = |to: Option<MachineId>| to.map_or_else(|| "?".to_owned(), |to| view.names.name(view.lang, to));
    let (arrow, separator) = if balancer.rect.w < NARROW_BALANCER { ("→", " ") } else { (" → ", " · ") };
    let routes = routes(view.player.world(), balancer.machine);
    if let [(_, to)] = routes[..] {
        return format!("→ {}", name(to));
    }
    (1..).zip(routes).map(|(shard, (_, to))| format!("{shard}{arrow}{}", name(to))).collect::<Vec<_>>().join(separator)
}
