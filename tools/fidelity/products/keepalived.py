"""Two keepalived nodes, each beside an app server or nginx. The master fails, and the client uses the virtual IP."""

import time

from experiment import Cluster, Experiment, stagger, start_app, wait_for
from network import Machine, Network, address
from wire import http

from . import nginx

VIP = address(100)
ADVERT_INT_S = 2


def start_pair(machines: list[Machine], folder: str) -> Machine:
    """Starts keepalived on both machines, and returns the master."""
    for number, machine in enumerate(machines, 1):
        stagger(ADVERT_INT_S)
        config = machine.install(f"{folder}/keepalived-{number}.conf")
        machine.start("keepalived", "--dont-fork", "--log-console", "--no-syslog", "--vrrp", "--use-file", config)
    time.sleep(4 * ADVERT_INT_S)
    wait_for("the virtual IP", lambda: [VIP in machine.read("ip", "address") for machine in machines] == [True, False])
    return machines[0]


def start_alone(network: Network) -> Cluster:
    master = start_pair([start_app(network.add(host)) for host in (21, 22)], "keepalived")
    return Cluster(master, lambda: http(VIP, 8080))


def start_with_nginx(network: Network, *database: str) -> Cluster:
    nginx.start_apps(network, *database)
    master = start_pair([nginx.start_proxy(network.add(host)) for host in (21, 22)], "keepalived-nginx")
    return Cluster(master, lambda: http(VIP, 80), service="nginx")


ALONE = Experiment("keepalived", ("keepalived",), ("keepalived",), start_alone, period_s=ADVERT_INT_S)
WITH_NGINX = Experiment(
    "keepalived-nginx",
    ("keepalived", "nginx", "procps"),
    ("keepalived-nginx", "nginx"),
    start_with_nginx,
    period_s=ADVERT_INT_S,
    faults=("process", "service", "machine", "freeze", "stop"),
)
