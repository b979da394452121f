"""Draws and summarizes runs under load."""

import json
import os

from summary_rules import printed_rows
from svg_checks import pictures, words_of

FIRST_SEED, LAST_SEED = map(int, os.environ.get("LOAD_SEEDS", "1..12").split(".."))
ENGINE = os.environ.get("LOAD_ENGINE", "native")
TRACE = "out/json/a.trace.jsonl"
LED = "cluster 3\npreset elected n1\n"
MINORITY = """cluster 5
option network tcp
elect n1
load alice "add 1" every 100ms timeout 2s
load bob "add 1" every 100ms at n1
load carol read "get" every 50ms
advance 1s
section "Partition"
partition n1 n2 | n3 n4 n5
advance 10s
section "Heal"
heal
advance 8s
"""


def draw(t, text, *options):
    t.wavetank("run", "-q", "--svg", *options, t.write("a.scenario", text)).expect(0)
    return pages(t)


def pages(t):
    return sorted(pictures(t.path("out/svg")), key=lambda path: path.replace(".svg", "-1"))


def events_of(t):
    return list(map(json.loads, t.lines(TRACE)))[1:-1]


def rows(t, text, *options):
    result = t.wavetank("run", "--summary", "--text", *options, t.write("a.scenario", text))
    return [words for _, words in printed_rows(result.expect(0).out)]


def outages(said):
    return [row for row in said if row.startswith("outage")]


def draw_words(t, text, *options, code=0):
    t.wavetank("run", "-q", "--svg", *options, t.write("a.scenario", text)).expect(code)
    paths = sorted(pictures(t.path("out/svg")), key=lambda path: path.replace(".svg", "-1"))
    return list(map(words_of, paths))
