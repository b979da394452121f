#!/usr/bin/env python3
"""Measures whether the search finds a store that saves its four files in a wrong order.

    bench/library_bugs/sync_orders.py                      all 24 orders
    bench/library_bugs/sync_orders.py SLNC --first 5001    one order, from another seed on

tests/hosting/order_labels.py says which orders are safe. Those must have no finding in 2,000 runs.
Nine in ten of the others must be found within 500 runs.

The program is $WAVETANK, by default build-release/wavetank. Needs Linux and a C compiler.
"""

import argparse
import json
import os
import subprocess
import tempfile
from pathlib import Path

from detection import exit_with
from edited_library import ENGINES, ROOT, BenchmarkError
from races import report

from bench.figure_record import record
from tests.hosting.order_labels import ORDERS

SAFE_RUNS, UNSAFE_RUNS, BATCH_RUNS, FOUND_SHARE_MIN = 2000, 500, 20, 0.9


def build(folder: str) -> Path:
    engine = Path(folder, "orders.so")
    sources = ROOT / "tests/engines/own_files/orders/order_store.c", ENGINES / "new/c/raft.c"
    flags = "-O1", "-shared", "-fPIC", f"-I{ROOT}", "-Wl,--wrap=fsync,--wrap=fdatasync"
    subprocess.run(["cc", *flags, "-o", engine, *sources], check=True)
    return engine


def has_finding(engine: Path, order: str, first: int, runs: int) -> bool:
    program = os.environ.get("WAVETANK", str(ROOT / "build-release/wavetank"))
    command = [program, "fuzz", "-j1", "--json", f"--engine={engine}",
               f"--seeds={first}..{first + runs - 1}", f"--found={engine.parent / order}"]
    done = subprocess.run(command, capture_output=True, text=True, check=False,
                          env={**os.environ, "ORDER": order})
    if done.returncode not in (0, 1) or json.loads(done.stdout.splitlines()[-1])["runs"] != runs:
        raise BenchmarkError(f"{' '.join(command)} has failed:\n{done.stderr}")
    return done.returncode == 1


def is_found(engine: Path, order: str, first: int) -> bool:
    for runs in range(0, UNSAFE_RUNS, BATCH_RUNS):
        if has_finding(engine, order, first + runs, BATCH_RUNS):
            return report(True, f"{order} is found within {runs + BATCH_RUNS} runs")
    return report(False, f"{order} is not found in {UNSAFE_RUNS} runs")


def main() -> bool:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("orders", nargs="*", metavar="ORDER", help="measure only these")
    parser.add_argument("--first", type=int, default=1, metavar="SEED", help="the first seed")
    options = parser.parse_args()
    if set(options.orders) - set(ORDERS):
        parser.error("an order has each of the letters S, N, L and C once")
    orders = options.orders or list(ORDERS)
    with tempfile.TemporaryDirectory() as folder:
        engine = build(folder)
        found = [is_found(engine, order, options.first) for order in orders if ORDERS[order]]
        clean = [report(not has_finding(engine, order, options.first, SAFE_RUNS),
                        f"{order} is safe, and must pass {SAFE_RUNS} runs")
                 for order in orders if not ORDERS[order]]
    record("bugs.sync-orders", f"{sum(found)} of {len(found)}")
    return report(sum(found) >= FOUND_SHARE_MIN * len(found),
                  f"{sum(found)} of {len(found)} unsafe orders are found") and all(clean)


if __name__ == "__main__":
    exit_with(main)
