"""What an answer of a program behind --engine says at once, and what follows from what: a change of
members has the place of the entry that answers it, and what is committed stands in the log."""
import os
import sys

import pytest
from harness import ROOT

# One server that leads at once; what it says of the entry of the change comes with WRITTEN.
PROGRAM_TEXT = """
import json, sys
GREETING = {"protocol": 1, "cannot": [], "name": "alone", "version": "1", "members_count": "applied",
            "can": ["change", "joint"], "messages": {"Hello": {"last": "entry"}}}
LEADS = {"role": "leader", "term": 1, "vote": "n1", "leader": "n1", "do": [
    {"do": "save", "term": 1, "vote": "n1"},
    {"do": "append", "index": 1, "entries": [{"term": 1, "kind": "noop"}]}]}
CHANGES = {"do": [{"do": "append", "index": 2, "entries": [
    {"term": 1, "kind": "config", "data": "n2 alone"}]}]}
ANSWERS = {"hello": [GREETING], "timer": [LEADS], "change": [CHANGES],
           "start": [{"do": [{"do": "timer", "timer": "election"}]}] * 2,
           "written": [{"commit": 1}, WRITTEN]}
for line in sys.stdin:
    answers = ANSWERS.get(json.loads(line)["call"])
    print(json.dumps(answers.pop(0) if answers else {}), flush=True)
"""
SCENARIO = """scenario "a"
cluster 1
spare n2
timeout n1
settle
expect n1 leader commit 1
reconfigure n2 as gone
settle
"""


def run(t, written, expected):
    t.write("alone.py", PROGRAM_TEXT.replace("WRITTEN", written))
    t.scenario("a.scenario", SCENARIO + expected)
    t.wavetank("run", "--engine", f"{sys.executable} alone.py", "a.scenario").expect(0)


def test_a_leader_that_leaves_itself_out_has_done_it(t):
    run(t, '{"commit": 2, "members": {"voters": ["n2"]}, "role": "follower", "leader": ""}',
        "expect gone ok and n1 follower\n")


def test_a_change_whose_entry_is_replaced_has_failed(t):
    run(t, '{"term": 2, "vote": "", "role": "follower", "leader": "n2", "do": ['
        '{"do": "save", "term": 2, "vote": ""},'
        '{"do": "append", "index": 2, "entries": [{"term": 2, "kind": "noop"}]}]}',
        "expect gone failed and n1 follower\n")


@pytest.mark.slow
def test_what_replaces_an_entry_is_written_before_it_is_committed(t):
    python = os.path.join(ROOT, "sim/engines/examples/python/main.py")
    t.wavetank("run", "--engine", f"{sys.executable} {python}", os.path.join(
        ROOT, "scenarios/elections/leader_crashes_before_its_no_op_spreads.scenario")).expect(0)
