"""The work for a picture grows no faster than its run."""

import re

import pytest
from callgrind import instructions, needs_valgrind

ISOLATED = "cluster 3\nelect n1\nisolate n1\n"
PINNED = ISOLATED + 'load "add 1" every 10ms to n1\nadvance {}s\nheal\nadvance 1s\n'


@needs_valgrind
@pytest.mark.slow
def test_the_summary_of_a_long_outage_costs_a_few_times_its_run(t):
    t.write("x.scenario", PINNED.format(5))
    alone = instructions(t, "run", "x.scenario")
    assert instructions(t, "run", "--summary", "x.scenario") < 8 * alone


def test_many_answers_in_one_step_are_counted(t):
    story = ISOLATED + 'repeat 200\nread n1 "get"\nend\nadvance 1s\nheal\nadvance 1s\n'
    text = t.wavetank("run", "--text", t.write("x.scenario", story)).expect(0).out
    assert re.findall(r"client told.*", text) == ["client told ×200:"]
