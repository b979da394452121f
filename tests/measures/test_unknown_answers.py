"""A named load hears what the library's own interface tells a client at a step-down."""

import json
import os
import re

import pytest
from harness import ROOT, Case

SCENARIO = """\
cluster 3
{options}
prepare "A leader is in office"
  await leader within 30s
  advance 1s
section "It is cut off"
  load shop "add 1" every 200ms timeout 6s
  advance 500ms
  isolate leader
  advance 7s
  heal
  advance 2s
"""
GUARD = "option check_quorum on"
# The options with which a cut-off leader steps down, and what its client hears.
LIBRARIES = {
    "hashicorp": (GUARD, "unknown"),  # ErrLeadershipLost
    "craft.so": ("", "unknown"),  # RAFT_LEADERSHIPLOST
    "microraft/engine": ("", "unknown"),  # IndeterminateStateException
    "openraft.so": ("", "timeout"),  # it keeps the write open until it hears of the next leader
    "etcd.so": (GUARD, "timeout"),  # these two have no answers
    "tikv.so": (GUARD, "timeout"),
}


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("name", LIBRARIES)
def test_the_client_of_a_deposed_leader(t: Case, name: str) -> None:
    engine = os.path.join(ROOT, "build/engines", name)
    if not os.path.exists(engine):
        pytest.skip(f"needs `tools/engines {re.split('[./]', name)[0]}`")
    engine = f"java @{engine}" if "microraft" in name else engine
    options, heard = LIBRARIES[name]
    t.write("x.scenario", SCENARIO.format(options=options))
    t.wavetank("run", "--engine", engine, "x.scenario").expect(0)
    events = [json.loads(line) for line in t.lines("out/json/x.trace.jsonl")[1:-1]]
    ends = [e for e in events if e.get("kind") == "client" and e["outcome"] != "served"]
    assert ends[0]["outcome"] == heard
    if heard == "unknown":
        down = next(e for e in events if e.get("kind") == "role" and e.get("from") == "leader")
        assert ends[0]["at_us"] == down["at_us"]
        later = [e for e in events if e.get("kind") == "client" and e["seq"] > ends[0]["seq"]]
        assert next(e for e in later if e["outcome"] == "served")["at_us"] < down["at_us"] + 2e6
    # The history still learns what has become of that write.
    answers = [e for e in events if e.get("kind") == "response" and e["id"] == ends[0]["id"]]
    assert [e["at_us"] > ends[0]["at_us"] for e in answers] == [True]
