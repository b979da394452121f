"""The recipes of docs/reference/extending.md fit the tree. `.ci/release extending` builds them."""

import re
import shutil

import pytest
import recipes

RECIPES = recipes.read()
pytestmark = pytest.mark.skipif(not shutil.which("git"), reason="git is not installed")


@pytest.mark.parametrize("name", RECIPES)
def test_a_recipe_applies_to_the_tree(name):
    checked = recipes.git_apply(RECIPES[name], "--check")
    assert checked.returncode == 0, checked.stderr


def test_all_recipes_apply_to_one_tree():
    checked = recipes.git_apply("".join(RECIPES.values()), "--check")
    assert checked.returncode == 0, checked.stderr


@pytest.mark.parametrize("name", RECIPES)
def test_each_hunk_has_one_place_and_loses_no_line(name):
    """git takes the nearest of several places, and ignores added lines beyond a hunk's count."""
    for path, hunks in re.findall(r"^--- a/(.*)\n.*\n((?:[@ +-].*\n)+)", RECIPES[name], re.M):
        for hunk in re.split(r"(?m)^@@.*\n", hunks)[1:]:
            old = "".join(line[1:] for line in hunk.splitlines(keepends=True) if line[0] != "+")
            assert (recipes.ROOT / path).read_text("utf-8").count(f"\n{old}") == 1, f"{path}: {old}"
    counted = recipes.git_apply(RECIPES[name], "--numstat").stdout.splitlines()
    added = re.findall(r"^\+(?!\+\+ b/)", RECIPES[name], re.M)
    assert sum(int(line.split()[0]) for line in counted) == len(added)


def test_a_recipe_whose_place_is_gone_does_not_apply():
    hunk = "@@ -1,1 +1,2 @@\n bool sim_gone(void);\n+bool sim_new(void);\n"
    checked = recipes.git_apply(f"--- a/sim/sim.h\n+++ b/sim/sim.h\n{hunk}", "--check")
    assert "does not apply" in checked.stderr


def test_a_new_fault_edits_nothing_that_explains_or_draws_it():
    in_traces = {x for x in recipes.changed_files(RECIPES["fault"]) if x.startswith("traces/")}
    assert in_traces == {"traces/faults.h", "traces/model/fault_table.c", "traces/model/phrases.c"}


def test_the_page_links_to_every_recipe():
    page = (recipes.ROOT / "docs/reference/extending.md").read_text("utf-8")
    assert set(re.findall(r"\(\.\./examples/recipes/(\w+)\.diff\)", page)) == set(RECIPES)
