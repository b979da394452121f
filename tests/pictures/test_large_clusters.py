"""What a shared column, a band, a red bar and the page's lanes say is true, with up to 16 nodes.

Each rule yields its name, what the picture says, and what the trace's JSON shows."""

import random
import re
from collections import Counter
from itertools import pairwise
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest
from fold_checks import Run
from harness import check_none
from label_claims import of_kind, words_in
from outage_checks import LONG_GAP_US
from seed_ranges import for_a_release
from svg_checks import SVG

FAULTS = [
    ("isolate {a}", "heal"),
    ("isolate leader", "heal"),
    ("partition {some} | others", "heal"),
    ("cut others -> leader", "heal"),
    ("hold leader -> {some}", "release all <-> all"),
    ("crash {some}", "restart all"),
    ("crash leader", "restart all"),
    ("pause {a}", "resume {a}"),
    ("campaign {a}", "settle"),
]
MANY = for_a_release(range(1, 41))
PROMPT_US = 100_000


def scenario(seed):
    dice = random.Random(seed)
    nodes = [f"n{i + 1}" for i in range(dice.choice([3, 5, 10, 11, 12, 14, 16, 16]))]
    lines = [f"cluster {len(nodes)}", f"seed {seed}", "tolerant", "option heartbeat 100ms"]
    lines += [f"option pre_vote {dice.choice(['on', 'off'])}", "option check_quorum off"]
    lines += ["option election_timeout 400ms..900ms", "elect n1"]
    lines.append(dice.choice(['load "add 1" every 150ms', 'propose n1 "add 1"']))
    for i in range(dice.randint(1, 3)):
        mixed = dice.sample(nodes, len(nodes))
        words = {"a": mixed[0], "some": " ".join(mixed[: dice.randint(1, len(nodes) // 2)])}
        for line in dice.choice(FAULTS):
            lines += [f'section "{i}"'] * (dice.random() < 0.4)
            lines += [line.format(**words), f"advance {dice.choice([3, 200, 1200])}ms"]
    return "\n".join(lines) + "\n"


# ---- shared columns ----


def heads_of(root):
    """By the nodes of each shared column: the role and the term below its name."""
    texts = root.findall(SVG + "text")
    for i, name in enumerate(texts):
        if name.get("class") in ("n", "b") and re.fullmatch(r"n\d+…n\d+", name.text):
            yield name.text, texts[i + 2].text, texts[i + 3].text


def role_of(state):
    return "down" if state["down"] else state["role"].replace("_", "-")


def column_rules(run, pages, columns):
    """A page begins after the rows of earlier pages, whose events may be later than its own."""
    shown = Counter()  # by node: its latest event on an earlier page
    for root in pages:
        first = int(re.search(r"events (\d+)", words_in(root.iter(SVG + "text")))[1])
        for name, role, term in heads_of(root):
            states = [run.state(node, max(first - 1, shown[node])) for node in columns[name]]
            if role != "mixed":
                yield "role of a column", {role}, set(map(role_of, states))
            if term != "terms differ":
                yield "term of a column", {term}, {f"T{x['term']}" for x in states}
        rows = {int(g.get("data-seq")) for g in root.findall(SVG + "g[@data-node]")}
        for e, moment in zip(run.events, run.moment, strict=True):
            if moment in rows and "state" in e:
                shown[e["node"]] = max(shown[e["node"]], e["seq"])
        for g in root.findall(SVG + "g[@data-node]"):
            yield from label_rules(run, g.get("data-node").split(), words_in(g.iter(SVG + "text")))
    for nodes in columns.values():
        led = {x["term"] for node in nodes for _, x in run.states[node] if x["role"] == "leader"}
        yield "leaders in a column", led, set()


def label_rules(run, nodes, words):
    """A role in a shared column is that of all its nodes, or of those that the label names."""
    named = re.search(rf"({run.names}):(?! (?:it|its|has|log) )", words)
    for role, term in (
        re.findall(r"\b(?<!-)(candidate|follower) T(\d+)", words) if len(nodes) > 1 else ()
    ):
        for node in run.servers(named[1]) if named else nodes:
            held = {(x["role"], x["term"]) for _, x in run.states[node]}
            yield "role of a label", (node, (role, int(term)) in held), (node, True)


def log_rules(run, section, mermaid, columns):
    """The last entry of each shared column, at the end of a section."""
    last = max(e["seq"] for e in run.events if e["section"] == section)
    logs = re.findall(r"note over .*? : ((?:all logs|logs? of n).*)", mermaid)[-1:]
    for owners, log in re.findall(
        r"(all logs|logs? of .*?): (.*?)(?=<br/>logs? of|$)", "".join(logs)
    ):
        shared = columns if owners == "all logs" else re.findall(r"n\d+…n\d+", owners)
        for name in () if log.startswith("logs differ") else shared:
            ends = {run.state(node, last)["last"] for node in columns[name]}
            yield "log of a column", set(re.findall(r"\d+@\d+", log)[-1:] or ["0@0"]), ends


def columns_of(run, pages, mermaid):
    """The nodes of each shared column, by its name."""
    lists = {g.get("data-node") for root in pages for g in root.findall(SVG + "g[@data-node]")}
    found = {f"{x[0]}…{x[-1]}": x for x in map(str.split, lists) if len(x) > 1}
    taken = {
        *re.findall(r"participant (n\d+) as n\d+\n", mermaid),
        *(n for x in found.values() for n in x),
    }
    for first, last in re.findall(r"as (n\d+)…(n\d+)", mermaid):  # one without any moment
        rest = run.nodes[run.nodes.index(first) : run.nodes.index(last) + 1]
        found.setdefault(f"{first}…{last}", [x for x in rest if x not in taken])
    return found


# ---- the load without a name, and the lanes ----


def writes_of(run):
    """Each write of the load, with the answer that serves it or None."""
    served = {e["id"]: e for e in of_kind(run.events, "response") if e["status"] == "ok"}
    requests = of_kind(run.events, "request")
    return [
        (e, served.get(e["id"]))
        for e in requests
        if run.events[e["cause"] - 1].get("verb") == "load"
    ]


def has_waited(run, request, answer):
    between = run.events[request["seq"] : answer["seq"]]
    repairs = "heal", "resume", "restart"
    is_repaired = any(e["kind"] in repairs or e.get("verb") == "release" for e in between)
    return is_repaired or answer["at_us"] - request["at_us"] >= PROMPT_US


def band_rules(run):
    writes = writes_of(run)
    for words, _, events in run.labels():
        band = re.search(r"more writes?, (\d+) ms(?: to (\d+) ms)?: (.*)", words)
        own = [(e, answer) for e, answer in writes if band and e in events]
        if own:
            end_us = max(e["at_us"] for e, _ in own)
            slow = [e for e, x in own if x and x["at_us"] > end_us and has_waited(run, e, x)]
            said = re.search(r"(?:(\d+) )?waited", band[3])
            count = int(words.split(" more write")[0].split()[-1])
            yield "waited", int(said[1] or count) if said else 0, len(slow)
            if band[3].startswith("all ok"):
                yield "all ok", all(x and x["at_us"] < end_us + PROMPT_US for _, x in own), True


def outage_rules(run, pages, mermaids):
    """A long time without a success, of which the end is drawn, has a bar and a note."""
    answers = sorted((x for _, x in writes_of(run) if x), key=lambda e: e["seq"])
    drawn = {int(g.get("data-seq")) for root in pages for g in root.findall(SVG + "g[@data-node]")}
    bars = [x for root in pages for x in root.iter(SVG + "rect") if x.get("class") == "outage"]
    periods = re.findall(
        r"is not served, \d+ ms to (\d+) ms", " ".join(mermaids).replace("<br/>", " ")
    )
    for before, end in pairwise(answers):
        if end["at_us"] - before["at_us"] > 2 * LONG_GAP_US and run.moment[end["seq"] - 1] in drawn:
            yield "outage has a bar", bool(bars), True
            if not any("left out" in x for x in mermaids):
                yield "outage has a note", str(end["at_us"] // 1000) in periods, True


def lane_rules(run):
    course, true = run.data["course"], []
    for node, states in run.states.items():
        began = None
        for seq, state in states:
            leads = state["role"] == "leader" and not state["down"]
            if leads and not began:
                began = [run.events[seq - 1]["at_us"], course["to_us"], f"{node} T{state['term']}"]
                true.append(began)
            elif began and not leads:
                began[1], began = run.events[seq - 1]["at_us"], None
    (bars,) = [lane["bars"] for lane in course["lanes"] if lane["kind"] == "leader"]
    yield "leaders' bars", sorted(bar[:3] for bar in bars), sorted(true)


def check(t, text, code=0):
    command = "run", "-q", "--html", "--mermaid", t.write("a.scenario", text)
    t.wavetank(*command, env={"PATH": t.folder}).expect(code)  # without gzip
    run = Run(Path(t.path("out/json/a.trace.jsonl")), Path(t.path("out/html/a.html")), False)
    pages = [ET.fromstring(x) for x in run.data["pictures"]]
    mermaids = run.data["mermaid"]
    columns = columns_of(run, pages, next(iter(mermaids.values())))
    found = [*column_rules(run, pages, columns), *band_rules(run)]
    found += outage_rules(run, pages, mermaids.values())
    found += lane_rules(run) if "course" in run.data else ()
    for section, mermaid in mermaids.items():
        found += log_rules(run, int(section), mermaid, columns)
    wrong = [f"{rule}: {said}, but {true}" for rule, said, true in found if said != true]
    return run, wrong, Counter(rule for rule, _, _ in found)


@pytest.mark.slow
@pytest.mark.parametrize("seeds", [range(201, 213), *MANY], ids=lambda seeds: f"from{seeds[0]}")
def test_random_runs(t, seeds):
    wrong, checked = [], Counter()
    for seed in seeds:
        _, problems, rules = check(t, scenario(seed))
        wrong += [f"seed {seed}, {x}" for x in problems]
        checked += rules
    print(f"# {dict(checked)}")
    check_none(wrong[:30])
    assert checked["term of a column"] and checked["log of a column"] and checked["waited"]


@pytest.mark.slow
def test_an_outage_may_wait_for_a_message_of_an_earlier_section(t):
    assert not check(t, scenario(115))[1]


def test_columns_whose_names_overlap_list_their_nodes(t):
    text = "cluster 10\npreset term n1 n3 n5 n7 n9 1\nadvance 1ms\n"
    t.wavetank("run", "--svg", "--mermaid", t.write("a.scenario", text)).expect(0)
    assert "n1…n9 is n1 n3 n5 n7 n9 · n2…n10 is n2 n4 n6 n8 n10" in t.read("out/svg/a_1.svg")
    assert "n1…n9 is n1 n3 n5 n7 n9" in t.read("out/mermaid/a_1.mmd")


def test_a_node_that_hears_nothing_has_its_own_column(t):
    text = 'cluster 10\nprepare "n10 misses it"\nhold n1 -> n10\nelect n1\nsection "A write"\n'
    run, wrong, checked = check(t, text + 'propose n1 "add 1"\nsettle\n')
    assert not wrong and checked["term of a column"] and checked["log of a column"]
    assert "as n2…n9 ×8\n" in run.data["mermaid"]["2"]
    assert "n10: follower T0" in run.data["mermaid"]["2"]


@pytest.mark.slow
@pytest.mark.parametrize("medium", ["slide", "paper"])
def test_each_of_sixteen_leaders_has_its_own_column(t, medium):
    run, wrong, _ = check(t, "cluster 16\nfor n in all\ncampaign $n\nconverge\nend\n")
    assert not wrong and run.data["mermaid"]["1"].count("participant") == 16
    t.wavetank("render", "--for", medium, "out/json/a.trace.jsonl").expect(0)


def test_nodes_for_which_no_column_is_left_are_named(t):
    text = "cluster 14\n" + "".join(f"preset term n{i} {i}\n" for i in range(1, 15))
    run, wrong, _ = check(t, text + 'section "Apart"\ntimeout n12\n')
    assert not wrong and "n12#58;<br/>candidate T13" in run.data["mermaid"]["1"]
    assert "follower terms differ" in run.data["mermaid"]["1"]


@pytest.mark.slow
def test_the_lane_of_a_leader_without_a_quorum_lasts(t):
    text = "cluster 5\noption pre_vote on\noption check_quorum off\nelect n1\n"
    text += 'load "add 1" every 100ms\n'
    run, wrong, _ = check(
        t, text + "advance 1s\ncut n1 <-> n2 n3 n4\ncut n3 <-> n2 n4\nadvance 2s\n"
    )
    (lane,) = [x for x in run.data["course"]["lanes"] if x["kind"] == "leader"]
    assert not wrong and [bar[1] for bar in lane["bars"]] == [run.data["course"]["to_us"]]


@pytest.mark.slow
def test_writes_that_wait_for_a_heal_are_not_all_ok(t):
    text = "cluster 3\noption pre_vote on\noption check_quorum off\n"
    text += "option election_timeout 1s..2s\n"
    text += 'option heartbeat 100ms\nelect n1\nload "add 1" every 250ms\n'
    text += "advance 500ms\ncut L2b_a2L\n"
    run, wrong, checked = check(t, text + "advance 10s\nheal\nadvance 3s\n")
    assert not wrong and checked["outage has a bar"] and checked["outage has a note"]
    assert re.search(r"39 more writes, \d+ ms to \d+ ms: all waited", "".join(run.data["pictures"]))
