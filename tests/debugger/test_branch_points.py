"""Properties of the debugger over the catalogue. POINTS=N and SEED=N change the sample."""

import json
import os
import random
import re
from collections import Counter
from pathlib import Path

import pytest
from harness import ROOT, check, needs_bugs

POINTS = int(os.environ.get("POINTS", "500"))
SEED = int(os.environ.get("SEED", "1"))
SCENARIOS = POINTS // 5
EVENTS_MAX = 3 * POINTS
NUMBERING = {"seq", "cause", "causes", "line", "section", "copied"}
NUMBERING |= {"one", "other", "one_seq", "other_seq"}


def sample_traces(t, rng):
    """Runs random scenarios of the catalogue, and returns the events of each trace."""
    needs_bugs(t)
    paths = sorted(map(str, Path(ROOT, "scenarios").rglob("*.scenario")))
    t.wavetank("run", "-q", *rng.sample(paths, min(SCENARIOS, len(paths)))).expect(0)
    traces = sorted(Path(t.path("out/json")).rglob("*.jsonl"))
    return {str(p): events_of(t, p) for p in traces if p.read_bytes().count(b"\n") <= EVENTS_MAX}


def events_of(t, path):
    return json.loads("[" + ",".join(t.read(path).split("\n")[1:-2]) + "]")


def of_cluster(events):
    """The events that determine every node's state and the queue."""
    return [
        {key: value for key, value in event.items() if key not in NUMBERING}
        for event in events
        if event["kind"] not in ("section", "command", "expect", "note")
    ]


def end_of_step(events, seq):
    """An upper bound: the step is over before a second delivery, timer or command begins."""
    commands = [e["verb"] for e in events[:seq] if e["kind"] == "command"]
    is_batch = commands[-1:] == ["busy"]  # all its deliveries are one step
    kinds = ("command",) if is_batch else ("deliver", "timer", "command")
    starts = [e["seq"] for e in events[seq:] if e["kind"] in kinds]
    if events[seq - 1]["kind"] == "command" and not is_batch:
        starts = starts[1:]
    return starts[0] - 1 if starts else len(events)


@pytest.mark.slow
@pytest.mark.long
def test_saved_branches_reproduce_their_state(t):
    rng = random.Random(SEED)
    traces = sample_traces(t, rng)
    points = []
    for path, count in Counter(rng.choices(list(traces), k=POINTS)).items():
        events, script = traces[path], ""
        inputs = [e["seq"] for e in events if e["kind"] in ("deliver", "timer", "command")]
        violated = any(e["kind"] == "violation" for e in events)
        for _ in range(count):
            # The step of a violation cannot be continued.
            seq = rng.randint(1, max(1, inputs[-1] - 2) if violated else len(events))
            script += f'g {seq}\n:do note "here"\n:save saved/{len(points)}.scenario\n'
            if len(points) % 5 == 0:
                script += f":resume\n:save resumed/{len(points)}.scenario\n:undo\n"
            script += ":undo\n"
            points.append((path, seq))
        t.wavetank("replay", "--step", path, stdin=script).expect(0)
    t.wavetank("run", "-q", "saved")
    t.wavetank("run", "-q", "resumed").expect(0)
    for number, (path, seq) in enumerate(points):
        events, saved = traces[path], events_of(t, f"out/json/saved/{number}.trace.jsonl")
        where = f"{path}, event {seq}:\n" + t.read(f"saved/{number}.scenario")
        notes = [i for i, e in enumerate(saved) if e.get("text") == "here"]
        check(notes, f"the branch is not reached: {where}")
        reached, allowed = of_cluster(saved[: notes[0]]), events[: end_of_step(events, seq)]
        check(len(reached) >= len(of_cluster(events[:seq])), f"too short: {where}")
        check(reached == of_cluster(allowed)[: len(reached)], f"other events: {where}")
        expected = [e["condition"] for e in events[:seq] if e["kind"] == "expect"]
        kept = [e["condition"] for e in saved[: notes[0]] if e["kind"] == "expect"]
        check(kept == expected, f"other expectations: {where}")
        # An interrupted `converge` starts again, with a heartbeat of its own.
        if number % 5 == 0 and all(e.get("text") != "converge" for e in events[:seq]):
            resumed = events_of(t, f"out/json/resumed/{number}.trace.jsonl")
            check(of_cluster(resumed) == of_cluster(events), f"resumed otherwise: {where}")


@pytest.mark.slow
@pytest.mark.long
def test_conditions_on_a_trace_agree_with_the_simulator(t):
    wrong, asked = [], 0
    for path, events in sample_traces(t, random.Random(SEED)).items():
        expects = [e for e in events if e["kind"] == "expect"]
        script = "".join(f"g {e['seq']}\n:print {e['condition']}\n" for e in expects)
        out = t.wavetank("replay", "--step", path, stdin=script).expect(0).out
        answers = re.findall(r"^(?:true|false|unknown): .*", out, re.M)
        check(len(answers) == len(expects), out)
        asked += len(answers)
        for expect, answer in zip(expects, answers, strict=False):
            if not answer.startswith("true"):
                wrong.append(f"{path} #{expect['seq']} {expect['condition']}: {answer}")
    check(asked > SCENARIOS and not wrong, "\n".join(wrong))


def test_a_branch_can_begin_after_a_check_that_the_scenario_defers(t):
    needs_bugs(t)
    t.wavetank("run", "-q", f"{ROOT}/scenarios/bugs/commit_old_term.scenario").expect(0)
    (path,) = Path(t.path("out/json")).rglob("*.jsonl")
    commit = next(e["seq"] for e in events_of(t, path) if e["kind"] == "commit")
    script = f'g {commit}\n:do note "here"\n:resume\n'
    result = t.wavetank("replay", "--step", str(path), stdin=script)
    result.expect(0, out=["note: here", "Leader Completeness"], not_out="diverges")


def test_a_message_that_is_dropped_on_arrival_counts_in_a_divided_deliver(t):
    text = "cluster 5\ntimeout n1\ncrash n2\ndeliver 4\n"
    t.wavetank("run", "-q", t.scenario("x.scenario", text)).expect(0)
    path = "out/json/x.trace.jsonl"
    first = next(e["seq"] for e in events_of(t, path) if e["kind"] == "deliver")
    script = f'g {first}\n:do note "here"\n:resume\n:save saved.scenario\n'
    t.wavetank("replay", "--step", path, stdin=script).expect(0)
    assert re.findall(r"deliver \d+|here", t.read("saved.scenario")) == [
        "deliver 2", "here", "deliver 2",
    ]  # fmt: skip


@pytest.mark.parametrize("fault", ["disk n2 error write", "drop n1 -> c1"])
@pytest.mark.parametrize("is_typed", [True, False])
def test_a_fault_that_has_not_struck_yet_stays_in_the_branch(t, fault, is_typed):
    lines = ["elect n1", 'request c1 "add 1" to n1', fault, 'propose n1 "add 2"', "settle"]
    written = 2 if is_typed else 3
    t.write("x.scenario", "\n".join(["cluster 3", *lines[:written], ""]))
    keys = [">", *(f":do {line}" for line in lines[written:]), ":save y.scenario", ""]
    t.wavetank("replay", "--step", "x.scenario", stdin="\n".join(keys)).expect(0)
    assert "\n".join(lines) in t.read("y.scenario")
    assert "tolerant" not in t.read("y.scenario")


def test_a_branch_goes_on_while_a_write_is_on_no_disk(t):
    t.write("x.scenario", 'cluster 1\nelect n1\npropose n1 "add 1"\nsettle\ncrash n1\n')
    keys = ">\n:do restart n1 wiped\n:do crash n1\n:save y.scenario\n"
    t.wavetank("replay", "--step", "x.scenario", stdin=keys).expect(0, not_out="diverges")
    assert "restart n1 wiped\ncrash n1\n" in t.read("y.scenario")
