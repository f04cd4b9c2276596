//! Why calls have just failed, at the machines that caused it.

use ha_lab_sim::{Event, MachineId};
use ha_lab_systems::ha::Node;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::service::{self, CallResult, Failure, Tier};
use ha_lab_text::stage::{gist, tiers};

use super::Source;
use crate::stage::failed_requests::{failed_requests, window_us};

/// The most events that are searched.
const MAX_EVENTS: usize = 20_000;

impl Source<'_> {
    /// Returns each machine at which a call has just failed, with the reason.
    pub(super) fn failures(&self, speed_permille: u32) -> Vec<(MachineId, String)> {
        let (player, window_us) = (self.player, window_us(self.player, speed_permille));
        let machines = self.world.config().layout.machines();
        // For each machine: why it last rejected a call, why a call to it last failed, and whether a call from it has failed.
        let (mut rejected, mut failed, mut has_excuse) =
            (vec![None; machines], vec![None; machines], vec![false; machines]);
        let recent = player
            .recent_events()
            .rev()
            .take(MAX_EVENTS)
            .take_while(|record| player.now().since(record.at) <= window_us);
        for record in recent {
            match record.event {
                Event::Note { machine, note: Note::Service(service::Note::Rejected { why, .. }), .. } => {
                    rejected[machine.index()].get_or_insert(why);
                }
                Event::Note {
                    machine,
                    note: Note::Service(service::Note::Called { to, result: CallResult::Failed(why), .. }),
                    ..
                } => {
                    failed[to.index()].get_or_insert((machine, why));
                    has_excuse[machine.index()] = true;
                }
                _ => {}
            }
        }
        // The data system's own errors have more precise reasons, and probes are followed too.
        let mut precise = failed_requests(player, window_us);
        let layout = &self.world.config().layout;
        precise
            .retain(|(machine, _)| layout.service.apps.is_empty() || layout.tier(self.part(*machine)) >= Tier::Router);
        let reason = |machine: MachineId| {
            let precise = precise.iter().find(|(at, _)| *at == machine).map(|(_, why)| *why);
            let why = match (rejected[machine.index()], failed[machine.index()], precise) {
                // The card has the breaker's state, which may be half-open by now.
                (Some(Failure::BreakerOpen), ..) => return None,
                // Without a cache node, the app server reads from the database instead.
                (Some(Failure::NoBackend), ..)
                    if layout.service.apps.contains(&machine) && !layout.service.caches.is_empty() =>
                {
                    return None;
                }
                // "Full" would contradict the queue's length, which drops whenever a worker takes a request.
                (Some(Failure::QueueFull), ..)
                | (None, None | Some((_, Failure::ErrorResponse)), Some(gist::Failure::QueueFull)) => {
                    return Some(self.lang.service_stage().queue_full.to_owned());
                }
                (Some(why), ..) => return Some(tiers::failure(self.lang, why).to_owned()),
                (_, Some((from, Failure::TimedOut)), _) if self.is_cut(from, machine) => {
                    return Some(self.lang.service_stage().unreachable.to_owned());
                }
                (_, None | Some((_, Failure::ErrorResponse)), Some(why)) => {
                    return Some(gist::failure(self.lang, why, self.names));
                }
                (_, other, _) => other?.1,
            };
            // A server that only waits for another one, or passes on its error, is not the cause.
            let is_passed_on = match why {
                Failure::Refused | Failure::ConnectionLost => false,
                Failure::ErrorResponse if layout.tier(self.part(machine)) <= Tier::Apps => {
                    !self.process(machine).is_some_and(Node::is_gray)
                }
                _ => has_excuse[machine.index()],
            };
            (!is_passed_on).then(|| tiers::failure(self.lang, why).to_owned())
        };
        self.stage.places.iter().filter_map(|place| Some((place.machine, reason(place.machine)?))).collect()
    }
}
