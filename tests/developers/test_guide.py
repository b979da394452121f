"""The example of docs/CONTRIBUTING.md, which only works in the root of the checkout."""

import shlex
import subprocess
import sys
from pathlib import Path

import pytest
from harness import ROOT
from manual_blocks import blocks_of, commands_of, matches


@pytest.mark.slow
def test_one_test_can_be_run_as_the_guide_shows(t):
    (session,) = blocks_of(Path(ROOT, "docs/CONTRIBUTING.md").read_text("utf-8"))
    ((command, shown),) = commands_of(session)
    arguments = [sys.executable, "-m", *shlex.split(command)]
    done = subprocess.run(arguments, cwd=ROOT, env=t.environment(), capture_output=True, text=True,
                          check=False)
    assert matches(shown, done.stdout), done.stdout + done.stderr
