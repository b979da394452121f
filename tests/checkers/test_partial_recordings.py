"""A recording gives no verdict and no picture that its events do not support."""

import csv
import json

import pytest
from harness import check
from recorded import jsonl, message, picture_words, record

RUNNING = {"term": 7, "vote": "a", "last": "100@7", "commit": 100}


def shows(text, wanted, unwanted=()):
    check(all(w in text for w in wanted) and not any(w in text for w in unwanted), text)


def append(node, entry):
    return node, "append", {"entries": [entry]}


def double_vote(name="RequestVoteReply", **answer):
    return [
        ("a", "term", {"to": 1}),
        ("a", "role", {"to": "candidate"}),
        ("b", "term", {"to": 1}),
        *message(1, "b", "a", name, **answer),
        ("b", "crash", {}),
        ("b", "restart", {"state": {"term": 1, "vote": ""}}),
        *message(2, "b", "c", name, **answer),
    ]


@pytest.mark.slow
def test_no_spelling_hides_a_double_vote(t):
    for yes in ("yes", "Yes", "true", "TRUE", 1, 1.0, "1"):
        t.wavetank("check", record(t, double_vote(granted=yes))).expect(1, err="Election Safety")
    for no in ("no", "false", 0):
        t.wavetank("check", record(t, double_vote(granted=no))).expect(0)
    for other in ("granted", "yes ", 2, True, ["yes"]):
        t.wavetank("check", record(t, double_vote(granted=other))).expect(
            2, err="yes or no, as a text"
        )
    t.wavetank("check", record(t, double_vote(vote_granted="yes"))).expect(
        0, out="not judged: 2 replies without `granted`"
    )
    t.wavetank("check", "-q", record(t, double_vote(Granted="yes"))).expect(
        0, err="perhaps 'granted' is meant"
    )
    t.wavetank("check", "-q", record(t, double_vote("RequestVoteResp", granted="yes"))).expect(
        0, err="perhaps 'RequestVoteReply' is meant"
    )


def test_no_spelling_hides_a_lost_acknowledged_entry(t):
    for answer in ({"ok": "yes", "match": 1}, {"ok": "true", "match": "1"}):
        events = [
            *(append(node, "1@1 noop") for node in "abc"),
            *message(1, "b", "a", "AppendEntriesReply", **answer),
            ("a", "commit", {"to": 1}),
            ("b", "restart", {"state": {"last": "0@0"}}),
        ]
        t.wavetank("check", record(t, events)).expect(1, err="Committed stays")


def test_a_missing_answer_is_drawn_as_unknown(t):
    events = [
        ("a", "term", {"to": 1}),
        ("b", "term", {"to": 1}),
        ("a", "role", {"to": "candidate"}),
    ]
    for i, name in enumerate(("PreVote", "RequestVote", "AppendEntries", "InstallSnapshot")):
        events += message(2 * i, "a", "b", name) + message(2 * i + 1, "b", "a", name + "Reply")
    shows(
        picture_words(t, record(t, events, "ab")),
        ["vote unknown", "answer unknown"],
        ["denied", "granted", "match", " ok", "bytes"],
    )
    t.wavetank("docs", "--from", "x.trace.jsonl").expect(0)
    shows(t.read("out/rst/x.rst"), ["RV?", "AE?"], ["RV+", "AE+"])


def test_heartbeats_without_answers_are_not_called_acknowledged(t):
    events = []
    for i in range(1, 6):
        events += [
            ("a", "timer", {"timer": "heartbeat", "at_us": i * 50000}),
            *message(i, "a", "b", "AppendEntries"),
        ]
    shows(picture_words(t, record(t, events, "ab")), ["5 heartbeats"], ["acknowledged"])


def test_a_server_without_events_is_unknown_in_every_output(t):
    path = record(
        t,
        [
            ("a", "term", {"to": 7}),
            *message(1, "b", "a", "AppendEntries", term=7),
            *message(2, "b", "a", "X"),
        ],
        "ab",
    )
    shows(picture_words(t, path), ["b unknown T?", "T?→T7"], ["follower", "T0"])
    t.wavetank("replay", "--at", "5", path).expect(0, out="unknown", not_out=["follower", "T0"])
    t.wavetank("render", "--csv", "--chrome", "--mermaid", path).expect(0)
    row = list(csv.DictReader(t.lines("out/csv/x.csv")))[-1]
    check(
        [row[key] for key in ("a_term", "b_role", "b_term", "message_term")]
        == ["7", "unknown", "", ""],
        row,
    )
    for name in ("chrome/x.json", "mermaid/x_1.mmd"):
        shows(t.read("out/" + name), ["unknown"], ["follower", "term 0", "T0"])


@pytest.mark.slow
def test_a_recording_can_begin_in_the_middle(t):
    for kind, fields in (
        ("restart", {"state": {**RUNNING, "snapshot": "100@7"}}),
        ("restart", {"state": {**RUNNING, "snapshot": "60@3", "commit": 70}}),
        ("restart", {"state": RUNNING}),
        ("note", {"text": "recording starts", "state": RUNNING}),
    ):
        start = [
            *((node, kind, fields) for node in "abc"),
            ("a", "term", {"to": 7}),
            ("a", "role", {"to": "leader"}),
            append("a", '101@7 command "x"'),
        ]
        commit = [("a", "commit", {"to": 101}), ("a", "apply", {"to": 101})]
        good = [*start, append("b", '101@7 command "x"'), *commit, ("b", "restart", {})]
        t.wavetank("check", record(t, good)).expect(0, out="judged from index 101 on")
        for events, invariant in (
            ([*start, append("b", '101@7 command "y"')], "Log Matching"),
            ([*start, *commit], "Committed stays"),
            ([*start, ("b", "vote", {"candidate": "c"})], "Election Safety"),
            (
                [*good, ("c", "term", {"to": 8}), ("c", "role", {"to": "leader"})],
                "Leader Completeness",
            ),
        ):
            t.wavetank("check", record(t, events)).expect(1, err=invariant)


def test_a_running_leader_is_drawn_and_judged_without_a_restart(t):
    leader = {"text": "recording starts", "state": {**RUNNING, "role": "leader"}}
    shows(picture_words(t, record(t, [("a", "note", leader)])), ["a leader T7"], ["restart"])
    events = [("a", "note", leader), ("b", "term", {"to": 7}), ("b", "role", {"to": "leader"})]
    t.wavetank("check", record(t, events)).expect(1, err="Election Safety")


def test_unknown_values_prove_no_violation(t):
    far = 10**12
    for events in (
        [
            ("a", "role", {"to": "leader"}),
            ("b", "role", {"to": "leader"}),
        ],
        [*message(1, "a", "c", "X", term=9), ("a", "restart", {})],
        [("a", "commit", {"to": 100}), append("b", "1@1 noop")],
        [
            ("a", "restart", {"state": {"term": 7, "last": f"{far}@7"}}),
            append("a", f"{far + 1}@7 noop"),
            ("a", "commit", {"to": far + 1}),
        ],
    ):
        t.wavetank("check", record(t, [("c", "term", {"to": 9}), *events])).expect(0)


def reads(answers):
    return [
        event
        for i, answer in enumerate(answers, 1)
        for event in (
            ("a", "request", {"at_us": i * 2000, "id": i, "command": "get", "linearizable": "yes"}),
            (
                "a",
                "response",
                {"at_us": i * 2000 + 1000, "id": i, "status": "ok", "answer": answer},
            ),
        )
    ]


def test_different_answers_are_not_folded_as_the_same(t):
    for answers in ("12345", "12222", "11211"):
        shows(picture_words(t, record(t, reads(answers), "a")), ["different answers"], ["the same"])
    shows(picture_words(t, record(t, reads("11111"), "a")), ["the same 4 times more"])


def test_check_says_when_it_judged_nothing(t):
    for options in ([], ["-q"]):
        t.wavetank("check", *options, record(t, reads("12"), "a")).expect(
            2, err="nothing could be judged"
        )
    t.wavetank("check", "-q", record(t, [("a", "term", {"to": 1})])).expect(0, not_err="judged")


def test_merge_keeps_wall_clock_and_source(t):
    now = 1766570000000005
    t.write(
        "a.jsonl",
        jsonl(
            [
                {"format": "wavetank-trace/1", "node": "a", "nodes": ["a"]},
                {"at_us": now, "kind": "term", "to": 2},
                {
                    "at_us": now + 1,
                    "kind": "term",
                    "to": 1,
                    "wall_us": now + 2,
                    "source": "raft.go:812",
                },
            ]
        ),
    )
    t.wavetank("merge", "-o", "m.jsonl", "a.jsonl").expect(0)
    origins = [(e["wall_us"], e["source"]) for e in map(json.loads, t.lines("m.jsonl")[1:])]
    check(origins == [(now, "a.jsonl:2"), (now + 2, "raft.go:812")], origins)
    origin = "raft.go:812, 2025-12-24 09:53:20.000007 UTC"
    t.wavetank("check", "m.jsonl").expect(1, err=origin)
    t.wavetank("replay", "--step", "m.jsonl", stdin="n\n").expect(0, out=origin)
    t.wavetank("replay", "--at", "2", "m.jsonl").expect(0, out=origin)


def test_an_inserted_violation_renumbers_causes_and_messages(t):
    path = record(
        t,
        [
            ("a", "term", {"to": 2}),
            ("a", "term", {"to": 1}),
            *message(1, "b", "c", "X", why=3, source=4),
            ("c", "role", {"to": "leader", "causes": [1, 4]}),
        ],
    )
    t.wavetank("replay", "--step", path, stdin=">\np\n").expect(
        0, out=[" at E1 and E5", "caused by E4", "why 3 source 4"]
    )
