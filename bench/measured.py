"""Runs `wavetank run --measure`, and reads its values."""

import csv
import os
import subprocess
import tempfile
from pathlib import Path


def measured(
    scenario: str, seeds: int, *options: str, may_fail: bool = False
) -> dict[str, list[float]]:
    """The values of each measure, by seed.  The scenario's one `await` is called "await"."""
    values: dict[str, list[float]] = {}
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "x.scenario").write_text(scenario, "utf-8")
        command = [os.environ["WAVETANK"], "run", "--measure", f"--seeds=1..{seeds}", *options]
        command.append("x.scenario")
        done = subprocess.run(command, cwd=folder, stdout=subprocess.PIPE, check=False)
        if done.returncode != 1 or not may_fail:
            done.check_returncode()
        with open(f"{folder}/out/measures/x.csv", encoding="utf-8") as file:
            for row in csv.DictReader(file):
                values.setdefault(row["measure"].split(":")[0], []).append(float(row["value"]))
    return values
