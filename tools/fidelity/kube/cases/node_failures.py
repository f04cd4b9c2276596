"""Experiments in which nodes fail."""

from random import Random

from ..scenario import Scenario
from . import FIRST_EVENT_S


def kill(scenario: Scenario, nodes: list[str]) -> None:
    scenario.events += [(FIRST_EVENT_S, f"kill {node}") for node in nodes]
    scenario.until_s = 30


def detected_s(scenario: Scenario) -> int:
    """Returns a time by which the killed nodes should be NotReady."""
    return FIRST_EVENT_S + scenario.grace_period_s + 2 * scenario.monitor_period_s


def return_before_eviction(scenario: Scenario, rng: Random) -> None:
    node = rng.choice(scenario.node_names()[: scenario.replicas])
    scenario.toleration_s = rng.randint(9, 11)
    kill(scenario, [node])
    scenario.events.append((detected_s(scenario) + scenario.monitor_period_s + 1, f"restart {node}"))


def return_after_eviction(scenario: Scenario, rng: Random) -> None:
    if rng.random() < 0.5:
        scenario.replicas, scenario.anti_affinity = scenario.nodes, "node"
    node = rng.choice(scenario.node_names()[: scenario.replicas])
    kill(scenario, [node])
    restart_s = detected_s(scenario) + scenario.toleration_s + rng.randint(4, 6)
    scenario.events.append((restart_s, f"restart {node}"))
    scenario.until_s = restart_s + 9


def several_nodes(scenario: Scenario, rng: Random) -> None:
    scenario.nodes = rng.randint(4, 6)
    scenario.replicas = rng.randint(scenario.nodes, 6)
    kill(scenario, sorted(rng.sample(scenario.node_names(), rng.randint(2, min(4, scenario.nodes - 1)))))
    scenario.until_s = 35


def whole_zone(scenario: Scenario, rng: Random) -> None:
    scenario.nodes, zones = rng.choice(((4, 2), (6, 2), (6, 3)))
    scenario.replicas, scenario.zones = scenario.nodes, zones
    kill(scenario, scenario.node_names()[rng.randrange(zones) :: zones])
    scenario.until_s = 35


def all_nodes(scenario: Scenario, rng: Random) -> None:
    """Kills every node, and restarts one of them."""
    scenario.nodes = rng.randint(2, 4)
    # Short enough for a second round of detection and eviction to fit into the run.
    scenario.grace_period_s, scenario.monitor_period_s, scenario.toleration_s = 5, 1, rng.randint(3, 4)
    kill(scenario, scenario.node_names())
    restart_s = detected_s(scenario) + scenario.toleration_s + 1
    scenario.events.append((restart_s, f"restart {rng.choice(scenario.node_names())}"))
    scenario.until_s = 35


CASES = (return_before_eviction, return_after_eviction, several_nodes, whole_zone, all_nodes)
