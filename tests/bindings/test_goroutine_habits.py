"""Unusual but correct libraries on the package goroutines.  $HABIT chooses one."""

import pytest
from go_projects import BUILD, go, replace
from harness import Case

MAIN, RAFT, REPLICATION = "mine/main.go", "mine/raft/raft.go", "mine/raft/replication.go"
HABITS = """package raft

import (
    "os"
    "sync"
    "time"
)

func has(habit string) bool { return os.Getenv("HABIT") == habit }

type PingArgs struct{ Term, UpTo uint64 }
type Pong struct{ Term uint64 }

func (r *Raft) Ping(args *PingArgs, reply *Pong) error {
    r.mu.Lock()
    defer r.mu.Unlock()
    if r.follows(args.Term) {
        r.commitUpTo(args.UpTo)
    }
    reply.Term = r.stored.Term
    return nil
}

func (r *Raft) pings(peer string) bool {
    if !has("ping") || r.match[peer] != r.lastIndex() {
        return false
    }
    var reply Pong
    term := r.stored.Term
    go r.callAsLeader(peer, term, &PingArgs{term, r.commit}, &reply, &reply.Term, func() {})
    return true
}

// Published shows a commit index only when the applier has gone on to look for the next entry.
func (r *Raft) Published() Status {
    status := r.Status()
    if has("publishes") {
        status.Commit = r.published
    }
    return status
}

func (r *Raft) publish() {
    if has("publishes") {
        r.published = r.Status().Commit
    }
}

// AwaitClock waits for no time, until the clock has moved or for ever.
func (r *Raft) AwaitClock() {
    for end := time.Now(); !time.Now().After(end) || has("polls"); {
        switch {
        case has("zero_sleep"):
            time.Sleep(time.Until(end))
        case has("zero_timer"), has("polls"):
            select {
            case <-time.After(time.Until(end)):
            case <-r.stopped:
                return
            }
        default:
            return
        }
    }
}

type openCalls struct{ sync.WaitGroup }

func (r *Raft) call(peer string, args, reply any) error {
    r.open.Add(1)
    defer r.open.Done()
    return r.config.Call(peer, args, reply)
}

func (r *Raft) joinCalls(term uint64) {
    r.mu.Lock()
    joins := has("joins") && r.sees(term) && r.role != "leader"
    r.mu.Unlock()
    if joins {
        r.open.Wait()
    }
}
"""
EDITS = [
    (RAFT, "\tstopped chan struct{}\n", "\tstopped chan struct{}\n\topen openCalls\n"),
    (RAFT, "\topen openCalls\n", "\topen openCalls\n\tpublished uint64\n"),
    (RAFT, "applied = next.Index\n", "applied = next.Index\nr.publish()\n"),
    (MAIN, "status := s.raft.Status()", "status := s.raft.Published()"),
    (REPLICATION, "r.config.Call(peer, args, reply)", "r.call(peer, args, reply)"),
    (REPLICATION, "*AppendEntriesReply) error {\n", "*AppendEntriesReply) error {\n"
     "r.joinCalls(args.Term)\n"),
    (REPLICATION, "replicate(peer string) {\n", "replicate(peer string) {\n"
     "if r.pings(peer) { return }\n"),
    (MAIN, "\tgo s.apply(", "\tgoroutines.Handle(n, s.raft.Ping)\n\tgo s.apply("),
    (MAIN, "\tgo s.apply(", "\tgo s.raft.AwaitClock()\n\tgo s.apply("),
    # A new leader's own entry is a zero byte, which the adapter saves as a no-op.
    ("mine/raft/election.go", "r.appendOwn(nil)", "r.appendOwn([]byte{0})"),
    (MAIN, "range entries {\n", "range entries {\nif len(e.Command) == 1 { e.Command = nil }\n"),
    (MAIN, "else {\n\t\t\ts.node.Apply(", "else if len(next.Command) > 1 {\ns.node.Apply("),
]  # fmt: skip

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def engine(tmp_path_factory):
    t = Case(str(tmp_path_factory.mktemp("habits")))
    t.wavetank("new", "--engine", "goroutines", "mine").expect(0)
    t.write("mine/raft/habits.go", HABITS)
    for edit in EDITS:
        replace(t, *edit)
    go(t, "mine", *BUILD)
    return t.path("mine/engine")


@pytest.mark.parametrize("habit", ["ping", "joins"])
@pytest.mark.long
def test_no_trial_is_wrong(t, engine, habit):
    t.wavetank("check", "--engine", engine, env={"HABIT": habit}).expect(0, out=" 0 wrong")


def test_a_heartbeat_of_another_type_reaches_a_follower_that_has_restarted(t, engine):
    text = "cluster 3\nelect n1\nconverge\ncrash n2\nrestart n2\nadvance 1s\nexpect n1 term 1\n"
    t.wavetank("run", "--engine", engine, t.scenario("a.scenario", text),
               env={"HABIT": "ping"}).expect(0)  # fmt: skip


def test_a_no_op_that_has_left_the_log_is_still_sent_as_one(t, engine):
    statement = "if r.call(peer, args, reply) != nil {"
    text = f"""cluster 3
        preempt n1 at "replication.go:1" in "Raft.callAsLeader" before "{statement}"
        timeout n1
        settle until n1 leader
        isolate n1
        elect n2
        heal
        heartbeat n2
        settle
        proceed n1
        expect message n1 -> all AppendEntries
        settle
    """
    t.wavetank("run", "--engine", engine, t.scenario("a.scenario", text)).expect(0)


def test_a_status_may_lag_while_a_goroutine_is_stopped(t, engine):
    text = """cluster 2
        elect n1
        preempt n1 at "raft.go:1" in "Raft.applyLoop" before "r.publish()"
        propose n1 "add 1" as w
        settle
        expect n1 commit 2
        proceed n1
        expect w ok
    """
    t.wavetank("run", "--engine", engine, t.scenario("a.scenario", text),
               env={"HABIT": "publishes"}).expect(0, out="1 passed")  # fmt: skip


@pytest.mark.parametrize("habit", ["zero_sleep", "zero_timer", "polls"])
def test_the_clock_moves_on_for_a_loop_of_timers_without_a_delay(t, engine, habit):
    text = 'cluster 3\nelect n1\npropose n1 "add 1" as w\nadvance 100ms\nexpect w ok\n'
    t.wavetank("run", "--engine", engine, t.scenario("a.scenario", text),
               env={"HABIT": habit}).expect(0, out="1 passed")  # fmt: skip
