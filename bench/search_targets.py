#!/usr/bin/env python3
"""Measures `wavetank fuzz` against its targets, and exits with 1 if it misses one.

    bench/search_targets.py bugs [NAME...]   runs to find each planted bug, length after shrinking
    bench/search_targets.py known [LIBRARY...]  whether it finds the known bugs of real libraries
    bench/search_targets.py neighbors [NAME...]  the same for tests/engines/designs.py
    bench/search_targets.py clean [RUNS]     no finding and flat memory on the correct core
    bench/search_targets.py documented [LIBRARY...]  no cause that is not documented
    bench/search_targets.py files [RUNS]     libraries in C and in Python with their own files
    bench/search_targets.py breaches RUNS [ENGINE]  no rule of Figure 2 is called broken
    bench/search_targets.py speed            runs per second with one job and with two

The program is $WAVETANK, by default build-release/wavetank.  `known` and `documented` need the
adapters that tools/engines builds, in $ENGINES, by default build/engines.

The searches for false findings begin at $FIRST_SEED, and `documented` makes $PERCENT_OF_RUNS of its
runs.  Findings are kept if $FINDINGS names a folder.

Each search gets a number of runs, so that a slower machine gives the same verdict.  CPU time is
only reported.  `bugs` misses match_regresses, which only delays a commit, and rolls_back_committed,
which needs a forged message.
"""

import json
import os
import re
import shlex
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from figure_record import record
from sampled_memory import sampled_memory

ROOT = Path(__file__).resolve().parents[1]
sys.path.append(str(ROOT))
from tests.engines import designs  # noqa: E402

PROGRAM = os.environ.get("WAVETANK", "build-release/wavetank")
ENGINES = os.environ.get("ENGINES", "build/engines")
FIRST_SEED = int(os.environ.get("FIRST_SEED", "1"))
PERCENT_OF_RUNS = int(os.environ.get("PERCENT_OF_RUNS", "100"))
GROWTH_KIB, PEAK_KIB = 1024, 16384  # of a search of the correct core
Json = dict[str, Any]

LEASES = {
    "stale_lease": "linearizable, with leases",
    "lease_during_transfer": "linearizable, with a lease during a transfer",
    "lease_lost_in_restart": "linearizable, with a lease forgotten in a restart",
}
# For each library: its adapter, the runs that it gets, and its violations and crashes in
# sim/engines/*/found.  Each pattern is searched in a finding's title, message and scenario.  The
# patterns are model-labelled: they come from reading findings that show these bugs.
KNOWN = {
    "craft": (
        "{}/craft.so",
        50_000,
        {
            "old_term_counted": "by counting replicas",
            "open_change_forgotten": "after a restart.*began another change",
            "reply_without_a_leader": "reply to an invalid server",
            "rollback_to_compacted_entry": r"died in receive\(\): Segmentation.*snapshot",
            "second_vote_for_transferee": r"voted for .* voted for .*\n *transfer ",
            "sole_voter_reuses_term": "became leader of term .* became leader of term",
            "unverified_tail_acknowledged": "where its leader .* acknowledged that its log",
        },
    ),
    "etcd": (
        "{}/etcd.so",
        50_000,
        {
            **LEASES,
            "led_twice": "equal state.*hold disk.*restart",
            "sole_voter_stale_read": "linearizable, at a sole voter.*restart",
        },
    ),
    "tikv": (
        "{}/tikv.so",
        50_000,
        {
            **LEASES,
            "repeated_read_request": r"^linearizable\n.*duplicate",
            "sole_voter_sends_before_its_term": "equal state.*restart",
            "sole_voter_with_pending_write": "assertion `left == right` failed",
            "timeout_during_snapshot_write": "error getting unapplied entries",
        },
    ),
    "hashicorp": (
        "{}/hashicorp",
        22_500,
        {
            "read_confirmed_by_nonvoter": "linearizable, after a learner's reply",
            "read_confirmed_by_old_reply": r"^linearizable\n.*(hold|pause) n",
            "snapshot_keeps_conflicting_entries": "^Log Matching.*snapshot",
            "snapshot_reverts_applied_state": "installed a snapshot up to .* in its place",
            "snapshot_reverts_membership": "the newest configuration in the log.*snapshot",
        },
    ),
    "microraft": (
        "java @{}/microraft/engine",
        27_500,
        {
            # A leader that removes itself can lose an entry through the next bug.
            "half_quorum_misses_a_change": r"^Leader Completeness(?!.*remove (\w+) at \1\b)"
            r".*\n *(remove|add|promote) ",
            "removed_leader_votes_for_itself": r"became leader .* became leader .*\n *remove ",
        },
    ),
}
# bench/library_bugs/races.py searches hashicorp/raft for false causes.
DOCUMENTED_RUNS = {
    "etcd": 30_000, "tikv": 30_000, "craft": 5_000, "microraft": 5_000, "openraft": 5_000,
}  # fmt: skip
STORE_BUGS = "no_sync", "late_sync", "early_rename", "off_by_one", "torn_kept", "vote_forgotten"
KNOWN_BATCH_RUNS, KNOWN_MISSES = 2500, 2
PLANTED_RUNS, PLANTED_QUICK_RUNS, NEIGHBOR_RUNS = 750_000, 60_000, 8_000


@dataclass
class Search:
    """The output and the resource usage of one `wavetank fuzz`, with its child processes."""

    findings: list[Json]
    summary: Json
    cpu_seconds: float


def fuzz(folder: str, *options: str, jobs: int = 1, wrapper: tuple[str, ...] = ()) -> Search:
    """Runs one search."""
    command = [*wrapper, PROGRAM, "fuzz", "--json", f"-j{jobs}", "--found", folder, *options]
    before = sum(os.times()[2:4])
    done = subprocess.run(command, stdout=subprocess.PIPE, check=False)
    if done.returncode not in (0, 1):
        sys.exit(f"{' '.join(command)}: exit code {done.returncode}")
    *findings, summary = map(json.loads, done.stdout.splitlines())
    return Search(findings, summary, sum(os.times()[2:4]) - before)


def seeds(runs: int) -> str:
    """The range of a search for false findings."""
    return f"{FIRST_SEED}..{FIRST_SEED + runs - 1}"


def target(met: bool, text: str) -> bool:
    """Prints one verdict and returns it."""
    print(f"{'met' if met else 'MISSED':8}{text}")
    return met


def no_new_cause(name: str, new: list[Json], text: str) -> bool:
    """Prints the verdict on a search for false findings."""
    for finding in new:
        print(f"{name}, seed {finding['first_seed']}: {finding['message']}\n  {finding['file']}")
    return target(not new, text)


def exit_code(*arguments: str) -> int:
    """Of `wavetank run`."""
    command = [PROGRAM, "run", "--no-trace", *arguments]
    return subprocess.run(command, capture_output=True, check=False).returncode


def needs_its_bug(finding: str) -> bool:
    """A finding names its planted bug.  Without that line, it runs on the fixed library."""
    fixed = Path(finding).with_name("fixed.txt")
    fixed.write_text(re.sub(r"(?m)^bug .*\n", "", Path(finding).read_text("utf-8")), "utf-8")
    return exit_code(finding) == 1 and exit_code(str(fixed)) == 0


def find(folder: str, bug: str) -> tuple[list[Json], float]:
    """Runs growing batches of seeds until one has a finding, or PLANTED_RUNS are made."""
    done, seconds = 0, 0.0
    while done < PLANTED_RUNS:
        batch = min(2000 + done, 50000, PLANTED_RUNS - done)
        search = fuzz(folder, "--bug", bug, "--seeds", f"{done + 1}..{done + batch}")
        done += batch
        seconds += search.cpu_seconds
        if search.findings:
            return search.findings, seconds
    return [], seconds


def bugs(folder: str, *names: str) -> list[bool]:
    """The times include shrinking.  The lengths are those of all findings."""
    page = subprocess.check_output([PROGRAM, "help", "language"], text=True)
    planted = re.findall(r"^  (\w+) ", page.split("Bugs that can be planted")[1], re.MULTILINE)
    first_seeds, lengths, wrong = [], [], []
    print(f"{'bug':28}{'CPU s':>6}{'first seed':>12}  commands")
    for bug in names or planted:
        findings, seconds = find(os.path.join(folder, bug), bug)
        commands = [finding["commands"] for finding in findings]
        seed = findings[0]["first_seed"] if findings else "not found"
        print(f"{bug:28}{seconds:6.2f}{seed:>12} ", *commands, flush=True)
        first_seeds += [min(int(finding["first_seed"]) for finding in findings)] if findings else []
        lengths += commands
        files = [finding["file"] for finding in findings]
        wrong += [bug for file in files if not needs_its_bug(file)]
    found, quick = len(first_seeds), sum(seed <= PLANTED_QUICK_RUNS for seed in first_seeds)
    total, median = len(names or planted), statistics.median(lengths or [0])
    short = sum(length <= 12 for length in lengths)
    if not names:
        record("bugs.planted", f"{found} of {total}")
    return [
        target(found >= total * 62 / 64, f"{found} of {total} found in {PLANTED_RUNS:,} runs"),
        target(quick >= total * 50 / 64, f"{quick} of {total} in {PLANTED_QUICK_RUNS:,} runs"),
        target(median <= 6, f"the median finding has {median:g} commands"),
        target(short >= 0.9 * len(lengths), f"{short} of {len(lengths)} have at most 12"),
        target(not wrong, f"findings fail with the bug and pass without {' '.join(wrong)}"),
    ]


def find_known(folder: str, library: str) -> int:
    """Searches in batches until all bugs are found or the budget is spent.  Returns the misses."""
    adapter, runs, patterns = KNOWN[library]
    missing, done, seconds = dict(patterns), 0, 0.0
    folder = os.path.join(folder, library)
    while missing and done < runs:
        options = ["--engine", adapter.format(ENGINES)]
        options += ["--known", folder] if os.path.isdir(folder) else []  # no second shrinking
        options += [] if adapter.endswith(".so") else ["--engine-timeout", "60"]
        last = min(done + KNOWN_BATCH_RUNS, runs)
        search = fuzz(folder, *options, "--seeds", f"{done + 1}..{last}")
        done += search.summary["runs"]
        seconds += search.cpu_seconds
        for finding in search.findings:
            with open(finding["file"], encoding="utf-8") as file:
                text = f"{finding['title']}\n{finding['message']}\n{file.read()}"
            for name in [name for name in missing if re.search(missing[name], text, re.DOTALL)]:
                where = f"{library} {name}"
                print(f"{where:48}{seconds:6.0f}{finding['first_seed']:>12}", flush=True)
                del missing[name]
    for name in missing:
        print(f"{library} {name}: not found in {done} seeds and {seconds:.0f} s")
    return len(missing)


def known(folder: str, *libraries: str) -> list[bool]:
    """The times include shrinking, and are those at the end of a batch."""
    print(f"{'bug':48}{'CPU s':>6}{'first seed':>12}")
    missed = sum(find_known(folder, library) for library in libraries or KNOWN)
    total = sum(len(KNOWN[library][2]) for library in libraries or KNOWN)
    if not libraries:
        record("bugs.known", f"{total - missed} of {total}")
    return [target(missed <= KNOWN_MISSES, f"{total - missed} of {total} known bugs found")]


def neighbors(folder: str, *names: str) -> list[bool]:
    """These bugs lie next to a tactic.  The search is tuned on them."""
    found = 0
    for name in names or designs.BUGS:
        engine = designs.write(designs.BUGS[name], PROGRAM, Path(folder, name).resolve())
        search = fuzz(f"{folder}/{name}/found", *engine, "--seeds", seeds(NEIGHBOR_RUNS))
        print(f"{name:28}{search.summary['outcomes']['failed']:6} runs fail", flush=True)
        found += bool(search.findings)
    total = len(names or designs.BUGS)
    return [target(found >= total * 3 / 4, f"{found} of {total} found in {NEIGHBOR_RUNS:,} runs")]


def has_no_remark(search: Search) -> bool:
    """On a correct engine, each one is false."""
    remarked = [remark["file"] for remark in search.summary["broken_rules"]]
    return target(not remarked, f"remarks: {', '.join(remarked) or 'none'}")


def clean(folder: str, runs: str = "10000000") -> list[bool]:
    """A rare long run needs a few MiB more than the others, and returns them.  So a leak shows in
    the median memory of the search's last tenth, compared with that of the tenth before its middle.
    Until then, it still touches pages of its heap for the first time."""
    log = Path(folder, "peak")
    # By default, glibc keeps more of the freed memory once it has seen a large block.
    limits = "MALLOC_TRIM_THRESHOLD_=1048576", "MALLOC_MMAP_THRESHOLD_=1048576"
    wrapper = "env", *limits, "time", "-f%M", f"-qo{log}"
    with sampled_memory() as samples:
        search = fuzz(folder, "--seeds", seeds(int(runs)), wrapper=wrapper)
    print(f"{search.cpu_seconds:.0f} s of CPU time, {search.summary['cut_short']} runs cut short")
    record("false-findings.native", f"{len(search.findings)} in {search.summary['runs']:,} runs")
    text = f"{len(search.findings)} findings in {runs} runs"
    met = [no_new_cause("native", search.findings, text), has_no_remark(search)]
    # Shrinking takes memory of its own, and a short search has too few samples.
    if not search.findings and search.summary["seconds"] >= 10:
        tenth, peak = len(samples) // 10, int(log.read_bytes())
        parts = samples[4 * tenth : 5 * tenth], samples[-tenth:]
        middle, last = map(statistics.median_low, parts)
        met.append(target(last <= middle + GROWTH_KIB, f"memory {middle} KiB, then {last} KiB"))
        met.append(target(peak <= PEAK_KIB, f"peak memory {peak} KiB"))
    return met


def documented(folder: str, *libraries: str) -> list[bool]:
    """A cause that sim/engines/*/found does not have is a false finding, or a new bug."""
    met = []
    for library in libraries or DOCUMENTED_RUNS:
        runs = DOCUMENTED_RUNS[library] * PERCENT_OF_RUNS // 100
        engine = KNOWN[library][0] if library in KNOWN else f"{{}}/{library}.so"
        options = ["--engine", engine.format(ENGINES)]
        stored = ROOT / "sim/engines" / library / "found"
        options += ["--known", str(stored), "--seeds", seeds(runs)]
        search = fuzz(os.path.join(folder, library), *options)
        new = [finding for finding in search.findings if not finding["known"]]
        value = f"{len(new)} in {search.summary['runs']:,} runs"
        record(f"false-findings.{library}", value, findings=[finding["file"] for finding in new])
        text = f"{len(new)} new causes in {runs} runs of {library}"
        met.append(no_new_cause(library, new, text))
    return met


def files(folder: str, runs: str = "1000") -> list[bool]:
    """The library in C must be built beside the program.  Its bugs are planted in its storage."""
    in_c = str(Path(PROGRAM).parent / "tests/engines/own_files/own_files.so")
    on_sqlite = shlex.join([sys.executable, f"{ROOT}/tests/engines/own_files/sqlite_engine.py"])
    met = []
    for bug in STORE_BUGS:
        for first in range(1, 2000, 100):
            options = "--engine", in_c, "--seeds", f"{first}..{first + 99}"
            found = fuzz(f"{folder}/{bug}", *options, wrapper=("env", f"STORE_BUG={bug}")).findings
            if found:
                break
        seed, commands = min(((it["first_seed"], it["commands"]) for it in found), default=(0, 0))
        met.append(target(0 < commands <= 12, f"{bug}: seed {seed}, {commands} commands"))
    for name, engine in ("C", in_c), ("Python", on_sqlite):
        search = fuzz(f"{folder}/{name}", "--engine", engine, "--seeds", seeds(int(runs)))
        text = f"{len(search.findings)} causes in {runs} runs of a library in {name}"
        met += [no_new_cause(name, search.findings, text), has_no_remark(search)]
    return met


def breaches(_folder: str, runs: str, *engine: str) -> list[bool]:
    """bench/false_breaches must be built beside the program.  $STYLE is for the styled engine."""
    program = Path(PROGRAM).parent / "bench/false_breaches"
    last = FIRST_SEED + int(runs) - 1
    return [subprocess.call([program, str(FIRST_SEED), str(last), *engine]) == 0]


def speed(folder: str) -> list[bool]:
    """Only reports, because wall time depends on the machine's other work."""
    for jobs in (1, 2) * 3:
        search = fuzz(folder, "--seeds", "1..50000", jobs=jobs)
        runs, summary = search.summary["runs"], search.summary
        print(
            f"-j{jobs}: {runs / summary['seconds']:.0f} runs/s, "
            f"{runs / search.cpu_seconds:.0f} per CPU second; "
            f"{summary['commands'] / runs:.0f} commands and "
            f"{summary['events'] / runs:.0f} events per run"
        )
    return []


def main() -> int:
    """Runs the part that the command line names."""
    parts: list[Callable[..., list[bool]]] = [bugs, known, clean, documented, files]
    parts += [neighbors, breaches, speed]
    for part in parts:
        if sys.argv[1:2] == [part.__name__]:
            with tempfile.TemporaryDirectory(prefix="wavetank-") as folder:
                return 0 if all(part(os.environ.get("FINDINGS", folder), *sys.argv[2:])) else 1
    print(__doc__)
    return 0 if "--help" in sys.argv else 2


if __name__ == "__main__":
    sys.exit(main())
