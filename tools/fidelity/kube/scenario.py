"""An experiment's settings and events, and the same as a scenario for the lab."""

from collections.abc import Mapping
from dataclasses import dataclass, field

# The most pods that the lab can simulate, including terminating ones.
MAX_PODS = 12
PROBE_PERIOD_S = 1

# A number of pods, or a percentage such as "25%".
Amount = int | str


def flow_mapping(values: Mapping[str, object]) -> str:
    return "{" + ", ".join(f"{key}: {value}" for key, value in values.items()) + "}"


@dataclass
class Scenario:
    """One Deployment on a cluster. A setting that is `None` is left out."""

    nodes: int
    replicas: int
    grace_period_s: int
    monitor_period_s: int
    lease_duration_s: int
    eviction_rate: float
    startup_ms: int
    pre_stop_s: int
    toleration_s: int
    max_pods: int = MAX_PODS
    zones: int | None = None
    strategy: str = "RollingUpdate"
    max_surge: Amount | None = None
    max_unavailable: Amount | None = None
    min_ready_s: int | None = None
    anti_affinity: str | None = None
    budget: dict[str, Amount] | None = None
    until_s: int = 20
    events: list[tuple[int, str]] = field(default_factory=list)
    """Each event, with its time in seconds."""

    def node_names(self) -> list[str]:
        return [f"node-{index + 1}" for index in range(self.nodes)]

    def ready_after_s(self) -> int:
        """Returns the time from a container's start to the first readiness probe that succeeds."""
        return (self.startup_ms // (1000 * PROBE_PERIOD_S) + 1) * PROBE_PERIOD_S

    def yaml(self) -> str:
        cluster = {
            "nodes": self.nodes,
            "maxPods": self.max_pods,
            "node-monitor-grace-period": f"{self.grace_period_s}s",
            "node-monitor-period": f"{self.monitor_period_s}s",
            "nodeLeaseDurationSeconds": self.lease_duration_s,
            "node-eviction-rate": self.eviction_rate,
        }
        app = {
            "replicas": self.replicas,
            "startup": f"{self.startup_ms}ms",
            "readinessProbe": flow_mapping({"periodSeconds": PROBE_PERIOD_S}),
            "strategy": self.strategy,
            "maxSurge": self.max_surge,
            "maxUnavailable": self.max_unavailable,
            "minReadySeconds": self.min_ready_s,
            "preStop": f"{self.pre_stop_s}s",
            "tolerationSeconds": self.toleration_s,
            "podAntiAffinity": self.anti_affinity,
            "podDisruptionBudget": flow_mapping(self.budget) if self.budget else None,
        }
        lines = [
            f"kubernetes: {flow_mapping(cluster)}",
            *([f"zones: {self.zones}"] if self.zones else []),
            "app:",
            *(f"  {key}: {value}" for key, value in app.items() if value is not None),
            "machines: {boot: 0s, start: 0s}",
            f"until: {self.until_s}s",
            "events:",
            *(f"  - {at}s: {event}" for at, event in self.events),
        ]
        return "\n".join(lines) + "\n"
