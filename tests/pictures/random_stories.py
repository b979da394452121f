"""Runs that go on after a violation, and runs in which answers to clients are lost."""

import random
import re
from pathlib import Path

from harness import ROOT

# These bugs break the rules of votes, logs and reads.  Their scenarios name the nodes n1 to n3.
BUGS = [
    "vote_twice", "vote_from_old_term", "pre_vote_is_vote", "vote_by_length", "deposed_appends",
    "prev_term_ignored", "read_unconfirmed", "no_dedupe", "old_term_accepted",
    "new_term_truncates", "heartbeat_unchecked",
]  # fmt: skip
NODES = ["n1", "n2", "n3"]
STEPS = [
    'propose {a} "add 1"', 'read {a} "get"', 'request c1 "add 2"\ndrop {a} -> c1', "settle",
    "advance 200ms", "timeout {a}", "isolate {a}", "heal", "crash {a}\nrestart {a}", "snapshot {a}",
]  # fmt: skip


def steps(dice, n):
    return [dice.choice(STEPS).format(a=dice.choice(NODES)) for _ in range(n)]


def after_violation(seed):
    dice = random.Random(seed)
    text = Path(ROOT, "scenarios/bugs", f"{BUGS[seed % len(BUGS)]}.scenario").read_text("utf-8")
    text = re.sub(r"^ *(expect (?!violation)|uses |tests ).*\n", "", text, flags=re.M)
    text = text.replace("\nbug ", "\ntolerant\nbug ", 1)
    text = text.replace("\nsection ", "\nfigure ") if dice.random() < 0.5 else text
    return text + "\n".join([*steps(dice, dice.randint(2, 6)), "settle", ""])


def lost_answers(seed):
    dice = random.Random(seed)
    lines = ["cluster 3", f"seed {seed}", "tolerant", "preset elected n1"]
    lines += [dice.choice(['figure "lost"', 'section "lost"'])]
    lines += ['request c1 "add 1" to n1 as w', "drop n1 -> c1", "settle", *steps(dice, 3)]
    return "\n".join([*lines, "retry w", "settle", ""])
