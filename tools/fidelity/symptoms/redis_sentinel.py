"""A Redis master, one replica and their Sentinels."""

import time

from experiment import stagger, wait_for
from network import Machine, Network
from products.redis_sentinel import INFO_PERIOD_S, PORT, SENTINEL_PORT
from wire import request

from .case import Case, Files, Program, add_nodes, exits_with_error, happens_within

PROGRAM = Program("Redis", ("redis-server", "--version"))
WRITE = b"SET k v\r\nQUIT\r\n"
# Enough for four elections with the files' failover-timeout.
FAILOVER_S = 45


def start_sentinels(network: Network, files: Files) -> list[Machine]:
    sentinels = add_nodes(network, files, "sentinel.conf", host_offset=50)
    for sentinel in sentinels:
        sentinel.start("redis-sentinel", "/run/sentinel.conf")
        stagger(1)
    return sentinels


def all_report(sentinels: list[Machine], expected: bytes) -> bool:
    return all(request(sentinel.address, SENTINEL_PORT, b"INFO\r\n", expected) for sentinel in sentinels)


def start(network: Network, files: Files) -> tuple[Machine, Machine]:
    """Returns the master and its replica, once the Sentinels have discovered the replica and each other."""
    master, replica = add_nodes(network, files, "redis.conf")
    for node in (master, replica):
        node.start("redis-server", "/run/redis.conf")
    wait_for("the replica", lambda: request(replica.address, PORT, b"INFO\r\nQUIT\r\n", b"master_link_status:up"))
    sentinels = start_sentinels(network, files)
    wait_for("the Sentinels", lambda: all_report(sentinels, b"slaves=1,sentinels=%d" % len(sentinels)))
    return master, replica


def refuses_to_start(network: Network, files: Files) -> bool:
    sentinels = start_sentinels(network, files)
    return exits_with_error(network, lambda: all_report(sentinels, b"sentinel_masters:1"))


def no_failover(network: Network, files: Files) -> bool:
    master, replica = start(network, files)
    time.sleep(INFO_PERIOD_S)
    master.inject("machine", "")
    is_promoted = happens_within(FAILOVER_S, lambda: request(replica.address, PORT, WRITE, rb"^\+OK"))
    wait_for("the remaining node", lambda: request(replica.address, PORT, b"PING\r\n", b"PONG"))
    return not is_promoted


def refuses_writes(network: Network, files: Files) -> bool:
    master, _ = start(network, files)
    return not happens_within(INFO_PERIOD_S, lambda: request(master.address, PORT, WRITE, rb"^\+OK"))


REFUSES = Case(PROGRAM, "Sentinel refuses to start", refuses_to_start)
NO_FAILOVER = Case(PROGRAM, "no failover when the master dies", no_failover)
CASES = {
    "sentinel-comment": REFUSES,
    "sentinel-duplicate-master": REFUSES,
    "sentinel-unknown-master": REFUSES,
    "redis-min-replicas": Case(PROGRAM, "the master refuses writes", refuses_writes),
    "redis-priority": NO_FAILOVER,
    "sentinel-quorum": NO_FAILOVER,
}
