//! What the layout of a reduced stage depends on.

use ha_lab_engine::player::Player;
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::sort;
use ha_lab_text::{Lang, Names};

use super::Reduced;
use crate::export::figure::TextStyle;
use crate::stage::card::parts::widest;
use crate::stage::layout::{RouterKind, StageLayout, StageOptions};

/// Room enough for every machine to have its own card.
const WHOLE_SIZE: (f64, f64) = (1_600.0, 1_200.0);

/// The visible machines of one tier.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Row {
    pub machines: Vec<MachineId>,
    /// Whether requests pass through them, or end at them.
    pub is_on_path: bool,
    /// Whether they talk to each other.
    pub are_peers: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Plan {
    pub(super) rows: Vec<Row>,
    /// The width of the longest name, in units of the font size.
    pub(super) name_width: f64,
    pub(super) reduced: Reduced,
}

impl Plan {
    /// Returns the plan at the playhead, or `None` if the author has reduced nothing.
    pub(crate) fn of(player: &Player, names: &Names) -> Option<Self> {
        let (view, config) = (&player.scenario().view, player.world().config());
        if view.hide.is_empty() && !view.is_minimal() {
            return None;
        }
        let (layout, all) = (&config.layout, names.machines().collect::<Vec<_>>());
        let options = StageOptions::of(player, names, true).with_open(&all).read_only();
        let whole = StageLayout::with_options(layout, RouterKind::from(&config.router), WHOLE_SIZE, &options);
        let hidden: Vec<MachineId> = view.hide.iter().filter_map(|target| player.run().resolve(*target).ok()).collect();
        let visible =
            sort::distinct(whole.places.iter().map(|place| place.machine).filter(|machine| !hidden.contains(machine)));
        let key = |machine: &MachineId| match (layout.part(*machine), layout.tier(layout.part(*machine))) {
            (Part::Data(_), tier) => (tier, false),
            // The cache and the dependency share a row.
            (_, tier) if tier.is_side() => (Tier::Cache, true),
            (part, tier) => (tier, matches!(tier, Tier::Database | Tier::Kubernetes) || part == Part::Dns),
        };
        let row = |own @ (tier, is_aside): (Tier, bool)| Row {
            machines: visible.iter().copied().filter(|machine| key(machine) == own).collect(),
            is_on_path: !is_aside,
            are_peers: tier == Tier::Database,
        };
        let headings = visible.iter().flat_map(|machine| Lang::ALL.map(|lang| names.heading(lang, *machine)));
        Some(Self {
            rows: sort::distinct(visible.iter().map(key)).into_iter().map(row).collect(),
            name_width: headings.map(|name| widest(&name, TextStyle::bold(1.0, ""))).fold(0.0, f64::max),
            reduced: Reduced { whole, is_minimal: view.is_minimal() },
        })
    }
}
