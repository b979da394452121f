"""Concurrent commands, failed writes and signals leave whole files and no temporary ones."""

import os
import resource
import signal
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from harness import PROGRAM, check, needs_bugs, seed_that_finds

SHORT = 'cluster 3\nsection "s"\nelect n1\n'
ENDLESS = "cluster 3\nadvance 20000min\n"
TRACE = "out/json/x.trace.jsonl"
LOCK = "out/.wavetank-lock"
SERVER = '{"format":"wavetank-trace/1","node":"a","nodes":["a"]}\n'


def contents(t):
    return {p: p.read_bytes() for p in Path(t.folder).rglob("*") if p.is_file()}


def hidden(t):
    return list(Path(t.folder).rglob(".wavetank-[0-9]*"))


def start(t, *arguments):
    quiet = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
    return subprocess.Popen([PROGRAM, *arguments], cwd=t.folder, env=t.environment(), **quiet)


def await_temporary(t, process, size):
    """Returns the temporary file of a process, once that has the size."""
    while True:
        check(process.poll() is None, "it has ended")
        for path in hidden(t):
            if path.stat().st_size >= size:
                return path
        time.sleep(0.01)


def together(t, code, command):
    with ThreadPoolExecutor(4) as pool:
        for result in pool.map(lambda _: t.wavetank(*command.split()), range(8)):
            result.expect(code, not_err=["cannot", "beside"])
    check(not hidden(t), hidden(t))


@pytest.mark.slow
@pytest.mark.long
def test_commands_can_share_their_folders(t):
    needs_bugs(t)
    for i in range(12):
        t.write(f"s/{i}.scenario", SHORT)
    together(t, 0, "run --svg --csv --logs --junit out/junit.xml --golden g --bless s")
    t.wavetank("check", "out/json", "g").expect(0)
    seeds = seed_that_finds(t, "vote_twice")
    together(t, 1, f"fuzz --bug vote_twice --seeds {seeds} --jobs 1 --shard 1/1")
    check(len(list(Path(t.path("found")).glob("*.scenario"))) == 1, "a second copy")


@pytest.mark.slow
def test_two_runs_into_one_folder_leave_the_files_of_one(t):
    """The first run is stopped after its trace, while it repeats itself to make the table."""
    t.write("x.scenario", "cluster 3\nadvance 3min\n")
    with start(t, "run", "--csv", "x.scenario") as first:
        worker = int(await_temporary(t, first, 1).name.split("-")[1])
        while not t.exists(TRACE):
            time.sleep(0.001)
        os.kill(worker, signal.SIGSTOP)
        t.write("x.scenario", SHORT)
        with start(t, "run", "--csv", "x.scenario") as second:
            while second.poll() is None and f" {os.stat(t.path(LOCK)).st_ino} " not in waits():
                time.sleep(0.01)
            os.kill(worker, signal.SIGCONT)
    assert (first.returncode, second.returncode) == (0, 0)
    t.wavetank("render", "--csv", TRACE, "--out", "again").expect(0)
    assert t.read("again/csv/x.csv") == t.read("out/csv/x.csv")


def waits():
    """The locks for which a process waits, with a blank before each inode."""
    lines = Path("/proc/locks").read_text("ascii").splitlines()
    return " ".join(line.replace(":", " ") for line in lines if "->" in line)


@pytest.mark.slow
def test_an_edit_during_the_run_is_kept(t):
    """The run has read the old trace by then, and the edit leaves its size as it is."""
    t.wavetank("run", t.write("x.scenario", SHORT)).expect(0)
    edited = t.read(TRACE).replace("elect", "ELECT")
    t.write("x.scenario", "cluster 3\nadvance 10min\n")
    with start(t, "run", "x.scenario") as process:
        worker = int(await_temporary(t, process, 1).name.split("-")[1])
        os.kill(worker, signal.SIGSTOP)
        with Path(t.path(TRACE)).open("r+", encoding="utf-8") as trace:
            trace.write(edited)
        os.kill(worker, signal.SIGCONT)
    assert (process.returncode, t.read(TRACE)) == (2, edited)


def test_a_second_writer_does_not_disturb_the_first(t):
    t.write("x.scenario", ENDLESS)
    with start(t, "run", "x.scenario") as first:
        try:
            temporary = await_temporary(t, first, 1)
            t.write("x.scenario", SHORT)
            t.wavetank("run", "x.scenario").expect(0)
            t.wavetank("check", "out").expect(0)  # a walk does not see the temporary file
            check(temporary.exists(), "the second has taken the file of the first")
        finally:
            first.terminate()
    check(first.returncode == 130 and not hidden(t), f"{first.returncode} {hidden(t)}")
    check("20000min" in t.read(TRACE), "the last writer did not win")


@pytest.mark.slow
def test_a_failed_write_leaves_the_old_files(t):
    def limits():
        resource.setrlimit(resource.RLIMIT_FSIZE, (100, 100))

    t.write("x.scenario", SHORT)
    t.write("a.jsonl", SERVER + '{"at_us":5,"kind":"term","to":1}\n')
    for command in (
        "run --csv x.scenario",
        "run --no-trace --junit junit.xml x.scenario",
        f"render --svg {TRACE}",
        f"render --csv {TRACE}",
        f"page {TRACE}",
        "merge a.jsonl",
    ):
        t.wavetank(*command.split()).expect(0)
        before = contents(t)
        t.wavetank(*command.split(), limits=limits).expect(4, err="File too large")
        check(contents(t) == before, f"{command}: a file has changed, or a new one is left")


def test_a_signal_leaves_the_cut_trace_in_its_place(t):
    t.write("x.scenario", ENDLESS)
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        with start(t, "run", "x.scenario") as process:
            await_temporary(t, process, 50_000)
            process.send_signal(number)
        check(not hidden(t), f"{number}: {hidden(t)}")
        t.wavetank("check", TRACE).expect(2, err="cut short")
    t.wavetank("run", t.write("x.scenario", SHORT)).expect(0, not_err="moved aside")


def test_a_killed_worker_leaves_the_cut_trace_and_no_outdated_table(t):
    t.wavetank("run", "--csv", t.write("x.scenario", SHORT)).expect(0)
    t.write("x.scenario", ENDLESS)
    with start(t, "run", "x.scenario") as process:
        worker = await_temporary(t, process, 50_000).name.split("-")[1]
        os.kill(int(worker), signal.SIGKILL)
    check(process.returncode == 4 and not hidden(t), f"{process.returncode} {hidden(t)}")
    check("20000min" in t.read(TRACE) and not t.exists("out/csv/x.csv"), "the earlier run's files")
    t.wavetank("run", t.write("x.scenario", SHORT)).expect(0, not_err="moved aside")


def test_sigkill_leaves_the_old_trace(t):
    t.wavetank("run", t.write("x.scenario", SHORT)).expect(0)
    before = t.read(TRACE)
    t.write("x.scenario", ENDLESS)
    with start(t, "run", "x.scenario") as process:
        await_temporary(t, process, 50_000)
        process.kill()
    check(t.read(TRACE) == before, "it is lost")
    t.wavetank("run", t.write("x.scenario", SHORT)).expect(0, not_err="moved aside")


@pytest.mark.slow
def test_a_signal_removes_the_temporary_file_of_a_command_without_workers(t):
    t.write("a.jsonl", SERVER + '{"at_us":5,"kind":"note","text":"x"}\n' * 500_000)
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        with start(t, "merge", "a.jsonl") as process:
            await_temporary(t, process, 0)
            process.send_signal(number)
        check(not hidden(t), f"{number}: {hidden(t)}")


def test_standard_output_is_written_through_even_if_it_is_a_file(t):
    t.write("x.scenario", SHORT)
    t.write("log", "earlier lines\n")
    with Path(t.path("log")).open("ab") as log:
        command = [PROGRAM, "run", "--junit", "/dev/stdout", "x.scenario"]
        subprocess.run(command, cwd=t.folder, env=t.environment(), stdout=log, check=True)
    text = t.read("log")
    check(text.startswith("earlier lines\n") and "<testsuite" in text and "1 passed" in text, text)
    t.wavetank("run", "--junit", "/dev/stdout", "x.scenario").expect(0, out="<testsuite")


def test_a_loop_of_links_is_an_error(t):
    Path(t.path("loop")).symlink_to("loop")
    t.wavetank("run", "--junit", "loop", t.write("x.scenario", SHORT)).expect(
        4, err="cannot write loop"
    )


NO_LOCKS = """
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
int fcntl64(int fd, int command, ...)
{
    va_list rest;
    va_start(rest, command);
    void *argument = va_arg(rest, void *);
    va_end(rest);
    errno = ENOLCK;
    int (*real)(int, int, ...) = dlsym(RTLD_NEXT, "fcntl64");
    return command == F_SETLKW ? -1 : real(fd, command, argument);
}
"""


@pytest.mark.slow
def test_parallel_jobs_know_their_files_on_a_file_system_without_locks(t):
    t.write("no_locks.c", NO_LOCKS)
    subprocess.run(
        ["cc", "-shared", "-fPIC", "-ono_locks.so", "no_locks.c"], cwd=t.folder, check=True
    )
    for number in range(30):
        t.write(f"all/s{number}.scenario", "cluster 1\nelect n1\n")
    env = {"LD_PRELOAD": t.path("no_locks.so"), "ASAN_OPTIONS": "verify_asan_link_order=0"}
    for seed in "12":
        assert not t.wavetank("run", "-qj8", "--csv", "--seed", seed, "all", env=env).expect(0).err
