"""A small state machine: a running hash of its commands. Put yours in its place.

Wavetank compares the digests of all servers at each index. That shows a state machine that is not
deterministic, and a snapshot that loses data.
"""

import zlib


class StateMachine:
    def __init__(self) -> None:
        self.hash = 0

    def apply(self, command: bytes) -> None:
        self.hash = zlib.crc32(command, self.hash)

    def save(self) -> bytes:
        return self.hash.to_bytes(4, "big")

    def restore(self, saved: bytes) -> None:
        self.hash = int.from_bytes(saved, "big")

    def digest(self) -> str:
        return f"{self.hash:08x}"
