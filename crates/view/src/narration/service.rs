//! Weighs what is happening in a service's tiers and zones against the situation of its data system.

use ha_lab_engine::explain::{Belief, Condition, ConditionKind, Trouble, conditions_at};
use ha_lab_engine::player::Player;
use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::service::Hop;
use ha_lab_systems::ha::{Ha, NodeKind};
use ha_lab_systems::measure::ServiceIncident;
use ha_lab_text::caption::Situation;

use super::running;
use crate::current_routes;
use crate::incident::part_of;

/// Returns the situation that matters most, and a condition that goes with it. Other systems than services keep their situation.
pub(super) fn refine(
    player: &Player,
    situation: Situation,
    incident: Option<ServiceIncident>,
) -> (Situation, Option<Condition>) {
    let conditions = conditions_at(player);
    let find = |matches: &dyn Fn(&Condition) -> bool| conditions.iter().find(|condition| matches(condition)).cloned();
    let first = |kind| find(&|condition| condition.kind() == kind);
    let (zone, change) = (first(ConditionKind::Zones), first(ConditionKind::Changed));
    let fallback = find(&|condition| matches!(condition, Condition::Fallback(_) | Condition::ReadOnly));
    let held_twice = || find(&|condition| matches!(condition, Condition::VipHeldTwice(_)));
    let load = (first(ConditionKind::Overload).or_else(|| first(ConditionKind::Protection))).or_else(held_twice);
    let is_settled = matches!(
        situation,
        Situation::Recovered(..) | Situation::Trouble(_) | Situation::Healthy(..) | Situation::Running
    );

    match (situation, first(ConditionKind::Blocked), load) {
        (situation @ Situation::SplitBrain(_), ..) => (situation, zone),
        (_, Some(blocked), _) => (Situation::Tiers(blocked), zone),
        (_, _, Some(Condition::RetryStorm)) if is_settled && has_failed_over(player, incident) => {
            (Situation::RetryStormAfterFailover, zone)
        }
        (_, _, Some(load)) if is_settled => {
            let also = zone.or(fallback).filter(|also| *also != load);
            (Situation::Tiers(load), also)
        }
        // The zone's name says more than a list of its machines, or of their wrong views.
        (
            Situation::Trouble(Trouble::Down(_) | Trouble::Apart(_) | Trouble::CutOff(_))
            | Situation::Healthy(..)
            | Situation::Running,
            ..,
        ) if let Some(zone) = zone.clone() => {
            (Situation::Tiers(zone), find(&|condition| matches!(condition, Condition::TrafficMoved(_))))
        }
        (Situation::Mistaken(Belief::Rule { .. }), ..) if let Some(zone) = zone.clone() => {
            (Situation::Tiers(zone), None)
        }
        // The condition is read as the cause of the duration that follows it.
        (situation @ Situation::Recovered(..), ..) => {
            let mut lasting =
                conditions.iter().filter(|it| matches!(it.kind(), ConditionKind::Zones | ConditionKind::Changed));
            (situation, lasting.find_map(|condition| part_of(player, &incident?, condition)))
        }
        (situation @ Situation::Trouble(_), ..) => (situation, zone.or(change)),
        (Situation::Healthy(..) | Situation::Running, ..) if let Some(change) = change => {
            (Situation::Tiers(change), None)
        }
        (Situation::Healthy(..), ..) if player.scenario().service.is_some() => (Situation::Running, None),
        (situation, ..) => {
            let effect = || {
                find(&|condition| *condition == Condition::BreakerOpen(Hop::Database))
                    .or_else(|| find(&|condition| *condition == Condition::WaitingForDatabase))
            };
            (situation, held_twice().or(zone).or(fallback).or_else(effect))
        }
    }
}

/// Whether a node has become master during the incident that is in progress.
fn has_failed_over(player: &Player, incident: Option<ServiceIncident>) -> bool {
    incident
        .zip(player.metrics_recorder().failovers().last())
        .is_some_and(|(incident, failover)| failover.at >= incident.started)
}

/// Returns the machines that have to find a new master, each with the node that it sends writes to.
pub(super) fn routes_to_master(world: &World<Ha>) -> Vec<(MachineId, Option<MachineId>)> {
    let config = world.config();
    if !config.is_service() {
        return current_routes(world);
    }
    let layout = &config.layout;
    let route = |id: MachineId| match &running(world, id)?.kind {
        NodeKind::Proxy(proxy) => Some((id, proxy.target())),
        NodeKind::Gateway(gateway) => Some((id, gateway.route(0))),
        NodeKind::App(app) => Some((id, app.next_hop())),
        NodeKind::Client(client) => Some((id, client.route())),
        _ => None,
    };
    let senders =
        if layout.fronts().is_empty() { layout.database_callers().collect() } else { layout.fronts().to_vec() };
    senders.into_iter().filter_map(route).collect()
}
