"""The seed that an engine gets at each boot."""

import json
import shlex
import sys

import pytest
from harness import ROOT, check

FOLDER = f"{ROOT}/tests/engines/seeded"
ENGINE = ["--engine", shlex.join([sys.executable, "-S", f"{FOLDER}/seeded_engine.py"])]
SEEDS_OF_0_3 = [
    5684505498255485,
    8791794920185722,
    1737202362765408,
    6770661177402757,
    274350873184640,
    1719493225623005,
]
RESTART = "crash n1\nrestart n1\n"


def seeds(t, text):
    """Returns the seeds of a run's boots, in order. The log has the run twice."""
    text = "tolerant\n" + text  # this engine starts no election
    t.wavetank("run", *ENGINE, "--engine-log", "log", t.scenario("x.scenario", text)).expect(0)
    found = [json.loads(line[2:])["seed"] for line in t.lines("log") if '"start"' in line]
    return found[: len(found) // 2]


@pytest.mark.slow
def test_other_events_do_not_change_the_seed_of_a_restart(t):
    plain = seeds(t, f"cluster 2\n{RESTART}{RESTART}")
    observed = seeds(t, f"cluster 2\nexpect n1 term 0\n{RESTART}timeout n2\n{RESTART}")
    check(len(plain) == 4 and plain == observed, (plain, observed))


@pytest.mark.slow
def test_each_boot_of_each_node_and_run_has_its_own_seed(t):
    text = f"cluster 2\n{RESTART}{RESTART}crash n2\nrestart n2\ncrash n1\nrestart n1 wiped\n"
    found = seeds(t, text) + seeds(t, f"seed 7\n{text}")
    check(len(set(found)) == 12, found)


@pytest.mark.parametrize("seed", [1, 711, 2**64 - 3])
def test_fifty_boots_have_fifty_seeds(t, seed):
    restarts = "".join(RESTART.replace("n1", f"n{1 + i % 5}") for i in range(45))
    found = seeds(t, f"cluster 5\nseed {seed}\n{restarts}")
    assert len(set(found)) == 50


@pytest.mark.slow
def test_only_a_seed_that_was_shared_differs_from_those_of_stored_scenarios(t):
    found = seeds(t, "cluster 3\nseed 711\n" + RESTART + 3 * RESTART.replace("n1", "n3"))
    assert found[:-1] == SEEDS_OF_0_3 and found[-1] not in SEEDS_OF_0_3


@pytest.mark.slow
def test_a_new_trace_runs_again(t):
    seeds(t, f"cluster 2\n{RESTART}timeout n1\n")
    t.wavetank("replay", *ENGINE, "out/json/x.trace.jsonl").expect(0, out="the same again")
