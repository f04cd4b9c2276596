//! Lost writes, measured in time for the recovery point objective.

use ha_lab_sim::{Micros, SimTime};

use super::{MetricsRecorder, ServiceIncident};

/// Acknowledged writes that were lost together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LostWrites {
    /// When they were lost, such as at a failover.
    pub at: SimTime,
    /// Their number.
    pub writes: u64,
    /// When the oldest was acknowledged.
    pub from: SimTime,
    /// When their master failed. If it acknowledged writes after that, as in a split brain, this is the time of the last one.
    pub until: SimTime,
}

impl LostWrites {
    /// Returns the data loss in time.
    pub fn length_us(self) -> Micros {
        self.until.since(self.from)
    }
}

impl MetricsRecorder {
    /// Returns the longest loss of data between the start of an incident and that of the next. Without an incident, returns
    /// the latest loss.
    pub fn lost_in(&self, incident: Option<ServiceIncident>, now: SimTime) -> Option<LostWrites> {
        let latest = self.lost_writes().max_by_key(|lost| lost.at)?;
        let Some(incident) = incident else { return Some(latest) };
        let next = self.service_incidents(now).into_iter().find(|next| next.number > incident.number);
        let is_own = |lost: &LostWrites| incident.started <= lost.at && next.is_none_or(|next| lost.at < next.started);
        self.lost_writes().filter(is_own).max_by_key(|lost| lost.length_us())
    }
}
