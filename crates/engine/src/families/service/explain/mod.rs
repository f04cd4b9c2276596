//! Finds what is happening in a service's tiers and zones. The data system's own failover is not included.
//!
//! A condition is read from the processes' state and from the traffic of the last two whole seconds. It has no numbers, so it
//! stays the same for as long as the situation does.

mod entry;
mod load;
mod zones;

use ha_lab_sim::{MachineId, Status, World};
use ha_lab_systems::ha::pool::Balancer;
use ha_lab_systems::ha::service::{Cache, FallbackKind, Hop, Tier};
use ha_lab_systems::ha::{Ha, Node};
use ha_lab_systems::measure::TierRecorder;
use ha_lab_systems::sort;
pub(crate) use load::{has_queues, overload_of_pool};

use crate::explain::quorum::running;
use crate::explain::{ClusterState, cluster_state};

/// Something that is happening in a service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Condition {
    /// No machine in these zones is running.
    ZoneDown(Vec<u8>),
    /// Two running zones can't reach each other.
    ZonesCut {
        /// The zones.
        zones: [u8; 2],
        /// For each, whether it has running voters that can't reach a majority.
        minority: [bool; 2],
    },
    /// No machine of this tier can serve.
    TierDown(Tier),
    /// No machine that clients can reach holds the virtual IP. This backup is waiting for its timeout.
    VipVacant(MachineId),
    /// This machine holds the virtual IP, although the program beside keepalived is down.
    VipStuck(MachineId),
    /// Clients send to the first machine, although the second holds the virtual IP.
    StaleArp(MachineId, MachineId),
    /// DNS still answers with this machine, which can't serve.
    DnsUnaware(MachineId),
    /// DNS has taken this machine out, but clients still have it in a cached answer.
    DnsCached(MachineId),
    /// Calls to the dependency tie up the app servers' worker threads.
    SlowDependency,
    /// The database can't keep up with the reads that miss the cache.
    Stampede,
    /// The app servers could serve the new requests, but not the retries as well.
    RetryStorm,
    /// Calls to the database tie up the app servers' worker threads or connections.
    WaitingForDatabase,
    /// More requests arrive than the app servers can serve.
    Overloaded,
    /// Calls to the dependency fail, and their requests with them.
    DependencyFails,
    /// A circuit breaker rejects the calls on this hop.
    BreakerOpen(Hop),
    /// A rate limit in this tier rejects requests.
    RateLimited(Tier),
    /// Requests that have waited too long are rejected.
    Shedding,
    /// A bulkhead rejects calls on this hop.
    BulkheadFull(Hop),
    /// App servers reject writes.
    ReadOnly,
    /// This fallback answers requests.
    Fallback(FallbackKind),
    /// These two machines both hold the virtual IP.
    VipHeldTwice([MachineId; 2]),
    /// This machine holds the virtual IP, and didn't at the start.
    VipMoved(MachineId),
    /// The ingress directs all traffic to this zone.
    TrafficMoved(u8),
    /// These machines are booting, or their processes are starting.
    Starting(Vec<MachineId>),
    /// The balancers in front of these machines send them no requests.
    OutOfRotation(Vec<MachineId>),
    /// These cache nodes are not serving.
    CacheLost(Vec<MachineId>),
    /// keepalived runs on this machine, but the program beside it is down.
    ProgramDown(MachineId),
    /// These running zones can't reach any of the others, of which there are several.
    ZonesCutOff {
        /// The zones.
        zones: Vec<u8>,
        /// Whether they have running voters that can't reach a majority.
        is_minority: bool,
    },
    /// The state of the Kubernetes cluster, and whether it makes requests fail.
    Kubernetes(ClusterState, bool),
}

/// The kinds of condition, most important first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ConditionKind {
    /// A zone or a link between zones has failed.
    Zones,
    /// Requests don't get as far as an app server.
    Blocked,
    /// Requests queue up or fail inside the service.
    Overload,
    /// Overload protection or a fallback is at work.
    Protection,
    /// The service is not as it started, which does no harm by itself.
    Changed,
}

impl Condition {
    /// Returns the condition's kind.
    pub fn kind(&self) -> ConditionKind {
        match self {
            Self::ZoneDown(_) | Self::ZonesCut { .. } | Self::ZonesCutOff { .. } => ConditionKind::Zones,
            Self::TierDown(_)
            | Self::VipVacant(_)
            | Self::VipStuck(_)
            | Self::StaleArp(..)
            | Self::DnsUnaware(_)
            | Self::Kubernetes(_, true)
            | Self::DnsCached(_) => ConditionKind::Blocked,
            Self::SlowDependency
            | Self::Stampede
            | Self::RetryStorm
            | Self::WaitingForDatabase
            | Self::Overloaded
            | Self::DependencyFails => ConditionKind::Overload,
            Self::BreakerOpen(_)
            | Self::RateLimited(_)
            | Self::Shedding
            | Self::BulkheadFull(_)
            | Self::ReadOnly
            | Self::Fallback(_) => ConditionKind::Protection,
            Self::VipHeldTwice(_)
            | Self::VipMoved(_)
            | Self::TrafficMoved(_)
            | Self::Starting(_)
            | Self::OutOfRotation(_)
            | Self::CacheLost(_)
            | Self::Kubernetes(_, false)
            | Self::ProgramDown(_) => ConditionKind::Changed,
        }
    }
}

/// Returns the conditions of a service, most important first. `traffic` must have recorded at least the last three seconds.
pub fn conditions(world: &World<Ha>, traffic: &TierRecorder) -> Vec<Condition> {
    let mut found = zones::conditions(world);
    found.extend(entry::conditions(world));
    let cluster = cluster_state(world).filter(|(state, _)| !matches!(state, ClusterState::Healthy(..)));
    found.extend(cluster.map(|(state, fails)| Condition::Kubernetes(state, fails)));
    found.extend(load::conditions(world, &traffic.recent(world.now())));
    found.extend(missing_machines(world));
    // A lost cache still moves load, unlike a virtual IP that has moved.
    sort::by_key(&mut found, |condition| (condition.kind(), !matches!(condition, Condition::CacheLost(_))));
    found
}

/// Finds the machines that are starting, or that requests go around.
fn missing_machines(world: &World<Ha>) -> Vec<Condition> {
    let layout = &world.config().layout;
    let balancers: Vec<&Balancer> = world.machines().filter_map(|(id, _)| running(world, id)?.balancer()).collect();
    let is_out = |id: MachineId| {
        let is_used = |balancer: &&Balancer| {
            let index = balancer.nodes().iter().position(|node| *node == id)?;
            Some(balancer.sends_to(&balancer.backends()[index]))
        };
        // A standby load balancer without health checks never learns of a failure.
        balancers.iter().filter_map(is_used).any(|is_used| !is_used)
    };
    let matching = |matches: &dyn Fn(MachineId) -> bool| {
        Some(world.machines().map(|(id, _)| id).filter(|id| !layout.is_pod(*id) && matches(*id)).collect::<Vec<_>>())
            .filter(|ids| !ids.is_empty())
    };
    let is_lost_cache = |id| {
        layout.service.caches.contains(&id) && running(world, id).and_then(Node::cache).is_none_or(Cache::is_warming_up)
    };
    let found = [
        matching(&|id| matches!(world.machine(id).status(), Status::Booting | Status::Starting))
            .map(Condition::Starting),
        matching(&is_out).map(Condition::OutOfRotation),
        matching(&is_lost_cache).map(Condition::CacheLost),
    ];
    found.into_iter().flatten().collect()
}
