"""Remembers the inputs on which the static analyzer has found nothing.

The analyzer needs many minutes for the tree, and a fix changes one file. The time of that
file would not tell what to repeat, because a changed header can add a warning to any file that
includes it. So an input is a file with all its headers, the command, the settings and the version.
"""

import hashlib
import shutil
import subprocess
from pathlib import Path

FOLDER = Path("build-lint/analyzed")


def mark_of(command: list[str]) -> Path | None:
    """The file whose existence says that this clang-tidy command has passed on the same input.
    None: the input is unknown."""
    flags = command.index("--")
    if not shutil.which("clang"):
        return None
    whole = subprocess.run(
        ["clang", "-E", "-frewrite-includes", *command[flags + 1 :], command[flags - 1]],
        capture_output=True,
        check=False,
    )
    if whole.returncode:
        return None
    settings = [path.read_bytes() for folder in Path(command[flags - 1]).parents
                for path in folder.glob(".clang-tidy")]  # fmt: skip
    version = subprocess.check_output([command[0], "--version"])
    parts = [whole.stdout, "\0".join(command).encode(), version, *settings]
    FOLDER.mkdir(parents=True, exist_ok=True)
    return FOLDER / hashlib.sha256(b"\0".join(parts)).hexdigest()
