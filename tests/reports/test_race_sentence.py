"""`conformance` tells a race in one sentence."""

import json

import pytest
from harness import check
from threaded import PLACE, RACE, STATEMENT, engine

STOP = f"On n1, the thread of receive stopped at {PLACE} in count_vote, before `{STATEMENT}`"
SENTENCE = (
    f"{STOP}; meanwhile n1 became follower in term 2, appended entry 1 and committed up to "
    "index 1; when it went on, n1 became leader in term 2."
)


def conformance(t, text, mistake, *options):
    chosen = ["--seeds", "none", "--scenarios", t.scenario("race.scenario", text)]
    return t.wavetank("conformance", "-j1", *chosen, *options, engine(mistake)).expect(1)


@pytest.mark.slow
def test_the_sentence_names_the_stop_the_change_and_what_followed(t):
    printed = conformance(t, RACE, "office", "--junit", "x.xml", "--html", "x.html").out
    for report in (printed, t.read("x.xml"), t.read("x.html")):
        check(SENTENCE in " ".join(report.split()), report)


@pytest.mark.slow
def test_a_thread_that_never_goes_on_is_not_said_to_act(t):
    text = RACE.split("isolate")[0] + 'propose n1 "add 1"\n'
    [result] = json.loads(conformance(t, text, "deadlock", "--json").out)["engines"]
    check(result["causes"][0]["race"] == [f"{STOP}; the run ended before it went on."], result)
