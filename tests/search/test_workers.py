"""The worker pool, through run, fuzz, shrink and conformance: hangs, signals and much output."""

import fcntl
import json
import os
import re
import resource
import shlex
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from harness import PROGRAM, check

ELECTION = "cluster 3\ntimeout n1\n"
BLOCK = "sigset_t all; sigfillset(&all); sigprocmask(SIG_SETMASK, &all, 0);"
WAIT = "for (;;) pause();"
# Each process that holds the lock is alive.  The pipe tells the test that the engine has it.
HOLD = 'flock(open("lock", O_RDWR | O_CREAT, 0600), LOCK_SH); close(open("ready", O_WRONLY));'
HEADERS = "assert.h fcntl.h signal.h stdio.h string.h sys/file.h unistd.h"
PROGRAM_ENGINE = """
import fcntl, json, os, signal, sys
for line in sys.stdin:
    call, out = json.loads(line)["call"], {"do": []}
    if call == "hello":
        out = {"protocol": 1, "name": "mock", "version": "1", "messages": {}, "cannot": []}
    elif call == "start":
        out = {"do": [{"do": "timer", "timer": "election"}], "role": "follower", "term": 0}
    elif call == "timer":
        %s
    print(json.dumps(out), flush=True)
"""


def plugin(t, statement, addition="", name="mine"):
    """The C template, with a statement at the start of an election."""
    if not shutil.which("cc") or not shutil.which("make"):
        pytest.skip("cc and make are not both installed")
    t.wavetank("new", "--engine", "c", name).expect(0)
    text = t.read(f"{name}/raft.c")
    head = re.search(r"void raft_elect\(.*\n\{", text)[0]
    includes = "".join(f"#include <{header}>\n" for header in HEADERS.split())
    text = text.replace(head, head + statement)
    t.write(f"{name}/raft.c", f"#define _GNU_SOURCE\n{includes}{text}{addition}")
    subprocess.run(["make", "-sC", t.path(name), "CFLAGS="], check=True, capture_output=True)
    return f"{name}/{name}.so"


def program(t, statement):
    t.write("mock.py", PROGRAM_ENGINE % statement)
    return f"{shlex.quote(sys.executable)} -S mock.py"


def commands(t, engine, timeout):
    """The arguments of all four subcommands."""
    t.scenario("a.scenario", ELECTION)
    limit = ("--engine-timeout", str(timeout))
    return {
        "run": ("run", "--engine", engine, *limit, "a.scenario"),
        "fuzz": ("fuzz", "--engine", engine, *limit, "--seeds", "1..1"),
        "shrink": ("shrink", "--engine", engine, *limit, "a.scenario"),
        "conformance": ("conformance", engine, *limit, "--seeds=none", "--scenarios=a.scenario"),
    }


@pytest.mark.slow
@pytest.mark.long
def test_a_plugin_that_blocks_signals_and_waits_is_a_hang(t):
    engine = plugin(t, f'fputs("last words\\n", stderr); {BLOCK} {WAIT}')
    all_four = commands(t, engine, 1)
    all_four["fuzz"] = (*all_four["fuzz"][:-2], "--for", "100ms", "-j1")
    for name, arguments in all_four.items():
        shown = t.wavetank(*arguments)
        shown.expect(1, out=["engine hang", "did not return from timer() within 1 s"])
        check(name != "run" or "The engine printed\nlast words" in shown.out, shown.story())
    (finding,) = Path(t.path("found")).glob("engine_hang-*")
    t.wavetank(*all_four["run"][:-1], str(finding)).expect(1, out="engine hang")


@pytest.mark.slow
def test_a_hang_costs_only_its_own_scenario(t):
    engine = plugin(t, f"if (r->id == 1) {{ {BLOCK} {WAIT} }}")
    t.scenario("b.scenario", "cluster 3\nelect n2\n")
    t.wavetank(*commands(t, engine, 1)["run"], "b.scenario", "-j1").expect(
        1, out=["passed       b", "1 passed, 1 failed"]
    )


@pytest.mark.slow
def test_a_long_run_of_calls_within_the_timeout_is_no_hang(t):
    engine = plugin(t, f"{BLOCK} usleep(100000);")
    t.scenario("slow.scenario", "cluster 3\nrepeat 12\ntimeout n1\nend\n")
    t.wavetank("run", "--engine", engine, "--engine-timeout", "2", "slow.scenario").expect(0)


@pytest.mark.slow
@pytest.mark.long
def test_a_plugin_that_hangs_or_dies_while_loading_is_refused(t):
    loading = "__attribute__((constructor)) static void load(void) { %s }\n"
    hangs = plugin(t, "", loading % (BLOCK + WAIT), "hangs")
    dies = plugin(t, "", loading % 'fputs("no licence\\n", stderr); _exit(7);', "dies")
    for name in ("run", "fuzz", "shrink"):
        t.wavetank(*commands(t, hangs, 1)[name]).expect(2, err=["engine hang", "dlopen()"])
        t.wavetank(*commands(t, dies, 9)[name]).expect(2, err=["code 7", "no licence"])


@pytest.mark.slow
@pytest.mark.long
def test_a_plugin_that_hangs_at_the_exit_is_a_hang(t):
    engine = plugin(t, "", f"__attribute__((destructor)) static void end(void) {{ {WAIT} }}\n")
    t.wavetank(*commands(t, engine, 1)["run"]).expect(1, out="1 passed", err="engine hang")


def test_a_hangup_does_not_replace_a_trace_by_an_empty_one(t):
    engine = program(t, "open('lock', 'w'); open('ready', 'w').close(); signal.pause()")
    arguments = commands(t, engine, 100000)["run"]
    t.wavetank("run", "a.scenario").expect(0)
    before = t.read("out/json/a.trace.jsonl")
    signal_while_it_hangs(t, arguments, signal.SIGHUP)
    check(t.read("out/json/a.trace.jsonl") == before, "the trace is lost")


@pytest.mark.slow
def test_output_to_a_standard_stream_keeps_what_else_goes_there(t):
    t.write("log", "precious\n")
    run = shlex.join([PROGRAM, *commands(t, program(t, "pass"), 500)["run"]])
    t.write("a.scenario", "tolerant\n" + t.read("a.scenario"))  # this mock starts no election
    script = f"{run} --engine-log /dev/stderr 2>>log; {run} -q --junit /dev/stdout >both"
    subprocess.run(["sh", "-ec", script], cwd=t.folder, check=True, capture_output=True)
    check(t.read("log").startswith('precious\n> {"call":'), t.read("log")[:99])
    check(
        re.fullmatch(r"<\?xml.*</testsuite>\n1 passed.*", t.read("both"), re.DOTALL), t.read("both")
    )


def test_a_folder_is_refused_as_a_report_before_the_work(t):
    for folder in (".", "new/"):
        shown = t.wavetank("run", "--junit", folder, t.scenario("a.scenario", ELECTION))
        shown.expect(4, err="Is a directory", not_out="passed")


@pytest.mark.slow
def test_a_death_is_no_hang_although_a_child_of_the_plugin_lives(t):
    engine = plugin(t, f"if (fork()) _exit(7); {WAIT}")
    t.wavetank(*commands(t, engine, 500)["run"]).expect(1, out="ended with code 7")


def signal_while_it_hangs(t, arguments, number):
    """Returns when the engine's processes have ended, and never if one stays."""
    os.mkfifo(t.path("ready"))
    quiet = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
    with subprocess.Popen([PROGRAM, *arguments], cwd=t.folder, **quiet) as running:
        t.read("ready")
        running.send_signal(number)
    check(running.returncode in (-number, 130), f"{arguments}: {running.returncode}")
    with Path(t.path("lock")).open("rb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
    Path(t.path("ready")).unlink()


@pytest.mark.slow
@pytest.mark.long
def test_no_program_outlives_its_parent(t):
    engine = program(
        t,
        "f = open('lock', 'w'); fcntl.flock(f, fcntl.LOCK_SH); "
        "signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals()); "
        "os.fork() or open('ready', 'w').close(); signal.pause()",
    )
    for arguments in commands(t, engine, 100000).values():
        for number in (signal.SIGTERM, signal.SIGHUP, signal.SIGKILL):
            signal_while_it_hangs(t, arguments, number)


@pytest.mark.slow
@pytest.mark.long
def test_no_plugin_and_no_child_of_it_outlives_its_parent(t):
    loading = f"__attribute__((constructor)) static void load(void) {{ {BLOCK} }}\n"
    engine = plugin(t, f"{BLOCK} if (!fork()) {{ {HOLD} }} {WAIT}", loading)
    for arguments in commands(t, engine, 100000).values():
        for number in (signal.SIGTERM, signal.SIGHUP, signal.SIGKILL):
            signal_while_it_hangs(t, arguments, number)


@pytest.mark.slow
@pytest.mark.long
def test_only_the_end_of_a_programs_output_is_kept(t):
    engine = program(
        t,
        "[os.write(2, b'x' * 1023 + b'\\n') for _ in range(64 << 10)]; "
        "open('held', 'w').write(str(os.fstat(2).st_size)); sys.exit('last words')",
    )
    shown = t.wavetank(*commands(t, engine, 500)["run"]).expect(1, out="last words")
    held = int(t.read("held"))
    check(held <= 2 << 20 and len(shown.out) < 20_000, (held, len(shown.out)))


@pytest.mark.slow
def test_only_the_end_of_a_plugins_output_is_kept(t):
    flood = (
        "static char line[1024]; memset(line, 'x', 1023); line[1023] = 10; "
        "for (int i = 0; i < 8 << 10; i++) assert(write(2, line, 1024) == 1024); "
        'assert(!"last words");'
    )
    all_four = commands(t, plugin(t, flood), 500)
    shown = t.wavetank(*all_four["run"]).expect(1, out=["earlier bytes left out", "last words"])
    check(len(shown.out) < 20_000, len(shown.out))
    finding = json.loads(t.wavetank(*all_four["shrink"], "--json").expect(1).out)
    check("last words" in finding["cause"], finding)


@pytest.mark.slow
def test_earlier_output_is_no_part_of_a_crash(t):
    engine = plugin(t, 'if (r->id == 1) puts("Error: harmless"); else raise(SIGABRT);')
    t.scenario("b.scenario", "cluster 3\ntimeout n1\ntimeout n2\n")
    # One worker tries both `timeout n1` alone, which only prints, and `timeout n2` alone.
    noisy = json.loads(t.wavetank("shrink", "--json", "--engine", engine, "b.scenario").out)
    check("harmless" in noisy["cause"], noisy)
    t.wavetank("run", "--engine", engine, noisy["file"]).expect(1, out="harmless")


@pytest.mark.slow
def test_more_jobs_than_descriptors_only_means_fewer_jobs(t):
    def limit():
        resource.setrlimit(resource.RLIMIT_NOFILE, (64, 64))

    t.wavetank("fuzz", "--seeds", "1..200", "-j500", limits=limit).expect(0, out="200 runs")
