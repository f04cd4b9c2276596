"""The whole stack: keepalived, nginx, app servers, and Patroni behind HAProxy. The primary is killed."""

from experiment import Cluster, Experiment
from network import Network, address

from . import keepalived, patroni


def start(network: Network) -> Cluster:
    database = patroni.start(network)
    front = keepalived.start_with_nginx(network, address(patroni.PROXY_HOST), str(patroni.PROXY_PORT))
    return Cluster(database.victim, front.write)


EXPERIMENT = Experiment(
    "stack",
    keepalived.WITH_NGINX.packages + patroni.EXPERIMENT.packages,
    keepalived.WITH_NGINX.configs + patroni.EXPERIMENT.configs,
    start,
    period_s=patroni.EXPERIMENT.period_s,
    faults=("process",),
    every_ms=patroni.EXPERIMENT.every_ms,
)
