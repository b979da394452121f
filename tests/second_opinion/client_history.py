"""The second judge: is what the clients saw linearizable?  porcupine decides, in linearizable/.

    program = build_porcupine(folder)
    verdicts = judge_histories(program, [history_of(trace)])  # ["Ok"], "Illegal" or "Unknown"

It never looks at a log, so it also sees stale reads, wrong states and repeated requests."""

import json
import re
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import excuses
from stored_trace import Event, Trace, Unreadable, has_ended, is_release, last_in_flight, point_of

# The commands that the models in main.go have.  `add n4` changes the members, and is none.
COMMANDS = {
    "counter": re.compile(r"(add|sub|set) -?\d+|get"),
    "kv": re.compile(r"(get|delete) \S+|(put|append) \S+ \S+|cas \S+ \S+ \S+"),
}
ANSWER_STAYS = "a later read could see each acknowledged write"
READ = re.compile(r'read "(.*)" \w+')
IN_SESSION = re.compile(r"\w+: (.*)")


@dataclass
class Operation:
    request: Event  # its first attempt
    words: list[str]
    is_retried: bool  # so the refusal of one attempt says nothing about the others
    attempts: int = 1
    success: Event | None = None  # without it, the operation may take effect at any later time
    refusal: Event | None = None  # it has promised to have no effect
    seen_index: int = 0  # the last entry that its answer can depend on
    given_up_at: int = 0  # the event that has taken it out of the history

    @property
    def is_query(self) -> bool:
        return self.words[0] == "get"

    def take_response(self, response: Event, applied: int) -> None:
        if response["status"] == "ok" and not self.success:
            self.success = response
            is_read = READ.fullmatch(self.request["command"])
            self.seen_index = applied if is_read else point_of(response["at"])[0]
        elif response["status"] in ("failed", "redirect", "retry") and not self.is_retried:
            self.refusal = response

    def take_release(self, release: Event) -> None:
        if self.refusal and excuses.may_be_revived(self.refusal):
            self.refusal = None
        if release["kind"] != "given_up" or not self.success:
            return
        if self.given_up_at == release.get("undoes") and self.seen_index <= release["regained"]:
            self.given_up_at = 0
        elif not self.given_up_at and (
                excuses.is_read_of_given_up_history(self.seen_index, self.success, release)
                if self.is_query else excuses.is_write_given_up(self.request, release)):
            self.given_up_at = release["seq"]

    @property
    def matters(self) -> bool:
        """The models have no errors, such as an overflow.  Such a command changes nothing."""
        if self.given_up_at:
            return not self.is_query and excuses.has_other_attempts(self.attempts)
        if self.success:
            return not self.success["answer"].startswith("error: ")
        return not self.refusal and not self.is_query

    def for_porcupine(self) -> dict[str, Any]:
        call = {"words": self.words, "call": self.request["seq"]}
        if not self.success or self.given_up_at:
            return call
        return {**call, "return": self.success["seq"], "answer": self.success["answer"]}


def operation_of(request: Event, app: str) -> Operation | None:
    read, in_session = READ.fullmatch(request["command"]), IN_SESSION.fullmatch(request["command"])
    quoted = read or in_session
    command = quoted[1] if quoted else request["command"]
    if not COMMANDS[app].fullmatch(command) or (read and excuses.may_be_stale(request)):
        return None
    return Operation(request, command.split(), is_retried=bool(in_session))


def operations_of(trace: Trace) -> list[Operation]:
    app = trace.header["app"]
    if app not in COMMANDS:
        raise Unreadable(f"there is no model of the application {app}")
    operations: dict[int, Operation] = {}
    applied: dict[str, int] = {}
    for event in trace.events:
        if "applied" in event.get("state", ()):
            applied[event["node"]] = event["state"]["applied"]
        if event["kind"] == "request" and event["id"] in operations:
            operations[event["id"]].attempts += 1
        elif event["kind"] == "request":
            if operation := operation_of(event, app):
                operations[event["id"]] = operation
        elif event["kind"] == "response" and event["id"] in operations:
            operations[event["id"]].take_response(event, applied.get(event["node"], 0))
        elif is_release(event):
            for operation in operations.values():
                operation.take_release(event)
    return [one for one in operations.values() if one.matters]


def history_of(trace: Trace) -> dict[str, Any]:
    """The input of the program.  Its times are the numbers of events."""
    return {"app": trace.header["app"],
            "operations": [one.for_porcupine() for one in operations_of(trace)]}


def judge_last_answers(trace: Trace) -> dict[str, str]:
    """A read after the end could not see a write whose index no node reaches any more."""
    if not has_ended(trace):
        return {}
    ends = {event["node"]: point_of(event["state"]["last"])[0]
            for event in trace.events if "last" in event.get("state", ())}
    for one in operations_of(trace):
        if not one.success or one.is_query or one.given_up_at or one.attempts > 1:
            continue
        if one.seen_index <= max(ends.values(), default=0):
            continue
        is_committed = any(event["kind"] == "commit" and event["to"] >= one.seen_index
                           for event in trace.events)
        may_come_back = last_in_flight(trace) > one.request["seq"]
        is_accepted = any("accepts_loss" in event for event in trace.events)
        if is_committed or not (may_come_back or is_accepted):
            return {ANSWER_STAYS: f"event {one.success['seq']}: no node reaches its index"}
    return {}


def build_porcupine(folder: Path) -> Path | None:
    """The path of the program, or None without Go."""
    if not shutil.which("go"):
        return None
    program = folder.resolve() / "linearizable"
    subprocess.run(["go", "build", "-buildvcs=false", "-o", program, "."],
                   cwd=Path(__file__).with_name("linearizable"), check=True)
    return program


def judge_histories(program: Path, histories: list[dict[str, Any]]) -> list[str]:
    verdicts = subprocess.run([program], input="\n".join(map(json.dumps, histories)), text=True,
                              stdout=subprocess.PIPE, check=True).stdout.split()
    assert len(verdicts) == len(histories)
    return verdicts
