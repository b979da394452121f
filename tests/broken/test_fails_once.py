"""A failure that happens only once fails the command, in whichever play of a run it comes.

The library counts its chances to fail in a file.  A first run of the command learns how many there
are, and each further one spends the failure on another of them.
"""

import json
import shutil
from pathlib import Path

import broken_engine
import pytest
from broken_engine import HERE, with_flaw
from each_once import each_once
from harness import Case, check_none

pytestmark = pytest.mark.slow

GATE = "fuzz -j1 --allow-differences --allow-transient"
# ONCE is the library that fails once.  Any other word in capitals is a flaw too.
COMMANDS = {
    "search": "fuzz -j1 --engine ONCE --seeds 1..3",
    "new build": f"{GATE} --engine ONCE --against CORRECT --seeds 1..7",
    "old build": f"{GATE} --engine CORRECT --against ONCE --seeds 1..7",
    # These differ, so the runs are also shrunk, cross-checked and measured.
    "fix": f"{GATE} --engine ONCE --against SECOND_VOTE --seeds 1..7",
    "conformance": "conformance -j1 --scenarios story.scenario --seeds 1..3 ONCE",
    "run": "run --engine ONCE story.scenario",
    "seeds": "run -j1 --engine ONCE --seeds 1..2 story.scenario",
}
FAILURES = ("plugin", "fails_once"), ("plugin", "is_killed_once"), ("program", "fails_once")


@pytest.fixture(scope="module")
def builds(tmp_path_factory):
    folder = tmp_path_factory.mktemp("broken")
    broken_engine.build(folder)
    return folder


def attempt(t, words, chance):
    own = Case(t.path(str(chance)))
    own.write("story.scenario", (HERE / "story.scenario").read_text("utf-8"))
    env = {"FAIL_AT": str(chance), "ASAN_OPTIONS": "detect_leaks=0"}
    return own, own.wavetank(*words, env=env)


def words_of(builds, face, flaw, command):
    return [
        with_flaw(builds, face, flaw if word == "ONCE" else word.lower())
        if word.isupper()
        else word
        for word in command.split()
    ]


def dropped_failures(t, words, samples):
    own, calm = attempt(t, words, 0)
    calm.expect(0)
    chances = len(own.read("chances"))
    failures = 0
    for chance in sorted({1 + i * (chances - 1) // (samples - 1) for i in range(samples)}):
        own, result = attempt(t, words, chance)
        failures += own.exists("failed")
        if own.exists("failed") and result.code != 1:
            yield f"chance {chance} of {chances}: {result.story()}"
        elif own.exists("failed") and "--against" in words:
            blameless = "old" if words[words.index("--against") - 1].count("once") else "new"
            if "not repeatable: " not in result.out or f": the {blameless} build" in result.out:
                yield f"chance {chance} of {chances}: {result.story()}"
    assert failures


@pytest.mark.parametrize("name", ["new build", "old build"])
def test_a_comparison_fails_and_blames_the_right_build(t, builds, name):
    check_none(dropped_failures(t, words_of(builds, "plugin", "fails_once", COMMANDS[name]), 5))


@pytest.mark.long
@pytest.mark.parametrize(
    ("name", "face", "flaw"),
    [(name, *failure) for name, failure in each_once(COMMANDS, FAILURES)],
)
def test_no_play_drops_the_failure(t, builds, face, flaw, name):
    check_none(dropped_failures(t, words_of(builds, face, flaw, COMMANDS[name]), 9))


def test_the_report_names_memory_errors_and_reaches_junit(t, builds):
    words = words_of(builds, "plugin", "fails_once", COMMANDS["new build"])
    own, result = attempt(t, [*words, "--junit", "j.xml"], 1)
    result.expect(
        1, out=["memory error", "-fsanitize=address", "verdict: failed; 1 not repeatable"]
    )
    assert 'failures="1"' in own.read("j.xml")


def test_shrink_says_that_its_failure_has_vanished(t, builds):
    words = words_of(builds, "plugin", "fails_once", "shrink --engine ONCE story.scenario")
    attempt(t, words, 1)[1].expect(1, out=["not repeatable: ", "memory error"])


def test_a_second_attempt_at_a_shard_keeps_the_failure_of_the_first(t, builds):
    shard = words_of(builds, "plugin", "fails_once", COMMANDS["search"] + " --shard 1/1 --found")
    t.wavetank(*shard, "shards/b").expect(1, out="not repeatable")
    t.wavetank(*shard, "shards/a").expect(0)
    t.wavetank("fuzz", "--merge", "shards").expect(1, out="not repeatable")

    shutil.rmtree(t.path("shards/a"))
    record = Path(t.path("shards/b/shard-1-of-1.json"))
    unfinished = json.loads(record.read_text()) | {"complete": False}
    del unfinished["file_checksum"]  # or it would count as edited
    record.write_text(json.dumps(unfinished))
    t.wavetank(*shard, "shards/b").expect(
        1, out=["not repeatable", "3 judged to the end, 0 failed"]
    )
    t.wavetank(*shard, "shards/b").expect(0)  # after a complete attempt, this is a new search
