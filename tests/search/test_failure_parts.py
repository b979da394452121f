"""A failure without a stack has the cause that earlier releases have recorded for it."""

import json
import shlex
import sys

import pytest
from python_engines import DYING

pytestmark = pytest.mark.slow

OPENING = "engine failure: the engine mock "
CAUSES = {
    "sys.exit(3)": OPENING + "ended with code call timer node",
    """out = {"failed": "no key 'x' here"}""": OPENING + "says no key here",
    """out = {"failed": "a 'lock' waits", "deadlock": True}""": "deadlock: a lock waits",
}


@pytest.mark.parametrize("end", CAUSES, ids=["exit", "refusal", "deadlock"])
@pytest.mark.parametrize("is_mixed", [False, True])
def test_a_cause_is_the_same_on_any_build(t, end, is_mixed):
    t.write("mock.py", DYING.replace('sys.exit(open("stack.txt").read())', end))
    engine = shlex.join([sys.executable, "-S", "mock.py"])
    words = ["--engine", engine, *["--against", f"{engine} old"] * is_mixed]
    script = t.scenario("x.scenario", "cluster 1\ntimeout n1\n")
    found = json.loads(t.wavetank("shrink", "--json", *words, script).expect(1).out)
    assert found["cause"] == CAUSES[end]
    assert f"(call 'timer', node n1{', build new' * is_mixed})" in found["message"]
