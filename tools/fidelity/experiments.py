"""Checks that this machine has the programs, and runs a module of `generated` with their Python."""

import os
import sys
from pathlib import Path

from generated.installed import LAG_DEBIAN, LAG_PROGRAMS, PYTHON, check_machine, needed_by

if __name__ == "__main__":
    if sys.argv[1] == "lag":
        check_machine(LAG_PROGRAMS, LAG_DEBIAN)
    else:
        check_machine(needed_by(sys.argv[2:]))
    os.chdir(Path(__file__).parent)
    os.execv(PYTHON, [str(PYTHON), "-Bm", f"generated.{sys.argv[1]}", *sys.argv[2:]])
