"""The second opinion finds by itself what a recovery may give up, and checks Wavetank's list."""

import excuses
import pytest
from excuse_stories import ACCEPTS, C_LEADS, EXCUSES, WRITTEN, X, crashes, forces, lists, stores
from figure_3 import judge_figure_3
from recoveries import LOST_SILENTLY, NEEDLESSLY_GIVEN_UP, review_recoveries
from written_traces import (
    COMPLETENESS,
    appends,
    asks,
    commits,
    leads,
    restarts,
    trace_of,
    wiped,
)

SESSION, ATTEMPT, RETRY = "1@1 session", '2@1 request "1 1 add 5"', '2@2 request "1 1 add 5"'


def takes_effect(node, index):
    return [*commits(node, index), (node, "apply", {"to": index, "took": "yes"})]


ALL_DOWN = WRITTEN + crashes("a", "b", "c")
# The write is committed as 2@2.  a returns with its first attempt.
COPIED = (leads("a", 1) + asks(1, "ann: add 5") + [e for n in "abc" for e in stores(n, SESSION)]
          + commits("a", 1) + stores("a", ATTEMPT) + leads("b", 2) + stores("b", RETRY)
          + takes_effect("b", 2) + [("b", "response", {"id": 1, "status": "ok", "at": "2@2"})]
          + crashes("a", "b", "c") + restarts("a", 1, "2@1", **ACCEPTS))

CASES = {
    "a loss that is listed": (ALL_DOWN + lists() + wiped("c", **ACCEPTS) + leads("c", 2), []),
    "a loss that is not listed": (ALL_DOWN + wiped("c", **ACCEPTS), [LOST_SILENTLY]),
    "a loss that nobody has accepted": (
        ALL_DOWN + lists() + wiped("c") + leads("c", 2), [COMPLETENESS, NEEDLESSLY_GIVEN_UP]),
    "a running node keeps the write": (WRITTEN + lists() + wiped("c", **ACCEPTS),
                                       [NEEDLESSLY_GIVEN_UP]),
    "a second recovery brings it back": (
        ALL_DOWN + wiped("c", **ACCEPTS) + forces("b", "1@1", "b") + leads("c", 2), [COMPLETENESS]),
    "an equal write does not": (
        ALL_DOWN + wiped("c", **ACCEPTS) + appends("c", X) + commits("c", 1), [LOST_SILENTLY]),
    "forcing commits what a majority lacks": (
        leads("a", 1) + stores("a", X) + forces("a", "1@1", "a b c")
        + [("a", "commit", {"to": 1, "cause": 6})] + C_LEADS, []),
    "a copy takes effect": (COPIED + leads("a", 3) + takes_effect("a", 2), []),
    "a copy is committed without effect": (COPIED + leads("a", 3) + commits("a", 2),
                                           [LOST_SILENTLY]),
    "a copy is overwritten": (COPIED + appends("a", "2@3 noop") + commits("a", 2), [LOST_SILENTLY]),
    "a copy stays uncommitted, and is listed": (COPIED + lists("2@2"), []),
}


def broken_by(events):
    trace = trace_of(events)
    trace.footer["result"] = "passed"
    review = review_recoveries(trace)
    return sorted(review.breaches | judge_figure_3(review.trace))


@pytest.mark.parametrize("name", CASES)
def test_a_recovery(name):
    events, broken = CASES[name]
    assert broken_by(events) == broken


@pytest.mark.parametrize("excuse", EXCUSES)
def test_an_excuse_of_a_recovery_is_needed_and_narrow(excuse, monkeypatch):
    cases = EXCUSES[excuse]
    assert [broken_by(events) for events, _ in cases] == [broken for _, broken in cases]
    monkeypatch.setattr(excuses, excuse, lambda *_: False)
    assert broken_by(cases[0][0])
