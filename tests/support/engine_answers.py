"""A write, and the effects with which a scripted engine ends it."""

from typing import Any

WRITE = {"term": 1, "data": "1 add 5"}
PROPOSE = 'propose n1 "add 5" as write'
DONE = {"do": "done", "ticket": 1}


def refuse(why: str) -> dict[str, Any]:
    return {"do": "refuse", "ticket": 1, "why": why}
