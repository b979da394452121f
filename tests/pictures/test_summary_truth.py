"""The rows of a summary are true, and keep the order of what they tell."""

import re
from collections import Counter
from pathlib import Path

import pytest
from harness import PROGRAM, check_none
from summary_formats import differences
from summary_rules import audit, printed_rows
from summary_sample import check_run

LED = "cluster 3\nelect n1\n"
SPARE = "cluster 3\nspare n4\nelect n1\n"
TRACE = "out/json/a.trace.jsonl"


def rows(t, text, *options):
    r = t.wavetank("run", "--summary", "--text", *options, t.scenario("a.scenario", text))
    return printed_rows(r.expect(0).out)


def story(t, text):
    return "".join(words + "\n" for _, words in rows(t, text))


# In the wanted rows, " ~ " stands for any text, also of several rows.
STORIES = {
    "a spare": (
        SPARE + 'propose n1 "add 1"\nconverge\nadd n4\nconverge\n',
        '"add 1" to n2 n3: ok ~ n4 catches up: 1@1…2@1 from n1\nn1 writes "add n4" to all: ok',
    ),
    "an entry after a snapshot": (
        SPARE + 'snapshot n1\npropose n1 "add 1"\nconverge\nadd n4\nconverge\n',
        '"add 1" to n2 n3: ok ~ n4 installs a snapshot from n1 up to 1@1\nn4 catches up: 2@1',
    ),
    "a snapshot that waits for the disk": (
        LED + 'crash n3\npropose n1 "add 1"\nconverge\nsnapshot n1\nrestart n3\nhold disk n3\n'
        "advance 100ms\nrelease disk n3\nconverge\n",
        "n3 receives a snapshot from n1 ~ is released\nn3 installs a snapshot up to 2@1",
    ),
    "one release of two holds": (
        f"tolerant\n{LED}hold n1 -> n3 AppendEntries\nhold n1 -> n3 RequestVote\nadvance 100ms\n"
        "release n1 -> n3\nadvance 100ms\n",
        "RequestVote n1 → n3 is held ~ messages n1 → n3 are released",
    ),
    "a message that is released by its link": (
        "cluster 3\ntimeout n1\nhold #1\nsettle\nrelease n1 -> n2\nsettle\n",
        "a message n1 → n2 is held ~ released: RequestVote n1 → n2",
    ),
    "a joint change": (
        "cluster 3\nspare n4 n5 n6\nelect n1\nreconfigure n4 n5 n6\nadvance 100ms\n",
        "to all: committed; joint members ~ step 2 of ~ to n4 n5 n6: ok; members n4 n5 n6",
    ),
    "a retry": (
        LED + 'request ann "add 1"\nconverge\nisolate n1\nrequest ann "add 5" as w\n'
        "await w ok within 5s\nheal\nadvance 200ms\n",
        '(a retry) to n3: ok, returns 6 ~ write "ann: add 5" (4@1): this copy is discarded',
    ),
    "another node's restart": (
        'cluster 5\nelect n1\ncrash n5\npropose n1 "add 1"\nrestart n5\nadvance 200ms\n',
        '"add 1" to n2 n3 n4: not committed\nn5 restarts\nn5 catches up',
    ),
    "a split vote": (
        "cluster 4\ntimeout n1\ntimeout n4\ndeliver n1 -> n2\ndeliver n4 -> n3\nsettle\n",
        "2 campaigns fail (split vote: n1 n2 for n1, n3 n4 for n4)",
    ),
    "an outdated log": (
        LED + 'isolate n3\npropose n1 "add 1"\nsettle\nheal\ncrash n1\ntimeout n3\nsettle\n',
        "not elected (has only its own vote; its log is outdated for n2; no answer from n1)",
    ),
    "votes that a partition splits": (
        "cluster 4\npartition n1 n2 | n3 n4\ntimeout n1\ntimeout n3\nsettle\n",
        "(split vote: n1 n2 for n1, n3 n4 for n3; missing answers)",
    ),
    "a read before a late copy": (
        LED + 'link n1 -> n3 latency 90ms\npropose n1 "add 1"\nadvance 20ms\n'
        'read n3 "get" stale\nadvance 100ms\n',
        'to n2: ok, returns 1\nstale read "get" at n3: returns 0\nn3 catches up',
    ),
    "two writes that one step commits": (
        LED + 'isolate n1\npropose n1 "add 1"\npropose n1 "add 2"\nheal\nconverge\n',
        'from n1\n2 writes "add 1", "add 2" (2@1…3@1): ok, the last returns 3',
    ),
    "requests between the elections of their node": (
        f"tolerant\n{LED}isolate n3\ntimeout n3\nsnapshot n3\ntimeout n3\n"
        'propose n3 "add 1"\ntimeout n3\n',
        "in term 2: ~ snapshot at n3: refused ~ in terms 3–4: ~ meanwhile, write",
    ),
    "a rival": ("cluster 3\ntimeout n1\ntimeout n2\nsettle\n", "n1 n3 voted for another)"),
    "an election that has only begun": ("cluster 3\ntimeout n1\n", "term 1: not elected yet"),
    "an election whose requests are not sent yet": (
        "cluster 3\nawait n1 candidate or n2 candidate or n3 candidate within 1s\n",
        "term 1: not elected yet",
    ),
    "a leader that steps down before it stands": (
        "cluster 3\noption check_quorum on\nelect n1\npartition n1 | n2 | n3\nadvance 2s\n",
        "\nn2 n3 stand in ~ n1 steps down: it hears no majority\nn1 stands in",
    ),
    "snapshots that the scenario orders": (
        LED + "".join(f'propose n1 "add {n}"\nconverge\nsnapshot n2\n' for n in (1, 2)),
        'returns 1\nn2 takes a snapshot up to 2@1\nn1 writes "add 2" ~ a snapshot up to 3@1',
    ),
    "equal logs on different disks": (
        LED + 'converge\nhold disk n1\npropose n1 "add 1"\nsettle\n',
        "ok, returns 1\nall logs: 1–2@1\n",
    ),
    "a heal": (
        LED + 'isolate n3\npropose n1 "add 1"\nsettle\nheal\nconverge\n',
        "to n2: ok, returns 1\nthe network heals\nn3 catches up",
    ),
    "a message that TCP keeps until the heal": (
        "option network tcp\n" + LED + 'isolate n3\npropose n1 "add 1"\nsettle\nheal\nsettle\n',
        "to n2: ok, returns 1\nthe network heals\n ~ n3 catches up: 2@1 from n1",
    ),
    "a pre-vote that an election overtakes": (
        "cluster 3\noption pre_vote on\ntimeout n2\ndeliver n2 -> n3\ndeliver n3 -> n2\n"
        "timeout n1\ndeliver n2 -> n1 RequestVote\nsettle\n",
        "n1 wants to stand: the pre-vote fails\n",
    ),
}


@pytest.mark.parametrize("name", STORIES)
def test_all_formats_tell_it_truly(t, name):
    text, wanted = STORIES[name]
    printed = rows(t, text, "--svg", "--mermaid", "--plantuml")
    said = "".join(words + "\n" for _, words in printed)
    assert re.search(".*".join(map(re.escape, wanted.split(" ~ "))), said, re.S), said
    check_none(audit(t.path(TRACE), printed)[0])
    check_none(differences(Path(t.path("out/summary/a.svg")), printed))


@pytest.mark.parametrize(
    ("name", "edits", "rule"),
    [
        ("a spare", {"to n2 n3": "to all", "1@1…2@1": "1@1"}, "precedence"),
        ("a heal", {"to n2:": "to n2 n3:", "n3 catches": "nobody catches"}, "precedence"),
        ("a heal", {"from n1": "from n2"}, "entry arrow"),
        ("a heal", {"ok, returns 1": "the client times out"}, "answer"),
        ("a joint change", {"to all": "to n4 n5 n6"}, "every copy is told"),
        ("a retry", {"this copy is discarded": "lost"}, "lost"),
        (
            "a leader that steps down before it stands",
            {"n2 n3 stand": "n1 n2 n3 stand", "n1 stands": ""},
            "order",
        ),
    ],
)
def test_the_rules_notice_a_false_row(t, name, edits, rule):
    printed = rows(t, STORIES[name][0])
    for true, false in edits.items():
        printed = [(seq, words.replace(true, false)) for seq, words in printed]
    assert rule in [problem.split(":")[0] for problem in audit(t.path(TRACE), printed)[0]]


@pytest.mark.slow
def test_random_runs_break_no_rule(t):
    total = Counter()
    # In the last two, a client that retries gets its answer or its entry from an earlier attempt.
    for seed in [*range(1, 13), 18, 347]:
        wrong, checked = check_run(PROGRAM, t.folder, seed)
        check_none(f"seed {seed}: {problem}" for problem in wrong)
        total += checked
    assert {"lost", "discarded", "precedence", "snapshot arrow", "stand", "hold"} <= set(total)


@pytest.mark.parametrize("load", ['"add 1" every 10ms', '"sub 1" every 10ms to all'])
def test_a_few_rows_count_every_success_of_a_load(t, load):
    said = story(t, f"{LED}load {load}\nadvance 1s\ncrash n1\nadvance 1s\n")
    assert said.count("\n") <= 24 and "n1 writes" in said, said
    counts = re.findall(r'(?:(\d+)(?:×| writes) )?"\w+ .".*[:;] ok', said)
    assert sum(int(n or 1) for n in counts) == t.read(TRACE).count('"status":"ok"')


def test_a_long_log_is_whole_after_a_restart_and_a_catch_up(t):
    writes = 'repeat 150\npropose n1 "add 1"\nend\nsettle\n'
    text = f"cluster 3\noption batch_max 200\nelect n1\ncrash n3\n{writes}crash n2\n"
    assert story(t, text + "restart n2 n3\nconverge\n").endswith("all logs: 1–151@1\n")


def test_the_loss_of_an_acknowledged_write_has_its_own_row(t):
    t.scenario("a.scenario", LED + 'propose n1 "add 1"\nconverge\ncrash all\nrestart all wiped\n')
    said = t.wavetank("run", "--summary", "--text", "a.scenario").out
    assert re.search(r"ok, returns 1\n(?s:.*)\(2@1\): lost, although acknowledged\n", said), said


@pytest.mark.parametrize(
    ("options", "fault", "targets"),
    [
        ("", "crash n3", ["n1"]),
        ("option snapshot_every 20\n", "isolate n3", ["n1"]),
        ("option latency 20ms..30ms\n", 'section "Slow"', ["n1"]),
        ("", "isolate n1", ["n1", "n2", "n3"]),
    ],
)
def test_more_writes_need_no_more_rows(t, options, fault, targets):
    def told(rounds):
        writes = "".join(f'propose {node} "add 1"\n' for node in targets)
        steady = f"repeat {rounds}\n{writes}advance 10ms\nend\n"
        start = f"cluster 3\ntolerant\n{options}elect n1\n"
        said = story(t, f"{start}{steady}{fault}\n{steady}advance 100ms\n")
        counts = re.findall(r'(?:(\d+)(?:×| writes) )?"add 1".*: ok', said)
        assert sum(int(n or 1) for n in counts) == t.read(TRACE).count('"status":"ok"'), said
        return said

    few, many = told(60), told(180)
    assert many.count("\n") <= few.count("\n") + 2 <= 25, many


@pytest.mark.parametrize("writes", [2, 4])
def test_a_short_load_has_one_row_for_each_node(t, writes):
    said = story(t, f'{LED}load "add 1" every 50ms to all\nadvance {50 * writes}ms\n')
    assert re.findall(r'(\d+)(?:×| writes) "add 1"', said) == [str(writes)] * 3, said
