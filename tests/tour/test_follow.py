"""Follows each handwritten page of the manual from top to bottom, in one shell and one empty folder.

Each command must print what the page shows, and each scenario that no command names must pass.
manual_blocks.py explains the kinds of code blocks.
"""

import os
import re
import shlex
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

import pytest
from harness import PROGRAM, PROGRESS_LINE, ROOT, check_none, needs_bugs
from manual_blocks import (
    blocks_of,
    commands_of,
    handwritten_pages,
    indented_blocks,
    is_excerpt,
    matches,
)

# What a page needs besides the program: "slow" or "long" is its mark, a path is a file of the
# checkout, "python3:NAME" is a module of Python, and any other word is a program.
NEEDS = {
    "docs/operating/measures.md": "slow",
    "docs/reference/core.md": "slow cc",
    "docs/findings.md": "build/engines/etcd",
    "docs/library/settings.md": "build/engines/etcd build/engines/hashicorp",
    "docs/library/engines.md": "slow go",
    "docs/library/conformance.md": "slow",
    "docs/library/fuzzing.md": "long cc gcov go make",
    "docs/library/two_builds.md": "long",
    "docs/operating/upgrades.md": "long",
    "docs/library/goroutines.md": "long go",
    "docs/library/own_files.md": "long go",
    "docs/library/races.md": "long go patch",
    "docs/library/own_repository.md": "long python3:pytest",
    "docs/writing/documents.md": "slow sphinx-build",
    "docs/reference/traces.md": "slow jq python3:pandas",
}

LINKED = ("scenarios", "features", "docs", "tests", "raft", "sim", "bench", "build/engines")
# Only a command whose output shows one of these may exit with another code than 0.
FAILURE = re.compile(
    r"failed|found |worse |safety |crash |stuck |error|wrong|differ|stale|violat|FAIL|missing shard"
)
END = "=== exit code "


@dataclass
class Step:
    line: int
    command: str
    shown: str


def steps_of(text):
    blocks = [x for x in blocks_of(text) if not x.test and not x.source]
    for number, block in enumerate(blocks):
        if block.language == "console":
            yield from (Step(block.line, *each) for each in commands_of(block))
            continue
        name = block.file or f"unnamed_{block.line}.scenario"
        folder = shlex.quote(os.path.dirname(name) or ".")
        save = f"mkdir -p {folder} && printf %s {shlex.quote(block.text)} >{name}\n"
        yield Step(block.line, save, "")
        later = [x for each in blocks[number:] for x, _ in commands_of(each)]
        if block.language == "scenario" and not any(name in command for command in later):
            yield Step(block.line, f"wavetank run --no-trace {name}\n", "…\n")


def follow(t, text):
    """Yields a description of each command that does not do what the page shows."""
    os.mkdir(t.path("build"))
    os.symlink(PROGRAM, t.path("build/wavetank"))
    for name in LINKED:
        os.symlink(Path(ROOT, name), t.path(name))
    steps = list(steps_of(text))
    script = "".join(f'{step.command}printf "\\n{END}%d\\n" $?\n' for step in steps)
    path = os.pathsep.join([t.path("build"), os.environ["PATH"]])
    done = subprocess.run(
        ["bash", "-c", script],
        cwd=t.folder,
        env=t.environment(PATH=path),
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    output = PROGRESS_LINE.sub("", done.stdout)  # if it is slow
    output = re.sub(r"wavetank: the output has the paths.*\n", "", output)  # not in a terminal
    results = re.findall(rf"(?s)(.*?)\n{END}(\d+)\n", output)
    assert len(results) == len(steps), done.stdout
    for step, (printed, code) in zip(steps, results):
        if not matches(step.shown, printed) or (code != "0" and not FAILURE.search(step.shown)):
            yield (
                f"line {step.line}: $ {step.command}--- the page shows\n{step.shown}"
                f"--- it printed this, with exit code {code}\n{printed}"
            )


def is_there(need):
    if need.startswith("python3:"):
        attempt = ["python3", "-c", f"import {need[8:]}"]
        return subprocess.run(attempt, capture_output=True, check=False).returncode == 0
    return Path(ROOT, need).exists() if "/" in need else shutil.which(need)


def with_marks(page):
    needs = NEEDS.get(page, "").split()
    marks = [pytest.mark.slow] if {"slow", "long"} & set(needs) else []
    return pytest.param(page, marks=marks + ([pytest.mark.long] if "long" in needs else []))


# test_first_adapter.py follows that page, because it has to edit files as the page says.
PAGES = [page for page in handwritten_pages() if page != "docs/library/first_adapter.md"]


@pytest.mark.parametrize("page", [with_marks(page) for page in PAGES])
def test_the_page_can_be_followed(t, page):
    text = Path(ROOT, page).read_text("utf-8")
    if "--bug" in text or "\nbug " in text:
        needs_bugs(t)
    for need in set(NEEDS.get(page, "").split()) - {"slow", "long"}:
        if not is_there(need):
            pytest.skip(f"{need} is missing")
    check_none(follow(t, text))


def untested_blocks(page, text):
    yield from (f"{page}: a block has no fence: {line}" for line in indented_blocks(text))
    for block in blocks_of(text):
        where = f"{page}:{block.line}"
        if block.source:
            if not is_excerpt(block.text, Path(ROOT, block.source).read_text("utf-8")):
                yield f"{where}: this is not in {block.source}"
        elif block.test:
            if Path(page).name not in Path(ROOT, block.test).read_text("utf-8"):
                yield f"{where}: {block.test} does not name this page"
        elif block.language == "console":
            if not block.text.startswith("$ "):
                yield f"{where}: this output has no command"
        elif not block.file and block.language != "scenario":
            yield f"{where}: no test runs this block"


def test_every_block_is_tested():
    assert len(handwritten_pages()) > 30
    check_none(
        problem
        for page in PAGES
        for problem in untested_blocks(page, Path(ROOT, page).read_text("utf-8"))
    )


@pytest.mark.parametrize(
    "text",
    [
        "```console\n$ echo a; echo b\na\n```\n",
        "```console\n$ echo a; false\n…\n```\n",
        '```scenario\nscenario "x"\ncluster 3\nexpect n1 leader\n```\n',
        "Save `a.txt`:\n\n```text\na\n```\n\n```console\n$ cat <<'END' a.txt\n$ x\nEND\nb\n```\n",
    ],
)
def test_a_wrong_page_fails(t, text):
    assert len(list(follow(t, text))) == 1


@pytest.mark.parametrize(
    "text",
    [
        "Type this.\n\n    wavetank run\n",
        "```sh\nwavetank run\n```\n",
        "```console\npassed\n```\n",
        "<!-- from: LICENSE -->\n```text\nnot in it\n```\n",
        "<!-- test: LICENSE -->\n```text\nanything\n```\n",
    ],
)
def test_an_untested_block_is_noticed(text):
    assert len(list(untested_blocks("a.md", text))) == 1


def test_only_an_ellipsis_hides_a_difference():
    assert matches("a … c\n…\nz\n", "a b c\nx\ny\nz\n")
    assert not matches("a … c\nz\n", "a b c\nx\nz\n")
    assert not matches("a\n", "a\nb\n")
