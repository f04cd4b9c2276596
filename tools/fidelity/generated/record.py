"""Generates experiments, runs them on the real programs, and adds the outcomes to tests/measured/experiments.

Runs that are already recorded are skipped, so you can stop this and start it again. The programs' logs are kept in
target/fidelity. See docs/contributing/fidelity.md.
"""

import argparse
import asyncio
import functools
import itertools
import json
import re
import signal
import subprocess
import sys
from pathlib import Path

from main import START_EVERY_S, positive
from network import CONFIGS, ROOT

from .plan import Plan, plans
from .programs import PROGRAMS

DATA = CONFIGS.with_name("experiments")
LOGS = ROOT / "target/fidelity"
# A run is not recorded if the machine has delayed its client by more than this.
MAX_LATE_MS = 200


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./dev fidelity record", description=__doc__)
    names = f"{', '.join(PROGRAMS)} (default: all), or one experiment such as patroni/1-07"
    parser.add_argument("names", nargs="*", metavar="NAME", help=names)
    parser.add_argument("--seed", type=positive, default=1, metavar="N", help="default: 1")
    parser.add_argument("--count", type=positive, default=12, metavar="N", help="experiments per product (default: 12)")
    parser.add_argument("--runs", type=positive, default=1, metavar="N", help="runs per experiment (default: 1)")
    parser.add_argument("--jobs", type=positive, default=12, metavar="N", help="systems side by side (default: 12)")
    args = parser.parse_args()
    for name in args.names:
        if not re.fullmatch(rf"({'|'.join(PROGRAMS)})(/\d+-(?!00)\d\d\d?)?", name):
            parser.error(f"unknown name '{name}'; choose from {names}")
    return args


def generate(name: str) -> Plan:
    """Returns an experiment. Its files are never read from the data, because a configuration can run scripts."""
    product, _, numbers = name.partition("/")
    seed, number = map(int, numbers.split("-"))
    plan: Plan = json.loads(json.dumps(next(itertools.islice(plans(product, seed), number - 1, None))))
    return plan


@functools.cache
def version(product: str) -> str:
    output = subprocess.run(PROGRAMS[product].VERSION, capture_output=True, text=True, check=True)
    return str(re.findall(r"\d+\.\d+\.\d+", output.stdout + output.stderr)[0])


def recorded_runs(name: str, plan: Plan) -> list[object]:
    path = DATA / f"{name}.json"
    data = json.loads(path.read_text()) if path.exists() else {**plan, "runs": []}
    if any(data[key] != value for key, value in plan.items()):
        sys.exit(f"fidelity: the generator has changed since {name} was recorded. Use a new seed, or delete its file.")
    return list(data["runs"])


def add_run(name: str, plan: Plan, run: object) -> None:
    save(DATA / name, {"version": version(plan["product"]), "runs": [*recorded_runs(name, plan), run], **plan})


def save(path: Path, data: Plan) -> None:
    draft = path.with_suffix(".tmp")
    draft.parent.mkdir(parents=True, exist_ok=True)
    draft.write_text("{\n" + ",\n".join(f'  "{key}": {json.dumps(value)}' for key, value in data.items()) + "\n}\n")
    draft.replace(draft.with_suffix(".json"))


async def record(name: str, plan: Plan, run: int) -> bool:
    """Runs an experiment once, and returns whether that was recorded."""
    path = LOGS / f"{name}.{run + 1}.log"
    path.parent.mkdir(parents=True, exist_ok=True)
    path.unlink(missing_ok=True)
    with path.open("a") as log:
        process = await asyncio.create_subprocess_exec(
            sys.executable, "-Bm", "generated.observe", stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log
        )
    try:
        output, _ = await process.communicate(json.dumps(plan).encode())
    finally:
        if process.returncode is None:
            process.terminate()
            await process.wait()
    if not output or json.loads(output)["late_ms"] > MAX_LATE_MS:
        print(f"{name}: not recorded: {'the machine was too busy' if output else f'see {path}'}", flush=True)
        return False
    add_run(name, plan, json.loads(output))
    print(f"{name}: {output.decode()}", end="", flush=True)
    return True


async def record_all(names: list[str], runs: int, jobs: int) -> bool:
    weights: dict[asyncio.Task[bool], int] = {}
    experiments = [(name, generate(name)) for name in dict.fromkeys(names)]
    missing = [(name, plan, run) for name, plan in experiments for run in range(len(recorded_runs(name, plan)), runs)]
    async with asyncio.TaskGroup() as tasks:
        for name, plan, run in missing:
            weight = min(PROGRAMS[plan["product"]].WEIGHT, jobs)
            while weight + sum(used for task, used in weights.items() if not task.done()) > jobs:
                await asyncio.wait([task for task in weights if not task.done()], return_when=asyncio.FIRST_COMPLETED)
            weights[tasks.create_task(record(name, plan, run))] = weight
            await asyncio.sleep(START_EVERY_S * weight)
    return all(task.result() for task in weights)


def main() -> None:
    args = parse_arguments()
    # The products take turns, so that the heavy ones don't all run at once.
    numbered = itertools.product(range(1, args.count + 1), args.names or PROGRAMS)
    names = [name if "/" in name else f"{name}/{args.seed}-{number:02}" for number, name in numbered]
    if not asyncio.run(record_all(names, args.runs, args.jobs)):
        sys.exit("fidelity: some runs were not recorded. Repeat the command to try them again.")


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: signal.raise_signal(signal.SIGINT))
    try:
        main()
    except KeyboardInterrupt:
        sys.exit(130)
