#!/usr/bin/env python3
"""Scores `wavetank check --engine` with one-line mutants of the templates.

A mutant of an adapter counts if it compiles, and if `wavetank fuzz` has a finding for it. For 85%
of these `check` must fail, and for half it must name a contradiction. For a mutant of a template's
Raft it must name none, except for those whose false report labels.toml explains.

A template has only a few hundred mutants, so every sample has some that were read while the checks
were written. developed_on.txt lists those, and the others are also counted separately.

Builds and searches are kept in --work, so a second run repeats only `check`.
"""

import argparse
import json
import os
import re
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import tomllib
from template_mutants import LANGUAGES, ROOT, build, draw, fingerprint, name_of

from bench.figure_record import record
from tools.testing.mutants import Mutant

WAVETANK = os.environ.get("WAVETANK", str(ROOT / "build/wavetank"))
# How many lines of each file are mutated.  The languages that are slow have fewer.
SIZES = {
    "adapter": {"c": 50, "python": 17, "go": 26, "goroutines": 12, "rust": 30, "java": 22},
    "raft": {"c": 50, "python": 12, "go": 14, "goroutines": 8, "rust": 14, "java": 6},
}
SEEDS = {"c": 1000, "go": 100, "goroutines": 100, "rust": 100, "python": 60, "java": 60}
FAILS_MIN, CONTRADICTS_MIN = 0.85, 0.5
PATIENCE = ["--engine-timeout", "5"]


@dataclass(frozen=True)
class Result:
    """What `check` says about a mutant that counts."""

    mutant: Mutant
    fails: bool
    contradicts: bool


def has_finding(engine: str, seeds: int, folder: Path) -> bool:
    """It does not wait for the shrinker."""
    found = folder / "found"
    words = ["fuzz", "--engine", engine, "--seeds", f"1..{seeds}", "-j1", "--found", str(found)]
    with subprocess.Popen(
        [WAVETANK, *words, *PATIENCE], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
    ) as search:
        while search.poll() is None and not any(found.glob("*.scenario")):
            time.sleep(0.05)
        search.send_signal(signal.SIGKILL)
    return any(found.glob("*.scenario"))


def prepare(mutant: Mutant, part: str, work: Path, folder: Path) -> str | None:
    """The mutant's engine, if it counts.  No mutant of a Raft may get a false claim, so these need
    no search."""
    kept = folder / "engine.json"
    if not kept.exists():
        folder.mkdir(parents=True, exist_ok=True)
        engine = build(WAVETANK, mutant, work, folder)
        seeds = SEEDS[mutant.path.split("/")[0]]
        counts = engine and (part == "raft" or has_finding(engine, seeds, folder))
        kept.write_text(json.dumps(engine if counts else None))
    kept_engine: str | None = json.loads(kept.read_text())
    return kept_engine


def judge(mutant: Mutant, part: str, work: Path) -> Result | None:
    """None: the mutant does not count."""
    folder = work / "mutants" / name_of(mutant)
    if not (engine := prepare(mutant, part, work, folder)):
        return None
    words = [WAVETANK, "check", "--quiet", "--engine", engine, *PATIENCE]
    done = subprocess.run(
        words, cwd=folder, capture_output=True, text=True, errors="replace", check=False
    )
    (folder / "check.txt").write_text(done.stdout + done.stderr)
    contradiction = re.search(r"^.{26}(contradiction: .*)", done.stdout, re.MULTILINE)
    said = contradiction or re.search(r"^(wrong .*)", done.stdout, re.MULTILINE)
    print(f"{mutant}\n    {said[1] if said else 'check passes'}", flush=True)
    return Result(mutant, done.returncode == 1, contradiction is not None)


def report_adapters(results: list[Result]) -> bool:
    seen = set(Path(__file__).with_name("developed_on.txt").read_text().split())
    groups = {
        name: [it for it in results if it.mutant.path.startswith(f"{name}/")] for name in LANGUAGES
    }
    groups |= {"unread": [it for it in results if fingerprint(it.mutant) not in seen]}
    groups |= {"all": results}
    print(f"\n{'adapter':10}{'with a finding':>16}{'check fails':>13}{'contradiction':>15}")
    for name, of in groups.items():
        fails, contradicts = sum(it.fails for it in of), sum(it.contradicts for it in of)
        print(f"{name:10}{len(of):16}{fails:13}{contradicts:15}")
        if name == "unread":
            record(f"mistakes.{name}-fail", f"{fails} of {len(of)}")
            record(f"mistakes.{name}-contradict", f"{contradicts} of {len(of)}")
    return fails >= FAILS_MIN * len(results) and contradicts >= CONTRADICTS_MIN * len(results)


def report_rafts(results: list[Result]) -> bool:
    labels = tomllib.loads(Path(__file__).with_name("labels.toml").read_text())
    claimed = [result.mutant for result in results if result.contradicts]
    wrongly = [mutant for mutant in claimed if name_of(mutant) not in labels]
    print(f"\n{len(results)} mutants of the Rafts compile, and check fails for ", end="")
    print(f"{sum(result.fails for result in results)}. It names a contradiction for ", end="")
    print(f"{len(claimed)}, of which {len(claimed) - len(wrongly)} are labelled.")
    for mutant in wrongly:
        print(f"false claim, or a label is missing for {name_of(mutant)}: {mutant}")
    record("mistakes.library-wrongly", f"{len(wrongly)} of {len(results)}")
    return not wrongly


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--work", type=Path, required=True, help="the folder for the mutants")
    parser.add_argument("--seed", type=int, default=7, help="of the sample")
    parser.add_argument("--scale", type=float, default=1, help="multiplies the sample's size")
    parser.add_argument("--jobs", type=int, default=1, help="how many templates are done at once")
    parser.add_argument("--languages", nargs="+", choices=LANGUAGES, default=list(LANGUAGES))
    parser.add_argument("--parts", nargs="+", choices=SIZES, default=list(SIZES))
    options = parser.parse_args()

    def score(name: str) -> dict[str, list[Result]]:
        """All mutants of a template are built in one project, so only their file is compiled."""
        results: dict[str, list[Result]] = {part: [] for part in options.parts}
        for part, judged in results.items():
            for mutant in draw(name, part, options.seed)[: int(SIZES[part][name] * options.scale)]:
                judged += filter(None, [judge(mutant, part, options.work.resolve())])
        return results

    with ThreadPoolExecutor(options.jobs) as pool:
        scored = list(pool.map(score, options.languages))
    reports = {"adapter": report_adapters, "raft": report_rafts}
    met = [reports[part]([it for one in scored for it in one[part]]) for part in options.parts]
    return 0 if all(met) else 1


if __name__ == "__main__":
    sys.exit(main())
