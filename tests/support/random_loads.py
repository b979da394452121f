"""Random scenarios with several loads."""

import random

STEPS = [
    "isolate X", "crash X", "pause X", "cut X -> others", "cut others -> X", "crash all",
    "partition n1 n2 | others", "link X <-> others latency 10ms..30ms",
    "link X <-> others loss 30%", "heal", "restart all", *["heal\nrestart all\nresume all"] * 5,
    "load off", 'prepare "p"', 'section "s"', 'section "s"', "settle",
]
BY_HAND = ["elect n2", "elect n3", "timeout n1", "timeout n3", *["heartbeat leader"] * 2]


def random_load(r, name):
    every = f"every {r.choice([13, 40, 110])}ms" + r.choice(["", "", " to n2 n3", " to all"])
    if not name:
        return f'load "add 1" {every}'
    text = 'read "get"' + r.choice(["", "", " stale"]) if name == "carol" else '"add 1"'
    return (f"load {name} {text} {every}" + r.choice(["", " at n1", " at n3"])
            + r.choice(["", " timeout 35ms", " timeout 220ms"]))


def random_scenario(seed):
    r = random.Random(seed)
    names = r.choice([[""], r.sample(["", "alice", "bob", "carol"], r.randint(1, 3))])
    steps = STEPS + BY_HAND * r.randrange(3)
    lines = [f"cluster {r.choice([3, 5])}", f"seed {seed}", "tolerant", 'prepare "p"',
             "await leader within 20s", *(random_load(r, name) for name in names),
             f"advance {r.choice([0, 95])}ms", 'section "s"']
    for _ in range(r.randint(2, 8)):
        name = r.choice(names)
        step = r.choice([*steps, *[random_load(r, name)] * 2, f"load {name} off"])
        lines.append(step.replace("X", r.choice(["leader", "n1", "n2"])))
        lines += [f"advance {r.randrange(r.choice([30, 500]))}ms"] if r.random() < 0.8 else []
    return "\n".join([*lines, "expect outage at most 1h", ""])
