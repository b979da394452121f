"""Both judges see an acknowledged write that is gone at the end, whatever Wavetank says."""

from pathlib import Path

import pytest
from client_history import judge_last_answers
from lost_writes import judge_lost_writes
from recoveries import review_recoveries
from stored_trace import read_trace

WRITTEN = 'cluster 3; elect n1; propose n1 "add 5"; converge; backup n1 as b; crash all'
EARLY = (
    'cluster 3; bug applies_ahead; option waive "applies_uncommitted reply_before_commit"; '
    'preset elected n1; cut n1 -> n3; hold disk n1; hold n1 -> n2; propose n1 "add 1"'
)


@pytest.mark.parametrize(
    ("script", "is_lost"),
    [
        (f"{WRITTEN}; restart all wiped", True),
        (f"{WRITTEN}; restart all wiped accepting loss", False),
        (f"{WRITTEN}; restart n1 n2 wiped", False),
        (f"{WRITTEN}; restart all wiped; crash all; restart all from b", False),
        (f"{EARLY}; cut n1 -> n2; crash n1; restart n1", True),
        (f"{EARLY}; crash n1; restart n1", False),
    ],
)
def test_the_judges_agree_with_wavetank(t, script, is_lost):
    t.wavetank("run", t.write("x.scenario", script.replace("; ", "\n"))).expect(int(is_lost))
    trace = read_trace(Path(t.path("out/json/x.trace.jsonl")))
    trace.events = [event for event in trace.events if event["kind"] != "violation"]
    trace.footer["result"] = "passed"
    trace = review_recoveries(trace).trace
    assert bool(judge_lost_writes(trace)) == is_lost
    assert bool(judge_last_answers(trace)) == is_lost
