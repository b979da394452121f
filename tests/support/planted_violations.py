"""Scenarios in which a planted bug of the built-in Raft violates an invariant."""

import os
import re

from harness import ROOT, check

BUGS = os.path.join(ROOT, "scenarios/bugs")
VOTES = '''scenario "Two candidates"
cluster 3
bug vote_twice
section "Votes"
  timeout n1
  timeout n2
  settle
'''


def unwanted(t):
    """The scenarios of planted bugs, without the line that lets them pass."""
    names = []
    for name in sorted(os.listdir(BUGS)):
        with open(os.path.join(BUGS, name), encoding="utf-8") as f:
            text = f.read()
        cut = re.sub(r"^ *expect violation .*\n", "", text, flags=re.M)
        if cut != text:
            t.write("scenarios/" + name, cut)
            names.append(name.removesuffix(".scenario"))
    check(len(names) > 40, names)
    return names
