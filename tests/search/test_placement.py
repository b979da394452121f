"""On the real system, a search shares one core with the thread of its engine that answers.

tests/engines/placement.c has the single decisions. These tests read affinity masks, never times.
"""

import contextlib
import os
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import NamedTuple

import pytest
from harness import PROGRAM, ROOT, Case

ALLOWED = os.sched_getaffinity(0) if sys.platform == "linux" else set()
pytestmark = pytest.mark.skipif(
    len(ALLOWED) < 2 or not Path("/proc/thread-self/io").exists(),
    reason="it needs two cores, and Linux's counts for each thread",
)

# The Python example with a helper thread.
ENGINE = """
import os, runpy, sys, threading
folder, report = sys.argv[1:]
del sys.argv[1:]
sys.path.insert(0, folder)
worker, cores = int(os.environ["WORKER"]), len(os.sched_getaffinity(0))
helper = threading.Thread(target=threading.Event().wait, daemon=True)
helper.start()
with open(report + ".new", "w") as file:
    print(worker, os.getpid(), helper.native_id, cores, file=file)
os.rename(report + ".new", report)
runpy.run_path(folder + "/main.py", run_name="__main__")
"""
# The engine is a grandchild of the worker, as behind `go run` or a start script.
WRAPPER = 'WORKER=$PPID python3 -B engine.py "$@"\nexit $?\n'


class Masks(NamedTuple):
    worker: set[int]
    answerer: set[int]
    helper: set[int]
    cores_at_start: int

    def are_pinned(self) -> bool:
        return len(self.worker) == 1 and self.worker == self.answerer


@contextlib.contextmanager
def search(t: Case, name: str) -> Iterator[Callable[[], Masks | None]]:
    """Gives a function that reads the masks of a running search, or None between engines."""
    t.write("engine.py", ENGINE)
    t.write("engine.sh", WRAPPER)
    engine = f"sh engine.sh '{ROOT}/sim/engines/examples/python' {name}"
    command = [PROGRAM, "fuzz", "-j1", "--for", "5min", "--engine", engine]
    process = subprocess.Popen(command, cwd=t.path("."), stdout=subprocess.DEVNULL)

    def read_masks() -> Masks | None:
        assert process.poll() is None, "the search has ended"
        try:
            worker, answerer, helper, cores = map(int, t.read(name).split())
            of = os.sched_getaffinity
            return Masks(of(worker), of(answerer), of(helper), cores)
        except (FileNotFoundError, ProcessLookupError):
            return None

    try:
        yield read_masks
    finally:
        process.kill()
        process.wait()


def await_pinned(read_masks: Callable[[], Masks | None]) -> Masks:
    """read_masks() fails when the search's time is over."""
    while not ((masks := read_masks()) and masks.are_pinned()):
        time.sleep(0.002)
    return masks


@pytest.mark.slow
def test_the_answering_thread_shares_a_core_and_the_helper_keeps_all(t: Case) -> None:
    with search(t, "first") as read_masks:
        masks = await_pinned(read_masks)
    assert masks.worker < ALLOWED
    assert masks.helper == ALLOWED
    assert masks.cores_at_start == len(ALLOWED)


@pytest.mark.slow
def test_two_searches_are_never_pinned_to_one_core(t: Case) -> None:
    with search(t, "first") as read_first, search(t, "second") as read_second:
        await_pinned(read_second)
        compared = 0
        while compared < 8:
            first, second = await_pinned(read_first), read_second()
            # A search may leave its core and return between two reads, so both are read again.
            if second and all((read_first(), read_second()) == (first, second) for _ in range(3)):
                assert second.worker != first.worker
                compared += 1
            time.sleep(0.005)
