//! The one card that stands for all machines of a collapsed cell.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::service::Tier;
use ha_lab_text::service_stage as say;

use super::{Card, Gauge, Source, fits};
use crate::figure::TextStyle;
use crate::stage::service::mechanism::HEADER;
use crate::{Rect, Tone};

/// The machines behind a card that sums them up. That card has the first one's ID.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Summary {
    /// The machines.
    pub machines: Vec<MachineId>,
    /// A bar for each machine, relative to the card: its bounds, its filled share, and its color as a CSS custom property.
    pub bars: Vec<(Rect, f64, &'static str)>,
}

impl Source<'_> {
    /// Replaces the cards that share their place by one card, and returns what each of those stands for.
    pub(super) fn sum_up(&self, cards: &mut Vec<Card>) -> Vec<Summary> {
        let (mut summaries, mut index) = (Vec::new(), 0);
        while let Some(rect) = cards.get(index).map(|card| card.rect) {
            let members: Vec<&Card> = cards.iter().filter(|card| card.rect == rect).collect();
            if members.len() > 1 {
                let machines: Vec<MachineId> = members.iter().map(|card| card.machine).collect();
                let (card, bars) = (self.summary_card(&members, &machines), bars(&members));
                cards.retain(|card| !machines[1..].contains(&card.machine));
                cards[index] = card;
                summaries.push(Summary { machines, bars });
            }
            index += 1;
        }
        summaries
    }

    fn summary_card(&self, members: &[&Card], machines: &[MachineId]) -> Card {
        let (first, lang) = (members[0], self.lang);
        let (bold, plain) = (TextStyle::bold(13.0, ""), TextStyle::plain(11.5, ""));
        let (name_width, line_width) = (first.rect.w - 28.0, first.rect.w - 14.0);
        let names = members.iter().map(|card| card.name.text.as_str()).collect::<Vec<_>>().join(", ");
        let name = if fits(&names, name_width, bold) { names } else { say::servers(lang, members.len()) };
        let unusual: Vec<&&Card> = members.iter().filter(|card| card.tone != Tone::Standby).collect();
        let are_alike = members.iter().all(|card| card.line.text == first.line.text);
        let is_app = self.world.config().layout.tier(self.part(first.machine)) == Tier::Apps;
        let rate = self.rate_to(machines);
        let state_of = |card: &Card| ha_lab_text::about(lang, &card.name.text, &card.line.text);
        let line = match unusual[..] {
            [] if rate > 0 && (is_app || !are_alike) => say::rate(lang, rate),
            [] => first.line.text.clone(),
            _ if are_alike => first.line.text.clone(),
            [only] if fits(&state_of(only), line_width, plain) => state_of(only),
            _ => say::degraded(lang, unusual.len(), members.len()),
        };
        Card {
            name: self.label(&name, name_width, bold),
            line: self.label(&line, line_width, plain),
            detail: members.iter().map(|card| state_of(card)).collect::<Vec<_>>().join("\n"),
            tone: unusual.first().map_or(Tone::Standby, |card| card.tone),
            gauge: Gauge::None,
            meters: Vec::new(),
            failure: members.iter().find_map(|card| card.failure.clone()),
            ..first.clone()
        }
    }
}

/// Returns each machine's bar: its load if it has workers, and otherwise its state.
fn bars(members: &[&Card]) -> Vec<(Rect, f64, &'static str)> {
    let Rect { w, h, .. } = members[0].rect;
    let (pitch, h) = ((w - 12.0) / members.len() as f64, (h - HEADER).min(10.0));
    let bar = |(index, card): (usize, &&Card)| {
        let (share, colour) = match (card.tone, card.gauge) {
            (Tone::Standby, Gauge::Bar(share, colour)) => (share.min(1.0), colour),
            (Tone::Standby | Tone::Master, _) => (1.0, "--up"),
            (Tone::Down, _) => (1.0, "--down-line"),
            (Tone::Frozen, _) => (1.0, "--cold"),
            _ => (1.0, "--warn-line"),
        };
        (Rect { x: 8.0 + index as f64 * pitch, y: HEADER - 4.0, w: pitch - 4.0, h }, share, colour)
    };
    members.iter().enumerate().map(bar).collect()
}
