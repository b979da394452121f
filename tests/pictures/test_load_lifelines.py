"""Named loads have lifelines, and a diagram under load draws only whole arrows that explain.

LOAD_SEEDS chooses other random runs, and LOAD_ENGINE a library for them."""

import re
from collections import Counter

import pytest
from arrow_checks import SVG, Page, check_arrows, ends_of, fate_of
from harness import check_none
from load_pictures import ENGINE, FIRST_SEED, LAST_SEED, LED, MINORITY, TRACE, draw, events_of
from load_runs import CLIENTS
from random_scenarios import under_load, with_outage
from svg_checks import look_at, pictures, words_of

LOSSY = """cluster 3
option network tcp
option pre_vote on
option check_quorum on
preset elected n1
load app "add 1" every 50ms
link n1 <-> n2 n3 loss 20%
advance 5s
"""


def calls_of(t, paths):
    """The sender, the receiver and the fate of each arrow of a load."""
    events = events_of(t)
    arrows = [x for path in paths for x in Page(path).arrows if x.get("data-load")]
    arrows.sort(key=lambda x: int(x.get("data-from")))
    return [(*ends_of(x, events), fate_of(x)[1]) for x in arrows]


def bars_of(page):
    return [x for x in page.root.iter(SVG + "rect") if x.get("class") == "outage"]


def test_a_request_a_redirect_and_an_answer_are_arrows(t):
    paths = draw(t, LED + 'load ann "add 1" every 1s to n2\nadvance 100ms\n')
    way = [("ann", "n2"), ("n2", "ann"), ("ann", "n1"), ("n1", "ann")]
    assert calls_of(t, paths) == [(*ends, "arrives") for ends in way]
    assert re.search("add 1.*redirect to n1.*add 1.*commits 2.*ok: 1", words_of(paths[0]))
    assert list(Page(paths[0]).lifelines) == ["ann", "n1", "n2", "n3"]
    assert not bars_of(Page(paths[0]))


@pytest.mark.parametrize(
    ("fault", "calls", "said"),
    [
        ("cut n3 -> n1", [("bob", "n1", "lost")], "add 1 lost at a cut.*times out after 40 ms"),
        (
            "cut n1 -> n3",
            [("bob", "n1", "arrives"), ("n1", "bob", "lost")],
            "ok: 3 lost at a cut.*times out after 40 ms",
        ),
        ("pause n1", [("bob", "n1", "arrives")], "times out after 40 ms"),
        ("crash n1", [("bob", "n1", "lost")], "add 1 node is down"),
        (
            "link n1 -> n3 latency 45ms",
            [("bob", "n1", "arrives"), ("n1", "bob", "waits")],
            "ok: 3 → bob too late.*times out",
        ),
    ],
)
def test_a_failed_request_shows_where_it_ends(t, fault, calls, said):
    text = LED + 'load bob "add 1" every 50ms at n3 timeout 40ms\n'
    paths = draw(t, f'{text}advance 80ms\nsection "Fault"\n{fault}\nadvance 65ms\n')
    assert calls_of(t, paths[1:]) == calls
    assert re.search(said, words_of(paths[1])) and len(bars_of(Page(paths[1]))) == 1


def test_the_first_write_of_an_outage_shows_its_own_lost_messages(t):
    text = LED + 'load ann "add 1" every 50ms\nadvance 200ms\nisolate n1\nadvance 2s\n'
    words = words_of(draw(t, text)[0])
    assert "AppendEntries → n2 n3 cut" in words and "heartbeat" not in words


def test_a_node_that_crashes_gives_no_answer(t):
    text = LED + 'hold disk all\nload ann "add 1" every 1s\nadvance 20ms\ncrash n1\nadvance 5ms\n'
    assert "connection lost outcome unknown" in words_of(draw(t, text)[0])


def test_the_bar_of_an_outage_reaches_from_its_first_request_to_the_success(t):
    text = LED + 'load ann "add 1" every 50ms\nadvance 400ms\ncrash n1\nadvance 1s\n'
    (path,) = draw(t, text)
    page, events = Page(path), events_of(t)
    ((top, height),) = [(float(x.get("y")), float(x.get("height"))) for x in bars_of(page)]
    ys = {fate: [] for fate in ("lost", "arrives")}
    for arrow in (x for x in page.arrows if x.get("data-load")):
        line, fate = fate_of(arrow)
        ys[fate].append(line[0 if ends_of(arrow, events)[0] == "ann" else -1][1])
    assert 0 < min(ys["lost"]) - top < 30 and abs(max(ys["arrives"]) - top - height) < 5
    assert re.search(r"outage of \d+ ms ends", words_of(path))


@pytest.mark.parametrize(("count", "lifelines"), [(4, ["c0", "c1", "c2", "c3"]), (5, ["5 loads"])])
def test_more_than_four_loads_share_a_lifeline(t, count, lifelines):
    loads = "".join(f'load c{i} "add 1" every 1s\n' for i in range(count))
    paths = draw(t, LED + loads + "advance 5ms\ncrash n1\nadvance 100ms\n", "--plantuml")
    assert list(Page(paths[0]).lifelines) == [*lifelines, "n1", "n2", "n3"]
    assert ("c1: add 1" in words_of(paths[0])) == (count == 5)
    assert t.read("out/plantuml/a_1.puml").count("actor ") == len(lifelines)
    look_at(paths)


@pytest.mark.slow
def test_all_formats_have_the_loads_and_their_outages(t):
    look_at(draw(t, CLIENTS, "--plantuml", "--mermaid"))
    for text in t.read("out/plantuml/a_1.puml"), t.read("out/mermaid/a_1.mmd"):
        assert re.findall(r"(?m)^actor .*?(alice|bob|carol)", text) == ["alice", "bob", "carol"]
        assert re.search(r"load_1 -\S*> n1 : add 1", text) and "times out after 500 ms" in text
        assert re.search(r"n\d -\S*> load_3 : ok", text)
        assert text.count("activate load_") == 2 * text.count("deactivate load_")
    bars = t.read("out/plantuml/a_1.puml").count("deactivate load_")
    assert bars >= 3 and t.read("out/mermaid/a_1.mmd").count("outage, it is not served") == bars
    slides = draw(t, CLIENTS, "--for", "slide")
    look_at(slides, compact=True)
    assert all({"alice", "bob", "carol"} < set(Page(x).lifelines) for x in slides)
    assert ("alice", "n1", "arrives") in calls_of(t, slides)


def test_a_load_that_is_named_like_a_node_or_a_keyword_keeps_its_own_lifeline(t):
    draw(t, LED + 'load end "add 1" every 1s\nadvance 50ms\n', "--mermaid")
    assert "actor load_1 as end (client)" in t.read("out/mermaid/a_1.mmd")


def test_a_request_to_a_node_that_is_not_shown_has_no_arrow(t):
    draw(t, LED + 'load ann "add 1" every 1s to n2\nadvance 100ms\n')
    t.wavetank("render", "--nodes", "n2,n3", TRACE).expect(0)
    calls = calls_of(t, pictures(t.path("out/svg")))
    assert calls == [("ann", "n2", "arrives"), ("n2", "ann", "arrives")]


def test_a_short_range_shows_every_request_and_answer(t):
    draw(t, CLIENTS)
    t.wavetank("render", "--events", "400ms..600ms", TRACE).expect(0)
    paths = list(pictures(t.path("out/svg")))
    events = [e for e in events_of(t) if 400_000 <= e["at_us"] <= 600_000]
    wanted = {e["seq"] for e in events if e["kind"] in ("request", "response")}
    drawn = {int(x.get("data-from")) for p in paths for x in Page(p).arrows if x.get("data-load")}
    assert len(wanted) > 10 and drawn == wanted


@pytest.mark.slow
def test_three_clients_at_a_partition_take_four_pages(t):
    paths = draw(t, MINORITY)
    check_none(check_arrows(paths, events_of(t))[0])
    words = " ".join(map(words_of, paths))
    assert len(paths) <= 4
    assert len(re.findall("(?:AppendEntries|heartbeat) → n3 n4 n5 stalled", words)) == 3
    assert len(re.findall(r"outage of \d+ ms ends", words)) == 6


@pytest.mark.slow
def test_stale_pre_votes_are_counted(t):
    paths = draw(t, LOSSY)
    check_none(check_arrows(paths, events_of(t))[0])
    words = " ".join(map(words_of, paths))
    assert "late messages" in words and "ignored" not in words


def test_the_copies_of_one_message_share_a_row(t):
    text = 'cluster 5\npreset elected n1\nload "add 1" every 50ms\nadvance 400ms\ncrash n1\n'
    page = Page(draw(t, text + "advance 400ms\n")[0])
    asked = [x for x in page.arrows if re.search("RequestVote ", x.find(SVG + "title").text)]
    ends = {fate_of(x)[0][-1][1] for x in asked if fate_of(x)[1] == "arrives"}
    assert len(asked) == 4 and len(ends) == 1


def test_the_check_notices_an_arrow_without_a_label_or_an_end(t):
    (path,) = draw(t, LED + 'load ann "add 1" every 1s\nadvance 100ms\n')
    t.write("no_label.svg", re.sub(r"(?s)<text([^>]*>(?:<tspan[^>]*>)?add 1.*?)</text>",
                                   r"<desc\1</desc>", t.read(path)))
    t.write("no_end.svg", t.read(path).replace('class="act"', 'class="gone"'))
    for name, rule in ("no_label.svg", ": label: "), ("no_end.svg", ": ends at a moment: "):
        assert rule in " ".join(check_arrows([t.path(name)], events_of(t))[0])


@pytest.mark.slow
def test_the_arrows_of_random_runs_are_whole(t):
    wrong, checked = [], Counter()
    for seed in range(FIRST_SEED, LAST_SEED + 1):
        run = with_outage(seed, ENGINE, "1h") if seed % 4 > 1 else under_load(seed, ENGINE)
        paths = draw(t, run.text(), "--engine", ENGINE)
        problems, rules = check_arrows(paths, events_of(t))
        wrong += [f"seed {seed}: {problem}" for problem in problems]
        checked += rules
    print(f"# {dict(checked)}")
    check_none(wrong[:30])
    assert checked["arrives"] > 100 and checked["lost"] and checked["waits"]


def test_the_bar_of_an_outage_has_no_gap_beside_another_load(t):
    loads = 'load alice "add 1" every 20ms\nload bob "add 2" every 20ms at n1\n'
    draw(t, f"{LED}{loads}advance 190ms\ncrash n1\nadvance 1s\n", "--plantuml")
    diagram = t.read("out/plantuml/a_1.puml")
    assert len(re.findall(r"(?m)^ *activate load_1\b", diagram)) == 1


def test_a_slow_load_is_counted_in_short_sections_too(t):
    parts = "".join(f'section "Part {i}"\nadvance 300ms\n' for i in range(3))
    paths = draw(t, f'{LED}load app "add 1" every 100ms\n{parts}')
    assert "app: 3 more writes" in words_of(paths[-1]) and not calls_of(t, paths[-1:])


def test_the_end_of_an_outage_names_its_load_on_a_shared_lifeline(t):
    loads = "".join(f'load {name} "add 1" every 100ms\n' for name in "abcde")
    paths = draw(t, f"{LED}{loads}advance 200ms\ncrash n1\nadvance 1s\n")
    assert re.search(r"\bc: outage of \d+ ms ends", " ".join(map(words_of, paths)))


@pytest.mark.parametrize("kind", [[], ["--summary"]], ids=str)
def test_the_files_of_a_run_under_load_are_replaced_by_the_next(t, kind):
    formats = "--svg", "--timeline", "--plantuml", "--mermaid", "--html"
    for time in "200ms", "300ms":
        t.write("a.scenario", f'{LED}load app "add 1" every 20ms\nadvance {time}\n')
        t.wavetank("run", *formats, *kind, "a.scenario").expect(0)
        t.wavetank("docs", "a.scenario").expect(0)
