#!/usr/bin/env python3
"""Measures `fuzz` on each engine that tools/engines has built, in CPU time of Wavetank and the
engine together.  The program is $WAVETANK, by default build/wavetank.

Only the shrinking of remarks is measured.  The findings are kept in build/engine-speed/, so only
the first use spends time on them.
"""

import contextlib
import ctypes
import json
import os
import re
import resource
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

from figure_record import record, rounded

ROOT = Path(__file__).resolve().parents[1]
PROGRAM = os.path.abspath(os.environ.get("WAVETANK", ROOT / "build/wavetank"))
SEARCHES_MAX = 3  # until all findings are known
PYTHON = "python3 -B sim/engines/examples/python/main.py"
# The figure's name, the value of --engine, and a number of seeds that takes a few seconds.
ENGINES = [
    ("native", "native", 20000),
    ("craft", "craft", 3000),
    ("tikv", "tikv", 2000),
    ("etcd", "etcd", 1500),
    ("openraft", "openraft", 300),
    ("hashicorp", "hashicorp", 400),
    ("microraft", "microraft", 300),
    ("etcd-program", "build/engines/etcd", 400),
    ("python", PYTHON, 100),
]


class Usage(NamedTuple):
    output: str
    cpu_s: float
    wall_s: float


def adopt_orphans() -> None:
    """A process counts only if it is waited for."""
    set_child_subreaper = 36
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(set_child_subreaper, 1, 0, 0, 0)


def wait_for_orphans() -> None:
    with contextlib.suppress(ChildProcessError):
        while True:
            os.wait()


def timed(command: list[str], checkout: Path, codes: tuple[int, ...]) -> Usage:
    def cpu_s() -> float:
        used = resource.getrusage(resource.RUSAGE_CHILDREN)
        return used.ru_utime + used.ru_stime

    cpu_before, wall_before = cpu_s(), time.monotonic()
    done = subprocess.run(command, cwd=checkout, stdout=subprocess.PIPE, text=True, check=False)
    wait_for_orphans()
    if done.returncode not in codes:
        sys.exit(f"{' '.join(command)}: exit code {done.returncode}")
    return Usage(done.stdout, cpu_s() - cpu_before, time.monotonic() - wall_before)


def search(engine: str, seeds: int) -> tuple[float, float]:
    """Returns the runs and the events per CPU second.  A search that has new findings makes them
    known, and is repeated."""
    known = ROOT / "build/engine-speed" / re.sub(r"\W+", "-", f"{engine} {seeds}")
    known.mkdir(parents=True, exist_ok=True)
    command = [PROGRAM, "fuzz", "--json", "-j1", "--engine", engine]
    command += ["--seeds", f"1..{seeds}", "--known", str(known)]
    for _ in range(SEARCHES_MAX):
        with tempfile.TemporaryDirectory() as found:
            used = timed([*command, "--found", found], ROOT, (0, 1))
            summary = json.loads(used.output.splitlines()[-1])
            if not summary["new"]:
                return summary["runs"] / used.cpu_s, summary["events"] / used.cpu_s
            for finding in Path(found).glob("*.scenario"):
                shutil.copy(finding, known)
    sys.exit(f"{' '.join(command)}: it has new findings again and again")


def is_built(engine: str) -> bool:
    files = (ROOT / "build/engines").glob(f"{Path(engine).name}*")
    return engine in ("native", PYTHON) or any(files)


def main() -> None:
    if sys.argv[1:]:
        sys.exit(__doc__)
    adopt_orphans()
    for name, engine, seeds in ENGINES:
        if not is_built(engine):
            print(f"{name:14} is not built")
            continue
        runs, events = search(engine, seeds)
        print(f"{name:14} {runs:7,.0f} runs {events:10,.0f} events per CPU second", flush=True)
        record(f"search-speed.{name}", rounded(runs))


if __name__ == "__main__":
    main()
