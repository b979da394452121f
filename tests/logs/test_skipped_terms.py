"""A campaign in a much higher term shows that lines are missing."""

import json

import pytest

BEGINNING = """\
2025-03-01 02:00:00.000000 I | raft: a1 became candidate at term 3
2025-03-01 02:00:00.010000 I | raft: a1 became leader at term 3
"""


def imported(t, lines, *options):
    later = (f"2025-03-01 02:20:00.0{i}0000 I | raft: {line}\n" for i, line in enumerate(lines))
    t.write("a.txt", BEGINNING + "".join(later))
    return t.wavetank("import", *options, "a.txt")


@pytest.mark.parametrize("lines", [
    ["a1 became candidate at term 7", "a1 became leader at term 7"],
    ["b2 became candidate at term 7", "b2 became leader at term 7"],
    ["a1 became leader at term 7"],
    ["b2 became leader at term 7"],
    ["a1 is starting a new election at term 7", "a1 became candidate at term 8"],
], ids=str)  # fmt: skip
def test_the_duration_is_an_upper_bound(t, lines):
    wanted = ["ended within 19min 59s", "lines are missing for terms 4 to 6"]
    imported(t, lines).expect(0, out=wanted, not_out="ended after")
    report = json.loads(imported(t, lines, "--json").out)
    assert report["leaderships"][0]["skipped_terms"] == [4, 6]
    assert sum(period["duration_us"] for period in report["leader_unknown"]) > 19 * 60 * 10**6


@pytest.mark.parametrize("line", ["a1 became follower at term 7", "b2 became candidate at term 4"])
def test_no_line_is_missing_before_the_next_term_or_one_that_was_heard(t, line):
    imported(t, [line]).expect(0, out="ended after 19min 59s", not_out="lines are missing")
