"""Finds the steps of a run in which a mutant answers otherwise than its unchanged library.

Running the scenario twice would show only the first difference, because the two runs then get
different inputs.  So the mutant's calls are logged, and the unchanged library gets the same calls.
"""

import json
import subprocess
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Json = dict[str, Any]
REPLAY_S = 60
WRITE_EVENTS = 1000  # within which the end of a write is looked for
# A field of the state is sent only when it changes.
STATE = ("role", "term", "vote", "leader", "commit", "transferring", "members")
KINDS = {"receive": "deliver", "timer": "timer", "start": "restart", "snapshot": "snapshot"}


@dataclass
class Call:
    """`events` are those by which a report can name the call's step."""

    events: set[int]
    differs: bool


def last_run(log: Path) -> tuple[list[Json], list[Json]]:
    """The calls and the answers.  A crash leaves a call without an answer."""
    calls: list[Json] = []
    answers: list[Json] = []
    for line in log.read_text("utf-8", errors="replace").splitlines():
        if line.startswith('> {"call":"hello"'):
            calls, answers = [], []
        if line.startswith(("> {", "< {")):
            (calls if line[0] == ">" else answers).append(json.loads(line[2:]))
    return calls, answers


def replay(engine: Path, calls: list[Json]) -> list[Json]:
    """The answers, as far as the engine survives calls that were meant for another."""
    text = "".join(json.dumps(call, separators=(",", ":")) + "\n" for call in calls)
    done = subprocess.run(
        [engine], input=text, capture_output=True, text=True, timeout=REPLAY_S, check=False
    )
    return [json.loads(line) for line in done.stdout.splitlines() if line.startswith("{")]


def behavior(calls: list[Json], answers: list[Json]) -> list[Json]:
    """Each answer with its node's whole state, and without the library's log lines."""
    states: dict[str, Json] = {}
    result = []
    for call, answer in zip(calls, answers, strict=False):
        state = states.setdefault(call.get("node", ""), {})
        state.update({key: answer[key] for key in STATE if key in answer})
        actions = [action for action in answer.get("do", []) if action["do"] != "log"]
        result.append({**answer, **state, "do": actions, "log": None})
    return result


def inputs_by_node(trace: list[Json]) -> dict[tuple[str, str], list[int]]:
    """The events that stand for each kind of call, in order."""
    inputs: dict[tuple[str, str], list[int]] = {}
    for event in trace[1:]:
        kind = event.get("kind", "")
        if kind == "disk":
            is_last_part = event["op"] == "submitted" and event.get("what") != "continued"
            kind = "written" if is_last_part else ""
        elif kind == "snapshot" and event["op"] != "taken":
            kind = ""
        inputs.setdefault((event.get("node", ""), kind), []).append(event.get("seq", 0))
    return inputs


def events_of_step(trace: list[Json], seq: int) -> set[int]:
    """The event, the end of its write, and its causes back to its server's input or a command."""
    events = {seq}
    if trace[seq]["kind"] == "disk":
        events |= {e["seq"] for e in trace[seq : seq + WRITE_EVENTS] if e.get("cause") == seq}
    while trace[seq]["kind"] not in {"deliver", "command"} and (cause := trace[seq]["cause"]):
        is_input = trace[seq]["kind"] in {"timer", "request", "restart"}
        if is_input and trace[cause]["kind"] != "command":
            break
        events.add(seq := cause)
    return events


def event_of_call(
    call: Json, trace: list[Json], inputs: dict[tuple[str, str], list[int]], seen: Counter[Any]
) -> int | None:
    """None for a first start, and for a call after the end of the run."""
    node, name = str(call.get("node", "")), str(call["call"])
    if name == "start" and not seen[node]:
        seen[node] += 1
        return None
    key = (node, "request" if call.get("ticket") else KINDS.get(name, name))
    if key[1] == "request":
        # A request to a server that is down has an event and no call.
        left = [seq for seq in inputs.get(key, []) if seq > seen[key]]
        seen[key] = next(
            (s for s in left if trace[s]["at_us"] == call["now"]), min(left, default=0)
        )
        return seen[key] or None
    seen[key] += 1
    found = inputs.get(key, [])
    return found[seen[key] - 1] if seen[key] <= len(found) else None


def compare(log: Path, trace: list[Json], unchanged: Path) -> list[Call]:
    """All calls of the run.  `trace` has its header first, so an event stands at its seq."""
    calls, answers = last_run(log)
    mutant, original = behavior(calls, answers), behavior(calls, replay(unchanged, calls))
    inputs = inputs_by_node(trace)
    seen: Counter[Any] = Counter()
    result = []
    for i, call in enumerate(calls):
        seq = event_of_call(call, trace, inputs, seen)
        is_same = call["call"] in {"hello", "stop"} or (
            i < min(len(mutant), len(original)) and mutant[i] == original[i]
        )
        result.append(Call(events_of_step(trace, seq) if seq else set(), not is_same))
    return result
