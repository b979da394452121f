"""The debugger says what a recording or an imported log leaves open."""

import re

from harness import ROOT, Case
from recorded import record
from screens import last_frame


def why_at_the_end(t: Case, excerpt: str) -> str:
    t.wavetank("import", f"{ROOT}/tests/logs/excerpts/{excerpt}.log").expect(0)
    trace = "out/imported.trace.jsonl"
    last = sum('"seq":' in line for line in t.lines(trace))
    return t.wavetank("replay", "--step", trace, stdin=f"g {last}\n:why\n").expect(0).out


def test_why_gives_the_view_of_a_server_that_ends_without_a_leader(t: Case) -> None:
    said = why_at_the_end(t, "two_time_zones")
    assert "This is only the view of oak: the logs do not show whether the cluster has" in said


def test_why_names_no_wait_if_the_logs_end_with_a_leader(t: Case) -> None:
    said = why_at_the_end(t, "nonvoter_wins")
    assert "Causes" in said and "Why it waits" not in said


def test_the_screen_marks_entries_that_were_not_recorded(t: Case) -> None:
    running = {"state": {"term": 7, "last": "100@7", "commit": 0}}
    events = [("a", "restart", running), ("b", "restart", running)]
    events += [("b", "append", {"entries": ["101@7 noop"]})]
    shown = last_frame(t, (100, 24), ":goto 3\r", record(t, events, "ab"))
    logs = dict(re.findall(r"(?m)^([ab]) .* 0\*? +(\?.*?)\*?$", shown))
    assert logs == {"a": "? up to 100@7", "b": "? (101@7)"}, shown
