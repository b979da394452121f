"""Follows docs/library/first_adapter.md, and compares what it shows with what the commands print.

A `python` block is the whole of main.py, or, if it is indented, members that are added to its class
or replace those of the same name. A `diff` block edits raft.py.
"""

import os
import re
import shlex
import sys
from pathlib import Path

import pytest
from harness import ROOT
from manual_blocks import matches

PAGE = Path(ROOT, "docs/library/first_adapter.md")
END = "\n\nobserved.run("


def add_members(source, block):
    for name in re.findall(r"(?m)^    def (\w+)", block):
        source = re.sub(rf"\n    def {name}\(.*\n(?:        .*\n)+", "", source)
    assert source.count(END) == 1
    return source.replace(END, f"\n{block}{END}")


def apply_diff(source, block):
    old, new = ("".join(line[1:] for line in block.splitlines(True) if line[0] != other)
                for other in "+-")
    assert source.count(old) == 1, old
    return source.replace(old, new)


@pytest.mark.slow
@pytest.mark.long
def test_the_tutorial_leads_to_a_finding_and_its_fix(t, monkeypatch):
    monkeypatch.setenv("PATH", os.path.dirname(sys.executable), prepend=os.pathsep)
    folder, codes = Path(t.folder), []
    for kind, block in re.findall(r"(?ms)^```(\w+)\n(.*?)^```$", PAGE.read_text("utf-8")):
        main, library = folder / "main.py", folder / "raft.py"
        if kind == "python":
            main.write_text(add_members(main.read_text(), block) if block[0] == " " else block)
        elif kind == "diff":
            library.write_text(apply_diff(library.read_text(), block))
        for command, shown in re.findall(r"(?m)^\$ (.*)\n((?:(?!\$ ).*\n)*)", block):
            program, *words = shlex.split(command)
            if program == "cd":
                folder /= words[0]
            elif program == "rm":
                (folder / words[0]).unlink()
            elif program == "cat":
                assert matches(shown, (folder / words[0]).read_text())
            else:
                assert program == "wavetank"
                done = t.wavetank(*words, cwd=str(folder))
                codes.append((words[0], done.code))
                assert matches(shown, done.out), done.story()
    assert codes == [("new", 0), *[("check", 1)] * 3, ("check", 0), ("fuzz", 1), ("run", 1),
                     ("run", 0), ("fuzz", 0)]
