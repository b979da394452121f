#!/usr/bin/env python3
"""Scores `wavetank check --engine` with one-line mutants of the templates.

A mutant counts if it compiles, and if `wavetank fuzz` has a finding for it. Of the mutants of the
adapters, `check` must fail for 85%, and name a contradiction for half. For a mutant of a template's
Raft it must name none, except for those that labels.toml explains.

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
from dataclasses import dataclass
from pathlib import Path

import tomllib
from template_mutants import LANGUAGES, ROOT, all_mutants, build, draw, name_of

from bench.figure_record import record
from tools.testing.mutants import Mutant

WAVETANK = os.environ.get("WAVETANK", str(ROOT / "build/wavetank"))
# The seeds and scales of the samples that the checks were written for.  These had no mutants of
# the template with goroutines.
DEVELOPMENT_SAMPLES = {1: 1.0, 2: 1.0, 3: 1.3, 4: 1.3}
# How many lines of each file are mutated.  The languages that compile slowly have fewer.
SIZES = {
    "adapter": {"c": 50, "python": 30, "go": 20, "goroutines": 30, "rust": 16, "java": 12},
    "raft": {"c": 60, "python": 20, "go": 12, "goroutines": 12, "rust": 6, "java": 4},
}
SEEDS = {"c": 1000, "go": 100, "goroutines": 100, "rust": 100, "python": 60, "java": 60}
FAILS_MIN, CONTRADICTS_MIN = 0.85, 0.5
PATIENCE = ["--engine-timeout", "5"]


@dataclass(frozen=True)
class Result:
    """What `check` says about a mutant that has a finding."""

    mutant: Mutant
    fails: bool
    contradicts: bool


def first_finding(engine: str, seeds: int, folder: Path) -> str:
    """The name of the search's first finding, or "".  It does not wait for the shrinker."""
    found = folder / "found"
    words = ["fuzz", "--engine", engine, "--seeds", f"1..{seeds}", "-j1", "--found", str(found)]
    with subprocess.Popen(
        [WAVETANK, *words, *PATIENCE], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
    ) as search:
        while search.poll() is None and not any(found.glob("*.scenario")):
            time.sleep(0.05)
        search.send_signal(signal.SIGKILL)
    return next((path.stem for path in found.glob("*.scenario")), "")


def prepare(mutant: Mutant, work: Path) -> tuple[str | None, str]:
    """The mutant's engine and its finding."""
    folder = work / "mutants" / name_of(mutant)
    kept = folder / "search.json"
    if not kept.exists():
        folder.mkdir(parents=True, exist_ok=True)
        engine = build(WAVETANK, mutant, work, folder)
        seeds = SEEDS[mutant.path.split("/")[0]]
        kept.write_text(json.dumps([engine, engine and first_finding(engine, seeds, folder)]))
    engine, finding = json.loads(kept.read_text())
    return engine, finding or ""


def judge(mutant: Mutant, work: Path) -> Result | None:
    """None: the mutant does not count."""
    engine, finding = prepare(mutant, work)
    if not engine or not finding:
        return None
    words = [WAVETANK, "check", "--quiet", "--engine", engine, *PATIENCE]
    done = subprocess.run(words, capture_output=True, text=True, errors="replace", check=False)
    (work / "mutants" / name_of(mutant) / "check.txt").write_text(done.stdout + done.stderr)
    contradiction = re.search(r"^.{26}(contradiction: .*)", done.stdout, re.MULTILINE)
    said = contradiction or re.search(r"^(wrong .*)", done.stdout, re.MULTILINE)
    print(f"{mutant}\n    {finding}\n    {said[1] if said else 'check passes'}", flush=True)
    return Result(mutant, done.returncode == 1, contradiction is not None)


def sample(name: str, part: str, seed: int, scale: float) -> list[Mutant]:
    """Other seeds leave out the mutants of the development samples.  A file that has too few
    mutants for that gets all of them."""
    size = SIZES[part][name]
    if len(every := all_mutants(name, part)) <= 2 * size:
        return every
    seen: list[Mutant] = []
    for earlier, its_scale in DEVELOPMENT_SAMPLES.items():
        if earlier == seed or name == "goroutines":
            break
        new = [mutant for mutant in draw(name, part, earlier) if mutant not in seen]
        seen += new[: int(size * its_scale)]
    return [mutant for mutant in draw(name, part, seed) if mutant not in seen][: int(size * scale)]


def report_adapters(results: list[Result]) -> bool:
    print(f"\n{'adapter':10}{'with a finding':>16}{'check fails':>13}{'contradiction':>15}")
    for name in [*LANGUAGES, ""]:
        of = [result for result in results if result.mutant.path.startswith(name and f"{name}/")]
        fails, contradicts = sum(r.fails for r in of), sum(r.contradicts for r in of)
        print(f"{name or 'all':10}{len(of):16}{fails:13}{contradicts:15}")
    record("mistakes.fails", f"{fails} of {len(results)}")
    for figure, wanted in ("blamed", True), ("others-blamed", False):
        of = [r for r in results if r.mutant.path.startswith(("python/", "goroutines/")) == wanted]
        record(f"mistakes.{figure}", f"{sum(r.contradicts for r in of)} of {len(of)}")
    return fails >= FAILS_MIN * len(results) and contradicts >= CONTRADICTS_MIN * len(results)


def report_rafts(results: list[Result]) -> bool:
    labels = tomllib.loads(Path(__file__).with_name("labels.toml").read_text())
    claimed = [result.mutant for result in results if result.contradicts]
    wrongly = [mutant for mutant in claimed if name_of(mutant) not in labels]
    print(f"\n{len(results)} mutants of the Rafts have a finding, and check fails for ", end="")
    print(f"{sum(result.fails for result in results)}. It names a contradiction for ", end="")
    print(f"{len(claimed)}, of which {len(claimed) - len(wrongly)} are labelled.")
    for mutant in wrongly:
        print(f"false claim, or a label is missing for {name_of(mutant)}: {mutant}")
    record("mistakes.wrongly-blamed", f"{len(wrongly)} of {len(results)}")
    return not wrongly


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--work", type=Path, required=True, help="the folder for the mutants")
    parser.add_argument("--seed", type=int, default=5, help="of the sample")
    parser.add_argument("--scale", type=float, default=1.3, help="multiplies the sample's size")
    parser.add_argument("--languages", nargs="+", choices=LANGUAGES, default=list(LANGUAGES))
    parser.add_argument("--parts", nargs="+", choices=SIZES, default=list(SIZES))
    options = parser.parse_args()
    results: dict[str, list[Result]] = {part: [] for part in options.parts}
    for part, judged in results.items():
        for name in options.languages:
            for mutant in sample(name, part, options.seed, options.scale):
                judged += filter(None, [judge(mutant, options.work.resolve())])
    reports = {"adapter": report_adapters, "raft": report_rafts}
    met = [reports[part](judged) for part, judged in results.items()]
    return 0 if all(met) else 1


if __name__ == "__main__":
    sys.exit(main())
