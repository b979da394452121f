"""Without reruns, a reason names the faults on the legs of a wait or of its campaigns."""

import re

import pytest
from build_folder import PROGRAM
from outage_reasons import Program, score_of
from path_reasons import debug, engine_options, reason_lines
from short_scripts import write
from stored_reason_stories import CASES
from stored_reasons import Replayer, cited_lines
from stuck_runs import verify, verify_delays

MARKS = {"native": [], "etcd.so": [pytest.mark.slow], "hashicorp.so": [pytest.mark.slow]}


@pytest.mark.parametrize("name", [pytest.param(x, marks=MARKS[CASES[x][1]]) for x in CASES])
def test_a_reason_cites_exactly_these_lines(t, name):
    script, engine, lines, words = CASES[name]
    out = t.wavetank("run", "-q", *engine_options(engine), write(t, script)).out
    told = re.search(r"^Why it \w+\n((?:  .*\n)+)", out, re.MULTILINE)[1]
    assert cited_lines(told) == lines and words in told, told
    rows = [line for line in told.splitlines() if line.startswith("    ")]
    assert all(row.count("; ") + row.count(": ") <= 1 for row in rows), told


@pytest.mark.parametrize("name", ["disks that have stored their votes", "idle disk", "own disk"])
def test_the_report_has_the_same_reason(t, name):
    told = reason_lines(t, CASES[name][0])
    assert told in t.wavetank("run", "x.scenario").expect(1).out


def test_failed_elections_come_first_if_they_take_the_time(t):
    told = reason_lines(t, CASES["hidden elections"][0])
    assert re.search(r"line (\d+)", told)[1] == "7", told


@pytest.mark.parametrize(
    ("name", "lines"),
    [("summary cause", {9, 11}), ("election bound", {5}), ("a removed node that disrupts", {4, 5})],
)
def test_the_summary_has_the_same_causes(t, name, lines):
    script, engine, *_ = CASES[name]
    path = write(t, script.rpartition("; ")[0])
    out = t.wavetank("run", "--summary", "--text", *engine_options(engine), path).expect(0).out
    assert cited_lines(re.search(r"caused by [^:]*", out)[0]) == lines, out


@pytest.mark.parametrize(
    ("name", "line"), [("elections", 5), ("disruptor", 3), ("idle disk", 5), ("summary cause", 9)]
)
def test_c_ends_at_the_fault_within_six_presses(name, line):
    text = CASES[name][0].replace("; ", "\n")
    assert Replayer(PROGRAM, "native").lines_on_trail(text)[-1] == line


def test_c_visits_each_fault_of_the_reason():
    script = 'cluster 3; elect n1; pause n2; disk n3 slow 1s; propose n1 "add 1" as w; '
    text = f"{script}await w ok within 100ms".replace("; ", "\n")
    assert {3, 4} <= set(Replayer(PROGRAM, "native").lines_on_trail(text))


def test_c_passes_a_series_of_timers_in_one_step(t):
    out = debug(t, "cluster 3; isolate all; advance 3s", "g 2.9s\n" + "c\n" * 6)
    assert re.search(r"traced back to E\d+ +[\d.]+ms +n\d +.*timer", out), out


def test_the_table_of_nodes_shows_views_that_differ(t):
    out = debug(t, CASES["removed then split"][0], "f\n").rpartition("FAILED")[2]
    assert re.search(r"^  n1 .* n1 n2 n4 n5 ", out, re.MULTILINE), out
    assert re.search(r"^  n4 .* n1 n2 n3 n4 n5 ", out, re.MULTILINE), out


def test_a_leader_is_not_said_to_stay_out_of_the_election(t):
    told = reason_lines(t, CASES["removed then split"][0])
    assert "n3 is not a voter" in told and "does not stand" not in told, told


def test_a_heartbeat_in_flight_is_no_reason_if_replies_are_cut(t):
    script = (
        'cluster 3; elect n1; hold disk n2; cut n3 -> n1; propose n1 "add 1" as w; '
        "await w committed within 100ms"
    )
    told = reason_lines(t, script)
    assert cited_lines(told) == {3, 4} and "in flight" not in told, told


def test_a_refused_write_is_no_reason_for_other_members(t):
    script = 'cluster 3; propose n1 "add 1"; elect n1; await n1 config n1 n2 within 10ms'
    assert "returned" not in reason_lines(t, script)
    assert "returned" in reason_lines(t, script.replace('propose n1 "add 1"', "remove n3 at n1"))


def test_a_failed_request_is_found_behind_many_later_ones(t):
    script = (
        'cluster 3; elect n1; propose n2 "add 1"; repeat 300; propose n1 "add 1"; settle; end; '
        "await n1 commit 302 within 10ms"
    )
    assert "to n2 returned 'not_leader'" in reason_lines(t, script)


@pytest.mark.slow
@pytest.mark.long
def test_reruns_confirm_the_stored_reasons_of_random_runs():
    for is_good, report in (
        verify_delays([PROGRAM], count=30, seed=3),
        verify([PROGRAM], count=20, seed=3, seconds=3, is_stored=True),
    ):
        assert is_good, report
    score = score_of(Program(PROGRAM, "native"), 1, 12, is_failover=True)
    assert score.matter and not score.missed + score.not_in_summary, score
