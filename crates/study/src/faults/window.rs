//! How long to watch a run after its fault. The times follow from the system's own timeouts.

use ha_lab_engine::scenario::{Action, Balancer, Fallback, Scenario, Target};
use ha_lab_sim::Micros;
use ha_lab_systems::ha::manager::registry;
use ha_lab_systems::ha::protection::CallPolicy;
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::ha::{Config, Part};

use super::machine_of;
use crate::failover::RECOVERY_TIMEOUT_US;
use crate::predict::{Prediction, Rates, Series, Step, detection_us, entry_takeover_us, overloaded};

/// The range of the time for which a service has to be up to count as healthy.
const QUIET_US: (Micros, Micros) = (5_000_000, 300_000_000);
/// The shortest wait for a recovery.
const MIN_TIMEOUT_US: Micros = 60_000_000;

/// The times that decide when a run ends.
#[derive(Clone, Copy, Debug)]
pub(super) struct Window {
    /// The time in which a failure shows, even if the request hangs and is retried.
    pub(super) quiet_us: Micros,
    /// How late a fault in the data system can take effect. A master keeps serving until its lease expires, for example.
    delay_us: Micros,
    /// How long to wait for a recovery.
    pub(super) timeout_us: Micros,
    /// Whether the database is overloaded. Its backlog can take long to fail the first request.
    has_backlog: bool,
}

impl Window {
    pub(super) fn of(scenario: &Scenario) -> Self {
        let config = scenario.config(scenario.seed);
        let clients = &scenario.clients;
        let retries_us = u64::from(clients.attempts.max(2)) * clients.timeout_us + clients.backoff_us;
        let quiet_us = retries_us.max(4 * clients.probe_us.unwrap_or(0)).clamp(QUIET_US.0, QUIET_US.1);
        let failover_us: f64 = Prediction::of(scenario, Rates::NEVER).failover.iter().map(Step::us).sum();
        let delay_us = longest_expiry_us(&config).max(failover_us as Micros);
        // The steps of a recovery can follow each other, and each may take longer than its mean.
        let recovery_us = delay_us + rerouting_us(scenario, &config) + longest_pause_us(&config);
        let timeout_us =
            2 * (recovery_us + quiet_us) + scenario.network.connection_timeout_us + replacement_us(scenario);
        let timeout_us = timeout_us.clamp(MIN_TIMEOUT_US, RECOVERY_TIMEOUT_US);
        let has_backlog =
            scenario.shape().stores_data && overloaded(scenario).is_some_and(|tier| tier.part == Series::Nodes);
        Self { quiet_us, delay_us: delay_us.min(RECOVERY_TIMEOUT_US / 2), timeout_us, has_backlog }
    }

    /// Returns the time in which a failover of the data system ends, and its end shows.
    pub(super) fn failover_us(self) -> Micros {
        self.delay_us + self.quiet_us
    }

    /// Returns the time before which a run with this fault can't end.
    pub(super) fn shortest_us(self, scenario: &Scenario, fault: &Action) -> Micros {
        if self.has_backlog {
            return self.timeout_us;
        }
        let layout = scenario.layout();
        let is_in_front = |(id, part): &(_, Part)| {
            machine_of(fault) == Some(Target::of(&layout, *id)) && layout.tier(*part) < Tier::Database
        };
        self.quiet_us + if layout.parts().iter().any(is_in_front) { 0 } else { self.delay_us }
    }
}

/// Returns how long a system has to recover from a fault: about twice the sum of its timeouts, from a minute to an hour.
pub fn recovery_timeout_us(scenario: &Scenario) -> Micros {
    Window::of(scenario).timeout_us
}

/// Returns the longest time for which a master keeps its role, or keeps waiting, without the machines that it depends on.
fn longest_expiry_us(config: &Config) -> Micros {
    let nodes = &config.nodes;
    let times = [
        config.cluster().map(|_| registry::ttl_us(config)),
        nodes.fencing.lease.map(|lease| lease.length_us),
        nodes.fencing.stonith.map(|stonith| stonith.operator_us),
        config.min_replicas().map(|min| min.max_lag_us),
        if let Fallback::Degrade { after_us } = nodes.replication.fallback { Some(after_us) } else { None },
    ];
    times.into_iter().flatten().max().unwrap_or(0)
}

/// Returns the time until clients and load balancers avoid a failed machine.
fn rerouting_us(scenario: &Scenario, config: &Config) -> Micros {
    let checks_us = config.load_balancers().and_then(|balancers| balancers.check).map_or(0.0, detection_us);
    // No run lasts long enough for such slow checks, so waiting for them would only cost time.
    let checks_us = if checks_us > RECOVERY_TIMEOUT_US as f64 { 0.0 } else { checks_us };
    (entry_takeover_us(scenario) + checks_us) as Micros
}

/// Returns the time after which a load balancer sends a request to a failed server again, if nothing else keeps it out of rotation.
pub(super) fn retrial_us(scenario: &Scenario, fault: &Action) -> Option<Micros> {
    let config = scenario.config(scenario.seed);
    let is_server = match machine_of(fault)? {
        Target::App(_) => true,
        Target::Node(_) => config.layout.is_pool(),
        _ => false,
    };
    let stays_down = scenario.kubernetes().is_none() && scenario.machines.supervisor.is_none();
    let balancers = config.load_balancers().filter(|balancers| is_server && stays_down && balancers.check.is_none())?;
    let passive_us = balancers.passive_check.map(|check| check.fail_timeout_us);
    passive_us.or(balancers.ejection.map(|ejection| ejection.base_us)).filter(|us| *us > 0)
}

/// Returns the longest time for which a circuit breaker or the read-only mode rejects requests after the cause is gone.
pub(crate) fn longest_pause_us(config: &Config) -> Micros {
    let service = config.service.as_ref();
    let policies: [Option<CallPolicy>; 3] = [
        Some(config.clients.call_policy()),
        config.load_balancers().map(Balancer::call_policy),
        service.map(|service| service.app.database),
    ];
    let breakers = policies.into_iter().filter_map(|policy| Some(policy?.circuit_breaker?.open_us));
    breakers.chain(service.and_then(|service| service.app.fallbacks.read_only_us)).max().unwrap_or(0)
}

/// Returns the longest time that Kubernetes takes to replace a failed node's pods, or to restart a frozen one.
fn replacement_us(scenario: &Scenario) -> Micros {
    let Some(cluster) = scenario.kubernetes() else { return 0 };
    let pod = &cluster.deployment;
    let eviction_us =
        cluster.node_monitor_grace_period_us + 2 * cluster.node_monitor_period_us + pod.toleration_us.unwrap_or(0);
    let kill_us = pod
        .liveness_probe
        .map_or(0, |probe| probe.period_us * u64::from(probe.failure_threshold) + pod.termination_grace_period_us);
    eviction_us.max(kill_us) + pod_start_us(scenario)
}

/// Returns the longest times that a drain or a rollout takes to replace one pod, and all pods. Other faults have none.
pub(super) fn maintenance_us(scenario: &Scenario, fault: &Action) -> Option<(Micros, Micros)> {
    /// Covers the interval at which a drain retries an eviction.
    const MARGIN_US: Micros = 5_000_000;
    let is_maintenance = matches!(fault, Action::Rollout { .. } | Action::Drain { on: Target::KubernetesNode(_) });
    let pod = &scenario.kubernetes().filter(|_| is_maintenance)?.deployment;
    let one_us = pod_start_us(scenario) + pod.min_ready_us + pod.pre_stop_us + pod.shutdown_delay_us + MARGIN_US;
    let rounds = Micros::from(scenario.service.as_ref()?.app.nodes) + 1;
    Some((one_us, (rounds * one_us + MIN_TIMEOUT_US).min(RECOVERY_TIMEOUT_US)))
}

/// Returns the longest time from a pod's creation until it serves requests.
fn pod_start_us(scenario: &Scenario) -> Micros {
    let Some(cluster) = scenario.kubernetes() else { return 0 };
    let pod = &cluster.deployment;
    let probes_us: Micros = [pod.startup_probe, pod.readiness_probe]
        .iter()
        .flatten()
        .map(|probe| probe.initial_delay_us + probe.period_us * u64::from(probe.success_threshold))
        .sum();
    pod.startup_us.unwrap_or(scenario.machines.start_us) + probes_us + cluster.endpoint_delay_us
}
