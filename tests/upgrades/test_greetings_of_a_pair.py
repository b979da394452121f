"""What the greetings of two programs decide about a cluster that mixes them."""

import json
import shlex
import sys

import pytest
from harness import ROOT, Case


def builds(t: Case, new: dict, old: dict) -> list[str]:
    """Two engines that only greet, and answer each call with nothing."""
    options = []
    for option, name, greeting in ("--engine", "new", new), ("--against", "old", old):
        script = t.write(f"{name}.json", json.dumps({"greeting": greeting, "answers": []}))
        engine = sys.executable, "-S", f"{ROOT}/tests/engines/scripted_engine.py", script
        options += [option, shlex.join(engine)]
    return options


@pytest.mark.slow
@pytest.mark.parametrize(("new", "old"), [(True, True), (True, False), (False, True)])
def test_the_encoding_is_judged_only_if_both_send_their_own(t: Case, new: bool, old: bool) -> None:
    options = []
    for option, name, is_own in ("--engine", "new", new), ("--against", "old", old):
        t.wavetank("new", "--engine", "python", name).expect(0)
        source = t.read(f"{name}/main.py")
        t.write(f"{name}/main.py", source.replace("Adapter, ", f"Adapter, own_encoding={is_own}, "))
        options += [option, shlex.join([sys.executable, "-S", f"{name}/main.py"])]
    result = t.wavetank("fuzz", "-j1", "--json", "--mixed", "--seeds=1..1", *options).expect(0)
    summary = json.loads(result.out.splitlines()[-1])
    assert ("encoding" in summary["not_judged"]) == (not (new and old))
