"""What the debugger shows of timers, contacts, match indexes and leases."""

import json
import os
import random
import re
from pathlib import Path

import pytest
from harness import ROOT, golden, needs_bugs
from recorded import message, record

LEASE = """cluster 3
bug votes_while_leader_lives
option lease_reads on
preset elected n2
cut n2 -> n1
heartbeat n2
settle
heartbeat n2
heartbeat n2
isolate n2
timeout n1
settle
crash n3
restart n3 with election_timeout 1s..2s
skew n2 +1ms
"""


def answers(t, path, *lines):
    """The lines about servers."""
    out = t.wavetank("replay", "--step", path, stdin="\n".join(lines) + "\n").expect(0).out
    topics = "election|heart|wake|contact|heard from|has not heard|match|lease|disr|is down"
    return re.findall(rf"(?m)^\w+ (?:{topics}).*", out)


def traced(t, text):
    t.wavetank("run", "-q", t.write("a.scenario", text))
    return "out/json/a.trace.jsonl"


def without_rerun(t, path):
    return t.write("mine.jsonl", t.read(path).replace('"engine":"native"', '"engine":"mine"', 1))


def test_a_vote_against_a_lease_can_be_seen(t):
    needs_bugs(t)
    trace = traced(t, LEASE)
    script = [":until n3 term 2", ":print all", ":until n3 crashed", ":print n3 contact", ">"]
    script += [":print n2 n3 lease", ":print n3 contact", ":print n1 n3 match"]
    shown = [*answers(t, trace, *script), "-- without a rerun"]
    shown += answers(t, without_rerun(t, trace), ":until n3 term 2", ":print n1 n2")
    golden("debugger/details.txt", "\n".join(shown) + "\n")


def test_a_deposed_leader_is_no_contact(t):
    text = "cluster 3\nelect n1\nisolate n1\nelect n2\nheal\nheartbeat n1\ndeliver n1 -> n3\n"
    (line,) = answers(t, traced(t, text), ">", ":print n3 contact")
    assert line.startswith("n3 contact: heard leader n2 ")


def random_faults(seed):
    draw = random.Random(seed)
    lines = ["cluster 5", f"seed {seed}", "option lease_reads on", "option clock_drift 0%"]
    lines += ["option latency 1ms..40ms", "tolerant", "elect n1", "advance 200ms"]
    for i in range(12):
        node = f"n{draw.randint(1, 5)}"
        lines.append(draw.choice([f"isolate {node}", f"cut {node} -> others", "heal"]))
        lines += [f'propose {node} "add 1"', f"advance {draw.randint(10, 120)}ms"]
        lines.append(f'read n1 "get" lease as r{i}')
    return "\n".join(lines) + "\n"


@pytest.mark.slow
def test_leases_match_indexes_and_deadlines_agree_with_the_core(t):
    """The core decides reads by its own lease, and its timers fire at their deadlines."""
    verdicts = set()
    for seed in range(3):
        trace = traced(t, random_faults(seed))
        events = [json.loads(line) for line in t.lines(trace)[1:-1]]
        reads = [e for e in events if e["kind"] == "response" and e["name"].startswith("r")]
        reads = [e for e in reads if e["status"] == "ok" or "no_lease" in e.get("answer", "")]
        asked = (f"g {e['seq']}\n:print n1 lease\n:print n1 match" for e in reads)
        shown = answers(t, trace, *asked)
        for read, lease, match in zip(reads, shown[::2], shown[1::2], strict=True):
            assert (read["status"] == "ok") == lease.startswith("n1 lease: until"), (seed, read)
            assert re.fullmatch(r"n1 match: (n\d \d+(, |$)){4}", match), (seed, read)
            verdicts.add(read["status"] == "ok")
        firings = [e for e in events if e["kind"] == "timer" and e["line"] > 7][:12]
        for e in firings[::4]:
            script = f"g {e['seq'] - 1}\n:print {e['node']} timers"
            (line,) = (x for x in answers(t, trace, script) if f"{e['timer']} timer" in x)
            due_ms = float(re.search(r", at ([\d.]+)ms", line)[1])
            assert round(due_ms * 1000) == e["at_us"], (seed, e, line)
    assert verdicts == {True, False}


def test_a_recording_says_what_it_does_not_know(t):
    events = [("a", "term", {"to": 7}), ("a", "role", {"to": "leader"})]
    events += message(1, "a", "b", "AppendEntries", term=7)
    events += message(2, "b", "a", "AppendEntriesReply", term=7, ok="yes", match=4)
    assert answers(t, record(t, events), ">", ":print a", ":print b c contact") == [
        "a election timer: deadline unknown",
        "a heartbeat timer: deadline unknown",
        "a heard from b 0ms ago (E6); may not have heard from c",
        "a match, by the replies: b 4, c unknown",
        "a lease: unknown",
        "b contact: heard leader a 0ms ago (E4)",
        "c contact: unknown",
    ]


def test_stored_traces_of_every_release_have_details(t):
    for release in sorted(Path(ROOT, "tests/compat/frozen").iterdir()):
        traces = [*release.glob("traces/*.trace.jsonl")] or release.glob("*.trace.jsonl")
        trace = max(traces, key=os.path.getsize)
        shown = "\n".join(answers(t, str(trace), ":until leader", ":step 40", ":print all"))
        assert " timer: " in shown
        if "AppendEntriesReply" in trace.read_text("utf-8"):
            assert re.search(r"heard from .* ago.*\n\w+ match.*: \w+ \d", shown)


def test_the_state_is_printed_for_each_moment_even_if_all_states_would_not_fit(t):
    puts = f'propose n1 "put key$i {"v" * 2000}"'
    story = f"cluster 3\napp kv\nelect n1\nfor i in 1..400\n{puts}\nsettle\nend\n"
    story += "crash n2\nrestart n2\n"
    t.wavetank("run", t.write("x.scenario", story)).expect(0)
    typed = ":until n1 applied 2\n:print n1 state\n:continue\n:print n2 state\n"
    session = t.wavetank("replay", "--step", "out/json/x.trace.jsonl", stdin=typed)
    session.expect(0, out=["key1=vvv", 'n2 state ""'], not_out=["exceed", "key2="])
