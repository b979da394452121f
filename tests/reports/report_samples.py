"""Reads the reason in the report of a failed line."""

import re

ROWS = 23


def reason_in(report: str) -> str:
    found = re.search(r"^Why it \w+\n((?:  .*\n)+)", report, re.MULTILINE)
    return " ".join(found[1].split()) if found else ""


def cited_lines(reason: str) -> set[int]:
    lists = re.findall(r"\blines? ((?:\d+(?:, | and )?)+)", reason)
    return {int(number) for number in re.findall(r"\d+", " ".join(lists))}


def fits(report: str) -> bool:
    """The repairs follow the reason, so its heading decides."""
    return any(line.startswith("Why it ") for line in report.splitlines()[-ROWS:])
