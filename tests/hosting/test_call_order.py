"""An engine is judged by what leaves it, not by the order of its reports within one call."""

import subprocess

import pytest
from harness import ROOT, check, needs_bugs
from scripted import append, config, members, noop, play, save, step

VOTED = ["cluster 3", step("n2", save(1, "n1"))]
TWO_VOTES = ["n2 voted for n1 in term", "n2 voted for n3 in term"]
LEARNERS = ["change", "learners"]
SYNCHRONOUS = {"synchronous_writes": True}


def grant(term, to, name="RequestVoteReply"):
    return {"do": "send", "to": to, "type": name, "term": term, "granted": True, "after": "writes"}


@pytest.mark.slow
@pytest.mark.long
def test_a_save_that_the_same_write_replaces_is_no_vote(t):
    ask = {"do": "send", "to": "n1", "type": "RequestVote", "term": 2, "after": "writes"}
    for actions in (
        [save(2, "n1"), save(2), save(2, "n3"), grant(2, "n3")],  # the term first
        [save(1, "n3"), save(2, "n3"), grant(2, "n3")],  # the vote first
        [save(2, "n1"), ask, save(2, "n2")],
        [save(2), save(1, "n3"), save(2, "n3")],
        [save(3), save(2, "n3")],
    ):
        for synchronous in (False, True):
            steps = [*VOTED, step("n2", *actions), "crash n2", "restart n2", "expect n2 term 2"]
            play(t, steps, synchronous_writes=synchronous).expect(0, out="1 passed")


@pytest.mark.slow
def test_a_replaced_save_counts_if_a_message_carries_it(t):
    for name in ("RequestVoteReply", "Ballot"):
        twice = step("n2", save(1, "n1"), grant(1, "n1", name), save(1, "n3"), grant(1, "n3", name))
        play(t, ["cluster 3", twice], messages={name: {"granted": "yesno"}}).expect(
            1, out=TWO_VOTES
        )
    play(t, [*VOTED, step("n2", save(3), grant(3, "n3"), save(2))]).expect(
        1, out=["n2 was in term 3", "n2 is in term 2"]
    )


@pytest.mark.slow
def test_the_last_save_of_a_call_counts(t):
    play(t, [*VOTED, step("n2", save(1), save(1, "n3"))]).expect(1, out=TWO_VOTES)


@pytest.mark.slow
def test_a_replaced_save_counts_if_a_crash_can_expose_it(t):
    writes = [save(1, "n3"), append(1, noop(1)), append(1, noop(2)), save(2, "n3")]
    play(t, [*VOTED, step("n2", *writes)]).expect(1, out=TWO_VOTES)
    play(t, [*VOTED, step("n2", *writes)], synchronous_writes=True).expect(0, out="1 passed")


@pytest.mark.slow
def test_a_sole_voter_leads_the_term_that_it_saves_later_in_the_call(t):
    stop = {"do": "timer", "timer": "heartbeat", "stop": True}
    before = ["cluster 1", step("n1", save(1, "n1"), role="leader"), "crash n1", "restart n1"]
    play(t, [*before, step("n1", stop, save(2, "n1"), role="leader")]).expect(0, out="1 passed")
    play(t, [*before, step("n1", stop, save(1, "n1"), role="leader")]).expect(
        1, out="n1 became leader of term 1 once more"
    )


# n1 holds an uncommitted change. n3 has replaced it, and has a snapshot.
REPLACED_CHANGE = [
    "cluster 3",
    step("n1", save(1, "n1"), append(1, noop(1), config(1, "n1 n2")), voters="n1 n2"),
    step("n2", save(2, "n3"), append(1, noop(1), noop(2))),
    step("n3", save(2, "n3"), append(1, noop(1), noop(2)), role="leader"),
    step("n3", commit=2),
    "snapshot n3",
]


@pytest.mark.slow
@pytest.mark.long
def test_the_membership_is_compared_after_the_last_write_of_a_call(t):
    install = {"do": "install", "last": "2@2", "members": members("n1 n2 n3")}
    for writes in (
        [append(2), install],
        [append(3, config(1, "n1")), install],
        [append(3, config(1, "n1")), append(2, noop(2))],
    ):
        right = step("n1", save(2), *writes, voters="n1 n2 n3", commit=2)
        play(t, [*REPLACED_CHANGE, right]).expect(0, out="1 passed")
        play(t, [*REPLACED_CHANGE, step("n1", save(2), *writes, commit=2)]).expect(
            1, out="n1 counts quorums with n1 n2 (event"
        )


@pytest.mark.slow
def test_one_call_may_commit_before_and_after_a_change(t):
    log = [noop(1), config(1, "n1 n2 n3 n4"), noop(1)]
    four = {"voters": "n1 n2 n3 n4"}
    steps = [
        "cluster 5",
        step("n1", save(1, "n1"), append(1, *log), role="leader", **four),
        step("n2", save(1), append(1, *log), **four),
        step("n3", save(1), append(1, *log[:2]), **four),
    ]
    # Three of four have the first change. Two of three have the entry after it.
    change = step("n1", append(4, config(1, "n1 n2 n3")), voters="n1 n2 n3", commit=3)
    play(t, [*steps, change, "expect n1 commit 3"]).expect(0, out="1 passed")
    play(t, [*steps[:3], change]).expect(1, out="began another change at index 4")


@pytest.mark.slow
def test_a_reply_follows_the_commit_that_needs_the_change(t):
    lead = step("n1", save(1, "n1"), append(1, noop(1)), role="leader")
    actions = append(2, config(1, "n1")), {"do": "done", "ticket": 1}
    remove = {"command": "remove n2 at n1 as gone", "voters": "n1"}
    steps = ["cluster 2", lead, step("n1", *actions, commit=2, **remove), "expect gone ok"]
    play(t, steps, synchronous_writes=True).expect(0, out="1 passed")
    play(t, steps).expect(1, out="entry 2@1 is durable on no node")


def plugin(t, *flags):
    template = f"{ROOT}/sim/engines/new/c"
    source = [f"{ROOT}/tests/engines/removing_plugin.c", f"{template}/raft.c"]
    command = ["cc", "-shared", "-fPIC", f"-I{ROOT}", *flags, *source]
    built = subprocess.run(
        [*command, "-o", t.path("removing.so")], capture_output=True, text=True, check=False
    )
    check(built.returncode == 0, built.stderr)
    return "./removing.so"


@pytest.mark.slow
def test_a_plugin_may_leave_the_order_of_commit_and_change_to_the_outbox(t):
    text = 'cluster 4\nelect n1\npropose n1 "add 1"\n{}remove n4\nexpect n1 commit 2\n'
    two = t.scenario("two.scenario", text.format("settle only n1 n2\n"))
    one = t.scenario("one.scenario", text.format(""))
    t.wavetank("run", "--engine", plugin(t), two).expect(0, out="1 passed")
    t.wavetank("check", "out/json/two.trace.jsonl").expect(0)
    t.wavetank("run", "--engine", plugin(t, "-DCOMMITS_ALONE"), one).expect(
        1, out="is durable only on n1; a quorum is 2 of 3"
    )


LEADS_ALONE = step("n1", save(1, "n1"), append(1, noop(1)), role="leader")
DONE = {"do": "done", "ticket": 1}


@pytest.mark.slow
def test_a_reply_follows_its_commit_although_the_leader_is_deposed_in_that_call(t):
    add = step("n1", append(2, config(1)), command="add n2 learner at n1 as change")
    batch = [DONE, append(3, noop(1)), save(2)]
    steps = ["cluster 2", "spare n2", LEADS_ALONE, add]
    deposed = step("n1", *batch, role="follower", commit=2)
    play(t, [*steps, deposed, "expect change ok"], members_count="applied", can=LEARNERS).expect(0)
    too_early = step("n1", *batch, role="follower", commit=1)
    play(t, [*steps, too_early], members_count="applied", can=LEARNERS).expect(
        1, out="no node has committed more than index 1"
    )


@pytest.mark.slow
def test_a_commit_follows_the_snapshot_that_replaces_its_entries(t):
    install = {"do": "install", "last": "2@2", "members": members("n1 n2 n3")}
    stale = step("n1", save(1, "n1"), append(1, noop(1), noop(1)), role="leader")
    steps = ["cluster 3", stale, *REPLACED_CHANGE[2:]]
    play(t, [*steps, step("n1", install, save(2), role="follower", commit=2)]).expect(0)
    play(t, [*steps, step("n1", install, commit=2)]).expect(
        1, out=["n1 leads term 1", "of a later term, and still leads"], not_out="another entry"
    )


@pytest.mark.slow
def test_a_new_commit_belongs_to_the_term_that_is_saved_later_in_the_call(t):
    """n1 still leads term 2 without the entry. n3 leads term 3, and has not shown its commit."""
    steps = [
        "cluster 3",
        step("n1", save(2, "n1"), role="leader"),
        step("n3", save(3, "n3"), append(1, noop(3)), role="leader"),
        step("n2", save(1), append(1, noop(3))),
    ]
    stop = {"do": "timer", "timer": "heartbeat", "stop": True}
    play(t, [*steps, step("n2", stop, save(3), commit=1)]).expect(0)
    play(t, [*steps, step("n2", stop, commit=1)]).expect(1, out="n1 leads term 2 without 1@3")


@pytest.mark.slow
def test_a_leader_is_elected_after_the_writes_of_earlier_terms(t):
    steps = ["cluster 1", step("n1", save(1), append(1, noop(1)))]
    writes = [append(1, noop(2)), save(3, "n1"), append(2, noop(3))]
    play(t, [*steps, step("n1", *writes, role="leader")]).expect(0)
    campaigns = step("n1", save(3, "n1"), role="candidate")
    play(t, [*steps, campaigns, step("n1", append(1, noop(3)), role="leader")]).expect(
        1, out="n1 truncated its own log"
    )


@pytest.mark.slow
def test_a_leader_may_begin_a_change_before_it_reports_the_commit_of_the_last(t):
    log = [noop(1), config(1, "n1 n2 n3 n4")]
    four = {"voters": "n1 n2 n3 n4"}
    steps = [
        "cluster 5",
        step("n1", save(1, "n1"), append(1, *log), role="leader", **four),
        step("n2", save(1), append(1, *log), **four),
        step("n3", save(1), append(1, *log), **four),
    ]
    change = step("n1", append(3, config(1, "n1 n2 n3")), voters="n1 n2 n3")
    play(t, [*steps, change]).expect(0)
    play(t, [*steps[:3], change]).expect(1, out="began another change at index 3")


@pytest.mark.slow
def test_a_synchronous_leader_may_pass_a_membership_within_a_call(t):
    changes = append(2, config(1, "n1")), append(3, config(1, "n1 n3"), noop(1))
    steps = ["cluster 3", "spare n3", LEADS_ALONE]
    play(t, [*steps, step("n1", *changes, voters="n1 n3", commit=2)], **SYNCHRONOUS).expect(0)
    play(t, [*steps, step("n1", *changes, voters="n1 n3", commit=4)], **SYNCHRONOUS).expect(
        1, out="entry 4@1 is durable only on n1"
    )


def test_a_synchronous_leader_may_undo_a_change_within_a_call(t):
    with_learner = config(1) | {"members": {"voters": ["n1"], "learners": ["n2"]}}
    changes = append(1, with_learner), append(2, config(1, "n1"))
    steps = ["cluster 1", "spare n2", step("n1", save(1, "n1"), role="leader")]
    undone = [step("n1", *changes, commit=1), "expect n1 config n1 learners nobody"]
    play(t, [*steps, *undone], can=LEARNERS, **SYNCHRONOUS).expect(0)


@pytest.mark.slow
def test_a_term_may_be_saved_in_a_later_call(t):
    steps = ["cluster 1", LEADS_ALONE, "crash n1", "restart n1"]
    leads = step("n1", role="leader", term=3, vote="n1")
    play(t, [*steps, leads, step("n1", save(2, "n1"), save(3, "n1")), "expect n1 term 3"]).expect(0)
    play(t, [*steps, leads, "crash n1", "restart n1", "expect n1 term 1"]).expect(0)


def test_a_vote_in_an_unsaved_term_is_the_finding(t):
    play(t, ["cluster 3", step("n2", grant(1, "n1"), term=1, vote="n1")]).expect(
        1, out=["monotonic term", "n2 entered term 1 and has not saved it", "n2 told n1 of that"]
    )


def test_a_diagram_shows_an_unsaved_term_at_its_node(t):
    play(t, ["cluster 3", step("n2", grant(1, "n1"), term=1, vote="n1")]).expect(1)
    path = t.wavetank("render", "--mermaid", "out/json/x.trace.jsonl").expect(0).out.strip()
    (note,) = (line for line in t.read(path).splitlines() if "enters a term" in line)
    assert "note over n2 :" in note


def test_a_core_that_saves_no_term_has_no_leaders_of_term_0(t):
    needs_bugs(t)
    found = t.wavetank("fuzz", "--bug", "term_not_durable", "--seeds", "1..40", "--jobs", "1")
    found.expect(1, out="has not saved", not_out=["Election Safety", "term 0"])


@pytest.mark.slow
def test_entries_that_are_appended_again_after_a_snapshot_never_leave_the_disk(t):
    log = [noop(1), noop(1), noop(1)]
    steps = [
        "cluster 3",
        step("n1", save(1, "n1"), append(1, *log), role="leader"),
        step("n2", save(1), append(1, *log)),
        step("n1", commit=1),
        "snapshot n1",
        step("n1", commit=3),
    ]
    install = {"do": "install", "last": "1@1", "members": members("n1 n2 n3")}
    for kept in ([append(2, *log[1:])], [append(2, noop(1)), append(3, noop(1), noop(1))]):
        restart = ["crash n2", "restart n2", "expect n2 snapshot 1@1 and n2 durable at least 3"]
        play(t, ["tolerant", *steps, step("n2", install, *kept, commit=1), *restart]).expect(0)
    play(t, [*steps, step("n2", install, append(2, noop(1)), commit=1)]).expect(
        1, out="after n2 discarded it, entry 3@1 is durable only on n1"
    )


@pytest.mark.slow
def test_a_deposed_leader_has_led_while_it_appended_in_its_term(t):
    """It commits 1 by the old members, and begins a change before it hears of term 2."""
    steps = ["cluster 3", LEADS_ALONE, step("n2", save(1), append(1, noop(1)))]
    writes = append(2, config(1, "n1 n3")), save(2)
    deposed = step("n1", *writes, role="follower", voters="n1 n3", commit=1)
    play(t, [*steps, deposed], **SYNCHRONOUS).expect(0)
    play(t, [*steps[:2], deposed], **SYNCHRONOUS).expect(1, out="is durable only on n1")


def test_a_refused_substitute_noop_is_offered_again_and_ends_no_transfer(t):
    beat = {"do": "timer", "timer": "heartbeat"}
    steps = [
        "cluster 2",
        "hold noop n1",
        step("n1", save(1, "n1"), beat, role="leader"),
        step("n1", command="transfer n1 -> n2 as handed"),
        step("n1", command="release noop n1", refused="transferring"),
        "expect handed pending",
        step("n1", beat, command="heartbeat n1"),
        step("n1", append(1, noop(1)), command="expect n1 last 1"),
        step("n1", beat, command="heartbeat n1"),  # a third offer would find no answer
    ]
    play(t, steps, no_op=False, can=["transfer"]).expect(0)


def test_nothing_is_judged_after_a_synchronous_write_that_fails(t):
    changes = append(2, config(1, "n1")), append(3, config(1, "n1 n3"))
    fails = ["disk n1 fail", step("n1", *changes, voters="n1 n3", commit=2), "expect n1 crashed"]
    play(t, ["cluster 3", "spare n3", LEADS_ALONE, *fails], **SYNCHRONOUS).expect(0)


@pytest.mark.slow
def test_a_follower_may_apply_a_change_and_elect_itself_by_it(t):
    """n1 has committed the change by two of three, and has not reported that."""
    log = [noop(1), config(1, "n2")]
    steps = ["cluster 3", step("n1", save(1, "n1"), append(1, *log), role="leader")]
    wins = step("n2", save(2, "n2"), append(3, noop(2)), role="leader", voters="n2", commit=3)
    greeting = {"members_count": "applied", **SYNCHRONOUS}
    play(t, [*steps, step("n2", save(1), append(1, *log)), wins], **greeting).expect(0)
    alone = step("n2", save(1, "n2"), append(1, *log))
    play(t, ["cluster 3", alone, wins], **greeting).expect(1, out="2@1 is durable only on n2")
