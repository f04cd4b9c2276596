"""What a product's module provides, and the helpers that the modules share."""

import random
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import TypeVar

from network import Machine, Network

T = TypeVar("T")

START_TIMEOUT_S = 90


@dataclass(frozen=True)
class Cluster:
    """A healthy system."""

    victim: Machine
    write: Callable[[], object]
    """Tries one write, and returns a true value if it succeeded."""
    service: str = ""
    """The name of the processes that the fault `service` kills."""


@dataclass(frozen=True)
class Experiment:
    """A system, and how it is measured."""

    name: str
    packages: tuple[str, ...]
    configs: tuple[str, ...]
    """The folders in tests/measured/configs whose files the programs run with, and `halab import` reads."""
    start: Callable[[Network], Cluster]
    period_s: float
    """The longest period of the system's timers. The fault comes at a random time within it."""
    faults: tuple[str, ...] = ("process", "machine", "freeze", "stop")
    every_ms: int = 20
    is_pool: bool = False
    """Whether the victim is one of several backends, so that only some requests are affected."""


def wait_for(what: str, find: Callable[[], T | None]) -> T:
    """Returns the first true result of `find`."""
    deadline = time.monotonic() + START_TIMEOUT_S
    while not (found := find()):
        if time.monotonic() > deadline:
            raise TimeoutError(f"timed out waiting for {what}")
        time.sleep(0.5)
    return found


def stagger(period_s: float) -> None:
    """Waits a random part of a period, so that the timers of programs that start one after another are independent."""
    time.sleep(random.uniform(0, period_s))


def start_app(machine: Machine, *database: str) -> Machine:
    machine.start(sys.executable, "-BS", str(Path(__file__).with_name("app.py")), *database)
    return machine
