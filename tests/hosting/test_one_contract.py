"""What a library does has the same verdict in a plug-in and in a program."""

import shlex
import sys

import pytest
from build_folder import built
from harness import ROOT

WRITE = 'cluster 3\nelect n1\npropose n1 "add 4" as w\nconverge\nexpect w ok\nsnapshot n1\n'
# n2 gets an entry again after its copy has counted for the commit.
REPEATS = (
    'cluster 3\nelect n1\nisolate n3\npropose n1 "add 4"\nduplicate n1 -> n2\n'
    "deliver n1 -> n2\ndeliver n2 -> n1\nexpect n1 commit 2\ndeliver n1 -> n2\n"
    'propose n1 "add 1" as w\nconverge\nexpect w ok\n'
    'crash n2\nrestart n2\nconverge\nexpect n2 state "5"\n'
)
TWICE = "gives n1 the entry 'add 4' at 3@1, and it stands at 2@1 already (call 'propose', node n1)"


def run(t, form, breach, text):
    program = shlex.join([sys.executable, "-S", f"{ROOT}/tests/engines/breaches.py"])
    engine = built("tests/breaches.so") if form == "plug-in" else program
    scenario = t.scenario("a.scenario", text)
    return t.wavetank("run", "-j1", "--engine", engine, scenario, env={"BREACH": breach})


@pytest.fixture(params=["plug-in", "program"])
def form(request):
    return request.param


@pytest.mark.parametrize(
    ("breach", "words"),
    [
        ("doubles", TWICE),
        ("copies and doubles", TWICE),
        ("changes", "add 5', "),
        ("wrong prev", "which puts the entry 'add 4' at 1@1, but that entry is 2@1"),
        ("acknowledges more", "acknowledged that its log matches that of n1 up to index 2"),
        ("negative timer", "asks for a timer of at least "),
    ],
)
def test_a_breach_fails_with_the_same_words(t, form, breach, words):
    run(t, form, breach, WRITE).expect(1, out=words)


@pytest.mark.parametrize(
    ("breach", "plugin", "program"),
    [
        ("drops", "accepts a command as 1@1, but has another entry there", "found w pending"),
        ("skips an index", "wrote its next entry at index 2", "appends at index 2"),
        ("compacts less", "but labeled it 1@1", "compacts the log up to 1@1"),
    ],
)
def test_a_breach_that_is_decoded_differently_fails_too(t, form, breach, plugin, program):
    run(t, form, breach, WRITE).expect(1, out=plugin if form == "plug-in" else program)


def test_a_library_may_copy_a_command(t, form):
    run(t, form, "copies", REPEATS).expect(0)


def test_an_append_may_repeat_entries(t, form):
    run(t, form, "overwrites", REPEATS).expect(0)
    assert '"kind":"truncate"' not in t.read("out/json/a.trace.jsonl")


def test_a_library_that_deletes_them_first_does_truncate(t, form):
    run(t, form, "overwrites and deletes", REPEATS).expect(1, out="truncate")


def test_a_refused_answer_after_a_restore_is_no_deliberate_stop(t, form):
    text = (
        'cluster 3\nbackup n1 as empty\nelect n1\nconverge\ncrash n1\nrestart n1 from empty\n'
        'elect n2\npropose n2 "add 4"\n'
    )
    run(t, form, "doubles", text).expect(1, out="line 9: the engine 'my_raft' gives n2 the entry")
