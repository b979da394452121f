"""The report of a restart that loses entries tells what a crash has done to the disk."""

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


def test_a_torn_write_is_named_although_the_crash_first_resets_a_connection(t):
    script = (
        'cluster 3; option network tcp; elect n1; propose n1 "add 1"; settle; cut n1 -> n2; '
        'propose n1 "add 2"; advance 20ms; torn crash n1; restart n1; expect n1 last 3'
    )
    path = t.write("x.scenario", script.replace("; ", "\n") + "\n")
    t.wavetank("run", path).expect(1, out="its crash tears a write (line 9)")


def test_an_unsynced_file_is_named_although_the_crash_first_resets_a_connection(t):
    script = (
        "cluster 3; option network tcp; elect n1; cut n1 -> n2; "
        'propose n1 "add 1"; settle; crash n1; restart n1'
    )
    path = t.write("x.scenario", script.replace("; ", "\n") + "\n")
    engine = "--engine", built("tests/engines/own_files/own_files.so")
    result = t.wavetank("run", *engine, path, env={"STORE_BUG": "no_sync"}).expect(1)
    assert '"op":"reset"' in t.read("out/json/x.trace.jsonl")
    assert 'Its file "log" was unsynced' in " ".join(result.out.split())
