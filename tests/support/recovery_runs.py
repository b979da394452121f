"""Runs of recoveries from a backup or with a forced membership, and what their reports say."""

import re

from harness import Result

TRACE = "out/json/x.trace.jsonl"
FIVE = 'cluster 3; elect n1; propose n1 "add 5" as five; converge'
LAGGING = 'cluster 3; elect n1; converge; isolate n3; propose n1 "add 5" as five; settle'
CLEARED = "Raft promises no safety after such a recovery, so this shows no fault of the library."


def given_up(result: Result) -> list[str]:
    return re.findall(r'Given up at line \d+: the acknowledged write "(.*)"', result.expect(0).out)


def recovery(result: Result) -> list[str]:
    found = re.search(r"^The recovery\n((?:  .*\n)+)", result.expect(1).out, re.MULTILINE)
    assert found, result.story()
    return [line.strip() for line in found[1].splitlines()]
