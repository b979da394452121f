"""The frames that the debugger draws in a terminal, as lines of plain text."""

import os
import threading

from harness import check, without_ansi
from screen import Screen

SIZES = (80, 24), (120, 35), (200, 50)


def raw_frames(t, size, keys, *args, env=None):
    """The first frame, and one for each key that is no part of a typed line."""
    screen = Screen(t, size[1], size[0], "replay", "--step", *args, env=env, read_bytes=1 << 16)
    seen = screen.wait_for("\x1b[H")
    typist = threading.Thread(target=os.write, args=(screen.fd, keys.encode() + b"q"))
    typist.start()
    code, rest = screen.end()
    typist.join()
    check(code == 0, rest)
    return (seen + rest).split("\x1b[H")[1:]


def lines_of(frame):
    """A prompt after the frame is left out."""
    frame = frame[: frame.rindex("\x1b[0m")]
    return [line.rstrip() for line in without_ansi(frame).split("\n")]


def frames(t, size, keys, *args, env=None):
    return [lines_of(frame) for frame in raw_frames(t, size, keys, *args, env=env)]


def last_frame(t, size, keys, *args, env=None):
    return "\n".join(frames(t, size, keys, *args, env=env)[-1]) + "\n"


def click(column, row):
    """A press and a release of the left button.  Both numbers count from 0."""
    return f"\x1b[<0;{column + 1};{row + 1}M\x1b[<0;{column + 1};{row + 1}m"


WHEEL_UP, WHEEL_DOWN = "\x1b[<64;1;1M", "\x1b[<65;1;1M"
