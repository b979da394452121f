"""Reads a trace as docs/reference/traces.md describes it.  The judges know nothing else."""

import json
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Event = dict[str, Any]
Point = tuple[int, int]  # an entry's index and term

# No judge needs these events, and decoding them would take a third of the time.
NEEDLESS = re.compile(r'"(?:kind":"(?:timer|hold|client)|op":"submitted)"')


class Unreadable(Exception):
    """The trace does not say what a judge must know, so that judge has no opinion."""


@dataclass
class Trace:
    header: dict[str, Any]
    events: list[Event]
    footer: dict[str, Any]

    @property
    def violation(self) -> str:
        """What Wavetank has reported, such as "Election Safety (two_leaders)", or nothing."""
        found = next((e for e in reversed(self.events) if e["kind"] == "violation"), None)
        return f"{found['invariant']} ({found['rule']})" if found else ""


def read_trace(path: Path) -> Trace:
    with open(path, encoding="utf-8") as file:
        lines = [line for line in file if not NEEDLESS.search(line)]
    if not any('"accepts_loss"' in line for line in lines):  # only recoveries.py looks at disks
        lines = [line for line in lines if '"op":"durable"' not in line]
    header, *rest = json.loads(f"[{','.join(lines)}]")
    footer = rest.pop() if rest and "result" in rest[-1] else {"result": "incomplete", "why": ""}
    return Trace(header, rest, footer)


def point_of(text: str) -> Point:
    """Of "2@1", or of a whole entry such as '2@1 command "add 1"'."""
    index, term = text.partition(" ")[0].split("@")
    return int(index), int(term)


def is_release(event: Event) -> bool:
    """Whether the operator gives up a part of the past here, by forcing or `accepting loss`."""
    return event["kind"] == "given_up" or (
        event["kind"] == "restart" and "yes" in (event.get("forced"), event.get("accepts_loss")))


def has_ended(trace: Trace) -> bool:
    """Whether the scenario has run to its end, so that no later line can bring a write back."""
    if trace.violation:
        return trace.violation.endswith(("(write_on_no_disk)", "(reply_for_lost_entry)"))
    return bool(trace.footer.get("result") == "passed")


def last_in_flight(trace: Trace) -> int:
    """The event that has sent the newest message which is neither delivered nor lost, or 0."""
    sent = {}
    for event in trace.events:
        if event["kind"] in ("send", "duplicate"):
            sent[event.get("copy", event["id"])] = event["seq"]
        elif event["kind"] in ("deliver", "drop"):
            sent.pop(event.get("id"), None)
    return max(sent.values(), default=0)
