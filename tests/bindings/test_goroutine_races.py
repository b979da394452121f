"""Preemption in package goroutines, on edits of the template.

docs/library/races.md, which is tested too, follows a race from the search to its fix."""

import json
import re
from pathlib import Path

import pytest
from go_projects import BUILD, go, replace
from goroutine_edits import ENGINE, RACE
from goroutine_template import ELECTION, MAIN, RAFT, REPLICATION, engine, template

pytestmark = pytest.mark.release

STOP_PROPOSE = 'preempt n1 at "raft.go:1" in "Raft.Propose" before "r.mu.Lock()"'
STOP_APPLY = 'preempt n1 at "raft.go:1" in "Raft.applyLoop" before "r.config.Applied <- next"'
LATE_PROPOSAL = f"""cluster 3; elect n1; {STOP_PROPOSE}; propose n1 "add 1"; elect n2; proceed n1
    propose n2 "add 2"; settle"""


def run(t, commands, *options):
    scenario = t.scenario("case.scenario", commands.replace(";", "\n"))
    return t.wavetank("run", "--engine", ENGINE, *options, scenario)


def stops(t):
    """Returns the actions `preempted` of the last run in the file of --engine-log."""
    lines = t.read("calls").split('"call":"hello"')[-1].splitlines()
    answers = [json.loads(line[2:]) for line in lines if line[0] == "<"]
    return [x for answer in answers for x in answer.get("do", []) if x["do"] == "preempted"]


def test_a_finding_outlives_edits_and_passes_after_the_fix(t):
    engine(t, RACE)
    t.wavetank("fuzz", "--jobs", "1", "--engine", ENGINE, "--found", "found").expect(1)
    findings = [str(path) for path in Path(t.path("found")).glob("*.scenario")]
    assert all('in "Raft.Propose" before "r.mu.Lock()"' in t.read(path) for path in findings)
    replace(t, RAFT, "// Entry is", "\n\n\n// Entry is")
    replace(t, RAFT, "\tleads :=", "\t_ = len(command)\n\n\tleads :=")
    go(t, "mine", *BUILD)
    t.wavetank("run", "--engine", ENGINE, *findings).expect(1, out="0 passed")
    replace(t, RAFT, "if leads {", 'if leads && r.role == "leader" {')
    go(t, "mine", *BUILD)
    t.wavetank("run", "--engine", ENGINE, *findings).expect(0)


def test_a_stop_names_its_goroutine_and_none_happens_inside_a_lock(t):
    engine(t)
    run(t, f"""cluster 3; tolerant
        preempt n1 at "election.go:1" in "Raft.campaign" before "r.mu.Lock()"
        preempt n1 at "election.go:1" in "Raft.campaign" before "r.sees(reply.Term)"
        elect n1; {STOP_PROPOSE}; propose n1 "add 1" as write; advance 1s; expect n1 last 1
        proceed n1; await write ok within 1s""", "--engine-log", "calls").expect(0)
    voter, proposer = stops(t)
    assert (voter["request"], proposer["request"]) == (1, 3)
    assert re.fullmatch(r"goroutine started by Raft.campaign \(election.go:\d+\)", voter["thread"])
    assert proposer["thread"] == "goroutine that runs Raft.Propose"
    assert proposer["stack"] == [f"Raft.Propose ({proposer['place']})"]
    line = int(proposer["place"].split(":")[1])
    assert "Propose(" in t.read(RAFT).splitlines()[line - 2]


def test_neither_status_nor_a_callback_of_the_adapter_stops(t):
    engine(t, (RAFT, "// Stop ends", "func Peer(name string) string { return name }\n// Stop ends"),
           (MAIN, "Call: n.Call,", "Call: func(to string, request, reply any) error {\n"
            "return n.Call(raft.Peer(to), request, reply) },\n"))
    run(t, """cluster 3; tolerant; preempt n1 at "raft.go:1" in "Raft.Status" before "r.mu.Lock()"
        preempt n1 at "raft.go:1" in "Peer" before "return name"; elect n1""",
        "--engine-log", "calls").expect(0)
    assert not stops(t) and "no_place" not in t.read("calls")


def test_waiting_for_a_stopped_goroutine_is_no_deadlock(t):
    """Each commit hands a token to the apply loop, with the lock held."""
    engine(t, (RAFT, "\tstopped chan struct{}\n", "\tstopped chan struct{}\n\ttokens chan int\n"),
           (RAFT, "\tgo r.timerLoop()\n", "\tr.tokens = make(chan int)\n\tgo r.timerLoop()\n"
            "\tgo func() {\nfor range r.tokens {\n_ = r.peers\n}\n}()\n"),
           (REPLICATION, "\tr.advanceCommit()\n\tr.repl",
            "\tr.tokens <- 1\n\tr.advanceCommit()\n\tr.repl"))
    run(t, """cluster 3; preempt n1 at "raft.go:1" in "Start" before "_ = r.peers"; elect n1
        propose n1 "add 1" as write; heartbeat n1; settle; expect write pending
        proceed n1; await write ok within 1s""").expect(0)


def test_spinning_for_a_stopped_goroutine_neither_hangs_nor_fails(t):
    engine(t, (RAFT, '\t"sync"\n', '\t"sync"\n\t"sync/atomic"\n'),
           (RAFT, "\tstopped chan struct{}\n", "\tstopped chan struct{}\n\tbusy atomic.Bool\n"),
           (RAFT, "Propose(command []byte) bool {", """Propose(command []byte) bool {
            for r.busy.Swap(true) { _ = command }
            defer r.busy.Store(false)"""))
    run(t, f"""cluster 3; elect n1; {STOP_PROPOSE}; propose n1 "add 1"; propose n1 "add 2"
        expect n1 last 1; proceed n1; expect n1 last 3""").expect(0, out="1 passed")


def test_a_lock_cycle_that_spares_status_is_a_deadlock_with_both_stacks(t):
    engine(t, (RAFT, "// Stop ends", """func take(first, second *sync.Mutex) {
            first.Lock()
            time.Sleep(time.Millisecond)
            second.Lock()
        }
        func forward(a, b *sync.Mutex) { take(a, b) }
        func backward(a, b *sync.Mutex) { take(b, a) }
        // Stop ends"""),
        (ELECTION, "\tr.appendOwn(nil)", "\tgo forward(&r.a, &r.b)\n\tgo backward(&r.a, &r.b)"),
        (RAFT, "\tmu          sync.Mutex", "\tmu, a, b sync.Mutex"))
    run(t, "cluster 3; elect n1; advance 100ms").expect(
        1, out=["deadlock", "called by forward (raft.go:", "called by backward (raft.go:"])


def test_a_goroutine_that_was_stopped_at_a_crash_cannot_fail_the_run(t):
    engine(t, (RAFT, "\t\t\tapplied = next.Index\n", '\t\t\tpanic("after the stop")\n'))
    stopped = f"cluster 1; {STOP_APPLY}; timeout n1"
    run(t, f"{stopped}; crash n1").expect(0)
    run(t, f"{stopped}; proceed n1").expect(1, out="after the stop")


def test_a_snapshot_that_a_stop_delays_is_no_fault(t):
    stopped = """cluster 3; elect n1; propose n1 "add 1"; settle
        preempt n1 at "raft.go:1" in "Raft.Compact" before "r.mu.Lock()"; snapshot n1
        propose n1 "add 2"; settle; proceed n1; crash n1; restart n1; advance 2s
        expect all state "3" """
    engine(t)
    run(t, stopped).expect(0, out="1 passed")
    replace(t, RAFT, "Snapshot{index, r.termAt(index), data}",
            "Snapshot{r.commit, r.termAt(r.commit), data}")
    go(t, "mine", *BUILD)
    run(t, stopped).expect(0, out=["not applicable", "while a goroutine is preempted"])


def test_the_seed_orders_goroutines_only_in_the_mode_shuffle(t):
    engine(t, (ELECTION, "\tvotes := 0\n", """votes := 0
        for _, x := range "abcd" { go print(string(x)) }
        """))

    def orders(option):
        found = []
        for seed in range(1, 7):
            run(t, f"cluster 3; seed {seed}; {option}; timeout n1").expect(0)
            trace = t.read("out/json/case.trace.jsonl")
            found += re.findall(r'"library_output":"([a-d]{4})', trace)
        return found

    shuffled = orders('option modes "shuffle"')
    assert len(set(orders(""))) == 1 and len(set(shuffled)) > 3
    assert shuffled == orders('option modes "shuffle"')


def test_a_package_may_run_a_file_before_it_has_initialized_that(t):
    """Go does not see that a call through an interface depends on the file's variables."""
    template(t, (REPLICATION, "// follows accepts", """type first struct{}
        func (first) Error() string { return "first" }
        // follows accepts"""))
    t.write("mine/raft/a.go", "package raft\nvar _ = error(first{}).Error()\n")
    go(t, "mine", *BUILD)
    run(t, "cluster 3; elect n1").expect(0)


def test_a_start_that_enters_its_clock_never_waits_for_the_garbage_collector(t):
    engine(t, (MAIN, "\ts := &server{node: n}\n", """s := &server{node: n}
        for range 2000 {
            garbage = make([]byte, 1<<16)
            n.Clock.Enter()
        }
        """), (MAIN, "// A server is", "var garbage []byte\n// A server is"))
    run(t, 'cluster 3; option modes "shuffle"; elect n1').expect(0)


@pytest.mark.parametrize("flags", [[], ["-coverpkg=./raft"]])
def test_go_test_runs_a_stored_race(t, flags):
    template(t, RACE)
    t.write("mine/found/race.scenario", 'scenario "A race"\n' + LATE_PROPOSAL.replace(";", "\n"))
    out = go(t, "mine", "test", *flags, code=1, WAVETANK_SEEDS="1")
    assert "--- FAIL: TestRaft/found/race" in out


@pytest.mark.parametrize("where", ["replace", "vendor", "workspace"])
def test_a_library_in_a_module_of_its_own_gets_points(t, where):
    """hashicorp/raft, in tests/adapters/test_hashicorp.py, is one in the module cache."""
    template(t, RACE, (MAIN, '"engine/raft"', '"example.com/raft"'))
    Path(t.path("mine/raft")).rename(t.path("raft"))
    t.write("raft/go.mod", "module example.com/raft\ngo 1.22\n")
    if where == "workspace":
        go(t, ".", "work", "init", "mine", "raft")
    else:
        go(t, "mine", "mod", "edit", "-require=example.com/raft@v1.0.0",
           "-replace=example.com/raft=../raft")
    if where == "vendor":
        go(t, "mine", "mod", "vendor")
    go(t, "mine", *BUILD)
    run(t, LATE_PROPOSAL).expect(1, out="Raft.Propose")


def test_campaign_and_step_down_reach_the_library(t):
    engine(t, (RAFT, "// Stop ends", """func (r *Raft) Campaign() {
            r.mu.Lock()
            defer r.mu.Unlock()
            r.campaign()
        }
        func (r *Raft) StepDown() {
            r.mu.Lock()
            defer r.mu.Unlock()
            r.follows(r.stored.Term)
        }
        // Stop ends"""), (MAIN, "func (s *server) Stop()", """
        func (s *server) Campaign() error { s.raft.Campaign(); return nil }
        func (s *server) StepDown() error { s.raft.StepDown(); return nil }
        func (s *server) Stop()"""))
    run(t, """cluster 3; campaign n2; expect n2 candidate term 1; settle; expect n2 leader
        step_down n2; expect n2 follower term 1; await leader within 2s
        """).expect(0, out="1 passed")


def test_last_applied_can_stand_for_the_commit_index(t):
    engine(t, (MAIN, "Commit: status.Commit", "Commit: s.node.LastApplied()"))
    run(t, f"""cluster 3; preset elected n1; isolate n2; {STOP_APPLY}; propose n1 "add 1"; settle
        heal; timeout n2; settle; timeout n1; settle until leader; proceed n1
        expect n1 commit 2""").expect(0, not_err="warning")
    t.wavetank("fuzz", "--engine", ENGINE, "--seeds", "1..300").expect(0)


def test_check_lets_a_deposed_leader_wait_for_its_calls(t):
    handler = "reply *AppendEntriesReply) error {\n"
    call = "\tif r.config.Call(peer, args, reply) != nil {\n"
    engine(t, (RAFT, "\tdeadline ", "\tcalls sync.Map\n\tdeadline "),
           (REPLICATION, handler, handler + """
            if s := r.Status(); s.Role == "leader" && args.Term > s.Term {
                r.calls.Range(func(_, ended any) bool { <-ended.(chan bool); return true })
            }
            """), (REPLICATION, call, """ended := make(chan bool)
            if _, isBusy := r.calls.LoadOrStore(peer, ended); isBusy { return }
            err := r.config.Call(peer, args, reply)
            r.calls.Delete(peer)
            close(ended)
            if err != nil {
            """))
    t.wavetank("check", "--engine", ENGINE).expect(0, out=" 0 wrong")


def test_reset_is_named_if_a_generator_outlives_a_run(t):
    engine(t, (RAFT, "// Entry is", "var generator = rand.New(rand.NewSource(1))\n\n// Entry is"),
           (RAFT, "rand.Int63n", "generator.Int63n"),
           (RAFT, "<-r.timer.C:", "<-time.After(r.config.Heartbeat):"))
    t.wavetank("check", "--engine", ENGINE).expect(1, out="the engine declares `reset`")
    t.wavetank("conformance", "--seeds", "1..10", "--scenarios", "mine/first.scenario",
               ENGINE).expect(1, out="repeats in a new process, but not after a reset")
