"""Every picture shows the sites, with their clients, and calls no distance a fault."""

import random
import re
from pathlib import Path
from xml.etree import ElementTree

import pytest
from harness import check_none
from load_checks import check as check_outages
from load_pictures import TRACE
from page_data import data_of
from seed_ranges import for_a_release
from site_checks import (
    frame_faults,
    markup_columns,
    plain_words,
    random_story,
    site_faults,
    svg_columns,
    word_faults,
)
from svg_checks import SVG, look_at

THREE = """cluster e1 e2 w1 w2 t1
site east e1 e2
site west w1 w2
site tie t1
option east <-> west latency 30ms..36ms
option tie <-> others latency 50ms
option election_timeout 1s..2s
"""
TWO = "cluster e1 e2 w1 w2 w3\nsite east e1 e2\nsite west w1 w2 w3\n"
MANY = for_a_release(range(8, 28))


def draw(t, text, out, *options):
    """The files of the last section, in the order of their pages."""
    t.wavetank("run", "-q", t.write("a.scenario", text)).expect(0)
    t.wavetank("render", "--out", out, *options, TRACE).expect(0)
    paths = [x for x in Path(t.path(out)).rglob("*") if x.suffix in (".svg", ".puml", ".mmd")]
    numbered = sorted((list(map(int, re.findall(r"\d+", x.stem))), x) for x in paths)
    return [x for numbers, x in numbered if numbers[:1] == numbered[-1][0][:1]]


def picture_faults(t, story, out, *options):
    paths = draw(t, story.text(), out, "--svg", "--plantuml", "--mermaid", *options)
    for suffix in ".svg", ".puml", ".mmd":
        pages = [x for x in paths if x.suffix == suffix]
        found = list(word_faults(story, pages))
        for page in pages:
            columns = svg_columns(page)[0] if suffix == ".svg" else markup_columns(page)
            found += site_faults(story, columns)
        if suffix == ".svg" and len(story.nodes) < 10:
            found += frame_faults(story, *svg_columns(pages[-1]))
        yield from (f"{out}{suffix}: {fault}" for fault in found)


@pytest.mark.slow
@pytest.mark.parametrize("seeds", [range(8), *MANY], ids=lambda seeds: f"from{seeds[0]}")
def test_random_runs(t, seeds):
    wrong = []
    for seed in seeds:
        story = random_story(seed)
        wrong += picture_faults(t, story, f"full{seed}")
        wrong += picture_faults(t, story, f"summary{seed}", "--summary")
        timeline = draw(t, story.text(), f"timeline{seed}", "--timeline")
        wrong += [f"timeline{seed}: {fault}" for fault in word_faults(story, timeline)]
        lanes = ElementTree.parse(timeline[0]).iterfind(SVG + "g[@data-node]")
        site = None  # that is named at this lane or above it
        for lane in lanes:
            site = lane.findtext(SVG + "text[@class='d']") or site
            assert site == story.site_of(lane.get("data-node")), seed
    check_none(wrong)
    look_at(list(Path(t.folder).glob("full*/svg/*.svg")))
    look_at(list(Path(t.folder).glob("[st]*/*/*.svg")), compact=True)


@pytest.mark.slow
@pytest.mark.parametrize("seeds", [range(3), *MANY[:1]], ids=lambda seeds: f"from{seeds[0]}")
def test_arrows_and_outages_of_clients_between_nodes(t, seeds):
    for seed in seeds:
        text = random_story(seed).text().replace("figure", "section")
        for old in Path(t.folder).glob("out/svg/*"):
            old.unlink()
        wrong, checked = check_outages(t, text)
        assert checked
        check_none([f"seed {seed}: {fault}" for fault in wrong])


@pytest.mark.parametrize("seed", range(4))
def test_nodes_may_split_a_site(t, seed):
    story = random_story(seed, nodes_n=6)
    chosen = random.Random(seed).sample(story.nodes, 4)
    formats = "--svg", "--plantuml", "--mermaid"
    for path in draw(t, story.text(), "out", *formats, "--nodes", ",".join(chosen)):
        columns = svg_columns(path)[0] if path.suffix == ".svg" else markup_columns(path)
        assert [name for _, name, _ in columns if name in story.nodes] == chosen
        check_none(list(site_faults(story, columns, may_split=True)))


@pytest.mark.slow
@pytest.mark.parametrize("medium", ["slide", "paper"])
def test_small_pages(t, medium):
    story = random_story(4, nodes_n=4, loads_n=1)
    for out, options in ("full", []), ("summary", ["--summary"]):
        paths = draw(t, story.text(), out, "--svg", "--for", medium, *options)
        check_none([x for path in paths for x in site_faults(story, svg_columns(path)[0])])
        check_none(list(word_faults(story, paths)))
        look_at(paths, compact=True)


@pytest.mark.slow
@pytest.mark.parametrize("seed, nodes_n", [(0, 12), (3, 14), (7, 30)])
def test_shared_columns_do_not_mix_sites(t, seed, nodes_n):
    story = random_story(seed, nodes_n, loads_n=1)
    check_none(list(picture_faults(t, story, "out")))
    drawn = "".join(path.read_text("utf-8") for path in Path(t.path("out/svg")).iterdir())
    shared = [names.split() for names in re.findall(r'data-node="(\w+ [^"]*)"', drawn)]
    assert shared
    assert all(len({story.site_of(name) for name in names}) == 1 for names in shared)


def test_many_loads_share_a_lifeline_for_each_site(t):
    places = "east", "west", "e2", "west", "tie", "east"
    text = THREE + "tolerant\npreset elected e1\n"
    text += "".join(f'load c{i} "add 1" every 1s at {at}\n' for i, at in enumerate(places))
    (path,) = draw(t, text + 'load far "add 1" every 1s\nadvance 10ms\n', "out", "--mermaid")
    assert [(name, box and box[1]) for _, name, box in markup_columns(path)] == [
        ("far", None),
        *[(name, "east") for name in ("3", "e1", "e2")],
        *[(name, "west") for name in ("2", "w1", "w2")],
        *[(name, "tie") for name in ("t1", "c4")],
    ]


def test_a_client_beyond_column_32_has_its_outage(t):
    text = "cluster 40\ntolerant\nsite far n40\npreset elected n1\nisolate far\n"
    text += 'load web "add 1" every 100ms timeout 100ms at far\nadvance 300ms\n'
    path = draw(t, text, "out", "--svg", "--width", "4000")[-1]
    columns, root = svg_columns(path)
    (bar,) = root.iterfind(f"{SVG}rect[@class='outage']")
    assert len(columns) == 41 and columns[-1][:2] == (float(bar.get("x")) + 4, "web")


@pytest.mark.parametrize(
    "sites, faults, row, band",
    [
        (THREE, "isolate west", "west is cut off", None),
        (THREE, "partition east tie | west", "west is cut off", None),
        (THREE, "isolate t1", "tie is cut off", None),
        (THREE, "isolate e1", "e1 is cut off", "cut e1"),
        (THREE, "partition east | west | tie", "partition east | west | tie", "cut east ↔ west"),
        (THREE, "cut east -> west", "links are cut: east → west", "cut east → west"),
        (THREE, "cut e1 -> t1", "links are cut: e1 → t1", "cut e1 → t1"),
        (
            THREE,
            "partition east | west | tie\nadvance 1ms\nheal west <-> tie",
            "some links heal; east stays cut off",
            "healed west ↔ tie; east is still cut off",
        ),
        (TWO, "isolate east", "east is cut off", None),
        (TWO, "isolate west", "west is cut off from east", None),
    ],
)
def test_words_for_cuts(t, sites, faults, row, band):
    (path,) = draw(t, f"{sites}{faults}\nadvance 1ms\n", "out", "--svg")
    assert (band or row) in plain_words(path)
    summary = t.wavetank("render", "--summary", "--text", TRACE).expect(0).out
    assert any(line.endswith(row) for line in summary.splitlines()), summary


def test_a_site_that_crashes_is_named_and_normal_service_is_not_red(t):
    story = 'elect e1\nload shop "add 1" every 10ms at tie\nadvance 1s\n'
    story += "crash east\nadvance 2s\nrestart east\ncrash w1\nadvance 1s\n"
    out = t.wavetank("run", "--summary", "--text", t.write("a.scenario", THREE + story)).out
    for words in ("  east crashes", "the crash of east (line", "  east restarts", "  w1 crashes"):
        assert words in out, out
    t.wavetank("run", "--summary", "a.scenario").expect(0)
    root = ElementTree.parse(t.path("out/summary/a.svg")).getroot()
    red = " ".join(x.text or "" for x in root.iter() if x.get("class") == "r")
    assert "redirected" in "".join(root.itertext()), "the run has no redirect"
    assert "east crashes" in red and "redirected" not in red, red


def test_words_after_a_shape(t):
    text = THREE + "with shape every partition between sites\ncut $shape\nadvance 1ms\n"
    t.wavetank("run", "-q", "--svg", t.write("a.scenario", text)).expect(0)
    texts = [plain_words(path) for path in Path(t.path("out/svg")).rglob("*.svg")]
    said = sorted(site for text in texts for site in re.findall(r"(\w+) is cut off", text))
    assert len(texts) == 7 and said == ["east", "tie", "west"]


def test_a_client_stays_on_the_side_of_its_node_without_sites(t):
    text = "cluster 3\n{}preset elected n1\n" + 'load web "add 1" every 1s at n2\nadvance 1ms\n'
    for out, option, order in (
        ("near", "", "web n1 n2 n3"),
        ("far", "option n1 <-> others latency 30ms\n", "n1 web n2 n3"),
    ):
        (path,) = draw(t, "tolerant\n" + text.format(option), out, "--svg")
        assert [name for _, name, _ in svg_columns(path)[0]] == order.split()


def test_a_second_run_replaces_the_files_of_the_first(t):
    for site in "east", "west":
        formats = "--svg", "--plantuml", "--mermaid"
        paths = draw(t, f"{THREE}isolate {site}\nadvance 1ms\n", "out", *formats)
        assert [f"{site} is cut off" in plain_words(path) for path in paths] == [True] * 3


def test_the_page_has_the_sites(t):
    command = "run", "-q", "--html", t.write("a.scenario", THREE + "elect east\n")
    t.wavetank(*command, env={"PATH": t.folder}).expect(0)  # without gzip
    run = data_of(Path(t.path("out/html/a.html")).read_text("utf-8"))["documents"][0]
    assert run["sites"] == ["east", "east", "west", "west", "tie"]
    assert run["latencies"] == "one-way latency: east ↔ west 30ms..36ms · tie ↔ east west 50ms"
