"""Reads the harm that a report describes, of a run or of a recording."""

import json
import re

from harness import check

TRACE = "out/json/x.trace.jsonl"


def harm(report):
    found = re.search(r"^The (?:harm|risk)\n((?:  .*\n)+)", report, re.MULTILINE)
    check(found, report)
    return [line.strip() for line in found[1].splitlines()]


def run(t, text, *options):
    t.write("x.scenario", re.sub(r"(?m)^ *expect violation .*\n", "", text))
    return t.wavetank("run", "x.scenario", *options).expect(1).out


def record(t, events):
    lines = [{"format": "wavetank-trace/1", "nodes": ["a", "b", "c"]}]
    lines += [
        {"seq": seq, "kind": kind, "node": node, **fields}
        for seq, (node, kind, fields) in enumerate(events, 1)
    ]
    return t.write("r.trace.jsonl", "".join(json.dumps(line) + "\n" for line in lines))


def checked_harm(t, events):
    """The notes of `check`, without the last, which suggests commands."""
    return re.findall(r"(?m)^ += (.*)", t.wavetank("check", record(t, events)).expect(1).err)[:-1]


def append(node, *entries):
    return node, "append", {"entries": entries}
