"""Package goroutines with other styles of libraries.

The styles are edits of the template."""

import re
import shutil
import subprocess
from pathlib import Path

import pytest
from go_projects import BUILD, SHARED, go, replace
from goroutine_template import ELECTION, MAIN, RAFT, REPLICATION, engine, template
from lab_variants import FIRST, layout, new, write

pytestmark = pytest.mark.release

STYLES = {
    "as written": [],
    "polls, and sends only with a heartbeat": [
        (RAFT, "case <-r.timer.C:", "case <-time.After(10 * time.Millisecond):"),
        (RAFT, "case <-r.committed:", "case <-time.After(20 * time.Millisecond):"),
        (REPLICATION, "r.advanceCommit()\n\tr.replicateToAll()", "r.advanceCommit()"),
    ],
    "has long timeouts of its own": [
        (MAIN, "n.ElectionMin, ElectionMax: n.ElectionMax, Heartbeat: n.HeartbeatEvery",
         "1e9, ElectionMax: 2e9, Heartbeat: 2e8"),
    ],
    "makes one call at a time to each peer": [
        (RAFT, "\tstopped chan struct{}\n", "\tstopped chan struct{}\n\tbusy sync.Map\n"),
        (REPLICATION, "\tif r.config.Call(peer, args, reply) != nil {",
         "\tif _, isBusy := r.busy.LoadOrStore(peer, true); isBusy {\n\t\treturn\n\t}\n"
         "\terr := r.config.Call(peer, args, reply)\n\tr.busy.Delete(peer)\n\tif err != nil {"),
    ],
    "ranges over a map, selects, logs and draws from crypto/rand": [
        (REPLICATION, 'import "slices"', 'import ("slices"; "log"; "crypto/rand")'),
        (REPLICATION, "LeaderCommit              uint64", "LeaderCommit uint64; Noise []byte"),
        (REPLICATION, "r.commit}\n", "r.commit, r.noise()}\n"),
        (REPLICATION, "// follows accepts", """func (r *Raft) noise() []byte {
            noise, ready, many := make([]byte, 2), make(chan int), map[int]bool{}
            rand.Read(noise)
            close(ready)
            select {
            case <-ready: noise[0]++
            case <-ready:
            }
            for i := range 20 { many[i] = true }
            for i := range many { noise = append(noise, byte(i)) }
            log.Print(noise)
            return noise
        }
        // follows accepts"""),
    ],
}


def passes(t, built, seeds=100):
    t.wavetank("check", "--engine", built).expect(0, out="ok      deterministic")
    t.wavetank("run", "--engine", built, FIRST).expect(0, out="1 passed")
    t.wavetank("fuzz", "--jobs", "1", "--engine", built, "--seeds", f"1..{seeds}").expect(0)


@pytest.mark.parametrize("style", STYLES)
def test_a_correct_library_passes_in_each_style(t, style):
    passes(t, engine(t, *STYLES[style]))


def test_the_template_has_no_fault_in_the_catalogue(t):
    t.wavetank("conformance", "--seeds", "1..300", engine(t)).expect(0)


def test_a_vote_of_an_earlier_election_arrives_late(t):
    built = engine(t, (ELECTION, "r.stored.Term == args.Term && ", ""))
    t.scenario("late.scenario", """
        cluster 3
        timeout n1
        deliver n1 -> n2
        hold n2 -> n1
        isolate n3
        timeout n1
        timeout n1
        release n2 -> n1
        deliver n2 -> n1
        expect n1 candidate
    """)
    t.wavetank("run", "--engine", built, "late.scenario").expect(1, out="n1 lead")


def test_a_lock_that_is_held_during_a_call_blocks_only_until_the_reply(t):
    passes(t, engine(t, (ELECTION, "\t\t\tif r.config.Call(peer, &args, &reply) != nil {", """
        if peer == r.peers[len(r.peers)-1] && r.config.Name == "n1" && args.Term == 1 {
            r.mu.Lock()
            r.config.Call(peer, &args, &RequestVoteReply{})
            r.mu.Unlock()
        }
        if r.config.Call(peer, &args, &reply) != nil {""")), seeds=30)


def test_a_leader_that_always_holds_its_lock_during_a_call_is_only_too_slow(t):
    """It calls one follower at a time. With seven servers and 40 ms for each message, a round takes
    longer than the election timeout, so no leader lasts. Any other cause would be false."""
    built = engine(t, (REPLICATION, "\tif r.config.Call(peer, args, reply) != nil {", """
        r.mu.Lock()
        err := r.config.Call(peer, args, reply)
        r.mu.Unlock()
        if err != nil {"""))
    slow = "cluster 7\noption latency 40ms\nawait leader commit 1 within 10s\n"
    t.scenario("slow.scenario", slow)
    t.wavetank("run", "--engine", built, "slow.scenario").expect(1, out="Leaders stepped down")
    search = t.wavetank("fuzz", "--jobs", "1", "--engine", built, "--seeds", "1..150")
    assert "150 runs" in search.out
    assert not re.search(r"^found  (?!no progress: no leader lasts)", search.out, re.M)
    # n1 saves the leader's snapshot, and then an old call takes the lock before Status gets it.
    t.scenario("blocked.scenario", """
        cluster 3
        preset elected n1
        hold persisted n1
        propose n1 "add 1"
        elect n2
        snapshot n2
        heartbeat n2
        settle
        release persisted n1
        expect n1 snapshot 2@2 commit 2
    """)
    t.wavetank("run", "--engine", built, "blocked.scenario").expect(0)
    # In n2's last step, a handler that has waited writes the entry that the new request follows.
    t.scenario("waited.scenario", """
        cluster 5
        timeout n2
        deliver n2 -> n3 RequestVote
        deliver n2 -> n1 RequestVote
        elect n3
        heartbeat n3
        timeout n1
        deliver n1 -> n2 RequestVote
        settle only n1 n3 n4
        drop all
        heartbeat n1
        expect n2 last 1@1
        settle
        expect n2 last 2@3
    """)
    for options in [], ["--no-trace"]:
        t.wavetank("run", *options, "--engine", built, "waited.scenario").expect(0)


def test_a_deadlock_on_a_mutex_is_reported_with_its_place(t):
    built = engine(t, (RAFT, "\t\tr.appendOwn(command)\n", "\t\tr.Status()\n"))
    t.wavetank("run", "--engine", built, FIRST).expect(
        1, out=["deadlock: Status never returns", "blocks Status (raft.go:", "called by Propose"])


def test_another_field_name_needs_one_line(t):
    template(t)
    t.write(REPLICATION, t.read(REPLICATION).replace("LeaderCommit", "Committed"))
    go(t, "mine", *BUILD)
    t.wavetank("check", "--engine", "mine/engine").expect(
        1, out=["contradiction", 'goroutines.Name("LeaderCommit", "ITS_NAME")'])
    replace(t, MAIN, "}, start)", '}, start, goroutines.Name("LeaderCommit", "Committed"))')
    go(t, "mine", *BUILD)
    passes(t, "mine/engine", seeds=10)


def test_go_test_measures_the_library_and_a_plain_build_names_the_builder(t):
    template(t)
    out = go(t, "mine", "test", "-coverpkg=./raft", WAVETANK_SEEDS="30")
    assert float(re.search(r"coverage: ([\d.]+)%", out)[1]) > 80, out
    go(t, "mine", "build")
    t.wavetank("run", "--engine", "mine/engine", FIRST).expect(
        2, err="go run wavetank/goroutines/builder")


def test_with_an_unknown_go_the_engine_runs_and_is_not_repeatable(t):
    template(t)
    go(t, "mine", "build", "-o", t.path("builder"), "wavetank/goroutines/builder")
    t.write("bin/go", f'#!/bin/sh\n"{shutil.which("go")}" "$@" | sed "1s/^go1.*/go1.99.0/"\n')
    Path(t.path("bin/go")).chmod(0o755)
    env = t.environment()
    env["PATH"] = f"{t.path('bin')}:{env['PATH']}"
    done = subprocess.run([t.path("builder")], cwd=t.path("mine"), env=env, text=True,
                          capture_output=True, check=True)
    assert "with go1.99.0 the engine is not repeatable" in done.stderr
    t.wavetank("run", "--engine", "mine/engine", "--engine-log", "calls", FIRST).expect(0)
    assert '"deterministic":false' in t.read("calls")
    t.wavetank("check", "--engine", "mine/engine").expect(0, not_out="ok      deterministic")


THREAD_USES = {
    "nothing": "",
    "a locked thread": "runtime.LockOSThread(); time.Sleep(time.Millisecond)",
    "iter.Pull": "next, stop := iter.Pull(slices.Values([]int{1})); next(); stop()",
    "a signal": "signal.Notify(make(chan os.Signal, 1), syscall.SIGUSR1)",
    "a CPU profile": "_ = pprof.StartCPUProfile(io.Discard)",
    "a call back from C": "callC()",
}
THREAD_FILES = {
    "mine/raft/use.go": """package raft
        import ("io"; "iter"; "os"; "os/signal"; "runtime"; "runtime/pprof"; "slices")
        import ("syscall"; "time")
        var uses = map[string]func(){%s}
        func use() {
            done := make(chan int)
            go func() { uses[os.Getenv("USE")](); done <- 1 }()
            <-done
        }
    """,
    "mine/raft/back.go": """package raft
        import "C"
        import "time"
        //export sleepInGo
        func sleepInGo() { time.Sleep(time.Millisecond) }
    """,
    "mine/raft/call.go": """package raft
        // void sleepInGo(void); static void call(void) { sleepInGo(); }
        import "C"
        func callC() { C.call() }
    """,
}


def test_a_shared_library_runs_like_the_program(t):
    """It lends the caller's thread to the goroutines, which must not notice that."""
    call = "\tif r.config.Call(peer, args, reply) != nil {"
    template(t, (REPLICATION, call, "\tuse()\n" + call))
    uses = THREAD_USES | {"a hang": "for {}"}
    table = "".join(f'"{name}": func() {{ {code} }},\n' for name, code in uses.items())
    for path, text in THREAD_FILES.items():
        t.write(path, text.replace("%s", "\n" + table))
    go(t, "mine", *BUILD)
    go(t, "mine", *BUILD, *SHARED, "-o", "engine.so")
    script = 'cluster 3; load "add 1" every 50ms; advance 1s; crash leader; advance 1s'
    t.scenario("a.scenario", script.replace("; ", "\n"))
    for use in THREAD_USES:
        ends = []
        for built in "mine/engine", "mine/engine.so":
            t.wavetank("run", "--engine", built, "a.scenario", env={"USE": use}).expect(0)
            ends.append(t.lines("out/json/a.trace.jsonl")[-1])
            search = "fuzz", "--jobs", "1", "--engine", built, "--seeds", "1..5"
            t.wavetank(*search, env={"USE": use}).expect(0)
        assert ends[0] == ends[1] and "digest" in ends[0], use
    hangs, env = ("--engine", "mine/engine.so", "--engine-timeout=1"), {"USE": "a hang"}
    t.wavetank("run", *hangs, "a.scenario", env=env).expect(1, out=["for 1 s", "use.go"])
    search = t.wavetank("fuzz", *hangs, "--jobs=1", "--seeds=2..4", "--for=1s", env=env)
    search.expect(1, out="found  engine hang")


def test_a_program_a_shared_library_and_a_lab_are_repeatable(t):
    passes(t, engine(t, *[*STYLES.values()][-1]), seeds=30)
    go(t, "mine", *BUILD, *SHARED, "-o", "engine.so")
    passes(t, "mine/engine.so", seeds=30)
    t.scenario("stop.scenario", """
        cluster 3
        option modes "shuffle"
        tolerant
        elect n1
        preempt n1 at "raft.go:1" in "Raft.Propose" before "r.mu.Lock()"
        preempt n1 at "raft.go:1" in "Raft.Propose" before "r.appendOwn(command)"
        propose n1 "add 1"
        propose n1 "add 2"
        expect n1 last 2
        proceed n1
        expect n1 last 3
    """)
    t.wavetank("run", "--engine", "mine/engine", "stop.scenario").expect(0, out="1 passed")
    new(t, write(t, "lab", layout(2025)), "x").expect(0)
    assert "may differ" not in go(t, "x", "run", "./builder")
    t.scenario("chance.scenario", "cluster 5\nadvance 2s\n")
    t.wavetank("run", "--engine", "x/engine", "chance.scenario", env={"FAULT": "gambles"}).expect(0)
