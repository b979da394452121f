#!/usr/bin/env python3
"""Measures the debugger's screen on traces of a million events: its opening, and its keys.

    bench/screen_speed.py [--rounds N] [--scale N] WAVETANK [OTHER_WAVETANK]

With two programs, their runs alternate. The last program writes the traces, so name the older
one last. Each figure is the median of the rounds, for a terminal of 200x50.  It needs Linux."""

import argparse
import fcntl
import itertools
import os
import pty
import statistics
import struct
import subprocess
import tempfile
import termios
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
SCENARIOS = {
    "script": 'cluster 3\nelect n1\nrepeat {n}\npropose n1 "add 1"\nsettle\nend\n',
    "outage": 'cluster 5\nelect n1\nload web "add 1" every 10ms\nrepeat {n}\nadvance 5ms\nend\n'
    "isolate leader\nadvance 2s\nexpect outage of web at most 100ms\n",
}
REPEATS = 37000
KEYS = [*"pppuuuPPPkkkjjcccvoSsfe<nnnddd>", "g500s\r", *"pnkj", "\x1b[<64;1;1M"]


def wait_for_frame(terminal: int) -> None:
    """Each frame is written at once, and has a line feed between its 50 rows."""
    seen = b""
    while seen.partition(b"\x1b[H")[2].count(b"\n") < 49:
        seen += os.read(terminal, 1 << 16)


def cpu_ms(pid: int) -> float:
    """The CPU time of a process that waits for a key."""
    while Path(f"/proc/{pid}/stat").read_text("ascii").rpartition(") ")[2][0] != "S":
        os.sched_yield()
    return int(Path(f"/proc/{pid}/schedstat").read_text("ascii").split()[0]) / 1e6


def figures(program: str, name: str) -> Iterator[tuple[str, float]]:
    """Opens the trace, and presses each key."""
    pid, terminal = pty.fork()
    if not pid:
        fcntl.ioctl(0, termios.TIOCSWINSZ, struct.pack("HHHH", 50, 200, 0, 0))
        os.execv(program, [program, "replay", "--step", f"out/json/{name}.trace.jsonl"])
    wait_for_frame(terminal)
    times = [cpu_ms(pid)]
    for key in [">", *KEYS]:
        os.write(terminal, key.encode())
        wait_for_frame(terminal)
        times.append(cpu_ms(pid))
    os.kill(pid, 9)
    peak_kib = os.wait4(pid, 0)[2].ru_maxrss
    os.close(terminal)
    of_keys = [after - before for before, after in itertools.pairwise(times)]
    yield f"{name}: opening, ms", times[0]
    yield f"{name}: peak memory, MiB", peak_kib / 1024
    yield f"{name}: median key, ms", statistics.median(of_keys)
    yield f"{name}: slowest key, ms", max(of_keys)


def main() -> None:
    """Writes the traces, measures, and prints a column for each program."""
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("programs", nargs="+", type=os.path.abspath)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--scale", type=int, default=1, help="do 1/N of the work")
    options = parser.parse_args()
    os.environ.update(WAVETANK_FEATURES=str(ROOT / "features"), TERM="xterm", LC_ALL="C.UTF-8")
    results: dict[str, list[list[float]]] = {}
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        for name, text in SCENARIOS.items():
            Path(f"{name}.scenario").write_text(text.format(n=REPEATS // options.scale), "utf-8")
            run = [options.programs[-1], "run", "-q", f"{name}.scenario"]
            subprocess.run(run, stdout=subprocess.DEVNULL, check=False)
            with open(f"out/json/{name}.trace.jsonl", "rb") as lines:
                print(f"{name}: {sum(1 for _ in lines) - 2} events")
            for _ in range(options.rounds):
                columns = (list(figures(program, name)) for program in options.programs)
                for row in zip(*columns, strict=True):
                    results.setdefault(row[0][0], []).append([figure for _, figure in row])
    for label, rounds in results.items():
        medians = map(statistics.median, zip(*rounds, strict=True))
        print(f"{label:32}", *(f"{median:10.1f}" for median in medians))


if __name__ == "__main__":
    main()
