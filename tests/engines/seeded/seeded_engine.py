"""An engine that only waits. The length of its election timeout shows its seed."""

import json
import sys

for line in sys.stdin:
    call = json.loads(line)
    answer: dict[str, object] = {}
    if call["call"] == "hello":
        answer = {"protocol": 1, "cannot": [], "name": "seeded", "version": "1",
                  "messages": {"Ping": {}}}
    elif call["call"] == "start":
        wait = 1 + call["seed"] % 10**9
        answer = {"do": [{"do": "timer", "timer": "election", "min": wait, "max": wait}]}
    print(json.dumps(answer), flush=True)
