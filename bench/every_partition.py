#!/usr/bin/env python3
"""Measures what `with shape every partition` costs, and which shapes the libraries survive.

    bench/every_partition.py cost        the lesson's example, against 168 passing runs of its story
    bench/every_partition.py libraries   compares the table of docs/findings.md; BLESS=1 writes it

The second needs `tools/engines`, and prints each shape with a lasting outage.  Read those before
you publish the table.  The program is $WAVETANK, by default build/wavetank.
"""

import os
import re
import statistics
import sys
import tempfile
from pathlib import Path

from engine_speed import PROGRAM, ROOT, timed

PAIRS, RATIO_MAX = 7, 2.0
GUARDS = "pre_vote", "check_quorum"
ALL = *GUARDS, "own_timers"
LIBRARIES = [
    ("built-in Raft", "native", GUARDS),
    ("etcd raft", "build/engines/etcd.so", ALL),
    ("raft-rs", "build/engines/tikv.so", ALL),
    ("hashicorp/raft", "build/engines/hashicorp.so", ALL),
    ("MicroRaft", "java @build/engines/microraft/engine", GUARDS),
    ("C-Raft", "build/engines/craft.so", GUARDS),
    ("openraft", "build/engines/openraft.so", ("pre_vote", "own_timers")),
]
FAMILIES = [(5, "partition"), (3, "cut")]
STORY = """option election_timeout 1s..2s
option heartbeat 100ms
await leader within 30s
advance 500ms
load shop "add 1" every 500ms
advance 600ms
cut $shape
advance 20s
expect outage at most 15s
"""


def cost(folder: Path) -> bool:
    lesson = (ROOT / "docs/tutorial/every_partition.md").read_text("utf-8")
    example = lesson.split("```scenario\n")[1].split("```")[0]
    seeds = " ".join(map(str, range(1, 85)))
    plain = re.sub("with shape .*", f"with seed {seeds}", example)
    (folder / "shapes.scenario").write_text(example, "utf-8")
    (folder / "plain.scenario").write_text(plain.replace("$shape", "n1 <-> n2 n3"), "utf-8")
    ratios = [
        timed([PROGRAM, "run", "shapes.scenario"], folder, (1,)).cpu_s
        / timed([PROGRAM, "run", "plain.scenario"], folder, (0,)).cpu_s
        for _ in range(PAIRS)
    ]
    ratio = statistics.median(ratios)
    print(f"{ratio:.2f} times the CPU time ({min(ratios):.2f} to {max(ratios):.2f})")
    return ratio <= RATIO_MAX


def survived(path: Path, engine: str) -> str:
    command = [PROGRAM, "run", "--tap", "--no-trace", "--engine", engine, str(path)]
    results = re.findall(r"(?m)^(ok|not ok) \d+ - (.*)", timed(command, ROOT, (0, 1)).output)
    for result, name in results:
        if "# SKIP" in name:
            sys.exit(f"{engine}: {name}")
        if result != "ok":
            print(f"{engine}: {name}", flush=True)
    return f"{sum(result == 'ok' for result, _ in results)}/{len(results)}"


def libraries(folder: Path) -> bool:
    rows = ""
    for name, engine, options in LIBRARIES:
        cells = [name, ", ".join(f"`{option}`" for option in options)]
        for nodes, family in FAMILIES:
            lines = [f"cluster {nodes}", f"with shape every {family} leaving a majority"]
            lines += [f"option {x} on" if x in GUARDS else f'option modes "{x}"' for x in options]
            path = folder / f"every_{family}.scenario"
            path.write_text("\n".join([*lines, STORY]), "utf-8")
            cells.append(survived(path, engine))
        rows += f"| {' | '.join(cells)} |\n"
    print(rows, end="")
    page = ROOT / "docs/findings.md"
    if os.environ.get("BLESS"):
        table = re.compile(r"(## Every partition\n[\s\S]*?---\|\n)(?:\|.*\n)*")
        page.write_text(table.sub(lambda m: m[1] + rows, page.read_text("utf-8")), "utf-8")
    return rows in page.read_text("utf-8")


def main() -> None:
    parts = {"cost": cost, "libraries": libraries}
    if len(sys.argv) != 2 or sys.argv[1] not in parts:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as folder:
        sys.exit(0 if parts[sys.argv[1]](Path(folder)) else 1)


if __name__ == "__main__":
    main()
