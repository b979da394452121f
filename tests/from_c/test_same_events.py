"""A scenario file and the same story told in C leave the same events.

The C program does not announce its sections, commands and expectations, so the events have other
numbers and causes.  Everything else must be equal.
"""
import json
import subprocess

import pytest
from build_folder import ROOT, built, has_target

SCENARIO = "scenarios/partitions/partitioned_leader_steps_down.scenario"
TRACE = "json/partitions/partitioned_leader_steps_down.trace.jsonl"


def events(path):
    with open(path, encoding="utf-8") as file:
        records = [json.loads(line) for line in file]
    numbers = ("seq", "cause", "causes", "section", "line")
    return [{name: value for name, value in record.items() if name not in numbers}
            for record in records[1:-1] if record["kind"] not in ("section", "command", "expect")]


def test_a_program_in_c_leaves_the_events_of_the_scenario(t):
    if not has_target("docs/partitioned_leader"):
        pytest.skip("Check is not installed")
    from_c = t.path("from_c.jsonl")
    subprocess.run([built("docs/partitioned_leader"), from_c], check=True)
    t.wavetank("run", SCENARIO, "--out", t.folder, cwd=ROOT).expect(0)
    told, written = events(from_c), events(t.path(TRACE))
    assert len(written) > 75, "the scenario leaves hardly any event"
    assert told == written
