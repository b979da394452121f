"""Reads the recipes of docs/extending.md as edits of files.

Each block of code belongs to the last path that the text before it names, and that text says
what to do with it:

    "Create `PATH`"            the block is a new file
    "above the table"          it goes before the comment that opens the file's table
    "add the row"              it becomes the table's last row
    a `diff` block             its lines without + must occur once; @@ separates two places
"""

import re
from collections import namedtuple
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TABLE = "/* ---- the table"
TABLE_END = "    {0},\n"

Step = namedtuple("Step", "path how block")
Recipe = namedtuple("Recipe", "title steps commands")


def read_step(text, language, block, path):
    paths = re.findall(r"`(\w+/[\w/]+\.\w+)`", text)
    words = " ".join(text.lower().split())
    phrases = [how for how in ("create `", "above the table", "add the row") if how in words]
    assert language == "diff" or len(phrases) == 1, f"what is to be done with this?\n{block}"
    return Step(paths[-1] if paths else path, "diff" if language == "diff" else phrases[0], block)


def read_page():
    page = (ROOT / "docs/extending.md").read_text("utf-8")
    for title, body in re.findall(r"^## (.*?)\n(.*?)(?=^## |\Z)", page, re.M | re.S):
        steps = []
        for text, language, block in re.findall(r"(.*?)```(\w+)\n(.*?)```", body, re.S):
            steps.append(read_step(text, language, block, steps[-1].path if steps else None))
        prose = re.sub(r"```.*?```", "", body, flags=re.S)
        yield Recipe(title, steps, re.findall(r"^    (\S.*)", prose, re.M))


def patched(text, step):
    for hunk in step.block.split("@@\n"):
        lines = hunk.splitlines(keepends=True)
        old = "\n" + "".join(line[1:] for line in lines if line[0] in " -")
        new = "\n" + "".join(line[1:] for line in lines if line[0] in " +")
        assert text.count(old) == 1, f"{step.path} does not have this exactly once:{old}"
        text = text.replace(old, new)
    return text


def edited(text, step):
    """The file after the step. `text` is None if it does not exist."""
    assert (text is None) == (step.how == "create `"), f"{step.path}: {step.how}"
    if text is None:
        return step.block
    if step.how == "diff":
        return patched(text, step)
    assert text.count(TABLE) == 1 and TABLE_END in text, f"{step.path} has no table"
    if step.how == "above the table":
        return text.replace(TABLE, f"{step.block}\n{TABLE}")
    rows, end, rest = text.rpartition(TABLE_END)
    return rows + step.block + end + rest


def apply(recipes):
    """The new text of each file of the tree that these recipes change."""
    files = {}
    for step in (step for recipe in recipes for step in recipe.steps):
        path = ROOT / step.path
        old = files.get(step.path) or (path.read_text("utf-8") if path.exists() else None)
        files[step.path] = edited(old, step)
    return files
