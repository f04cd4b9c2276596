"""Runs the experiment with the given seed and number. Prints one line when it is set up, and then its outcome."""

import contextlib
import json
import os
import signal
import sys
import threading
import time
from pathlib import Path

from experiment import stagger
from network import Network
from trial import raise_priority

from .api import Object
from .cluster import Cluster
from .control_plane import ControlPlane
from .plan import generate
from .scenario import MAX_PODS

# A cluster that starts must not delay those that are being measured.
SET_UP_NICE = -8
RUN_NICE = -19


def run(cluster: Cluster) -> Object:
    timeline, late_s = cluster.timeline, 0.0
    for kubelet in cluster.kubelets.values():
        kubelet.late_s = 0
    timeline.reset()
    print(f"fidelity: time zero is {time.strftime('%X')}{f'{time.time() % 1:.3f}'[1:]}", file=sys.stderr, flush=True)
    for at_s, event in [*cluster.scenario.events, (cluster.scenario.until_s, None)]:
        time.sleep(max(0, timeline.started + at_s - time.monotonic()))
        if event:
            cluster.apply(event)
        late_s = max(late_s, time.monotonic() - timeline.started - at_s)
    return {
        **timeline.outcome(),
        "late_ms": round(1000 * max(late_s, *(kubelet.late_s for kubelet in cluster.kubelets.values()))),
        "load": round(os.getloadavg()[0], 1),
        "version": cluster.api.request("GET", "/version")["gitVersion"].removeprefix("v"),
    }


def raise_thread_priorities(processes: list[int]) -> None:
    """Raises the priority of running processes. On Linux, each thread has its own."""
    raise_priority(RUN_NICE)
    for process in processes:
        for thread in Path(f"/proc/{process}/task").iterdir():
            with contextlib.suppress(ProcessLookupError):
                os.setpriority(os.PRIO_PROCESS, int(thread.name), RUN_NICE)


def main() -> None:
    scenario = generate(*map(int, sys.argv[1:])).scenario
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    errors: list[threading.ExceptHookArgs] = []
    threading.excepthook = errors.append
    raise_priority(SET_UP_NICE)
    with contextlib.closing(Network(sys.stderr.buffer)) as network:
        try:
            machine = network.add(1)
            cluster = Cluster(ControlPlane(machine), scenario)
            raise_thread_priorities([os.getpid(), *machine.processes()])
            print("set up", flush=True)
            stagger(scenario.monitor_period_s)
            outcome = run(cluster)
        finally:
            if errors:
                raise RuntimeError("a kubelet, a watch or a drain raised an error") from errors[0].exc_value
        if outcome["most_with_terminating"] > MAX_PODS:
            raise RuntimeError(f"the run had more than {MAX_PODS} pods, so the lab can't simulate it")
        print(json.dumps(outcome), flush=True)


if __name__ == "__main__":
    main()
