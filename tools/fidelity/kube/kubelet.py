"""A stand-in for a kubelet. It sends a kubelet's reports, runs no containers, and has no control plane rules."""

import contextlib
import math
import queue
import random
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from datetime import UTC, datetime

from . import objects
from .api import LEASES, NODES, PODS, Api, NotFoundError, Object
from .scenario import Scenario


def utc_now() -> str:
    return datetime.now(UTC).isoformat(timespec="microseconds")


@dataclass
class Container:
    """An imitated container, with its times on the monotonic clock."""

    ready_at: float
    exits_at: float = math.inf


class Kubelet:
    """Registers a node, and reports on it from its own thread, which handles one message or timer at a time."""

    def __init__(self, api: Api, scenario: Scenario, name: str) -> None:
        self.api, self.scenario, self.name = api, scenario, name
        self.pods: dict[str, Object] = {}
        self.containers: dict[str, Container] = {}
        self.messages: queue.SimpleQueue[Callable[[], None]] = queue.SimpleQueue()
        self.is_running = True
        self.renew_every_s = scenario.lease_duration_s / 4
        self.renew_at = time.monotonic() + random.uniform(0, self.renew_every_s)
        self.late_s = 0.0
        """The longest time from when a renewal was due until the API server confirmed it."""
        api.request("POST", NODES, objects.node(scenario, name))
        lease = {"holderIdentity": name, "leaseDurationSeconds": scenario.lease_duration_s, "renewTime": utc_now()}
        api.request("POST", LEASES, {"metadata": {"name": name}, "spec": lease})
        self.report_node()
        threading.Thread(target=self.run, daemon=True).start()

    def kill(self) -> None:
        def power_off() -> None:
            self.is_running = False
            self.containers.clear()

        self.messages.put(power_off)

    def restart(self) -> None:
        def boot() -> None:
            self.is_running, self.renew_at = True, time.monotonic()
            self.report_node()

        self.messages.put(boot)

    def on_pod(self, pod: Object, is_deleted: bool) -> None:
        def update() -> None:
            self.pods[objects.name_of(pod)] = pod
            if is_deleted:
                del self.pods[objects.name_of(pod)]

        if pod["spec"].get("nodeName") == self.name:
            self.messages.put(update)

    def run(self) -> None:
        while True:
            timeout_s = max(0, self.sync() - time.monotonic()) if self.is_running else None
            with contextlib.suppress(queue.Empty):
                self.messages.get(timeout=timeout_s)()
                while True:
                    self.messages.get_nowait()()

    def sync(self) -> float:
        """Sends the reports that are due, and returns the time of the next one."""
        now = time.monotonic()
        if now >= self.renew_at:
            self.api.request("PATCH", f"{LEASES}/{self.name}", {"spec": {"renewTime": utc_now()}})
            self.late_s = max(self.late_s, time.monotonic() - self.renew_at)
            self.renew_at += self.renew_every_s
        for name, pod in list(self.pods.items()):
            with contextlib.suppress(NotFoundError):
                self.sync_pod(name, pod, now)
        timers = [at for each in self.containers.values() for at in (each.ready_at, each.exits_at) if at > now]
        return min([self.renew_at, *timers])

    def sync_pod(self, name: str, pod: Object, now: float) -> None:
        container = self.containers.get(name)
        if objects.is_terminating(pod):
            if container:
                container.exits_at = min(container.exits_at, now + self.scenario.pre_stop_s)
            # After a reboot, there is no container to run preStop in.
            if not container or now >= container.exits_at:
                del self.pods[name]
                self.api.request("DELETE", f"{PODS}/{name}?gracePeriodSeconds=0")
        elif not container:
            is_failing = objects.image_of(pod).startswith("failing")
            self.containers[name] = Container(math.inf if is_failing else now + self.scenario.ready_after_s())
            self.report_pod(name, is_ready=False)
        elif now >= container.ready_at and not objects.is_ready(pod):
            self.report_pod(name, is_ready=True)

    def report_pod(self, name: str, is_ready: bool) -> None:
        ready = {"type": "Ready", "status": str(is_ready), "lastTransitionTime": utc_now()}
        patch = {"status": {"phase": "Running", "conditions": [ready]}}
        self.pods[name] = self.api.request("PATCH", f"{PODS}/{name}/status", patch)

    def report_node(self) -> None:
        times = {"lastHeartbeatTime": utc_now(), "lastTransitionTime": utc_now()}
        ready = {"type": "Ready", "status": "True", "reason": "KubeletReady", **times}
        self.api.request("PATCH", f"{NODES}/{self.name}/status", {"status": {"conditions": [ready]}})
