//! The cards of a data system: a master and its standbys, an ensemble's members, or a cluster's workers and manager.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::inspect::Role;
use ha_lab_text::cluster::member_numbers;
use ha_lab_text::{MemberActivity, NodeActivity, doing, gist};

use super::{Card, Control, Form, Gauge};
use crate::stage::View;
use crate::stage::card::cluster::{self, WorkerStatus, member_view};
use crate::stage::card::node::{Health, NodeView, nodes};
use crate::stage::card::simple::{SimpleCard, ballots, must_rejoin, timer_bar};
use crate::stage::card::text::CardText;
use crate::stage::layout::Density;

impl View<'_> {
    /// Returns the cards of all data nodes. A pool has none.
    pub(in crate::stage) fn data_cards(&self) -> Vec<Card> {
        if !self.player.world().config().shape().has_roles() {
            return Vec::new();
        }
        if self.player.world().config().shards() > 1 {
            return self.cluster_cards();
        }
        nodes(self.player).iter().map(|node| self.node_card(node)).collect()
    }

    fn large_card(&self, machine: MachineId, role: &'static str, text: CardText, gauge: Gauge) -> Card {
        let CardText { badge, line, ends: footer, flags } = text;
        Card {
            form: Form::Large,
            badge: Some(badge),
            tone: badge.tone,
            line,
            footer,
            flags,
            gauge,
            role,
            has_faults_button: self.details,
            ..self.card(machine)
        }
    }

    fn node_card(&self, node: &NodeView) -> Card {
        let (mut text, simple) =
            (self.formatter().node(node), SimpleCard::of(self.player, node, self.lang, self.names));
        if !self.details {
            text.line = simple.line;
        }
        let gauge = match simple.ballots {
            Some(votes) => Gauge::Votes(votes),
            None if simple.has_timer && !self.details => Gauge::Timer(timer_bar(self.player.world(), node.machine)),
            None => Gauge::None,
        };
        let can_freeze = self.stage.density != Density::Chip && (self.details || node.health == Health::Frozen);
        let is_candidate = matches!(node.doing, NodeActivity::Member(MemberActivity::Stands { .. }));
        Card {
            election_timer: (is_candidate && !self.details).then(|| timer_bar(self.player.world(), node.machine)),
            is_overdue: simple.is_overdue,
            control: must_rejoin(self.player.world(), node)
                .then_some(Control::Join)
                .or(can_freeze.then_some(Control::Freeze)),
            ..self.large_card(node.machine, node.role_word(), text, gauge)
        }
    }

    /// Returns the card of a manager's member.
    pub(in crate::stage) fn member_card(&self, machine: MachineId) -> Card {
        let (lang, card) = (self.lang, self.card(machine));
        let (view, names) = (member_view(self.player, machine), self.names.spoken_by(machine));
        let CardText { badge, line, .. } = self.formatter().member(machine, &view, card.rect.w);
        let (mut detail, is_up) = (doing(lang, view.doing, &names), view.health == Health::Up);
        if is_up {
            detail = format!("{detail} · {}", member_numbers(lang, (view.term, view.committed, view.last), &names));
        }
        let has_timer = is_up && view.role != Some(Role::Leader);
        let timer = if has_timer { Gauge::Timer(timer_bar(self.player.world(), machine)) } else { Gauge::None };
        Card {
            badge: Some(badge),
            tone: badge.tone,
            line: if self.details || !is_up { line } else { gist::term(lang, view.term, &names) },
            detail,
            gauge: ballots(self.player, machine, view.doing).map_or(timer, Gauge::Votes),
            role: view.role.map_or("none", |role| if role == Role::Leader { "leader" } else { "member" }),
            ..card
        }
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
            let text = self.formatter().holder(&worker);
            Card {
                standing: Some(worker_status(worker.standing)),
                sequence: worker.sequence.map(|number| (number, worker.coordinates)),
                control,
                // It doesn't fit beside "Restart" on a small card, or beside "Accept loss" on a large one.
                has_faults_button: self.details
                    && if is_small { worker.health != Health::Down } else { worker.ownerless.is_empty() },
                ..self.large_card(worker.machine, "holder", text, Gauge::Shards(worker.shards))
            }
        };
        cluster::workers(self.player.world()).into_iter().map(card).collect()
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
