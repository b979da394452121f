"""Checks that the tests of the Python and Java bindings share."""

import json
import shlex
import subprocess
from pathlib import Path

from harness import PROGRAM, check

# A follower gets a snapshot, and both it and the leader restart from one.
SNAPSHOTS = """cluster 3
elect n1
propose n1 "add 1"
settle
isolate n3
propose n1 "add 2"
propose n1 "add 3"
settle
snapshot n1
heal
propose n1 "add 4"
converge
expect n3 snapshot 4@1 state "10"
crash n1 n3
restart n1 n3
await all state "10" within 5s
request anna "add 5"
await all state "15" within 5s
"""


def edit(t, path, old, new):
    text = t.read(path)
    check(text.count(old) == 1, f"{old!r} is not exactly once in {path}")
    t.write(path, text.replace(old, new))


def command(t, *words, code=0, folder="mine", **env):
    """Runs another program than Wavetank, and returns all that it printed."""
    done = subprocess.run(words, cwd=Path(t.folder, folder), stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, check=False,
                          env=t.environment(**{"WAVETANK": PROGRAM, "TMPDIR": t.folder, **env}))
    check(done.returncode == code, f"{shlex.join(words)}: {done.returncode}\n{done.stdout}")
    return done.stdout


def causes(t, engine, *scenarios, seeds="none"):
    """The class and summary of each cause that `conformance` finds, by default in SNAPSHOTS."""
    paths = scenarios or [t.path(t.scenario("snapshots.scenario", SNAPSHOTS))]
    chosen = [word for path in paths for word in ("--scenarios", path)]
    done = t.wavetank("conformance", "--json", "--jobs", "1", "--seeds", seeds, *chosen, engine)
    check(done.code in (0, 1), done.story())
    result = json.loads(done.out)["engines"][0]
    check(not result["not_applicable"], result)
    return [(cause["class"], cause["summary"]) for cause in result["causes"]]


def expect_unsafe(t, engine, fault):
    words = {"twice": "again", "skip": "without", "snapshot": "equal state"}[fault]
    found = causes(t, engine)
    check([kind for kind, summary in found if words in summary] == ["safety"], (fault, found))
