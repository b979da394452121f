"""A student's lab as an engine. test_lab_variants.py has the variants that need further builds."""
from pathlib import Path

import pytest
from harness import ROOT, check
from lab_variants import FIRST, SNAPSHOTS, VOTE, build, judge, layout, new, replaced, write

EXPLANATIONS = [
    ("panics", FIRST, ["index out of range", "raft1/planted_faults.go:27"]),
    ("exits", FIRST, ["giving up", "a debug print at start-up"]),
    ("deadlocks", FIRST, ["has a deadlock: GetState never", "misbehave (planted_faults.go:31)"]),
    ("loops", FIRST, ["endless loop at planted_faults.go:33"]),
    ("calls_nothing", FIRST, ['Call("Raft.Missing") names no RPC handler']),
    ("skips", FIRST, ["CommandIndex on applyCh counts up by one"]),
    ("skips_command", "two.scenario", ["monotonic applied", "without the command at index 2"]),
    ("forgets_term", VOTE, ["monotonic term"]),
    ("drops_snapshot", SNAPSHOTS, ["the persister has lost its snapshot"]),
]
SETTLES = """cluster 3
timeout n1
settle
propose n1 "add 5" as five
settle
expect five ok "5"
expect all term 1
snapshot n1
heartbeat n1
settle
expect n2 snapshot 2@1
"""


def contents(folder):
    return {path: (path.stat().st_mtime_ns, path.is_file() and path.read_bytes())
            for path in Path(folder).rglob("*")}


def check_faults_and_habits(t, engine):
    writes = 'propose n1 "add 1"\npropose n1 "add 2"\n'
    t.scenario("two.scenario", f"cluster 3\nelect n1\n{writes}advance 1s\n")
    for fault, scenario, texts in EXPLANATIONS:
        done = t.wavetank("run", "--engine", engine, scenario, env={"FAULT": fault}).expect(1)
        check(all(text in done.out + done.err for text in texts), f"{fault}: {done.story()}")
    # The stand-in sends only with heartbeats, and polls for commits.
    t.scenario("settles.scenario", SETTLES)
    for habit in ["", "never_sleeps", "stands_at_once"]:
        t.wavetank("run", "--engine", engine, "settles.scenario",
                   env={"FAULT": habit}).expect(0, out="1 passed")
    # `run` compares two runs.
    t.scenario("chance.scenario", "cluster 5\nadvance 2s\n")
    t.wavetank("run", "--engine", engine, "chance.scenario", env={"FAULT": "gambles"}).expect(0)
    t.scenario("idle.scenario", "cluster 2\nadvance 10s\n")
    t.wavetank("run", "--engine", engine, "--engine-log", "calls", "idle.scenario",
               env={"FAULT": "never_stands"}).expect(0)
    timeouts = t.read("calls").count("started no election")
    check(timeouts == 2 * 2 * 12, f"{timeouts} timeouts in two runs of two servers")
    t.scenario("alone.scenario", "cluster 1\ntimeout n1\nexpect n1 leader\n")
    [result] = judge(t, [engine], ["alone.scenario"], code=2)  # nothing is judged
    check(result["not_applicable"] == 1, result)


@pytest.mark.slow
@pytest.mark.long
def test_a_class_with_three_layouts_is_judged_unchanged(t):
    windows = {name: "\ufeff" + text.replace("\n", "\r\n") for name, text in layout(2024).items()}
    write(t, "class/anna's \"lab\"", windows)
    write(t, "class/ben", layout(2025))
    write(t, "class/chen", replaced(layout(2026), ("VotedFor", "Ballot")))
    before = contents(t.path("class"))
    engines = [build(t, "class/anna's \"lab\"", "anna"),
               build(t, "class/ben/src", "Bén O'Neil-2"),
               build(t, "class/chen/src/raft1/", "chen", "--field", "votedFor=Ballot")]
    results = judge(t, engines, [FIRST, VOTE, SNAPSHOTS], seeds="1..3")
    check([(r["name"], r["version"], r["safe"]) for r in results] ==
          [(name, "3A 3B 3C 3D", 3) for name in ["anna", "Bén_O_Neil-2", "chen"]], results)
    for result in judge(t, engines, [VOTE], "forgets_vote", code=1):
        check(any(cause["class"] == "safety" and "voted for" in cause["summary"]
                  for cause in result["causes"]), result)
    check(contents(t.path("class")) == before, "the students' files changed")
    check_faults_and_habits(t, engines[1])


@pytest.mark.slow
@pytest.mark.long
def test_what_is_missing_is_named_with_its_option(t):
    write(t, "odd", replaced(layout(2025), ("VotedFor", "Ballot"), ("CurrentTerm", "Epoch"),
                             ("RequestVote", "Canvass")))
    new(t, "odd", "x").expect(2, not_err="exit status", err=[
        "--field currentTerm=NAME", "--field votedFor=NAME (candidates: Epoch, Ballot",
        "--field RequestVote=NAME"])
    new(t, "odd", "x", "--field", "votedFor=leads").expect(2, err="votedFor=leads names nothing")
    new(t, "odd", "x", "--field", "colour=red").expect(2, err="the roles are currentTerm")
    new(t, "odd/src/labrpc", "x").expect(2, err=["cannot find the lab's func Make", "--from"])
    write(t, "other", layout(2024))
    new(t, ".", "x").expect(2, err=["several solutions", "odd/src/raft1", "other/src/raft"])
    t.write("other/src/raft/stand_in.go", t.read("other/src/raft/stand_in.go").encode("utf-16"))
    new(t, "other", "x").expect(2, err=["stand_in.go:1:1", "UTF-16"])
    check(not t.exists("x"), "a refused command left a folder")


def test_mistakes_on_the_command_line(t):
    t.wavetank("new", "--engine", "lab", "x").expect(2, err="needs --from PATH")
    t.wavetank("new", "--from", ".", "x").expect(2, err="need --engine lab")
    new(t, "absent", "x").expect(2, err="cannot read absent")
    new(t, ".", "native").expect(2, err="no name for an engine")
    t.write("taken/file", "")
    new(t, ".", "taken").expect(2, err="is not overwritten")


def test_without_go_the_adapter_is_still_written(t):
    new(t, f"{ROOT}/tests/engines/lab_stand_in", "x", env={"PATH": t.folder}).expect(
        0, out=["go run ./builder", "conformance ./engine"], err="Go is not installed")
