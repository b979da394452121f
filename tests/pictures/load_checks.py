"""Applies the rules for a diagram under load."""

import re
from collections import Counter
from pathlib import Path

from fold_checks import Run
from load_pictures import ENGINE, TRACE, pages
from outage_checks import Diagram, rules_of


def check(t, text, engine=ENGINE):
    """Returns what is wrong, and how often each rule was applied."""
    command = "run", "-q", "--svg", "--html", "--engine", engine, t.write("a.scenario", text)
    ran = t.wavetank(*command, env={"PATH": t.folder})  # without gzip
    ran.expect(1 if "but an outage has not ended" in ran.out else 0)
    run = Run(Path(t.path(TRACE)), Path(t.path("out/html/a.html")), is_plain=False)
    summary = t.wavetank("render", "--summary", "--text", TRACE).expect(0).out
    paths = sorted(pages(t), key=lambda x: list(map(int, re.findall(r"\d+", Path(x).name))))
    found = list(rules_of(Diagram(paths, run), summary))
    wrong = [f"{rule}: {about}" for rule, holds, about in found if not holds]
    return wrong, Counter(rule for rule, _, _ in found)
