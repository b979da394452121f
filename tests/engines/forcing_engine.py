"""The Python example with a recovery tool, whose behavior the argument chooses.

`keeps` commits the whole log, and `discards` drops its last entry. The others refuse, or are wrong.
"""

import dataclasses
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "sim/engines/examples/python"))

import main as example  # noqa: E402
import wavetank  # noqa: E402
from machine import StateMachine  # noqa: E402

STYLE = sys.argv[1]


class Server(example.Server):
    def __init__(self, node: wavetank.Node) -> None:
        snapshot = node.disk.snapshot
        super().__init__(dataclasses.replace(node, members=snapshot.members) if snapshot else node)

    @staticmethod
    def force_config(node: wavetank.Node, members: wavetank.Members) -> wavetank.Snapshot | str:
        if STYLE == "refuses":
            return "the data folder is locked"
        if STYLE == "raises":
            raise OSError("no such folder")
        kept = node.disk.entries[:-1] if STYLE == "discards" else node.disk.entries
        machine = StateMachine()
        for entry in kept:
            if entry.data and STYLE != "skips":
                machine.apply(entry.data)
        last = wavetank.EntryID(len(kept) + (STYLE == "invents"), kept[-1].term)
        stored = node.members if STYLE == "ignores" else members
        return wavetank.Snapshot(last, b"", stored, machine.save())


wavetank.run(wavetank.About("forcing", "1", example.MESSAGES, can=("applied",)), Server)
