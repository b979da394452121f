"""After a random slip in a bundled scenario, `--fix` restores the line or leaves it alone, and
each line that a hint offers parses in its place.  SLIPS_SEED draws another, larger sample."""

import os
import random
import re
import shutil
from pathlib import Path

import pytest
from harness import ROOT, check_none
from slips import with_slip

SEED = int(os.environ.get("SLIPS_SEED", "0"))
COUNT = 1000 if SEED else 150
PLACEHOLDER = r"\b(NODES?|NAME|CONDITION|DURATION|TYPE|VALUE|[ABN]|\w+\|\w+)\b(?![^(]*\))"
MISTAKE = re.compile(r"^(\S+):(\d+):(\d+): error: (.*)\n.*\n.*?(\^~*)\n(?: += (.*))?", re.M)


@pytest.fixture
def sample(t):
    """For the name of each file: its original, its text, and the index of the changed line."""
    rng = random.Random(SEED)
    catalogue = Path(ROOT, "scenarios")
    for part in catalogue.rglob("*.inc"):
        t.write(f"all/{part.relative_to(catalogue)}", part.read_text("utf-8"))
    paths = sorted(set(catalogue.rglob("*.scenario")) - set(catalogue.rglob("test/**/*")))
    cases = {}
    for i, path in enumerate(rng.choices(paths, k=COUNT)):
        original = path.read_text("utf-8")
        text, at = with_slip(original, rng)
        name = t.write(f"all/{path.parent.relative_to(catalogue)}/s{i}.scenario", text)
        cases[name] = original, text, at
    return cases


def words(text):
    """`n1.term == 2` is `n1 term 2`."""
    return [re.sub(r"\.(?=[a-z])| ==", " ", line).split() for line in text.split("\n")]


@pytest.mark.slow
def test_fix_restores_the_line_or_leaves_it(t, sample):
    t.wavetank("check", "--fix", "-q", "all")
    changed = {name: t.read(name) for name, case in sample.items() if t.read(name) != case[1]}
    print(f"{len(changed)} of {COUNT} corrected")
    assert len(changed) > COUNT // 5
    check_none(
        f"{original.splitlines()[at]} / {text.splitlines()[at]} / {changed[name].splitlines()[at]}"
        for name, (original, text, at) in sample.items()
        if name in changed and words(changed[name]) != words(original)
    )


def offered_lines(line, column, width, error, hint):
    if found := re.match(r"(?:did you mean|here it is) '([^']*)'", hint):
        if "there is no invariant" in error:  # its name is the rest of the line
            width = len(line)
        rest = found[1].partition(" ")[2]
        if rest and line[column + width :].startswith(rest):  # a phrase replaces a phrase
            width += 1 + len(rest)
        return [line[: column - 1] + found[1] + line[column - 1 + width :]]
    found = re.fullmatch(r"write(?:, for instance)?: (.*)", hint)
    if not found or "(before the first action)" in hint or "in the set-up)" in hint:
        return []
    if re.search(PLACEHOLDER, found[1]):  # a form, and no line
        return []
    return re.sub(r' \([^"]*?\)(?=$|, or | \()', "", found[1]).split(", or ")


@pytest.mark.slow
def test_the_line_of_a_hint_parses_in_its_place(t, sample):
    tried = {}
    for name, number, column, error, carets, hint in MISTAKE.findall(
        t.wavetank("check", "all").err
    ):
        if name not in sample or int(number) != sample[name][2] + 1:
            continue
        _, text, at = sample[name]
        lines = text.split("\n")
        for line in offered_lines(lines[at], int(column), len(carets), error, hint):
            path = f"tried/{Path(name).parent.relative_to('all')}/h{len(tried)}.scenario"
            t.write(path, "\n".join([*lines[:at], line, *lines[at + 1 :]]))
            tried[path, number] = f"{lines[at].strip()} = {hint}"
    shutil.copytree(
        t.path("all"), t.path("tried"), ignore=shutil.ignore_patterns("s*.scenario"),
        dirs_exist_ok=True,
    )  # fmt: skip
    print(f"{len(tried)} hints tried")
    assert len(tried) > COUNT // 3
    refused = re.findall(r"(?m)^(\S+):(\d+):\d+: error: (.*)", t.wavetank("check", "tried").err)
    check_none(f"{tried[x, n]}: {error}" for x, n, error in refused if (x, n) in tried)
