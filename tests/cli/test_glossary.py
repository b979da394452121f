"""`wavetank help TERM` says what the glossary of the manual says."""

import re
from pathlib import Path

import pytest
from harness import ROOT

GLOSSARY = Path(ROOT, "docs/reference/glossary.md").read_text("utf-8")
ROWS = [line.split("|")[1:3] for line in GLOSSARY.splitlines() if re.match(r"\| (?!Term )", line)]


def words(text):
    return " ".join(text.split())


def explained(t, word):
    return words(t.wavetank("help", *word.split()).expect(0).out)


@pytest.mark.slow
def test_each_row_of_the_glossary_is_printed(t):
    assert len(ROWS) > 50
    listed = explained(t, "glossary")
    offered = t.wavetank("help", "--completion").expect(0).out.replace('"', " ").split()
    for cell, meaning in ROWS:
        title, _, others = (x.strip(" ->") for x in cell.partition("<!--"))
        name = title.partition(" (")[0]
        plain = re.sub(r"\[|\]\(.*?\)", "", meaning).replace("`", "'")
        for word in [name, *filter(None, others.split(", "))]:
            assert words(f"{title} - {plain}") in explained(t, word), word
        assert name in listed and name.replace(" ", "_") in offered


@pytest.mark.parametrize(
    ("word", "start"),
    [
        ("remark", "remark - A warning"),
        ("grades", "grade - The severity"),
        ("Shape", "shape - A partition pattern"),
        ("summaries", "summary - "),
        ("branches", "branch - "),
        ("guilty steps", "guilty step - "),
        ("guilty_step", "guilty step - "),
        ("planted-bug", "planted bug - "),
        ("core", "built-in Raft - "),
        ("legs", "reason - "),
    ],
)
def test_a_term_is_found_as_it_is_typed(t, word, start):
    assert explained(t, word).startswith(start)


def test_a_word_with_two_meanings_has_both(t):
    both = ["cause (in the debugger) - ", "cause (of a finding) - "]
    t.wavetank("help", "cause").expect(0, out=both)
    t.wavetank("help", "load").expect(0, out=["load - A simulated client", "\n    load off"])
    t.wavetank("help", "repair").expect(0, out=["suggested change - ", "\nheal - "])


def test_the_page_that_says_more_exists(t):
    page = re.search(r"^See (\S+)#remarks$", t.wavetank("help", "remark").out, re.MULTILINE)[1]
    assert "\n## Remarks\n" in Path(ROOT, page).read_text("utf-8")


@pytest.mark.parametrize(("word", "near"), [("remrak", "remark"), ("guilty stp", "guilty_step")])
def test_a_misspelt_term_gets_the_nearest(t, word, near):
    t.wavetank("help", *word.split()).expect(2, err=f"did you mean '{near}'?")


@pytest.mark.parametrize("word", ["rul", "ruleses", "summar", "summaryies", "guilty steps on"])
def test_a_part_of_a_term_is_no_term(t, word):
    t.wavetank("help", *word.split()).expect(2, err="nothing is called")


def test_the_overview_tells_of_the_terms(t):
    t.wavetank("help").expect(0, out=["wavetank help TERM", "wavetank help glossary"])
