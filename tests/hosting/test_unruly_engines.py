"""Whatever an engine claims, its run ends with a verdict, and never with a crash of Wavetank.

The engines falsify answers of the correct test engine at random, and go on after each lie.
"""

import re

import pytest
from build_folder import built

pytestmark = pytest.mark.slow

SCENARIO = """cluster 4
spare n4
option latency 1ms..9ms
option snapshot_every 3
tolerant
elect n1
repeat 3
  propose leader "add 1"
  propose leader "add 2"
  read leader "get"
  advance 60ms
  isolate leader
  propose leader "add 3"
  advance 700ms
  heal
  add n4 learner
  advance 100ms
  crash n2
  propose leader "add 4"
  advance 60ms
  restart n2
  transfer leader -> n3
  advance 100ms
end
"""


@pytest.mark.parametrize("style", ["1", "2", "5"])
@pytest.mark.parametrize(
    ("face", "correct", "seeds"),
    [("plugin", "styled_plugin", 300), ("library", "styled_program", 30)],
)
def test_each_run_ends_with_a_verdict(t, face, correct, seeds, style):
    t.scenario("a.scenario", SCENARIO)
    engine = built(f"tests/unruly_{face}.so")
    env = {f"UNRULY_{face.upper()}": built(f"tests/engines/styles/{correct}.so"), "STYLE": style}
    result = t.wavetank("run", f"--seeds=1..{seeds}", "--engine", engine, "a.scenario", env=env)
    result.expect(1, out=f" of {seeds} seeds failed")
    assert "wavetank died" not in result.out + result.err
    # The lies get past the first checks, and reach many rules.
    assert len(set(re.findall(r"seed \d+: line \d+: ([\w ]+) is violated", result.out))) >= 4
