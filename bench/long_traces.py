#!/usr/bin/env python3
"""Measures the CPU time and peak memory of work on long traces.

    bench/long_traces.py [--rounds N] [--scale N] WAVETANK [OTHER_WAVETANK]

With two programs, their runs alternate. The last program writes the inputs, so name the older
one last. Each figure is the median of the rounds."""

import argparse
import json
import os
import statistics
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import NamedTuple

from figure_record import record, rounded

ROOT = Path(__file__).resolve().parents[1]
SEARCHES = 5
SERVERS = ["n1", "n2", "n3"]
PARTS = [f"{server}.jsonl" for server in SERVERS]


class Usage(NamedTuple):
    """What one process has used."""

    cpu_s: float
    peak_bytes: int


def measure(*command: str, keys: str = "") -> Usage:
    """Runs a command that must succeed. The peak includes this script's own few megabytes."""
    Path("keys").write_text(keys, "utf-8")
    with open("keys", "rb") as stdin:
        child = subprocess.Popen(command, stdin=stdin, stdout=subprocess.DEVNULL)
    _, status, used = os.wait4(child.pid, 0)
    child.returncode = os.waitstatus_to_exitcode(status)
    if child.returncode:
        raise SystemExit(f"{' '.join(command)}: exit code {child.returncode}")
    unit = 1 if os.uname().sysname == "Darwin" else 1024
    return Usage(used.ru_utime + used.ru_stime, used.ru_maxrss * unit)


def write_trace(program: str, name: str, commands: int) -> int:
    """Writes a trace of a loop of commands, and returns its number of events."""
    Path(f"{name}.scenario").write_text(
        f'cluster 3\nelect n1\nrepeat {commands}\npropose n1 "add 1"\nsettle\nend\n', "utf-8"
    )
    measure(program, "run", "-q", f"{name}.scenario")
    return int(json.loads(Path(f"out/metadata/{name}.json").read_bytes())["event_count"])


def write_recordings(trace: str) -> None:
    """Splits a trace into the smallest files that its servers could have recorded."""
    fields = {
        "term": ["to"],
        "vote": ["candidate"],
        "role": ["to"],
        "append": ["entries"],
        "commit": ["to"],
        "apply": ["to"],
        "deliver": ["id"],
        "send": ["id", "to", "type", "granted", "ok", "match"],
    }
    with ExitStack() as stack, open(trace, encoding="utf-8") as lines:
        files = {}
        for server, part in zip(SERVERS, PARTS, strict=False):
            files[server] = stack.enter_context(open(part, "w", encoding="utf-8"))
            header = {"format": "wavetank-trace/1", "node": server, "nodes": SERVERS}
            print(json.dumps(header), file=files[server])
        for event in map(json.loads, lines):
            if event.get("kind") in fields:
                own = {key: event[key] for key in ("kind", *fields[event["kind"]]) if key in event}
                own["at_us"] = 1_700_000_000_000_000 + event["seq"]
                print(json.dumps(own, separators=(",", ":")), file=files[event["node"]])


def step_back_ms(program: str, trace: str) -> float:
    """Takes more steps until their time stands out from that of opening the trace."""
    opening = measure(program, "replay", "--step", trace, keys=">\n").cpu_s
    steps = 80
    while True:
        keys = ">\n" + "p\n" * steps
        extra = measure(program, "replay", "--step", trace, keys=keys).cpu_s - opening
        if extra > opening / 2 or steps >= 8000:
            return extra / steps * 1000
        steps *= 100


def figures(
    program: str, events: dict[str, int], lengths: list[int]
) -> Iterator[tuple[str, float]]:
    """Yields each figure with its label, as soon as it is measured."""
    for label, command in (("check", ["check", "-q"]), ("open", ["replay", "--at", "1"])):
        used = measure(program, *command, "out/json/long.trace.jsonl")
        yield f"{label} {events['long']} events: µs per event", used.cpu_s * 1e6 / events["long"]
        yield f"{label}: bytes per event", used.peak_bytes / events["long"]
    debugger = (program, "replay", "--step", "out/json/long.trace.jsonl")
    opening = measure(*debugger).cpu_s
    can_search = b":until" in subprocess.check_output([program, "replay", "--help"])
    for condition in ("leader n2", "logs equal and n1 term 9", "sent AppendEntries term 9"):
        keys = f":until {condition}\n" * SEARCHES
        total = measure(*debugger, keys=keys).cpu_s if can_search else float("nan")
        yield f":until {condition} / opening", (total - opening) / SEARCHES / opening
    for name, count in events.items():
        yield (
            f"step back at event {count}: ms",
            step_back_ms(program, f"out/json/{name}.trace.jsonl"),
        )
    for command, inputs in ((["merge", "-q"], PARTS), (["check", "-q"], ["recording.jsonl"])):
        used = measure(program, *command, *inputs)
        size = sum(map(os.path.getsize, inputs))
        yield f"{command[0]} {size >> 20} MiB of recordings: s", used.cpu_s
        yield f"{command[0]}: memory / file size", used.peak_bytes / size
    for length in lengths:
        used = measure(program, "run", "-q", "--svg", f"section{length}.scenario")
        yield f"run --svg, one section of {length} commands: s", used.cpu_s
    small = str(ROOT / "scenarios/partitions/bridge.scenario")
    yield (
        "run one small scenario: ms",
        1000 * statistics.median(measure(program, "run", "-q", small).cpu_s for _ in range(21)),
    )


def main() -> None:
    """Writes the inputs, measures, and prints a column for each program."""
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("programs", nargs="+", type=os.path.abspath)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--scale", type=int, default=1, help="do 1/N of the work")
    options = parser.parse_args()
    os.environ["WAVETANK_FEATURES"] = str(ROOT / "features")
    results: dict[str, list[list[float]]] = {}
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        events = {
            name: write_trace(options.programs[-1], name, commands // options.scale)
            for name, commands in (("short", 3700), ("long", 37000))
        }
        write_recordings("out/json/long.trace.jsonl")
        measure(options.programs[-1], "merge", "-q", "-o", "recording.jsonl", *PARTS)
        lengths = [length // options.scale for length in (5000, 10000, 20000)]
        for length in lengths:
            commands = "".join(f'propose n1 "add {i}"\nsettle\n' for i in range(length))
            Path(f"section{length}.scenario").write_text(
                "cluster 3\nelect n1\n" + commands, "utf-8"
            )
        for _ in range(options.rounds):
            columns = (figures(program, events, lengths) for program in options.programs)
            for row in zip(*columns, strict=True):
                results.setdefault(row[0][0], []).append([figure for _, figure in row])
    for label, rounds in results.items():
        medians = map(statistics.median, zip(*rounds, strict=True))
        print(f"{label:50}", *(f"{median:10.2f}" for median in medians))
    # Microseconds and bytes for one event are seconds and megabytes for a million.
    seconds, megabytes = (
        rounded(statistics.median(row[0] for row in results[label]))
        for label in (f"open {events['long']} events: µs per event", "open: bytes per event")
    )
    record("speeds.long-trace", f"{seconds} s and {megabytes} MB")


if __name__ == "__main__":
    main()
