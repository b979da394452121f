#!/usr/bin/env python3
"""Measures `wavetank fuzz`, alone and with --against, on recent bugs of four libraries.

Each bug is put back into the current release.  The search gets the runs of about a minute, with
the library's documented findings as --known, and stops at the first finding that passes without
the bug.  So a bug that shows only with a cause of the library counts as missed.  The bugs were
chosen without regard to what the adapters can reach, so no score is required.

Nothing is tuned on the bugs of further_bugs.toml.  The rest concerns those of unseen_bugs.toml:

One counts as reachable if its own scenario fails with it and passes without it.  The search is
tuned on hashicorp_pre_vote_counts_as_contact, and the adapters on etcd_applying_is_unlimited and
on both bugs of openraft.  The comparison with the unchanged library gets half as many runs, and a
mere difference does not count.  Its drills were designed with all of them in view.

A second call continues the first.  The program is $WAVETANK, by default build-release/wavetank.
Needs Linux, Go and Cargo.
"""

import functools
import shutil
from collections import Counter
from collections.abc import Sequence
from pathlib import Path

from detection import Detector, Result, Results, argument_parser, exit_with, run
from edited_library import ENGINES, BenchmarkError, Library
from real_bugs import Bug, put_back, read_bugs

from bench.figure_record import record

RUNS = {"etcd": 14_400, "hashicorp": 1_900, "tikv": 29_400, "openraft": 4_100}
BATCHES = 8


def search(detector: Detector, name: str, engine: Sequence[str], known: Path, runs: int) -> Result:
    """A finding that the unchanged library has too is known in the later batches of seeds."""
    known = shutil.copytree(known, detector.empty_folder(f"unseen/{name}") / "known")
    result, size = Result("fuzz", 0, detector.build), -(-runs // BATCHES)
    for first in range(1, runs + 1, size):
        folder = detector.empty_folder(f"unseen/{name}/{first}")
        command = [str(detector.program), "fuzz", "-j1", "--engine-timeout=5", *engine]
        command += [f"--seeds={first}..{min(first + size - 1, runs)}"]
        process = run([*command, f"--known={known}", f"--found={folder}"], folder)
        if process.code not in (0, 1):
            raise BenchmarkError(f"the search for {name} has failed:\n{process.errors}")
        result.cpu_s += process.cpu_s
        for finding in sorted(folder.glob("*.scenario")):
            if detector.tells_apart(engine, finding):
                result.finding = str(finding)
                return result
            shutil.copy(finding, known)
    return result


def compare(detector: Detector, name: str, engine: Sequence[str], known: Path, runs: int) -> Result:
    """Stops at the first batch of seeds that the comparison fails."""
    result, size = Result("--against", 0, detector.build), -(-runs // BATCHES)
    for first in range(1, runs + 1, size):
        folder = detector.empty_folder(f"unseen/{name}-against/{first}")
        command = [str(detector.program), "fuzz", "-j1", "--engine-timeout=5", *engine]
        command += [f"--against={detector.unchanged[-1]}", "--allow-differences"]
        command += [f"--seeds={first}..{min(first + size - 1, runs)}"]
        process = run([*command, f"--known={known}", f"--found={folder}"], folder)
        if process.code not in (0, 1):
            raise BenchmarkError(f"the comparison for {name} has failed:\n{process.errors}")
        result.cpu_s += process.cpu_s
        if process.code:
            (folder / "report.txt").write_text(process.output, "utf-8")
            result.finding = str(folder / "report.txt")
            break
    return result


def main() -> bool:
    parser = argument_parser(__doc__, RUNS)
    options = parser.parse_args()
    unseen, further = read_bugs("unseen_bugs.toml"), read_bugs("further_bugs.toml")
    if unknown := set(options.names) - unseen.keys() - further.keys():
        parser.error(f"there is no bug {', '.join(sorted(unknown))}")

    @functools.cache
    def prepare(name: str) -> tuple[Library, Detector]:
        library = Library(name, options.work)
        unchanged = ["--engine", str(library.build())]
        return library, Detector(options.program, unchanged, library.work, unchanged_runs=0)

    def measure(bug: Bug, compares: bool) -> Result:
        library, detector = prepare(bug.library)
        if bug.out_of_reach or bug.name in further:
            engine = ["--engine", str(library.build(bug.edits))]
        else:
            engine = put_back(bug, library, detector)
        runs = options.search_runs or RUNS[bug.library]
        known = ENGINES / bug.library / "found"
        if compares:
            return compare(detector, bug.name, engine, known, runs // 2)
        return search(detector, bug.name, engine, known, runs)

    results = Results(options.work / f"unseen-{options.search_runs or 'usual'}-runs.json")
    scores = {"further-bugs": further, "unseen-bugs": unseen, "unseen-against": unseen}
    for figure, bugs in scores.items():
        compares = figure == "unseen-against"
        found: dict[str, list[bool]] = {}
        reachable: Counter[str] = Counter()
        for bug in (bugs[name] for name in options.names or bugs if name in bugs):
            key = f"{bug.name} --against" if compares else bug.name
            result = results.get(
                key, bool(options.names), functools.partial(measure, bug, compares)
            )
            build = prepare(bug.library)[1].build
            print(f"{bug.name:42}{bug.harm:10}{result.describe(build)}", flush=True)
            found.setdefault(bug.library, []).append(bool(result.finding))
            reachable[bug.library] += not bug.out_of_reach
        for library, outcomes in found.items():
            score = f"{sum(outcomes)} of {len(outcomes)}"
            reach = [f"{reachable[library]} of {len(outcomes)}"] * (figure == "unseen-bugs")
            record(f"{figure}.{library}", *reach, score)
            print(f"{score} bugs of {library} are found{' by --against' * compares}")
    return True


if __name__ == "__main__":
    exit_with(main)
