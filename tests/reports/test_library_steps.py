"""A library is accused of what it has done, and of nothing else."""

import shutil
import subprocess
from pathlib import Path

import pytest
from harness import ROOT
from python_templates import run_edited

pytestmark = pytest.mark.slow

OLD_SNAPSHOT = """cluster 3; isolate n3; elect n1; heal; propose n1 "add 1"; settle only n1 n2
    heartbeat n1; settle only n1 n2; deliver n1 -> n3; deliver n1 -> n3; deliver n3 -> n1
    snapshot n1; deliver n3 -> n1; propose n1 "add 1"; settle only n1 n2; heartbeat n1
    repeat 4; deliver n1 -> n3 AppendEntries; end
    expect n3 commit 3; deliver n1 -> n3 InstallSnapshot; settle; expect n3 commit 3 applied 3"""


def test_an_older_snapshot_is_wrong_only_if_later_entries_are_applied(t):
    run_edited(t, "lags", OLD_SNAPSHOT).expect(0)
    t.wavetank("check", "out/json/x.trace.jsonl").expect(0)
    run_edited(t, "goes_back", OLD_SNAPSHOT).expect(1, out="goes back to a snapshot up to entry 2")


def test_a_library_may_start_with_a_commit_index_below_its_snapshot(t):
    script = """cluster 3; elect n1; propose n1 "add 1"; settle; snapshot n1; crash n1; restart n1
        expect n1 commit 2; elect n1; propose n1 "add 2"; converge; expect all state "3" """
    run_edited(t, "volatile", script).expect(0)
    t.wavetank("check", "out/json/x.trace.jsonl").expect(0)
    run_edited(t, "falls", script).expect(1, out="a commit index falls")


@pytest.mark.parametrize("option", ["", "option persisted_latency 5ms..5ms"])
def test_an_acceptance_is_marked_also_while_a_write_is_pending(t, option):
    script = f"""cluster 3; {option}; elect n1; isolate n1; propose n1 "add 1"; elect n2; heal
        heartbeat n2; settle"""
    run_edited(t, "blind", script).expect(1, out="! n1 accepts a request that follows 2@2")


def test_a_voter_that_is_reported_twice_is_named(t):
    done = run_edited(t, "twice", 'cluster 3; elect n1; propose n1 "add 1"; settle')
    done.expect(1, out="line 3: the engine 'edited' answered with n3 twice among its voters")


@pytest.mark.parametrize(
    ("old", "new", "script", "mark"),
    [
        (
            "n += r->match[r->servers[k]] >= i;",
            "n += r->match[r->servers[k]] && r->match[r->servers[k]] + 1 >= i;",
            'partition n1 | n2 n3; elect n2; propose n1 "add 1"; settle',
            "! n1 commits 2@1, which it knows to be only on n1",
        ),
        (
            "    r->durable = r->last;",
            "    r->commit = r->durable = r->last;",
            'isolate n1; propose n1 "add 1"; crash n1; restart n1',
            "! n1 restarts, and commits up to 2",
        ),
        (
            "        r->role = RAFT_FOLLOWER;\n        r->leader = 0;",
            "        r->leader = 0;",
            "hold disk n1; timeout n2; deliver n2 -> n1",
            "! n1 gets RequestVote of term 2 in term 1, and stays leader",
        ),
        (
            "r->applied < r->commit && r->applied < r->last",
            "r->applied < r->last",
            'propose n1 "add 1"',
            "! n1 applies entry 2, which no node has committed",
        ),
    ],
    ids=["after another leader", "at a restart", "a leader stays", "an early apply"],
)
def test_an_act_without_a_quorum_is_marked(t, old, new, script, mark):
    if not shutil.which("cc") or not shutil.which("make"):
        pytest.skip("cc and make are not both installed")
    t.wavetank("new", "--engine", "c", "mine").expect(0)
    t.write("mine/raft.c", t.read("mine/raft.c").replace(old, new))
    subprocess.run(["make", "-sC", t.path("mine"), "CFLAGS=-O0"], check=True, capture_output=True)
    path = t.write("x.scenario", f"cluster 3; elect n1; {script}".replace(";", "\n"))
    t.wavetank("run", "--engine", "mine/mine.so", path).expect(1, out=mark)


def library(name):
    path = Path(ROOT, f"build/engines/{name}.so")
    if not path.exists():
        pytest.skip(f"tools/engines {name} has not built it")
    return f"--engine={path}"


def test_a_fixed_order_of_select_starves_no_case(t):
    script = """cluster 3; elect n1; load "add 1" every 100ms; advance 500ms; disk n1 slow 250ms
        advance 5s; expect outage at most 4s"""
    path = t.write("x.scenario", script.replace(";", "\n"))
    t.wavetank("run", library("hashicorp"), path).expect(0)


def test_shrinking_keeps_a_majority_that_only_some_nodes_see(t):
    script = """cluster 5; learner n5; elect n1; converge; crash n4; hold n2 n3 -> n1
        promote n5 as up; settle; cut n1 -> n2 n3; propose n1 "add 1"; settle; cut n1 -> n5
        release n2 n3 -> n1; settle; expect up ok; heal n1 -> n2 n3; cut n2 n3 -> n1
        heartbeat n1; settle; crash n1; heal; await leader within 4s"""
    path = t.write("x.scenario", script.replace(";", "\n"))
    t.wavetank("shrink", library("etcd"), path)
    shrunk = t.read("found/x-shrunk.scenario")
    ending = "advance 4s\nexpect n2 config n1 n2 n3 n4 n5\n#"
    t.write("y.scenario", shrunk.replace("await leader", ending))
    t.wavetank("run", library("etcd"), "y.scenario").expect(0)
