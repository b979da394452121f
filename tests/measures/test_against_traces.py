"""In random runs, every measure equals what this script reads from the trace.

It shares no code with the observer, and follows the definitions in docs/reference/measures.md."""

import csv
import itertools
import json
import random
from pathlib import Path
from unittest.mock import ANY

import pytest
from harness import ROOT
from load_account import clients_of, ranges_of

FAULTS = [
    ("isolate X", "heal"),
    ("crash X", "restart all"),
    ("pause X", "resume all"),
    ("cut X -> others", "heal"),
    ("link X <-> others loss 40%", "heal"),
    ("crash all", "restart all"),
]


def random_scenario(seed):
    r = random.Random(seed)

    def load():
        return f'load "add 1" every {r.choice([7, 20, 50])}ms' + r.choice(["", "", " to n1 n2"])

    lines = [f"cluster {r.choice([3, 5])}", f"seed {seed}", "tolerant"]
    lines += r.sample(
        ["option latency 2ms..15ms", "option snapshot_every 9", 'option modes "own_timers"'],
        r.randrange(3),
    )
    lines += ['prepare "start"', "await leader within 20s", load(), "advance 95ms", 'section "a"']
    for _ in range(r.randrange(1, 3)):
        fault, repair = r.choice(FAULTS)
        lines += [
            "await leader within 20s",
            fault.replace("X", r.choice(["leader", "n2"])),
            f"advance {r.randrange(30, 900)}ms",
            repair,
            f"advance {r.randrange(400)}ms",
        ]
        lines += r.choice([[], [], ["load off"], [load()], ['propose n1 "add 2"', "advance 9ms"]])
    return "\n".join([*lines, ""])


def measures_of_load(events):
    clients = clients_of(events)
    # test_random_loads.py checks which outages without an end are incomplete.
    has_ended = all(is_served for _, _, is_served in clients[""].gaps())
    found = {
        name: (value, True if has_ended or name != "outage" else ANY)
        for name, (value, _) in ranges_of(clients).items()
    }
    del found["slowest_write"]  # test_random_loads.py checks it, with the writes that still wait
    return found


def catch_up(events, nodes, end):
    repair = [e for e in events if e.get("verb") in ("heal", "restart", "resume")][-1]
    after = next(e["seq"] for e in events if e["kind"] == "command" and e["seq"] > repair["seq"])
    goal = max(e["to"] for e in events if e["kind"] == "commit" and e["seq"] < after)
    applied = dict.fromkeys(nodes, 0)
    for e in events:
        if "applied" in e.get("state", {}):
            applied[e["node"]] = e["state"]["applied"]
        if e["seq"] >= after and min(applied.values()) >= goal:
            return e["at_us"] - repair["at_us"], True
    return end - repair["at_us"], False


def measures_of(lines):
    header, *events, _ = map(json.loads, lines)
    end = events[-1]["at_us"]
    start = [e for e in events if e["kind"] == "section"][-1]
    measured = events[start["seq"] :]
    commands = [e for e in measured if e["kind"] == "command"]

    def highest_term(some):
        return max(e.get("state", {}).get("term", 0) for e in some)

    return {
        **{
            f"await:{e['line']}": (after["at_us"] - e["at_us"], True)
            for e, after in itertools.pairwise(commands)
            if e["verb"] == "await"
        },
        **measures_of_load(events),
        "elections": (highest_term(events) - highest_term(events[: start["seq"]]), True),
        "catch_up": catch_up(events, header["nodes"], end),
        "messages": (sum(e["kind"] == "send" for e in measured), True),
    }


@pytest.mark.parametrize(
    ("engine", "runs"),
    [
        ("native", 3),
        pytest.param("native", 40, marks=pytest.mark.slow),
        *(
            pytest.param(name, 60, marks=[pytest.mark.slow, pytest.mark.long])
            for name in ("etcd.so", "hashicorp")
        ),
    ],
)
def test_every_measure_is_what_the_trace_shows(t, engine, runs):
    if engine != "native" and not Path(engine := f"{ROOT}/build/engines/{engine}").exists():
        pytest.skip(f"tools/engines has not built {Path(engine).name}")
    for seed in range(runs):
        text = random_scenario(seed)
        if engine.endswith("hashicorp"):  # or it reaches found/snapshot_reverts_applied_state
            text = text.replace("option snapshot_every 9\n", "")
        t.write(f"{seed}.scenario", text + 'note "the end"\n')
    t.wavetank("run", "--measure", "--engine", engine, ".").expect(0, out=f"{runs} passed")
    for seed in range(runs):
        given = {}
        for row in csv.DictReader(t.lines(f"out/measures/{seed}.csv")):
            unit = 1 if row["measure"] in ("unserved_writes", "elections", "messages") else 1000
            given[row["measure"]] = round(float(row["value"]) * unit), row["complete"] == "yes"
        given.pop("slowest_write", None)
        assert given == measures_of(t.lines(f"out/json/{seed}.trace.jsonl")), seed
