"""Conditions read as programmers write them."""

import json
import operator
import random
import re

import pytest
from callgrind import instructions, needs_valgrind
from random_scenarios import with_writes

SIGNS = {
    "==": operator.eq,
    "!=": operator.ne,
    "<": operator.lt,
    "<=": operator.le,
    ">": operator.gt,
    ">=": operator.ge,
}
NUMBERS = "term", "commit", "applied", "last", "first", "durable", "role_changes"
# n1 leads and has committed entry 2, which n2 has and n3 lacks.
LAGGING = 'cluster 3\nelect n1\nisolate n3\npropose n1 "add 5" as w\nsettle\n'


def run(t, text):
    return t.wavetank("run", t.write("x.scenario", text))


def expectations(t):
    events = map(json.loads, t.lines("out/json/x.trace.jsonl")[1:-1])
    return [e for e in events if e["kind"] == "expect"]


HOLDING = [
    "n1.commit >= 2 and n3.commit != n1.commit",
    "n1.commit>=2 and n3.last<n1.last",
    "n1 term == n2 term",
    "others term == n1.term",
    "followers.term == leader.term",
    "n1.applied == n1.commit",
    "n1 commit > 1 commit < 3 commit != 0",
    "n1.last == 2@1 and n3.last != 2@1",
    "n2.vote == n1 and n2.vote != n3 and n2.vote == n3.vote",
    "n2 vote == n1 term 1",
    "n1.log == n2.log and n1.log != n3.log",
    'n1.state == "5" and n1.state != n3.state and n2.state != "5"',
    "n1.config == n3.config and n1.snapshot == n2.snapshot",
    "n1 sees n2 match == n2.last and n1 sees n3 match < 2",
    "queue == 0 and queue < 1 and elections > 0",
    "sent n1 -> n2 AppendEntries > 1 times",
    "sent n1 -> n2 AppendEntries entries > 0 term != 2",
    "sent n2 -> n1 RequestVoteReply granted == yes",
    "event vote != 2 times",
    "leader == n1 and leader != n2 n3",
    "n1.snapshot < 1 and n1.snapshot == 0@0",
    "w not pending",
    'w not ok "6"',
    "n3 not commit >= 2",
]


def test_each_form_holds_and_its_negation_does_not(t):
    run(t, LAGGING + "".join(f"expect {x}\n" for x in HOLDING)).expect(0)
    atoms = [atom for x in HOLDING for atom in x.split(" and ")]
    denied = [x.replace("not ", "") if "not " in x else f"not {x}" for x in atoms]
    t.write("x.scenario", LAGGING + "".join(f"expect {x}\n" for x in denied))
    t.wavetank("run", "--keep-going", "x.scenario").expect(1)
    assert [e["passed"] for e in expectations(t)] == ["no"] * len(atoms)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(6))
def test_random_comparisons_agree_with_the_values(t, seed):
    dice, story = random.Random(seed), with_writes(seed).text()
    running = re.findall(r"^    (n\d) (?!crashed)", run(t, story + "show nodes\n").out, re.M)
    values = [(node, field) for node in running[:2] for field in NUMBERS]
    run(t, story + "".join(f"expect {n} {f} at least 0\n" for n, f in values)).expect(0)
    actual = [int(e["actual"].split()[-1]) for e in expectations(t)[-len(values) :]]
    lines = []
    for _ in range(200):
        left, right = dice.randrange(len(values)), dice.randrange(len(values))
        sign, gap = dice.choice(list(SIGNS)), dice.choice(["", " "])
        words = [dice.choice(". ").join(values[i]) for i in (left, right)]
        other = dice.choice([words[1], str(actual[right])])
        denial = "" if SIGNS[sign](actual[left], actual[right]) else "not "
        line = f"{denial}{words[0]}{gap}{sign}{gap}{other}"
        lines.append(dice.choice([f"expect {line}\n", f"await {line} within 1us\n"]))
    run(t, story + "".join(lines)).expect(0)


def test_a_failure_shows_both_values_and_its_reason(t):
    found = "found n3 commit 0 and n1 commit 2"
    run(t, LAGGING + "expect n3.commit == n1.commit\n").expect(1, [found, "n3 lacks entry 2@1"])
    run(t, "cluster 3\nexpect n1.term != leader.term\n").expect(1, "there is no leader")


def test_a_variable_can_have_a_field_and_a_value_keeps_its_dot(t):
    loop = "for n in n1 n2\nexpect $n.last==n1.last\nend\n"
    run(t, LAGGING + loop + 'note "a.b>c"\nexpect event note text a.b>c\n').expect(0)


@pytest.mark.parametrize("bound", ["> 100ms", "<= 2s", "!= 0ms", "< 2s"])
def test_a_measure_has_the_signs(t, bound):
    story = 'cluster 3\nelect n1\nload "add 1" every 10ms\ncrash n1\nadvance 2s\n'
    run(t, f"{story}expect outage {bound}\nexpect unserved_writes > 0%\n").expect(0)
    run(t, f"{story}expect not outage {bound}\n").expect(1)


def test_a_strict_bound_is_open_like_any_other(t):
    story = 'cluster 3\nelect n1\nload "add 1" every 10ms\ncrash all\n'
    run(t, f"{story}advance 100ms\nexpect outage < 1s\n").expect(1, "has not ended")
    run(t, f"{story}await outage > 50ms within 51ms\n").expect(0)


@pytest.mark.parametrize(
    "line, message",
    [
        ("expect n1.log < n2.log", "'log' is no number"),
        ("expect n1.term == n2", "a number of that node"),
        ("expect n1.term == n2.vote", "a number of that node"),
        ("expect n1.term == all.term", "one node must be named here"),
        ("expect n1 n2 not term == 1", "one node and one condition"),
        ("expect not w not ok", "'not' stands here twice"),
        ("expect AppendEntries", "'sent' or 'message' is missing"),
        ("await drop within 1s", "there is no node, request or condition 'drop'"),
    ],
)
def test_what_has_no_clear_meaning_is_refused(t, line, message):
    run(t, f"{LAGGING}{line}\n").expect(2, err=message)


def test_a_type_alone_is_a_message_unless_it_is_a_name(t):
    waits = "settle until RequestVoteReply\nexpect n1 candidate\nawait AppendEntries within 1s\n"
    run(t, f"cluster 3\ntimeout n1\n{waits}expect message AppendEntries\n").expect(0)
    named = 'cluster 3\nelect n1\npropose n1 "add 1" as PreVote\nsettle until PreVote ok\n'
    run(t, named).expect(0)


def test_elect_of_the_newest_leader_does_nothing(t):
    for option in ("", "option check_quorum on\n"):
        pending = f'cluster 3\n{option}elect n1\npropose n1 "add 1" as w\n'
        run(t, f"{pending}elect n1\nexpect w pending and queue 2 and n1 term 1\n").expect(0)
    run(t, "cluster 3\nelect n1\nisolate n1\nelect n2\nelect n1\n").expect(1, "it is leader")
    run(t, "cluster 3\nelect n1\npause n1\nelect n1\n").expect(1, "n1 is paused")


def test_states_are_compared_as_texts_although_their_histories_differ(t):
    queue = 'cluster 3\napp queue\nelect n1\npropose n1 "put t a"\nconverge\nisolate n3\n'
    steps = [
        ("put t b", 'n1.state != n3.state and n1 state "t=a,b"'),
        ("get t", 'n1.state != n3.state and n1 state "t=b"'),
        ("put t a", 'n1.state != n3.state and n1 not state "t=a"'),
        ("get t", 'n1.state == n3.state and n1 state "t=a"'),
    ]
    lines = (f'propose n1 "{write}"\nsettle\nexpect {holds}\n' for write, holds in steps)
    run(t, queue + "".join(lines)).expect(0)


@pytest.mark.slow
@needs_valgrind
@pytest.mark.parametrize(
    ("app", "write", "fault", "condition"),
    [
        ("queue", "put t m", "", "n1.state != n3.state and n1.term > 9"),
        ("kv", "append k value", "isolate n3", 'n1.state == n3.state or n2 state "x"'),
    ],
)
def test_a_wait_for_a_growing_state_takes_linear_time(t, app, write, fault, condition):
    start = f'cluster 3\napp {app}\noption pre_vote on\nelect n1\npropose n1 "{write}"\n'
    load = f'{fault}\nsettle\nload "{write}" every 2ms\n'
    counts = []
    for seconds in 1, 4:
        t.write("x.scenario", f"{start}{load}never {condition} within {seconds}s\n")
        counts.append(instructions(t, "run", "--no-trace", "x.scenario", only_in="sim_await"))
    assert counts[1] <= 4.4 * counts[0]
