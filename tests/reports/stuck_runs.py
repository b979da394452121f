#!/usr/bin/env python3
"""Verifies "Why it waits" on random stuck runs.

Each run has random faults and awaits a goal. If it stays stuck, it runs twice more: with only
the faults whose lines the explanation names, and without them.  The explanation is that of the
report, or with --stored that of `replay`, which has no reruns.

With --delayed, each wait has three faults, and would mostly end later.  It runs again, with more
time, without each set of its faults.  The stored reason is wrong if it names only harmless faults,
or none although the line holds without one.  Removing the named lines must shorten the wait, at
least without the other faults, which they may hide.  `c` in the debugger must reach a fault that is
not harmless.
"""

import argparse
import re
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2]))
from bench.figure_record import record
from tests.reports import stored_reasons as stored
from tests.reports.stored_reasons import paragraph
from tests.support import random_scenarios

REQUIRED_PERCENT = 95
WRONG_PERCENT_MAX = 2
TRAIL_PERCENT = 90


def run_all(command: list[str], texts: dict[int, str]) -> dict[int, list[str]]:
    """The explanation of each scenario that waits in vain."""
    with tempfile.TemporaryDirectory() as folder:
        for number, text in texts.items():
            Path(folder, f"{number}.scenario").write_text(text, encoding="utf-8")
        done = subprocess.run(
            ["env", "COLUMNS=", *command, "--no-trace", "-j", "1", folder],
            capture_output=True,
            text=True,
            check=False,
        )
    if done.returncode not in (0, 1):
        raise RuntimeError(done.stderr)
    parts = re.split(r"^failed +\S*?(\d+)  ", done.stdout, flags=re.MULTILINE)
    return {
        int(name): paragraph(report)
        for name, report in zip(parts[1::2], parts[2::2], strict=True)
        if "did not hold within" in report
    }


def replay_all(command: list[str], texts: dict[int, str]) -> dict[int, list[str]]:
    """The same without reruns."""
    program = stored.Replayer(command[0], engine_of(command))
    shown = {number: program.at_end(text) for number, text in texts.items()}
    return {number: paragraph(text) for number, text in shown.items() if ": FAILED" in text}


def engine_of(command: list[str]) -> str:
    return command[-1] if "--engine" in command else "native"


def verify(
    command: list[str], count: int, seed: int, seconds: int, is_stored: bool = False
) -> tuple[bool, str]:
    """Whether the explanations are good enough, and the figures with every counterexample."""
    engine, explain = engine_of(command), replay_all if is_stored else run_all
    runs = [random_scenarios.stuck(seed * count + i, engine, seconds) for i in range(count)]
    stuck = explain(command, {i: run.text() for i, run in enumerate(runs)})
    named = {i: {x for x in runs[i].faults if stored.names(" ".join(stuck[i]), x)} for i in stuck}
    alone = explain(command, {i: runs[i].text(set(runs[i].faults) - named[i]) for i in stuck})
    without = explain(command, {i: runs[i].text(named[i]) for i in stuck})
    named_count, fault_count = (
        sum(map(len, named.values())),
        sum(len(runs[i].faults) for i in stuck),
    )
    wrong = [i for i in stuck if i not in alone or not named[i]]
    report = "".join(runs[i].text() + "\n".join(stuck[i]) + "\n\n" for i in wrong)
    report += (
        f"{len(stuck)} of {count} runs are stuck; "
        f"{named_count} of their {fault_count} faults are named\n"
        f"{len(stuck) - len(wrong)} stay stuck with the named lines alone\n"
        f"{len(stuck) - len(without)} go on without the named lines"
    )
    if not is_stored:
        record("explanations.stays-stuck", f"{len(stuck) - len(wrong)} of {len(stuck)}")
        record("explanations.goes-on", f"{len(stuck) - len(without)} of {len(stuck)}")
    sufficient = 100 * (len(stuck) - len(wrong)) >= REQUIRED_PERCENT * len(stuck)
    selective = named_count < 0.8 * fault_count  # naming every fault would always suffice
    return sufficient and selective and all(
        len(lines) in range(1, 5) for lines in stuck.values()
    ), report


def end_of_wait(program: stored.Replayer, text: str, limit: float) -> float | None:
    """When its last line holds, given more time; None if that is 3 s after the limit, or never."""
    longer = re.sub(r"within \w+$", "within 4s", text)
    end = re.search(rf"up to ({stored.TIME})", program.play(longer, "replay", "--at", "999999999"))
    return us if end and (us := stored.microseconds(end[1])) < limit + 3e6 else None


def judge_delay(program: stored.Replayer, run: random_scenarios.Scenario) -> tuple[set[str], str]:
    """What is true of this run, and its reason."""
    shown = program.at_end(run.text())
    if not (failure := re.search(rf"({stored.TIME}) +- +expect .*FAILED", shown)):
        return set(), ""
    reason, limit = "\n".join(paragraph(shown)), stored.microseconds(failure[1])
    ends = {x: end_of_wait(program, run.text(x), limit) for x in stored.subsets(run.faults)}
    named = tuple(x for x in run.faults if stored.names(reason, x))
    harmful = {x for x in run.faults if not stored.is_harmless(x, ends)}
    never = float("inf")
    is_decided = any((ends[x,] or never) <= limit for x in run.faults)
    trail = program.lines_on_trail(run.text()) if is_decided else []
    would_end = bool(named and ends[()])
    unnamed = tuple(x for x in run.faults if x not in named)
    pairs = ((), named), (unnamed, tuple(run.faults))
    gain = max((ends[before] or never) - (ends[after] or never) for before, after in pairs)
    facts = {
        "failed": True,
        "wrong": not harmful & set(named) if named else is_decided,
        "would end": would_end,
        "no shorter": would_end and gain < stored.EFFECT_MIN_US,
        "decided": is_decided,
        "off the trail": is_decided and not any(x.begin[0] in trail for x in harmful),
    }
    return {name for name, is_true in facts.items() if is_true}, reason


def verify_delays(command: list[str], count: int, seed: int) -> tuple[bool, str]:
    """As verify(), for `count` short waits, of which some fail."""
    program = stored.Replayer(command[0], engine_of(command))
    n: Counter[str] = Counter()
    report = ""
    for i in range(count):
        run = random_scenarios.delayed(seed * count + i, program.engine)
        facts, reason = judge_delay(program, run)
        n.update(facts)
        if flaws := sorted(facts - {"failed", "would end", "decided"}):
            report += f"{', '.join(flaws)}: {'; '.join(run.lines)}\n{reason}\n\n"
    shorter, reached = n["would end"] - n["no shorter"], n["decided"] - n["off the trail"]
    report += (
        f"{n['wrong']} of {n['failed']} failed waits have a wrong reason\n"
        f"{shorter} of {n['would end']} that would end later are shorter without the named lines\n"
        f"`c` reaches a fault in {reached} of {n['decided']} that one fault decides"
    )
    record("explanations.delayed", f"{n['failed'] - n['wrong']} of {n['failed']}")
    record("explanations.trail", f"{reached} of {n['decided']}")
    return (
        100 * n["wrong"] <= WRONG_PERCENT_MAX * n["failed"]
        and 100 * shorter >= REQUIRED_PERCENT * n["would end"]
        and 100 * reached >= TRAIL_PERCENT * n["decided"]
    ), report


def main() -> None:
    """Prints the figures; the exit code is 1 if they are too low."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--engine")
    parser.add_argument("--count", type=int, default=400)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--seconds", type=int, default=20, help="of virtual time for each goal")
    parser.add_argument("--stored", action="store_true")
    parser.add_argument("--delayed", action="store_true")
    args = parser.parse_args()
    command = [args.program, "run", *(["--engine", args.engine] if args.engine else [])]
    if args.delayed:
        good, report = verify_delays(command, args.count, args.seed)
    else:
        good, report = verify(command, args.count, args.seed, args.seconds, args.stored)
    print(report)
    sys.exit(not good)


if __name__ == "__main__":
    main()
