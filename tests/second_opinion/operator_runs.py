"""Writes a random scenario for a seed, in which an operator wipes, restores or forces some node.

    text = scenario_of(7, ENGINES["etcd"])

Such a run need not be safe.  What matters is that Wavetank and the judges agree on whether it was.
"""

import random
from dataclasses import dataclass


@dataclass(frozen=True)
class Abilities:
    """What an engine can do besides elections, writes and restarts."""

    snapshots: bool = False
    reads: bool = False
    changes: bool = False
    forced_voters: int = 0  # the most that `forcing config` can name


ENGINES = {
    "native": Abilities(snapshots=True, reads=True, changes=True, forced_voters=5),
    "etcd": Abilities(snapshots=True, reads=True, changes=True, forced_voters=1),
    "hashicorp": Abilities(snapshots=True, reads=True, changes=True, forced_voters=5),
    "craft": Abilities(snapshots=True, changes=True),
}


class Writer:
    def __init__(self, seed: int, can: Abilities) -> None:
        self.seed, self.can = seed, can
        self.dice = dice = random.Random(seed)
        self.nodes = [f"n{i + 1}" for i in range(dice.choice([1, 2, 3, 3, 3, 3, 3, 5]))]
        self.app = dice.choice(["counter", "kv"])
        # Equal commands make equal entries, behind which a lost write can hide.
        self.repeats_commands = self.chance(50)
        self.percent_accepted = dice.choice([0, 0, 50, 100, 100])
        self.is_long = self.chance(15)
        self.changes_members = can.changes and self.chance(25)
        self.backups: list[str] = []
        self.lines: list[str] = []

    def chance(self, percent: int) -> bool:
        return self.dice.randrange(100) < percent

    def write(self, *lines: str) -> None:
        self.lines += lines

    def node(self) -> str:
        return self.dice.choice(self.nodes)

    def group(self) -> str:
        size = self.dice.choice([1, 1, self.dice.randint(1, len(self.nodes)), len(self.nodes)])
        return " ".join(self.dice.sample(self.nodes, size))

    def wait(self) -> None:
        self.write(f"advance {self.dice.choice([1, 4, 15, 15, 15, 200, 400])}ms")

    # ---- clients ----

    def command(self) -> str:
        n = 1 if self.repeats_commands else len(self.lines)
        if self.app == "counter":
            return f"add {n}"
        return self.dice.choice([f"append x {n},", f"append x {n},", f"append x {n},",
                                 f"put x {n}", f"cas x (none) {n}", "delete x"])

    def query(self, node: str, key: str = "x") -> None:
        verb = "read" if self.can.reads and self.chance(70) else "propose"
        query = "get" if self.app == "counter" else f"get {key}"
        self.write(f'{verb} {node} "{query}"')

    def client(self) -> None:
        node = "leader" if self.chance(70) else self.node()
        if self.chance(30):
            self.query(node)
        elif self.chance(30):
            self.write(f'request {self.dice.choice(["ann", "ben"])} "{self.command()}"')
        else:
            self.write(f'propose {node} "{self.command()}"')

    def many_writes(self) -> None:
        """Mostly about eighty, and now and then more than a table of 1,024 places holds.
        All loads have one command, because porcupine could not try all orders of different ones."""
        command = "add 1" if self.app == "counter" else "append y ."
        count = 1100 if self.chance(2) else self.dice.randint(65, 90)
        self.write(f'load "{command}" every 2ms', f"advance {2 * count}ms", "load off")

    # ---- what Raft must survive ----

    def fault(self) -> None:
        node = "leader" if self.chance(30) else self.node()
        self.write(*self.dice.choice([
            [f"crash {node}"], [f"crash {node}", "restart all"], ["restart all"],
            [f"torn crash {node}", "restart all"], [f"timeout {node}"],
            [f"isolate {node}"], ["heal"], ["heal", "restart all"],
            [f"hold disk {node}"], ["release disk all"], [f"delay all {node} -> others 500ms"]]))

    def change(self) -> None:
        verb = self.dice.choice(["add", "add", "remove", "demote", "promote"])
        self.write(f"{verb} {self.node()}")

    def snapshot(self) -> None:
        self.write(f"snapshot {self.group()}")

    # ---- the operator ----

    def backup(self) -> None:
        self.backups.append(f"copy{len(self.backups)}")
        self.write(f"backup {self.node()} as {self.backups[-1]}")

    def restart(self, nodes: str, how: str) -> None:
        loss = " accepting loss" if self.chance(self.percent_accepted) else ""
        self.write(*(f"crash {node}" for node in nodes.split()), f"restart {nodes} {how}{loss}")

    def wipe(self) -> None:
        is_spare = self.can.changes and self.chance(15)
        self.restart(self.group(), "wiped as spare" if is_spare else "wiped")

    def restore(self) -> None:
        self.restart(self.group(), f"from {self.dice.choice(self.backups)}")

    def force(self) -> None:
        voters = " ".join(self.group().split()[:self.can.forced_voters])
        is_restored = self.backups and self.chance(30)
        source = f"from {self.dice.choice(self.backups)} " if is_restored else ""
        self.write("crash all" if self.chance(50) else f"crash {self.node()}")
        self.restart(voters, f"{source}forcing config {voters}")

    def replace(self) -> None:
        node = self.node()
        self.write(f"remove {node}", "advance 60ms")
        self.restart(node, "wiped as spare" if self.chance(70) else "wiped")
        self.wait()
        self.write(f"add {node}")

    def operate(self) -> None:
        ways = [self.wipe] + [self.restore] * 2 * bool(self.backups)
        ways += [self.force] * bool(self.can.forced_voters) + [self.replace] * self.can.changes
        self.dice.choice(ways)()

    # ---- the whole run ----

    def scenario(self) -> str:
        self.write(f"cluster {len(self.nodes)}", f"seed {self.seed}", f"app {self.app}", "tolerant")
        if self.can.snapshots:
            every = 10 if self.is_long else self.dice.choice([0, 0, 3, 8])
            self.write(f"option snapshot_every {every}")
        self.write("advance 350ms")
        steps = [self.client] * 10 + [self.fault] * 6 + [self.backup] * 2
        steps += [self.snapshot] * self.can.snapshots + [self.change] * 4 * self.changes_members
        if self.is_long:
            self.many_writes()
            self.backup()
            steps.append(self.many_writes)
        plan = self.dice.choices(steps, k=self.dice.randint(6, 18))
        for _ in range(self.dice.choice([1, 1, 1, 2, 2, 3])):
            plan.insert(self.dice.randint(2, len(plan)), self.operate)
        for step in plan:
            step()
            self.wait()
        if self.chance(70):
            self.write("heal", "release disk all", "restart all")
        self.write("advance 500ms")
        for node in self.nodes:  # after a split, each side has a leader of its own
            self.query(node)
            if self.is_long:
                self.query(node, "y")
        self.write("advance 30ms")
        return "\n".join(self.lines) + "\n"


def scenario_of(seed: int, can: Abilities) -> str:
    return Writer(seed, can).scenario()
