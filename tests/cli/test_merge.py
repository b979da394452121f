"""`wavetank merge`: what each server has recorded for itself becomes one recording, in an order that
respects cause, whatever the clocks say; what is missing is said."""
import json
import os
import re
import time

from harness import ROOT, check

NODES = ["a", "b", "c"]


def part(t, node, *events, ahead_us=0, nodes=None, file=None):
    """One server's file.  Events are (at_us, kind, fields); its clock is ahead by so much."""
    lines = ["", json.dumps({"format": "wavetank-trace/1", "node": node, "nodes": nodes or NODES})]
    for at, kind, fields in events:
        lines.append(json.dumps({"at_us": 10_000_000_000 + at + ahead_us, "kind": kind, **fields}))
    return t.write((file or node) + ".jsonl", "\n".join(lines) + "\n")


def election(t, ahead_us=(0, 0, 0)):
    """a is elected by b; c hears nothing, and what b says of it comes twice."""
    vote = {"to": 1}
    part(t, "a", (0, "timer", {"timer": "election"}), (1, "term", vote),
         (2, "vote", {"candidate": "a"}), (3, "role", {"to": "candidate"}),
         (4, "send", {"id": 901, "to": "b", "type": "RequestVote"}),
         (5, "send", {"id": 902, "to": "c", "type": "RequestVote"}),
         (304, "deliver", {"id": 77}), (305, "role", {"to": "leader"}),
         (310, "deliver", {"id": 77}), ahead_us=ahead_us[0])
    part(t, "b", (104, "deliver", {"id": 901}), (105, "term", vote),
         (106, "vote", {"candidate": "a"}),
         (204, "send", {"id": 77, "to": "a", "type": "RequestVoteReply", "granted": "yes"}),
         ahead_us=ahead_us[1])
    part(t, "c", (600, "timer", {"timer": "election"}), ahead_us=ahead_us[2])
    return ["a.jsonl", "b.jsonl", "c.jsonl"]


def merged(t, files, *said):
    t.wavetank("merge", *files).expect(0, out=["out/merged.trace.jsonl: ", *said])
    return [json.loads(line) for line in t.lines("out/merged.trace.jsonl")][1:]


def test_clocks_that_differ_change_nothing(t):
    right = merged(t, election(t), "of 3 servers", "1 message never arrived",
                   "1 message arrived once more")
    kinds = [(e["node"], e["kind"]) for e in right]
    check(kinds.index(("a", "send")) < kinds.index(("b", "deliver")) < kinds.index(("b", "send"))
          < kinds.index(("a", "deliver")), kinds)
    check(right[0]["at_us"] == 0 and right[-1]["at_us"] == 600, right)
    for ahead_us in ((0, 3_600_000_000, 0), (0, -3_600_000_000, 0), (5_000_000, 0, 5_000_000)):
        skewed = merged(t, election(t, ahead_us))
        check([{**e, "wall_us": 0} for e in skewed] == [{**e, "wall_us": 0} for e in right],
              f"another order with {ahead_us}")


def test_lost_and_doubled_messages_are_shown_as_such(t):
    events = merged(t, election(t))
    drop, = [e for e in events if e["kind"] == "drop"]
    sends = {e["id"]: e for e in events if e["kind"] == "send"}
    check(drop["reason"] == "lossy" and sends[drop["id"]]["to"] == "c", drop)
    double, = [e for e in events if e["kind"] == "duplicate"]
    came = [e["id"] for e in events if e["kind"] == "deliver" and e["node"] == "a"]
    check(came == [double["id"], double["copy"]], events)
    t.wavetank("check", "out/merged.trace.jsonl").expect(0)
    t.wavetank("render", "out/merged.trace.jsonl").expect(0)
    picture = t.read("out/svg/merged_1.svg")
    check("lossy" in picture and picture.count("granted") >= 2, picture)


def test_each_event_has_what_led_to_it(t):
    events = merged(t, election(t))
    role = next(e for e in events if e.get("to") == "leader")
    answer = events[role["cause"] - 1]
    send = events[answer["cause"] - 1]
    check([answer["kind"], send["kind"], send["node"]] == ["deliver", "send", "b"], (answer, send))


def test_a_kill_costs_the_line_that_was_being_written(t):
    files = election(t)
    part(t, "c", (10, "term", {"to": 0}), file="later")
    with open(t.path("c.jsonl"), "a", encoding="utf-8") as f:
        f.write('{"at_us":10000000700,"kind":"te' + t.read("later.jsonl") + '{"at_us":10000007')
    events = merged(t, files, "2 lines were cut by crashes, and are left out")
    check(events[-1]["kind"] == "term", events)
    t.write("c.jsonl", t.read("c.jsonl").replace('"kind":"te\n', '"kind":"te\n{"kind":"crash"}\n'))
    t.wavetank("merge", *files).expect(2, err="c.jsonl:4: error: the line is no JSON object")


def test_a_server_that_starts_again_was_down_before(t):
    files = election(t)
    start = {"state": {"term": 0, "vote": "", "last": "0@0"}}
    part(t, "c", (0, "restart", start), (1, "timer", {"timer": "election"}), (600, "restart", start))
    events = merged(t, files)
    check([e["kind"] for e in events if e["node"] == "c" and e["kind"] != "drop"] ==
          ["restart", "timer", "crash", "restart"], events)
    check(next(e for e in events if e["kind"] == "drop")["reason"] == "crashed", events)


def test_what_does_not_fit_is_refused_with_its_place(t):
    files = election(t)
    t.wavetank("merge").expect(2, err="name the recordings of all servers")
    t.wavetank("merge", *files[:2]).expect(2, err="the recording of c is missing")
    t.wavetank("check", "a.jsonl").expect(2, err=["a.jsonl:2: error: this is what one server alone",
                                                  "wavetank merge"])
    part(t, "x", nodes=["x", "y"])
    t.wavetank("merge", *files, "x.jsonl").expect(2, err="x.jsonl:2: error: the nodes are not")
    part(t, "c", (0, "send", {"id": 77, "to": "a", "type": "Hello"}))
    t.wavetank("merge", *files).expect(2, err="two messages have the id 77")
    part(t, "c", (0, "deliver", {"id": 901}))
    t.wavetank("merge", *files).expect(2, err="c.jsonl:3: error: this message was sent to somebody")
    part(t, "c", (0, "role", {"to": "king"}))
    t.wavetank("merge", *files).expect(2, err="c.jsonl:3: error: 'to' is 'king', which does not fit")
    check(not t.exists("out/merged.trace.jsonl"), "a recording that is half written stays")


def test_messages_that_wait_for_each_other_are_refused(t):
    nodes = ["a", "b"]
    for node, other, mine, its in (("a", "b", 1, 2), ("b", "a", 2, 1)):
        part(t, node, (0, "deliver", {"id": its}), (1, "send", {"id": mine, "to": other, "type": "X"}),
             nodes=nodes)
    t.wavetank("merge", "a.jsonl", "b.jsonl").expect(2, err="arrives before it can have been sent")


def test_what_nobody_has_sent_is_left_out_and_said(t):
    files = election(t)
    part(t, "c", (600, "deliver", {"id": 5}), (601, "term", {"to": 1}))
    events = merged(t, files, "1 message arrived that nobody recorded as sent")
    check(events[-1]["kind"] == "term" and events[-1]["cause"] == 0, events)


def test_the_page_shows_how_a_server_records_itself(t):
    with open(os.path.join(ROOT, "docs/reference/recordings.md"), encoding="utf-8") as f:
        code = re.search(r"^```python\n(.*?)^```", f.read(), re.M | re.S).group(1)
    names = {"json": json, "time": time}
    exec(code, names)  # pylint: disable=exec-used
    for term in (3, 4):  # each of them starts twice
        a, b, c = (names["Recording"](t.path(n + ".jsonl"), n, NODES, term=term, vote="",
                                      last="0@0") for n in NODES)
        number = time.time_ns() >> 12
        a.tell("term", to=term + 1)
        a.tell("send", id=number, to="b", type="RequestVote")
        b.tell("deliver", id=number)
        for recording in (a, b, c):
            recording.file.close()
    t.wavetank("merge", "a.jsonl", "b.jsonl", "c.jsonl").expect(0, out="15 events of 3 servers")
    t.wavetank("check", "out/merged.trace.jsonl").expect(0)
