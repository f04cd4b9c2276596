"""Turns the changes that the API server reports into events and pod counts."""

import threading
import time

from . import objects
from .api import Object

EVICTION_REASONS = {"DeletionByTaintManager": "TaintManagerEviction", "EvictionByEvictionAPI": "Evicted"}
# The events for leaving a state. Entering one is an event with the state's name.
OPPOSITES = {"Ready": "NotReady", "NodeReady": "NodeNotReady", "Tainted": "Untainted"}


class Timeline:
    """The observations of one run. Pods are named pod-1, pod-2 and so on, in the order of their creation."""

    def __init__(self) -> None:
        self.lock = threading.RLock()
        self.pods: dict[str, Object] = {}
        self.aliases: dict[str, str] = {}
        self.states: dict[str, dict[str, bool]] = {}
        self.image, self.is_rolling_out = objects.FIRST_IMAGE, False
        self.reset()

    def reset(self) -> None:
        """Sets the time to zero, and discards the events so far."""
        with self.lock:
            self.started = time.monotonic()
            self.events: list[Object] = []
            self.initial_pods, self.counts = self.list_pods(), [self.count_pods()]

    def add(self, name: str, reason: str) -> None:
        with self.lock:
            at_ms = round(1000 * (time.monotonic() - self.started))
            details = self.describe(self.pods[name]) if name in self.pods else {}
            self.events.append({"at_ms": at_ms, "object": self.aliases.get(name, name), "reason": reason, **details})

    def update(self, name: str, states: dict[str, bool]) -> None:
        before, self.states[name] = self.states.get(name, {}), states
        for state, holds in states.items():
            if holds != before.get(state, False) and (reason := state if holds else OPPOSITES.get(state)):
                self.add(name, reason)

    def on_node(self, node: Object, _is_deleted: bool) -> None:
        effects = {taint["effect"] for taint in node["spec"].get("taints", ())}
        self.update(objects.name_of(node), {"NodeReady": objects.is_ready(node), "Tainted": "NoExecute" in effects})

    def on_pod(self, pod: Object, is_deleted: bool) -> None:
        name, disruption = objects.name_of(pod), objects.condition(pod, "DisruptionTarget").get("reason")
        states = {
            "Created": True,
            "FailedScheduling": objects.condition(pod, "PodScheduled").get("reason") == "Unschedulable",
            "Scheduled": "nodeName" in pod["spec"],
            "Ready": objects.is_ready(pod),
            **{reason: disruption == cause for cause, reason in EVICTION_REASONS.items()},
            "Terminating": objects.is_terminating(pod),
            "Gone": is_deleted,
        }
        with self.lock:
            self.aliases.setdefault(name, f"pod-{len(self.aliases) + 1}")
            self.pods[name] = pod
            self.update(name, states)
            if is_deleted:
                del self.pods[name]
            self.counts.append(self.count_pods())

    def on_deployment(self, deployment: Object, _is_deleted: bool) -> None:
        if (image := objects.image_of(deployment["spec"]["template"])) != self.image:
            self.image, self.is_rolling_out = image, True
        if self.is_rolling_out and objects.is_rolled_out(deployment):
            self.is_rolling_out = False
            self.add(objects.APP, "RolloutComplete")

    @staticmethod
    def describe(pod: Object) -> Object:
        return {"node": pod["spec"].get("nodeName"), "revision": int(objects.image_of(pod).partition(":")[2])}

    def list_pods(self) -> list[Object]:
        """Returns the pods. A terminating pod doesn't count as ready, as in a Service's endpoints."""
        return [
            {
                "name": self.aliases[name],
                **self.describe(pod),
                "ready": objects.is_ready(pod) and not objects.is_terminating(pod),
                "terminating": objects.is_terminating(pod),
            }
            for name, pod in self.pods.items()
        ]

    def count_pods(self) -> dict[str, int]:
        pods = self.list_pods()
        return {
            "pods": sum(not pod["terminating"] for pod in pods),
            "ready": sum(pod["ready"] for pod in pods),
            "unscheduled": sum(not pod["node"] for pod in pods),
            "terminating": sum(pod["terminating"] for pod in pods),
        }

    def outcome(self) -> Object:
        with self.lock:
            return {
                "initial_pods": self.initial_pods,
                "events": list(self.events),
                "least_ready": min(count["ready"] for count in self.counts),
                "most_pods": max(count["pods"] for count in self.counts),
                "most_with_terminating": max(count["pods"] + count["terminating"] for count in self.counts),
                "final": self.counts[-1],
                "final_pods": self.list_pods(),
            }
