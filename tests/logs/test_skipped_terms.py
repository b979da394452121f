"""A campaign in a much higher term, or a leader that is in one, shows that lines are missing."""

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


@pytest.mark.parametrize(("line", "terms"), [
    ("a1 [term: 7] ignored a MsgAppResp message with lower term from b2 [term: 3]", "terms 4 to 6"),
    ("a1 [term: 7] received a MsgVote message with higher term from b2 [term: 8]", "terms 4 to 6"),
    ("a1 [term: 4] ignored a MsgApp message with lower term from b2 [term: 2]", "term 4,"),
    ("a1 no leader at term 7; dropping proposal", "terms 4 to 6"),
])  # fmt: skip
def test_a_leader_that_is_in_a_higher_term_already_has_ended_earlier(t, line, terms):
    wanted = ["ended within 19min 59s: a1 was in the higher term", f"lines are missing for {terms}"]
    imported(t, [line]).expect(0, out=wanted, not_out=["ended after", "saw the higher term"])
    report = json.loads(imported(t, [line], "--json").out)
    assert sum(period["duration_us"] for period in report["leader_unknown"]) > 19 * 60 * 10**6


def test_a_leader_that_hears_of_a_higher_term_ends_then(t):
    heard = "a1 [term: 3] received a MsgVote message with higher term from b2 [term: 4]"
    imported(t, [heard, "a1 became follower at term 4"]).expect(
        0, out="ended after 20min 0s", not_out="lines are missing"
    )
