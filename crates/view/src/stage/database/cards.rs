//! The cards of the data nodes: a master and its standbys, an ensemble's members, or the workers of a cluster or a pool.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::pool::inspect::BackendStatus;
use ha_lab_text::{MemberActivity, NodeActivity};

use super::{Logs, Picture};
use crate::cluster::{self, ShardView, WorkerStatus};
use crate::pool::{self, Slot};
use crate::simple_card::must_rejoin;
use crate::simple_card::{Ballots, SimpleCard, timer_fill, worker_line};
use crate::{CELLS, CardText, Cell, Density, Health, NodeView, Rect, cells, leading_log, nodes, window};

/// A data node's card.
#[derive(Clone, Debug)]
pub struct Card {
    /// The machine.
    pub machine: MachineId,
    /// Its bounds.
    pub rect: Rect,
    /// Its name.
    pub name: String,
    /// Whether it runs.
    pub health: Health,
    /// Its badge, status line, footer and flags. A simple card has no footer.
    pub text: CardText,
    /// The graphic below its name.
    pub gauge: Gauge,
    /// The filled share of a candidate's election timeout, which is drawn below its votes.
    pub election_timer: Option<f64>,
    /// Whether it has missed a heartbeat.
    pub is_overdue: bool,
    /// Its role, for tests.
    pub role: &'static str,
    /// A worker's status in its cluster or pool, for tests.
    pub standing: Option<&'static str>,
    /// The sequence number of a worker's ephemeral node, and whether the worker is the coordinator.
    pub sequence: Option<(u32, bool)>,
    /// The button beside Kill.
    pub control: Option<Control>,
    /// Whether a detailed card has space for the button that opens the faults. The toolbar opens the same dialog.
    pub has_faults_button: bool,
}

/// The graphic on a card.
#[derive(Clone, Debug, PartialEq)]
pub enum Gauge {
    /// Nothing.
    None,
    /// The filled share of a timer.
    Timer(f64),
    /// The votes of a candidate.
    Votes(Ballots),
    /// The newest log entries, aligned with those of the other nodes.
    Log([Cell; CELLS]),
    /// A pool worker's servers and queue.
    Load([Slot; CELLS]),
    /// A cluster worker's shards.
    Shards(Vec<ShardView>),
}

/// What a card offers besides killing and restarting its machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Control {
    /// Freezing or thawing it.
    Freeze,
    /// Adding a spare, or a master that was replaced, to the cluster.
    Join,
    /// Giving this shard an owner, although writes may be lost.
    AcceptLoss(u8),
    /// Draining it.
    Drain,
    /// Putting it back into service.
    Undrain,
}

impl Picture<'_> {
    /// Returns the cards of all data nodes.
    pub fn cards(&self, logs: Logs) -> Vec<Card> {
        if !self.world.config().shape().has_roles() {
            return self.pool_cards();
        }
        if self.world.config().shards() > 1 {
            return self.cluster_cards();
        }
        let window = (logs != Logs::Hidden).then(|| window(leading_log(self.world)));
        nodes(self.player).iter().map(|node| self.node_card(node, logs, window.as_deref())).collect()
    }

    fn card(&self, machine: MachineId, health: Health, role: &'static str, text: CardText, gauge: Gauge) -> Card {
        Card {
            machine,
            rect: self.stage.rect(machine),
            name: self.names.heading(self.lang, machine),
            health,
            text,
            gauge,
            election_timer: None,
            is_overdue: false,
            role,
            standing: None,
            sequence: None,
            control: None,
            has_faults_button: true,
        }
    }

    fn node_card(&self, node: &NodeView, logs: Logs, window: Option<&[u32]>) -> Card {
        let (mut text, simple) = (self.formatter.node(node), SimpleCard::of(self.player, node, self.lang, self.names));
        if !self.details {
            text.line = simple.line;
        }
        let gauge = match (simple.ballots, window) {
            (Some(votes), _) if logs != Logs::Always => Gauge::Votes(votes),
            (_, Some(window)) => Gauge::Log(cells(window, node.log)),
            (_, None) if simple.has_timer && !self.details => Gauge::Timer(timer_fill(self.world, node.machine)),
            (_, None) => Gauge::None,
        };
        let can_freeze = self.stage.density != Density::Chip && (self.details || node.health == Health::Frozen);
        let is_candidate = matches!(node.doing, NodeActivity::Member(MemberActivity::Stands { .. }));
        Card {
            election_timer: (is_candidate && !self.details).then(|| timer_fill(self.world, node.machine)),
            is_overdue: simple.is_overdue,
            control: must_rejoin(self.world, node).then_some(Control::Join).or(can_freeze.then_some(Control::Freeze)),
            ..self.card(node.machine, node.health, node.role_word(), text, gauge)
        }
    }

    fn pool_cards(&self) -> Vec<Card> {
        let is_small = self.stage.density == Density::Chip;
        let card = |worker: &pool::WorkerView| {
            let mut text = self.formatter.worker(worker);
            if !self.details {
                text.line = worker_line(worker, &text);
            }
            let control = if worker.draining { Some(Control::Undrain) } else { self.details.then_some(Control::Drain) };
            Card {
                standing: Some(backend_status(worker.standing)),
                control: control.filter(|_| !is_small),
                // It doesn't fit beside "Restart" on a small card.
                has_faults_button: !is_small || worker.health != Health::Down,
                ..self.card(worker.machine, worker.health, "worker", text, Gauge::Load(pool::slots(worker)))
            }
        };
        pool::workers(self.world).iter().map(card).collect()
    }

    fn cluster_cards(&self) -> Vec<Card> {
        let is_small = self.stage.density == Density::Chip;
        let card = |worker: cluster::WorkerView| {
            let control = match worker.ownerless.first() {
                _ if worker.standing == WorkerStatus::Spare => Some(Control::Join),
                _ if is_small => None,
                Some(shard) if worker.health != Health::Down => Some(Control::AcceptLoss(*shard)),
                _ if worker.leaving => Some(Control::Undrain),
                _ => (self.details && worker.health == Health::Up).then_some(Control::Drain),
            };
            let text = self.formatter.holder(&worker);
            Card {
                standing: Some(worker_status(worker.standing)),
                sequence: worker.sequence.map(|number| (number, worker.coordinates)),
                control,
                // It doesn't fit beside "Restart" on a small card, or beside "Accept loss" on a large one.
                has_faults_button: if is_small { worker.health != Health::Down } else { worker.ownerless.is_empty() },
                ..self.card(worker.machine, worker.health, "holder", text, Gauge::Shards(worker.shards))
            }
        };
        cluster::workers(self.world).into_iter().map(card).collect()
    }
}

fn backend_status(status: BackendStatus) -> &'static str {
    match status {
        BackendStatus::In => "in",
        BackendStatus::Warming(_) => "warming",
        BackendStatus::Out => "out",
        BackendStatus::Regardless => "regardless",
        BackendStatus::Ejected(_) => "ejected",
        BackendStatus::Draining(_) => "draining",
        BackendStatus::Unknown => "unknown",
    }
}

fn worker_status(status: WorkerStatus) -> &'static str {
    match status {
        WorkerStatus::Owner => "owner",
        WorkerStatus::Holder => "holder",
        WorkerStatus::Idle => "idle",
        WorkerStatus::Claiming => "claiming",
        WorkerStatus::Failsafe => "failsafe",
        WorkerStatus::Spare => "spare",
        WorkerStatus::Gone => "gone",
    }
}
