"""Keeps the results of the long checks, and decides which of them count for the current commit.

A release may be checked in several runs. For example, the gate `package` passes on one day, and
the other gates on the next. The last exit code of `package` would not prove anything: it may
stem from another commit, from an edited tree, or from a run with RUNS=10. So each result is stored
with its commit and with the reason why it does not count, if there is one. The file only grows, and
a result that does not count never hides one that does.

A fix after a complete run needs only the checks that it can affect. Which ones those are is the
developer's decision, and nothing here tracks dependencies. So a pass on an ancestor is shown with
its commit, and is never taken for a pass on this one.
"""

import functools
import json
import os
import re
import subprocess
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
FOLDER = ROOT / "build-long"
RESULTS = FOLDER / "results.jsonl"

MANUAL = re.compile(r"README\.md|docs/.*\.md|bench/manual_figures\.json")
# These variables change what a check builds, runs or demands.
VARIABLES = re.compile(
    r"WAVETANK(?!_CACHE$|_LONG_).*|(PYTEST|CK)_.*|(.*_)?(SEEDS?|RUNS)|BLESS|ROOT|ENGINES|POINTS"
    r"|STYLES?|CC|(C|CPP|LD)FLAGS|(A|L|UB)SAN_OPTIONS"
)
# In the order of the listing. The help of .ci/long explains them.
STATES = (
    "passed", "ancestor", "failed", "skipped", "unfinished", "not counted", "stale", "never run",
)  # fmt: skip
DEFAULTED_VARIABLE = re.compile(r"\$\{(?!WAVETANK)([A-Z_]+):?-")  # such as ${SIZE:-100}


def git(*words: str) -> str | None:
    """The output, or None if the command fails."""
    if not (ROOT / ".git").exists():  # git would answer for a repository further up
        return None
    command = ["git", "--no-optional-locks", "-C", str(ROOT), *words]
    done = subprocess.run(command, capture_output=True, check=False)
    return None if done.returncode else os.fsdecode(done.stdout)


def some(names: Sequence[str]) -> str:
    return names[0] + (f" and {len(names) - 1} more" if len(names) > 1 else "")


@dataclass(frozen=True)
class Tree:
    """The checkout at one moment."""

    commit: str  # empty without git
    uncommitted: tuple[str, ...]
    written_ns: frozenset[tuple[str, int]]  # these times reveal an edit that was taken back

    @staticmethod
    def now() -> Tree:
        status = git("status", "--porcelain", "--untracked-files=normal")
        commit = git("rev-parse", "HEAD")
        if status is None or commit is None:
            return Tree("", (), frozenset())
        # `need` touches meson.build when it has installed a package.
        tracked = set((git("ls-files", "-z") or "").split("\0")) - {"", "meson.build"}
        written = [(p, (ROOT / p).lstat().st_mtime_ns) for p in tracked if (ROOT / p).exists()]
        uncommitted = tuple(line[3:] for line in status.splitlines())
        return Tree(commit.strip(), uncommitted, frozenset(written))

    def objection(self) -> str:
        """Why a result from this tree does not count, or "" if it does."""
        if not self.commit:
            return "git knows no commit here"
        if self.uncommitted:
            return f"the tree has uncommitted changes ({some(self.uncommitted)})"
        return ""

    def change_since(self, start: Tree) -> str:
        if self.commit != start.commit:
            return "the commit changed during the check"
        written = {path for path, _ in self.written_ns ^ start.written_ns}
        changed = sorted(written | (set(self.uncommitted) ^ set(start.uncommitted)))
        return f"{some(changed)} changed during the check" if changed else ""


def variables_objection(script: str) -> str:
    """Why a result of this script does not count in this environment, or "" if it does."""
    own = DEFAULTED_VARIABLE.findall(script)
    names = [n for n, value in os.environ.items() if value and (VARIABLES.fullmatch(n) or n in own)]
    return f"the environment sets {', '.join(sorted(names))}" if names else ""


@dataclass(frozen=True)
class Result:
    name: str
    commit: str
    started: float  # seconds since 1970
    verdict: str = "unfinished"  # or passed, failed, skipped
    seconds: float = 0
    cpu_seconds: float = 0
    reason: str = ""  # why it failed or was skipped
    figures: list[dict[str, str]] = field(default_factory=list)  # for bench/manual_figures.py
    # Of a soak: its failing seeds (bench/failing_seeds.py), and the commit on which it found them.
    seeds: list[dict[str, Any]] = field(default_factory=list)
    seeds_commit: str = ""
    failed_otherwise: bool = False  # so those seeds cannot make it count
    objection: str = ""  # why it does not count

    def failing_seeds(self) -> str:
        count = sum(seeds["count"] for seeds in self.seeds)
        return f"{count} failing seed{'s' * (count != 1)} of {self.seeds_commit[:8]}"


def store(result: Result) -> None:
    with RESULTS.open("a", encoding="utf-8") as file:
        file.write(f"\n{json.dumps(asdict(result))}")  # the last line may have been cut off


def stored() -> list[Result]:
    """All results, the oldest first. A line that a full disk has cut off is left out."""
    lines = RESULTS.read_text("utf-8").splitlines() if RESULTS.exists() else []
    return [Result(**json.loads(line)) for line in lines if re.search(r'"objection": ".*"}$', line)]


@functools.cache
def difference(earlier: str, commit: str) -> tuple[bool, str]:
    """Whether a result of the earlier commit counts for this one, and how the two differ."""
    listing = git("diff", "--name-only", "--no-renames", "-z", earlier, commit, "--")
    if listing is None:
        return False, "git does not know that commit"
    paths = listing.split("\0")[:-1]
    if others := [path for path in paths if not MANUAL.fullmatch(path)]:
        return False, f"{some(others)} changed since"
    what = "only the manual's text" if paths else "no file"
    return True, f"{what} has changed since"


@functools.cache
def commits_between(earlier: str, commit: str) -> int:
    """How many commits were added since the earlier one; 0 if that is no ancestor."""
    if git("merge-base", "--is-ancestor", earlier, commit) is None:
        return 0
    return int(git("rev-list", "--count", f"{earlier}..{commit}") or 0)


@dataclass(frozen=True)
class Status:
    """What is known about one check on one commit."""

    name: str
    state: str  # one of STATES
    result: Result | None = None
    remarks: str = ""

    def line(self, purpose: str = "") -> str:
        time = duration(self.result.seconds) if self.result and self.result.seconds else ""
        remarks = f"{purpose:11}{self.remarks}" if purpose else self.remarks
        return f"{self.state:12}{self.name:20}{time:>8}  {remarks}".rstrip()


def joined(*remarks: str) -> str:
    return "; ".join(filter(None, remarks))


def status_on_ancestor(name: str, commit: str, valid: Sequence[Result]) -> Status | None:
    """The last result on the nearest ancestor that has one. Only a pass gets a state of its own,
    because a failure needs another run, whatever has changed since."""
    inherited = [(n, r) for r in reversed(valid) if (n := commits_between(r.commit, commit))]
    if not inherited:
        return None
    distance, last = min(inherited, key=lambda pair: pair[0])
    where = f"{last.verdict} on {last.commit[:8]}, {distance} commit{'s' * (distance > 1)} ago"
    remarks = joined(where, difference(last.commit, commit)[1], last.reason)
    return Status(name, "ancestor" if last.verdict == "passed" else last.verdict, last, remarks)


def status_of(name: str, commit: str, results: Iterable[Result]) -> Status:
    own = [result for result in results if result.name == name]
    if not own:
        return Status(name, "never run")
    valid = [result for result in own if result.verdict != "unfinished" and not result.objection]
    if here := [result for result in valid if result.commit == commit]:
        last, failures = here[-1], sum(result.verdict == "failed" for result in here)
        earlier = f"failures on this commit before: {failures}"
        remark = earlier if failures and last.verdict == "passed" else ""
        return Status(name, last.verdict, last, joined(remark, last.reason))
    for last in reversed(valid):
        counts, change = difference(last.commit, commit)
        if counts:
            remarks = joined(f"on {last.commit[:8]}", change, last.reason)
            return Status(name, last.verdict, last, remarks)
    if inherited := status_on_ancestor(name, commit, valid):
        return inherited
    last = own[-1]
    where = f" on {last.commit[:8]}" if last.commit else ""
    if last.verdict == "unfinished":
        return Status(name, "unfinished", last, f"started{where}, and was stopped or still runs")
    if last.objection:
        return Status(name, "not counted", last, f"{last.verdict}{where}, but {last.objection}")
    return Status(name, "stale", last, f"{last.verdict}{where}, which is no ancestor")


def duration(seconds: float) -> str:
    minutes, second = divmod(round(seconds), 60)
    return f"{minutes // 60}:{minutes % 60:02}:{second:02}"


def elapsed_seconds(results: Iterable[Result]) -> float:
    """The time during which at least one of these checks ran."""
    total = end = 0.0
    for result in sorted(results, key=lambda result: result.started):
        finished = result.started + result.seconds
        total += max(0, finished - max(end, result.started))
        end = max(end, finished)
    return total


def release_verdict(statuses: Sequence[Status], purposes: Mapping[str, str], tree: Tree) -> str:
    gates = [status for status in statuses if purposes[status.name] == "gate"]
    soaks = [status for status in statuses if purposes[status.name] == "soak"]
    failures = [f"{soak.name} has failed" for soak in soaks if soak.state == "failed"]
    inherited = sum(gate.state == "ancestor" for gate in gates)
    missing = sum(gate.state not in ("passed", "ancestor") for gate in gates)
    not_passed = f"{missing} of {len(gates)} gates have not passed" if missing else ""
    if problem := joined(not_passed, *failures, tree.objection()):
        return f"The release is not checked: {problem}."
    if inherited:
        return (
            f"{inherited} of {len(gates)} gates have passed only on an ancestor. Run those that "
            "the changes since then can affect: .ci/long NAME…"
        )
    return "Every gate has passed."


def print_status(purposes: Mapping[str, str], soaks: Iterable[str]) -> bool:
    """Returns whether the checkout is a commit on which each check of `purposes` has passed."""
    tree, results = Tree.now(), stored()
    statuses = [status_of(name, tree.commit, results) for name in purposes]
    print(f"Long checks on {tree.commit[:8] or 'no commit'}")
    for status in sorted(statuses, key=lambda status: STATES.index(status.state)):
        print(status.line(purposes[status.name]))
    passed = [status.result for status in statuses if status.result and status.state == "passed"]
    print(
        f"\nThe times of the passed checks add up to {duration(sum(r.seconds for r in passed))}. "
        f"Side by side they took {duration(elapsed_seconds(passed))}, "
        f"with {duration(sum(r.cpu_seconds for r in passed))} of CPU time."
    )
    counts = [(sum(status.state == state for status in statuses), state) for state in STATES]
    print(", ".join(f"{count} {state}" for count, state in counts if count))
    for soak in (status_of(name, tree.commit, results) for name in soaks):
        if soak.result and soak.result.seeds and soak.state in ("passed", "ancestor"):
            print(f"{soak.name} counts with {soak.result.failing_seeds()}, now known or fixed.")
    print(release_verdict(statuses, purposes, tree))
    return len(passed) == len(statuses) and not tree.objection()
