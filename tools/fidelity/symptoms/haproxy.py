"""HAProxy in front of a primary and a replica."""

import re
import time
from collections.abc import Callable

from experiment import wait_for
from network import Network
from products.patroni import PROXY_HOST, PROXY_PORT
from wire import postgres, request

from . import patroni, redis_sentinel
from .case import Case, Files, Program

PROGRAM = Program("HAProxy", ("haproxy", "-v"))
WRITES = 20
# Servers count as up until their checks fail. This is twice the files' inter * fall.
SETTLE_S = 6


def reaches_replica(network: Network, files: Files, write: Callable[[str], re.Match[bytes] | None]) -> bool:
    """Returns whether any response to a write through HAProxy matches the group `read_only`."""
    proxy = network.add(PROXY_HOST)
    proxy.start("haproxy", "-db", "-f", proxy.write("haproxy.cfg", files["haproxy.cfg"]))
    wait_for("HAProxy", lambda: write(proxy.address))
    time.sleep(SETTLE_S)
    return any(wait_for("a response", lambda: write(proxy.address))["read_only"] for _ in range(WRITES))


def reaches_postgres_replica(network: Network, files: Files) -> bool:
    patroni.start(network, files)
    insert, expected = "insert into t values (1)", b"INSERT 0 1|(?P<read_only>in a read-only transaction)"
    return reaches_replica(network, files, lambda host: postgres(host, PROXY_PORT, insert, expected))


def reaches_redis_replica(network: Network, files: Files) -> bool:
    redis_sentinel.start(network, files)
    expected = rb"^\+OK|^(?P<read_only>-READONLY)"
    return reaches_replica(network, files, lambda host: request(host, PROXY_PORT, redis_sentinel.WRITE, expected))


SYMPTOM = "writes reach a replica"
CASES = {
    "haproxy-patroni-health": Case(PROGRAM, SYMPTOM, reaches_postgres_replica),
    "haproxy-patroni-tcp": Case(PROGRAM, SYMPTOM, reaches_postgres_replica),
    "haproxy-redis-ping": Case(PROGRAM, SYMPTOM, reaches_redis_replica),
}
