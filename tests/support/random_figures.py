"""Random scenarios with figures and `hide` lines."""

import random

from figure_checks import Hide
from random_scenarios import under_load, with_writes

SET_UP = (
    *("cluster", "spare", "learner", "seed", "tolerant"),
    *("option", "preset", "site", "app", "bug"),
)
FIELDS = {
    "AppendEntries": ["", "", "entries 0", "entries 1"],
    "AppendEntriesReply": ["", "", "ok yes"],
    "RequestVote": ["", "term 2"],
    "RequestVoteReply": ["", "granted no"],
    "InstallSnapshot": [""],
}


def random_hide(dice):
    kind = dice.choice(["", "", "AppendEntries", "AppendEntriesReply", *FIELDS])
    field = dice.choice(FIELDS.get(kind, [""]))
    if kind and dice.random() < 0.6:
        return Hide(type=kind, field=field)
    nodes, split = tuple(dice.sample(["n1", "n2", "n3"], 3)), dice.randint(1, 2)
    return Hide(
        nodes[:split], nodes[split:][: dice.randint(1, 2)], dice.random() < 0.5, kind, field
    )


def shaped(seed, source=None, hides=True):
    """A random scenario, and its filters by their lines.  Most of its sections are figures."""
    dice = random.Random(seed)
    source = source or (under_load if seed % 3 == 0 else with_writes)(seed).lines
    first = next(i for i, x in enumerate(source) if not x.startswith(SET_UP))
    lines, filters = source[:first], {}
    for line in ['section "The start"', *source[first:]]:
        starts = line.startswith("section")
        lines.append(line.replace("section", "figure") if starts and dice.random() < 0.8 else line)
        for _ in range(hides * (dice.randint(0, 3) if starts else dice.random() < 0.04)):
            filters[len(lines) + 1] = random_hide(dice)
            lines.append(filters[len(lines) + 1].line())
        if dice.random() < 0.03:
            lines.append(f'note {dice.choice(["n2", "n1 n3", "all"])} "A remark"')
    return "\n".join(lines) + "\n", filters
