"""`option network tcp`: when messages arrive, and what the outputs say about it."""

import json
import random
import re

import pytest
from harness import ROOT
from hosted_library import built_engine

CALLING = f"--engine=python3 -S {ROOT}/tests/engines/calling_engine.py"
# No follower times out, a round trip takes 2 ms, and the first message is sent at the cut.
QUIET = "cluster 2; option latency 1ms; option election_timeout 1h; preset elected n1"
CUT = f"{QUIET}; heartbeat n1; isolate n2"


def run(t, script, *options, code=0):
    t.write("x.scenario", "option network tcp\n" + script.replace("; ", "\n") + "\n")
    return t.wavetank("run", *options, "x.scenario").expect(code)


def events(t):
    return [json.loads(line) for line in t.lines("out/json/x.trace.jsonl")[1:-1]]


def times_ms(t, **wanted):
    """Of the events with these values, since the first cut if there is one."""
    everything = events(t)
    start = next((e for e in everything if e["kind"] == "partition"), everything[0])
    return [(e["at_us"] - start["at_us"]) // 1000 for e in everything[start["seq"] - 1 :]
            if wanted.items() <= e.items()]


def said(result):
    return " ".join(result.out.split())


def test_the_queue_of_a_replay_marks_a_message_that_stalls(t):
    run(t, "cluster 3; isolate n3; timeout n1")
    shown = t.wavetank("replay", "--at", str(len(events(t))), "out/json/x.trace.jsonl").expect(0)
    queue = [line for line in shown.out.splitlines() if line.startswith("  #")]
    assert [line.endswith("(stalled)") for line in queue] == [False, True]


@pytest.mark.parametrize(("cut_ms", "retry_ms"), [(100, 202), (203, 404), (500, 808), (3200, 3232),
                                                  (3300, 6464), (210_000, 326_848)])
def test_a_link_is_silent_until_the_first_retransmission_after_the_heal(t, cut_ms, retry_ms):
    run(t, f"option heartbeat 1s; {CUT}; advance {cut_ms}ms; heal; advance {retry_ms}ms")
    assert times_ms(t, kind="deliver", node="n2")[0] == retry_ms + 1
    assert times_ms(t, op="stalled") == [0] and times_ms(t, op="waits") == [cut_ms]
    assert not times_ms(t, kind="drop")


def test_without_acknowledgments_only_one_window_gets_through(t):
    run(t, f"option heartbeat 10ms; {QUIET}; cut n2 -> n1; advance 2s")
    assert len(times_ms(t, kind="deliver", node="n2")) == 10


def test_the_application_gives_up_and_dials_as_linux_does(t):
    run(t, f"option reconnect_after 8s; {CUT}; advance 13500ms; heal; advance 2s")
    assert times_ms(t, op="reset", to="n2") == times_ms(t, op="reset", to="n1") == [8000]
    assert set(times_ms(t, kind="drop", reason="reset")) == {8000}
    assert times_ms(t, op="resumed", why="dial", to="n2") == [15_002]


@pytest.mark.parametrize(("node", "why", "at_ms"), [("n1", "crash", 1000), ("n2", "restart", 1618)])
def test_a_restart_of_either_end_loses_the_queue(t, node, why, at_ms):
    run(t, f"{CUT}; advance 1s; crash {node}; restart {node}; heal; advance 1s")
    assert times_ms(t, op="reset", why=why, to="n2") == [at_ms]
    assert set(times_ms(t, kind="drop", reason="reset")) == {at_ms}


def test_a_paused_node_keeps_what_had_arrived_before_the_cut(t):
    run(t, f"{QUIET}; pause n2; advance 120ms; isolate n2; resume n2; advance 1ms")
    assert len(times_ms(t, kind="deliver", node="n2")) == 2


def test_a_queue_has_a_cap(t):
    shown = run(t, f"option heartbeat 1ms; {CUT}; advance 4200ms; show queue", "--no-trace").out
    listed = shown.count("n1 -> n2")
    assert f"and {4096 - listed} more" in shown


@pytest.mark.parametrize("fault", ["isolate n2", "link all <-> all loss 90%"])
def test_manual_mode_recovers_at_once(t, fault):
    heal = "settle; expect n2 last 1; heal" if "isolate" in fault else "deliver n1 -> n2"
    result = run(t, f'{QUIET}; {fault}; propose n1 "add 1"; {heal}; settle; expect n1 commit 2',
                 "--summary", "--text")
    assert times_ms(t, op="resumed", why="manual") and "retransmits" not in result.out


def test_a_hold_and_a_stall_end_independently(t):
    run(t, f'{CUT}; propose n1 "add 1"; hold n1 -> n2; heal; advance 1s; expect n2 last 1; '
           "release n1 -> n2; advance 10ms; expect n2 last 2")
    run(t, f"{CUT}; deliver n1 -> n2", code=1).expect(1, out="stalled", not_out="release")


@pytest.mark.parametrize("line", ["duplicate n1 -> n2", "reorder n1 -> n2", "hold AppendEntries"])
def test_what_tcp_rules_out_is_refused(t, line):
    run(t, f"{CUT}; {line}", code=2).expect(2, err="'option network tcp'")
    t.write("y.scenario", f"{QUIET}; heartbeat n1; heartbeat n1; {line}\n".replace("; ", "\n"))
    result = t.wavetank("run", "--option", "network=tcp", "y.scenario")
    assert result.code and "'option network tcp'" in result.out + result.err


def test_every_order_refuses_the_option(t):
    run(t, CUT, "--every-order", code=2).expect(2, out="'option network tcp'")


@pytest.mark.parametrize("ending", ["advance 1s; expect n2 last 2", "await n2 last 2 within 1s",
                                    "advance 3s; expect outage at most 5500ms"])
def test_a_report_and_the_summary_explain_the_silence(t, ending):
    script = """cluster 2; option latency 1ms; option election_timeout 1h; preset elected n1
        load "add 1" every 500ms; isolate n2; advance 5s; heal; """
    sentence = "cut ended at 3605s (line 9), but n1 retransmits only at 3607s (to n2)"
    report = said(run(t, script + ending, code=1))
    assert "cut ended at 3605.1s (line 9), but n1 retransmits only at 3606.5" in report
    assert "line 7" in report and "lost" not in report
    assert "outage" not in ending or "from 3600.1s to 3606.52s" in report
    assert sentence in said(t.wavetank("render", "--summary", "--text", "out/json/x.trace.jsonl"))


def random_faults(seed):
    choose = random.Random(seed)
    lines = ["cluster 3", "tolerant", f"option reconnect_after {choose.choice([0, 300])}ms",
             "preset elected n1", 'load "add 1" every 100ms', "isolate n3", "advance 10ms"]
    for _ in range(14):
        a, b = choose.sample(["n1", "n2", "n3"], 2)
        lines.append(choose.choice([
            f"cut {a} -> {b}", f"isolate {a}", "heal", "heal", f"link {a} <-> {b} loss 40%",
            f"crash {a}; restart {a}", f"pause {a}; advance 90ms; resume {a}", "settle",
            f"drop {a} -> {b}", f"delay {a} -> {b} 200ms", f"timeout {a}"]))
        lines.append(f"advance {choose.randrange(300)}ms")
    return "; ".join([*lines, "heal", "load off", "advance 8s", "settle"])


@pytest.mark.parametrize("seed", range(6))
def test_each_message_arrives_in_order_or_is_lost_for_a_reason(t, seed):
    run(t, random_faults(seed))
    queues, stalls = {}, set()
    for e in events(t):
        queue = queues.setdefault((e.get("from"), e.get("to")), [])
        if e["kind"] == "send":
            queue.append(e["id"])
        elif e["kind"] == "deliver":
            assert queue.pop(0) == e["id"]
        elif e["kind"] == "drop":
            assert e["reason"] in ("reset", "script")
            queue.remove(e["id"])
        elif e["kind"] == "connection" and e["op"] != "waits":
            stalls ^= {e["seq"] if e["op"] == "stalled" else e.get("stall")} - {None}
    assert not any(queues.values()) and not stalls and times_ms(t, op="stalled")
    t.wavetank("replay", "out/json/x.trace.jsonl").expect(0, out="the same again")


@pytest.mark.slow
def test_a_search_from_a_scenario_with_tcp_accuses_no_correct_engine(t):
    run(t, "cluster 3; elect n1; isolate n1; advance 2s; heal")
    t.wavetank("fuzz", "-j1", "--seeds", "1..300", "x.scenario").expect(0)


TWO_CALLS = """cluster 2; option latency 1ms; campaign n1; advance 10ms; isolate n2; campaign n1
    advance 500ms; heal; campaign n1; advance 1s"""


@pytest.mark.parametrize(("kind", "replies_ms"), [("", [504, 810]), (" pipelined", [810, 812])])
def test_a_stalled_call_holds_up_only_its_pipeline(t, kind, replies_ms):
    run(t, TWO_CALLS, CALLING + kind)
    assert times_ms(t, kind="deliver", type="Reply") == replies_ms


@pytest.mark.parametrize(("script", "fails_ms"), [
    ("option reconnect_after 3s; pause n2; campaign n1", 3000),
    ("pause n2; campaign n1", 924_600),
    ("isolate n2; campaign n1", 131_000),
    ("crash n2; campaign n1", 5),
    ("campaign n1; drop n1 -> n2", 2),
    ("option reconnect_after 3s; isolate n2; campaign n1; pause n1; advance 5s; resume n1", 5000),
    ("campaign n1; deliver n1 -> n2; isolate n2; crash n2; advance 1s; heal", 1618),
    ("isolate n2; campaign n1; crash n1; restart n1", None),
])
def test_a_call_fails_when_its_connection_does(t, script, fails_ms):
    run(t, f"cluster 2; option latency 1ms; {script}; advance 1000s", CALLING)
    assert times_ms(t, kind="timer", node="n1") == ([fails_ms] if fails_ms else [])


def test_the_reply_to_a_failed_call_is_lost(t):
    run(t, "cluster 2; option reconnect_after 1s; pause n2; campaign n1; advance 2s; resume n2; "
           "advance 1s", CALLING)
    assert times_ms(t, kind="drop", type="Reply", reason="reset") == [2000]


def test_a_paused_application_gives_up_only_when_it_resumes(t):
    run(t, f"option reconnect_after 1s; {CUT}; pause n1; advance 2s; resume n1; advance 1ms")
    assert times_ms(t, op="reset", to="n2") == [2000]


def test_a_line_that_lowers_a_loss_is_not_blamed_for_a_stall(t):
    script = (f'{QUIET}; link n1 -> n2 loss 100%; propose n1 "add 1"; advance 4s; '
              "link n1 -> n2 loss 1%; await n2 last 2 within 300ms")
    assert "stalled TCP connection (lossy link, line 6)" in said(run(t, script, code=1))


@pytest.mark.slow
def test_a_leader_whose_calls_are_stalled_is_not_accused_of_silence(t):
    script = ('cluster 3; option modes "own_timers"; option pre_vote on; await leader within 5s; '
              'let f = any follower; load "add 1" every 100ms; advance 300ms; isolate f; '
              "advance 2s; heal; load off; await f applied 20 within 300ms")
    report = said(run(t, script, "--engine", built_engine("hashicorp", "hashicorp"), code=1))
    assert "retransmits only at" in report and "heartbeat timer" not in report
    t.wavetank("render", "--timeline", "out/json/x.trace.jsonl").expect(0)
    drawn = re.findall(r"retransmits only at ([\d.]+)s", t.read("out/timeline/x.svg"))
    told = re.search(r"retransmits only at ([\d.]+)s", report)[1]
    # Two calls have stalled 10 ms apart.  The timeline names the first, and the report the second.
    assert float(told) == pytest.approx(max(map(float, drawn)), abs=0.02)


def test_the_queue_tells_a_stalled_message_from_a_held_one(t):
    run(t, f"{CUT}; show queue").expect(0, out="term 1, stalled", not_out="held")
    run(t, f"{QUIET}; hold n1 -> n2; heartbeat n1; show queue").expect(0, out="term 1, held")


@pytest.mark.parametrize("ending", ["settle; expect w ok", "await w ok within 200ms"])
def test_a_report_names_the_delayed_message_behind_which_another_waits(t, ending):
    script = f'{QUIET}; heartbeat n1; delay n1 -> n2 1s; propose n1 "add 1" as w; {ending}'
    report = said(run(t, script, code=1))
    assert "which is delayed until 3601.1s (line 7)" in report and "in flight" not in report


@pytest.mark.slow
def test_a_pipeline_waits_behind_a_delayed_call_that_a_heartbeat_overtakes(t):
    script = ('cluster 2; elect n1; heartbeat n1; delay n1 -> n2 1s; propose n1 "add 1" as w; '
              "settle; expect w ok")
    report = said(run(t, script, "--engine", built_engine("hashicorp", "hashicorp"), code=1))
    assert "waits behind #" in report and "try `settle`" not in report


def test_a_delay_that_has_ended_is_not_blamed(t):
    script = (f'{QUIET}; heartbeat n1; delay n1 -> n2 1ms; heartbeat n1; propose n1 "add 1" as w; '
              "expect w ok")
    report = said(run(t, script, code=1))
    assert "is in flight" in report and "behind #" not in report


@pytest.mark.parametrize("nodes", ["", "to n1"])
def test_a_retransmission_explains_an_outage_only_if_the_client_needed_it(t, nodes):
    script = f"""cluster 3; option pre_vote on; option check_quorum on; elect n1; advance 200ms
        load ann "add 1" every 100ms {nodes} at n1 timeout 500ms; advance 500ms
        isolate n1; campaign n3 anyway; advance 2s; heal; advance 3s
        expect outage at most 1s"""
    report = said(run(t, script, code=1))
    assert ("retransmits only" in report) == bool(nodes)
    assert nodes or "at the site of n1, cannot reach n2 and n3 (cut, line 9)" in report


def test_a_retransmission_is_not_promised_on_a_link_that_is_cut_again(t):
    script = (f'{CUT}; propose n1 "add 1"; advance 4s; heal; advance 100ms; cut n1 -> n2; '
              "await n2 last 2 within 3s")
    report = said(run(t, script, code=1))
    assert "(cut, line 12)" in report and "retransmits only" not in report


def test_a_message_that_a_reset_has_lost_is_traced_to_its_cut(t):
    script = (f'option reconnect_after 1s; option heartbeat 1min; {QUIET}; isolate n2; '
              'propose n1 "add 1"; advance 2s; heal; await n2 last 2 within 3s')
    assert "its TCP connection was reset (cut, line 8)" in said(run(t, script, code=1))


def test_a_cut_that_only_stalled_messages_has_had_an_effect(t):
    script = f'{CUT}; propose n1 "add 1"; advance 1s; heal; advance 2s; expect n1 commit 1'
    assert "stalled TCP connections" in said(run(t, script, code=1))


@pytest.mark.parametrize(("network", "fault", "hears"), [
    ("tcp", "cut n2 n3 -> n1", False),
    ("messages", "cut n2 n3 -> n1", True),
    ("messages", "link n1 -> n2 n3 loss 100%", False),
    ("messages", "link n1 -> n2 n3 loss 10%", True),
    ("messages", "hold AppendEntries", False),
    ("messages", "link n1 -> n2 n3 latency 5s", False),
    ("messages", "link n1 -> n2 n3 latency 200ms", True),
])
def test_a_follower_hears_no_leader_whose_messages_stall_or_are_lost(t, network, fault, hears):
    script = (f"cluster 3; option election_timeout 2s..4s; preset elected n1; {fault}; "
              "await leader other than n1 within 1500ms")
    path = t.write("x.scenario", script.replace("; ", "\n") + "\n")
    report = t.wavetank("run", "--option", f"network={network}", path).expect(1).out
    assert ("still hear" in report) == hears, report
