"""Sets up a scenario's cluster, and applies its events."""

import itertools
import threading

from experiment import wait_for

from . import objects
from .api import BUDGETS, DEPLOYMENTS, NODES, PODS, SERVICES
from .control_plane import ControlPlane
from .drain import drain, set_cordoned
from .kubelet import Kubelet
from .scenario import Scenario
from .timeline import Timeline

DEPLOYMENT = f"{DEPLOYMENTS}/{objects.APP}"


class Cluster:
    """A cluster that starts as in the lab: all replicas are available, and placed round-robin from node-1."""

    def __init__(self, control_plane: ControlPlane, scenario: Scenario) -> None:
        self.scenario, self.timeline, self.images = scenario, Timeline(), [objects.FIRST_IMAGE]
        self.api = api = control_plane.start_api_server()
        wait_for("the namespaces", self.has_namespaces)
        self.kubelets = {name: Kubelet(api, scenario, name) for name in scenario.node_names()}
        api.watch(NODES, self.timeline.on_node)
        api.watch(PODS, self.timeline.on_pod, *(kubelet.on_pod for kubelet in self.kubelets.values()))
        api.watch(DEPLOYMENTS, self.timeline.on_deployment)
        api.request("POST", SERVICES, objects.service())
        api.request("POST", DEPLOYMENTS, objects.deployment(scenario))
        if scenario.budget:
            api.request("POST", BUDGETS, objects.budget(scenario.budget))
        control_plane.start_controllers(scenario)
        # The scheduler breaks ties at random, so it starts after the first pods have their nodes.
        self.bind_first_pods()
        control_plane.start_scheduler()
        wait_for("a healthy cluster", self.is_healthy)

    def has_namespaces(self) -> bool:
        return {"default", "kube-node-lease"} <= set(map(objects.name_of, self.api.items("/api/v1/namespaces")))

    def bind_first_pods(self) -> None:
        wait_for("the first pods", lambda: len(self.timeline.pods) == self.scenario.replicas)
        for pod, node in zip(list(self.timeline.pods), itertools.cycle(self.kubelets)):
            self.api.request("POST", f"{PODS}/{pod}/binding", {"metadata": {"name": pod}, "target": {"name": node}})

    def is_healthy(self) -> bool:
        return (
            objects.is_rolled_out(self.api.request("GET", DEPLOYMENT))
            and not any(node["spec"].get("taints") for node in self.api.items(NODES))
            and all(budget["status"]["currentHealthy"] == self.scenario.replicas for budget in self.api.items(BUDGETS))
        )

    def roll_out(self, image: str) -> None:
        self.images.append(image)
        self.api.request("PATCH", DEPLOYMENT, {"spec": {"template": objects.pod_template(self.scenario, image)}})

    def apply(self, event: str) -> None:
        revision = len(set(self.images)) + 1
        match event.split():
            case ["kill", node]:
                self.kubelets[node].kill()
            case ["restart", node]:
                self.kubelets[node].restart()
            case ["rollout"]:
                self.roll_out(f"working:{revision}")
            case ["rollout", "failing"]:
                self.roll_out(f"failing:{revision}")
            case ["rollout", "undo"]:
                self.roll_out(self.images[-2])
            case ["scale", "app", "to", replicas]:
                self.api.request("PATCH", DEPLOYMENT, {"spec": {"replicas": int(replicas)}})
            case ["drain", node]:
                threading.Thread(target=drain, args=(self.api, self.timeline, node), daemon=True).start()
            case ["uncordon", node]:
                set_cordoned(self.api, node, False)
            case _:
                raise ValueError(f"unknown event '{event}'")
