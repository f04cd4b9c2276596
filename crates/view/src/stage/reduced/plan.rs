//! What the layout of a reduced stage depends on.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Cards, StagePart};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::ingress::Ingress;
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::sort;
use ha_lab_text::{Lang, Names};

use super::Reduced;
use crate::export::figure::TextStyle;
use crate::stage::Subset;
use crate::stage::card::parts::{HEIGHTS, widest};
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
    /// Whether they are caches or dependencies, which are drawn beside the next row.
    pub is_beside: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Plan {
    pub(super) rows: Vec<Row>,
    /// The width of the longest name, in units of the font size.
    pub(super) name_width: f64,
    /// The width and height of a card, unless a name needs more.
    pub(super) card: (f64, f64),
    pub(super) is_minimal: bool,
    pub(super) reduced: Reduced,
}

impl Plan {
    /// Returns the plan at the playhead.
    pub(crate) fn of(player: &Player, names: &Names, subset: &Subset) -> Self {
        let (config, is_minimal) = (player.world().config(), subset.cards == Cards::Minimal);
        let (layout, all) = (&config.layout, names.machines().collect::<Vec<_>>());
        let options = StageOptions::of(player, names).with_open(&all).read_only();
        let mut whole = StageLayout::with_options(layout, RouterKind::from(&config.router), WHOLE_SIZE, &options);
        whole.subset = subset.only_parts();
        let is_drawn = |machine: &MachineId| subset.has_card(layout, *machine);
        let visible = sort::distinct(whole.places.iter().map(|place| place.machine).filter(is_drawn));
        let key = |machine: &MachineId| match (layout.part(*machine), layout.tier(layout.part(*machine))) {
            (Part::Data(_), tier) => (tier, false),
            // The cache and the dependency share a row.
            (_, tier) if tier.is_side() => (Tier::Cache, true),
            (part, tier) => (tier, matches!(tier, Tier::Database | Tier::Kubernetes) || part == Part::Dns),
        };
        let has_vip = matches!(config.ingress, Some(Ingress::Keepalived(_)));
        let row = |own @ (tier, is_aside): (Tier, bool)| Row {
            machines: visible.iter().copied().filter(|machine| key(machine) == own).collect(),
            is_on_path: !is_aside,
            are_peers: tier == Tier::Database || tier == Tier::LoadBalancers && has_vip,
            is_beside: tier == Tier::Cache,
        };
        let headings = visible.iter().flat_map(|machine| Lang::ALL.map(|lang| names.heading(lang, *machine)));
        let has_bar = config.cluster().is_some() && config.shards() == 1 && subset.shows(StagePart::ManagerServers);
        let scenario = player.scenario();
        let buttons = scenario.view.buttons.iter().flat_map(|button| &button.actions);
        let done = player.actions().iter().map(|(_, action)| action);
        let mut actions = scenario.faults.scheduled.iter().map(|entry| &entry.action).chain(buttons).chain(done);
        // The value of `x`, or "VIP", goes beside the badge.
        let least_width = if has_vip || actions.any(Action::is_operation) { 132.0 } else { 100.0 };
        Self {
            card: if is_minimal {
                (least_width, HEIGHTS[1] + if has_bar { 12.0 } else { 6.0 })
            } else {
                (108.0, HEIGHTS[3])
            },
            is_minimal,
            rows: sort::distinct(visible.iter().map(key)).into_iter().map(row).collect(),
            name_width: headings.map(|name| widest(&name, TextStyle::bold(1.0, ""))).fold(0.0, f64::max),
            reduced: Reduced { whole },
        }
    }
}
