"""Draws the settings and events of each experiment, and writes them in the lab's YAML form."""

import json
import random
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial

from ..system import Settings, lines

DELAY_SETTINGS = {"patroni": ("recovery_min_apply_delay", "{}s"), "mha": ("SOURCE_DELAY", "{}")}
# The settings that every experiment on a product has, by their names in the lab.
COMMON: dict[str, Settings] = {
    "patroni": {
        **{"ttl": 20, "loop_wait": 2, "retry_timeout": 3, "etcd_members": 1},
        **{"haproxy_inter": "1s", "haproxy_fall": 3, "haproxy_rise": 2, "haproxy_timeout_check": "3s"},
    },
    "mha": {"ping_interval": 3},
    "redis-sentinel": {"repl-timeout": 60, "repl-diskless-sync-delay": 0},
}


@dataclass
class Plan:
    """An experiment on three nodes. All times are in seconds."""

    product: str
    standby: str
    """The standby that lags, or is away."""
    settings: Settings
    rate: int = 0
    """Background writes per second. Only the experiments on resyncs have them."""
    events: list[tuple[int, str]] = field(default_factory=list)

    @property
    def now(self) -> int:
        return self.events[-1][0] if self.events else 0

    @property
    def until(self) -> int:
        return self.now + 5

    def add(self, wait: int, *events: str) -> None:
        """Adds events one second apart, the first `wait` seconds after the last one so far."""
        self.events += enumerate(events, self.now + wait)

    def read(self, wait: int, nodes: str = "ABC") -> None:
        self.add(wait, *(f"read x on {name}" for name in nodes))

    def scenario(self) -> str:
        database = {"product": self.product, "nodes": 3, "standby": {"serves_reads": True}, **self.settings}
        return lines(
            "database:",
            *(f"  {name}: " + json.dumps(value).replace('"', "") for name, value in database.items()),
            f"clients: {{sites: 1, rate: {self.rate or 1}/s, read: {0 if self.rate else 100}%}}",
            "events:",
            *(f"  - {at}s: {event}" for at, event in self.events),
            f"until: {self.until}s",
        )


def write_and_read(plan: Plan, rng: random.Random) -> None:
    plan.add(rng.randint(3, 4), *["write x"] * rng.randint(1, 2))
    plan.read(3)


def lag(plan: Plan, rng: random.Random, is_delayed: bool, fails_over: bool) -> None:
    """Pauses or delays the standby's applier, and reads before and after it has caught up."""
    delay = 0
    if is_delayed:
        # A delay has to outlast the failure detection to matter in a failover.
        delay = rng.randint(55, 65) if fails_over else rng.randint(10, 20)
        name, form = DELAY_SETTINGS[plan.product]
        plan.settings[name] = [form.format(delay * (node == plan.standby)) for node in "ABC"]
    for _ in range(1 if fails_over else 2):
        if is_delayed:
            write_and_read(plan, rng)
            plan.read(delay)
        else:
            write_and_read(plan, rng)
            plan.add(3, f"pause_apply {plan.standby}")
            write_and_read(plan, rng)
            plan.add(rng.randint(3, 8), f"resume_apply {plan.standby}")
            plan.read(3)
    if fails_over:
        failover(plan, rng, delay)


def failover(plan: Plan, rng: random.Random, delay: int) -> None:
    """Kills the master when the other standby has received less than the lagging one, but applied more."""
    if not delay:
        plan.add(3, f"pause_apply {plan.standby}")
    plan.add(3, "write x")
    plan.add(3, f"cut A {'BC'.replace(plan.standby, '')}")
    plan.add(3, *["write x"] * rng.randint(1, 2))
    plan.read(3, "BC")
    if rng.random() < 0.5:
        plan.add(2, f"cut A {plan.standby}")
        plan.add(2, *["write x"] * rng.randint(1, 2))
    plan.add(2, "kill A")
    plan.add(34, "read x")
    plan.add(max(delay - 10, 15), "read x")
    plan.read(1, "BC")


def absence(plan: Plan, verb: str, seconds: int, recovery: int) -> None:
    """Takes the standby away during a write, and reads `recovery` seconds after its return."""
    plan.add(3, "write x")
    plan.add(3, f"{verb} {plan.standby} for {seconds}s")
    plan.add(4, "write x")
    plan.read(seconds - 4 + recovery)


def wal(plan: Plan, rng: random.Random, overruns: bool) -> None:
    """Stops a standby that has no slot. PostgreSQL removes whole segments of 16 MB, so the margins are wide."""
    keep_mb, seconds = rng.choice((16, 32)), rng.randint(55, 70) if overruns else rng.randint(10, 30)
    missed_mb = 2 * keep_mb + 48 if overruns else keep_mb // 4
    plan.settings |= {"use_slots": False, "wal_keep_size": f"{keep_mb}MB"}
    plan.rate = missed_mb * 1024 // 8 // seconds
    absence(plan, "stop", seconds, 25)


def backlog(plan: Plan, rng: random.Random, overruns: bool) -> None:
    """Lets a replica miss four times the backlog, or a quarter of it."""
    plan.rate, seconds, verb = rng.randint(10, 50), rng.randint(12, 20), rng.choice(("stop", "isolate"))
    missed_kb = plan.rate * seconds
    # The connection of an isolated replica has to time out, or TCP would deliver the writes later.
    plan.settings |= {"repl-backlog-size": f"{missed_kb // 4 if overruns else missed_kb * 4}kb", "repl-timeout": 5}
    absence(plan, verb, seconds, 15)


def output_buffer(plan: Plan, rng: random.Random, overruns: bool) -> None:
    """Forces a slow full resync, during which the master buffers four times its limit, or a quarter of it."""
    plan.rate, transfer = rng.randint(20, 50), rng.randint(10, 14)
    limit_kb = plan.rate * transfer // 4 if overruns else plan.rate * transfer * 4
    plan.settings |= {
        "repl-backlog-size": "16kb",
        "repl-diskless-sync-delay": rng.choice((0, 2)),
        "client-output-buffer-limit": rng.choice(("replica {}kb 0 0", "replica 0 {}kb 2")).format(limit_kb),
        "decision": {"sentinels": {"full_sync": {"transfer": f"{transfer}s"}}},
    }
    absence(plan, "stop", rng.randint(8, 12), 40)


BOTH = (False, True)
KINDS: dict[str, list[Callable[[Plan, random.Random], None]]] = {
    "patroni": [
        *(partial(lag, is_delayed=is_delayed, fails_over=True) for is_delayed in BOTH),
        *(partial(wal, overruns=overruns) for overruns in BOTH),
    ],
    "mha": [partial(lag, is_delayed=delayed, fails_over=fails) for fails in (True, False) for delayed in BOTH],
    "redis-sentinel": [partial(kind, overruns=overruns) for kind in (backlog, output_buffer) for overruns in BOTH],
}


def draw(product: str, seed: int, number: int) -> Plan:
    """Returns an experiment. The numbers start at 1, and cycle through the product's kinds."""
    rng, kinds = random.Random(f"{product}-{seed}-{number}"), KINDS[product]
    plan = Plan(product, rng.choice("BC"), dict(COMMON[product]))
    kinds[(number - 1) % len(kinds)](plan, rng)
    return plan
