"""Diagrams stay short and whole: slides for a section, pictures for a finding, and expectations."""

import os
import re
from pathlib import Path

import pytest
from diagram_checks import (
    crosses_on_arrows,
    expectations_cut_off,
    pages_by_section,
    replies_across_pages,
)
from harness import ROOT, check, needs_bugs
from hosted_library import built_engine
from svg_checks import look_at, pictures, words_of

CATALOGUE = os.path.join(ROOT, "scenarios")
SIZES = {
    "svg": [],
    "narrow": ["--width", "400"],
    "slide": ["--for", "slide"],
    "paper": ["--for", "paper"],
    "plantuml": ["--plantuml"],
    "mermaid": ["--mermaid"],
}


def check_expectations(t, least, sizes):
    for size in sizes:
        t.wavetank("render", "-q", "--prepare", "--out", size, *SIZES[size], "out/json").expect(0)
        (folder,) = Path(t.path(size)).glob("[!.]*")
        count, missing = expectations_cut_off(t.path("out/json"), folder)
        print(f"# {size}: {len(missing)} of {count} passed expectations are cut off")
        check(count >= least and not missing, f"{size}: {missing[:10]}")


def test_a_long_expectation_or_one_of_many_is_not_cut_off(t):
    word, log = "x" * 450, " ".join(f"{i}@1" for i in range(1, 61))
    many = "".join(f"expect not n1 term {term}\n" for term in range(2, 80))
    t.scenario(
        "a.scenario",
        f'cluster 3\npreset log n1 "{log}"\nsection "a"\nexpect n1 log "{log}"\n'
        f'expect not n1 state "{word}"\n{many}repeat 300\nexpect no leader\nend\n',
    )
    t.wavetank("run", "-q", "a.scenario").expect(0)
    check_expectations(t, 380, SIZES)
    for size in "svg", "narrow", "slide", "paper":
        look_at(list(pictures(t.path(size))), compact=True)
    check("✓ no leader ×300" in words_of(t.path("svg/svg/a_1.svg")), "repeats are not counted")


@pytest.mark.slow
@pytest.mark.long
def test_the_catalogue_takes_few_slides_with_whole_expectations_and_clear_crosses(t):
    t.wavetank("run", "-q", CATALOGUE)
    check_expectations(t, 1500, SIZES)
    for size in "svg", "slide":
        count, wrong = crosses_on_arrows(t.path(size))
        print(f"# {size}: {len(wrong)} of {count} crosses touch another arrow")
        check(count > 500 and not wrong, wrong)
    t.wavetank("render", "-q", "--for", "slide", "out/json").expect(0)  # without preparations
    pages = pages_by_section(t.path("out/svg"))
    print(f"# {pages.total()} slides for {len(pages)} sections")
    check(len(pages) > 500 and pages.total() <= 2.75 * len(pages), "too many slides")
    check(pages[t.path("out/svg/partitions/two_against_two_4")] <= 6, "two_against_two")
    for path in pictures(t.path("out/svg")):
        check('viewBox="0 0 528 297"' in Path(path).read_text("utf-8"), f"{path} has smaller text")
    for size in "svg", "narrow", "slide", "paper":
        look_at(list(pictures(t.path(size))), compact=size in ("slide", "paper"))


def test_the_election_of_the_readme_is_not_split_in_a_reply(t):
    text = re.search(
        r'^scenario "A partitioned.*?(?=^```)',
        Path(ROOT, "README.md").read_text("utf-8"),
        re.M | re.S,
    )
    t.wavetank("run", "-q", "--for", "slide", t.write("a.scenario", text[0])).expect(0)
    check(not replies_across_pages(t.path("out/svg")), "a reply is on two slides")
    words = words_of(t.path("out/svg/a_2.svg"))
    check("candidate T2" in words and "elected by n1 n2" in words, words)


def check_findings(t, least, *arguments):
    t.wavetank("run", "-q", "--svg", *arguments)
    pages = pages_by_section(t.path("out/svg"))
    print(f"# at most {max(pages.values())} pictures for each of {len(pages)} sections")
    check(len(pages) >= least and max(pages.values()) <= 3, pages.most_common(3))


@pytest.mark.slow
def test_no_planted_bug_needs_more_than_three_pictures_for_a_section(t):
    needs_bugs(t)
    check_findings(t, 50, os.path.join(CATALOGUE, "bugs"))


@pytest.mark.slow
def test_nor_does_a_long_failure_without_repetition(t):
    text = "cluster 3\nelect n1\n" + 'propose n1 "add 1"\nsettle\n' * 28
    for last, few in ("expect n1 leader\n", False), ("expect n2 leader\n", True):
        t.wavetank("run", "-q", "--svg", t.write("a.scenario", text + last))
        check((pages_by_section(t.path("out/svg")).total() <= 3) == few, last)


def check_library(t, name, path):
    check_findings(t, 5, "--engine", built_engine(name, path), f"{ROOT}/sim/engines/{name}/found")


def test_nor_does_a_finding_in_etcd(t):
    check_library(t, "etcd", "etcd")


def test_nor_one_in_raft_rs(t):
    check_library(t, "tikv", "rust/release/tikv")


def test_nor_one_in_hashicorp(t):
    check_library(t, "hashicorp", "hashicorp")
