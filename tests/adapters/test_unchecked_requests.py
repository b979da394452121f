"""Requests in every role, invalid changes, and transfers without a target reach the libraries."""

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


# What the library logs when it gets a request at a node without a leader.
DROPPED = {
    "transfer n4 -> n2": "dropping leader transfer msg",
    'read n4 "get"': "dropping index reading msg",
    "remove n2 at n4": "dropping proposal",
}


@pytest.mark.parametrize(("adapter", "path"), [("etcd", "etcd"), ("tikv", "tikv.so")])
def test_the_library_of_a_spare_gets_each_request(t: Case, adapter: str, path: str) -> None:
    asks = "".join(f"{line} as r{i}\nexpect r{i} retry\n" for i, line in enumerate(DROPPED))
    scenario = t.scenario("x.scenario", f"cluster 4\nspare n4\n{asks}")
    logs = {"WAVETANK_ENGINE_LOGS": "logs"}
    t.wavetank("run", "--engine", built_engine(adapter, path), scenario, env=logs).expect(0)
    assert [words for words in DROPPED.values() if words not in t.read("logs/n4.log")] == []


@pytest.mark.parametrize(
    ("adapter", "path"),
    [
        ("hashicorp", "hashicorp"),
        ("etcd", "etcd"),
        ("tikv", "tikv.so"),
        ("openraft", "openraft.so"),
    ],
)
def test_a_followers_library_sends_its_client_to_the_leader(
    t: Case, adapter: str, path: str
) -> None:
    asks = ['propose n2 "add 1"', "add n4 at n2", "transfer n2 -> n3", "transfer n2 -> n2"]
    answered = " as asked; expect asked redirect n1; settle; expect n1 leader last 1"
    cases = {f"asks_{i}": CLUSTER.format("") + line + answered for i, line in enumerate(asks)}
    check_cases(t, built_engine(adapter, path), cases)


FORWARDED = {
    "command": '''propose n2 "add 1" as w; duplicate n2 -> n1; settle; heartbeat n1; settle
        expect w ok "1" and n1 last 2''',
    "command_of_an_earlier_term": '''propose n2 "add 1"; hold Propose; elect n3; elect n1
        release n2 -> n1; settle; expect n1 last 3''',
    "transfer": "transfer n2 -> n3; settle; expect n3 leader",
    "change": """add n4 at n2 as c; expect c refused timeout; duplicate n2 -> n1; settle
        expect n1 last 2 config n1 n2 n3 n4""",
    "joint_change": "reconfigure n1 n2 n4 at n2; advance 1s; expect n1 config n1 n2 n4",
    "removal_of_the_last_voter": """demote n2; advance 200ms; remove n3; advance 200ms
        remove n1 at n2; expect message n2 -> n1 Propose; advance 1s; expect n1 last 3 config n1""",
    "empty_change_of_joint_members": """reconfigure n1 n2 by hand; advance 200ms
        reconfigure n1 n2 at n2; expect message n2 -> n1 Propose; advance 1s; expect n1 last 2""",
}


@pytest.mark.parametrize(("adapter", "path"), [("etcd", "etcd"), ("tikv", "tikv.so")])
def test_a_leader_takes_once_what_a_follower_forwards(t: Case, adapter: str, path: str) -> None:
    forwarding = CLUSTER.format('option modes "forwarding"')
    cases = {name: forwarding + commands for name, commands in FORWARDED.items()}
    check_cases(t, built_engine(adapter, path), cases)


def test_a_removed_leader_of_etcd_may_keep_its_removed_target(t: Case) -> None:
    commands = """reconfigure n3 by hand; settle; leave; propose n3 "add 1"; transfer n3 -> n2
        settle; transfer n1 -> n2 as again; expect again refused unknown_node"""
    cluster = CLUSTER.format('option modes "forwarding unchecked"')
    check_cases(t, built_engine("etcd", "etcd"), {"kept": cluster + commands})


@pytest.mark.parametrize("setup, code", [("learner n4; elect n1", 1),
                                         ("spare n4; elect n1; add n4 learner", 1),
                                         ("learner n4; elect n1; converge; promote n4", 0)])
def test_etcd_forces_no_new_cluster_on_a_learner(t: Case, setup: str, code: int) -> None:
    text = f"cluster 3; {setup}; converge; crash all; restart n4 forcing config n4"
    scenario = t.scenario("x.scenario", text.replace(";", "\n"))
    t.wavetank("run", "--engine", built_engine("etcd", "etcd"), scenario).expect(
        code, out="n4 is a learner and no voter" if code else "1 passed")
    t.wavetank("run", scenario).expect(0, out="1 passed")


def test_hashicorp_answers_requests_and_shuts_down_with_a_stopped_thread(t: Case) -> None:
    """A follower's main goroutine is stopped, so only the adapter could answer at once."""
    stopped = CLUSTER.format("") + "preempt n2 at {}; propose n2 \"add 1\"; ".format(
        '"raft.go:1" in "Raft.runFollower" before "a.respond(ErrNotLeader)"'
    )
    waits = " as asked; expect asked pending; proceed n2; expect asked redirect n1"
    second = "isolate n3; transfer n1 -> n3; transfer n1 -> n2 as second; "
    cases = {
        "read": stopped + 'read n2 "get"' + waits,
        "transfer": CLUSTER.format("")
        + 'preempt n2 at "raft.go:1" in "Raft.runFollower" before "l.respond(ErrNotLeader)"; '
        + "transfer n2 -> n3; expect event preempt n2 1 times",
        "shutdown": stopped + "shutdown n2; restart n2; expect n2 follower last 1",
        "shutdown_during_a_restore": CLUSTER.format("")
        + 'isolate n2; propose n1 "add 1"; settle; snapshot n1; heal; '
        + 'preempt n2 at "fsm.go:211" in "Raft.runFSM" before "lastIndex = meta.Index"; '
        + 'heartbeat n1; settle; shutdown n2; restart n2; expect n2 state "1"',
        "second_transfer": CLUSTER.format(UNCHECKED)
        + second
        + "expect second refused transferring and n1 transferring n3",
    }
    check_cases(t, built_engine("hashicorp", "hashicorp"), cases)
