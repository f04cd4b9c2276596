//! Chooses the marks of a service's tiers: moves of the virtual IP, and circuit breakers.
//!
//! Every caller has its own breakers, and each reopens every few seconds during an outage. All of that gets two marks: when the first
//! breaker opens, and when the last one closes.

use ha_lab_engine::player::RecordedEvent;
use ha_lab_sim::{Event, MachineId, Micros, SimTime};
use ha_lab_systems::ha::ingress::VrrpState;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::protection::BreakerState;
use ha_lab_systems::ha::service::{self, Hop};

use crate::timeline::marks::{Marked, What};

/// Breakers that open again within this time continue the same episode.
const SAME_EPISODE_US: Micros = 10_000_000;

/// The state that decides whether an event is news.
#[derive(Default)]
pub(crate) struct Marker {
    vip_holders: Vec<MachineId>,
    /// The breakers that are open or half-open.
    open: Vec<(MachineId, Hop)>,
}

impl Marker {
    /// Reads the next event, and adds or takes back a mark.
    pub(crate) fn read(&mut self, record: &RecordedEvent, marked: &mut Vec<Marked>) {
        let mark = |what, machine| Marked { at: record.at, order: record.order, what, machine };
        match record.event {
            Event::Machine { machine, status, .. } if !status.has_process() => {
                self.vip_holders.retain(|holder| *holder != machine);
                self.open.retain(|(owner, _)| *owner != machine);
            }
            Event::Note { machine, note: Note::Service(service::Note::Vrrp { state, .. }), .. } => {
                let was_holder = self.vip_holders.contains(&machine);
                self.vip_holders.retain(|holder| *holder != machine);
                if state == VrrpState::Master {
                    self.vip_holders.push(machine);
                    marked.extend((!was_holder && record.at > SimTime::ZERO).then(|| mark(What::Vip, Some(machine))));
                }
            }
            Event::Note { machine, note: Note::Service(service::Note::Breaker { hop, state, .. }), .. } => {
                let were_closed = self.open.is_empty();
                self.open.retain(|breaker| *breaker != (machine, hop));
                self.open.extend((state != BreakerState::Closed).then_some((machine, hop)));
                if were_closed == self.open.is_empty() {
                    return;
                }
                let mut recent = marked.iter().rev().take_while(|mark| record.at.since(mark.at) < SAME_EPISODE_US);
                match recent.position(|mark| matches!(mark.what, What::Breaker(false))) {
                    Some(back) if were_closed => _ = marked.remove(marked.len() - 1 - back),
                    _ => marked.push(mark(What::Breaker(were_closed), None)),
                }
            }
            _ => {}
        }
    }
}
