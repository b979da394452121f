"""The Python example, which counts its runs and can interrupt Wavetank as one of them begins.

The file `runs` gets a byte for each run.  If the file `interrupt` exists, it holds the number of
that run, and then the ID of the process."""

import os
import signal
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "sim/engines/examples/python"))

import main
import wavetank

import raft

RUNS, INTERRUPT = Path("runs"), Path("interrupt")


class Library(raft.Raft):
    def __init__(self, name, *state):
        super().__init__(name, *state)
        if name != "n1" or self.term:
            return
        with RUNS.open("a", encoding="ascii") as file:
            file.write(".")
        if INTERRUPT.exists():
            run, process = map(int, INTERRUPT.read_text("ascii").split())
            if RUNS.stat().st_size == run:
                os.killpg(process, signal.SIGINT)


if __name__ == "__main__":
    raft.Raft = Library
    about = wavetank.About("interrupting", "1", main.MESSAGES, reset=True, cannot=("applied",))
    wavetank.run(about, main.Server)
