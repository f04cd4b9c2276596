"""Times failovers of the real programs, and prints them next to the predictions for the same configuration files.

The programs run from tests/measured/configs, in namespaces that have no connection to this machine's network.
docs/contributing/fidelity.md describes the method. For generated experiments, see ./dev fidelity record --help.
"""

import argparse
import asyncio
import os
import shutil
import signal
import statistics
import sys
import tempfile
from pathlib import Path

import results
from experiment import Experiment
from products import EXPERIMENTS

TRIAL = Path(__file__).with_name("trial.py")
COMMON_PACKAGES = ("iproute2", "util-linux", "mount")
# Starting a system takes more CPU time than the rest of its run, so the starts are spread out.
START_EVERY_S = 2
LOG_LINES = 40


def positive(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError("must be at least 1")
    return int(text)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./dev fidelity", description=__doc__)
    parser.add_argument("products", nargs="*", metavar="PRODUCT", help=f"{', '.join(EXPERIMENTS)} (default: all)")
    parser.add_argument("--runs", type=positive, default=30, metavar="N", help="runs for each fault (default: 30)")
    parser.add_argument("--jobs", type=positive, default=12, metavar="N", help="systems side by side (default: 12)")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--record", action="store_true", help="replace the data in tests/measured/imported")
    mode.add_argument("--recorded", action="store_true", help="compare with those data, and start no program")
    parser.add_argument("--check", action="store_true", help="only check that this machine can run the programs")
    args = parser.parse_args()
    for name in args.products:
        if name not in EXPERIMENTS:
            parser.error(f"unknown product '{name}'; choose from {', '.join(EXPERIMENTS)}")
    return args


def check_machine(packages: list[str]) -> None:
    if not shutil.which("dpkg-query"):
        sys.exit("fidelity: the programs come from Debian 12's packages, and this is not Debian.")
    if missing := sorted(package for package in {*COMMON_PACKAGES, *packages} if not results.version(package)):
        sys.exit(f"fidelity: packages are missing. Install them with:\n  sudo apt-get install {' '.join(missing)}")
    if os.geteuid() != 0:
        sys.exit("fidelity: only root can create the network namespaces.")


async def run_trial(experiment: Experiment, fault: str) -> int | None:
    """Returns the outage of one run in milliseconds. If the run fails, prints the end of its log instead."""
    with tempfile.TemporaryFile("a+", errors="replace") as log:
        command = (sys.executable, "-B", str(TRIAL), experiment.name, fault)
        trial = await asyncio.create_subprocess_exec(*command, stdout=asyncio.subprocess.PIPE, stderr=log)
        try:
            output, _ = await trial.communicate()
        finally:
            if trial.returncode is None:
                trial.terminate()
                await trial.wait()
        if trial.returncode == 0:
            return int(output)
        log.seek(0)
        print(*log.readlines()[-LOG_LINES:], f"fidelity: a run of {experiment.name} failed", sep="", file=sys.stderr)
        return None


async def measure(experiment: Experiment, runs: int, jobs: int) -> tuple[dict[str, list[int]], float]:
    """Returns the outages for each fault, and the machine's mean load."""
    outages: dict[str, list[int]] = {fault: [] for fault in experiment.faults}
    loads: list[float] = []
    slots, starting = asyncio.Semaphore(jobs), asyncio.Lock()

    async def run(fault: str) -> None:
        async with slots:
            async with starting:
                await asyncio.sleep(START_EVERY_S)
            outage = await run_trial(experiment, fault)
        loads.append(os.getloadavg()[0])
        if outage is not None:
            outages[fault].append(outage)
        if sys.stderr.isatty():
            print(f"{experiment.name}: {len(loads)} of {runs * len(outages)} runs", end="\r", file=sys.stderr)

    # The faults take turns, so that a change in the machine's load affects all alike.
    async with asyncio.TaskGroup() as tasks:
        for fault in experiment.faults * runs:
            tasks.create_task(run(fault))
    return outages, statistics.mean(loads)


def main() -> None:
    args = parse_arguments()
    experiments = [EXPERIMENTS[name] for name in args.products or EXPERIMENTS]
    if not args.recorded:
        check_machine([package for experiment in experiments for package in experiment.packages])
    if args.check:
        return
    print(f"Medians, in ms.\n\n{results.HEADER}", flush=True)
    for experiment in experiments:
        if args.recorded:
            outages = results.recorded(experiment)
        else:
            outages, load = asyncio.run(measure(experiment, args.runs, args.jobs))
            # A median without the failed runs could be biased.
            if any(len(times) < args.runs for times in outages.values()):
                sys.exit(f"fidelity: some runs of {experiment.name} failed. The others took, in ms: {outages}")
            if args.record:
                results.record(experiment, outages, load)
        for fault, times in outages.items():
            print(results.row(experiment, fault, times), flush=True)


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: signal.raise_signal(signal.SIGINT))
    try:
        main()
    except KeyboardInterrupt:
        sys.exit(130)
