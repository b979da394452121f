"""The manual stays short. Words are counted as by `wc -w`, with tables and examples."""

from pathlib import Path

from harness import ROOT
from manual_blocks import handwritten_pages


def words_in(page):
    return len(Path(ROOT, page).read_text("utf-8").split())


def test_the_readme_has_at_most_600_words():
    assert words_in("README.md") <= 600


def test_the_handwritten_pages_have_at_most_35000_words():
    assert sum(map(words_in, handwritten_pages())) <= 35_000
