//! Network partitions as the stage shows them: which machines are on which side, and which side has a majority.
//!
//! The sides are derived from what the network lets through, so it doesn't matter which actions led there.

use ha_lab_engine::explain::{can_vote, voters_for};
use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::inspect::current_master;
use ha_lab_systems::ha::{Config, Ha, Layout};
use ha_lab_text::stage::partition as i18n;
use ha_lab_text::{Lang, Names};

use crate::drawing::geometry::Point;
use crate::export::figure::{TextStyle, width};
use crate::stage::card::node::Health;
use crate::stage::layout::{Area, AreaKind, RouterKind, StageLayout};

/// The pairs of machines between which nothing passes, in either direction.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Cuts {
    /// Each pair once, with the lower ID first.
    pairs: Vec<(MachineId, MachineId)>,
    /// Whether a `partition` action is in effect, as opposed to only cut links.
    is_partition: bool,
}

impl Cuts {
    /// Returns the cuts of a network. This is cheap enough for every frame.
    pub fn of(world: &World<Ha>) -> Self {
        let (network, mut cuts) = (world.network(), Self::default());
        for index in 0..world.config().layout.machines() {
            let b = MachineId::from_index(index);
            cuts.is_partition |= network.group(b) != 0;
            for a in (0..index).map(MachineId::from_index) {
                if [a, b].iter().all(|id| !world.config().layout.is_pod(*id))
                    && !network.passes(a, b)
                    && !network.passes(b, a)
                {
                    cuts.pairs.push((a, b));
                }
            }
        }
        cuts
    }

    /// Returns the machines on each side, or nothing if the cuts don't amount to a partition. A machine that reaches
    /// several sides is on none.
    pub fn sides(&self, config: &Config) -> Vec<Vec<MachineId>> {
        if self.pairs.is_empty() { Vec::new() } else { self.find_sides(config) }
    }

    fn find_sides(&self, config: &Config) -> Vec<Vec<MachineId>> {
        if !self.is_partition && self.is_one_link(config) {
            return Vec::new();
        }
        let layout = &config.layout;
        // The machines that replicate or vote define the sides. The others follow what they reach.
        let core =
            [&layout.data[..], layout.witness.as_slice(), layout.deciders(), layout.service.control_plane.as_slice()]
                .concat();
        let others = layout.parts().into_iter().map(|(machine, _)| machine);
        let others = others
            .filter(|machine| !core.contains(machine) && !layout.is_pod(*machine) && !layout.clients.contains(machine));
        let mut sides = self.components(&core);
        let mut reached: Vec<(MachineId, Vec<usize>)> = Vec::new();
        let mut cut_off = Vec::new();
        for machine in others.chain(layout.clients.iter().copied()) {
            let touched = |sides: &[Vec<MachineId>], only: &dyn Fn(&MachineId) -> bool| -> Vec<usize> {
                let touches = |side: &Vec<MachineId>| side.iter().any(|at| only(at) && self.connects(machine, *at));
                (0..sides.len()).filter(|index| touches(&sides[*index])).collect()
            };
            let is_used = |front: &MachineId| {
                layout.clients.contains(&machine) && layout.fronts().contains(front) && self.connects(machine, *front)
            };
            // Clients get only as far as their proxies do.
            let through = reached.iter().filter(|(front, _)| is_used(front)).flat_map(|(_, sides)| sides);
            let mut found = ha_lab_systems::sort::distinct(through.copied());
            if found.is_empty() {
                found = touched(&sides, &|other| core.contains(other));
            }
            if found.is_empty() {
                found = touched(&sides, &|other| cut_off.contains(other));
                cut_off.push(machine);
            }
            if found.is_empty() {
                found.push(sides.len());
                sides.push(Vec::new());
            }
            if let [only] = found[..] {
                sides[only].push(machine);
            }
            reached.push((machine, found));
        }
        if sides.len() < 2 { Vec::new() } else { sides }
    }

    fn connects(&self, a: MachineId, b: MachineId) -> bool {
        !self.pairs.contains(&(a.min(b), a.max(b)))
    }

    /// Whether one link on the stage carries all the cut pairs. It is then drawn as a cut link.
    fn is_one_link(&self, config: &Config) -> bool {
        if config.is_service() {
            return self.pairs.len() == 1;
        }
        let stage = StageLayout::new(&config.layout, RouterKind::from(&config.router), 1_000.0, 0.0);
        let explains = |pairs: &[(MachineId, MachineId)]| {
            self.pairs.iter().all(|&(a, b)| pairs.contains(&(a, b)) || pairs.contains(&(b, a)))
        };
        self.pairs.len() == 1 || stage.links.iter().any(|link| explains(&link.pairs))
    }

    /// Groups the machines that are connected, directly or through others of them.
    fn components(&self, machines: &[MachineId]) -> Vec<Vec<MachineId>> {
        let (mut left, mut groups) = (machines.to_vec(), Vec::new());
        while !left.is_empty() {
            let mut group = vec![left.remove(0)];
            while let Some(next) = left.iter().position(|a| group.iter().any(|b| self.connects(*a, *b))) {
                group.push(left.remove(next));
            }
            groups.push(group);
        }
        groups
    }
}

/// The heading of a side or a zone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Heading {
    /// The text.
    pub text: String,
    /// A shorter text, for a narrow box.
    short: String,
    /// Whether a side has a majority, or a zone has a machine that is not down. `None` for a side of a system that counts
    /// no votes.
    pub is_viable: Option<bool>,
    /// The votes that a side has, and all votes.
    votes: Option<(usize, usize)>,
}

impl Heading {
    /// Returns the longest text that fits a box of this width.
    pub fn fitting(&self, box_width: f64) -> &str {
        if width(&self.text, TextStyle::bold(14.0, "")) + 24.0 <= box_width { &self.text } else { &self.short }
    }

    /// Like [`Self::of`], but also right for a stage whose areas lack hidden machines.
    pub fn on_stage(world: &World<Ha>, stage: &crate::stage::layout::StageLayout, area: &Area, lang: Lang) -> Self {
        let whole = match area.kind {
            AreaKind::Side(index) if !stage.subset.is_whole() => {
                Cuts::of(world).sides(world.config()).get(index).map(|side| Self::of_side(world, index, side, lang))
            }
            _ => None,
        };
        let heading = whole.unwrap_or_else(|| Self::of(world, area, lang));
        let text = match area.kind {
            _ if !stage.is_minimal() => return heading,
            AreaKind::Zone(index) => i18n::zone(lang, index + 1, false),
            AreaKind::Side(_) if stage.subset.has_labels => return heading,
            // It has no words, because the page around minimal cards may be in any language.
            AreaKind::Side(_) => heading.votes.map_or_else(String::new, |(up, all)| {
                format!("{} {up}/{all}", if heading.is_viable == Some(true) { "✓" } else { "✗" })
            }),
        };
        Self { short: text.clone(), text, ..heading }
    }

    /// Gives a zone's heading the zone's own name, if it has one.
    #[must_use]
    pub fn named(self, area: &Area, names: &Names, lang: Lang) -> Self {
        let AreaKind::Zone(index) = area.kind else { return self };
        let Some(name) = names.own_zone(index) else { return self };
        let text = self.text.replacen(&i18n::zone(lang, index + 1, false), &names.literal(lang, name.to_owned()), 1);
        Self { short: text.clone(), text, ..self }
    }

    /// Returns the heading of an area on the stage.
    pub fn of(world: &World<Ha>, area: &Area, lang: Lang) -> Self {
        match area.kind {
            AreaKind::Side(index) => Self::of_side(world, index, &area.machines, lang),
            AreaKind::Zone(index) => {
                let is_down = area.machines.iter().all(|id| Health::of(world.machine(*id).status()) == Health::Down);
                let text = i18n::zone(lang, index + 1, is_down);
                Self { short: text.clone(), text, is_viable: Some(!is_down), votes: None }
            }
        }
    }

    /// Returns the heading of the side with this index and these machines. Only voters that are up count.
    pub fn of_side(world: &World<Ha>, index: usize, machines: &[MachineId], lang: Lang) -> Self {
        let sentinels = &world.config().layout.sentinels;
        let Some(voters) = voters_for(world, machines).or_else(|| (!sentinels.is_empty()).then(|| sentinels.clone()))
        else {
            let text = i18n::side(lang, index + 1);
            return Self { short: text.clone(), text, is_viable: None, votes: None };
        };
        // In the Raft of the paper, every server votes.
        let voters = if voters.is_empty() {
            world.config().layout.parts().into_iter().map(|(id, _)| id).collect()
        } else {
            voters
        };
        let up = voters.iter().filter(|voter| machines.contains(voter) && can_vote(world, **voter)).count();
        let has_majority = !ha_lab_engine::explain::Quorum { voters: voters.len(), up }.is_lost();
        let [text, short] = i18n::votes(lang, (up, voters.len()), has_majority);
        Self { text, short, is_viable: Some(has_majority), votes: Some((up, voters.len())) }
    }
}

/// Returns the machines of the first side of an instructive partition: the master, with a client group and a proxy if
/// that leaves one of each for the other side.
pub fn suggestion(world: &World<Ha>) -> Vec<MachineId> {
    let layout = &world.config().layout;
    if layout.data.is_empty() {
        // The stage numbers the control plane's side first.
        return layout
            .parts()
            .into_iter()
            .map(|(machine, _)| machine)
            .filter(|id| *id != layout.first_node())
            .collect();
    }
    let mut side = vec![current_master(world).unwrap_or(layout.first_node())];
    if layout.clients.len() > 1 && layout.fronts().len() != 1 {
        side.push(layout.clients[0]);
        side.extend(layout.fronts().first());
    }
    side
}

/// Returns the machines on either side of the straight line through two points, or `None` if all are on one side. The
/// side of the first data node comes first.
pub fn split_by_line(stage: &StageLayout, from: Point, to: Point) -> Option<[Vec<MachineId>; 2]> {
    let is_left = |at: Point| (to.x - from.x) * (at.y - from.y) < (to.y - from.y) * (at.x - from.x);
    let first = is_left(stage.rect(MachineId::from_index(0)).centre());
    let sides = [first, !first].map(|wanted| {
        let places = stage.places.iter().filter(|place| is_left(place.rect.centre()) == wanted && place.rect.w > 0.0);
        places.map(|place| place.machine).collect::<Vec<_>>()
    });
    sides.iter().all(|side| !side.is_empty()).then_some(sides)
}

/// Returns the action that makes a partition. A comparison repeats it in the run with the layout `other`, so machines
/// that don't exist there are left out where possible: unlisted machines belong to the first group.
pub fn split_action(layout: &Layout, sides: &[Vec<MachineId>; 2], other: Option<&Layout>) -> Action {
    let is_shared = |machine: &MachineId| {
        other.is_none_or(|other| other.parts().iter().any(|(_, part)| *part == layout.part(*machine)))
    };
    let mut groups = sides.to_vec();
    if !groups[1].iter().all(is_shared) {
        groups.reverse();
    }
    if groups[0].iter().any(is_shared) {
        groups[0].retain(is_shared);
    }
    let targets = |group: &Vec<MachineId>| group.iter().map(|machine| Target::of(layout, *machine)).collect();
    Action::Partition { groups: groups.iter().map(targets).collect() }
}

#[cfg(test)]
mod tests;
