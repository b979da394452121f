"""All that the report of a failing draft suggests is applied: each repair passes, each line of a
hint parses, and each command is accepted."""

import re
import shlex
from pathlib import Path

import pytest
from rerun_changes import Files, changes_in

DRAFTS = Path(__file__).with_name("drafts.txt").read_text("utf-8").splitlines()


@pytest.mark.slow
@pytest.mark.parametrize("draft", DRAFTS, ids=range(1, len(DRAFTS) + 1))
def test_each_suggestion_works(t, draft):
    text = draft.replace("; ", "\n") + "\n"
    out = t.wavetank("run", t.write("x.scenario", text)).expect(1).out
    commands = re.findall(r"(?m)^  \w.*  wavetank (.*)", out)
    assert commands
    for command in commands:
        done = t.wavetank(*shlex.split(command))
        assert done.code < 2 and not done.err, done.story()
    line = re.search(r"line (\d+):", out)[1]
    hints = re.findall(r"write(?:, for instance)?: (.*)", out) + re.findall(
        r"try `(\w+ ?\w*)`", out
    )
    for hint in (x for x in hints if x != "advance"):  # that one names no line
        files = Files.of({"x.scenario": text})
        files.apply(f"with `{hint}` before line {line}")
        t.wavetank("check", t.write("hinted.scenario", files.texts()["x.scenario"])).expect(0)
    for change in changes_in(out):
        files = Files.of({"x.scenario": text})
        files.apply(change)
        path = t.write("changed.scenario", files.texts()["x.scenario"])
        t.wavetank("run", "--no-trace", *files.arguments, path).expect(0)
    print(f"{len(commands)} commands, {len(hints)} hints, {len(changes_in(out))} repairs")
