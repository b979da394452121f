"""A search keeps the file that an earlier one has shrunk, as long as it shows the finding."""

import re
from pathlib import Path

import pytest
from fuzz_findings import fuzz

pytestmark = pytest.mark.usefixtures("planted_bugs")

BUG = ("--bug", "vote_twice")
EARLY, LATE = "--seeds=1..40", "--seeds=101..140"


def files(t):
    return {path.name: path.read_text("utf-8") for path in Path(t.path("found")).glob("*.scenario")}


def seed_in(t, finding):
    return int(re.search(r"with seed (\d+)", t.read(finding["file"]))[1])


@pytest.mark.slow
@pytest.mark.parametrize("bug", ["vote_twice", "quorum_unsorted", "commit_regresses"])
def test_an_equal_search_has_the_same_findings_and_files(t, bug):
    first, _ = fuzz(t, "--bug", bug, EARLY)
    saved = files(t)
    second, summary = fuzz(t, "--bug", bug, EARLY)
    assert (second, files(t), summary["complete"]) == (first, saved, True)


def test_a_search_of_other_seeds_keeps_the_file(t):
    fuzz(t, *BUG, EARLY)
    saved = files(t)
    (finding,), _ = fuzz(t, *BUG, LATE)
    assert files(t) == saved
    assert finding["shrunk"]
    assert int(finding["first_seed"]) > 100


@pytest.mark.slow
def test_an_edited_file_is_not_taken_but_the_one_beside_it_is(t):
    for first in fuzz(t, *BUG, EARLY)[0]:
        t.write(first["file"], "# mine\n" + t.read(first["file"]))
    (beside,), _ = fuzz(t, *BUG, LATE)
    assert beside["file"].endswith(".2.scenario")
    assert seed_in(t, beside) > 100
    saved = t.read(beside["file"])
    fuzz(t, *BUG, EARLY)
    assert t.read(beside["file"]) == saved


@pytest.mark.slow
@pytest.mark.parametrize("other_bug", ["commit_regresses", "term_not_durable"])
def test_a_file_that_passes_or_fails_otherwise_is_replaced(t, other_bug):
    (wanted,), _ = fuzz(t, *BUG, LATE, "--found", "alone")
    other, *_ = fuzz(t, "--bug", other_bug, EARLY, "--found", "other")[0]
    t.write(wanted["file"].replace("alone", "found"), t.read(other["file"]))
    (finding,), _ = fuzz(t, *BUG, LATE)
    assert t.read(finding["file"]) == t.read(wanted["file"])


@pytest.mark.slow
def test_a_file_whose_shrinking_was_cut_short_is_replaced(t):
    """A merge of an interrupted shard writes such a file."""
    fuzz(t, *BUG, EARLY, "--shard", "1/1", "--found", "shard")
    record = "shard/shard-1-of-1.json"
    t.write(record, t.read(record).replace('"shrunk": true', '"shrunk": false'))
    fuzz(t, "--merge", "shard")
    assert all("Shrinking was cut short" in text for text in files(t).values())
    (finding,), _ = fuzz(t, *BUG, LATE)
    assert seed_in(t, finding) > 100


@pytest.mark.slow
def test_a_file_whose_shrinking_has_reached_its_limit_is_kept_with_that_note(t):
    fuzz(t, *BUG, EARLY, "--shard", "1/1", "--found", "shard")
    record = "shard/shard-1-of-1.json"
    t.write(record, t.read(record).replace('"shrunk": true', '"shrunk": false, "at_limit": true'))
    fuzz(t, "--merge", "shard")
    saved = files(t)
    assert all("Shrinking reached its limit" in text for text in saved.values())
    (finding,), summary = fuzz(t, *BUG, LATE)
    assert files(t) == saved
    assert summary["complete"] and not finding["shrunk"]


@pytest.mark.slow
def test_a_shard_shrinks_anew(t):
    fuzz(t, *BUG, EARLY)
    (finding,), _ = fuzz(t, *BUG, LATE, "--shard", "1/1")
    assert seed_in(t, finding) > 100
