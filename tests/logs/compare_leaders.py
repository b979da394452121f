"""Compares the leaders that `wavetank import` finds in logs with the true ones."""

import json
import re
import subprocess
from pathlib import Path

Leaders = set[tuple[int, str]]  # term and server
# The line of etcd or hashicorp/raft that announces a leader, up to its term.
ELECTED = re.compile(r"(became leader at term |election won: term=)\d+")


def differences(program: str, folder: Path, expected: Leaders) -> str:
    """Imports and checks the folder's SERVER.log files. Returns what is wrong, or ""."""
    logs = sorted(path.name for path in folder.glob("*.log"))
    imported, checked = (
        subprocess.run([program, *args], cwd=folder, capture_output=True, text=True, check=False)
        for args in (
            ["import", "--json", "--out", "logs.trace.jsonl", *logs],
            ["check", "logs.trace.jsonl"],
        )
    )
    if imported.returncode:
        return f"import exits with {imported.returncode}: {imported.stderr}"
    report = json.loads(imported.stdout)
    found = {(led["term"] or 0, led["server"]) for led in report["leaderships"]}
    problems = [f"missing leader: {leader}" for leader in sorted(expected - found)]
    problems += [f"false leader: {leader}" for leader in sorted(found - expected)]
    problems += [f"not understood: {sample['text']}" for sample in report["samples"]]
    if len(found) < len(report["leaderships"]):
        problems.append("a leadership is listed twice")
    if checked.returncode:
        problems.append(f"check exits with {checked.returncode}: {checked.stdout}{checked.stderr}")
    return "\n".join(problems)


def single_log_differences(program: str, folder: Path, expected: Leaders) -> str:
    """Imports each log of three or more voters alone. None of them can prove an outage."""
    problems = []
    for log in sorted(folder.glob("*.log")):
        command = [program, "import", "--json", "--out", "one.trace.jsonl", log.name]
        report = json.loads(subprocess.check_output(command, cwd=folder))
        if report["without_leader"] or report["ends_stuck"]:
            problems.append(f"{log.name}: claims an outage")
        for led in report["leaderships"]:
            winners = {server for term, server in expected if term == led["term"]}
            # The log of one server gives only the IDs of the others.
            if not winners or (log.stem in winners) == led["indirect"]:
                problems.append(f"{log.name}: false leader: {led}")
    return "\n".join(problems)


def show_that_it_can_fail(program: str, folder: Path, expected: Leaders) -> None:
    """Compares forged logs in which all leaders claim one term. Needs two servers that led."""
    forged = folder / "forged"
    forged.mkdir()
    for path in folder.glob("*.log"):
        text = path.read_text()
        # After that term, any line of a lower one would begin another cluster.
        if line := next((x for x in text.splitlines(True) if ELECTED.search(x)), None):
            (forged / path.name).write_text(ELECTED.sub(r"\g<1>9999", line))
    problems = differences(program, forged, expected)
    for wanted in ("false leader", "check exits with 1", "Election Safety"):
        if wanted not in problems:
            raise SystemExit(f"{forged}: the comparison does not report '{wanted}'\n{problems}")
    print("Forged logs fail with a false leader and a violation of Election Safety.")
