"""Counts the instructions of a command of Wavetank, so that a test of speed needs no clock."""

import re
import shutil
import tempfile
from pathlib import Path

import pytest
from build_folder import PROGRAM, sanitizers

needs_valgrind = pytest.mark.skipif(
    not shutil.which("valgrind") or bool(sanitizers()), reason="no valgrind"
)


def instructions(t, *command, only_in=None, env=None):
    """Those of its busiest process.

    A count is also written as a run ends, because a worker that is slow to exit gets killed."""
    folder = Path(tempfile.mkdtemp(dir=t.folder))
    options = ["--tool=callgrind", f"--callgrind-out-file={folder}/%p", "--dump-after=run_loaded"]
    options += [f"--toggle-collect={only_in}"] if only_in else []
    t.wavetank(*options, PROGRAM, *command, program="valgrind", env=env).expect(0)
    dumps = "".join(path.read_text("utf-8") for path in folder.iterdir())
    return max(map(int, re.findall(r"^summary: (\d+)", dumps, re.M)))
