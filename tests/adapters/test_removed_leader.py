"""A leader that was removed in its absence never hears of that, so it owes no answer."""

import pytest
from hosted_library import built_engine

SCENARIO = """cluster 3
preset elected n1
pause n1
elect n2
reconfigure n3 by hand
settle
leave
settle
resume n1
propose n1 "add 1" as probe
drop all
await not probe pending within 1min
"""


@pytest.mark.slow
def test_its_open_write_is_no_finding(t):
    engine = "--engine", built_engine("tikv", "tikv.so")
    path = t.scenario("known/x.scenario", SCENARIO)
    t.wavetank("run", *engine, path).expect(1, out="found probe pending")
    t.wavetank("fuzz", *engine, "--seeds=1..1", "--known=known").expect(0, err="shows no finding")
