"""What `wavetank import` claims about leaders: the three states, evidence, reasons and groups."""

import subprocess
import sys
from pathlib import Path

import browser
from harness import PROGRAM, ROOT, Skipped, check, main, test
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


@test
def only_a_majority_proves_an_outage_in_every_output(t):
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


@test
def lost_leaders_and_a_grown_log_are_evidence(t):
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
    report = imported(t, log(t, "x.log", *zip((0, 0, 4), lines)))
    check(leaders(report)[1:] == [("elm", None)] and not report["why_it_waits"], report)
    ask = "a [logterm: 8, index: {}] sent MsgPreVote request to b at term 8"
    role = "a became pre-candidate at term 8"
    lines = [(1, role), (1, ask.format(10)), (30, role), (31, ask.format(90))]
    t.wavetank("import", log(t, "x.log", *lines)).expect(0, out=["10 to 90", "started 1 election"])


@test
def an_ending_cites_observations_and_the_summary_counts_them(t):
    lines = []
    for term in range(1, 5):
        lines += [(100 * term, f"a became leader at term {2 * term}")]
        lines += [(100 * term + 1, "sync duration of 4.5s")] * (term > 1)
        lines += [(100 * term + 2, f"a became follower at term {2 * term + 1}")]
    t.wavetank("import", log(t, "x.log", *lines)).expect(
        0, out=["observed on a: has a slow disk: a sync took 4.5s (x.log:4", "3 of 4 times: a slow"]
    )
    lines = ["election won: term=6 tally=2", "core: marked as sealed", "entering follower state"]
    t.wavetank("import", log(t, "x.log", *enumerate(lines))).expect(0, out="shut down (x.log:2")


@test
def a_transfer_is_no_timeout_and_a_pointer_no_server(t):
    transfer = "starting leadership transfer: id={0} address={0}"
    lines = ["election won: term=2 tally=2", transfer.format("<nil>"), transfer.format("0x1b3b")]
    a = log(t, "a.log", *enumerate(lines))
    b = log(
        t, "b.log", (3, "entering candidate state: term=3"), (3, "election won: term=3 tally=2")
    )
    report = imported(t, a, b)
    check(len(report["servers"]) == 2, report["servers"])
    check(report["leaderships"][0]["ended"] == "b began an election", report)


@test
def an_obstacle_counts_only_while_it_applies(t):
    refusal = "a [logterm: 8, index: 5, vote: c] ignored MsgVote from b [logterm: 8, index: 5]"
    lines = [refusal + " at term 8: lease is not expired", "a became candidate at term 10"]
    lines += ['rejected connection (error "x509: certificate has expired")']
    t.wavetank("import", log(t, "x.log", *enumerate(lines))).expect(
        0, out=["Why it waits", "certificate has expired"], not_out="still has a leader"
    )


@test
def a_line_whose_role_is_unread_is_not_understood(t):
    line = "[RaftManager id=1] Completed transition to Novel(epoch=6, voters=[1, 2]) from Leader"
    report = imported(t, log(t, "x.log", (1, line + "(epoch=5, x)")))
    check((report["lines"]["used"], report["lines"]["not_understood"]) == (0, 1), report)


@test
def groups_are_judged_separately(t):
    line = "I250301 02:00:00.100000 raft/raft.go:1  [n1,s1,r{}/1:/T] {} became leader at term 6\n"
    t.write("x.log", line.format(10, 1) + line.format(11, 2))
    check([x["name"] for x in imported(t, "x.log")["groups"]] == ["10", "11"], "groups")
    check([x["end"] for x in imported(t, "x.log")["groups"]] == ["leader"] * 2, "their ends")
    check(leaders(imported(t, "x.log", "--group", "11")) == [("2", 6)], "--group")
    t.wavetank("import", "x.log", "--group", "12").expect(2, err="not '12'")
    line = "[02:00:00Z INFO  raft::raft] became leader at term 3, raft_id: {}, region_id: {}\n"
    t.write("x.log", "".join(line.format(i, i) for i in range(1, 200)) + line.format(500, 199))
    imported(t, "x.log", verdict=1)


@test
def the_page_opens_on_the_timeline(t):
    if not browser.find():
        raise Skipped("Chromium is not installed")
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


@test
def logs_of_etcd_agree_with_the_simulator(t):
    compare_with_truth(t, "etcd", "etcd")


@test
def logs_of_hashicorp_agree_with_the_simulator(t):
    compare_with_truth(t, "hashicorp", "hashicorp")


@test
def logs_of_raft_rs_agree_with_the_simulator(t):
    compare_with_truth(t, "tikv", "rust/release/tikv")


main()
