"""wavetank check --engine: what is wrong with an engine is said in plain words."""
import os
import re
import sys

import pytest
from build_folder import built
from harness import ROOT, check
from python_templates import GOOD, another, needs_good

MISTAKEN = "tests/mistaken.so"  # a plug-in that makes the mistake that $MISTAKE names

# Runs the starting point for Python, and changes its answers on their way.
BETWEEN = """
import json, os, runpy, sys
MAIN = %r
sys.path.insert(0, os.path.dirname(MAIN))
import wavetank
loads, line = json.loads, wavetank._line
def read(text):
    global call
    call = loads(text)
    return dict(call)
def write(answer):
    answer = loads(line(answer))
    todo = answer.get("do", [])
    %s
    return json.dumps(answer)
json.loads, wavetank._line = read, write
runpy.run_path(MAIN, run_name="__main__")
"""
PYTHON = f"{sys.executable} -S" # it needs nothing that is installed, and starts sooner so


# What the engine does wrongly (tests/engines/mistaken.c), the trial that finds it, and what is said.
MISTAKES = [
    ("no timer", "start", "after `start` n1 has not started its election timer"),
    ("no election", "timer election",
     "after `timer election` n1 stays follower of term 0: it neither started an election nor said "
     "why not"),
    ("no message", "timer election",
     "after `timer election` n1 is candidate, and has asked nobody for a vote"),
    ("no timer again", "timer election",
     "after `timer election` n1 has not started the timer anew"),
    ("no vote", "receive, written", "n1 got the votes of all, and is candidate of term 1"),
    ("no heartbeat timer", "receive, written",
     "n1 is elected and has not started its heartbeat timer"),
    ("no heartbeat timer again", "timer heartbeat",
     "n1 leads, and its heartbeat timer does not run: start it anew in each answer to `timer "
     "heartbeat`"),
    ("no leader", "timer heartbeat",
     "n2 got a heartbeat of n1, and does not say that n1 is its leader"),
    ("no time", "propose", "a command to the leader is refused: no_time"),
    ("no answer", "propose",
     "n1 leads, and neither refuses a command nor appends it to its log"),
    ("no term and vote", "timer election",
     "monotonic term is violated (Raft thesis 3.3, 3.8): n1 entered term 1 and has not saved it"),
    ("commits too much", "start",
     "monotonic commit is violated (Raft thesis 3.5): the log of n1 ends at index 0; n1 committed "
     "up to index 9"),
]
# The same of a program, by what is changed in its answers.
MISTAKES_OF_PROGRAMS = [
    ("if call['call'] == 'hello': answer['no_op'] = False", "receive, written",
     "n1 is elected and appends an entry, which its greeting (no_op) denies"),
    ("answer['do'] = [{'do': 'dance'}]", "start",
     "the engine 'my_raft' asks to do 'dance', which is nothing that can be done"),
]
# What somebody writes who has just begun, in the starting point for Python.
MISTAKES_OF_BEGINNERS = [
    (' and self.vote in ("", m.sender)', "", "second vote", "Election Safety is violated"),
    ("complete = (m.index_term, m.index) >= (self.log[-1].term, self._last())", "complete = True",
     "missed entry", "Leader Completeness is violated"),
    ('self.role, self.leader = "follower", m.sender\n        self.ready.restart_timer = True',
     'self.role, self.leader = "follower", m.sender', "timer heartbeat",
     "n1 leads and is heard, and within two seconds another node started an election"),
    ("disk.term, disk.vote, log", 'disk.term, "", log', "vote kept", "Election Safety is violated"),
    ("for entry in disk.entries]", "for entry in []]", "stop, start",
     "Leader Append-Only is violated"),
    ('replace(message, after="writes")',
     'replace(message, after="nothing" if message.type == "RequestVoteReply" else "writes")',
     "slow disk",
     "n2 tells n1 of its vote before its disk has it"),
]


@pytest.mark.slow
def test_a_good_one_passes(t):
    needs_good(t)
    r = t.wavetank("check", "--engine", f"{PYTHON} {GOOD}", "--engine-log", "log")
    r.expect(0, out=["ok      start             three nodes boot as followers",
                     "-       transfer          not offered", "0 wrong"], not_out="wrong   ")
    check('"n4"' not in t.read("log"), "n4 waits to be added by an engine that cannot do that")
    t.wavetank("check", "--quiet", "--engine", built(MISTAKEN)).expect(0, not_out="ok")


def test_our_own_can_all(t):
    t.wavetank("check", "--engine", "native").expect(0, out="31 right, 0 wrong")


@pytest.mark.slow
def test_one_that_only_boots_has_no_messages_yet(t):
    needs_good(t)
    t.write("between.py",
            BETWEEN % (GOOD, "if call['call'] == 'hello': answer['messages'] = {}"))
    r = t.wavetank("check", "--engine", f"{PYTHON} between.py")
    r.expect(1, out=["ok      start", "RequestVote"])


@pytest.mark.slow
@pytest.mark.long
def test_a_snapshot_that_is_not_taken_is_not_called_refused(t):
    t.write("between.py", BETWEEN % (
        GOOD, "if call['call'] == 'snapshot': answer['do'] = []"))
    t.wavetank("check", "--engine", f"{PYTHON} between.py").expect(
        1, out="n1 has applied a command, but takes no snapshot", not_out="nothing_to_snapshot")


def test_entries_may_wait_for_the_next_heartbeat(t):
    waits = {"MISTAKE": "entries wait"}
    t.wavetank("check", "--engine", built(MISTAKEN), env=waits).expect(0, out="0 wrong")
    first = os.path.join(ROOT, "sim/engines/new/first.scenario")
    t.wavetank("run", "--engine", built(MISTAKEN), first, env=waits).expect(0, out="1 passed")


HELD_UP = """
class HeldUp(Server):
    def __init__(self, node):
        super().__init__(node)
        self.held = []
    def propose(self, data):
        if self.raft.role != "leader":
            return super().propose(data)
        self.held.append((wavetank.now() + 50000, data))
    def wake(self):
        super().propose(self.held.pop(0)[1])
    def answer(self, answer):
        super().answer(answer)
        if self.held:
            answer.wake_at(self.held[0][0])
Server = HeldUp
if __name__"""


@pytest.mark.slow
@pytest.mark.long
def test_a_leader_may_be_held_up_before_it_appends(t):
    main = another(t, "if __name__ == \"__main__\":\n    # Remove", HELD_UP + " == '__main__':\n    # Remove")
    out = t.wavetank("check", "--engine", f"{PYTHON} {main}").out
    check("ok      propose" in out and "ok      stop, start" in out, out)


@pytest.mark.slow
@pytest.mark.long
def test_a_leader_may_append_nothing_by_itself(t):
    t.write("between.py", BETWEEN % (another(t, 'self.propose(b"")', "pass"),
                                     "if call['call'] == 'hello': answer['no_op'] = False"))
    t.wavetank("check", "--engine", f"{PYTHON} between.py").expect(0, out="0 wrong")


@pytest.mark.slow
@pytest.mark.long
def test_a_follower_may_refuse_pre_votes_until_its_own_timer_expires(t):
    engine = f"{PYTHON} {ROOT}/tests/engines/variant_engine.py pre_votes always_pre_vote"
    t.wavetank("check", "--engine", engine).expect(0, out=" 0 wrong")


def test_a_missing_pre_vote_names_the_term_in_which_the_engine_starts(t):
    engine = f"{PYTHON} {ROOT}/tests/engines/variant_engine.py first_configuration pre_vote"
    t.wavetank("check", "--engine", engine).expect(
        1, out="a pre_candidate of term 1, not candidate of term 2")


@pytest.mark.slow
def test_what_a_node_has_told_binds_it(t):
    needs_good(t)
    t.write("between.py", BETWEEN % (GOOD, "if call['call'] == 'receive': "
                                     "answer['do'] = [a for a in todo if a['do'] != 'save']"))
    t.scenario("a.scenario", "cluster 3\nelect n1\ncrash n2\nrestart n2\n")
    r = t.wavetank("run", "--engine", f"{PYTHON} between.py", "a.scenario")
    r.expect(1, out=['"monotonic term" violated', "n2 entered term 1 and has not saved it"])


@pytest.mark.slow
@pytest.mark.long
def test_each_node_may_have_a_process_of_its_own(t):
    needs_good(t)
    t.write("between.py", BETWEEN % (GOOD, "if call['call'] == 'hello': answer['processes'] = 'each'"))
    t.scenario("a.scenario", "cluster 3\nelect n1\ncrash n2\nrestart n2\nheartbeat n1\nsettle\n"
                             "expect n2 follower follows n1\n")
    r = t.wavetank("run", "--engine", f"{PYTHON} between.py", "--engine-log", "log", "a.scenario")
    r.expect(0, out="1 passed")
    check('"call":"stop"' not in t.read("log"), "a crash is a kill, and nobody is told of it")


@pytest.mark.slow
def test_each_mistake_is_told(t):
    for mistake, trial, says in MISTAKES:
        r = t.wavetank("check", "--engine", built(MISTAKEN), env={"MISTAKE": mistake})
        r.expect(1, out=f"wrong   {trial}".ljust(26) + says)
        lines = re.findall("^wrong .*", r.out, re.M)
        check(all(line.count("is violated") < 2 for line in lines), "it is told twice\n" + r.out)
        replay = re.search("replay: wavetank (.*)", r.out)[1].split()
        t.wavetank(*replay, env={"MISTAKE": mistake}).expect(1)
        t.wavetank(*replay).expect(0)


@pytest.mark.slow
def test_each_mistake_of_a_program_is_told(t):
    needs_good(t)
    for change, trial, says in MISTAKES_OF_PROGRAMS:
        t.write("between.py", BETWEEN % (GOOD, change))
        r = t.wavetank("check", "--engine", f"{PYTHON} between.py")
        r.expect(1, out=f"wrong   {trial}".ljust(26) + says)


@pytest.mark.slow
@pytest.mark.long
def test_each_mistake_of_a_beginner_is_told(t):
    for was, becomes, trial, says in MISTAKES_OF_BEGINNERS:
        r = t.wavetank("check", "--engine", f"{PYTHON} {another(t, was, becomes)}")
        r.expect(1, out=f"wrong   {trial}".ljust(26) + says)
