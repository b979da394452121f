"""With -cover, the package goroutines repeats its runs on a second engine."""

import pytest
from go_projects import go, replace

START = "\ts := &server{node: n}\n"


@pytest.mark.slow
@pytest.mark.long
def test_a_failure_of_only_that_engine_is_not_dropped(t):
    t.wavetank("new", "--engine", "goroutines", "mine").expect(0)
    failure = '\tif testing.CoverMode() != "" {\n\t\tpanic("only here")\n\t}\n'
    replace(t, "mine/main.go", START, failure + START)
    replace(t, "mine/main.go", '\t"wavetank"\n', '\t"testing"\n\t"wavetank"\n')
    output = go(t, "mine", "test", "-cover", code=1, WAVETANK_SEEDS="1")
    assert "first.scenario has passed, but fails when it is repeated" in output
    assert "the search has passed, but fails when it is repeated" in output
