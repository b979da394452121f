"""Each sentence about the causes of a failure is true, and has a check (see proof_claims.py)."""

from pathlib import Path

import proof_claims
import pytest
import random_failures
from build_folder import PROGRAM, ROOT
from harness import check_none

pytestmark = pytest.mark.usefixtures("planted_bugs")

STALE_READ = Path(ROOT, "docs/examples/stale_read.scenario").read_text("utf-8")
CUT_LEADER = "cluster 3; bug read_unconfirmed; preset elected n3"
LUCKY_VOTE = (
    "cluster 5; bug vote_twice; seed 452; option election_timeout 150ms..230ms; "
    'option pre_vote on; elect n1; load "add 1" every 50ms; advance 100ms; '
    "link n1 <-> n3 loss 30%; advance 200ms; link n1 <-> n3 ok; advance 100ms; skew n4 +20ms; "
    "advance 60ms; snapshot n2; advance 60ms; pause n2; advance 60ms; resume n2; snapshot n2; "
    "advance 140ms; advance 300ms; isolate n1; advance 700ms"
)
TWO_VOTES = "cluster 3; bug vote_twice; timeout n1; timeout n2"
WRITE = 'propose n1 "add 1" as w; settle; expect w ok'
ONE_OF_TWO = f'{CUT_LEADER}; snapshot n2; isolate n3; elect n1; read n3 "get"'
PAUSED = f"cluster 2; elect n1; pause n2; {WRITE}; resume n2"
# The scenario, a true sentence of its report, and changes that each make the report false.
CASES = {
    "some faults": (
        ONE_OF_TWO,
        "with only 1 of its 2 faults:\n    5  isolate n3\n",
        [("its 2", "its 3"), ("5  isolate n3", "4  snapshot n2"), ("isolate n3", "isolate n1")],
    ),
    "one fault": (
        f'{CUT_LEADER}; isolate n3; elect n1; read n3 "get"',
        "It needs its only fault:\n",
        [("It needs its", "It fails in the same way without its"), ("It needs", "It needs badly")],
    ),
    "each fault": (
        "cluster 5; bug two_changes; preset elected n1; remove n2; remove n3",
        "It needs each of its 2 faults:\n",
        [("    5  remove n3\n", "")],
    ),
    "no fault": (
        f"{TWO_VOTES}; skew n3 +1ms; settle",
        "It fails in the same way without its only fault.\n",
        [("fails in the same way without its only fault.", "needs its only fault:\n    5  x")],
    ),
    "two ways": (
        f"cluster 3; elect n1; isolate n3; crash n2; {WRITE}",
        "It passes without line 3, or without line 4.\n",
        [("without line 4", "without line 2")],
    ),
    "a repair": (PAUSED, "It passes without lines 3 and 7", [("lines 3 and 7", "line 3")]),
    "a lucky seed": pytest.param(
        LUCKY_VOTE,
        "other seeds,\nso a line may only shift the timing:\n",
        [("with only 0 of 3", "with only 2 of 3"), ("  bug vote_twice\n", "")],
        marks=pytest.mark.slow,
    ),
    "the shortest form": pytest.param(
        STALE_READ,
        "Shortest form, one way to this failure:\n",
        [("  isolate n3\n", "")],
        marks=pytest.mark.slow,
    ),
}


def problems_of(t, text, report):
    return proof_claims.problems(PROGRAM, text, report, t.folder)


@pytest.mark.parametrize(("script", "sentence", "changes"), CASES.values(), ids=CASES)
def test_a_true_sentence_holds_and_a_false_one_is_refused(t, script, sentence, changes):
    text = script.replace("; ", "\n") + "\n"
    report = t.wavetank("run", t.write("x.scenario", text)).expect(1, out=sentence).out
    check_none(problems_of(t, text, report))
    for old, new in changes:
        assert old in report
        assert problems_of(t, text, report.replace(old, new)), (old, new)


@pytest.mark.slow
def test_the_causes_of_random_failures_hold(t):
    problems, proven = [], 0
    for seed in range(1, 61):
        text = random_failures.scenario(seed, "native").text()
        report = t.wavetank("run", "--no-trace", t.write("x.scenario", text)).out
        proven += "It passes without" in report
        problems += [f"seed {seed}: {x}" for x in problems_of(t, text, report)]
    check_none(problems)
    assert proven >= 8, "the sample has become narrow"
