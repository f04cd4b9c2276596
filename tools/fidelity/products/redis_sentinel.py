"""A Redis master, two replicas and three Sentinels. The master fails. The client asks a Sentinel for each write."""

import time

from experiment import Cluster, Experiment, stagger, wait_for
from network import Machine, Network
from wire import request

PORT, SENTINEL_PORT = 6379, 26379
INFO_PERIOD_S = 10


def write(sentinel: Machine) -> object:
    master = request(
        sentinel.address, SENTINEL_PORT, b"SENTINEL get-master-addr-by-name cache\r\n", rb"(192\.0\.2\.\d+)\r\n"
    )
    return master and request(master[1].decode(), PORT, b"SET k v\r\nQUIT\r\n", rb"^\+OK")


def start(network: Network) -> Cluster:
    nodes = [network.add(host) for host in (1, 2, 3)]
    for number, node in enumerate(nodes, 1):
        node.start("redis-server", node.install(f"redis-sentinel/redis-{number}.conf"))
    wait_for(
        "the replicas", lambda: request(nodes[0].address, PORT, b"INFO replication\r\nQUIT\r\n", b"=online.*=online")
    )
    sentinels = [network.add(host) for host in (51, 52, 53)]
    for sentinel in sentinels:
        stagger(1)
        sentinel.start("redis-sentinel", sentinel.install("redis-sentinel/sentinel.conf"))
    time.sleep(INFO_PERIOD_S)
    wait_for(
        "the Sentinels",
        lambda: all(request(each.address, SENTINEL_PORT, b"INFO\r\n", b"slaves=2,sentinels=3") for each in sentinels),
    )
    return Cluster(nodes[0], lambda: write(sentinels[1]))


EXPERIMENT = Experiment(
    "redis-sentinel", ("redis-sentinel", "redis-server"), ("redis-sentinel",), start, period_s=INFO_PERIOD_S
)
