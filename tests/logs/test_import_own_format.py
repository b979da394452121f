"""What `wavetank import` concludes from facts, each stated by a line in a format of our own."""

import json

import pytest
from invented_logs import OUT, imported

FORMAT = r"""
define ME \[raft\] (?<server>\w+):
match {ME} is in cluster (?<id>\w+)
    cluster
match {ME} starts in term (?<term>\d+)
    start
match {ME} won term (?<term>\d+)
    leader
match {ME} sees (?<peer>\w+)(?: in term (?<term>\d+))?
    sees-leader
match {ME} lost (?<peer>\w+)
    lost-leader
match {ME} gives up on (?<peer>\w+), and stands in term (?<term>\d+)
    lost-leader
    timeout
    candidate
match {ME} has no leader
    lost-leader
    trouble text="cannot serve"
match {ME} lists the voters(?<list>.*)
    members
    each list (?<peer>\w+)
        member
match {ME} adds the voter (?<peer>\w+)
    member
match {ME} campaigns
    pre-candidate
match {ME} asks (?<peer>\w+)
    asks pre=yes
match {ME} agrees with (?<peer>\w+)
    grants pre=yes
"""


def arguments(t, lines, date="2025-03-01T"):
    """Each line begins with its second."""
    parts = (line.split(maxsplit=1) for line in lines)
    text = "".join(f"{date}02:00:{int(second):02}.000 [raft] {rest}\n" for second, rest in parts)
    return "--format", t.write("x.format", FORMAT), t.write("x.log", text)


def events(t, kind):
    return [e for e in map(json.loads, t.lines(OUT)[1:]) if e.get("kind") == kind]


def leaders(report):
    return [(x["server"], x["term"]) for x in report["leaderships"]]


@pytest.mark.parametrize(("cluster", "is_apart"), [("x", False), ("y", True)])
def test_servers_that_never_meet_are_told_apart_by_their_cluster_ids(t, cluster, is_apart):
    lines = ["1 a: is in cluster x", f"1 b: is in cluster {cluster}"]
    report = imported(t, *arguments(t, [*lines, "2 a: won term 2", "3 b: won term 3"]))
    assert ("a and b belong to different clusters" in " ".join(report["warnings"])) == is_apart


@pytest.mark.parametrize(("early", "late", "first_of_new"), [(20, 50, 20), (5, 23, 21)])
def test_a_server_that_is_wiped_twice_joins_the_new_cluster_at_the_nearer_start(
    t, early, late, first_of_new
):
    lines = ["1 a: starts in term 0", "1 b: starts in term 0", "2 a: won term 5"]
    lines += ["2 b: sees a in term 5", f"{early} b: starts in term 0", "21 a: starts in term 0"]
    lines += ["22 a: won term 2", f"{late} b: starts in term 0", "24 b: sees a in term 2"]
    lines.sort(key=lambda line: int(line.split()[0]))
    imported(t, *arguments(t, lines))
    starts = [e for e in events(t, "restart") if e["seq"] > events(t, "section")[-1]["seq"]]
    seconds = [lines[int(e["source"].split(":")[1]) - 1].split()[0] for e in starts]
    assert seconds == [str(x) for x in sorted({first_of_new, 21, late})]


def test_a_voter_on_its_own_extends_the_latest_list(t):
    lines = ["1 a: lists the voters a b", "2 a: won term 2", "9 a: adds the voter c"]
    imported(t, *arguments(t, lines))
    assert [e["members"] for e in events(t, "config")] == ["a b", "a b c"]


def test_pre_votes_of_one_instant_are_answered_in_their_order(t):
    lines = ["1 a: campaigns", "1 a: asks b", "1 b: agrees with a"] * 2
    imported(t, *arguments(t, lines))
    asked = [e["id"] for e in events(t, "send") if e["type"] == "PreVote"]
    assert len(asked) == 2 and [e["id"] for e in events(t, "deliver")] == asked


@pytest.mark.parametrize("date", ["2025-03-01T", "Mar  1 ", ""])
def test_a_bound_may_have_more_of_a_date_than_the_log(t, date):
    lines = ["1 a: won term 2", "20 b: won term 3", "40 a: won term 4"]
    report = imported(t, *arguments(t, lines, date), "--since", "2025-03-01T02:00:30")
    assert leaders(report) == [("b", 3), ("a", 4)]


def test_each_line_of_a_client_is_discounted_once(t):
    lines = ["1 a: won term 2", "1 b: sees a in term 2", *["3 z: has no leader"] * 2]
    result = t.wavetank("import", *arguments(t, lines))
    result.expect(0, out="Read 4 lines in 1 file as x.format: 2 used")


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        ([], ["5 c: lost b"], [("a", 2), ("b", None)]),
        ([], ["5 c: lost b", "9 a: asks c"], [("a", 2)]),
        (["1 d: sees b"], ["5 c: lost b"], [("b", None), ("a", 2)]),
    ],
    ids=["newer", "the log of the leader goes on", "its predecessor"],
)
def test_a_lost_leader_without_a_term_may_be_the_newer_one(t, before, after, expected):
    lines = [f"0 {server}: lists the voters a b c d" for server in "acd"]
    lines += ["0 c: campaigns", *before, "2 a: won term 2", *after]
    assert leaders(imported(t, *arguments(t, lines))) == expected


@pytest.mark.parametrize(("second_campaign", "leaderships"), [(3, 1), (5, 2)])
def test_a_leader_that_is_lost_twice_in_one_term_has_led_once(t, second_campaign, leaderships):
    lines = ["1 b: sees a", "1 c: sees a", "2 b: gives up on a, and stands in term 3"]
    lines += ["2 c: lost a", "3 c: sees a"]
    lines += [f"5 d: gives up on a, and stands in term {second_campaign}"]
    report = imported(t, *arguments(t, lines))
    assert [server for server, _ in leaders(report)] == ["a"] * leaderships
