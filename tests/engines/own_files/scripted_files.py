"""An engine without any Raft, which does to its folder what a test says.

    python3 scripted_files.py steps.json

The file has `steps`, one piece of Python for each election timeout of the run, and optionally
`start`, `stop` and fields of the `greeting`. Each runs in the node's folder, and may call put(),
sync(), wait() and ping(). Each `start` and `written` is added to the file `seen` beside it.
"""

import json
import os
import sys
from pathlib import Path
from typing import Any

SCRIPT = Path(sys.argv[1]).resolve()
PLAN = json.loads(SCRIPT.read_text("utf-8"))
GREETING = {"protocol": 1, "name": "scripted", "version": "1", "messages": {"Ping": {}},
            "can": ["own_files", "syncs"], "cannot": ["standard_messages"],
            **PLAN.get("greeting", {})}
actions: list[dict[str, Any]] = []
folders: dict[str, str] = {}
kept: dict[str, Any] = {}


def say(line: dict[str, Any]) -> None:
    print(json.dumps(line), flush=True)


def put(name: str, text: str, at: int | None = None) -> None:
    """Appends, or writes at an offset."""
    with open(name, "ab" if at is None else "r+b") as file:
        file.seek(at or 0)
        file.write(text.encode())


def sync(name: str) -> None:
    """A sync that returns at once."""
    say({"sync": name})
    assert json.loads(sys.stdin.readline()) == {"call": "synced"}
    actions.append({"do": "sync"})


def wait(name: str) -> None:
    """A sync for which a thread waits."""
    actions.append({"do": "sync", "file": name})


def ping() -> None:
    actions.append({"do": "send", "to": "n2", "type": "Ping", "term": 0})


def contents(folder: str) -> dict[str, str]:
    found = {}
    for parent, inner, names in os.walk(folder):
        for path in (Path(parent, name) for name in inner + names):
            name = str(path.relative_to(folder))
            if path.is_symlink():
                found[name] = "-> " + os.readlink(path)
            elif path.stat().st_size > 1 << 20:
                found[name] = f"{path.stat().st_size} bytes"
            elif path.is_file():
                found[name] = path.read_text("utf-8")
    return found


def note(call: dict[str, Any], **more: Any) -> None:
    with open(SCRIPT.with_name("seen"), "a", encoding="utf-8") as seen:
        print(json.dumps({"call": call["call"], "node": call["node"], **more}), file=seen)


def perform(code: str, node: str) -> None:
    if folders[node]:
        os.chdir(folders[node])
    exec(code, globals(), {"node": node, "folder": folders[node]})


def main() -> None:
    steps = iter(PLAN.get("steps", ()))
    while line := sys.stdin.readline():
        call = json.loads(line)
        what, node = call["call"], call.get("node", "")
        actions.clear()
        if what == "start":
            folder = folders[node] = call.get("folder", "")
            note(call, folder=folder, files=contents(folder) if folder else None)
        if what == "written":
            note(call)
        if what in ("start", "stop", "timer"):
            perform(next(steps, "") if what == "timer" else PLAN.get(what, ""), node)
            actions.append({"do": "timer", "timer": "election", "min": 10**8, "max": 10**8})
        say(GREETING if what == "hello" else {"role": "follower", "do": actions})


main()
