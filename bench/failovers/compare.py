"""Compares simulated failovers with those of real servers.  tests/long/failovers runs this."""

from __future__ import annotations

import statistics
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT))
from bench.failovers import real_etcd  # noqa: E402
from bench.failovers.real_etcd import Failover  # noqa: E402
from bench.figure_record import record  # noqa: E402
from bench.measured import measured  # noqa: E402

FAILOVERS = 300
TOLERANCE = 0.1


def real_hashicorp(count: int) -> list[Failover]:
    command = ["go", "run", "-C", f"{ROOT}/bench/failovers/hashicorp", ".", f"-failovers={count}"]
    lines = subprocess.check_output(command, text=True).splitlines()
    return [(float(ms), int(terms)) for ms, terms in map(str.split, lines)]


def simulated(engine: str, *options: str) -> list[Failover]:
    scenario = (ROOT / "docs/examples/failover.scenario").read_text("utf-8")
    values = measured(scenario, FAILOVERS, f"--engine={ROOT}/build/engines/{engine}", *options)
    return [(ms, int(values["elections"][i])) for i, ms in enumerate(values["await"])]


def report(name: str, failovers: list[Failover]) -> list[float]:
    """Returns the median and p90."""
    times = [ms for ms, _ in failovers]
    figures = [statistics.median(times), statistics.quantiles(times, n=10)[-1]]
    cells = [f"{ms:,.0f}" for ms in (*figures, max(times))]
    cells.append(f"{sum(terms > 1 for _, terms in failovers)} of {len(failovers)}")
    print(name, *cells, sep="\t", flush=True)
    record(f"failovers.{name}", *cells)
    return figures


def main() -> int:
    with ThreadPoolExecutor() as pool:  # both mostly sleep
        real = [pool.submit(each, FAILOVERS) for each in (real_etcd.failovers, real_hashicorp)]
    pairs = [
        (report("real-etcd", real[0].result()), report("etcd", simulated("etcd.so"))),
        (report("real-hashicorp", real[1].result()), report("hashicorp", simulated("hashicorp"))),
    ]
    report("hashicorp-our-timers", simulated("hashicorp", "--option=modes="))
    return any(abs(ours[i] / theirs[i] - 1) > TOLERANCE for theirs, ours in pairs for i in range(2))


if __name__ == "__main__":
    sys.exit(main())
