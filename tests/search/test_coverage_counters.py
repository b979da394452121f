"""An interrupted search lets the library exit, which is when it writes its coverage counters."""

import shutil
import signal
import subprocess
import time
from pathlib import Path

import pytest
from harness import PROGRAM

ELECT = "void raft_elect(raft *r)\n{"
# The mark of each process that has held an election, and of each such process that has exited.
MARKS = """
import atexit, os
def _campaign(self, real=Raft.campaign):
    if not os.path.exists(f"began.{os.getpid()}"):
        atexit.register(os.mkdir, f"exited.{os.getpid()}")
        os.mkdir(f"began.{os.getpid()}")
    real(self)
Raft.campaign = _campaign
"""


def interrupt_search(t, folder, engine, number):
    """Sends the signal when both workers are searching."""
    command = [PROGRAM, "fuzz", "-j2", "--for", "9min", "--engine", engine]
    with subprocess.Popen(
        command, cwd=folder, env=t.environment(), stdout=subprocess.PIPE, text=True
    ) as search:
        while len(marks(folder, "began") - marks(folder, "exited")) < 2 and search.poll() is None:
            time.sleep(0.01)
        search.send_signal(number)
        assert "0 new findings" in search.stdout.read()
        assert search.wait() == 130


def marks(folder, name):
    return {path.suffix for path in folder.glob(f"{name}.*")}


@pytest.mark.slow
def test_an_interrupted_search_keeps_the_counters_of_a_plugin(t):
    if not all(map(shutil.which, ("gcc", "gcov", "make"))):
        pytest.skip("gcc, gcov and make are not all installed")
    t.wavetank("new", "--engine", "c", "mine").expect(0)
    folder = Path(t.path("mine"))
    source = t.read("mine/raft.c")
    assert ELECT in source
    mark = 'char mark[32]; sprintf(mark, "began.%d", getpid()); mkdir(mark, 0700);'
    includes = "#include <stdio.h>\n#include <sys/stat.h>\n#include <unistd.h>\n"
    t.write("mine/raft.c", includes + source.replace(ELECT, ELECT + mark))
    subprocess.run(["make", "-s", "CC=gcc", "CFLAGS=--coverage"], cwd=folder, check=True)
    interrupt_search(t, folder, "./mine.so", signal.SIGINT)
    subprocess.run(["gcov", "mine.so-raft.gcda"], cwd=folder, check=True, capture_output=True)
    [line] = [line for line in t.lines("mine/raft.c.gcov") if mark in line]
    assert line.split(":")[0].strip().isdigit(), line


@pytest.mark.slow
def test_an_interrupted_search_lets_each_program_exit(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    folder = Path(t.path("mine"))
    t.write("mine/raft.py", t.read("mine/raft.py") + MARKS)
    interrupt_search(t, folder, "python3 main.py", signal.SIGTERM)
    assert marks(folder, "began")
    assert marks(folder, "exited") == marks(folder, "began")
