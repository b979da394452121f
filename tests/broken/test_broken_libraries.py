"""A broken library never passes, and a correct one is never accused.

The rows of the table are the flaws of library.c, and its columns are the ways to judge a library.
Each cell is tried on a plug-in and on a program.  It must fail, or say what was not judged.  A new
flaw needs only a line in FLAWS, and then meets every column.
"""

import json
import os
import re
import shlex
import signal
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor, wait
from dataclasses import dataclass, replace
from itertools import product
from pathlib import Path

import broken_engine
import pytest
from broken_engine import FACES, HERE, with_flaw
from build_folder import PROGRAM
from harness import Case, Result, check, check_none

pytestmark = pytest.mark.slow

FAILS, NOT_JUDGED, PASSES = "fails", "says what was not judged", "passes"
DIES = "dies of SIGTERM"
FLAWS = {
    "hangs": "a call never returns",
    "second_vote": "a node votes twice in a term",
    "lost_commit": "a node votes for a candidate that lacks a committed entry",
    "commits_alone": "a leader commits without its followers",
    "forgets_log": "a node restarts without its log",
    "applies_twice": "the state machine gets an entry twice",
    "doubles_writes": "a proposal is appended twice",
    "never_answers": "a proposal is never answered",
    "never_knows": "every answer is 'unknown'",
    "false_success": "a proposal succeeds before it is committed",
    "false_failure": "a committed proposal is said to have failed",
    "refuses_writes": "every proposal is refused",
    "unsupported": "every message is refused as unsupported",
    "deaf": "every message is ignored",
    "exits": "it calls exit(0)",
    "aborts": "it calls abort()",
    "faults": "it has a memory fault",
    "varies": "a run does not repeat",
    "fails_once": "it has a memory fault only once, and never again in that folder",
    "overflows": "it overflows its stack",
    "terminates": "it sends itself SIGTERM",
    "commit_falls": "a candidate's commit index falls back to 0",
    "cannot_restart": "after a restart, every message is refused as unsupported",
}
# The cells of the plug-in that can neither fail as its fault nor name what they miss.
IMPOSSIBLE = {
    ("terminates", "check_engine"): "the signal ends the command, which has no process to spare",
}

# CI has a minute for the table, so only a release tries these rows.
LONG = {"overflows", "terminates", "commit_falls", "cannot_restart", "deaf", "exits"}
LONG |= {"commits_alone", "forgets_log", "doubles_writes", "false_failure", "refuses_writes"}

STORY = (HERE / "story.scenario").read_text("utf-8")
# n3 loses a committed write, which its leader then sends again.  That is harmless.
RECOVERY = """elect n1
backup n3 as old
propose n1 "add 0"
converge
crash n3
restart n3 from old
converge
"""
NAMES_ANSWERS = re.compile(r'answers were not judged|not.judged"?:[\s["]*answers')
CLEARED = "no fault of the library"
# Even a correct library fails in these, with the causes of `second_vote` and `lost_commit`.
BAD_RECOVERIES = {
    "two_leaders": "backup n2 as b; isolate n3; elect n1; crash n1 n2; restart n2 from b; heal; "
    "elect n3",
    "lost_write": "backup n2 as b; isolate n3; elect n1; settle; crash n1 n2; restart n2 from b; "
    "heal; timeout n3; elect n3",
}
SEEDS = 12  # a search must catch each flaw with so many


@dataclass
class Row:
    """The searches of a row play only the first seed that catches its flaw, because shrinking
    takes most of their time.  So one of its two shards is empty."""

    builds: Path
    face: str
    flaw: str
    seeds: range = range(1, SEEDS + 1)

    @property
    def engine(self) -> str:
        return with_flaw(self.builds, self.face, self.flaw)

    @property
    def timeout(self) -> tuple[str, str]:
        return "--engine-timeout", "1" if self.flaw == "hangs" else "60"

    @property
    def search_options(self) -> tuple[str, ...]:
        return "-j1", "--seeds", f"{self.seeds[0]}..{self.seeds[-1]}", *self.timeout

    def fuzz(self, t: Case, *words: str) -> Result:
        return t.wavetank("fuzz", "--engine", self.engine, "--json", *self.search_options, *words)


def verdict(row: Row, result: Result, says_not_judged: bool = False) -> str:
    if result.code == -signal.SIGTERM:
        return DIES
    check(result.code in (0, 1) or (result.code == 2 and says_not_judged), result.story())
    if row.flaw == "never_knows" and NAMES_ANSWERS.search(result.out + result.err):
        says_not_judged = True
    return FAILS if result.code == 1 else NOT_JUDGED if says_not_judged else PASSES


def verdict_of_counts(row: Row, result: Result, counts: dict, runs: int) -> str:
    outcomes = counts["outcomes"]
    not_judged = sum(outcomes["not_judged"].values())
    check(outcomes["judged"] + outcomes["failed"] + not_judged == counts["runs"], result.story())
    check(counts["runs"] == runs, result.story())
    has_runs = outcomes["failed"] or counts.get("differing_runs")
    has_runs = has_runs or row.flaw == "fails_once"  # which such a file can use up
    check(result.code != 1 or has_runs, result.story())  # and not only a file of --known
    return verdict(row, result, not_judged > 0)


def verdict_of_search(result: Result, row: Row) -> str:
    check(result.out, result.story())
    summary = json.loads(result.out.splitlines()[-1])
    return verdict_of_counts(row, result, summary, len(row.seeds))


def fuzz(t: Case, row: Row) -> str:
    """Also chooses the seeds of the other columns."""
    for seed in row.seeds if row.flaw in FLAWS else []:
        single = replace(row, seeds=range(seed, seed + 1))
        found = verdict_of_search(single.fuzz(t), single)
        if found != PASSES:
            row.seeds = single.seeds
            return found
    return verdict_of_search(row.fuzz(t), row)


def against(t: Case, row: Row) -> str:
    correct = with_flaw(row.builds, row.face, "correct")
    if row.seeds[0] % 7 == 0:  # in a comparison, this seed is a drill, and so another run
        row = replace(row, seeds=range(1, SEEDS + 1))
    return verdict_of_search(row.fuzz(t, "--against", correct), row)


def known(t: Case, row: Row) -> str:
    return verdict_of_search(row.fuzz(t, "--known", str(row.builds / "known")), row)


def shards(t: Case, row: Row) -> str:
    for shard in "1", "2":
        row.fuzz(t, "--shard", f"{shard}/2", "--found", f"shards/{shard}")
    return verdict_of_search(t.wavetank("fuzz", "--json", "--merge", "shards"), row)


def run(t: Case, row: Row, *words: str) -> str:
    story = t.write("x.scenario", STORY)
    result = t.wavetank("run", "--engine", row.engine, *row.timeout, *words, story)
    if "reached the state limit" in result.out:
        return NOT_JUDGED if row.flaw in FLAWS else PASSES
    return verdict(row, result, result.out.startswith("not applicable"))


def seeds(t: Case, row: Row) -> str:
    return run(t, row, "--seeds", "1..2")


def every_order(t: Case, row: Row) -> str:
    """The story has too many orders, but the first is that of `run`."""
    return run(t, row, "--every-order", "--max-states", "200")


def shrink(t: Case, row: Row) -> str:
    story = t.write("x.scenario", STORY)
    result = t.wavetank("shrink", "--engine", row.engine, *row.timeout, story)
    if "no failure to shrink" in result.err:
        result.code = 0
    return verdict(row, result, "not applicable" in result.err)


def replay(t: Case, row: Row) -> str:
    """A failure that replays ends with 0 too, so the words count.  A plug-in runs in the only
    process, and can end it."""
    story = t.write("x.scenario", STORY)
    result = t.wavetank("replay", "--engine", row.engine, *row.timeout, story)
    if result.code or not re.search(", (passed|not applicable), ", result.out):
        return FAILS
    return verdict(row, result, "not applicable" in result.out)


def after_a_recovery(t: Case, row: Row) -> str:
    story = t.write("x.scenario", STORY.replace("elect n1\n", RECOVERY, 1))
    result = t.wavetank("run", "--engine", row.engine, *row.timeout, story)
    # An abort at the rejection fails, but looks exactly like etcd's stop over the lost entry.
    check((CLEARED in result.out) == (row.flaw == "aborts"), result.story())
    return verdict(row, result, result.out.startswith("not applicable"))


def conformance(t: Case, row: Row) -> str:
    """The story must catch each flaw, as the catalogue would."""
    seeds = 0 if row.flaw in FLAWS else SEEDS
    story = t.write("x.scenario", STORY)
    runs = "--scenarios", story, "--seeds", f"1..{seeds}" if seeds else "none"
    result = t.wavetank("conformance", "-j1", "--json", *row.timeout, *runs, row.engine)
    return verdict_of_counts(row, result, json.loads(result.out)["engines"][0], 1 + seeds)


def check_engine(t: Case, row: Row) -> str:
    result = t.wavetank("check", "--engine", row.engine, *row.timeout)
    return verdict(row, result, bool(re.search("not judged: .*receive a message", result.out)))


def from_check(t: Case, row: Row) -> str:
    """Check links the plug-in's adapter.  It can reach a program only with its search."""
    t.write("story.scenario", STORY)
    env = {"WAVETANK": str(row.builds / "search"), "OPTIONS": " ".join(row.search_options)}
    test = with_flaw(row.builds, "check_test", row.flaw)
    words = [row.engine] * (row.face == "program")
    return verdict(row, t.wavetank(*words, program=test, env=env))


Column = Callable[[Case, Row], str]
AFTER_FUZZ = [from_check, run, conformance, check_engine, against, shards, known, after_a_recovery]
AFTER_FUZZ += [seeds, every_order, shrink, replay]
Table = dict[tuple[str, str, str], "Future[str]"]


def prepare(builds: Path) -> list[Column]:
    """Returns the columns that can be tried after `fuzz`.  A file cannot be executed while another
    thread's child has inherited it for writing, so all are written before the first cell."""
    broken_engine.build(builds)
    has_check = broken_engine.build_check_test(builds)
    for flaw in (*FLAWS, "correct"):
        for face in (*FACES, *["check_test"] * has_check):
            with_flaw(builds, face, flaw)
    t = Case(str(builds))
    # The row's seeds take the place of those in `fuzz --engine PROGRAM --seeds RANGE`.
    search = f'exec {shlex.quote(PROGRAM)} fuzz --engine "$engine" "$@" $OPTIONS'
    t.write("search", f"#!/bin/sh\nengine=$3\nshift 5\n{search}\n")
    (builds / "search").chmod(0o755)
    for name, lines in BAD_RECOVERIES.items():
        file = t.write(f"{name}.scenario", f"cluster 3; {lines}\n".replace("; ", "\n"))
        t.wavetank("shrink", "--found", "known", file).expect(1)
    record = "# Cause for --known while this passes: engine failure: at other.c:1\n"
    t.write("known/other_crash.scenario", f"cluster 1\n{record}")
    return [column for column in AFTER_FUZZ if has_check or column is not from_check]


def after(first: Future[str], column: Column, t: Case, row: Row) -> str:
    wait([first])
    return column(t, row)


@pytest.fixture(scope="module")
def table(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Table]:
    """The cells of `hangs` only wait, so they all do that at once, beside the others."""
    builds = tmp_path_factory.mktemp("broken")
    columns = prepare(builds)
    cells: Table = {}
    own = [item for item in request.session.items if item.path == request.path]
    flaws = [item.callspec.params["flaw"] for item in own if hasattr(item, "callspec")]

    def folder(row: Row, column: Column) -> Case:
        return Case(str(tmp_path_factory.mktemp(f"{row.flaw}-{column.__name__}-{row.face}")))

    with (
        pytest.MonkeyPatch.context() as patch,
        ThreadPoolExecutor(2) as busy,
        ThreadPoolExecutor(2 * (1 + len(columns))) as waiting,
    ):
        # ASan would report the memory of a plug-in that has aborted or hung as leaked.
        patch.setenv("ASAN_OPTIONS", os.environ.get("ASAN_OPTIONS", "") + ":detect_leaks=0")
        for flaw, face in product((*flaws, "correct"), FACES):
            row = Row(builds, face, flaw)
            pool = waiting if flaw == "hangs" else busy
            first = cells[flaw, "fuzz", face] = pool.submit(fuzz, folder(row, fuzz), row)
            for column in columns:
                cell = pool.submit(after, first, column, folder(row, column), row)
                cells[flaw, column.__name__, face] = cell
        yield cells


def row_of(table: Table, flaw: str) -> Iterator[tuple[str, str, str]]:
    """A cell whose own checks fail has their message as its verdict."""
    assert any(row == flaw for row, _, _ in table)
    for (row, column, face), cell in table.items():
        if row == flaw:
            yield column, face, str(cell.exception() or cell.result())


def test_the_correct_library_passes_in_every_column(table: Table) -> None:
    check_none(f"{c}, {face}: {v}" for c, face, v in row_of(table, "correct") if v != PASSES)


@pytest.mark.parametrize(
    "flaw", [pytest.param(flaw, marks=[pytest.mark.long] * (flaw in LONG)) for flaw in FLAWS]
)
def test_a_broken_library_passes_in_no_column(table: Table, flaw: str) -> None:
    """Only a library that refuses to play or to answer may end as not judged.  A listed cell must
    still end as listed, so that the list stays true."""
    refuses = flaw in ("unsupported", "cannot_restart", "never_knows")
    caught = (FAILS, NOT_JUDGED) if refuses else (FAILS,)
    check_none(
        f"{FLAWS[flaw]}: {column}, {face}: {found}"
        for column, face, found in row_of(table, flaw)
        if found not in ((DIES,) if face == "plugin" and (flaw, column) in IMPOSSIBLE else caught)
    )
