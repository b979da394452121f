"""Builds each mutant, and finds out whether it changes behavior and whether a test catches it.

A mutant is one object file that is linked ahead of the libraries of an existing build.  The quick
tests of its part run first, then the workload.  The slow tests run only if the workload differs.

PARTS names the tests of each part, so a new test file for one of them belongs there.
"""

import argparse
import contextlib
import functools
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import mutation_workload
from cpu_time import session
from mutants import Mutant, draw
from mutation_workload import ROOT

REQUIRED_PERCENT = 90
# A test's limit is far above its usual time, or a busy machine would seem to catch a mutant.
COMMAND_CPU_S, QUICK_CPU_S, SLOW_CPU_S, WALL_S, POLL_S = 5, 15, 90, 600, 0.5
MEMORY_KIB, FILE_BLOCKS = 2 << 20, 1 << 19
CAUGHT, SURVIVED, SAME, INVALID = "caught", "survived", "no change shown", "does not compile"


@dataclass(frozen=True)
class Part:
    """Source files, the name of their workload, and their tests.

    A test is the name of a Meson test, or arguments for pytest that begin with a file in tests/."""

    files: str
    workload: str
    quick: str
    slow: str


PARTS = [
    Part(
        "sim/checker/*.c",
        "checkers",
        "sim check rules,sim check logs,sim check elections,sim check members,sim check clients,"
        "sim check snapshots,sim check long runs,sim check words,catalogue,"
        "cli/test_violation.py -k planted_bug,sim check persisted",
        "cli/test_violation.py,checkers/test_early_checks.py,cli/test_judge.py,"
        "checkers/test_partial_recordings.py,search verdicts,sim check storm,sim check excuses,"
        "every order against brute force,search/test_every_order.py,reports/test_typed_fields.py",
    ),
    Part(
        "scenarios/search/verdict.c scenarios/search/fairness.c scenarios/search/blockers.c "
        "scenarios/search/run_watch.c scenarios/search/failure_cause.c scenarios/search/witness.c "
        "scenarios/search/circling.c scenarios/search/crash_cause.c "
        "scenarios/search/probe_matcher.c scenarios/search/probes.c scenarios/search/majority.c",
        "verdicts",
        "search verdicts,search fairness,search blockers,search stopped_servers,"
        "conformance/test_verdicts.py,search/test_causes.py -k stack_trace",
        "random search,search goals,search spellings,search/test_causes.py,"
        "search/test_known.py,search/test_known.py -k line_moves",
    ),
    Part(
        "tools/wavetank/conformance/classify.c",
        "verdicts",
        "conformance/test_verdicts.py",
        "conformance/test_conformance.py",
    ),
    Part(
        "scenarios/search/shrink/shrinker.c scenarios/search/shrink/shrink_writes.c",
        "shrinker",
        "search shrinker",
        "shrinking/test_shrink.py,shrinking/test_shrink_reason.py,shrinking/test_stories.py,"
        "reports/test_finding_report.py",
    ),
    Part(
        "traces/waiting/*.c",
        "waiting",
        "reports/test_differences.py,reports/test_headings.py,reports/test_election_reasons.py,"
        "reports/test_waiting.py,reports/test_whole_wait.py,logs/test_imported_recordings.py",
        "tour/test_follow.py -k failures,debugger/test_debugger.py,reports/test_typed_fields.py,"
        "logs/test_import.py,reports/test_true_reasons.py,reports/test_evidence.py,"
        "reports/test_faults_in_force.py",
    ),
]


def run(
    command: list[str], cpu_s: int, folder: str | Path, env: dict[str, str]
) -> tuple[int, bytes]:
    """The exit code and output of a command, which is ended at a limit or a failing test case.

    The CPU limit is for all its processes together, because `fuzz` replaces a worker that dies."""
    limits = f"ulimit -Sv {MEMORY_KIB}; ulimit -Sf {FILE_BLOCKS}; ulimit -c 0"
    deadline = time.monotonic() + WALL_S
    with (
        tempfile.NamedTemporaryFile() as file,
        subprocess.Popen(
            ["sh", "-c", f'{limits}; exec "$@"', "sh", *command],
            cwd=folder,
            env=env,
            stdin=subprocess.DEVNULL,
            stdout=file,
            stderr=subprocess.DEVNULL,
            start_new_session=True,
        ) as process,
    ):
        while True:
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(POLL_S)
            output = Path(file.name).read_bytes()
            if process.returncode is not None:
                return process.returncode, output
            used = session(process.pid)
            if b"\nnot ok" in output or sum(used.values()) > cpu_s or time.monotonic() > deadline:
                for pid in {process.pid, *used}:
                    with contextlib.suppress(ProcessLookupError):
                        os.kill(pid, signal.SIGKILL)


def pytest_selection(name: str) -> list[str]:
    """A case that is named with -k also runs if it is marked as long."""
    return [*f"tests/{name}".split(), *(["-m", ""] if " -k " in name else [])]


class Build:
    """A meson build folder: its tests and the commands that built it."""

    def __init__(self, folder: Path, scratch: Path) -> None:
        self.folder, self.scratch = folder, scratch
        tests = json.loads((folder / "meson-info/intro-tests.json").read_text("utf-8"))
        self.tests = {test["name"]: test for test in tests}
        listing = subprocess.check_output(["ninja", "-C", folder, "-t", "compdb"])
        self.steps = {step["output"]: step for step in json.loads(listing)}
        mutation_workload.write_inputs(scratch / "inputs", folder / "wavetank")
        self.workloads = mutation_workload.commands(scratch / "inputs", folder)
        self.original = Variant(self, None)
        self.passes_unchanged = functools.cache(self.original.passes)
        self.output_unchanged = functools.cache(self.original.output)

    def test(self, name: str) -> dict[str, Any]:
        """Meson's description of a test.  pytest runs in one process, up to the first failure."""
        if ".py" not in name:
            return dict(self.tests[name])
        test = self.tests["pytest"]
        command = [test["cmd"][0], "-m", "pytest", "--exitfirst", "--tb=no"]
        env = {**test["env"], "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
        return {**test, "cmd": command + pytest_selection(name), "env": env}


class Variant:
    """The programs with one mutant, or the original ones.  Each is linked on its first use."""

    def __init__(self, build: Build, mutant: Mutant | None) -> None:
        self.build, self.mutant = build, mutant
        self.folder = Path(tempfile.mkdtemp(dir=build.scratch))
        self.programs: dict[str, str] = {}
        self.objects: dict[str, str] = {}  # for each replaced object of the build, the mutant's

    def compile(self) -> bool:
        """False if the mutant is not valid C."""
        assert self.mutant
        source = self.folder / "mutant.c"
        source.write_text(self.mutant.apply((ROOT / self.mutant.path).read_text("utf-8")), "utf-8")
        steps = [s for s in self.build.steps.values() if s["file"].endswith(f"/{self.mutant.path}")]
        if self.mutant.path.startswith("raft/"):  # the simulator has a copy with other names
            steps = [s for s in steps if s["output"].startswith(("libraft.a.p/", "libsim.a.p/"))]
            assert len(steps) == 2
            return all(self.compile_as(step, source) for step in steps)
        return self.compile_as(steps[0], source)

    def compile_as(self, step: dict[str, str], source: Path) -> bool:
        output = self.objects[step["output"]] = f"{self.folder}/mutant{len(self.objects)}.o"
        words = shlex.split(step["command"])
        command = [word for word in words[: words.index("-MD")] if not word.endswith("ccache")]
        command += ["-w", "-O0", "-g0", "-c", str(source), "-o", output]
        done = subprocess.run(command, cwd=self.build.folder, capture_output=True, check=False)
        return done.returncode == 0

    def program(self, path: str) -> str:
        """The path to use instead of a program of the build; any other word is unchanged."""
        name = path.removeprefix(f"{self.build.folder}/")
        if not self.mutant or name == path or name not in self.build.steps or "." in name:
            return path
        if name not in self.programs:
            # Beside the original, because wavetank finds the catalogue from its own path.
            self.programs[name] = f"{path}-{self.folder.name}"
            words = shlex.split(self.build.steps[name]["command"])
            words = [word for word in words if word not in self.objects]
            # An object of the core needs the rest of its own library, which may not be linked.
            objects = [
                mutant
                for replaced, mutant in self.objects.items()
                if len(self.objects) == 1 or replaced.split(".p/")[0] in words
            ]
            at = words.index("-o")
            words[at + 1 : at + 2] = [self.programs[name], *objects]
            subprocess.run([*words, "-fuse-ld=lld", "-Wl,-S"], cwd=self.build.folder, check=True)
        return self.programs[name]

    def passes(self, name: str, cpu_s: int) -> bool:
        """Runs a test up to its first failing case."""
        test = self.build.test(name)
        env = {**os.environ, **test["env"], "TMPDIR": str(self.folder)}
        env.pop("BLESS", None)
        if "WAVETANK" in test["env"]:
            env["WAVETANK"] = self.program(env["WAVETANK"])
        command = [self.program(word) for word in test["cmd"]]
        if "--out" in command:
            command[command.index("--out") + 1] = f"{self.folder}/out"
        code, output = run(command, cpu_s, test["workdir"] or self.build.folder, env)
        return code == 0 and b"\nnot ok" not in b"\n" + output

    def output(self, *arguments: str) -> bytes:
        """The exit code, the output and the scenarios that a command writes, without times."""
        program = self.program(f"{self.build.folder}/wavetank")
        settings = [word for word in arguments if word.startswith("MISTAKE=")]
        with tempfile.TemporaryDirectory(dir=self.folder) as folder:
            command = ["env", *settings, program, *arguments[len(settings) :]]
            env = {"PATH": os.environ["PATH"], "WAVETANK_FEATURES": f"{ROOT}/features"}
            code, output = run(command, COMMAND_CPU_S, folder, env)
            written = [path.read_bytes() for path in sorted(Path(folder).rglob("*.scenario"))]
        text = b"\n".join([b"%d" % code, output, *written])
        text = text.replace(os.fsencode(program), b"wavetank").replace(os.fsencode(folder), b".")
        return re.sub(rb'[\d.]+ s[:)]|"seconds": [\d.e-]+', b"", text)

    def failing_test(self, names: str, cpu_s: int) -> str | None:
        """The first of the tests that fails because of the mutant."""
        failing = next((name for name in names.split(",") if not self.passes(name, cpu_s)), None)
        if failing and not self.build.passes_unchanged(failing, cpu_s):
            sys.exit(f"mutate: the test '{failing}' fails without a mutant")
        return failing

    def judge(self, part: Part) -> tuple[str, str]:
        """The result, and the test or command that decided it."""
        if not self.compile():
            return INVALID, ""
        if failing := self.failing_test(part.quick, QUICK_CPU_S):
            return CAUGHT, failing
        for command in self.build.workloads[part.workload]:
            if self.output(*command) != self.build.output_unchanged(*command):
                failing = self.failing_test(part.slow, SLOW_CPU_S)
                return (CAUGHT, failing) if failing else (SURVIVED, " ".join(command)[:200])
        return SAME, ""


def judge(build: Build, part: Part, mutant: Mutant) -> tuple[str, str]:
    """Judges a mutant, and removes its files."""
    variant = Variant(build, mutant)
    try:
        return variant.judge(part)
    finally:
        shutil.rmtree(variant.folder, ignore_errors=True)
        for program in variant.programs.values():
            Path(program).unlink(missing_ok=True)


def measure(build: Build, parts: dict[str, Part], options: argparse.Namespace) -> Counter[str]:
    """Prints and counts results in the order of the draw, whatever the number of jobs."""
    # An unchanged line must change nothing; else the results would say nothing about the mutants.
    for part, path in {part: path for path, part in parts.items()}.items():
        line = (ROOT / path).read_text("utf-8").split("\n")[0]
        result, reason = judge(build, part, Mutant(path, 1, line, line))
        if result != SAME:
            sys.exit(f"mutate: an unchanged copy of {path}: {result} {reason}")
    counts: Counter[str] = Counter()
    mutants = draw(ROOT, sorted(parts), options.seed)
    pool = ThreadPoolExecutor(options.jobs)
    try:
        results = pool.map(lambda mutant: judge(build, parts[mutant.path], mutant), mutants)
        for mutant, (result, reason) in zip(mutants, results, strict=True):
            counts[result] += 1
            print(f"{result}{f' ({reason})' if reason else ''}: {mutant}", flush=True)
            if counts[CAUGHT] + counts[SURVIVED] >= options.count:
                break
    finally:
        pool.shutdown(cancel_futures=True)
    return counts


def main() -> None:
    """Prints the score; the exit code is 1 if it is too low."""
    parser = argparse.ArgumentParser(prog="tools/mutate", usage="see tools/mutate --help")
    parser.add_argument("build", type=Path)
    parser.add_argument("paths", nargs="*", type=Path)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=100)
    parser.add_argument("--jobs", type=int, default=os.cpu_count())
    options = parser.parse_intermixed_args()
    parts = {
        path.relative_to(ROOT).as_posix(): part
        for part in PARTS
        for pattern in part.files.split()
        for path in sorted(ROOT.glob(pattern))
        if not options.paths or any(path.is_relative_to(ROOT / p) for p in options.paths)
    }
    if not parts or options.count < 1 or options.jobs < 1:
        parser.error("a count must be positive" if parts else "these paths have no measured file")
    folder = options.build.resolve()
    subprocess.run(["ninja", "--quiet", "-C", folder, "meson-test-prereq"], check=True)
    with tempfile.TemporaryDirectory(prefix="mutants-", dir=folder) as scratch:
        counts = measure(Build(folder, Path(scratch)), parts, options)
    changing = counts[CAUGHT] + counts[SURVIVED]
    print(f"\nNot counted: {counts[SAME]} with no change shown, {counts[INVALID]} do not compile")
    print(f"The tests catch {counts[CAUGHT]} of {changing} mutants that change behavior")
    sys.exit(not changing or 100 * counts[CAUGHT] < REQUIRED_PERCENT * changing)


if __name__ == "__main__":
    main()
