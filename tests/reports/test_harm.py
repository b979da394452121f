"""Violations and refusals are described by their commands, answers and compared values."""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from harm_reports import TRACE, append, checked_harm, harm, record, run
from harness import ROOT, check, golden, needs_bugs
from stuck_runs import paragraph

DEPOSED = Path(ROOT, "scenarios/bugs/deposed_appends.scenario").read_text("utf-8")


def conflict(t, one, other):
    events = [append("a", f"1@1 {one}"), append("b", f"1@1 {other}")]
    return checked_harm(t, events)[0]


@pytest.mark.slow
def test_each_planted_bug_has_its_harm(t):
    needs_bugs(t)
    for path in Path(ROOT, "scenarios/bugs").glob("*.scenario"):
        text, cuts = re.subn(r"(?m)^ *expect violation .*\n", "", path.read_text("utf-8"))
        if cuts:
            t.write(f"bugs/{path.name}", text)
    out = t.wavetank("run", "--no-trace", "bugs").expect(1).out
    parts = re.split(r"(?m)^failed +bugs/(\S+)  ", out)
    text = "".join(
        f"{name}\n" + "".join(f"  {line}\n" for line in harm(report))
        for name, report in sorted(zip(parts[1::2], parts[2::2], strict=True))
    )
    golden("harm.txt", re.sub(r" \(event \d+\)", "", text))


def rule_ids():
    """As the compiler expands the table."""
    source = '#include "sim/checker/rules.h"\n#define ID(id, ...) id\nall_ids RULES(ID)\n'
    command = ["cc", "-E", "-P", "-I", ROOT, "-x", "c", "-"]
    return subprocess.check_output(command, input=source, text=True).split("all_ids")[1].split()


@pytest.mark.slow
def test_a_harm_is_whole_sentences_even_if_the_trace_has_no_details(t):
    rules = rule_ids()
    check(len(rules) > 50, rules)
    facts = {"invariant": "Log Matching", "cite": "", "one": "x", "other": "y"}
    facts |= {"one_seq": 1, "other_seq": 2, "one_index": 2, "other_index": 2}
    for rule in rules:
        answer = "b", "response", {"id": 1, "status": "ok"}
        events = [append("a", "1@1 noop"), answer, ("b", "violation", facts | {"rule": rule})]
        lines = harm(t.wavetank("replay", "--at", "3", record(t, events)).out)
        check(all(re.fullmatch(r"\w[^%]*\.", line) for line in lines), (rule, lines))
        check(not re.search(r"  |\(null\)", " ".join(lines)), (rule, lines))


def test_entries_of_every_kind_are_named(t):
    cases = [
        ("noop", 'command "add 1"', 'a no-op on a and "add 1" on b'),
        ('config "a b"', 'config "a c"', "the membership a b on a and the membership a c on b"),
        ("command", 'command "x"', 'an unknown command on a and "x" on b'),
        ('command "a\\"b\\n"', 'command "\x1b[2J"', r'"a\"b\n" on a and "\x1b[2J" on b'),
        ('session "anna"', "noop", 'the start of a session for "anna" on a and a no-op on b'),
        (
            'request "3 1 add 1"',
            'request "3 2 add 1"',
            '"add 1" as request 1 of session 3 on a and "add 1" as request 2 of session 3 on b',
        ),
    ]
    for one, other, wanted in cases:
        line = conflict(t, one, other)
        check(line == f"1@1 is {wanted}.", line)


def test_long_commands_are_shown_where_they_differ(t):
    line = conflict(t, *(f'command "put k {"é" * 500}{word}{"z" * 500}"' for word in ("A", "B")))
    check(re.fullmatch(r'1@1 is "…é+Az+…" \(1507 bytes\) on a and "…é+Bz+…" .* on b\.', line), line)
    check(len(line) < 200, line)


def test_a_harm_is_true_if_both_facts_are_of_one_node(t):
    needs_bugs(t)
    text = 'cluster 1\nelect n1\npause n1\nrequest c "add 1"\nsnapshot n1\nresume n1\n'
    path = t.write("x.scenario", text + "shutdown n1\nrestart n1\ntimeout n1\n")
    result = t.wavetank("run", "--bug", "sessions_not_in_snapshot", path)
    result.expect(1, out="took effect on n1 before, but has none on n1 now")


def test_a_recording_has_no_invented_answer(t):
    events = [
        append("a", '1@1 command "set x"'),
        append("b", '1@1 command "set x"'),
        ("a", "commit", {"to": 1}),
        ("a", "apply", {"to": 1}),
        ("c", "request", {"id": 1, "command": "get x", "linearizable": "yes"}),
        ("c", "response", {"id": 1, "status": "ok", "answer": "none"}),
    ]
    lines = checked_harm(t, events)
    wanted = [
        'On c, the read in request 1 ("get x") returned "none"; the right answer is unknown.',
        'c had not applied the write "set x" (1@1).',
    ]
    check(lines == wanted, lines)


def test_the_right_answer_of_a_read_is_that_of_the_new_leader(t):
    needs_bugs(t)
    for app, write, query in (("kv", "append k v", "get k"), ("queue", "put t m", "length t")):
        start = f'cluster 3\napp {app}\nelect n1\nrequest anna "{write}"\nconverge\nisolate n1\n'
        start += f'elect n2\nrequest bob "{write}" to n2 as w\nretry w to n2\nconverge\n'
        report = run(t, f'{start}read n1 "{query}"\n', "--bug", "read_unconfirmed")
        stale, right = re.search(r'returned (".*") instead of (".*")\.', harm(report)[0]).groups()
        reads = f'read n2 "{query}" as new\nread n1 "{query}" stale as old\nsettle\n'
        t.write("y.scenario", f"{start}{reads}expect new ok {right} and old ok {stale}\n")
        t.wavetank("run", "--no-trace", "y.scenario").expect(0)


def test_a_read_that_misses_only_a_no_op_is_not_called_wrong(t):
    needs_bugs(t)
    text = 'cluster 3\nelect n2\nisolate n2\nelect n1\nread n2 "get"\n'
    lines = harm(run(t, text, "--bug", "read_unconfirmed"))
    check("instead" not in lines[0] and lines[1] == "n2 had not applied the no-op 2@2.", lines)


def test_different_states_of_etcd_are_named_by_their_commands(t):
    engine = Path(ROOT, "build/engines/etcd")
    if not engine.exists():
        pytest.skip("etcd is not built")
    text = Path(ROOT, "sim/engines/etcd/found/led_twice.scenario").read_text("utf-8")
    report = run(t, text, "--engine", str(engine))
    wanted = [
        '2@1 is "add 2" on n1 and "add 1" on n5.',
        "On n5, the acknowledged write \"add 2\" (2@1, request 'two') is lost.",
        "A client's answer can then depend on the node that it asks.",
    ]
    check(all(x in report for x in ('n1\'s state is "2"', 'n5\'s state is "1"')), report)
    check(harm(report) == wanted and not re.search("[0-9a-f]{16}", report), report)


def test_a_stored_trace_has_the_same_harm_and_replays_with_other_wording(t):
    needs_bugs(t)
    report = run(t, DEPOSED)
    seq = re.search(r"--at (\d+)", report)[1]
    stored = t.read(TRACE)
    reworded = re.sub(r'"digest":"\w+"', f'"digest":"{"0" * 16}"', stored)
    t.write(TRACE, reworded.replace("with different content", "in other words"))
    check(harm(t.wavetank("replay", "--at", seq, TRACE).expect(0).out) == harm(report), report)
    t.write(TRACE, t.read(TRACE).replace('"rule":"entry_content_differs"', '"rule":"gap_in_log"'))
    t.wavetank("replay", TRACE).expect(1)


def test_a_cleared_vote_is_forgotten_and_not_blank(t):
    needs_bugs(t)
    text = "cluster 2\ntimeout n1\ncampaign n2\nstep_down n1\nsettle\n"
    report = run(t, text, "--bug", "vote_cleared_on_step_down", "--mermaid")
    diagrams = "".join(path.read_text() for path in Path(t.folder).rglob("*.mmd"))
    for shown in (report, diagrams):
        check("forgets its vote" in shown and "votes for  " not in shown, shown)


def wait_of_plugin(t, old, new, script):
    if not shutil.which("cc") or not shutil.which("make"):
        pytest.skip("cc and make are not both installed")
    t.wavetank("new", "--engine", "c", "mine").expect(0)
    check(old in t.read("mine/raft.c"), old)
    t.write("mine/raft.c", t.read("mine/raft.c").replace(old, new))
    subprocess.run(["make", "-sC", t.path("mine"), "CFLAGS="], check=True, capture_output=True)
    return " ".join(paragraph(run(t, script, "--engine", os.path.join("mine", "mine.so"))))


@pytest.mark.slow
def test_a_refused_vote_shows_the_entry_as_the_request_carried_it(t):
    script = "cluster 3\npreset elected n1\ncrash n1\nawait leader within 2s\n"
    wait = wait_of_plugin(t, ".index_term = term_at(r, r->last)});", ".index_term = 0});", script)
    check("1@1 against 1@0" in wait, wait)


def refused(t, request, reply):
    """The report of a leader whose follower has 1@1 2@1, and refuses this message."""
    message = {"id": 1, "from": "a", "to": "b", "term": 2}
    events = [(node, "term", {"to": 2}) for node in "ab"]
    events += [append("a", "1@1 noop", "2@2 noop"), append("b", "1@1 noop", "2@1 noop")]
    events += [
        ("c", "crash", {}),
        ("a", "role", {"to": "leader"}),
        ("a", "send", message | {"type": "AppendEntries"} | request),
        ("b", "deliver", {"id": 1}),
        ("b", "send", {"id": 2, "to": "a", "term": 2, "type": "AppendEntriesReply"} | reply),
        ("a", "deliver", {"id": 2}),
        ("", "expect", {"condition": "a commit 2", "actual": "a commit 0", "passed": "no"}),
    ]
    return t.wavetank("replay", "--at", str(len(events)), record(t, events)).out


def test_a_refused_append_shows_both_entries_and_the_fields_of_the_reply(t):
    report = refused(t, {"prev": "2@2"}, {"ok": "no", "match": 1, "retry_from": 2})
    wait = " ".join(paragraph(report))
    check("reason: the request followed 2@2, but the receiver had 2@1 there" in wait, report)
    check("match 1, retry_from 2" in wait and "not ok match 1 retry_from 2" in report, report)
    wait = " ".join(paragraph(refused(t, {"prev": "5@0"}, {"ok": "no", "match": 0})))
    check("followed 5@0, but the receiver's log ended at 2@1" in wait, wait)
