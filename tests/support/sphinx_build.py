"""Builds pages with Sphinx."""

import shutil
import subprocess

import pytest
from harness import check


def sphinx(t, source, site, builder="html"):
    """Warnings are errors; the only settings are those of Sphinx itself.

    The builder `dummy` reads and links all pages, and writes none."""
    program = shutil.which("sphinx-build")
    if not program:
        pytest.skip("sphinx-build is not installed (tests/requirements.txt)")
    done = subprocess.run([program, "-q", "-C", "-W", "--keep-going", "-b", builder, t.path(source),
                           t.path(site)], capture_output=True, text=True, check=False)
    check(done.returncode == 0, done.stdout + done.stderr)
