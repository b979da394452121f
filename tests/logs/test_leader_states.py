"""What `wavetank import` claims about leaders: the three states, evidence, reasons and groups."""

import json
import subprocess
import sys
from pathlib import Path

import browser
import pytest
from harness import PROGRAM, ROOT, check
from hosted_library import built_engine
from invented_logs import OUT, imported

VOTERS = "switched to configuration voters=(10 11 12)"


def log(t, name, *lines):
    """Each line is its second and its text."""
    stamped = (f"2025-03-01T02:{int(s) // 60:02}:{s % 60:06.3f}Z raft: {x}\n" for s, x in lines)
    return t.write(name, "".join(stamped))


def campaigns(t, server, until=9):
    lines = [(s, f"{server} became pre-candidate at term 4") for s in range(1, until, 2)]
    return log(t, f"{server}.log", (0, f"{server} {VOTERS}"), *lines)


def leaders(report):
    return [(x["server"], x["term"]) for x in report["leaderships"]]


@pytest.mark.slow
def test_only_a_majority_proves_an_outage_in_every_output(t):
    a = campaigns(t, "a", until=40)
    for files, seconds, stuck in (
        ([a], [], False),
        ([a, campaigns(t, "b")], [6], False),
        ([a, campaigns(t, "c", until=38)], [36], True),
    ):
        report = imported(t, *files)
        check([x["duration_us"] // 10**6 for x in report["without_leader"]] == seconds, report)
        check(report["ends_stuck"] == stuck and report["leader_unknown"], report)
        out = t.wavetank("check", OUT).expect(0, out="Why it waits").out
        check(("ends stuck" in out) == stuck and ("only the view" in out) != stuck, out)
        t.wavetank("replay", "--step", OUT, stdin=":why\n").expect(0, out="Why it waits")
        t.wavetank("render", "--timeline", OUT).expect(0)
        picture = next(Path(t.folder).rglob("*.svg")).read_text("utf-8")
        check(('class="ring"' in picture) == bool(seconds), "red does not mean proven")


def test_lost_leaders_and_a_grown_log_are_evidence(t):
    timeout = "heartbeat timeout reached, starting election: last-leader-addr={}:1"
    lines = [(1, timeout.format("ash")), (1, "entering candidate state: term=3")]
    lines += [(2, "entering follower state"), (900, timeout.format("elm"))]
    report = imported(t, log(t, "x.log", *lines, (900, "entering candidate state: term=4")))
    check(leaders(report) == [("ash:1", 2), ("elm:1", 3)] and not report["without_leader"], report)
    higher = "a [term: 8] received a MsgAppResp message with higher term from b [term: 10]"
    lines = [higher, "a became follower at term 10", "raft.node: a lost leader a at term 10"]
    report = imported(t, log(t, "x.log", *((1, x) for x in lines)))
    check(leaders(report) == [("a", 8)] and "from b" in report["leaderships"][0]["ended"], report)
    lines = ["Failed to contact quorum of nodes, stepping down", "New leader elected: elm"]
    lines.insert(1, "Node at 192.0.2.1:1 [Follower] entering Follower state")
    report = imported(t, log(t, "x.log", *zip((0, 0, 4), lines, strict=False)))
    check(leaders(report)[1:] == [("elm", None)] and not report["why_it_waits"], report)
    ask = "a [logterm: 8, index: {}] sent MsgPreVote request to b at term 8"
    role = "a became pre-candidate at term 8"
    lines = [(1, role), (1, ask.format(10)), (30, role), (31, ask.format(90))]
    t.wavetank("import", log(t, "x.log", *lines)).expect(0, out=["10 to 90", "started 1 election"])


def test_an_ending_cites_observations_and_the_summary_counts_them(t):
    lines = []
    for term in range(1, 5):
        lines += [(100 * term, f"a became leader at term {2 * term}")]
        lines += [(100 * term + 1, "sync duration of 4.5s")] * (term > 1)
        lines += [(100 * term + 2, f"a became follower at term {2 * term + 1}")]
    t.wavetank("import", log(t, "x.log", *lines)).expect(
        0, out=["observed on a: has a slow disk: a sync took 4.5s (x.log:4", "3 of 4 times: a slow"]
    )
    lines = ["election won: term=6 tally=2", "core: stepping down from active operation"]
    report = imported(t, log(t, "x.log", *enumerate([*lines, "entering follower state"])))
    check([x["topic"] for x in report["observations"]] == ["a planned transfer"], report)
    lines = ["election won: term=6 tally=2", "core: marked as sealed", "entering follower state"]
    t.wavetank("import", log(t, "x.log", *enumerate(lines))).expect(0, out="shut down (x.log:2")


def test_a_transfer_is_no_timeout_and_a_pointer_no_server(t):
    transfer = "starting leadership transfer: id={0} address={0}"
    lines = ["election won: term=2 tally=2", transfer.format("<nil>"), transfer.format("0x1b3b")]
    a = log(t, "a.log", *enumerate(lines))
    b = log(
        t, "b.log", (3, "entering candidate state: term=3"), (3, "election won: term=3 tally=2")
    )
    report = imported(t, a, b)
    check(len(report["servers"]) == 2, report["servers"])
    check(report["leaderships"][0]["ended"] == "b began an election", report)


def test_an_obstacle_counts_only_while_it_applies(t):
    refusal = "a [logterm: 8, index: 5, vote: c] ignored MsgVote from b [logterm: 8, index: 5]"
    lines = [refusal + " at term 8: lease is not expired", "a became candidate at term 10"]
    lines += ['rejected connection (error "x509: certificate has expired")']
    t.wavetank("import", log(t, "x.log", *enumerate(lines))).expect(
        0, out=["Why it waits", "certificate has expired"], not_out="still has a leader"
    )


def test_a_line_whose_role_is_unread_is_not_understood(t):
    line = "[RaftManager id=1] Completed transition to Novel(epoch=6, voters=[1, 2]) from Leader"
    report = imported(t, log(t, "x.log", (1, line + "(epoch=5, x)")))
    check((report["lines"]["used"], report["lines"]["not_understood"]) == (0, 1), report)


def test_a_line_with_no_break_spaces_is_read(t):
    path = log(t, "x.log", (1, "a\u00a0became leader at\u00a0term\u00a08"))
    check(leaders(imported(t, path)) == [("a", 8)], "not read")


@pytest.mark.slow
def test_groups_are_judged_separately(t):
    line = "I250301 02:00:00.100000 raft/raft.go:1  [n1,s1,r{}/1:/T] {} became leader at term 6\n"
    t.write("x.log", line.format(10, 1) + line.format(11, 2))
    check([x["name"] for x in imported(t, "x.log")["groups"]] == ["10", "11"], "groups")
    check([x["end"] for x in imported(t, "x.log")["groups"]] == ["leader"] * 2, "their ends")
    check(leaders(imported(t, "x.log", "--group", "11")) == [("2", 6)], "--group")
    check(leaders(imported(t, "x.log", "--group", "r11")) == [("2", 6)], "as in the log")
    t.write("y.log", line.format(12, 1) + line.format(12, 1).replace("leader", "follower"))
    t.wavetank("import", "x.log", "y.log").expect(
        0, out=["2 won term 6\n", "ends with the leader unknown", "other servers have this ID"]
    )
    t.wavetank("import", "x.log", "--group", "12").expect(2, err="not '12'")
    line = "[02:00:00Z INFO  raft::raft] became leader at term 3, raft_id: {}, region_id: {}\n"
    t.write("x.log", "".join(line.format(i, i) for i in range(1, 200)) + line.format(500, 199))
    imported(t, "x.log", verdict=1)


def won(t):
    """The log of a, which wins term 4."""
    return log(t, "a.log", (0, f"a {VOTERS}"), (0, "a became leader at term 4"))


def test_a_stop_at_the_end_of_a_log_proves_nothing_much_later(t):
    b = log(t, "b.log", (1, "b became follower at term 4"), (9, "received signal; shutting down"))
    missed = [(s, "peer b became inactive") for s in range(10, 600, 30)]
    for begin, before, stuck in ((20, [], True), (600, [], False), (600, missed, True)):
        lines = [(begin + s, "c became pre-candidate at term 4") for s in range(4)]
        report = imported(t, won(t), b, log(t, "c.log", *before, *lines))
        check(report["ends_stuck"] == bool(report["without_leader"]) == stuck, report)
        check(any("b is down" in line for line in report["why_it_waits"]) == stuck, report)


def test_a_campaign_in_an_earlier_term_does_not_end_a_leadership(t):
    for term, ends in ((3, False), (4, True)):
        report = imported(t, won(t), log(t, "b.log", (3, f"b became pre-candidate at term {term}")))
        check(bool(report["leaderships"][0]["ended"]) == ends, report)


def test_the_target_of_a_transfer_shows_one_leadership_before_its_own(t):
    lines = ["a [term 6] received MsgTimeoutNow from b and starts", "a became candidate at term 7"]
    lines += ["raft.node: a lost leader b at term 7", "a became leader at term 7"]
    report = imported(t, log(t, "x.log", *((1, x) for x in lines)))
    check(leaders(report) == [("b", 6), ("a", 7)], report)
    check(report["leaderships"][0]["ended"] == "b handed over its leadership to a", report)
    lines = ["b became leader at term 6", "b sends MsgTimeoutNow to a immediately"]
    lines += ["b became follower at term 7", "raft.node: b elected leader a at term 7"]
    first = imported(t, log(t, "x.log", *((1, x) for x in lines)))["leaderships"][0]
    check(first["ended"] == "b began to hand over its leadership to a", first)  # it may be lost
    heir = log(t, "a.log", (1.002, "a is starting a new election at term 6"))
    imported(t, log(t, "b.log", *((1, x) for x in lines[:2])), heir)
    check('"timer"' not in t.read(OUT), "the excerpt may begin after the order's arrival")


def test_a_change_of_leader_shows_the_former_one(t):
    lines = ["a [term: 8] received a MsgHeartbeat message with higher term from c [term: 12]"]
    lines += ["a became follower at term 12", "raft.node: a changed leader from b to c at term 12"]
    report = imported(t, log(t, "x.log", *((1, x) for x in lines)))
    check(sorted(leaders(report)) == [("b", 8), ("c", 12)] and not report["why_it_waits"], report)


@pytest.mark.parametrize("lines", [
    ["a [logterm: 5, index: 6, vote: a] rejected MsgVote from c [logterm: 5, index: 6] at term 6",
     "a [term: 6] ignored a MsgHeartbeat message with lower term from d [term: 5]"],
    ["a [logterm: 5, index: 6, vote: 0] cast MsgVote for c [logterm: 5, index: 6] at term 6"],
], ids=["refuses", "grants"])
def test_a_log_that_begins_in_a_higher_term_does_not_show_who_brought_it(t, lines):
    seen = log(t, "b.log", (1, "raft.node: b elected leader a at term 4"))
    report = imported(t, seen, log(t, "a.log", *((3, line) for line in lines)))
    assert report["leaderships"][0]["ended"] == "a was in the higher term 6", report


def test_a_candidate_may_follow_its_old_leader_before_it_logs_that(t):
    voters = " ".join(f"{{Suffrage:Voter ID:{name} Address:{name}}}" for name in "abc")
    for leader, outages in (("a", 0), ("", 1)):
        files = [
            log(t, f"{name}.log",
                (0, f'initial configuration: index=1 servers="[{voters}]"'),
                (1, f'entering candidate state: node="Node at {name} [Candidate]" term=2'),
                (1.08, f'entering follower state: follower="Node at {name} [Follower]" '
                       f"leader-address={leader} leader-id={leader}"))
            for name in "bc"
        ]
        assert len(imported(t, *files)["without_leader"]) == outages


def test_a_line_that_a_former_leader_also_logs_is_no_reason(t):
    newer = (1, 'peer has newer term, stopping replication: peer="{Voter c c}"')
    follows = (1, 'entering follower state: follower="Node at a [Follower]" leader-address=')
    for lines, ending in (([newer], "was no longer the leader"),
                          ([newer, follows], "saw a newer term in a message from c")):
        report = imported(t, log(t, "a.log", *lines))
        assert report["leaderships"][0]["ended"] == f"a {ending}", report


def test_an_ending_says_no_more_than_its_line(t):
    seen = log(t, "b.log", (1, "raft.node: b elected leader a at term 4"))
    for lines, ending in (
        (["a became leader at term 4", "a became follower at term 4"], "was no longer the leader"),
        (["a became leader at term 4", "a became candidate at term 7"], "was in the higher term 7"),
    ):
        report = imported(t, log(t, "a.log", *zip((0, 9), lines, strict=False)), seen)
        check(report["leaderships"][0]["ended"] == f"a {ending}", report)
    acts = "failed to contact: server-id=c time=1s"
    first = imported(t, log(t, "a.log", (1, acts)), log(t, "b.log", (2, acts)))["leaderships"][0]
    check(first["may_continue"] and first["ended"] == "b also acted as leader", first)
    a, b = log(t, "a.log", (1, acts), (3, acts)), log(t, "b.log", (2, follower(2, "c")))
    first = imported(t, a, b)["leaderships"][0]
    check(first["may_continue"] and first["ended"] == "b named a leader that may be newer", first)


def endings(report):
    return [(x["server"], x["ended"], x["may_continue"]) for x in report["leaderships"]]


def test_a_leader_that_votes_for_its_successor_was_not_replaced_before(t):
    refusal = "rejecting vote request since we have a leader: from=d leader={0} leader-id={0}"
    lines = [
        (0, 'entering follower state: follower="Node at a [Follower]" leader-address='),
        (1, refusal.format("b")),
        (3, refusal.format("c")),
        (3.01, "heartbeat timeout reached, starting election: last-leader-addr=c last-leader-id=c"),
        (3.01, 'entering candidate state: node="Node at a [Candidate]" term=5'),
        (3.01, "asking for vote: term=5 from=c address=c"),
        (3.02, "vote granted: from=c term=5 tally=2"),
    ]
    assert endings(imported(t, log(t, "a.log", *lines))) == [
        ("b", "a newer leader was elected", False),
        ("c", "c was no longer the leader, according to a", False),
    ]


def test_a_leader_whose_log_begins_with_its_end_may_have_been_the_newest(t):
    won = (0, "election won: term=4 tally=2")
    newer = (2, 'peer has newer term, stopping replication: peer="{Voter c c}"')
    follows = (2, 'entering follower state: follower="Node at b [Follower]" leader-address=')
    files = [log(t, "a.log", won), log(t, "b.log", newer, follows)]
    step_down = ("b", "b saw a newer term in a message from c", False)
    assert endings(imported(t, *files))[1] == step_down
    # Nor does b's leadership make it certain that the next one is newer than a's.
    files.append(log(t, "c.log", (3, "failed to contact: server-id=b time=1s")))
    assert endings(imported(t, *files))[:2] == [("a", "c also acted as leader", True), step_down]


def test_a_restart_cites_what_preceded_the_last_line(t):
    for line, topic in (
        ("write 0.wal: no space left on device", "a full disk"),
        ("alarm NOSPACE raised by peer a", "a full disk"),
        ("disk stall detected", "a slow sync"),
    ):
        lines = ["a became leader at term 4", line, "newRaft a [peers: [], term: 4, commit: 1"]
        report = imported(t, log(t, "x.log", *zip((0, 100, 900), lines, strict=False)))
        check([x["topic"] for x in report["observations"]] == [topic], report)


def follower(number, leader=""):
    node = f"Node at 192.0.2.{number}:1 [Follower]"
    return f'entering follower state: follower="{node}" leader-address={leader}'


def test_an_announced_name_is_linked_only_by_the_winner(t):
    announced = "New leader elected: payload=elm"
    lines = [follower(1), "election won: term=2 tally=2", announced]
    for second, servers in ((1.2, 1), (30, 2)):
        report = imported(t, log(t, "x.log", *zip((0, 1, second), lines, strict=False)))
        check(len(report["servers"] + report["unmatched_names"]) == servers, report)
    lines = [follower(3), announced, "heartbeat timeout reached, starting election"]
    lines[2] += ": last-leader-addr=192.0.2.1:1"
    lines += ["entering candidate state: term=3", follower(3, "192.0.2.1:1")]
    report = imported(t, log(t, "x.log", *zip((0, 1, 50, 50, 60), lines, strict=False)))
    check(leaders(report) == [("elm", None), ("192.0.2.1:1", None)], report)
    check(
        report["leaderships"][0]["may_continue"] and report["leader_unknown"][-1]["until"], report
    )
    check(len(report["warnings"]) == 1, report)


def test_an_unknown_time_does_not_span_the_line_that_names_a_leader(t):
    start = "initial configuration: index=1 servers=[]"
    lines = [start, follower(2), "New leader elected: payload=elm", start, follower(2)]
    report = imported(t, log(t, "x.log", *zip((0, 0, 5, 200, 200), lines, strict=False)))
    check([x["duration_us"] // 10**6 for x in report["leader_unknown"]] == [5, 195], report)


def test_the_leader_is_unknown_just_before_its_successor_wins(t):
    lines = [f"a {VOTERS}", "a became leader at term 4", "peer c became inactive"]
    stamped = zip((0, 0, 9.01), lines, strict=False)
    a = log(t, "a.log", *stamped, (20, "a became follower at term 5"))
    b = log(t, "b.log", (9, "b became candidate at term 5"), (9.05, "b became leader at term 5"))
    periods = imported(t, a, b)["leader_unknown"]
    check([x["duration_us"] for x in periods] == [50_000], periods)


def test_pre_votes_that_only_the_time_pairs_do_not_delay_an_election(t):
    grant = (
        "{} [logterm: 1, index: 1, vote: 0] cast MsgPreVote for {} [logterm: 1, index: 1] at term 4"
    )
    ask = "{} [logterm: 1, index: 1] sent MsgPreVote request to {} at term 4"
    wins = (1.005, "a became leader at term 5")
    c = log(t, "c.log", (0, "c became follower at term 4"), (5, "c became follower at term 5"))
    repeat = [(1, grant.format("a", "b"))], [(1.02, ask.format("b", "a"))]
    cycle = [[(1, grant.format(x, y)), (1.001, ask.format(x, y))] for x, y in ("ab", "ba")]
    for a, b in (repeat, cycle):
        report = imported(t, log(t, "a.log", *a, wins), log(t, "b.log", *b), c)
        recording = Path(t.path(OUT)).read_text("utf-8").splitlines()
        election = json.loads(recording[report["leaderships"][0]["from"]["event"]])
        check(election["at_us"] == 1_005_000, election)


def test_a_lost_leader_led_within_the_gap_only_after_a_change_of_role(t):
    timeout = "heartbeat timeout reached, starting election: last-leader-addr={}:1"
    lost = [(900, timeout.format("elm")), (900, "entering candidate state: term=4")]
    lines = [(1, timeout.format("ash")), (1, "entering candidate state: term=3")]
    t.wavetank("import", log(t, "x.log", *lines, (2, "entering follower state"), *lost)).expect(
        0, out=["unknown for 14min 59s", "elm:1 led within this time", "that it lost (x.log:4"]
    )
    lines = [(1, "sync duration of 4.5s"), (900, "a became pre-candidate at term 4")]
    lines += [(900, "raft.node: a lost leader b at term 4")]
    t.wavetank("import", log(t, "x.log", *lines)).expect(
        0, out=["unknown for 14min 59s", "b was leader"], not_out="led within"
    )


def test_adjacent_unknown_periods_are_one_gap(t):
    lines = ["a became candidate at term 4", "a became leader at term 4"]
    lines += ["a stepped down to follower since quorum is not active"]
    lines += ["a became candidate at term 5", "a became leader at term 5"]
    path = log(t, "x.log", *zip((0.5, 1.5, 10.5, 16.5, 46.5), lines, strict=False))
    t.wavetank("import", path).expect(
        0,
        out=["37s in 2 periods", "unknown for 36s (x.log:3", "a followed none for 30s (x.log:4"],
    )
    check(len(imported(t, path)["leader_unknown"]) == 3, "--json keeps the parts")


def test_a_gap_that_took_no_time_is_not_counted(t):
    lines = []
    for term, start, end in ((4, 0.5, 1.5), (5, 10.5, 10.5), (6, 20.5, 22.5)):
        lines += [(start, f"a became candidate at term {term}")]
        lines += [(end, f"a became leader at term {term}")]
    path = log(t, "x.log", *lines, (30.5, "a became candidate at term 7"))
    t.wavetank("import", path).expect(
        0, out=["3s in 2 periods", "unknown until the logs end"], not_out="less than"
    )


def test_a_log_that_has_grown_ends_a_gap(t):
    ask = "a [logterm: 8, index: {}] sent MsgPreVote request to b at term 8"
    role = "a became pre-candidate at term 8"
    lines = [role, ask.format(10), "a became follower at term 8", role, ask.format(90)]
    t.wavetank("import", log(t, "x.log", *zip((1, 1, 2, 30, 33), lines, strict=False))).expect(
        0, out=["unknown for 29s (x.log:1", "unknown for 3s until the logs end"]
    )


def test_every_campaigning_server_is_named(t):
    def tries(server, seconds):
        lines = [(s, f"{server} became pre-candidate at term 4") for s in seconds]
        return log(t, f"{server}.log", *lines)

    a = tries("a", (1, 5, 9))
    t.wavetank("import", a, tries("b", (1, 9))).expect(
        0, out=["; a and b followed none (", "a started 3 elections", "b started 2 elections"]
    )
    t.wavetank("import", a, tries("b", (3, 9))).expect(
        0, out="; a followed none, as did b for part of that time ("
    )


def test_why_it_waits_names_the_other_groups_that_wait(t):
    line = "[02:00:0{}Z INFO  raft::raft] became {} at term {}, raft_id: {}, region_id: {}\n"
    lines = [line.format(0, "leader", 3, group, group) for group in range(1, 31)]
    for waiting, others in (((29,), None), ((2, 28, 29), "2, 28. --group explains each.")):
        lost = [line.format(5, "candidate", 4, group, group) for group in waiting]
        t.write("x.log", "".join(lines + lost))
        out = t.wavetank("import", "x.log").expect(0, out="[Group 29] This is only").out
        check(out.count("; ends with the leader unknown") == len(waiting), out)
        check(others in out if others else "Other groups" not in out, out)
    check(imported(t, "x.log")["why_it_waits"][-1].endswith(others), "--json lacks them")


def test_a_step_down_after_the_announcement_is_part_of_the_shutdown(t):
    lines = ["election won: term=6 tally=2", "core: marked as sealed", "entering follower state"]
    t.wavetank("import", log(t, "x.log", *enumerate(lines))).expect(
        0, out="stepped down during its shutdown (x.log:3", not_out="stepped down later"
    )


def test_an_ending_cites_each_server_and_counts_the_topic_once(t):
    def cited(*files):
        report = imported(t, *files)
        check({x["leaderships"] for x in report["observations"]} == {1}, report)
        return [(x["server"], x["topic"]) for x in report["leaderships"][0]["observations"]]

    def slow(server):
        syncs = [(s, "sync duration of 4.5s") for s in (5, 6)]
        return log(t, f"{server}.log", (1, f"{server} became follower at term 4"), *syncs)

    lines = ["a became leader at term 4", "write 0.wal: no space left on device"]
    a = log(t, "a.log", *zip((0, 2, 9), [*lines, "a became follower at term 5"], strict=False))
    expected = [("a", "a full disk"), ("b", "a slow sync"), ("c", "a slow sync")]
    check(sorted(cited(a, slow("b"), slow("c"))) == expected, "one server stands for both")
    many = cited(a, *map(slow, "bcdef0"))
    check(len(many) == 5 and expected[0] in many, many)


@pytest.mark.slow
@pytest.mark.long
def test_the_page_opens_on_the_timeline(t):
    if not browser.find():
        pytest.skip("Chromium is not installed")
    imported(t, campaigns(t, "a"), campaigns(t, "b"))
    t.wavetank("page", OUT, "--out", "x.html").expect(0)
    with browser.Browser(t.path("profile")) as window:
        window.open(t.path("x.html"))
        window.wait("!!document.querySelector('#view_timeline:not([hidden]) .ring')")


def compare_with_truth(t, name, path):
    script = Path(ROOT, "tests/logs/simulated_logs.py")
    command = [sys.executable, "-B", script, PROGRAM, t.path("runs"), built_engine(name, path), "3"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    check(done.returncode == 0, done.stdout + done.stderr)


def test_logs_of_etcd_agree_with_the_simulator(t):
    compare_with_truth(t, "etcd", "etcd")


def test_logs_of_hashicorp_agree_with_the_simulator(t):
    compare_with_truth(t, "hashicorp", "hashicorp")


def test_logs_of_raft_rs_agree_with_the_simulator(t):
    compare_with_truth(t, "tikv", "rust/release/tikv")


@pytest.mark.parametrize(
    ("error", "why"),
    [("no answer (timeout)", "no answer (timeout)"), ("failed (dial: refused)", "refused")],
)
def test_the_reason_for_a_lost_peer_has_both_parentheses_or_none(t, error, why):
    fields = {"msg": "peer became inactive", "peer-id": "c3", "error": error}
    lines = [{"msg": "a1 became leader at term 4"}, fields]
    stamp = {"level": "info", "ts": "2025-03-01T02:00:00.000Z"}
    imported(t, t.write("a.log", "".join(json.dumps(stamp | x) + "\n" for x in lines)))
    assert f'cannot reach c3: {why}"' in t.read(OUT)
