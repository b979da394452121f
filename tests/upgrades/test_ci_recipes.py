"""Runs the manual's recipes for CI as a job does: on a tagged commit, in a shallow clone."""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from ci_steps import step
from harness import PROGRAM
from upgrade_builds import ROOT, run

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(
        not all(map(shutil.which, ("git", "make", "cc"))), reason="it needs git, make and cc"
    ),
]
EXAMPLES = ROOT / "docs/examples/many_machines"
HARMLESS = "1i /* a comment */"
OTHER_MEANING = (
    "s/r->commit,$/r->commit + 1,/; s/m->commit/(m->commit - 1)/g; "
    "s/commit = s->index}/commit = s->index + 1}/"
)


def check_out(t, edit):
    """v1 is on the branch main, and v2 has the edit."""
    t.write("origin/README", "")
    origin = t.path("origin")
    git = "git", "-c", "user.name=a", "-c", "user.email=a@example.org"
    t.wavetank("new", "--engine", "c", "engine", cwd=origin).expect(0)
    for words in "init -b main", "add .", "commit -m one", "tag v1", "checkout -b change":
        run(origin, *git, *words.split())
    run(origin, "sed", "-i", edit, "engine/raft.c")
    for words in "commit -am two", "tag v2":
        run(origin, *git, *words.split())
    run(t.folder, "git", "clone", "--depth=1", "--branch=v2", Path(origin).as_uri(), "job")


def recipe(page):
    text = re.search(r"(?s)```sh\n(.*?)```", (ROOT / "docs" / page).read_text("utf-8"))[1]
    return text.replace("1..2000", "1..20")


def shell(t, script, code):
    path = os.path.dirname(PROGRAM) + os.pathsep + os.environ["PATH"]
    done = subprocess.run(
        ["sh", "-ec", script],
        cwd=t.path("job"),
        check=False,
        env=t.environment(PATH=path, ENGINE="native", WAVETANK=PROGRAM),
        capture_output=True,
        text=True,
    )
    assert done.returncode == code, done.stdout + done.stderr
    return done.stdout


@pytest.mark.long
@pytest.mark.parametrize(
    ("page", "edit", "words"),
    [
        ("operating/upgrades.md", OTHER_MEANING, "only mixed  "),
        ("operating/upgrades.md", HARMLESS, "verdict: passed"),
        ("library/two_builds.md", "s/&& complete &&/\\&\\&/", "introduced  "),
        ("library/two_builds.md", HARMLESS, "verdict: passed"),
    ],
    ids=["bad release", "good release", "bad change", "good change"],
)
def test_a_recipe_compares_with_the_earlier_build(t, page, edit, words):
    check_out(t, edit)
    assert words in shell(t, recipe(page), int(edit != HARMLESS))


def test_the_workflow_fails_until_no_shard_is_missing(t):
    check_out(t, HARMLESS)
    Path(t.path("job/build")).symlink_to(Path(PROGRAM).parent)
    workflow = (EXAMPLES / "fuzz_matrix.yml").read_text("utf-8")
    for shard in range(1, 5):
        search = step(workflow, "Search").replace("999999", "000007").replace("1/4", f"{shard}/4")
        shell(t, f"{search}\nmkdir -p shards\nmv shard shards/{shard}", 0)
        out = shell(t, step(workflow, "Merge"), 2 if shard < 4 else 0)
        assert ("verdict: unknown" in out) == (shard < 4)


def test_the_merge_of_a_job_array_fails_until_no_shard_is_missing(t):
    check_out(t, HARMLESS)
    for shard in 1, 2:
        shell(t, f"SLURM_ARRAY_TASK_ID={shard} '{EXAMPLES}/fuzz_array.sh' 2 --seeds 1..4", 0)
        shell(t, recipe("library/own_repository.md"), 2 if shard < 2 else 0)


@pytest.mark.long
@pytest.mark.skipif(not shutil.which("parallel"), reason="it needs GNU parallel")
def test_the_merge_after_gnu_parallel_fails_if_a_shard_is_missing(t):
    check_out(t, HARMLESS)
    search = f"'{EXAMPLES}/fuzz_parallel.sh' 2 --engine engine/engine.so --seeds 1..4"
    shell(t, f"make -C engine\nHOME=$PWD {search}", 0)
    assert "4 runs" in shell(t, recipe("library/own_repository.md"), 0)
    shutil.rmtree(t.path("job/shards/2"))
    assert "verdict: unknown" in shell(t, recipe("library/own_repository.md"), 2)
