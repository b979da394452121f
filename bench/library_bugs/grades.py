#!/usr/bin/env python3
"""Grades the stored findings of the six libraries that miss a goal.

They are true bugs, so most of them must be an `outage` or `stuck`.  The program is $WAVETANK, by
default build-release/wavetank.  Needs the libraries of `tools/engines`.
"""

import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT), str(ROOT / "tests/support")]

from tests.support.recorded_causes import RECORD, failing_form, files_of  # noqa: E402

ENGINES = {
    "craft": "{}/craft.so",
    "etcd": "{}/etcd",
    "hashicorp": "{}/hashicorp",
    "microraft": "java @{}/microraft/engine",
    "openraft": "{}/openraft.so",
    "tikv": "{}/tikv.so",
}
MISSED_GOAL = re.compile(
    "no progress|slow recovery|request refused|change without effect|leader deposed"
    "|failed request|needless election"
)
REQUIRED_PERCENT = 90


def fuzz(program: Path, folder: str, *words: str) -> str:
    command = [str(program), "fuzz", "--json", *words]
    return subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False).stdout


def grade_of(program: Path, engine: str, text: str) -> str:
    """A file of --known that records another cause is a finding, and a merge shrinks nothing."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "x.scenario").write_text(RECORD.sub("# Cause for --known: no", text), "utf-8")
        fuzz(program, folder, "--seeds=1..1", "--shard=1/1", "--found=shard")
        output = fuzz(program, folder, "--merge", "shard", "--known=x.scenario", "--engine", engine)
    return str(json.loads(output.splitlines()[0]).get("grade", "none"))


def grades_of(program: Path, library: str) -> dict[str, str]:
    engine = ENGINES[library].format(shlex.quote(str(ROOT / "build/engines")))
    texts = {path.stem: failing_form(path) for path in files_of(library)}
    return {
        f"{library}/{name}": grade_of(program, engine, text)
        for name, text in texts.items()
        if MISSED_GOAL.match(RECORD.findall(text)[0][1])
    }


def main() -> int:
    program = Path(os.environ.get("WAVETANK", ROOT / "build-release/wavetank")).resolve()
    grades: dict[str, str] = {}
    for library in sys.argv[1:] or ENGINES:
        grades |= grades_of(program, library)
    for name, grade in grades.items():
        print(f"{grade:10}{name}")
    lasting = sum(grade in ("outage", "stuck") for grade in grades.values())
    print(f"{lasting} of {len(grades)} are an outage or stuck; {REQUIRED_PERCENT}% must be")
    return 0 if 100 * lasting >= REQUIRED_PERCENT * len(grades) > 0 else 1


if __name__ == "__main__":
    sys.exit(main())
