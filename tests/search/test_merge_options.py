"""A merge that names an engine must mix the builds if, and only if, its shards did."""

import pytest
from harness import built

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
