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


@pytest.mark.parametrize("build", ["new", "old"])
def test_the_package_goroutines_needs_named_fields_in_both_builds(t: Case, build: str) -> None:
    t.scenario("x.scenario", "cluster 2\noption n2 build old\n")
    package = {"can": ["calls"], "stopping_points": ["lock"]}
    greetings = dict.fromkeys(("new", "old"), package | {"named_fields": True})
    t.wavetank("run", *builds(t, **greetings), "x.scenario").expect(0)
    result = t.wavetank("run", *builds(t, **greetings | {build: package}), "x.scenario")
    result.expect(2, err=f"the package goroutines of the {build} build lacks 'named_fields'")


@pytest.mark.parametrize("greeting", [{"can": ["calls"]}, {"stopping_points": ["lock"]}])
def test_other_programs_need_no_named_fields(t: Case, greeting: dict) -> None:
    t.scenario("x.scenario", "cluster 2\noption n2 build old\n")
    t.wavetank("run", *builds(t, greeting, greeting), "x.scenario").expect(0)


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
