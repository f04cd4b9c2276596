//! Finds where most of the latest requests failed.

use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::ha::Config;
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::measure::{Ending, FailedRequest, Fate};

use crate::player::Player;

/// The failures that count are those within this time of the latest one.
pub(super) const WINDOW_US: Micros = 1_000_000;
const STEP_US: usize = 200_000;

/// Where a request can fail, in the order of its route.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Place {
    /// The ingress or the load balancer doesn't answer.
    Entry,
    /// A load balancer rejects it, or the client's own overload protection does.
    Balancer,
    /// An app server, or a pool's worker.
    Apps,
    /// The app servers' dependency.
    Dependency,
    /// A cache node.
    Cache,
    /// The database's proxy doesn't answer.
    Router,
    /// A data node, or a proxy or client that finds none to send it to.
    Database,
}

impl Place {
    pub(crate) fn of(fate: Fate, config: &Config) -> Self {
        match (config.layout.tier(config.layout.part(fate.machine)), fate.ending.is_error()) {
            (Tier::Clients, false) if !config.has_tiers() => Self::Database,
            (Tier::Clients | Tier::Ingress | Tier::LoadBalancers, false) => Self::Entry,
            (Tier::Clients | Tier::Ingress | Tier::LoadBalancers, true) => Self::Balancer,
            (Tier::Apps | Tier::Kubernetes, _) => Self::Apps,
            (Tier::Dependency, _) => Self::Dependency,
            (Tier::Cache, _) => Self::Cache,
            (Tier::Router, false) => Self::Router,
            (Tier::Router | Tier::Database, _) => Self::Database,
        }
    }
}

/// Where most of some requests failed, and the most common fate there.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FailurePoint {
    /// The place.
    pub place: Place,
    /// The fate.
    pub fate: Fate,
    /// Whether no read was among the requests.
    pub only_writes: bool,
}

impl FailurePoint {
    /// Like [`Self::since`], but if nothing shows yet, plays on until it does or the requests in flight have timed out.
    pub(super) fn in_past_incident(player: &Player, started: SimTime) -> Option<Self> {
        let (mut scout, end) = (player.scout(), player.now().after(player.scenario().clients.timeout_us + WINDOW_US));
        (player.now().us()..end.us()).step_by(STEP_US).find_map(|at_us| {
            scout.play(SimTime::from_us(at_us), || false);
            Self::since(&scout, started)
        })
    }

    /// Returns where the latest requests failed since an incident began. Until one has, returns where they are stuck.
    pub(super) fn since(player: &Player, started: SimTime) -> Option<Self> {
        let (config, failed, now) = (player.world().config(), player.fates().failed(), player.now());
        let newest = failed.back().map_or(now, |request| request.failed);
        let is_recent =
            |request: &&FailedRequest| request.failed >= started && newest.since(request.failed) <= WINDOW_US;
        let of_failed = || Self::among(&failed.iter().filter(is_recent).copied().collect::<Vec<_>>(), config);
        let of_stuck = || Self::among(&player.fates().stuck(now), config);
        if now.since(newest) <= WINDOW_US { of_failed().or_else(of_stuck) } else { of_stuck().or_else(of_failed) }
    }

    fn among(requests: &[FailedRequest], config: &Config) -> Option<Self> {
        let mut counts: Vec<(Place, Fate, usize)> = Vec::new();
        for request in requests {
            match counts.iter_mut().find(|(_, fate, _)| *fate == request.fate) {
                Some((.., count)) => *count += 1,
                None => counts.push((Place::of(request.fate, config), request.fate, 1)),
            }
        }
        let total = |place| counts.iter().filter(|other| other.0 == place).map(|other| other.2).sum::<usize>();
        let alike = |place, ending| {
            counts.iter().filter(|it| (it.0, it.1.ending) == (place, ending)).map(|it| it.2).sum::<usize>()
        };
        let &(place, fate, _) =
            counts.iter().max_by_key(|(place, fate, count)| (total(*place), alike(*place, fate.ending), *count))?;
        // The trace has no reason for the rejection of a probe.
        let explains = |other: &Fate| {
            other.machine == fate.machine
                && matches!((fate.ending, other.ending), (Ending::Rejected(None), Ending::Rejected(Some(_))))
        };
        let fate = counts.iter().map(|(_, fate, _)| *fate).find(explains).unwrap_or(fate);
        Some(Self { place, fate, only_writes: requests.iter().all(|request| !request.is_read) })
    }
}
