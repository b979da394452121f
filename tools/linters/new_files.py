"""Finds the files that the linters check: all but the old and the frozen ones.

The old files are in a committed list, because a shallow clone has no history that could tell."""

import subprocess
from pathlib import Path

OLD_FILES = Path("tools/linters/old_files.txt")
FROZEN = "tests/compat/frozen/"


def new_files() -> list[str]:
    """Returns the committed, staged and untracked files that are new."""
    old = set(OLD_FILES.read_text("utf-8").splitlines()) if OLD_FILES.exists() else set()
    command = ["git", "-c", f"safe.directory={Path.cwd()}", "ls-files", "-z", "--cached",
               "--others", "--exclude-standard"]
    listing = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    present = set(listing.split("\0"))
    files = (p for p in present - old if Path(p).is_file() and not Path(p).is_symlink())
    return sorted(p for p in files if not p.startswith(FROZEN))
