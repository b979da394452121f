"""Each template has a check, also those that no random failure reaches.

Most such sentences need a broken engine.  Here, a trace of the core is edited to look like one's.
For the few that no story reaches, unreached.txt has an example that the checker must refute."""

import json
from pathlib import Path

import checker
import pytest
import random_failures
import templates
from broken_template import template_runs
from build_folder import PROGRAM, built
from context import Context
from grammar import reason, summary
from harness import check_none
from hosted_library import built_engine
from run_record import Run
from stored_stories import library_stories, stored_stories

WRITE, READ, TRANSFER = 'propose n1 "add 1"', 'read n2 "get"', "transfer n1 -> n2"
# A request, and the values of the last event from which on the engine does nothing.
OMISSIONS = [
    (f"cluster 2; elect n1; {READ}", {"kind": "send", "type": "ReadIndex"}),
    (f"cluster 2; elect n1; {READ}", {"kind": "send", "type": "ReadIndexReply"}),
    (f"cluster 2; elect n1; {READ}", {"kind": "response"}),
    (f"cluster 2; elect n1; {WRITE}", {"kind": "append", "node": "n1"}),
    (f"cluster 2; elect n1; {WRITE}", {"kind": "commit", "node": "n1"}),
    (f"cluster 2; elect n1; {WRITE}", {"kind": "response"}),
    (f"cluster 1; elect n1; {WRITE}", {"kind": "commit"}),
    (f"cluster 2; elect n1; {TRANSFER}", {"kind": "send", "type": "TimeoutNow"}),
]
# A request that is refused, and the untrue reason that replaces the core's.
PRETEXTS = [
    ("cluster 2; elect n1; add n2", "log_full"),
    ("cluster 2; option log_max 9; elect n1; snapshot n1; add n2", "log_full"),
    ("cluster 2; elect n1; add n2", "not_leader"),
    ("cluster 2; elect n1; add n2", "transferring"),
    ("cluster 2; elect n1; add n2", "change_in_progress"),
    ("cluster 2; learner n3; elect n1; add n3 learner", "not_caught_up"),
    ('cluster 2; elect n1; read n1 "get" lease', "not_caught_up"),
    ('cluster 2; elect n1; propose n2 "add 1"', "no_leader_yet"),
]


def lines_of(t, script, *options):
    t.wavetank("run", *options, t.write("x.scenario", script.replace("; ", "\n") + "\n"))
    return [json.loads(x) for x in t.lines("out/json/x.trace.jsonl")]


def with_omission(t, script, values):
    header, *events, _ = lines_of(t, f"{script} as r; settle; expect r ok")
    end = [e for e in events if values.items() <= e.items()][-1]
    failure = events[-1] | {"seq": end["seq"], "cause": 0, "passed": "no", "actual": "r pending"}
    failure |= {"subjects": ["pending"], "about": ["r"], "wanted": ["ok"], "found": ["pending"]}
    return [header, *events[: end["seq"] - 1], failure]


def with_pretext(t, script, answer):
    lines = lines_of(t, f"{script} as r; expect r ok")
    [e for e in lines if e.get("kind") == "response"][-1]["answer"] = answer
    return lines


def rare_traces(t):
    traces = [with_omission(t, *x) for x in OMISSIONS] + [with_pretext(t, *x) for x in PRETEXTS]
    traces.append(lines_of(t, "cluster 3; await leader within 1s", "--option", "latency=400ms"))
    return [
        Path(t.path(t.write(f"rare{i}.jsonl", "".join(json.dumps(x) + "\n" for x in lines))))
        for i, lines in enumerate(traces)
    ]


def unreached():
    """The lines of unreached.txt under each of its headings."""
    text = Path(__file__).with_name("unreached.txt").read_text("utf-8")
    blocks = [[x for x in block.splitlines() if x[0] != "#"] for block in text.split("\n\n")]
    return {heading.strip("[]"): lines for heading, *lines in blocks}


@pytest.mark.slow
def test_the_claims_about_an_engine_that_stops_or_gives_a_pretext_hold(t):
    check_none(checker.problems(built("tests/print_claims"), rare_traces(t)))


@pytest.mark.slow
@pytest.mark.parametrize(("heading", "grammar"), [("Reason", reason), ("Summary", summary)])
def test_a_sentence_that_no_story_reaches_is_understood_and_refuted(t, heading, grammar):
    lines_of(t, f"cluster 3; elect n1; {WRITE}; settle; {WRITE} as w; expect w ok")
    run = Run(t.path("out/json/x.trace.jsonl"))
    now, us = len(run.events), run.times[-1]
    for text in unreached()[heading]:
        c = Context(run, heading, text)
        cited = [run.find("role", to="leader")[0]["seq"]]
        c.begin_line({"text": text, "from_us": us, "to_us": us, "as_of": now, "events": cited})
        claims = list(grammar.read(c, text))
        assert "unknown" not in {x.kind for x in claims} and not all(x.holds for x in claims), text


@pytest.mark.slow
@pytest.mark.long
def test_each_template_is_reached_or_listed(t):
    printer = built("tests/print_claims")
    sample = random_failures.check(PROGRAM, printer, 1, 300)
    sample.add(printer, rare_traces(t))
    sample.add(printer, random_failures.failures_of(PROGRAM, stored_stories(), "native", t.folder))
    for name in "etcd", "hashicorp":
        stories, engine = library_stories(name), built_engine(name, name)
        sample.add(printer, random_failures.failures_of(PROGRAM, stories, engine, t.folder))
    for _, (text, problems), *_ in (x for x in template_runs(PROGRAM, t.folder, 24, 3) if x[1]):
        sample.lines.add(text)
        sample.problems += problems
    check_none(sample.problems)
    check_none(list(templates.unused(sample.lines.union(*unreached().values()))))
