"""cut_logs.py - less input never says more: cuts the captured logs, and compares the reports."""

import json
import subprocess
from pathlib import Path
from typing import NamedTuple

CAPTURED = Path(__file__).parent / "captured"
CLUSTERS = sorted(path.name.removesuffix("-s1.log") for path in CAPTURED.glob("*-s1.log"))
WIDTHS = range(40, 400)

Files = dict[str, list[str]]


class Cut(NamedTuple):
    file: str
    kind: str  # "start", "end" or "width"
    place: int


def files_of(cluster: str) -> Files:
    return {
        f"s{i}.log": (CAPTURED / f"{cluster}-s{i}.log").read_text().splitlines() for i in (1, 2, 3)
    }


def all_cuts(files: Files) -> list[Cut]:
    cuts = []
    for name, lines in files.items():
        cuts += [Cut(name, kind, i) for kind in ("start", "end") for i in range(1, len(lines))]
        cuts += [Cut(name, "width", width) for width in WIDTHS if width < max(map(len, lines))]
    return cuts


def shortened(lines: list[str], cut: Cut) -> list[str]:
    if cut.kind == "width":
        return [line[: cut.place] for line in lines]
    return lines[cut.place :] if cut.kind == "start" else lines[: cut.place]


def report_of(program: str, folder: Path, files: Files) -> dict:
    for name, lines in files.items():
        (folder / name).write_text("".join(line + "\n" for line in lines))
    command = [program, "import", "--json", "--out", "cut.trace.jsonl", *files]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=True)
    return json.loads(done.stdout)


def additions(whole: dict, part: dict) -> list[str]:
    found = []
    words = {word for server in whole["servers"] for word in server["aliases"]}
    named = part["servers"] + part["unmatched_names"]
    found += [f"the name {w}" for x in named for w in x["aliases"] if w not in words]
    if len(part["servers"]) > len(whole["servers"]):
        found.append("a server")
    terms = {x["term"] for x in whole["leaderships"]}
    found += [f"term {x['term']}" for x in part["leaderships"] if x["term"] not in terms | {None}]
    if len(part["leaderships"]) > len(whole["leaderships"]):
        found.append("a leadership")
    if "Two lines conflict" in str(part["warnings"]):
        found.append("a violation")
    return found


def problems_of(program: str, folder: Path, files: Files, cuts: list[Cut]) -> list[str]:
    whole = report_of(program, folder, files)
    problems = []
    for cut in cuts:
        lines = shortened(files[cut.file], cut)
        part = report_of(program, folder, files | {cut.file: lines})
        problems += [f"{cut} adds {what}" for what in additions(whole, part)]
        both = report_of(program, folder, files | {"screen.txt": lines})
        keys = [key for key in ("servers", "leaderships", "answer") if both[key] != whole[key]]
        problems += [f"a copy with {cut} changes the {key}" for key in keys]
    return problems
