"""An engine with the capability `answers` ends its writes itself, and is held to what it says."""

import json
import subprocess
from pathlib import Path
from typing import Any

import pytest
from engine_answers import DONE, PROPOSE, WRITE, refuse
from go_projects import go, replace
from harness import ROOT, Case, Result
from scripted import append, noop, play, save, step

Step = tuple[str, dict[str, Any]] | str
# n1 is the only voter, so it can commit by itself.
LEADS: list[Step] = [
    "cluster 2",
    "spare n2",
    step("n1", save(1, "n1"), append(1, noop(1)), role="leader", leader="n1", commit=1),
]
APPENDS = step("n1", append(2, WRITE), command=PROPOSE)
COMMITS = step("n1", commit=2)


def answering(t: Case, *steps: Step) -> Result:
    result: Result = play(t, steps, can=["answers"], synchronous_writes=True)
    return result


def broken_rule(t: Case) -> str:
    events = map(json.loads, t.lines("out/json/x.trace.jsonl"))
    (rule,) = (str(e["rule"]) for e in events if e.get("kind") == "violation")
    return rule


@pytest.mark.parametrize("done", [DONE, DONE | {"index": 2}])
def test_a_write_is_pending_until_the_engine_answers(t: Case, done: dict[str, Any]) -> None:
    steps = [APPENDS, COMMITS, "expect write pending", step("n1", done), 'expect write ok "5"']
    answering(t, *LEADS, *steps).expect(0)


def test_without_the_capability_wavetank_answers(t: Case) -> None:
    steps = [*LEADS, APPENDS, COMMITS, 'expect write ok "5"']
    play(t, steps, synchronous_writes=True).expect(0)


@pytest.mark.slow
def test_a_success_may_precede_the_report_of_its_commit(t: Case) -> None:
    steps = [APPENDS, step("n1", DONE), "expect write pending", COMMITS, 'expect write ok "5"']
    answering(t, *LEADS, *steps).expect(0)


@pytest.mark.parametrize("why", ["timeout", "disk_failed"])
@pytest.mark.slow
def test_an_unknown_outcome_promises_nothing(t: Case, why: str) -> None:
    steps = [APPENDS, step("n1", refuse(why)), "expect write timeout", COMMITS]
    answering(t, *LEADS, *steps, 'expect n1 state "5"').expect(0)


@pytest.mark.slow
def test_a_client_may_watch_the_log_after_an_unknown_answer(t: Case) -> None:
    def watching(*steps: Step) -> Result:
        result: Result = play(t, steps, can=["answers", "watch_unknown"], synchronous_writes=True)
        return result

    unknown = step("n1", refuse("timeout"))
    watching(
        *LEADS, APPENDS, unknown, "expect write pending", COMMITS, 'expect write ok "5"'
    ).expect(0)
    watching(*LEADS, APPENDS, unknown, "crash n1", "expect write timeout").expect(0)
    watching(*LEADS, step("n1", command=PROPOSE), unknown, "expect write timeout").expect(0)
    watching(*LEADS, APPENDS, step("n1", refuse("log_full")), COMMITS).expect(1, out="acknowledged")


def test_a_crash_ends_a_write_as_unknown(t: Case) -> None:
    answering(t, *LEADS, step("n1", command=PROPOSE), "crash n1", "expect write timeout").expect(0)


@pytest.mark.slow
def test_a_definite_failure_is_the_outcome(t: Case) -> None:
    steps = [step("n1", command=PROPOSE), step("n1", refuse("log_full"))]
    answering(t, *LEADS, *steps, "expect write failed and write refused log_full").expect(0)


@pytest.mark.parametrize(
    ("rule", "steps"),
    [
        ("library_confirms_uncommitted", [step("n1", DONE, command=PROPOSE)]),
        ("library_names_other_index", [APPENDS, COMMITS, step("n1", DONE | {"index": 1})]),
        ("library_failure_takes_effect", [APPENDS, step("n1", refuse("log_full")), COMMITS]),
        ("library_failure_takes_effect", [APPENDS, COMMITS, step("n1", refuse("log_full"))]),
        (
            "library_failure_takes_effect",
            [
                step("n1", command=PROPOSE, refused="log_full"),
                step("n1", append(2, WRITE), commit=2),
            ],
        ),
    ],
)
def test_a_false_answer_is_a_violation(t: Case, rule: str, steps: list[Step]) -> None:
    answering(t, *LEADS, *steps).expect(1, out='Invariant "acknowledged" violated')
    assert broken_rule(t) == rule


def test_an_equal_command_of_another_request_is_no_excuse(t: Case) -> None:
    second = append(2, {"term": 1, "data": "2 add 5"})
    steps = [
        step("n1", command=PROPOSE),
        step("n1", second, command='propose n1 "add 5"', commit=2),
    ]
    answering(t, *LEADS, *steps, step("n1", DONE)).expect(1, out='"acknowledged" violated')


def test_each_attempt_of_a_session_is_judged_by_itself(t: Case) -> None:
    """The first attempt fails for good, and the second one opens the session."""
    steps: list[Step] = [
        step("n1", command='request anna "add 5" as write', refused="log_full"),
        step("n1", append(2, {"term": 1, "data": "2 anna"}), command="retry write to n1", commit=2),
        "expect n1 commit 2 and write pending",
    ]
    answering(t, *LEADS, *steps).expect(0)


@pytest.mark.slow
def test_a_forwarded_command_that_is_appended_twice_is_explained(t: Case) -> None:
    sends = {"do": "send", "to": "n1", "type": "Forward", "term": 1, "after": "writes"}
    steps: list[Step] = [
        *LEADS,
        step("n2", sends, command='propose n2 "add 5"'),
        "duplicate n2 -> n1",
        step("n1", append(2, WRITE), command="deliver n2 -> n1", call="receive"),
        step("n1", append(3, WRITE), command="deliver n2 -> n1", call="receive"),
    ]
    play(t, steps, messages={"Forward": {}}, synchronous_writes=True).expect(
        1, out="must take a forwarded command only once"
    )


# ---- the manual's example, on the package goroutines ----

REPLACED = """cluster 3
preset elected n1
isolate n1
propose n1 "add 100" as write
elect n2
heal
heartbeat n2
settle
expect write timeout
"""
# n1 gives the command to n2 and loses its office. n2 then commits it.
SURVIVES = """cluster 3
preset elected n1
propose n1 "add 100" as write
deliver n1 -> n2
isolate n1
elect n2
heal
converge
expect n1 state "100"
"""
FORWARDED = """cluster 3
preset elected n1
propose n2 "add 7" as write
converge
expect write ok "7"
cut n1 -> n2
propose n2 "add 1" as unheard
settle
expect n1 state "8" and unheard pending
await unheard timeout within 10s
"""
FORWARDING = """package main

import "wavetank"

type Forward struct{ Command []byte }
type Forwarded struct{ Committed bool }

func (s *server) serve(f *Forward, reply *Forwarded) error {
    reply.Committed = s.raft.Propose(f.Command)
    return nil
}

func (s *server) forward(command []byte) error {
    var reply Forwarded
    if s.node.Call("n1", &Forward{command}, &reply) != nil || !reply.Committed {
        return wavetank.NotLeader
    }
    return nil
}
"""
CHECKS_TERM = "index >= r.stored.Snapshot.Index && r.termAt(index) == term"


def example(t: Case) -> None:
    t.wavetank("new", "--engine", "goroutines", "mine").expect(0)
    patch = Path(ROOT, "docs/examples/answers.diff").read_bytes()
    subprocess.run(["patch", "-s", "-p1"], input=patch, cwd=t.path("mine"), check=True)


def build(t: Case) -> None:
    go(t, "mine", "run", "wavetank/goroutines/builder")


def run(t: Case, text: str) -> Result:
    result: Result = t.wavetank("run", "--engine", "mine/engine", t.scenario("x.scenario", text))
    return result


@pytest.mark.slow
@pytest.mark.long
def test_the_example_is_correct_until_it_ignores_the_term(t: Case) -> None:
    example(t)
    build(t)
    redirected = 'cluster 3\npreset elected n1\npropose n2 "add 1" as w\nexpect w redirect n1\n'
    for text in (REPLACED, SURVIVES, redirected):
        run(t, text).expect(0)
    t.wavetank("fuzz", "--engine", "mine/engine", "--seeds", "1..20", "--jobs", "1").expect(0)
    replace(t, "mine/raft/raft.go", CHECKS_TERM, "term > 0")
    build(t)
    manual = Path(ROOT, "docs/reference/promises.md").read_text("utf-8")
    shown = manual.split("```console\n")[1].split("```")[0].splitlines()[1:]
    assert REPLACED.removesuffix("expect write timeout\n") in manual
    run(t, REPLACED).expect(1, out=[part for line in shown for part in line.split("…")])


@pytest.mark.slow
@pytest.mark.long
def test_a_forwarded_write_and_a_failure_that_the_adapter_calls_definite(t: Case) -> None:
    example(t)
    t.write("mine/forward.go", FORWARDING)
    replace(t, "mine/main.go", "\tgo s.apply(", "\tgoroutines.Handle(n, s.serve)\n\tgo s.apply(")
    propose = "\tif !s.raft.Propose(command) {\n\t\treturn wavetank.NotLeader\n"
    forward = '\tif s.node.Name == "n2" {\n\t\treturn s.forward(command)\n\t}\n'
    replace(t, "mine/main.go", propose, forward + propose)
    build(t)
    run(t, FORWARDED).expect(0)
    replace(t, "mine/main.go", "s.forward(command)", "goroutines.Definite(s.forward(command))")
    build(t)
    run(t, FORWARDED).expect(1, out='Invariant "acknowledged" violated')
    assert broken_rule(t) == "library_failure_takes_effect"


# n2 commits the write, and loses its office before it has applied the entry.
APPLIED_LATE = """cluster 2
preset elected n2
preempt n2 at "raft.go:1" in "Raft.Propose" before "r.mu.Lock() #2"
propose n2 "add 1" as write
settle
timeout n1
deliver n1 -> n2 RequestVote
expect n2 follower commit 1
proceed n2
await write ok within 2s
"""
RESTORED_LATE = "cluster 1\npreset elected n1\nsnapshot n1\ncrash n1\nrestart n1\n"
BLOCKED = 'cluster 3\npreset elected n1\npropose n1 "add 13"\nadvance 2s\n'


@pytest.mark.slow
@pytest.mark.long
def test_a_hidden_commit_index_is_legal_and_a_write_that_blocks_is_not(t: Case) -> None:
    example(t)
    replace(t, "mine/main.go", "Commit: status.Commit", "Commit: s.node.LastApplied()")
    hand_over = "r.config.Applied <- next"
    replace(t, "mine/raft/raft.go", hand_over, "time.Sleep(5 * time.Millisecond)\n" + hand_over)
    blocks = 'if string(command) == "1 add 13" { select {} }\n'
    propose = "\tif !s.raft.Propose(command) {"
    replace(t, "mine/main.go", propose, blocks + propose)
    build(t)
    for text in (APPLIED_LATE, RESTORED_LATE):
        run(t, text).expect(0, not_err="warning")
    t.wavetank("check", "--engine", "mine/engine").expect(0, out=" 0 wrong")
    run(t, BLOCKED).expect(1, out="the call for a write never returns")
