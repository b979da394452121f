"""A search does no work twice.  These tests count the calls of an engine, or its runs."""

import shlex
import sys

import pytest
from c_templates import plugin
from fuzz_findings import fuzz
from harness import ROOT
from hosted_library import built_engine

pytestmark = pytest.mark.slow

PYTHON_EXAMPLE = shlex.join([sys.executable, "-B", f"{ROOT}/sim/engines/examples/python/main.py"])
NO_TIMER = "        r->io->wait(r->program);\n    send(", "{} if (0)"
COUNTS_RUNS = (
    "    r->io = ",
    'if (id == 1) { FILE *f = fopen("starts", "a"); fputc(1, f); fclose(f); }',
)


def search_with_log(t, engine, *options):
    """Returns the summary, and how many runs the engine has played."""
    summary = fuzz(t, "--engine", engine, "--engine-log=calls", "-j1", *options, code=0)[1]
    return summary, t.read("calls").count('> {"call":"reset"')


def test_the_rules_are_judged_in_the_first_play(t):
    summary, plays = search_with_log(t, PYTHON_EXAMPLE, "--seeds=4..9")
    assert summary["reviewed_runs"] >= 5 and plays == 6


@pytest.mark.parametrize("name", ["hashicorp", "etcd"])
def test_a_search_with_known_findings_plays_few_runs_again(t, name):
    search = built_engine(name, name), f"--known={ROOT}/sim/engines/{name}/found"
    _, for_first_seed = search_with_log(t, *search, "--seeds=4..4")
    summary, plays = search_with_log(t, *search, "--seeds=4..24")
    assert summary["reviewed_runs"] >= 10 and plays - for_first_seed <= 1.25 * 20


def starts_in(t, *search):
    """Returns the summary, and how often n1 has started, in any play."""
    t.write("starts", "")
    summary = fuzz(t, *search, "-j1", code=0)[1]
    return summary, len(t.read("starts"))


def counting_plugin(t, name, **changes):
    return plugin(t, name, "-g -include stdio.h", counts=COUNTS_RUNS, **changes)


def test_a_stored_remark_is_kept_while_it_holds(t):
    search = "--engine", counting_plugin(t, "mine", no_timer=NO_TIMER), "--seeds=1..100"
    first, with_shrinking = starts_in(t, *search)
    (path,) = [it["file"] for it in first["broken_rules"] if it["rule"] == "vote_restarts_timer"]
    stored = t.read(path)
    again, starts = starts_in(t, *search)
    assert (again["broken_rules"], t.read(path)) == (first["broken_rules"], stored)
    assert starts < with_shrinking - 20
    assert starts_in(t, *search, "--known=found", "--found=other")[1] == starts
    assert t.read(path.replace("found", "other")) == stored

    t.write(path, stored.splitlines()[0] + "\ncluster 3\n")  # it breaks no rule
    assert starts_in(t, *search, "--known=found", "--found=third")[1] > starts + 20
    assert t.read(path.replace("found", "third")) == stored


def test_an_allowed_difference_is_not_shrunk(t):
    new = counting_plugin(t, "new", draw=("    r->durable = r->last;", "r->io->wait(r->program);"))
    search = "--engine", new, "--against", plugin(t, "old", "-g"), "--seeds=4..4"
    (shrunk,), _ = fuzz(t, *search)
    with_shrinking = len(t.read("starts"))
    t.write("starts", "")
    (allowed,), summary = fuzz(t, *search, "--allow-differences", "--found=allowed", code=0)
    assert summary["complete"] and len(t.read("starts")) < with_shrinking / 2
    assert shrunk["shrunk"] and not allowed["shrunk"] and allowed["cause"] == shrunk["cause"]
    assert "It was not shrunk, because --allow-differences allows it." in t.read(allowed["file"])
    fuzz(t, *search, "--known=allowed", code=0)
