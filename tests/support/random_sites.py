"""Random failures whose nodes stand at several sites."""

import random
import re

import random_failures


def at_sites(seed):
    """A random failure of the other tests, with its nodes at two or three sites."""
    r = random.Random(seed)
    lines = random_failures.scenario(seed, "native").text().splitlines()
    at = max(i for i, line in enumerate(lines) if line.startswith(("cluster", "spare", "learner")))
    size = next(int(line.split()[1]) for line in lines if line.startswith("cluster"))
    names = r.sample(["east", "west", "tie"], min(size, r.randint(2, 3)))
    placed = [f"site {names[i % len(names)]} n{i + 1}" for i in range(size)]
    for i, one in enumerate(names):
        for other in names[:i]:
            low = r.choice([8, 20, 40, 120])
            arrow = r.choice(["<->", "<->", "<->", "->"])
            high = low + r.choice([0, 9])
            placed.append(f"option {one} {arrow} {other} latency {low}ms..{high}ms")
    text = "\n".join(lines[: at + 1] + placed + lines[at + 1 :]) + "\n"
    return re.sub(r"(?m)^( *load .* at) n\d", rf"\1 {names[0]}", text) if r.random() < 0.7 else text
