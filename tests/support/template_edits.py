"""Copies files of a template into the folder of a test, and edits them."""

from pathlib import Path

from harness import ROOT

TEMPLATES = Path(ROOT, "sim/engines/new")


def edited(t, files, edits):
    """Writes the files into the test's folder.  Each edit applies at exactly one place."""
    texts = {name: path.read_text() for name, path in files.items()}
    for old, new in edits:
        assert sum(text.count(old) for text in texts.values()) == 1, old
        texts = {name: text.replace(old, new) for name, text in texts.items()}
    for name, text in texts.items():
        t.write(name, text)
