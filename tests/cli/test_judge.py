"""`wavetank check` judges a stored trace without running it: for each planted bug it names the same
invariant as the run did, although the trace does not say so any more; and no trace of a right
scenario raises an alarm."""
import json
import os
import re

import pytest
from harness import ROOT, check

pytestmark = pytest.mark.usefixtures("planted_bugs")

SCENARIOS = os.path.join(ROOT, "scenarios")


def without_violation(text):
    """The invariant that is violated, and the trace as it would be if nobody had seen that: the
    other events numbered anew, without the footer.  None: nothing is violated."""
    if '"kind":"violation"' not in text:
        return None, None
    lines = [json.loads(line) for line in text.splitlines()]
    gone = next(e for e in lines if e.get("kind") == "violation")
    events = [e for e in lines[1:-1] if e is not gone]
    for e in events:
        for key in ("seq", "cause"):
            e[key] -= e[key] > gone["seq"]
    return gone["invariant"], "".join(json.dumps(e, ensure_ascii=False) + "\n"
                                      for e in [lines[0]] + events)


@pytest.mark.slow
@pytest.mark.long
def test_a_trace_is_judged_as_its_run_was(t):
    t.wavetank("run", SCENARIOS, "--quiet", "--out", "out").expect(0)
    expected = {}
    for folder, _, names in os.walk(os.path.join(t.folder, "out/json")):
        for name in names:
            path = os.path.join(folder, name)
            with open(path, encoding="utf-8") as f:
                invariant, text = without_violation(f.read())
            if invariant:
                expected[name] = invariant
                os.remove(path)
                t.write("cut/" + name, text)
    check(len(expected) > 40, expected)
    t.wavetank("check", "out/json").expect(0, out=", 0 with mistakes")
    err = t.wavetank("check", "cut").expect(1).err
    found = dict(re.findall(r'^cut/(\S+?):\d+: error: (?:Invariant ")?(.*?)"? (?:is )?violated', err, re.M))
    check(found == expected, {n: (i, found.get(n)) for n, i in expected.items()
                              if found.get(n) != i})


def test_a_violation_that_the_scenario_expects_is_no_mistake(t):
    t.wavetank("run", os.path.join(SCENARIOS, "bugs/vote_twice.scenario")).expect(0)
    t.wavetank("check", "out").expect(
        0, out="Election Safety is violated, as its scenario expects")


# ---- recordings that somebody else wrote ------------------------------------------------

EXAMPLE = os.path.join(ROOT, "docs/examples/recording.trace.jsonl")


def recording(t, *changes, without=()):
    """The example with some texts replaced and some kinds left out, numbered anew."""
    with open(EXAMPLE, encoding="utf-8") as f:
        text = f.read()
    for old, new in changes:
        check(text.count(old) == 1, old)
        text = text.replace(old, new)
    head, *events = [json.loads(line) for line in text.splitlines()]
    events = [e for e in events if e["kind"] not in without]
    for seq, e in enumerate(events, 1):
        e["seq"] = seq
    t.write("x.trace.jsonl", "".join(json.dumps(e) + "\n" for e in [head] + events))
    return t.wavetank("check", "x.trace.jsonl")


def test_a_recording_is_judged_by_what_it_tells(t):
    recording(t).expect(0, out=["not judged: equal state, because `apply.hashes` is missing",
                                "judged by the logs: what is on disks, because `disk` is missing"],
                        not_out="not judged: Election Safety")
    recording(t, ('"to":"leader"}\n{"seq":12', '"to":"leader"}\n'
                  '{"seq":12,"kind":"term","node":"c","to":1}\n'
                  '{"seq":12,"kind":"role","node":"c","to":"leader"}\n{"seq":12')).expect(
                      1, err=["Election Safety is violated", "a became leader of term 1 (event 11)",
                              "c became leader of term 1 (event 13)"])
    recording(t, ('"1@1 noop","2@1 command', '"1@1 noop","2@1 session')).expect(
        1, err=["Log Matching is violated", "b wrote 2@1 with different content"])
    recording(t, ('["1@1 noop","2@1 command \\"add 5\\""]', '["1@1 noop"]')).expect(
        1, err=['Invariant "Committed stays" violated', "entry 2@1 is durable only on a"])
    recording(t, ('"at":"2@1"', '"at":"3@1"')).expect(
        1, err=['Invariant "acknowledged" violated', "wavetank replay --step x.trace.jsonl, then f"])


def test_what_is_wrong_with_a_recording_is_shown_where_it_happened(t):
    """c leads in a's term; its events behind that keep their causes."""
    recording(t, ('"to":"leader"}\n{"seq":12', '"to":"leader"}\n'
                  '{"seq":12,"kind":"term","node":"c","to":1}\n'
                  '{"seq":12,"kind":"role","node":"c","to":"leader"}\n{"seq":12')).expect(1)
    r = t.wavetank("replay", "--step", "x.trace.jsonl", stdin="f\n1\n2\nn\nn\n/deliver\n").expect(0)
    check(re.search(r"  deliver #(\d+) .*\n  caused by E\d+ .*  send #\1 .*\n(.*\n)*\Z", r.out),
          "what comes later has lost its cause")
    places = [int(x) for x in re.findall(r"^event (\d+) of", r.out, re.M)]
    check(places[1:6] == [14, 11, 13, 14, 15] and places[6] > 15, places)
    check("VIOLATION of Election Safety" in r.out, r.out)
    t.wavetank("render", "--quiet", "x.trace.jsonl").expect(0)
    check("Violated: Election Safety" in t.read("out/svg/x_1.svg"), "it is not drawn")
    t.wavetank("replay", "--at", "14", "x.trace.jsonl").expect(0, out="These two contradict")


def test_what_a_recording_lacks_is_said_and_not_guessed(t):
    recording(t, without=["term"]).expect(
        0, out=["not judged: Election Safety, ", "because `term` is missing"])
    r = recording(t, without=["append"]).expect(
        0, out=["Log Matching, ", "Committed stays, ", "because `append` is missing"])
    check(r.out.count("`append` is missing") == 1, "it is said again for each invariant")
    recording(t, ('"to":"leader"}\n{"seq":12', '"to":"king"}\n{"seq":12')).expect(
        2, err=["'to' is 'king', which does not fit"])
    recording(t, (',"to":"leader"}\n{"seq":12', '}\n{"seq":12')).expect(2, err="'to' is missing")
    t.write("x.jsonl", '{"format":"wavetank-trace/1","nodes":["a"]}\n{"kind":"crash","node":"a"}\n')
    t.wavetank("check", "x.jsonl").expect(2, err=["x.jsonl:2:", "'seq' is missing"])


def test_a_recording_says_from_when_on_members_count(t):
    """a leads a, b and c, and adds d: are two of them a majority still?"""
    def both(index, entry):
        return [{"kind": "append", "node": n, "entries": [f"{index}@1 {entry}"]} for n in "ab"]

    begun = [{"kind": "term", "node": "a", "to": 1}, {"kind": "role", "node": "a", "to": "leader"},
             *both(1, "noop"), {"kind": "commit", "node": "a", "to": 1},
             *both(2, 'config "a b c d"'), {"kind": "commit", "node": "a", "to": 2}]
    further = [{"kind": "config", "node": "a", "members": "a b c d"},
               *both(3, "noop"), {"kind": "commit", "node": "a", "to": 3}]

    def checked(events, **header):
        head = {"format": "wavetank-trace/1", "nodes": ["a", "b", "c", "d"], "members": "a b c"}
        lines = [head | header] + [{"seq": i} | e for i, e in enumerate(events, 1)]
        t.write("x.trace.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
        return t.wavetank("check", "x.trace.jsonl")

    checked(begun).expect(1, err=['x.trace.jsonl:9: error: Invariant "Committed stays" violated',
                                  "a quorum is 3 of 4"])
    for count in ("durable", "applied"):
        checked(begun, members_count=count).expect(0)
        checked(begun + further, members_count=count).expect(
            1, err=['x.trace.jsonl:13: error: Invariant "Committed stays" violated',
                    "a quorum is 3 of 4"])
    checked(begun, members_count="later").expect(
        2, err=["'members_count' cannot be 'later'", "known are appended durable applied"])


def test_logs_that_are_older_than_the_recording_are_not_judged(t):
    first = '{"seq":1,"at_us":150000,"kind":"term","node":"a","to":1}'
    recording(t, (first, '{"seq":1,"kind":"append","node":"c","entries":["7@1 noop"]}\n' + first)
              ).expect(0, out=["Committed stays", "because `append` is missing",
                               "`append` is missing for entries of c"],
                       not_out="not judged: Election Safety")


def test_every_crash_and_every_leader_of_a_recording_is_drawn(t):
    """However often they come, and whatever repeats itself between them."""
    events = [("role", "a", {"to": "leader"})]
    for n in range(1, 301):
        events += [("request", "a", {"id": n, "command": "add 1"}),
                   ("response", "a", {"id": n, "status": "ok", "answer": "1"})]
        if n % 50 == 0:
            events += [("crash", "b", {}), ("restart", "b", {}), ("role", "a", {"to": "follower"}),
                       ("role", "a", {"to": "leader"})]
    lines = [{"format": "wavetank-trace/1", "nodes": ["a", "b"]}]
    lines += [{"seq": seq, "at_us": seq * 1000, "kind": kind, "node": node, **fields}
              for seq, (kind, node, fields) in enumerate(events, 1)]
    t.write("x.trace.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
    t.wavetank("render", "x.trace.jsonl").expect(0)
    folder = t.path("out/svg")
    picture = "".join(t.read(os.path.join(folder, name)) for name in sorted(os.listdir(folder)))
    texts = re.findall(r">([^<>]+)</tspan>|>([^<>]+)</text>", picture)
    drawn = [(a or b).strip() for a, b in texts]
    check(drawn.count("crash") == drawn.count("restart") == 6, drawn)
    check("times more" in picture, "nothing is folded")


def test_a_recording_is_drawn_and_looked_at(t):
    t.wavetank("replay", "--at", "21", EXAMPLE).expect(0, out="a     leader")
    t.wavetank("replay", EXAMPLE).expect(2, err="holds no scenario")
    t.wavetank("render", "--svg", "--plantuml", "--out", "out", EXAMPLE).expect(
        0, not_err="cut short")
    for name in ("plantuml/recording_1.puml", "svg/recording_1.svg"):
        check("RequestVote" in t.read("out/" + name), f"no message in {name}")
        check("cut short" not in t.read("out/" + name), f"{name} misses an end")


def test_the_page_says_what_each_invariant_needs(t):
    with open(os.path.join(ROOT, "sim/checker/invariants.h"), encoding="utf-8") as f:
        needs = re.findall(r'X\(\w+, "([^"]+)", "[^"]+",[\s\\]*"([^"]+)"', f.read())
    with open(os.path.join(ROOT, "docs/reference/recordings.md"), encoding="utf-8") as f:
        page = f.read()
    check(len(needs) >= 14, needs)
    for name, events in needs:
        row = "| " + name + " | " + " ".join(f"`{e}`" for e in events.split()) + " |"
        check(row in page, row)
