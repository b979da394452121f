"""Prints the manual's page with a new table: conformance_table.py RESULTS.json PAGE.md"""

import json
import re
import sys
from pathlib import Path

MARK = "<!-- generated -->\n"
CLASSES = ("safety", "crash", "stuck", "differs")
COUNTS = ("safe", "as_expected", "not_applicable")
LIBRARIES = {
    "native": "built-in Raft",
    "etcd": "etcd raft",
    "tikv": "raft-rs",
    "hashicorp": "hashicorp/raft",
    "craft": "C-Raft",
    "microraft": "MicroRaft",
}


def check(engines):
    """Refuses results that must not be published."""
    causes = {e["name"]: [cause["summary"] for cause in e["causes"]] for e in engines}
    for name, summaries in causes.items():
        for summary in summaries:
            if re.search("does not start|not repeatable|did not recur|was killed", summary):
                sys.exit(f"{name}: {summary}")
    if causes["native"]:
        sys.exit(f"the native core has causes: {causes['native']}")
    if len(causes["etcd"]) > 18 or "lease forgotten in a restart" not in str(causes["etcd"]):
        sys.exit(f"etcd needs at most 18 causes, with the forgotten lease: {causes['etcd']}")


def print_table(headings, rows):
    print()
    for row in [headings, ["---"] * len(headings), *rows]:
        cells = (re.sub(r"[|*<`\[\\]", r"\\\g<0>", str(cell)) for cell in row)
        print("|", " | ".join(cells), "|")


def totals(engine):
    classes = [cause["class"] for cause in engine["causes"]]
    library = LIBRARIES.get(engine["name"], engine["name"])
    return [library, *(engine[key] for key in ("version", *COUNTS)), *map(classes.count, CLASSES)]


def main():
    results, page = (Path(path).read_text(encoding="utf-8") for path in sys.argv[1:])
    engines = json.loads(results)["engines"]
    check(engines)
    print(page[: page.index(MARK)] + MARK, end="")
    headings = ["Engine", "Version", "Safe", "As expected", "Not applicable"]
    print_table(headings + [f"Causes: {CLASSES[0]}", *CLASSES[1:]], map(totals, engines))


if __name__ == "__main__":
    main()
