"""A guessed word leads to the right one: in hints, in `wavetank help`, and in completion."""

import re

import pytest
from harness import Case, check_none
from lsp_session import ask, opened, session

START = 'cluster 5\nspare n6\nelect n1\npropose n1 "add 1" as w\n'

# What its author wrote, and the line of the hint.
LINES = {
    "loss 30%": "link all <-> all loss 30%",
    "latency 50ms": "link all <-> all latency 50ms",
    "wipe n3": "restart n3 wiped",
    "restart n3 empty": "restart n3 wiped",
    "run 5s": "advance 5s",
    "sleep 5 seconds": "advance 5s",
    "eventually n2 leader": "await n2 leader within 2s",
    "expect w ok within 1s": "await w ok within 1s",
    "wait until n1 is leader": "await n1 leader within 2s",
    "expect n1 leader for 1s": "never not n1 leader within 1s",
    "expect n1 voters n1 n2 n3": "expect n1 config n1 n2 n3",
    "assert term(n1) > 1": "expect n1 term > 1",
    "expect n1.commit_index == 2": "expect n1 commit 2",
    "expect n1 state leader": "expect n1 leader",
    "expect n1 state 5": 'expect n1 state "5"',
    "expect n1 leader, n2 follower": "expect n1 leader and n2 follower",
    "partition n1,n2,n6 n3,n4,n5": "partition n1 n2 n6 | n3 n4 n5",
    "partition [n1, n2, n4, n5] [n3, n6]": "partition n1 n2 n4 n5 | n3 n6",
    "isolate n1 from n2": "cut n1 <-> n2",
    "kill 2": "crash n2",
    "n2 crash": "crash n2",
    "crash n1 for 2s": "crash n1",
    "slow disk n2 50ms": "disk n2 slow 50ms",
    "transfer leadership to n2": "transfer leader -> n2",
    "step down n1": "step_down n1",
    "add_learner n6": "add n6 learner",
    "propose n1 add 1": 'propose n1 "add 1"',
    "put k v": 'propose leader "put k v"',
    "drop heartbeats": "drop AppendEntries entries 0",
    "start partition n1 | others": "partition n1 | others",
    "clear partition": "heal",
    "wait_for_commit w": "await w committed within 2s",
    "expect n1 and n2 followers": "expect n1 n2 follower",
    "set latency n1 n2 80ms": "link n1 <-> n2 latency 80ms",
    "disconnect n4 from n1": "cut n4 <-> n1",
    'query leader "get" -> r': 'read leader "get" as r',
    "crash n1 n2 and n3": "crash n1 n2 n3",
    "connect n1 n2": "heal n1 <-> n2",
    "latency 10-30ms": "link all <-> all latency 10ms..30ms",
    "link n1 -> n2 latency 10ms to 30ms": "link n1 -> n2 latency 10ms..30ms",
    "option loss 10%": "link all <-> all loss 10%",
    "expect n1 leader || n2 leader": "expect n1 leader or n2 leader",
    "expect leader not n1": "expect leader other than n1",
    "expect n1 voters n2": "expect n1 config n2",
    "expect n1 state 5 and n2 up": 'expect n1 state "5" and n2 up',
    "await w done": "await w ok within 2s",
    "crash n1 after 2s": "crash n1",
    "old = leader": "let old = leader",
    "// now crash it": 'note "now crash it"',
    "note the leader is up": 'note "the leader is up"',
    'note that "it is up"': 'note "it is up"',
}


def hints(t: Case, text: str) -> list[str]:
    """One for each error; empty if it has none."""
    err = t.wavetank("check", t.write("x.scenario", text)).expect(2).err
    found = (re.search(r"^ += (.*)", error, re.M) for error in err.split(": error: ")[1:])
    return [hint[1] if hint else "" for hint in found]


def line_of(hint: str) -> str:
    return re.sub(r"^write(, for instance)?: | \(.*\)$", "", hint)


def test_the_hint_is_a_complete_line_and_the_guess_stays_refused(t: Case) -> None:
    found = hints(t, START + "".join(f"{line}\n" for line in LINES))
    assert list(map(line_of, found)) == list(LINES.values())
    mended = START + "".join(f"{line}\n" for line in LINES.values())
    t.wavetank("check", t.write("x.scenario", mended.replace("put k v", "add 1"))).expect(0)


def test_a_hint_says_what_else_is_needed(t: Case) -> None:
    wipe, crash, put, option = hints(t, f"{START}wipe n3\ncrash n1 for 2s\nput k v\nprevote true\n")
    assert wipe.endswith("(after 'crash')")
    assert crash.endswith("(then 'advance 2s', and end the fault with 'restart')")
    assert put.endswith("(with 'app kv' in the set-up)")
    assert option == "write: option pre_vote on (before the first action)"


def test_a_hint_uses_the_names_of_the_scenario(t: Case) -> None:
    text = "cluster ann bob\nfor n in ann bob\n  crash n\n  kill $n\nend\nwipe ann\n"
    assert list(map(line_of, hints(t, text))) == ["crash $n", "crash $n", "restart ann wiped"]


def test_a_hint_uses_the_backups_of_the_scenario(t: Case) -> None:
    start = "cluster 3\nbackup n2 as nightly\nbackup n2 as weekly\n"
    found = hints(t, f"{start}restore n2 nightly\nrestore nightly on n2\nrevert n2\n")
    assert found == [
        "write: restart n2 from nightly (after 'crash')",
        "write: restart n2 from nightly (after 'crash')",
        "write, for instance: restart n2 from weekly (after 'crash')",
    ]


@pytest.mark.parametrize(("line", "hint"), [
    ("force bob", "write: restart bob forcing config bob"),
    ("force_new_cluster bob cy", "write: restart bob cy forcing config bob cy"),
    ("restart bob forcing bob", "write: forcing config NODES"),
    ('restart bob from "nightly"', "write it without quotes: nightly"),
    ("back up bob as weekly", "write: backup bob as weekly"),
    ("storage bob error read", "write: disk bob error read"),
    ("error disk bob", "write: disk bob error write"),
    ("disk bob write error", "write: disk bob error write"),
    ("disk bob fail read", "did you mean 'error'?"),
])  # fmt: skip
def test_a_guess_at_a_recovery_or_a_storage_error_is_mended(t: Case, line: str, hint: str) -> None:
    assert hints(t, f"cluster ann bob cy\nbackup ann as nightly\n{line}\n") == [hint]


def test_a_number_is_a_node_only_where_it_is_no_count(t: Case) -> None:
    assert hints(t, "cluster nodes=5\n") == ["write: cluster 5"]
    [hint] = hints(t, "cluster 5\ncrash 2 followers\n")
    assert not hint.startswith("write")


def test_a_switch_without_a_value_is_shown_with_one(t: Case) -> None:
    switch, duration = hints(t, "cluster 3\noption check_quorum\noption heartbeat\n")
    assert line_of(switch) == "option check_quorum on"
    assert not duration.endswith(" on")


def test_a_count_is_not_taken_for_a_missing_request(t: Case) -> None:
    [hint] = hints(t, f"{START}expect n1 has 2 entries\n")
    assert hint.endswith("expect n1 last 2")


@pytest.mark.parametrize(
    ("line", "lasting"),
    [
        ("drop", "cut n1 -> n2"),
        ("drop all others -> n2", "cut n1 n3 -> n2"),
        ("drop all all -> n2", "cut n1 n2 n3 -> n2"),
        ("delay n3 -> n1 70ms", "link n3 -> n1 latency 70ms"),
    ],
)
def test_a_fault_without_a_message_points_to_the_link(t: Case, line: str, lasting: str) -> None:
    result = t.wavetank("run", t.write("x.scenario", f"cluster 3\n{line}\n")).expect(1)
    assert f"for all later ones, write, for instance: {lasting}\n" in result.out + result.err
    t.wavetank("run", t.write("x.scenario", f"cluster 3\n{lasting}\nadvance 1s\n")).expect(0)


def test_an_engine_that_is_not_loaded_points_to_the_option(t: Case) -> None:
    [hint] = hints(t, "cluster 3\nengine etcd\nelect n1\n")
    assert "--engine" in hint


def test_a_similar_name_is_offered_only_where_it_can_stand(t: Case) -> None:
    found = hints(t, f'{START}see 5\nsee n1\ncrush n1\nexpect n1 tern "x" 1\nexpect n1 tern 1\n')
    assert ["did you mean" in hint for hint in found] == [False, False, True, False, True]


ONE_MISTAKE = [
    "cluster 3\nelect n1\nread n2 as r\nexpect r ok\n",
    'cluster 3\nfrobnicate n2 "add 1" as r\nexpect r ok\n',
    'cluster 3\npropose n1 "add 1" w\nexpect w ok\n',
    'cluster 3\nw = propose n1 "add 1"\nexpect w ok\n',
    'cluster 3\npropose n1 "add 1"\nexpect w pending\nexpect w ok\n',
    "cluster 3\nbackup n9 as b\ncrash n1\nrestart n1 from b\n",
    "cluster 3\nold = leader\ncrash old\n",
    "cluster 3\nadd n4\nexpect n1 config n1 n2 n3 n4\n",
    "nodes 3\nelect n1\n",
    "cluster n1, n2, n3\nelect n1\n",
    "cluster 3\nheartbeat 20ms\noption pre_vote on\n",
    "cluster 3\nloop 3\n  settle\nend\n",
    "cluster 3\nrepeat 3\n  settle\ndone\n",
    "cluster 3\ndef lose n\n  crash $n\nend\nlose n1\n",
    "cluster 3\nfor i in 1..3\n  crash $i\nend\n",
]


@pytest.mark.slow
def test_one_mistake_is_reported_once(t: Case) -> None:
    check_none(text for text in ONE_MISTAKE if len(hints(t, text)) != 1)


def test_a_definition_keeps_the_name_of_a_guess(t: Case) -> None:
    text = "cluster 3\ndefine wipe n\n  crash $n\nend\nwipe n1\nexpect n1 crashed\n"
    t.wavetank("run", "--no-trace", t.write("x.scenario", text)).expect(0)


def test_a_request_that_is_called_learner_is_a_mistake(t: Case) -> None:
    t.write("x.scenario", START + "add n6 as learner\n")
    t.wavetank("run", "--no-trace", "x.scenario").expect(2, err="this adds a voter")


@pytest.mark.parametrize(
    ("word", "topic", "line"),
    [
        ("loss", "link - ", "link all <-> all loss 20%"),
        ("latency", "option latency - ", "link all <-> all latency 50ms..200ms"),
        ("wipe", "restart - ", "restart n1 wiped"),
        ("sleep", "advance - ", "advance 2s"),
        ("eventually", "await - ", "await leader within 2s"),
        ("members", "config - ", "expect n1 config n1 n2 n3"),
        ("snapshot_threshold", "option snapshot_every - ", "option snapshot_every 100"),
    ],
)
def test_help_finds_the_same_words(t: Case, word: str, topic: str, line: str) -> None:
    t.wavetank("help", word).expect(0, out=[topic, f"\n    {line}"])


def test_help_for_a_subcommand_is_not_that_for_a_guess(t: Case) -> None:
    assert t.wavetank("help", "run").out == t.wavetank("run", "--help").out


@pytest.mark.parametrize(
    ("typed", "word", "text"),
    [
        ("wip", "wipe", "restart n1 wiped"),
        ("loss", "loss", "link all <-> all loss 20%"),
        ("eventu", "eventually", "await leader within 2s"),
        ("expect n1 members", "members", "config"),
        ("option snapshot_thr", "snapshot_threshold", "snapshot_every"),
    ],
)
def test_completion_finds_the_same_words(t: Case, typed: str, word: str, text: str) -> None:
    request = ask(t, "completion", 1, len(typed))
    items = session(t, opened(t, f"cluster 3\n{typed}\n"), request)[1]["result"]
    assert text in [i["textEdit"]["newText"] for i in items if i.get("filterText") == word]
    assert word not in [item["label"] for item in items]


def test_help_knows_other_words_for_one_delivery(t):
    for word in "deliver-one", "deliver_one", "deliverMessage":
        t.wavetank("help", word).expect(0, out="deliver - ")
