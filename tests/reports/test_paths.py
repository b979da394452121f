"""A reason names only what lies on the path of its request, and its report fits one screen."""

import json
import re
import subprocess
import sys
from pathlib import Path

import pytest
from build_folder import PROGRAM
from path_reasons import debug, engine_options, reason, visited
from short_scripts import write
from upgrade_builds import template

LOAD = 'load "add 1" every 50ms'
PAUSE_AND_CRASH = (
    f"cluster 5; elect n1; {LOAD}; crash n2; advance 90ms; pause n1; advance 700ms; resume n1; "
    "advance 100ms; restart n2; await n2 leader within 100ms"
)
LATE_HOLD = (
    'cluster 3; elect n1; link n2 n3 -> n1 latency 100ms; load "add 1" every 1s; advance 10ms; '
    "hold disk n1; advance 500ms; expect outage at most 50ms"
)
SLOW_WRITE = (
    f"cluster 3; elect n1; {LOAD}; disk n1 slow 300ms; advance 400ms; disk n3 slow 300ms; "
    "advance 10ms; disk n1 ok; advance 60ms; isolate n1; advance 400ms; expect outage at most 60ms"
)
BLIP = (
    "cluster 3; option network tcp; option election_timeout 3s..6s; preset elected n1; "
    'load web "add 1" every 50ms timeout 5s; advance 500ms; isolate n1; advance 900ms; heal; '
    "advance 3s; expect outage of web at most 1s"
)
MINORITY = (
    'cluster 5; option network tcp; elect n1; load alice "add 1" every 100ms timeout 2s; '
    "partition n1 n2 | n3 n4 n5; advance 5s; expect outage at most 1s"
)
DEAD_AND_FAR = (
    "cluster 3; preset elected n1; link n1 <-> n2 latency 35ms..40ms; "
    'link n1 <-> n3 latency 60ms..65ms; crash n2; advance 1s; load alice "add 1" every 200ms; '
    "advance 1s; expect outage at most 100ms"
)
FAR_CLIENT = (
    "cluster 3; option election_timeout 600ms..1200ms; preset elected n1; "
    'link n1 n2 <-> n3 latency 70ms..90ms; load eu "add 1" every 100ms at n3; advance 1s; '
    "crash n1; advance 2s; expect outage at most 500ms"
)
BLOCKED_CALL = (
    'cluster 3; option network tcp; option modes "own_timers"; await leader within 10s; '
    'let f = any follower; load vault "add 1" every 500ms; isolate f; advance 4s; heal; load off; '
    "await logs equal within 500ms"
)


def cited(text):
    return {int(n) for n in re.findall(r"line (\d+)", text)}


# The script, the lines that its reason must cite and those that it must not, and its words.
REASONS = {
    "the pause has lost the write": (PAUSE_AND_CRASH, {6}, {4}, ["n1 was paused", "Earlier, "]),
    "a disk that has the entry": (LATE_HOLD, {3}, {6}, ["100ms  the write waits on n1"]),
    "the ways to a dead leader are a part of the election": (
        FAR_CLIENT, {7}, set(), ["1.19s  no node leads: n1 crashed"]),
    "a client that must ask a dead node": (
        FAR_CLIENT.replace(" at n3", " to n1 at n3"), {7}, {4}, ["writes find n1 down"]),
    "a slow redirect to the client's own site": (
        'cluster 3; option check_quorum on; preset elected n1; crash n3; '
        'load bob "add 1" every 50ms at n2; advance 200ms; link n1 <-> n2 latency 200ms..250ms; '
        "advance 1s; restart n3; advance 1s; expect outage at most 200ms",
        {7}, set(), ["417ms  bob, at the site of n2, has a slow link with n1 (line 7)"]),
    "losses in both directions": (
        'cluster 3; option network tcp; preset elected n1; load "add 1" every 20ms; advance 200ms; '
        "link all <-> all loss 15%; advance 2s; expect outage at most 100ms",
        {6}, set(), ["n3, which loses messages to or from n1 and n2"]),
    "a handover whose target loses": (
        'cluster 3; option network tcp; preset elected n1; load "add 1" every 25ms; advance 200ms; '
        "pause n2; transfer n1 -> n2; advance 600ms; resume n2; advance 1s; "
        "expect unserved_writes at most 2",
        {7}, set(), ["it had told n2 to take over"]),
    "a slow link to a dead node": (
        DEAD_AND_FAR, {4, 5}, {3}, ["slow link with n3 (line 4); n2 is down (line 5)"]),
    "a slow link to a paused node": (
        DEAD_AND_FAR.replace("crash", "pause"), {4, 5}, {3}, ["(line 4); n2 is paused (line 5)"]),
    "a pause before any timeout has delayed no election": (
        'cluster 3; preset elected n1; load alice "add 1" every 30ms; '
        'load bob read "get" every 30ms; advance 200ms; remove n1; advance 100ms; pause n3; '
        "advance 700ms; resume n3; advance 1s; expect outage at most 200ms",
        {6, 8}, set(), ["no voter any more (line 6)\n"]),
    "the campaigns of a leg are counted once": (
        f"cluster 3; elect n1; {LOAD}; hold RequestVoteReply; crash n1; advance 2s; "
        "expect outage at most 1s",
        {4, 5}, set(), ["is held (line 4)", " campaigns fail"]),
    "a write stays slow": (SLOW_WRITE, {4, 6}, {10}, ["slow disk (line 4)"]),
    "a held disk that has the entry": (
        'cluster 3; elect n1; link n2 n3 -> n1 latency 1s; propose n1 "add 1" as w; advance 10ms; '
        "hold disk n1; crash n2; await w ok within 50ms",
        {3},
        {6, 7},
        [],
    ),
    "each lacking voter": (
        f"cluster 5; elect n1; {LOAD}; crash n2; pause n3; disk n4 slow 1s; advance 500ms; "
        "expect outage at most 50ms",
        {4, 5, 6},
        set(),
        ["n2 is down", "n3 is paused", "n4 waits for its slow disk"],
    ),
    "a crash behind a cut": (
        f"cluster 3; elect n1; {LOAD}; isolate n1; crash n2; advance 1s; expect outage at most 1ms",
        {4, 5},
        set(),
        [],
    ),
    "a cut between two retransmissions": (
        f"cluster 3; option network tcp; option election_timeout 2s..3s; elect n1; {LOAD}; "
        "isolate n1; advance 10ms; heal; advance 50ms; isolate n1; advance 50ms; heal; "
        "advance 500ms; expect outage at most 50ms",
        {6, 8},
        {10, 12},
        ["retransmits only at"],
    ),
    "an election that waits for TCP": (
        f"cluster 3; option network tcp; option check_quorum on; preset elected n1; {LOAD}; "
        "partition n1 | n2 | n3; advance 4s; heal; advance 4s; expect outage at most 4s",
        {6, 8},
        set(),
        ["are no majority", "is still stalled"],
    ),
    "a cut that keeps a successor from standing in": (
        "cluster 3; seed 10187; tolerant; option network tcp; option reconnect_after 700ms; "
        'preset elected n1; load "add 1" every 50ms; advance 300ms; isolate n2; advance 10ms; '
        "isolate n1; advance 400ms; pause n1; advance 10ms; resume n1; advance 400ms; heal n2; "
        "advance 900ms; heal n1; advance 900ms; advance 1s; expect outage at most 60ms",
        {9, 11},
        set(),
        ["no other node takes over"],
    ),
    "votes that wait in TCP after their cut": (
        "cluster 3; seed 10193; tolerant; option network tcp; option check_quorum on; "
        'preset elected n1; load "add 1" every 130ms; advance 300ms; partition n1 n2 | others; '
        "advance 400ms; partition n2 n3 | others; advance 90ms; disk n1 slow 80ms; "
        "advance 90ms; disk n1 ok; advance 90ms; heal; advance 10ms; heal; advance 400ms; "
        "advance 1s; expect outage at most 60ms",
        {9, 11},
        set(),
        ["TCP from n2 to n3 is still stalled"],
    ),
    "a successor that the client would not ask": (
        "cluster 3; seed 10083; tolerant; option network tcp; option check_quorum on; "
        'option latency 5ms..25ms; preset elected n1; load alice "add 1" every 10ms to n1; '
        "advance 300ms; pause n1; advance 10ms; hold n3 -> n2; advance 400ms; resume n1; "
        "advance 900ms; release n3 -> n2; advance 10ms; advance 1s; "
        "expect outage at most 60ms",
        {10},
        {12},
        [],
    ),
    "a short pause behind a stall": (
        "cluster 3; seed 10467; tolerant; option network tcp; option check_quorum on; "
        'option latency 5ms..25ms; preset elected n1; load carol read "get" every 130ms; '
        'load "add 1" every 130ms; advance 300ms; isolate n1; advance 10ms; heal n1; '
        "advance 90ms; pause n2; advance 10ms; resume n2; advance 10ms; advance 1s; "
        "expect outage at most 60ms",
        {11},
        {15},
        [],
    ),
    "a hold behind a cut": (
        "cluster 3; seed 10713; tolerant; option network tcp; option check_quorum on; "
        "option disk_latency 1ms..6ms; preset elected n1; "
        'load carol read "get" index every 50ms; load "add 1" every 130ms; advance 300ms; '
        "cut n1 -> n3; advance 10ms; hold n2 -> n3; advance 90ms; isolate n2; advance 900ms; "
        "heal n1 -> n3; advance 400ms; release n2 -> n3; advance 90ms; heal n2; advance 90ms; "
        "advance 1s; expect outage at most 60ms",
        {11, 15},
        {13},
        [],
    ),
    "a follower that hears the leader, but cannot apply": (
        'cluster 3; elect n1; load "add 1" every 20ms; load cy read "get" every 50ms to n3; '
        "advance 200ms; fail app n3; advance 600ms; mend app n3; advance 200ms; "
        "expect outage at most 100ms",
        {6},
        set(),
        ["n3, which has a failing application"],
    ),
    "a refusal that no fault causes": (
        'cluster 3; elect n1; load cy read "get" lease every 50ms; advance 200ms; pause n1; '
        "advance 100ms; resume n1; advance 200ms; expect outage at most 50ms",
        set(),
        {5},
        ["the option lease_reads is off"],
    ),
    "the interval is not the election": (
        'cluster 3; elect n1; load "add 1" every 1s; crash n1; advance 2s; '
        "expect outage at most 1ms",
        {4},
        set(),
        ["the load waits until its next write is due"],
    ),
    "a voter that must catch up": (
        'cluster 3; option pre_vote on; option snapshot_every 10; elect n1; '
        'load "add 1" every 20ms; crash n3; advance 500ms; disk n3 slow 300ms; restart n3; '
        "crash n2; advance 700ms; expect outage at most 100ms",
        {6, 8, 10},
        set(),
        ["n3 has to catch up"],
    ),
    "a reader at a removed member": (
        'cluster 3; elect n1; load shop read "get" every 50ms to n3; advance 300ms; remove n3; '
        "advance 1s; expect outage at most 100ms",
        {5},
        set(),
        ["n3 is no member, since `remove n3`"],
    ),
    "a candidate that has heard its leader": (
        'cluster 3; preset elected n1; load alice "add 1" every 50ms; advance 300ms; '
        "disk n2 slow 300ms; transfer n1 -> n2; advance 1s; expect outage at most 50ms",
        {6},
        set(),
        ["'no_leader_yet': n2 campaigns, although n1 still leads"],
    ),
    "only some of the writes are redirected": (
        'cluster 3; option check_quorum on; preset elected n1; load alice "add 1" every 50ms '
        "timeout 200ms; advance 300ms; cut n2 -> n1; pause n3; advance 400ms; crash n2; resume n3; "
        "advance 100ms; pause n1; advance 800ms; restart n2; advance 2s; "
        "expect outage at most 200ms",
        {12},
        set(),
        ["further writes wait on n1, which is paused"],
    ),
    "a step-down for a cut that hides a pause": (
        'cluster 3; option check_quorum on; preset elected n1; load alice "add 1" every 50ms; '
        "advance 300ms; isolate n1; pause n2; advance 600ms; expect outage at most 200ms",
        {6},
        set(),
        ["stepped down, as the links from n1 to n2 and n3 were cut (line 6)"],
    ),
    "a handover sends the client to a paused node": (
        'cluster 3; preset elected n1; load w "add 1" every 50ms; advance 500ms; pause n2; '
        "advance 100ms; transfer n1 -> n2; advance 1s; resume n2; advance 1s; "
        "expect outage at most 100ms",
        {5, 7},
        set(),
        ["n1 answers 'transferring'"],
    ),
    "a stall towards a dead node delays no election": (
        'cluster 3; option network tcp; option pre_vote on; preset elected n1; load r read "get" '
        'every 100ms timeout 500ms; load w "add 1" every 100ms at n2; advance 500ms; isolate n3; '
        "advance 2s; heal; advance 100ms; crash n1; advance 4s; expect outage of r at most 500ms",
        {8, 12},
        set(),
        ["TCP from n3 to n2 is still stalled"],
    ),
    "losses in both directions with one follower": (
        'cluster 3; option network tcp; option pre_vote on; preset elected n1; load w "add 1" '
        "every 100ms timeout 2s; advance 500ms; shutdown n3; link n1 <-> n2 loss 30%; advance 4s; "
        "heal; advance 2s; expect outage at most 200ms",
        {7, 8},
        set(),
        ["loses messages to or from n2"],
    ),
    "a voter that raises the quorum": (
        'cluster 3; spare n4; elect n1; add n4; converge; crash n2 n4; propose n1 "add 1" as w; '
        "settle; expect w ok",
        {4, 6},
        set(),
        ["`add n4` (line 4) has raised the quorum"],
    ),
    "voters that replace others": (
        f"cluster 3; learner n4 n5; elect n1; {LOAD}; advance 100ms; cut n1 -> n4 n5; "
        "reconfigure n1 n4 n5; advance 500ms; expect outage at most 50ms",
        {6, 7},
        set(),
        ["has made n4 and n5 voters"],
    ),
    "a removed node that could have voted": (
        f"cluster 3; option pre_vote on; elect n1; {LOAD}; remove n3; advance 100ms; "
        "disk n2 slow 100ms; advance 200ms; expect outage at most 50ms",
        {5, 7},
        set(),
        ["n3 is not a voter, since `remove n3`"],
    ),
    "a voter that does not raise it": (
        'cluster 2; spare n3; elect n1; add n3; converge; crash n2 n3; propose n1 "add 1" as w; '
        "settle; expect w ok",
        {6},
        {4},
        [],
    ),
}


@pytest.mark.parametrize(("script", "named", "unnamed", "words"), REASONS.values(), ids=REASONS)
def test_a_reason_names_the_faults_on_the_path(t, script, named, unnamed, words):
    told = reason(t, script)
    assert named <= cited(told) and not unnamed & cited(told), told
    assert all(x in told for x in words), told


@pytest.mark.parametrize(
    ("ending", "when"),
    [("heal", ""), ("crash n1", "for a while, "), ("heal; crash n1", "for a while, ")],
)
def test_followers_hear_a_leader_only_for_a_while_if_it_crashes(t, ending, when):
    script = (
        'cluster 3; elect n1; load alice "add 1" every 20ms; advance 300ms; cut n2 n3 -> n1; '
        f"advance 1s; {ending}; advance 1s; expect outage at most 500ms"
    )
    assert f"takes over.; {when}n2 and n3 still hear n1" in reason(t, script)


def test_stale_reads_do_not_wait_for_a_leader(t):
    script = (
        'cluster 3; elect n1; load r read "get" stale every 300ms to n2 timeout 100ms at n3; '
        "advance 700ms; crash n1; isolate n2; advance 2s; expect outage of r at most 400ms"
    )
    told = reason(t, script)
    assert "cannot reach n2 (cut, line 6)" in told and "no node leads" not in told


def test_the_summary_blames_the_crash_for_the_outage_of_a_far_client(t):
    t.wavetank("run", "--summary", "--text", write(t, FAR_CLIENT)).expect(
        1, out="caused by the crash of n1 (line 7)"
    )


@pytest.mark.slow
@pytest.mark.parametrize("fault", ['note "none"', "isolate n3"])
def test_a_leader_that_collects_writes_is_waited_for_itself(t, fault):
    appends = "append(r, r->last + 1, &(raft_entry){r->term, data, bytes}, 1);"
    edit = ("raft.c", f"{appends}\n    raft_heartbeat(r);", appends)
    script = (
        f"cluster 3; option heartbeat 100ms; elect n1; {fault}; advance 10ms; "
        'load alice "add 1" every 200ms; advance 100ms; expect outage at most 50ms'
    )
    engine = template(Path(t.folder), "c", [edit])
    told = t.wavetank("run", "--engine", engine, write(t, script)).expect(1).out
    assert "waits on n1, which has not sent anything for it yet" in told
    assert "cannot reach" not in told and "acknowledged" not in told


@pytest.mark.slow
def test_a_late_connection_is_not_taken_for_the_only_one(t):
    script = (
        'cluster 3; option modes "own_timers"; option network tcp; await leader within 5s; '
        'let old = leader; load alice "add 1" every 50ms; advance 300ms; cut followers -> old; '
        "advance 1200ms; heal; advance 1500ms"
    )
    words = "run", "--summary", "--text", *engine_options("hashicorp.so"), write(t, script)
    t.wavetank(*words).expect(0, out="n2 reconnects only at 2.08s (with its data to n1)")


def test_the_legs_are_in_order_and_add_up(t):
    rows = re.findall(r"^    ([\d.]+)(m?s) +(.*)", reason(t, MINORITY), re.MULTILINE)
    assert [(n, unit) for n, unit, _ in rows] == [("2", "s"), ("2", "s")]
    assert "cannot reach n3, n4 and n5 (cut, line 5); it times out (line 4)" in rows[0][2]
    assert "n2 redirects the next write to n1 again" in rows[1][2]


@pytest.mark.parametrize("goal", ["all applied equal", "all applied at least 900"])
def test_a_reason_begins_with_the_node_that_is_furthest_behind(t, goal):
    script = (
        'cluster 1; learner n2 n3; option snapshot_every 20; elect n1; load "add 1" every 20ms; '
        "crash n3; advance 500ms; disk n3 slow 600ms; restart n3; advance 1s; "
        f"await {goal} within 500ms"
    )
    fault, first = reason(t, script).splitlines()[:2]
    assert fault == "  n3 has a slow disk (line 8)."
    assert re.match("  n3 has begun to receive .* replaces each before it is stored", first)


def test_a_report_accounts_for_a_voter_that_would_not_complete_the_quorum(t):
    script = (
        'cluster 5; elect n1; partition n1 n2 | n3 n4 n5; crash n2; propose n1 "add 3" as w; '
        "settle; expect w ok"
    )
    path = write(t, script)
    t.wavetank("run", "-q", path).expect(1, out=["n2 is down (line 4)", "(cut, line 3)"])
    t.wavetank("run", path).expect(1, out="It passes without line 3.", not_out="line 4")


def test_the_debugger_lists_the_legs_that_a_reason_has_summed_up(t):
    script = (
        'cluster 3; option election_timeout 5s..6s; elect n1; pause n1; propose n1 "add 1" as w; '
        "advance 300ms; crash n2 n3; resume n1; await w ok within 500ms"
    )
    out = t.wavetank("run", write(t, script)).expect(1).out
    assert "The request" not in out and "(line 4) kept n1 from acting" in out
    legs = t.wavetank("replay", "--step", "out/json/x.trace.jsonl", stdin=":goto 48\n:why\n").out
    assert re.search(r"The request\n.* 800ms.*\n +300ms .*line 4\)\n +500ms .*line 7\)\n", legs)


def test_times_that_differ_do_not_look_equal(t):
    script = (
        f"cluster 3; elect n1; advance 20s; {LOAD}; pause n1; advance 5ms; resume n1; "
        "advance 50ms; expect outage at most 5ms"
    )
    assert "from 20.24s to 20.25s" in reason(t, script)
    assert "from 5.26s to 6.92s" in reason(t, BLIP)


@pytest.mark.slow
@pytest.mark.parametrize("script", [BLIP, MINORITY, SLOW_WRITE], ids=["blip", "cut", "disks"])
def test_a_report_under_load_fits_one_screen(t, script):
    out = t.wavetank("run", write(t, script), env={"COLUMNS": "80"}).expect(1).out
    out = re.sub(r" \\\n +", " ", out)  # only the long path of this build has split a command
    assert sum(1 + max(0, len(x) - 1) // 80 for x in out.splitlines()) <= 24, out
    assert re.search(r"^x\.scenario:\d+:1: error:", out, re.MULTILINE)
    assert out.count("at most") == 1


def test_only_a_bound_loses_the_pair_of_values(t):
    start = "cluster 3; preset elected n1; pause n1; advance 1s"
    bound = t.wavetank("run", write(t, f"{start}; expect elections 0"))
    bound.expect(1, out="| expect elections 0", not_out="  actual  ")
    t.wavetank("run", write(t, f"{start}; expect n2 term 1")).expect(1, out="  actual  ")


# ---- the debugger ----


def test_why_shows_the_path_of_an_open_request_so_far(t):
    out = debug(t, LATE_HOLD, ":goto 300ms\n:why\n")
    so_far = out.partition("The request\n")[2]
    assert "has waited 53.4ms" in so_far and "line 3" in so_far
    assert "line 6" not in out.partition("Causes")[2]


def test_c_leads_from_a_bound_on_elections_to_the_fault(t):
    script = "cluster 3; preset elected n1; pause n1; advance 1s; resume n1; expect elections 0"
    steps = visited(debug(t, script, "f\nc\nc\nc\n"))
    assert steps[-3:] == ["term 1 -> 2", "election timer", "> pause n1"]


@pytest.mark.parametrize("end", ["heal; await w ok within 1s; expect n1 term 9", "await w ok"])
def test_c_leads_from_a_retry_to_the_lost_message_and_its_fault(t, end):
    script = (
        "cluster 3; option election_timeout 5s..6s; elect n1; isolate n1; "
        f'propose n1 "add 1" as w; advance 300ms; {end}'
    )
    start = "/response\n" if "heal" in end else "f\n"
    script += "" if "heal" in end else " within 100ms"
    steps = visited(debug(t, script, start + "c\n" * 10))
    assert steps[-1] == "> isolate n1" and any(x.startswith("drop") for x in steps), steps


# ---- libraries ----


@pytest.mark.slow
def test_a_call_that_waits_in_tcp_is_the_reason_and_breaks_no_rule(t):
    result = t.wavetank("run", *engine_options("hashicorp"), write(t, BLOCKED_CALL))
    result.expect(1, out="n1 retransmits only at 6.78s", not_out=["Broken rule", "reconnects"])


@pytest.mark.slow
def test_a_leader_that_has_waited_for_a_late_answer_breaks_no_rule(t):
    script = (
        'cluster 3; option network tcp; elect n2; load h "add 1" every 100ms timeout 1s; '
        "advance 300ms; pause n2; advance 2500ms; resume n2; advance 1s; "
        "expect outage at most 300ms"
    )
    result = t.wavetank("run", *engine_options("hashicorp"), write(t, script))
    result.expect(1, out="which is paused (line 6)", not_out="Broken rule")


@pytest.mark.slow
def test_a_node_that_removes_itself_does_not_stand(t):
    script = (
        "cluster a b; elect a; converge; remove a; settle until a config b; drop all a -> b; "
        "crash a; restart a; await leader within 3s"
    )
    assert "no voter in its own, uncommitted configuration" in reason(t, script, "hashicorp")


@pytest.mark.slow
def test_an_added_voter_that_is_down_has_raised_the_quorum(t):
    script = (
        'cluster 1; spare n2; option check_quorum on; elect n1; load shop "add 1" every 100ms; '
        "advance 300ms; crash n2; add n2; advance 2s; expect outage at most 300ms"
    )
    assert "`add n2` (line 8) has raised the quorum" in reason(t, script, "etcd.so")


@pytest.mark.slow
def test_a_removed_leader_has_not_lost_its_quorum(t):
    path = write(t, "cluster 3; elect n1; reconfigure n2 n3; advance 1s")
    result = t.wavetank("run", "--summary", "--text", *engine_options("openraft.so"), path)
    result.expect(0, out="no voter any more", not_out="no majority")


@pytest.mark.slow
@pytest.mark.long
def test_reruns_confirm_the_reasons_of_random_outages():
    script = Path(__file__).with_name("outage_reasons.py")
    words = [sys.executable, script, PROGRAM, "--count", "20"]
    done = subprocess.run(words, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    assert re.search(r"needless faults 0 of \d\d, missed faults 0 of [1-9]", done.stdout)


def test_the_first_write_is_not_called_later_after_a_row_that_sums_up(t):
    script = (
        "cluster 3; seed 760; option pre_vote on; option latency 5ms..25ms; preset elected n1; "
        'load carol read "get" every 50ms; load bob "add 2" every 50ms at n2 timeout 500ms; '
        "advance 300ms; hold AppendEntries; advance 90ms; isolate n2; advance 400ms; "
        "release AppendEntries; advance 90ms; heal n2; advance 1400ms; expect outage at most 60ms"
    )
    assert re.search(r"on and off.*\n.*the first write waits on n1", reason(t, script))


def test_the_way_to_a_leader_is_no_time_without_one(t):
    script = (
        'cluster 3; preset elected n1; load bob "add 1" every 50ms at n3; advance 300ms; '
        "transfer n1 -> n2; advance 500ms; expect outage at most 20ms"
    )
    told = re.search(r"([\d.]+)ms +no node leads", reason(t, script))
    t.wavetank("run", "x.scenario").expect(1)
    events = map(json.loads, t.read("out/json/x.trace.jsonl").splitlines())
    *_, left, won = (e["at_us"] for e in events if "leader" in (e.get("from"), e.get("to")))
    assert 0 < float(told[1]) * 1000 <= won - left + 10


def test_a_report_under_load_does_not_repeat_its_first_line(t):
    script = f"cluster 3; elect n1; {LOAD}; crash n3; advance 200ms; expect all applied equal"
    result = t.wavetank("run", write(t, script))
    result.expect(1, out="expected all applied equal", not_out="  actual  ")


def test_the_debugger_does_not_call_a_run_with_a_lost_request_stuck(t):
    script = (
        'cluster 3; elect n1; isolate n1; propose n1 "add 7" as w; settle; elect n2; heal; '
        "converge; expect w ok"
    )
    assert "The run fails at event" in debug(t, script, ":why\n")


def test_a_refusal_does_not_repeat_the_crashes_that_a_row_above_has_named(t):
    script = 'cluster 3; option log_max 4; elect n1; load bob "add 1" every 50ms; advance 100ms; '
    script += "crash n2 n3; advance 3s; expect outage at most 100ms"
    t.wavetank("run", t.write("x.scenario", script.replace("; ", "\n"))).expect(
        1, out=["waits on n1: n2 and n3 are down (line 6)\n", "n1 answers 'log_full'\n  For 3s"]
    )
