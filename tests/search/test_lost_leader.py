"""A majority that elects nobody after its leader was lost in a membership change."""

import json
import shutil
from pathlib import Path

import pytest
from harness import ROOT
from hosted_library import built_engine

pytestmark = pytest.mark.slow
FOUND = Path(ROOT, "sim/engines/etcd/found")
STORED = FOUND / "promoted_learner_blocks_elections.scenario"
STORY = STORED.read_text("utf-8").split("engine etcd\n")[1].split("# For the cause")[0]


def etcd():
    return "--engine", built_engine("etcd", "etcd.so")


@pytest.mark.long
@pytest.mark.parametrize("options", [("1..100", "x.scenario"), ("1..3000",)], ids=["start", "none"])
def test_the_deadlock_is_an_outage_that_no_other_finding_hides(t, options):
    t.scenario("x.scenario", STORY)
    shutil.copytree(FOUND, t.path("known"), ignore=shutil.ignore_patterns(STORED.name))
    r = t.wavetank("fuzz", *etcd(), "--json", "--known", "known", "--seeds", *options).expect(1)
    [new] = [it for it in map(json.loads, r.out.splitlines()[:-1]) if not it["known"]]
    assert new["cause"].endswith("does not know that it votes")
    assert new["grade"] == "outage"


def test_a_node_whose_snapshot_has_its_removal_is_no_new_voter(t):
    story = (
        "cluster 3; tolerant; preset elected n2; remove n2; settle; elect n1; hold disk n1; "
        "remove n1; settle; remove n3; timeout n3; release disk n1; snapshot n1; shutdown n1; "
        "restart n1; crash n2; await n1 n3 follows leader within 1min; "
    )
    t.wavetank("shrink", *etcd(), t.scenario("x.scenario", story.replace("; ", "\n")))
    assert "no voter has a log that a quorum" in t.read("found/x-shrunk.scenario")


def test_the_core_gets_out_of_the_same_story(t):
    t.wavetank("fuzz", "--seeds", "1..100", t.scenario("x.scenario", STORY)).expect(0)


@pytest.mark.long
@pytest.mark.parametrize("fault", ["", "link n2 -> n3 latency 5ms\n"], ids=["healed", "slow link"])
def test_shrinking_keeps_the_majority_and_the_learner(t, fault):
    t.scenario("x.scenario", f"{STORY}{fault}await leader within 3s\n")
    t.wavetank("shrink", *etcd(), "x.scenario")
    shrunk = t.read("found/x-shrunk.scenario")
    facts = "advance 3s\nexpect n2 config n1 n2 n3 n4 and n4 last 3 and n2 last 2\n#"
    t.write("y.scenario", shrunk.replace("await leader", facts))
    t.wavetank("run", *etcd(), "y.scenario").expect(0)
