//! The system model for long-term simulation: nodes that fail and are repaired, and what the service needs to be up.

use serde::{Deserialize, Serialize};

use super::dependency::Dependency;
use super::distribution::Distribution;
use super::limits;

/// The maximum number of nodes in a system model.
pub const NODES: u8 = 16;

/// The minimum mean time between failures, which bounds the work of simulating ten thousand years.
pub(crate) const SHORTEST_US: f64 = 60e6;

/// A system model: an architecture with its failure and repair distributions.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SystemModel {
    /// The number of nodes.
    pub nodes: u8,
    /// The number of nodes that must be up.
    pub needed: u8,
    /// The number of repair crews. Nodes are repaired in the order they failed.
    pub crews: u8,
    /// A node's time to failure.
    pub up: Distribution,
    /// A node's repair time, once a crew is free.
    pub repair: Distribution,
    /// The effect of load: the failure rate is multiplied by (nodes / nodes up) to this power. 0 means no effect.
    #[serde(default)]
    pub stress: f64,
    /// Whether nodes stop failing while too few are up to serve.
    #[serde(default)]
    pub rest_while_down: bool,
    /// The time between common-cause failures, such as a zone outage or bad release, which take down all running nodes.
    #[serde(default)]
    pub common_cause: Option<Distribution>,
    /// Per-node overrides of `up` and `repair`, starting with the first node.
    #[serde(default)]
    pub each: Vec<NodeDistributions>,
    /// Additional failure modes, each with its own repair time. A node fails from whichever occurs first.
    #[serde(default)]
    pub other_causes: Vec<Failure>,
    /// Zones, whose failure takes down the nodes in them.
    #[serde(default)]
    pub zones: Vec<Zone>,
    /// Windows of planned maintenance.
    #[serde(default)]
    pub maintenance: Option<Maintenance>,
    /// The service's dependencies other than its nodes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub supports: Vec<Dependency>,
    /// Whether all nodes serve, or only a leader.
    pub serving: Serving,
}

/// One node's overrides of the default distributions.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NodeDistributions {
    /// The time to failure.
    #[serde(default)]
    pub up: Option<Distribution>,
    /// The repair time.
    #[serde(default)]
    pub repair: Option<Distribution>,
}

/// A failure mode of the nodes. All modes reset when a node is repaired.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Failure {
    /// The time to this kind of failure.
    pub up: Distribution,
    /// The repair time after this kind of failure.
    pub repair: Distribution,
}

/// A zone. Its nodes are unavailable while it is down, and their own failures and repairs continue meanwhile.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Zone {
    /// The indexes of the zone's nodes, starting at 0. It may be empty if a dependency has a machine in the zone.
    pub nodes: Vec<u8>,
    /// The zone's time to failure.
    pub up: Distribution,
    /// The zone's repair time.
    pub repair: Distribution,
}

/// Planned maintenance, after which a node is as good as new.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Maintenance {
    /// The time from the end of one window to the start of the next.
    pub every: Distribution,
    /// The duration of maintenance, per node or for all nodes at once.
    pub takes: Distribution,
    /// Whether to take all nodes down at once, unconditionally. Otherwise maintenance is rolling, and each node waits
    /// until all nodes and the service are up.
    #[serde(default)]
    pub at_once: bool,
    /// The downtime when the leader hands over before its maintenance. Defaults to zero.
    #[serde(default = "Distribution::none")]
    pub switchover: Distribution,
}

impl Zone {
    /// Whether the zone is non-empty and lists only distinct indexes below `nodes`.
    pub(super) fn is_valid(&self, nodes: u8) -> bool {
        let exist = self.nodes.iter().all(|node| *node < nodes);
        exist && !self.nodes.is_empty() && self.bits().count_ones() as usize == self.nodes.len()
    }

    /// Returns the zone's nodes as a bitmask.
    pub(super) fn bits(&self) -> u32 {
        self.nodes.iter().fold(0, |bits, node| bits | 1 << (node % 32))
    }
}

/// Which nodes serve requests.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Serving {
    /// All running nodes serve. The service is up as long as enough nodes are.
    Everybody,
    /// Only the leader serves. The service is down without one.
    Leader(FailoverConfig),
}

/// Failover settings.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FailoverConfig {
    /// The duration of an automatic failover, from the leader's failure.
    pub automatic: Distribution,
    /// The coverage: the probability that automatic failover works, in parts per million.
    #[serde(default = "full_coverage")]
    pub covered_ppm: u32,
    /// The duration of a manual failover.
    #[serde(default = "Distribution::missing")]
    pub by_hand: Distribution,
    /// The time to restart the service once enough nodes are up again. Defaults to zero.
    #[serde(default)]
    pub restart: Option<Distribution>,
    /// Whether a node that is repaired during an outage starts serving immediately.
    #[serde(default = "default_true")]
    pub repaired_serves: bool,
    /// Whether a failed leader's repair starts only after the failover ends.
    #[serde(default)]
    pub repair_waits: bool,
    /// Failback settings. If present, the service returns to the first node once that node is up again.
    #[serde(default)]
    pub failback: Option<Failback>,
    /// Whether only in-sync nodes may lead: those that were up when the service last was. A node that returns during an
    /// outage has missed writes, and must wait for an in-sync node.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub in_sync: bool,
    /// How many nodes a leader needs to keep serving, if that is fewer than a failover needs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub needed_to_serve: Option<u8>,
    /// Whether the last node only votes, and never leads.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub witness: bool,
    /// Whether standbys are cold: powered off, and not aging until they lead.
    #[serde(default)]
    pub cold: bool,
    /// The standbys' failure rate relative to the leader's: 1 for hot standbys, less for warm ones.
    #[serde(default = "hot_standby_factor")]
    pub dormancy_factor: f64,
    /// If present, standby failures are latent until a test finds them after this time, or until a failover needs the
    /// standby.
    #[serde(default)]
    pub unseen_until: Option<Distribution>,
}

/// Failback to the preferred node, which causes planned downtime. If one of the two nodes fails meanwhile, the other
/// serves immediately.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Failback {
    /// The delay after the preferred node returns.
    pub wait: Distribution,
    /// The downtime that failback causes.
    pub takes: Distribution,
}

/// Returns full coverage, in parts per million.
fn full_coverage() -> u32 {
    1_000_000
}

fn hot_standby_factor() -> f64 {
    1.0
}

fn default_true() -> bool {
    true
}

impl FailoverConfig {
    /// Returns a failover of this duration that always succeeds, to a hot standby without latent failures.
    pub fn lasting(distribution: Distribution) -> Self {
        Self {
            by_hand: distribution.clone(),
            automatic: distribution,
            covered_ppm: 1_000_000,
            restart: None,
            repaired_serves: true,
            repair_waits: false,
            failback: None,
            in_sync: false,
            needed_to_serve: None,
            witness: false,
            cold: false,
            dormancy_factor: 1.0,
            unseen_until: None,
        }
    }
}

/// The reason a system model is invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ModelError {
    /// Too many nodes, or none.
    #[error("nodes: expected from 1 to 16")]
    Nodes,
    /// `needed` is zero or exceeds the number of nodes.
    #[error("needed: expected from 1 to the number of nodes")]
    Needed,
    /// More crews than nodes, or none.
    #[error("crews: expected from 1 to the number of nodes")]
    Crews,
    /// A distribution is invalid, or an uptime is too short.
    #[error("times: expected at most ten thousand years, up times of a minute or more, and lists that are not empty")]
    Times,
    /// The coverage exceeds 100%.
    #[error("covered_ppm: expected from 0 to 1000000")]
    Coverage,
    /// Cold standbys, latent failures and failback require `needed` to be 1.
    #[error("needed: expected 1 where standbys are cold or fail unseen, or a node is preferred")]
    OneServes,
    /// `rest_while_down` is combined with a leader, load stress, zones or maintenance.
    #[error(
        "rest_while_down: expected false where a leader serves, where load makes nodes fail, and beside zones and maintenance"
    )]
    Rest,
    /// Latent failures are combined with zones or maintenance.
    #[error("serving.leader.unseen_until: expected none beside zones and maintenance")]
    Unseen,
    /// Latent failures are combined with an in-sync set.
    #[error("serving.leader.in_sync: expected false where standbys fail unseen")]
    InSync,
    /// The dormancy factor is out of range, or is combined with cold standbys or load stress.
    #[error(
        "serving.leader.dormancy_factor: expected above 0 to 1, and 1 where standbys are cold or load makes nodes fail"
    )]
    Dormancy,
    /// There are more per-node overrides than nodes.
    #[error("each: expected at most as many as there are nodes")]
    Each,
    /// There are too many failure modes.
    #[error("other_causes: expected at most 8")]
    OtherCauses,
    /// Importance sampling was requested for a model that isn't a Markov chain.
    #[error("importance sampling: expected exponential times throughout, or takeovers that take none")]
    Memory,
    /// There are too many zones, or a zone is empty or lists invalid nodes.
    #[error("zones: expected at most 16, each with one or more of the nodes, counted from 0, and none twice")]
    Zones,
    /// There are too many dependencies, or one is invalid, has `goes_on` without a leader, or is combined with
    /// `rest_while_down`.
    #[error(
        "supports: expected at most 6, each with enough machines and existing zones; goes_on only where a leader serves; no rest_while_down"
    )]
    Supports,
    /// The load stress exponent is out of range.
    #[error("stress: expected from 0 to 10")]
    Stress,
}

impl SystemModel {
    /// Returns the zones whose nodes are invalid, with their indexes. A zone that has a dependency needs no nodes.
    pub(super) fn invalid_zones(&self) -> impl Iterator<Item = (u8, &Zone)> {
        (0..=u8::MAX).zip(&self.zones).filter(|(index, zone)| {
            let is_used = self.supports.iter().any(|dependency| dependency.zones.contains(&Some(*index)));
            !(zone.is_valid(self.nodes) || zone.nodes.is_empty() && is_used)
        })
    }

    /// Checks that the model can be simulated.
    pub fn check(&self) -> Result<(), ModelError> {
        if !(1..=NODES).contains(&self.nodes) {
            return Err(ModelError::Nodes);
        }
        if !(1..=self.nodes).contains(&self.needed) {
            return Err(ModelError::Needed);
        }
        if !(1..=self.nodes).contains(&self.crews) {
            return Err(ModelError::Crews);
        }
        if !(0.0..=10.0).contains(&self.stress) {
            return Err(ModelError::Stress);
        }
        let has_external_events = !self.zones.is_empty() || self.maintenance.is_some();
        if self.rest_while_down && (self.stress > 0.0 || self.serving != Serving::Everybody || has_external_events) {
            return Err(ModelError::Rest);
        }
        if self.each.len() > usize::from(self.nodes) {
            return Err(ModelError::Each);
        }
        if self.other_causes.len() > limits::OTHER_CAUSES {
            return Err(ModelError::OtherCauses);
        }
        if self.zones.len() > limits::ZONES || self.invalid_zones().next().is_some() {
            return Err(ModelError::Zones);
        }
        let has_leader = matches!(self.serving, Serving::Leader(_));
        let is_valid = |dependency: &Dependency| {
            dependency.is_possible(self.zones.len()) && (has_leader || dependency.goes_on.is_none())
        };
        let pauses_aging = self.rest_while_down && !self.supports.is_empty();
        if self.supports.len() > limits::DEPENDENCIES || pauses_aging || !self.supports.iter().all(is_valid) {
            return Err(ModelError::Supports);
        }
        let is_valid_uptime =
            |distribution: &Distribution| distribution.is_possible() && distribution.mean_us() >= SHORTEST_US;
        let mut valid_times =
            self.times_to_failure().all(is_valid_uptime) && self.repair_times().all(Distribution::is_possible);
        if let Serving::Leader(failover) = &self.serving {
            let FailoverConfig { automatic, by_hand, restart, unseen_until, failback, .. } = failover;
            let [wait, takes] =
                [failback.as_ref().map(|failback| &failback.wait), failback.as_ref().map(|failback| &failback.takes)];
            let durations = [Some(automatic), Some(by_hand), restart.as_ref(), unseen_until.as_ref(), wait, takes];
            valid_times &= durations.into_iter().flatten().all(Distribution::is_possible);
            if failover.covered_ppm > 1_000_000 {
                return Err(ModelError::Coverage);
            }
            if has_external_events && unseen_until.is_some() {
                return Err(ModelError::Unseen);
            }
            if failover.in_sync && unseen_until.is_some() {
                return Err(ModelError::InSync);
            }
            let factor = failover.dormancy_factor;
            let warm = factor < 1.0;
            if !(factor > 0.0 && factor <= 1.0) || (warm && (failover.cold || self.stress > 0.0)) {
                return Err(ModelError::Dormancy);
            }
            if self.needed > 1 && (failover.cold || failover.unseen_until.is_some() || failover.failback.is_some()) {
                return Err(ModelError::OneServes);
            }
        }
        if valid_times { Ok(()) } else { Err(ModelError::Times) }
    }

    /// Returns a short fingerprint of the model (64-bit FNV-1a).
    pub fn digest(&self) -> String {
        let bytes = serde_json::to_vec(self).unwrap_or_default();
        let hash = bytes.iter().fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
            (hash ^ u64::from(*byte)).wrapping_mul(0x0000_0100_0000_01b3)
        });
        format!("{hash:016x}")
    }

    /// Returns a model of identical nodes with one crew each and no optional features.
    pub fn of(nodes: u8, needed: u8, up: Distribution, repair: Distribution, serving: Serving) -> Self {
        Self {
            nodes,
            needed,
            crews: nodes,
            up,
            repair,
            stress: 0.0,
            rest_while_down: false,
            common_cause: None,
            each: Vec::new(),
            other_causes: Vec::new(),
            zones: Vec::new(),
            maintenance: None,
            supports: Vec::new(),
            serving,
        }
    }

    /// Returns a node's time to failure for the primary failure mode.
    pub(super) fn up_of(&self, node: u8) -> &Distribution {
        self.each.get(usize::from(node)).and_then(|distribution| distribution.up.as_ref()).unwrap_or(&self.up)
    }

    /// Returns a node's repair time for a failure mode, where 0 is the primary mode.
    pub(super) fn repair_of(&self, node: u8, cause: u8) -> &Distribution {
        if let Some(other) = self.other_causes.get(usize::from(cause).wrapping_sub(1)) {
            return &other.repair;
        }
        self.each.get(usize::from(node)).and_then(|distribution| distribution.repair.as_ref()).unwrap_or(&self.repair)
    }

    /// Returns the distributions that run while the system is healthy: times to failure and to maintenance.
    fn times_to_failure(&self) -> impl Iterator<Item = &Distribution> {
        let nodes = self.each.iter().filter_map(|distribution| distribution.up.as_ref());
        let causes = self.other_causes.iter().map(|cause| &cause.up);
        let zones = self.zones.iter().map(|zone| &zone.up);
        let planned = self.maintenance.iter().map(|maintenance| &maintenance.every);
        let dependencies = self.supports.iter().flat_map(Dependency::times_to_failure);
        let own = [&self.up].into_iter().chain(&self.common_cause).chain(nodes);
        own.chain(causes).chain(zones).chain(planned).chain(dependencies)
    }

    /// Returns the distributions of repair and maintenance durations, excluding failover times.
    fn repair_times(&self) -> impl Iterator<Item = &Distribution> {
        let nodes = self.each.iter().filter_map(|distribution| distribution.repair.as_ref());
        let causes = self.other_causes.iter().map(|cause| &cause.repair);
        let zones = self.zones.iter().map(|zone| &zone.repair);
        let planned = self.maintenance.iter().flat_map(|maintenance| [&maintenance.takes, &maintenance.switchover]);
        [&self.repair].into_iter().chain(nodes).chain(causes).chain(zones).chain(planned)
    }

    /// Whether the model is a Markov chain, as importance sampling requires ([`super::Study::rare_chunk`]). All
    /// durations must be exponential, except that failovers may be instantaneous. Dependencies are excluded, because
    /// the time spent without one is part of the state.
    pub fn is_markovian(&self) -> bool {
        let exponential = Distribution::has_no_memory;
        let mut intervals =
            self.times_to_failure().chain(self.maintenance.iter().map(|maintenance| &maintenance.takes));
        let (causes, zones) =
            (self.other_causes.iter().map(|cause| &cause.repair), self.zones.iter().map(|zone| &zone.repair));
        let each = self.each.iter().filter_map(|node| node.repair.as_ref());
        let mut repairs = [&self.repair].into_iter().chain(each).chain(causes).chain(zones);
        let serving = match &self.serving {
            Serving::Everybody => true,
            Serving::Leader(failover) => {
                let failback = failover.failback.iter().flat_map(|failback| [&failback.wait, &failback.takes]);
                let mut failover_times =
                    [&failover.automatic, &failover.by_hand].into_iter().chain(&failover.restart).chain(failback);
                failover_times.all(Distribution::is_markovian) && failover.unseen_until.as_ref().is_none_or(exponential)
            }
        };
        let switchover = self.maintenance.as_ref().is_none_or(|maintenance| maintenance.switchover.is_markovian());
        serving && switchover && self.supports.is_empty() && intervals.all(exponential) && repairs.all(exponential)
    }

    /// Whether all nodes use only the default distributions, unaffected by load or outages.
    pub(super) fn nodes_are_plain(&self) -> bool {
        let steady = self.stress <= 0.0 && !self.rest_while_down;
        steady && self.each.is_empty() && self.other_causes.is_empty()
    }

    /// Whether the nodes are interchangeable as leaders.
    pub(super) fn nodes_are_alike(&self) -> bool {
        let preferred = matches!(&self.serving, Serving::Leader(FailoverConfig { failback: Some(_), .. }));
        !preferred && self.each.is_empty() && self.zones.is_empty() && self.maintenance.is_none()
    }

    /// Whether nodes don't age, so the model regenerates whenever all nodes and the service are up.
    pub fn has_no_memory(&self) -> bool {
        self.times_to_failure().all(Distribution::has_no_memory)
    }
}
