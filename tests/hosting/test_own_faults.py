"""Wavetank's own abort or crash is never blamed on an engine, and an engine's still is."""

import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from build_folder import built, has_target, sanitizers
from harness import ROOT

OWN = "this is a bug in wavetank itself"
UNKNOWN = "the cause is unknown"
LAST_CALL = r"The plug-in's last call was timer\(\) of n\d"
BLAME = ["engine failure", "the engine ended", "engine's process", "The engine printed", "watched"]
PROGRAM_ENGINE = f"{shlex.quote(sys.executable)} -S main.py"
COMMANDS = ["run", "fuzz", "shrink", "conformance", "check"]


def arguments(t, command, engine):
    t.scenario("a.scenario", "cluster 3\nelect n1\n")
    named = () if engine == "native" else ("--engine", engine)
    return {
        "run": ("run", *named, "a.scenario"),
        "fuzz": ("fuzz", *named, "--seeds", "1..3"),
        "shrink": ("shrink", *named, "a.scenario"),
        "conformance": ("conformance", engine, "--seeds=none", "--scenarios=a.scenario"),
        "check": ("check", "--engine", engine),
    }[command]


def engine_named(t, kind):
    if kind == "program":
        shutil.copytree(Path(ROOT, "sim/engines/new/python"), t.folder, dirs_exist_ok=True)
        shutil.copytree(Path(ROOT, "sim/engines/sdk/python/wavetank"), t.path("wavetank"))
        return PROGRAM_ENGINE
    return built("tests/mistaken.so") if kind == "plug-in" else "native"


def with_fault(t, fault, *args):
    """Runs a copy of the program that has the faults of faults.c."""
    if not has_target("tests/wavetank-faults"):
        pytest.skip("no fault can be planted in a release build, or without the linker's --wrap")
    return t.wavetank(*args, env={"FAULT": fault}, program=built("tests/wavetank-faults"))


def assert_no_blame(t, result, *words):
    result.expect(4, err=list(words), not_out=BLAME, not_err=BLAME)
    assert not [*Path(t.folder).glob("found/*"), *Path(t.folder).glob("out/**/*.scenario")]


def skip_if_a_sanitizer_handles_segv():
    if "address" in sanitizers():
        pytest.skip("a sanitizer handles SIGSEGV itself")


@pytest.mark.parametrize(
    ("command", "kind"),
    [
        (command, kind)
        for command in COMMANDS
        for kind in ("native", "plug-in", "program")
        if (command, kind) != ("check", "native")  # it checks only other engines
    ],
)
def test_a_failed_assertion_of_a_checker_is_wavetanks_own(t, command, kind):
    result = with_fault(t, "checker assert", *arguments(t, command, engine_named(t, kind)))
    assert_no_blame(t, result, OWN, "a planted fault")


@pytest.mark.parametrize("kind", ["native", "plug-in"])
def test_an_abort_of_the_simulator_names_the_seed(t, kind):
    result = with_fault(t, "simulator abort", *arguments(t, "fuzz", engine_named(t, kind)), "-j1")
    assert_no_blame(t, result, OWN, "in the run of seed 1")


def test_a_random_run_of_conformance_blames_no_plug_in(t):
    engine = engine_named(t, "plug-in")
    t.scenario("a.scenario", "cluster 3\n")  # it has no term, so only a seed reaches the fault
    result = with_fault(
        t, "checker assert", "conformance", engine, "--seeds=1..1", "--scenarios=a.scenario"
    )
    assert_no_blame(t, result, OWN, "a planted fault")


@pytest.mark.usefixtures("planted_bugs")
@pytest.mark.parametrize(
    ("fault", "command"), [("report assert", "run"), ("search assert", "shrink")]
)
def test_a_fault_in_the_words_for_a_violation_is_wavetanks_own(t, fault, command):
    text = Path(ROOT, "scenarios/bugs/vote_twice.scenario").read_text("utf-8")
    t.write("x.scenario", text[: text.index("expect violation")])
    with_fault(t, fault, command, "x.scenario").expect(4, err=OWN, not_out=BLAME, not_err=BLAME)
    assert not list(Path(t.folder).glob("found/*crash*"))


@pytest.mark.slow
@pytest.mark.parametrize("command", ["run", "fuzz", "check"])
def test_a_crash_beside_a_program_is_wavetanks_own(t, command):
    skip_if_a_sanitizer_handles_segv()
    result = with_fault(t, "checker segv", *arguments(t, command, engine_named(t, "program")))
    assert_no_blame(t, result, OWN)


@pytest.mark.slow
@pytest.mark.parametrize("command", COMMANDS)
def test_a_crash_beside_a_plug_in_has_an_unknown_cause(t, command):
    skip_if_a_sanitizer_handles_segv()
    result = with_fault(t, "checker segv", *arguments(t, command, engine_named(t, "plug-in")))
    assert_no_blame(t, result, UNKNOWN)
    assert OWN not in result.err
    assert re.search(LAST_CALL, result.err)


@pytest.mark.parametrize("kind", ["native", "plug-in"])
def test_an_assertion_beside_a_plug_in_may_come_from_its_values(t, kind):
    result = with_fault(t, "checker assert", *arguments(t, "run", engine_named(t, kind)))
    for words in ("a wrong value from the plug-in", LAST_CALL):
        assert bool(re.search(words, result.err)) == (kind == "plug-in")


@pytest.mark.parametrize("command", ["run", "fuzz", "shrink"])
@pytest.mark.parametrize("how", ["kill", "memory"])
def test_a_killed_process_and_a_lack_of_memory_are_nobodys_bug(t, command, how):
    result = with_fault(t, f"checker {how}", *arguments(t, command, engine_named(t, "plug-in")))
    assert_no_blame(t, result, "it lacked a resource such as memory, or another process ended it")


@pytest.mark.parametrize("command", ["fuzz", "shrink"])
def test_a_failed_assertion_of_the_built_in_core_is_a_crash_of_that_engine(t, command):
    result = with_fault(t, "core assert", *arguments(t, command, "native"))
    result.expect(1, out=["the engine ended the process with signal 6", "a planted fault"])
    assert os.listdir(t.path("found"))


def test_run_names_the_built_in_core(t):
    result = with_fault(t, "core assert", *arguments(t, "run", "native"))
    result.expect(4, err=["the built-in Raft failed", "a planted fault"])


THREAD = """
static void *fail(void *nothing) { assert(!"in a thread"); return nothing; }
static void timer(void *self, sim_us now, sim_timer which)
{
    pthread_t thread;
    pthread_create(&thread, NULL, fail, NULL);
    pthread_join(thread, NULL);
    unused_timer(self, now, which);
}
"""
CLAIM = """
static sim_claim claim(const sim_message *m) { assert(!"in a claim"); return unused_claim(m); }
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "function"), [("timer", THREAD), ("claim", CLAIM)], ids=["thread", "claim"]
)
def test_a_plug_in_that_fails_where_no_call_is_watched_is_still_blamed(t, name, function):
    template = Path(ROOT, "sim/engines/new/c")
    text = (template / "my_raft.c").read_text("utf-8").replace(f" {name}(", f" unused_{name}(", 1)
    head = "const sim_engine wavetank_engine"
    includes = "#include <assert.h>\n#include <pthread.h>\n"
    t.write("mine.c", text.replace(head, f"{includes}{function}\n{head}"))
    sources = ["mine.c", template / "raft.c", f"-I{ROOT}", f"-I{template}"]
    subprocess.run(["cc", "-shared", "-fPIC", "-o", "mine.so", *sources], cwd=t.folder, check=True)
    for command, words in (("run", "engine's process died"), ("shrink", "the engine ended")):
        t.wavetank(*arguments(t, command, "./mine.so")).expect(
            1, out=words, not_out="of its own", not_err=OWN
        )
