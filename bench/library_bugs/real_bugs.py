#!/usr/bin/env python3
"""Measures `wavetank fuzz` on bugs that etcd raft, raft-rs and hashicorp/raft had and fixed.

Each bug of bugs.toml is put back into the current release.  Its own scenario must fail with it and
pass without it.  The search does not see that scenario.  A second call continues the first.
The program is $WAVETANK, by default build-release/wavetank.  Needs Linux, Go and Cargo.

A bug is found if a finding fails with it and passes without it, within a fixed number of runs
for its library.  The search was developed on these bugs.
"""

import functools
import tomllib
from dataclasses import dataclass
from pathlib import Path

from detection import (
    LONG_SEARCH_RUNS,
    SHORT_SEARCH_RUNS,
    Detector,
    Result,
    Results,
    argument_parser,
    exit_with,
    target,
)
from edited_library import BenchmarkError, Edit, Library

from bench.figure_record import record

HERE = Path(__file__).resolve().parent
REQUIRED_PERCENT = 85
RUNS = {library: LONG_SEARCH_RUNS[library] for library in ("etcd", "hashicorp", "tikv")}


@dataclass
class Bug:
    """A table of bugs.toml."""

    name: str
    library: str
    harm: str
    summary: str
    fix: str
    edits: list[Edit]
    thread: str = ""
    out_of_reach: str = ""  # why it has no scenario

    @property
    def scenario(self) -> Path:
        return HERE / "scenarios" / f"{self.name}.scenario"


def read_bugs(file: str = "bugs.toml") -> dict[str, Bug]:
    tables = tomllib.loads((HERE / file).read_text("utf-8"))
    for table in tables.values():
        table["edits"] = [Edit(**edit) for edit in table["edits"]]
    return {name: Bug(name, **table) for name, table in tables.items()}


def put_back(bug: Bug, library: Library, detector: Detector) -> list[str]:
    """The engine with the bug, after its scenario has shown that the bug is there."""
    engine = ["--engine", str(library.build(bug.edits))]
    if not detector.tells_apart(engine, bug.scenario):
        raise BenchmarkError(
            f"{bug.scenario} must fail with {' '.join(engine)} "
            f"and pass with {' '.join(detector.unchanged)}"
        )
    return engine


def main() -> bool:
    parser = argument_parser(__doc__, RUNS)
    parser.add_argument("--no-search", action="store_true", help="only run each bug's scenario")
    options, bugs = parser.parse_args(), read_bugs()
    if unknown := set(options.names) - bugs.keys():
        parser.error(f"bugs.toml has no {', '.join(sorted(unknown))}")

    @functools.cache
    def prepare(name: str) -> tuple[Library, Detector]:
        library = Library(name, options.work)
        unchanged = ["--engine", str(library.build())]
        return library, Detector(options.program, unchanged, library.work, SHORT_SEARCH_RUNS[name])

    def measure(bug: Bug) -> Result:
        library, detector = prepare(bug.library)
        runs = options.search_runs or RUNS[bug.library]
        return detector.fuzz(bug.name, put_back(bug, library, detector), runs)

    results = Results(options.work / f"bugs-{options.search_runs or 'usual'}-runs.json")
    found = 0
    for bug in map(bugs.__getitem__, options.names or bugs):
        library, detector = prepare(bug.library)
        if options.no_search:
            put_back(bug, library, detector)
            print(f"{bug.name:38}its scenario fails with it and passes without it", flush=True)
            continue
        result = results.get(bug.name, bool(options.names), functools.partial(measure, bug))
        print(f"{bug.name:38}{bug.harm:10}{result.describe(detector.build)}", flush=True)
        found += bool(result.finding)
    total = len(options.names or bugs)
    if not options.no_search:
        record("bugs.historical", f"{found} of {total}")
    return bool(options.no_search) or target(found, total, REQUIRED_PERCENT, "bugs")


if __name__ == "__main__":
    exit_with(main)
