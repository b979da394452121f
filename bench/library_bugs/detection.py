"""Finds out whether Wavetank detects an edit of a library, and keeps the results.

A finding counts if its scenario fails with the edit and passes without it.  An unchanged library
has findings too, and an edit can move one of them to a long run that passes without the edit.  So
a finding is shrunk before it counts.  A cause that the unchanged library is known to have is
checked only at the end of the search, and is marked.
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
from collections.abc import Callable, Iterator, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any, Optional

from edited_library import ROOT, BenchmarkError, digest

sys.path.insert(0, str(ROOT))
from tools.testing.cpu_time import session

POLL_S, CONFORMANCE_CPU_S, SCENARIO_CPU_S = 0.25, 60, 10
SCENARIOS_OF_A_CAUSE = 5
# With the default timeout, a few hangs would use up the time for a result.
COMMON_OPTIONS = ("-j1", "--engine-timeout=1")
# A mutant can allocate in an endless loop.
MEMORY_BYTES = 2 << 30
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


def limit_memory() -> None:
    resource.setrlimit(resource.RLIMIT_DATA, (MEMORY_BYTES, MEMORY_BYTES))


def run(
    command: Sequence[str], folder: Path, cpu_s: float, is_done: Callable[[], bool] = lambda: False
) -> Process:
    """Runs a command until it ends, has used its CPU time, or `is_done`."""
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
        used = 0.0
        try:
            while process.returncode is None and used < cpu_s and not is_done():
                with contextlib.suppress(subprocess.TimeoutExpired):
                    process.wait(POLL_S)
                used = max(used, sum(session(process.pid).values()))
        finally:
            process.kill()  # first, or it may report the death of a worker and exit by itself
            for pid in session(process.pid):
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
        code = process.wait()
        output.seek(0)
        errors.seek(0)
        return Process(code, output.read(), errors.read(), used)


class Detector:
    """Compares edited engines with the unchanged one.  An engine is a list of options."""

    # Long enough for the common causes.  A rare one still has to pass without the edit.
    unchanged_cpu_s = 20.0

    def __init__(self, program: Path, unchanged: Sequence[str], work: Path) -> None:
        self.program, self.unchanged, self.work = program, unchanged, work
        self.build = digest(hashlib.sha256(program.read_bytes()).hexdigest(), list(unchanged))
        self.unchanged_passes: dict[bytes, bool] = {}
        work.mkdir(parents=True, exist_ok=True)

    def exit_code(self, engine: Sequence[str], scenario: Path) -> int:
        """Of `wavetank run`.  The catalogue's scenarios have paths from the project's root."""
        command = [str(self.program), "run", "--no-trace", *COMMON_OPTIONS, f"--out={self.work}"]
        return run([*command, *engine, str(scenario)], ROOT, SCENARIO_CPU_S).code

    def tells_apart(self, engine: Sequence[str], scenario: Path) -> bool:
        """Whether the scenario fails on this engine and passes on the unchanged one."""
        key = scenario.read_bytes() if scenario.is_absolute() else bytes(scenario)
        if key not in self.unchanged_passes:
            self.unchanged_passes[key] = self.exit_code(self.unchanged, scenario) in PASSED
        return self.unchanged_passes[key] and self.exit_code(engine, scenario) in FAILED

    def shrunk(self, engine: Sequence[str], scenario: Path) -> Path:
        """The scenario itself, if shrinking it takes too long."""
        folder = scenario.with_suffix("")
        shutil.rmtree(folder, ignore_errors=True)
        command = [str(self.program), "shrink", "--engine-timeout=1", f"--found={folder}"]
        run([*command, *engine, str(scenario)], ROOT, SCENARIO_CPU_S)
        for result in folder.glob("*.scenario"):
            return result
        return scenario

    def empty_folder(self, name: str) -> Path:
        folder = self.work / name
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        return folder

    def search(
        self, engine: Sequence[str], folder: Path, cpu_s: float, is_done: Callable[[], bool]
    ) -> float:
        """One search from seed 1, which writes its findings while it runs."""
        command = [
            str(self.program),
            "fuzz",
            *COMMON_OPTIONS,
            "--for=24h",
            f"--found={folder}",
            *engine,
        ]
        process = run(command, folder, cpu_s, is_done)
        if process.code != -signal.SIGKILL:
            raise BenchmarkError(f"{' '.join(command)} has ended:\n{process.errors}")
        return process.cpu_s

    def unchanged_causes(self) -> set[str]:
        """The names of the unchanged library's findings.  A name ends with a hash of its cause."""
        folder = self.work / f"unchanged-{self.build}"
        if not folder.exists():
            part = self.empty_folder("unchanged.part")
            self.search(self.unchanged, part, self.unchanged_cpu_s, lambda: False)
            part.rename(folder)
        return {path.name for path in folder.glob("*.scenario")}

    def fuzz(self, name: str, engine: Sequence[str], cpu_s: float) -> Result:
        """Searches until a finding counts.  Shrinking is part of the time; checking is not."""
        known = self.unchanged_causes()
        folder, checked = self.empty_folder(f"fuzz/{name}"), self.empty_folder(f"checked/{name}")
        result = Result("fuzz", 0, self.build)

        def check(shared: bool) -> bool:
            for scenario in new_findings(folder, checked, lambda file: (file in known) == shared):
                if not self.tells_apart(engine, scenario):
                    continue
                short = self.shrunk(engine, scenario)
                if self.tells_apart(engine, short):
                    result.finding, result.shared_cause = str(short), shared
                    return True
            return False

        result.cpu_s = self.search(engine, folder, cpu_s, lambda: check(shared=False))
        if not result.finding and not check(shared=False):
            check(shared=True)
        return result

    def conformance(self, name: str, engine: Sequence[str], arguments: Sequence[str]) -> Result:
        """A cause of the class `differs` does not count, because it does not fail the check."""
        known, folder = self.unchanged_causes(), self.empty_folder(f"conformance/{name}")
        command = [str(self.program), "conformance", *COMMON_OPTIONS, "--json", f"--out={folder}"]
        process = run([*command, *arguments], ROOT, CONFORMANCE_CPU_S)
        result = Result("conformance", process.cpu_s, self.build)
        if process.code == -signal.SIGKILL:
            return result
        if process.code not in (0, 1):
            raise BenchmarkError(f"conformance of {name} has failed:\n{process.errors}")
        for scenario in accusing_scenarios(json.loads(process.output)):
            if scenario.name not in known and self.tells_apart(engine, scenario):
                result.finding = str(scenario)
                break
        return result


def new_findings(found: Path, checked: Path, wanted: Callable[[str], bool]) -> Iterator[Path]:
    """Copies of the findings that are new or have changed, because the search replaces them."""
    for path in sorted(found.glob("*.scenario")):
        copy = checked / path.name
        try:
            text = path.read_bytes()
        except FileNotFoundError:
            continue
        if wanted(path.name) and (not copy.exists() or copy.read_bytes() != text):
            copy.write_bytes(text)
            yield copy


def accusing_scenarios(report: dict[str, Any]) -> Iterator[Path]:
    """The shortest scenarios of each cause that fails `conformance`."""
    for cause in report["engines"][0]["causes"]:
        if cause["class"] != "differs":
            yield from map(Path, cause["scenarios"][:SCENARIOS_OF_A_CAUSE])


def argument_parser(
    description: Optional[str], seconds: int, names: str = "measure only these, and anew"
) -> argparse.ArgumentParser:
    """The options that the benchmarks share."""
    parser = argparse.ArgumentParser(
        description=description, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("names", nargs="*", metavar="NAME", help=names)
    parser.add_argument(
        "--seconds", type=float, default=seconds, help="CPU time of a search (default: %(default)s)"
    )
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
