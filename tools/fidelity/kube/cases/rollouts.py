"""Experiments that roll out a new revision."""

from random import Random

from ..scenario import Scenario
from . import FIRST_EVENT_S

NUMBERS = ((1, 0), (0, 1), (1, 1), (2, 0), (0, 2), (2, 1))
PERCENTAGES = (("25%", "25%"), ("50%", "0%"), ("0%", "25%"), ("10%", "50%"), ("100%", "0%"), ("30%", "40%"))


def roll_out(scenario: Scenario) -> None:
    """Adds a rollout, and leaves enough time to replace one pod at a time."""
    scenario.events.append((FIRST_EVENT_S, "rollout"))
    step_s = scenario.ready_after_s() + (scenario.min_ready_s or 0)
    scenario.until_s = max(scenario.until_s, 10 + scenario.replicas * step_s)


def min_ready_seconds(scenario: Scenario, rng: Random) -> None:
    scenario.replicas, scenario.min_ready_s = rng.randint(3, 4), rng.randint(1, 3)
    scenario.max_surge, scenario.max_unavailable = rng.choice(NUMBERS)
    roll_out(scenario)


def percentages(scenario: Scenario, rng: Random) -> None:
    scenario.max_surge, scenario.max_unavailable = rng.choice(PERCENTAGES)
    roll_out(scenario)


def recreate_then_scale(scenario: Scenario, rng: Random) -> None:
    scenario.strategy = "Recreate"
    replicas = scenario.replicas + rng.choice((-2, -1, 1, 3))
    scenario.events = [(FIRST_EVENT_S, "rollout"), (rng.randint(11, 14), f"scale app to {replicas}")]


def failing_then_undo(scenario: Scenario, rng: Random) -> None:
    limits = NUMBERS + PERCENTAGES
    scenario.max_surge, scenario.max_unavailable = limits[rng.randrange(len(limits))]
    scenario.events = [(FIRST_EVENT_S, "rollout failing"), (rng.randint(7, 10), "rollout undo")]


def scale_during_rollout(scenario: Scenario, rng: Random) -> None:
    # The first new pods are still starting when the Deployment is scaled.
    scenario.replicas, scenario.startup_ms = rng.randint(3, 4), 2900
    scenario.max_surge, scenario.max_unavailable = rng.choice(NUMBERS)
    scenario.events = [
        (FIRST_EVENT_S, "rollout"),
        (FIRST_EVENT_S + rng.randint(1, 2), f"scale app to {rng.choice((2, 5, 6))}"),
    ]
    scenario.until_s = 28


CASES = (min_ready_seconds, percentages, recreate_then_scale, failing_then_undo, scale_during_rollout)
