"""Runs `fuzz`, and reads its findings."""

import json

RECORD = "# Cause for --known"
STALLS = [
    f"no progress: the leader {step}"
    for step in ("does not commit an entry that a quorum has", "sends entries again and again")
]


def fuzz(t, *arguments, code=1):
    shown = t.wavetank("fuzz", "--json", *arguments).expect(code)
    *findings, summary = map(json.loads, shown.out.splitlines())
    return findings, summary
