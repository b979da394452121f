"""`shrink` keeps the reason of a failed line, and not only its symptom."""

import json

import pytest
from harness import Case
from python_templates import WAITS_FOR_ALL, python_library
from rerun_cases import CASES, ONE_IS_MISSING
from rerun_changes import changes_in
from stories import without_engine

RESULT = "found/x-shrunk.scenario"
UNVERIFIED = "The reason could not be verified"
MINORITY = 'cluster 5\nelect n1\npartition n1 n2 | n3 n4 n5\npropose n1 "add 1" as w\n'


def shrink(t: Case, text: str, *arguments: str) -> str:
    t.write("x.scenario", text)
    return t.wavetank("shrink", *arguments, "x.scenario").expect(1).out


@pytest.mark.slow
def test_a_leader_in_a_minority_stays_there(t: Case) -> None:
    assert UNVERIFIED not in shrink(t, MINORITY + "snapshot n3\nsettle\nexpect w ok\n")
    assert "snapshot" not in t.read(RESULT)
    [repair] = changes_in(t.wavetank("run", RESULT).expect(1).out)
    assert repair.startswith("with `heal`") and "\n  partition " in t.read(RESULT)


def kind_of(change: str) -> str:
    """Its first word and its command, such as "without crash"."""
    command = change.split("`")[1] if "`" in change else change.split(": ")[1]
    return f"{change.split()[0]} {command.split()[0]}"


# The shrinker removes the lines after the failed one, and does not try `drop all`.
NOT_KEPT = ("a later line chooses the wait", "messages outlive their sender")


@pytest.mark.parametrize("name", [x for x in CASES if CASES[x][1] and x not in NOT_KEPT])
@pytest.mark.slow
def test_what_made_the_original_hold_still_does(t: Case, name: str) -> None:
    text, changes = CASES[name]
    assert json.loads(shrink(t, text, "--json"))["reason_verified"]
    kept = changes_in(t.wavetank("run", RESULT).expect(1).out)
    assert set(map(kind_of, changes)) <= set(map(kind_of, kept)), t.read(RESULT)


@pytest.mark.slow
def test_luck_stays_luck(t: Case) -> None:
    shrink(t, "cluster 5\nelect n1\ncrash n1\nawait n2 leader within 2s\n")
    t.wavetank("run", RESULT).expect(1, out="the winner depends on the seed")


@pytest.mark.slow
def test_without_a_known_change_the_reasons_of_waiting_stay(t: Case) -> None:
    """Neither a majority nor more time is enough alone."""
    text = MINORITY + 'crash n3\ncrash n4\ncrash n5\nnote "all is lost"\nsettle\nexpect w ok\n'
    assert UNVERIFIED in shrink(t, text)
    assert UNVERIFIED in t.read(RESULT)
    assert "all is lost" not in t.read(RESULT)
    t.wavetank("run", RESULT).expect(1, out="a quorum is", not_out="with `settle`")
    assert json.loads(shrink(t, text, "--json"))["reason_verified"] is False


@pytest.mark.slow
@pytest.mark.long
def test_the_result_passes_without_the_bug_of_a_library(t: Case) -> None:
    broken = python_library(t, "broken", WAITS_FOR_ALL)
    assert UNVERIFIED not in shrink(t, ONE_IS_MISSING, *broken)
    t.wavetank("run", *broken, RESULT).expect(1, out="expected w ok")
    t.wavetank("run", *python_library(t, "fixed", ""), without_engine(t, RESULT)).expect(0)


@pytest.mark.slow
def test_a_library_keeps_the_heartbeats_that_the_core_does_not_need(t: Case) -> None:
    broken = python_library(t, "broken", WAITS_FOR_ALL)
    shrink(t, ONE_IS_MISSING.replace("expect", "heartbeat n1\nsettle\nexpect"), *broken)
    assert "heartbeat n1" in t.read(RESULT)


def history(rounds: int) -> str:
    """Elections and writes that have nothing to do with the failure."""
    steps = 'elect n2\npropose n2 "add 1"\nconverge\nelect n1\npropose n1 "add 2"\nconverge\n'
    return f'cluster 3\n{steps * rounds}isolate n3\npropose n1 "add 1" as w\nsettle\n'


@pytest.mark.slow
@pytest.mark.parametrize("condition", ["n3 has w", "logs equal", "n3.last == n1.last"])
def test_a_number_that_the_condition_does_not_name_may_change(t: Case, condition: str) -> None:
    assert UNVERIFIED not in shrink(t, f"{history(2)}expect {condition}\n")
    assert t.read(RESULT).count("  propose ") <= 1 and "  isolate " in t.read(RESULT)
    assert "  elect " not in t.read(RESULT)


@pytest.mark.parametrize(("entry", "matches"), [("N@N", True), ("2@1", True), ("7@1", False)])
def test_a_stored_cause_with_its_numbers_still_matches(t: Case, entry: str, matches: bool) -> None:
    cause = f"failed expectation: healed: expected n3 has w, found n3 lacks w ({entry})"
    text = 'cluster 3\nelect n1\npropose n1 "add 1" as w\nexpect n3 has w\n'
    t.write("kept/x.scenario", f"{text}# Cause for --known: {cause}\n")
    said = t.wavetank("fuzz", "--seeds", "1..1", "--known", "kept").expect(0).err
    assert ("shows no finding" not in said) == matches, said
