"""The generator of random scenarios for all checkers of reports and pictures.

    run = with_outage(seed=7, engine="etcd.so")
    run.text()                          # a load, two or three faults, and a bound that fails
    run.text(without=run.faults[:1])    # the same line numbers, without the first fault

The shapes are with_writes, under_load, with_outage, with_failover, with_reactions, stuck and
delayed.  All draw their network, options, faults and loads from the tables here.  Odd seeds use
TCP.  tests/language/test_random_scenarios.py fails if the language has a kind that is never drawn.
"""

import random
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from itertools import count


@dataclass(frozen=True)
class Step:
    """Lines with the nodes {a} and {b}, and with `; ` between them.  `end` undoes `begin`."""

    begin: str
    end: str = ""
    weight: int = 2
    network: str = ""  # the only one that allows it
    engine: str = ""  # the same
    is_unsafe: bool = False  # Raft need not survive it


LASTING_FAULTS = [
    Step("isolate {a}", "heal {a}", 8),
    Step("partition {side} | others", "heal", 6),
    Step("cut {a} -> {b}", "heal {a} -> {b}", 4),
    Step("cut {a} <-> {b}", "heal {a} <-> {b}", 3),
    Step("cut L-a", "heal", 1),
    Step("link {a} <-> {b} loss {percent}%", "link {a} <-> {b} ok"),
    Step("link {a} -> others loss {percent}%", "link {a} -> others ok"),
    Step("link {a} <-> others latency {ms}ms", "link {a} <-> others ok"),
    Step("hold {a} -> {b}", "release {a} -> {b}"),
    Step("hold {a} <-> others", "release {a} <-> others"),
    Step("hold {a} -> {b} {type}", "release {a} -> {b} {type}", 2, "messages", "native"),
    Step("hold {type}", "release {type}", 2, "messages", "native"),
    Step("crash {a}", "restart {a}", 8),
    Step("shutdown {a}", "restart {a}", 1),
    Step("torn crash {a}", "restart {a}", 1, engine="native"),
    Step("pause {a}", "resume {a}", 6),
    Step("hold disk {a}", "release disk {a}", 4),
    Step("hold persisted {a}", "release persisted {a}", 1, engine="native"),
    Step("hold noop {a}", "release noop {a}", 1),
    Step("disk {a} slow {ms}ms", "disk {a} ok", 4),
    Step("disk {a} full", "disk {a} ok; restart {a}", 1),
    Step("disk {a} fail", "disk {a} ok; restart {a}", 1),
    Step("disk {a} error write", "disk {a} ok; restart {a}", 1, engine="native"),
    Step("disk {a} error read", "disk {a} ok", 1, engine="native"),
    Step("fail app {a}", "mend app {a}", 1, engine="native"),
    Step("drift {a} -{percent}%", "drift {a} 0%", 1, engine="native"),
    Step("preempt {a} pick {ms}", "proceed {a}", 1, engine="hashicorp"),
    *(
        Step(f"crash {{a}}; corrupt disk {{a}} {what}", "restart {a}", 1, "", "native", True)
        for what in ("entry 2", "snapshot", "vote")
    ),
]
# These act on what is in flight, so they need `tolerant`.
BRIEF_FAULTS = [
    Step("busy {a}", weight=1),
    Step("drop {a} -> {b}"),
    Step("drop all {a} -> others"),
    Step("delay all {a} -> others {ms}ms"),
    Step("corrupt {a} -> {b}", weight=1),
    Step("duplicate {a} -> {b}", network="messages", engine="native"),
    Step("reorder {a} -> {b}", weight=1, network="messages", engine="native"),
    Step("hold #{ms}", "release #{ms}", 1, "messages", "native"),
    Step("inject {a} -> {b} RequestVoteReply", weight=1, engine="native"),
    Step("skew {a} +{ms}ms", weight=1, engine="native"),
    Step("skew {a} -{ms}ms", weight=1, engine="native"),
]
# The script acts for a node.  Each `#` needs a message in flight, and so `tolerant`.
REACTIONS = [
    Step('ignore {a} -> {b} "it is deaf"', "release {a} -> {b}", 4),
    Step('ignore {a} <-> others {type} "it is deaf"', "release {a} <-> others", 4),
    Step('ignore {type} "it is busy"', "release {type}"),
    Step('ignore #{ms} "it is busy"', weight=1),
    *(
        Step(begin, end, weight, engine="native")
        for begin, end, weight in [
            ('refuse {a} -> others AppendEntries "it is full"', "release {a} -> others", 3),
            ('refuse {a} <-> {b} RequestVote "it has given up"', "release {a} <-> {b}", 3),
            ('refuse RequestVote "it has given up"', "release RequestVote", 2),
            ('refuse PreVote "it has given up"', "release PreVote", 1),
            ('refuse #{ms} "it is full"', "", 1),
            ('inject {a} -> {b} RequestVoteReply "it answers twice"', "", 2),
        ]
    ),
]
# These never end, and most of them only make a node slow to answer.
DELAYING_FAULTS = [
    Step("link {a} -> others latency {ms}ms"),
    Step("link others -> {a} latency {ms}ms"),
    Step("link {a} <-> {b} latency {ms}ms"),
    Step("link {a} <-> others loss {percent}%"),
    Step("link {a} <-> {b} loss {percent}%", weight=1),
    Step("disk {a} slow {ms}ms", weight=3),
    Step("disk {a} {b} slow {ms}ms"),
    Step("hold disk {a}", weight=1),
    Step("pause {b}", weight=1),
    Step("cut {a} -> {b}", weight=1),
]
OPERATIONS = [
    Step("snapshot {a}", weight=8),
    Step("add {spare}", weight=6),
    Step("remove {b}", weight=4),
    Step("reconfigure {three}", weight=4, engine="native"),
    Step("transfer {a} -> {b}", weight=4),
    Step("timeout {a}", weight=4),
]
OPTIONS = ["pre_vote on", "check_quorum on", "latency 5ms..25ms", "disk_latency 1ms..6ms"]
LOADS = {
    "": ['"add 1" {every}'] * 2 + ['"add 1" {every} to all', '"add 1" {every} to n1'],
    "alice": ['"add 1" {every} timeout 300ms', '"add 1" {every} to {side}'],
    "bob": ['"add 2" {every} at {a}', '"add 2" {every} at {a} timeout 500ms'],
    "carol": [
        *(f'read "get" {how}{{every}}' for how in ("", "", "index ", "stale ")),
        'read "get" lease {every} to {side} at {a} timeout 400ms',
    ],
}


@dataclass(frozen=True)
class Fault:
    """The numbers of the lines that set it, and of those that end it."""

    begin: tuple[int, ...]
    end: tuple[int, ...] = ()


@dataclass
class Scenario:
    lines: list[str] = field(default_factory=list)
    faults: list[Fault] = field(default_factory=list)

    def add(self, text: str) -> tuple[int, ...]:
        """Returns the numbers of the new lines."""
        first = len(self.lines) + 1
        self.lines += filter(None, text.split("; "))
        return tuple(range(first, len(self.lines) + 1))

    def text(self, without: Iterable[Fault] = ()) -> str:
        """The lines of these faults are left empty, so all others keep their numbers."""
        removed = {n for fault in without for n in fault.begin + fault.end}
        return "".join(x * (n not in removed) + "\n" for n, x in enumerate(self.lines, 1))


class Dice(random.Random):
    """Draws the parts of one scenario.  `engine` is "native", or the path of a library."""

    def __init__(self, seed: int, engine: str, spares: int = 0) -> None:
        super().__init__(seed)
        self.run_seed, self.engine = seed, engine
        self.network = "tcp" if seed % 2 else "messages"
        voters = self.choice([3, 3, 4, 5] if spares else [3, 3, 5])
        self.nodes = [f"n{i + 1}" for i in range(voters + spares)]
        self.spares = self.nodes[voters:]

    def set_up(self, *more_options: str) -> Scenario:
        run = Scenario([f"cluster {len(self.nodes) - len(self.spares)}"])
        run.add(f"spare {' '.join(self.spares)}" * bool(self.spares))
        run.add(f"seed {self.run_seed}; tolerant; option network {self.network}")
        run.add("option reconnect_after 700ms" * (self.network == "tcp" and self.random() < 0.3))
        run.lines += [f"option {x}" for x in (*OPTIONS, *more_options) if self.random() < 0.3]
        return run

    def words(self) -> dict[str, object]:
        """n1 is drawn more often than the others, because it leads at first."""
        mixed = self.sample(self.nodes, len(self.nodes))
        if self.random() < 0.3:
            mixed.sort(key=lambda node: node != "n1")
        return {
            "a": mixed[0],
            "b": mixed[1],
            "side": " ".join(mixed[: self.randrange(1, len(mixed))]),
            "three": " ".join(mixed[:3]),
            "spare": self.choice(self.spares or self.nodes),
            "type": self.choice(["AppendEntries", "AppendEntriesReply", "RequestVote"]),
            "ms": self.choice([40, 80, 300, 700]),
            "percent": self.choice([30, 50]),
            "every": f"every {self.choice([10, 20, 50, 130])}ms",
        }

    def step(self, table: Sequence[Step]) -> tuple[str, str]:
        """The lines that begin it, and those that end it."""
        rows = [x for x in table if x.network in ("", self.network) and x.engine in self.engine]
        (step,) = self.choices(rows, [x.weight for x in rows])
        words = self.words()
        return step.begin.format(**words), step.end.format(**words)

    def loads(self, at_most: int) -> list[str]:
        names = self.sample(list(LOADS), self.randint(1, at_most)) if self.random() < 0.7 else [""]
        lines = [f"load {name} {self.choice(LOADS[name])}" for name in names]
        return [" ".join(line.format(**self.words()).split()) for line in lines]


SAFE_FAULTS = [x for x in LASTING_FAULTS if not x.is_unsafe]
ALL_STEPS = LASTING_FAULTS + BRIEF_FAULTS + OPERATIONS


def with_writes(seed: int, engine: str = "native") -> Scenario:
    """Many faults and operations between single writes, of which each has its own command."""
    dice, amounts, ends = Dice(seed, engine, spares=2), count(1), []
    run = dice.set_up("snapshot_every 8")
    run.add("advance 600ms")
    for _ in range(dice.randint(8, 20)):
        begin, end = dice.step(ALL_STEPS)
        node = dice.choice([*["leader"] * 4, *dice.sample(dice.nodes, 1)])
        other = [f'read {node} "get"', f'read {node} "get" stale', f'section "{next(amounts)}"']
        run.add(begin)
        run.add(dice.choice(other + [""] * 12))
        for _ in range(dice.choice([0, 0, 1, 1, 1, 2, 4, 4, 20])):
            client = dice.choice([*[f"propose {node}"] * 5, "request ann"])
            run.add(f'{client} "add {next(amounts)}"; {dice.choice(["", "advance 4ms"])}')
        run.add(dice.choice(["", "", "settle", *(f"advance {ms}ms" for ms in (3, 30, 400, 700))]))
        ends += [end] * bool(end)
        if ends and dice.random() < 0.5:
            run.add(ends.pop(dice.randrange(len(ends))))
    run.add("; ".join([*ends, "advance 800ms"]))
    return run


def on_one_page(seed: int, engine: str = "native") -> Scenario:
    """A few faults and operations between named requests.  Every third run has loads."""
    dice, amounts = Dice(seed, engine, spares=1), count(100)
    run = dice.set_up("snapshot_chunk 16", "snapshot_every 3", "lease_reads on")
    run.add("; ".join(["elect n1", *dice.loads(2) * (seed % 3 == 0), "advance 120ms"]))
    for _ in range(dice.randint(1, 3)):
        begin, end = dice.step(ALL_STEPS + DELAYING_FAULTS)
        for lines in begin, end:
            node, n = dice.choice(["leader", "leader", *dice.sample(dice.nodes, 1)]), next(amounts)
            asked = [f'propose {node} "add {n}" as w{n}'] * 3 + [f"heartbeat {node}"]
            asked += [f'read {node} "get"', f'read {node} "get" lease']
            run.add(f"{lines}; {dice.choice(asked)}; advance {dice.choice([4, 60, 350])}ms")
    return run


def under_load(seed: int, engine: str = "native") -> Scenario:
    """Loads meet one or two faults or operations, one after the other."""
    dice = Dice(seed, engine)
    run = dice.set_up("snapshot_every 40", "batch_max 4")
    run.add("; ".join(["preset elected n1", *dice.loads(3), "advance 400ms"]))
    for i in range(dice.randint(1, 2)):
        begin, end = dice.step(SAFE_FAULTS + BRIEF_FAULTS + OPERATIONS)
        for lines in begin, end or dice.choice(['propose n2 "add 7"', "load off", "load bob off"]):
            run.add(f'section "{i}: {lines.split()[0]}"' * (dice.random() < 0.15))
            if lines != "load bob off" or any(x.startswith("load bob") for x in run.lines):
                run.add(lines)
            run.add(f"advance {dice.choice([93, 600, 1200])}ms")
    return run


def with_outage(seed: int, engine: str = "native", bound: str = "60ms") -> Scenario:
    """Loads meet two or three faults, which may overlap.  The last line bounds the outage."""
    dice = Dice(seed, engine)
    run = dice.set_up()
    loads = dice.loads(2)
    run.add("option lease_reads on" * any(" lease " in x for x in loads) * (seed % 8 < 6))
    run.add("; ".join(["preset elected n1", *loads, "advance 300ms"]))
    steps = [dice.step(SAFE_FAULTS) for _ in range(dice.randint(2, 3))]
    order = dice.sample([*range(len(steps))] * 2, 2 * len(steps))  # a begin, and later its end
    numbers: list[list[tuple[int, ...]]] = [[] for _ in steps]
    for i in order:
        numbers[i].append(run.add(steps[i][len(numbers[i])]))
        run.add(f"advance {dice.choice([10, 90, 400, 900])}ms")
    run.faults = sorted((Fault(*pair) for pair in numbers), key=lambda fault: fault.begin)
    run.add(f"advance 1s; expect outage at most {bound}")
    return run


def stuck(seed: int, engine: str = "native", seconds: int = 20) -> Scenario:
    """Faults that never end, and a goal that the cluster would reach without them."""
    dice = Dice(seed, engine)
    run = dice.set_up()
    is_led = dice.random() < 2 / 3
    run.add("preset elected n1" * is_led)
    stopped = set()
    for _ in range(dice.randint(2, len(dice.nodes) + 3)):
        begin, _ = dice.step(SAFE_FAULTS)
        if not stopped & set(begin.split()) and begin not in run.lines:
            run.faults.append(Fault(run.add(begin)))
            if begin.startswith(("crash", "torn", "shutdown", "pause")):
                stopped.add(begin.split()[-1])
    write = 'request ada "add 1" as it'
    goals = ["await leader"] + [
        f"{write}; await {x}" for x in ("it ok", "n1 commit at least 2", 'n2 state "1"')
    ]
    if is_led and "n1" not in stopped:
        asked = 'read n1 "get"', "transfer n1 -> n2", "remove n2 at n1"
        goals += [f"{x} as it; await it ok" for x in asked]
    run.add(f"{dice.choice(goals)} within {seconds}s")
    return run


def with_reactions(seed: int, engine: str = "native") -> Scenario:
    """Wrong reactions meet another fault.  Some never end, so the last line may fail."""
    dice = Dice(seed, engine)
    run = dice.set_up("snapshot_every 4")
    run.add("preset elected n1" * (dice.random() < 0.8))
    begun = []
    for table in dice.sample([REACTIONS, REACTIONS, SAFE_FAULTS], dice.randint(2, 3)):
        begin, end = dice.step(table)
        lines = run.add(begin)
        run.add(f'propose leader "add 1"; advance {dice.choice([10, 90, 400])}ms')
        begun.append((lines, end if dice.random() < 0.4 else ""))
    run.faults = [Fault(lines, run.add(end)) for lines, end in begun]
    goal = dice.choice(["it ok", "all applied at least 4", "leader other than n1"])
    run.add(f'request ada "add 1" as it; await {goal} within 500ms')
    return run


def with_failover(seed: int, engine: str = "native") -> Scenario:
    """The leader is lost after two further faults, which are the scenario's `faults`."""
    dice = Dice(seed, engine)
    run = dice.set_up()
    load = dice.choice(['"add 1" every 50ms', 'alice "add 1" every 50ms timeout 300ms'])
    run.add(f"preset elected n1; load {load}; advance 200ms")
    run.faults = [Fault(run.add(dice.step(DELAYING_FAULTS)[0])) for _ in range(2)]
    loss = dice.choice(["crash", "crash", "shutdown", "isolate", "pause"])
    run.add(f"advance {dice.choice([10, 100])}ms; {loss} n1; advance 3s")
    run.add("expect outage at most 400ms")
    return run


def delayed(seed: int, engine: str = "native") -> Scenario:
    """A short wait with three faults, of which some begin after the work that it waits for."""
    dice = Dice(seed, engine)
    run = dice.set_up()
    write = 'propose n1 "add 1" as it'
    values = "last", "durable", "commit"
    start, goal, limit = dice.choice(
        [
            (write, "it ok", 60),
            ('read n1 "get" as it', "it ok", 60),
            *((write, f"n3 {value} at least 2", 100) for value in dice.sample(values, 2)),
            ("crash n1", "leader", 500),
            ("crash n1; advance 140ms; campaign n2", "leader", 70),
        ]
    )
    run.add("preset elected n1; advance 100ms")
    early = dice.randint(1, 3)
    for i in range(1, 4):
        run.faults.append(Fault(run.add(dice.step(DELAYING_FAULTS)[0])))
        run.add(f"{start}; advance 10ms" * (i == early))
    run.add(f"await {goal} within {limit}ms")
    return run
