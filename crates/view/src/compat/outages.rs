//! Choosing and breaking down the probes' outages. The lab shows the users' incidents.

use ha_lab_engine::explain::{Incident, Phase, WaitSamples};
use ha_lab_engine::player::Player;
use ha_lab_sim::SimTime;
use ha_lab_systems::measure::{self, Level, MetricsRecorder};
use ha_lab_text::Lang;

use crate::results::breakdown::{Breakdown, failover_phases};

/// Returns the indexes of the outages that deserve a breakdown. It leaves out the flapping after an outage: those with
/// the same fault and no failover that are less than half as long. It also leaves out the runs of probes that fail
/// by chance while the service is only degraded.
pub fn main_outages(recorder: &MetricsRecorder, now: SimTime) -> Vec<usize> {
    let mut latest: Vec<Option<&measure::Outage>> = vec![None; recorder.shards().into()];
    let (mut indexes, incidents) = (Vec::new(), recorder.service_incidents(now));
    for (index, outage) in recorder.outages().iter().enumerate() {
        let main = &mut latest[usize::from(outage.shard)];
        let is_flapping = main.is_some_and(|main| {
            let has_same_fault = outage.fault_at.is_some() && outage.fault_at == main.fault_at;
            let incident = incidents[..incidents.partition_point(|incident| incident.started <= outage.started)].last();
            let is_chance = incident
                .is_some_and(|incident| incident.worst == Level::Degraded && incident.includes(main))
                && outage.fault_at <= Some(main.started);
            outage.promoted.is_none()
                && (is_chance || has_same_fault && 2 * outage.outage_us(now) < main.outage_us(now))
        });
        if !is_flapping {
            *main = Some(outage);
            indexes.push(index);
        }
    }
    indexes
}

/// Returns the index of the outage to show by default: the oldest of the [`main_outages`] that still lasts, or else the
/// last of them.
pub fn default_outage(recorder: &MetricsRecorder, now: SimTime) -> usize {
    let main = main_outages(recorder, now);
    main.iter().find(|index| recorder.outages()[**index].open()).or(main.last()).copied().unwrap_or(0)
}

impl Breakdown {
    /// Returns the seven phases of a recorded outage.
    pub fn recorded(recorder: &MetricsRecorder, outage: &measure::Outage, until: SimTime, lang: Lang) -> Self {
        let times = recorder.phases(outage, until);
        let phases = failover_phases(lang, &|wait| match wait {
            Phase::Detection => times.detect_us,
            Phase::Election => times.decide_us,
            Phase::Fencing => times.fence_us,
            Phase::Promotion => times.promote_us,
            Phase::Redirection => times.redirect_us,
            Phase::FirstWrite => times.resume_us,
            _ => times.repair_us,
        });
        let notice_us = outage.notice_us().filter(|us| *us > 0);
        Self { started: outage.started, until, is_ongoing: outage.open(), cause: outage.cause, notice_us, phases }
    }

    /// Returns what a service on Kubernetes waited for in the current or last incident.
    pub fn of_cluster(player: &Player, known: &mut WaitSamples, lang: Lang) -> Option<Self> {
        Self::of_cluster_in(player, &Incident::at_playhead(player, None)?, known, lang)
    }

    /// Returns the same for any incident.
    pub fn of_cluster_in(player: &Player, outage: &Incident, known: &mut WaitSamples, lang: Lang) -> Option<Self> {
        player.scenario().kubernetes().map(|_| Self::of(player, outage, known, lang))
    }
}
