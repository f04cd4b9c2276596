"""Runs one variant of a case in its own network namespace, and prints whether the symptom appeared."""

import contextlib
import json
import signal
import sys

from network import Network

from .cases import CASES, DATA


def main() -> None:
    name, variant = sys.argv[1:]
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    files = {path.name: path.read_text() for path in (DATA / name / variant).iterdir()}
    with contextlib.closing(Network(sys.stderr.buffer)) as network:
        print(json.dumps(CASES[name].observe(network, files)))


if __name__ == "__main__":
    main()
