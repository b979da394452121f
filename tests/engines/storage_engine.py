"""The Raft of design_engine.py on a store that returns errors. The argument says how it reacts.

retries  it tries again until the store works
halts    it stops, and its state is unknown; its reason has an address
skips    it drops the input whose write has failed, and refuses such a proposal
points   with skips: it refuses with a reason that has an address

These are bugs:

ignores  it goes on as if the write had succeeded
fragile  it retries, but crashes when it next wins an election
sulks    it skips, and ignores every later input
deaf     the adapter never asks for errors
always   with fragile: it needs no error for that
late     with fragile: it needs no error from term 4 on
"""

import copy
import secrets

import design_engine
from design_engine import GREETING, VARIANTS, Fields

GREETING.update(name="storage", modes=[], settings=[], can=["storage_errors"])
WRITES = ("save", "append")


def errors(op: str, count: int) -> list[Fields]:
    return [{"do": "storage_error", "op": op, "what": f"Store.{op}"}] * count


class Server(design_engine.Server):
    def __init__(self, start: Fields) -> None:
        super().__init__({"modes": []} | start)
        self.had_error = "always" in VARIANTS

    def lead(self) -> None:
        self.had_error |= "late" in VARIANTS and self.term >= 4
        assert not (self.had_error and "fragile" in VARIANTS), "stale cache"
        super().lead()

    def skip(self, call: Fields, before: Fields) -> Fields:
        vars(self).update(before, had_error=True, actions=[])
        if call["call"] == "timer":
            self.restart_timer()
        actions, self.actions = errors("write", 1) + self.actions, []
        why = f"no store 0x7f{secrets.token_hex(5)}" if "points" in VARIANTS else "disk_failed"
        return {"do": actions} | ({"refused": why} if "ticket" in call else {})

    def handle(self, call: Fields) -> Fields:
        if self.had_error and "sulks" in VARIANTS:
            return {"refused": "not_leader"} if "ticket" in call else {}
        due = {} if "deaf" in VARIANTS else call.get("storage_errors", {})
        may_skip = due and VARIANTS & {"skips", "sulks"} and call["call"] != "written"
        before = copy.deepcopy(vars(self)) if may_skip else None
        answer = super().handle(call)
        actions = answer.get("do", [])
        op = "read" if call["call"] == "start" else "write"
        count = due.get(op + "s", 0)
        if not count or (op == "write" and all(action["do"] not in WRITES for action in actions)):
            return answer
        self.had_error = True
        if "halts" in VARIANTS:
            why = f"no disk at 0xc000{secrets.token_hex(3)}, sum 0x1234abcd"
            return {"do": [*errors(op, 1), {"do": "halt", "why": why, "abrupt": True}]}
        if before and op == "write":
            return self.skip(call, before)
        if "ignores" in VARIANTS and call.get("type") == "AppendEntries":
            kept = [action for action in actions if action["do"] not in WRITES]
            return answer | {"do": errors(op, 1) + kept}
        return answer | {"do": errors(op, count) + actions}


if __name__ == "__main__":
    design_engine.Server = Server
    design_engine.main()
