"""The engine with threads of tests/engines/threaded_engine.py, and a race that it can have."""

import sys
from pathlib import Path

from harness import ROOT

SOURCE = Path(ROOT, "tests/engines/threaded_engine.py")
STATEMENT = "self.take_office(term)"


def engine(*mistakes, source=SOURCE):
    return " ".join([sys.executable, "-S", str(source), *mistakes])


def place_of(statement):
    lines = [line.strip() for line in SOURCE.read_text("utf-8").splitlines()]
    return f"{SOURCE.name}:{lines.index(statement) + 1}"


PLACE = place_of(STATEMENT)
# n1 has won term 1, and is stopped before it takes office. Meanwhile n2 wins term 2.
RACE = f"""scenario "race"
cluster 3
preempt n1 at "{PLACE}"
timeout n1
settle
isolate n1
timeout n2
settle
heal
heartbeat n2
deliver n2 -> n1
proceed n1
"""


def run_race(t, *mistakes, options=(), text=RACE):
    """Leaves out/json/race.trace.jsonl."""
    t.write("race.scenario", text)
    return t.wavetank("run", "--engine", engine(*mistakes), *options, "race.scenario")
