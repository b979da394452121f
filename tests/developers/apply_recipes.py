"""Applies every recipe of docs/extending.md to this tree, and runs its commands.

Only tests/long/extending calls it, in a copy of the tree."""

import subprocess
import sys

import recipes

# The page adds a condition on a node. One on the cluster begins a line as a request's name does.
CLUSTER_CONDITION = recipes.Step(
    "scenarios/lang/conditions/cluster.c",
    "add the row",
    """    {.name = "copies",
     .forms = "copies equal",
     .summary = "The same as `logs equal`.",
     .text = "",
     .example = "cluster 3\\nelect n1\\nexpect copies equal\\n",
     .ops = &(const lang_ops){.cluster_parse = parse_logs,
                              .cluster_holds = logs_equal,
                              .cluster_actual = show_logs_equal}},
""",
)

if (recipes.ROOT / ".git").exists():
    sys.exit("this changes the tree, so it runs only in a copy")
for recipe in [*recipes.read_page(), recipes.Recipe("one more condition", [CLUSTER_CONDITION], [])]:
    files = recipes.apply([recipe])
    print(f"{recipe.title}: {len(files)} files by hand", flush=True)
    for path, text in files.items():
        (recipes.ROOT / path).write_text(text, "utf-8")
    for command in recipe.commands:
        subprocess.run(command, shell=True, cwd=recipes.ROOT, check=True)
