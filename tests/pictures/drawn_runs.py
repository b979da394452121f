"""The generators whose runs every judge of diagrams reads.

Each gives the text of a scenario, and its `hide` lines as objects by their numbers."""

import random

import operator_runs
import random_failures
import random_loads
import random_scenarios
import random_sites
import random_stories
import site_checks
import summary_claims
from random_figures import shaped

SET_UP = {
    "sites": [
        "site east n1 n2 n3",
        "site west n4 n5",
        "option east <-> west latency 10ms",
        "option latency 200us..500us",
    ],
    "tcp": ["option network tcp"],
    "slow disks": ["option disk_latency 4ms..6ms"],
    "guards": ["option pre_vote on", "option check_quorum on"],
    "snapshots": ["option snapshot_every 12"],
}
STEPS = {
    "transfer": ["transfer leader -> {a}"],
    "loss": ["link all <-> all loss 30% latency 20ms..60ms", "link all <-> all ok"],
    "cut": ["isolate {a}", "heal"],
    "cut leader": ["isolate leader", "heal"],
    "held disks": ["hold disk {a} {b}", "release disk {a} {b}"],
    "crash": ["crash {a}", "restart {a}"],
    "session": ['request ann "add 2"'],
    "members": ["remove {a}", "add {a}"],
    "pause": ["pause {a}", "resume {a}"],
    "hold": ["hold {a} -> {b}", "release {a} -> {b}"],
    "delay": ["heartbeat leader\ndelay leader -> {a} 300ms"],
    "slow disk": ["disk {a} slow 80ms", "disk {a} ok"],
}
PAUSES = [
    ["pause {a}", "resume {a}"],
    ["pause {a} {b}", "resume {a} {b}"],
    ["pause n1", "resume n1"],
]
FAULTS = [
    *(STEPS[x] for x in ("crash", "cut", "hold", "delay", "slow disk", "held disks", "loss")),
    ["link {a} <-> {b} latency 400ms..500ms", "link {a} <-> {b} ok"],
    ["link all <-> all latency 10ms..70ms", "heal"],
    ["cut {a} -> {b}", "heal"],
    ["crash n1", "restart n1"],
    ['propose leader "add 1"', 'read leader "get"'],
]


def dense(seed):
    """A named load meets three other forms, with waits of up to a second.  A third of the runs have
    sites and a transfer among these."""
    dice = random.Random(seed)
    forms = dice.sample([*SET_UP, *STEPS], 3)
    forms = ["sites", "transfer", forms[0]] if seed % 3 == 0 else forms
    lines = ["cluster 5", f"seed {seed}", "tolerant"]
    lines += [line for form in dict.fromkeys(forms) for line in SET_UP.get(form, [])]
    place = " at west" * ("sites" in forms and dice.random() < 0.5)
    timeout = dice.choice(["", " timeout 200ms"])
    lines += ["elect n1", f'load web "add 1" every {dice.choice([40, 100])}ms{place}{timeout}']
    lines += ["advance 300ms"]
    for form in (x for x in forms if x in STEPS):
        a, b = dice.sample(["n1", "n2", "n3", "n4", "n5"], 2)
        lines += [f'section "{form}"'] * (dice.random() < 0.3)
        for step in STEPS[form]:
            lines += [step.format(a=a, b=b), f"advance {dice.choice([300, 400, 1000])}ms"]
    return lines


def timed(seed):
    """Time flows through up to three faults, which may overlap.  A third of the runs have a pause.
    Some waits are multiples of the heartbeat's interval, so a fault meets a round in flight."""
    dice = random.Random(seed)
    nodes = [f"n{i + 1}" for i in range(dice.choice([3, 3, 4, 5]))]
    lines = [f"cluster {len(nodes)}", f"seed {seed}", "tolerant"]
    for form, share in ("guards", 0.3), ("slow disks", 0.15), ("tcp", 0.1):
        lines += SET_UP[form] * (dice.random() < share)
    lines += ["elect n1"]
    lines += [dice.choice(['load web "add 1" every 100ms', 'load "add 1" every 40ms'])] * (
        dice.random() < 0.2
    )
    faults = dice.sample(FAULTS, dice.randint(1, 2)) + [dice.choice(PAUSES)] * (seed % 3 == 0)
    waiting = [
        [step.format(a=a, b=b) for step in steps]
        for steps, (a, b) in ((x, dice.sample(nodes, 2)) for x in faults)
    ]
    waits = [3, 20, 50, 100, 120, 200, 203, 400, 700]
    while waiting := [x for x in waiting if x]:
        lines += [f"advance {dice.choice(waits)}ms", dice.choice(waiting).pop(0)]
    return "\n".join([*lines, f"advance {dice.choice(waits)}ms", ""])


def plain(generator):
    return lambda seed: (generator(seed), {})


def operator(seed):
    return operator_runs.scenario_of(seed, operator_runs.ENGINES["native"])


GENERATORS = {
    "timed": plain(timed),
    "dense": plain(lambda seed: "\n".join(dense(seed)) + "\n"),
    "dense figures": lambda seed: shaped(seed, dense(seed)),
    "figures": shaped,
    "failing figures": lambda seed: shaped(seed, random_failures.scenario(seed, "native").lines),
    # A violation brings hidden messages back, so these figures hide none.
    "operator figures": lambda seed: shaped(seed, operator(seed).splitlines(), hides=False),
    "operator": plain(operator),
    "writes": plain(lambda seed: random_scenarios.with_writes(seed).text()),
    "under load": plain(lambda seed: random_scenarios.under_load(seed).text()),
    "outages": plain(lambda seed: random_scenarios.with_outage(seed).text()),
    "reactions": plain(lambda seed: random_scenarios.with_reactions(seed).text()),
    "failures": plain(lambda seed: random_failures.scenario(seed, "native").text()),
    "failures at sites": plain(random_sites.at_sites),
    "stories at sites": plain(lambda seed: site_checks.random_story(seed).text()),
    "loads": plain(random_loads.random_scenario),
    "summaries": plain(summary_claims.random_scenario),
    "after violations": plain(random_stories.after_violation),
    "lost answers": plain(random_stories.lost_answers),
}
