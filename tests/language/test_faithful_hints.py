"""A hint offers a line only if it means what was written.  Otherwise it shows the form."""

import re

import pytest
from harness import Case

SET_UP = "cluster 5\nspare n6\nsite east n1 n2\nsite west n3 n4 n5\n"
RUNNING = SET_UP + 'elect n1\npropose n1 "add 1" as w\n'


def hints(t: Case, text: str) -> list[str]:
    err = t.wavetank("check", t.write("x.scenario", text)).expect(2).err
    assert err.count(": error: ") == err.count("  = "), err
    return re.findall(r"(?m)^ += (.*)", err)


def offered(hint: str) -> str:
    return re.sub(r"^write(, for instance)?: | \(.*\)$", "", hint)


DISTANCES = {
    "option east <-> * latency 35ms": "option east <-> others latency 35ms",
    "option east ↔ west latency 30ms": "option east <-> west latency 30ms",
    "option east ← west latency 30ms": "option west -> east latency 30ms",
    "latency from east to west 40ms": "option east -> west latency 40ms",
    "latency west→east 30ms": "option west -> east latency 30ms",
    "latency east-west 30ms": "option east <-> west latency 30ms",
    "east to west 40ms": "option east -> west latency 40ms",
    "rtt east west 70ms": "option east <-> west latency 35ms",
    "round trip east west 60ms..80ms": "option east <-> west latency 30ms..40ms",
    "option rtt 10ms": "option latency 5ms",
    "option no_pre_vote": "option pre_vote off",
    "election timeout n1 500ms": "option n1 election_timeout 500ms",
}

ACTIONS = {
    "block * -> n1": "cut others -> n1",
    "block n1 <- n2": "cut n2 -> n1",
    "block inbound n1": "cut others -> n1",
    "block n1 outgoing": "cut n1 -> others",
    "block all from n3": "cut n3 -> others",
    "block incoming n1 from n2": "cut n2 -> n1",
    "cut to n1 from n2": "cut n2 -> n1",
    "cut n1 from n2": "cut n1 <-> n2",
    "partition one-way n1 n2": "cut n1 -> n2",
    "partition [[n1,n2,n5],[n3,n4,n6]]": "partition n1 n2 n5 | n3 n4 n6",
    "reconnect n1 to n2": "heal n1 <-> n2",
    "drop 10% from n1 to n2": "link n1 -> n2 loss 10%",
    "drop votes to n1 from n2": "drop n2 -> n1 RequestVote",
    "slow east 200ms": "link east <-> others latency 200ms",
    "east west rtt 70ms": "link east <-> west latency 35ms",
    "crash --n2": "crash n2",
    "transfer to n2": "transfer leader -> n2",
    "transfer to n2 from n1": "transfer n1 -> n2",
    "firewall n3 deny from n1": "cut n1 -> n3",
    "kill -STOP n2": "pause n2",
    "kill -9 n2": "crash n2",
    "kill link n1 n2": "cut n1 <-> n2",
    "remove latency n1 n2": "link n1 <-> n2 ok",
    "nemesis stop": "heal",
    "clients 5 at west": 'load alice "add 1" every 10ms at west',
    "client bob 10 writes per minute": 'load bob "add 1" every 6s',
    "client cy east 50 rps": 'load cy "add 1" every 20ms at east',
    'load di "add 1" every 50ms from east to n3': 'load di "add 1" every 50ms at east to n3',
    'propose "add 1" to n2': 'propose n2 "add 1"',
    'read "get" from n2': 'read n2 "get"',
    'load "add 1" 10 per 100ms': 'load "add 1" every 10ms',
    'load "add 1" 20rps': 'load "add 1" every 50ms',
    "load 0.5/s": 'load "add 1" every 2s',
    "note n1 waits for a majority": 'note n1 "waits for a majority"',
    "note over n1, n2: split vote, term=2": 'note n1 n2 "split vote, term=2"',
}


@pytest.mark.parametrize(("start", "lines"), [(SET_UP, DISTANCES), (RUNNING, ACTIONS)],
                         ids=["set-up", "actions"])  # fmt: skip
def test_an_offered_line_has_the_same_nodes_direction_and_amounts(t: Case, start, lines) -> None:
    found = hints(t, start + "\n".join(lines) + "\n")
    assert dict(zip(lines, map(offered, found), strict=True)) == lines


# No line of the language is known to mean the same.
FORMS = {
    "sleep 500": "advance DURATION; a DURATION is like",
    "run until 5s": "await CONDITION within DURATION",
    "kill 2 nodes": "crash NODES",
    "crash leader in west": "crash NODES",
    "pause link n1 n2": "pause NODES",
    "split east west": "partition NODES | NODES",
    "block n1 n2 n3": "cut A -> B",
    "wipe": "restart NODES [wiped]",
    "iptables -A INPUT -s n1 -d n2 -j DROP": "cut A -> B",
    "loss n1 -> n2 0.3": "link A -> B loss PERCENT;",
    "jitter 5ms": "option latency VALUE",
    "distance east west 30": "option A <-> B latency RANGE",
    "election_timeout 150 300": "option election_timeout VALUE",
    "clock n1 behind 200ms": "skew NODES +DURATION, or skew NODES -DURATION",
    "replace n3 n6": "reconfigure NODES",
    "reconfigure from n1 to n2": "reconfigure NODES",
    "crash n1 to n3": "crash NODES",
    "compact 1 5": "snapshot NODES",
    "deliver-msgs 2": "deliver ",
    "clients 10 rate 100/s": 'load "command" every DURATION',
    'propose "add 1" at west': "load NAME",
    "read x from n2": "read NODE",
    "await new leader within 2s": "await leader other than NODES within DURATION",
    "expect n3 in sync with n1": "expect all applied equal",
}


def test_otherwise_the_hint_is_the_form(t: Case) -> None:
    found = hints(t, RUNNING + "\n".join(FORMS) + "\n")
    for hint, (line, form) in zip(found, FORMS.items(), strict=True):
        assert hint.startswith(f"the form is: {form}"), line


SENTENCES = {
    "n3 times out": "timeout n3",
    "n2 steps down": "step_down n2",
    "the leader shuts down": "shutdown leader",
    "n2 wakes up": "resume n2",
    "n2 fails": "crash n2, or disk n2 fail",
    "n2 becomes the leader": "elect n2",
    "n2 starts an election": "timeout n2",
    "n2 is cut off": "isolate n2",
    "n2 goes offline": "isolate n2, or crash n2",
    "n2 cannot reach n1": "cut n2 -> n1",
    "n1 hands over to n2": "transfer n1 -> n2",
    "client writes x = 1 to n1": 'propose n1 "put x 1"',
}

NEGATIONS = {
    "expect n2 not leader for 2s": "never n2 leader within 2s",
    "always not n2 leader": "never n2 leader within 2s",
    "expect n2 is no longer leader": "expect n2 not leader",
    "expect logs differ": "expect not logs equal",
}

MEMBERS = {
    "kill all followers": "crash followers",
    "join n6 as learner": "add n6 learner",
    "make n2 learner": "demote n2",
    "force n2 leader": "elect n2",
    "delete n2": "remove n2",
    "expect leader in east or west": "expect leader east or leader west",
}


@pytest.mark.parametrize("lines", [SENTENCES, NEGATIONS, MEMBERS],
                         ids=["sentences", "negations", "members"])  # fmt: skip
def test_an_offered_line_has_the_same_verb_and_subject(t: Case, lines) -> None:
    found = hints(t, RUNNING + "\n".join(lines) + "\n")
    assert dict(zip(lines, map(offered, found), strict=True)) == lines


# What the hint must not show.
WRONG = {
    "n1 kills n2": "crash",
    "leader removes n3": "elect",
    "n2 stops responding": "crash",
    "n2 does not crash": "crash",
    "n2 catches up": "restart",
    "n2 leaves the cluster": "cluster N",
    "speed up n2": "restart",
    "stop clock n2": "crash",
    "reset election timer n2": "restart",
    "delete snapshot n2": "propose",
    "append 5 entries to n1": "append",
    "expect 2 leaders": "n2",
    "expect n1 n2 not leader for 2s": "never n",
    "expect n1 leader and n2 follower for 2s": "never n",
}


def test_a_stray_word_does_not_choose_the_hint(t: Case) -> None:
    found = hints(t, RUNNING + "\n".join(WRONG) + "\n")
    for hint, (line, wrong) in zip(found, WRONG.items(), strict=True):
        assert wrong not in hint, line


# What the hint must also say.
ADVICE = {
    "delay n1 -> n2 100ms jitter 20ms": ["now in flight", "'link n1 -> n2 latency RANGE'"],
    "delay messages from n3 by 1s": ["now in flight", "'link n3 -> others latency 1s'"],
    "drop all messages to n2": ["now in flight", "'cut others -> n2'"],
    "corrupt messages to n2": ["now in flight", "'link others -> n2 loss PERCENT'"],
    "duplicate 10% of messages": ["now in flight"],
    "expect no messages from n2": ["now in flight"],
    "expect all nodes agree": ["expect logs equal", "expect all applied equal"],
    "reboot n2": ["restart n2"],
    "expect west latency < 50ms": ["expect write_latency [of NAME]"],
    "flap n1 n2 every 500ms": ["cut A <-> B", "'heal'", "'repeat N'"],
    "write 100 entries": ["propose", "'repeat N'"],
    "promote n7 to voter": ["spare n7"],
    "add learner n8": ["spare n8"],
    "expect no elections": ["expect elections 0", "'prepare'"],
    "slow link n2 n3 by 200ms": ["does not add"],
    "expect leader steps down": ["let old = leader"],
}


def test_a_hint_says_how_its_line_differs_and_what_else_it_needs(t: Case) -> None:
    found = hints(t, RUNNING + "\n".join(ADVICE) + "\n")
    for hint, (line, parts) in zip(found, ADVICE.items(), strict=True):
        assert all(part in hint for part in parts), (line, hint)


def test_a_part_of_a_name_is_not_offered_as_a_line(t: Case) -> None:
    lines = "option disable_pre_vote true\noption max_latency 5ms\nexpect writes > 9\n"
    found = hints(t, SET_UP + lines)
    assert [hint.startswith("write") for hint in found] == [False, False, False]


@pytest.mark.parametrize("wrong", [
    "site primary: a1 a2\nsite dr: b1\n",
    "region primary = a1, a2\nsite dr b9\n",
    'site a1 a2 primary\ndatacenter "dr" b1\n',
    "sites primary dr\n",
])  # fmt: skip
def test_a_wrong_site_line_does_not_spoil_later_hints(t: Case, wrong: str) -> None:
    later = (
        'latency primary dr 35ms\nelect a1\nload "add 1" every 20ms at dr\n'
        "isolate dr\nexpect leader in primary\n"
    )
    right = hints(t, f"cluster a1 a2 b1\nsite primary a1 a2\nsite dr b1\n{later}")
    assert offered(right[0]) == "option primary <-> dr latency 35ms"
    assert hints(t, f"cluster a1 a2 b1\n{wrong}{later}")[wrong.count("\n") :] == right


def test_site_lines_without_a_cluster_get_the_cluster_of_their_nodes(t: Case) -> None:
    text = "site east e1 e2\nsite west w1\nlatency east west 30ms\nelect e1\nfail site west\n"
    cluster, distance, crash = hints(t, text)
    assert cluster == "write 'cluster e1 e2 w1' before it"
    assert distance == "write: option east <-> west latency 30ms"
    assert crash.startswith("write: crash west")


def test_later_hints_know_the_cluster_and_the_loads_of_earlier_hints(t: Case) -> None:
    text = "servers 5\nkill 5\nclient cy writes every 1s\nexpect cy downtime < 2s\n"
    assert list(map(offered, hints(t, text))) == [
        "cluster 5",
        "crash n5",
        'load cy "add 1" every 1s',
        "expect outage of cy at most 2s",
    ]


def test_curly_quotes_are_named_behind_a_node_too(t: Case) -> None:
    notes = "".join(f"note {place} “it waits”\n" for place in ("", "n1", "west", "n1 west", "ann"))
    plain, *at_places = hints(t, f'cluster 3\nsite west n3\nrequest ann "add 1"\n{notes}')
    assert at_places == [plain] * 4
    assert "straight quotes" in plain


def test_a_variable_with_a_hyphen_gets_a_name_that_is_allowed(t: Case) -> None:
    text = "cluster 3\nwith wait-time 200ms 400ms\nelect n1\nadvance $wait-time\n"
    assert hints(t, text) == ["write wait_time here, and $wait_time later"]


@pytest.mark.parametrize(("link", "warns"), [
    ("east <-> all", True), ("all -> west", True), ("east <-> others", False),
    ("n1 <-> all", False), ("all <-> all", False),
])  # fmt: skip
def test_a_latency_to_all_gets_a_warning(t: Case, link: str, warns: bool) -> None:
    t.write("x.scenario", f"{SET_UP}option {link} latency 35ms\n")
    told = t.wavetank("run", "x.scenario").expect(0).err
    assert ("write 'others'" in told) == warns
    assert (f"the latency within {'east' if 'east' in link else 'west'}\n" in told) == warns


@pytest.mark.parametrize(("sites", "pattern", "mistake"), [
    ("B A C", "A-C", "the letter A means the site B, and not the site A"),
    ("b a c", "A-C", "the letter A means the site b, and not the site a"),
    ("a b c", "a-c", "the letter a means a node other than the leader, and not the site a"),
    ("A B C", "A-C", None),
    ("a b c", "A-C", None),
    ("x y z", "A-C", None),
])  # fmt: skip
def test_a_letter_that_is_not_the_site_of_that_name_is_a_mistake(t, sites, pattern, mistake):
    lines = "".join(f"site {name} n{i}\n" for i, name in enumerate(sites.split(), 1))
    t.write("x.scenario", f"cluster 4\n{lines}elect n1\ncut {pattern}\n")
    t.wavetank("run", "x.scenario").expect(2 if mistake else 0, err=mistake, not_err="warning")


@pytest.mark.parametrize(("line", "words"), [
    ("skew n3 +10%", "drift NODES PERCENT"),
    ("expect n1 caught up", "not about particular nodes"),
    ("compact n1 up to 10", "this has no number"),
    ("expect nobody is leader", "write: expect no leader"),
    ('caption "A vote"', "this begins a new figure"),
])  # fmt: skip
def test_a_hint_says_what_it_does_not_keep(t: Case, line: str, words: str) -> None:
    (hint,) = hints(t, f"{RUNNING}{line}\n")
    assert words in hint


@pytest.mark.parametrize(
    ("line", "wrong"),
    [
        ("uncrash n1", "'crash'"),
        ("expect n2 unpaused", "'paused'"),
        ("expect n2 nonleader", "'leader'"),
    ],
)
def test_no_hint_offers_the_word_that_was_denied(t, line, wrong):
    t.wavetank("check", t.write("a.scenario", f"cluster 3\n{line}\n")).expect(2, not_err=wrong)


def test_reconnect_may_mean_one_link_and_is_not_corrected(t):
    text = "cluster 3\ncut n1 <-> n2 n3\nreconnect n1 n2\n"
    t.wavetank("check", "--fix", t.write("a.scenario", text)).expect(2)
    assert t.read("a.scenario") == text
