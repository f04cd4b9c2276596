//! Shows the chain of waits of an open incident: its links, and its timer.

use ha_lab_engine::explain::chain::Chain;
use ha_lab_engine::explain::{Incident, key_events};
use ha_lab_engine::player::Player;
use ha_lab_sim::{Event, MachineId};
use ha_lab_systems::ha::note::Note;

use super::layout::Link;
use super::{Card, Form, Gauge};

/// Returns the incident that is open, and what its requests wait for.
fn chain(player: &Player) -> Option<(Incident, Chain)> {
    let (recorder, now) = (player.metrics_recorder(), player.now());
    let incident = Incident::of(recorder, recorder.latest_incident(now).filter(|open| open.ended.is_none())?, now);
    incident.chain(player).map(|chain| (incident, chain))
}

/// The pairs of machines on the chain.
pub(super) struct WaitingLinks(Vec<(MachineId, MachineId)>);

impl WaitingLinks {
    /// The least stroke width of such a link, so that colour isn't its only sign.
    pub(super) const WIDTH: f64 = 3.5;

    pub(super) fn of(player: &Player) -> Self {
        Self(chain(player).map(|(_, chain)| chain.links(player.run())).unwrap_or_default())
    }

    pub(super) fn has(&self, link: &Link) -> bool {
        link.pairs.iter().any(|&(a, b)| self.0.contains(&(a, b)) || self.0.contains(&(b, a)))
    }
}

/// Puts the deciding timer on the small card that owns it, unless that shows a mechanism already.
pub(super) fn add_timer(player: &Player, cards: &mut [Card]) -> Option<()> {
    let (incident, chain) = chain(player)?;
    let (owner, _, left_us) = chain.timer()?;
    let card = cards
        .iter_mut()
        .find(|card| (card.machine, card.form) == (owner, Form::Compact) && card.gauge == Gauge::None)?;
    // A wait that takes several timers, as health checks do, began with the last fault or promotion.
    let machine = player.world().machine(owner);
    let armed = machine.timers().iter().find(|armed| armed.deadline == machine.local(player.now()).after(left_us));
    let began = key_events(player, incident.started, player.now()).iter().rfind(|record| {
        matches!(record.event, Event::Fault { .. } | Event::Note { note: Note::BecameMaster { .. }, .. })
    });
    let elapsed_us = player.now().since(began.map_or(incident.started, |record| record.at));
    let length_us = armed.map_or(left_us + elapsed_us, |armed| armed.deadline.since(armed.set_at));
    card.gauge = Gauge::Waiting(left_us as f64 / length_us.max(1) as f64);
    Some(())
}
