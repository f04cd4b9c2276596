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

pub use self::small_cards::router_name;
pub(super) use self::wires::is_cut;
pub use self::wires::{LinkState, is_cut_at_far_end};
use super::{Picture, View};
use crate::{StageLayout, current_routes};

/// What a picture is read from.
struct Source<'a> {
    view: View<'a>,
    player: &'a Player,
    world: &'a World<Ha>,
    stage: &'a StageLayout,
    names: &'a Names,
    lang: Lang,
    details: bool,
    /// Each client group or router, and the machine to which it currently sends requests.
    routes: Vec<(MachineId, Option<MachineId>)>,
}

pub(super) fn picture(view: View) -> Picture {
    let (View { player, stage, names, lang, details, .. }, world) = (view, view.player.world());
    let source = Source { view, player, world, stage, names, lang, details, routes: current_routes(world) };
    Picture {
        cards: stage.places.iter().filter_map(|place| source.small_card(place)).chain(view.data_cards()).collect(),
        wires: (0..stage.links.len()).map(|index| source.wire(index)).collect(),
        failures: source.failures(view.speed_permille),
        hubs: stage.hubs.iter().map(|hub| source.hub(hub)).collect(),
        tiers: None,
    }
}
