"""Pauses or delays a standby's applier, or overruns the master's log, and records the outcome in tests/measured/lag.

Experiments that are already recorded are skipped. The programs' logs are kept in target/fidelity/lag.
"""

import argparse
import contextlib
import itertools
import json
import re
import subprocess
import sys
import threading
import time
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from pathlib import Path
from typing import Any

from experiment import wait_for
from main import positive
from network import CONFIGS, Network
from trial import raise_priority

from ..record import LOGS, save
from .plan import KINDS, Plan, draw
from .systems import SYSTEMS, Replicated

DATA = CONFIGS.with_name("lag")
# The plans leave at least 2 s around every step that depends on time.
MAX_LATE_S = 1.5
BATCH_EVERY_S = 0.1
UNDO = {"stop": "restart", "isolate": "heal"}


def steps(plan: Plan) -> list[tuple[int, list[str]]]:
    """Returns the time and words of each event. An event with `for` becomes two."""
    found = []
    for at, event in plan.events:
        action, _, duration = event.partition(" for ")
        verb, *names = action.split()
        found.append((at, [verb, *names]))
        if duration:
            found.append((at + int(duration.removesuffix("s")), [UNDO[verb], *names]))
    return sorted(found)


def write_in_background(system: Replicated, rate: int, done: threading.Event) -> None:
    start, sent = time.monotonic(), 0
    while not done.wait(BATCH_EVERY_S):
        if due := int(rate * (time.monotonic() - start)) - sent:
            if not system.write_background(due):
                raise RuntimeError("a background write failed")
            sent += due


def observe(system: Replicated, plan: Plan, log: Path) -> dict[str, Any]:
    reads: list[int | None] = []
    start, numbers, acknowledged = time.monotonic(), itertools.count(1), set()
    for at, (verb, *words) in steps(plan):
        time.sleep(max(0, start + at - time.monotonic()))
        if time.monotonic() > start + at + MAX_LATE_S:
            raise RuntimeError("the machine was too busy")
        if verb == "write":
            if system.request(number := next(numbers)):
                acknowledged.add(number)
        elif verb == "read":
            node = words[-1] if "on" in words else system.find_master()
            reads.append(system.read_value(node) if node else None)
        else:
            system.apply(verb, words)
    time.sleep(max(0, start + plan.until - time.monotonic()))
    resyncs = [system.resync(log.read_text(errors="replace"))] if plan.rate else []
    if None in resyncs:
        raise RuntimeError("the resync's outcome is unclear")
    master = system.find_master()
    stored = system.stored(master) if master else None
    lost = 0 if stored is None else len(acknowledged - stored)
    return {"reads": reads, "resyncs": resyncs, "promoted": None if master == "A" else master, "lost": lost}


def record(name: str, plan: Plan) -> dict[str, Any]:
    system, path, done = SYSTEMS[plan.product](plan), LOGS / f"lag/{name}.log", threading.Event()
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("wb") as log, contextlib.closing(Network(log)) as network, ThreadPoolExecutor() as threads:
        system.create(network, system.files())
        system.set_up()
        wait_for("the initial value", lambda: all(system.read_value(node) == 0 for node in system.nodes))
        wait_for("a successful read", system.read)
        system.configure()
        raise_priority()
        background = threads.submit(write_in_background, system, plan.rate, done)
        try:
            observed = observe(system, plan, path)
        finally:
            done.set()
        background.result()
    version = re.findall(r"\d+\.\d+\.\d+", subprocess.check_output(system.VERSION, text=True))[0]
    save(DATA / name, {"product": plan.product, "version": version, "scenario": plan.scenario(), "observed": observed})
    return observed


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev fidelity lag", description=__doc__)
    parser.add_argument("--seed", type=positive, required=True, metavar="N")
    parser.add_argument("--count", type=positive, default=4, metavar="N", help="experiments per product (default: 4)")
    parser.add_argument("--jobs", type=positive, default=4, metavar="N", help="systems side by side (default: 4)")
    args = parser.parse_args()
    plans = {
        f"{product}-{args.seed}-{number:02}": draw(product, args.seed, number)
        for number, product in itertools.product(range(1, args.count + 1), KINDS)
    }
    # Each experiment moves its process into a network of its own.
    with ProcessPoolExecutor(args.jobs, max_tasks_per_child=1) as processes:
        missing = [name for name in plans if not (DATA / f"{name}.json").exists()]
        runs = {name: processes.submit(record, name, plans[name]) for name in missing}
        for name, run in runs.items():
            outcome = f"not recorded: {run.exception()!r}" if run.exception() else json.dumps(run.result())
            print(f"{name}: {outcome}", flush=True)
    if any(run.exception() for run in runs.values()):
        sys.exit("fidelity: some experiments were not recorded. Repeat the command to try them again.")
