"""Reads the state and the CPU time of running processes from /proc."""

import contextlib
import os
from pathlib import Path


def processes() -> dict[int, list[bytes]]:
    """The fields of each process's file `stat` that follow its name."""
    found = {}
    # Path.glob would fail for a process that ends while it looks.
    for name in filter(str.isdigit, os.listdir("/proc") if Path("/proc").is_dir() else []):
        with contextlib.suppress(OSError):  # the process has ended
            if fields := Path("/proc", name, "stat").read_bytes().rpartition(b")")[2].split():
                found[int(name)] = fields
    return found


def session(leader: int) -> dict[int, float]:
    """The CPU seconds of each process in a session, with those of its finished children."""
    return {
        pid: sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")
        for pid, fields in processes().items()
        if int(fields[3]) == leader
    }
