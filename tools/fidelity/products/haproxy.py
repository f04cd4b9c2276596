"""HAProxy in front of three app servers, one of which fails."""

import random
import time

from experiment import Cluster, Experiment, start_app, wait_for
from network import Machine, Network
from wire import http

INTER_S = 1.5


def start_proxy(machine: Machine, config: str) -> Machine:
    machine.start("haproxy", "-db", "-f", machine.install(config))
    return machine


def start(network: Network) -> Cluster:
    apps = [start_app(network.add(host)) for host in (31, 32, 33)]
    wait_for("the app servers", lambda: all(http(app.address, 8080) for app in apps))
    proxy = start_proxy(network.add(21), "haproxy/haproxy.cfg")
    # Until a server has passed a check, a single failure marks it down.
    time.sleep(3 * INTER_S)
    return Cluster(random.choice(apps), lambda: http(proxy.address, 80))


EXPERIMENT = Experiment("haproxy", ("haproxy",), ("haproxy",), start, period_s=INTER_S, is_pool=True)
