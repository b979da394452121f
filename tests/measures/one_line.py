"""Runs a scenario that is written in one line, with "; " between its lines."""

import csv
import json

LOAD = 'load "add 1" every 10ms'
TRACE = "out/json/x.trace.jsonl"


def run(t, script, *options):
    return t.wavetank("run", *options, t.write("x.scenario", script.replace("; ", "\n") + "\n"))


def rows(t, name):
    return [row for row in csv.DictReader(t.lines("out/measures/x.csv")) if row["measure"] == name]


def values(t, name):
    return [float(row["value"]) for row in rows(t, name)]


def events_of(t, *kinds):
    return [e for e in map(json.loads, t.lines(TRACE)[1:-1]) if e["kind"] in kinds]
