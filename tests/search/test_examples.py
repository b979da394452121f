"""Which runs of a cause a search shrinks."""

import json
from pathlib import Path

import pytest

SEARCH = ("fuzz", "--bug", "vote_twice", "--seeds", "1..400")
SHORT_COST = 600


def saved(t, folder):
    return {x.name: x.read_text("utf-8") for x in Path(t.path(folder)).glob("*.scenario")}


@pytest.mark.slow
def test_four_examples_are_enough_for_a_short_finding(t):
    t.wavetank(*SEARCH, "--jobs=1", "--shard=1/1", "--found=found").expect(1)
    record = json.loads(t.read("found/shard-1-of-1.json"))
    examples = max((finding["examples"] for finding in record["findings"]), key=len)
    assert record["complete"] and min(x["cost"] for x in examples) < SHORT_COST
    assert [x["shrunk"] for x in examples] == [True] * 4 + [False] * 4


@pytest.mark.slow
def test_only_an_example_that_beats_the_earlier_ones_gets_a_story(t):
    t.wavetank(*SEARCH, "--jobs=1", "--shard=1/1", "--found=found").expect(1)
    cases = set()
    for finding in json.loads(t.read("found/shard-1-of-1.json"))["findings"]:
        shrunk = [x for x in finding["examples"] if x["shrunk"]]
        for i, example in enumerate(shrunk):
            wins = all(example["cost"] < earlier["cost"] for earlier in shrunk[:i])
            cases.add((wins, bool(example.get("story"))))
    assert cases == {(True, True), (False, False)}


@pytest.mark.slow
def test_jobs_and_shards_save_the_same_files(t):
    t.wavetank(*SEARCH, "--jobs=1", "--found=one").expect(1)
    t.wavetank(*SEARCH, "--jobs=8", "--found=many").expect(1)
    for shard in "12":
        t.wavetank(*SEARCH, "--jobs=1", f"--shard={shard}/2", f"--found=shards/{shard}").expect(1)
    t.wavetank("fuzz", "--merge", "shards", "--found=merged").expect(1)
    assert saved(t, "one") and saved(t, "one") == saved(t, "many") == saved(t, "merged")
