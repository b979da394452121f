"""What a client is told if an engine without `answers` refuses its write."""

import json

import pytest
from harness import ROOT

ENGINE = f"python3 -S {ROOT}/tests/engines/scripted_engine.py script.json"
TRACE = "out/json/x.trace.jsonl"
FILES = ["own_files", "syncs"]
ERROR = {"do": "storage_error", "op": "write"}


def refuse(t, can, actions, why, outcome):
    answer = {"do": actions, "refused": why}
    script = {"greeting": {"can": ["storage_errors", *can]}, "answers": [answer]}
    t.write("script.json", json.dumps(script))
    text = 'cluster 1\ntolerant\ndisk n1 error write\npropose n1 "add 1" as w\n'
    text += f"expect w {outcome}\n"
    t.wavetank("run", "--engine", ENGINE, t.scenario("x.scenario", text)).expect(0)


@pytest.mark.parametrize(
    ("can", "actions", "why", "outcome"),
    [
        pytest.param([], [ERROR], "disk_failed", "timeout", id="it names its disk"),
        pytest.param([], [], "timeout", "timeout", id="it does not know"),
        pytest.param([], [ERROR], "cannot save", "failed", id="its store has saved nothing"),
        pytest.param(FILES, [ERROR], "cannot save", "timeout", id="a sync has failed"),
        pytest.param(FILES, [], "log_full", "failed", id="no sync has failed"),
        pytest.param([*FILES, "answers"], [ERROR], "cannot save", "failed", id="it promises"),
    ],
)
def test_a_write_that_may_take_effect_has_not_failed(t, can, actions, why, outcome):
    refuse(t, can, actions, why, outcome)
    events = map(json.loads, t.lines(TRACE))
    assert [e["answer"] for e in events if e.get("kind") == "response"] == [why]
