//! Chooses the outage to explain, and collects its facts.

mod replay;
mod wait;
mod waits;

use std::cmp::Reverse;
use std::rc::Rc;

use ha_lab_sim::{Event, Fault, MachineId, Micros, SimTime, Status, World};
use ha_lab_systems::ha::action::USUAL;
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::patroni::Ineligible;
use ha_lab_systems::ha::program::Hold;
use ha_lab_systems::ha::{Ha, Impact};
use ha_lab_systems::measure::{Cause, Incident, MetricsRecorder, Phases, ServiceIncident, SplitBrain};
pub use replay::WaitSamples;
pub use wait::Wait;

use super::can_communicate;
use super::history::{faults, key_events};
use super::incident::{failing_us, main_incident};
use crate::player::{Player, RecordedEvent};

/// How long before a planned outage its command may have been given.
const COMMAND_US: Micros = 5_000_000;
/// The precision with which the lengths of outages are compared.
const SAME_LENGTH_US: Micros = 1_000_000;
/// The precision of the length of an ongoing outage.
const PENDING_US: Micros = 100_000;

/// The facts of an outage.
#[derive(Clone, Copy, Debug)]
pub struct Outage {
    /// The affected shard, if the system has several.
    pub shard: Option<u8>,
    /// The kind of event that started the outage.
    pub cause: Cause,
    /// The fault or command that started the outage, and its time.
    pub fault: Option<(SimTime, Fault<Ha>)>,
    /// The start.
    pub started: SimTime,
    /// The end, or the present if the outage is ongoing.
    pub until: SimTime,
    /// Whether the outage hasn't ended yet.
    pub is_ongoing: bool,
    phases: Phases,
    /// The node that became master.
    pub promoted: Option<MachineId>,
    /// How long requests failed in the incident that the outage is part of. The caption gives the same number.
    pub incident_us: Option<Micros>,
}

impl Outage {
    /// Returns the outage with this index, or else the main one of the current or last incident.
    pub fn at_playhead(player: &Player, index: Option<usize>) -> Option<Self> {
        let (recorder, now) = (player.metrics_recorder(), player.now());
        let latest = recorder.latest_incident(now);
        let is_new = |outage: &Incident, ended: SimTime| {
            ended <= outage.started && (outage.open() || outage.cause != Cause::Fault || outage.fault_at >= Some(ended))
        };
        // A short switchover can be an outage without being an incident, if clients only wait.
        let is_later = |outage: &&Rc<Incident>| {
            latest.is_none_or(|latest| latest.ended.is_some_and(|ended| is_new(outage, ended)))
        };
        let chosen = index.and_then(|index| recorder.incidents().get(index));
        let (outage, incident) = if let Some(outage) = chosen.or(recorder.incidents().last().filter(is_later)) {
            let incident = recorder.service_incidents(now).into_iter().find(|incident| incident.includes(outage));
            (Self::of(player, recorder, outage, now), incident)
        } else {
            let incident = main_incident(player)?;
            (Self::of_incident(player, recorder, incident, now), Some(incident))
        };
        // While both are still counting, they differ by the requests that are pending.
        let is_settled = |incident: &ServiceIncident| incident.ended.is_some() && !outage.is_ongoing;
        let differs = |incident: &ServiceIncident| failing_us(incident).abs_diff(outage.length_us()) >= PENDING_US;
        let incident = incident.filter(|incident| is_settled(incident) || differs(incident));
        Some(Self { incident_us: incident.as_ref().map(failing_us), ..outage })
    }

    /// Returns the times of a split brain, and the fault or command that made the old master lose touch with the others.
    pub fn of_split_brain(player: &Player, split: &SplitBrain) -> Self {
        let is_promotion = |record: &&RecordedEvent| match record.event {
            Event::Note { machine, note: Note::BecameMaster { .. }, .. } => machine == split.nodes[1],
            _ => false,
        };
        let promotion = key_events(player, SimTime::ZERO, split.from).iter().rfind(is_promotion);
        let fault = faults(player, SimTime::ZERO, promotion.map_or(split.from, |record| record.at))
            .rfind(|(_, fault)| Impact::of(fault) != Impact::Repair);
        Self {
            shard: None,
            cause: if fault.is_some() { Cause::Fault } else { Cause::FalseAlarm },
            fault,
            started: split.from,
            until: split.until.unwrap_or(player.now()),
            is_ongoing: split.until.is_none(),
            phases: Phases::default(),
            promoted: Some(split.nodes[1]),
            incident_us: None,
        }
    }

    /// Returns the main outage of the last incident that began before the playhead, as far as it has been simulated.
    pub fn last_explored(player: &Player) -> Option<Self> {
        let (recorder, explored) = (player.explored_metrics_recorder(), player.explored());
        let last =
            recorder.service_incidents(explored).into_iter().rfind(|incident| incident.started <= player.now())?;
        Some(Self::of_incident(player, recorder, last, explored))
    }

    /// Returns the longest outage of an incident's last fault, preferring ongoing ones and those with a failover.
    pub fn of_incident(player: &Player, recorder: &MetricsRecorder, incident: ServiceIncident, now: SimTime) -> Self {
        let outages = || recorder.outages_of(incident).map(|(_, outage)| outage);
        let rank = |outage: &&Incident| {
            (outage.open(), outage.outage_us(now) / SAME_LENGTH_US, Reverse(recorder.phases(outage, now).repair_us))
        };
        let last_end = outages().filter_map(|outage| outage.ended).max().unwrap_or(incident.started);
        // Some clients can go on failing long after the failover.
        let has_aftermath = incident.ended.is_none() && now.since(last_end) > player.scenario().clients.timeout_us;
        let last_fault = outages().last().map(|outage| outage.fault_at);
        // A service under load often fails some requests for far longer than its probes show an outage.
        let longest_us = outages().map(|outage| outage.outage_us(now)).max().unwrap_or(0);
        if player.world().config().is_service() && 5 * longest_us < 4 * incident.duration_us(now) {
            return Self::unrecorded(player, incident.started, incident.ended, now);
        }
        match outages().filter(|outage| outage.open() || Some(outage.fault_at) == last_fault).max_by_key(rank) {
            Some(outage) if outage.open() || !has_aftermath => Self::of(player, recorder, outage, now),
            _ => Self::unrecorded(player, last_end, incident.ended, now),
        }
    }

    fn of(player: &Player, recorder: &MetricsRecorder, incident: &Incident, now: SimTime) -> Self {
        let until = incident.ended.unwrap_or_else(|| recorder.counted_until(incident, now));
        let fault = if incident.cause == Cause::Planned {
            let from = SimTime::from_us(incident.started.us().saturating_sub(COMMAND_US));
            faults(player, from, until).find(|(_, fault)| Impact::of(fault) == Impact::Order)
        } else {
            let trigger = incident.faults.iter().find(|fault| Some(fault.at) == incident.fault_at);
            trigger.map(|fault| (fault.at, fault.fault))
        };
        Self {
            shard: (recorder.shards() > 1).then_some(incident.shard),
            cause: incident.cause,
            fault,
            started: incident.started,
            until,
            is_ongoing: incident.open(),
            phases: recorder.phases(incident, until),
            promoted: incident.promoted.map(|(node, _)| node),
            incident_us: None,
        }
    }

    /// Describes failures that aren't recorded as an outage: no probe has timed out yet, or only some clients fail.
    fn unrecorded(player: &Player, started: SimTime, ended: Option<SimTime>, now: SimTime) -> Self {
        let until = ended.unwrap_or(now);
        let is_cause = |(at, fault): &(SimTime, Fault<Ha>)| match Impact::of(fault) {
            Impact::Harm => true,
            // A rollout or a drain takes effect long after its command.
            Impact::Order if matches!(fault, Fault::Command(_, Command::Kubernetes(_))) => true,
            Impact::Order => started.since((*at).min(started)) <= COMMAND_US,
            Impact::Repair => false,
        };
        let fault = faults(player, SimTime::ZERO, started)
            .rfind(is_cause)
            .or_else(|| faults(player, started, until).find(is_cause));
        let cause = match fault {
            Some((_, fault)) if Impact::of(&fault) == Impact::Order => Cause::Planned,
            Some(_) => Cause::Fault,
            None => Cause::Unknown,
        };
        let shards = player.metrics_recorder().shards();
        let mut masters = (0..shards).filter_map(|shard| master_at(player, shard, player.now()));
        let (mut phases, promoted) = failover_phases(player, started, until);
        let rest_us = until.since(started) - phases.sum_us();
        let phase = match cause {
            _ if promoted.is_some() => &mut phases.redirect_us,
            Cause::Planned => &mut phases.decide_us,
            _ if ended.is_none() && masters.any(|master| is_silent(player.world(), master)) => &mut phases.detect_us,
            _ => &mut phases.repair_us,
        };
        *phase += rest_us;
        Self {
            shard: None,
            cause,
            fault,
            started,
            until,
            is_ongoing: ended.is_none(),
            phases,
            promoted,
            incident_us: None,
        }
    }

    /// Returns the machines that faults hit at the time of the outage's own, as a bit set.
    pub fn hit(&self, player: &Player) -> u32 {
        let together = self.fault.into_iter().flat_map(|(at, _)| faults(player, at, at));
        together.filter_map(|(_, fault)| fault.machine()).fold(0, |set, machine| set | 1 << machine.index())
    }

    /// Returns the length so far.
    pub fn length_us(&self) -> Micros {
        self.until.since(self.started)
    }

    /// Returns what the service waited for, longest first. There is at least one wait, and their durations add up to the outage.
    pub fn waits(&self, player: &Player) -> Vec<(Wait, Micros)> {
        waits::of(player, self)
    }

    /// Returns the start, end and wait of each period, if the outage is mostly due to Kubernetes. They cover the outage, in order.
    pub fn cluster_periods(&self, player: &Player, known: &mut WaitSamples) -> Option<Vec<(SimTime, SimTime, Wait)>> {
        replay::of_cluster(player, self, known)
    }

    /// Returns a node and what excludes it, if the outage goes on because the real program's rules exclude every candidate.
    #[doc(hidden)]
    pub fn hold(&self, player: &Player) -> Option<(MachineId, Hold)> {
        let is_brief = |hold| matches!(hold, Hold::Patroni(Ineligible::PrimaryAlive | Ineligible::Behind));
        super::obstacle::all_held(player.world()).filter(|(_, hold)| self.is_ongoing && !is_brief(*hold))
    }
}

/// Returns the phases up to the first promotion in a time range, and the new master. They are empty if there was none.
fn failover_phases(player: &Player, from: SimTime, until: SimTime) -> (Phases, Option<MachineId>) {
    let events = key_events(player, from, until);
    let is_node = |record: &&RecordedEvent| {
        record.event.machine().is_some_and(|id| player.world().config().layout.data.contains(&id))
    };
    let first = |is_wanted: fn(&Note) -> bool| {
        events
            .iter()
            .filter(is_node)
            .find(|record| matches!(&record.event, Event::Note { note, .. } if is_wanted(note)))
    };
    let Some(promotion) = first(|note| matches!(note, Note::BecameMaster { .. })) else {
        return (Phases::default(), None);
    };
    let decided =
        first(|note| matches!(note, Note::Decided { .. })).map_or(promotion.at, |record| record.at.min(promotion.at));
    let suspected =
        first(|note| matches!(note, Note::Suspected { .. })).map_or(decided, |record| record.at.min(decided));
    let (detect_us, decide_us, promote_us) =
        (suspected.since(from), decided.since(suspected), promotion.at.since(decided));
    (Phases { detect_us, decide_us, promote_us, ..Phases::default() }, promotion.event.machine())
}

/// Whether a master is down or slowed, or reaches at most half of the running nodes, itself included.
fn is_silent(world: &World<Ha>, master: MachineId) -> bool {
    let is_up = |node: MachineId| world.machine(node).status() == Status::Up;
    let others = || world.config().layout.data.iter().copied().filter(|node| *node != master && is_up(*node));
    let cut_off = others().filter(|node| !can_communicate(world, master, *node)).count();
    !is_up(master) || world.machine(master).slow_permille() > USUAL || 2 * cut_off > others().count()
}

/// Returns the master of a shard at a time up to the playhead.
fn master_at(player: &Player, shard: u8, at: SimTime) -> Option<MachineId> {
    let config = player.world().config();
    key_events(player, SimTime::ZERO, at).iter().rev().find_map(|record| match record.event {
        Event::Note { machine, lane, note: Note::BecameMaster { .. } } if config.layout.data.contains(&machine) => {
            (config.shards() == 1 || lane == shard).then_some(machine)
        }
        _ => None,
    })
}
