//! The cards of a data system: a master and its standbys, an ensemble's members, or a cluster's workers and manager.

use ha_lab_engine::explain::chain::Chain;
use ha_lab_engine::scenario::StagePart;
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Node;
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::master_standby::DataNode;
use ha_lab_text::families::cluster::cards::member_numbers;
use ha_lab_text::stage::gist;
use ha_lab_text::{MemberActivity, NodeActivity, doing, doing_briefly};

use super::{Card, Control, Form, Gauge};
use crate::data::lag;
use crate::families;
use crate::families::cluster::cards::{ShardRole, WorkerStatus, member_view};
use crate::families::cluster::{cards as cluster, manager};
use crate::stage::View;
use crate::stage::card::node::{Health, NodeView, nodes};
use crate::stage::card::simple::{self, ballots, must_rejoin, timer_bar};
use crate::stage::card::text::{Badge, Icon, Tone, warning};
use crate::stage::layout::Density;

impl View<'_> {
    /// Returns the cards of all data nodes. A pool has none.
    pub(crate) fn data_cards(&self) -> Vec<Card> {
        let usual = || {
            if !self.player.world().config().shape().has_roles() {
                return Vec::new();
            }
            nodes(self.player).iter().map(|node| self.with_program(self.node_card(node))).collect()
        };
        families::of_system(self.player.world().config())
            .find_map(|family| family.data_cards(*self))
            .unwrap_or_else(usual)
    }

    fn large_card(&self, machine: MachineId, role: &'static str, badge: Badge, gauge: Gauge) -> Card {
        Card { form: Form::Large, badge: Some(badge), tone: badge.tone, gauge, role, ..self.card(machine) }
    }

    fn node_card(&self, node: &NodeView) -> Card {
        let (say, config) = (self.formatter(), self.player.world().config());
        let process = self.player.world().machine(node.machine).process();
        let gauge = match ballots(self.player, node.machine, node.doing) {
            _ if process.and_then(Node::data).is_some_and(DataNode::is_replaying) => {
                Gauge::Timer(timer_bar(self.player.world(), node.machine))
            }
            Some(votes) => Gauge::Votes(votes),
            None if simple::has_timer(config, node) => Gauge::Timer(timer_bar(self.player.world(), node.machine)),
            None => Gauge::None,
        };
        let can_thaw = self.stage.density != Density::Chip && node.health == Health::Frozen;
        let is_candidate = matches!(node.doing, NodeActivity::Member(MemberActivity::Stands { .. }));
        let card = Card {
            election_timer: is_candidate.then(|| timer_bar(self.player.world(), node.machine)),
            is_overdue: simple::is_overdue(config, node),
            line: self
                .epoch_line(node.machine)
                .unwrap_or_else(|| simple::line(self.player, node, self.lang, self.names, !self.is_in_lesson)),
            flags: say.node_flags(node),
            control: must_rejoin(self.player.world(), node)
                .then_some(Control::Join)
                .or(lag::needs_reinit(self.player.world(), node.machine).then_some(Control::Reinit))
                .or(can_thaw.then_some(Control::Freeze)),
            ..self.large_card(node.machine, node.role_word(), say.node_badge(node), gauge)
        };
        let is_uneasy = card.tone == Tone::Standby && simple::has_disk_fault(self.player.world(), node);
        if is_uneasy { Card { tone: Tone::Warn, ..card } } else { card }
    }

    /// Returns the epoch that a node is in, if a lesson asks for it.
    fn epoch_line(&self, machine: MachineId) -> Option<String> {
        self.focus.iter().find(|(other, choice)| *other == machine && choice.wants_epoch())?;
        let epoch = self.player.world().machine(machine).process()?.epoch();
        Some(ha_lab_text::data::Labels::of(self.player.scenario(), self.lang).epoch(epoch, self.names))
    }

    /// Returns the card of a manager's member.
    pub(crate) fn member_card(&self, machine: MachineId) -> Card {
        let lang = self.lang;
        let (view, names) = (member_view(self.player, machine), self.names.spoken_by(machine));
        let badge = self.formatter().member_badge(machine, &view);
        let is_quiet =
            manager::is_quiet(self.player, self.stage) && self.focus.iter().all(|(other, _)| *other != machine);
        let (mut detail, is_up) = (doing(lang, view.doing, &names), view.health == Health::Up);
        if is_up {
            detail = format!("{detail} · {}", member_numbers(lang, (view.term, view.committed, view.last), &names));
        }
        let has_timer = is_up && !is_quiet && view.role != Some(Role::Leader);
        let timer = if has_timer { Gauge::Timer(timer_bar(self.player.world(), machine)) } else { Gauge::None };
        Card {
            badge: Some(badge),
            tone: badge.tone,
            line: match is_up {
                true if is_quiet => String::new(),
                true => gist::term(lang, view.term, &names),
                false => doing_briefly(lang, view.doing, &names),
            },
            detail,
            gauge: ballots(self.player, machine, view.doing).map_or(timer, Gauge::Votes),
            role: view.role.map_or("none", |role| if role == Role::Leader { "leader" } else { "member" }),
            ..self.card(machine)
        }
    }

    pub(crate) fn cluster_cards(&self) -> Vec<Card> {
        let is_small = self.stage.density == Density::Chip;
        let expiring = Chain::of_renewals(self.player.run());
        let card = |mut worker: cluster::WorkerView| {
            let is_copy = |role| matches!(role, ShardRole::Follower | ShardRole::Behind | ShardRole::LostCopy);
            worker
                .shards
                .retain(|shard| self.shows(if is_copy(shard.hold) { StagePart::Copies } else { StagePart::Shards }));
            let control = match worker.ownerless.first() {
                _ if worker.standing == WorkerStatus::Spare => Some(Control::Join),
                _ if is_small => None,
                Some(shard) if worker.health != Health::Down => Some(Control::AcceptLoss(*shard)),
                _ => worker.leaving.then_some(Control::Undrain),
            };
            let say = self.formatter();
            let (mut badge, mut line) = (say.holder_badge(&worker), say.holder_line(&worker));
            // Such a worker's badge and line would be about what is left out.
            let is_about_hidden = match worker.standing {
                WorkerStatus::Owner | WorkerStatus::Idle => !self.shows(StagePart::Shards),
                WorkerStatus::Holder => !self.shows(StagePart::Copies),
                _ => false,
            };
            if is_about_hidden && matches!(badge.tone, Tone::Master | Tone::Standby) {
                let word = ha_lab_text::stage::drawing::texts(self.lang).running;
                (badge, line) = (Badge { sign: Icon::Check, word, tone: Tone::Standby }, String::new());
            }
            Card {
                line,
                election_timer: (expiring.iter().any(|chain| chain.caller == worker.machine))
                    .then(|| timer_bar(self.player.world(), worker.machine)),
                flags: [None, warning(worker.gray, self.lang.texts().gray)],
                standing: Some(worker_status(worker.standing)),
                control,
                ..self.large_card(worker.machine, "holder", badge, Gauge::Shards(worker.shards))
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

#[cfg(test)]
pub(crate) mod tests {
    use ha_lab_engine::player::Player;
    use ha_lab_text::{Lang, Names};

    use super::*;
    use crate::stage::layout::{RouterKind, StageLayout};

    /// Returns the data nodes' cards.
    pub(crate) fn data_cards(player: &Player) -> Vec<Card> {
        let config = player.world().config();
        let stage = StageLayout::new(&config.layout, RouterKind::from(&config.router), 900.0, 500.0);
        View::new(player, &stage, &Names::of(config), Lang::En).data_cards()
    }
}
