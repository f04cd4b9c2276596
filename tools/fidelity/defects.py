"""Runs the real programs on the broken and fixed configurations in crates/import/tests/defects.

Whether each symptom appeared is written to observed.json in that folder, which the importer's tests read. The programs'
logs are kept in target/fidelity/defects. The programs run as root, and a configuration can run scripts, so review
changes to these files as you review code.
"""

import argparse
import asyncio
import json
import signal
import subprocess
import sys
from pathlib import Path

from generated.installed import PATRONI, PYTHON, check_machine
from main import START_EVERY_S, positive
from network import ROOT
from symptoms.cases import CASES, DATA

OBSERVED = DATA / "observed.json"
LOGS = ROOT / "target/fidelity/defects"


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./dev fidelity defects", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help=f"{', '.join(CASES)} (default: all)")
    parser.add_argument("--jobs", type=positive, default=3, metavar="N", help="cases side by side (default: 3)")
    args = parser.parse_args()
    for name in args.names:
        if name not in CASES:
            parser.error(f"unknown case '{name}'; choose from {', '.join(CASES)}")
    return args


async def observe(name: str, variant: str) -> bool | None:
    """Returns whether the symptom appeared, or `None` if the run failed."""
    path = LOGS / f"{name}.{variant}.log"
    path.parent.mkdir(parents=True, exist_ok=True)
    path.unlink(missing_ok=True)
    command = (sys.executable, "-Bm", "symptoms.observe", name, variant)
    with path.open("a") as log:
        process = await asyncio.create_subprocess_exec(
            *command, cwd=Path(__file__).parent, stdout=subprocess.PIPE, stderr=log
        )
    try:
        output, _ = await process.communicate()
    finally:
        if process.returncode is None:
            process.terminate()
            await process.wait()
    if process.returncode:
        print(f"{name}: not recorded: see {path}", flush=True)
        return None
    return bool(json.loads(output))


def save(name: str, broken: bool, fixed: bool) -> None:
    """Replaces one case's entry in observed.json."""
    case = CASES[name]
    entries = json.loads(OBSERVED.read_text()) if OBSERVED.exists() else {}
    entries[name] = {"program": case.program.describe(), "symptom": case.symptom, "broken": broken, "fixed": fixed}
    lines = [f'  "{key}": {json.dumps(entries[key])}' for key in sorted(CASES) if key in entries]
    draft = OBSERVED.with_suffix(".tmp")
    draft.write_text("{\n" + ",\n".join(lines) + "\n}\n")
    draft.replace(OBSERVED)
    print(f"{name}: {json.dumps(entries[name])}", flush=True)


async def record_all(names: list[str], jobs: int) -> list[str]:
    """Records the cases, and returns those whose defect wasn't confirmed."""
    slots, starting = asyncio.Semaphore(jobs), asyncio.Lock()

    async def confirm(name: str) -> bool:
        async with slots:
            async with starting:
                await asyncio.sleep(START_EVERY_S)
            broken, fixed = await asyncio.gather(observe(name, "broken"), observe(name, "fixed"))
        if broken is None or fixed is None:
            return False
        save(name, broken, fixed)
        return broken and not fixed

    async with asyncio.TaskGroup() as group:
        tasks = {name: group.create_task(confirm(name)) for name in dict.fromkeys(names)}
    return [name for name, task in tasks.items() if not task.result()]


def main() -> None:
    args = parse_arguments()
    check_machine((PYTHON, PATRONI))
    if unconfirmed := asyncio.run(record_all(args.names or list(CASES), args.jobs)):
        sys.exit(f"fidelity: these defects were not confirmed: {' '.join(unconfirmed)}")


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: signal.raise_signal(signal.SIGINT))
    try:
        main()
    except KeyboardInterrupt:
        sys.exit(130)
