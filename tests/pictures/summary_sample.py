"""Checks the summaries of random runs by summary_rules.py and summary_formats.py.

summary_sample.py build/wavetank 1 1000 [--engine build/engines/etcd.so]
"""

import argparse
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))
from random_scenarios import with_writes
from summary_formats import differences
from summary_rules import audit, printed_rows


def check_run(program, folder, seed, engine=None):
    """Returns the broken rules, and how often each was applied.  A run that fails has none."""
    Path(folder, "a.scenario").write_text(with_writes(seed, engine or "native").text(), "utf-8")
    formats = ["--summary", "--text", "--svg", "--mermaid", "--plantuml"]
    formats += [[], ["--for", "slide"], [], ["--for", "paper"]][seed % 4]
    command = [program, "run", *formats, "--engine", engine or "native", "a.scenario"]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    if not done.stdout.startswith("passed"):
        # The libraries have known violations, and Raft need not survive a damaged disk.
        may_fail = engine or "corrupt disk" in Path(folder, "a.scenario").read_text("utf-8")
        is_verdict = may_fail and printed_rows(done.stdout)
        return [] if is_verdict else [done.stdout[:300] + done.stderr], Counter(["left out"])
    rows = printed_rows(done.stdout)
    wrong, checked = audit(Path(folder, "out/json/a.trace.jsonl"), rows)
    wrong += differences(Path(folder, "out/summary/a.svg"), rows)
    return wrong, checked + Counter(runs=1, rows=len(rows))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("seed", type=int, help="of the first run")
    parser.add_argument("runs", type=int)
    parser.add_argument("--engine", type=Path)
    args = parser.parse_args()
    engine = args.engine and str(args.engine.resolve())
    total = Counter()
    with tempfile.TemporaryDirectory() as folder:
        for seed in range(args.seed, args.seed + 2 * args.runs):
            wrong, checked = check_run(args.program.resolve(), folder, seed, engine)
            total += checked + Counter({"false summaries": int(bool(wrong))})
            for problem in wrong[:2]:
                print(f"seed {seed}: {problem}", flush=True)
            if total["runs"] == args.runs:
                break
    print(dict(sorted(total.items())))
    print(f"{total['false summaries']} of {total['runs']} summaries break a rule")
    return total["false summaries"] > 0 or total["runs"] < args.runs


if __name__ == "__main__":
    sys.exit(main())
