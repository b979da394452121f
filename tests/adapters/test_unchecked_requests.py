"""Invalid changes, and transfers without a target, reach the bundled libraries."""

from pathlib import Path

import pytest
from harness import ROOT, Case
from hosted_library import built_engine, check_cases

CLUSTER = "cluster 4; spare n4; {}; elect n1; advance 100ms; "
UNCHECKED = 'option modes "unchecked"'
# The library appends an entry, which changes nothing.
WITHOUT_EFFECT = {"add n2": "already_member", "remove n4": "unknown_node"}


@pytest.mark.parametrize(
    ("adapter", "path"), [("hashicorp", "hashicorp"), ("etcd", "etcd"), ("tikv", "tikv.so")]
)
def test_a_change_without_effect_is_refused_only_by_default(
    t: Case, adapter: str, path: str
) -> None:
    cases = {}
    for change, refusal in WITHOUT_EFFECT.items():
        name = change.split()[0]
        cases[f"{name}_checked"] = CLUSTER.format("") + (
            f"{change} as change; expect change refused {refusal} and n1 last 1"
        )
        cases[f"{name}_unchecked"] = CLUSTER.format(UNCHECKED) + (
            f"{change} as change; await change ok within 1s; expect n1 last 2 config n1 n2 n3"
        )
    check_cases(t, built_engine(adapter, path), cases)


@pytest.mark.slow
def test_microraft_gets_the_promotion_of_a_stranger(t: Case) -> None:
    engine = f"java @{built_engine('microraft', 'microraft/engine')}"
    promote = "promote n4 as change; "
    cases = {
        "checked": CLUSTER.format("") + promote + "expect change refused unknown_node",
        "unchecked": CLUSTER.format(UNCHECKED) + promote + "await change ok within 2s",
    }
    check_cases(t, engine, cases)


@pytest.mark.parametrize(("option", "chooses"), [("", False), (UNCHECKED, True)])
def test_hashicorp_chooses_the_target_if_the_adapter_lets_it(
    t: Case, option: str, chooses: bool
) -> None:
    engine = built_engine("hashicorp", "hashicorp")
    transfer = "transfer n1 as move; await leader other than n1 within 1s"
    check_cases(t, engine, {"hands_over": CLUSTER.format(option) + transfer})
    alone = f"cluster 1\n{option}\nelect n1\ntransfer n1 as move\nexpect move ok\n"
    t.wavetank("run", "--engine", engine, t.scenario("alone.scenario", alone)).expect(
        1, out="cannot find peer" if chooses else "unknown_node"
    )


def test_a_search_asks_for_a_transfer_without_a_target(t: Case) -> None:
    engine = built_engine("etcd", "etcd")
    known = str(Path(ROOT, "sim/engines/etcd/found"))
    search = ("fuzz", "-j1", "--engine", engine, "--seeds", "1..60", "--known", known)
    t.wavetank(*search, "--engine-log", "log").expect(0)
    calls = [line for line in t.lines("log") if '"call":"transfer"' in line]
    assert {'"to":"n' in call for call in calls} == {False, True}
