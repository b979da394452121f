"""Real libraries in mixed clusters.  They need the engines of `tools/engines`."""

import json

import pytest
from pair_verdicts import VERDICTS, check_verdict
from upgrade_builds import ENGINES, ROOT, etcd_3_6_0, hashicorp_1_6_0

pytestmark = pytest.mark.release

BUILT = ROOT / "build/engines"
STALL = ENGINES / "hashicorp/found/upgraded_node_gets_no_pre_vote.scenario"
ENGINE_COMMANDS = {
    **{
        name: f"{BUILT}/{name}.so"
        for name in ("c", "craft", "etcd", "go", "hashicorp", "openraft", "rust", "tikv")
    },
    "goroutines": f"{BUILT}/goroutines",
    "java": f"java -cp {BUILT}/java Main",
    "microraft": f"java @{BUILT}/microraft/engine",
    "python": f"python3 {ENGINES}/new/python/main.py",
}


def search(t, new, old, *words):
    done = t.wavetank("fuzz", "--json", "--engine", new, "--against", old, *words)
    assert done.code in (0, 1), done.story()
    *findings, summary = map(json.loads, done.out.splitlines())
    return findings, summary


@pytest.fixture(scope="module")
def old_hashicorp(tmp_path_factory):
    return hashicorp_1_6_0(tmp_path_factory.mktemp("old"))


@pytest.mark.parametrize("name", [name for name in VERDICTS if name.startswith("go")])
def test_a_pair_gets_its_verdict(t, name):
    check_verdict(t, name)


def test_the_stored_stall_needs_both_versions(t, old_hashicorp):
    new = ENGINE_COMMANDS["hashicorp"]
    t.wavetank("run", "--engine", new, "--against", old_hashicorp, str(STALL)).expect(
        1, out="n2, on the old build, could not understand the PreVote from n1"
    )
    t.wavetank("run", "--engine", new, "--against", new, str(STALL)).expect(0, out="1 passed")
    t.wavetank(
        "run", "--engine", new, "--against", old_hashicorp, "--option=pre_vote=off", str(STALL)
    ).expect(0, out="1 passed")


def test_the_search_finds_the_stall(t, old_hashicorp):
    findings, _ = search(
        t, ENGINE_COMMANDS["hashicorp"], old_hashicorp, "--mixed", "--seeds=1..500"
    )
    (stall,) = (f for f in findings if f"known: {f['cause']}\n" in STALL.read_text("utf-8"))
    assert stall["class"] == "only_mixed" and stall["commands"] <= 12


def test_etcd_has_no_new_cause_beside_its_last_release(t):
    findings, summary = search(
        t, ENGINE_COMMANDS["etcd"], etcd_3_6_0(t.folder), "--rollback", "--seeds=1..300"
    )
    assert not findings and "encoding" not in summary["not_judged"]


@pytest.mark.parametrize("name", ENGINE_COMMANDS)
def test_an_engine_mixes_with_itself(t, name):
    engine = ENGINE_COMMANDS[name]
    findings, summary = search(t, engine, engine, "--rollback", "--seeds=1..60")
    assert not findings and summary["outcomes"]["judged"]
