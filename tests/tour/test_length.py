"""Each page of the manual stays short. Words are counted as by `wc -w`, with tables and examples.

A guide is read from start to end, so its limit is lower than that of a page for look-up. No page
counts against another. If a page reaches its limit, move one of its topics to a page of its own.
"""

import re
from pathlib import Path

import pytest
from harness import ROOT
from manual_blocks import handwritten_pages

README_WORDS_MAX = 600
GUIDE_WORDS_MAX = 1_500
REFERENCE_WORDS_MAX = 4_000
REFERENCE_CAPTIONS = ("Reference", "Results")  # in the site's table of contents
# It is listed among the guides, but is the reference of the interface for adapters.
OTHER_REFERENCES = ("docs/engines.md",)


def reference_pages() -> set[str]:
    contents = Path(ROOT, "docs/index.md").read_text("utf-8")
    groups = dict(re.findall(r":caption: ([^\n]+)\n(.*?)```", contents, re.DOTALL))
    names = [name for caption in REFERENCE_CAPTIONS for name in groups[caption].split()]
    return {*(f"docs/{name}.md" for name in names), *OTHER_REFERENCES}


def words_max(page: str) -> int:
    if page == "README.md":
        return README_WORDS_MAX
    return REFERENCE_WORDS_MAX if page in reference_pages() else GUIDE_WORDS_MAX


@pytest.mark.parametrize("page", handwritten_pages())
def test_a_page_is_within_its_limit(page: str) -> None:
    assert len(Path(ROOT, page).read_text("utf-8").split()) <= words_max(page)


@pytest.mark.parametrize(
    ("page", "limit"),
    [
        ("docs/tour.md", GUIDE_WORDS_MAX),
        ("docs/a_new_page.md", GUIDE_WORDS_MAX),
        ("docs/reference/traces.md", REFERENCE_WORDS_MAX),
        ("docs/libraries.md", REFERENCE_WORDS_MAX),
    ],
)
def test_the_table_of_contents_decides_the_limit(page: str, limit: int) -> None:
    assert words_max(page) == limit
