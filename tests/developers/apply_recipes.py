"""Applies every recipe of docs/reference/extending.md to this tree, and generates the traits.

Only tests/release/extending calls it, in a copy of the tree."""

import subprocess
import sys

import recipes

# The recipe adds a condition on a node. One on the cluster begins a line as a request's name does.
CLUSTER_CONDITION = r"""--- a/scenarios/lang/conditions/cluster.c
+++ b/scenarios/lang/conditions/cluster.c
@@ -9000,2 +9000,11 @@
+    {.name = "copies",
+     .forms = "copies equal",
+     .summary = "The same as `logs equal`.",
+     .text = "",
+     .example = "cluster 3\nelect n1\nexpect copies equal\n",
+     .guesses = LANG_GUESSES({"replicas", "expect *copies equal*", NULL}),
+     .ops = &(const lang_ops){.cluster_parse = parse_logs,
+                              .cluster_holds = logs_equal,
+                              .cluster_actual = show_logs_equal}},
     {0},
 };
"""

if (recipes.ROOT / ".git").exists():
    sys.exit("this changes the tree, so it runs only in a copy")
for name, patch in {**recipes.read(), "one more condition": CLUSTER_CONDITION}.items():
    print(f"{name}: {len(recipes.changed_files(patch))} files by hand", flush=True)
    applied = recipes.git_apply(patch)
    if applied.returncode:
        sys.exit(applied.stderr)
subprocess.run([sys.executable, "tools/traits/generate.py"], cwd=recipes.ROOT, check=True)
