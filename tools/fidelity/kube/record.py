"""Generates experiments, runs them on a real Kubernetes control plane, and adds them to tests/measured/kubernetes.

Experiments that are already recorded are skipped, so you can stop this and start it again. The programs' logs are kept
in target/fidelity/kubernetes.
"""

import argparse
import asyncio
import json
import signal
import sys

from generated.installed import KUBE_APISERVER, check_machine
from main import positive
from network import CONFIGS, ROOT

from .api import Object
from .plan import generate

DATA = CONFIGS.with_name("kubernetes")
LOGS = ROOT / "target/fidelity"
# A run is not recorded if the machine has delayed an event or a Lease renewal by more than this.
MAX_LATE_MS = 200
# Setting up a cluster takes more CPU time than the rest of its run.
PARALLEL_SET_UPS = 3


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./dev fidelity kubernetes", description=__doc__)
    parser.add_argument("--seed", type=positive, default=1, metavar="N", help="the batch (default: 1)")
    parser.add_argument("--count", type=positive, default=15, metavar="N", help="experiments (default: 15)")
    parser.add_argument("--jobs", type=positive, default=12, metavar="N", help="clusters side by side (default: 12)")
    return parser.parse_args()


class Batch:
    """The experiments of one seed, which are stored in one file with a line of JSON for each."""

    def __init__(self, seed: int, jobs: int) -> None:
        self.seed, self.path = seed, DATA / f"{seed}.jsonl"
        lines = self.path.read_text().splitlines() if self.path.exists() else []
        self.records: dict[str, Object] = {record["name"]: record for record in map(json.loads, lines)}
        self.jobs, self.set_ups = asyncio.Semaphore(jobs), asyncio.Semaphore(PARALLEL_SET_UPS)

    def is_recorded(self, number: int) -> bool:
        plan = generate(self.seed, number)
        if (record := self.records.get(plan.name)) and record["scenario"] != plan.scenario.yaml():
            sys.exit(f"fidelity: the generator has changed since {plan.name} was recorded. Use a new seed.")
        return record is not None

    def add(self, record: Object) -> None:
        self.records[record["name"]] = record
        DATA.mkdir(exist_ok=True)
        draft = self.path.with_suffix(".tmp")
        draft.write_text("".join(json.dumps(self.records[name]) + "\n" for name in sorted(self.records)))
        draft.replace(self.path)

    async def observe(self, number: int, log: int) -> bytes:
        """Runs an experiment in its own process, and returns its outcome, which is empty after an error."""
        command = (sys.executable, "-Bm", "kube.observe", str(self.seed), str(number))
        process = None
        try:
            async with self.set_ups:
                process = await asyncio.create_subprocess_exec(*command, stdout=asyncio.subprocess.PIPE, stderr=log)
                assert process.stdout
                await process.stdout.readline()
            return (await process.communicate())[0]
        finally:
            if process and process.returncode is None:
                process.terminate()
                await process.wait()

    async def record(self, number: int) -> None:
        plan = generate(self.seed, number)
        path = LOGS / f"{plan.name}.log"
        path.parent.mkdir(parents=True, exist_ok=True)
        async with self.jobs:
            with path.open("w") as log:
                output = await self.observe(number, log.fileno())
        if not output or (outcome := json.loads(output))["late_ms"] > MAX_LATE_MS:
            print(f"{plan.name}: not recorded: {'the machine was too busy' if output else f'see {path}'}", flush=True)
            return
        self.add({"name": plan.name, "kind": plan.kind, "case": plan.case, "scenario": plan.scenario.yaml(), **outcome})
        print(f"{plan.name}: {plan.case}, {len(outcome['events'])} events", flush=True)

    async def record_all(self, numbers: list[int]) -> None:
        async with asyncio.TaskGroup() as tasks:
            # Starting with the longest experiments ends the batch sooner.
            for number in sorted(numbers, key=lambda number: -generate(self.seed, number).scenario.until_s):
                tasks.create_task(self.record(number))


def main() -> None:
    args = parse_arguments()
    batch = Batch(args.seed, args.jobs)
    missing = [number for number in range(1, args.count + 1) if not batch.is_recorded(number)]
    if missing:
        check_machine((KUBE_APISERVER,), packages="openssl")
        asyncio.run(batch.record_all(missing))
    if not all(map(batch.is_recorded, missing)):
        sys.exit("fidelity: some experiments were not recorded. Repeat the command to try them again.")
    print(f"{batch.path.relative_to(ROOT)} has {len(batch.records)} experiments.")


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: signal.raise_signal(signal.SIGINT))
    try:
        main()
    except KeyboardInterrupt:
        sys.exit(130)
