//! The layout of a Kubernetes cluster. Its nodes take the app servers' column, with their pods inside.
//!
//! No request passes the control plane, so it is outside the grid: in a panel beside it if there is room, or else in a strip below.

use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::kubernetes::inspect;

use crate::drawing::geometry::Rect;
use crate::families::service::stage::grid::run;
use crate::families::service::stage::wires::Seat;
use crate::stage::card::parts::HEIGHTS;

/// The room that the control plane takes beside the grid, or below it.
pub(crate) const PANEL_WIDTH: f64 = 236.0;
pub(crate) const STRIP_HEIGHT: f64 = HEIGHTS[2] + 4.0;
/// The height of a node's row in the panel.
pub(crate) const ROW_HEIGHT: f64 = 27.0;
/// The height at which a node has room for two rows of pods.
pub(crate) const NODE_HEIGHT: f64 = 2.0 * HEIGHTS[1] + 3.0 * GAP;
const GAP: f64 = 6.0;
/// The widths of a node's own part, and of a pod with only its name, with its state, and with everything.
const HEADER_WIDTH: f64 = 136.0;
const POD_WIDTHS: [f64; 3] = [60.0, 108.0, 168.0];

/// Which pod is on which node.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ClusterPlan {
    /// Each pod that has a node, and that node. The oldest is first.
    pods: Vec<(MachineId, MachineId)>,
    slots: Vec<MachineId>,
    nodes: Vec<MachineId>,
    control_plane: MachineId,
    /// The pods for which a node keeps room, so that a rollout or a failure seldom changes its size.
    usual: usize,
    /// Whether the control plane is a panel beside the grid.
    pub is_beside: bool,
}

impl ClusterPlan {
    pub fn of(world: &World<Ha>) -> Option<Self> {
        let (cluster, layout) = (inspect::cluster(world)?, &world.config().layout.service);
        Some(Self {
            pods: cluster.pods.iter().filter_map(|pod| Some((pod.spec.machine, pod.node?))).collect(),
            slots: layout.apps.clone(),
            nodes: layout.kubernetes_nodes.clone(),
            control_plane: layout.control_plane?,
            usual: (usize::from(cluster.replicas).div_ceil(cluster.nodes.len()) + 1).min(4),
            is_beside: false,
        })
    }

    fn pods_on(&self, node: MachineId) -> Vec<MachineId> {
        self.pods.iter().filter(|(_, own)| *own == node).map(|(pod, _)| *pod).collect()
    }

    /// Returns a node's least and wanted length in the direction of the requests.
    pub(crate) fn node_lengths(&self, is_upright: bool) -> (f64, f64) {
        let most = self.nodes.iter().map(|node| self.pods_on(*node).len()).fold(2, usize::max) as f64;
        if is_upright {
            return (HEIGHTS[2] + most * (HEIGHTS[0] + GAP), HEIGHTS[3] + most * (HEIGHTS[2] + GAP));
        }
        let least = (most * (POD_WIDTHS[0] + GAP)).max(2.0 * (POD_WIDTHS[1] + GAP));
        (HEADER_WIDTH + least, HEADER_WIDTH + self.usual as f64 * (POD_WIDTHS[2] + GAP))
    }

    /// Returns the width and height that the control plane adds to the grid.
    pub fn extra(&self) -> (f64, f64) {
        if self.is_beside { (PANEL_WIDTH, 0.0) } else { (0.0, STRIP_HEIGHT) }
    }

    pub(crate) fn panel_height(&self) -> f64 {
        HEIGHTS[3] + (self.nodes.len() + 1) as f64 * ROW_HEIGHT + 16.0
    }

    /// Adds the seats of the pods and the control plane to those of a grid of this size. A machine without a pod has an empty card.
    pub(crate) fn add_seats(&self, seats: &mut Vec<Seat>, (width, height): (f64, f64), is_upright: bool) {
        let Some(first) = seats.iter().find(|seat| seat.machine == self.nodes[0]).copied() else { return };
        for node in seats.clone().into_iter().filter(|seat| self.nodes.contains(&seat.machine)) {
            let pods = self.pods_on(node.machine);
            let cards = pod_cards(node.card.transposed_if(is_upright), pods.len(), is_upright);
            seats.extend(pods.into_iter().zip(cards).map(|(machine, card)| Seat {
                machine,
                card: card.transposed_if(is_upright),
                is_pod: true,
                ..node
            }));
        }
        let unused = self.slots.iter().filter(|slot| self.pods.iter().all(|(pod, _)| pod != *slot));
        seats.extend(unused.map(|slot| Seat {
            machine: *slot,
            card: Rect { w: 0.0, h: 0.0, ..first.card },
            is_pod: true,
            ..first
        }));
        let card = if self.is_beside {
            let h = self.panel_height();
            Rect { x: width, y: (height - h) / 2.0, w: PANEL_WIDTH - 12.0, h }
        } else {
            Rect::centred(width / 2.0, height + 2.0, (width - 6.0).min(560.0), HEIGHTS[2])
        };
        let card = card.transposed_if(is_upright);
        seats.push(Seat {
            machine: self.control_plane,
            column: usize::MAX,
            band: None,
            card,
            port: card,
            entry: f64::MAX,
            exit: card.right(),
            is_pod: false,
        });
    }
}

/// Returns the size of the part of a node's card that isn't for its pods.
pub(crate) fn node_header(node: Rect, pods: usize, is_upright: bool) -> (f64, f64) {
    let has_room = node.h + 0.5 >= HEIGHTS[3] + pods.max(2) as f64 * (HEIGHTS[1] + GAP);
    if is_upright { (node.w, HEIGHTS[2 + usize::from(has_room)]) } else { (HEADER_WIDTH, node.h) }
}

/// Returns the bounds of a node's pods: below its header, or beside it in one or two rows.
fn pod_cards(node: Rect, count: usize, is_upright: bool) -> Vec<Rect> {
    let (width, height) = node_header(node, count, is_upright);
    let gap = if node.h < HEIGHTS[2] { GAP / 2.0 } else { GAP };
    let (left, top) = if is_upright { (gap, height) } else { (width, gap) };
    let wraps = node.h + 0.5 >= NODE_HEIGHT && run(count, POD_WIDTHS[1], gap) > node.w - left;
    let rows = if is_upright { count.max(1) } else { 1 + usize::from(wraps) };
    let columns = count.div_ceil(rows).max(1);
    let w = ((node.w - left) / columns as f64 - gap).min(if is_upright { node.w } else { POD_WIDTHS[2] });
    let h = ((node.h - top) / rows as f64 - gap).min(HEIGHTS[2] + if is_upright { 0.0 } else { 12.0 });
    let top = if is_upright { top } else { (node.h - run(rows, h, gap)) / 2.0 };
    let card = |index: usize| Rect {
        x: node.x + left + (index % columns) as f64 * (w + gap),
        y: node.y + top + (index / columns) as f64 * (h + gap),
        w,
        h,
    };
    (0..count).map(card).collect()
}
