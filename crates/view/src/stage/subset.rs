//! The subset of a system that a picture draws: an author's [`Drawing`], applied to a run.
//!
//! A system keeps its usual layout, without what is left out. Minimal cards, and a part of a Kubernetes cluster,
//! use `reduced`. A lock's queue uses `lock`.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Cards, Drawing, StagePart};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Layout;

use crate::families::cluster::lock::Lock;
use crate::families::cluster::manager::sections;

/// What a lock's picture leaves out by itself.
const BESIDE_LOCK: [StagePart; 3] = [StagePart::ManagerServers, StagePart::Leases, StagePart::Shards];

/// What is drawn. The default is everything.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Subset {
    /// The machines that are left out. The manager's servers are among them only if its whole box is.
    pub(crate) hidden: Vec<MachineId>,
    parts: Vec<StagePart>,
    pub(crate) cards: Cards,
    /// Whether the links have labels and arrowheads.
    pub(crate) has_labels: bool,
    /// The contenders in the order of their queue, if the picture is of a lock that has one.
    pub(crate) queue: Option<Vec<MachineId>>,
}

impl Subset {
    /// Returns the subset at the playhead.
    pub fn of(player: &Player, drawing: &Drawing) -> Self {
        let config = player.world().config();
        let mut hidden: Vec<MachineId> =
            drawing.hide.iter().filter_map(|target| player.run().resolve(*target).ok()).collect();
        hidden = ha_lab_systems::sort::distinct(hidden);
        let lock = (drawing.cards == Cards::Lock && config.shape().is_managed())
            .then(|| crate::families::lock(player))
            .flatten();
        let cards = if drawing.cards == Cards::Lock && lock.is_none() { Cards::Full } else { drawing.cards };
        let mut parts = if config.cluster().is_some() { drawing.hide_parts.clone() } else { Vec::new() };
        parts.extend(lock.iter().flat_map(|_| BESIDE_LOCK));
        if parts.contains(&StagePart::ManagerServers) && sections(config).iter().all(|(part, _)| parts.contains(part)) {
            hidden.extend(&config.layout.members);
        }
        // An empty stage would look like an error.
        if config.layout.parts().iter().all(|(machine, _)| hidden.contains(machine)) {
            hidden.clear();
        }
        let in_order = |lock: Lock| lock.contenders.into_iter().map(|contender| contender.machine).collect();
        Self {
            hidden,
            parts,
            cards,
            has_labels: drawing.has_labels,
            queue: lock.filter(|lock| lock.has_queue).map(in_order),
        }
    }

    /// Whether it is the picture of the full lab.
    pub fn is_whole(&self) -> bool {
        *self == Self::default()
    }

    /// Returns the subset that leaves out the same parts, but has every machine on a full card.
    pub(super) fn only_parts(&self) -> Self {
        Self { parts: self.parts.clone(), ..Self::default() }
    }

    pub(crate) fn shows(&self, part: StagePart) -> bool {
        !self.parts.contains(&part) && (part != StagePart::Copies || self.shows(StagePart::Shards))
    }

    pub(crate) fn has(&self, machine: MachineId) -> bool {
        !self.hidden.contains(&machine)
    }

    /// Whether a machine is drawn as a card. A hidden server of the manager isn't, although its box is drawn.
    pub(crate) fn has_card(&self, layout: &Layout, machine: MachineId) -> bool {
        self.has(machine) && (self.shows(StagePart::ManagerServers) || !layout.members.contains(&machine))
    }

    /// Returns a database's lists of machines without the hidden ones. Their indexes shift, so it can't tell a machine's part.
    pub(super) fn visible(&self, whole: &Layout) -> Layout {
        let mut layout = whole.clone();
        let Layout { data, proxies, clients, balancers, members, sentinels, .. } = &mut layout;
        for list in [data, proxies, clients, balancers, members, sentinels] {
            list.retain(|machine| self.has(*machine));
        }
        for single in [&mut layout.witness, &mut layout.dns, &mut layout.storage] {
            single.take_if(|machine| !self.has(*machine));
        }
        layout
    }
}
