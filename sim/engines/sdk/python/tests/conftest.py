"""Plays Wavetank's side of the protocol, in this process."""

import asyncio
import json

import pytest
import wavetank

START = {"nodes": ["n1", "n2", "n3"], "members": {"voters": ["n1", "n2", "n3"]}, "seed": 7,
         "election": [150000, 300000], "heartbeat": 50000, "pre_vote": False, "check_quorum": False,
         "disk": {"term": 0, "vote": "", "entries": []}}


class Simulator:
    def __init__(self, server, **about):
        self.engine = wavetank._Engine(wavetank.About("test", "1", {}, **about), server)
        self.now = 0

    def ask(self, call, node="n1", **fields):
        fields = {**START, **fields} if call == "start" else fields
        answer = self.engine.answer({"call": call, "node": node, "now": self.now, **fields})
        return json.loads(wavetank._line(answer))

    def actions(self, call, node="n1", **fields):
        return self.ask(call, node, **fields)["do"]


@pytest.fixture
def simulate(monkeypatch):
    for name in ("_now", "_answer", "_hooks", "_logs", "_switch_logging"):
        monkeypatch.setattr(wavetank, name, getattr(wavetank, name))  # restores it afterwards
    yield Simulator
    asyncio._set_running_loop(None)
