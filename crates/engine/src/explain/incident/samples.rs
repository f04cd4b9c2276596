//! Steps through an incident, and records what blocked the service at each step.

use ha_lab_sim::{Event, Micros, SimTime};
use ha_lab_systems::ha::note::Note;

use super::{Incident, WaitPhase, main_incident};
use crate::explain::history::key_events;
use crate::explain::{Assessment, FailurePoint};
use crate::player::limits::CHECKPOINT_US;
use crate::player::{Player, RecordedEvent};

/// The time between two samples.
const STEP_US: Micros = 200_000;
/// How long samples are that close after the incident's start or a change. Later ones are at checkpoints, and need no replay.
const CLOSE_US: Micros = 15_000_000;
/// The most events that are replayed, and the most samples. The last sample applies to the rest of the incident.
const MAX_EVENTS: u64 = 1_000_000;
const MAX_SAMPLES: usize = 2_048;

/// The samples of one incident, so that a growing one isn't replayed again and again. Discard them when the run changes.
#[derive(Debug, Default)]
pub struct WaitSamples {
    started: SimTime,
    /// The run at the last sample.
    scout: Option<Box<Player>>,
    events: u64,
    /// `None` where nothing shows, because failures and the counts of traffic lag.
    pub(super) taken: Vec<(SimTime, Option<WaitPhase>)>,
    /// The times of the samples at which requests were known to fail.
    pub(super) failing: Vec<SimTime>,
}

impl WaitSamples {
    /// Simulates a little, and takes the next sample if that is due. Returns false if all of them have been taken.
    pub fn advance(&mut self, player: &Player, incident: &Incident) -> bool {
        if self.started != incident.started {
            *self = Self { started: incident.started, ..Self::default() };
        }
        let at = self.taken.last().map_or(incident.started, |(last, _)| next_time(player, incident, *last));
        // Why the requests of a brief incident fail may show only when they time out.
        let is_known = self.taken.iter().any(|(_, sample)| sample.is_some());
        let end = if is_known {
            incident.until
        } else {
            incident.until.after(player.scenario().clients.timeout_us).min(player.now())
        };
        if at >= end || self.taken.len() == MAX_SAMPLES || self.events > MAX_EVENTS {
            return false;
        }
        self.scout.take_if(|scout| scout.now() < player.checkpoint_before(at));
        let scout = self.scout.get_or_insert_with(|| Box::new(player.scout_from(at)));
        let (before, until) = (scout.world().events(), at.min(scout.now().after(STEP_US)));
        let reached = scout.play(until, || false);
        self.events += scout.world().events() - before;
        if reached == at {
            let Assessment { phase, point, .. } =
                Assessment::with(scout, main_incident(scout), FailurePoint::since(scout, incident.started));
            self.taken.push((at, phase));
            self.failing.extend(point.map(|_| at));
        }
        reached == until
    }
}

fn next_time(player: &Player, incident: &Incident, last: SimTime) -> SimTime {
    let is_change = |record: &&RecordedEvent| match record.event {
        Event::Note { note, .. } => matches!(
            note,
            Note::Suspected { .. }
                | Note::Canvassing { .. }
                | Note::Registry(_)
                | Note::Sentinel(_)
                | Note::OperatorActs { .. }
                | Note::Promoting { .. }
                | Note::Routed { .. }
                | Note::Decided { .. }
                | Note::BecameMaster { .. }
                | Note::SteppedDown { .. }
                | Note::Health { .. }
                | Note::Kubernetes(_)
        ),
        event => matches!(event, Event::Fault { .. } | Event::Machine { .. }),
    };
    let changed =
        key_events(player, incident.started, last).iter().rfind(is_change).map_or(incident.started, |record| record.at);
    let step_us = if last.since(changed) < CLOSE_US { STEP_US } else { CHECKPOINT_US };
    let next = SimTime::from_us((last.us() + 1).next_multiple_of(step_us));
    key_events(player, last.after(1), next).iter().find(is_change).map_or(next, |record| record.at)
}
