//! Splits an incident by what the service was waiting for.
//!
//! The samples say what blocked it. Where that was a failover, the probes have timed its phases more exactly. Twenty seconds of
//! "elect" can be an operator or split votes, which have different settings, so each phase is then classified by its events.

use ha_lab_sim::{Event, Fault, Micros, Origin, SimTime};
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::ha::{Ha, Impact};
use ha_lab_systems::measure::Cause;
use ha_lab_systems::sort;

use super::samples::Sample;
use super::{Outage, Period, Wait, WaitSamples};
use crate::explain::history::{faults, key_events};
use crate::player::Player;

/// An election or a first write that takes longer than this time plus this many one-way messages is waiting for something else.
const STUCK_US: Micros = 2_000_000;
const STUCK_MESSAGES: u64 = 12;

impl Outage {
    /// Returns what the service waited for, in order of time. It takes the samples that are missing.
    pub fn periods(&self, player: &Player, samples: &mut WaitSamples) -> Vec<Period> {
        while samples.advance(player, self) {}
        let (recorder, now) = (player.metrics_recorder(), player.now());
        let (phases, is_loop) = (self.phases(recorder, now), is_fence_loop(player, self));
        let taken = &samples.taken[..samples.taken.partition_point(|(at, _)| *at < now)];
        let has_failover = self.probes.as_ref().is_some_and(|outage| outage.promoted.is_some());
        let wait_at = |at: SimTime| {
            let (earlier, later) = taken.split_at(taken.partition_point(|(from, _)| *from <= at).saturating_sub(1));
            let timed = phases
                .iter()
                .rfind(|phase| phase.from <= at)
                .and_then(|phase| phase.wait)
                .filter(|wait| *wait != Wait::Repair);
            // A time at which nothing shows belongs to the wait that follows it, or else to the one before.
            match later.iter().chain(earlier.iter().rev()).find_map(|(_, sample)| *sample) {
                _ if is_loop => Wait::FenceLoop,
                Some(Sample::Of(wait)) => wait,
                Some(Sample::Failover(phase)) => timed.unwrap_or(phase),
                Some(Sample::Aftermath) => timed.filter(|_| has_failover).unwrap_or(Wait::InFlight),
                None => timed.filter(|_| has_failover).unwrap_or(Wait::Unknown),
            }
        };
        let changes = taken.iter().map(|(at, _)| *at).chain(phases.iter().map(|phase| phase.from)).collect();
        let periods = self.divide(&recorder.levels(now), changes, &wait_at).into_iter();
        let typical = |Period { from, until, .. }: Period| {
            let middle = from.after(until.since(from) / 2);
            let rank = |(at, sample): &&(SimTime, Option<Sample>)| {
                (sample.is_none(), samples.failing.binary_search(at).is_err(), at.us().abs_diff(middle.us()))
            };
            taken.iter().filter(|(at, _)| (from..until).contains(at)).min_by_key(rank).map_or(middle, |(at, _)| *at)
        };
        periods
            .map(|period| Period { wait: classify(player, self, period), typical: typical(period), ..period })
            .collect()
    }
}

fn classify(player: &Player, outage: &Outage, Period { from, until, wait: phase, .. }: Period) -> Wait {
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
    let is_handover =
        || player.metrics_recorder().failovers().iter().find(|it| it.at >= from).is_none_or(|it| it.planned);
    let terms = notes().filter_map(|note| match note {
        Note::Canvassing { epoch, .. } => Some(*epoch),
        _ => None,
    });
    let network = &player.scenario().network;
    let is_stuck =
        until.since(from) > STUCK_US + STUCK_MESSAGES * network.between_nodes.hi_us.max(network.to_clients.hi_us);

    match phase {
        Wait::Detection | Wait::Election | Wait::Undetected if shape.decider == Decider::Script => Wait::Script,
        // A faster detection wouldn't have helped.
        Wait::Detection | Wait::Election if outage.hold(player).is_some() => Wait::NoSuccessor,
        Wait::Election if outage.cause() == Cause::Planned && is_handover() => Wait::Handover,
        Wait::Election | Wait::Repair | Wait::Undetected
            if faults(player, from, until).any(|(_, fault)| is_manual(fault)) =>
        {
            Wait::Manual
        }
        Wait::Election if shape.decider == Decider::Operator => Wait::Operator,
        Wait::Election | Wait::Repair if notes().any(|note| matches!(note, Note::FailoverDeferred { .. })) => {
            Wait::Monitor
        }
        Wait::Election if shape.decider == Decider::Members && sort::distinct(terms).len() > 1 => {
            Wait::RepeatedElections
        }

        Wait::Election | Wait::FirstWrite if is_stuck && ends_with_repair() => Wait::Repair,
        Wait::Election if is_stuck && notes().any(|note| matches!(note, Note::Held(_))) => Wait::NoSuccessor,
        Wait::Election if is_stuck && shape.decider == Decider::Majority => Wait::NoSuccessor,
        Wait::FirstWrite if notes().any(|note| matches!(note, Note::Degraded { on: true, .. })) => Wait::Replica,
        Wait::Detection if shape.decider == Decider::Manager => Wait::LeaseExpiry,
        Wait::Detection if shape.decider == Decider::Members => Wait::ElectionTimeout,

        phase => phase,
    }
}

/// Whether the fencing device has powered off both ends of a broken link.
fn is_fence_loop(player: &Player, outage: &Outage) -> bool {
    let fault = outage.nearest_fault(player);
    let since = fault.map_or(outage.started, |(at, _)| at);
    let fenced = key_events(player, since, outage.until).iter().filter_map(|record| match record.event {
        Event::Fault { fault, origin: Origin::Process } => fault.machine(),
        _ => None,
    });
    matches!(fault, Some((_, Fault::Cut(..) | Fault::Partition(_)))) && sort::distinct(fenced).len() > 1
}
