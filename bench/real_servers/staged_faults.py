"""The faults that are staged both on real servers and in a scenario.

A fault has a name such as leader_5s or loss30_20s. `old` is the leader at its beginning, and `a`
and `b` are the followers.
"""

from dataclasses import dataclass
from itertools import permutations

NODES = "old", "a", "b"
ALL_LINKS = list(permutations(NODES, 2))
LINKS = {
    "leader": [link for link in ALL_LINKS if "old" in link],
    "follower": [link for link in ALL_LINKS if "a" in link],
    "total": ALL_LINKS,
    "deaf": [("a", "old"), ("b", "old")],
    "mute": [("old", "a"), ("old", "b")],
    "loss": ALL_LINKS,
}
# The model was developed on the other faults of the data files. These were predicted first, and
# measured afterwards.
SCORED = {
    "etcd": ["leader_8s", "follower_4s", "total_4s", "mute_6s", "deaf_4s", "loss20_15s"],
    "hashicorp": ["leader_7s", "follower_4s", "total_6s", "deaf_5s", "pause_3s", "loss20_15s"],
}
BEFORE_S, AFTER_S = 0.55, 15  # the client also writes for so long around the fault


@dataclass(frozen=True)
class Fault:
    name: str

    @property
    def kind(self) -> str:
        """A key of LINKS, or else "pause" or "kill", which are done to the leader."""
        return self.name.partition("_")[0].rstrip("0123456789")

    @property
    def loss_percent(self) -> int:
        return int(self.name.partition("_")[0].removeprefix(self.kind) or 100)

    @property
    def seconds(self) -> int:
        return int(self.name.partition("_")[2].removesuffix("s"))

    def section(self) -> str:
        """As the end of a scenario whose cluster has a leader."""
        cuts = "\n".join(f"cut {x} -> {y}" for x, y in LINKS.get(self.kind, []))
        begin, end = {
            "pause": ("pause old", "resume old"),
            "kill": ("crash old", ""),
            "loss": (f"link all <-> all loss {self.loss_percent}%", "heal"),
        }.get(self.kind, (cuts, "heal"))
        return f"""let old = leader
            let a = any follower
            let b = any follower other than a
            section "{self.name}"
            load "add 1" every 100ms
            advance {BEFORE_S}s
            {begin}
            advance {self.seconds}s
            {end}
            advance {AFTER_S}s\n"""
