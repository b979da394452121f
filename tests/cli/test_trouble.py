"""A program behind --engine hangs, dies, talks nonsense: its own scenario fails, says why, and no
other; and no process is left behind."""
import os
import re
import shlex
import signal
import subprocess
import sys
import time

import pytest
from harness import PROGRAM, check

# Three followers for ever; at the call `timer` comes the trouble.  A shell starts sooner than others.
PROGRAM_TEXT = """
greeting='{"protocol": 1, "cannot": [], "name": "bad", "version": "1", "messages": {"Hello": {"last": "entry"}}}'
trouble() {
    echo "these were its last words" >&2
    %s
}
while read -r line; do
    case $line in
    *'"call":"hello"'*) echo "$greeting" ;;
    *'"call":"start"'*) echo '{"do": [{"do": "timer", "timer": "election"}]}' ;;
    *'"call":"timer"'*) trouble ;;
    *) echo '{}' ;;
    esac
done
"""

# What it does then, and what is told of it.
TROUBLES = {
    "hangs": ("sleep 1000", "has not answered for 2 s (call 'timer', node n1)"),
    "answers byte by byte": ("while :; do printf '{'; sleep 0.1; done",
                             "has not answered for 2 s: its line has no end"),
    "spins": ("renice 19 $$ >/dev/null; while :; do :; done", "has not answered for 2 s"),
    "is killed": ("kill -9 $$", "died of signal 9 (Killed)"),
    "asserts": ("kill -ABRT $$", "died of signal 6 (Aborted)"),
    "panics": ("exit 1", "ended with code 1"),
    "ends": ("exit 0", "ended with code 0"),
    "closes its output": ("exec >&-; sleep 1000",
                          "closed its standard output and goes on running"),
    "prints for people": ("echo 'elected!'",
                          "answers with what is no object of JSON: elected!; what is for people "
                          "belongs on standard error"),
    "writes no UTF-8": (r"""printf '{"role": "\377"}\n'""",
                        "answers with what is no UTF-8 from its byte 11 on"),
    "answers twice": (r"printf '{}\n{}\n'", "wrote more than one line for an answer: {}"),
    "greets again": ('echo "$greeting"', "greets, and was asked for 'timer'"),
    "answers another question": ("""echo '{"call": "timer", "node": "n3", "role": "candidate"}'""",
                                 "answers another question: 'timer' of n3"),
    "ends within a line": ("""printf '{"do":'; exit 3""", "ended with code 3"),
    "gives up itself": ("""echo '{"failed": "the log is at its end"}'""",
                        "says: the log is at its end"),
}

# Answers that are JSON, and not as the protocol has them.
ANSWERS = {
    '{"role": "king"}': "says that n1 is a 'king': known are follower,",
    '{"term": "2"}': "answered with a 'term' that is no whole number from 0 on: it is a string",
    '{"commit": -1}': "answered with a 'commit' that is no whole number from 0 on: it is a "
                      "number below 0",
    '{"vote": "n9"}': "answered with 'n9' where the name of a node belongs: in vote",
    '{"leader": 2}': "answered with a number where the name of a node belongs: in leader",
    '{"refused": true}': "answered with a 'refused' that is no string: it is true",
    '{"do": {"do": "save"}}': "answered with a 'do' that is no list: it is an object",
    '{"do": [{"do": "save", "trem": 1}]}':
        "asks to 'save' without 'term': it says only 'do' 'trem'",
    '{"do": [{"do": "append", "index": 1}]}':
        "asks to 'append' without 'entries': it says only 'do' 'index'",
    '{"members": ["n1"]}': "answered with members that are no object with 'voters'",
    '{"members": {"voters": "n1"}}': "answered with 'voters' that are no list of names",
    '{"do": [{"do": "dance"}]}': "asks to do 'dance', which is nothing that can be done: known "
                                 "are save append unsaved send timer wake install compact ready done",
    '{"do": [{"do": "append", "index": 1, "entries": [{"term": 1, "kind": "noop"}]}, '
    '{"do": "dance"}]}':
        "asks to do 'dance', which is nothing that can be done",
    '{"do": [{"do": "timer", "timer": "tea"}]}': "asks for the timer 'tea'",
    '{"do": [{"do": "timer", "timer": "election", "min": 5, "max": 2}]}':
        "asks for a timer of at least 5 and at most 2 us",
    '{"do": [{"do": "timer", "timer": "election", "max": 9223372036854775807}]}':
        "asks for a timer of at least 0 and at most 9223372036854775807 us",
    '{"do": [{"do": "append", "index": 3, "entries": [{"term": 1, "kind": "noop"}]}]}':
        "appends at index 3, and the log of n1 goes on at 1",
    '{"do": [{"do": "append", "index": 1, "entries": [{"term": 1, "data": "x"}]}]}':
        "gives n1 the entry 'x', which nobody has proposed",
    '{"do": [{"do": "append", "index": 1, "entries": [{"term": 1, "kind": "wish"}]}]}':
        "gives an entry of the kind 'wish'",
    '{"do": [{"do": "send", "type": "Goodbye", "to": "n2", "after": "writes"}]}':
        "sends a 'Goodbye', which its greeting does not name",
    '{"do": [{"do": "send", "type": "Hello", "after": "writes"}]}': "sends a Hello to nobody",
    '{"do": [{"do": "send", "type": "Hello", "to": "n2", "last": "3", "after": "writes"}]}':
        "answered with '3' as 'last': an entry is INDEX@TERM",
    '{"do": [{"do": "send", "type": "Hello", "to": "n2", "after": "tea"}]}': "sends after 'tea'",
    '{"do": [{"do": "compact", "last": "1@1"}]}':
        "compacts the log up to 1@1, and no snapshot of that was just given to it",
    '{"do": [{"do": "install", "last": "1@1", "members": {"voters": ["n1"]}, "data": "mine"}]}':
        "installs the snapshot 'mine', which nobody has taken",
}

GREETINGS = {
    "[]": "answers with what is no object of JSON: []",
    "{}": "greets without 'protocol', which is 1",
    '{"protocol": 2}': "speaks version 2 of the protocol, this wavetank speaks 1",
    '{"protocol": 1, "name": "x", "messages": {}}': "greets without 'cannot', as adapters for an older",
    '{"protocol": 1, "cannot": [], "name": "two words"}': "greets without a 'name' of one word: 'two words'",
    '{"protocol": 1, "cannot": [], "name": "x"}': "greets without 'messages'",
    '{"protocol": 1, "cannot": [], "name": "x", "can": ["fly"]}': "greets with a word in 'can' that is unknown",
    '{"protocol": 1, "cannot": [], "name": "x", "processes": "two"}': "greets with 'two' as 'processes'",
    '{"protocol": 1, "cannot": [], "name": "x", "messages": {"A": {"a": "float"}}}':
        "greets with a value 'a' of A that is of the kind 'float'",
    '{"protocol": 1, "cannot": [], "name": "x", "messages": {"A": {"to": "number"}}}':
        "greets with a value 'to' of A: that name has a meaning of its own",
    '{"protocol": 1, "cannot": [], "name": "x", "messages": {"A": {"all": "entries"}}}':
        "greets with entries of A that follow on nothing",
    '{"protocol": 1, "cannot": [], "name": "x", "messages": {"A": {"p": "entry", "a": "entries", '
    '"b": "entries"}}}':
        "greets with two lists of entries of A",
    '{"protocol": 1, "cannot": [], "name": "x", "messages": ["A"]}': "greets without 'messages'",
    '{"protocol": 1, "cannot": [], "name": "x", "messages": {"A": ["a"]}}':
        "greets with values of A that are no object",
    '{"protocol": 1, "cannot": [], "name": "x", "messages": {"A": {"id": "number"}}}':
        "greets with a value 'id' of A: that name has a meaning of its own",
    '{"protocol": 1, "cannot": [], "name": "x", "messages": {"A": {"a\\"b": "number"}}}':
        "greets with a value 'a\"b' of A: a name has letters, digits and _ alone",
}


def two_scenarios(t, trouble):
    """One in which a timer runs out, and one in which nothing does."""
    t.write("bad.sh", PROGRAM_TEXT % trouble)
    t.scenario("a.scenario", 'scenario "a"\ncluster 3\ntimeout n1\n')
    t.scenario("b.scenario", 'scenario "b"\ncluster 3\nexpect n1 follower\n')


def answer(line):
    """The trouble is what it answers."""
    return f"printf '%s\\n' {shlex.quote(line)}"


ENGINE = "sh bad.sh"


def processes_of(folder):
    """Those whose current folder it is."""
    found = []
    for pid in os.listdir("/proc"):
        try:
            if pid.isdigit() and os.readlink(f"/proc/{pid}/cwd") == folder:
                found.append(int(pid))
        except OSError:
            pass
    return [pid for pid in found if pid != os.getpid()]


def nothing_is_left(t):
    for _ in range(100):
        left = processes_of(os.path.realpath(t.folder))
        if not left:
            return
        time.sleep(0.05)
    check(False, f"processes {left} are left")


@pytest.mark.parametrize("trouble", [
    pytest.param(name, marks=[pytest.mark.slow] if "not answered" in says else [])
    for name, (_, says) in TROUBLES.items()])
def test_a_program(t, trouble):
    does, says = TROUBLES[trouble]
    two_scenarios(t, does)
    timeout = "2" if "not answered" in says else "30" # other machines are busy, too
    r = t.wavetank("run", "--engine-timeout", timeout, "--engine", ENGINE, "a.scenario",
                   "b.scenario")
    r.expect(1, out=[f"line 3: the engine 'bad' {says}", "passed       b",
                     '  > {"call":"timer","node":"n1"', "these were its last words",
                     "1 passed, 1 failed"])
    nothing_is_left(t)


@pytest.mark.slow
def test_a_wrong_answer_is_told_in_plain_words(t):
    for line, says in ANSWERS.items():
        two_scenarios(t, answer(line))
        r = t.wavetank("run", "--engine", ENGINE, "a.scenario")
        r.expect(1, out=[f"line 3: the engine 'bad' {says}", "these were its last words"])


def test_a_program_may_give_the_reason_of_a_refusal(t):
    send = '{"do": "send", "to": "n2", "type": "Hello", "after": "writes", "why": "a witness"}'
    two_scenarios(t, answer(f'{{"do": [{send}]}}'))
    t.scenario("c.scenario", 'cluster 3\ntimeout n1\nexpect event send n1 why "a witness"\n')
    t.wavetank("run", "--engine", ENGINE, "c.scenario").expect(0, out="1 passed")


def test_a_program_may_claim_what_it_likes(t):
    two_scenarios(t, answer('{"commit": 9007199254740992, "members": {"voters": ["n1"]}}'))
    t.wavetank("run", "--engine", ENGINE, "a.scenario").expect(
        1, out=["the log of n1 ends at index 0", "n1 committed up to index 9007199254740992"])


def test_what_to_type_next_names_the_engine_again(t):
    two_scenarios(t, "exit 0")
    r = t.wavetank("run", "--no-trace", "--engine", ENGINE, "a.scenario")
    typed = re.search(r"show the state +(\S+) (.*)", r.out).group(2)
    t.wavetank(*shlex.split(typed)).expect(0, out="Nodes after event 4 of 4,")


def test_what_to_type_next_names_the_scenarios_engine(t):
    two_scenarios(t, "exit 0")
    t.write("other.sh", t.read("bad.sh").replace('"bad"', '"other"'))
    t.write("a.scenario", t.read("a.scenario").replace("cluster", "engine other\ncluster"))
    r = t.wavetank("run", "--no-trace", "--engine", "sh other.sh",
                   "--engine", ENGINE, "a.scenario", "b.scenario")
    typed = re.search(r"show the state +(\S+) (.*)", r.out).group(2)
    t.wavetank(*shlex.split(typed)).expect(0, out="Nodes after event 4 of 4,")


def test_a_command_is_no_read_that_can_be_ready(t):
    two_scenarios(t, answer('{"do": [{"do": "ready", "ticket": 1, "index": 0}]}'))
    t.scenario("a.scenario", 'scenario "a"\ncluster 3\npropose n1 "add 1" as one\ntimeout n1\n'
                             'expect one pending\n')
    t.wavetank("run", "--engine", ENGINE, "a.scenario").expect(
        1, out=['Invariant "acknowledged" violated', "no node was given a read with the ticket 1"])


@pytest.mark.slow
def test_a_program_that_writes_again_whenever_it_has_written_is_stopped(t):
    two_scenarios(t, answer('{"do": [{"do": "save", "term": 1, "vote": "n1"}]}'))
    t.write("bad.sh", t.read("bad.sh").replace('"timer"\'*', '"timer"\'* | *\'"written"\'*'))
    t.wavetank("run", "--engine", ENGINE, "a.scenario").expect(
        1, out="the engine 'bad' writes again each time it hears that it has written: n1 did so")


@pytest.mark.slow
def test_a_wrong_greeting_ends_it_before_anything_runs(t):
    t.scenario("b.scenario", 'scenario "b"\ncluster 3\nexpect n1 follower\n')
    for greeting, says in GREETINGS.items():
        t.write("bad.sh", f"read -r line; {answer(greeting)}; read -r line")
        t.wavetank("run", "--engine", ENGINE, "b.scenario").expect(2, err=says, not_out="passed")


def test_a_program_that_is_not_there_is_a_mistake(t):
    t.scenario("b.scenario", 'scenario "b"\ncluster 3\nexpect n1 follower\n')
    r = t.wavetank("run", "--engine", "./no/such/program at all", "b.scenario")
    r.expect(2, err=["./no/such/program cannot be started: No such file or directory",
                     "has it been built? A program of this folder is called as ./engine"])
    t.write("bad.py", "def a(n):\n    return a(n - 1) if n else [][0]\na(50)\n")
    r = t.wavetank("run", "--engine", f"{sys.executable} -S bad.py", "b.scenario")
    r.expect(2, err=["bad.py ended with code 1\n", "  IndexError: list index out of range\n",
                     "type the command by itself"])
    t.wavetank("run", "--engine", "'half a quote", "b.scenario").expect(2, err="a quote is missing")
    t.wavetank("run", "--engine", " ", "b.scenario").expect(2, err="an empty command is no engine")


BY_THE_CLOCK = """echo '{"do": [{"do": "save", "vote": "n1", "term": 1'$(date +%N)'}]}'"""


def two_by_the_clock(t):
    two_scenarios(t, BY_THE_CLOCK)
    t.write("a.scenario", "tolerant\n" + t.read("a.scenario"))  # it starts no election


def test_an_engine_is_held_to_its_word_that_it_is_deterministic(t):
    two_by_the_clock(t)
    r = t.wavetank("run", "--engine", ENGINE, "a.scenario", "b.scenario")
    r.expect(1, out=["failed       a  the engine 'bad' is not deterministic: the same run took "
                     "another course", "one run and the next differ from event 4 on",
                     "passed       b"])


def test_one_that_says_it_is_not_runs_once(t):
    two_by_the_clock(t)
    t.write("bad.sh", t.read("bad.sh").replace('"version"', '"deterministic": false, "version"'))
    t.wavetank("run", "--engine", ENGINE, "--engine-log", "log", "a.scenario").expect(0)
    check(t.read("log").count('"call":"timer"') == 1, "it ran more than once")
    check('"deterministic":"no"' in t.lines("out/json/a.trace.jsonl")[0], "the trace says nothing")
    r = t.wavetank("replay", "--engine", ENGINE, "out/json/a.trace.jsonl")
    r.expect(1, err="was made with an engine that is not deterministic")


def test_it_needs_no_standard_input_of_its_own(t):
    two_scenarios(t, "echo {}")
    r = t.wavetank("run", "--engine", ENGINE, "b.scenario", limits=lambda: os.close(0))
    r.expect(0, out="passed       b")


def hanging(t):
    """wavetank while it waits for a program that has started others."""
    two_scenarios(t, "sleep 1000 & sleep 1000")
    p = subprocess.Popen([PROGRAM, "run", "--engine", ENGINE, "a.scenario"], cwd=t.folder,
                         stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    for _ in range(400):
        if any(os.path.exists(f"/proc/{pid}/comm") and
               open(f"/proc/{pid}/comm", encoding="utf-8").read() == "sleep\n"
               for pid in processes_of(os.path.realpath(t.folder))):
            return p
        time.sleep(0.05)
    p.kill()
    check(False, "it does not hang")


def test_an_interrupt_ends_the_program_too(t):
    p = hanging(t)
    p.send_signal(signal.SIGINT)
    out = p.communicate(timeout=60)[0]
    check(p.returncode == 130, f"exit code {p.returncode}: {out}")
    nothing_is_left(t)


def test_a_program_outlives_nobody(t):
    p = hanging(t)
    p.kill()
    p.communicate(timeout=60)
    nothing_is_left(t)
