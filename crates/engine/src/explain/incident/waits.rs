//! Splits an incident by what the service was waiting for.
//!
//! A sample says what it waited for at one time. What only the events before it show, such as repeated elections, is added here.

use ha_lab_sim::{Event, Fault, Origin, SimTime};
use ha_lab_systems::ha::Impact;
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::measure::Cause;
use ha_lab_systems::sort;

use super::{Incident, Period, WaitPhase, WaitSamples};
use crate::explain::history::{faults, key_events};
use crate::explain::place::WINDOW_US;
use crate::player::Player;

impl Incident {
    /// Returns what the service waited for, in order of time. It takes the samples that are missing.
    pub fn periods(&self, player: &Player, samples: &mut WaitSamples) -> Vec<Period> {
        while samples.advance(player, self) {}
        let now = player.now();
        let taken = &samples.taken[..samples.taken.partition_point(|(at, _)| *at < now)];
        let wait_at = |at| with_history(player, self, at, sampled(player, taken, at));
        let changes = taken.iter().map(|(at, _)| *at).collect();
        let periods = self.divide(&player.metrics_recorder().levels(now), changes, &wait_at).into_iter();
        let typical = |Period { from, until, .. }: Period| {
            let middle = from.after(until.since(from) / 2);
            let rank = |(at, wait): &&(SimTime, Option<WaitPhase>)| {
                (wait.is_none(), samples.failing.binary_search(at).is_err(), at.us().abs_diff(middle.us()))
            };
            taken.iter().filter(|(at, _)| (from..until).contains(at)).min_by_key(rank).map_or(middle, |(at, _)| *at)
        };
        periods.map(|period| Period { typical: typical(period), ..period }).collect()
    }
}

/// Returns the wait at a time. Failures show only when requests time out, so a sample that shows nothing belongs to a wait
/// just after it that no new fault has started, or else to one just before it.
fn sampled(player: &Player, taken: &[(SimTime, Option<WaitPhase>)], at: SimTime) -> WaitPhase {
    let lag_us = player.scenario().clients.timeout_us + WINDOW_US;
    let (earlier, later) = taken.split_at(taken.partition_point(|(from, _)| *from <= at));
    let at = earlier.last().map_or(at, |(from, _)| *from);
    let is_near = |(other, _): &&(SimTime, Option<WaitPhase>)| other.us().abs_diff(at.us()) <= lag_us;
    // An incident begins with the first request that its fault breaks, which was sent before that fault.
    let is_start = taken.first().is_some_and(|(first, _)| at.since(*first) <= lag_us);
    let after = later
        .iter()
        .take_while(is_near)
        .take_while(|(until, _)| is_start || faults(player, at.after(1), *until).next().is_none());
    let mut before = earlier.iter().rev().take_while(is_near);
    before.next().into_iter().chain(after).chain(before).find_map(|(_, wait)| *wait).unwrap_or(WaitPhase::Unknown)
}

/// Returns what a period turned out to be waiting for. That chooses the advice, but doesn't rename a phase.
pub(super) fn in_hindsight(
    player: &Player,
    incident: &Incident,
    Period { from, until, wait, .. }: Period,
) -> WaitPhase {
    let has_command = || {
        faults(player, from, until).any(|(_, fault)| {
            matches!(fault, Fault::Command(_, Command::Promote | Command::ForceNewCluster | Command::AcceptLoss(_)))
        })
    };
    let is_detected = || {
        key_events(player, from, until)
            .iter()
            .any(|it| matches!(it.event, Event::Note { note: Note::Suspected { .. }, .. }))
    };
    match wait {
        _ if is_fence_loop(player, incident, incident.until) => WaitPhase::FenceLoop,
        WaitPhase::Election => with_history(player, incident, until, wait),
        // Patroni finds that no standby is eligible only once the lock has expired.
        WaitPhase::LeaseExpiry if incident.hold(player).is_some() => WaitPhase::NoSuccessor,
        WaitPhase::Undetected if is_detected() => WaitPhase::Detection,
        WaitPhase::NoSuccessor | WaitPhase::Repair | WaitPhase::Undetected if has_command() => WaitPhase::Manual,
        wait => wait,
    }
}

/// Refines a sample by the events up to its time. Later ones don't count, so that it keeps its name when the run goes on.
fn with_history(player: &Player, incident: &Incident, at: SimTime, wait: WaitPhase) -> WaitPhase {
    let is_handover = || {
        let mut later = faults(player, incident.started.after(1), at);
        incident.cause() == Cause::Planned && later.all(|(_, fault)| Impact::of(&fault) != Impact::Harm)
    };
    let is_shutdown = || {
        let Some((since, Fault::Command(_, Command::Stop))) = incident.nearest_fault(player) else { return false };
        !key_events(player, since, at)
            .iter()
            .any(|it| matches!(it.event, Event::Note { note: Note::SwitchoverBegan { .. }, .. }))
    };
    let is_repeated = || {
        let terms = key_events(player, incident.started, at).iter().filter_map(|record| match record.event {
            Event::Note { note: Note::Canvassing { epoch, .. }, .. } => Some(epoch),
            _ => None,
        });
        player.world().config().shape().decider == Decider::Members && sort::distinct(terms).len() > 1
    };
    match wait {
        _ if is_fence_loop(player, incident, at) => WaitPhase::FenceLoop,
        WaitPhase::Handover if is_shutdown() => WaitPhase::Shutdown,
        WaitPhase::Detection | WaitPhase::ElectionTimeout | WaitPhase::Election if is_handover() => WaitPhase::Handover,
        WaitPhase::Election if is_repeated() => WaitPhase::RepeatedElections,
        wait => wait,
    }
}

/// Whether the fencing device has powered off both ends of a broken link by this time.
fn is_fence_loop(player: &Player, incident: &Incident, at: SimTime) -> bool {
    if player.world().config().nodes.fencing.stonith.is_none() {
        return false;
    }
    let fault = incident.nearest_fault(player);
    let since = fault.map_or(incident.started, |(at, _)| at);
    let fenced = key_events(player, since, at).iter().filter_map(|record| match record.event {
        Event::Fault { fault, origin: Origin::Process } => fault.machine(),
        _ => None,
    });
    matches!(fault, Some((_, Fault::Cut(..) | Fault::Partition(_)))) && sort::distinct(fenced).len() > 1
}
