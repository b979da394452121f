"""The recipes of docs/extending.md still fit the tree. `.ci/long extending` builds them."""

import pytest
import recipes

RECIPES = list(recipes.read_page())


@pytest.mark.parametrize("recipe", RECIPES, ids=lambda recipe: recipe.title)
def test_a_recipe_applies_to_the_tree(recipe):
    assert recipes.apply([recipe])


def test_all_recipes_apply_to_one_tree():
    assert len(recipes.apply(RECIPES)) > len(RECIPES)


def test_a_recipe_whose_place_is_gone_does_not_apply():
    step = recipes.Step("sim/sim.h", "diff", " bool sim_gone(void);\n+bool sim_new(void);\n")
    with pytest.raises(AssertionError, match="does not have this exactly once"):
        recipes.apply([recipes.Recipe("Add nothing", [step], [])])
