"""Experiments that drain nodes."""

from random import Random

from ..scenario import Amount, Scenario
from . import FIRST_EVENT_S


def drain(scenario: Scenario, rng: Random) -> str:
    """Drains a node that has pods, and returns its name."""
    node = rng.choice(scenario.node_names()[: scenario.replicas])
    scenario.events.append((FIRST_EVENT_S, f"drain {node}"))
    return node


def draw_budget(rng: Random, min_available: list[Amount], max_unavailable: list[Amount]) -> dict[str, Amount]:
    key, amounts = rng.choice((("minAvailable", min_available), ("maxUnavailable", max_unavailable)))
    return {key: rng.choice(amounts)}


def budget_blocks(scenario: Scenario, rng: Random) -> None:
    """Blocks a drain, and then adds a replica, which helps with only some budgets."""
    scenario.budget = draw_budget(rng, [scenario.replicas, scenario.replicas, "90%"], [0])
    drain(scenario, rng)
    scenario.events.append((8, f"scale app to {scenario.replicas + 1}"))
    scenario.until_s = 29


def budget_paces(scenario: Scenario, rng: Random) -> None:
    scenario.nodes, scenario.replicas = 2, rng.randint(5, 6)
    scenario.budget = draw_budget(rng, [scenario.replicas - 1, "70%"], [1, "10%", "20%"])
    drain(scenario, rng)


def anti_affinity(scenario: Scenario, rng: Random) -> None:
    """Drains two nodes, with no other node for their pods until the first is uncordoned."""
    scenario.replicas, scenario.anti_affinity = scenario.nodes, "node"
    scenario.budget = draw_budget(rng, [scenario.replicas - 1], [1])
    first = drain(scenario, rng)
    second = rng.choice([node for node in scenario.node_names() if node != first])
    scenario.events += [(7, f"drain {second}"), (13, f"uncordon {first}")]
    scenario.until_s = 26


def zone_anti_affinity(scenario: Scenario, rng: Random) -> None:
    scenario.replicas = scenario.zones = rng.randint(2, 3)
    scenario.nodes, scenario.anti_affinity = rng.randint(scenario.zones + 1, 6), "zone"
    node = drain(scenario, rng)
    scenario.events.append((rng.randint(10, 13), f"uncordon {node}"))


def full_nodes(scenario: Scenario, rng: Random) -> None:
    scenario.nodes, scenario.max_pods = rng.choice(((2, 3), (3, 2), (3, 3), (4, 2)))
    scenario.replicas = scenario.nodes * scenario.max_pods - rng.randint(0, 1)
    node = drain(scenario, rng)
    scenario.events.append((rng.randint(8, 13), f"uncordon {node}"))


CASES = (budget_blocks, budget_paces, anti_affinity, zone_anti_affinity, full_nodes)
