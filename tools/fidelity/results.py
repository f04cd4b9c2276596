"""Predicts an experiment's outages with `halab`, compares them with the measured ones, and records those."""

import json
import math
import os
import re
import statistics
import subprocess
import textwrap
from pathlib import Path

from experiment import Experiment
from network import CONFIGS

DATA = CONFIGS.with_name("imported")
SIMULATED_RUNS = 100
HEADER = "| system | fault | runs | measured | 95 % interval | predicted | error |\n" + "| --- " * 7 + "|"


def files(experiment: Experiment) -> list[str]:
    return [
        str(file.relative_to(CONFIGS)) for name in experiment.configs for file in sorted((CONFIGS / name).iterdir())
    ]


def options(experiment: Experiment) -> str:
    """Returns the options of `halab failover` that describe the client, which no configuration file does."""
    every = f"--every {experiment.every_ms}ms"
    if not experiment.is_pool:
        return every
    # nginx finds a failed backend sooner under more traffic, so the lab gets the real rate and fast backends.
    load = (
        "clients.sites=1",
        f"clients.mean_gap_us={1000 * experiment.every_ms}",
        "system.pool.worker.service_us=1000",
    )
    return " --set ".join((every, *load))


def predict_ms(experiment: Experiment, fault: str) -> float:
    """Returns the median of `halab import FILES | halab failover -`."""

    def halab(*arguments: str, text: str = "") -> str:
        command = [os.environ["HALAB"], *arguments]
        return subprocess.run(command, cwd=CONFIGS, input=text, capture_output=True, text=True, check=True).stdout

    arguments = f"--fault {fault} {options(experiment)} --runs {SIMULATED_RUNS} --seed 1 --json"
    report = json.loads(halab("failover", "-", *arguments.split(), text=halab("import", *files(experiment))))
    return statistics.median(
        math.inf if run["outage_us"] is None else run["outage_us"] / 1000 for run in report["runs"]
    )


def median_interval(times: list[int]) -> tuple[int, int] | None:
    """Returns the two runs between which the true median lies with at least 95 % confidence. It takes six runs."""
    count, ordered = len(times), sorted(times)
    outside = sum(40 * sum(math.comb(count, k) for k in range(rank + 1)) <= 2**count for rank in range(count))
    return (ordered[outside - 1], ordered[-outside]) if outside else None


def row(experiment: Experiment, fault: str, times: list[int]) -> str:
    """Returns a row of the table in docs/contributing/fidelity-tables.md."""
    measured, predicted, interval = statistics.median(times), predict_ms(experiment, fault), median_interval(times)
    # The client can't resolve times near its own interval, so a ratio would mean nothing.
    is_resolved = measured >= 10 * experiment.every_ms
    error = f"{100 * (predicted / measured - 1):+.1f} %" if is_resolved else f"{predicted - measured:+.0f} ms"
    bounds = f"{interval[0]} to {interval[1]}" if interval else ""
    return f"| {experiment.name} | {fault} | {len(times)} | {measured:.0f} | {bounds} | {predicted:.0f} | {error} |"


def version(package: str) -> str | None:
    """Returns the version of a Debian package, or `None` if it isn't installed."""
    query = ["dpkg-query", "--show", "--showformat=${db:Status-Status} ${Version}", package]
    status, _, number = subprocess.run(query, capture_output=True, text=True, check=False).stdout.partition(" ")
    return number if status == "installed" else None


def recorded(experiment: Experiment) -> dict[str, list[int]]:
    outages: dict[str, list[int]] = json.loads((DATA / f"{experiment.name}.json").read_text())["outages_ms"]
    return outages


def record(experiment: Experiment, outages: dict[str, list[int]], load: float) -> None:
    model = re.search(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text())
    data = {
        "packages": {package: version(package) for package in experiment.packages},
        "hardware": f"{os.cpu_count()} cores of {model[1] if model else 'an unknown processor'}",
        "load_average": round(load, 1),
        "files": files(experiment),
        "every_ms": experiment.every_ms,
        "options": options(experiment),
        "outages_ms": outages,
    }

    def wrapped(numbers: re.Match[str]) -> str:
        return "[\n" + textwrap.indent(textwrap.fill(" ".join(numbers[1].split()), 114), " " * 6) + "\n    ]"

    (DATA / f"{experiment.name}.json").write_text(re.sub(r"\[([\d,\s]+)\]", wrapped, json.dumps(data, indent=2)) + "\n")
