""" "Why it waits" counts over the whole wait, also when the engine's bug is the obstacle."""

import json
import re
import shutil
import subprocess

import checker
import pytest
from broken_template import template_runs
from build_folder import built
from harness import PROGRAM, check, needs_bugs
from screen import Screen
from waiting_claims import blames, explain, score


def needs_compiler():
    if not shutil.which("cc") or not shutil.which("make"):
        pytest.skip("cc and make are not both installed")


def why(t, script, *arguments):
    found = explain(PROGRAM, t.path("."), script.replace("; ", "\n") + "\n", *arguments)
    check(found and not found[1], found)
    return found[0]


def plugin(t, before, addition):
    needs_compiler()
    t.wavetank("new", "--engine", "c", "mine").expect(0)
    check(before in t.read("mine/raft.c"), before)
    t.write("mine/raft.c", t.read("mine/raft.c").replace(before, f"{addition} {before}", 1))
    subprocess.run(["make", "-sC", t.path("mine"), "CFLAGS=-O0"], check=True, capture_output=True)
    return "--engine", "mine/mine.so"


@pytest.mark.slow
@pytest.mark.long
def test_a_broken_template_is_blamed_with_true_counts(t):
    needs_compiler()
    stuck, missed, wrong = score(template_runs(PROGRAM, t.path("."), 48, seed=3))
    check(stuck >= 20 and len(missed) * 10 <= stuck and not wrong, (stuck, missed, wrong))


@pytest.mark.slow
def test_the_judge_rejects_a_wrong_count_and_a_wrong_server(t):
    engine = plugin(t, "    uint32_t known = 0;", "if (r->last == 1) return;")
    script = 'cluster 2\nelect n1\nrequest client "add 1" as w\nawait w ok within 3s\n'
    text, wrong = explain(PROGRAM, t.path("."), script, *engine)
    check("Entry 2@1" in text and "sent nothing" not in text and "in flight" not in text, text)
    check(blames(text, {"n2"}, "AppendEntries") and not wrong, (text, wrong))
    check(not blames(text, {"n1"}, "AppendEntries"), text)
    trace = t.path("out/json/x.trace.jsonl")
    (paragraphs,) = checker.paragraphs_of(built("tests/print_claims"), [trace])
    edited = json.loads(json.dumps(paragraphs).replace("n2 received ", "n2 received 1"))
    check(checker.problems_of(trace, edited), "any count passes")


def test_a_repeated_snapshot_is_counted_once_for_each_pair_of_servers(t):
    needs_bugs(t)
    for leader, other in (("n1", "n2"), ("n2", "n1"), ("n3", "n2")):
        script = f"cluster 3; spare {other}; preset elected {leader}; snapshot {leader}; "
        text = why(t, script + f"add {other} as it; await it ok within 1s", "--bug", "probe_stuck")
        check(f"{leader} sent the same InstallSnapshot to {other}" in text, text)


@pytest.mark.slow
@pytest.mark.long
def test_retries_of_a_client_do_not_split_a_count(t):
    engine = plugin(t, "    if (m->yes && m->index > r->match", "if (r->last > 1) return;")
    script = 'cluster 2; elect n1; request client "add 1" as w; await w ok within 3s'
    check("n1 received" in why(t, script, *engine), "the leader ignores acknowledgments")
    shutil.rmtree(t.path("mine"))
    engine = plugin(t, "    uint32_t known = 0;", "yes = yes && r->last < 1;")
    text = why(t, script, *engine)
    count = re.search(r"n1 sent AppendEntries with prev 0@0 to n2 ([\d,]+) times", text)
    check(count and int(count[1].replace(",", "")) > 50 and "n2 refused it" in text, text)


@pytest.mark.slow
def test_a_loss_that_is_never_repaired_is_found_behind_many_heartbeats(t):
    sends_once = """static uint64_t sent[8];
        if (sent[to] == r->last) { send(r, (raft_message){.type = RAFT_APPEND, .to = to}); return; }
        sent[to] = r->last;"""
    engine = plugin(t, "    const uint64_t next = r->next[to];", sends_once)
    write, wait = 'elect n1; propose n1 "add 1" as w', "await w ok within 3s"
    loss = f'cluster 2; {write}; deliver n1 -> n2; section "Loss"; drop all; section "Wait"; {wait}'
    text = why(t, loss, "--report", *engine)
    check("The AppendEntriesReply in which n2 acknowledged it was dropped (line 6)" in text, text)
    check("No acknowledgment" not in text and "unknown" not in text, text)
    report = t.read("out/report/x.md")
    messages = next(x for x in report.split("\n## ") if x.startswith("Messages"))
    check(re.search(r"(?s)Loss.*lost: dropped", messages), report)
    for script, line in (
        (f"cluster 3; {write}; drop n1 -> n2; await n2 last 2 within 3s", 4),
        (f"cluster 2; {write}; drop all; {wait}", 4),
        (f"cluster 3; {write}; cut n3 -> n1; drop n1 -> n2; {wait}", 5),
    ):
        text = why(t, script, *engine)
        check("n2 lacks the entry and answers, but the " in text, text)
        check(f"the AppendEntries before them was dropped (line {line})" in text, text)


@pytest.mark.slow
def test_a_loss_is_denied_only_if_there_was_none(t):
    engine = plugin(t, "    if (m->yes && m->index > r->match", "if (r->last > 1) return;")
    script = 'cluster 2; elect n1; propose n1 "add 1" as w; deliver n1 -> n2; '
    wait = "await w ok within 3s"
    check("No acknowledgment was lost or refused" in why(t, script + wait, *engine), "no denial")
    text = why(t, f"{script}drop all; {wait}", *engine)  # later acknowledgments arrive
    check("No acknowledgment" not in text and "dropped" not in text, text)


@pytest.mark.slow
def test_a_snapshot_that_is_refused_with_another_type_counts_as_answered(t):
    engine = plugin(t, "    uint32_t known = 0;", "yes = yes && m->index >= r->snapshot.index;")
    script = "cluster 3; preset elected n2; snapshot n3; cut n2 -> n3; elect n3; heartbeat n3; "
    script += 'settle; snapshot n2; heal; crash n1; propose n3 "add 1" as w; await w ok within 2s'
    text = why(t, script, *engine)
    check("n3 sent the same InstallSnapshot to n2" in text, text)
    check("although n2 refused it (AppendEntriesReply" in text and "none" not in text, text)


@pytest.mark.slow
def test_of_two_followers_that_refuse_the_awaited_one_is_named(t):
    engine = plugin(t, "    uint32_t known = 0;", "yes = yes && r->last < 1;")
    for node in ("n2", "n3"):
        script = f'cluster 3; elect n1; propose n1 "add 1"; await {node} last 2 within 1s'
        text = why(t, script, *engine)
        check(f"although {node} refused it" in text, text)


@pytest.mark.slow
def test_endless_messages_are_counted_and_settle_is_not_advised(t):
    again = "if (r->last > 1) { replicate(r, m->from); return; }"
    engine = plugin(t, "    if (m->yes && m->index > r->match", again)
    script = 'cluster 2\noption settle_limit 200\nelect n1\npropose n1 "add 1" as w\n'
    for command in ("settle", "settle until w ok"):
        t.scenario("x.scenario", script + command + "\n")
        t.wavetank("run", "--report", *engine, "x.scenario").expect(3, out="passed its limit")
        report = t.read("out/report/x.md")
        check("n1 sent the same AppendEntries to n2" in report and "try `" not in report, report)


@pytest.mark.slow
def test_a_candidate_that_asked_some_voters_is_not_said_to_have_asked_none(t):
    engine = plugin(t, "    m.from = r->id;", "if (m.to > 2) return;")
    text = why(t, "cluster 4; timeout n1; settle; expect n1 leader", *engine)
    check("no vote request has been sent to n3 and n4 yet" in text, text)


def test_a_read_on_a_deposed_leader_does_not_wait_for_its_successor(t):
    text = why(
        t, 'cluster 3; elect n1; isolate n1; elect n2; read n1 "get" as r; await r ok within 1s'
    )
    check("n1 still leads" in text and "n2 still leads" not in text, text)


def test_a_value_that_was_passed_is_no_unknown_cause(t):
    text = why(t, 'cluster 3; elect n1; propose n1 "add 1"; settle; await n1 commit 1 within 1s')
    check(text == "n1 has passed commit 1; try `commit at least 1`.", text)


def test_votes_that_restart_timers_are_named_with_their_cut(t):
    script = "cluster 3; option election_timeout 150ms..200ms; cut n2 n3 -> n1; drift n1 50%; "
    text = why(t, script + "await n2 leader or n3 leader within 5s")
    check(re.search(r"n2 and n3 gave \d+ votes to n1", text) and "(cut, line 3)" in text, text)
    check("election_timeout" not in text, text)


def test_a_lost_message_of_a_forwarded_read_is_named(t):
    for link, kind in (("n1 -> n2", "ReadIndexReply"), ("n2 -> n1", "ReadIndex")):
        script = 'cluster 3; preset elected n1; read n2 "get" as one; '
        script += f"settle until message {link} {kind}; drop {link} {kind}; settle; expect one ok"
        text = why(t, script)
        check(text.endswith(f"The {kind} to {link[-2:]} was dropped (line 5)."), text)


def test_an_earlier_request_is_named_with_its_reason(t):
    script = "cluster 2; tolerant; spare n2; preset elected n1; isolate n2; add n2; advance 9s; "
    text = why(t, script + "heal; await n2 leader within 1s")
    check("request 'add n2' to n1 (line 6) failed with" in text, text)
    check(text.endswith("n1 could not reach n2 (cut, line 5)."), text)


def test_an_option_is_cited_from_the_header(t):
    script = "cluster 3; option election_timeout 2s..3s; option heartbeat 1s; "
    text = why(t, script + "await leader within 1s")
    check("(option election_timeout, line 2)" in text, text)
    header = json.loads(t.lines("out/json/x.trace.jsonl")[0])
    check(sorted(header["option_lines"]) == ["election_timeout=2", "heartbeat=3"], header)


def test_a_lost_refusal_is_reported_as_a_refusal(t):
    script = 'cluster 2; preset log n1 "1@1 2@1"; timeout n2; deliver n2 -> n1; drop all; '
    text = why(t, script + "expect n2 leader")
    check("n1 refuses" in text and "dropped" not in text, text)


@pytest.mark.slow
def test_a_leader_that_resigns_has_heard_no_leader(t):
    resign = "if (r->last == 2) r->role = RAFT_FOLLOWER;"
    engine = plugin(t, "    if (m->yes && m->index > r->match", resign)
    t.scenario("x.scenario", 'cluster 2\nelect n1\npropose n1 "add 1"\nsettle\nexpect n1 leader\n')
    t.wavetank("run", *engine, "x.scenario").expect(1, out="gave up", not_out="heard the leader")


def test_the_last_events_begin_with_the_cycle_of_the_wait(t):
    t.scenario("x.scenario", "cluster 3\ncrash n2 n3\nawait leader within 5s\n")
    out = t.wavetank("run", "--verbose", "x.scenario").expect(1).out
    found = re.search(r"Last events\n  repeated from E\d+: n1: (\d+) more × RequestVote", out)
    timers = sum('"kind":"timer"' in line for line in t.lines("out/json/x.trace.jsonl"))
    check(found and timers - 2 <= int(found[1]) < timers, (timers, out))


def test_the_debugger_opens_on_the_explanation(t):
    t.scenario(
        "x.scenario",
        'cluster 3\nelect n1\ncrash n2 n3\npropose n1 "add 1" as w\nawait w ok within 1s\n',
    )
    t.wavetank("run", "x.scenario").expect(1)
    screen = Screen(t, 40, 100, "replay", "--step", "out/json/x.trace.jsonl")
    check("Why it waits" in screen.wait_for("n2 and n3 are down"), "no heading")
