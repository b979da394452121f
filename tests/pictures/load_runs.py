"""Scenarios under load: those with a limit of pages, and seeded random ones."""

import random

CUT_OFF = """cluster 3
prepare "A leader is elected"
  await leader within 10s
section "It is cut off"
  load "add 1" every 10ms
  isolate leader
  advance {after}
"""
RETURNS = """cluster 5
elect n1
load "add 1" every {every}
advance {steady}
isolate n1
advance 1s
heal
advance {steady}
"""
CRASH = """cluster 3
elect n1
load "add 1" every 10ms
advance 500ms
crash n1
advance 1s
restart n1
advance 500ms
"""
CLIENTS = """cluster 5
elect n1
load alice "add 1" every 100ms timeout 500ms
load bob "add 1" every 100ms at n1
load carol read "get" every 50ms
advance 500ms
partition n1 n2 | n3 n4 n5
advance 3s
heal
advance 2s
"""


def random_loads(draw, nodes):
    every = f"every {draw.choice([10, 20, 50, 130])}ms"
    named = [
        f'load alice "add 1" {every} timeout 300ms',
        f'load bob "add 2" {every} at {draw.choice(nodes)}',
        f'load carol read "get" {every}',
    ]
    plain = f'load "add 1" {every}' + draw.choice(["", "", " to all", " to n1"])
    return draw.sample([plain, *named], draw.randint(1, 3)) if draw.random() < 0.4 else [plain]


def random_scenario(seed):
    draw = random.Random(seed)
    nodes = [f"n{i + 1}" for i in range(draw.choice([3, 3, 5]))]
    options = "pre_vote on", "check_quorum on", "latency 5ms..25ms", "snapshot_every 40"
    lines = [f"cluster {len(nodes)}", f"seed {seed}", "tolerant"]
    lines += [f"option {x}" for x in (*options, "batch_max 4") if draw.random() < 0.3]
    lines += ["preset elected n1", *random_loads(draw, nodes), "advance 400ms"]
    for i in range(draw.randint(1, 2)):
        one, other = draw.sample(nodes, 2) if draw.random() < 0.5 else nodes[:2]
        steps = draw.choice(
            [
                (f"isolate {one}", "heal"),
                (f"crash {one}", f"restart {one}"),
                (f"pause {one}", f"resume {one}"),
                (f"partition {one} {other} | others", "heal"),
                (f"cut {one} -> {other}", "heal"),
                (f"link {one} <-> {other} loss 30%", "heal"),
                (f"disk {one} {other} slow 80ms", f"disk {one} {other} ok"),
                (f"transfer {one} -> {other}", f'propose {other} "add 7"'),
                (f"remove {other}", f"timeout {one}"),
                (f"crash {one} {other}", "load off"),
            ]
        )
        for step in steps:
            lines += [f'section "{i}: {step.split()[0]}"'] * (draw.random() < 0.15)
            lines += [step, f"advance {draw.choice([93, 600, 1200])}ms"]
    return "\n".join(lines) + "\n"
