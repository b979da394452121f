"""Edits of the C template whose failures have no excuse, or are not the library's."""

import json
import shlex
import shutil
import signal
import sys
from pathlib import Path

import pytest
from c_templates import ON_VOTE, plugin
from flawed_builds import CATCH_UP, GATE, SENDS, build, builds, flawed
from fuzz_findings import fuzz
from python_engines import DYING

pytestmark = pytest.mark.slow

APPENDS = "    if (yes && known < m->n)\n"
CONFLICT = "if (yes && known < m->n && m->index + known < r->last)"
ADVICE = "to accept it, copy its file into a folder, and name that with --known"


@pytest.mark.long
def test_a_crash_that_has_become_a_violation_fails_until_it_is_accepted(t):
    pair = builds(t, [(APPENDS, f"{CONFLICT} known = m->n;")], [(APPENDS, f"{CONFLICT} abort();")])
    search = "fuzz", "-j1", *pair, GATE, "--seeds=1..6"
    t.wavetank(*search).expect(1, out=["undecided   Log Matching", ADVICE, "verdict: failed"])
    t.wavetank(*search, "--known=found").expect(0, not_out=ADVICE)


@pytest.mark.long
def test_a_stuck_file_hides_no_outage_although_its_own_run_has_become_one(t):
    t.scenario("x.scenario", CATCH_UP)
    t.wavetank("shrink", "--engine", flawed(t, "stuck"), "--found=known", "x.scenario").expect(1)
    assert "\n# Grade for --known: stuck\n" in t.read("known/x-shrunk.scenario")
    worse = plugin(t, "worse", "-g", flaw=(SENDS, "if (to == 3 || r->last > 2) return;"))
    findings, _ = fuzz(t, "--engine", worse, "--known=known", "--seeds=1..12", "--shard=1/1")
    for each in findings, fuzz(t, "--merge", "found")[0]:
        assert [f["grade"] for f in each if f.get("known_as_stuck")] == ["outage"]


@pytest.mark.usefixtures("planted_bugs")
def test_a_merge_checks_the_rules_that_a_shard_has_sampled(t):
    fuzz(t, "--bug=vote_twice", "--seeds=2..2", "--shard=1/1")
    merge = "--merge", "found", "--bug=vote_twice", "--known=found", "--found=merged"
    fuzz(t, *merge, code=0)
    record = json.loads(t.read("found/shard-1-of-1.json"))
    record["findings"][0]["rules"] = "follower_commit_is_bounded"
    t.write("found/shard-1-of-1.json", json.dumps(record))
    assert fuzz(t, *merge)[0][0]["new_rule"] == "follower_commit_is_bounded"


def test_a_mixed_failure_names_the_similar_one_of_the_old_build(t):
    waits = "    r->io->wait(r->program);\n    for (int i = 0; i < r->servers_n; i++)"
    pair = builds(t, [], [(waits, "if (0)")])
    out = t.wavetank("fuzz", "-j1", *pair, "--rollback", "--seeds=1..30").expect(1).out
    hint = "the old build alone also fails in this search: no leader is elected"
    assert out.count(hint) == out.count(ADVICE) == out.count("grade: outage") > 0


def test_builds_with_the_same_bytes_are_pointed_out(t):
    new, words = build(t, "new"), "both builds are the same bytes"
    shutil.copy(t.path(new), t.path("copy.so"))
    search = "fuzz", f"--engine={new}", "--against=./copy.so", "--seeds=1..1"
    for more in "--mixed", "--shard=1/1":
        t.wavetank(*search, more).expect(0, out=words)
    assert fuzz(t, "--merge", "found", code=0)[1]["same_builds"]
    with Path(t.path("copy.so")).open("ab") as file:
        file.write(b"1")
    t.wavetank(*search).expect(0, not_out=words)


@pytest.mark.parametrize("number", [signal.SIGXCPU, signal.SIGKILL])
def test_a_signal_of_the_system_during_a_call_is_no_finding(t, number):
    engine = build(t, "mine", (ON_VOTE, f"int raise(int); raise({number:d});"))
    dies = f"import signal; signal.raise_signal({number:d}); sys.exit"
    t.write("program.py", DYING.replace("sys.exit", dies))
    program = shlex.join([sys.executable, "program.py"])
    for words in [engine], [engine, f"--against={engine}", "--mixed"], [program]:
        done = t.wavetank("fuzz", "-j1", "--seeds=1..3", "--engine", *words)
        done.expect(4, err=f"signal {number:d} (", not_out=["not repeatable", "verdict: passed"])
    assert not t.exists("found")
