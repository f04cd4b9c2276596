"""nginx in front of three app servers, one of which fails."""

import random

from experiment import Cluster, Experiment, start_app, wait_for
from network import Machine, Network
from wire import http


def start_apps(network: Network, *database: str) -> list[Machine]:
    apps = [start_app(network.add(host), *database) for host in (31, 32, 33)]
    wait_for("the app servers", lambda: all(http(app.address, 8080) for app in apps))
    return apps


def start_proxy(machine: Machine) -> Machine:
    # Debian's nginx keeps its temporary files there.
    (machine.files / "var/lib/nginx").mkdir()
    machine.start("nginx", "-g", "daemon off;", "-c", machine.install("nginx/nginx.conf"))
    return machine


def start(network: Network) -> Cluster:
    apps = start_apps(network)
    proxy = start_proxy(network.add(21))
    return Cluster(random.choice(apps), lambda: http(proxy.address, 80))


EXPERIMENT = Experiment("nginx", ("nginx",), ("nginx",), start, period_s=1, is_pool=True)
