"""The optional fields that explain events: quorums, refusals, holds, transfers and catch-up."""

import json
from pathlib import Path

import pytest
from harness import ROOT, check, needs_bugs
from recorded import message, record


def events_of(t, *lines):
    t.wavetank("run", t.write("x.scenario", "\n".join(lines) + "\n")).expect(0)
    t.wavetank("replay", "out/json/x.trace.jsonl").expect(0, not_err="warning")
    return [json.loads(line) for line in t.lines("out/json/x.trace.jsonl")[1:-1]]


def supporters(events, event):
    causes = [events[seq - 1] for seq in event["causes"]]
    return [(c["kind"], c["from"] if c["kind"] == "deliver" else c["node"]) for c in causes]


def changes(events, *names):
    return [tuple(e["state"][n] for n in names) for e in events if names[0] in e.get("state", {})]


def test_an_election_and_a_commit_name_their_quorum(t):
    events = events_of(
        t,
        "cluster 5",
        "learner n6",
        "isolate n2",
        "elect n1",
        "hold disk n1",
        'propose n1 "add 1"',
        "deliver n1 -> n6",
        "deliver n6 -> n1",
        "settle",
    )
    got = [supporters(events, e) for e in events if "causes" in e]
    peers = [("deliver", "n3"), ("deliver", "n4")]
    check(
        got == [[("vote", "n1"), *peers], [("disk", "n1"), *peers], [*peers, ("deliver", "n5")]],
        got,
    )


OLDER_ENTRY = [
    "cluster 3",
    "bug commit_old_term",
    "option batch_max 1",
    "option pipeline_max 1",
    "elect n1",
    "isolate n3",
    "hold AppendEntries",
    'propose n1 "add 1"',
    "settle",
    "drop all",
]


@pytest.mark.parametrize("restarts", [False, True])
def test_a_leaders_copy_of_an_earlier_term_supports_its_commit(t, restarts):
    needs_bugs(t)
    steps_down = ["crash n1", "restart n1"] if restarts else ["timeout n2", "settle"]
    campaigns = ["hold RequestVoteReply", "timeout n1", "settle"]
    wins = ["hold disk n1", "release RequestVoteReply", "release AppendEntries", "advance 60ms"]
    lines = [*OLDER_ENTRY, *steps_down, *campaigns, *wins]
    done = t.wavetank("run", t.write("x.scenario", "\n".join(lines) + "\n"))
    done.expect(1, out="2 (supported by n1 n2)")


def test_a_followers_commit_has_no_supporters_even_in_term_0(t):
    needs_bugs(t)
    events = events_of(
        t,
        "cluster 3",
        "bug term_not_durable",
        'option waive "tells_unsaved_term restart_lowers_vote"',
        "timeout n1",
        "settle",
        "advance 60ms",
    )
    commits = {e["node"]: "causes" in e for e in events if e["kind"] == "commit"}
    assert commits == {"n1": True, "n2": False, "n3": False}


def test_every_election_of_the_catalogue_names_a_majority(t):
    t.wavetank("run", "-q", ROOT + "/scenarios/partitions").expect(0)
    judged = 0
    for path in Path(t.path("out/json")).rglob("*.jsonl"):
        header, *events, _ = map(json.loads, path.read_text().splitlines())
        if any(e["kind"] == "config" for e in events):
            continue
        for e in events:
            if "causes" in e or (e["kind"] == "role" and e["to"] == "leader"):
                check(2 * len(set(supporters(events, e))) > len(header["nodes"]), (path, e))
                judged += 1
    check(judged > 50, judged)


@pytest.mark.slow
def test_a_refusal_has_its_reason(t):
    for story, reason in [
        (["timeout n1", "timeout n2"], "it has voted for itself"),
        (["timeout n1", "timeout n2"], "it has voted for another candidate"),
        (['preset log n2 n3 "1@1"', "timeout n1"], "its log is more up to date"),
        (["preset term n2 5", "timeout n1"], "it is in a later term"),
        (["option pre_vote on", "preset elected n1", "campaign n3"], "it still hears a leader"),
        (['preset log n1 n2 "1@1"', "timeout n1"], "its log lacks the previous entry"),
        (
            ['preset log n1 n2 "1@2"', 'preset log n3 "1@1"', "timeout n1"],
            "its previous entry has another term",
        ),
    ]:
        sends = [e for e in events_of(t, "cluster 3", *story, "settle") if e["kind"] == "send"]
        check(reason in [e.get("why") for e in sends], (reason, sends))
        check(all(("why" in e) == ("no" in (e.get("ok"), e.get("granted"))) for e in sends), sends)


def test_a_command_without_an_event_of_its_own_names_its_effect(t):
    events = events_of(
        t,
        "cluster 3",
        "tolerant",
        "elect n1",
        "hold leader -> others",
        "release n1 -> n2",
        "hold n2 <-> n3",
        "hold disk n2",
        "fail app followers",
        "mend app n3",
    )
    got = [
        (e["op"], e.get("links") or e["nodes"])
        for e in events
        if e["kind"] == "command" and "op" in e
    ]
    check(
        got
        == [
            ("hold", "n1 -> n2 n3"),
            ("release", "n1 -> n2"),
            ("hold", "n2 <-> n3"),
            ("fail_app", "n2 n3"),
            ("mend_app", "n3"),
        ],
        got,
    )


def test_a_leader_shows_what_it_waits_for(t):
    events = events_of(
        t,
        "cluster 3",
        "spare n4",
        "preset elected n1",
        "add n4",
        "settle",
        "transfer n1",
        "settle",
        "transfer n2 -> n3",
        "crash n2",
    )
    got = changes(events, "catching_up", "round", "rounds")
    check(got == [("n4", 1, 10), ("", 0, 0)], got)
    got = changes(events, "transferring")
    check(got == [("n2",), ("",), ("n3",), ("",)], got)


def test_an_entry_that_a_recording_omits_is_not_said_to_be_in_a_snapshot(t):
    state = {"role": "follower", "term": 7, "last": "100@7", "commit": 100}
    events = [(node, "note", {"text": "runs", "state": state}) for node in "abc"]
    events += [("a", "role", {"to": "leader"}), ("a", "append", {"entries": ["101@7 noop"]})]
    for number, peer in enumerate("bc" * 20):
        request = {"term": 7, "prev": "100@7", "entries": ["101@7 noop"]}
        events += message(2 * number + 1, "a", peer, "AppendEntries", **request)
        refusal = {"term": 7, "ok": "no", "cause": len(events)}
        events += message(2 * number + 2, peer, "a", "AppendEntriesReply", **refusal)
    events.append(("b", "commit", {"from": 100, "to": 100}))
    timed = [(node, kind, {"at_us": i * 400000, **x}) for i, (node, kind, x) in enumerate(events)]
    result = t.wavetank("check", record(t, timed))
    assert "followed 100@7, and the receiver's entry there is not recorded" in result.out
