"""What the scorers of reasons share.  They ask `replay`, which makes no reruns of its own."""

import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping
from itertools import combinations
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2]))
from tests.support.random_scenarios import Fault

UNITS = {"us": 1, "ms": 1_000, "s": 1_000_000}
TIME = r"[\d.]+(?:us|ms|s)"
EFFECT_MIN_US = 1_000  # a shifted random number can cause a smaller change
OTHER_SEEDS = (1_000_003, 2_000_003)
PRESSES = 6


def microseconds(text: str) -> float:
    number = text.rstrip("ums")
    return float(number) * UNITS[text[len(number) :]]


def paragraph(report: str) -> list[str]:
    """The lines of "Why it waits"; none if the report lacks it."""
    found = re.search(r"^Why it (?:waits|failed)\n((?:  .*\n)+)", report, re.MULTILINE)
    return [line[2:] for line in found[1].splitlines()] if found else []


def cited_lines(text: str) -> set[int]:
    places = " ".join(re.findall(r"lines? \d+(?:(?:, | and )\d+)*", text))
    return set(map(int, re.findall(r"\d+", places)))


def names(text: str, fault: Fault) -> bool:
    return bool(cited_lines(text) & set(fault.begin))


def with_seed(text: str, seed: int) -> str:
    return re.sub(r"^seed \d+$", f"seed {seed}", text, flags=re.MULTILINE) if seed else text


def subsets(faults: list[Fault]) -> Iterator[tuple[Fault, ...]]:
    for size in range(len(faults) + 1):
        yield from combinations(faults, size)


def is_same(one: float | None, other: float | None) -> bool:
    return one == other if one is None or other is None else abs(one - other) < EFFECT_MIN_US


def is_harmless(fault: Fault, times: Mapping[tuple[Fault, ...], float | None]) -> bool:
    """`times` has the length of a wait without each set of faults."""
    return all(is_same(times[x], times[tuple(f for f in x if f != fault)]) for x in times)


class Replayer:
    def __init__(self, path: str, engine: str) -> None:
        self.path, self.engine = str(Path(path).resolve()), engine
        self.options = [] if engine == "native" else ["--engine", engine]

    def call(self, folder: str, command: str, *args: str, keys: str = "") -> str:
        words = ["env", "COLUMNS=", self.path, command, *self.options, *args]
        done = subprocess.run(
            words, cwd=folder, input=keys, capture_output=True, text=True, check=False
        )
        if done.returncode not in (0, 1, 2):
            raise RuntimeError(f"{words}: {done.stderr}")
        return done.stdout + done.stderr

    def play(self, text: str, *args: str, keys: str = "") -> str:
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "x.scenario").write_text(text, encoding="utf-8")
            return self.call(folder, *args, "x.scenario", keys=keys)

    def at_end(self, text: str) -> str:
        """What `replay --at` shows at the last event; "" if the scenario cannot run."""
        last = re.search(r"from 0 to (\d+)", self.play(text, "replay", "--at", "999999999"))
        return self.play(text, "replay", "--at", last[1]) if last else ""

    def lines_on_trail(self, text: str, presses: int = PRESSES) -> list[int]:
        """The line at which the debugger stands after each `c` from the failure."""
        shown = self.play(text, "replay", "--step", keys="f\n" + "c\n" * presses)
        return [int(n) for n in re.findall(r"^ +(\d+) \| ", shown, re.MULTILINE)][-presses:]
