#!/usr/bin/env python3
"""Compares the costs of a first search with those of release 0.5.0 (commit 474b0e62).

    events   the events that shrinking 40 failing runs takes, and the commands that are left
    search   the runs of `fuzz -j1 --for 30s` on hashicorp/raft, without --known
    run      the CPU time of `run` on etcd.so, for a minute of steady writes

RELEASE is a checkout of that release.  Both checkouts need the same kind of build, and
`tools/engines etcd hashicorp`.  The program is $WAVETANK, by default build/wavetank.  The exit
code is 1 if a required ratio is missed.

The failing runs are those of the release's own search on its own adapters, from seeds on which
the shrinker was not developed.  So they never change, and their cost in the release is kept in
the build folder.  `events` needs cc and GNU ld.
"""

import argparse
import json
import statistics
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

from engine_speed import PROGRAM, ROOT, adopt_orphans, judge, timed

SAMPLES = {"hashicorp": range(1001, 1351), "etcd.so": range(10001, 11501)}
RUNS_OF_AN_ENGINE = 20
RUNS_OF_A_CAUSE = 5
LIBRARIES = ("scenarios/search/libsearch.a", "scenarios/libscenario.a", "libsim.a",
             "scenarios/run/librun.a", "traces/libtrace_data.a", "traces/libtrace.a",
             "sim/engines/outside/liboutside.a", "sim/os/libos.a")  # fmt: skip
STEADY_WRITES = """scenario "Steady writes"
cluster 3
option modes "advance ticks"
option election_timeout 1s..2s
option heartbeat 100ms
option latency 1ms..3ms
option disk_latency 200us..2ms
option pre_vote on
option check_quorum on
await leader within 10s
repeat 3000
  propose leader "add 1"
  advance 20ms
end
"""


class Build(NamedTuple):
    checkout: Path
    program: Path

    def engine(self, name: str) -> str:
        return str(self.checkout / "build/engines" / name)


def table(command: list[str], folder: Path) -> list[list[str]]:
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    if done.returncode:
        sys.exit(f"{' '.join(command)}: exit code {done.returncode}\n{done.stderr[-2000:]}")
    return [line.split("\t") for line in done.stdout.splitlines()]


def compile_counter(build: Build, program: Path) -> str:
    folder = build.program.parent
    command = ["cc", "-O1", "-std=c17", "-D_GNU_SOURCE", f"-I{build.checkout}", f"-I{folder}"]
    command += [str(ROOT / "bench/shrink_cost.c"), "-o", str(program), "-Wl,--wrap=sim_free"]
    command += ["-Wl,--start-group", *(str(folder / name) for name in LIBRARIES)]
    table([*command, "-Wl,--end-group", "-ljansson", "-pthread"], ROOT)
    return str(program)


def draw_runs(counter: str, engine: str, seeds: range, folder: Path) -> list[str]:
    """The first failing runs, but only a few of each cause."""
    causes: Counter[str] = Counter()
    files = []
    for file, cause in table([counter, engine, "runs", str(seeds[0]), str(seeds[-1])], folder):
        causes[cause] += 1
        if causes[cause] <= RUNS_OF_A_CAUSE:
            files.append(file)
    if len(files) < RUNS_OF_AN_ENGINE:
        sys.exit(f"{engine} has only {len(files)} suitable runs")
    return files[:RUNS_OF_AN_ENGINE]


def released_costs(old: Build, name: str, folder: Path) -> list[list[str]]:
    stored = folder / "costs.json"
    if not stored.exists():
        counter = compile_counter(old, folder / "counter")
        files = draw_runs(counter, old.engine(name), SAMPLES[name], folder)
        stored.write_text(json.dumps(table([counter, old.engine(name), "shrink", *files], folder)))
    costs: list[list[str]] = json.loads(stored.read_text())
    return costs


def compare_events(new: Build, old: Build, scratch: Path, _: argparse.Namespace) -> bool:
    counter = compile_counter(new, scratch / "counter")
    events, commands = [0, 0], [0, 0]
    for name in SAMPLES:
        folder = new.program.parent / "shrink-cost" / name
        folder.mkdir(parents=True, exist_ok=True)
        before = released_costs(old, name, folder)
        now = table([counter, old.engine(name), "shrink", *(row[0] for row in before)], folder)
        for side, rows in enumerate((now, before)):
            spent, trials, left = (sum(int(row[i]) for row in rows) for i in (1, 2, 3))
            print(f"{'':8}{name}, {('now', 'release')[side]}: {spent:,} events, "
                  f"{trials:,} trials, {left} commands left", flush=True)  # fmt: skip
            events[side] += spent
            commands[side] += left
    share, length = events[0] / events[1], commands[0] / commands[1]
    met = share <= 0.5 and length <= 1.1
    print(f"{'met' if met else 'MISSED':8}shrinking: {share:.2f} times the events for "
          f"{length:.2f} times the commands, required 0.5 and 1.1")  # fmt: skip
    return met


def search(build: Build, seconds: int) -> float:
    """Returns the number of runs.  bash reports the CPU time of just this command."""
    with tempfile.TemporaryDirectory() as found:
        command = [str(build.program), "fuzz", "-j1", "--for", f"{seconds}s", "--json"]
        command += ["--engine", build.engine("hashicorp"), "--found", found]
        command += ["--engine-timeout", str(max(10, seconds // 3))]  # it scales the time budget
        done = subprocess.run(["bash", "-c", 'TIMEFORMAT="%U + %S"; time "$@"', "-", *command],
                              capture_output=True, text=True, check=False)  # fmt: skip
    if done.returncode != 1:
        sys.exit(f"{' '.join(command)}: exit code {done.returncode}\n{done.stderr}")
    *findings, summary = (json.loads(line) for line in done.stdout.splitlines())
    print(f"{'':8}{build.checkout}: {summary['runs']} runs in {summary['seconds']:.0f} s, "
          f"{done.stderr.splitlines()[-1]} CPU s, {len(findings)} findings, of which "
          f"{sum(finding['shrunk'] for finding in findings)} are shrunk", flush=True)  # fmt: skip
    return float(summary["runs"])


def ratios(measure: Callable[[Build], float], builds: list[Build], pairs: int,
           at_once: bool) -> list[float]:  # fmt: skip
    """The first build's value divided by the second one's, in alternating order."""
    results = []
    with ThreadPoolExecutor(2 if at_once else 1) as threads:
        for pair in range(pairs):
            order = builds[:: -1 if pair % 2 else 1]
            values = dict(zip(order, threads.map(measure, order)))
            results.append(values[builds[0]] / values[builds[1]])
    return results


def compare_searches(new: Build, old: Build, _: Path, options: argparse.Namespace) -> bool:
    found = ratios(lambda build: search(build, options.seconds), [new, old], options.pairs,
                   options.side_by_side)  # fmt: skip
    return judge("runs of a first search", found, 1.5)


def compare_runs(new: Build, old: Build, scratch: Path, options: argparse.Namespace) -> bool:
    (scratch / "steady.scenario").write_text(STEADY_WRITES)

    def cpu_s(build: Build, *words: str) -> float:
        command = [str(build.program), "run", *words, "--engine", build.engine("etcd.so")]
        used = timed([*command, "steady.scenario"], scratch, (0,))
        print(f"{'':8}{build.checkout}: {' '.join(['run', *words])}: {used.cpu_s:.2f} CPU s")
        return used.cpu_s

    plain = ratios(lambda build: cpu_s(build, "--no-trace"), [old, new], options.pairs, False)
    traced = statistics.median(ratios(cpu_s, [old, new], options.pairs, False))
    print(f"{'':8}with its trace, `run` is {traced:.2f} times as fast")
    return judge("speed of `run --no-trace` on etcd.so", plain, 3)


def main() -> int:
    rows = {"events": compare_events, "search": compare_searches, "run": compare_runs}
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("release", type=Path, metavar="RELEASE")
    parser.add_argument("--only", choices=rows, help="measure only this")
    parser.add_argument("--pairs", type=int, default=3, help="of timed commands (default: 3)")
    parser.add_argument("--seconds", type=int, default=30, help="for --for (default: 30)")
    parser.add_argument("--side-by-side", action="store_true",
                        help="on a busy machine: run both searches at the same time")  # fmt: skip
    options = parser.parse_args()
    release = options.release.resolve()
    new, old = Build(ROOT, Path(PROGRAM)), Build(release, release / "build/wavetank")
    adopt_orphans()
    with tempfile.TemporaryDirectory() as scratch:
        met = [
            compare(new, old, Path(scratch), options)
            for name, compare in rows.items()
            if options.only in (None, name)
        ]
    return not all(met)


if __name__ == "__main__":
    sys.exit(main())
