"""A reason ends with its request's answer, and what has ended stands in the past tense."""

import subprocess
import sys

import checker
import pytest
from build_folder import built
from harness import check_none
from hosted_library import built_engine
from python_templates import another

WRITE = 'propose n1 "add 1"'
FAULT_AFTER_ANSWER = (
    "cluster 3; elect n1; converge; add n2 as again; partition n1 | n2 n3; "
    "await again ok within 100ms"
)
SLOW_NEWCOMER = (
    f"cluster 3; spare n4; elect n1; {WRITE}; converge; link n1 <-> n4 latency 400ms..450ms; "
    "add n4 as join; await join ok within 3s"
)
REMOVED_UNAWARE = (
    "cluster 4; elect n1; converge; cut n1 -> n4; remove n4 as out; await out ok within 1s; "
    'load "add 1" every 50ms; advance 2s; expect elections at most 1'
)
FAR_APART = (
    "cluster a b c; site us a; site eu b; site ap c; option us <-> eu latency 160ms..170ms; "
    "option ap <-> others latency 200ms..220ms; await leader within 2s"
)
SMALL_BATCHES = (
    "cluster 3; option batch_max {}; option pipeline_max {}; option latency 10ms..12ms; elect n1; "
    f"crash n3; repeat 80; {WRITE}; end; converge; restart n3; "
    "await n3 applied at least 81 within 300ms"
)
SLOW_LINK = (
    f"cluster 3; elect n1; link n1 -> others latency 80ms; hold disk n3; {WRITE}; "
    "await n3 durable 2 within 110ms"
)
LATE_HEARTBEAT = (
    f"cluster 3; elect n1; isolate n3; {WRITE}; settle; crash n2; heal; timeout n3; settle; "
    "await leader within 10s"
)

# The scenario, what its reason says, and what it does not.
REASONS = {
    "a fault after the answer": (FAULT_AFTER_ANSWER, ["returned 'already_member'"], ["partition"]),
    "the same for a wait for members": (
        "cluster 3; tolerant; spare n4; elect n1; converge; remove n4; crash n3; "
        "await n1 config n1 n2 within 100ms",
        ["returned 'unknown_node'"],
        ["crash n3", "is down"],
    ),
    "the same for each alternative": (
        'cluster 3; elect n1; converge; add n2 as a; propose n2 "add 1" as b; isolate n1; '
        "await a ok or b ok within 100ms",
        ["Request 'a'", "Request 'b'"],
        ["isolate", "cut"],
    ),
    "the same for a success that was not expected": (
        f"cluster 3; elect n1; {WRITE} as w; settle; disk n3 fail; advance 9ms; expect w failed",
        ["n1 committed entry 2"],
        ["disk n3"],
    ),
    "a message that arrives after the answer": (
        SLOW_NEWCOMER,
        ["The AppendEntries to n4 was still in flight (link latency, line 6)."],
        ["slowed", "refuse"],
    ),
    "a fault that has ended since the answer": (
        'cluster 3; crash n2 n3; propose n1 "add 1" as is; restart all; await is ok within 1s',
        ["Request 'is' to", "n2 and n3 were down (line 2)", "Only n1 was left to vote"],
        ["leads", "try `"],
    ),
    "nothing has happened since the answer": (
        f"cluster 3; crash n2 n3; {WRITE} as w; expect w ok",
        ["n2 and n3 are down (line 2)"],
        [],
    ),
    "a user's words keep their tense": (
        'cluster 3; tolerant; app kv; crash n2 n3; propose n1 "put it is"; advance 5ms; '
        "expect n1 last 1",
        ["'put it is'"],
        [],
    ),
    "a fault from before the request": (
        "cluster 5; option pre_vote on; preset elected n1; shutdown n1; advance 800ms; "
        'restart n1; advance 200ms; read n1 "get" index as it; await it ok within 2ms',
        ["Request 'it' waits on n1"],
        ["shutdown"],
    ),
    "a removal that is known by now": (REMOVED_UNAWARE, ["n4 still took itself"], ["takes"]),
    "a term that is over": (FAR_APART, ["the others were already in term 7"], []),
    "small batches take most of the time": (
        SMALL_BATCHES.format(1, 1),
        ["with one entry in each round trip (option batch_max, line 2) (option pipeline_max"],
        ["crash n3"],
    ),
    "several batches travel at once": (
        SMALL_BATCHES.format(2, 2),
        ["with 2 entries in each message"],
        ["crash n3"],
    ),
    "a command needs a leader": (
        "cluster 3; option check_quorum on; elect n1; crash n2 n3; advance 1s; remove n3",
        ["Why it waits", "n2 and n3 are down (line 4)", "a quorum is 2 of 3"],
        [],
    ),
}


def reason_of(t, script, *options):
    """The first paragraph of reasons, after the checker of claims has found the run's true."""
    name = t.write("x.scenario", script.replace("; ", "\n") + "\n")
    report = t.wavetank("run", *options, name).expect(1).out
    check_none(checker.problems(built("tests/print_claims"), [t.path("out/json/x.trace.jsonl")]))
    reason = next(x for x in report.split("\n\n") if x.startswith("Why it"))
    return reason.partition("\nIt passes without")[0]


@pytest.mark.parametrize("name", REASONS)
def test_a_reason_is_about_its_period(t, name):
    script, said, unsaid = REASONS[name]
    reason = reason_of(t, script)
    assert all(x in reason for x in said) and not any(x in reason for x in unsaid), reason


@pytest.mark.parametrize(
    ("script", "old", "new"),
    [
        (FAULT_AFTER_ANSWER, "n3.", "n3. `partition n1 | n2 n3` (line 5) lasted 100ms."),
        (FAULT_AFTER_ANSWER, "n3.", "n3. n1 was cut off from n2 and n3 (cut, line 5)."),
        (SLOW_NEWCOMER, "was still", "is still"),
        (
            SLOW_NEWCOMER,
            "6).",
            "6). `link n1 <-> n4 latency 400ms..450ms` (line 6) had slowed the messages from n4 "
            "to n1.",
        ),
        (
            SLOW_NEWCOMER,
            "6).",
            '6). n4 refused AppendEntries with the reason "its log lacks the previous entry".',
        ),
        (REMOVED_UNAWARE, "took", "takes"),
        (FAR_APART, "were already", "are already"),
        (SLOW_LINK, "from n1 to n3", "from n3 to n1"),
    ],
)
def test_the_checker_takes_the_period_from_the_trace(t, script, old, new):
    """It refutes the words even if their line says that it is about the end of the run."""
    reason_of(t, script)
    trace = t.path("out/json/x.trace.jsonl")
    ((reason, *_),) = checker.paragraphs_of(built("tests/print_claims"), [trace])
    line = [x for x in reason["lines"] if old in x["text"]][-1]
    line.update(text=line["text"].replace(old, new), as_of=len(t.lines(trace)) - 2)
    kinds = {x.kind for _, _, x in checker.claims_of(trace, [reason]) if not x.holds}
    assert kinds and "unknown" not in kinds


@pytest.mark.slow
def test_a_removal_that_counts_only_when_it_is_applied_is_named(t):
    script = (
        "cluster 4; option check_quorum on; elect n1; converge; crash n3 n4; remove n4 as less; "
        "await less ok within 1s"
    )
    reason = reason_of(t, script, "--engine", built_engine("etcd", "etcd.so"))
    assert "n1 and n2 have the removal of n4 (2@1) in their logs, but in this engine" in reason


@pytest.mark.slow
def test_a_timer_that_has_stopped_is_not_said_to_be_restarted(t):
    t.wavetank("new", "--engine", "c", "mine").expect(0)
    source, restart = t.read("mine/raft.c"), "if (r->role == RAFT_LEADER)\n            r->io->wait("
    assert source.count(restart) == 1
    t.write("mine/raft.c", source.replace(restart, "if (0)\n            r->io->wait("))
    subprocess.run(["make", "-s", "CFLAGS=-O0"], cwd=t.path("mine"), check=True)
    reason = reason_of(t, LATE_HEARTBEAT, "--engine", "mine/mine.so")
    assert "The election timer of n1 never fired" in reason and "restart" not in reason
    t.wavetank("check", "--quiet", "--engine", "mine/mine.so").expect(
        1, out=["wrong   deposed", "has not started its election timer"]
    )


@pytest.mark.slow
def test_a_candidate_with_a_quorum_is_not_said_to_lack_entries(t):
    program = another(t, "2 * len(self.votes) <= len(self.voters)", "len(self.votes) < 3")
    script = (
        "cluster 3; partition n3 | n1 n2; timeout n1; deliver n1 -> n2; deliver n2 -> n1; "
        "pause n2; settle; expect n1 leader"
    )
    reason = reason_of(t, script, "--engine", f"{sys.executable} {program}")
    assert "n1 has the votes of a quorum (n1 and n2) in term 1, but has not become" in reason
    assert "cannot win" not in reason
