"""wavetank run --engine: a scenario that needs what the engine cannot do says nothing about it."""
import json
import subprocess
import sys
import xml.etree.ElementTree

import pytest
from harness import ROOT, check

LEADER = 'cluster 3\nelect n1\n'
NEEDS = {  # what is said of a scenario that has this line behind an election, or before it
    "transfer n1 -> n2": "cannot hand over leadership",
    "add n2 learner": "cannot have learners",
    "reconfigure n1 n2": "cannot change several members at once",
    'read n1 "get" lease': "cannot answer reads by a lease",
    "snapshot n1": "cannot take snapshots",
    "campaign n2": "cannot campaign by hand",
    "step_down n1": "cannot step down by hand",
    "deliver PreVote": "there is no message type 'PreVote'",
    "bug vote_twice": "no bug can be planted",
    "option snapshot_every 5": "cannot take snapshots",
    "option check_quorum on": "cannot step down when it hears no majority",
    "option disruption_guard on": "cannot refuse its vote while it hears a leader",
    "option batch_max 2": "cannot limit the entries of a message",
    "option batch_bytes_max 100": "cannot limit the bytes of a message",
    "option pipeline_max 2": "cannot limit the messages on their way to a follower",
    "option inflight_bytes_max 100": "cannot limit the bytes on their way to a follower",
    "option snapshot_chunk 100": "cannot send a snapshot in pieces",
    "option log_max 10": "cannot refuse commands when its log is long",
    "option catch_up_rounds 2": "cannot limit the rounds in which a new voter catches up",
}


def engine(t):
    """The Raft that `wavetank new --engine c` begins with, but without snapshots."""
    source = f"{ROOT}/sim/engines/new/c"
    t.write("my_raft.c", t.read(f"{source}/my_raft.c").replace(".snapshot = take_snapshot,", ""))
    built = t.path("my_raft.so")
    subprocess.run(["cc", "-std=c23", f"-I{ROOT}", "-shared", "-fPIC", "-o", built,
                    f"-I{source}", t.path("my_raft.c"), f"{source}/raft.c"], check=True)
    return built


@pytest.mark.slow
def test_what_it_lacks_is_the_reason(t):
    for i, line in enumerate(NEEDS):
        setup = line.startswith(("bug", "option"))
        text = f"{line}\n{LEADER}" if setup else f"{LEADER}{line}\n"
        t.write(f"scenarios/needs_{i:02}.scenario", text)
    t.write("scenarios/plain.scenario", LEADER + "expect n1 leader\n")
    t.write("scenarios/ours.scenario", f"engine native\n{LEADER}step_down n1\n")
    r = t.wavetank("run", "--engine", engine(t), "--junit", "j.xml", "scenarios").expect(
        0, out=f"1 passed, 0 failed, {len(NEEDS) + 1} not applicable")
    check(r.err == "", r.err)
    for i, why in enumerate(NEEDS.values()):
        said = [line for line in r.out.splitlines() if f"needs_{i:02}" in line]
        check(len(said) == 1 and said[0].startswith("not applicable") and why in said[0],
              f"{why}: {said}")
        check(not t.exists(f"out/json/needs_{i:02}.trace.jsonl"), "a trace of no run")
    suite = xml.etree.ElementTree.parse(t.path("j.xml")).getroot()
    check(suite.get("skipped") == str(len(NEEDS) + 1) and suite.get("failures") == "0", suite.attrib)
    messages = [s.get("message") for s in suite.iter("skipped")]
    check("not applicable: line 3: the engine 'my_raft' cannot hand over leadership" in messages,
          messages)
    t.wavetank("run", "--tap", "--engine", t.path("my_raft.so"), "scenarios/needs_00.scenario") \
        .expect(0, out="ok 1 - needs_00 # SKIP not applicable: line 3: the engine 'my_raft'")


@pytest.mark.slow
def test_a_mistake_stays_one(t):
    t.write("scenarios/typo.scenario", LEADER + "transfer n1 -> n2\nexpct n1 leader\n")
    t.write("scenarios/named.scenario", "engine my_raft\n" + LEADER + "transfer n1 -> n2\n")
    so = engine(t)
    t.wavetank("run", "--engine", so, "scenarios/typo.scenario").expect(
        2, err="there is no command 'expct'")
    t.wavetank("run", "--engine", so, "scenarios/named.scenario").expect(
        2, err="the engine 'my_raft' cannot hand over leadership")
    t.wavetank("run", "scenarios/typo.scenario").expect(2, err="there is no command 'expct'")


def test_a_program_hears_of_the_limits_that_it_keeps(t):
    t.write("keeps.py", """
import json, sys
for line in sys.stdin:
    hello = {"protocol": 1, "cannot": [], "name": "keeps", "version": "1", "messages": {"A": {}},
             "can": ["batch_max", "log_max", "disruption_guard"]}
    print(json.dumps(hello if '"hello"' in line else {}), flush=True)
""")
    t.scenario("x.scenario", "cluster 1\noption batch_max 2\noption disruption_guard on\n"
                             "expect n1 follower\n")
    t.wavetank("run", "--engine", f"{sys.executable} keeps.py", "--engine-log", "said",
               "x.scenario").expect(0, out="1 passed")
    start = json.loads(next(line[2:] for line in t.lines("said") if '"start"' in line))
    check(start["limits"] == {"batch_max": 2, "log_max": 0} and start["disruption_guard"], start)
