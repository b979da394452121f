"""Each label can belong to only one server or arrow, for three to seven servers in every size.

With partitions and cuts of three to nine nodes, no border crosses a label, and the boxes and signs
say which links are cut."""

import os
import random
from itertools import permutations, product
from pathlib import Path

import pytest
from diagram_checks import pages_by_section
from harness import check
from label_geometry import Picture, misplaced_labels
from partition_geometry import Sheet, crossed_labels
from svg_checks import look_at, words_of

FIGURE_8 = Path(__file__).parent / "examples/figure_8.scenario"
SEEDS = int(os.environ.get("GEOMETRY_SEEDS", "2"))  # for each number of servers
SIZES = {
    "page": [],
    "narrow": ["--width", "400"],
    "wide": ["--width", "1600"],
    "slide": ["--for", "slide"],
    "paper": ["--for", "paper"],
}


def check_sizes(t, servers, least):
    for size, options in SIZES.items():
        t.wavetank("render", "-q", "--out", size, *options, "out/json").expect(0)
        paths = sorted(Path(t.path(size)).rglob("*.svg"))
        count, kinds, told = misplaced_labels(paths, servers)
        print(f"# {size}: {count} labels, {dict(kinds)}")
        check(count >= least and not kinds, f"{size}: {count} labels, {dict(kinds)}\n{told}")
        assert not crossed_labels(paths)[1]
        look_at(paths, compact=size in ("slide", "paper"))


@pytest.mark.slow
def test_figure_8_is_unambiguous_and_takes_at_most_16_slides(t):
    t.wavetank("run", "-q", str(FIGURE_8)).expect(0)
    check_sizes(t, ["S1", "S2", "S3", "S4", "S5"], 50)
    assert pages_by_section(t.path("slide")).total() <= 16
    assert pages_by_section(t.path("paper")).total() <= 6


def test_the_check_finds_a_label_on_an_arrowhead_of_another_server(t):
    t.wavetank("run", "-q", "--svg", t.write("a.scenario", "cluster 3\nelect n1\n")).expect(0)
    path = Path(t.path("out/svg/a_1.svg"))
    left, _, _, bottom = Picture(path).arrows[1].head
    stray = f'<g data-seq="1" data-node="n1"><text x="{left}" y="{bottom}">stray</text></g></svg>'
    path.write_text(path.read_text("utf-8").replace("</svg>", stray), "utf-8")
    _, kinds, _ = misplaced_labels([path], ["n1", "n2", "n3"])
    assert kinds["covers an arrowhead"] and kinds["is not nearest to its own server"]


def test_a_message_to_all_is_named_once_on_each_narrow_page(t):
    t.scenario("a.scenario", "cluster 5\nisolate n5\ntimeout n1\nsettle until n1 leader\n")
    t.wavetank("run", "-q", "--for", "paper", "a.scenario").expect(0)
    words = words_of(t.path("out/svg/a_1.svg"))
    assert words.count("RequestVote") == 1 and "RequestVote T1 last 0@0 → n5 cut" in words


def test_a_word_that_is_wider_than_a_card_is_not_shortened(t):
    key = "/config/" + "x" * 40
    t.scenario("a.scenario", f'cluster 7\napp kv\npreset elected n4\npropose n4 "put {key} 1"\n')
    t.wavetank("run", "-q", "--for", "paper", "a.scenario").expect(0)
    assert key in words_of(t.path("out/svg/a_1.svg")).replace(" ", "")


def eventful_scenario(servers, seed):
    """Elections, refusals, losses and crashes, with some answers that come much later."""
    draw = random.Random(f"{len(servers)} {seed}")
    lines = [f"cluster {len(servers)}", f"seed {seed}", "tolerant"]
    lines += ["option pre_vote on"] if seed % 2 else []
    lines += [f"preset elected {draw.choice(servers)}", 'section "all"']
    for _ in range(4):
        one, other = draw.sample(servers, 2)
        faults = [
            f"isolate {one}",
            f"crash {one}",
            f"cut {one} -> {other}",
            f"link {one} -> {other} latency 10ms..40ms",
            f"restart {one}",
            "heal",
        ]
        actions = [f"timeout {other}", 'propose leader "add 1"', 'request anna "add 2"']
        lines += [draw.choice(faults), *draw.sample(actions, 2)]
        lines += [draw.choice(["settle", "settle", "advance 4ms"])]
    lines += ["expect n1 term 99"] if seed % 3 == 2 else []  # a failure makes some labels pale
    return "\n".join(lines) + "\n"


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("n", range(3, 8))
def test_labels_in_random_runs(t, n):
    servers = [f"n{i + 1}" for i in range(n)]
    for seed in range(1, SEEDS + 1):
        t.write(f"runs/{seed}.scenario", eventful_scenario(servers, seed))
    t.wavetank("run", "-q", "runs")
    check_sizes(t, servers, 40)


def test_the_check_finds_a_border_in_a_label(t):
    t.wavetank("run", "-q", "--svg", t.write("a.scenario", "cluster 3\nisolate n3\n")).expect(0)
    path = Path(t.path("out/svg/a_1.svg"))
    assert not crossed_labels([path])[1]
    left, top, _, bottom = next(Sheet.read(path).borders())
    stray = f'<text x="{left - 9}" y="{(top + bottom) / 2}">stray</text></svg>'
    path.write_text(path.read_text("utf-8").replace("</svg>", stray), "utf-8")
    assert len(crossed_labels([path])[1]) == 1


def partitioned_scenario(nodes, seed, sections):
    """Each section has one partition, or cuts, or both. Also returns the links that each cuts.

    A run of one section has exactly one partition, whose groups are returned too."""
    draw = random.Random(f"partitions {len(nodes)} {seed} {sections}")
    lines = [f"cluster {len(nodes)}", "tolerant", f"preset elected {draw.choice(nodes)}"]
    cut_by_section, groups = [], []
    for section in range(sections):
        lines += [f'section "{section}"', *(["heal"] if section else [])]
        mixed = draw.sample(nodes, len(nodes))
        ends = sorted(draw.sample(range(1, len(nodes)), draw.randint(sections == 1, 2)))
        groups = [mixed[a:b] for a, b in zip([0, *ends], [*ends, None], strict=True)]
        lines += ["partition " + " | ".join(map(" ".join, groups))] if ends else []
        cut = {link for a, b in permutations(groups, 2) for link in product(a, b)}
        one, *others = max(groups, key=len)
        for arrow in draw.sample(["->", "<-", "<->"], draw.randint(not ends, 3)):
            # The first of the others keeps its links, so the group stays one.
            peers = [x for x in others[1:] if not {(one, x), (x, one)} & cut]
            peers = draw.sample(peers, draw.randint(1, len(peers))) if peers else []
            senders, receivers = (peers, [one]) if arrow == "<-" else ([one], peers)
            if peers:
                written = "<->" if arrow == "<->" else "->"
                lines += [f"cut {' '.join(senders)} {written} {' '.join(receivers)}"]
            cut |= set(product(senders, receivers))
            cut |= set(product(receivers, senders)) if arrow == "<->" else set()
        lines += ['propose leader "add 1"', "settle", f"timeout {draw.choice(nodes)}", "settle"]
        cut_by_section.append(cut)
    lines += [f"expect {nodes[0]} term 99"] if seed % 2 else []
    return "\n".join(lines) + "\n", cut_by_section, groups


@pytest.mark.slow
@pytest.mark.parametrize("n", range(3, 10))
def test_random_partitions_and_cuts(t, n):
    nodes = [f"n{i + 1}" for i in range(n)]
    runs = {
        f"{seed}x{sections}": partitioned_scenario(nodes, seed + n, sections)
        for seed in range(SEEDS)
        for sections in [3 if seed % 2 else 1]
    }
    for name, (text, _, _) in runs.items():
        t.write(f"runs/{name}.scenario", text)
    t.wavetank("run", "-q", "runs")
    for size, options in SIZES.items():
        t.wavetank("render", "-q", "--out", size, *options, "out/json").expect(0)
        paths = sorted(Path(t.path(size)).rglob("*.svg"))
        borders, crossed = crossed_labels(paths)
        assert borders and not crossed
        look_at(paths, compact=size in ("slide", "paper"))
        for name, (_, cut_by_section, groups) in runs.items():
            sheets = {p.stem: Sheet.read(p) for p in paths if p.stem.startswith(name + "_")}
            assert len({tuple(sheet.nodes) for sheet in sheets.values()}) == 1
            for section, cut in enumerate(cut_by_section, 1):
                pages = sum(stem.split("-")[0] == f"{name}_{section}" for stem in sheets)
                last = sheets[f"{name}_{section}" + (f"-{pages}" if pages > 1 else "")]
                assert last.cut_links(last.end()) == cut, last.picture.path
            for sheet in sheets.values() if len(cut_by_section) == 1 else []:
                boxes = [sorted(nodes) for nodes, _ in sheet.boxes(sheet.end())]
                assert sorted(boxes) == sorted(map(sorted, groups)), sheet.picture.path
                assert len(sheet.shapes("rect", "cut")) == len(groups), sheet.picture.path
