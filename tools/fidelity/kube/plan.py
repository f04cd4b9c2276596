"""Draws experiments from a seed. Asking for more of them doesn't change the earlier ones."""

from dataclasses import dataclass
from random import Random

from .cases import drains, node_failures, rollouts
from .scenario import MAX_PODS, Scenario

KINDS = (("node_failure", node_failures.CASES), ("rollout", rollouts.CASES), ("drain", drains.CASES))


@dataclass(frozen=True)
class Plan:
    """A generated experiment."""

    name: str
    kind: str
    case: str
    scenario: Scenario


def generate(seed: int, number: int) -> Plan:
    """Returns an experiment by its number, from 1. The kinds take turns, and so do the cases of each kind."""
    rng = Random(f"kubernetes {seed} {number}")
    scenario = Scenario(
        nodes=rng.randint(2, 6),
        # Leaves room for a replacement next to each terminating pod.
        replicas=rng.randint(3, MAX_PODS // 2),
        grace_period_s=rng.randint(5, 7),
        monitor_period_s=rng.randint(1, 2),
        lease_duration_s=rng.choice((4, 6, 8)),
        eviction_rate=rng.choice((0.25, 0.5, 1.0)),
        startup_ms=rng.choice((900, 1900, 2900)),
        pre_stop_s=rng.randint(1, 3),
        toleration_s=rng.randint(3, 6),
    )
    turn, index = divmod(number - 1, len(KINDS))
    kind, cases = KINDS[index]
    case = cases[turn % len(cases)]
    case(scenario, rng)
    return Plan(f"kubernetes/{seed}-{number:02}", kind, case.__name__, scenario)
