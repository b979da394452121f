"""Checks the members that a report or the debugger gives for a snapshot."""

import re

from run_record import Run, members, point

CLAIM = re.compile(r"(\d+@\d+)[^\n(]*\(members ([^()]+) when (loaded|sent) at event (\d+)\)")


def holds(run: Run, last: str, text: str, how: str, seq: str) -> bool:
    e = run.event(int(seq))
    if how == "sent":
        return (e.get("type"), e.get("last"), e.get("config")) == ("InstallSnapshot", last, text)
    state = run.state(e["node"], e["seq"])
    indexes = range(point(last)[0] + 1, state.last[0] + 1)
    later = [run.entry(e["node"], i, e["seq"])[1] for i in indexes]
    return (
        e["kind"] == "restart"
        and (state.snapshot, state.config) == (point(last), members(text))
        and not any(re.match(r"(\S+ )?config", x) for x in later)
    )


def verdicts(run: Run, output: str) -> list[bool]:
    return [holds(run, *claim) for claim in CLAIM.findall(output)]
