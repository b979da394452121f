"""A random run has the events of its text, so a finding is the text that ran."""

import subprocess

import pytest
from build_folder import built
from hosted_library import built_engine

LIBRARIES = {
    "craft": "craft.so",
    "etcd": "etcd.so",
    "hashicorp": "hashicorp.so",
    "microraft": "microraft/engine",
    "openraft": "openraft.so",
    "tikv": "rust/release/tikv",  # it crashes in some runs, so it needs a process of its own
}


def check_runs(seeds, *engine, share=0.9):
    """A run that the search plays twice cannot be compared."""
    command = [built("tests/runs_and_texts"), str(seeds), *engine]
    printed = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    *differences, total = printed.splitlines()
    assert not differences
    assert int(total.removesuffix(" runs")) >= share * seeds


@pytest.mark.parametrize("seeds", [40, pytest.param(2000, marks=pytest.mark.slow)])
def test_on_the_built_in_raft(seeds):
    check_runs(seeds)


@pytest.mark.long
@pytest.mark.parametrize("name", LIBRARIES)
def test_on_a_library(name):
    path = built_engine(name, LIBRARIES[name])
    share = 0.7 if name == "openraft" else 0.9  # it is played again without unsupported requests
    check_runs(100, f"java @{path}" if name == "microraft" else path, share=share)
