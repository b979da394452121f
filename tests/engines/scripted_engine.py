"""An engine whose answers come from a JSON file, so that a test controls their exact order.

The file has additions to the `greeting`, and `answers`. Each timeout and request takes
the next answer; a read does so only if that answer's `call` is "read".
A snapshot is compacted unless it takes an answer in the same way, and `install` gets the newest
one's data.
A number as the data of `restored` is the position of a snapshot among all so far.
An answer's `prints` is a list of texts and counts for standard error, in Latin-1.
"""

import json
import sys
from pathlib import Path
from typing import Any

GREETING = {
    "protocol": 1,
    "name": "scripted",
    "can": ["snapshot", "change"],
    "messages": {"RequestVote": {}, "RequestVoteReply": {"granted": "yesno"}},
}
TAKE_AN_ANSWER = ("timer", "propose", "change", "transfer")
TIMER = {"do": "timer", "timer": "election", "min": 10**9, "max": 10**9}


def serve(script: dict[str, Any]) -> None:
    answers = list(script["answers"])
    snapshots = [""]
    for line in sys.stdin:
        call = json.loads(line)
        answer: dict[str, Any] = {}
        if call["call"] == "hello":
            answer = GREETING | script["greeting"]
            # A script plays only a part of Raft, so these checks are off unless it asks for them.
            off = [word for word in ("standard_messages", "answers") if word not in answer["can"]]
            answer.setdefault("cannot", off)
        elif call["call"] == "start":
            answer = {"do": [TIMER]}
        elif call["call"] == "snapshot" and not (answers and answers[0].get("call") == "snapshot"):
            snapshots.append(call["data"])
            answer = {"do": [{"do": "compact", "last": call["last"], "extra": "compacted"}]}
        elif call["call"] in TAKE_AN_ANSWER or (answers and answers[0].get("call") == call["call"]):
            answer = answers.pop(0)
            answer["do"].append(TIMER)
            for text, count in answer.pop("prints", []):
                sys.stderr.buffer.write(text.encode("latin-1") * count)
                sys.stderr.flush()
            for action in answer["do"]:
                if action["do"] == "install":
                    action["data"] = snapshots[-1]
                if action["do"] == "restored" and isinstance(action.get("data"), int):
                    action["data"] = snapshots[action["data"]]
        print(json.dumps(answer), flush=True)


if __name__ == "__main__":
    serve(json.loads(Path(sys.argv[1]).read_text(encoding="utf-8")))
