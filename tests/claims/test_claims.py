"""Every clause of a reason and of a summary is true, and has a check (see checker.py)."""

import subprocess
import sys

import changed_numbers
import checker
import other_runs
import pytest
import random_failures
import swapped_names
import templates
import unnamed_faults
from build_folder import PROGRAM, built
from false_claims import kinds_that_fail
from harness import check_none
from hosted_library import built_engine
from stored_stories import library_stories, stored_stories

CUT = 'cluster 3\nelect n1\ncut n2 n3 -> n1\npropose n1 "add 1" as w\nawait w ok within 100ms\n'


@pytest.fixture
def trace(t):
    t.wavetank("run", t.write("x.scenario", CUT)).expect(1)
    return t.path("out/json/x.trace.jsonl")


def test_a_claim_is_shown_with_its_kind_values_period_and_events(trace):
    command = [sys.executable, checker.__file__, built("tests/print_claims"), trace]
    shown = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    assert "true  The request: n1 cannot hear n2 and n3 (cut, line 3)\n" in shown
    assert (
        "cannot reach ['n1', 'hear', ['n2', 'n3'], [3]], from 235472 to 335472 us, events ["
        in shown
    )


def test_a_false_clause_and_an_unknown_one_are_both_refused(trace):
    assert kinds_that_fail(trace, "cannot hear", "cannot reach") == {"cannot reach"}
    assert kinds_that_fail(trace, "has waited", "took") == {"request took"}
    assert kinds_that_fail(trace, "has not committed it", "has not committed it, being lazy") == {
        "unknown"
    }


def test_the_rows_that_name_sites_hold(t):
    steps = (
        "isolate east; heal; partition east | west | tie; heal west <-> tie; heal; isolate west; "
        "heal; cut east -> tie; heal; link east <-> west loss 5%; heal"
    )
    text = "cluster e1 e2 w1 w2 w3 w4 t1\nsite east e1 e2\nsite west w1 w2 w3 w4\nsite tie t1\n"
    text += "elect east\n" + "".join(f"{step}\nadvance 20ms\n" for step in steps.split("; "))
    t.wavetank("run", t.write("x.scenario", text + "expect e1 crashed\n")).expect(1)
    path = t.path("out/json/x.trace.jsonl")
    check_none(checker.problems(built("tests/print_claims"), [path]))
    for old, new in (
        ("east is cut off", "west is cut off"),
        ("east stays cut off", "tie stays cut off"),
        ("cut off from east tie", "cut off from east"),
        ("east → tie", "east → west"),
    ):
        assert kinds_that_fail(path, old, new) == {"row: cuts"}


@pytest.mark.slow
def test_the_claims_of_random_failures_hold():
    sample = random_failures.check(PROGRAM, built("tests/print_claims"), 1, 300)
    check_none(sample.problems)
    assert len(sample.kinds) > 100, "the sample has become narrow"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "count", "kind"),
    [
        ("recoveries", 110, "row: recovery"),
        ("figures", 12, "section"),
        ("passing", 28, "row: ok"),
        ("stories", 28, "row: leads"),
        ("reactions", 40, "scripted reaction"),
    ],
)
def test_the_claims_hold_in_the_runs_of_other_generators(name, count, kind):
    generator, seeds = other_runs.GENERATORS[name], range(1, count + 1)
    sample = random_failures.check_other(PROGRAM, built("tests/print_claims"), generator, seeds)
    check_none(sample.problems)
    assert sample.kinds[kind], "the sample has become narrow"


@pytest.mark.slow
def test_the_claims_of_rare_runs_hold(t):
    """For example, in the first a rival ends a campaign after 9ms, which is no election timeout."""
    seeds = 101002, 102080, 103407, 105253, 107840, 108243, 111328
    seeds += 108161, 108257, 109163, 112384, 121374
    texts = {seed: random_failures.scenario(seed, "native").text() for seed in seeds}
    texts |= {x: other_runs.GENERATORS["recoveries"](x, "native") for x in (101760, 102225)}
    traces = random_failures.failures_of(PROGRAM, texts, "native", t.folder)
    assert len(traces) == len(texts)
    check_none(checker.problems(built("tests/print_claims"), traces))


def test_a_note_on_nodes_is_a_quotation(t):
    text = 'cluster 3\npreset elected n1\nfigure "A write"\nnote n2 "It is near."\nsettle\n'
    t.wavetank("run", t.write("x.scenario", text)).expect(0)
    trace = t.path("out/json/x.trace.jsonl")
    check_none(checker.problems(built("tests/print_claims"), [trace]))
    assert kinds_that_fail(trace, "n2: It", "n3: It") == {"unknown"}


@pytest.mark.slow
def test_a_changed_number_is_noticed():
    assert len(changed_numbers.missed(PROGRAM, built("tests/print_claims"), 1, 50)) <= 1


@pytest.mark.slow
def test_a_swapped_name_is_noticed():
    """Some swaps leave a sentence true."""
    assert len(swapped_names.missed(PROGRAM, built("tests/print_claims"), 1, 50)) <= 5


def test_a_fault_is_listed_if_the_line_holds_without_it_and_no_reason_names_it():
    assert unnamed_faults.unnamed_lines("(cut, line 3), lines 5 and 17", [3, 4, 7, 17]) == [4, 7]


@pytest.mark.slow
def test_few_deciding_faults_are_not_named():
    sample = unnamed_faults.search(PROGRAM, built("tests/print_claims"), range(1, 161))
    assert sample.deciding > 20 and len(sample.unnamed) * 8 <= sample.deciding, sample.unnamed


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("name", ["etcd", "hashicorp"])
def test_the_claims_hold_on_a_library(name):
    engine = built_engine(name, f"{name}.so")
    check_none(random_failures.check(PROGRAM, built("tests/print_claims"), 1, 30, engine).problems)


@pytest.mark.slow
@pytest.mark.long
def test_the_claims_of_the_stored_stories_hold(t):
    stories = stored_stories()
    traces = random_failures.failures_of(PROGRAM, stories, "native", t.folder)
    assert len(traces) == len(stories)
    check_none(checker.problems(built("tests/print_claims"), traces))


@pytest.mark.slow
@pytest.mark.parametrize("name", ["craft", "etcd", "hashicorp"])
def test_the_claims_of_the_stored_stories_hold_on_a_library(t, name):
    engine = built_engine(name, f"{name}.so")
    stories = library_stories(name)
    traces = random_failures.failures_of(PROGRAM, stories, engine, t.folder)
    assert len(traces) == len(stories) > 0
    check_none(checker.problems(built("tests/print_claims"), traces))


def test_a_template_counts_as_used_only_if_a_line_has_its_words():
    template = "%s lacks entry %s of the leader %s%s"
    assert template in templates.unused(["n2 lacks nothing."])
    assert template not in templates.unused(["n2 lacks entry 2@1 of the leader n1."])
