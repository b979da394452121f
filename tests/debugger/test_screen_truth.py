"""Every arrow, role and log on the debugger's screen agrees with the trace.

Arrows and leaders are compared with the file itself, and the table with a piped session.
SCREEN_SEEDS chooses other runs of each generator, such as 101..115."""

import json
import os
import random
import re
from collections import Counter

import pytest
from drawn_runs import GENERATORS
from harness import check_none
from screens import SIZES, frames
from text_checks import width_of

FIRST, LAST = map(int, os.environ.get("SCREEN_SEEDS", "1..2").split(".."))
HEADS = {"deliver": "<>", "drop": "×", "hold": "="}
ROW = r"[ >•12!]{2}E(\d+) +(?:\d+ms|\d+\.\d{3}s)? "


class Run:
    def __init__(self, lines):
        header, *self.events = (json.loads(line) for line in lines[:-1])
        self.nodes = header["nodes"]
        self.leaders = [set()]  # after each event
        leaders, paused = set(), set()
        for e in self.events:
            if e["kind"] in ("role", "crash", "restart"):
                (leaders.add if e.get("to") == "leader" else leaders.discard)(e["node"])
            if e["kind"] in ("pause", "resume", "crash"):
                (paused.add if e["kind"] == "pause" else paused.discard)(e["node"])
            self.leaders.append(leaders - paused)

    def step_of(self, seq):
        """This event, and those of the same node and instant that follow it."""
        first = self.events[seq - 1]
        for e in self.events[seq - 1 :]:
            if (e.get("node"), e["at_us"]) != (first.get("node"), first["at_us"]):
                return
            yield e["seq"]


def lifelines(lines, nodes):
    """The row of the diagram's names, and the column of each lifeline."""
    for row, line in enumerate(lines[:8]):
        for names in re.finditer(r"(?<= {8})(?:\w+ {2,})*\w+", line):
            found = {x[0]: names.start() + x.start() for x in re.finditer(r"\w+", names[0])}
            if next(iter(found)) in nodes:
                return row, {n: x + len(n) // 2 for n, x in found.items() if n in nodes}
    return None, {}


def arrow_rules(run, seq, line, places, until):
    e = run.events[seq - 1]
    senders = [name for name, x in places.items() if line[x] == "●"]
    if e["kind"] not in HEADS or e.get("released"):
        yield "no arrow", senders, []
    elif e["from"] in places and e["to"] in places:
        yield "sender", senders, [e["from"]]
        start = places[e["from"]]
        heads = {
            name
            for name, x in places.items()
            if x != start and {line[x], line[x + (1 if x < start else -1)]} & set(HEADS[e["kind"]])
        }
        alike = {
            x["to"]
            for x in run.events[seq - 1 : until]
            if (x["kind"], x.get("from"), x.get("type")) == (e["kind"], e["from"], e["type"])
        }
        yield "receivers", (e["to"] in heads, heads - alike), (True, set())


def diagram_rules(run, lines):
    top, places = lifelines(lines, run.nodes)
    yield "has a diagram", top is not None, True
    left, right = min(places.values(), default=0), max(places.values(), default=0)
    rows = []
    for line in lines[top + 1 :] if places else []:
        found = re.search(ROW + " *$", line[: left - 1] + " ")
        if found and width_of(line[: right + 1]) == len(line[: right + 1]):
            rows.append((int(found[1]), line.ljust(right + 2)))
    yield "order", [seq for seq, _ in rows], sorted({seq for seq, _ in rows})
    for (seq, line), (until, _) in zip(rows, [*rows[1:], (len(run.events), "")], strict=False):
        if line[left] in "~═":
            continue
        yield from arrow_rules(run, seq, line, places, until)
        for name, x in places.items():
            if line[x] in "┃│":
                true = {name in run.leaders[i] for i in run.step_of(seq)}
                yield "leader", (line[x] == "┃") in true, True


def piped_states(t, trace, run, seqs):
    """For each event and node: its cells in the table, and the entries of its log."""
    script = "".join(f"g {seq}\n" + "".join(f":log {n}\n" for n in run.nodes) for seq in seqs)
    out = t.wavetank("replay", "--step", trace, stdin=script).expect(0).out
    for part in re.split(r"(?m)^event \d+ of ", out)[2:]:
        heads = re.search(r"(?m)^  node .*", part)[0]
        columns = {x[0]: x.start() for x in re.finditer(r"\w+", heads)}
        state = {}
        for name in run.nodes:
            line = re.search(rf"(?m)^  {name} .*", part[part.index(heads) :])[0]
            state[name] = {k: re.match(r"[^ *]*", line[x:])[0] for k, x in columns.items()}
            log = re.search(rf"(?m)^Log of {name}\b.*\n((?:  .*\n)*)", part)[1]
            state[name]["log"] = re.findall(r"(?m)^  (\d+@\d+)", log)
        yield state


def entries_of(runs):
    """Each entry of "≤2@1 3–5@1 (6@2 7@2)" with its bracket, and whether those are all."""
    entries = []
    for bracket, inside in re.findall(r"([(\[]?)((?:[≤…–\d@]+ ?)+)", runs):
        for first, last, term in re.findall(r"(?<![≤\d])(?:(\d+)–)?(\d+)@(\d+)", inside):
            entries += [(f"{i}@{term}", bracket) for i in range(int(first or last), int(last) + 1)]
    return entries, "…" not in runs


def table_rules(run, lines, state):
    top = next(i for i, line in enumerate(lines) if re.match(r" +(build +)?role +term ", line))
    columns = {x[0]: x.start() for x in re.finditer(r"\w+", lines[top].split("log")[0] + "log")}
    heading = lines[top - 1].find("The whole run")
    for line in lines[top + 1 :]:
        names = [x for x in line[: columns["role"]].split() if x in run.nodes]
        cells = {k: re.match(r"[^ *,]*", line[x:])[0] for k, x in columns.items()}
        if not names or not cells["term"].isdigit():
            return
        entries, is_whole = entries_of(line[columns["log"] : heading if heading > 0 else None])
        for true in map(state.get, names):
            is_up = true["is"] not in ("crashed", "paused")
            yield "role", cells["role"], true["role"] if is_up else true["is"]
            yield "term", cells["term"], true["term"]
            shown = [entry for entry, _ in entries]
            yield "log", shown, true["log"][0 if is_whole else -len(shown) :]
            if true["is"] != "crashed":
                yield "commit", cells["commit"], true["commit"]
                for entry, bracket in entries:
                    index = int(entry.split("@")[0])
                    on_disk = "(" * (index > int(true["commit"]))
                    yield "bracket", bracket, "[" if index > int(true["durable"]) else on_disk


def rules_of(t, text, dice):
    if t.wavetank("run", "-q", t.write("a.scenario", text)).code == 2:
        return
    trace = "out/json/a.trace.jsonl"
    run = Run(t.lines(trace))
    seqs = [len(run.events), *(dice.randint(1, len(run.events)) for _ in range(4))]
    states = list(piped_states(t, trace, run, seqs))
    for size in SIZES:
        shown = frames(t, size, "".join(f"g{seq}\r" for seq in seqs), trace)[1:]
        for seq, lines, state in zip(seqs, shown, states, strict=True):
            rules = [
                ("place", f"event {seq} of" in lines[0], True),
                ("size", (len(lines), [x for x in lines if width_of(x) > size[0]]), (size[1], [])),
                *diagram_rules(run, lines),
                *table_rules(run, lines, state),
            ]
            yield from ((*rule, lines) for rule in rules)


@pytest.mark.slow
@pytest.mark.timeout(1800)
def test_the_screen_agrees_with_random_runs(t):
    wrong, checked, runs = [], Counter(), 0
    for name, generate in GENERATORS.items():
        for seed in range(FIRST, LAST + 1):
            rules = list(rules_of(t, generate(seed)[0], random.Random(seed)))
            checked.update(rule[0] for rule in rules)
            runs += bool(rules)
            wrong += [
                f"{name} {seed}, {rule}: {said}, but {true}\n" + "\n".join(lines)
                for rule, said, true, lines in rules
                if said != true
            ][:1]
    print(f"# {runs} runs: {dict(checked)}")
    check_none(wrong[:4])
    assert min(checked[rule] for rule in ("receivers", "leader", "log", "bracket")) > 10 * runs
