"""Passes each call to the engine of its arguments, and fails at the first AppendEntries.  It moves
the clock of tests/search/test_turns.py.

The file `runs` gets a line for each run: its first `start` call.  A new line takes a second of the
clock.  A search plays a failing run twice, so the third time is the shrinker's first trial.  The
first such trial takes $STALL_S seconds of the clock, and then never ends.  Meanwhile it keeps
the file `held` open.  A run that passes is played again too, so the file `failed` lists the others.
"""

import os
import signal
import subprocess
import sys
from pathlib import Path


def pass_time(seconds: int) -> None:
    with open("clock", "ab") as clock:
        clock.write(b"." * seconds)


def note_run(call: str) -> None:
    earlier = Path("runs").read_text().splitlines(keepends=True).count(call)
    with open("runs", "a") as runs:
        runs.write(call)
    pass_time(0 if earlier else 1)
    has_failed = Path("failed").exists() and call in Path("failed").read_text()
    if earlier == 2 and has_failed and not Path("stalled").exists():
        Path("stalled").write_text(call)
        with open("held", "w"):
            pass_time(int(os.environ["STALL_S"]))
            signal.pause()


with subprocess.Popen(
    sys.argv[1:], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
) as engine:
    assert engine.stdin and engine.stdout
    is_running, first_call = False, ""
    for line in sys.stdin:
        if line.startswith('{"call":"start"') and not is_running:
            note_run(line)
            is_running, first_call = True, line
        is_running &= not line.startswith('{"call":"reset"')
        print(line, end="", file=engine.stdin, flush=True)
        answer = engine.stdout.readline()
        fails = '"type":"AppendEntries"' in line
        if fails:
            with open("failed", "a") as failed:
                failed.write(first_call)
        print('{"failed": "an append"}\n' if fails else answer, end="", flush=True)
