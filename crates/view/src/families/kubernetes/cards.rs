//! The cards of a Kubernetes cluster. A node's card shows what is true, and those of the Service and the control plane their beliefs.

use ha_lab_engine::explain::pod_serves;
use ha_lab_engine::scenario::Action;
use ha_lab_sim::{MachineId, Status};
use ha_lab_systems::ha::kubernetes::{Cluster, ClusterNode, Pod, Release, Timer, inspect};
use ha_lab_systems::ha::service::Tier;
use ha_lab_text::families::kubernetes as say;

use super::layout::{ROW_HEIGHT, node_header};
use super::pods::set_badge;
use crate::drawing::geometry::Rect;
use crate::export::figure::TextStyle;
use crate::families::service::stage::measures::BUTTON;
use crate::families::service::stage::mechanism::Mechanism;
use crate::families::service::stage::picture::Source;
use crate::stage::card::marks::Marks;
use crate::stage::card::node::Health;
use crate::stage::card::parts::{HEIGHTS, MIN_FONT_SIZE, PADDING, widest};
use crate::stage::card::text::Tone;
use crate::stage::card::{Card, Control, Inset, Tag};

/// The height of an endpoint's chip, and the gap between two.
const CHIP: (f64, f64) = (15.0, 3.0);
/// The width of the control plane's buttons, when it is a strip.
const STRIP_BUTTONS: f64 = 136.0;

/// What the control plane believes about a node.
struct NodeBelief {
    /// Nothing, while the node reports.
    text: String,
    ink: &'static str,
    /// What is left of its grace period, or of its pods' toleration.
    bar: Marks,
}

impl Source<'_> {
    /// Completes the cards of the nodes and the proxies, and adds those of the pods and the control plane.
    pub(crate) fn add_cluster(&self, cards: &mut Vec<Card>) {
        let layout = &self.world.config().layout;
        let Some((cluster, control_plane)) = inspect::cluster(self.world).zip(layout.service.control_plane) else {
            return;
        };
        let (control_plane, endpoints) = (self.control_plane(cluster, control_plane), inspect::endpoints(self.world));
        for card in cards.iter_mut() {
            if let Some(node) = cluster.node(card.machine) {
                self.describe_node(card, cluster, *node, !is_panel(&control_plane));
            } else if layout.entry_points().contains(&card.machine) {
                self.describe_proxy(card, &endpoints);
            }
        }
        let mechanisms = Mechanism::of(self.world.config(), Tier::Apps);
        let placed = cluster.pods.iter().filter(|pod| self.stage.rect(pod.spec.machine).w > 0.0);
        cards.extend(placed.map(|pod| self.pod(cluster, pod, &mechanisms, endpoints.contains(&pod.spec.machine))));
        cards.push(control_plane);
    }

    fn describe_node(&self, card: &mut Card, cluster: &Cluster, node: ClusterNode, shows_belief: bool) {
        let t = self.lang.kubernetes();
        match self.world.machine(node.machine).status() {
            Status::Crashed => set_badge(card, t.no_kubelet, Tone::Warn),
            Status::Up if !inspect::can_report(self.world, node.machine) => set_badge(card, t.cut_off, Tone::Warn),
            Status::Up if node.is_cordoned => {
                set_badge(card, if node.is_draining { t.draining } else { t.cordoned }, Tone::Warn);
            }
            _ => {}
        }
        card.line = self.belief(node).filter(|_| shows_belief).map_or_default(|belief| belief.text);
        card.header = Some(node_header(card.rect, cluster.pods_on(node.machine).count(), self.service.is_upright));
        card.control = inspect::control_plane(self.world)
            .map(|_| if node.is_cordoned { Control::Uncordon } else { Control::Drain });
        if !card.line.is_empty() && card.parts(self.names, self.lang).line.is_none() {
            card.tag = Some(Tag { text: card.line.clone(), ink: "--warn" });
        }
    }

    fn belief(&self, node: ClusterNode) -> Option<NodeBelief> {
        let (world, options) = (self.world, self.world.config().kubernetes()?);
        inspect::control_plane(world)?;
        let eviction =
            inspect::time_left(world, world.config().layout.service.control_plane?, Timer::Toleration(node.machine));
        let grace = |left_us, colour| Marks::bar(left_us, options.node_monitor_grace_period_us, colour);
        let (text, ink, bar) = match (inspect::not_ready_in(world, node.machine), eviction) {
            (Some(us), _) if inspect::can_report(world, node.machine) => (String::new(), "--muted", grace(us, "--up")),
            (Some(us), _) => (say::not_ready_in(self.lang, us), "--warn", grace(us, "--warn-line")),
            (None, Some((us, all_us))) => {
                (say::eviction_in(self.lang, us), "--down", Marks::bar(us, all_us, "--down-line"))
            }
            (None, None) => ("NotReady".to_owned(), "--down", grace(0, "--down-line")),
        };
        Some(NodeBelief { text, ink, bar })
    }

    fn describe_proxy(&self, card: &mut Card, endpoints: &[MachineId]) {
        let is_service = self.world.config().layout.service.kubernetes_service == Some(card.machine);
        card.has_kill_button &= !is_service;
        if is_service && endpoints.is_empty() {
            self.lang.kubernetes().no_endpoints.clone_into(&mut card.line);
        } else if let Some(chips) = self.chips(card.rect, endpoints).filter(|_| is_service) {
            (card.line, card.insets) = (String::new(), chips);
        }
    }

    /// Returns a chip for each endpoint, with its name or else its number, if they fit.
    fn chips(&self, card: Rect, endpoints: &[MachineId]) -> Option<Vec<(Rect, Inset)>> {
        [false, true].into_iter().find_map(|is_short| {
            let label = |pod: &MachineId| {
                let name =
                    if is_short { (self.part(*pod).index() + 1).to_string() } else { self.names.name(self.lang, *pod) };
                if pod_serves(self.world, *pod) {
                    (name, "--up", "--up-soft")
                } else {
                    (format!("×{name}"), "--down", "--down-soft")
                }
            };
            let labels: Vec<_> = endpoints.iter().map(label).collect();
            let w = labels
                .iter()
                .map(|(text, ..)| widest(text, TextStyle::bold(MIN_FONT_SIZE, "")) + 6.0)
                .fold(0.0, f64::max);
            let per_row = ((card.w - 2.0 * PADDING + CHIP.1) / (w + CHIP.1)) as usize;
            let chip = |(index, (text, ink, fill)): (usize, _)| {
                let y = HEIGHTS[0] + index.checked_div(per_row)? as f64 * (CHIP.0 + CHIP.1);
                let rect = Rect { x: PADDING + (index % per_row) as f64 * (w + CHIP.1), y, w, h: CHIP.0 };
                (rect.bottom() + CHIP.1 <= card.h).then_some((rect, Inset::Chip(text, ink, fill)))
            };
            labels.into_iter().enumerate().map(chip).collect()
        })
    }

    fn control_plane(&self, cluster: &Cluster, machine: MachineId) -> Card {
        let (mut card, t) = (self.view.card(machine), self.lang.kubernetes());
        let Rect { w, h, .. } = card.rect;
        if card.health != Health::Up {
            return Card { line: t.replaces_nothing.to_owned(), ..card };
        }
        card.line = say::believes(self.lang, cluster.count(Pod::is_healthy), cluster.replicas);
        let mut buttons = Rect { x: PADDING, y: h - BUTTON - PADDING, w: w - 2.0 * PADDING, h: BUTTON };
        if is_panel(&card) {
            (card.header, card.insets) = (Some((w, HEIGHTS[1])), self.panel_rows(cluster, buttons.w));
        } else if self.view.has_buttons {
            buttons = Rect { x: w - STRIP_BUTTONS - PADDING, y: h - BUTTON - 4.0, w: STRIP_BUTTONS, h: BUTTON };
            card.header = Some((buttons.x, h));
        }
        let version = cluster.replica_sets.last().map_or(1, |set| set.version + 1);
        let button = if cluster.is_rolling_out || cluster.current().release != Release::Working {
            Inset::Button("roll-back", t.undo.to_owned(), Action::RollBack)
        } else {
            Inset::Button("roll-out", say::roll_out(self.lang, version), Action::Rollout { release: Release::Working })
        };
        if self.view.has_buttons {
            card.insets.extend(self.replicas(Rect { y: buttons.y - BUTTON - 3.0, ..buttons }, cluster.replicas));
            card.insets.push((buttons, button));
        }
        card
    }

    /// Returns the number of replicas, and the buttons that change it.
    fn replicas(&self, row: Rect, replicas: u8) -> [(Rect, Inset); 3] {
        let more = Rect { x: row.right() - BUTTON, w: BUTTON, ..row };
        let fewer = Rect { x: more.x - BUTTON - 3.0, ..more };
        let label = Inset::Row(self.lang.kubernetes().replicas.to_owned(), replicas.to_string(), "--ink");
        [
            (Rect { y: row.y + 5.0, w: fewer.x - row.x - 6.0, h: 15.0, ..row }, label),
            (fewer, Inset::Button("fewer-replicas", "−".to_owned(), Action::Scale { apps: replicas - 1 })),
            (more, Inset::Button("more-replicas", "+".to_owned(), Action::Scale { apps: replicas + 1 })),
        ]
    }

    /// Returns a row with a bar for each node, and one row for the pods that have none.
    fn panel_rows(&self, cluster: &Cluster, w: f64) -> Vec<(Rect, Inset)> {
        let (mut row, mut insets) = (Rect { x: PADDING, y: HEIGHTS[1] + 5.0, w, h: 15.0 }, Vec::new());
        for (node, NodeBelief { text, ink, bar }) in
            cluster.nodes.iter().filter_map(|node| Some((node, self.belief(*node)?)))
        {
            insets.push((row, Inset::Row(self.names.name(self.lang, node.machine), text, ink)));
            insets.push((Rect { y: row.bottom() + 1.0, h: 5.0, ..row }, Inset::Marks(bar)));
            row.y += ROW_HEIGHT;
        }
        let pending: Vec<String> = cluster
            .pods
            .iter()
            .filter(|pod| pod.node.is_none())
            .map(|pod| self.names.name(self.lang, pod.spec.machine))
            .collect();
        if let [first, others @ ..] = &pending[..] {
            let names = if others.is_empty() { first.clone() } else { format!("{first} +{}", others.len()) };
            insets.push((row, Inset::Row(names, "Pending".to_owned(), "--warn")));
        }
        insets
    }
}

fn is_panel(control_plane: &Card) -> bool {
    control_plane.rect.h > HEIGHTS[3]
}
