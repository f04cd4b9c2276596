"""Drains a node with the requests that `kubectl drain` sends."""

import threading
import time

from .api import NODES, PODS, Api, NotFoundError, TooManyRequestsError
from .objects import name_of
from .timeline import Timeline

RETRY_S = 5
POLL_S = 0.02


def set_cordoned(api: Api, node: str, is_cordoned: bool) -> None:
    api.request("PATCH", f"{NODES}/{node}", {"spec": {"unschedulable": is_cordoned}})


def evict(api: Api, timeline: Timeline, pod: str) -> None:
    eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}}
    while True:
        try:
            api.request("POST", f"{PODS}/{pod}/eviction", eviction)
            return
        except NotFoundError:
            return
        except TooManyRequestsError:
            timeline.add(pod, "EvictionRefused")
            time.sleep(RETRY_S)


def drain(api: Api, timeline: Timeline, node: str) -> None:
    """Cordons a node, evicts its pods in parallel, and waits until they are gone."""
    set_cordoned(api, node, True)
    pods = [name_of(pod) for pod in api.items(f"{PODS}?fieldSelector=spec.nodeName={node}")]
    for pod in pods:
        threading.Thread(target=evict, args=(api, timeline, pod), daemon=True).start()
    while any(pod in timeline.pods for pod in pods):
        time.sleep(POLL_S)
    timeline.add(node, "Drained")
