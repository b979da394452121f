"""A fix of the simulator can change a run.  Then `replay` shows how it differs from a stored
trace, and the debugger shows nothing of the new run.

Earlier releases wrote the traces in corrected/, which are never edited."""

import json
import re
import shlex
import sys
from pathlib import Path

import pytest
from harness import ROOT, version
from hosted_library import built_engine

HERE = Path(__file__).parent
SCRIPTS = {
    "scripted": "own_files/scripted_files.py plan.json",
    "seeded": "seeded/seeded_engine.py",
    "slow_machine": "slow_machine_engine.py",
}
TEARS = {
    "start": "[Path(x).write_text('old') for x in ('appended', 'emptied', 'grown', 'retried')]",
    "steps": 6
    * [
        "put('retried', 'more'); os.utime('retried', (1e9, 1e9)); sync('retried'); "
        "put('appended', 'abcdefgh'); os.truncate('emptied', 0); put('emptied', 'newer'); "
        "os.truncate('grown', 20000)"
    ],
}
PLANS = {
    "tears": TEARS,
    "even_tears": TEARS,
    "overlapping_syncs": {"steps": ["sync('a'); sync('b')"]},
}
GUESSED_LOSS = str(HERE / "corrected/guessed_loss.trace.jsonl")
LIMITS = ["version 0.3.0 wrote the trace", f"this is {version()}", "these need a new run: :do"]


def header_of(path):
    return json.loads(path.read_text("utf-8").splitlines()[0])


def replay(t, path):
    """Runs the trace again with the engine that made it."""
    engine = header_of(path)["engine"].split()[0]
    if engine == "scripted":
        t.write("plan.json", json.dumps(PLANS[path.name.split(".")[0]]))
    if engine in SCRIPTS:
        folder = shlex.quote(f"{ROOT}/tests/engines")
        engine = f"{shlex.quote(sys.executable)} -S {folder}/{SCRIPTS[engine]}"
    elif engine != "native":
        engine = built_engine(engine, f"{engine}.so")
    return t.wavetank("replay", "--engine", engine, str(path))


def step(t, path, *commands):
    return t.wavetank("replay", "--step", path, stdin="".join(f"{x}\n" for x in commands))


@pytest.mark.parametrize("path", sorted(HERE.glob("corrected/*")), ids=lambda path: path.name)
def test_replay_shows_the_difference_and_both_versions(t, path):
    versions = f"version {header_of(path)['program']} wrote the trace, and this is {version()}"
    replay(t, path).expect(1, out=["the trace and this run differ from event", versions])


@pytest.mark.skipif(sys.platform != "linux", reason="only there a truncation is seen")
def test_a_file_tears_where_stored_findings_expect_it(t):
    replay(t, HERE / "tears.trace.jsonl").expect(0, out="the same again")


@pytest.mark.parametrize("name", ["early_answer", "long_restore", "second_leader"])
def test_an_unsafe_run_that_once_passed_now_fails(t, name):
    path = HERE / f"corrected/{name}.trace.jsonl"
    t.write("x.scenario", header_of(path)["source"][0]["text"])
    t.wavetank("run", "x.scenario").expect(1, out="violated")
    t.wavetank("check", str(path)).expect(1, err="violated")


@pytest.mark.parametrize(
    "command",
    [
        ":do crash n1",
        ":save x.scenario",
        ':print n1 state "0"',
        ":print n1 sessions 0",
        ":print n1 sees n2 match 1",
        ':until n1 state "1"',
    ],
)
def test_the_debugger_says_which_commands_need_a_new_run(t, command):
    result = step(t, GUESSED_LOSS, ":goto 40", command)
    result.expect(2, out=["differ from event 97 on", *LIMITS], not_out=["\ntrue", "\nfalse"])
    assert not t.exists("x.scenario")


def test_a_node_is_shown_without_the_values_of_another_run(t):
    shown = step(t, GUESSED_LOSS, ":goto 40", ":print all", ":print n1")
    shown.expect(0, out=[*LIMITS, "deadline unknown", "match, by the replies"], not_out="due in")
    assert shown.out.count("need a new run") == 1


def test_a_source_debugger_does_not_enter_another_run(t):
    result = t.wavetank("replay", "--debug", "--at", "100", GUESSED_LOSS)
    if "apt install gdb" in result.err:
        pytest.skip("gdb is not installed")
    if "no debug information" in result.err:
        pytest.skip("this build has no debug information")
    result.expect(2, err=["does not reach E100", "version 0.3.0 wrote the trace"])


@pytest.mark.parametrize("options", [[], ["--keep-going"]])
def test_why_tries_no_changes_on_another_run(t, options):
    """The edited trace has other times, but the same digest and number of events."""
    text = 'cluster 3\nelect n1\nisolate n3\npropose n1 "add 1"\nsettle\nexpect n3 commit 2\n'
    t.wavetank("run", *options, t.scenario("x.scenario", text)).expect(1)
    stored = t.read("out/json/x.trace.jsonl").replace(f'"{version()}"', '"0.3.0"', 1)
    commands = ":continue", ":why"
    same = step(t, t.write("same.jsonl", stored), *commands).expect(0, not_out="new run")
    (heading,) = re.findall(r"(?m)^What would .*", same.out)
    edited = re.sub(r'"at_us":(\d+)', r'"at_us":1\1', stored)
    step(t, t.write("other.jsonl", edited), *commands).expect(0, out=LIMITS, not_out=heading)


def test_a_changed_run_of_this_version_names_no_version(t):
    t.wavetank("run", t.scenario("x.scenario", "cluster 3\nelect n1\n")).expect(0)
    path = t.write("x.jsonl", t.read("out/json/x.trace.jsonl").replace("elect n1", "elect n3", 1))
    t.wavetank("replay", path).expect(1, out="differ from event", not_out="version")
    step(t, path, ':print n1 state "0"').expect(2, out="need a new run", not_out="version")
