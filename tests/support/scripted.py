"""Runs tests/engines/scripted_engine.py, and builds its answers."""

import json
import shlex
import sys

from harness import ROOT


def members(voters):
    return {"voters": voters.split()}


def save(term, vote=""):
    return {"do": "save", "term": term, "vote": vote}


def append(index, *entries):
    return {"do": "append", "index": index, "entries": entries}


def noop(term):
    return {"term": term, "kind": "noop"}


def config(term, voters=None):
    """Without voters, the entry is a difference that only the library can read."""
    entry = {"term": term, "kind": "config", "data": "change"}
    return entry | {"members": members(voters)} if voters else entry


def step(node, *actions, voters=None, command=None, **state):
    """One call of the node, and its answer. The term follows the last save."""
    answer = {"do": actions, **state}
    for action in actions:
        if action["do"] == "save":
            answer.update(term=action["term"], vote=action["vote"])
    if voters:
        answer["members"] = members(voters)
    return command or f"timeout {node}", answer


def run_script(t, steps, *options, **greeting):
    """Each step is a line of the scenario or a step()."""
    answers = [s[1] for s in steps if not isinstance(s, str)]
    lines = [s if isinstance(s, str) else s[0] for s in steps]
    script = t.write("script.json", json.dumps({"greeting": greeting, "answers": answers}))
    engine = shlex.join([sys.executable, "-S", f"{ROOT}/tests/engines/scripted_engine.py", script])
    scenario = t.scenario("x.scenario", "\n".join([*lines, ""]))
    return t.wavetank("run", "--engine", engine, *options, scenario)


def play(t, steps, *options, **greeting):
    """The same as run_script(), and the trace must get the same verdict."""
    result = run_script(t, steps, *options, **greeting)
    if result.code not in (2, 4):
        t.wavetank("check", "out/json/x.trace.jsonl").expect(int(" violated" in result.out))
    return result
