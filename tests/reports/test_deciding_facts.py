"""A reason names what has decided the failure, within one period and for one leader."""

import checker
import pytest
from build_folder import built
from deciding_fact_stories import (
    HEALED_MINORITY,
    LATE_ANSWERS,
    LATE_VOTES,
    LOST_ANSWER,
    REASONS,
    SNAPSHOTS,
    WRITE,
)
from harness import check_none
from hosted_library import built_engine


def reasons_of(t, script, *options):
    """The paragraphs of reasons, after the checker of claims has found them true."""
    name = t.write("x.scenario", script.replace("; ", "\n") + "\n")
    report = t.wavetank("run", *options, name).expect(1).out
    check_none(checker.problems(built("tests/print_claims"), [t.path("out/json/x.trace.jsonl")]))
    return "\n".join(x for x in report.split("\n\n") if x.startswith(("Why it", "The request")))


def false_kinds(t, old, new):
    """Of the claims of the last run's first reason, with other words."""
    trace = t.path("out/json/x.trace.jsonl")
    ((reason, *_),) = checker.paragraphs_of(built("tests/print_claims"), [trace])
    line = [x for x in reason["lines"] if old in x["text"]][-1]
    line["text"] = line["text"].replace(old, new)
    return {x.kind for _, _, x in checker.claims_of(trace, [reason]) if not x.holds}


@pytest.mark.parametrize("name", REASONS)
def test_a_reason_names_what_has_decided(t, request, name):
    script, said, unsaid = REASONS[name]
    if "; bug " in script:
        request.getfixturevalue("planted_bugs")
    reason = reasons_of(t, script, "-q")  # reruns would clear some faults
    assert reason and all(x in reason for x in said), reason
    assert not any(x in reason for x in unsaid), reason


@pytest.mark.slow
def test_a_node_that_has_the_commit_waits_for_its_disk(t):
    script = (
        f'cluster 3; elect n1; crash n3; {WRITE}; propose n1 "add 2"; advance 200ms; snapshot n1; '
        'restart n3; disk n3 slow 700ms; await n3 state "3" within 500ms'
    )
    reason = reasons_of(t, script, "--engine", built_engine("hashicorp", "hashicorp.so"))
    assert "but is still writing to its disk" in reason and "has not learned" not in reason


@pytest.mark.slow
@pytest.mark.parametrize(
    "end",
    [
        "deliver n2 -> n3; expect n3 vote n2",
        "settle; expect n3 vote n2",
        'settle; propose n2 "add 1" as w; settle; expect w ok',
    ],
)
def test_a_vote_is_refused_by_a_declared_behavior(t, end):
    script = f"cluster 3; elect n1; isolate n1; timeout n2; {end}"
    reason = reasons_of(t, script, "--engine", built_engine("hashicorp", "hashicorp.so"))
    assert "in this engine a node gives no vote while it knows a leader" in reason
    assert "line 3" not in reason


OLD_LATENCY = REASONS["an old `link n1 -> n3 latency 90ms` and a new contact"][0]
OLD_CUT = REASONS["an old `cut n1 -> n3` and a new contact"][0]
NEXT = "n3 waits for the next heartbeat of n1"


@pytest.mark.parametrize(
    ("script", "old", "new"),
    [
        (
            OLD_LATENCY,
            NEXT,
            "`link n1 -> n3 latency 90ms` (line 3) slowed the messages from n1 to n3",
        ),
        (OLD_CUT, NEXT, "`cut n1 -> n3` (line 3) made n3 miss an AppendEntries from n1"),
        (LATE_VOTES, "n4 has a slow link with n5 (line 15)", "n1 cannot reach n5 (cut, line 3)"),
        (LATE_ANSWERS.format("600ms"), "at 535ms", "at 985ms"),
        (SNAPSHOTS, "receive 19", "receive 21"),
        (HEALED_MINORITY, " from 1.54s to 2.54s", ""),
        ("cluster 2; isolate n1; await leader within 1s", "(n1 | n2)", "(n1 | n1)"),
        ("cluster 3; elect n1; isolate n1; await no leader within 1s", "n2 and", "n1 and"),
        (LOST_ANSWER + "settle; expect w ok", "answer of n1", "answer of n2"),
        (LOST_ANSWER + "settle; expect w ok", "line 4", "line 5"),
    ],
)
def test_the_checker_refutes(t, script, old, new):
    reasons_of(t, script)
    kinds = false_kinds(t, old, new)
    assert kinds and "unknown" not in kinds
