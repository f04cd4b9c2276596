//! The status of the write probes, for the released field [`Explanation::fare`](crate::explain::Explanation::fare).

use ha_lab_sim::SimTime;
use ha_lab_systems::measure::{Degradation, Health, Level, MetricsRecorder};

use crate::player::Player;

/// Whether clients are being served.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ServiceStatus {
    /// Unknown, because probes are disabled.
    Unknown,
    /// Writes succeed.
    Served,
    /// Writes get no response, but none has failed yet.
    Unanswered {
        /// When responses stopped.
        since: SimTime,
    },
    /// Writes fail.
    Down {
        /// When the outage started, if known yet.
        since: Option<SimTime>,
        /// Whether reads still succeed.
        reads: bool,
    },
    /// Only some clients are served.
    Partly,
    /// Some writes have just failed, and the outcome of the others isn't known yet.
    Failing,
}

/// Returns whether writes succeed. A service is judged by its status, because its single probes are often slow or rejected.
fn write_health(recorder: &MetricsRecorder, now: SimTime) -> Health {
    match recorder.tiers().and_then(|_| recorder.status(now)).map(|status| (status.level, status.degradation)) {
        None => recorder.service(now).writes,
        Some((Level::Up, _)) => Health::Up,
        Some((Level::Down, _) | (_, Some(Degradation::ReadsOnly))) => Health::Down,
        Some(_) => Health::PartlyDown,
    }
}

pub(super) fn service_status(player: &Player) -> ServiceStatus {
    let (now, recorder) = (player.now(), player.metrics_recorder());
    if player.world().config().clients.canary_us.is_none() {
        return ServiceStatus::Unknown;
    }
    let service = recorder.service(now);
    match write_health(recorder, now) {
        Health::Up => ServiceStatus::Served,
        Health::Unanswered { since } => ServiceStatus::Unanswered { since },
        Health::Failing => ServiceStatus::Failing,
        Health::PartlyDown => ServiceStatus::Partly,
        Health::Down => {
            let open = recorder.outages().iter().rev().find(|outage| outage.open());
            ServiceStatus::Down { since: open.map(|open| open.started), reads: service.reads == Health::Up }
        }
    }
}
