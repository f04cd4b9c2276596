//! The one card that stands for all machines of a collapsed cell.

use ha_lab_text::families::service::stage as say;

use super::{Source, fits};
use crate::export::figure::TextStyle;
use crate::stage::card::marks::Marks;
use crate::stage::card::text::Tone;
use crate::stage::legend::{BUSY, SATURATED};
use crate::stage::{Card, Form, Gauge, Meter};
use crate::timeline::schedule_marks::list_names;

/// Returns a card's line, or else its badge.
fn state(card: &Card) -> &str {
    card.badge.filter(|_| card.line.is_empty()).map_or(&card.line, |badge| badge.word)
}

impl Source<'_> {
    /// Replaces the cards that share their place by one card.
    pub(super) fn sum_up(&self, cards: &[Card]) -> Vec<Card> {
        let card = |card: &Card| {
            let members: Vec<&Card> = cards.iter().filter(|other| other.rect == card.rect).collect();
            (members[0].machine == card.machine)
                .then(|| if members.len() > 1 { self.collapsed(&members) } else { card.clone() })
        };
        cards.iter().filter_map(card).collect()
    }

    fn collapsed(&self, members: &[&Card]) -> Card {
        let (first, lang, width) = (members[0], self.lang, members[0].rect.w - 14.0);
        let names: Vec<String> = members.iter().map(|card| card.name.clone()).collect();
        let name = Some(list_names(&names)).filter(|name| fits(name, width, TextStyle::bold(0.0, "")));
        let unusual: Vec<&&Card> = members.iter().filter(|card| card.tone != Tone::Standby).collect();
        let are_alike = members.iter().all(|card| state(card) == state(first));
        let state_of = |card: &Card| match state(card) {
            "" => card.name.clone(),
            state => ha_lab_text::about(lang, &card.name, state),
        };
        let line = match unusual[..] {
            _ if are_alike || unusual.is_empty() => first.line.clone(),
            [only] if fits(&state_of(only), width, TextStyle::plain(0.0, "")) => state_of(only),
            _ => say::degraded(lang, unusual.len(), members.len()),
        };
        let marks = Marks::Row(members.iter().map(|card| self.bar(card)).collect());
        Card {
            form: Form::Collapsed,
            name: name.unwrap_or_else(|| say::servers(lang, members.len())),
            badge: first.badge.filter(|_| are_alike),
            line,
            detail: members.iter().map(|card| state_of(card)).collect::<Vec<_>>().join("\n"),
            tone: unusual.first().map_or(Tone::Standby, |card| card.tone),
            gauge: Gauge::Meter(Meter { text: String::new(), ink: "--muted", is_subject: false, marks }),
            has_kill_button: false,
            ..first.clone()
        }
    }

    /// Returns a machine's bar: its load if it is healthy and has workers, and otherwise its state.
    fn bar(&self, card: &Card) -> Marks {
        match (card.tone, self.process(card.machine).and_then(|node| node.worker())) {
            (Tone::Standby, Some(worker)) => Marks::bar(worker.busy().into(), worker.options().servers.into(), BUSY),
            (Tone::Standby | Tone::Master | Tone::Down, _) => Marks::None,
            (Tone::Frozen, _) => Marks::bar(1, 1, "--cold"),
            _ => Marks::bar(1, 1, SATURATED),
        }
    }
}
