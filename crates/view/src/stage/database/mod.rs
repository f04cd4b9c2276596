//! What the stage of a master with standbys, a cluster or a pool shows at the playhead. The page, figures and clips all draw this.
//!
//! Each part is computed only when a painter asks for it.

mod cards;
mod small_cards;
#[cfg(test)]
mod tests;
mod traffic;
mod wires;

use ha_lab_engine::player::Player;
use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::Ha;
use ha_lab_text::{Lang, Names};

pub use self::cards::{Card, Control, Gauge};
pub use self::small_cards::{Kind, Member, SmallCard, router_name};
pub use self::traffic::{FailureLabel, Paths, Traffic};
pub use self::wires::{LinkState, Wire, is_cut_at_far_end};
use crate::{CardFormatter, StageLayout, current_routes};

/// When the cards show their logs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Logs {
    /// Never.
    Hidden,
    /// Except on a candidate's card, which shows its votes.
    ExceptInElections,
    /// During an election too, for a lesson about the logs.
    Always,
}

/// A database's stage at one time.
pub struct Picture<'a> {
    player: &'a Player,
    world: &'a World<Ha>,
    stage: &'a StageLayout,
    names: &'a Names,
    lang: Lang,
    formatter: CardFormatter<'a>,
    details: bool,
    /// Each client group or router, and the machine to which it currently sends requests.
    routes: Vec<(MachineId, Option<MachineId>)>,
}

impl<'a> Picture<'a> {
    /// Returns the picture at the playhead, as Details or the simple view shows it.
    pub fn of(player: &'a Player, stage: &'a StageLayout, formatter: CardFormatter<'a>, details: bool) -> Self {
        let CardFormatter { world, names, lang, .. } = formatter;
        Self { player, world, stage, names, lang, formatter, details, routes: current_routes(world) }
    }
}
