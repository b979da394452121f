"""What a person gets who has to understand a violation: the invariant, its section of the
thesis, the two facts that contradict each other, and the events that caused each; on the
screen, in the trace, in the table and in the diagram."""
import csv
import io
import json
import re
import shlex

import pytest
from harness import check, golden
from planted_violations import VOTES, unwanted

pytestmark = pytest.mark.usefixtures("planted_bugs")


def reports(t):
    """The report of each, by name."""
    names = unwanted(t)
    out = t.wavetank("run", "--verbose", "scenarios").expect(1).out
    parts = re.split(r"^failed  +(\S+)  ", out, flags=re.M)
    found = dict(zip(parts[1::2], parts[2::2]))
    check(sorted(found) == names, sorted(set(names) - set(found)))
    return found


def events(t, name):
    return [json.loads(line) for line in t.lines(f"out/json/{name}.trace.jsonl")[1:-1]]


def violation_of(t, name):
    found = [e for e in events(t, name) if e["kind"] == "violation"]
    check(len(found) == 1, f"{name}: {len(found)} violations")
    return found[0]


@pytest.mark.slow
def test_each_planted_bug_has_its_rule_and_facts(t):
    """An event is named by its node and kind, because its number changes too easily."""
    text = ""
    for name in reports(t):
        run, v = events(t, name), violation_of(t, name)
        text += f"{name}: {v['rule']} at {v['node']}\n"
        for fact in ("one", "other"):
            cause = run[v[fact + "_seq"] - 1]
            words = re.sub(r" \(event \d+\)|(?<=event) \d+", "", v[fact])
            text += (f"  {words} [{cause['node']} {cause['kind']}, line {cause['line']}, "
                     f"index {v.get(fact + '_index', 0)}]\n")
    golden("violations.txt", text)


@pytest.mark.slow
def test_the_record_names_the_events_of_both_facts(t):
    for name in reports(t):
        v = violation_of(t, name)
        check(v["cite"].startswith("Raft thesis "), v)
        for fact in ("one", "other"):
            check(0 < v[fact + "_seq"] < v["seq"], v)
            check(v[fact].endswith(f"(event {v[fact + '_seq']})"), v)


@pytest.mark.slow
def test_the_report_shows_the_facts_and_the_events_in_words(t):
    for name, report in reports(t).items():
        v = violation_of(t, name)
        block = report.split("\nNodes after event")[0]
        is_risk = "\nThe risk\n" in block
        opening = "The rule" if is_risk else "It promises"
        check(f"\n{v['invariant']} ({v['cite']})\n  {opening}: " in block, block)
        check(("These two contradict each other:" in block) != is_risk, block)
        facts = [re.escape(v[fact]) for fact in ("one", "other")]
        if v["rule"] == "states_differ":  # the report shows the states
            facts = [rf"after index .* \(event {v[x]}\)" for x in ("one_seq", "other_seq")]
        one, other = (re.search(rf"\n  {fact}\n", block).start() for fact in facts)
        check(one < other, block)
        check(re.search(rf"^    > E{v['one_seq']} ", block[one:other], re.M), block)
        same = v["one_seq"] == v["other_seq"]
        last = "the same event" if same else f"    > E{v['other_seq']} "
        check(last in block[other:], block)
        steps = block.split("\nHow it came to this\n")[1]
        check(1 <= len(re.findall(r"^  > E", steps, re.M)), steps)
        check(len(re.findall(r"^  [ >] E", steps, re.M)) <= 14, steps)


@pytest.mark.slow
@pytest.mark.long
def test_every_command_of_the_report_works_as_printed(t):
    for name, report in reports(t).items():
        seq = violation_of(t, name)["seq"]
        commands = dict(re.findall(r"^  (show the state|open the debugger|draw it) +wavetank (.*)$", report,
                                   re.M))
        check(len(commands) == 3, report)
        *replay, opens_at = shlex.split(commands["show the state"])
        guilty = [] if int(opens_at) == seq else [f"The run fails later:\nE{seq} ", " ! "]
        t.wavetank(*replay, opens_at).expect(0, out=[f"Nodes after event {opens_at} ", *guilty])
        shown = t.wavetank(*replay, str(seq)).expect(0, out=[f"Nodes after event {seq} "]).out
        block = report[re.search("  It promises:|  The rule:", report).start():report.index("\nNodes after event")]
        check(block.partition("Shortest form,")[0].rstrip() in shown, block)  # only a run shrinks
        t.wavetank(*shlex.split(commands["open the debugger"])).expect(0, out=f"event {opens_at} of")


def test_the_diagram_tells_it(t):
    t.write("scenarios/votes.scenario", VOTES)
    t.wavetank("run", "--plantuml", "scenarios").expect(1)
    text = t.read("out/plantuml/votes_1.puml")
    told = [line for line in text.splitlines() if "Violated: Election Safety" in line]
    check(len(told) == 1 and told[0].startswith("rnote over n1, n3 #FFD7D3"), text)
    check(text.count("① ") == text.count("② ") == 2 and "\\n② " in told[0], text)


def test_the_table_has_the_facts_and_their_events(t):
    t.write("scenarios/votes.scenario", VOTES)
    t.wavetank("run", "--csv", "--digest-csv", "scenarios").expect(1)
    for kind in ("csv", "digest_csv"):
        rows = list(csv.DictReader(io.StringIO(t.read(f"out/{kind}/votes.csv"))))
        row = next(r for r in rows if r["kind"] == "violation")
        for text in ("Election Safety", "Raft thesis 3.2", "(event 14)", "(event 22)"):
            check(text in row["detail"], row["detail"])


def test_stepping_goes_to_what_caused_each_fact(t):
    t.write("scenarios/votes.scenario", VOTES)
    t.wavetank("run", "scenarios").expect(1)
    trace = "out/json/votes.trace.jsonl"
    out = t.wavetank("replay", "--step", trace, stdin="f\n1\n2\n").expect(
        0, out=["  1 n2 voted for n2 in term 1 (event 14)\n",
                "  2 n2 voted for n1 in term 1 (event 22)\n"]).out
    places = [int(x) for x in re.findall(r"^event (\d+) of", out, re.M)]
    check(places == [1, 23, 14, 22], places)
    t.write("scenarios/good.scenario", VOTES.replace("bug vote_twice\n", ""))
    t.wavetank("run", "scenarios/good.scenario").expect(0)
    t.wavetank("replay", "--step", "out/json/good.trace.jsonl", stdin="1\n").expect(
        0, out="nothing is violated in this trace")


def test_a_fact_without_an_event_was_so_from_the_start(t):
    t.write("scenarios/votes.scenario", VOTES)
    t.wavetank("run", "scenarios").expect(1)
    text = t.read("out/json/votes.trace.jsonl")
    t.write("start.trace.jsonl", re.sub(r',"one_seq":\d+', "", text, count=1))
    out = t.wavetank("replay", "--at", "23", "start.trace.jsonl").expect(0).out
    check("n2 voted for n2 in term 1 (event 14)\n      true from the start" in out, out)
    check("    > E22 " in out, out)
    t.wavetank("replay", "--step", "start.trace.jsonl", stdin="1\n").expect(
        0, out="it was so from the start")
    t.wavetank("render", "start.trace.jsonl").expect(0)
