"""Runs an engine whose steps on its node's folder are scripted."""

import json
import os

from harness import ROOT

ENGINE = f"python3 -S {ROOT}/tests/engines/own_files/scripted_files.py steps.json"
RESTART = "crash n1\nrestart n1\n"


def run(t, script, *steps, code=0, options=(), **plan):
    """Returns the result, and what n1 has found at each of its restarts."""
    os.makedirs(t.path("tmp"), exist_ok=True)
    t.write("steps.json", json.dumps({"steps": steps, **plan}))
    t.write("seen", "")
    t.scenario("x.scenario", "cluster 2\ntolerant\n" + script)
    r = t.wavetank("run", "--engine", ENGINE, *options, "x.scenario", env={"TMPDIR": t.path("tmp")})
    r.expect(code)
    assert os.listdir(t.path("tmp")) == []
    return r, first_run(t, "start", "n1")[1:]


def first_run(t, call, node):
    """A run is repeated to compare it."""
    seen = [json.loads(line) for line in t.lines("seen")]
    again = [
        i
        for i, it in enumerate(seen)
        if it.get("folder", "") not in ("", seen[0].get("folder")) and it["node"] == "n1"
    ]
    return [
        it.get("files")
        for it in seen[: again[0] if again else None]
        if (it["call"], it["node"]) == (call, node)
    ]


def events(t, kind):
    lines = map(json.loads, t.lines("out/json/x.trace.jsonl")[1:-1])
    return [e for e in lines if e["kind"] == kind]
