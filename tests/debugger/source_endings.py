"""Ends `replay --debug` with a signal, and checks what is left."""

import contextlib
import fcntl
import os
import signal
import struct
import sys
import termios
from pathlib import Path

from harness import PROGRAM
from screen import Screen

SIGNALS = signal.SIGTERM, signal.SIGHUP, signal.SIGINT, signal.SIGQUIT
# It stands in for the shell: it keeps the terminal open, and adopts what Wavetank leaves behind.
SHELL = """import ctypes, os, resource, signal, sys
ctypes.CDLL(None).prctl(36, 1, 0, 0, 0)  # PR_SET_CHILD_SUBREAPER
resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
signal.signal(signal.SIGINT, lambda *_: None)
signal.signal(signal.SIGQUIT, lambda *_: None)
child = os.spawnv(os.P_NOWAIT, sys.argv[1], sys.argv[1:])
print(f"ended with {os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])}.", flush=True)
input()
try:
    while os.wait():
        pass
except ChildProcessError:
    print("nothing is left", flush=True)
input()
"""


def descendants(pid):
    parents = {}
    for stat in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            parents[int(stat.parent.name)] = int(stat.read_bytes().rpartition(b")")[2].split()[1])
    found = [pid]
    for parent in found:
        found += [child for child in parents if parents[child] == parent]
    return found[1:]


def check_ending(t, number, arguments, steps):
    """steps: pairs of keys and the text that follows them. Then Wavetank gets the signal."""
    screen = Screen(t, 24, 100, "-c", SHELL, PROGRAM, "replay", *arguments, program=sys.executable)
    try:
        for keys, text in steps:
            screen.press(keys, text)
        os.kill(descendants(screen.pid)[0], number)  # the only child
        screen.wait_for(f"ended with {-number}.")
        modes = termios.tcgetattr(screen.fd)[3]
        assert modes & termios.ECHO and modes & termios.ICANON
        foreground = fcntl.ioctl(screen.fd, termios.TIOCGPGRP, struct.pack("i", 0))
        assert struct.unpack("i", foreground) == (screen.pid,)
        screen.press("\n", "nothing is left")
    finally:
        for pid in [*descendants(screen.pid), screen.pid]:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        os.waitpid(screen.pid, 0)
        os.close(screen.fd)
