//! The card of each machine in a tier.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::action::USUAL;
use ha_lab_systems::ha::pool::inspect::BackendStatus;
use ha_lab_systems::ha::{Node, Part};
use ha_lab_text::stage::partition;

use super::Source;
use crate::families::service::pool_cards as pool;
use crate::families::service::pool_cards::WorkerView;
use crate::families::service::stage::mechanism::Mechanism;
use crate::stage::card::node::Health;
use crate::stage::card::text::{Badge, Icon, Tone};
use crate::stage::marks::Tint;
use crate::stage::{Card, Control, Form, Gauge, Tag};

fn note(text: impl Into<String>) -> Tag {
    Tag { text: text.into(), ink: "--muted" }
}

impl Source<'_> {
    /// Returns all cards. If the network `is_split`, each is tagged with its side.
    pub(super) fn cards(&self, is_split: bool) -> Vec<Card> {
        let data = self.view.data_cards();
        let workers = if self.world.config().layout.is_direct_pool { Vec::new() } else { pool::workers(self.world) };
        let card = |(machine, mechanisms): (MachineId, &[Mechanism])| {
            let mut card = match self.part(machine) {
                Part::Data(index) if !data.is_empty() && !self.is_program_down(machine) => {
                    self.data_node(data[usize::from(index)].clone(), mechanisms)
                }
                Part::Member(_) => self.view.member_card(machine),
                _ => self.server(machine, mechanisms),
            };
            if let Some(worker) = workers.iter().find(|worker| worker.machine == machine) {
                self.describe_backend(&mut card, worker);
            }
            self.add_trouble(&mut card);
            card.tag = self.tag(&card, is_split);
            card
        };
        let columns = self.service.columns.iter();
        columns
            .flat_map(|column| column.machines.iter().map(|machine| (*machine, &column.mechanisms[..])))
            .map(card)
            .collect()
    }

    /// Returns the compact form of a data node's card. The badge says enough about a healthy one.
    fn data_node(&self, mut card: Card, mechanisms: &[Mechanism]) -> Card {
        (card.form, card.detail) = (Form::Compact, card.line.clone());
        card.tag =
            card.tag.or(std::mem::take(&mut card.flags).into_iter().flatten().last().map(|flag| note(flag.word)));
        card.control = card.control.filter(|control| matches!(control, Control::Join | Control::Reinit));
        let serves_reads = self.world.config().clients.reads_anywhere;
        if card.tone == Tone::Standby && !card.is_overdue && !serves_reads && !self.shows_numbers(card.machine) {
            card.line.clear();
        }
        if card.health != Health::Up {
            card.gauge = Gauge::None;
        } else if card.gauge == Gauge::None || self.is_overloaded(card.machine) {
            self.add_meter(&mut card, mechanisms);
        }
        if matches!(card.gauge, Gauge::Shards(_)) {
            // The line lists them.
            card.gauge = Gauge::None;
        }
        card
    }

    /// Whether only keepalived runs on a machine.
    fn is_program_down(&self, machine: MachineId) -> bool {
        self.process(machine).and_then(Node::keepalived).is_some_and(|keepalived| !keepalived.is_program_up())
    }

    pub(crate) fn server(&self, machine: MachineId, mechanisms: &[Mechanism]) -> Card {
        let mut card = self.view.card(machine);
        let Some(node) = self.process(machine).filter(|_| card.health == Health::Up) else { return card };
        if self.is_program_down(machine) {
            // A database's card needs that row for its button.
            if self.world.config().layout.is_stateless() || !matches!(self.part(machine), Part::Data(_)) {
                self.add_meter(&mut card, &[Mechanism::VrrpPriority]);
            }
            let line = self.lang.service_stage().service_down.to_owned();
            return Card { line, tone: Tone::Down, health: Health::Down, ..card };
        }
        self.add_meter(&mut card, mechanisms);
        (card.line, card.tone) = self.running(&card, node);
        card
    }

    /// Adds what a pool's balancers think of one of its workers.
    fn describe_backend(&self, card: &mut Card, worker: &WorkerView) {
        let badge = self.view.formatter().backend_badge(worker);
        (card.role, card.standing) = ("worker", Some(backend_status(worker.standing)));
        card.control = worker.draining.then_some(Control::Undrain);
        card.tag = (worker.cold_permille > USUAL && !worker.gray).then(|| note(self.lang.texts().cold));
        if worker.health != Health::Up || !matches!(worker.standing, BackendStatus::In | BackendStatus::Unknown) {
            card.line = ha_lab_text::families::service::pool::standing_briefly(self.lang, worker.standing);
            (card.badge, card.tone) = (Some(badge), badge.tone);
        }
    }

    /// Marks a machine that is overloaded, slow, or has a gray failure.
    pub(crate) fn add_trouble(&self, card: &mut Card) {
        let is_overloaded = card.health == Health::Up && self.is_overloaded(card.machine);
        if is_overloaded && card.badge.is_none() {
            card.badge = Some(Badge { sign: Icon::Alert, word: self.lang.texts().worker_overloaded, tone: Tone::Warn });
        } else if is_overloaded && matches!(card.tone, Tone::Standby | Tone::Master) {
            self.lang.service_stage().overloaded.clone_into(&mut card.line);
        }
        if matches!(card.tone, Tone::Standby | Tone::Master)
            && (is_overloaded || !self.view.faults(card.machine).is_empty())
        {
            card.tone = Tone::Warn;
        }
    }

    /// Returns the most important of a card's tags.
    pub(crate) fn tag(&self, card: &Card, is_split: bool) -> Option<Tag> {
        let (machine, lang) = (card.machine, self.lang);
        let side = self.sides.iter().position(|side| side.contains(&machine)).filter(|_| is_split);
        let is_client = matches!(self.part(machine), Part::Client(_));
        let zone = self.service.zones.iter().find(|zone| is_client && zone.machines.contains(&machine));
        let retries = || self.retries(machine).filter(|text| !card.texts(self.names, lang).contains(text));
        self.view
            .fault_tag(card)
            .or_else(|| side.map(|side| note(partition::side(lang, side + 1))))
            .or_else(|| (self.holds_vip(machine) && card.line != lang.service_stage().holds_vip).then(|| note("VIP")))
            .or_else(|| retries().map(|text| Tag { text, ink: Tint::Retry.property() }))
            .or_else(|| self.view.check_tag(machine))
            .or_else(|| card.tag.clone())
            .or_else(|| zone.map(|zone| note(self.zone_name(zone.zone))))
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
