"""The table in sim/engine_traits.c is the source of the schema and of the manual's tables.

BLESS=1 in the environment rewrites them.
"""

import json
import os
import re
import subprocess
from collections import namedtuple
from pathlib import Path

from harness import ROOT, check
from scripted import append, config, noop, play, save, step

Trait = namedtuple("Trait", "key kind member value meaning")
GREETINGS = [
    "../sdk/go/greeting.go",
    "../sdk/java/src/main/java/wavetank/About.java",
    "../sdk/python/wavetank/__init__.py",
    "../sdk/rust/src/about.rs",
]


def traits(t, *kinds):
    sources = [f"{ROOT}/tests/engines/print_traits.c", f"{ROOT}/sim/engine_traits.c"]
    subprocess.run(["cc", f"-I{ROOT}", *sources, "-o", t.path("print")], check=True)
    rows = subprocess.check_output([t.path("print")], text=True).splitlines()
    return [trait for row in rows if (trait := Trait(*row.split("\t"))).kind in kinds]


def generated(name, rewrite):
    path = Path(ROOT, name)
    old = path.read_text(encoding="utf-8")
    new = rewrite(old)
    if os.environ.get("BLESS"):
        path.write_text(new, encoding="utf-8")
    else:
        check(new == old, f"{name} differs from sim/engine_traits.c; BLESS=1 rewrites it")


def generated_table(name, marker, lines):
    def rewrite(page):
        head = f"<!-- generated: {marker} -->\n\n"
        before, found, rest = page.partition(head)
        check(found, f"{name} lacks {head}")
        return before + head + "\n".join(lines) + rest[rest.index("\n\n") :]

    generated(name, rewrite)


def test_the_schema_follows_the_table(t):
    def rewrite(text):
        schema = json.loads(text)
        fields = schema["$defs"]["greeting"]["properties"]
        fields["can"]["items"]["enum"] = [x.key for x in traits(t, "capability", "limit")]
        for key in [key for key in fields if fields[key].get("type") == "boolean"]:
            if key != "reset":  # it concerns the process, not the library
                del fields[key]
        for x in traits(t, "deviation"):
            fields[x.key] = {"type": "boolean", "description": f"{x.value}: {x.meaning}"}
        return json.dumps(schema, indent=2) + "\n"

    generated("sim/engines/protocol/protocol.schema.json", rewrite)


def test_the_manual_follows_the_table(t):
    rows = [
        f'| `{x.member}` | `"{x.key}": {x.value}` | {x.meaning} |' for x in traits(t, "deviation")
    ]
    generated_table(
        "docs/engines.md", "deviations", ["| Plug-in | Program | Meaning |", "|---|---|---|", *rows]
    )
    rows = [
        f"| {title} | {' '.join(f'`{x.key}`' for x in traits(t, kind))} |"
        for title, kind in (("capabilities", "capability"), ("options", "limit"))
    ]
    generated_table("docs/engine_protocol.md", "can", ["| Kind | Words |", "|---|---|", *rows])


def test_every_template_can_declare_every_deviation(t):
    keys = [x.key for x in traits(t, "deviation")]
    for name in GREETINGS:
        source = Path(ROOT, "sim/engines/new", name).read_text(encoding="utf-8")
        missing = [key for key in keys if not re.search(rf'"{key}"|{key}: bool', source)]
        check(not missing, f"{name} lacks {missing}")


def after_removal(t, change, declared):
    steps = [
        "cluster 4",
        "spare n4",
        step("n1", save(1, "n1"), append(1, noop(1)), role="leader"),
        step("n1", append(2, config(1, "n1 n2")), voters="n1 n2"),
        step("n1", command=change),
    ]
    return play(t, steps, stops_when_removed=declared, can=["change", "learners", "joint"])


def test_a_server_that_stops_when_removed_cannot_be_added_again(t):
    for change in ("add n3", "add n3 learner", "reconfigure n1 n3"):
        after_removal(t, change, True).expect(0, out="cannot add a server again after its removal")
        after_removal(t, change, False).expect(0, out="1 passed")
    for change in ("add n4", "reconfigure n1 n4", "remove n3"):
        after_removal(t, change, True).expect(0, out="1 passed")


def test_a_refused_transfer_leaves_no_target_in_an_answer_without_state(t):
    refusal = step("n1", command="transfer n1 -> n2", refused="unknown_node")
    steps = ["cluster 2", refusal, "expect n1 transferring nobody"]
    play(t, steps, can=["transfer"]).expect(0, out="1 passed")
