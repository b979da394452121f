"""Finds the files that the linters check: those that the last release does not have."""

import subprocess
import sys
from pathlib import Path

RELEASE = "c5ea910"
FROZEN = "tests/compat/frozen/"


def git(*args: str) -> str:
    command = ["git", "-c", f"safe.directory={Path.cwd()}", *args]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


def baseline() -> str:
    """Returns the release, or the oldest commit of a clone whose history ends before it."""
    try:
        return git("rev-parse", "--verify", RELEASE + "^{commit}").strip()
    except subprocess.CalledProcessError:
        oldest = git("rev-list", "--max-parents=0", "HEAD").split()[-1]
        print(f"lint: this clone lacks {RELEASE}, so all files of {oldest[:7]} count as old\n"
              "      = git fetch --unshallow brings the history", file=sys.stderr)
        return oldest


def renames(*command: str) -> list[tuple[str, str]]:
    """Returns (old path, new path) for each rename that a git diff or git log reports."""
    words = git(*command, "-z", "-M", "-l0", "--diff-filter=R", "--name-status").split("\0")
    return list(zip(words[1::3], words[2::3]))


def new_files() -> list[str]:
    """Returns the committed, staged and untracked files that are new. A moved file stays old."""
    base = baseline()
    old = set(git("ls-tree", "-r", "-z", "--name-only", base).split("\0"))
    # Following each commit recognizes a file that was moved first and rewritten later.
    moves = renames("log", "--reverse", "--format=", f"{base}..HEAD") + renames("diff", "HEAD")
    for source, target in moves:
        if source in old:
            old.add(target)
    present = set(git("ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0"))
    files = (p for p in present - old if Path(p).is_file() and not Path(p).is_symlink())
    return sorted(p for p in files if not p.startswith(FROZEN))
