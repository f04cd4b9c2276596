//! A link between machines, as it is drawn.

use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::config::ReplicationMode;

use crate::data::replicas::replication;
use crate::drawing::geometry::Point;

/// What a link shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WireState {
    /// It carries no requests.
    Idle,
    /// It carries replication, heartbeats, votes or DNS lookups.
    Peers,
    /// It carries requests.
    Used,
    /// Most of its calls fail.
    Failing,
    /// The caller's circuit breaker is open.
    BreakerOpen,
    /// The caller's circuit breaker is half-open.
    BreakerHalfOpen,
    /// It loses or delays messages, or works for only some of its machines.
    Impaired,
    /// Nothing passes.
    Cut,
    /// It carries requests to an overloaded machine.
    Saturated,
    /// It is idle, and a machine at one of its ends is down.
    Dead,
    /// A master replicates over it, and waits for the standby.
    Synchronous,
    /// A master replicates over it, without waiting.
    Asynchronous,
    /// Failing writes wait for what passes over it.
    Waiting,
    /// It carries keep-alives or checks, and its label says so.
    Labelled,
    /// It carries reads and no writes, in a picture with labels.
    Reads,
}

impl WireState {
    /// Returns the color of its arrowheads.
    pub fn head_colour(self) -> &'static str {
        if self == Self::Used { "--accent" } else { self.style().1 }
    }

    /// Returns the name used in tests, the color as a CSS custom property, and the `stroke-dasharray`.
    pub fn style(self) -> (&'static str, &'static str, &'static str) {
        match self {
            Self::Idle => ("idle", "--wire", ""),
            Self::Peers => ("peers", "--edge", "2 4"),
            Self::Used => ("used", "--accent-line", ""),
            Self::Failing => ("failing", "--down-line", "9 4"),
            Self::BreakerOpen => ("breaker-open", "--warn-line", ""),
            Self::BreakerHalfOpen => ("breaker-half-open", "--warn-line", "3 4"),
            Self::Impaired => ("impaired", "--warn-line", "10 4"),
            Self::Cut => ("cut", "--down-line", "6 6"),
            Self::Saturated => ("saturated", "--warn-line", ""),
            Self::Synchronous => ("synchronous", "--repl", ""),
            Self::Asynchronous => ("asynchronous", "--repl", "3 5"),
            Self::Waiting => ("waiting", "--warn-line", ""),
            Self::Labelled => ("labelled", "--edge", ""),
            Self::Reads => ("reads", "--up", ""),
            Self::Dead => ("dead", "--wire", "2 6"),
        }
    }
}

/// Returns the state of an intact link, if it joins a master and its standby.
pub(crate) fn replication_state(world: &World<Ha>, (a, b): (MachineId, MachineId)) -> Option<WireState> {
    let mode =
        replication(world, a, b).or_else(|| replication(world, b, a)).filter(|_| world.config().shards() == 1)?;
    Some(if mode == ReplicationMode::Async { WireState::Asynchronous } else { WireState::Synchronous })
}

/// A link as it is drawn.
#[derive(Clone, Debug)]
pub struct Wire {
    /// Its index in [`StageLayout::links`](crate::stage::layout::StageLayout::links).
    pub link: usize,
    /// What it shows.
    pub state: WireState,
    /// The SVG path data, between tiers with a gap if it is cut or its breaker is open.
    pub d: String,
    /// The stroke width.
    pub width: f64,
    /// The position of the button that repairs it, if it is broken by itself and not by a partition.
    pub handle: Option<Point>,
    /// The path data of its arrowheads, which may be empty.
    pub heads: String,
    /// What it carries.
    pub label: Option<super::WireLabel>,
}
