"""After an expected violation, a library's clients still get what the library answers, although
the checker no longer knows what is committed."""

import pytest
from engine_answers import DONE, PROPOSE, WRITE, refuse
from scripted import append, noop, run_script, save, step

# n2 leads the term of n1, and all that follows happens on n1.
VIOLATED = [
    "cluster 2",
    "spare n2",
    step("n1", save(1, "n1"), append(1, noop(1)), role="leader", leader="n1", commit=1),
    step("n2", save(1, "n2"), role="leader", leader="n2"),
    'expect violation "Election Safety"',
    step("n1", append(2, WRITE), command=PROPOSE),
]
COMMITS = step("n1", commit=2)


@pytest.mark.slow
@pytest.mark.parametrize(
    "steps",
    [
        [COMMITS, "expect write pending", step("n1", DONE), 'expect write ok "5"'],
        [step("n1", DONE), "expect write pending", COMMITS, 'expect write ok "5"'],
        [step("n1", append(2, noop(1))), step("n1", DONE), "expect write ok"],
        [COMMITS, step("n1", refuse("no_room")), "expect write failed"],
    ],
    ids=["in_order", "late_commit", "false_success", "false_failure"],
)
def test_the_client_is_told_what_the_library_says(t, steps):
    result = run_script(t, VIOLATED + steps, can=["answers"], synchronous_writes=True)
    result.expect(0, out="invariants were not checked after the violation in line 5")


@pytest.mark.slow
def test_a_library_that_stops_cannot_go_on(t):
    steps = [*VIOLATED, ("timeout n1", {"error": "two leaders"})]
    result = run_script(t, steps, synchronous_writes=True)
    result.expect(1, out=["line 8: cannot go on after the violation: ", "two leaders"])
