"""What `tools/mutate` relies on, so that a mistake does not show only in the middle of its run."""

import os
import subprocess
import sys
from pathlib import Path

import pytest
from harness import ROOT

sys.path.insert(0, f"{ROOT}/tools/testing")
import cpu_time
from mutation_score import PARTS, pytest_selection

NAMES = {name for part in PARTS for name in f"{part.quick},{part.slow}".split(",") if ".py" in name}


def test_each_named_file_exists():
    assert [name for name in NAMES if not Path(ROOT, pytest_selection(name)[0]).exists()] == []


@pytest.mark.slow
@pytest.mark.parametrize("name", sorted(name for name in NAMES if " -k " in name))
def test_each_keyword_selects_a_case(name):
    command = [sys.executable, "-m", "pytest", "--collect-only", *pytest_selection(name)]
    subprocess.run(command, cwd=ROOT, check=True)


@pytest.mark.skipif(sys.platform != "linux", reason="there is no /proc")
def test_a_process_that_has_just_ended_is_left_out(monkeypatch):
    monkeypatch.setattr(os, "listdir", lambda _: ["self", "99999999", str(os.getpid())])
    assert list(cpu_time.session(os.getsid(0))) == [os.getpid()]
