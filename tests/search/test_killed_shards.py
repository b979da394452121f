"""A shard that is killed loses no finding, and a merge says which shards are missing."""

import json
import os
import random
import re
import shutil
import signal
import subprocess
import time
from pathlib import Path
from xml.etree import ElementTree

import pytest
from ci_steps import step
from harness import PROGRAM, ROOT, built, check, needs_bugs

BUGS = ("--bug", "reply_before_durable", "--bug", "vote_twice", "--bug", "commit_regresses")
ENDLESS = ("--seeds", "1..1000000000")
PIPES = {"stdout": subprocess.DEVNULL, "stderr": subprocess.PIPE, "text": True}


def start(t, shard, folder):
    needs_bugs(t)
    command = [PROGRAM, "fuzz", *BUGS, *ENDLESS, "--shard", shard, "--found", folder]
    return subprocess.Popen(command, cwd=t.folder, **PIPES)


def without_numbers(files):
    """A later search keeps NAME.scenario, and writes the same cause to NAME.2.scenario."""
    return {re.sub(r"\.\d+\.scenario$", ".scenario", name) for name in files}


def printed(text):
    return without_numbers(re.findall(r"; see \S*/(\S+\.scenario)\n", text))


def names(t, folder):
    return without_numbers(path.name for path in Path(t.path(folder)).rglob("*.scenario"))


def merge(t, *options):
    """Returns the names of the merged findings, and the summary."""
    shown = t.wavetank("fuzz", "--merge", "shards", "--json", "--found", "merged", *options)
    *findings, summary = map(json.loads, shown.out.splitlines())
    shown.expect(1 if findings else 2 if summary["missing_shards"] else 0)
    return {Path(finding["file"]).name for finding in findings}, summary


@pytest.mark.slow
@pytest.mark.long
def test_a_search_that_is_killed_at_random_moments_loses_no_finding(t):
    draw = random.Random(1)
    for _ in range(12):
        seen = set()
        # A shard is also killed more than once, in the same folder.
        for shard in (1, 2, draw.randint(1, 2)):
            with start(t, f"{shard}/2", f"shards/{shard}") as search:
                said = "".join(search.stderr.readline() for _ in range(draw.randint(0, 3)))
                if not seen and not said:
                    said = search.stderr.readline()
                time.sleep(draw.choice((0, 0.001, 0.01, 0.05)) * draw.random())
                search.kill()
                seen |= printed(said + search.stderr.read())
        merged, summary = merge(t)
        check(seen and seen | names(t, "shards") <= merged, (seen, names(t, "shards"), merged))
        check(summary["missing_shards"] == [1, 2] and not summary["complete"], summary)
        t.wavetank("run", "--no-trace", *BUGS, "merged").expect(1, out="0 passed")
        for folder in ("shards", "merged"):
            shutil.rmtree(t.path(folder))


def test_only_the_same_search_inherits_the_findings_of_a_killed_one(t):
    with start(t, "1/1", "shards") as search:
        search.stderr.readline()
        search.kill()
    t.wavetank("fuzz", "--merge", "shards").expect(1, err="did not finish; it recorded")
    t.wavetank("fuzz", "--seeds", "1..5", "--shard", "1/1", "--found", "shards").expect(
        0, err="the record of another search"
    )
    merged, summary = merge(t)
    check(not merged and summary["complete"], summary)


def test_shards_of_a_library_must_come_from_one_version_of_wavetank(t):
    search = "fuzz", "--engine", built("tests/engines/styles/styled_plugin.so"), "--seeds", "1..4"
    for shard in "12":
        t.wavetank(*search, "--shard", f"{shard}/2", "--found", f"shards/{shard}").expect(0)
    t.wavetank("fuzz", "--merge", "shards").expect(0)
    record = "shards/2/shard-2-of-2.json"
    t.write(record, t.read(record).replace(", wavetank ", ", wavetank 1"))
    t.wavetank("fuzz", "--merge", "shards").expect(2, err="from another search")


def test_a_missing_shard_is_an_error(t):
    t.wavetank("fuzz", "--seeds", "1..9", "--shard", "2/3", "--found", "shards").expect(0)
    merge(t, "--junit", "merge.xml")
    suite = ElementTree.parse(t.path("merge.xml")).getroot()
    errors = [case.get("name") for case in suite if case.find("error") is not None]
    check(errors == ["shard 1/3", "shard 3/3"], errors)
    check((suite.get("tests"), suite.get("errors")) == ("3", "2"), suite.attrib)


def test_the_ci_recipe_survives_a_cancellation(t):
    needs_bugs(t)
    workflow = Path(ROOT, "docs/examples/many_machines/fuzz_matrix.yml").read_text("utf-8")
    script = step(workflow, "Search").replace(" fuzz ", f" fuzz {' '.join(BUGS)} ")
    script = "ENGINE=native\n" + script
    Path(t.path("build")).mkdir()
    Path(t.path("build/wavetank")).symlink_to(PROGRAM)
    # The runner signals the step's shell, and in the end kills all its processes.
    for cancel, number in ((os.kill, signal.SIGTERM), (os.killpg, signal.SIGKILL)):
        command = ["bash", "-e", "-c", script]
        with subprocess.Popen(command, cwd=t.folder, start_new_session=True, **PIPES) as shell:
            said = shell.stderr.readline() + shell.stderr.readline()
            cancel(shell.pid, number)
            seen = printed(said + shell.stderr.read())
        check(shell.returncode in (130, -signal.SIGKILL), f"exit code {shell.returncode}")
        shutil.move(t.path("shard"), t.path("shards/shard-1"))
        command[-1] = step(workflow, "Merge")
        merged = subprocess.run(command, cwd=t.folder, check=False, **PIPES)
        check(merged.returncode == 1 and seen and seen <= names(t, "found"), (seen, merged))
        for folder in ("shards", "found"):
            shutil.rmtree(t.path(folder))


@pytest.mark.parametrize("longer", ["a", "b"])
def test_of_two_interrupted_attempts_only_the_longer_counts(t, longer):
    for folder in "ab":
        seeds = "1..40" if folder == longer else "1..20"
        t.wavetank("fuzz", "--seeds", seeds, "--shard", "1/2", "--found", f"shards/{folder}")
        path = f"shards/{folder}/shard-1-of-2.json"
        record = json.loads(t.read(path).replace(seeds, "1..1000"))
        t.write(path, json.dumps(record | {"complete": False}))
    _, summary = merge(t)
    assert (summary["runs"], summary["missing_shards"]) == (20, [1, 2])
