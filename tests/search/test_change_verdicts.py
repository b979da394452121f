"""`fuzz --against` says which causes a change has introduced or fixed, and names no other."""

import json
import re
import shlex
import shutil
import subprocess
from pathlib import Path
from xml.etree import ElementTree

import pytest
from c_templates import ON_APPEND, ON_VOTE
from flawed_builds import GATE, build, builds
from fuzz_findings import fuzz
from harness import ROOT
from python_engines import edited_engine

SECOND_VOTE = ("--bug=vote_twice", "--against=native", "--seeds=1..4")
CRASH = (ON_APPEND, "if (r->last > 1) abort();")
MOVED = ("static void put(", "\n\n")
RENAMED = ("static void put(", "\n#define on_append take_entries\n")
EXTRA_DRAW = ("    r->durable = r->last;", "r->io->wait(r->program);")
CLASS = re.compile(r"(?m)^(introduced|fixed|in both|undecided) +(.*?); in \d")


def causes(t, code, *words):
    return CLASS.findall(t.wavetank("fuzz", "-j1", *words).expect(code).out)


def without(t, name, text):
    """The template, with a member of its table commented out."""
    return build(t, name, (text, "//"), file=f"{name}.c")


def test_the_option_needs_a_comparison(t):
    t.wavetank("fuzz", GATE).expect(2, err="needs --against")
    done = t.wavetank("fuzz", GATE, "--against=native", "--seeds=1..2").expect(0)
    assert done.out.endswith("\nverdict: passed; 0 new differences; not judged: races\n")


@pytest.mark.usefixtures("planted_bugs")
def test_an_introduced_cause_comes_first_and_is_in_every_output(t):
    out = t.wavetank("fuzz", *SECOND_VOTE, GATE, "--shard=1/1").expect(1).out
    line = r"introduced  Election Safety.*; in (\d) of 4 runs, and in none on the old build\n"
    runs = int(re.match(line, out)[1])
    assert out.splitlines()[-1].startswith("verdict: failed; 1 introduced, 1 new difference")
    t.wavetank(*shlex.split(out.splitlines()[1], comments=True)[1:]).expect(1)
    (cause, difference), summary = fuzz(t, "--merge", "found", GATE, "--junit=j.xml")
    assert (cause["class"], cause["runs_on"]) == ("introduced", {"new": runs, "old": 0})
    assert cause["fails"] and not difference["fails"] and summary["verdict"] == "failed"
    (failure,) = ElementTree.parse(t.path("j.xml")).iter("failure")
    assert failure.get("message").startswith("introduced: Election Safety")

    t.write("kept/difference.scenario", t.read(difference["file"]))
    t.wavetank("fuzz", *SECOND_VOTE, "--known=kept").expect(1, out="introduced  ")
    t.wavetank("fuzz", *SECOND_VOTE, "--known=kept", GATE).expect(1)
    t.write("kept/cause.scenario", t.read(cause["file"]))
    t.wavetank("fuzz", *SECOND_VOTE, "--known=kept", GATE).expect(0, out="known  Election Safety")


@pytest.mark.slow
def test_a_fix_is_one_cause_and_its_differences_are_only_saved(t):
    search = (*builds(t, [], [CRASH]), "--seeds=2..3")
    done = t.wavetank("fuzz", *search, "--shard=1/1").expect(1, not_out="found  difference")
    assert re.match(r"fixed       crash in on_append; in \d of 2 runs on the old build\n", done.out)
    findings, summary = fuzz(t, "--merge", "found", GATE, "--junit=j.xml", code=0)
    assert findings and summary["outcomes"] == {"judged": 2, "failed": 0, "not_judged": {}}
    assert f"1 fixed, {len(findings)} new difference" in done.out
    for finding in [*findings, *summary["fixed"]]:
        assert t.read(finding["file"]) and Path(finding["file"]).name in t.read("j.xml")
    assert not t.wavetank("fuzz", *search, "--known=found").expect(0, out="fixed  ").err


@pytest.mark.slow
@pytest.mark.parametrize(
    "edits", [[], [MOVED], [RENAMED], [RENAMED, EXTRA_DRAW]], ids=["same", "line", "name", "time"]
)
def test_a_crash_stays_one_cause_when_its_place_changes(t, edits):
    search = (*builds(t, [CRASH, *edits], [CRASH]), "--seeds=1..4", GATE)
    assert [kind for kind, _ in causes(t, 0, *search)] == ["in both"]


@pytest.mark.slow
def test_a_crash_that_hides_an_old_one_has_not_fixed_it(t):
    pair = builds(t, [CRASH, (ON_VOTE, "if (r->term) abort();")], [CRASH])
    found = causes(t, 1, *pair, GATE, "--seeds=7..7")
    assert found == [("introduced", "crash in on_vote"), ("undecided", "crash in on_append")]


@pytest.mark.slow
@pytest.mark.long
def test_a_second_crash_in_the_same_function_is_introduced(t):
    second = ("    bool yes = m->term == r->term;", "if (r->term > 1 && !r->last) abort();\n")
    found = causes(t, 1, *builds(t, [CRASH, second], [CRASH]), GATE, "--seeds=1..6")
    assert found == [("introduced", "crash in on_append"), ("in both", "crash in on_append")]


@pytest.mark.slow
@pytest.mark.long
def test_an_old_bug_that_other_timers_expose_is_in_both_for_any_jobs_and_shards(t):
    rare = ("    r->role = RAFT_LEADER;", "if (r->id == 2 && r->term == 1) abort();")
    start = t.scenario("start.scenario", "cluster 3\nadvance 400ms\n")
    search = (*builds(t, [rare, EXTRA_DRAW, MOVED], [rare]), GATE, "--seeds=1..6", start)
    findings, whole = fuzz(t, "-j1", *search, code=0)
    counts = []
    for shard in range(1, 7):
        words = ("--json", f"--shard={shard}/6", f"--found=shards/{shard}")
        part = json.loads(t.wavetank("fuzz", *search, *words).expect(0).out.splitlines()[-1])
        assert not part["fixed"] and not part["undecided"]
        counts += [cause["runs_on"] for cause in part["in_both"]]
    assert any(0 in count.values() for count in counts) and len(whole["in_both"]) == 1
    for words in ("-j3", *search), ("--merge", "shards", GATE):
        again, summary = fuzz(t, *words, code=0)
        assert (again, summary["in_both"]) == (findings, whole["in_both"])


def test_a_heartbeat_that_only_the_new_leader_could_send_blames_no_old_build(t):
    """With two no-ops, the new leader has a commit index that the old one never reaches."""
    if not shutil.which("cc"):
        pytest.skip("cc is not installed")
    template = Path(ROOT, "sim/engines/new/c")
    no_op = "append(r, r->last + 1, &(raft_entry){.term = r->term}, 1);"
    t.write("adapter.c", (template / "my_raft.c").read_text().replace("| SIM_LACKS_FORGED", ""))
    for name, n in ("new", 2), ("old", 1):
        t.write("raft.c", (template / "raft.c").read_text().replace(no_op, no_op * n))
        words = ["cc", "-shared", "-fPIC", f"-I{ROOT}", f"-I{template}", "adapter.c", "raft.c"]
        subprocess.run([*words, "-o", f"{name}.so"], cwd=t.path("."), check=True)
    assert not causes(t, 0, "--engine=./new.so", "--against=./old.so", "--seeds=153..163", GATE)


def test_a_known_file_that_is_not_applicable_gets_the_reason(t):
    lacking, whole = without(t, "old", ".snapshot = take_snapshot"), build(t, "new")
    t.scenario("kept/a.scenario", "cluster 1\nelect n1\nsettle\nsnapshot n1\n")
    reason = ["shows no finding", "because it is not applicable: ", "cannot take snapshots"]
    for engines in (lacking,), (whole, "--against", lacking):
        done = t.wavetank("fuzz", "--seeds=1..1", "--known=kept", "--engine", *engines)
        assert all(part in done.err for part in reason), done.err


@pytest.mark.slow
def test_a_run_that_only_the_new_build_can_play_is_judged(t):
    new = build(t, "new", ("    keep_snapshot(r, &(raft_snapshot){r->applied", "abort();"))
    old = without(t, "old", ".snapshot = take_snapshot")
    found = causes(t, 1, f"--engine={new}", f"--against={old}", "--seeds=1..6")
    assert found == [("introduced", "crash in raft_compact")]
    lost = t.wavetank("fuzz", f"--engine={old}", f"--against={new}", "--seeds=1..2", GATE)
    lost.expect(0, out="what only the old build can do", not_out="fixed")


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("end", ["_Exit(7);", "for (;;) { int pause(void); pause(); }"])
def test_a_hang_and_a_lost_process_get_classes_too(t, end):
    broken, whole = build(t, "broken", (ON_VOTE, end)), build(t, "whole")
    start = t.scenario("start.scenario", "cluster 2\nelect n1\n")
    search = ("--seeds=1..1", "--for=1ms", "--engine-timeout=1", GATE, start)
    for new, old, kind, code in (broken, whole, "introduced", 1), (whole, broken, "fixed", 0):
        found = causes(t, code, f"--engine={new}", f"--against={old}", *search)
        assert [each for each, _ in found] == [kind]


@pytest.mark.slow
@pytest.mark.long
def test_programs_get_the_same_classes(t):
    broken, whole = edited_engine("crashes_at_new_leader"), edited_engine()
    for new, old, kind, code in (broken, whole, "introduced", 1), (whole, broken, "fixed", 0):
        found = causes(t, code, f"--engine={new}", f"--against={old}", "--seeds=2..2", GATE)
        assert [each for each, _ in found] == [kind]


@pytest.mark.usefixtures("planted_bugs")
def test_a_cause_that_was_not_tried_on_the_old_build_is_undecided(t):
    t.wavetank("fuzz", *SECOND_VOTE, "--shard=1/1").expect(1)
    path = "found/shard-1-of-1.json"
    t.write(path, t.read(path).replace('"absent"', '"not_tried"'))
    t.wavetank("fuzz", "--merge", "found", GATE).expect(1, out=["undecided   ", "before it was"])


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.usefixtures("planted_bugs")
def test_a_comparison_finds_what_the_drills_of_a_plain_search_find(t):
    search = ("--bug=transfer_takes_writes", "--against=native", "--seeds=74..74", GATE)
    t.wavetank("fuzz", *search).expect(1, out="introduced  failed request")
    t.wavetank("fuzz", *search[:-1]).expect(1, out="verdict: failed; 1 introduced, ")


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.usefixtures("planted_bugs")
def test_only_three_differences_are_printed_in_full(t):
    search = ("--bug=read_unconfirmed", "--against=native", "--seeds=15..100")
    out = t.wavetank("fuzz", *search).expect(1).out
    assert out.startswith("introduced  linearizable: ")
    assert out.count("found  difference") > out.count("new build: ") == 3
