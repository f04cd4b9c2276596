"""Builds a scenario's Kubernetes objects, and reads their fields."""

from .api import Object
from .scenario import Scenario

APP = "app"
LABELS = {"app": APP}
SELECTOR = {"matchLabels": LABELS}
TOPOLOGY_KEYS = {"node": "kubernetes.io/hostname", "zone": "topology.kubernetes.io/zone"}
FIRST_IMAGE = "working:1"


def node(scenario: Scenario, name: str) -> Object:
    labels = {TOPOLOGY_KEYS["node"]: name}
    if scenario.zones:
        labels[TOPOLOGY_KEYS["zone"]] = f"zone-{scenario.node_names().index(name) % scenario.zones + 1}"
    capacity = {"cpu": "4", "memory": "16Gi", "pods": str(scenario.max_pods)}
    return {"metadata": {"name": name, "labels": labels}, "status": {"capacity": capacity}}


def pod_template(scenario: Scenario, image: str) -> Object:
    toleration = {"operator": "Exists", "effect": "NoExecute", "tolerationSeconds": scenario.toleration_s}
    spec: Object = {
        "containers": [{"name": APP, "image": image}],
        "tolerations": [{"key": f"node.kubernetes.io/{key}", **toleration} for key in ("not-ready", "unreachable")],
    }
    if scenario.anti_affinity:
        term = {"labelSelector": SELECTOR, "topologyKey": TOPOLOGY_KEYS[scenario.anti_affinity]}
        spec["affinity"] = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}
    return {"metadata": {"labels": LABELS}, "spec": spec}


def deployment(scenario: Scenario) -> Object:
    strategy: Object = {"type": scenario.strategy}
    if scenario.strategy == "RollingUpdate":
        strategy["rollingUpdate"] = {"maxSurge": scenario.max_surge, "maxUnavailable": scenario.max_unavailable}
    spec = {
        "replicas": scenario.replicas,
        "selector": SELECTOR,
        "strategy": strategy,
        "minReadySeconds": scenario.min_ready_s,
        "template": pod_template(scenario, FIRST_IMAGE),
    }
    return {"metadata": {"name": APP}, "spec": spec}


def service() -> Object:
    return {"metadata": {"name": APP}, "spec": {"selector": LABELS, "ports": [{"port": 80}]}}


def budget(limit: Object) -> Object:
    return {"metadata": {"name": APP}, "spec": {"selector": SELECTOR, **limit}}


def name_of(item: Object) -> str:
    return str(item["metadata"]["name"])


def image_of(pod: Object) -> str:
    """Returns the image of a pod or a template: `working:N` or `failing:N`, where N counts the templates."""
    return str(pod["spec"]["containers"][0]["image"])


def condition(item: Object, kind: str) -> Object:
    """Returns one of an object's conditions, which is empty if the object doesn't have it."""
    return next((each for each in item["status"].get("conditions", ()) if each["type"] == kind), {})


def is_ready(item: Object) -> bool:
    return condition(item, "Ready").get("status") == "True"


def is_terminating(pod: Object) -> bool:
    return bool(pod["metadata"].get("deletionTimestamp"))


def is_rolled_out(deployment: Object) -> bool:
    """Returns whether all replicas are updated and available. Old pods may still be terminating."""
    status = deployment["status"]
    return status.get("observedGeneration") == deployment["metadata"]["generation"] and all(
        status.get(count, 0) == deployment["spec"]["replicas"]
        for count in ("replicas", "updatedReplicas", "availableReplicas")
    )
