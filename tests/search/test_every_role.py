"""Each kind of request reaches an engine in each role, whatever the command then reports."""

import json
import shlex
import sys
from collections import Counter

import pytest
from build_folder import built
from harness import ROOT
from scripted import append, noop, play, save, step

LEADS = step("n1", save(1, "n1"), append(1, noop(1)), role="leader", leader="n1", commit=1)
GREETING = {"can": ["campaign", "step_down", "change", "learners"], "synchronous_writes": True}
REQUESTS = ("propose", "read", "change", "transfer", "campaign", "step_down")
STANDINGS = ("leader", "follower", "candidate", "learner", "no_member")


def answered(command, *actions, **state):
    return step("n1", *actions, command=command, call=command.split()[0], **state)


@pytest.mark.parametrize(
    ("command", "error"),
    [("campaign n1", "n1 leads already"), ("step_down n2", "it has nothing to give up")],
)
def test_a_command_with_nothing_to_do_fails_after_the_engine_has_had_it(t, command, error):
    steps = ["cluster 2", "learner n2", LEADS, command]
    play(t, steps, "--engine-log", "log", **GREETING).expect(1, out=error)
    assert f'"call":"{command.split()[0]}"' in t.read("log")


def test_a_leader_may_obey_a_campaign(t):
    obeys = answered("campaign n1", save(2, "n1"), role="candidate", leader="")
    steps = ["cluster 2", "learner n2", LEADS, obeys, "expect n1 candidate term 2"]
    play(t, steps, **GREETING).expect(0)


def template_with(t, function):
    """The options that run the Python template with one more function."""
    source = f"""import sys
sys.path.insert(0, "{ROOT}/sim/engines/new/python")
import main
from wavetank import observed
class Adapter(main.Adapter):
    {function}
observed.run("mine", "1", Adapter, reset=True)
"""
    return "--engine", shlex.join([sys.executable, "-B", t.write("mine.py", source)])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("call", "command"),
    [("read", 'read n2 "get"'), ("change", "remove n3 at n2"), ("transfer", "transfer n2 -> n3")],
)
def test_a_function_that_is_added_to_the_python_template_gets_a_followers_request(t, call, command):
    engine = template_with(t, f'def {call}(self, *_): return "log_full"')
    text = f"cluster 3\nelect n1\n{command} as asked\nexpect asked refused log_full\n"
    t.wavetank("run", *engine, t.scenario("x.scenario", text)).expect(0, out="1 passed")


def count_requests(lines):
    """By kind, and by what the node has last said about itself."""
    counts, nodes = Counter(), {}
    for line in lines:
        said = json.loads(line[2:])
        if line.startswith(">"):
            call, name = said["call"], said.get("node")
            if call == "start":
                nodes[name] = {"role": "follower", "members": said["members"]}
            if call in REQUESTS:
                node = nodes[name]
                counts[call, node["role"] if node["is_member"] else "no_member"] += 1
        elif name:
            node = nodes[name]
            node.update({key: said[key] for key in ("role", "members") if key in said})
            lists = [it for it in node["members"].values() if isinstance(it, list)]
            node["is_member"] = any(name in it for it in lists)
    return counts


@pytest.mark.slow
@pytest.mark.long
def test_a_search_sends_each_request_to_each_role(t):
    styled = built("tests/engines/styles/styled_program.so")
    words = ("--engine", styled, "--seeds=1..400", "--engine-log", "log")
    t.wavetank("fuzz", "-j1", *words, env={"STYLE": "0"}).expect(0)
    counts = count_requests(line for line in t.lines("log") if line.startswith(("> ", "< ")))
    assert not [(call, at) for call in REQUESTS for at in STANDINGS if not counts[call, at]]


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize(("call", "role"), [("campaign", "leader"), ("step_down", "follower")])
def test_a_library_that_trusts_its_caller_is_found_and_the_finding_replays(t, call, role):
    engine = template_with(t, f'def {call}(self): assert self.raft.role != "{role}", "wrong role"')
    t.wavetank("fuzz", "-j1", *engine, "--seeds=1..12").expect(1, out="wrong role")
    t.wavetank("run", *engine, "found").expect(1, out="wrong role")
