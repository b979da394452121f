"""New words keep old scenarios working, and a condition that cannot fail is a mistake."""

import json
from pathlib import Path

import pytest
from harness import ROOT, check


def run(t, *lines):
    return t.wavetank("run", "--no-trace", t.write("x.scenario", "\n".join(lines) + "\n"))


def test_a_new_command_is_still_free_as_a_name(t):
    for word in ("demote", "tolerant"):
        run(t, f"cluster {word} b c", f"elect {word}", f"expect {word} leader").expect(0)
        run(
            t, "cluster 1", "elect n1", f'propose n1 "add 1" as {word}', f"expect {word} ok"
        ).expect(0)
        run(
            t, "cluster 3", f"define {word} n", "crash $n", "end", f"{word} n2", "expect n2 crashed"
        ).expect(0)


def test_preset_term_takes_several_nodes(t):
    run(t, "cluster 3", "preset term n1 n2 5", "expect n1 n2 term 5 and n3 term 0").expect(0)
    run(t, "cluster 3", "preset term n2 1", "preset term all 5").expect(2, err="'n2' is preset")


def test_not_can_follow_one_node(t):
    start = ["cluster 3", "preset term n1 n2 5", "preset elected n1", "demote n3", "settle"]
    run(t, *start, "expect n2 not leader").expect(0)
    run(t, *start, "expect n1 not leader").expect(1, out="not n1 leader")
    for unclear in ("n1 n2 not leader", "n2 not leader term 1", "n2 term 6 not leader"):
        run(t, *start, "expect " + unclear).expect(2, err="'not' before the nodes")


@pytest.mark.slow
def test_slow_disks_elect_a_leader(t):
    for ms in (160, 200, 250):
        for seed in range(1, 6):
            run(
                t, "cluster 3", f"seed {seed}", f"disk all slow {ms}ms", "await leader within 60s"
            ).expect(0)
    run(
        t,
        "cluster 3",
        "hold disk n1",
        "campaign n1",
        "campaign n1",
        "expect n1 term 2",
        "crash n1",
        "restart n1",
        "pause n2 n3",
        "await n1 candidate within 1s",
    ).expect(0)


def test_an_impossible_value_is_one_mistake(t):
    for event, hint in [
        ("disk n1 op nonsense", "submitted"),
        ("disk op durabel", "'durable'"),
        ("snapshot op made", "taken"),
        ("crash how wiped", "torn"),
        ("send granted true", "yes or no"),
        ("commit to two", "whole number"),
        ("send prev x", "3@2|number"),
        ("send forged no", "leaves the field out"),
        ("violation invariant safety", "Election Safety"),
    ]:
        r = run(t, "cluster 3", "elect n1", "for i in 1 2", "expect no event " + event, "end")
        r.expect(2, err=["x.scenario:4:", "is never"])
        check(r.err.count("error:") == 1 and any(h in r.err for h in hint.split("|")), r.story())


@pytest.mark.slow
@pytest.mark.long
def test_no_value_of_the_catalogue_gets_a_warning(t):
    t.wavetank("run", "-q", ROOT + "/scenarios")
    seen = {
        f'expect event {e["kind"]} {field} "{e[field]}"'
        for path in Path(t.path("out/json")).rglob("*.jsonl")
        for e in map(json.loads, path.read_text().splitlines()[1:-1])
        for field in ("op", "how", "what", "invariant", "granted", "prev")
        if field in e
    }
    check(len(seen) > 40, seen)
    t.write("x.scenario", "\n".join(["cluster 3", *seen]))
    t.wavetank("check", "x.scenario").expect(0, not_err="warning")


@pytest.mark.slow
def test_the_words_of_old_traces_for_disk_events_are_mistakes(t):
    start = [
        "cluster 3",
        "preset elected n1",
        "hold disk n2",
        "hold persisted n1",
        'propose n1 "add 1"',
        "settle",
        "release persisted n1",
        "release disk n2",
    ]
    for word in ("notified", "held", "released"):
        run(t, *start, f"expect event disk n1 op {word}").expect(0, not_err="warning")
    for word in ("told", "muted", "unmuted"):
        run(t, *start, f"expect no event disk n1 op {word}").expect(2, err=["is never", "notified"])


def test_a_server_that_stays_behind_after_heal_suggests_a_heartbeat(t):
    start = ["cluster 3", "preset elected n1", "isolate n1", "elect n2", "heal", "settle"]
    run(t, *start, "expect n1 follower").expect(1, out="heartbeat n2")
    run(t, *start, "heartbeat n2", "settle", "expect n1 leader").expect(1, not_out="`heartbeat")


def test_sent_and_message_take_several_nodes(t):
    text = """cluster 4
timeout n1
expect message n1 -> n2 n3 RequestVote and message n1 -> others and no message others -> n1
settle
let boss = leader
let rest = all followers
expect sent n1 -> all PreVote 0 times
expect sent n1 -> all RequestVote 3 times
expect sent n1 -> n2 n3 RequestVote 2 times
expect sent n2 n4 -> n1 RequestVoteReply granted yes 2 times
expect sent others -> n1 RequestVoteReply 3 times
expect sent n1 n2 -> others RequestVoteReply 0 times
expect sent boss -> others RequestVote 3 times
expect sent boss -> rest RequestVote 3 times
"""
    t.write("a.scenario", text)
    t.wavetank("run", "--no-trace", "a.scenario").expect(0)
    uncountable = ["n1 -> followers", "n2 boss -> n3", "rest -> others"]
    t.write("a.scenario", text + "".join(f"expect sent {link}\n" for link in uncountable))
    t.wavetank("check", "a.scenario").expect(2, err=["not 'followers'", "alone", "one node"])


def test_a_word_without_help_leads_to_the_commands_that_are_about_it(t):
    for word in ("clock", "clocks"):
        out = t.wavetank("help", word).expect(0, out=["    skew ", "    drift "]).out
        assert "'lock'" not in out
    t.wavetank("help", "notifications").expect(0, out=["These are about it", "    hold "])
    t.wavetank("help", "setle").expect(2, err="did you mean 'settle'?")
    t.write("a.scenario", "cluster 3\nclock n1 +1s\n")
    t.wavetank("check", "a.scenario").expect(2, err="write: skew n1 +1s")
