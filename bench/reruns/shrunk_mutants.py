#!/usr/bin/env python3
"""Scores whether `shrink` keeps a library's bug as the reason of a failed expectation.

    bench/reruns/shrunk_mutants.py --work DIR [--seed N] [--count N] WAVETANK

It draws one-line mutants of the Raft of the templates in C, Go and Python, in turn.  For each, it
looks for a scenario of the catalogue that passes on the template, and in which an expectation fails
on the mutant.  That scenario is shrunk on the mutant.  The result must still fail there, and must
pass on the template.  It fails if fewer than 95% do."""

import argparse
import itertools
import json
import random
import re
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from bench.adapter_mistakes import template_mutants
from bench.reruns import mistakes
from tools.testing.mutants import Mutant

# The languages, and how many scenarios are tried for each mutant.  Python takes the longest.
LANGUAGES = {"c": 40, "go": 20, "python": 6}
TARGET = 0.95


def options(engine: str) -> list[str]:
    return ["--engine", engine, "--engine-timeout", "2"]


def build_template(wavetank: str, some: Mutant, work: Path) -> str:
    """The value of --engine for the template of this mutant."""
    out = work / f"{some.path.split('/')[0]}-unchanged"
    out.mkdir(parents=True, exist_ok=True)
    engine = template_mutants.build(wavetank, replace(some, new=some.old), work, out)
    assert engine
    return engine


def passing_scenarios(wavetank: str, engine: str, work: Path) -> list[Path]:
    verdicts = mistakes.run(wavetank, "--engine", engine, mistakes.CATALOGUE, cwd=work)
    names = re.findall(r"^passed +(\S+)", verdicts, re.MULTILINE)
    return [mistakes.CATALOGUE / f"{name}.scenario" for name in names]


def failing_scenario(
    wavetank: str, mutant: str, template: str, paths: list[Path], folder: Path
) -> Path | None:
    for path in paths:
        out = mistakes.run(wavetank, *options(mutant), path, cwd=folder)
        if "engine hang" in out:
            break
        if not mistakes.FAILED_LINE.match(out):
            continue
        if mistakes.run(wavetank, *options(template), path, cwd=folder).startswith("passed"):
            return path
    return None


def keeps_the_bug(wavetank: str, mutant: str, template: str, path: Path, folder: Path) -> bool:
    command: list[str | Path] = [wavetank, "shrink", "--json", *options(mutant), path]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    if done.returncode != 1:
        sys.exit(f"{folder}: {done.stdout}{done.stderr}")
    result = json.loads(done.stdout)
    with_bug, without = (
        mistakes.run(wavetank, *options(engine), result["file"], cwd=folder).split()[0]
        for engine in (mutant, template)
    )
    print(f"{with_bug} with it, {without} without: {result['commands']} commands in "
          f"{folder / result['file']}", flush=True)  # fmt: skip
    return (with_bug, without) == ("failed", "passed")


def results(wavetank: str, work: Path, seed: int) -> Iterator[bool]:
    drawn = [template_mutants.draw(name, "raft", seed) for name in LANGUAGES]
    templates = [build_template(wavetank, mutants[0], work) for mutants in drawn]
    # The templates can do about the same, and the one in C takes the least time to ask.
    applicable = passing_scenarios(wavetank, templates[list(LANGUAGES).index("c")], work)
    for row in itertools.zip_longest(*drawn):
        for mutant, template, tried in zip(row, templates, LANGUAGES.values(), strict=True):
            if not mutant:
                continue
            folder = work / template_mutants.name_of(mutant)
            folder.mkdir(exist_ok=True)
            engine = template_mutants.build(wavetank, mutant, work, folder)
            paths = random.Random(f"{seed} {folder.name}").sample(applicable, tried)
            if engine and (path := failing_scenario(wavetank, engine, template, paths, folder)):
                yield keeps_the_bug(wavetank, engine, template, path, folder)


def main() -> int:
    """Returns the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--work", type=Path, required=True)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=40)
    parser.add_argument("wavetank", type=Path)
    args = parser.parse_args()
    found = results(str(args.wavetank.resolve()), args.work.resolve(), args.seed)
    kept = list(itertools.islice(found, args.count))
    print(f"{sum(kept)} of {len(kept)} shrunk scenarios pass without the mutant")
    return 0 if len(kept) == args.count and sum(kept) >= TARGET * len(kept) else 1


if __name__ == "__main__":
    sys.exit(main())
