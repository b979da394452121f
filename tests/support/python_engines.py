"""The commands of the Python engines in tests/engines/, and runs on them."""

import shlex
import sys

from harness import ROOT

# Ends with the given text on its standard error, at the first election timeout.
DYING = """
import json, sys
for line in sys.stdin:
    call, out = json.loads(line)["call"], {"do": []}
    if call == "hello":
        out = {"protocol": 1, "name": "mock", "version": "1", "messages": {}, "cannot": []}
    elif call == "start":
        out = {"do": [{"do": "timer", "timer": "election"}], "role": "follower", "term": 0}
    elif call == "timer":
        sys.exit(open("stack.txt").read())
    print(json.dumps(out), flush=True)
"""


def python_engine(name, *words):
    return shlex.join([sys.executable, "-B", f"{ROOT}/tests/engines/{name}.py", *words])


def edited_engine(*edits: str) -> str:
    return " ".join([sys.executable, "-S", f"{ROOT}/tests/engines/edited_engine.py", *edits])


def habit_engine(*habits):
    return shlex.join([sys.executable, "-S", f"{ROOT}/tests/engines/habit_engine.py", *habits])


def habit_run(t, text, *habits):
    return t.wavetank("run", "--engine", habit_engine(*habits), t.scenario("a.scenario", text))
