#!/usr/bin/env python3
"""Measures searches on hosted engines, in CPU time of Wavetank and the engine together.

    bench/engine_speed.py rates            `fuzz` on each engine that tools/engines has built
    bench/engine_speed.py compare FOLDER   against release 0.2.0, in alternating pairs
    bench/engine_speed.py aims FOLDER      against release 0.4.0, on an otherwise idle machine

FOLDER is a checkout with the same kind of build in build/wavetank.  `compare` needs
`tools/engines etcd tikv` in both.  `aims` needs `tools/engines go goroutines hashicorp etcd`, and
also measures each other engine that both have built.  A comparison exits with 1 if a ratio is
below the required one.  The program is $WAVETANK, by default build/wavetank.

Before you build hashicorp's adapter in FOLDER, give its go.mod this checkout's version of the
library.  Otherwise two libraries are compared.

Only the shrinking of remarks is measured.  Each checkout keeps its findings in build/engine-speed/,
so only the first use spends time on them.
"""

import contextlib
import ctypes
import json
import os
import re
import resource
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

from figure_record import record, rounded

ROOT = Path(__file__).resolve().parents[1]
PROGRAM = os.path.abspath(os.environ.get("WAVETANK", ROOT / "build/wavetank"))
PAIRS = 5
SEARCHES_MAX = 3  # until all findings are known
CORES = os.sched_getaffinity(0)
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
    ("hashicorp-plug-in", "build/engines/hashicorp.so", 400),
    ("hashicorp", "build/engines/hashicorp", 400),
    ("microraft", "java @build/engines/microraft/engine", 300),
    ("python", PYTHON, 100),
]
RACE = 'scenario "Two candidates"\ncluster 3\ntimeout n1\ntimeout n2\nsettle\n'


class Usage(NamedTuple):
    output: str
    cpu_s: float
    wall_s: float


def adopt_orphans() -> None:
    """A process counts only if it is waited for, and release 0.4.0 only kills some engines."""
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


class Rates(NamedTuple):
    """Two releases make different runs from one seed, so only their events can be compared."""

    runs_per_cpu_s: float
    events_per_cpu_s: float
    events_per_wall_s: float


class Search(NamedTuple):
    checkout: Path
    engine: str
    seeds: int
    jobs: int = 1
    on_one_core: bool = False

    def is_built(self) -> bool:
        file = self.engine.split()[-1].lstrip("@")
        return self.engine == "native" or (self.checkout / file).exists()

    def measure(self) -> Rates:
        """A search that has new findings makes them known, and is repeated."""
        name = re.sub(r"\W+", "-", f"{self.engine} {self.seeds}")
        known = self.checkout / "build/engine-speed" / name
        known.mkdir(parents=True, exist_ok=True)
        command = ["taskset", "-c", str(max(CORES))] if self.on_one_core else []
        command += [program_of(self.checkout), "fuzz", "--json", f"-j{self.jobs}"]
        command += ["--engine", self.engine, "--seeds", f"1..{self.seeds}", "--known", str(known)]
        for _ in range(SEARCHES_MAX):
            with tempfile.TemporaryDirectory() as found:
                used = timed([*command, "--found", found], self.checkout, (0, 1))
                summary = json.loads(used.output.splitlines()[-1])
                if not summary["new"]:
                    runs, events = summary["runs"], summary["events"]
                    return Rates(runs / used.cpu_s, events / used.cpu_s, events / used.wall_s)
                for finding in Path(found).glob("*.scenario"):
                    shutil.copy(finding, known)
        sys.exit(f"{' '.join(command)}: it has new findings again and again")


def program_of(checkout: Path) -> str:
    return PROGRAM if checkout == ROOT else str(checkout / "build/wavetank")


def alternate(*searches: Search) -> list[list[Rates]]:
    """Returns one round for each pair, with the rates in the order of the arguments."""
    rounds = []
    for i in range(PAIRS):
        rates_of = {search: search.measure() for search in searches[:: -1 if i % 2 else 1]}
        rounds.append([rates_of[search] for search in searches])
    return rounds


def rates() -> None:
    for name, engine, seeds in ENGINES:
        search = Search(ROOT, engine, seeds)
        if not search.is_built():
            print(f"{name:14} is not built")
            continue
        runs, events, _ = search.measure()
        print(f"{name:14} {runs:7,.0f} runs {events:10,.0f} events per CPU second", flush=True)
        record(f"search-speed.{name}", rounded(runs))


def judge(work: str, ratios: list[float], required: float) -> bool:
    median = statistics.median(ratios)
    print(
        f"{'met' if median >= required else 'MISSED':8}{work}: {median:.2f} times "
        f"({min(ratios):.2f} to {max(ratios):.2f}), required {required}",
        flush=True,
    )
    return median >= required


def cpu_ratios(rounds: list[list[Rates]]) -> list[float]:
    return [now.events_per_cpu_s / before.events_per_cpu_s for now, before in rounds]


def judge_waiting(other: Path, name: str) -> bool:
    """Without taskset, a search may take 1.25 times as long as with it."""
    free = Search(ROOT, f"build/engines/{name}", 200)
    confined = free._replace(on_one_core=True)
    rounds = alternate(free, confined, confined._replace(checkout=other))
    met = [
        judge(
            f"{name}, events per wall second, against {which} under taskset",
            [rates[0].events_per_wall_s / rates[i].events_per_wall_s for rates in rounds],
            1 / 1.25,
        )
        for i, which in ((1, "this build"), (2, "the release"))
    ]
    return all(met)


def aims(other: Path) -> bool:
    met = [judge_waiting(other, name) for name in ("go", "goroutines")]
    for name, engine, seeds in ENGINES:
        jobs = len(CORES) if name == "hashicorp" else 1
        required = {"hashicorp": 1.25, "etcd": 1.2}.get(name, 0.95)
        now = Search(ROOT, engine, seeds if required > 1 else seeds // 3, jobs)
        before = now._replace(checkout=other)
        if not (now.is_built() and before.is_built()):
            print(f"{'':8}{name}: not judged, because it is not built in both")
            met.append(required < 1)
            continue
        rounds = alternate(now, before)
        met.append(judge(f"{name}, events per CPU second", cpu_ratios(rounds), required))
        if name == "microraft":  # the JVM's helper threads need other cores
            ratios = [new.events_per_wall_s / old.events_per_wall_s for new, old in rounds]
            met.append(judge(f"{name}, events per wall second", ratios, required))
    return all(met)


def orders_cpu_s(checkout: Path, engine: str, folder: str) -> float:
    """Leaves out the starts of the engine.  A search needs two more of them to prove that the
    engine repeats, which release 0.2.0 does not do."""

    def cpu_s(text: str) -> float:
        path = Path(folder, "orders.scenario")
        path.write_text(text)
        search = ["run", "--every-order", "--no-trace", str(path), "--engine", engine]
        return timed([program_of(checkout), *search], checkout, (0,)).cpu_s

    return cpu_s(RACE) - cpu_s("cluster 3\nsettle\n")


def compare(other: Path, folder: str) -> bool:
    met = []
    for name, program in (("etcd", "etcd"), ("tikv", "rust/release/tikv")):
        before = Search(other, f"build/engines/{program}", 500)
        now = Search(ROOT, f"build/engines/{name}.so", 1500)
        met.append(judge(f"fuzz on {name}", cpu_ratios(alternate(now, before)), 2.5))
    for name, released, engine in (
        ("etcd", "build/engines/etcd", "build/engines/etcd"),
        ("the Python example", RELEASED_PYTHON, PYTHON),
    ):
        ratios = [
            orders_cpu_s(other, released, folder) / orders_cpu_s(ROOT, engine, folder)
            for _ in range(PAIRS)
        ]
        met.append(judge(f"--every-order on {name}", ratios, 6))
    return all(met)


def main() -> int:
    adopt_orphans()
    if sys.argv[1:] == ["rates"]:
        rates()
        return 0
    if len(sys.argv) == 3 and sys.argv[1] == "aims":
        return not aims(Path(sys.argv[2]).resolve())
    if len(sys.argv) == 3 and sys.argv[1] == "compare":
        with tempfile.TemporaryDirectory() as folder:
            return not compare(Path(sys.argv[2]).resolve(), folder)
    print(__doc__, file=sys.stderr)
    return 2


if __name__ == "__main__":
    sys.exit(main())
