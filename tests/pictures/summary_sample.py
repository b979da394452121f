"""Checks the summaries of random runs by summary_rules.py and summary_formats.py.

summary_sample.py build/wavetank 1 1000 [--engine build/engines/etcd.so]
"""

import argparse
import random
import subprocess
import sys
import tempfile
from collections import Counter
from itertools import count
from pathlib import Path

from summary_formats import differences
from summary_rules import audit, printed_rows


def random_step(rng, nodes, amounts, can_all):
    one, other = rng.sample(nodes, 2)
    node = rng.choice([one, "leader"])
    mixed, border = rng.sample(nodes, len(nodes)), rng.randrange(1, len(nodes))
    fault, repair = rng.choice(
        [
            (f"partition {' '.join(mixed[:border])} | {' '.join(mixed[border:])}", "heal"),
            (f"isolate {node}", "heal"),
            ("isolate leader", "heal"),
            (f"cut {one} -> {other}", "heal"),
            (f"link {one} <-> {other} {rng.choice(['loss 40%', 'latency 20ms..60ms'])}", "heal"),
            (f"hold {one} -> {other}", f"release {one} -> {other}"),
            *[(f"crash {one}", f"restart {one}")] * 2,
            (f"pause {one}", f"resume {one}"),
            *[(f"hold disk {one}", f"release disk {one}")] * 2,
            *[(f"snapshot {node}", "")] * 2,
            (f"add {rng.choice(nodes[-2:])}", ""),
            (f"reconfigure {' '.join(mixed[:3])}" if can_all else f"add {nodes[-1]}", ""),
            (f"{rng.choice(['remove', 'timeout'])} {one}", ""),
            (f"{rng.choice(['drop', 'duplicate' if can_all else 'drop'])} leader -> {other}", ""),
            (f'read {node} "get"' + " stale" * (border % 2), ""),
            (f'section "Part {next(amounts)}"', ""),
        ]
    )
    lines = [fault]
    for _ in range(rng.choice([0, 0, 1, 1, 1, 2, 4, 4, 20])):
        client = rng.choice([*["propose leader"] * 4, f"propose {one}", "request ann"])
        lines += [f'{client} "add {next(amounts)}"', rng.choice(["", "advance 4ms"])]
    return [
        *lines,
        rng.choice(["", "", "settle", *(f"advance {ms}ms" for ms in (3, 30, 400, 700))]),
    ], repair


def random_scenario(seed, can_all=True):
    """Each write has a command of its own, by which the rules know its entries.  Without
    `can_all`, there are no joint changes and no duplicates, which hashicorp/raft cannot take."""
    rng = random.Random(seed)
    nodes = [f"n{i + 1}" for i in range(5 + seed % 3)]
    lines = [f'scenario "Run {seed}"', f"cluster {len(nodes) - 2}", f"spare {' '.join(nodes[-2:])}"]
    options = "pre_vote on", "check_quorum on", "snapshot_every 8", "disk_latency 1ms..6ms"
    lines += [f"option {option}" for option in options if rng.random() < 0.3]
    lines += [f"seed {seed}", "tolerant", "advance 600ms"]
    amounts, repairs = count(1), []
    for _ in range(rng.randint(8, 20)):
        step, repair = random_step(rng, nodes, amounts, can_all)
        lines += step
        repairs += [repair] if repair else []
        if repairs and rng.random() < 0.5:
            lines.append(repairs.pop(rng.randrange(len(repairs))))
    return "\n".join(filter(None, [*lines, *repairs, "advance 800ms"])) + "\n"


def check_run(program, folder, seed, engine=None):
    """Returns the broken rules, and how often each was applied.  A run that fails has none."""
    Path(folder, "a.scenario").write_text(
        random_scenario(seed, "hashicorp" not in (engine or "")), "utf-8"
    )
    formats = ["--summary", "--text", "--svg", "--mermaid", "--plantuml"]
    formats += [[], ["--for", "slide"], [], ["--for", "paper"]][seed % 4]
    command = [program, "run", *formats, "--engine", engine or "native", "a.scenario"]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    if not done.stdout.startswith("passed"):
        is_verdict = engine and printed_rows(done.stdout)  # the libraries have known violations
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
