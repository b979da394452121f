"""wavetank run --seeds A..B reports the seeds that fail."""

import json
import re

import pytest
from harness import check

ANY_LEADER = "cluster 3\nawait leader within 5s\n"
FLAKY = ANY_LEADER + "expect not n1 leader\n"


@pytest.mark.slow
def test_the_listed_seeds_are_those_that_fail_alone(t):
    t.write("x.scenario", FLAKY)
    failing = [n for n in range(3, 15) if t.wavetank("run", "-s", str(n), "x.scenario").code]
    check(0 < len(failing) < 10, failing)
    summary = f"{len(failing)} of 12 seeds failed: {', '.join(map(str, failing))}\n"
    out = t.wavetank("run", "--seeds", "3..14", "x.scenario").expect(1, out=summary).out
    check([int(n) for n in re.findall(r"^  seed (\d+): line 3", out, re.M)] == failing, out)
    check(json.loads(t.lines("out/json/x.trace.jsonl")[0])["seed"] == failing[0], "wrong trace")


def test_a_long_list_is_cut_and_counted(t):
    t.write("x.scenario", "cluster 1\nexpect n1 term 9\n")
    t.wavetank("run", "--seeds", "1..1005", "--no-trace", "--junit", "j.xml", "x.scenario").expect(
        1, out=["9, 10, ...", "and 5 more", "x.scenario --seed 1 --at"]
    )
    check("1005 of 1005 seeds failed" in t.read("j.xml"), "JUnit lacks the seeds")


def test_both_ends_of_the_range_are_run(t):
    t.write("x.scenario", ANY_LEADER)
    for first in 0, 2**64 - 3:
        t.wavetank("run", "--seeds", f"{first}..{first + 2}", "x.scenario").expect(
            0, out="holds with 3 seeds"
        )


def test_a_wrong_range_is_refused(t):
    t.write("x.scenario", ANY_LEADER)
    for seeds in "5..4", "7", "1-9", "..3", "1..", f"1..{2**64}":
        t.wavetank("run", "--seeds", seeds, "x.scenario").expect(2, err="A..B")
    t.wavetank("run", "--seeds", "1..2", "-s", "1", "x.scenario").expect(2, err="combined")
