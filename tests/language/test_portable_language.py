"""Filtered holds, several targets, converge, show, and the conditions that avoid exact indexes."""

import re
from pathlib import Path

import pytest
from harness import check, needs_bugs

ELECTED = "cluster 3; preset elected n1; "
FIVE = 'propose n1 "add 5" as five; '


def run(t, story, *options):
    return t.wavetank("run", *options, t.write("x.scenario", story.replace("; ", "\n") + "\n"))


def passes(t, *stories):
    for story in stories:
        run(t, story).expect(0)
        t.wavetank("replay", "out/json/x.trace.jsonl").expect(0, out="the same again")


@pytest.mark.slow
def test_holds_by_type_and_number_are_independent(t):
    start = "cluster 3; hold n1 -> n2 RequestVote; timeout n1; "
    passes(
        t,
        start + "advance 1s; expect n2 follows n1 and message n1 -> n2 RequestVote; "
        "release n1 -> n2 RequestVote; advance 20ms; expect no message RequestVote",
        start + "hold #1; release n1 -> n2 RequestVote; settle; expect queue 1",
        start + "hold n1 -> n2; release n1 -> n2 RequestVote; settle; expect n2 term 0",
        start + "release #1; timeout n1; settle; expect queue 1 and message RequestVote term 2",
        start + "hold #1; release n1 -> n2; timeout n1; settle; expect queue 0",
        start + "duplicate #1; settle; expect queue 2",
        "cluster 3; timeout n1; hold #1; duplicate #1; settle; expect queue 1 and n2 vote n1",
        "cluster 3; hold RequestVoteReply; never leader within 1s; release RequestVoteReply; "
        "await leader within 1s",
        "cluster 3; hold n2 n3 <-> n1 RequestVote; timeout n1; settle; expect queue 2",
    )
    run(t, start + "deliver #1").expect(1, out="release n1 -> n2 RequestVote")
    run(t, start + "release n1 -> n2 PreVote").expect(1, out="PreVote is not held")
    run(t, start + "hold #9").expect(1, out="no message #9 is in flight")


def test_faults_take_several_nodes(t):
    start = "cluster 4; timeout n1; timeout n1; "
    passes(
        t,
        start + "drop all n1 -> n2 n3; expect queue 2; drop all n1 -> others; expect queue 0",
        start + "drop n1 -> n2 n3 RequestVote; expect queue 4",
        start + "duplicate all n1 -> n2 n3; expect queue 10",
        start + "delay all n1 -> n2 n3 1s; settle; expect queue 4",
    )
    run(t, start + "drop all n2 n3 -> n1").expect(1, out="is in flight")


@pytest.mark.slow
def test_converge_reaches_what_can_be_reached(t):
    passes(
        t,
        "cluster 1; elect n1; converge",
        ELECTED + FIVE + 'deliver 2; drop all; converge; expect all state "5"',
        ELECTED + "crash n3; " + FIVE + 'converge; restart n3; converge; expect all state "5"',
        "cluster 5; preset elected n1; partition n1 n2 | others; " + FIVE + "drop all; elect n3; "
        "converge; expect n2 has five and n5 commit 2; heal; converge; expect all follows n3",
    )
    stuck = ELECTED + "hold n1 -> n3; " + FIVE + "converge"
    run(t, stuck).expect(1, out=["after 32 heartbeats", "Why it waits", "(held, line 3)"])
    run(t, "cluster 3; converge").expect(1, out="no leader is running")
    run(t, "cluster 3; tolerant; converge").expect(0)


def test_every_order_searches_inside_converge(t):
    race = "cluster 3; timeout n1; timeout n2; converge; expect all follows n1"
    run(t, race).expect(0)
    run(t, race, "--every-order").expect(1, out="fails in the order of")
    check("heartbeat n2" in t.read("found/x.scenario"), t.read("found/x.scenario"))
    run(t, race + " or all follows n2", "--every-order").expect(0)


def test_show_prints_conditions_and_draws_notes(t):
    start = ELECTED + FIVE + "snapshot n2; crash n3; hold n1 -> n2; "
    r = run(t, start + "show all log; show nodes; show queue", "--svg")
    r.expect(0, out=['n1 log "1@1 2@1" commit 1', "n1 -> n2 AppendEntries term 1, held"])
    lines = re.findall(r"^    (n\d .*)", r.out, re.M)
    check(len(lines) == 6, r.story())
    check(
        "n3 crashed term 1" in next(Path(t.folder).rglob("*.svg")).read_text(),
        "the picture lacks the note",
    )
    passes(t, start + "; ".join("expect " + line for line in lines))
    run(t, start + "show nodes", "-q").expect(0, not_out="n3 crashed")


@pytest.mark.slow
def test_conditions_are_true_and_false(t):
    start = ELECTED + "isolate n3; " + FIVE + 'settle; propose n1 "add 1" as six; expect '
    for true, false in [
        ("n1 commit at most 2", "n1 commit at most 1"),
        ("n1 last at least 3 last at most 3", "n1 last at most 2"),
        ("sent n1 -> n3 at most 2 times", "sent n1 -> n3 at most 1 times"),
        ("n1 leader or n2 leader and n3 leader", "n2 leader or n1 leader and n3 leader"),
        ("leader n2 or leader or no leader", "leader n2 or no leader"),
        ("n2 leader and others follower or n1 leader and others follower", "not n1 up or six ok"),
        ("five committed", "six committed"),
        ("n1 has five has six", "all has five"),
        ("n1 sees n2 match 2 sees n3 match at most 1", "n1 sees n3 match 2"),
        ("leader sees n1 match 3", "n2 sees n1 match 0"),
    ]:
        run(t, start + true).expect(0)
        run(t, start + false).expect(1, out="actual")


def test_a_request_is_followed_through_snapshots_and_crashes(t):
    passes(
        t,
        ELECTED + "isolate n1; " + FIVE + 'elect n2; propose n2 "add 1" as one; settle; '
        "snapshot n2; heal; converge; snapshot n3; crash all; "
        "expect one committed and all has one and not five committed and not n1 has five",
        ELECTED + 'request ann "add 1" as one; settle until n1 sessions 1; '
        "expect not one committed; settle; expect one committed",
        ELECTED + FIVE + "settle; " + FIVE + "expect not five committed",
        "cluster 1; elect n1; " + FIVE + "expect five committed",
    )


def test_one_of_several_violations_can_be_expected(t):
    needs_bugs(t)
    start = "cluster 3; bug vote_twice; timeout n1; timeout n2; settle; expect violation "
    run(t, start + "log_matching or violation election_safety").expect(0)
    run(t, start + "log_matching or violation leader_completeness").expect(1)


@pytest.mark.slow
def test_new_words_are_still_names(t):
    for word in (
        "or",
        "most",
        "has",
        "sees",
        "match",
        "committed",
        "nodes",
        "with",
        "show",
        "converge",
    ):
        run(
            t,
            f"cluster a {word} c; elect {word}; expect a {word} term 1 vote {word} and leader "
            f"{word} and c config a {word} c; hold a -> c {word}; timeout a",
        ).expect(0)
        run(
            t,
            f'define {word} n; propose $n "add 1" as {word}; end; cluster 1; elect n1; '
            f"{word} n1; expect {word} ok and not {word} failed",
        ).expect(0)
    run(t, "cluster A B PreVote; hold A -> B PreVote; timeout A; settle; expect queue 2").expect(0)


@pytest.mark.slow
def test_misuse_gets_position_and_hint(t):
    for line, column, hint in [
        ("hold n1 -> n2 RequestVot", 15, "did you mean 'RequestVote'"),
        ("release", 8, "write: release"),
        ("drop all n1 -> n2 n9", 19, "the cluster is"),
        ("drop all n1 -> n2 n2", 19, "write: drop"),
        ("hold #0", 6, "write: hold"),
        ("expect n1 sees all match 1", 16, "write: expect NODES sees"),
        ("converge n1", 10, "write: converge"),
        ("show n1", 8, "write: show"),
        ("show node", 6, "did you mean 'nodes'"),
        ("expect n1 commit at most", 25, "write: expect"),
        ("expect n1 leader or", 20, "the form is"),
        ("expect or n1 leader", 8, "the form is"),
        ("expect leader or violation log_matching", 1, "name a violation"),
        ("expect fife committed", 8, "did you mean 'five'"),
        ("expect five commited", 13, "did you mean 'committed'"),
        ("expect n1 has fife", 15, "did you mean 'five'"),
        ("expect n1 has term 1", 11, "write: expect n1 term 1"),
        ("expect n1 sees n2 5", 19, "write: expect NODES sees"),
        ("with seed 1 2", 1, "move it up"),
    ]:
        run(t, ELECTED + FIVE + line).expect(2, err=[f"x.scenario:4:{column}:", "= " + hint])
