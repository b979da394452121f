"""Applies the recipes of docs/reference/extending.md: the patches in docs/examples/recipes/.

A hunk has only the few lines of context that mark its place, so that a change nearby does not
break it. git needs --unidiff-zero for such hunks. It finds their place also with old line numbers.
"""

import os
import re
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def read():
    """The text of each recipe, by its name."""
    paths = sorted(ROOT.glob("docs/examples/recipes/*.diff"))
    return {path.stem: path.read_text("utf-8") for path in paths}


def changed_files(patch):
    return set(re.findall(r"^\+\+\+ b/(.*)", patch, re.M))


def git_apply(patch, *options):
    """Also works in a copy of the tree that lies inside another checkout."""
    return subprocess.run(
        ["git", "apply", "--unidiff-zero", *options],
        input=patch,
        cwd=ROOT,
        env={**os.environ, "GIT_CEILING_DIRECTORIES": str(ROOT.parent)},
        capture_output=True,
        encoding="utf-8",
        check=False,
    )
