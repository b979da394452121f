"""The errors that a scenario has ordered for the store of the current node.

Each call says how many are due. The store counts them down, and they are reported with the answer.
A task that has got one is remembered until its next message or write, because its uncaught
exception is then a legal stop of the node, and no crash of the engine.
"""

import sys
from typing import Any


def _current_task() -> Any:
    """None stands for the code outside of asyncio's tasks, which ends with its call."""
    asyncio = sys.modules.get("asyncio")
    return asyncio.current_task() if asyncio and asyncio._get_running_loop() else None


class Errors:
    """Of one node, from its start to its stop."""

    def __init__(self) -> None:
        self.due: dict[str, int] = {}
        self.actions: list[dict[str, Any]] = []
        self.tasks: list[Any] = []
        self.why_halts: str | None = None
        self.has_asked = False  # the store has called write_fails() or read_fails()

    def take(self, op: str, what: str) -> bool:
        if not self.due.get(op + "s"):
            return False
        self.due[op + "s"] -= 1
        self.actions.append({"do": "storage_error", "op": op, **({"what": what} if what else {})})
        self.tasks.append(_current_task())
        return True

    def go_on(self) -> None:
        """The current task sends or writes."""
        if self.tasks:
            task = _current_task()
            self.tasks = [other for other in self.tasks if other is not task]

    def excuses(self, error: BaseException) -> bool:
        """Whether this exception only stops the node."""
        return any(
            task is None or (task.done() and not task.cancelled() and task.exception() is error)
            for task in self.tasks
        )

    def report(self, fields: dict[str, Any]) -> dict[str, Any]:
        """Completes an answer. The errors come first, because a write can succeed only after the
        last failed one."""
        fields["do"][:0] = self.actions
        if self.why_halts is not None:
            fields["do"].append(
                {"do": "halt", "why": self.why_halts, "abrupt": "role" not in fields}
            )
        self.due, self.actions = {}, []
        self.tasks = [task for task in self.tasks if task is not None and not task.done()]
        return fields


current = Errors()


def write_fails(what: str = "") -> bool:
    """Call this first in each function of the store that writes. If it returns true, store nothing,
    and raise the library's error, such as OSError. `what` names that function in reports."""
    current.has_asked = True
    return current.take("write", what)


def read_fails(what: str = "") -> bool:
    """Like write_fails(), for a function that reads entries or a snapshot."""
    current.has_asked = True
    return current.take("read", what)


def halt(why: str = "") -> None:
    """The library has given up after a storage error. Its node crashes when this call ends, and the
    run goes on. If the answer has no Answer.state(), its writes and messages are left out."""
    current.why_halts = why
