"""The list of findings: their order, the line of the library, and what it offers to reproduce.

A merge prints the list as a search does, so most cases give it a record with chosen findings.
"""

import json
import re
from xml.etree import ElementTree

import pytest

STUCK, CRASH = "no progress", "engine failure"
LOST, READ, TERM = "Committed stays", "linearizable, at a sole voter", "monotonic term"


def merge(t, findings, *options):
    """Each finding is a title, its cluster, its library, and perhaps the file that knows it."""
    t.wavetank("fuzz", "--seeds=1..1", "--shard=1/1", "-j1", "--found=shard").expect(0)
    record = json.loads(t.read("shard/shard-1-of-1.json"))
    for seed, (title, cluster, library, *known) in enumerate(findings, 1):
        example = {"seed": str(seed), "cost": 1, "shrunk": True, "message": f"number {seed}",
                   "text": f"cluster {cluster}\nsettle\n", "library": library}  # fmt: skip
        record["findings"].append({"cause": f"{title}: {seed}", "title": title, "runs": 0,
                                   "known": "".join(known), "examples_max": 1,
                                   "examples": [example]})  # fmt: skip
    t.write("shard/shard-1-of-1.json", json.dumps(record))
    return t.wavetank("fuzz", "--merge", "shard", *options).out


def numbers(text):
    return [int(number) for number in re.findall(r"number (\d+)", text)]


def offered(t, out):
    return numbers(t.read(out.split()[-1]))[0]


def test_violations_come_first_in_every_form(t):
    findings = [(STUCK, 3, ""), (LOST, 3, "", "k.scenario"), (CRASH, 3, ""), (TERM, 3, ""),
                (READ, 3, ""), (LOST, 3, ""), ("Log Matching, after a restart", 3, "")]  # fmt: skip
    order = [6, 7, 5, 4, 3, 1, 2]
    assert numbers(merge(t, findings, "--junit=all.xml")) == order
    cases = ElementTree.parse(t.path("all.xml")).iter("testcase")
    assert numbers(" ".join(it.get("message", "") for case in cases for it in case)) == order
    assert numbers(t.wavetank("fuzz", "--merge", "shard", "--json").out) == order


@pytest.mark.parametrize(
    ("findings", "wanted"),
    [
        ([(STUCK, 3), (READ, 3), (LOST, 5)], 3),
        ([(LOST, 2), (STUCK, 3), (READ, 1), (TERM, "a b c")], 4),
        ([(STUCK, 3), (CRASH, 3), (READ, 1), (LOST, "a b")], 4),
        ([(STUCK, 3), (CRASH, 1)], 2),
        ([(STUCK, 2), (STUCK, 3)], 2),
    ],
)
def test_the_gravest_finding_is_offered_preferably_with_three_nodes(t, findings, wanted):
    assert offered(t, merge(t, [(*finding, "") for finding in findings])) == wanted


def test_a_known_finding_is_not_offered(t):
    assert offered(t, merge(t, [(LOST, 3, "", "k.scenario"), (STUCK, 2, "")])) == 2


def library_lines(out):
    return [line.strip() for line in out.splitlines() if "=" in line or "mine" in line]


def test_the_library_and_its_common_settings_are_named_once(t):
    usual = "mine 1.0 with Trailing=0, Batch=min(64, 1024), Beat=50ms, at least"
    out = merge(t, [
        (LOST, 3, usual.replace("64", "3")),
        (READ, 3, usual),
        (STUCK, 3, usual.replace("Batch", "Lease=true, Batch")),
        (STUCK, 3, "mine 1.0 with Trailing=9", "k.scenario"),
    ])  # fmt: skip
    assert library_lines(out) == [
        "with Batch=min(3, 1024)",
        "with Lease=true",
        f"library, unless a finding says otherwise: {usual}",
    ]
    assert out.index("number 1") < out.index("min(3") < out.index("number 2")
    assert f"# {usual.replace('64', '3')}\n" in t.read(out.split()[-1])


@pytest.mark.parametrize(
    ("libraries", "lines"),
    [
        (["mine with A=1, B=2"] * 2, ["library: mine with A=1, B=2"]),
        (["mine 1.0"], ["library: mine 1.0"]),
        (["", ""], []),
        (
            ["mine with A=1", "mine with A=1", "mine"],
            ["with A=1", "with A=1", "library, unless a finding says otherwise: mine"],
        ),
        (
            ["mine 1 with A=1", "mine 2 with A=1"],
            ["mine 2 with A=1", "library, unless a finding says otherwise: mine 1 with A=1"],
        ),
    ],
)
def test_no_finding_seems_to_have_a_setting_that_it_lacks(t, libraries, lines):
    assert library_lines(merge(t, [(STUCK, 3, library) for library in libraries])) == lines


def test_known_findings_alone_name_only_what_all_have(t):
    findings = [(STUCK, 3, f"mine with A=1, B={b}", "k.scenario") for b in (1, 1, 2)]
    assert library_lines(merge(t, findings)) == ["library: mine with A=1"]


@pytest.mark.slow
@pytest.mark.usefixtures("planted_bugs")
def test_a_comparison_names_its_builds_once(t):
    bugs = ("--bug=vote_twice", "--bug=commit_regresses")
    search = ("fuzz", *bugs, "--against=native", "--seeds=1..40", "-j1")
    out = t.wavetank(*search).expect(1).out
    assert out.count("introduced  ") > 1 and out.count("; old: native") == 1, out
