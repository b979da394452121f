#!/usr/bin/env python3
"""Measures whether the kind of disk hides a bug of the protocol, and what sparse files cost.

    bench/library_bugs/disk_kinds.py                  all rows
    bench/library_bugs/disk_kinds.py late_vote        a bug of tests/bindings/planted_goroutines.py
    bench/library_bugs/disk_kinds.py sparse           two sparse files of 64 MB for each node

Each bug gets the same seeds on an instant disk, with blocking writes and on own files. It must be
found on all three. If it fails 30 runs on one, it must fail a third as many on the others.

The program is $WAVETANK, by default build-release/wavetank. Needs Linux and Go.
"""

import json
import os
import subprocess
import tempfile
from pathlib import Path
from statistics import median
from typing import NamedTuple

from detection import argument_parser, exit_with
from edited_library import ENGINES, ROOT, BenchmarkError, Files, read_files
from go_files import Benchmark
from race_engines import Replacement, replaced
from races import report

from bench.figure_record import record
from tests.bindings.planted_goroutines import DISKS, HELPERS, PROTOCOL_BUGS, edits_of
from tests.hosting.storage_ways import GO_STORE, RIGHT, variables

SEARCH_RUNS, FREQUENT_RUNS, RATIO_MAX = 2000, 30, 3
SPARSE_RUNS, SPARSE_PAIRS, SPARSE_COST_MAX = 150, 3, 2


class Search(NamedTuple):
    failed: int
    cpu_s: float
    peak_kb: int  # of its largest process


def sources(build: str) -> Files:
    template = read_files(ENGINES / "new/goroutines")
    return template | (read_files(ROOT / "docs/examples/own_files") if build == "files" else {})


def search(benchmark: Benchmark, files: Files, runs: int, env: dict[str, str]) -> Search:
    engine: Path = benchmark.build("new/goroutines", files)
    with tempfile.TemporaryDirectory() as found:
        # A child of this process would begin with Python's memory as its peak.
        command = ["time", "--format=%U %S %M", str(benchmark.options.program), "fuzz", "-j1"]
        command += ["--json", f"--engine={engine}", f"--seeds=1..{runs}", f"--found={found}"]
        done = subprocess.run(command, capture_output=True, text=True, check=False,
                              env={**os.environ, **env})
    summary = json.loads(done.stdout.splitlines()[-1]) if done.returncode in (0, 1) else {}
    if summary.get("runs") != runs:
        raise BenchmarkError(f"{' '.join(command)} has failed:\n{done.stderr}")
    user_s, system_s, peak_kb = done.stderr.split()[-3:]
    return Search(summary["outcomes"]["failed"], float(user_s) + float(system_s), int(peak_kb))


def is_found_alike(benchmark: Benchmark, bug: str) -> bool:
    runs, failed = benchmark.options.search_runs or SEARCH_RUNS, {}
    for disk, build in DISKS.items():
        files = replaced(sources(build), [Replacement(*edit) for edit in edits_of(build)])
        files["raft/planted.go"] = HELPERS.encode()
        failed[disk] = search(benchmark, files, runs, {"PLANTED": f"{disk} {bug}"}).failed
    least, most = min(failed.values()), max(failed.values())
    return report(least > 0 and (most < FREQUENT_RUNS or most <= RATIO_MAX * least),
                  f"{bug} fails so many of {runs} runs: {failed}")


def sparse_files_are_cheap(benchmark: Benchmark) -> bool:
    files = sources("files") | {"raft/files.go": GO_STORE.encode()}
    way = variables(RIGHT["rename"])
    pairs = [[search(benchmark, files, SPARSE_RUNS, way | {"SPARSE_FILES": names})
              for names in ("a b", "")] for _ in range(SPARSE_PAIRS)]
    cpu = median(sparse.cpu_s / plain.cpu_s for sparse, plain in pairs)
    memory = median(sparse.peak_kb / plain.peak_kb for sparse, plain in pairs)
    record("go-files.sparse", f"{cpu:.1f} and {memory:.1f}")
    return report(max(cpu, memory) <= SPARSE_COST_MAX,
                  f"sparse files take {cpu:.2f} times the CPU time, and {memory:.2f} the memory")


def main() -> bool:
    parser = argument_parser(__doc__, {"a bug": SEARCH_RUNS}, names="measure only these rows")
    options = parser.parse_args()
    rows = [*PROTOCOL_BUGS, "sparse"]
    if set(options.names) - set(rows):
        parser.error(f"the rows are {', '.join(rows)}")
    benchmark, chosen = Benchmark(options), options.names or rows
    alike = [is_found_alike(benchmark, bug) for bug in chosen if bug != "sparse"]
    if len(alike) == len(PROTOCOL_BUGS):
        record("bugs.disk-kinds", f"{sum(alike)} of {len(alike)}")
    return ("sparse" not in chosen or sparse_files_are_cheap(benchmark)) and all(alike)


if __name__ == "__main__":
    exit_with(main)
