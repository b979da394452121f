"""A run that passes says what it has run, and does not hide what went wrong in it."""

import re

import pytest

VARIED = """cluster 3
with check_quorum on off
with pre_vote on off
with shape every partition
elect n1
cut $shape
propose n1 "add 1"
advance 100ms
expect n1 commit 2
"""
TWO_VOTES = """cluster 3
bug vote_twice
timeout n1
timeout n2
settle
expect violation "Election Safety"
"""
AS_EXPECTED = "Election Safety is violated, as expected"


def names_run(t, *args):
    return re.findall(r"^(?:not )?ok \d+ - (\S+)", t.wavetank("run", "--tap", *args).out, re.M)


@pytest.mark.parametrize("parts", [
    "check_quorum=off", "shape=L-a", "pre_vote=on,check_quorum=off",
    "check_quorum=on,pre_vote=on,shape=L-a",
])  # fmt: skip
def test_a_name_runs_every_combination_that_matches(t, parts):
    t.write("x.scenario", VARIED.replace("expect n1 commit 2\n", ""))
    matching = [name for name in names_run(t, "x.scenario")
                if set(parts.split(",")) <= set(name[2:].split(","))]
    assert matching and names_run(t, f"x@{parts}.scenario") == matching


def test_a_partial_name_fails_if_a_later_combination_does(t):
    t.write("x.scenario", VARIED)
    t.wavetank("run", "x@check_quorum=off,pre_vote=on.scenario").expect(1, "3 passed, 2 failed")
    t.wavetank("run", "x@check_quorum=of.scenario").expect(2, err="there is no combination")


def test_a_partial_name_meets_an_overridden_line(t):
    t.write("x.scenario", VARIED)
    assert names_run(t, "--option", "pre_vote=on", "x@shape=L-a.scenario") == [
        "x@check_quorum=on,shape=L-a", "x@check_quorum=off,shape=L-a"]


@pytest.mark.parametrize(("app", "line", "example"), [
    ("kv", 'propose n1 "set x 1"', "put k v"),
    ("kv", 'request ann "put x"', "put k v"),
    ("kv", 'read n1 "fetch x"', "get k"),
    ("kv", 'read n1 "put x 1" stale', "get k"),
    ("counter", 'propose n1 "anything"', "add 1"),
    ("kv", 'propose n1 "get x"', None),
    ("bank", 'propose n1 "withdraw nobody 5"', None),
    ("lock", 'propose n1 "acquire door ann ttl 5"', None),
])  # fmt: skip
def test_an_unknown_command_is_a_mistake(t, app, line, example):
    t.scenario("x.scenario", f"cluster 3\napp {app}\nelect n1\nrepeat 2\n{line}\nend\nsettle\n")
    run = t.wavetank("run", "x.scenario")
    run.expect(2 if example else 0, err=example and f'instance: "{example}"')
    assert run.err.count(f"'{app}' does not understand this") == bool(example)


@pytest.mark.parametrize("options", [[], ["--seeds", "1..3"], ["--every-order"], ["--tap"]])
def test_an_expected_violation_is_named(t, planted_bugs, options):
    t.write("x.scenario", TWO_VOTES)
    t.wavetank("run", *options, "x.scenario").expect(0, AS_EXPECTED, not_out="How it came")


def test_verbose_tells_how_an_expected_violation_came_about(t, planted_bugs):
    t.write("x.scenario", TWO_VOTES)
    t.wavetank("run", "--verbose", "--junit", "x.xml", "x.scenario").expect(
        0, [AS_EXPECTED, "n2 voted for n1 in term 1", "How it came to this", "1 passed"])
    assert AS_EXPECTED in t.read("x.xml")
    t.write("y.scenario", "cluster 3\nelect n1\n")
    t.wavetank("run", "--verbose", "y.scenario").expect(0, not_out=["violated", "Nodes after"])
