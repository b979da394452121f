"""A merge refuses a damaged record, and an engine that mixes builds unlike its shards."""

import json

import pytest
from harness import built, needs_bugs

ENGINE = "--engine", built("tests/engines/own_files/own_files.so")
BOTH = *ENGINE, "--against", ENGINE[1]
MIXED = *BOTH, "--mixed"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("shard", "wrong", "words"),
    [(MIXED, [BOTH, ENGINE], "is from a mixed"), (BOTH, [MIXED], "is not from a mixed")],
    ids=["mixed", "compared"],
)
def test_a_merge_refuses_another_kind_of_search(t, shard, wrong, words):
    t.wavetank("fuzz", *shard, "--seeds", "4..4", "--shard", "1/1", "--found", "s").expect(0)
    for options in wrong:
        t.wavetank("fuzz", "--merge", "s", *options).expect(2, err=words)
    for options in shard, ():
        t.wavetank("fuzz", "--merge", "s", *options).expect(0, out="verdict: passed")


@pytest.mark.slow
@pytest.mark.parametrize("damage", [{"examples_max": 0}, {"examples_max": 999}, {"runs": "many"}])
def test_a_merge_refuses_a_record_with_a_damaged_finding(t, damage):
    """To leave the finding out would make the merge pass."""
    needs_bugs(t)
    t.wavetank("fuzz", "--bug=vote_twice", "--seeds=1..4", "--shard=1/1", "--found=s")
    record = json.loads(t.read("s/shard-1-of-1.json"))
    record["findings"][0] |= damage
    t.write("s/shard-1-of-1.json", json.dumps(record))
    t.wavetank("fuzz", "--merge", "s").expect(2, err="is not a valid shard record")
