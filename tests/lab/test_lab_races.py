"""Races in a lab solution with locks. They are in bench/library_bugs/lab_mistakes."""

import subprocess
import sys
from pathlib import Path

import pytest
from harness import ROOT, check
from lab_variants import FIRST, build, judge, replaced, write
from lab_with_locks import BENCHMARK, solution


def stop(node, function, statement):
    return f'preempt {node} at "raft.go:1" in "Raft.{function}" before "{statement}"'


def run(t, engine, text, code=0):
    """Each place of the scenario must be reached, and the scenario must be applicable."""
    scenario = t.scenario("race.scenario", text)
    done = t.wavetank("run", "--engine", engine, scenario).expect(code, not_err="warning")
    check("not applicable" not in done.out, done.story())
    return done.out + done.err


ELECTED = "cluster 3\nelect n1\nheartbeat n1\nsettle\n"
DEPOSED = "isolate n1\nsettle\nelect n2\nheal\nheartbeat n2\nsettle\n"
START_IS_DEPOSED = f"""{ELECTED}{stop("n1", "Start", "rf.mu.Lock()")}
    propose n1 "add 1"
    {DEPOSED}
    proceed n1
    propose n2 "add 2" as two
    await two ok within 2s"""
# n1 has nothing from a leader of term 2, which it might just be passing on.
SENDER_IS_DEPOSED = f"""{ELECTED}{stop("n1", "replicate", "rf.mu.Lock()")}
    heartbeat n1
    settle
    timeout n2
    deliver n2 -> n1
    proceed n1"""
ENTRIES_ARE_REPLACED = f"""{ELECTED}isolate n1
    propose n1 "add 1"
    {stop("n1", "send", "if !rf.peers[peer].Call(method, args, &reply) {")}
    heartbeat n1
    {DEPOSED}
    heartbeat n2
    settle
    expect n1 last 2@2
    proceed n1"""
SNAPSHOT_IS_OVERTAKEN = f"""{ELECTED}{stop("n3", "Snapshot", "rf.mu.Lock()")}
    snapshot n3
    isolate n3
    propose n1 "add 1"
    settle
    snapshot n1
    heal
    advance 500ms
    expect n3 snapshot 2@1
    proceed n3
    converge"""
START_RETURNS_LATE = f"""{ELECTED}{stop("n1", "Start", "return index, term, true")}
    propose n1 "add 1" as one
    await one ok within 1s
    converge
    {DEPOSED}
    proceed n1"""
START_RETURNS_AFTER_THE_UNLOCK = (
    "\treturn rf.lastIndex(), rf.currentTerm, true",
    """index, term := rf.lastIndex(), rf.currentTerm
    rf.mu.Unlock(); defer rf.mu.Lock()
    return index, term, true""",
)
UNFINISHED_CALLS = [
    START_IS_DEPOSED,
    SENDER_IS_DEPOSED,
    ENTRIES_ARE_REPLACED,
    SNAPSHOT_IS_OVERTAKEN,
    START_RETURNS_LATE,
    f"""{ELECTED}{stop("n3", "Snapshot", "rf.mu.Lock()")}
    snapshot n3
    propose n1 "add 1"
    settle
    proceed n3
    expect n3 snapshot 1@1""",
    # A long wait is no deadlock, and Start may still succeed after it.
    f"""{ELECTED}{stop("n1", "Start", "rf.mu.Lock()")}
    {stop("n2", "AppendEntries", "rf.mu.Lock()")}
    {stop("n3", "ticker", "rf.mu.Lock()")}
    propose n1 "add 1" as one
    isolate n3
    advance 10s
    heal
    proceed n2
    proceed n3
    proceed n1
    await one ok within 1s""",
    # The service's own call of GetState is stopped, and the applier waits for it.
    f"""{ELECTED}{stop("n2", "GetState", "rf.mu.Lock()")}
    propose n1 "add 1"
    propose n1 "add 2"
    advance 1s
    proceed n2
    converge""",
    # An entry that was committed in term 1 arrives on applyCh while n1 leads a later term.
    f"""{ELECTED}{stop("n1", "applier", "rf.applyCh <- message")}
    isolate n3
    propose n1 "add 1"
    settle
    timeout n2
    deliver n2 -> n1
    drop all
    timeout n1
    settle until leader
    expect n1 leader term 3
    proceed n1
    heal
    converge""",
]
LAB_TESTS = """package raft

import (
    "testing"

    "6.5840/labrpc"
)

func newLeader() *Raft {
    rf := Make(make([]*labrpc.ClientEnd, 1), 0, MakePersister(), make(chan ApplyMsg))
    rf.role = leader
    return rf
}

// Every test of the lab ends with Kill.
func TestKill(t *testing.T) {
    if _, exists := any(newLeader()).(interface{ Kill() }); !exists {
        t.Error("there is no Kill")
    }
}

// Part 3D limits the saved state to 2,000 bytes, however large the snapshot is.
func TestSizeOfState(t *testing.T) {
    rf := newLeader()
    rf.Start("one")
    if rf.Snapshot(1, make([]byte, 2000)); len(rf.persister.ReadRaftState()) >= 2000 {
        t.Error("the state is too large")
    }
}

// The first command of part 3B is a number.
func TestNumber(t *testing.T) { newLeader().Start(100) }
"""


@pytest.mark.slow
@pytest.mark.long
def test_the_solution_with_locks_cannot_pass_the_lab(t):
    write(t, "lab", solution() | {"raft/lab_test.go": LAB_TESTS})
    command = ["go", "test", "-vet=off", "./raft"]
    done = subprocess.run(
        command, cwd=t.path("lab/src"), capture_output=True, text=True, check=False
    )
    for reason in ("there is no Kill", "the state is too large", "is int, not string"):
        check(reason in done.stdout, done)


@pytest.mark.slow
@pytest.mark.long
def test_calls_that_a_stop_leaves_unfinished_get_no_verdict(t):
    engine = build(t, write(t, "lab", replaced(solution(), START_RETURNS_AFTER_THE_UNLOCK)), "x")
    for scenario in UNFINISHED_CALLS:
        run(t, engine, scenario)


@pytest.mark.slow
@pytest.mark.long
def test_races_in_and_around_the_services_calls_are_judged(t):
    files = replaced(
        solution("sends_without_rechecking", "entries_not_copied", "applies_under_the_lock"),
        START_RETURNS_AFTER_THE_UNLOCK,
        ("return index, term, true", "_ = term; return index, rf.currentTerm, true"),
        ("if index > rf.base {", "{"),
    )
    engine = build(t, write(t, "lab", files), "x")
    two_entries = f'{ELECTED}propose n1 "add 1"\npropose n1 "add 2"\nsettle\nheartbeat n1\nsettle'
    for scenario, texts in [
        (SENDER_IS_DEPOSED, ["n1 sent AppendEntries of that term", "n1 has not won term 2"]),
        (ENTRIES_ARE_REPLACED, ["n1 sent AppendEntries of term 1", "can have the entry 2@2"]),
        (SNAPSHOT_IS_OVERTAKEN, ["index out of range", "Snapshot"]),
        (two_entries, ["deadlock", "chan send blocks applier (raft.go:", "Lock blocks GetState"]),
        (
            START_RETURNS_LATE.replace("return index, term, true", "_ = term"),
            ["the entry has term 1, and Start returned 2"],
        ),
    ]:
        report = " ".join(run(t, engine, scenario, code=1).split())
        check(all(text in report for text in texts), report)


@pytest.mark.slow
@pytest.mark.long
def test_a_solution_without_a_mutex_is_not_accused_of_half_finished_state(t):
    """A channel guards the state, so a goroutine can stop between any two statements."""
    files = replaced(
        solution(),
        ("mu        sync.Mutex", "mu guard"),
        ("rf.committed = ", "rf.mu = make(guard, 1); rf.committed = "),
        ("rf.log, rf.base, rf.snapshot = log, index, snapshot", """rf.log = log[:1]
            rf.log = append(rf.log, log[1:]...)
            rf.base, rf.snapshot = index, snapshot"""),
        ("rf.log = append(rf.log[:index-rf.base], args.Entries[i:]...)", """_ = i
            kept := max(prev, rf.base)
            rf.log = rf.log[:kept-rf.base+1]
            rf.log = append(rf.log, args.Entries[kept-prev:]...)"""),
    )  # fmt: skip
    files["raft/guard.go"] = """package raft
        type guard chan bool
        func (g guard) Lock() { g <- true }
        func (g guard) Unlock() { <-g }"""
    engine = build(t, write(t, "lab", files), "x")
    run(t, engine, f"""{ELECTED}hold n2 -> n1
        propose n1 "add 1"
        settle
        heartbeat n1
        settle
        expect n2 commit 2
        {stop("n2", "AppendEntries", "rf.log = append(rf.log, args.Entries[kept-prev:]...)")}
        propose n1 "add 2"
        settle
        expect n2 last 2@1
        proceed n2
        expect n2 last 3@1
        {stop("n2", "compact", "rf.base, rf.snapshot = index, snapshot")}
        snapshot n2
        advance 1s
        proceed n2
        release n2 -> n1
        converge""")  # fmt: skip
    t.wavetank("fuzz", "-j1", "--engine", engine, "--seeds", "1..300").expect(0)


@pytest.mark.slow
@pytest.mark.long
def test_conformance_finds_a_race_and_tells_it_as_the_manual_says(t):
    engine = build(t, write(t, "lab", solution("start_without_rechecking")), "x")
    [told] = judge(t, [engine], [t.scenario("race.scenario", START_IS_DEPOSED)], code=1)
    manual = " ".join(Path(ROOT, "docs/teaching/lab.md").read_text("utf-8").split())
    check(told["causes"][0]["race"][0] in manual, told)
    [result] = judge(t, [engine], [FIRST], code=1, seeds="1..100")
    sentences = [line for cause in result["causes"] for line in cause.get("race", [])]
    check(any("runs Raft.Start stopped at raft.go" in line for line in sentences), result)
    check(result["parts"][1]["verdict"] == "unsafe", result)


def test_the_benchmarks_mistakes_fit_the_solution_and_a_wrong_edit_is_refused(t):
    files = {name: text.encode() for name, text in solution().items()}
    sys.path.insert(0, str(BENCHMARK))
    import race_engines

    mistakes = race_engines.read_mistakes(BENCHMARK / "lab_mistakes").values()
    edited = {race_engines.replaced(files, m.edits)["raft/raft.go"] for m in mistakes}
    assert len(edited - {files["raft/raft.go"]}) == 7
    edit = '[[edits]]\nfile = "raft/raft.go"\nold = "rf.persist()"\nnew = ""\n'
    t.write("more/vague.toml", f'summary = "Which one?"\n{edit}')
    [vague] = race_engines.read_mistakes(Path(t.path("more"))).values()
    with pytest.raises(race_engines.BenchmarkError, match="times, not once"):
        race_engines.replaced(files, vague.edits)
    t.write("more/nameless.toml", edit)
    with pytest.raises(race_engines.BenchmarkError, match=r"nameless\.toml needs `summary`"):
        race_engines.read_mistakes(Path(t.path("more")))
