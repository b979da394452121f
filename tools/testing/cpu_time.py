"""Reads the CPU time of running processes from /proc."""

import contextlib
import os
from pathlib import Path


def session(leader: int) -> dict[int, float]:
    """The CPU seconds of each process in a session, with those of its finished children."""
    found = {}
    for path in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError, IndexError):  # the process has ended
            fields = path.read_bytes().rpartition(b")")[2].split()
            if int(fields[3]) == leader:
                ticks = sum(map(int, fields[11:15]))
                found[int(path.parent.name)] = ticks / os.sysconf("SC_CLK_TCK")
    return found
