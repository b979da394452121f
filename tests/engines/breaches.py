"""The example in Python as a program whose library does what $BREACH names, like breaches.c."""

import os
import runpy
import sys
from pathlib import Path
from typing import Any

EXAMPLE = Path(__file__).resolve().parents[2] / "sim/engines/examples/python"
sys.path.insert(0, str(EXAMPLE))
example = runpy.run_path(str(EXAMPLE / "main.py"))
wavetank = example["wavetank"]


def does(breach: str) -> bool:
    return breach in os.environ.get("BREACH", "")


def spoil(action: dict[str, Any]) -> None:
    if action["do"] == "append":
        action["index"] += does("skips an index")
    if action["do"] == "timer" and does("negative timer"):
        action["max"] = 2**63 - 1
    if action["do"] == "compact" and does("compacts less"):
        action["last"] = "1@1"
    if action.get("ok"):
        action["match"] += does("acknowledges more")
    if does("wrong prev") and any(entry.data for entry in action.get("entries", [])):
        action["prev"] = "0@1"


class Server(example["Server"]):  # type: ignore[misc]
    def propose(self, data: bytes) -> str | None:
        for _ in range(1 + does("doubles") - does("drops")):
            self.raft.propose(data[:-1] + bytes([data[-1] ^ does("changes")]))
        return None

    def receive(self, message: Any) -> None:
        m = example["pickle"].loads(message.raw)
        self.deleted_from = 0
        if does("overwrites") and m.entries and m.index < len(self.raft.log) - 1:
            del self.raft.log[m.index + 1 :]
            self.deleted_from = (m.index + 1) * does("deletes")
        super().receive(message)

    def answer(self, answer: Any) -> None:
        if deleted_from := vars(self).pop("deleted_from", 0):
            answer.append(deleted_from, [])
        super().answer(answer)
        for action in answer.fields["do"]:
            spoil(action)


wavetank.run(wavetank.About("my_raft", "0.1", example["MESSAGES"], can=("applied",)), Server)
