//! The picture of a master with standbys, or of a cluster.

mod failures;
mod small_cards;
#[cfg(test)]
mod tests;
mod wires;

use ha_lab_engine::player::Player;
use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::Ha;
use ha_lab_text::{Lang, Names};

pub(super) use self::wires::is_cut;
pub use self::wires::{LinkState, is_cut_at_far_end};
use super::{Picture, View, Wire};
use crate::families;
use crate::stage::card::node::current_routes;
use crate::stage::layout::StageLayout;
use crate::stage::waiting::{Waiting, WaitingLinks};

/// What a picture is read from.
struct Source<'a> {
    pub(crate) view: View<'a>,
    player: &'a Player,
    pub(crate) world: &'a World<Ha>,
    pub(crate) stage: &'a StageLayout,
    pub(crate) names: &'a Names,
    pub(crate) lang: Lang,
    /// Each client group or router, and the machine to which it currently sends requests.
    routes: Vec<(MachineId, Option<MachineId>)>,
}

impl<'a> Source<'a> {
    fn of(view: View<'a>) -> Self {
        let (View { player, stage, names, lang, .. }, world) = (view, view.player.world());
        Self { view, player, world, stage, names, lang, routes: current_routes(world) }
    }

    fn wires(&self, waiting: Option<&Waiting>) -> Vec<Wire> {
        let waiting = WaitingLinks::of(self.player, waiting);
        (0..self.stage.links.len()).map(|index| self.wire(index, &waiting)).collect()
    }
}

pub(super) fn wires(view: View, waiting: Option<&Waiting>) -> Vec<Wire> {
    Source::of(view).wires(waiting)
}

pub(super) fn picture(view: View, waiting: Option<&Waiting>) -> Picture {
    let (source, stage) = (Source::of(view), view.stage);
    let mut cards: Vec<_> =
        stage.places.iter().filter_map(|place| source.small_card(place)).chain(view.data_cards()).collect();
    cards.retain(|card| stage.subset.has(card.machine));
    families::of_system(source.world.config()).for_each(|family| family.annotate(view, &mut cards));
    Picture {
        cards,
        wires: source.wires(waiting),
        failures: source.failures(view.speed_permille, waiting),
        hubs: stage.hubs.iter().map(|hub| source.hub(hub)).collect(),
        tiers: None,
    }
}
