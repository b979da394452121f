"""Seeded scenarios in which an operator recovers a cluster, and accepts what that loses.

Each write adds another power of two, so the final state shows exactly which ones have survived.
"""

import random
from collections.abc import Sequence

FORCING = ("survivor", "backup")
WITHOUT_FORCING = ("all_from_backup", "majority_from_backup", "all_wiped")
WAYS = FORCING + WITHOUT_FORCING


class Story:
    def __init__(self, seed: int, nodes: int) -> None:
        self.dice = random.Random(seed)
        self.nodes = [f"n{i + 1}" for i in range(nodes)]
        self.members = list(self.nodes)
        self.backups: list[str] = []
        self.writes = 0
        every = self.dice.choice([2, 5, 1000])
        self.lines = [f"cluster {nodes}", f"seed {seed}", f"option snapshot_every {every}"]

    def write(self) -> None:
        client = self.dice.choice(["propose leader", "request anna", "request bob"])
        self.lines.append(f'{client} "add {1 << self.writes}" as w{self.writes}')
        self.writes += 1

    def wait(self) -> None:
        self.lines.append(f"advance {self.dice.choice([1, 3, 8, 20, 400, 700])}ms")

    def faults(self, rounds: int) -> None:
        """Writes among faults that Raft survives, and one backup."""
        backup_round = self.dice.randrange(rounds)
        for number in range(rounds):
            node = self.dice.choice(self.members)
            is_crash = self.dice.random() < 0.4
            self.write()
            self.wait()
            self.lines.append(f"crash {node}" if is_crash else f"isolate {node}")
            self.write()
            self.wait()
            if number == backup_round:
                self.backups.append(f"b{len(self.backups)}")
                self.lines.append(f"backup {self.dice.choice(self.members)} as {self.backups[-1]}")
            self.lines.append(f"restart {node}" if is_crash else "heal")
            self.wait()

    def rejoin(self, node: str, is_member: bool) -> None:
        self.lines += ["await leader within 9s", "advance 300ms", f"restart {node} wiped"]
        if self.dice.random() < 0.3:
            self.lines[-1] += " accepting loss"
        # The wiped node may depose the leader, so the operator asks more than once.
        self.lines += [] if is_member else [f"add {node}", "advance 1s"] * 2
        self.lines.append("snapshot leader")  # etcd's adapter sends none that lacks the node
        self.lines.append(f"await {node} applied at least 1 within 9s")

    def recover(self, way: str) -> None:
        self.lines.append(f"crash {' '.join(self.members)}")
        backup = self.dice.choice(self.backups)
        first, *others = self.dice.sample(self.nodes, len(self.nodes))
        if way in FORCING:
            source = f"from {backup} " if way == "backup" else ""
            self.lines.append(f"restart {first} {source}forcing config {first} accepting loss")
            self.members = [first]
        else:
            count = len(self.nodes) // 2 if way == "majority_from_backup" else len(others)
            self.members = [first, *others[:count]]
            source = "wiped" if way == "all_wiped" else f"from {backup}"
            self.lines.append(f"restart {' '.join(self.members)} {source} accepting loss")

    def grow(self, way: str, most: int) -> None:
        for node in [node for node in self.nodes if node not in self.members][:most]:
            self.rejoin(node, is_member=way not in FORCING)
            self.members.append(node)


def scenario(seed: int, ways: Sequence[str] = WAYS, sizes: Sequence[int] = (3, 3, 5)) -> str:
    """One or two recoveries.  The old members stay down, or are wiped and added one at a time."""
    story = Story(seed, sizes[seed % len(sizes)])
    story.lines += ["tolerant", "await leader within 9s"]
    story.faults(3)
    way = story.dice.choice(ways)
    story.recover(way)
    story.grow(way, story.dice.randrange(len(story.nodes)))
    story.faults(2)
    later_ways = [way for way in ways if way in FORCING]
    if later_ways and story.dice.random() < 0.4:
        story.recover(story.dice.choice(later_ways))
        story.grow("backup", story.dice.randrange(2))
        story.faults(1)
    story.lines += ["advance 5s", 'request carl "get" as total', "await total ok within 20s"]
    return "\n".join([*story.lines, ""])
