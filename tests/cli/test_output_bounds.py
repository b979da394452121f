"""A long run does not make its output grow without end."""

import os

import pytest

LOSS = """cluster 3; elect n1; converge; backup n1 as b; repeat {restores}; repeat {writes}
propose n1 "add 1"; settle; end; crash all; restart all from b accepting loss; elect n1; converge
end""".replace("; ", "\n")


@pytest.mark.parametrize(("restores", "writes"), [(1, 40), (40, 1)])
def test_a_few_writes_that_were_given_up_are_shown_and_the_rest_is_counted(t, restores, writes):
    t.write("x.scenario", LOSS.format(restores=restores, writes=writes))
    for command in ("run", "x.scenario"), ("check", "out/json/x.trace.jsonl"):
        result = t.wavetank(*command).expect(0, out="35 more acknowledged writes")
        assert result.out.count('"add 1"') == 5


@pytest.mark.slow
@pytest.mark.long
def test_a_trace_stops_at_the_size_that_can_be_read(t):
    t.write("x.scenario", f'cluster 1\nrepeat 18000\nnote "{"x" * 60000}"\nend\nexpect n1 term 0\n')
    t.wavetank("run", "x.scenario").expect(0, out="1 expectation", err="the trace stops at 1 GiB")
    assert 0.99 < os.path.getsize(t.path("out/json/x.trace.jsonl")) / 2**30 <= 1
    t.wavetank("replay", "--at", "2", "out/json/x.trace.jsonl").expect(0)
