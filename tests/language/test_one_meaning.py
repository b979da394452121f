"""A line means the same in every file: also under `tolerant`, and in a finding."""

import json
import re
from pathlib import Path

import pytest
from harness import ROOT

ELECTED = "cluster 3; spare n4; preset elected n1; "
SLOW_WRITES = "cluster 1; option disk_latency 50ms; preset elected n1; "
# A semicolon ends a line.  Each has its exit code.
STORIES = {
    "a second change is sent again": (
        ELECTED + "add n4 learner; remove n3; settle; expect n1 config n1 n2 learners n4", 0),
    "a write waits for a slow disk": (
        ELECTED + 'disk all slow 300ms; propose n1 "add 1" as w; await w ok within 50ms', 1),
    "a wait for equal members goes on to the end of the log": (
        ELECTED + 'propose n1 "add 7"; await all applied equal within 1s; expect n3 state "7"', 0),
    "a timeout is no refusal": (
        ELECTED + 'propose n1 "add 1" as w; crash n1; expect w refused', 1),
    "an error is no success": (
        'cluster 1; app bank; elect n1; propose n1 "deposit a 1" as w; settle; expect w ok', 1),
    "a missing leader has no term": ("cluster 3; expect not leader term 1", 1),
    "a number in a condition names a message": (
        "cluster 3; timeout n1; expect message #9", 1),
    "a running node is restarted": (ELECTED + "restart n1; expect n1 follower", 0),
}  # fmt: skip
OPENINGS = {"tolerant": "tolerant", "finding": "# Cause for --known: Election Safety"}


def run(t, name, text):
    result = t.wavetank("run", t.scenario(f"{name}.scenario", text.replace("; ", "\n") + "\n"))
    lines = [json.loads(line) for line in t.lines(f"out/json/{name}.trace.jsonl")]
    return result, [line for line in lines if line.get("kind", "section") != "section"]


@pytest.mark.parametrize("opening", OPENINGS)
@pytest.mark.parametrize("story", STORIES)
def test_a_line_does_the_same(t, story, opening):
    text, code = STORIES[story]
    plain, plain_events = run(t, "plain", f"# nothing; {text}")
    other, other_events = run(t, "other", f"{OPENINGS[opening]}; {text}")
    plain.expect(code)
    other.expect(code)
    assert plain_events == other_events


@pytest.mark.parametrize(
    "lines",
    [
        'propose n1 "add 1" as w; expect w ok',
        'propose n1 "add 1" as w; propose n1 "add 2" as v; note "both"; expect w ok and v ok',
        'propose n1 "add 1" as w; crash n1; restart n1; expect n1 last 2',
        'propose n1 "add 1" as w; note "it takes 50 ms"; never w ok within 49ms',
        'propose n1 "add 1" as w; propose n1 "add 2"; advance 10ms; expect w pending',
    ],
)
def test_the_write_of_a_request_takes_its_time_only_if_time_runs_next(t, lines):
    run(t, "x", SLOW_WRITES + lines)[0].expect(0)


def test_the_write_of_the_last_line_is_durable(t):
    _, events = run(t, "x", SLOW_WRITES + 'propose n1 "add 1" as w')
    assert events[-1]["kind"] == "response"


@pytest.mark.usefixtures("planted_bugs")
def test_a_finding_fails_again_once_its_changes_have_names(t):
    """The step of docs/reference/upgrading.md."""
    path = Path(ROOT, "tests/compat/frozen/a45fecb/killed/1/election_safety-845f2c.scenario")
    stored = path.read_text("utf-8")
    change = r"(?m)^ *(add|promote|demote|remove|reconfigure|leave) .*"
    named = re.sub(change, r"\g<0> as c", stored)
    bug = "--bug", "vote_twice"
    t.wavetank("run", *bug, t.scenario("stored.scenario", stored)).expect(0)
    t.wavetank("run", *bug, t.scenario("named.scenario", named)).expect(1, out="Election Safety")
