//! Shows the chain of waits of an open incident: its links, and its timer.

use ha_lab_engine::explain::chain::Chain;
use ha_lab_engine::explain::{Incident, key_events};
use ha_lab_engine::player::Player;
use ha_lab_sim::{Event, MachineId};
use ha_lab_systems::ha::note::Note;
use ha_lab_text::stage::gist;

use super::card::Tag;
use super::card::marks::Marks;
use super::layout::Link;
use super::{Card, Form, Gauge, View};

/// The incident that is open, and what its requests wait for. It is computed once for a picture.
pub(crate) struct Waiting {
    incident: Incident,
    chain: Chain,
}

impl Waiting {
    pub(super) fn of(player: &Player) -> Option<Self> {
        let (recorder, now) = (player.metrics_recorder(), player.now());
        let incident = Incident::of(recorder, recorder.latest_incident(now).filter(|open| open.ended.is_none())?, now);
        incident.chain(player).map(|chain| Self { incident, chain })
    }

    /// Whether the requests wait at a running master, so that the other nodes' refusals say nothing.
    pub(super) fn is_at_master(&self, player: &Player) -> bool {
        self.chain.needs.first().is_some_and(|need| Some(need.by) == self.chain.master(player.world()))
    }
}

/// The pairs of machines on the chain.
pub(crate) struct WaitingLinks(Vec<(MachineId, MachineId)>);

impl WaitingLinks {
    /// The least stroke width of such a link, so that colour isn't its only sign.
    pub(crate) const WIDTH: f64 = 3.5;

    pub(crate) fn of(player: &Player, waiting: Option<&Waiting>) -> Self {
        Self(waiting.map_or_default(|waiting| waiting.chain.links(player.run())))
    }

    pub(crate) fn has(&self, link: &Link) -> bool {
        link.pairs.iter().any(|&(a, b)| self.0.contains(&(a, b)) || self.0.contains(&(b, a)))
    }
}

/// Puts the deciding timer on the small card that owns it: as a bar, or as a label if that has no room.
pub(super) fn add_timer(view: View, waiting: Option<&Waiting>, cards: &mut [Card]) -> Option<()> {
    let View { player, names, lang, .. } = view;
    let Waiting { incident, chain } = waiting?;
    let (owner, timeout, left_us) = chain.timer()?;
    let card =
        cards.iter_mut().find(|card| card.machine == owner && matches!(card.form, Form::Compact | Form::Bare))?;
    let has_room = match &card.gauge {
        Gauge::None => true,
        Gauge::Meter(meter) => meter.marks == Marks::None && meter.text.is_empty(),
        // It shows its own timer or votes.
        _ => return None,
    };
    // A wait that takes several timers began with the last fault or promotion.
    let machine = player.world().machine(owner);
    let armed = machine.timers().iter().find(|armed| armed.deadline == machine.local(player.now()).after(left_us));
    let began = key_events(player, incident.started, player.now()).iter().rfind(|record| {
        matches!(record.event, Event::Fault { .. } | Event::Note { note: Note::BecameMaster { .. }, .. })
    });
    let elapsed_us = player.now().since(began.map_or(incident.started, |record| record.at));
    let length_us = armed.map_or(left_us + elapsed_us, |armed| armed.deadline.since(armed.set_at));
    let with_bar = Card { gauge: Gauge::Waiting(left_us as f64 / length_us.max(1) as f64), ..card.clone() };
    if has_room && card.form == Form::Compact && with_bar.parts(names, lang).gauge.is_some() {
        // Of any other timer, only the worst case is known.
        if timeout.is_countdown() {
            *card = with_bar;
        }
    } else if card.insets.is_empty() && left_us > 0 && view.faults(owner).is_empty() {
        card.tag = Some(Tag { text: gist::waits_up_to(lang, left_us), ink: "--warn" });
    }
    Some(())
}
