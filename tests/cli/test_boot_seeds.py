"""The seed that an engine gets at each boot."""

import json
import shlex
import sys

from harness import ROOT, check

FOLDER = f"{ROOT}/tests/engines/seeded"
ENGINE = ["--engine", shlex.join([sys.executable, "-S", f"{FOLDER}/seeded_engine.py"])]
STORED = f"{FOLDER}/restart-0.2.0.trace.jsonl"
RESTART = "crash n1\nrestart n1\n"


def seeds(t, text):
    """Returns the seeds of a run's boots, in order. The log has the run twice."""
    t.wavetank("run", *ENGINE, "--engine-log", "log", t.scenario("x.scenario", text)).expect(0)
    found = [json.loads(line[2:])["seed"] for line in t.lines("log") if '"start"' in line]
    return found[: len(found) // 2]


def test_other_events_do_not_change_the_seed_of_a_restart(t):
    plain = seeds(t, f"cluster 2\n{RESTART}{RESTART}")
    observed = seeds(t, f"cluster 2\nexpect n1 term 0\n{RESTART}timeout n2\n{RESTART}")
    check(len(plain) == 4 and plain == observed, (plain, observed))


def test_each_boot_of_each_node_and_run_has_its_own_seed(t):
    text = f"cluster 2\n{RESTART}{RESTART}crash n2\nrestart n2\ncrash n1\nrestart n1 wiped\n"
    found = seeds(t, text) + seeds(t, f"seed 7\n{text}")
    check(len(set(found)) == 12, found)


def test_an_older_trace_runs_again_with_its_old_seeds(t):
    header, *events = t.lines(STORED)
    for version in ("0.1.0", "0.2.0"):
        t.write("old.jsonl", "\n".join([header.replace("0.2.0", version), *events, ""]))
        t.wavetank("replay", *ENGINE, "old.jsonl").expect(0, out="the same again")
    t.write("new.jsonl", "\n".join([header.replace("0.2.0", "0.10.0"), *events, ""]))
    t.wavetank("replay", *ENGINE, "new.jsonl").expect(1, out="at_us")


def test_a_new_trace_runs_again(t):
    seeds(t, f"cluster 2\n{RESTART}timeout n1\n")
    t.wavetank("replay", *ENGINE, "out/json/x.trace.jsonl").expect(0, out="the same again")
