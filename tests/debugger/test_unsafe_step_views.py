"""The page, the diagram, the summary and the debugger each tell an unsafe step once."""

from pathlib import Path

import pytest
from debugger_runs import frame
from harness import needs_bugs
from page_data import page_run

TRACE = "out/json/x.trace.jsonl"


@pytest.mark.slow
def test_each_view_tells_the_step_once(t):
    needs_bugs(t)
    x = t.scenario("x.scenario", "cluster 4\nelect n1\n")
    t.wavetank("run", "--bug=half_is_quorum", x).expect(1)
    t.wavetank("page", "--out", "x.html", TRACE).expect(0)
    views = [
        page_run(Path(t.path("x.html")))["reason"][1],
        t.wavetank("render", "--text", TRACE).expect(0).out,
        t.wavetank("render", "--text", "--summary", TRACE).expect(0).out,
        frame(t, 200, "", TRACE).partition("This step breaks a rule")[2],
    ]
    for view in views:
        assert view.count("n1 becomes leader of term 1 with the votes") == 1, view
        assert "no other check" not in view, view
