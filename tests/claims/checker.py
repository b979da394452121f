#!/usr/bin/env python3
"""Checks each clause of the reasons and the summary of a run against its trace.

    tests/claims/checker.py build/tests/print_claims out/json/x.trace.jsonl

prints each claim with its verdict, kind, values, period and events.  print_claims.c gives it the
words that Wavetank prints.  All that it knows of the run comes from the trace (run_record.py), and
it shares no code with the program.  To add a sentence, add its check to one of the files below."""

import json
import re
import subprocess
import sys
from pathlib import Path

import count_claims
import distance_claims
import effect_claims
import election_claims
import entry_claims
import fault_claims
import member_claims
import message_claims
import path_claims
import request_claims
import row_claims
import violation_claims
from context import Context
from grammar import TIME, reason, summary
from periods import present_verbs
from run_record import Run, microseconds

CHECKS = (
    count_claims,
    distance_claims,
    effect_claims,
    election_claims,
    entry_claims,
    fault_claims,
    member_claims,
    message_claims,
    path_claims,
    request_claims,
    row_claims,
    violation_claims,
)
OPTION = re.compile(
    r" (\((?:option \w+|from \S+ to \S+ takes \S+|"
    r"[a-z]+_\w+ of [^()]+|(?:heartbeat|latency) of [^()]+), (?:line \d+|from --option)\))"
)
ROW = re.compile(rf"  (?:({TIME}) +| {{7}})(.*)")
# Without a claim of Wavetank's own, these rows quote the scenario, a library or the footer.
QUOTING = {"note": "text", "command": "text"}


def claims_of_reason(c, line):
    text = line["text"]
    before = {x: vars(c).get(x) for x in ("first", "last", "silence", "campaign", "step_down")}
    if row := ROW.fullmatch(text):
        text = re.sub(r"(waits? on (\S+)), which (?!does not lead)", r"\1: \2 ", row[2])
    if not row or row[1]:
        c.row_us = microseconds(row[1]) if row else None

    c.begin_line(line)
    if c.is_over:
        verbs = present_verbs(text)
        yield c.claim("past tense", text, tuple(verbs), not verbs)
    if row and row[1]:
        c.is_rest = line["from_us"] == line["to_us"]
        is_within = c.whole[0] <= line["from_us"] and line["to_us"] <= c.whole[1]
        fits = c.row_us * 0.9949 <= (
            c.whole[1] - c.whole[0] if c.is_rest else line["to_us"] - line["from_us"]
        )
        # Unless it says "on and off", a row omits at most a fifth of its stretch.
        stretch_us = line["to_us"] - line["from_us"]
        fits &= text.startswith("on and off") or stretch_us * 0.795 <= c.row_us
        c.rows_us += c.row_us
        yield c.claim("a row's time", row[1], (c.row_us,), fits and (is_within or c.is_rest))
    for found in OPTION.finditer(text):
        yield from reason.read(c, found[1])
    text = OPTION.sub("", text)
    c.begin_line(line)
    if (
        row
        and not row[1]
        and before["silence"]
        and not re.match("a message |messages ", text)  # only the legs of a row speak so
        and re.match(r"[^:,;(]* (was|were|had|waited|ignored|no longer) ", text)
    ):
        vars(c).update(before)  # it goes on with the reasons of the line above
    yield from reason.read(c, text)


def is_quotation(c, text):
    e = c.cited[0]
    own = e.get(QUOTING.get(e["kind"], ""), "")
    words = text.removeprefix("meanwhile, ").removeprefix(f"{e['node'] or e.get('on')}: ")
    return own and words.startswith(" ".join(own.split())[:20])


def claims_of_row(c, line):
    """A verdict, and the evidence of a violation, have their checks in tests/reports/."""
    c.begin_line(line)
    e, text = c.cited[0], line["text"]
    is_ending = (
        e["seq"] == len(c.run.events)
        and re.match(r"[A-Z][a-z\d ]+(?::|\.$)|[a-z =]", text)
        and not re.match(r"Expectation failed|all logs|log of|meanwhile|outage", text)
        and c.run.footer.get("result") != "passed"
    )
    if (
        is_quotation(c, text)
        or e["kind"] == "violation"
        and not re.match("all logs|log of", text)
        or text[0] in "!①②"
        or (is_ending and not any(x.match(text) for _, x, _, _ in summary.compiled(c.node_pattern)))
    ):
        return
    yield from summary.read(c, text)


def claims_of(path, paragraphs):
    return claims_in(Run(path), paragraphs)


def claims_in(run, paragraphs):
    """Yields the heading, the line and the claim of each clause."""
    for paragraph in paragraphs:
        c = Context(run, paragraph["heading"], " ".join(x["text"] for x in paragraph["lines"]))
        for line in paragraph["lines"]:
            for claim in (claims_of_row if c.is_summary else claims_of_reason)(c, line):
                yield paragraph["heading"], line["text"], claim
        if c.rows_us:  # they may leave out a sixth
            whole_us = c.whole[1] - c.whole[0]
            adds_up = whole_us * 0.828 <= c.rows_us <= whole_us * 1.0051
            yield paragraph["heading"], "", c.claim("the rows' sum", "", (c.rows_us,), adds_up)
        if c.is_summary and c.told:
            yield (
                "Summary",
                "",
                c.claim(
                    "row: campaigns",
                    "all that fail",
                    (len(c.told),),
                    row_claims.counts_all_campaigns(c),
                ),
            )


def paragraphs_of(program, paths):
    printed = subprocess.run([program, *paths], capture_output=True, check=True).stdout
    return [json.loads(line) for line in printed.splitlines()]


def problems_of(path, paragraphs):
    return [
        f"{Path(path).name}: {x.kind}: {x.text!r} in {line.strip()!r}"
        for _, line, x in claims_of(path, paragraphs)
        if not x.holds
    ]


def problems(program, paths):
    pairs = zip(paths, paragraphs_of(program, paths), strict=True)
    return [x for pair in pairs for x in problems_of(*pair)]


def main():
    program, *paths = sys.argv[1:]
    is_true = True
    for path, paragraphs in zip(paths, paragraphs_of(program, paths), strict=True):
        for heading, _, x in claims_of(path, paragraphs):
            is_true &= x.holds
            values = [
                sorted(v) if isinstance(v, frozenset) else v for v in x.values if v is not None
            ]
            print(
                f"{'true' if x.holds else 'FALSE':5} {heading}: {x.text.strip()}\n"
                f"      {x.kind} {values}, from {x.from_us} to {x.to_us} us, events {x.events}"
            )
    return int(not is_true)


if __name__ == "__main__":
    sys.exit(main())
