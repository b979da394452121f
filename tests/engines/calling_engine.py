"""An engine without any Raft. For each `campaign`, a node calls n2, which replies at once.

With the argument `pipelined`, the calls are those of a pipeline."""

import json
import sys

GREETING = {"protocol": 1, "name": "calling", "version": "1", "can": ["calls", "campaign"],
            "cannot": [], "messages": {"Ask": {"number": "number"}, "Reply": {}}}
numbers = {}


def actions(call):
    what, node = call["call"], call.get("node")
    if what == "start":
        numbers[node] = call["seed"] // 2
    if what == "campaign":
        numbers[node] += 1
        part = {"number": numbers[node], "pipelined": "pipelined" in sys.argv}
        yield {"do": "send", "to": "n2", "type": "Ask", "number": numbers[node], "call": part,
               "after": "writes"}
    if what == "receive" and call["type"] == "Ask":
        part = {"number": call["number"], "reply": True}
        yield {"do": "send", "to": call["from"], "type": "Reply", "call": part, "after": "writes"}


for call in map(json.loads, sys.stdin):
    answer = GREETING if call["call"] == "hello" else {"role": "follower", "do": [*actions(call)]}
    print(json.dumps(answer), flush=True)
