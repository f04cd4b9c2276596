"""Three Patroni nodes, one etcd and HAProxy. The primary fails, and the client inserts rows through HAProxy."""

import time

from experiment import Cluster, Experiment, stagger, wait_for
from network import Network, address
from wire import http, sql

from . import etcd, haproxy

PROXY_HOST, PROXY_PORT, API_PORT = 41, 5000, 8008
LOOP_WAIT_S = 5


def start(network: Network) -> Cluster:
    dcs = etcd.start_member(network.add(11), "patroni/etcd.yml")
    wait_for("etcd", lambda: etcd.put(dcs))
    nodes = [network.add(host) for host in (1, 2, 3)]
    primary = nodes[0]
    for number, node in enumerate(nodes, 1):
        node.start("patroni", node.install(f"patroni/patroni-{number}.yml"), user="postgres")
        wait_for("the primary", lambda: http(primary.address, API_PORT, "GET /primary"))
        stagger(LOOP_WAIT_S)
    haproxy.start_proxy(network.add(PROXY_HOST), "patroni/haproxy.cfg")
    wait_for(
        "the replicas", lambda: http(primary.address, API_PORT, "GET /primary", expected=b'"streaming".*"streaming"')
    )
    wait_for(
        "a table", lambda: sql(primary.address, 5432, "create table if not exists t (n int); insert into t values (0)")
    )
    # Every node has to report its state, and HAProxy has to mark the replicas down.
    time.sleep(2 * LOOP_WAIT_S)
    return Cluster(primary, lambda: sql(address(PROXY_HOST), PROXY_PORT), service="postgres")


EXPERIMENT = Experiment(
    "patroni",
    ("patroni", "postgresql-15", "python3-etcd", "etcd-server", "haproxy"),
    ("patroni",),
    start,
    period_s=2 * LOOP_WAIT_S,
    faults=("process", "service", "machine", "freeze", "stop"),
    every_ms=100,
)
