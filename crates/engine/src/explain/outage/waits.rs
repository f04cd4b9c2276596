//! Splits an outage by what the service was waiting for.
//!
//! The recorded phases say only which milestone came next. Twenty seconds of "decide" can be an operator, split votes or a lost
//! majority, and each has other settings. So each phase is classified by its events, and a period in which no failover could
//! succeed overrides the phases.

use ha_lab_sim::{Event, Fault, MachineId, Micros, Origin, Scope, SimTime};
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::ha::shape::{Decider, Masters};
use ha_lab_systems::ha::{Ha, Impact};
use ha_lab_systems::measure::Cause;
use ha_lab_systems::sort;

use super::{Outage, Wait, master_at, replay};
use crate::explain::history::{faults, key_events};
use crate::player::Player;

/// An election or a first write that takes longer than this time plus this many one-way messages is waiting for something else.
const STUCK_US: Micros = 2_000_000;
const STUCK_MESSAGES: u64 = 12;

/// A part of an outage: its start, its end, and what the service waited for.
pub(super) type Period = (SimTime, SimTime, Wait);

/// Returns the waits of an outage, longest first. There is at least one.
pub(super) fn of(player: &Player, outage: &Outage) -> Vec<(Wait, Micros)> {
    if is_fence_loop(player, outage) {
        return vec![(Wait::FenceLoop, outage.length_us())];
    }
    let blocked = replay::blocked_periods(player, outage);
    let mut waits: Vec<(Wait, Micros)> = Vec::new();
    let mut add = |wait: Wait, us: Micros| match waits.iter_mut().find(|(known, _)| *known == wait) {
        Some((_, total)) => *total += us,
        None => waits.push((wait, us)),
    };
    for (from, until, wait) in phase_periods(player, outage) {
        let mut rest = until.since(from);
        for (start, end, obstacle) in &blocked {
            let overlap = (*end).min(until).us().saturating_sub((*start).max(from).us());
            add(*obstacle, overlap);
            rest -= overlap;
        }
        add(wait, rest);
    }
    sort::by_key(&mut waits, |(_, us)| std::cmp::Reverse(*us));
    waits.truncate(waits.iter().filter(|(_, us)| *us > 0).count().max(1));
    waits
}

/// Returns the recorded phases in the order of time, each with what it waited for.
fn phase_periods(player: &Player, outage: &Outage) -> Vec<Period> {
    let phases = outage.phases;
    let mut lengths = [
        (Wait::Detection, phases.detect_us),
        (Wait::Election, phases.decide_us),
        (Wait::Fencing, phases.fence_us),
        (Wait::Promotion, phases.promote_us),
        (Wait::Redirection, phases.redirect_us),
        (Wait::FirstWrite, phases.resume_us),
        (Wait::Repair, phases.repair_us),
    ];
    // An old master is repaired before it takes over again.
    if phases.detect_us + phases.repair_us < phases.sum_us() {
        lengths.rotate_right(1);
    }
    let mut until = outage.started;
    let period = |(phase, us): (Wait, Micros)| {
        let from = until;
        until = from.after(us);
        (from, until, classify(player, outage, (from, until, phase)))
    };
    lengths.into_iter().map(period).collect()
}

fn classify(player: &Player, outage: &Outage, (from, until, phase): Period) -> Wait {
    let shape = player.world().config().shape();
    let notes = || {
        key_events(player, from, until).iter().filter_map(|record| match &record.event {
            Event::Note { note, .. } => Some(note),
            _ => None,
        })
    };
    let is_manual = |fault: Fault<Ha>| {
        matches!(fault, Fault::Command(_, Command::Promote | Command::ForceNewCluster | Command::AcceptLoss(_)))
    };
    // A repair early in a phase is probably not what the phase waited for.
    let second_half = from.after(until.since(from) / 2);
    let ends_with_repair = || faults(player, second_half, until).any(|(_, fault)| Impact::of(&fault) == Impact::Repair);
    let terms = notes().filter_map(|note| match note {
        Note::Canvassing { epoch, .. } => Some(*epoch),
        _ => None,
    });
    let network = &player.scenario().network;
    let is_stuck =
        until.since(from) > STUCK_US + STUCK_MESSAGES * network.between_nodes.hi_us.max(network.to_clients.hi_us);
    let is_partition = matches!(outage.fault, Some((_, Fault::Partition(_) | Fault::CutBetween(..))));
    match phase {
        _ if shape.masters == Masters::Nobody => in_pool(player, outage, from, until),
        _ if let Some(wait) = in_tiers(player, outage) => wait,
        // A faster detection wouldn't have helped.
        Wait::Detection | Wait::Election if outage.hold(player).is_some() => Wait::NoSuccessor,
        Wait::Election if outage.cause == Cause::Planned => Wait::Handover,
        Wait::Election | Wait::Repair if faults(player, from, until).any(|(_, fault)| is_manual(fault)) => Wait::Manual,
        Wait::Election if shape.decider == Decider::Operator => Wait::Operator,
        Wait::Election | Wait::Repair if notes().any(|note| matches!(note, Note::FailoverDeferred { .. })) => {
            Wait::Monitor
        }
        Wait::Election if shape.decider == Decider::Members && sort::distinct(terms).len() > 1 => {
            Wait::RepeatedElections
        }
        Wait::FirstWrite if is_partition && is_stuck => Wait::Network,
        Wait::Election | Wait::FirstWrite if is_stuck && ends_with_repair() => Wait::Repair,
        Wait::Election if is_stuck && notes().any(|note| matches!(note, Note::Held(_))) => Wait::NoSuccessor,
        Wait::Election if is_stuck && shape.decider == Decider::Majority => Wait::NoSuccessor,
        Wait::FirstWrite if notes().any(|note| matches!(note, Note::Degraded { on: true, .. })) => Wait::Replica,
        Wait::Detection if shape.decider == Decider::Manager => Wait::LeaseExpiry,
        Wait::Detection if shape.decider == Decider::Members => Wait::ElectionTimeout,
        Wait::Repair => without_failover(player, outage),
        phase => phase,
    }
}

/// Returns what an outage waited for if its fault hit a service's tiers, and no node took over.
fn in_tiers(player: &Player, outage: &Outage) -> Option<Wait> {
    let (layout, (_, fault)) = (player.run().layout(), outage.fault.filter(|_| outage.promoted.is_none())?);
    if !player.world().config().is_service()
        || outage.hit(player).count_ones() > 1 && matches!(fault, Fault::PowerLoss(_))
    {
        return None;
    }
    let in_front = |machine| layout.tier(layout.part(machine)) <= Tier::Cache;
    match (fault, fault.scope()) {
        (Fault::Command(_, Command::Load(_)), _) => Some(Wait::Overload),
        (Fault::Command(_, Command::BadRelease), _) => Some(Wait::Repair),
        (_, Scope::Machine(machine)) => in_front(machine).then_some(Wait::InFlight),
        (_, Scope::Way(from, to) | Scope::Link(from, to)) => (in_front(from) && in_front(to)).then_some(Wait::InFlight),
        (_, Scope::Network) => None,
    }
}

fn in_pool(player: &Player, outage: &Outage, from: SimTime, until: SimTime) -> Wait {
    // A full queue is reported when it fills up, which may be before the outage.
    let since = outage.fault.map_or(from, |(at, _)| at.min(from));
    let mut events = key_events(player, since, until).iter();
    let has_full_queue = events.any(|record| matches!(record.event, Event::Note { note: Note::QueueFull { .. }, .. }));
    match outage.fault.map(|(_, fault)| fault) {
        Some(Fault::Command(_, Command::Load(_))) => Wait::Overload,
        _ if outage.cause == Cause::Overload || has_full_queue => Wait::Overload,
        Some(fault) if is_front(player, &fault) => Wait::ClientTimeout,
        Some(Fault::Command(_, Command::BadRelease) | Fault::Partition(_) | Fault::Delay(..)) | None => Wait::Repair,
        Some(_) => Wait::HealthCheck,
    }
}

/// Returns what the service waited for while no failover was under way.
fn without_failover(player: &Player, outage: &Outage) -> Wait {
    let Some((at, fault)) = outage.fault else { return Wait::Repair };
    let config = player.world().config();
    let is_node = |machine: &MachineId| config.layout.data.contains(machine);
    let is_master =
        |machine: MachineId| master_at(player, outage.shard.unwrap_or(0), at).is_none_or(|master| master == machine);
    let has_replicas = config.layout.data.len() > 1;
    match (fault, fault.machine().filter(is_node)) {
        _ if is_front(player, &fault) => Wait::ClientTimeout,
        (Fault::Command(_, Command::SendPoison), _) => Wait::Restore,
        (Fault::Command(_, Command::BadRelease), _) => Wait::Repair,
        (Fault::Cut(a, b), _) if is_node(&a) && is_node(&b) => Wait::Replica,
        (Fault::Cut(..) | Fault::CutBetween(..) | Fault::Partition(_), _) => Wait::Network,
        (_, Some(node)) if !is_master(node) && outage.promoted.is_none() => Wait::Replica,
        (
            Fault::Command(_, Command::Gray { .. }) | Fault::DiskFull(..) | Fault::SlowDisk(..) | Fault::Slow(..),
            Some(_),
        ) if has_replicas => Wait::Undetected,
        (Fault::Command(..), _) | (_, None) => Wait::Repair,
        (_, Some(_)) => Wait::NoSuccessor,
    }
}

/// Whether a fault hit a proxy or a load balancer.
fn is_front(player: &Player, fault: &Fault<Ha>) -> bool {
    fault.machine().is_some_and(|machine| player.world().config().layout.fronts().contains(&machine))
}

/// Whether the fencing device has powered off both ends of a broken link.
fn is_fence_loop(player: &Player, outage: &Outage) -> bool {
    let since = outage.fault.map_or(outage.started, |(at, _)| at);
    let fenced = key_events(player, since, outage.until).iter().filter_map(|record| match record.event {
        Event::Fault { fault, origin: Origin::Process } => fault.machine(),
        _ => None,
    });
    matches!(outage.fault, Some((_, Fault::Cut(..) | Fault::Partition(_)))) && sort::distinct(fenced).len() > 1
}
