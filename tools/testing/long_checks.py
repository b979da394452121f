"""Runs the scripts of tests/long/ side by side, for .ci/long, whose help explains the commands.

A check starts builds, test runners and servers, and some of those leave its process group or
outlive their parent. A signal to the group would miss them. So this process adopts all orphans
below it, and when it ends, it stops every process that descends from it.
"""

import contextlib
import ctypes
import fcntl
import json
import os
import re
import signal
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, NoReturn

from cpu_time import processes
from long_results import (
    FOLDER,
    ROOT,
    Result,
    Status,
    Tree,
    joined,
    print_status,
    status_of,
    store,
    stored,
    variables_objection,
)

SKIPPED_CODE = 77
PURPOSES = ("gate", "area", "benchmark", "soak")
DEFAULT_MINUTES = 10
LOG_LINES = 30
CLEAN_UP_S = 10  # between SIGTERM and SIGKILL
POLL_S = 0.05
PR_SET_CHILD_SUBREAPER = 36
STOP_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


@dataclass(frozen=True)
class Check:
    name: str
    script: str

    def field(self, key: str) -> str:
        """The value of a line such as "# minutes: 20". tests/systems/long_check.sh lists them."""
        found = re.search(rf"^# {key}: (.*)", self.script, re.MULTILINE)
        return found[1] if found else ""

    @property
    def purpose(self) -> str:
        """A release waits for a check that does not say otherwise."""
        return self.field("purpose").partition(",")[0].strip() or "gate"

    @property
    def runs_alone(self) -> bool:
        return self.purpose == "soak" or bool(self.field("alone"))

    @property
    def log(self) -> Path:
        return FOLDER / f"{self.name}.log"

    @property
    def figures(self) -> Path:
        """bench/figure_record.py adds a line for each figure that the check measures."""
        return FOLDER / f"{self.name}.figures"

    @property
    def seeds(self) -> Path:
        """bench/failing_seeds.py adds a line for each failing or cleared seed of a soak."""
        return FOLDER / f"{self.name}.seeds"

    def last_lines(self) -> list[str]:
        return self.log.read_text("utf-8", "replace").rstrip().splitlines()[-LOG_LINES:]


def find_checks() -> list[Check]:
    paths = sorted(ROOT.glob("tests/long/*"))
    scripts = [path for path in paths if path.is_file() and os.access(path, os.X_OK)]
    checks = [Check(path.name, path.read_text("utf-8")) for path in scripts]
    for check in checks:
        if check.purpose not in PURPOSES:
            fail(2, f"the purpose of {check.name} must be one of {', '.join(PURPOSES)}")
    return checks


def in_order(checks: Sequence[Check], results: Sequence[Result]) -> list[Check]:
    """The longest come first, so that none is left to run alone at the end. Those that must run
    alone come last, when the shared builds are done."""
    whole = [r for r in results if r.verdict == "passed" and not r.objection and not r.seeds]
    measured = {r.name: r.seconds for r in whole}

    def seconds(check: Check) -> float:
        return measured.get(check.name, 60 * int(check.field("minutes") or DEFAULT_MINUTES))

    return sorted(checks, key=lambda check: (check.runs_alone, -seconds(check)))


def failure_to_repeat(check: Check, commit: str) -> Result | None:
    """A soak gets no new seeds while failing ones are open, or a lucky run would hide them."""
    status = status_of(check.name, commit, stored())
    is_open = status.state == "failed" and status.result and status.result.seeds
    return status.result if is_open else None


def with_failing_seeds(result: Result, seeds: list[dict[str, Any]]) -> Result:
    """The result of a soak that has searched new seeds."""
    if not seeds:
        return result
    failed = replace(
        result,
        verdict="failed",
        seeds=seeds,
        seeds_commit=result.commit,
        failed_otherwise=result.verdict != "passed",
    )
    return replace(failed, reason=joined(failed.failing_seeds(), result.reason))


def after_repeat(result: Result, failure: Result, cleared: list[dict[str, Any]]) -> Result:
    """The result of a soak that has only run the seeds of its failure again."""
    repeated = replace(
        result,
        verdict="failed",
        seeds=failure.seeds,
        seeds_commit=failure.seeds_commit,
        failed_otherwise=failure.failed_otherwise,
    )
    left = sum(seeds["count"] for seeds in failure.seeds if seeds not in cleared)
    if left or result.verdict != "passed":
        still = f"{failure.failing_seeds()}, {left} of them neither known nor fixed"
        return replace(repeated, reason=joined(still, result.reason))
    done = f"{failure.failing_seeds()}, now known or fixed"
    if failure.failed_otherwise:
        return replace(result, verdict="failed", reason=f"{done}, but it has failed otherwise too")
    return replace(repeated, verdict="passed", reason=done)


class Running:
    """A check that has started. Until it ends, its stored result says that it is unfinished."""

    def __init__(self, check: Check, run: str) -> None:
        self.check, self.tree, self.start = check, Tree.now(), time.monotonic()
        objection = self.tree.objection() or variables_objection(check.script)
        self.result = Result(check.name, self.tree.commit, time.time(), objection=objection)
        self.failure = failure_to_repeat(check, self.tree.commit)
        store(self.result)
        check.figures.write_bytes(b"")
        check.seeds.write_bytes(b"")
        to_repeat = FOLDER / f"{check.name}.repeat"
        if self.failure:
            print(f"{check.name} runs only the {self.failure.failing_seeds()} again.", flush=True)
            to_repeat.write_text("\n".join(map(json.dumps, self.failure.seeds)), "utf-8")
        with check.log.open("wb") as log:
            self.process = subprocess.Popen(
                ["env", f"tests/long/{check.name}"],
                cwd=ROOT,
                env={
                    **os.environ,
                    # Checks with the same value share their builds, so it changes with the tree.
                    "WAVETANK_LONG_RUN": f"{run}:{hash(self.tree)}",
                    "WAVETANK_LONG_FIGURES": str(check.figures),
                    "WAVETANK_LONG_SEEDS": str(check.seeds) if check.purpose == "soak" else "",
                    "WAVETANK_LONG_REPEAT": str(to_repeat) if self.failure else "",
                },
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )

    def finish(self, code: int, cpu_seconds: float) -> Result:
        self.process.returncode = code
        verdict = {0: "passed", SKIPPED_CODE: "skipped"}.get(code, "failed")
        last_line = "".join(self.check.last_lines()[-1:]).strip()[:200]
        reasons = {
            "skipped": last_line.removeprefix("skipped: "),
            "failed": f"exit code {code}" + (f" after: {last_line}" if last_line else ""),
        }
        result = replace(
            self.result,
            verdict=verdict,
            seconds=time.monotonic() - self.start,
            cpu_seconds=cpu_seconds,
            reason=reasons.get(verdict, ""),
            figures=list(map(json.loads, self.check.figures.read_bytes().splitlines())),
            objection=self.result.objection or Tree.now().change_since(self.tree),
        )
        if self.failure:
            result = after_repeat(result, self.failure, self.reported_seeds("cleared"))
        else:
            result = with_failing_seeds(result, self.reported_seeds("fails"))
        store(result)
        return result

    def reported_seeds(self, state: str) -> list[dict[str, Any]]:
        lines = map(json.loads, self.check.seeds.read_bytes().splitlines())
        return [line["seeds"] for line in lines if line["state"] == state]


def run_checks(waiting: list[Check], jobs: int) -> Iterator[Result]:
    """Starts the checks in this order, and yields each result when it is there."""
    running: dict[int, Running] = {}
    run = str(time.time_ns())

    def may_start(check: Check) -> bool:
        together = [check, *(other.check for other in running.values())]
        return len(together) <= (1 if any(c.runs_alone for c in together) else jobs)

    while waiting or running:
        while waiting and may_start(waiting[0]):
            started = Running(waiting.pop(0), run)
            running[started.process.pid] = started
        pid, status, usage = os.wait4(-1, 0)
        if ended := running.pop(pid, None):  # any other process is an adopted orphan
            yield ended.finish(os.waitstatus_to_exitcode(status), usage.ru_utime + usage.ru_stime)


def descendants() -> list[int]:
    """The processes below this one that have not ended."""
    children: dict[int, list[int]] = {}
    for pid, (state, parent, *_) in processes().items():
        if state != b"Z":
            children.setdefault(int(parent), []).append(pid)
    found = [os.getpid()]
    for pid in found:
        found += children.pop(pid, [])
    return found[1:]


def stop_descendants() -> None:
    """Gives each process time to clean up, and then kills those that are left."""

    def send(number: int) -> bool:
        pids = descendants()
        for pid in pids:
            with contextlib.suppress(OSError):
                os.kill(pid, number)
        return bool(pids)

    for number in STOP_SIGNALS:
        signal.signal(number, signal.SIG_IGN)
    start = time.monotonic()
    send(signal.SIGTERM)
    while descendants() and time.monotonic() < start + CLEAN_UP_S:
        time.sleep(POLL_S)
    while send(signal.SIGKILL) and time.monotonic() < start + 2 * CLEAN_UP_S:
        time.sleep(POLL_S)


def interrupt(number: int, _: object) -> NoReturn:
    with contextlib.suppress(OSError):  # the terminal may be gone
        os.write(2, b"long: stopping the checks. To continue, run .ci/long again.\n")
    sys.exit(128 + number)


@contextlib.contextmanager
def only_run() -> Iterator[None]:
    """Keeps a second run out of the folder, and leaves no process behind."""
    FOLDER.mkdir(exist_ok=True)
    with (FOLDER / "run.lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            fail(4, "another .ci/long is running in this checkout")
        if sys.platform == "linux":
            ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
        for number in STOP_SIGNALS:
            if number != signal.SIGHUP or signal.getsignal(number) != signal.SIG_IGN:  # for nohup
                signal.signal(number, interrupt)
        try:
            yield
        finally:
            stop_descendants()


def line_of(result: Result) -> Status:
    objection = result.objection and f"it does not count, because {result.objection}"
    return Status(result.name, result.verdict, result, joined(result.reason, objection))


def run_and_report(checks: Sequence[Check], repeat: bool, jobs: int) -> list[str]:
    """Returns the state of each check. With `repeat`, those that have passed run as well."""
    tree, results = Tree.now(), stored()
    lines: dict[str, Status] = {}
    if objection := tree.objection() or variables_objection(""):
        print(f"These results will not count, because {objection}.")
    elif not repeat:
        statuses = [status_of(check.name, tree.commit, results) for check in checks]
        lines = {status.name: status for status in statuses if status.state == "passed"}
    waiting = in_order([check for check in checks if check.name not in lines], results)
    if lines:
        print(f"Checks that have passed before and do not run again: {len(lines)}")
    print("\n== Running (logs are in build-long/)", flush=True)
    for result in run_checks(waiting, jobs):
        lines[result.name] = line_of(result)
        print(lines[result.name].line(), flush=True)
    for check in checks:
        if lines[check.name].state == "failed":
            print(f"\n== The end of build-long/{check.name}.log", *check.last_lines(), sep="\n")
    print("\n== Summary", *(lines[check.name].line() for check in checks), sep="\n")
    states = [line.state for line in lines.values()]
    print(", ".join(f"{states.count(state)} {state}" for state in ("passed", "failed", "skipped")))
    return states


def fail(code: int, message: str) -> NoReturn:
    print(f"long: {message}\n          = see: .ci/long --help", file=sys.stderr)
    sys.exit(code)


def named(checks: Sequence[Check], words: Sequence[str]) -> list[Check]:
    """A name also runs the checks that have taken over its work, or a part of it."""
    chosen: list[Check] = []
    for word in words:
        own = [check for check in checks if check.name == word]
        heirs = [check for check in checks if word in check.field("includes").split()]
        if not own + heirs:
            fail(2, f"there is no {'option' if word.startswith('-') else 'check'} '{word}'")
        for heir in heirs:
            print(f"{word} also runs {heir.name}." if own else f"{word} is a part of {heir.name}.")
        chosen += own + heirs
    return list(dict.fromkeys(chosen))


def failed_soaks(checks: Sequence[Check]) -> list[Check]:
    """A release need not wait for a soak, but a known failure of one blocks it."""
    commit, results = Tree.now().commit, stored()
    soaks = [check for check in checks if check.purpose == "soak"]
    return [soak for soak in soaks if status_of(soak.name, commit, results).state == "failed"]


def main() -> bool:
    checks, words = find_checks(), sys.argv[1:]
    soaks = [check.name for check in checks if check.purpose == "soak"]
    blockers = []
    if is_release := "--release" in words:
        blockers = failed_soaks(checks)
        checks = [check for check in checks if check.purpose == "gate"]
        words.remove("--release")
    if words == ["--list"]:
        print(*(check.name for check in checks), sep="\n")
        return True
    if words == ["--status"]:
        return print_status({check.name: check.purpose for check in checks + blockers}, soaks)
    if {"--list", "--status"} & set(words):
        fail(2, "--list and --status take no other argument than --release")
    if is_release and words:
        fail(2, f"--release runs all gates, so it does not take '{words[0]}'")
    jobs = os.environ.get("WAVETANK_LONG_JOBS") or "2"
    if not jobs.isdecimal() or int(jobs) < 1:
        fail(2, f"WAVETANK_LONG_JOBS must be a positive number, not '{jobs}'")
    chosen = named(checks, words) or checks
    for soak in blockers:
        print(f"The release is blocked until this soak passes again: .ci/long {soak.name}")
    with only_run():
        states = run_and_report(chosen, bool(words), int(jobs))
    return not (blockers or "failed" in states or (is_release and "skipped" in states))


if __name__ == "__main__":
    sys.exit(not main())
