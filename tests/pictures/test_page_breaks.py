"""No slide is nearly empty if a better break exists.

A slide is *bare* if it shows no whole message and no fault, although its section has several."""

import json
import re
import subprocess
from collections import Counter, defaultdict, namedtuple
from pathlib import Path

import pytest
from arrow_checks import SVG, Page, fate_of, points
from build_folder import built
from harness import ROOT

FAULTS = {"crash", "restart", "pause", "resume", "partition", "heal"}
NEAR = 18  # pixels from the end of an arrow to its lifeline
Row = namedtuple("Row", "section room height_at_top height sender seq")  # see slide_rows.c


def key_of(arrow):
    return arrow.get("data-from"), arrow.get("data-seq"), arrow.get("data-id")


def lifelines_of(page):
    paths = page.root.findall(SVG + "path")
    return {points(x)[0][0] for x in paths if x.get("data-seq") or x.get("class") == "fol slim"}


def is_whole(page, arrow):
    """It leaves a lifeline, and is lost or reaches another one, or a band."""
    if len(arrow.findall(SVG + "path")) == 1 or arrow.find(SVG + "rect") is not None:
        return False  # it has no head, or begins at a ring
    (start, *_, end), fate = fate_of(arrow)
    sender, receiver = (
        {x for x in lifelines_of(page) if abs(x - at[0]) < NEAR} for at in (start, end)
    )
    return sender and (fate == "lost" or receiver - sender)


def count_bare(paths, faults):
    pages = [Page(path) for path in paths]
    parts = Counter(key for page in pages for key in set(map(key_of, page.arrows)))
    return sum(
        not any(parts[key_of(x)] == 1 and is_whole(page, x) for x in page.arrows)
        and not any(int(x.get("data-seq")) in faults for x in page.moments)
        for page in pages
    )


def fewest_bare(rows, faults):
    """Of all ways to break the rows into slides."""
    fewest = [len(rows)] * len(rows) + [0]  # by the row with which a slide begins
    for first in reversed(range(len(rows))):
        height, is_bare = 0, True
        for i, row in enumerate(rows[first:], first):
            height += row.height if i > first else row.height_at_top
            if height > rows[first].room and i > first:
                break
            is_bare &= row.sender < first and row.seq not in faults
            fewest[first] = min(fewest[first], is_bare + fewest[i + 1])
    return fewest[0]


def sections_of(trace):
    """For each section with several slides: its name, its bare slides, and the fewest possible."""
    text = trace.read_bytes()
    faults = {e["seq"] for e in map(json.loads, text.splitlines()[1:-1]) if e["kind"] in FAULTS}
    rows = defaultdict(list)
    for line in subprocess.check_output([built("tests/slide_rows")], input=text).splitlines():
        row = Row(*map(int, line.split()))
        rows[row.section].append(row)
    stem = Path(str(trace).replace("/out/json/", "/out/svg/").removesuffix(".trace.jsonl"))
    for section, own in rows.items():
        name = f"{stem.name}_{section}"
        paths = [x for x in stem.parent.iterdir() if re.sub(r"-\d+$", "", x.stem) == name]
        if len(paths) > 1:
            yield name, count_bare(paths, faults), fewest_bare(own, faults)


def counts_of(t, path):
    t.wavetank("run", "-q", "--for", "slide", path).expect(0)
    traces = sorted(Path(t.folder, "out/json").rglob("*.trace.jsonl"))
    return [section for trace in traces for section in sections_of(trace)]


def test_both_slides_of_the_simplest_election_show_a_message(t):
    path = t.write("x.scenario", 'cluster 3\nfigure "Leader election"\nelect n1\n')
    assert counts_of(t, path) == [("x_1", 0, 0)]


@pytest.mark.usefixtures("planted_bugs")
def test_a_cut_gets_no_slide_of_its_own(t):
    text = Path(ROOT, "scenarios/bugs/old_term_accepted.scenario").read_text("utf-8")
    t.wavetank("run", "-q", "--for", "slide", t.write("x.scenario", text)).expect(0)
    first = t.read("out/svg/x_1.svg")
    assert "(1/" in first and "cut" in first and "candidate" in first


@pytest.mark.parametrize(("kind", "pages"), [("figure", 1), ("section", 2)])
def test_a_long_figure_stays_on_one_page_of_a_screen(t, kind, pages):
    elections = "".join(f"elect n{1 + i % 3}\n" for i in range(6))
    path = t.write("x.scenario", f'cluster 3\n{kind} "x"\n{elections}')
    t.wavetank("run", "-q", "--svg", path).expect(0)
    assert len(list(Path(t.folder, "out/svg").iterdir())) == pages


@pytest.mark.slow
def test_the_bundled_scenarios_have_no_more_bare_slides_than_they_must(t):
    counts = counts_of(t, str(Path(ROOT, "scenarios")))
    worse = {name: bare - fewest for name, bare, fewest in counts if bare > fewest}
    total = sum(bare for _, bare, _ in counts)
    print(f"# {len(counts)} sections, {total} bare slides, {sum(worse.values())} seem avoidable")
    # A message that crosses a break gets its whole label, which can make its row higher.  So a
    # few of the better breaks do not fit after all.
    assert len(counts) > 300 and sum(worse.values()) <= len(counts) / 100, worse
