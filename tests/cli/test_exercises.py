"""The exercises: none is solved as it stands, and each by the lines of its solution."""
import glob
import os
import re

import pytest
from exercise_answers import RIGHT, WRONG
from harness import ROOT, bugs_that_can_be, check, needs_bugs
from manual_blocks import blocks_of

FOLDER = os.path.join(ROOT, "docs", "exercises")
GAP = re.compile(r"(?<=^# your lines\n).*?(?=^# end of your lines$)", re.M | re.S)


def solutions():
    with open(os.path.join(FOLDER, "solutions.md"), encoding="utf-8") as f:
        parts = re.split(r"^## (.*)$", f.read(), flags=re.M)[1:]
    return {title: next(blocks_of(text)).text for title, text in zip(parts[::2], parts[1::2])}


@pytest.mark.slow
def test_each_exercise_is_solved_by_its_solution_and_not_without(t):
    needs_bugs(t)
    answers, bugs = solutions(), bugs_that_can_be(t)
    paths = sorted(glob.glob(os.path.join(FOLDER, "*.scenario")))
    check(len(paths) == len(answers) >= 10, f"{len(paths)} exercises, {len(answers)} solutions")
    for path in paths:
        with open(path, encoding="utf-8") as f:
            text = f.read()
        title = re.match(r'scenario "(.*)"', text).group(1)
        check(len(GAP.findall(text)) == 1, f"{title} has no gap")
        hidden = re.search(r"^# hidden bug (\d+)", text, re.M)
        options = ["--bug", bugs[int(hidden.group(1)) - 1]] if hidden else []
        t.write("open.scenario", text)
        t.write("solved.scenario", GAP.sub(lambda _, a=answers[title]: a, text))
        t.wavetank("run", "--no-trace", *options, "open.scenario").expect(1, out="failed")
        t.wavetank("run", "--no-trace", *options, "solved.scenario").expect(0, out="passed")


@pytest.mark.slow
@pytest.mark.parametrize("number", range(1, 11))
def test_an_exercise_is_judged_by_its_goal(t, number):
    needs_bugs(t)
    path, = glob.glob(os.path.join(FOLDER, f"{number:02}_*.scenario"))
    with open(path, encoding="utf-8") as f:
        text = f.read()
    options = ["--bug", "half_is_quorum"] if "# hidden bug" in text else []
    given_from = text.split("# end of your lines")[0].count("\n")
    assert len(RIGHT[number]) >= 3 and len(WRONG[number]) >= 3
    for answer in WRONG[number] + RIGHT[number]:
        t.write("a.scenario", GAP.sub(answer.replace("; ", "\n") + "\n", text))
        r = t.wavetank("run", "--no-trace", *options, "a.scenario")
        if answer not in WRONG[number]:
            r.expect(0)
            continue
        line = int(re.search(r"(?:a\.scenario:|line )(\d+)", r.expect(1).out)[1])
        check(line > given_from + answer.count(";"), f"{answer} fails by itself: {r.out}")
