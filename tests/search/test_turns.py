"""With --for, searching and shrinking take turns.

No case depends on the speed of the machine: Wavetank's clock is the length of the file `clock`, in
seconds, and only the engine and the test move it.
"""

import json
import os
import shlex
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT

CLOCK = r"""
#include <sys/stat.h>
#include <time.h>

int clock_gettime(clockid_t clock, struct timespec *now)
{
    struct stat file;
    *now = (struct timespec){.tv_sec = stat("clock", &file) ? 1 : 1 + file.st_size};
    return 0;
}
"""
PYTHON = [sys.executable, "-B", "-S"]
EDITED = [*PYTHON, f"{ROOT}/tests/engines/edited_engine.py"]
ENGINE = shlex.join([*PYTHON, f"{ROOT}/tests/engines/stalling_relay.py", *EDITED])


def start(t, *options, stall_s):
    if not shutil.which("cc") or b"/ld-linux" not in Path(PROGRAM).read_bytes():
        pytest.skip("this needs cc and glibc's dynamic loader")
    t.write("clock.c", CLOCK)
    t.write("runs", "")
    subprocess.run(["cc", "-shared", "-fPIC", "-oclock.so", "clock.c"], cwd=t.folder, check=True)
    env = t.environment(
        LD_PRELOAD=t.path("clock.so"), ASAN_OPTIONS="verify_asan_link_order=0", STALL_S=str(stall_s)
    )
    command = [PROGRAM, "fuzz", "--engine", ENGINE, "--engine-timeout=9999", "--json", *options]
    return subprocess.Popen(
        command, cwd=t.folder, env=env, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
    )


@pytest.mark.slow
def test_a_finding_is_paused_after_a_quarter_and_continued_after_the_search(t):
    with start(t, "-j1", "--seeds=1..4", "--for=100s", stall_s=24) as search:
        progress = next(line for line in search.stderr if "still working" in line)
        before = t.lines("runs")
        t.write("clock", t.read("clock") + ".")
        out = search.communicate()[0]
    assert ": shrinking  " in progress and "(engine failure)" in progress
    (stalled,) = t.lines("stalled")
    after = t.lines("runs")[len(before) :]
    assert before[-1] == stalled and len(set(before)) < 4
    assert len({*before, *after[: after.index(stalled)]}) >= 4, "the other seeds come first"
    finding, summary = map(json.loads, out.splitlines())
    assert finding["shrunk"] and summary["runs"] == 4 and summary["complete"]


@pytest.mark.slow
def test_with_several_jobs_an_interrupted_shard_keeps_the_paused_finding(t):
    os.mkfifo(t.path("held"))
    with start(t, "-j2", "--shard=1/1", "--for=8000s", stall_s=2000) as search:
        t.read("held")  # until the stalled job is killed
        search.send_signal(signal.SIGINT)
        out = search.communicate()[0]
    assert search.returncode == 130
    merged = t.wavetank("fuzz", "--merge", "found", "--found=merged", "--json").expect(1).out
    finding, again = (json.loads(text.splitlines()[0]) for text in (out, merged))
    assert t.read(finding["file"]) == t.read(again["file"])


@pytest.mark.slow
@pytest.mark.long
def test_a_cause_that_has_its_examples_is_only_counted(t):
    """Its runs are not played a second time, and the result is that of a search without --for."""
    t.write("stalled", "")
    results = []
    for options in ((), ("--for=9000s",)):
        with start(t, "-j1", "--seeds=5..9", *options, stall_s=0) as search:
            finding = json.loads(search.communicate()[0].splitlines()[0])
        results.append((finding, t.read(finding["file"]), len(t.lines("runs"))))
        shutil.rmtree(t.path("found"))  # or the next search would keep that file
    (finding, text, runs), (timed_finding, timed_text, timed_runs) = results
    assert (finding, text) == (timed_finding, timed_text)
    assert runs - timed_runs == finding["runs"] - 2 > 0
