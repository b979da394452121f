"""A request ends with its engine's answer, with what is known to be true, or as `timeout`."""

import pytest
from scripted import append, config, noop, play, save, step

# n1 replaces the write 2@1 with the uncommitted 2@2 of n5. Only n2 has received the write.
REPLACED = """cluster 5
elect n1
partition n1 n2 | n3 n4 n5
{write} as w
settle
timeout n5
settle until n5 leader
heal
partition n1 n5 | n2 n3 n4
heartbeat n5
settle
expect n1 last 2@2 and w pending
"""
PROPOSE = 'propose n1 "add 1"'
N2_COMMITS = "cut n3 <-> n4\nawait n2 leader within 5s\nconverge\nexpect w pending\n"
ENDINGS = {
    "comes_back": N2_COMMITS + 'heal\nconverge\nexpect w ok "1"',
    "replacement_is_committed": "heal\nisolate n2\nheartbeat n5\nsettle\n"
    'expect w failed "lost: replaced by 2@2"',
    "last_copy_is_replaced": "heal\npartition n1 n2 n5 | n3 n4\ncut n2 -> n5\nheartbeat n5\n"
    "settle\nexpect n5 commit 0 and w failed",
    "node_crashes": "crash n1\nexpect w timeout",
    "snapshot_passes_it": N2_COMMITS + "snapshot n2\nheal\nisolate n5\nconverge\nexpect w timeout",
    "node_is_paused": "pause n1\nheal\nheartbeat n5\nsettle\nexpect n5 commit 2 and w pending\n"
    "resume n1\nsettle\nexpect w failed",
}
# The same, but no other server has received the write.
ALONE = """cluster 5
elect n1
{before}
propose n1 "add 1" as w
propose n1 "add 1" as behind
settle
timeout n5
settle until n5 leader
heal
{between}
heartbeat n5
settle
expect n1 last 2@2 and n5 commit 0
"""
APART = "partition n1 n5 | n2 n3 n4"
LOST = 'expect w failed "lost: replaced by 2@2" and behind failed "lost: cut off"'


def run(t, text, *options):
    return t.wavetank("run", *options, t.scenario("x.scenario", text + "\n"))


@pytest.mark.parametrize("ending", ENDINGS)
def test_a_write_that_another_server_has_is_not_called_lost(t, ending):
    run(t, REPLACED.format(write=PROPOSE) + ENDINGS[ending]).expect(0)


def test_a_change_that_another_server_has_is_not_called_lost(t):
    text = REPLACED.format(write="remove n5 at n1")
    run(t, text + N2_COMMITS + "heal\nconverge\nexpect w ok").expect(0)


def test_a_write_of_which_no_copy_is_left_is_lost_before_any_commit(t):
    run(t, ALONE.format(before="isolate n1", between=APART) + LOST).expect(0)


def test_a_copy_on_the_disk_counts_until_the_truncation_is_durable(t):
    text = ALONE.format(before="isolate n1", between=f"{APART}\nhold disk n1")
    text += "expect w pending\n"
    run(t, f"{text}release disk n1\n{LOST}").expect(0)
    run(t, f"{text}crash n1\nexpect w timeout\nrestart n1\nexpect n1 last 3@1").expect(0)


def test_a_copy_in_a_message_counts(t):
    text = ALONE.format(
        before="hold n1 -> n2\ncut n1 <-> n3 n4 n5\ncut n2 <-> n5",
        between="cut n5 <-> n2 n3 n4",
    )
    run(t, f"{text}expect w pending\nrelease n1 -> n2\nsettle\nexpect n2 last 3@1").expect(0)
    run(t, f"{text}drop all n1 -> n2\nheartbeat n5\nsettle\n{LOST}").expect(0)


# ---- engines whose answers are scripted ----

WRITE = {"term": 1, "data": "1 add 1"}
N1_LEADS = step("n1", save(1, "n1"), append(1, noop(1)), role="leader", leader="n1")
DONE = {"do": "done", "ticket": 1}
APPLIED = {"members_count": "applied", "can": ["change", "learners", "transfer", "read"]}


def refuse(why):
    return {"do": "refuse", "ticket": 1, "why": why}


def test_a_write_that_was_called_lost_and_takes_effect_fails_the_run(t):
    """No input has reached n1, so nothing suggests that it still has the entry."""
    result = play(
        t,
        [
            "cluster 1",
            N1_LEADS,
            step("n1", append(2, WRITE), command='propose n1 "add 1" as w'),
            step("n1", save(2), role="follower", leader=""),
            step("n1", append(2)),
            "expect w failed",
            step("n1", save(3, "n1"), append(2, WRITE, noop(3)), role="leader", leader="n1"),
            step("n1", commit=3),
        ],
    )
    result.expect(1, out="applies the entry 2@1, which no later leader could still have got")


def test_a_library_may_still_hold_an_entry_of_a_message_that_it_has_received(t):
    message = {"do": "send", "to": "n2", "type": "RequestVote", "term": 1, "raw": "00"}
    message["after"] = "writes"
    steps = [
        "cluster 2",
        "tolerant",
        N1_LEADS,
        step("n1", append(2, WRITE), message, command='propose n1 "add 1" as w'),
        "settle",
        step("n1", save(2), role="follower", leader=""),
        step("n1", append(2)),
        "expect w pending",
        step("n2", save(2)),
        'expect w failed "lost: cut off"',
    ]
    play(t, steps).expect(0)


def soon(*actions, **state):
    """A call of n1 without the time that passes before a timeout."""
    return step("n1", *actions, command=PROPOSE, refused="log_full", **state)


def change(t, command, *steps, **greeting):
    """n1 is the only voter. It is asked for the change, and appends it as entry 2."""
    asked = step("n1", append(2, config(1)), command=f"{command} at n1 as change")
    first = ["cluster 2", "learner n2", "tolerant", N1_LEADS, step("n1", commit=1), asked]
    play(t, [*first, *steps], **APPLIED | greeting).expect(0)


@pytest.mark.parametrize("actions", [[DONE], []], ids=["done", "silent"])
def test_a_leader_that_commits_its_removal_answers_ok(t, actions):
    leaves = step("n1", *actions, save(1, "n1"), commit=2, role="follower", leader="", voters="n2")
    change(t, "reconfigure n2", leaves, "expect change ok", can=["change", "learners", "joint"])


def test_a_leader_that_leaves_before_the_commit_cannot_know(t):
    leaves = step("n1", role="follower", leader="", voters="n2")
    change(t, "remove n1", leaves, "expect change timeout", members_count="appended")


@pytest.mark.parametrize("members_count", ["applied", "durable", "appended"])
def test_a_change_may_be_refused_in_the_call_that_commits_it(t, members_count):
    refused = step("n1", refuse("not_caught_up"), commit=2)
    expect = "expect change refused not_caught_up"
    change(t, "promote n2", refused, expect, members_count=members_count)


@pytest.mark.parametrize(
    ("command", "later", "result"),
    [
        ("remove n2", soon(refuse("unknown_node")), "refused unknown_node"),
        ("remove n2", soon(DONE), "ok"),
        ("remove n2", soon(voters="n1"), "ok"),
        ("remove n2", soon({**DONE, "ticket": 2}, voters="n1"), "pending"),
        ("add n2 learner", soon(refuse("already_member")), "refused already_member"),
    ],
)
def test_a_change_waits_until_its_library_applies_it(t, command, later, result):
    committed = step("n1", commit=2)
    change(t, command, committed, "expect change pending", later, f"expect change {result}")


def test_a_change_that_is_never_applied_ends_as_timeout(t):
    waiting = ["crash n2", step("n1", commit=2), "advance 2s", soon(), "expect change pending"]
    change(t, "remove n2", *waiting, "advance 2s", soon(), "expect change timeout")


@pytest.mark.parametrize("as_action", [False, True])
@pytest.mark.parametrize(
    ("leader", "result"), [("n2", "redirect n2"), ("", "retry"), ("n1", "failed")]
)
def test_a_refusal_means_the_same_as_a_field_and_as_an_action(t, as_action, leader, result):
    actions, field = ([refuse("not_leader")], {}) if as_action else ([], {"refused": "not_leader"})
    read = step("n1", *actions, command='read n1 "get" as r', call="read", leader=leader, **field)
    play(t, ["cluster 2", read, f"expect r {result}"], **APPLIED).expect(0)


def follows(leader, **more):
    return step("n1", save(2), role="follower", leader=leader, transferring="", **more)


TRANSFERS = {
    "target_leads": [follows("n2"), "expect first ok"],
    "another_server_leads": [follows("n3"), "expect first redirect n3"],
    "old_leader_is_elected_again": [
        follows(""),
        "expect first pending",
        step("n1", save(3, "n1"), role="leader", leader="n1"),
        "expect first refused timeout",
    ],
    "ends_during_a_proposal": [
        step("n1", append(2, WRITE), command=f"{PROPOSE} as w", transferring=""),
        "expect first refused timeout and w pending",
    ],
    "second_is_refused": [
        step("n1", command="transfer n1 -> n3 as second", refused="transferring"),
        follows("n2"),
        "expect first ok and second refused transferring",
    ],
    "second_takes_its_place": [
        step("n1", command="transfer n1 -> n3 as second"),
        follows("n3"),
        "expect first timeout and second ok",
    ],
}


def play_transfer(t, *steps):
    play(t, ["cluster 3", "spare n2 n3", N1_LEADS, *steps], **APPLIED).expect(0)


@pytest.mark.parametrize("name", TRANSFERS)
def test_a_transfer_gets_its_own_outcome(t, name):
    play_transfer(t, step("n1", command="transfer n1 -> n2 as first"), *TRANSFERS[name])


@pytest.mark.slow
def test_a_transfer_may_end_in_its_own_call(t):
    play_transfer(t, follows("n2", command="transfer n1 -> n2 as first"), "expect first ok")
