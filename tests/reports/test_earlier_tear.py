"""A restart that loses entries tells of a write that an earlier crash has torn."""

import re

from harness import built

SCRIPT = (
    'cluster 3; elect n1; hold disk n2; propose n1 "add 1"; settle; crash n2; release disk n2; '
    'restart n2; converge; isolate n1; elect n2; heal; converge; isolate n2; propose n2 "add 2"; '
    "elect n3; heal; converge; shutdown n2; restart n2"
)


def test_the_report_names_the_earlier_crash(t):
    path = t.write("x.scenario", SCRIPT.replace("; ", "\n") + "\n")
    engine = "--engine", built("tests/engines/own_files/own_files.so")
    reports = (
        t.wavetank("run", *engine, "--seed", str(seed), path, env={"STORE_BUG": "off_by_one"}).out
        for seed in range(1, 13)
    )
    told = r'Earlier, its crash at E\d+ \(line 6\) kept only \d+ of the \d+ unsynced bytes .* "log"'
    assert any(re.search(told, " ".join(out.split())) for out in reports)
