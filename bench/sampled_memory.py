"""Samples the memory of the processes that this one has started, on Linux.

    with sampled_memory() as samples:
        subprocess.run(command)
    print(min(samples), max(samples))

A sample is the KiB of the largest process, without its mapped files, which vary from run to run.
"""

import contextlib
import os
import re
import threading
from collections.abc import Iterator
from pathlib import Path

INTERVAL_S = 0.25


def descendants_kib(pid: int) -> Iterator[int]:
    with contextlib.suppress(OSError):  # the process has ended
        for child in Path(f"/proc/{pid}/task/{pid}/children").read_text("ascii").split():
            status = Path(f"/proc/{child}/status").read_text("utf-8")
            yield from map(int, re.findall(r"RssAnon:\s*(\d+)", status))
            yield from descendants_kib(int(child))


@contextlib.contextmanager
def sampled_memory() -> Iterator[list[int]]:
    samples: list[int] = []
    has_ended = threading.Event()

    def sample() -> None:
        while not has_ended.wait(INTERVAL_S):
            if largest := max(descendants_kib(os.getpid()), default=0):
                samples.append(largest)

    thread = threading.Thread(target=sample)
    thread.start()
    try:
        yield samples
    finally:
        has_ended.set()
        thread.join()
