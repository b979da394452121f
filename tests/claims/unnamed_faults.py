#!/usr/bin/env python3
"""Lists each fault without which a random failure holds, but which its reason does not name.

Not all of these are omissions: removing a line also shifts the random numbers, and a fault may
only have decided which node leads.  So it prints the cases for a reader to judge."""

import re
import sys
import tempfile
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path

import checker
import random_failures

LINES = re.compile(r"\blines? (\d+(?:(?:, | and )\d+)*)")


@dataclass
class Sample:
    deciding: int = 0  # faults without which the scenario holds
    unnamed: list[str] = field(default_factory=list)


def unnamed_lines(reason: str, lines: Iterable[int]) -> list[int]:
    named = {int(n) for found in LINES.findall(reason) for n in re.findall(r"\d+", found)}
    return [n for n in lines if n not in named]


def search(program: Path, printer: Path, seeds: range, engine: str = "native") -> Sample:
    runs = {str(seed): random_failures.scenario(seed, engine) for seed in seeds}
    with tempfile.TemporaryDirectory(prefix="claims-") as folder:
        paths = random_failures.failures(program, seeds, engine, folder)
        reasons = {
            path.name.split(".")[0]: "\n".join(
                f"  {line['text']}"
                for x in paragraphs
                if x["heading"] not in ("Summary", "What is unmet")
                for line in x["lines"]
            )
            for path, paragraphs in zip(paths, checker.paragraphs_of(printer, paths), strict=True)
        }
        texts = {
            f"{seed}-{i}": runs[seed].text([fault])
            for seed in reasons
            for i, fault in enumerate(runs[seed].faults)
        }
        holding = [
            path.name.split(".")[0].split("-")
            for path in random_failures.traces_of(program, texts, engine, folder)
            if b'"result":"passed"' in path.read_bytes()[-2000:]
        ]
    sample = Sample(len(holding))
    for seed, i in holding:
        run, fault = runs[seed], runs[seed].faults[int(i)]
        lines = [*fault.begin, *fault.end]
        if unnamed_lines(reasons[seed], lines) == lines:
            script = "; ".join(f"[{x}]" if n in lines else x for n, x in enumerate(run.lines, 1))
            sample.unnamed.append(f"seed {seed}: {script}\n{reasons[seed]}")
    return sample


def main() -> int:
    parser = random_failures.command_line(__doc__)
    parser.add_argument("--seeds", type=int, default=400)
    args = parser.parse_args()
    seeds = range(args.first_seed, args.first_seed + args.seeds)
    sample = search(args.wavetank.resolve(), args.print_claims, seeds)
    total = f"{len(sample.unnamed)} of {sample.deciding} deciding faults are not named"
    print(*sample.unnamed, total, sep="\n")
    return 0


if __name__ == "__main__":
    sys.exit(main())
