#!/usr/bin/env python3
"""Compares `wavetank import` with `grep -c -i raft` on a large log of mostly unrelated lines.

    bench/log_speed.py [--megabytes N] [--rounds N] WAVETANK

The runs alternate, and each figure is the median CPU time. It fails if the import takes more than
5 times as long as grep in either locale."""

import argparse
import json
import os
import random
import statistics
import subprocess
import sys
import tempfile
from datetime import datetime, timedelta
from pathlib import Path

from figure_record import record, rounded

RATIO_MAX = 5
LINES_PER_ELECTION = 10_000
UNRELATED = {  # with their shares in percent
    "apply request took too long": 40,
    "finished scheduled compaction": 20,
    "failed to read from the client connection": 19,
    "received a range request": 19,
    "trace: agreement among raft nodes before linearized reading": 2,
}


def line(style: str, message: str, fields: dict[str, str]) -> str:
    """One line of the log, with a placeholder for its time."""
    if style == "text":
        return f"TIME INFO: {message} {' '.join(f'{k}={v}' for k, v in fields.items())}\n"
    record = {"level": "info", "ts": "TIME", "caller": "server/util.go:170", "msg": message}
    return json.dumps(record | fields, separators=(",", ":")) + "\n"


def write_log(path: Path, style: str, size: int) -> int:
    """Returns the number of elections."""
    rng = random.Random(1)
    noise = "".join(
        line(style, message, {"took": f"{rng.random():.6f}s", "key": rng.randbytes(12).hex()})
        for message in rng.choices(list(UNRELATED), list(UNRELATED.values()), k=LINES_PER_ELECTION)
    )
    term = 0
    with path.open("w", encoding="utf-8") as log:
        while log.tell() < size:
            term += 1
            time = datetime.fromisoformat("2025-03-01T00:00:00+00:00") + timedelta(minutes=term)
            election = "".join(
                line(style, f"{'abc'[(term + i) % 3] * 16} became {role} at term {term}", {})
                for i, role in enumerate(["candidate", "follower", "follower", "leader"])
            )
            log.write((election + noise).replace("TIME", time.isoformat(timespec="milliseconds")))
    return term


def measure(command: list[str], locale: str, output: Path) -> float:
    """Returns CPU seconds. The output goes to a file, because grep stops early for /dev/null."""
    before = os.times()
    with output.open("wb") as stdout:
        subprocess.run(command, stdout=stdout, env=os.environ | {"LC_ALL": locale}, check=True)
    after = os.times()
    return (
        after.children_user + after.children_system - before.children_user - before.children_system
    )


def compare(program: str, folder: Path, style: str, size: int, rounds: int) -> bool:
    """Prints the figures of one log, and returns whether they meet the target."""
    log, output = folder / "big.log", folder / "output"
    elections = write_log(log, style, size)
    grep = ["grep", "-c", "-i", "raft", str(log)]
    ours = [program, "import", "--json", str(log), "--out", str(folder / "big.trace.jsonl")]
    runs = [(grep, "C"), (grep, "C.UTF-8"), (ours, "C")]
    samples = [[measure(*run, output) for run in runs] for _ in range(rounds)]
    in_c, in_utf8, seconds = (statistics.median(x) for x in zip(*samples, strict=False))
    found = len(json.loads(output.read_bytes())["leaderships"])
    print(
        f"{style}: import {seconds:.2f} s, {found} of {elections} elections; "
        f"grep {in_c:.2f} s in C ({seconds / in_c:.1f}x), "
        f"{in_utf8:.2f} s in C.UTF-8 ({seconds / in_utf8:.1f}x)"
    )
    if style == "json":
        record("speeds.import", f"{rounded(seconds)} s")
    return found == elections and seconds <= RATIO_MAX * min(in_c, in_utf8)


def main() -> int:
    """Returns the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--megabytes", type=int, default=1000)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("wavetank")
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        met = [
            compare(args.wavetank, Path(folder), style, args.megabytes * 10**6, args.rounds)
            for style in ("json", "text")
        ]
    return 0 if all(met) else 1


if __name__ == "__main__":
    sys.exit(main())
