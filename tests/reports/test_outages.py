"""An outage has its cause in the report, a row in the summary, and a way to it in the debugger."""

import json
import re
from pathlib import Path

import pytest
from harness import ROOT

LOAD = 'load "add 1" every 20ms'
START = f"cluster 3; elect n1; {LOAD}; advance 50ms"  # a fault follows in line 5
BOUND = "expect outage at most 50ms"
TRACE = "out/json/x.trace.jsonl"
RETURN = f"{START}; isolate n3; advance 500ms; heal; advance 900ms"


def write(t, script):
    return t.write("x.scenario", script.replace("; ", "\n") + "\n")


def rows(t, script, *options):
    return t.wavetank("run", "--summary", "--text", *options, write(t, script)).expect(0).out


def story(t, script, *options):
    """The explanation and the way of `c`.  Within an outage, `:why` needs no reruns."""
    keys = "f\nc\n:why\n" + "c\n" * 4
    path = write(t, f"{script}; {BOUND}")
    out = t.wavetank("replay", "--step", *options, path, stdin=keys).expect(0).out
    told = re.search(r"The outage\n((?:  .*\n)+)", out)[1]
    told = re.sub(r"\n {11}", "; ", told)  # the further clauses of a row
    return told, re.findall(r"(?:caused by|traced back to) E.* > (.*)", out)[-1]


STORIES = {
    "replaced slowness": (
        f"{START}; disk n2 n3 slow 500ms; advance 200ms; disk n2 n3 slow 1ms; advance 500ms",
        ["wait for their slow disks (line 5)"],
        "disk n2 n3 slow 500ms",
    ),
    "replaced loss": (
        f"{START}; link n1 -> n2 n3 loss 100%; advance 100ms; link n1 -> n2 n3 loss 1%; "
        "advance 200ms",
        ["lossy link, line 5"],
        "link n1 -> n2 n3 loss 100%",
    ),
    "repeated crash": (
        f"{START}; crash n2 n3; advance 1s; restart all; advance 1ms; crash n3 n2; advance 10ms; "
        "restart all; advance 200ms",
        ["990ms  the write waits on n1: n2 and n3 are down (line 5)"],
        "crash n2 n3",
    ),
    "return": (
        RETURN,
        ["no node leads: n3 deposed n1", "cut (line 5)", "n1 won term"],
        "isolate n3",
    ),
    "handover": (
        f"option pre_vote on; {START}; cut n1 <-> n3; advance 90ms; transfer n1 -> n3; "
        "advance 400ms",
        ["to n3 (line 8)", "answers 'transferring'", "(cut, line 6)"],
        "transfer n1 -> n3",
    ),
    "follower": (
        f"cluster 3; elect n1; {LOAD} to n2; advance 200ms",
        ["200ms  n2 redirects to n1", "follows no redirect"],
        f"{LOAD} to n2",
    ),
    "pinned": (
        f"cluster 3; elect n1; {LOAD} to n1; isolate n1; advance 500ms; heal; advance 300ms",
        ["cannot reach n2 and n3 (cut, line 4)", "n1 redirects to n2", "follows no redirect"],
        "isolate n1",
    ),
    "no majority": (
        f"{START}; partition n1 | n2 | n3; advance 600ms",
        ["cannot reach n2 and n3 (cut, line 5)", "to the end at"],
        "partition n1 | n2 | n3",
    ),
    "no majority, between two requests": (
        'cluster 3; preset elected n1; load ann "add 1" every 50ms timeout 100ms; advance 200ms; '
        "partition n1 | n2 | n3; advance 900ms",
        ["(cut, line 5); it times out (line 3)", "further writes wait on n1; 4 writes time out"],
        "partition n1 | n2 | n3",
    ),
    "behind a write that was given up": (
        "cluster 3; option election_timeout 5s..6s; elect n1; "
        'load ann "add 1" every 50ms to n1 timeout 100ms; advance 60ms; isolate n1; advance 500ms',
        ["further writes wait on n1; 3 writes time out"],
        "isolate n1",
    ),
    "by hand": (f"{START}; crash n1; elect n2; advance 50ms", ["`await", "(line 6)"], "crash n1"),
    "timeout": (
        'cluster 3; elect n1; load ann "add 1" every 50ms; pause n1; advance 1200ms',
        ["No write of ann", "which is paused", "it times out (line 3)", "n2 won term 2"],
        "pause n1",
    ),
    "site": (
        'cluster 3; option pre_vote on; elect n1; load bob "add 1" every 50ms at n3; advance 90ms; '
        "isolate n3; advance 500ms",
        ["site of n3", "n1 was the leader"],
        "isolate n3",
    ),
    "site, cut twice": (
        "cluster 3; option network tcp; option pre_vote on; preset elected n1; "
        'load bob "add 1" every 100ms timeout 300ms at n1; isolate n1; advance 1s; heal; '
        "advance 100ms; isolate n1; advance 2s; heal; advance 1s",
        ["(cut, line 6); 2 writes time out", "(cut, line 10); 6 writes time out"],
        "isolate n1",
    ),
    "served without the leader": (
        'cluster 3; preset elected n1; load cy read "get" stale every 100ms to n3; advance 250ms; '
        "crash n3; advance 1s; restart n3; isolate n3; advance 100ms",
        ["reads find n3 down (line 5); cy asks no other node (line 3)"],
        "crash n3",
    ),
    "down, behind a cut": (
        "cluster 3; preset elected n1; crash n3; cut n3 -> n2; "
        'load bob "add 1" every 100ms to n3 at n2 timeout 200ms; advance 500ms',
        ["cannot hear n3 (cut, line 4)", "n3 is down (line 3)"],
        "cut n3 -> n2",
    ),
    "an answer that travels": (
        "cluster 3; preset elected n1; link n1 -> n2 latency 100ms; "
        'load bob "add 1" every 100ms to n1 at n2 timeout 300ms; cut n2 -> n1; advance 10ms; '
        "heal n2 -> n1; advance 450ms",
        ["to 696ms", "100ms  bob, at the site of n2, has a slow link with n1 (line 3)"],
        "cut n2 -> n1",
    ),
    "impatient": (
        'cluster 3; elect n1; load ann "add 1" every 50ms timeout 2ms; advance 200ms',
        ["4 writes timed out after 2ms (line 3)"],
        'load ann "add 1" every 50ms timeout 2ms',
    ),
    "far site": (
        "cluster 3; option election_timeout 2s..3s; elect n1; link n1 <-> n3 latency 90ms; "
        'load ann "add 1" every 50ms at n3 timeout 150ms; advance 600ms',
        ["has a slow link with n1 (line 4)"],
        "link n1 <-> n3 latency 90ms",
    ),
    "former leader": (
        f"cluster 3; elect n1; {LOAD} to n1; advance 50ms; transfer n1 -> n2; advance 300ms",
        ["handed over to n2", "follows no redirect"],
        "transfer n1 -> n2",
    ),
    "reader": (
        'cluster 3; elect n1; load cy read "get" every 50ms; advance 90ms; isolate n1; advance 2s',
        ["No read of cy", "the read waits on n1, which cannot reach n2 and n3"],
        "isolate n1",
    ),
}


@pytest.mark.parametrize(("script", "said", "fault"), STORIES.values(), ids=STORIES)
def test_the_story_of_an_outage_leads_to_its_fault(t, script, said, fault):
    told, reached = story(t, script)
    assert all(words in told for words in said), told
    assert reached == fault


ANN = 'cluster 3; preset elected n1; load ann "add 1" every 50ms'


@pytest.mark.parametrize("later", ["advance 300ms; crash n1", "advance 1s; heal"])
def test_a_cut_that_begins_the_outage_is_told_first(t, later):
    told, reached = story(t, f"{ANN} at n3; advance 200ms; isolate n3; {later}; advance 500ms")
    assert "site of n3" in told.splitlines()[1] and "stepped down" not in told
    assert reached == "isolate n3"


def test_a_timeout_after_the_end_of_the_load_is_no_part_of_the_outage(t):
    told, _ = story(t, f"{ANN}; advance 200ms; pause n1; advance 500ms; load ann off; advance 1s")
    assert "to `load ann off` (line 7) at" in told and not re.search("time[ds] out", told)


@pytest.mark.slow
def test_a_client_that_waits_on_the_new_leader_has_reached_it(t):
    if not (path := Path(f"{ROOT}/build/engines/etcd.so")).exists():
        pytest.skip("tools/engines has not built etcd.so")
    script = (
        'cluster 3; option modes "own_timers forwarding"; elect n1; '
        'load ann "add 1" every 50ms at n2; advance 300ms; crash n1; advance 2s'
    )
    told, _ = story(t, script, "--engine", str(path))
    assert "n2 forwards the write: n1 is down" in told and "n2 won term 2" in told


@pytest.mark.slow
@pytest.mark.parametrize("timeout", ["", " timeout 900ms"])
def test_a_shorter_timeout_of_the_client_is_a_repair(t, timeout):
    script = f"{ANN}{timeout}; advance 200ms; pause n1; advance 2s; expect outage at most 600ms"
    t.wavetank("run", write(t, script)).expect(1, out="every 50ms timeout 300ms")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("script", "said"),
    [
        (f"option latency 30ms..40ms; {START}; advance 200ms", "`load off` and a short `advance`"),
        (f"{ANN}; repeat 2; crash leader; advance 1s; restart all; end", "outage accounts for"),
    ],
)
def test_the_report_says_where_the_unserved_writes_are(t, script, said):
    result = t.wavetank("run", write(t, f"{script}; expect unserved_writes 0"))
    result.expect(1, out=said, not_out="waits on")


def test_a_node_may_not_know_the_new_leader_yet(t):
    script = 'cluster 3; await leader within 1s; load ann "add 1" every 90ms to followers'
    told, _ = story(t, f"{script}; advance 200ms")
    assert "has not heard from the leader" in told and "unknown" not in told


def test_a_harmless_crash_is_not_named(t):
    told, _ = story(
        t, f"cluster 5; elect n1; crash n5; {LOAD}; advance 50ms; remove n1; advance 1s"
    )
    assert "no voter any more (line 6)" in told and "line 3" not in told


@pytest.mark.slow
@pytest.mark.parametrize("engine", ["etcd.so", "hashicorp"])
def test_a_library_gets_the_same_story(t, engine):
    if not (path := Path(f"{ROOT}/build/engines/{engine}")).exists():
        pytest.skip(f"tools/engines has not built {engine}")
    told, reached = story(t, RETURN, "--engine", str(path))
    assert "deposed n1" in told and "(line 5)" in told and reached == "isolate n3"


@pytest.mark.parametrize(
    ("faults", "outages"),
    [
        ("crash n3", 0),
        ("disk n3 slow 1s", 0),
        ("link n1 <-> n3 loss 30%", 0),
        ("isolate n1; heal", 0),
        ("heartbeat n1; settle", 0),
        ("crash n1", 1),
        ("isolate n1", 1),
        ("hold disk n2 n3", 1),
        ("pause n1; advance 60ms; resume n1", 1),
        ("link n1 <-> n2 n3 latency 50ms", 1),
        ("repeat 2; crash n2 n3; advance 100ms; restart all; advance 200ms; end", 2),
    ],
)
def test_only_a_gap_with_a_reason_is_an_outage(t, faults, outages):
    script = f"option pre_vote on; {START}; {faults}; advance 500ms"
    assert len(re.findall(" outage for |and 1 similar outage", rows(t, script))) == outages


@pytest.mark.parametrize(
    "network", ["option latency 1ms..200ms", "link all <-> all latency 1ms..200ms"]
)
@pytest.mark.parametrize("load", [LOAD, f"{LOAD} to all", 'load ann "add 1" every 20ms at n2'])
def test_a_slow_network_has_no_outage(t, network, load):
    script = f"cluster 3; option election_timeout 2s..3s; {network}; elect n1; {load}; advance 2s"
    assert "outage" not in rows(t, script)


def test_golden_summaries_leave_outages_out(t):
    rows(t, f"{START}; crash n1; advance 500ms", "--golden", "g", "--bless")
    (golden,) = Path(t.path("g")).glob("x*")
    assert "n1 crashes" in golden.read_text() and "outage" not in golden.read_text()


def test_the_rows_of_several_clients_stay_few(t):
    out = rows(
        t,
        'cluster 3; elect n1; load ann "add 1" every 20ms; load cy read "get" every 15ms; '
        "advance 500ms; pause n1; advance 1500ms",
    )
    assert "outage of ann" in out and "cy was still trying n1" in out
    assert "reads of cy at n1 succeed" in out and out.count("\n") < 25


@pytest.mark.slow
def test_a_bound_without_an_outage_leads_to_the_slowest_write(t):
    script = f"cluster 3; option latency 30ms..40ms; elect n1; {LOAD}; advance 200ms; {BOUND}"
    result = t.wavetank("run", write(t, script))
    events = [json.loads(line) for line in t.lines(TRACE)[1:-1]]
    asked = {e["id"]: e for e in events if e["kind"] == "request"}
    slowest = max(
        (e for e in events if e["kind"] == "response"),
        key=lambda e: e["at_us"] - asked[e["id"]]["at_us"],
    )
    result.expect(1, out=["The slowest write", "line 2", f"--at {asked[slowest['id']]['seq']}\n"])


@pytest.mark.slow
def test_the_report_leads_to_the_outage_and_keeps_the_fault_first(t):
    out = t.wavetank("run", write(t, f"{RETURN}; expect unserved_writes at most 3%")).expect(1).out
    assert "option pre_vote on" in out and "  without line" not in out
    assert "load off" not in out and "of line 8" not in out
    event = json.loads(t.lines(TRACE)[int(re.search(r"--at (\d+)", out)[1])])
    assert (event["kind"], event["from"]) == ("role", "leader")


@pytest.mark.slow
def test_a_load_that_is_still_on(t):
    script = (
        "cluster 3; option snapshot_every 5; option election_timeout 1s..2s; elect n1; "
        f"{LOAD}; isolate n3; advance 300ms; heal; link n1 <-> n3 latency 200ms; "
        "await all applied equal within 1500ms"
    )
    result = t.wavetank("run", "--summary", "--text", write(t, script))
    result.expect(1, out=["(line 5) is still on", "with `load off` before line 10"])
    assert len(re.findall(r"n3 installs", result.out)) == 1


def test_a_removed_candidate_has_all_its_answers(t):
    out = rows(
        t,
        "cluster 5; option pre_vote on; elect n1; isolate n5; remove n5 as out; "
        "await out ok within 1s; heal; advance 500ms",
    )
    assert "(it is not a member for n1 n2 n3 n4)" in out


@pytest.mark.slow
def test_a_missing_entry_is_blamed_on_the_first_fault(t):
    script = (
        'cluster 5; option pre_vote on; elect n1; load "add 1" every 50ms; '
        "partition n1 n2 n3 | n4 n5; advance 1s; heal; isolate n1; "
        "await n5 leader within 300ms"
    )
    t.wavetank("run", write(t, script)).expect(1, out="to n5 was lost (cut, line 5")


def test_a_time_stands_for_an_event(t):
    rows(t, f"{START}; crash n1; advance 500ms")
    times = [json.loads(line)["at_us"] for line in t.lines(TRACE)[1:-1]]
    first, last = 1 + sum(us < 260_000 for us in times), sum(us <= 600_000 for us in times)

    def outputs(begin, end):
        return [
            t.wavetank("replay", "--at", end, TRACE).expect(0).out,
            t.wavetank("replay", "--step", TRACE, stdin=f":goto {end}\n").out.splitlines()[-8:],
            t.wavetank("render", "--summary", "--text", f"--events={begin}..{end}", TRACE)
            .expect(0)
            .out,
        ]

    assert outputs("260ms", "0.6s") == outputs(str(first), str(last))
    t.wavetank("replay", "--at", "9s", TRACE).expect(2, err="a time up to")
    t.wavetank("render", "--events", "2s..1s", TRACE).expect(2, err="earlier time first")
    for empty in ("9s..", "1ms..2ms"):
        t.wavetank("render", "--events", empty, TRACE).expect(2, err="no such events")


@pytest.mark.parametrize("name", ["failover", "by_hand"])
def test_a_trace_of_an_earlier_release_has_its_outages(t, name):
    path = f"{ROOT}/tests/compat/frozen/cc1988d3/traces/{name}.trace.jsonl"
    out = t.wavetank("render", "--summary", "--text", path).expect(0).out
    event = re.search(r"(E\d+) +outage for", out)[1]
    t.wavetank("replay", "--step", "--at", event, path, stdin=":why\n").expect(0, out="won term")


SAMPLE = Path(__file__).with_name("outages.txt").read_text().splitlines()


@pytest.mark.slow
@pytest.mark.parametrize("row", [row for row in SAMPLE if not row.startswith("#")])
def test_the_story_cites_the_line_that_causes_the_outage(t, row):
    engine, script = row.split(": ", 1)
    if engine != "native" and not Path(engine := f"{ROOT}/build/engines/{engine}").exists():
        pytest.skip(f"tools/engines has not built {Path(engine).name}")
    cause = 1 + script[: script.index("!")].count("; ")
    path = write(t, script.replace("!", ""))
    options = [] if engine == "native" else ["--engine", engine]
    out = t.wavetank("replay", "--step", *options, path, stdin="f\nc\n:why\n").expect(0).out
    assert re.search(rf"lines? (\d+(, | and ))*{cause}\b", out.partition("The outage")[2]), out


def test_a_named_load_is_still_on_after_another_has_ended(t):
    script = (
        'cluster 3; elect n1; load ann "add 1" every 10ms; load bob "add 1" every 10ms; '
        "link n1 -> n3 latency 50ms; advance 100ms; load bob off; "
        "await all applied equal within 200ms"
    )
    t.wavetank("run", write(t, script)).expect(1, out="(line 3) is still on")
