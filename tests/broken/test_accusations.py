"""Wavetank blames a library for what it has done, and tells a client only what it has said."""

import json
import shlex
import sys
from pathlib import Path

import pytest
from harness import ROOT

pytestmark = pytest.mark.slow

HERE = Path(__file__).parent
SLOW = shlex.join([sys.executable, f"{ROOT}/tests/engines/slow_machine_engine.py"])
LAGS = 'preset elected n1; propose n1 "add 1"; settle; heartbeat n1; settle; expect n2 first 1'
REPLACED = (
    'cluster 3; elect n1; isolate n1; load alice "add 1" every 100ms timeout 4s; advance 1s; '
    'propose leader "add 2"; advance 100ms; {}; heal; advance 1s; {}; advance 3s'
)


def run(t, script, *words):
    return t.wavetank("run", *words, t.scenario("x.scenario", script.replace("; ", "\n") + "\n"))


@pytest.mark.parametrize(
    "script",
    [
        f"{LAGS}; snapshot n2 as s; expect s pending; await s ok within 1s; expect n2 first 3",
        f"{LAGS}; snapshot n2; snapshot n2 as s; await not s pending within 1s",
        f"{LAGS}; snapshot n2 as s; crash n2; expect not s pending; restart n2",
        f"option snapshot_every 2; {LAGS}; await n2 first 3 within 1s",
    ],
    ids=["request", "two requests", "crash", "option"],
)
def test_a_snapshot_waits_for_a_slow_state_machine(t, script):
    run(t, f'cluster 3; {script}; propose n1 "add 2"; advance 300ms', "--engine", SLOW).expect(0)


@pytest.mark.parametrize("repair", ["settle", "snapshot leader"])
@pytest.mark.parametrize(("end", "heard"), [("settle", "timeout"), ("crash n1", "unknown")])
def test_a_named_load_does_not_hear_that_its_entry_is_gone(t, repair, end, heard):
    run(t, REPLACED.format(repair, end) + "; expect outage of alice at least 2s").expect(0)
    events = map(json.loads, t.lines("out/json/x.trace.jsonl"))
    assert next(e["outcome"] for e in events if e.get("kind") == "client") == heard


@pytest.mark.parametrize(("letter", "is_valid"), [("é", True), ("\\xc3", False)])
def test_an_answer_may_have_nul_beside_other_characters(t, letter, is_valid):
    t.write("garbles.sh", f"{SLOW} | sed -u 's/add 1\"/é \\\\u0000{letter}\"/g'\n")
    out = run(t, f"cluster 3; {LAGS}", "--engine", "sh garbles.sh").expect(1).out
    assert ("answers with what is no" in out) != is_valid and ("propose" in out or not is_valid)


def test_an_engine_that_runs_nothing_is_named(t):
    engines = "--engine", SLOW, "--engine", "native"
    run(t, "cluster 1; engine native", *engines).expect(2, err="--engine slow_machine")
    other = t.scenario("y.scenario", "cluster 1\nengine slow_machine\n")
    assert not run(t, "cluster 1", *engines, other).expect(0).err


@pytest.mark.long
def test_check_crashes_a_sole_voter_with_own_files(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    t.write("mine/journal.py", (HERE / "journal_engine.py").read_text("utf-8"))
    command = f"{shlex.quote(sys.executable)} mine/journal.py"
    t.wavetank("check", "--engine", f"{command} none").expect(0, out="ok      sole voter")
    t.wavetank("check", "--engine", f"{command} no_sync").expect(1, out="wrong   sole voter")


def test_a_new_member_of_etcd_gets_a_snapshot_that_lists_it(t):
    engine = Path(ROOT, "build/engines/etcd.so")
    if not engine.exists():
        pytest.skip("needs `tools/engines etcd`")
    script = "cluster 3; spare n4; elect n1; converge; snapshot n1; add n4 learner; settle; "
    lines = "converge; expect n4 snapshot 2@1 and n4 learners n4"
    run(t, script + lines, "--engine", str(engine)).expect(0)
