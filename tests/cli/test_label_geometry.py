"""Each label can belong to only one server or arrow, for three to seven servers in every size."""

import os
import random
from pathlib import Path

import pytest
from diagram_checks import pages_by_section
from harness import check
from label_geometry import Picture, misplaced_labels
from svg_checks import look_at, words_of

FIGURE_8 = Path(__file__).parent / "pictures/figure_8.scenario"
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
        look_at(paths, compact=size in ("slide", "paper"))


def test_figure_8_is_unambiguous_and_takes_at_most_15_slides(t):
    t.wavetank("run", "-q", str(FIGURE_8)).expect(0)
    check_sizes(t, ["S1", "S2", "S3", "S4", "S5"], 50)
    assert pages_by_section(t.path("slide")).total() <= 15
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
@pytest.mark.parametrize("n", range(3, 8))
def test_labels_in_random_runs(t, n):
    servers = [f"n{i + 1}" for i in range(n)]
    for seed in range(1, SEEDS + 1):
        t.write(f"runs/{seed}.scenario", eventful_scenario(servers, seed))
    t.wavetank("run", "-q", "runs")
    check_sizes(t, servers, 40)
