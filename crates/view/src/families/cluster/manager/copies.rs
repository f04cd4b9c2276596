//! What the cards say about their own copies of the manager's record, and about the tokens that they refuse.

use ha_lab_engine::explain::{Committed, can_communicate};
use ha_lab_engine::scenario::StagePart;
use ha_lab_sim::{Event, MachineId};
use ha_lab_systems::ha::config::ReplicationMode;
use ha_lab_systems::ha::manager::registry::{self, Registry};
use ha_lab_systems::ha::note::{Note, Stale};
use ha_lab_systems::ha::shards::Worker;
use ha_lab_systems::ha::{Node, Part};
use ha_lab_text::about;
use ha_lab_text::families::cluster::{cards as cluster, manager as say};

use super::recent_notes;
use super::record::watch;
use crate::drawing::geometry::Rect;
use crate::export::figure::TextStyle;
use crate::families::cluster::cards::routes;
use crate::stage::card::Inset;
use crate::stage::card::node::Health;
use crate::stage::card::parts::{HEIGHTS, MIN_FONT_SIZE, PADDING, widest};
use crate::stage::card::text::{Flag, Tone};
use crate::stage::{Card, Form, Tag, View};

impl View<'_> {
    /// Adds to each card how it differs from the manager's record.
    pub(crate) fn compare_with_record(&self, cards: &mut [Card]) {
        let world = self.player.world();
        let Some(Committed { registry, .. }) = Committed::of(world) else { return };
        for card in cards {
            match (
                world.config().layout.part(card.machine),
                world.machine(card.machine).process().and_then(Node::holder),
            ) {
                (Part::Balancer(_), _) if card.health == Health::Up && !self.shows(StagePart::Shards) => {
                    card.line.clear();
                }
                (Part::Balancer(_), _) if card.health == Health::Up => self.add_routes(card, &registry),
                (Part::Data(index), Some(worker)) => self.add_worker_state(card, index, worker, &registry),
                _ => {}
            }
            if world.config().agent().is_none() && card.health == Health::Up && self.shows(StagePart::Tokens) {
                self.add_refusal(card);
            }
        }
    }

    /// Shows a load balancer's route for each shard: amber if the record has another, and red if it doesn't work.
    fn add_routes(&self, card: &mut Card, registry: &Registry) {
        let (world, lang) = (self.player.world(), self.lang);
        let routes: Vec<_> = (0..).zip(routes(world, card.machine)).map(|(shard, (_, to))| (shard, to)).collect();
        let owner = |shard: u8| Some(world.config().layout.data[usize::from(registry.shard(shard)?.owner?)]);
        let (stale, word) = (routes.iter().position(|(shard, to)| *to != owner(*shard)), say::texts(lang).out_of_date);
        let serves = |id, shard| {
            world
                .machine(id)
                .process()
                .and_then(Node::holder)
                .is_some_and(|worker| worker.owns().any(|own| own == shard))
        };
        // A flat card has them beside its name.
        let after_name =
            2.0 * PADDING + widest(&self.names.reword(lang, &card.name), TextStyle::bold(MIN_FONT_SIZE, ""));
        let (left, y) = if card.is_flat { (after_name, 5.0) } else { (PADDING, HEIGHTS[0] - 1.0) };
        let pitch = (card.rect.w - left - PADDING + 3.0) / routes.len() as f64;
        let chip = |&(shard, to): &(u8, Option<MachineId>), has_word: bool| {
            let label = if has_word { cluster::shards(lang, &[shard]) } else { (shard + 1).to_string() };
            let text = about(lang, &label, &to.map_or_else(|| "?".to_owned(), |to| self.names.name(lang, to)));
            let (ink, fill) = match to {
                _ if to != owner(shard) => ("--warn", "--warn-soft"),
                Some(to) if can_communicate(world, card.machine, to) && serves(to, shard) => ("--up", "--up-soft"),
                _ => ("--down", "--down-soft"),
            };
            let rect = Rect { x: left + f64::from(shard) * pitch, y, w: pitch - 3.0, h: 17.0 };
            (widest(&text, TextStyle::bold(MIN_FONT_SIZE, "")) <= rect.w)
                .then_some((rect, Inset::Chip(text, ink, fill)))
        };
        let chips =
            [true, false].into_iter().find_map(|has_word| routes.iter().map(|route| chip(route, has_word)).collect());
        if let Some(chips) = chips.filter(|_| self.stage.service.is_none() && routes.len() > 1) {
            let header = if card.is_flat { left + 0.5 } else { card.rect.w };
            (card.header, card.insets) = (Some((header, HEIGHTS[0])), chips);
            if let Some(route) = stale.map(|index| card.insets[index].0) {
                let w = widest(word, TextStyle::bold(MIN_FONT_SIZE, "")) + 8.0;
                let below = Rect::centred(route.centre().x, route.bottom() + 1.0, w, 15.0);
                card.insets.push((below, Inset::Chip(word.to_owned(), "--warn", "--warn-soft")));
            }
        } else if stale.is_some() {
            warn(card, word);
        }
    }

    fn add_worker_state(&self, card: &mut Card, index: u8, worker: &Worker, registry: &Registry) {
        let t = say::texts(self.lang);
        let is_lost = |shard: &u8| registry.shard(*shard).is_some_and(|shard| shard.owner != Some(index));
        let lost: Vec<u8> = worker.owns().filter(is_lost).collect();
        if !lost.is_empty() {
            warn(card, t.out_of_date);
        }
        if registry.is_queued(index) && card.health == Health::Up {
            card.line = say::waits_for_old_lease(self.lang, self.names);
            return;
        }
        if worker.config().shards() == 1
            || registry.shards().iter().any(|shard| shard.owner.is_none() && shard.is_held_by(index))
        {
            return;
        }
        let is_woken = |(machine, note)| {
            machine == card.machine && matches!(note, Note::Registry(registry::Note::NodeFired { .. }))
        };
        if card.form == Form::Large && recent_notes(self.player).any(is_woken) {
            card.flags[0] = Some(Flag { word: t.woken, is_bad: false });
        }
        let missing = worker.owns().filter_map(|shard| self.missing_copies(card, worker, shard, registry)).max();
        let missing = missing.filter(|_| self.shows(StagePart::Copies));
        let has_stopped = worker.registrar().lease_and_expiry().is_none()
            && worker.owns().next().is_none()
            && registry.owned_by(index) > 0;
        card.line = match (missing, worker.contender()) {
            _ if !lost.is_empty() && self.shows(StagePart::Shards) => say::believes_it_owns(self.lang, &lost),
            _ if card.health != Health::Up => return,
            _ if has_stopped && self.lost_lease_by_own_clock(card.machine) => t.own_timer.to_owned(),
            (Some((waits @ true, missing)), _) | (Some((waits, missing)), None) => {
                card.is_overdue = waits;
                say::missing_copy(self.lang, &self.names.members(self.lang, missing), waits, card.form != Form::Large)
            }
            (_, Some(contender)) if contender.leads() => t.holds_lock.to_owned(),
            (_, Some(contender)) if let Some(path) = contender.waits_for() => watch(self.lang, path),
            _ => return,
        };
    }

    /// Whether a worker's lease has run out by its own clock since it last started.
    fn lost_lease_by_own_clock(&self, worker: MachineId) -> bool {
        let last = self.player.key_events().iter().rev().find_map(|record| match record.event {
            Event::Note { machine, note: Note::Registry(registry::Note::LeaseLost { told, .. }), .. }
                if machine == worker =>
            {
                Some(!told)
            }
            Event::Machine { machine, .. } if machine == worker => Some(false),
            _ => None,
        });
        last == Some(true)
    }

    /// Returns whether an owner's writes wait for the replicas that it can't reach, and those replicas as a bit set.
    fn missing_copies(&self, card: &Card, worker: &Worker, shard: u8, registry: &Registry) -> Option<(bool, u8)> {
        let (config, holders, master) =
            (worker.config(), registry.shard(shard)?.holders, worker.node(shard)?.as_master()?);
        let is_missing =
            |(_, machine): &(usize, &MachineId)| !can_communicate(self.player.world(), card.machine, **machine);
        let missing = holders
            & config.layout.data.iter().enumerate().filter(is_missing).fold(0, |bits, (index, _)| bits | 1 << index);
        let left = (holders & !missing).count_ones() as u8;
        let waits = match config.nodes.replication.mode {
            ReplicationMode::Sync => master.in_sync.members & missing != 0 || left < config.write_quorum().min_nodes(),
            ReplicationMode::SemiSync { standbys } => !master.degraded && left <= standbys,
            _ => return None,
        };
        (missing != 0).then_some((waits, missing))
    }

    /// Marks a machine that has just refused an old token, and the machine that sent it.
    fn add_refusal(&self, card: &mut Card) {
        let mut refused = None;
        for (machine, note) in recent_notes(self.player) {
            let Note::StaleRefused { from, epoch, newest, what } = note else { continue };
            if machine == card.machine {
                warn(card, say::texts(self.lang).refused);
            } else if from == card.machine {
                refused = refused.max(Some((matches!(what, Stale::Append | Stale::Response), epoch, newest)));
            }
        }
        if let Some((is_write, old, newest)) = refused.filter(|_| card.tone != Tone::Master || self.names.shards > 1) {
            (card.line, card.is_overdue) = (say::was_refused(self.lang, is_write, old, newest), true);
        }
    }
}

/// Puts a warning on a card's edge, unless it has one.
fn warn(card: &mut Card, word: &'static str) {
    if card.form == Form::Large {
        card.flags[1].get_or_insert(Flag { word, is_bad: true });
    } else {
        card.tag.get_or_insert_with(|| Tag { text: word.to_owned(), ink: "--warn" });
    }
}
