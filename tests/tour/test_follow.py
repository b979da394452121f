"""Follows a page of the documentation: what it says to type works, and what it shows comes.

Of the blocks that are indented or fenced,
- one that begins with a command is pasted into a shell, whole, unless it takes long or installs something;
- the next one, if it is none of these, is what the shell must print, in its order; "…" stands for
  anything. The shell fails when it shows that something failed;
- one that begins with `scenario` is saved under the name of a .scenario file that the page named
  last, and must pass, unless a command runs it;
- another one is saved under the name of the file that stands last before it, in backticks.

A page that needs a program that is not installed is skipped, with the reason.
"""
import os
import re
import subprocess

import pytest
from harness import PROGRAM, ROOT, needs_bugs

PAGES = [
    "README.md",
    "docs/tour.md",
    "docs/reports.md",
    "docs/raft.md",
    "docs/bugs.md",
    pytest.param("docs/guide.md", marks=pytest.mark.slow),
    "docs/flaky_tests.md",
    "docs/every_order.md",
    "docs/many_machines.md",
    "docs/debugger.md",
    "docs/waiting.md",
    "docs/reference/pictures.md",
    "docs/reference/recordings.md",
    pytest.param("docs/reference/traces.md", marks=pytest.mark.slow),
]
PASTED = re.compile(r"(build/wavetank|sphinx-build|python3|cat|for|head|sed) ")
LEFT_OUT = re.compile(r"\./tools/|(apt-get|meson|ninja|export|cd|wavetank|jq) ")


def blocks(text):
    """(what stands before it, the block), for each block that is indented or fenced."""
    # A fence is an indentation written otherwise.
    text = re.sub(r"^```\w+\n(.*?)^```$", lambda m: re.sub("^", "    ", m.group(1), flags=re.M),
                  text, flags=re.M | re.S)
    found, before, block = [], [], []
    for line in text.splitlines() + ["end"]:
        if line.startswith("    ") or (block and not line.strip()):
            block.append(line[4:])
        else:
            if block:
                found.append(("\n".join(before), "\n".join(block).strip("\n")))
                before, block = [], []
            before.append(line)
    return found


def kind_of(before, block, after_command):
    """What a block is, and the name of the file that it goes to."""
    scenarios = re.findall(r"`([\w/]+\.scenario)`", before)
    file = re.search(r"`([\w/]+\.(?:md|map|rst|py))`[^`]*$", before)
    if PASTED.match(block):
        return "command", None
    if re.match(r"(scenario|cluster)\b", block):
        return "scenario", scenarios[-1] if scenarios else "the_only_one.scenario"
    if file:
        return "file", file.group(1)
    return "output" if after_command and not LEFT_OUT.match(block) else None, None


def paste(text):
    """The programs of Debian's packages come first, since the pages name these."""
    environment = dict(os.environ, WAVETANK_FEATURES=os.path.join(ROOT, "features"),
                       PATH="/usr/bin:" + os.environ["PATH"])
    done = subprocess.run(["bash", "-e", "-c", text], stdin=subprocess.DEVNULL, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, env=environment,
                          check=False)
    return done.returncode, done.stdout


def needs(command):
    """Ends the test where a package is missing."""
    for word, attempt, package in (("sphinx-build ", "sphinx-build --version", "python3-sphinx"),
                                   ("python3 ", "python3 -c 'import pandas'", "python3-pandas"),
                                   ("jq ", "jq --version", "jq")):
        if word in command and paste(attempt)[0]:
            pytest.skip(f"{package} is not installed")


def words(text):
    return re.sub(r"\s+", " ", text).strip()


def must_show(output, shown, what):
    rest = words(output)
    for line in shown.splitlines():
        form = ".*?".join(re.escape(part) for part in words(line).split("…"))
        there = re.search(form, rest)
        assert there, f"{what}\nthe page shows {line.strip()!r}, but this came:\n{output}"
        rest = rest[there.end():]


def type_in(command, shown):
    needs(command)
    code, output = paste(command)
    fails = re.search(r"^failed|^found |^safety |: error:", shown, re.M)
    assert bool(code) == bool(fails), f"{command}\nexit code {code}\n{output}"
    must_show(output, shown, command)


def save(path, text):
    os.makedirs(os.path.dirname(path) or ".", exist_ok=True)
    with open(path, "w", encoding="utf-8") as file:
        file.write(text + "\n")


@pytest.mark.parametrize("page", PAGES)
def test_the_page_can_be_followed(t, monkeypatch, page):
    if page in ("README.md", "docs/bugs.md", "docs/raft.md", "docs/reports.md"):
        needs_bugs(t)
    with open(os.path.join(ROOT, page), encoding="utf-8") as file:
        found = blocks(file.read())
    monkeypatch.chdir(t.folder)
    for there in ("scenarios", "docs", "tests"):
        os.symlink(os.path.join(ROOT, there), there)
    os.mkdir("build")
    os.symlink(PROGRAM, "build/wavetank")
    typed = " ".join(text for _, text in found if PASTED.match(text)).split()
    command, scenarios = None, 0
    for before, block in [*found, ("", "")]:
        kind, name = kind_of(before, block, command)
        if command:
            type_in(command, block if kind == "output" else "")
        command = block if kind == "command" else None
        if name:
            save(name, block)
        if kind == "scenario":
            scenarios += 1
            if not any(name.startswith(word) for word in typed):
                type_in(f"build/wavetank run --no-trace {name}", "")
    assert scenarios or typed, f"{page} shows nothing to do"
