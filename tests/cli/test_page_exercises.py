"""The playground judges an exercise by its goal, and keeps its answer."""

import json

import pytest
from exercise_answers import RIGHT, WRONG
from playground_page import (
    AT_REST,
    RESULT,
    close_the_browser,  # noqa: F401 (the fixture closes the shared browser)
    playground,
)

pytestmark = pytest.mark.slow
TEXT = "$('text').value"


def verdict(b, answer):
    lines = json.dumps(answer.replace("; ", "\n") + "\n")
    b.value(f"replaceText(gap.before + {lines} + gap.behind)")
    b.wait(f"$('outdated').hidden && {RESULT}")
    return b.value(RESULT)


def test_only_the_right_answers_solve_an_exercise(t):
    b = playground(t)
    for number in range(1, 11):
        b.value(f"choose({number})")
        for answer in ["", *WRONG[number]]:
            assert verdict(b, answer) == "not solved yet", (number, answer)
        for answer in RIGHT[number]:
            assert verdict(b, answer) == "solved", (number, answer)
    assert not b.problems


@pytest.mark.parametrize(
    "exercise",
    ["documents[1].text", r"'cluster 3\n# your lines\n# tip\n# end of your lines\nexpect leader'"],
    ids=["bundled", "the teacher's own"],
)
def test_the_link_of_an_exercise_opens_the_kept_answer(t, exercise):
    b = playground(t)
    link = "#" + b.value(f"linkOf({exercise})") + "&seed=&at=1"
    shared = "#" + b.value(f"linkOf({exercise}.replace('lines\\n', 'lines\\nelect n3\\n'))")
    b.open(t.path("page.html"), link)
    b.wait(RESULT)
    b.value("$('text').focus()")
    b.type("elect n2\n")
    b.open(t.path("page.html"), link)
    b.wait(AT_REST)
    assert b.value(RESULT) == "solved" and b.value("protectsGiven")
    b.open(t.path("page.html"), shared)
    b.wait(RESULT)
    assert "elect n3" in b.value(TEXT), "a link with an answer shows that answer"
