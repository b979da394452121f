"""The manual and its pages stay short. Words are counted as by `wc -w`, with tables and examples.

A guide is read from start to end, so its limit is lower than that of a page for look-up. If a page
reaches its limit, move one of its topics to a page of its own. If the whole manual does, cut what
it tells twice, and what the generated reference says.
"""

import re
from pathlib import Path

from harness import ROOT, check_none
from manual_blocks import handwritten_pages

MANUAL_WORDS_MAX = 40_000
README_WORDS_MAX = 650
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


def test_the_manual_and_each_page_are_within_their_limits() -> None:
    words = {page: len(Path(ROOT, page).read_text("utf-8").split()) for page in handwritten_pages()}
    assert "docs/tour.md" in words and words_max("docs/tour.md") == GUIDE_WORDS_MAX
    check_none(f"{page} has {count} words, and may have {words_max(page)}"
               for page, count in words.items() if count > words_max(page))
    assert sum(words.values()) <= MANUAL_WORDS_MAX
