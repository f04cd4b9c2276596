"""One run: starts a system, injects a fault, and prints the outage in milliseconds. Usage: trial.py PRODUCT FAULT"""

import contextlib
import itertools
import math
import os
import signal
import sys
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from experiment import Experiment, stagger, wait_for
from network import Network
from products import EXPERIMENTS

# The same as in crates/study/src/kill/requests.rs.
SLOW_S = 0.5
QUIET_S = 1.0

# After SIGTERM, a program may serve for a while before the outage begins.
MIN_WATCH_S = 3.0
MAX_WATCH_S = 90.0
NICE = -15


@dataclass
class Attempt:
    """A write, with its times in seconds since the fault."""

    sent: float
    succeeded: float = math.inf

    def is_affected(self) -> bool:
        return self.succeeded - self.sent > SLOW_S


def probe(write: Callable[[], object], every_s: float) -> list[Attempt]:
    """Starts a write at every interval, until those of a whole `QUIET_S` have succeeded without delay."""
    start = time.monotonic()
    attempts: list[Attempt] = []

    def send(attempt: Attempt) -> None:
        if write():
            attempt.succeeded = time.monotonic() - start

    while (now := time.monotonic() - start) < MAX_WATCH_S:
        settled = [attempt for attempt in attempts if attempt.sent < now - SLOW_S]
        recent = settled[-math.ceil(QUIET_S / every_s) :]
        if now > MIN_WATCH_S and not any(attempt.is_affected() for attempt in recent):
            return settled
        attempts.append(Attempt(now))
        threading.Thread(target=send, args=(attempts[-1],), daemon=True).start()
        time.sleep(every_s - (time.monotonic() - start) % every_s)
    raise TimeoutError("the system didn't recover")


def longest_gap_s(attempts: list[Attempt]) -> float:
    """Returns the longest time without a successful write."""
    successes = sorted(attempt.succeeded for attempt in attempts if attempt.succeeded < math.inf)
    return max(later - earlier for earlier, later in itertools.pairwise([0.0, *successes]))


def affected_s(attempts: list[Attempt]) -> float:
    """Returns when the last write that failed or was delayed was sent, before a whole `QUIET_S` without one."""
    last = 0.0
    for attempt in attempts:
        if attempt.is_affected() and attempt.sent - last <= QUIET_S:
            last = attempt.sent
    return last


def measure_s(experiment: Experiment, fault: str, network: Network) -> float:
    cluster = experiment.start(network)
    wait_for("ten writes in a row", lambda: all(cluster.write() for _ in range(10)))
    stagger(experiment.period_s)
    cluster.victim.inject(fault, cluster.service)
    print(f"fidelity: {fault} on {cluster.victim.address} at {time.time():.3f}", file=sys.stderr)
    attempts = probe(cluster.write, experiment.every_ms / 1000)
    return affected_s(attempts) if experiment.is_pool else longest_gap_s(attempts)


def raise_priority(nice: int = NICE) -> None:
    """Keeps other work on the machine from delaying the programs or the client."""
    os.setpriority(os.PRIO_PROCESS, 0, nice)
    # Where Linux schedules by session, the session needs the priority too.
    with contextlib.suppress(OSError):
        os.setsid()
    with contextlib.suppress(OSError):
        Path("/proc/self/autogroup").write_text(str(nice))


def main() -> None:
    _, product, fault = sys.argv
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    raise_priority()
    with contextlib.closing(Network(sys.stderr.buffer)) as network:
        print(round(1000 * measure_s(EXPERIMENTS[product], fault, network)))


if __name__ == "__main__":
    main()
