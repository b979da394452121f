"""Reports and findings about a faulty plug-in say only what is true, and stay short."""

import os
import re
import shutil
import subprocess

import pytest
from harness import check, needs_bugs

WRITE = 'cluster 3\nsection "Write"\ntimeout n1\nsettle\npropose n1 "add 1"\nsettle\n'
NO_CLAIMS = (".message_claim = claim,", "")
OWN_NAMES = [('"RequestVoteReply"', '"Ballot"'), ('"AppendEntriesReply"', '"Receipt"')]
NOT_STANDARD = (".reports = reports,", ".reports = reports, .cannot = SIM_CAN_STANDARD_MESSAGES,")
COMMITS_ALONE = ("if (n > r->servers_n / 2)", "if (n > 0)")


def build(t, *edits, name="mine"):
    if not shutil.which("cc") or not shutil.which("make"):
        pytest.skip("cc and make are not both installed")
    t.wavetank("new", "--engine", "c", name).expect(0)
    for old, new in edits:
        [file] = [f for f in (f"{name}/{name}.c", f"{name}/raft.c") if old in t.read(f)]
        t.write(file, t.read(file).replace(old, new))
    subprocess.run(["make", "-s", "CFLAGS="], cwd=t.path(name), check=True, capture_output=True)
    return f"{name}/{name}.so"


def report(t, engine, script, code, *options, **expected):
    t.write("x.scenario", script)
    t.wavetank("run", "--report", "--engine", engine, *options, "x.scenario").expect(
        code, **({"out": "out/report/x.md"} | expected)
    )
    return t.read("out/report/x.md")


def quorums(text):
    return set(re.findall(r"(?:elected by|quorum|supported by) (n\d(?: n\d)*)", text))


@pytest.mark.slow
def test_standard_names_give_the_quorum_without_claims(t):
    text = report(t, build(t, NO_CLAIMS), WRITE, 0)
    check("elected by n1 n2" in text and quorums(text) == {"n1 n2"}, text)


@pytest.mark.slow
def test_the_templates_claims_give_the_quorum_under_any_names(t):
    text = report(t, build(t, *OWN_NAMES), WRITE, 0)
    check("elected by n1 n2" in text and quorums(text) == {"n1 n2"}, text)


@pytest.mark.slow
@pytest.mark.long
def test_unknown_supporters_are_left_out(t):
    unreadable = [('"granted"', '"agrees"'), ('"match"', '"upto"')]
    for name, edits in (("types", OWN_NAMES), ("fields", unreadable)):
        engine = build(t, NO_CLAIMS, NOT_STANDARD, *edits, name=name)
        text = report(t, engine, WRITE + "expect n1 commit 9\n", 1)
        check("commits 2" in text and not quorums(text), text)
        check('"causes"' not in t.read("out/json/x.trace.jsonl"), "the trace names a quorum")
    text = report(t, engine, "cluster 1\nelect n1\n", 0)
    check(quorums(text) == {"n1"}, text)


@pytest.mark.slow
@pytest.mark.long
def test_a_commit_without_a_majority_is_shown(t):
    """The step is marked, because the messages show that no node has acknowledged the entry.  A
    Ballot without a claim may mean anything, but it has arrived before the entry existed."""
    mark = "<br/>n1 breaks a rule here"
    for name, edits in ("standard", [NO_CLAIMS]), ("own", [NO_CLAIMS, NOT_STANDARD, *OWN_NAMES]):
        text = report(t, build(t, COMMITS_ALONE, *edits, name=name), WRITE, 1)
        check(re.search(rf"commits 1(, |<br/>)supported by n1{mark}$", text, re.M), text)


@pytest.mark.slow
@pytest.mark.long
def test_a_negative_count_is_the_engines_mistake(t):
    for name, edit, wanted in (
        ("send", ("(r->last + 1 - next)", "(r->last - 1 - next)"), "asks for a message of"),
        ("lasting", ("    s->config = *config;", "config->take_lasting(config->arena, -8);"),
         "asks for lasting memory of"),
        ("append", ("n), n);", "n), n); s->out.actions[s->out.todo.n - 1].n = -1;"),
         "appends 4294967295 entries"),
    ):  # fmt: skip
        text = report(t, build(t, edit, name=name), WRITE, 1)
        check(wanted in text and "by a negative count" in text, text)


@pytest.mark.slow
def test_an_engine_that_ends_the_process_gets_a_report(t):
    last_words = 'for (int i = 0; i < 999; i++) fprintf(stderr, "line %d of /my/secret/log\\n", i);'
    engine = build(
        t,
        ('#include "sim/outbox.h"', '#include "sim/outbox.h"\n#include <stdio.h>'),
        ("const uint64_t index = raft_", last_words + "exit(7); uint64_t index = raft_"),
    )  # fmt: skip
    text = report(t, engine, WRITE, 1)
    saved = WRITE.replace("cluster 3\n", "cluster 3\nengine mine\n")
    check(
        "**Library:** mine 0.1" in text and saved in text and "wavetank run --engine" in text, text
    )
    check(re.search(r"^\*\*Harm:\*\* .*ended with code 7", text, re.M), text)
    check("line 998 of …/log" in text and "line 0 " not in text and "secret" not in text, text)
    t.write("out/report/x.md", "Hello!\n" + text)
    t.wavetank("run", "--report", "--engine", engine, "x.scenario").expect(2, err="report/x.md")
    check(t.read("out/report/x.md") == "Hello!\n" + text, "it was replaced")


@pytest.mark.slow
def test_endless_elections_are_folded(t):
    silent = "if (r->servers[i] != r->id)\n            replicate"
    engine = build(t, (silent, silent.replace(")\n", " && r->match[r->servers[i]] < r->last)")))
    text = report(t, engine, "cluster 2\nelect n1\nawait all applied equal within 20s\n", 1)
    check(re.search(r"^loop .*elections", text, re.M) and "left out" not in text, text)
    check(len(text.splitlines()) < 250, text)


@pytest.mark.slow
def test_a_long_diagram_loses_its_middle(t):
    writes = 'propose n1 "add 1"\nsettle\n' * 60
    script = f'cluster 3\nfigure "Every message"\nelect n1\n{writes}expect n1 commit 0\n'
    text = report(t, "native", script, 1, "--mermaid")
    diagram = text.split("```mermaid")[1].split("```")[0]
    check(len(diagram) < 13000 and "arrows and notes are left out" in diagram, diagram)
    check("elected by" in diagram and "Expectation failed" in diagram, diagram)
    [file] = os.listdir(t.path("out/mermaid"))
    check("left out" not in t.read("out/mermaid/" + file), "--mermaid draws no more")


@pytest.mark.slow
@pytest.mark.long
def test_a_finding_cites_no_event_of_another_text(t):
    needs_bugs(t)
    for options in ([], ["--json"]):
        out = t.wavetank("fuzz", "--bug", "vote_twice", "--seeds", "1..100", *options).expect(1).out
        check("voted for" in out and "(event" not in out, out)
    for file in os.listdir(t.path("found")):
        check("(event" not in t.read("found/" + file), t.read("found/" + file))
