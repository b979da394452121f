"""Finds out whether Wavetank detects an edit of a library, and keeps the results.

A finding counts if its scenario fails with the edit and passes without it.  An unchanged library
has findings too, and an edit can move one of them to a long run that passes without the edit.  So
a finding is shrunk before it counts.  A cause that the unchanged library is known to have is
checked only at the end of the search, and is marked.  It is not checked for a seed with which the
unchanged library fails in the same way.

A search gets a number of runs, and shrinking a number of events, so that a slower machine gives the
same verdict.  CPU time is only reported.
"""

import argparse
import contextlib
import hashlib
import json
import os
import resource
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from edited_library import ROOT, BenchmarkError, digest

sys.path.insert(0, str(ROOT))
from tools.testing.cpu_time import session

POLL_S = 0.25
# Ends a command that would never end.  The benchmark then has no result, and not a miss.
ENDLESS_CPU_S = 3600
SCENARIOS_OF_A_CAUSE = 5
# With the default timeout, a few hangs would take minutes.
COMMON_OPTIONS = ("-j1", "--engine-timeout=1")
# A mutant can allocate in an endless loop.
MEMORY_BYTES = 2 << 30
# The runs of a short and of a long search.  docs/performance.md says how they were chosen.
SHORT_SEARCH_RUNS = {"etcd": 8_000, "hashicorp": 350, "tikv": 7_500}
LONG_SEARCH_RUNS = {"etcd": 24_000, "hashicorp": 1_100, "tikv": 33_000}
PASSED, FAILED = (0,), (1, 3)


@dataclass
class Result:
    """Without a `finding`, the edit was missed.  `build` names the program and the adapter."""

    by: str
    cpu_s: float
    build: str
    finding: str = ""
    shared_cause: bool = False

    def describe(self, build: str) -> str:
        """One line; `build` is the current one."""
        parts = [f"{self.by:12}" if self.finding else "MISSED      ", f"{self.cpu_s:5.1f} s "]
        parts += [Path(self.finding).stem] if self.finding else []
        parts += ["(a cause that the unchanged library has too)"] if self.shared_cause else []
        parts += ["(measured with another build)"] if build != self.build else []
        return " ".join(parts).rstrip()


class Results:
    """A file of results by name, written after each, so that a measurement can be resumed."""

    def __init__(self, path: Path) -> None:
        self.path = path

    def read(self) -> dict[str, Result]:
        stored = json.loads(self.path.read_text("utf-8")) if self.path.exists() else {}
        return {name: Result(**fields) for name, fields in stored.items()}

    def get(self, name: str, again: bool, measure: Callable[[], Result]) -> Result:
        """The stored result, unless it is missing or is wanted `again`."""
        if not again and (stored := self.read().get(name)):
            return stored
        result = measure()
        results = {key: asdict(value) for key, value in (self.read() | {name: result}).items()}
        part = self.path.with_suffix(f".{os.getpid()}")
        part.write_text(json.dumps(results, indent=1))
        part.replace(self.path)
        return result


@dataclass
class Process:
    """How a command ended.  `cpu_s` includes its workers and engines."""

    code: int
    output: str
    errors: str
    cpu_s: float
    was_stopped: bool  # because its caller had seen enough


def limit_memory() -> None:
    resource.setrlimit(resource.RLIMIT_DATA, (MEMORY_BYTES, MEMORY_BYTES))


def run(
    command: Sequence[str], folder: Path, is_done: Callable[[], bool] = lambda: False
) -> Process:
    """Runs a command until it ends, or `is_done`."""
    with (
        tempfile.TemporaryFile("w+", errors="replace") as output,
        tempfile.TemporaryFile("w+", errors="replace") as errors,
    ):
        process = subprocess.Popen(
            command,
            cwd=folder,
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=errors,
            start_new_session=True,
            preexec_fn=limit_memory,
        )
        used, was_stopped = 0.0, False
        try:
            while process.returncode is None and not (was_stopped := is_done()):
                with contextlib.suppress(subprocess.TimeoutExpired):
                    process.wait(POLL_S)
                used = max(used, sum(session(process.pid).values()))
                if used > ENDLESS_CPU_S:
                    raise BenchmarkError(f"{' '.join(command)} has not ended in {used:.0f} CPU s")
        finally:
            process.kill()  # first, or it may report the death of a worker and exit by itself
            for pid in session(process.pid):
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
            code = process.wait()
        output.seek(0)
        errors.seek(0)
        return Process(code, output.read(), errors.read(), used, was_stopped)


@dataclass
class Progress:
    """What a search has recorded so far.  It keeps the lowest seeds of each cause as examples, and
    one job runs the seeds in order, so later examples are only added."""

    runs_begun: int
    causes: dict[int, str]  # by the seed of each example

    @staticmethod
    def of(folder: Path) -> Progress:
        path = folder / "shard-1-of-1.json"
        if not path.exists():
            return Progress(0, {})
        record = json.loads(path.read_bytes())
        examples = [(e["seed"], f["cause"]) for f in record["findings"] for e in f["examples"]]
        return Progress(record["runs"], {int(seed): cause for seed, cause in examples})


class Detector:
    """Compares edited engines with the unchanged one.  An engine is a list of options.

    `unchanged_runs` should show the unchanged library's common causes.  A finding with a rare one
    still has to pass without the edit."""

    def __init__(
        self, program: Path, unchanged: Sequence[str], work: Path, unchanged_runs: int
    ) -> None:
        self.program, self.unchanged, self.work = program, unchanged, work
        self.unchanged_runs = unchanged_runs
        self.build = digest(hashlib.sha256(program.read_bytes()).hexdigest(), list(unchanged))
        self.unchanged_passes: dict[bytes, bool] = {}
        work.mkdir(parents=True, exist_ok=True)

    def exit_code(self, engine: Sequence[str], scenario: Path) -> int:
        """Of `wavetank run`.  The catalogue's scenarios have paths from the project's root."""
        command = [str(self.program), "run", "--no-trace", *COMMON_OPTIONS, f"--out={self.work}"]
        return run([*command, *engine, str(scenario)], ROOT).code

    def tells_apart(self, engine: Sequence[str], scenario: Path) -> bool:
        """Whether the scenario fails on this engine and passes on the unchanged one."""
        key = scenario.read_bytes() if scenario.is_absolute() else bytes(scenario)
        if key not in self.unchanged_passes:
            plain = self.without_planted(engine, scenario)
            self.unchanged_passes[key] = self.exit_code(self.unchanged, plain) in PASSED
        return self.unchanged_passes[key] and self.exit_code(engine, scenario) in FAILED

    def without_planted(self, engine: Sequence[str], scenario: Path) -> Path:
        """A finding names the planted bug that it needs, which the unchanged run must lack."""
        if "--bug" not in engine or not scenario.is_absolute():
            return scenario
        planted = f"bug {engine[engine.index('--bug') + 1]}"
        lines = scenario.read_text().splitlines(keepends=True)
        copy = self.empty_folder("without_planted") / scenario.name
        copy.write_text("".join(line for line in lines if line.strip() != planted))
        return copy

    def shrunk(self, engine: Sequence[str], scenario: Path) -> Path:
        """The scenario itself, if shrinking gives no result."""
        folder = scenario.with_suffix("")
        shutil.rmtree(folder, ignore_errors=True)
        command = [str(self.program), "shrink", "--engine-timeout=1", f"--found={folder}"]
        run([*command, *engine, str(scenario)], ROOT)
        for result in folder.glob("*.scenario"):
            return result
        return scenario

    def empty_folder(self, name: str) -> Path:
        folder = self.work / name
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        return folder

    def search(
        self,
        engine: Sequence[str],
        folder: Path,
        seeds: range,
        is_done: Callable[[], bool] = lambda: False,
    ) -> float:
        """Returns the CPU time.  As a shard, the search keeps a record while it runs."""
        assert seeds, "a search needs a seed"
        command = [str(self.program), "fuzz", *COMMON_OPTIONS, "--shard=1/1", f"--found={folder}"]
        command += [f"--seeds={seeds[0]}..{seeds[-1]}", *engine]
        process = run(command, folder, is_done)
        if process.code not in (0, 1) and not process.was_stopped:
            raise BenchmarkError(f"{' '.join(command)} has failed:\n{process.errors}")
        return process.cpu_s

    def unchanged_findings(self) -> Path:
        """The folder of the unchanged library's search."""
        folder = self.work / f"unchanged-{self.build}-{self.unchanged_runs}"
        if not folder.exists():
            part = self.empty_folder("unchanged.part")
            if self.unchanged_runs:
                self.search(self.unchanged, part, first_seeds(self.unchanged_runs))
            part.rename(folder)
        return folder

    def counted(self, engine: Sequence[str], scenarios: Iterable[Path]) -> str:
        """The first scenario that tells the engines apart, also after shrinking; or ""."""
        for scenario in sorted(scenarios):
            if self.tells_apart(engine, scenario):
                short = self.shrunk(engine, scenario)
                if self.tells_apart(engine, short):
                    return str(short)
        return ""

    def fuzz(self, name: str, engine: Sequence[str], runs: int) -> Result:
        """Searches until a finding counts, or all runs are made.

        The search replaces its files as it shrinks them, so what they hold at some moment depends
        on the machine's speed.  The seeds of its examples do not.  So each of those is run again
        alone, the lowest first, and the verdict and the finding are the same on every machine."""
        unchanged = Progress.of(self.unchanged_findings()).causes
        folder, result = self.empty_folder(f"fuzz/{name}"), Result("fuzz", 0, self.build)
        tried: set[int] = set()

        def check(progress: Progress, shared: bool) -> bool:
            for seed, cause in sorted(progress.causes.items()):
                if result.finding or seed > runs or seed in tried or unchanged.get(seed) == cause:
                    continue
                if (cause in unchanged.values()) == shared:
                    tried.add(seed)
                    alone = self.empty_folder(f"checked/{name}/{seed}")
                    self.search(engine, alone, range(seed, seed + 1))
                    result.finding = self.counted(engine, alone.glob("*.scenario"))
                    result.shared_cause = shared and bool(result.finding)
            return bool(result.finding)

        def is_done() -> bool:
            """The start of one more run shows that the last has ended.  Shrinking need not end."""
            progress = Progress.of(folder)
            return check(progress, shared=False) or progress.runs_begun > runs

        result.cpu_s = self.search(engine, folder, first_seeds(runs + 1), is_done)
        for shared in False, True:
            check(Progress.of(folder), shared)
        return result

    def conformance(self, name: str, engine: Sequence[str], arguments: Sequence[str]) -> Result:
        """A cause of the class `differs` does not count, because it does not fail the check."""
        # The name of a finding ends with a hash of its cause.
        known = {path.name for path in self.unchanged_findings().glob("*.scenario")}
        folder = self.empty_folder(f"conformance/{name}")
        command = [str(self.program), "conformance", *COMMON_OPTIONS, "--json", f"--out={folder}"]
        process = run([*command, *arguments], ROOT)
        result = Result("conformance", process.cpu_s, self.build)
        if process.code not in (0, 1):
            raise BenchmarkError(f"conformance of {name} has failed:\n{process.errors}")
        for scenario in accusing_scenarios(json.loads(process.output)):
            if scenario.name not in known and self.tells_apart(engine, scenario):
                result.finding = str(scenario)
                break
        return result


def first_seeds(runs: int) -> range:
    return range(1, runs + 1)


def accusing_scenarios(report: dict[str, Any]) -> Iterator[Path]:
    """The shortest scenarios of each cause that fails `conformance`."""
    for cause in report["engines"][0]["causes"]:
        if cause["class"] != "differs":
            yield from map(Path, cause["scenarios"][:SCENARIOS_OF_A_CAUSE])


def argument_parser(
    description: str | None, runs: Mapping[str, int], names: str = "measure only these, and anew"
) -> argparse.ArgumentParser:
    """The options that the benchmarks share.  `runs` has the default for each library."""
    parser = argparse.ArgumentParser(
        description=description, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("names", nargs="*", metavar="NAME", help=names)
    defaults = ", ".join(f"{count} for {library}" for library, count in runs.items())
    parser.add_argument("--search-runs", type=int, help=f"of one search (default: {defaults})")
    parser.add_argument(
        "--work",
        type=lambda path: Path(path).resolve(),
        default=ROOT / "build-library-bugs",
        help="the folder for builds, findings and results (default: build-library-bugs)",
    )
    parser.set_defaults(
        program=Path(os.getenv("WAVETANK", ROOT / "build-release/wavetank")).resolve()
    )
    return parser


def target(found: int, total: int, percent: int, what: str) -> bool:
    """Prints the score, and returns whether it is high enough."""
    met = 100 * found >= percent * total > 0
    print(f"{'met' if met else 'MISSED':8}{found} of {total} {what} are found; {percent}% must be")
    return met


def exit_with(main: Callable[[], bool]) -> None:
    """1 if a target is missed, and 2 if there is no result."""
    # An exception lets run() end its search, which has its own session.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        sys.exit(0 if main() else 1)
    except (BenchmarkError, FileNotFoundError) as error:
        print(f"error: {error}", file=sys.stderr)
        sys.exit(2)
