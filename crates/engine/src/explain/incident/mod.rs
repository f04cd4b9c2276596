//! An incident of the users, and what the service waited for in it.

mod choice;
mod periods;
mod phase;
mod samples;
mod waits;

pub use choice::main_incident;
pub(super) use choice::part_of;
use ha_lab_sim::{Fault, MachineId, Micros, SimTime};
use ha_lab_systems::ha::patroni::Ineligible;
use ha_lab_systems::ha::product::Hold;
use ha_lab_systems::ha::{Ha, Impact};
use ha_lab_systems::measure::{self, Cause, MetricsRecorder, ServiceIncident};
pub use periods::{Period, totals};
pub use phase::WaitPhase;
pub use samples::WaitSamples;

use super::FailurePoint;
use super::chain::Chain;
use super::history::faults;
use crate::player::Player;

/// An incident, as it is known at some time.
#[derive(Clone, Debug)]
pub struct Incident {
    /// What the metrics recorder has of it.
    pub record: ServiceIncident,
    /// Its start.
    pub started: SimTime,
    /// Its end, or the present if it is ongoing.
    pub until: SimTime,
    /// Whether it hasn't ended yet.
    pub is_ongoing: bool,
    /// The longest outage of the probes in it.
    pub probes: Option<Box<measure::ProbeOutage>>,
}

impl Incident {
    /// Returns the incident that contains the probes' outage with this index, or else the current or last one.
    pub fn at_playhead(player: &Player, index: Option<usize>) -> Option<Self> {
        let (recorder, now) = (player.metrics_recorder(), player.now());
        let chosen = index.and_then(|index| recorder.outages().get(index));
        let chosen =
            chosen.and_then(|outage| recorder.service_incidents(now).into_iter().find(|it| it.includes(outage)));
        Some(Self::of(recorder, chosen.or_else(|| main_incident(player))?, now))
    }

    /// Returns the last incident that began before the playhead, as far as it has been simulated.
    pub fn last_explored(player: &Player) -> Option<Self> {
        let (recorder, explored) = (player.explored_metrics_recorder(), player.explored());
        let last =
            recorder.service_incidents(explored).into_iter().rfind(|incident| incident.started <= player.now())?;
        Some(Self::of(recorder, last, explored))
    }

    /// Returns one of a recorder's incidents.
    pub fn of(recorder: &MetricsRecorder, incident: ServiceIncident, now: SimTime) -> Self {
        let outages = recorder.outages_of(incident).map(|(_, outage)| outage);
        Self {
            record: incident,
            started: incident.started,
            until: incident.ended.unwrap_or(now),
            is_ongoing: incident.ended.is_none(),
            probes: outages.max_by_key(|outage| outage.outage_us(now)).cloned().map(Box::new),
        }
    }

    /// Returns what the requests wait for at the playhead, which is in this incident.
    pub fn chain(&self, player: &Player) -> Option<Chain> {
        let point = FailurePoint::since(player, self.started);
        Chain::deciding(&Chain::of_every_hop(player.run()), point, player.world()).filter(Chain::waits)
    }

    /// Returns the kind of event that started the probes' outage.
    pub fn cause(&self) -> Cause {
        self.probes.as_ref().map_or(Cause::Unknown, |outage| outage.cause)
    }

    /// Returns the last fault or command before the incident, or else the first one in it. It need not be a [cause](crate::causes).
    pub fn nearest_fault(&self, player: &Player) -> Option<(SimTime, Fault<Ha>)> {
        let is_no_repair = |(_, fault): &(SimTime, Fault<Ha>)| Impact::of(fault) != Impact::Repair;
        faults(player, SimTime::ZERO, self.started)
            .rfind(is_no_repair)
            .or_else(|| faults(player, self.started, self.until).find(is_no_repair))
    }

    /// Returns what the service waited for, longest first. There is at least one wait, and they add up to the length.
    pub fn waits(&self, player: &Player) -> Vec<(WaitPhase, Micros)> {
        let mut periods = self.periods(player, &mut WaitSamples::default());
        for period in &mut periods {
            period.wait = waits::in_hindsight(player, self, *period);
        }
        let mut waits = totals(&periods);
        ha_lab_systems::sort::by_key(&mut waits, |(_, us)| std::cmp::Reverse(*us));
        waits
    }

    /// Returns a node and what excludes it, if the outage goes on because the real program's rules exclude every candidate.
    pub fn hold(&self, player: &Player) -> Option<(MachineId, Hold)> {
        let is_brief = |hold| matches!(hold, Hold::Patroni(Ineligible::PrimaryAlive | Ineligible::Behind));
        super::roles::all_held(player.world()).filter(|(_, hold)| self.is_ongoing && !is_brief(*hold))
    }
}
