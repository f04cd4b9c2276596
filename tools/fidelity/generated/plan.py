"""Draws experiments from a seed. Asking for more of them doesn't change the earlier ones."""

import itertools
import random
from collections.abc import Iterator
from typing import Any

from .programs import PROGRAMS
from .system import FAULTS, DataStore, Settings, System

Plan = dict[str, Any]

CANDIDATES = 30
FIRST_EVENT_MS = 2000
# The outcome is read from the requests of this last stretch.
LAST_MS = 3000
# From this seed on, a data store also has a reader, and three of every four experiments stall its replication.
FIRST_READER_SEED = 3
REPAIRS = {
    "kill": "restart {}",
    "process_crash": "restart {}",
    "stop": "restart {}",
    "freeze": "thaw {}",
    "gray": "recover {}",
    "isolate": "heal",
    "cut": "heal",
}


def pairs(settings: Settings) -> set[object]:
    return set(itertools.combinations(settings.items(), 2))


def draw_settings(program: type[System], rng: random.Random) -> Iterator[Settings]:
    """Yields settings, each time those of some candidates that have the most new pairs of values."""
    covered: set[object] = set()
    while True:
        candidates = [{name: rng.choice(values) for name, values in program.CHOICES.items()} for _ in range(CANDIDATES)]
        best = max(candidates, key=lambda settings: len(pairs(settings) - covered))
        covered |= pairs(best)
        yield best


def draw_fault(system: System, rng: random.Random, repairs: dict[str, str]) -> str | None:
    """Returns an event for a healthy machine, and adds the event that undoes it to `repairs`."""
    first, *others = system.nodes
    groups = [[name for name in group if name not in repairs] for group in ([first], others, system.coordinators())]
    if not any(groups):
        return None
    name = rng.choice(
        rng.choices(groups, [weight * bool(group) for weight, group in zip((4, 3, 2), groups, strict=True)])[0]
    )
    peers = [peer for peer in system.nodes if peer != name]
    # One partition at a time, because `heal` ends all of them.
    verbs = system.VERBS if name in system.nodes else FAULTS
    verb = rng.choice([verb for verb in verbs if REPAIRS.get(verb) != "heal" or "heal" not in repairs.values()])
    if verb in REPAIRS:
        repairs[name] = REPAIRS[verb].format(name)
    if verb == "cut":
        return f"cut {name} {rng.choice(peers)}"
    if verb in ("switchover to", "promote") and name == first:
        return f"{verb} {rng.choice(peers)}"
    return verb if verb == "switchover" else f"{verb} {name}"


def draw_events(system: System, rng: random.Random) -> list[tuple[int, str]]:
    """Returns up to three events. Each comes while the system reacts to the one before, or after it has settled."""
    events = [(FIRST_EVENT_MS, str(draw_fault(system, rng, repairs := dict[str, str]())))]
    for _ in range(rng.choice((0, 1, 1, 2, 2))):
        fault = None if repairs and rng.random() < 0.4 else draw_fault(system, rng, repairs)
        event = fault or repairs.pop(rng.choice(list(repairs)))
        # A program has to finish its stop before it can start again.
        must_wait = any(earlier == event.replace("restart", "stop") for _, earlier in events)
        share = 1.0 if must_wait or rng.random() < 0.6 else rng.uniform(0.02, 0.4)
        events.append((events[-1][0] + 100 * round(10 * share * system.settle_s()), event))
    return events


def draw_stall(system: System, rng: random.Random) -> list[tuple[int, str]]:
    """Returns events that can lose writes: replication stalls, the primary crashes, and it may come back later."""
    first, *replicas = system.nodes
    if len(replicas) > 1 and rng.random() < 0.25:
        replicas.remove(rng.choice(replicas))
    events = [(FIRST_EVENT_MS, f"cut {first} {replica}") for replica in replicas]
    # Either before most timeouts expire, or after them.
    stall_s = rng.uniform(0.5, 2.5) if rng.random() < 0.6 else system.settle_s() / 2
    crash_ms = FIRST_EVENT_MS + 100 * round(10 * stall_s)
    events.append((crash_ms, f"{rng.choice(('kill', 'process_crash'))} {first}"))
    if rng.random() < 0.3:
        settled_ms = crash_ms + round(1000 * system.settle_s())
        events += [(settled_ms, "heal"), (settled_ms + 500, f"restart {first}")]
    return events


def plan(product: str, system: System, events: list[tuple[int, str]], has_reader: bool) -> Plan:
    return {
        "product": product,
        "settings": system.settings,
        "events": events,
        "until_ms": events[-1][0] + round(1000 * system.settle_s()) + LAST_MS,
        "client": {
            "every_ms": system.EVERY_MS,
            "timeout_ms": system.TIMEOUT_MS,
            "last_ms": LAST_MS,
            "is_poisson": system.IS_POISSON,
            "reads": system.settings.get("request") == "GET",
            **({"has_reader": True} if has_reader else {}),
        },
        "table": system.table(),
        "files": system.files(),
    }


def plans(product: str, seed: int) -> Iterator[Plan]:
    program = PROGRAMS[product]
    for number, settings in enumerate(draw_settings(program, random.Random(f"{product} {seed}"))):
        system = program(settings)
        has_reader = seed >= FIRST_READER_SEED and isinstance(system, DataStore)
        draw = draw_stall if has_reader and number % 4 != 3 else draw_events
        events = draw(system, random.Random(f"{product} {seed} {number}"))
        yield plan(product, system, events, has_reader)
