"""Builds of the C template whose flaws have a known grade, alone or as an old and a new build."""

from c_templates import plugin

GATE = "--allow-differences"
COUNTS = "    r->match[r->id] = r->durable;"
SENDS = "    const uint64_t next = r->next[to];"
# Each is an edit of the C template.  A leader's own no-op is its first entry.
FLAWS = {
    "outage": (COUNTS, "if (r->last > 1) return;"),
    "stuck": (SENDS, "if (to == 3) return;"),
    "transient": (COUNTS, "if (r->last == 2) return;"),  # the next write commits both
}
CATCH_UP = 'cluster 3\npreset elected n1\npropose n1 "add 1"\nsettle\n'
CATCH_UP += "await all applied equal within 1min\n"


def build(t, name, *changes, file="raft.c"):
    return plugin(t, name, "-g", file, **{f"c{i}": change for i, change in enumerate(changes)})


def builds(t, new, old):
    return f"--engine={build(t, 'new', *new)}", f"--against={build(t, 'old', *old)}"


def flawed(t, grade):
    return plugin(t, grade, "-g", flaw=FLAWS[grade])
