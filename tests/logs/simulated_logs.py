"""Imports the logs that a hosted library writes in random runs, and compares them with the traces.

Usage: simulated_logs.py WAVETANK FOLDER ENGINE RUNS

It imports all logs, each one, each pair and windows of 5 to 30 lines, and checks leaderships,
outages, quorums, endings and observations. The runs have no clock faults or membership changes.
"""

import json
import os
import random
import re
import shutil
import subprocess
import sys
from pathlib import Path

from compare_leaders import Leaders, differences, show_that_it_can_fail
from compare_truth import Tally, Truth, check_excerpts

sys.path.append(str(Path(__file__).resolve().parents[2]))
from bench.figure_record import record

FAULTS_PER_RUN = 12
FAULTS = (
    "crash leader",
    "pause leader",
    "isolate leader",
    "transfer leader -> {a}",
    "crash {a}\nrestart {a}",
    "cut {a} -> {b}",
    "timeout {a}\ntimeout {b}",
    "timeout {a}\nadvance 4ms\ncrash {a}",
    'propose leader "add 1"',
)
# hashicorp/raft waits for each write, so its engine has no slow disk.
SLOW_DISK_FAULTS = (*FAULTS, "disk {a} slow 40ms")


def random_scenario(seed: int, faults: tuple[str, ...]) -> str:
    """Returns a scenario whose faults cause many elections."""
    choose = random.Random(seed)
    nodes = [f"n{i + 1}" for i in range(choose.choice((3, 3, 4, 5)))]
    lines = [f"cluster {len(nodes)}", f"seed {seed}", "tolerant"]
    lines += [f"option pre_vote {choose.choice(('on', 'off'))}"]
    lines += choose.choice(([], ["option check_quorum on"]))
    lines += ["advance 500ms"]
    for _ in range(FAULTS_PER_RUN):
        a, b = choose.sample(nodes, 2)
        lines.append(choose.choice(faults).format(a=a, b=b))
        lines.append(f"advance {choose.choice((3, 100, 400, 700))}ms")
        if choose.choice((True, False)):
            lines += ["heal", *(f"resume {node}\nrestart {node}" for node in nodes)]
    return "\n".join(lines) + "\n"


def simulate(program: str, folder: Path, engine: str, seed: int) -> Leaders:
    """Makes one run, which writes its logs into the folder. Returns the leaders in its trace."""
    folder.mkdir(parents=True)
    faults = FAULTS if Path(engine).name == "hashicorp" else SLOW_DISK_FAULTS
    (folder / "random.scenario").write_text(random_scenario(seed, faults))
    run = subprocess.run(
        [program, "run", "--engine", engine, "random.scenario"],
        cwd=folder,
        env={**os.environ, "WAVETANK_ENGINE_LOGS": str(folder)},
        capture_output=True,
        text=True,
        check=False,
    )
    if "1 passed" not in run.stdout:
        raise SystemExit(f"{folder}: the run did not pass\n{run.stdout}{run.stderr}")
    terms: dict[str, int] = {}
    leaders: Leaders = set()
    with (folder / "out/json/random.trace.jsonl").open() as trace:
        for event in map(json.loads, trace):
            if "term" in event.get("state", {}):
                terms[event["node"]] = event["state"]["term"]
            if event.get("kind") == "role" and event["to"] == "leader":
                leaders.add((terms[event["node"]], event["node"]))
    return leaders


def main() -> None:
    """Keeps the folders of the runs that differ, and exits with 1 if there are any."""
    program, work, engine, runs = sys.argv[1:]
    leaderships = failures = 0
    forged = False
    tally = Tally()
    for seed in range(1, int(runs) + 1):
        folder = Path(work, str(seed))
        leaders = simulate(program, folder, engine, seed)
        leaderships += len(leaders)
        if seed % 2 == 0:  # most servers log at level INFO
            for log in folder.glob("*.log"):
                log.write_text(re.sub(r"(?m)^.*\[DEBUG\].*\n", "", log.read_text()))
        truth = Truth(folder / "out/json/random.trace.jsonl")
        problems = differences(program, folder, leaders)
        if problems := problems or check_excerpts(program, folder, truth, seed, tally):
            print(f"{folder}:\n{problems}")
            failures += 1
            continue
        if not forged and len({server for _, server in leaders}) > 1:
            show_that_it_can_fail(program, folder, leaders)
            forged = True
        shutil.rmtree(folder)
    print(f"{runs} runs with {leaderships} leaderships: {failures} differ")
    print(tally)
    record(f"outages.{Path(engine).name}", f"{100 * tally.proven_with_all / tally.true_us:.0f}")
    if not forged:
        raise SystemExit("no run with a change of leader has passed")
    sys.exit(failures > 0)


if __name__ == "__main__":
    main()
