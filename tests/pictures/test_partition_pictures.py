"""Sequence diagrams show who can reach whom, in every format, and what any message carries."""

import json
import random
import re
from pathlib import Path

import browser
import pytest
from harness import ROOT, Case
from label_geometry import rectangle
from page_data import data_of
from partition_geometry import Sheet, crossed_labels
from svg_checks import look_at, words_of

MERMAID = Path(ROOT, "build-mermaid/package/dist/mermaid.min.js")
TRACE = "out/json/a.trace.jsonl"
TWO_SITES = """cluster 7
prepare "n1 leads"
  elect n1
section "The sites are split"
  partition n1 n4 n7 | n2 n3 n5 n6
  propose n1 "add 1"
  settle
  elect n3
"""
MINORITY_LEADER = """cluster 5
prepare "n1 leads"
  elect n1
section "Split"
  partition n1 n2 | n3 n4 n5
  propose n1 "add 1" as w
  settle
  elect n3
  propose n3 "add 2" as v
  settle
  expect n4 commit 3
section "Heal"
  heal
"""


def run(t: Case, text: str, *options: str, code: int = 0) -> None:
    t.wavetank("run", "-q", "--svg", *options, t.write("a.scenario", text)).expect(code)


def sheet(t: Case, name: str) -> Sheet:
    return Sheet.read(Path(t.path(f"out/svg/{name}.svg")))


def orders(t: Case, section: int) -> set[str]:
    """The columns of the section in SVG, PlantUML and Mermaid."""
    return {
        " ".join(sheet(t, f"a_{section}").nodes),
        " ".join(re.findall(r'" as (n\d)', t.read(f"out/plantuml/a_{section}.puml"))),
        " ".join(re.findall(r"participant (n\d)", t.read(f"out/mermaid/a_{section}.mmd"))),
    }


def test_scattered_groups_become_two_boxes_that_no_delivered_message_leaves(t: Case) -> None:
    run(t, TWO_SITES)
    drawn = sheet(t, "a_2")
    boxes = [rectangle(x) for x in drawn.shapes("rect", "cut")]
    assert drawn.boxes(drawn.end()) == [(["n1", "n4", "n7"], ""), (["n2", "n3", "n5", "n6"], "")]
    assert len(boxes) == 2 and len(drawn.picture.arrows) > 10
    for arrow in drawn.picture.arrows:
        xs = [x for part in arrow.parts for x, _ in part]
        assert any(left < min(xs) and max(xs) < right for left, _, right, _ in boxes)


def test_all_sections_and_formats_and_the_page_have_one_order(t: Case) -> None:
    run(t, TWO_SITES, "--plantuml", "--mermaid", "--html")
    t.wavetank("render", "--prepare", TRACE).expect(0)
    order = "n1 n4 n7 n2 n3 n5 n6"
    assert orders(t, 1) == orders(t, 2) == {order}
    page = data_of(t.read("out/html/a.html"))["documents"][0]
    for picture in page["pictures"]:
        assert " ".join(re.findall(r'class="n"[^>]*>(n\d)', picture)) == order
    assert page["mermaid"]["2"].splitlines() == t.lines("out/mermaid/a_2.mmd")[:-1]
    assert len(page["pictures"]) > 1


@pytest.mark.parametrize(
    ("lines", "order"),
    [
        ("partition n3 n4 | n1 n2", "n1 n2 n3 n4"),
        ("cut n1 <-> n2\ncut n4 -> n2", "n1 n2 n3 n4"),
        ("isolate n2", "n1 n3 n4 n2"),
        ("isolate n2\nheal\nisolate n3", "n2 n1 n4 n3"),
        ("partition n1 n3 | n2 n4\nheal\npartition n1 n2 | n3 n4", "n1 n2 n3 n4"),
        ("cut n1 n3 <-> n2 n4", "n1 n3 n2 n4"),
    ],
)
def test_the_order_of_the_cluster_stays_if_it_is_as_good(t: Case, lines: str, order: str) -> None:
    run(t, f"cluster 4\n{lines}\n", "--plantuml", "--mermaid")
    assert orders(t, 1) == {order}


def test_nodes_gives_the_order_of_every_picture(t: Case) -> None:
    run(t, TWO_SITES)
    formats = ["--svg", "--plantuml", "--mermaid", "--logs", "--timeline"]
    for asked, order in ("n3,n1,n2", "n3 n1 n2"), ("n1,n2,n4,n1", "n1 n2 n4"):
        warned = t.wavetank("render", *formats, "--nodes", asked, TRACE).expect(0).err
        assert warned.count("names 'n1' more than once") == asked.count("n1") - 1
        assert orders(t, 2) == {order}
        for overview in "logs", "timeline":
            names = re.findall(r'class="b"[^>]*>(n\d)<', t.read(f"out/{overview}/a.svg"))
            assert " ".join(names[:3]) == order
    t.wavetank("render", "--mermaid", "--nodes", "n8", TRACE).expect(2, err="has no node 'n8'")


def test_the_boxes_of_a_split_group_share_a_color_and_a_name(t: Case) -> None:
    run(t, TWO_SITES)
    t.wavetank("render", "--nodes", "n1,n2,n3,n4", TRACE).expect(0)
    drawn = sheet(t, "a_2")
    assert drawn.boxes(drawn.end()) == [(["n1"], "tint0"), (["n2", "n3"], ""), (["n4"], "tint0")]
    assert words_of(drawn.picture.path).count("group n1 n4 n7") >= 2
    assert drawn.shapes("rect", "join0")


def test_no_border_crosses_a_label_and_the_heading_counts_unreached_sections(t: Case) -> None:
    run(t, MINORITY_LEADER, code=1)
    path = Path(t.path("out/svg/a_2.svg"))
    borders, crossed = crossed_labels([path])
    assert borders and not crossed
    assert "section 2 of 3 ·" in words_of(path)
    t.write("old.trace.jsonl", t.read(TRACE).replace('"section_count":3,', ""))
    t.wavetank("render", "old.trace.jsonl").expect(0)
    assert "section 2 ·" in words_of(path)


@pytest.mark.parametrize(
    ("cuts", "signs", "chevrons"),
    [
        (
            "cut n2 n3 n4 -> n1",
            {"n1": "cannot hear n2 n3 n4", **{f"n{i}": "cannot send to n1" for i in (2, 3, 4)}},
            {1},
        ),
        ("cut n1 -> n3", {"n1": "cannot send to n3", "n3": "cannot hear n1"}, {-1}),
        (
            "cut n1 <-> n3 n4",
            {"n1": "no link with n3 n4", "n3": "no link with n1", "n4": "no link with n1"},
            set(),
        ),
        (
            "cut n1 <-> n3 n4\ncut n2 <-> n4",
            {
                "n1": "no link with n3 n4",
                "n2": "no link with n4",
                "n3": "no link with n1",
                "n4": "no link with n1 n2",
            },
            set(),
        ),
    ],
    ids=["deaf leader", "one way", "bridge", "chain"],
)
def test_a_partial_cut_is_visible_until_it_heals(
    t: Case, cuts: str, signs: dict[str, str], chevrons: set[int]
) -> None:
    steps = "".join(f"timeout n{i}\nsettle\n" for i in (2, 3, 4))
    run(t, f'cluster 4\ntolerant\nsection "a"\n{cuts}\nsection "b"\n{steps}section "c"\nheal\n')
    t.wavetank("render", "--for", "slide", "--section", "2", "--out", "slides", TRACE).expect(0)
    paths = [*Path(t.path("out/svg")).glob("a_[12]*"), *Path(t.path("slides/svg")).iterdir()]
    assert len(paths) > 3
    for drawn in map(Sheet.read, paths):
        assert drawn.signs(drawn.end()) == signs and drawn.chevrons() == chevrons
        assert {node for node, _ in drawn.ribbons(drawn.end())} == set(signs)
    assert not sheet(t, "a_1").picture.arrows
    assert len(sheet(t, "a_2").shapes("g", "cuts")) > len(signs), "the signs are not repeated"
    assert not sheet(t, "a_3").ribbons(sheet(t, "a_3").end())


def test_a_narrow_sign_names_every_node(t: Case) -> None:
    run(t, "cluster 9\ncut n2 n3 n4 n5 n6 -> n8\n", "--for", "paper")
    drawn = sheet(t, "a_1")
    assert drawn.signs(drawn.end())["n8"] == "not from n2 n3 n4 n5 n6"


def test_one_command_is_one_change_in_every_format(t: Case) -> None:
    lines = "heartbeat n1\ncut n1 n2 -> n3 n4\nheal n1 -> n3 n4\n"
    run(t, f"cluster 4\npreset elected n1\n{lines}", "--plantuml", "--mermaid")
    for name in "svg/a_1.svg", "plantuml/a_1.puml", "mermaid/a_1.mmd":
        text = t.read("out/" + name).replace("#59;", ";")
        assert text.count("cut  n1 n2 → n3 n4") == 1
        assert text.count("healed  n1 → n3 n4; still cut  n2 → n3 n4") == 1


def test_cuts_that_change_in_a_folded_loop_have_signs_after_it(t: Case) -> None:
    loop = "repeat 9\nheal\nadvance 50ms\ncut n2 -> n1\nadvance 50ms\nend\n"
    run(t, f"cluster 3\npreset elected n1\n{loop}")
    drawn = sheet(t, "a_1")
    assert drawn.cut_links(drawn.end()) == {("n2", "n1")}


def test_nodes_share_a_column_only_if_their_cuts_are_the_same(t: Case) -> None:
    run(t, "cluster 20\npreset elected n1\ncut n1 -> n7 n8\n")
    assert "cannot hear n1" in words_of(t.path("out/svg/a_1.svg"))
    assert "n7…n8" in words_of(t.path("out/svg/a_1.svg"))


@pytest.mark.slow
def test_64_nodes_with_many_partitions_are_drawn(t: Case) -> None:
    draw, nodes = random.Random(1), [f"n{i + 1}" for i in range(64)]
    lines = [f"partition {' '.join(draw.sample(nodes, 20))} | others\nheal" for _ in range(30)]
    text = 'cluster 64\nprepare "many"\n' + "\n".join(lines) + '\nsection "last"\nisolate n9\n'
    run(t, text)
    look_at([t.path("out/svg/a_2.svg")])


@pytest.mark.parametrize("kind", ["svg", "plantuml", "mermaid"])
def test_section_limits_every_format_and_keeps_the_other_files(t: Case, kind: str) -> None:
    run(t, TWO_SITES + 'section "Heal"\nheal\n')

    def sections() -> list[str]:
        return sorted(path.stem for path in Path(t.path("part"), kind).iterdir())

    render = ["render", "--out", "part", f"--{kind}", TRACE]
    t.wavetank(*render, "--section", "3").expect(0)
    assert sections() == ["a_3"]
    t.wavetank(*render, "--section", "2").expect(0, not_out="a_3")
    assert sections() == ["a_2", "a_3"]
    t.wavetank(*render, "--section", "4").expect(2, err="has no such section")


def test_an_engine_whose_followers_fetch_shows_the_entries(t: Case) -> None:
    source = Path(ROOT, "tests/engines/design_engine.py").read_text("utf-8")
    source = source.replace('"cannot": []', '"cannot": ["standard_messages"]')
    source = source.replace('"AppendEntriesReply"', '"Fetch"')
    engine = t.write("engine.py", source.replace('"AppendEntries"', '"FetchReply"'))
    text = 'cluster 2\npreset elected n1\nsection "A write"\npropose n1 "add 1"\nsettle\n'
    run(t, text, "--plantuml", "--mermaid", "--engine", f"python3 {engine}")
    for name in "svg/a_1.svg", "plantuml/a_1.puml", "mermaid/a_1.mmd":
        path = t.path("out/" + name)
        words = words_of(path) if name.endswith("svg") else t.read("out/" + name)
        assert re.search(r"Fetch answered T1 \+2@1\b", words) and "match 2" in words


@pytest.mark.parametrize(
    ("kind", "fields", "label"),
    [
        ("Pull", {"offset": 7, "tail": "6@2"}, "Pull T2 offset 7 tail 6@2"),
        ("Push", {"records": ["3@2 noop", "4@2 noop"]}, "Push T2 +3@2…4@2"),
        ("Probe", {"urgent": "yes", "final": "no"}, "Probe T2 urgent not final"),
        ("AppendEntries", {"records": ["3@2 noop"]}, "AppendEntries T2 +3@2"),
        ("RequestVote", {"height": 5}, "RequestVote T2 height 5"),
    ],
)
def test_a_message_shows_the_fields_that_its_engine_declares(
    t: Case, kind: str, fields: dict[str, object], label: str
) -> None:
    send = {"kind": "send", "node": "a", "id": 1, "to": "b", "type": kind, "term": 2, **fields}
    lines = [
        {"format": "wavetank-trace/1", "nodes": ["a", "b"]},
        {"seq": 1, **send},
        {"seq": 2, "kind": "deliver", "node": "b", "id": 1},
    ]
    t.write("r.trace.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
    t.wavetank("render", "r.trace.jsonl").expect(0)
    assert label in words_of(t.path("out/svg/r_1.svg"))


@pytest.mark.slow
@pytest.mark.long
def test_mermaid_draws_the_lifelines_of_a_long_section_to_its_end(t: Case) -> None:
    if not MERMAID.exists():
        pytest.skip("no Mermaid: tools/test --mermaid fetches it")
    if not browser.find():
        pytest.skip("Chromium is not installed")
    run(t, TWO_SITES + "heal\nconverge\nelect n1\n", "--mermaid")
    page = t.write("a.html", f'<meta charset="utf-8"><body><script src="{MERMAID}"></script>')
    with browser.Browser(t.path("profile")) as window:
        window.open(t.path(page))
        ends, last = window.value(f"""(async () => {{
            const text = {json.dumps(t.read("out/mermaid/a_2.mmd"))};
            document.body.innerHTML = (await mermaid.render('a', text)).svg;
            const all = (css, y) =>
                [...document.querySelectorAll(css)].map(x => +x.getAttribute(y));
            return [all('.actor-line', 'y2'), Math.max(...all('rect.note', 'y'))];
        }})()""")
    assert len(ends) == 7 and min(ends) > last > 2000


def test_events_outside_a_section_do_not_deny_the_section(t):
    t.write("x.scenario", 'cluster 3\nsection "a"\nelect n1\nsection "b"\nelect n2\n')
    t.wavetank("run", "x.scenario").expect(0)
    done = t.wavetank("render", "--events", "1..5", "--section", "2", "out/json").expect(2)
    assert "no such events in that section" in done.err
