//! The node cards of a figure. They have the same text as on the page, but no controls.

use ha_lab_sim::MachineId;

use super::stage::Scene;
use crate::cluster::{ShardRole, member_view, workers};
use crate::pool::{Slot, slots, workers as pool_workers};
use crate::{CELLS, CardText, Cell, Rect, Tone, cells, leading_log, nodes, window};

/// Returns the colors of a card's border, its background, its badge and the badge's text.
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

/// The graphic in the middle of a card.
pub(super) enum Body {
    /// The newest log entries.
    Log([Cell; CELLS]),
    /// A pool worker's servers and queue.
    Load([Slot; CELLS]),
    /// A cluster worker's shards.
    Shards(Vec<(u8, ShardRole)>),
}

/// A node's card.
pub(super) struct Card {
    pub(super) rect: Rect,
    pub(super) name: String,
    pub(super) text: CardText,
    pub(super) body: Body,
    /// Whether the text's line contains a machine's custom name.
    pub(super) line_has_name: bool,
}

impl Scene<'_> {
    /// Returns the cards of all data nodes.
    pub(super) fn cards(&self) -> Vec<Card> {
        let (player, formatter) = (self.player, self.formatter());
        let world = player.world();
        let card = |machine: MachineId, text: CardText, body: Body| {
            let name = self.names.heading(self.options.lang, machine);
            let mut custom_names = self.names.machines().filter_map(|other| self.names.own(other));
            let line_has_name = custom_names.any(|name| text.line.contains(name));
            Card { rect: self.stage.rect(machine), name, text, body, line_has_name }
        };
        if !world.config().shape().has_roles() {
            let workers = pool_workers(world);
            return workers
                .iter()
                .map(|view| card(view.machine, formatter.worker(view), Body::Load(slots(view))))
                .collect();
        }
        if world.config().shards() > 1 {
            let shards = |view: &crate::cluster::WorkerView| {
                Body::Shards(view.shards.iter().map(|shard| (shard.shard, shard.hold)).collect())
            };
            return workers(world)
                .iter()
                .map(|view| card(view.machine, formatter.holder(view), shards(view)))
                .collect();
        }
        let window = window(leading_log(world));
        let nodes = nodes(player);
        nodes.iter().map(|view| card(view.machine, formatter.node(view), Body::Log(cells(&window, view.log)))).collect()
    }

    /// Returns the text of a manager member's box.
    pub(super) fn member(&self, machine: MachineId, width: f64) -> CardText {
        self.formatter().member(machine, &member_view(self.player, machine), width)
    }
}
