"""Time limits hold with a slow engine, long work shows progress, and an interrupt loses nothing.

The engine sleeps in each call.  The work that a test rules out would take many times its limit.
"""

import json
import re
import shutil
import signal
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
from harness import PROGRAM, Case, Result
from python_engines import edited_engine

TWO_LEADERS = "cluster 3\ntimeout n1\ntimeout n2\nsettle\n"
# With `delay:`, this takes thousands of delays.
SLOW = 'cluster 3\nelect n1\npropose n1 "add 7"\nadvance 1min\n'
RECORD = "# Cause for --known: no progress: something else\n"
PROGRESS = r"wavetank: still working after \d+ s: "


def timed(t: Case, *words: str) -> tuple[Result, float]:
    began = time.monotonic()
    return t.wavetank(*words), time.monotonic() - began


def lines_of(done: Result) -> list[dict[str, Any]]:
    return [json.loads(line) for line in done.out.splitlines()]


def test_a_search_without_time_makes_one_run(t: Case) -> None:
    t.scenario("known/a.scenario", "cluster 1\n" + RECORD)
    done = t.wavetank("fuzz", "--for", "1us", "--known", "known", "--json", "-j1")
    summary = lines_of(done.expect(0, err="no time to run 1 of 1 file"))[-1]
    assert summary["runs"] >= 1 and summary["known_files_not_run"] == 1


@pytest.mark.usefixtures("planted_bugs")
@pytest.mark.parametrize("has_record", [True, False])
@pytest.mark.slow
def test_a_file_that_had_no_time_still_hides_its_cause(t: Case, has_record: bool) -> None:
    search = ("fuzz", "--bug", "commit_regresses", "--json", "-j1")
    finding = lines_of(t.wavetank(*search, "--seeds", "1..20").expect(1))[0]
    if not has_record:
        t.write(finding["file"], re.sub("# Cause for.*", "", t.read(finding["file"])))
    t.scenario("found/other.scenario", "cluster 1\n" + RECORD)
    seeds = f"{finding['first_seed']}..{finding['first_seed']}"
    done = t.wavetank(*search, "--seeds", seeds, "--for", "1us", "--known", "found").expect(0)
    known, summary = lines_of(done)
    assert known["known"] and known["file"] == finding["file"]
    assert summary["known_files_not_run"] >= 1


@pytest.mark.usefixtures("planted_bugs")
@pytest.mark.slow
def test_a_file_that_had_no_time_and_passes_hides_nothing(t: Case) -> None:
    search = ("fuzz", "--bug", "commit_regresses", "--json", "-j1")
    finding = lines_of(t.wavetank(*search, "--seeds", "1..20").expect(1))[0]
    t.scenario("known/fixed.scenario", f"cluster 1\n# Cause for --known: {finding['cause']}\n")
    seeds = f"{finding['first_seed']}..{finding['first_seed']}"
    done = t.wavetank(*search, "--seeds", seeds, "--for", "1us", "--known", "known")
    done.expect(1, err="fixed.scenario shows no finding", not_err="no time")


@pytest.mark.slow
def test_slow_known_files_leave_time_for_the_search(t: Case) -> None:
    for name in "abc":
        t.scenario(f"known/{name}.scenario", SLOW.replace("add 7", "add 77777") + RECORD)
    options = ("--for", "1s", "--known", "known", "--json", "-j1", "--seeds", "2..2")
    done, seconds = timed(t, "fuzz", "--engine", edited_engine("delay:0.02"), *options)
    summary = lines_of(done.expect(0, err="no time to run 3 of 3 files"))[-1]
    assert summary["runs"] == 1 and seconds < 60


@pytest.mark.slow
@pytest.mark.long
def test_an_unfinished_run_is_dropped_after_the_overtime(t: Case) -> None:
    """Even seeds start from the first scenario, and odd seeds from the slow one."""
    t.scenario("starts/a.scenario", "cluster 1\n")
    t.scenario("starts/b.scenario", 'cluster 5\nelect n1\npropose n1 "add 7"\n')
    options = ("--for", "4s", "--json", "-j2", "--seeds", "2..3", "starts")
    done, seconds = timed(t, "fuzz", "--engine", edited_engine("delay:0.2"), *options)
    summary = lines_of(done.expect(0))[-1]
    assert (summary["runs"], summary["complete"]) == (1, False) and seconds < 60


@pytest.mark.slow
@pytest.mark.long
def test_an_interrupted_conformance_reports_and_saves_its_causes(t: Case) -> None:
    t.scenario("own/a.scenario", TWO_LEADERS)
    t.scenario("own/b.scenario", SLOW)
    command = [PROGRAM, "conformance", "-j1", "--scenarios=own", "--junit=results.xml"]
    with subprocess.Popen(
        [*command, edited_engine("forgets_vote", "delay:0.1")],
        cwd=t.folder,
        env=t.environment(),
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    ) as running:
        assert running.stderr
        line = running.stderr.readline()
        running.send_signal(signal.SIGINT)
        out, err = running.communicate()
    assert re.match(PROGRESS + "engine 1 of 1: running 2/502", line), line + err
    assert running.returncode == 130 and "interrupted after 0 of 1 engine" in err
    words = " ".join(out.split())
    assert "safety Election Safety" in words and "501 runs were left out" in words, out
    assert "It was interrupted" in words and "<failure" in t.read("results.xml")
    assert list(Path(t.folder).glob("out/conformance/*/election_safety-*.scenario"))


@pytest.mark.slow
@pytest.mark.long
def test_circling_messages_are_shrunk_with_a_low_limit(t: Case) -> None:
    writes = 'propose n1 "add 1"\nheal\npropose n1 "add 1"\n'
    t.scenario("a.scenario", f"cluster 3\nelect n1\n{writes}settle\n")
    # The time budget grows with this timeout, so that only the limit of events can be reached.
    patient = "--engine-timeout=100"
    engine = edited_engine("echoes")
    done = t.wavetank("shrink", "--json", patient, "--engine", engine, "a.scenario")
    (finding,) = lines_of(done.expect(1, not_err="reached its limit"))
    assert finding["title"] == "messages circle forever" and finding["shrunk"]
    assert "option settle_limit 1000" in t.read(finding["file"])


@pytest.mark.slow
@pytest.mark.long
def test_shrinking_and_conformance_keep_their_budget(t: Case) -> None:
    """Each command waits for a minute, so they run side by side."""
    writes = "".join(f'propose n1 "add {i}"\nsettle\n' for i in range(20))
    t.scenario("long.scenario", f"cluster 3\nelect n1\n{writes}expect n1 commit 1\n")
    t.scenario("own/quick.scenario", "cluster 3\nelect n1\n")
    t.scenario("own/slow.scenario", SLOW)
    examine = ("conformance", "--seeds=none", edited_engine("delay:0.1"), "--scenarios")
    commands = [
        ("shrink", "--engine", edited_engine("delay=0.01"), "long.scenario"),
        (*examine, "own", "--out=some", "--junit=some.xml"),
        (*examine, "own/slow.scenario", "--out=none", "--json"),
    ]
    with ThreadPoolExecutor(len(commands)) as threads:
        results = list(threads.map(lambda words: timed(t, *words), commands))
    assert all(seconds < 120 for _, seconds in results), [seconds for _, seconds in results]
    shrunk, some, none = (done for done, _ in results)
    shrunk.expect(1, out="(not fully shrunk)", err="reached its limit of 60 s")
    assert re.search(PROGRESS + r"shrinking +\d+ commands? left", shrunk.progress), shrunk.progress
    assert "ran out of time" in t.read("found/long-shrunk.scenario")
    words = " ".join(some.expect(0).out.split())
    assert "1 run did not end within 60 s, and is not judged, including own/slow" in words
    assert "not judged: it did not end within 60 s" in t.read("some.xml")
    (result,) = json.loads(none.expect(1).out)["engines"]
    assert result["over_budget"] == 1 and "too slow" in result["causes"][0]["summary"]


# A library for LD_PRELOAD. In a worker process, it moves the clock on by STEP_MS at each reading.
# The shrinker reads it before each trial, so a larger step leaves it fewer trials on any machine.
SLOW_WORKERS = r"""
#define _DEFAULT_SOURCE
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static pid_t first;
static long looks;

__attribute__((constructor)) static void start(void) { first = getpid(); }

int clock_gettime(clockid_t clock, struct timespec *now)
{
    const int result = (int)syscall(SYS_clock_gettime, clock, now);
    if (getpid() != first)
        now->tv_sec += looks++ * atol(getenv("STEP_MS")) / 1000;
    return result;
}
"""


@pytest.mark.slow
@pytest.mark.usefixtures("planted_bugs")
def test_a_finding_that_depends_on_the_speed_says_so(t: Case) -> None:
    if not shutil.which("cc") or b"/ld-linux" not in Path(PROGRAM).read_bytes():
        pytest.skip("this needs cc and glibc's dynamic loader")
    t.write("slow.c", SLOW_WORKERS)
    subprocess.run(["cc", "-shared", "-fPIC", "-o", "slow.so", "slow.c"], cwd=t.folder, check=True)

    def findings(step_ms: int) -> dict[str, str]:
        env = {
            "LD_PRELOAD": t.path("slow.so"),
            "ASAN_OPTIONS": "verify_asan_link_order=0",
            "STEP_MS": str(step_ms),
        }
        search = ("fuzz", "--bug=vote_by_length", "--seeds=1..20", "--json", "-j1")
        done = t.wavetank(*search, f"--found={step_ms}", env=env).expect(1)
        return {it["cause"]: t.read(it["file"]) for it in lines_of(done)[:-1]}

    unhurried = findings(0)
    assert not any("ran out of time" in text for text in unhurried.values())
    different = [
        text
        for step_ms in (10, 20, 40, 60, 80, 120, 160, 240, 320, 640)
        for cause, text in findings(step_ms).items()
        if text != unhurried[cause]
    ]
    assert different and all("ran out of time" in text for text in different)


@pytest.mark.usefixtures("planted_bugs")
@pytest.mark.parametrize(
    "words", [("--seeds=1..100",), ("--seeds=1..12", "--against=native")], ids=["one", "two"]
)
@pytest.mark.slow
def test_a_finding_says_that_another_of_its_examples_ran_out_of_time(
    t: Case, words: tuple[str, ...]
) -> None:
    t.wavetank("fuzz", "--bug=vote_twice", *words, "--shard=1/1", "--found=shard").expect(1)
    record = json.loads(t.read("shard/shard-1-of-1.json"))
    record["findings"] = [max(record["findings"], key=lambda it: len(it["examples"]))]
    examples = record["findings"][0]["examples"]
    assert len(examples) > 1
    max(reversed(examples), key=lambda it: it["cost"])["out_of_time"] = True
    t.write("shard/shard-1-of-1.json", json.dumps(record))
    finding = lines_of(t.wavetank("fuzz", "--merge", "shard", "--json").expect(1))[0]
    assert "ran out of time" in t.read(finding["file"])


def test_a_test_can_compare_the_errors_of_a_slow_and_a_fast_run() -> None:
    progress = "wavetank: still working after 10 s: engine 1 of 1: running 85/10000\n"
    slow = Result((), 1, "", progress + "wavetank: mine was given up\n", 0)
    assert (slow.progress, slow.err) == (progress, "wavetank: mine was given up\n")
