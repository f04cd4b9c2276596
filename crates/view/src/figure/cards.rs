//! The cards of a still picture: what they say is what the page says, without what can be clicked.

use ha_lab_sim::MachineId;

use super::stage::Scene;
use crate::cluster::{ShardRole, member_view, workers};
use crate::pool::{Slot, slots, workers as pool_workers};
use crate::{CELLS, CardText, Cell, Rect, Tone, cells, leading_log, nodes, window};

/// Of the frame, the card, the badge, and its word.
pub(super) fn colours(tone: Tone) -> [&'static str; 4] {
    match tone {
        Tone::Master => ["--accent", "--accent-soft", "--surface", "--accent"],
        Tone::Standby => ["--edge", "--surface", "--up-soft", "--up"],
        Tone::Busy => ["--vote", "--surface", "--vote-soft", "--vote"],
        Tone::Suspects | Tone::Warn => ["--warn-line", "--surface", "--warn-soft", "--warn"],
        Tone::Down => ["--down-line", "--surface", "--down-soft", "--down"],
        Tone::Frozen => ["--cold", "--cold-soft", "--surface", "--cold"],
        Tone::Spare => ["--edge", "--surface", "--sunken", "--muted"],
    }
}

/// What stands in the middle of a card.
pub(super) enum Body {
    /// The newest entries of its log.
    Log([Cell; CELLS]),
    /// Its servers and its queue.
    Load([Slot; CELLS]),
    /// Its shards.
    Shards(Vec<(u8, ShardRole)>),
}

/// A node's card.
pub(super) struct Card {
    pub(super) rect: Rect,
    pub(super) name: String,
    pub(super) says: CardText,
    pub(super) body: Body,
}

impl Scene<'_> {
    /// The cards of all nodes that clients are led to.
    pub(super) fn cards(&self) -> Vec<Card> {
        let (player, speaker) = (self.player, self.speaker());
        let world = player.world();
        let card = |machine: MachineId, says: CardText, body: Body| {
            let name = self.names.heading(self.look.lang, machine);
            Card { rect: self.plan.rect(machine), name, says, body }
        };
        if !world.config().shape().has_roles() {
            let workers = pool_workers(world);
            return workers.iter().map(|it| card(it.machine, speaker.worker(it), Body::Load(slots(it)))).collect();
        }
        if world.config().shards() > 1 {
            let shards = |it: &crate::cluster::WorkerView| {
                Body::Shards(it.shards.iter().map(|shard| (shard.shard, shard.hold)).collect())
            };
            return workers(world).iter().map(|it| card(it.machine, speaker.holder(it), shards(it))).collect();
        }
        let window = window(leading_log(world));
        let nodes = nodes(player);
        nodes.iter().map(|it| card(it.machine, speaker.node(it), Body::Log(cells(&window, it.log)))).collect()
    }

    /// What a member of the manager says.
    pub(super) fn member(&self, machine: MachineId, width: f64) -> CardText {
        self.speaker().member(machine, &member_view(self.player, machine), width)
    }
}
