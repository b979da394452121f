"""Which messages of a TCP connection the debugger's queue shows as stalled."""

import re

import pytest

# The first entry is on the wire when the loss of the second stalls the connection.
STALL = """
cluster 2
option network tcp
option election_timeout 5s..6s
option heartbeat 2s
elect n1
converge
link n1 -> n2 latency 500ms
propose n1 "add 1"
advance 10ms
link n1 -> n2 loss 100%
propose n1 "add 2"
advance 10ms
"""


@pytest.mark.parametrize("is_cut", [False, True])
def test_a_cut_takes_an_older_message_into_a_stall(t, is_cut):
    path = t.scenario("a.scenario", STALL + "cut n1 -> n2\nadvance 50ms\n" * is_cut)
    out = t.wavetank("replay", "--step", path, stdin=">\n").expect(0).out
    older, lost = re.findall(r"(?m)^ +#\d+ +n1 -> n2 +AppendEntries .*", out)[-2:]
    assert "prev 1@1" in older and older.endswith("(stalled)") == is_cut, out
    assert "prev 2@1" in lost and lost.endswith("(stalled)"), out
