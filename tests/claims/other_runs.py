"""The generators of other tests, whose runs the checker of claims reads whatever their verdict.

Each function takes a seed and an engine, which is "native" or the path of a library."""

import random
import sys
from pathlib import Path

sys.path += [
    str(Path(__file__).resolve().parents[1] / x) for x in ("support", "pictures", "second_opinion")
]

import operator_runs
import random_scenarios
import random_stories
from random_figures import shaped
from site_checks import random_story

GOALS = [
    "leader",
    "{node} leader",
    "{node} follower",
    "{node} term 1",
    "{node} commit 2",
    "{node} applied at least 12",
    "{node} last 1",
    "{node} snapshot 2",
    "logs equal",
    "all applied equal",
]
REQUESTS = ['propose {node} "get"', 'read {node} "get"', "add {node}", "remove {node}"]


def recovery(seed, engine):
    """Wipes, restores and forcing; on the core, a third of them with a planted bug.  Most of these
    runs pass, so half of them stop soon after a recovery, at a line that may fail and get a reason.
    """
    lines = operator_runs.scenario_of(seed, operator_runs.ENGINES[Path(engine).stem]).splitlines()
    dice = random.Random(seed)
    if dice.random() < 0.5:
        restarts = [i for i, x in enumerate(lines) if x.startswith("restart n")] or [len(lines)]
        lines = lines[: dice.choice(restarts) + dice.choice([1, 2, 2, 4, 8])]
        goal = dice.choice(GOALS)
        if dice.random() < 0.3:
            lines.append(f"{dice.choice(REQUESTS)} as it")
            goal = "it ok"
        waits = [f"await {goal} within {ms}ms" for ms in (9, 700)]
        lines.append(dice.choice([f"expect {goal}", *waits]))
        node = f"n{dice.randint(1, int(lines[0].split()[1]))}"
        lines[-2:] = [x.replace("{node}", node) for x in lines[-2:]]
    return "\n".join(lines) + "\n"


def figure(seed, _engine):
    """Figures with `hide` lines and notes, and figures at sites."""
    return shaped(seed)[0] if seed % 4 else "\n".join(random_story(seed // 4).lines) + "\n"


def passing(seed, engine):
    """Faults under single writes or under loads, without an expectation."""
    generator = random_scenarios.with_writes if seed % 3 else random_scenarios.under_load
    return generator(seed, engine).text()


def story(seed, _engine):
    """Runs that go on after a violation, and lost answers."""
    return random_stories.after_violation(seed) if seed % 4 else random_stories.lost_answers(seed)


def reactions(seed, engine):
    return random_scenarios.with_reactions(seed, engine).text()


GENERATORS = {
    "recoveries": recovery,
    "figures": figure,
    "passing": passing,
    "stories": story,
    "reactions": reactions,
}
