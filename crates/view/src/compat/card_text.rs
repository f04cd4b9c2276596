//! The released forms of a card's texts.

use ha_lab_engine::player::Player;
use ha_lab_sim::MachineId;
use ha_lab_text::stage::pool;
use ha_lab_text::{Lang, Names, machine_status};

use crate::stage::card::cluster::{MemberView, WorkerView as ClusterWorkerView};
use crate::stage::card::node::{Health, NodeView};
use crate::stage::card::pool::WorkerView;
use crate::stage::card::simple::{Ballots, ballots, has_timer, is_overdue, line};
use crate::stage::card::text::{Badge, CardFormatter, Flag, warning};
use crate::stage::layout::Density;

/// All text on a card, except the name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CardText {
    /// The role or status.
    pub badge: Badge,
    /// The current activity.
    pub line: String,
    /// The left and right text of the footer.
    pub ends: [String; 2],
    /// The extra tags.
    pub flags: [Option<Flag>; 2],
}

impl CardFormatter<'_> {
    /// Returns the text for a master, a standby or an ensemble member that holds data.
    pub fn node(&self, node: &NodeView) -> CardText {
        CardText {
            badge: self.node_badge(node),
            line: self.node_line(node),
            ends: self.node_footer(node),
            flags: self.node_flags(node),
        }
    }

    /// Returns the text for a pool worker.
    pub fn worker(&self, worker: &WorkerView) -> CardText {
        let (t, lang) = (self.lang.texts(), self.lang);
        let line = match worker.health {
            Health::Up if self.density == Density::Full => pool::standing(lang, worker.standing),
            Health::Up => pool::standing_briefly(lang, worker.standing),
            _ => format!(
                "{} · {}",
                machine_status(lang, self.world.machine(worker.machine).status()),
                pool::standing_briefly(lang, worker.standing)
            ),
        };
        let ends = if self.density == Density::Chip {
            [format!("{}/{}", worker.busy, worker.servers), format!("{}/{}", worker.queued, worker.queue)]
        } else {
            [pool::busy(lang, worker.busy, worker.servers), pool::waiting(lang, worker.queued, worker.queue)]
        };
        let cold = worker.cold_permille > 1_000 && !worker.gray;
        CardText {
            badge: self.backend_badge(worker),
            line,
            ends,
            flags: [cold.then_some(Flag { word: t.cold, is_bad: false }), warning(worker.gray, t.gray)],
        }
    }

    /// Returns the text for a cluster worker.
    pub fn holder(&self, worker: &ClusterWorkerView) -> CardText {
        let flags = [None, warning(worker.gray, self.lang.texts().gray)];
        CardText {
            badge: self.holder_badge(worker),
            line: self.holder_line(worker),
            ends: self.holder_footer(worker),
            flags,
        }
    }

    /// Returns the text for a manager member in a box of this width.
    pub fn member(&self, machine: MachineId, view: &MemberView, width: f64) -> CardText {
        CardText {
            badge: self.member_badge(machine, view),
            line: self.member_line(machine, view, width),
            ends: Default::default(),
            flags: [None; 2],
        }
    }
}

/// The content of a simple card, below its name and role.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct SimpleCard {
    /// What matters right now.
    pub line: String,
    /// Whether the node's timer is shown.
    pub has_timer: bool,
    /// Whether the node has missed a heartbeat.
    pub is_overdue: bool,
    /// The votes of a candidate, or of a winner that isn't serving yet.
    pub ballots: Option<Ballots>,
}

impl SimpleCard {
    /// Returns the card of a master, a standby or an ensemble member.
    pub fn of(player: &Player, node: &NodeView, lang: Lang, names: &Names) -> Self {
        let config = player.world().config();
        Self {
            line: line(player, node, lang, names),
            has_timer: has_timer(config, node),
            is_overdue: is_overdue(config, node),
            ballots: ballots(player, node.machine, node.doing),
        }
    }
}
