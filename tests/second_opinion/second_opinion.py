#!/usr/bin/env python3
"""Compares Wavetank's verdicts on random runs with those of two independent judges.

    tests/second_opinion/second_opinion.py build/wavetank --seeds 1..1000
    tests/second_opinion/second_opinion.py build/wavetank --engine build/engines/etcd.so
    tests/second_opinion/second_opinion.py build/wavetank --scenarios scenarios/membership

It prints each run in which Wavetank reports no violation, although a judge refutes it or cannot
decide it.  The exit code is then 1.  It also lists the violations that neither judge sees, by kind.
Those are no failure, because Wavetank often stops a run before the harm is done.  The scenarios and
the traces of all these runs stay in the folder of --work."""

import argparse
import os
import subprocess
import sys
import tempfile
from collections import Counter, defaultdict
from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

from client_history import build_porcupine, history_of, judge_histories, judge_last_answers
from early_answers import judge_early_answers
from figure_3 import judge_figure_3
from lost_writes import judge_lost_writes
from operator_runs import ENGINES, Abilities, scenario_of
from recoveries import review_recoveries
from stored_trace import Unreadable, read_trace

SEEDS_IN_BATCH = 100
EXAMPLES_SHOWN = 3


@dataclass
class Opinion:
    scenario: Path
    trace: Path
    result: str  # Wavetank's, as in the footer
    violation: str  # that it has reported, also if the scenario expects it
    refutations: dict[str, str] = field(default_factory=dict)  # the evidence for each property
    doubts: list[str] = field(default_factory=list)  # why a judge has no opinion

    @property
    def is_missed(self) -> bool:
        return not self.violation and bool(self.refutations or self.doubts)

    @property
    def is_unconfirmed(self) -> bool:
        return bool(self.violation) and not self.refutations

    def __str__(self) -> str:
        reasons = [f"{name}: {why}" for name, why in self.refutations.items()] + self.doubts
        return f"{self.scenario}: {self.violation or self.result}, but {'; '.join(reasons)}"


@dataclass
class Comparison:
    wavetank: str
    work: Path
    engine: str = ""  # as for --engine; empty: the built-in core
    porcupine: Path | None = None  # None: only the first judge is asked

    def run(self, scenarios: Path, out: Path) -> None:
        engine = ["--engine", self.engine] if self.engine else []
        done = subprocess.run(
            [self.wavetank, "run", "--quiet", "--jobs", "1", "--out", out, *engine, scenarios],
            stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True, check=False)
        if done.returncode not in (0, 1, 3):
            raise RuntimeError(f"wavetank run {scenarios}: exit {done.returncode}\n{done.stderr}")

    def judge_folder(self, scenarios: Path, out: Path) -> list[Opinion]:
        self.run(scenarios, out)
        opinions, histories = [], []
        for path in sorted(out.glob("json/**/*.trace.jsonl")):
            trace = read_trace(path)
            name = Path(trace.header["source"][0]["path"]).name.partition("@")[0]
            source = scenarios if scenarios.is_file() else next(scenarios.rglob(name), path)
            opinion = Opinion(source, path, trace.footer["result"], trace.violation)
            opinions.append(opinion)
            try:
                review = review_recoveries(trace)
                trace = review.trace
                opinion.refutations = review.breaches | judge_figure_3(trace)
                opinion.refutations |= judge_early_answers(trace) | judge_lost_writes(trace)
            except Unreadable as reason:
                opinion.doubts.append(f"Figure 3 is not judged: {reason}")
            try:
                opinion.refutations |= judge_last_answers(trace) if self.porcupine else {}
                histories += [(opinion, history_of(trace))] if self.porcupine else []
            except Unreadable as reason:
                opinion.doubts.append(f"the history is not judged: {reason}")
        if self.porcupine:
            verdicts = judge_histories(self.porcupine, [history for _, history in histories])
            for (opinion, _), verdict in zip(histories, verdicts, strict=False):
                if verdict == "Illegal":
                    opinion.refutations["linearizable"] = "no order explains the clients' answers"
                elif verdict != "Ok":
                    opinion.doubts.append("the history is too hard for porcupine")
        return opinions

    def judge_batch(self, seeds: range) -> list[Opinion]:
        """Keeps the files of the disagreements, and removes all others."""
        name = Path(self.engine).stem or "native"
        folder = Path(tempfile.mkdtemp(prefix=f"{name}_{seeds[0]}_", dir=self.work))
        for seed in seeds:
            (folder / f"seed_{seed}.scenario").write_text(
                scenario_of(seed, ENGINES.get(name, Abilities())), "utf-8")
        opinions = self.judge_folder(folder, folder / "out")
        if len(opinions) != len(seeds):
            raise RuntimeError(f"some scenarios in {folder} have left no trace")
        for opinion in opinions:
            if not (opinion.is_missed or opinion.is_unconfirmed):
                opinion.scenario.unlink()
                opinion.trace.unlink()
        return opinions

    def judge_seeds(self, seeds: range, jobs: int = 1) -> Iterator[Opinion]:
        batches = [seeds[i:i + SEEDS_IN_BATCH] for i in range(0, len(seeds), SEEDS_IN_BATCH)]
        with ProcessPoolExecutor(jobs) as pool:
            for opinions in pool.map(self.judge_batch, batches):
                yield from opinions


def report(opinions: Iterator[Opinion]) -> bool:
    """Prints the disagreements and the counts.  True: some run was judged, and none was missed."""
    results: Counter[str] = Counter()
    unconfirmed = defaultdict(list)
    missed = 0
    for opinion in opinions:
        results["violation" if opinion.violation else opinion.result] += 1
        if opinion.is_missed:
            missed += 1
            print(opinion, flush=True)
        elif opinion.is_unconfirmed:
            unconfirmed[opinion.violation].append(opinion.scenario)
    for kind, paths in sorted(unconfirmed.items()):
        print(f"{len(paths)} that only Wavetank sees: {kind}")
        print("".join(f"  {path}\n" for path in paths[:EXAMPLES_SHOWN]), end="")
    counts = ", ".join(f"{n} {result}" for result, n in results.most_common())
    print(f"{sum(results.values())} runs: {counts}. Wavetank has missed {missed}, "
          f"and only Wavetank sees {sum(map(len, unconfirmed.values()))}.")
    return results["passed"] + results["violation"] > 0 and not missed


def seed_range(text: str) -> range:
    first, last = text.split("..")
    return range(int(first), int(last) + 1)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("wavetank", help="the program")
    parser.add_argument("--engine", default="", help="as for `wavetank run` (default: the core)")
    parser.add_argument("--seeds", type=seed_range, default="1..1000", metavar="A..B")
    parser.add_argument("--scenarios", type=Path, help="judge this file or folder, and no seeds")
    parser.add_argument("--jobs", type=int, default=os.cpu_count())
    parser.add_argument("--work", type=Path, help="default: a new temporary folder")
    args = parser.parse_args()
    work = args.work or Path(tempfile.mkdtemp(prefix="second_opinion_"))
    work.mkdir(parents=True, exist_ok=True)
    comparison = Comparison(args.wavetank, work, args.engine, build_porcupine(work))
    if not comparison.porcupine:
        print("skipped: the clients' histories, because Go is not installed")
    if args.scenarios:
        out = Path(tempfile.mkdtemp(dir=work))
        return not report(iter(comparison.judge_folder(args.scenarios, out)))
    return not report(comparison.judge_seeds(args.seeds, args.jobs))


if __name__ == "__main__":
    sys.exit(main())
