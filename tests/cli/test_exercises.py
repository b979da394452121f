"""The exercises: none is solved as it stands, and each by the lines of its solution."""
import glob
import os
import re

import pytest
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


SPLIT_VOTE = "timeout n1; timeout n2; timeout n3"
WRITE = 'propose n1 "add 5"; settle'
AFTER_CRASH = 'timeout n2; settle; propose n2 "{}"; settle; heartbeat n2; settle'
WRONG = {
    1: ["timeout n2", "elect n1", "elect n2; isolate n2; elect n3"],
    2: [SPLIT_VOTE, f"{SPLIT_VOTE}; drop all", f"partition n1 | n2 | n3; {SPLIT_VOTE}; settle",
        f"{SPLIT_VOTE}; hold n1 -> n2; settle", f'{SPLIT_VOTE}; drop all; section "anew"',
        f"{SPLIT_VOTE}; duplicate n1 -> n2; drop n1 -> n3; settle"],
    3: [WRITE, 'propose n1 "set 5"; converge', 'propose n1 "add 2"; propose n1 "add 3"; converge',
        f"isolate n3; {WRITE}; heartbeat n1; settle"],
    4: ['propose n1 "add 1"', 'propose n1 "add 1"; drop all', f"isolate n3; {WRITE}",
        f"isolate n1; {WRITE}; heal", "isolate n1; remove n3"],
    5: ["elect n5", "crash n1; elect n5", "isolate n1; elect n4"],
    6: ["heal", "crash n1", "heal n1 <-> n3; heartbeat n2; settle",
        "heal; heartbeat n2; settle; isolate n1"],
    7: ["timeout n3; settle", "timeout n2", "isolate n1; timeout n2; settle"],
    8: ["elect n2; converge", AFTER_CRASH.format("set 6"),
        f"restart n1; {AFTER_CRASH.format('add 1')}; crash n1"],
    9: ["elect n1", "elect n1; isolate n1; elect n2", "partition n1 | n2 n3 n4; timeout n1; elect n2"],
    10: ["timeout n3; settle", "step_down n1; timeout n1; settle", "heal; heartbeat n2; settle"],
}
OTHER_SOLUTIONS = {
    1: ["elect n1; elect n2"],
    3: ['elect n2; propose n2 "add 5"; converge'],
    4: [f"crash n2 n3; {WRITE}", f"isolate n1; {WRITE}; {WRITE}"],
    6: ["heal; elect n3; converge"],
    7: ["elect n1; converge"],
}


@pytest.mark.slow
@pytest.mark.parametrize("number", WRONG)
def test_an_exercise_is_judged_by_its_goal(t, number):
    needs_bugs(t)
    path, = glob.glob(os.path.join(FOLDER, f"{number:02}_*.scenario"))
    with open(path, encoding="utf-8") as f:
        text = f.read()
    options = ["--bug", "half_is_quorum"] if "# hidden bug" in text else []
    given_from = text.split("# end of your lines")[0].count("\n")
    for answer in WRONG[number] + OTHER_SOLUTIONS.get(number, []):
        t.write("a.scenario", GAP.sub(answer.replace("; ", "\n") + "\n", text))
        r = t.wavetank("run", "--no-trace", *options, "a.scenario")
        if answer not in WRONG[number]:
            r.expect(0)
            continue
        line = int(re.search(r"(?:a\.scenario:|line )(\d+)", r.expect(1).out)[1])
        check(line > given_from + answer.count(";"), f"{answer} fails by itself: {r.out}")
