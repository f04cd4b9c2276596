//! The options of a Kubernetes cluster and its Deployment. The defaults are those of Kubernetes 1.34.

use ha_lab_sim::Micros;
use serde::{Deserialize, Serialize};

use crate::ha::limits;
use crate::ha::options::{DAY, Field, HOUR, HasOptions, MS, SECOND, Unit, count, flag, number, part, seconds, up_to};

/// The Kubernetes cluster on which the app servers run as pods.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Kubernetes"))]
#[serde(default, deny_unknown_fields)]
pub struct KubernetesConfig {
    /// The number of Kubernetes nodes.
    pub nodes: u8,
    /// How many of the Deployment's pods fit on a node, including terminating ones.
    pub max_pods: u8,
    /// How long a node may go without renewing its Lease before it is `NotReady`.
    pub node_monitor_grace_period_us: Micros,
    /// The interval at which the control plane checks the nodes' Leases.
    pub node_monitor_period_us: Micros,
    /// The duration of a node's Lease, which serves as its heartbeat. The kubelet renews the Lease four times per duration.
    pub node_lease_duration_us: Micros,
    /// How many failed nodes per second the control plane taints in each zone, so that their pods are evicted
    /// (`node-eviction-rate`). In thousandths: 100 is one node every 10 s.
    pub node_eviction_rate_milli: u32,
    /// The share of `NotReady` nodes at which a zone counts as unhealthy, in thousandths (`unhealthy-zone-threshold`).
    /// Evictions stop in an unhealthy zone. The rule applies only if at least three of the zone's nodes, but not all of
    /// them, are `NotReady`.
    pub unhealthy_zone_threshold_milli: u32,
    /// How long it takes until a change of the Service's endpoints reaches kube-proxy or the load balancers.
    pub endpoint_delay_us: Micros,
    /// The Deployment that runs the app servers. Its number of replicas is `service.app.nodes`.
    pub deployment: Deployment,
}

impl Default for KubernetesConfig {
    fn default() -> Self {
        Self {
            nodes: 3,
            max_pods: 110,
            node_monitor_grace_period_us: 50_000_000,
            node_monitor_period_us: 5_000_000,
            node_lease_duration_us: 40_000_000,
            node_eviction_rate_milli: 100,
            unhealthy_zone_threshold_milli: 550,
            endpoint_delay_us: 1_000_000,
            deployment: Deployment::default(),
        }
    }
}

impl HasOptions for KubernetesConfig {
    const OPTIONS: &'static [Field] = &[
        up_to("nodes", 1, limits::KUBERNETES_NODES),
        count("max_pods", 1, 250),
        seconds("node_monitor_grace_period_us", 100 * MS, HOUR),
        seconds("node_monitor_period_us", 100 * MS, HOUR),
        seconds("node_lease_duration_us", SECOND, HOUR),
        number("node_eviction_rate_milli", 0, 100_000, Unit::Milli),
        number("unhealthy_zone_threshold_milli", 0, 1_000, Unit::Milli),
        seconds("endpoint_delay_us", 0, HOUR),
        part::<Deployment>("deployment"),
    ];
}

impl KubernetesConfig {
    /// Returns the interval at which a kubelet renews its Lease.
    pub(crate) fn lease_renewal_us(&self) -> Micros {
        self.node_lease_duration_us / 4
    }
}

/// A Deployment, its pod template and its disruption budget.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Deployment {
    /// The time from a container's start until the app accepts connections. With `null`, `machines.start_us` applies.
    pub startup_us: Option<Micros>,
    /// The startup probe. The readiness and liveness probes don't run until it has passed. If it keeps failing, the
    /// container is restarted.
    pub startup_probe: Option<Probe>,
    /// The probe that decides whether a pod gets requests. Without it, a pod is ready as soon as its container runs.
    pub readiness_probe: Option<Probe>,
    /// The probe whose failure restarts the container.
    pub liveness_probe: Option<Probe>,
    /// How a rollout replaces the pods.
    pub strategy: Strategy,
    /// How many pods a rolling update may create above the desired number of replicas. A percentage is rounded up.
    pub max_surge: PodCount,
    /// How many replicas may be unavailable during a rolling update. A percentage is rounded down.
    pub max_unavailable: PodCount,
    /// How long a pod must be ready before a rollout counts it as available.
    pub min_ready_us: Micros,
    /// How long a rollout may make no progress before it is reported as failed. A failed rollout isn't rolled back.
    /// `null` means 600 s.
    pub progress_deadline_us: Option<Micros>,
    /// How long the `preStop` hook delays SIGTERM. The pod serves meanwhile.
    pub pre_stop_us: Micros,
    /// How long the app still accepts connections after SIGTERM.
    pub shutdown_delay_us: Micros,
    /// The time from the start of the `preStop` hook until SIGKILL.
    pub termination_grace_period_us: Micros,
    /// How long a pod stays on a node that is tainted as unreachable, before it is evicted (`tolerationSeconds`). With
    /// `null`, it stays forever.
    pub toleration_us: Option<Micros>,
    /// Required pod anti-affinity: the scheduler never puts two of the pods on the same node, or in the same zone.
    /// `null` turns it off.
    pub pod_anti_affinity: Option<Topology>,
    /// A topology spread constraint. A pod stays Pending if the scheduler can't meet it. With `null`, the scheduler
    /// still prefers to spread the pods, but doesn't have to.
    pub topology_spread: Option<TopologySpread>,
    /// A `PodDisruptionBudget`, which limits how many pods a node drain may evict at a time. With `null`, there is no limit.
    pub disruption_budget: Option<DisruptionBudget>,
}

const TOLERATION_US: Micros = 300_000_000;
const PROGRESS_DEADLINE_US: Micros = 600_000_000;

impl Default for Deployment {
    fn default() -> Self {
        Self {
            startup_us: None,
            startup_probe: None,
            readiness_probe: None,
            liveness_probe: None,
            strategy: Strategy::RollingUpdate,
            max_surge: PodCount::SharePermille(250),
            max_unavailable: PodCount::SharePermille(250),
            min_ready_us: 0,
            progress_deadline_us: None,
            pre_stop_us: 0,
            shutdown_delay_us: 0,
            termination_grace_period_us: 30_000_000,
            toleration_us: Some(TOLERATION_US),
            pod_anti_affinity: None,
            topology_spread: None,
            disruption_budget: None,
        }
    }
}

impl HasOptions for Deployment {
    const OPTIONS: &'static [Field] = &[
        seconds("startup_us", 0, HOUR).or_none(5_000_000),
        part::<Probe>("startup_probe"),
        part::<Probe>("readiness_probe"),
        part::<Probe>("liveness_probe"),
        part::<PodCount>("max_surge"),
        part::<PodCount>("max_unavailable"),
        seconds("min_ready_us", 0, HOUR),
        seconds("progress_deadline_us", SECOND, DAY).or_none(PROGRESS_DEADLINE_US),
        seconds("pre_stop_us", 0, HOUR),
        seconds("shutdown_delay_us", 0, HOUR),
        seconds("termination_grace_period_us", 0, DAY),
        seconds("toleration_us", 0, DAY).or_none(TOLERATION_US),
        part::<TopologySpread>("topology_spread"),
        part::<DisruptionBudget>("disruption_budget"),
    ];
}

impl Deployment {
    /// Returns the progress deadline in effect.
    pub fn deadline_us(&self) -> Micros {
        self.progress_deadline_us.unwrap_or(PROGRESS_DEADLINE_US)
    }

    /// Returns how many pods a rollout may add to the replicas.
    pub fn surge(&self, replicas: u8) -> u8 {
        match self.strategy {
            Strategy::RollingUpdate => self.max_surge.rounded_up(replicas),
            Strategy::Recreate => 0,
        }
    }

    /// Returns how many pods a rolling update keeps available. Without surge, it can always replace one (`ResolveFenceposts`).
    pub(super) fn min_available(&self, replicas: u8) -> u8 {
        replicas.saturating_sub(self.max_unavailable.rounded_down(replicas).max((self.surge(replicas) == 0).into()))
    }
}

/// How a rollout replaces the pods.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "DeploymentStrategy"))]
#[serde(rename_all = "snake_case")]
pub enum Strategy {
    /// Pods are replaced a few at a time, within the limits of `max_surge` and `max_unavailable`.
    RollingUpdate,
    /// All old pods stop before any new one starts.
    Recreate,
}

/// A number of pods, or a share of the replicas.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum PodCount {
    /// A number of pods.
    Pods(u8),
    /// A share of the replicas, in thousandths.
    SharePermille(u32),
}

impl HasOptions for PodCount {
    const OPTIONS: &'static [Field] = &[count("pods", 0, 100), number("share_permille", 0, 1_000, Unit::Permille)];
}

impl PodCount {
    fn thousandths(self, replicas: u8) -> u32 {
        match self {
            Self::Pods(pods) => u32::from(pods) * 1_000,
            Self::SharePermille(share) => share.min(1_000) * u32::from(replicas),
        }
    }

    /// Whether it is 0 or 0%.
    pub fn is_zero(self) -> bool {
        self.thousandths(1) == 0
    }

    fn rounded_up(self, replicas: u8) -> u8 {
        self.thousandths(replicas).div_ceil(1_000) as u8
    }

    fn rounded_down(self, replicas: u8) -> u8 {
        (self.thousandths(replicas) / 1_000) as u8
    }
}

/// A check of a container by its kubelet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Probe {
    /// How long the kubelet waits after each start of the container before it begins to probe.
    pub initial_delay_us: Micros,
    /// The interval between probes.
    pub period_us: Micros,
    /// The time after which an unanswered probe fails.
    pub timeout_us: Micros,
    /// How many probes in a row must fail before the container counts as unhealthy or not ready.
    pub failure_threshold: u16,
    /// How many probes in a row must pass before the pod counts as ready. For liveness and startup probes, it must be 1.
    pub success_threshold: u16,
    /// What must work for the probe to pass.
    pub depends_on: ProbeTarget,
}

impl Probe {
    /// The defaults, which the supervisor's liveness probe shares.
    pub const DEFAULT: Self = Self {
        initial_delay_us: 0,
        period_us: 10_000_000,
        timeout_us: 1_000_000,
        failure_threshold: 3,
        success_threshold: 1,
        depends_on: ProbeTarget::App,
    };
}

impl Default for Probe {
    fn default() -> Self {
        Self::DEFAULT
    }
}

impl HasOptions for Probe {
    const OPTIONS: &'static [Field] = &[
        seconds("initial_delay_us", 0, HOUR),
        seconds("period_us", 100 * MS, HOUR),
        seconds("timeout_us", MS, HOUR),
        count("failure_threshold", 1, 10_000),
        count("success_threshold", 1, 100),
    ];
}

/// What must work for a probe to pass.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum ProbeTarget {
    /// The port is open, as with `tcpSocket`. A frozen app passes.
    Port,
    /// The app must answer the probe. The probe skips the request queue, so overload doesn't make it fail.
    App,
    /// The app must answer the probe in time. The probe waits in the request queue, so overload can make it fail.
    Load,
    /// The app can read from the database.
    Database,
}

/// The topology domain in which the scheduler counts pods: a node or a zone.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Topology {
    /// Pods are counted per node.
    Node,
    /// Pods are counted per zone. All nodes that are in no zone count as one zone.
    Zone,
}

/// A topology spread constraint with `whenUnsatisfiable: DoNotSchedule`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct TopologySpread {
    /// Whether the pods are spread over nodes or over zones.
    pub topology: Topology,
    /// How many more pods one node or zone may have than another.
    pub max_skew: u8,
    /// Whether nodes that are `NotReady` or cordoned are ignored when the skew is calculated (`nodeTaintsPolicy: Honor`).
    pub honor_taints: bool,
}

impl Default for TopologySpread {
    fn default() -> Self {
        Self { topology: Topology::Node, max_skew: 1, honor_taints: false }
    }
}

impl HasOptions for TopologySpread {
    const OPTIONS: &'static [Field] = &[count("max_skew", 1, 100), flag("honor_taints")];
}

/// A `PodDisruptionBudget`. If you set neither `min_available` nor `max_unavailable`, one pod may be unavailable.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct DisruptionBudget {
    /// How many pods must still be ready after an eviction. A percentage is rounded up.
    pub min_available: Option<PodCount>,
    /// How many replicas may be unavailable after an eviction. A percentage is rounded up.
    pub max_unavailable: Option<PodCount>,
    /// Whether a pod that isn't ready can always be evicted (`unhealthyPodEvictionPolicy: AlwaysAllow`).
    pub always_evict_unhealthy: bool,
}

impl HasOptions for DisruptionBudget {
    const OPTIONS: &'static [Field] =
        &[part::<PodCount>("min_available"), part::<PodCount>("max_unavailable"), flag("always_evict_unhealthy")];
}

impl DisruptionBudget {
    /// Returns how many pods must stay ready.
    pub fn desired_healthy(self, replicas: u8) -> u8 {
        match self.min_available {
            Some(count) => count.rounded_up(replicas),
            None => replicas.saturating_sub(self.max_unavailable.map_or(1, |count| count.rounded_up(replicas))),
        }
    }
}

/// How a new version of the app behaves.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Release {
    /// The new version works.
    #[default]
    Working,
    /// The new version crashes at the end of its startup.
    Crashing,
    /// The new version runs, but fails every request. It also fails every probe, except those that only test the port.
    Failing,
}
