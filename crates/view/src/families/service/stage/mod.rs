//! The stage of a service or a pool: tiers as columns, and zones as boxes across them. On a phone, tiers are rows and zones are columns.
//!
//! A service's [`StageLayout`](crate::stage::layout::StageLayout) has its machines and links like any other, and a
//! [`ServiceStage`] with the
//! remaining boxes. Boxes never overlap or leave the stage, but the machines of a collapsed cell share one card.

mod fit;
mod flow;
mod gauge_choice;
pub(crate) mod grid;
pub(crate) mod measures;
pub(crate) mod mechanism;
pub(crate) mod picture;
mod placer;
mod plan;
pub(crate) mod wires;

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::service::Tier;

pub(crate) use self::fit::fit;
pub use self::flow::Moving;
pub(crate) use self::flow::moving;
pub use self::gauge_choice::GaugeChoice;
pub(crate) use self::picture::picture;
pub use self::picture::{Heading, Label, Load, Tiers, Zone, ZoneLink};
pub(crate) use self::plan::Plan;
pub use self::plan::{Condition, conditions};
use self::wires::Router;
use crate::drawing::geometry::{Path, Rect};

/// The boxes of a service's stage, besides those of its machines.
#[derive(Clone, Debug, PartialEq)]
pub struct ServiceStage {
    /// Whether tiers are rows from top to bottom, instead of columns from left to right.
    pub is_upright: bool,
    /// The tiers that have machines, in the order in which requests pass.
    pub columns: Vec<Column>,
    /// The zones. Those of one region are adjacent.
    pub zones: Vec<ZoneBox>,
    /// A box around the zones of each region, if there are several regions.
    pub regions: Vec<Rect>,
    /// Each pair of zones.
    pub zone_links: Vec<ZoneLinkBox>,
    /// Where each column crosses each zone, and the machines in no zone.
    pub cells: Vec<Cell>,
    /// The boxes around machines that share their links, because separate links would be too many.
    pub bundles: Vec<Rect>,
    /// The load slider.
    pub slider: Rect,
    /// The space for the button that adds a tier.
    pub add_tier: Rect,
    /// The space for the button that adds a zone.
    pub add_zone: Rect,
    router: Router,
}

/// A tier on the stage.
#[derive(Clone, Debug, PartialEq)]
pub struct Column {
    /// The tier.
    pub tier: Tier,
    /// Whether this is the database's second column, of the machines that take part in its failover but hold no data.
    pub is_failover: bool,
    /// The bounds of its heading, which are empty on a small phone stage.
    pub heading: Rect,
    /// Its machines.
    pub machines: Vec<MachineId>,
    mechanisms: Vec<mechanism::Mechanism>,
}

/// A zone on the stage.
#[derive(Clone, Debug, PartialEq)]
pub struct ZoneBox {
    /// Its index in `network.zones`.
    pub zone: u8,
    /// Its bounds. Its client groups are level with it, but outside.
    pub rect: Rect,
    /// The part of it that has its name and buttons.
    pub label: Rect,
    /// Its machines, including client groups.
    pub machines: Vec<MachineId>,
}

/// The link between two zones.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ZoneLinkBox {
    /// The zones' indexes, the lower one first.
    pub between: (u8, u8),
    /// The bounds of its button.
    pub button: Rect,
    /// The gap between the zones, if they are adjacent.
    pub gap: Option<Rect>,
}

/// The part of a column that lies in one zone, or in none.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Cell {
    /// The column's tier.
    pub tier: Tier,
    /// See [`Column::is_failover`].
    pub is_failover: bool,
    /// The zone. The clients have a single cell without one.
    pub zone: Option<u8>,
    /// Its bounds.
    pub rect: Rect,
    /// The space for the button that adds a machine.
    pub add: Rect,
}

impl ServiceStage {
    /// Returns the path of a message, and whether the message travels along it in reverse.
    pub(crate) fn route(&self, from: MachineId, to: MachineId) -> (Path, bool) {
        self.router.route(from, to)
    }
}

#[cfg(test)]
mod tests;
