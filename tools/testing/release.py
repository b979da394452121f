"""Runs the checks of a release side by side, for .ci/release, whose help explains the commands.

A check starts builds, test runners and servers, and some of those leave its process group or
outlive their parent. A signal to the group would miss them. So this process adopts all orphans
below it, and when it ends, it stops every process that descends from it.
"""

import contextlib
import ctypes
import fcntl
import os
import re
import signal
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import NoReturn

from cpu_time import processes

ROOT = Path(__file__).resolve().parents[2]
RESULTS = Path("build-results")
JOBS = 2
VERDICTS = {0: "passed", 77: "skipped"}  # by exit code
# They would replace the program, shorten a check, or rewrite what it compares with.
SETTINGS = re.compile(r"WAVETANK(_PREFIX)?|BLESS|FAILURES|RUNS|(\w+_)?SEEDS?|PYTEST_ADDOPTS")
LOG_LINES = 30
CLEAN_UP_S = 10  # between SIGTERM and SIGKILL
POLL_S = 0.05
PR_SET_CHILD_SUBREAPER = 36
STOP_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


@dataclass(frozen=True)
class Check:
    script: Path

    def field(self, key: str) -> str:
        """The value of a line such as "# minutes: 20"."""
        found = re.search(rf"^# {key}: (.*)", self.script.read_text("utf-8"), re.MULTILINE)
        return found[1] if found else ""

    @property
    def name(self) -> str:
        return self.script.name

    @property
    def log(self) -> Path:
        return RESULTS / self.script.parent.name / f"{self.name}.log"

    def last_lines(self) -> list[str]:
        return self.log.read_text("utf-8", "replace").rstrip().splitlines()[-LOG_LINES:]


@dataclass(frozen=True)
class Result:
    check: Check
    verdict: str
    seconds: float

    def __str__(self) -> str:
        line = f"{self.verdict:9}{self.check.name:20}{self.seconds / 60:5.1f} min"
        if self.verdict == "skipped":
            line += "  " + "".join(self.check.last_lines()[-1:]).removeprefix("skipped: ")
        return line


def checks_in(folder: str) -> list[Check]:
    return [Check(path) for path in sorted(Path("tests", folder).iterdir())]


def start(check: Check, run: str) -> subprocess.Popen[bytes]:
    check.log.parent.mkdir(exist_ok=True)
    with check.log.open("wb") as log:
        return subprocess.Popen(
            ["env", check.script],  # so a script that cannot start fails like any other
            env={**os.environ, "WAVETANK_RUN": run},
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
            start_new_session=True,
        )


def run_checks(checks: Sequence[Check], run: str) -> Iterator[Result]:
    """The longest start first, so that none is left to run alone at the end."""
    waiting = sorted(checks, key=lambda check: -int(check.field("minutes") or 0))
    running: dict[int, tuple[Check, subprocess.Popen[bytes], float]] = {}
    while waiting or running:
        while waiting and len(running) < JOBS:
            check = waiting.pop(0)
            process = start(check, run)
            running[process.pid] = check, process, time.monotonic()
        pid, status = os.wait()
        if pid in running:  # any other process is an adopted orphan
            check, process, started = running.pop(pid)
            process.returncode = os.waitstatus_to_exitcode(status)
            verdict = VERDICTS.get(process.returncode, "failed")
            yield Result(check, verdict, time.monotonic() - started)


def changes_of_shared_builds(run: str) -> Iterator[str]:
    """A check that writes to a shared folder fails another one only now and then, so this names
    the cause in every run. The stamps are those of `once` in shared_builds.sh."""
    for stamp in sorted(RESULTS.glob("shared/build-*.built")):
        if stamp.read_text("utf-8").strip() != run:
            continue
        built_ns = stamp.stat().st_mtime_ns
        files = (path for path in Path(stamp.stem).rglob("*") if path.is_file())
        if changed := next((path for path in files if path.stat().st_mtime_ns > built_ns), None):
            yield f"A check has changed {changed}, although {stamp.stem} is shared."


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
        os.write(2, b"release: stopping the checks\n")
    sys.exit(128 + number)


@contextlib.contextmanager
def only_run() -> Iterator[None]:
    """Keeps a second run out of the folder, and leaves no process behind."""
    RESULTS.mkdir(exist_ok=True)
    with (RESULTS / "lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            fail(4, "a check or a benchmark is running in this checkout")
        if sys.platform == "linux":
            ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
        for number in STOP_SIGNALS:
            if number != signal.SIGHUP or signal.getsignal(number) != signal.SIG_IGN:  # for nohup
                signal.signal(number, interrupt)
        try:
            yield
        finally:
            stop_descendants()


def run_and_report(checks: Sequence[Check], subject: str) -> bool:
    started, run = time.monotonic(), str(time.time_ns())
    print(f"== Running (logs are in {RESULTS}/)", flush=True)
    results = []
    for result in run_checks(checks, run):
        print(result, flush=True)
        results.append(result)
    results.sort(key=lambda result: result.check.name)
    for check in (result.check for result in results if result.verdict == "failed"):
        print(f"\n== The end of {check.log}", *check.last_lines(), sep="\n")
    changes = list(changes_of_shared_builds(run))
    print("\n== Summary", *results, *changes, sep="\n")
    verdicts = [result.verdict for result in results]
    print(", ".join(f"{verdicts.count(word)} {word}" for word in ("passed", "failed", "skipped")))
    has_passed = set(verdicts) == {"passed"} and not changes
    minutes = (time.monotonic() - started) / 60
    print(f"{'passed' if has_passed else 'FAILED'}: {subject}, in {minutes:.0f} min")
    return has_passed


def fail(code: int, message: str) -> NoReturn:
    print(f"release: {message}\n          = see: .ci/release --help", file=sys.stderr)
    sys.exit(code)


def named(words: Sequence[str]) -> list[Check]:
    checks = {check.name: check for check in checks_in("release") + checks_in("soaks")}
    for word in words:
        if word in checks:
            continue
        if Path("bench/benchmarks", word).is_file():
            fail(2, f"{word} is no check, but a benchmark: bench/run {word}")
        fail(2, f"there is no {'option' if word.startswith('-') else 'check'} '{word}'")
    return [checks[word] for word in dict.fromkeys(words)]


def main() -> bool:
    os.chdir(ROOT)
    words = sys.argv[1:]
    if names := [word for word in words if word not in ("--soak", "--list")]:
        checks, subject = named(names), " ".join(names)
    else:
        is_soak = "--soak" in words
        checks = checks_in("soaks" if is_soak else "release")
        subject = "the soaks" if is_soak else "the release"
        for name in list(filter(SETTINGS.fullmatch, os.environ)):
            del os.environ[name]
    if "--list" in words:
        print(*(check.name for check in checks), sep="\n")
        return True
    with only_run():
        return run_and_report(checks, subject)


if __name__ == "__main__":
    sys.exit(not main())
