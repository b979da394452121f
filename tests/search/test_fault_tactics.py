"""Short searches stop threads and cause storage errors, and accuse no correct engine."""

import pytest
import threaded
from python_engines import python_engine


def calls_of_run(t, engine, seed):
    search = ("fuzz", "-j1", "--engine", engine, "--seeds", f"{seed}..{seed}")
    t.wavetank(*search, "--engine-log", "log").expect(0, out="0 new findings")
    return t.read("log")


@pytest.mark.parametrize("seed", [2, 3, 5, 6, 7, 11, 12])
def test_a_run_stops_a_thread(t, seed):
    assert '"preempted"' in calls_of_run(t, threaded.engine("dense"), seed)


@pytest.mark.parametrize("seed", [4, 5, 6, 12])
def test_a_run_has_a_storage_error(t, seed):
    assert '"storage_errors":{' in calls_of_run(t, python_engine("storage_engine", "skips"), seed)
