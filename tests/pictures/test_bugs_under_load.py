"""A picture must not assume an order of events that only a correct Raft keeps.

So the run of each planted bug goes on under a load, and is drawn in every format."""

import re
from pathlib import Path

import pytest
from harness import ROOT, bugs_that_can_be

pytestmark = pytest.mark.usefixtures("planted_bugs")

FORMATS = [
    ["--text", "--svg", "--mermaid", "--plantuml", "--html", "--timeline", "--logs", "--prepare"],
    ["--svg", "--for", "slide"],
    ["--summary", "--text", "--svg", "--mermaid", "--plantuml"],
]
LOADS = {
    "unnamed": 'load "add 1" every 40ms\n',
    "named": 'load web "add 1" every 40ms timeout 150ms\nload bob read "get" every 70ms\n',
}
GOING_ON = """advance 250ms
propose leader "add 1"
isolate leader
advance 700ms
heal
advance 300ms
"""


def continued(bug, load, is_loaded_at_once):
    """The bug's own scenario without its other expectations, and then a cut under load."""
    text = Path(ROOT, f"scenarios/bugs/{bug}.scenario").read_text("utf-8")
    text = re.sub(r"^ *(expect (?!violation)|uses |tests ).*\n", "", text, flags=re.M)
    text = text.replace("\nbug ", "\ntolerant\nbug ", 1)
    if not is_loaded_at_once:
        return text + load + GOING_ON
    text = re.sub(r"^section .*\n", rf"\g<0>{load}advance 170ms\n", text, count=1, flags=re.M)
    return text + GOING_ON


def test_an_answer_before_the_messages_of_its_write_is_drawn(t):
    text = 'cluster 3\nbug applies_ahead\npreset elected n1\nload "add 1" every 40ms\n'
    text += 'advance 200ms\nexpect violation "monotonic applied"\npropose n1 "add 1"\n'
    path = t.write("x.scenario", text)
    t.wavetank("run", "--text", "--svg", "--mermaid", "--report", path).expect(0, out="client told")


@pytest.mark.slow
@pytest.mark.parametrize(("load", "is_loaded_at_once"), [("unnamed", False), ("named", True)])
def test_the_continued_run_of_each_bug_is_drawn_in_every_format(t, load, is_loaded_at_once):
    bugs = bugs_that_can_be(t)
    for bug in bugs:
        t.write(f"stories/{bug}.scenario", continued(bug, LOADS[load], is_loaded_at_once))
    ran = t.wavetank("run", "-q", "--keep-going", "--report", "stories")
    assert ran.code in (0, 1), ran.story()

    traces = [x.read_text("utf-8") for x in Path(t.folder, "out/json").rglob("*.trace.jsonl")]
    assert len(traces) == len(bugs)
    assert sum("advance 700ms" in x.partition("\n")[2] for x in traces) > 0.9 * len(bugs)
    for options in FORMATS:
        t.wavetank("render", "-q", *options, "out/json").expect(0)
