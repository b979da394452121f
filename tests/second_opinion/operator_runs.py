"""Writes a random scenario for a seed, in which an operator wipes, restores or forces some node.

    text = scenario_of(7, ENGINES["etcd"])

Such a run need not be safe.  What matters is that Wavetank and the judges agree on whether it was.
On the built-in core, every third seed also plants a bug, whose harm a recovery must not excuse.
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
    bugs: bool = False  # they can be planted


ENGINES = {
    "native": Abilities(snapshots=True, reads=True, changes=True, forced_voters=5, bugs=True),
    "etcd": Abilities(snapshots=True, reads=True, changes=True, forced_voters=1),
    "hashicorp": Abilities(snapshots=True, reads=True, changes=True, forced_voters=5),
    "craft": Abilities(snapshots=True, changes=True),
}

# The bugs of raft/bugs.h whose harm these runs can reach.  Those whose harm looks most like that of
# a recovery stand here more than once.
BUGS = [
    *["vote_by_length", "expired_is_done", "no_dedupe", "sessions_not_in_snapshot"] * 4,
    *["reply_before_durable", "stale_append_truncates", "prev_term_ignored", "vote_twice"] * 2,
    "vote_not_durable", "term_not_durable", "vote_stale_term", "vote_from_old_term",
    "sole_voter_keeps_term", "half_is_quorum", "commit_old_term", "ack_unverified_tail",
    "commit_past_match", "conflict_keeps_tail", "nack_is_match", "durable_by_index",
    "leader_counts_unwritten", "quorum_unsorted", "deposed_appends", "rolls_back_committed",
    "snapshot_rolls_back", "snapshot_drops_tail", "snapshot_ack_early", "read_unconfirmed",
    "read_before_own_term",
]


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
        self.bug = dice.choice(BUGS) if can.bugs and seed % 3 == 0 else ""
        self.expires_sessions = self.bug == "expired_is_done" or self.chance(5)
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

    def idle_session(self) -> None:
        """Ann's session may expire while Ben writes."""
        for name in ["ann", *["ben"] * 5, "ann"]:
            self.write(f'request {name} "{self.command()}"', "advance 30ms")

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

    def backup(self, node: str = "") -> None:
        self.backups.append(f"copy{len(self.backups)}")
        self.write(f"backup {node or self.node()} as {self.backups[-1]}")

    def backups_during_retry(self) -> None:
        """The backup of the old leader has an attempt that is never committed."""
        self.write(f'request ann "{self.command()}"', "advance 30ms", "isolate leader",
                   f'request ann "{self.command()}"', "advance 15ms")
        for node in self.nodes:
            self.backup(node)
        self.write("advance 900ms", "heal")

    def restart(self, nodes: str, how: str) -> None:
        loss = " accepting loss" if self.chance(self.percent_accepted) else ""
        self.write(*(f"crash {node}" for node in nodes.split()), f"restart {nodes} {how}{loss}")

    def wipe(self) -> None:
        is_spare = self.can.changes and self.chance(15)
        self.restart(self.group(), "wiped as spare" if is_spare else "wiped")

    def restore(self) -> None:
        self.restart(self.group(), f"from {self.dice.choice(self.backups)}")

    def restore_each(self) -> None:
        """The nodes return one by one, most of them from some backup."""
        self.write("crash all")
        for node in self.dice.sample(self.nodes, len(self.nodes)):
            if self.chance(85):
                self.restart(node, f"from {self.dice.choice(self.backups)}")
        self.write("advance 400ms")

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
        ways = [self.wipe] + [self.restore, self.restore, self.restore_each] * bool(self.backups)
        ways += [self.force] * bool(self.can.forced_voters) + [self.replace] * self.can.changes
        self.dice.choice(ways)()

    # ---- the whole run ----

    def scenario(self) -> str:
        self.write(f"cluster {len(self.nodes)}", f"seed {self.seed}", f"app {self.app}", "tolerant")
        if self.can.snapshots:
            every = 10 if self.is_long else self.dice.choice([0, 0, 3, 8])
            self.write(f"option snapshot_every {every}")
        if self.bug:
            self.write(f"bug {self.bug}")
        if self.expires_sessions:
            self.write("option session_ttl 3")
        self.write("advance 350ms")
        steps = [self.client] * 10 + [self.fault] * 6 + [self.backup] * 2
        steps += [self.snapshot] * self.can.snapshots + [self.change] * 4 * self.changes_members
        steps += [self.backups_during_retry] + [self.idle_session] * 2 * self.expires_sessions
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
        if self.expires_sessions:
            self.idle_session()
        for node in self.nodes:  # after a split, each side has a leader of its own
            self.query(node)
            if self.is_long:
                self.query(node, "y")
        self.write("advance 30ms")
        return "\n".join(self.lines) + "\n"


def scenario_of(seed: int, can: Abilities) -> str:
    return Writer(seed, can).scenario()
