//! Chooses the incident that the caption and "Why?" describe, and tells what belongs to it.

use ha_lab_sim::{Event, MachineId, Scope, SimTime};
use ha_lab_systems::ha::ingress::VrrpState;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::{Impact, service};
use ha_lab_systems::measure::ServiceIncident;

use crate::explain::Condition;
use crate::explain::history::{faults, key_events};
use crate::player::Player;

/// Returns the time of the last fault or command up to `until`. Repairs don't count.
fn last_cause(player: &Player, until: SimTime) -> Option<SimTime> {
    faults(player, SimTime::ZERO, until).rfind(|(_, fault)| Impact::of(fault) != Impact::Repair).map(|(at, _)| at)
}

/// Returns the current or last incident. If that was only a late blip, for example when a partition healed, returns the longest
/// incident of the same fault instead.
pub fn main_incident(player: &Player) -> Option<ServiceIncident> {
    let (recorder, now) = (player.metrics_recorder(), player.now());
    let latest = recorder.latest_incident(now)?;
    let Some(cause) = latest.ended.filter(|_| latest.number > 1).and_then(|ended| last_cause(player, ended)) else {
        return Some(latest);
    };
    let of_cause = recorder.service_incidents(now).into_iter().rev().take_while(|other| other.ended > Some(cause));
    let longest = of_cause.max_by_key(ServiceIncident::failing_us);
    longest.filter(|longest| longest.failing_us() > 2 * latest.failing_us()).or(Some(latest))
}

/// Returns the part of a lasting condition that came about in an incident. The rest is left over from earlier ones.
pub(in crate::explain) fn part_of(
    player: &Player,
    incident: &ServiceIncident,
    condition: &Condition,
) -> Option<Condition> {
    let (since, now) = (last_cause(player, incident.started).unwrap_or(incident.started), player.now());
    let (config, events) = (player.world().config(), key_events(player, since, now));
    let scopes = || faults(player, since, now).map(|(_, fault)| fault.scope());
    let was_hit = |id: MachineId| {
        scopes().any(|scope| match scope {
            Scope::Machine(machine) => machine == id,
            Scope::Way(from, to) | Scope::Link(from, to) => from == id || to == id,
            Scope::Network => true,
        })
    };
    let hit = |ids: &[MachineId]| {
        Some(ids.iter().copied().filter(|id| was_hit(*id)).collect::<Vec<_>>()).filter(|ids| !ids.is_empty())
    };
    let belongs = match condition {
        Condition::Starting(ids) => return hit(ids).map(Condition::Starting),
        Condition::OutOfRotation(ids) => return hit(ids).map(Condition::OutOfRotation),
        Condition::CacheLost(ids) => return hit(ids).map(Condition::CacheLost),
        Condition::ProgramDown(id) => was_hit(*id),
        Condition::ZoneDown(zones) => {
            let zone_of = |id| config.placement.as_ref()?.zone(id);
            scopes()
                .any(|scope| matches!(scope, Scope::Machine(id) if zone_of(id).is_some_and(|it| zones.contains(&it))))
        }
        Condition::ZonesCut { .. } | Condition::ZonesCutOff { .. } => {
            scopes().any(|scope| !matches!(scope, Scope::Machine(_)))
        }
        Condition::VipMoved(holder) => events.iter().any(|record| match record.event {
            Event::Note { machine, note: Note::Service(service::Note::Vrrp { state, .. }), .. } => {
                machine == *holder && state == VrrpState::Master
            }
            _ => false,
        }),
        Condition::TrafficMoved(_) => events
            .iter()
            .any(|record| record.event.machine().is_some_and(|id| config.layout.service.ingress == Some(id))),
        _ => true,
    };
    belongs.then(|| condition.clone())
}
