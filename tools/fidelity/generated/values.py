"""Writes while replication is stalled, and records the value that each member returns in tests/measured/values."""

import contextlib
import itertools
import json
import sys
import time
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor

from experiment import wait_for
from network import Network
from trial import raise_priority

from .plan import Plan, plan
from .programs import PROGRAMS
from .record import DATA, LOGS, save, version
from .system import DataStore, Settings

STALLS = {"one": ("cut A C", "cut B C"), "all": ("cut A B", "cut A C")}
# The timeouts outlast the experiment. Every other setting has the first of its choices.
EXPERIMENTS: dict[str, Settings] = {
    "etcd/one": {"election-timeout": 5000},
    "etcd/all": {"election-timeout": 5000},
    "mongodb/one": {"electionTimeoutMillis": 5000, "writeConcern": 1},
    "mongodb/all": {"electionTimeoutMillis": 5000, "writeConcern": "majority"},
    "patroni/one": {"synchronous_mode": "off"},
    "patroni/all": {"synchronous_mode": "on", "loop_wait": 4},
    "redis-sentinel/one": {},
    "redis-sentinel/all": {},
    "zookeeper/one": {"tickTime": 1000, "syncLimit": 5},
    "zookeeper/all": {"tickTime": 1000, "syncLimit": 5},
}


def events(stall: str) -> list[tuple[int, str]]:
    reads = [f"read x on {name}" for name in "ABC"]
    steps = {0: ["write x"], 1000: reads, 2000: STALLS[stall], 2300: ["write x"], 3500: reads}
    return [(at_ms, line) for at_ms, lines in steps.items() for line in lines]


def run(system: DataStore, experiment: Plan) -> list[int | None]:
    """Returns the value of each write and read, or `None` if it didn't succeed."""

    def write(number: int) -> int | None:
        return number if system.request(number) else None

    start, numbers, results = time.monotonic(), itertools.count(1), []
    with ThreadPoolExecutor() as clients:
        for at_ms, line in experiment["events"]:
            time.sleep(max(0, start + at_ms / 1000 - time.monotonic()))
            verb, *words = line.split()
            if verb == "write":
                results.append(clients.submit(write, next(numbers)))
            elif verb == "read":
                results.append(clients.submit(system.read_value, words[-1]))
            else:
                system.apply(verb, words)
    return [result.result() for result in results]


def record(name: str) -> None:
    product, stall = name.split("/")
    defaults = {setting: values[0] for setting, values in PROGRAMS[product].CHOICES.items()}
    system = PROGRAMS[product]({**defaults, "nodes": 3, **EXPERIMENTS[name]})
    assert isinstance(system, DataStore)
    experiment, negative = plan(product, system, events(stall), has_reader=False), itertools.count(-1, -1)
    LOGS.mkdir(parents=True, exist_ok=True)
    raise_priority()
    with (LOGS / f"values-{product}-{stall}.log").open("wb") as log, contextlib.closing(Network(log)) as network:
        system.create(network, experiment["files"])
        system.set_up()
        wait_for("a successful write", lambda: system.request(next(negative)))
        values = run(system, experiment)
    save(DATA.with_name("values") / name, {"version": version(product), "values": values, **experiment})
    print(f"{name}: {json.dumps(values)}", flush=True)


if __name__ == "__main__":
    if not set(sys.argv[1:]) <= set(EXPERIMENTS):
        sys.exit(f"usage: ./dev fidelity values [NAME…]\n{__doc__}\nNames: {', '.join(EXPERIMENTS)} (default: all)")
    # Each experiment moves its process into a network of its own.
    with ProcessPoolExecutor(2, max_tasks_per_child=1) as processes:
        list(processes.map(record, sys.argv[1:] or EXPERIMENTS))
