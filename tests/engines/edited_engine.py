"""The Python example after an edit, for tests that compare builds or need a slow engine.

Each argument is an edit that this file looks for.  `delay=SECONDS` slows every call down, and
`delay:SECONDS` only those of nodes that have an entry "add 7".
"""

import os
import pickle
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "sim/engines/examples/python"))

import main
import wavetank

import raft

EDITS = set(sys.argv[1:])
DELAY_S = sum(float(edit[6:]) for edit in EDITS if edit.startswith("delay="))
DELAY_AFTER_SEVEN_S = sum(float(edit[6:]) for edit in EDITS if edit.startswith("delay:"))
# It stays the same until the process ends, like the order of a hash table in many languages.
OF_THIS_PROCESS = int.from_bytes(os.urandom(2), "big")


class Server(main.Server):
    def receive(self, message: wavetank.Message) -> None:
        if "forgets_vote" in EDITS and message.type == "RequestVote":
            self.raft.vote = ""
        if "logs" in EDITS:
            print("a message from", message.sender, file=sys.stderr)
        if message.type == "InstallSnapshot":
            assert "crashes" not in EDITS, "a snapshot"
            assert "crashes_elsewhere" not in EDITS, "a snapshot has arrived"
        if message.type == "AppendEntries" and not self.raft.leader:
            assert "crashes_at_new_leader" not in EDITS
        super().receive(message)
        if "echoes" in EDITS and message.type == "AppendEntriesReply" and self.raft.commit == 3:
            self.raft.heartbeat()
        if "keeps_timer" in EDITS and message.type == "RequestVote":
            self.raft.ready.restart_timer = False

    def propose(self, data: bytes) -> str | None:
        if "lacks_lease" in EDITS and b"add 9" in data:
            return "no_lease"
        refusal = super().propose(data)
        return "no_leader_yet" if refusal and "names_no_leader" in EDITS else refusal

    def answer(self, answer: wavetank.Answer) -> None:
        has_seven = DELAY_AFTER_SEVEN_S and any(b"add 7" in e.data for e in self.raft.log)
        if DELAY_S or has_seven:
            time.sleep(DELAY_S or DELAY_AFTER_SEVEN_S)
        super().answer(answer)
        for action in answer.fields["do"]:
            if action.get("type") == "AppendEntriesReply" and not action["ok"]:
                action["match"] += "hints_more" in EDITS
            if action.get("type") == "RequestVote":
                noise = int.from_bytes(os.urandom(2), "big") if "random" in EDITS else 0
                noise += OF_THIS_PROCESS if "hash_order" in EDITS else 0
                action["last"] = wavetank.EntryID(noise, 0) if noise else action["last"]


def padded(message: raft.Message) -> bytes:
    """Unpickling ignores what follows a value."""
    return DUMPS(message, protocol=2) + b"padding"


DUMPS = pickle.dumps
if "no_snapshots" in EDITS:
    del main.Server.snapshot
if "encodes_otherwise" in EDITS:
    setattr(pickle, "dumps", padded)  # noqa: B010
wavetank.run(
    wavetank.About(
        "edited",
        "0.2" if "logs" in EDITS else "0.1",
        main.MESSAGES,
        reset=True,
        can=("applied",),
    ),
    Server,
)
