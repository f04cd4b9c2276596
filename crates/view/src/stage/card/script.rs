//! The card of a node that runs the user's program: what it does, and its variables.

use ha_lab_sim::{Event, MachineId, Micros};
use ha_lab_systems::ha::message::Kind;
use ha_lab_systems::ha::script;
use ha_lab_text::stage::script as say;

use super::{Card, Gauge};
use crate::stage::View;
use crate::stage::card::node::Health;

/// The most lines on a card: the variables that changed last, and the last entry. Its tooltip has all variables.
const ROWS: usize = 6;
/// Variables that have changed within this time of each other count as equally recent.
const RECENT_MS: u64 = 500;
pub(crate) const ROW_HEIGHT: f64 = 14.0;
/// How much higher the card is for them. They also take the place of its timer.
pub(crate) const EXTRA_HEIGHT: f64 = ROWS as f64 * ROW_HEIGHT - 8.0;

/// How long a card names the last message that it has sent, which may cross its wire too fast to read.
const SENT_US: Micros = 400_000;

impl View<'_> {
    fn last_sent(&self, machine: MachineId) -> Option<String> {
        let mut recent =
            self.player.recent_events().rev().take_while(|record| self.player.now().since(record.at) < SENT_US);
        recent.find_map(|record| match record.event {
            Event::Sent { from, brief, .. } if from == machine && brief.kind == Kind::Script => {
                Some(script::label_of(&brief))
            }
            _ => None,
        })
    }

    pub(super) fn with_program(&self, mut card: Card) -> Card {
        let world = self.player.world();
        let node = world.machine(card.machine).process().and_then(|process| process.data());
        let Some((node, program)) = node.zip(script::on(world, card.machine)) else { return card };
        if program.error.is_some() {
            (card.line, card.is_overdue) = (say::failed(self.lang).to_owned(), true);
        } else if card.health == Health::Up {
            card.line = match node.as_master() {
                Some(_) => say::serves(self.lang, program.serves).to_owned(),
                None => say::follows(self.lang, node.voter().master.map(|source| self.names.name(self.lang, source))),
            };
            if let Some(label) = self.last_sent(card.machine) {
                card.line = format!("{} · {}", card.line, say::sent(self.lang, &label));
            }
            card.is_overdue = node.as_master().is_some() && !program.serves;
        }
        let mut variables: Vec<_> = program.memory.variables.iter().zip(&program.changed_ms).collect();
        // Those that keep changing stay in their order, or they would swap places with every heartbeat.
        let recent_ms = program.changed_ms.iter().max().map_or(0, |newest| newest.saturating_sub(RECENT_MS));
        ha_lab_systems::sort::by_key(&mut variables, |(_, changed_ms)| recent_ms.saturating_sub(**changed_ms));
        let row = |((name, value), _): (&(_, _), _)| format!("{name}={value}").replace(char::is_control, " ");
        let mut rows: Vec<String> = variables.into_iter().map(row).collect();
        card.detail = rows.join("\n");
        if rows.len() >= ROWS {
            let rest = rows.split_off(ROWS - 2).join(" ");
            rows.push(rest);
        }
        rows.extend(node.last_entry().map(|(epoch, index)| say::last_entry(self.lang, epoch, index)));
        if self.stage.service.is_none() && self.stage.reduced.is_none() {
            card.gauge = Gauge::Variables(rows);
        }
        card
    }
}
