"""The judges themselves: each property can fail, and each excuse has a legal and an illegal case.

The traces are written here, so these tests do not depend on where Wavetank's checkers stop a run.
"""

import inspect
import re
import sys
from pathlib import Path

import excuses
import pytest
from build_folder import PROGRAM, ROOT
from client_history import build_porcupine, history_of, judge_histories
from excuse_stories import EXCUSES
from figure_3 import judge_figure_3
from operator_runs import ENGINES, Abilities, scenario_of
from recoveries import LOST_SILENTLY, review_recoveries
from second_opinion import Comparison, main
from stored_trace import Trace, Unreadable, read_trace
from written_traces import (
    APPEND_ONLY,
    COMPLETENESS,
    ELECTION,
    MACHINE,
    MATCHING,
    answers,
    appends,
    applies,
    asks,
    commits,
    gives_up,
    leads,
    reads,
    receives,
    restarts,
    sends,
    trace_of,
    wiped,
    writes,
)

# ---- Figure 3 ----

X, Y = '1@1 command "x"', '1@2 command "y"'
HEARD = leads("a", 1) + sends("a", 1) + receives("b", "a")
ALONE = leads("a", 1) + appends("a", X) + commits("a", 1) + applies("a", 1)
SHARED = HEARD + appends("a", X) + appends("b", X) + commits("a", 1) + applies("a", 1)
FORCES = restarts("c", forced="yes")
REPLACES = leads("c", 2) + appends("c", Y) + commits("c", 1) + applies("c", 1)
SNAPSHOT = receives("c", "a") + [
    ("c", "snapshot", {"op": "arrived", "point": "1@1", "state": {"last": "1@1"}}),
    ("c", "snapshot", {"op": "installed", "point": "1@1"})]
LONG = [f"{index}@1 noop" for index in range(1, 20001)]

FIGURE_3 = {
    "a leader after another": (SHARED + leads("b", 2), []),
    "two leaders": (HEARD + leads("c", 1), [ELECTION]),
    "one leader twice": (HEARD + wiped("a") + leads("a", 1), [ELECTION]),
    "two leaders 1,100 terms apart": (
        HEARD + [e for term in range(2, 1100) for e in leads("b", term)] + leads("c", 1),
        [ELECTION]),
    "a follower truncates": (appends("b", X) + [("b", "truncate", {"index": 1})], []),
    "a leader truncates": (ALONE + [("a", "truncate", {"index": 1})], [APPEND_ONLY]),
    "a leader overwrites": (ALONE + appends("a", Y), [APPEND_ONLY]),
    "logs differ in a term": (appends("a", X) + appends("b", Y), []),
    "logs differ in a command": (appends("a", X) + appends("b", "1@1 noop"), [MATCHING]),
    "logs differ before an equal entry": (
        appends("a", X, "2@3 noop") + appends("b", Y, "2@3 noop"), [MATCHING]),
    "a log returns that differs": (
        appends("a", X) + [("a", "crash", {})] + appends("b", "1@1 noop")
        + restarts("a", 1, "1@1"), [MATCHING]),
    "a leader lacks a commit": (SHARED + leads("c", 2), [COMPLETENESS]),
    "a commit that a leader lacks": (leads("c", 2) + ALONE, [COMPLETENESS]),
    "a leader lacks an uncommitted entry": (HEARD + appends("a", X) + leads("c", 2), []),
    "a leader lacks the last of 20,000": (
        appends("a", *LONG) + commits("a", 20000) + appends("b", *LONG[:-1]) + leads("b", 2),
        [COMPLETENESS]),
    "two commands are applied": (ALONE + appends("b", Y) + applies("b", 1), [MACHINE]),
    "a snapshot of the same entry": (ALONE + SNAPSHOT + leads("c", 2), []),
    "a snapshot of another entry": (
        appends("b", Y) + applies("b", 1) + appends("a", X) + SNAPSHOT, [MACHINE]),
    "a backup has the entry": (
        SHARED + [("a", "disk", {"op": "backup"})]
        + restarts("c", 1, "1@1", copied=len(SHARED) + 1) + leads("c", 2), []),
}

# For each excuse, a legal case that needs it, and then the nearest illegal ones.
FIGURE_3_EXCUSES = {
    "is_unheard_leadership": [
        (leads("a", 1) + sends("a", 1) + restarts("a") + leads("a", 1), []),
        (HEARD + restarts("a") + leads("a", 1), [ELECTION]),
        (leads("a", 1) + restarts("a", 1) + leads("a", 1), [ELECTION]),
        (leads("a", 1) + sends("a", 1) + restarts("a") + leads("a", 1) + receives("b", "a"),
         [ELECTION]),
        (leads("a", 1) + sends("a", 1) + [("a", "duplicate", {"id": 1, "copy": 2})]
         + receives("b", "a", 2) + restarts("a") + leads("a", 1), [ELECTION]),
        (ALONE + answers(1, "1") + wiped("a") + leads("a", 1), [ELECTION]),
        (leads("a", 1) + reads(1, "0") + wiped("a") + leads("a", 1), []),
        (leads("a", 1) + leads("a", 2) + appends("a", "1@2 noop") + commits("a", 1) + reads(1, "0")
         + wiped("a") + leads("a", 1), [ELECTION])],
    "is_unheard_entry": [
        (ALONE + wiped("a") + REPLACES, []),
        (ALONE + restarts("a") + REPLACES, [COMPLETENESS, MACHINE]),
        (ALONE + appends("b", X) + wiped("a") + REPLACES, [COMPLETENESS, MACHINE]),
        (ALONE + answers(1, "1") + wiped("a") + REPLACES, [COMPLETENESS, MACHINE])],
    "is_released_leadership": [
        (HEARD + FORCES + wiped("a") + leads("c", 1), []),
        (HEARD + FORCES + leads("c", 1), [ELECTION]),
        (HEARD + FORCES + receives("b", "a") + wiped("a") + leads("c", 1), [ELECTION]),
        (HEARD + restarts("b", 1, forced="yes") + wiped("a") + leads("c", 1), [ELECTION]),
        (FORCES + HEARD + wiped("a") + leads("c", 1), [ELECTION]),
        (HEARD + appends("a", X) + FORCES + commits("a", 1) + wiped("a") + leads("c", 1),
         [ELECTION])],
    "was_gone_before": [
        (leads("c", 2) + restarts("c", 2) + ALONE, []),
        (leads("c", 2) + ALONE[:3] + restarts("c", 2) + ALONE[3:], [COMPLETENESS])],
    "is_released_entry": [
        (appends("a", X) + wiped("c", accepts_loss="yes") + appends("c", "1@1 noop"), []),
        (appends("a", X) + wiped("c") + appends("c", "1@1 noop"), [MATCHING]),
        (wiped("c", accepts_loss="yes") + appends("a", X) + appends("c", "1@1 noop"), [MATCHING])],
    "is_given_up": [
        (SHARED + gives_up(0) + REPLACES, []),
        (SHARED + gives_up(1) + REPLACES, [COMPLETENESS, MACHINE]),
        (gives_up(0) + SHARED + REPLACES, [COMPLETENESS, MACHINE]),
        (SHARED + gives_up(0) + gives_up(0, undoes=len(SHARED) + 1, regained=1) + REPLACES,
         [COMPLETENESS, MACHINE])],
}


def broken_by(events, **header):
    return sorted(judge_figure_3(trace_of(events, **header)))


@pytest.mark.parametrize("name", FIGURE_3)
def test_figure_3(name):
    events, broken = FIGURE_3[name]
    assert broken_by(events) == broken


@pytest.mark.parametrize("excuse", FIGURE_3_EXCUSES)
def test_an_excuse_of_figure_3_is_needed_and_narrow(excuse, monkeypatch):
    cases = FIGURE_3_EXCUSES[excuse]
    assert [broken_by(events) for events, _ in cases] == [broken for _, broken in cases]
    monkeypatch.setattr(excuses, excuse, lambda *_: False)
    assert broken_by(cases[0][0])


def test_a_leader_resumes_only_if_its_engine_declares_that():
    down = HEARD + restarts("a", 1)
    assert not broken_by(down + leads("a", 1, resumed="yes"), leader_resumes="yes")
    assert broken_by(down + leads("a", 1, resumed="yes")) == [ELECTION]
    assert broken_by(down + leads("a", 1), leader_resumes="yes") == [ELECTION]


def test_entries_that_were_brought_back_may_differ_only_if_the_verdict_says_so():
    def broken(events, index):
        trace = trace_of(events)
        trace.footer["uncompared_index"] = index
        return sorted(judge_figure_3(trace))

    back = SHARED + gives_up(0) + gives_up(0, undoes=len(SHARED) + 1, regained=1)
    differs = appends("c", Y) + applies("c", 1)
    later = appends("a", "2@1 noop") + applies("a", 2) + appends("b", "2@2 noop") + applies("b", 2)
    assert not broken(back + differs + commits("c", 1) + leads("b", 3), 1)
    assert broken(back + differs, 0) == [MACHINE]
    assert broken(SHARED + differs, 1) == [MACHINE]
    assert broken(back + later, 2) == [MACHINE]
    assert broken(back + leads("c", 2), 1) == [COMPLETENESS]


def test_a_node_may_keep_entries_behind_a_snapshot_that_its_sender_lacks():
    arrives = [("b", "snapshot", {"op": "arrived", "point": "1@1", "state": {"last": "2@1"}})]
    assert not broken_by(SHARED + appends("b", "2@1 noop") + receives("b", "a") + arrives)


def test_what_cannot_be_read_is_not_called_safe():
    for events, header in ((appends("a", "2@1 noop"), {}), (restarts("a", 1, "1@1"), {}),
                           ([], {"leaders_ordered_by_node": "yes"})):
        with pytest.raises(Unreadable):
            broken_by(events, **header)


# ---- the clients' history ----

FIVE = writes(1, "add 5", "5")
SEEN = asks(1, "add 5") + applies("a", 1) + reads(2, "5")
UNANSWERED = [e for number in range(1, 201) for e in asks(number, "add 1")]
LOST = asks(1, "add 5") + answers(1, "lost", "failed")

COUNTER = {
    "a read after a write": (FIVE + reads(2, "5"), "Ok"),
    "a stale read": (FIVE + reads(2, "0"), "Illegal"),
    "a read during a write": (asks(1, "add 5") + reads(2, "0") + answers(1, "5"), "Ok"),
    "a lost write": (FIVE + writes(2, "add 1", "1"), "Illegal"),
    "all commands": (
        writes(1, "set 9", "9") + writes(2, "sub 2", "7") + writes(3, "get", "7"), "Ok"),
    "writes take effect against the order of their calls": (
        asks(1, "add 1") + asks(2, "add 1") + answers(1, "2") + answers(2, "1"), "Ok"),
    "an error": (writes(1, "add 5", "error: overflow") + reads(2, "0"), "Ok"),
    "a timeout that takes effect late": (
        asks(1, "add 5") + answers(1, "timeout", "timeout") + reads(2, "0") + reads(3, "5"), "Ok"),
    "a redirect that takes effect": (
        asks(1, "add 5") + answers(1, "not_leader", "redirect") + reads(2, "5"), "Illegal"),
    "a retry that takes effect": (
        asks(1, "ann: add 5") + answers(1, "not_leader", "redirect") + asks(1, "ann: add 5")
        + reads(2, "5"), "Ok"),
    "a retry that takes effect twice": (asks(1, "ann: add 5") * 2 + reads(2, "10"), "Illegal"),
    "some of many open writes": (UNANSWERED + reads(201, "77") + reads(202, "200"), "Ok"),
    "more than all open writes": (UNANSWERED + reads(201, "201"), "Illegal"),
    "equal writes that overtake each other": (
        asks(1, "set 1") + writes(2, "set 1", "1") + writes(3, "set 2", "2") + reads(4, "1")
        + answers(1, "1"), "Ok"),
    # The excuses, each before its nearest illegal cases.
    "may_be_stale": (FIVE + asks(2, 'read "get" stale') + answers(2, "0"), "Ok"),
    "is_write_given_up": (FIVE + gives_up(0, requests=["1"]) + reads(2, "0"), "Ok"),
    "a write that is kept": (FIVE + gives_up(0) + reads(2, "0"), "Illegal"),
    "a given-up write returns": (FIVE + gives_up(0, requests=["1"]) + reads(2, "5"), "Illegal"),
    "has_other_attempts": (
        asks(1, "ann: add 5") + writes(1, "ann: add 5", "5") + gives_up(0, requests=["1"])
        + reads(2, "5"), "Ok"),
    "a regained write is missing": (
        FIVE + gives_up(0, requests=["1"]) + gives_up(0, undoes=3, regained=1) + reads(2, "0"),
        "Illegal"),
    "a regained write was missing meanwhile": (
        FIVE + gives_up(0, requests=["1"]) + reads(2, "0") + gives_up(0, undoes=3, regained=1)
        + reads(3, "5"), "Ok"),
    "is_read_of_given_up_history": (SEEN + gives_up(0) + reads(3, "0"), "Ok"),
    "a read of what is kept": (SEEN + gives_up(1) + reads(3, "0"), "Illegal"),
    "may_be_revived": (LOST + FORCES + reads(2, "5"), "Ok"),
    "a failure that takes effect": (FORCES + LOST + reads(2, "5"), "Illegal"),
}
KV_WRITES = (writes(1, "cas x (none) a", "ok") + writes(2, "append x b", "ok")
             + writes(3, "cas x a c", "no: ab") + writes(4, "put y 1", "ok")
             + writes(5, "delete y", "ok") + writes(6, "delete y", "(none)"))


@pytest.fixture(scope="module")
def porcupine(tmp_path_factory):
    return build_porcupine(tmp_path_factory.mktemp("go")) or pytest.skip("Go is not installed")


@pytest.mark.slow
def test_histories(porcupine):
    traces = [trace_of(events) for events, _ in COUNTER.values()]
    verdicts = judge_histories(porcupine, [history_of(trace) for trace in traces])
    found = dict(zip(COUNTER, verdicts, strict=True))
    assert found == {name: case[1] for name, case in COUNTER.items()}
    traces = [trace_of(KV_WRITES + reads(7, value, "get x"), app="kv") for value in ("ab", "a")]
    assert judge_histories(porcupine, [history_of(trace) for trace in traces]) == ["Ok", "Illegal"]


def test_every_excuse_quotes_the_manual_and_has_its_cases():
    for name, function in inspect.getmembers(excuses, inspect.isfunction):
        if function.__module__ == "excuses":
            assert name in (*FIGURE_3_EXCUSES, *EXCUSES, *COUNTER, "is_resumed", "is_uncompared")
            page, quote = re.match(r'(\S+): "(.*?)"', function.__doc__, re.S).groups()
            manual = Path(ROOT, page).read_text("utf-8").replace("\n *", "\n")  # of a C comment
            assert " ".join(quote.split()) in " ".join(manual.split()), name


# ---- real traces ----

WRONG_SURVIVOR = """
cluster 3
elect n1
isolate n3
propose n1 "add 5"
settle
crash all
restart n3 forcing config n3
advance 1s
"""


def test_a_real_trace_is_refuted_once_its_loss_is_cut_out(t):
    t.scenario("x.scenario", WRONG_SURVIVOR.replace("config n3", "config n3 accepting loss"))
    t.wavetank("run", "x.scenario").expect(0)
    trace = read_trace(Path(t.path("out/json/x.trace.jsonl")))
    review = review_recoveries(trace)
    assert not review.breaches and not judge_figure_3(review.trace)
    assert sorted(judge_figure_3(trace)) == [COMPLETENESS, MACHINE]  # `loss` excuses nothing
    trace.events = [event for event in trace.events if event["kind"] != "loss"]
    assert list(review_recoveries(trace).breaches) == [LOST_SILENTLY]


@pytest.mark.slow
def test_the_command_fails_if_wavetank_hides_a_violation(t, monkeypatch, capsys):
    t.scenario("runs/x.scenario", WRONG_SURVIVOR)
    monkeypatch.setattr(sys, "argv", ["second_opinion.py", PROGRAM, "--work", t.path("work"),
                                      "--scenarios", t.path("runs")])
    monkeypatch.setattr("second_opinion.build_porcupine", lambda _: None)
    assert not main()
    assert "skipped: the clients' histories" in capsys.readouterr().out
    monkeypatch.setattr(Trace, "violation", "")
    assert main()
    assert "runs/x.scenario: violation, but Leader Completeness" in capsys.readouterr().out


@pytest.mark.slow
def test_both_judges_confirm_violations_of_random_runs(t, porcupine, planted_bugs):
    opinions = Comparison(PROGRAM, Path(t.folder), porcupine=porcupine).judge_batch(range(1, 41))
    assert any(one.violation and one.refutations for one in opinions)
    assert sum(one.result == "passed" and not one.refutations for one in opinions) >= 20


def test_the_generator_uses_all_that_an_engine_can_do():
    everywhere = ["wiped", " from copy", "accepting loss", "request ", "advance 2200ms"]
    optional = ["forcing config", "snapshot n", "snapshot_every", "read ", "remove ", "as spare",
                "\nbug "]
    for can, expected in ((ENGINES["native"], everywhere + optional), (Abilities(), everywhere)):
        text = "".join(scenario_of(seed, can) for seed in range(1, 401))
        assert [word for word in everywhere + optional if word in text] == expected
