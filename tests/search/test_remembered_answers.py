"""`--every-order` remembers the answers of an engine that declares `independent_nodes`."""

import re
import shlex
import sys

import pytest
from harness import ROOT, check

# Passes lines to the Python template, counts them, and changes the answers.
RELAY = f"""
import json, subprocess, sys
engine = subprocess.Popen([sys.executable, "-B", {ROOT + "/sim/engines/new/python/main.py"!r}],
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1)
with open("calls", "a", buffering=1) as calls:
    for count, line in enumerate(sys.stdin):
        calls.write(".")
        engine.stdin.write(line)
        answer = json.loads(engine.stdout.readline())
        if "protocol" in answer:
            answer["independent_nodes"] = %s
        %s
        print(json.dumps(answer), flush=True)
"""
RACE = """scenario "Two candidates"
cluster 3
section "Race"
  timeout n1
  timeout n2
  cut n1 <-> n2
  settle
  %s
"""


def search(t, declared, change="pass", expectation="expect n3 term 1"):
    t.write("calls", "")
    engine = shlex.join([sys.executable, "-S", t.write("relay.py", RELAY % (declared, change))])
    scenario = t.write("race.scenario", RACE % expectation)
    ran = t.wavetank("run", "--every-order", "--engine", engine, "--found", str(declared), scenario)
    return ran, len(t.read("calls"))


@pytest.mark.slow
def test_the_search_is_the_same_with_fewer_calls(t):
    (plain, plain_calls), (remembered, calls) = search(t, False), search(t, True)
    states = [re.search(r"[\d,]+ states", r.expect(0).out).group() for r in (plain, remembered)]
    check(states[0] == states[1], states)
    check(calls * 2 < plain_calls, f"{calls} and {plain_calls} calls")


@pytest.mark.slow
@pytest.mark.long
def test_a_failing_order_is_the_same(t):
    for declared in (False, True):
        search(t, declared, expectation="expect n1 leader")[0].expect(1)
    found = [t.read(f"{declared}/race.scenario").splitlines() for declared in (False, True)]
    check(len({tuple(x for x in lines if not x.startswith("#")) for lines in found}) == 1, found)


def test_a_false_declaration_is_noticed(t):
    ran, _ = search(t, True, change='answer["unknown_field"] = count')
    ran.expect(1, out="declares independent_nodes, but")
