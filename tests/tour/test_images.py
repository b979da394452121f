"""The images of the manual are what the product draws today, and the manual shows each of them."""

import re
import shutil
import sys
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT, needs_bugs

sys.path.insert(0, str(Path(ROOT, "tools/pictures")))
import generate  # noqa: E402
from workshop import Missing  # noqa: E402

DOCS = Path(ROOT, "docs").resolve()
COMPARED = {image.path: image for image in generate.IMAGES if image.deterministic}


def shown_images():
    """The file and the alt text of each image on each page."""
    for page in [DOCS.parent / "README.md", *DOCS.rglob("*.md")]:
        for alt, target in re.findall(r"!\[([^]]*)\]\(([^)]+)\)", page.read_text("utf-8")):
            yield (page.parent / target).resolve(), alt


@pytest.mark.parametrize("path", COMPARED)
def test_the_image_is_not_stale(t, path):
    if "violation" in path:
        needs_bugs(t)
    try:
        content = COMPARED[path].content(Path(PROGRAM))
    except Missing as reason:
        pytest.skip(str(reason))
    is_current = content == (DOCS / path).read_bytes()
    assert is_current, f"run `python3 tools/pictures/generate.py {Path(path).stem}`, and look at it"


def test_the_manual_shows_exactly_the_generated_images():
    generated = {DOCS / image.path for image in generate.IMAGES}
    assert {DOCS / "partition.svg", *DOCS.glob("pictures/*")} == generated
    assert {path for path, _ in shown_images()} == generated


def test_every_image_is_described():
    assert not [path for path, alt in shown_images() if len(alt.split()) < 5]


def test_a_missing_program_is_named_and_its_image_stays(t, monkeypatch, capsys):
    monkeypatch.setattr(shutil, "which", lambda *_, **__: None)
    monkeypatch.setattr(sys, "argv", ["generate.py", "debugger_failure"])
    before = (DOCS / "pictures/debugger_failure.svg").stat().st_mtime_ns
    generate.main()
    assert "debugger_failure.svg: tmux is not installed" in capsys.readouterr().out
    assert (DOCS / "pictures/debugger_failure.svg").stat().st_mtime_ns == before
