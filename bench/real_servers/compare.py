#!/usr/bin/env python3
"""Compares the outages and catch-ups that Wavetank predicts with those of real servers.

    compare.py predict >predicted.csv             needs $WAVETANK and `tools/engines etcd hashicorp`
    compare.py measure RIG [FAULT…] >real.csv     needs root, iproute2 and nftables
    compare.py score PREDICTED REAL               exits with 1 if too few medians agree

The two files beside this one hold the published figures. RIG is built from rig/, and `measure`
stages the scored faults unless others are named. The real trials of the other faults had three
times the load, and those of etcd went through its gRPC interface.
"""

import csv
import json
import statistics
import subprocess
import sys
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
sys.path.append(str(ROOT))
from bench.figure_record import record  # noqa: E402
from bench.measured import measured  # noqa: E402
from bench.real_servers.staged_faults import SCORED, Fault  # noqa: E402

HEADER = "system,fault,measure,values_ms"
MEASURES = "outage", "catch_up"
ENGINES = {"etcd": "etcd.so", "hashicorp": "hashicorp"}
SEEDS, TRIALS, SIDE_BY_SIDE, ATTEMPTS_MAX = 21, 11, 12, 5
CLOSE_MS, CLOSE_SHARE = 150, 0.2


@dataclass(frozen=True)
class Pair:
    """Two medians in ms."""

    system: str
    fault: Fault
    measure: str
    predicted: float
    real: float

    @property
    def is_scored(self) -> bool:
        return self.fault.name in SCORED[self.system]

    @property
    def is_close(self) -> bool:
        return abs(self.predicted - self.real) <= max(CLOSE_MS, CLOSE_SHARE * self.real)

    def is_within(self, factor: float) -> bool:
        return self.is_close or self.real / factor <= self.predicted <= self.real * factor


def medians(path: Path) -> dict[tuple[str, str, str], float]:
    _, *rows = csv.reader(path.read_text("utf-8").splitlines())
    return {(s, f, m): statistics.median(map(float, values.split())) for s, f, m, values in rows}


def pairs(predicted: Path = HERE / "predicted.csv", real: Path = HERE / "real.csv") -> list[Pair]:
    """Two medians below 150 ms agree in any case, and do not count."""
    ours = medians(predicted)
    found = [Pair(s, Fault(f), m, ours[s, f, m], ms) for (s, f, m), ms in medians(real).items()]
    return [pair for pair in found if max(pair.predicted, pair.real) > CLOSE_MS]


def print_values(system: str, fault: str, values: dict[str, list[float]]) -> None:
    for name in filter(values.get, MEASURES):
        print(system, fault, name, " ".join(f"{ms:.0f}" for ms in sorted(values[name])), sep=",")


def simulated(system: str, fault: str, seeds: int = SEEDS) -> dict[str, list[float]]:
    """Uses the settings of the manual's example. A documented bug of hashicorp/raft fails runs."""
    example = (ROOT / f"docs/examples/real_{system}.scenario").read_text("utf-8")
    scenario = example.partition("\nsection ")[0] + "\n" + Fault(fault).section()
    engine = f"--engine={ROOT}/build/engines/{ENGINES[system]}"
    return measured(scenario, seeds, engine, may_fail=system == "hashicorp")


def predict() -> None:
    known = [key[:2] for key in medians(HERE / "real.csv")]
    for system, fault in sorted({*known, *((s, f) for s in SCORED for f in SCORED[s])}):
        print_values(system, fault, simulated(system, fault))


def measure(rig: Path, faults: Sequence[str]) -> None:
    kinds = [(system, fault) for system in SCORED for fault in faults or SCORED[system]]

    def run(number: int) -> dict[str, float]:
        time.sleep(2 * number if number < SIDE_BY_SIDE else 0)
        command = ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child"]
        command += [sys.executable, "-B", f"{HERE}/trial.py", str(rig), *kinds[number % len(kinds)]]
        for _ in range(ATTEMPTS_MAX):
            if values := json.loads(subprocess.check_output(command, timeout=180)):
                return dict(values)
            print("a late trial is repeated:", *command[-2:], file=sys.stderr)
        sys.exit("the machine is too busy")

    with ThreadPoolExecutor(SIDE_BY_SIDE) as pool:
        trials = list(pool.map(run, range(TRIALS * len(kinds))))
    for number, kind in enumerate(kinds):
        own = trials[number :: len(kinds)]
        print_values(*kind, {name: [trial[name] for trial in own] for name in own[0]})


def score(found: Sequence[Pair]) -> bool:
    for p in found:
        notes = ["scored"] * p.is_scored + ["MISS"] * (not p.is_close)
        print(f"{p.system:10}{p.fault.name:13}{p.measure:9}{p.predicted:7.0f}{p.real:7.0f}", *notes)
        if p.is_scored and p.fault.kind == "leader":
            cells = (f"{ms / 1000:.1f} s" for ms in (p.predicted, p.real))
            record(f"cut-leader.{p.system}-{p.measure}", *cells)
    cuts = [p for p in found if p.is_scored and p.fault.kind != "loss"]
    lossy = [p for p in found if p.is_scored and p.fault.kind == "loss" and p.measure == "outage"]
    rows = [(system, 0.6, [p.is_close for p in cuts if p.system == system]) for system in SCORED]
    rows += [("both", 0.85, [p.is_within(2) for p in cuts])]
    rows += [("loss", 1, [p.is_within(3) for p in lossy])]
    for name, share, hits in rows:
        print(f"{name}: {sum(hits)} of {len(hits)}; {share:.0%} are required")
        record(f"real-servers.{name}", f"{sum(hits)} of {len(hits)}")
    return all(hits and sum(hits) >= share * len(hits) for _, share, hits in rows)


def main() -> int:
    step, *rest = sys.argv[1:] or [""]
    if step == "predict" and not rest:
        print(HEADER)
        predict()
    elif step == "measure" and rest:
        print(HEADER)
        measure(Path(rest[0]).resolve(), rest[1:])
    elif step == "score" and len(rest) == 2:
        return not score(pairs(*map(Path, rest)))
    else:
        print(__doc__)
        return 0 if "--help" in sys.argv else 2
    return 0


if __name__ == "__main__":
    sys.exit(main())
