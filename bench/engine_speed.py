#!/usr/bin/env python3
"""Measures searches on hosted engines, in CPU time of Wavetank and the engine together.

    bench/engine_speed.py rates            `fuzz` on each engine that tools/engines has built
    bench/engine_speed.py compare FOLDER   against another checkout, in alternating pairs

FOLDER needs build/wavetank and `tools/engines etcd tikv`.  The comparison exits with 1 if a ratio
is below the one required against release 0.2.0.  The program is $WAVETANK, by default
build/wavetank.
"""

import json
import os
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

from figure_record import record, rounded

ROOT = Path(__file__).resolve().parents[1]
PROGRAM = os.path.abspath(os.environ.get("WAVETANK", ROOT / "build/wavetank"))
PAIRS = 3
PYTHON = "python3 -B sim/engines/examples/python/main.py"
RELEASED_PYTHON = "python3 -B sim/engines/new/python/main.py"  # the same adapter in that checkout
# The figure's name, the value of --engine, and a number of seeds that takes a few seconds.
ENGINES = [
    ("native", "native", 20000),
    ("craft", "build/engines/craft.so", 3000),
    ("etcd", "build/engines/etcd.so", 1500),
    ("etcd-program", "build/engines/etcd", 400),
    ("tikv", "build/engines/tikv.so", 2000),
    ("tikv-program", "build/engines/rust/release/tikv", 400),
    ("openraft", "build/engines/openraft.so", 300),
    ("hashicorp", "build/engines/hashicorp", 150),
    ("microraft", "java @build/engines/microraft/engine", 300),
    ("python", PYTHON, 100),
]
RACE = 'scenario "Two candidates"\ncluster 3\ntimeout n1\ntimeout n2\nsettle\n'


def timed(command: list[str], checkout: Path, codes: tuple[int, ...]) -> tuple[str, float]:
    """Returns the output and the CPU seconds."""
    before = sum(os.times()[2:4])
    done = subprocess.run(command, cwd=checkout, stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode not in codes:
        sys.exit(f"{' '.join(command)}: exit code {done.returncode}")
    return done.stdout, sum(os.times()[2:4]) - before


def searcher(
    program: str, checkout: Path, engine: str, seeds: int, folder: str
) -> Callable[[], tuple[float, float]]:
    """Returns a function that gives runs and events per CPU second.  A first search makes the
    findings known, so that the measured ones shrink nothing."""
    known = tempfile.mkdtemp(dir=folder)
    command = [program, "fuzz", "--json", "-j1", "--engine", engine, "--seeds", f"1..{seeds}"]
    timed([*command, "--found", known], checkout, (0, 1))

    def search() -> tuple[float, float]:
        found = tempfile.mkdtemp(dir=folder)
        output, seconds = timed([*command, "--known", known, "--found", found], checkout, (0, 1))
        summary = json.loads(output.splitlines()[-1])
        return summary["runs"] / seconds, summary["events"] / seconds

    return search


def rates(folder: str) -> None:
    for name, engine, seeds in ENGINES:
        if engine != "native" and not (ROOT / engine.split()[-1].lstrip("@")).exists():
            print(f"{name:14} is not built")
            continue
        runs, events = searcher(PROGRAM, ROOT, engine, seeds, folder)()
        print(f"{name:14} {runs:7,.0f} runs {events:10,.0f} events per CPU second", flush=True)
        record(f"search-speed.{name}", rounded(runs))


def judge(work: str, ratios: list[float], required: float) -> bool:
    median = statistics.median(ratios)
    print(
        f"{'met' if median >= required else 'MISSED':8}{work}: {median:.1f} times "
        f"({min(ratios):.1f} to {max(ratios):.1f}), required {required}",
        flush=True,
    )
    return median >= required


def compare(other: Path, folder: str) -> bool:
    old = str(other / "build/wavetank")
    met = []
    for name, program in (("etcd", "etcd"), ("tikv", "rust/release/tikv")):
        before = searcher(old, other, f"build/engines/{program}", 500, folder)
        now = searcher(PROGRAM, ROOT, f"build/engines/{name}.so", 1500, folder)
        met.append(judge(f"fuzz on {name}", [now()[1] / before()[1] for _ in range(PAIRS)], 2.5))
    race = Path(folder, "race.scenario")
    race.write_text(RACE)
    search = ["run", "--every-order", "--no-trace", str(race), "--engine"]
    for name, released, engine in (
        ("etcd", "build/engines/etcd", "build/engines/etcd"),
        ("the Python example", RELEASED_PYTHON, PYTHON),
    ):
        ratios = [
            timed([old, *search, released], other, (0,))[1]
            / timed([PROGRAM, *search, engine], ROOT, (0,))[1]
            for _ in range(PAIRS)
        ]
        met.append(judge(f"--every-order on {name}", ratios, 6))
    return all(met)


def main() -> int:
    with tempfile.TemporaryDirectory() as folder:
        if sys.argv[1:] == ["rates"]:
            rates(folder)
            return 0
        if len(sys.argv) == 3 and sys.argv[1] == "compare":
            return not compare(Path(sys.argv[2]).resolve(), folder)
    print(__doc__, file=sys.stderr)
    return 2


if __name__ == "__main__":
    sys.exit(main())
