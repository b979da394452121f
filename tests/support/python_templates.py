"""Copies the Python template or example into the folder of a test, with changes."""

import os
import shlex
import shutil
import sys
from pathlib import Path

import pytest
from harness import ROOT, Case, check
from template_edits import TEMPLATES, edited

GOOD = os.path.join(ROOT, "sim/engines/examples/python/main.py")

WAITS_FOR_ALL = """
_count_matches = Raft._count_matches
Raft._count_matches = lambda self: (
    _count_matches(self) if all(m == self._last() for m in self.match.values()) else None)
"""


def edited_example(t, *edits):
    folder = TEMPLATES / "../examples/python"
    files = {name: folder / name for name in ("main.py", "raft.py", "machine.py")}
    edited(t, files, edits)
    shutil.copytree(TEMPLATES / "../sdk/python/wavetank", t.path("wavetank"), dirs_exist_ok=True)
    return shlex.join([sys.executable, "-S", "main.py"])


def needs_good(_):
    if not os.path.exists(GOOD):
        pytest.skip("there is no starting point for Python")


def another(t, was, becomes):
    """The starting point with one thing changed."""
    needs_good(t)
    found = 0
    modules = os.listdir(os.path.join(os.path.dirname(GOOD), "../../sdk/python/wavetank"))
    binding = [f"wavetank/{name}" for name in modules if name.endswith(".py")]
    for name in ("main.py", "raft.py", "machine.py", *binding):
        source = "../../sdk/python/" + name if name in binding else name
        with open(os.path.join(os.path.dirname(GOOD), source), encoding="utf-8") as f:
            text = f.read()
        found += text.count(was)
        t.write("another/" + name, text.replace(was, becomes))
    check(found == 1, f"{was!r} stands there {found} times")
    return t.path("another/main.py")


def run_edited(t, edit, script):
    if not t.exists("lib"):
        t.wavetank("new", "--engine", "python", "lib").expect(0)
        shutil.copy(Path(ROOT, "tests/engines/edited_template.py"), t.path("lib"))
    engine = shlex.join([sys.executable, "lib/edited_template.py", edit])
    return t.wavetank("run", "--engine", engine, t.write("x.scenario", script.replace(";", "\n")))


def python_library(t: Case, name: str, more: str) -> list[str]:
    t.wavetank("new", "--engine", "python", name).expect(0)
    t.write(f"{name}/raft.py", t.read(f"{name}/raft.py") + more)
    return ["--engine", f"{sys.executable} -S {name}/main.py"]


def changed_template(t, *changes):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    for file, old, new in changes:
        assert old in t.read(f"mine/{file}")
        t.write(f"mine/{file}", t.read(f"mine/{file}").replace(old, new, 1))
    return f"{shlex.quote(sys.executable)} -S mine/main.py"


def template(t, *changes):
    return ("run", "--engine", changed_template(t, *changes))
