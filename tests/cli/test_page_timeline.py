"""The timeline of the web page, and what it selects, by clicks and keys in a browser."""

import json
import os
import re
import shutil
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT
from page_data import data_of
from page_outage import CUT, SHOP
from playground_page import (
    RESULT,
    act,
    ask,
    close_the_browser,  # noqa: F401 (the fixture closes the shared browser)
    downloaded,
    needs_wasm,
    playground,
    window,
)

REASON = "$('reason').innerText"
PICTURES = "boxes.map(box => box.svg).join('')"
SMALLEST_TEXT = """(() => {
    const walk = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    const sizes = [];
    while (walk.nextNode()) {
        const e = walk.currentNode.parentElement;
        if (walk.currentNode.data.trim() && e.getClientRects().length)
            sizes.push(parseFloat(getComputedStyle(e).fontSize) * (e.getScreenCTM?.().a ?? 1));
    }
    return Math.min(...sizes); })()"""


def stored(t, *options, is_read_only=False, width=1500):
    """The page of a run's trace. A program that was copied alone finds no WebAssembly."""
    if not is_read_only:
        needs_wasm()
    b = window()
    t.write("a.scenario", CUT)
    program = shutil.copy(PROGRAM, t.path("alone")) if is_read_only else PROGRAM
    t.wavetank("run", "--html", *options, "a.scenario", program=program).expect(1)
    b.size(width, 900, narrow=width < 500)
    b.open(t.path("out/html/a.html"))
    b.wait("!!shown")
    assert b.value("!module") == is_read_only
    return b


def point(b, us):
    """Where this time is on the axis."""
    box = b.value("timeline.track.getBoundingClientRect().toJSON()")
    return {"x": box["x"] + box["width"] * us / b.value("shown.course.to_us"), "y": box["y"] + 5}


def drag(b, from_us, to_us):
    steps = ("mousePressed", from_us), ("mouseMoved", to_us), ("mouseReleased", to_us)
    for kind, us in steps:
        b.call("Input.dispatchMouseEvent", type=kind, button="left", clickCount=1, **point(b, us))


def now_us(b):
    """The time of the current event, at which the cursor must stand."""
    us = b.value("shown.events.at_us[at - 1]")
    cursor = b.value("timeline.cursor.getBoundingClientRect().x") + 1
    assert abs(cursor - point(b, us)["x"]) < 1.5
    return us


def test_the_lanes_hold_what_the_trace_says(t):
    t.write("a.scenario", CUT)
    t.wavetank("run", "--html", "a.scenario").expect(1)
    course = data_of(t.read("out/html/a.html"))["documents"][0]["course"]
    events = [json.loads(line) for line in t.lines("out/json/a.trace.jsonl")[1:-1]]
    times = {e.get("text"): e["at_us"] for e in events if e["kind"] == "command"}
    bars = {lane["name"]: lane["bars"] for lane in course["lanes"]}
    assert [*bars] == ["faults", "leader", "shop", "audit"]
    assert bars["faults"][0][:3] == [times["isolate n1"], times["heal"], "isolate n1"]
    elected = [e["at_us"] for e in events if e["kind"] == "role" and e["to"] == "leader"]
    assert [bar[0] for bar in bars["leader"]] == elected
    assert [int(us) for us in events[-1]["wanted"][1:]] in [bar[:2] for bar in bars["shop"]]
    t.write("a.scenario", "cluster 3\nelect n1\n")
    t.wavetank("run", "--html", "a.scenario").expect(0)
    assert "course" not in data_of(t.read("out/html/a.html"))["documents"][0]


@pytest.mark.slow
def test_the_cursor_follows_clicks_keys_the_slider_and_the_debugger(t):
    b = stored(t)
    drag(b, 1_000_000, 1_000_000)
    assert 950_000 < now_us(b) < 1_005_000
    b.press("ArrowRight", "ArrowRight", "ArrowRight", modifiers=8)
    assert 1_030_000 < now_us(b) < 1_150_000
    b.press("Home")
    assert now_us(b) == 0
    b.click("#slider")
    assert now_us(b) > 0
    b.wait("!busy")
    ask(b, "goto 700ms")
    assert 650_000 < now_us(b) < 750_000 and not b.problems


def drawn_events(svg):
    return {int(seq) for seq in re.findall(r'<g data-seq="(\d+)"(?! data-from)', svg)}


def use_selections(t, b):
    """An outage, a request in it, its export and its link, the way back, and an interval."""
    whole = b.value(PICTURES)
    b.click(SHOP)
    b.wait("!!selector.excerpt")
    assert b.value(REASON).startswith("The outage") and "line 7" in b.value(REASON)
    assert now_us(b) == b.value("selector.part.from_us")
    assert 'data-load="shop"' in b.value(PICTURES) != whole
    assert not b.value("document.querySelector('#pictures [data-from][data-load=audit]')")
    b.click("#pictures [data-from][data-load=shop] .reach")
    b.wait("!!selector.request")
    assert b.value(REASON).startswith("The request") and "of shop" in b.value(REASON)
    marked = b.value("[...document.querySelectorAll('.path')].map(g => g.dataset.load ?? 'nodes')")
    assert {*marked} == {"shop", "nodes"}
    assert len(marked) < b.value("document.querySelectorAll('#pictures [data-from]').length")
    saved = Path(downloaded(t, b, "Download as SVG", ".svg")).read_text("utf-8")
    assert drawn_events(saved) == drawn_events(b.value(PICTURES)) and "Expectation" not in saved
    b.value("navigator.clipboard.writeText = async text => { window.copied = text; }")
    act(b, "#export", "Copy as Mermaid")
    assert "add 1" in b.value("copied")
    assert "Expectation" not in b.value("copied")
    before = [b.value(x) for x in (REASON, PICTURES, "shown.engine")]
    b.click("#share")
    b.wait("copied.includes('&outage=')")
    path, link = b.value("copied").removeprefix("file://").split("#")
    b.open(path, "#" + link)
    b.wait("!!selector.request")
    assert [b.value(x) for x in (REASON, PICTURES, "shown.engine")] == before
    b.press("w")
    assert b.value(PICTURES) == whole and b.value(REASON).startswith("Why it failed")
    drag(b, 1_700_000, 1_600_000)
    b.wait("!!selector.excerpt")
    assert 1_595_000 < b.value("selector.part.from_us") < b.value("selector.part.to_us") < 1_705_000
    assert b.value(PICTURES) != whole and not b.problems


@pytest.mark.slow
def test_the_playground_selects_outages_requests_and_intervals(t):
    use_selections(t, playground(t, CUT))


@pytest.mark.slow
def test_so_does_the_page_of_a_library(t):
    plugin = os.path.join(ROOT, "build", "engines", "etcd.so")
    if not os.path.exists(plugin):
        pytest.skip("the engine etcd is not built")
    b = stored(t, "--engine", plugin)
    b.prefers("dark")
    b.wait("!busy && !waiting")  # stored pictures that are too wide are drawn again
    use_selections(t, b)
    assert b.value("shown.engine").startswith("etcd")


@pytest.mark.slow
def test_keys_select_all_of_it(t):
    b = stored(t)
    b.value(f"document.querySelector('{SHOP}').focus()")
    b.press("Enter")
    b.wait("selector.part?.name.includes('shop')")
    first = b.value("selector.part.what")
    b.press("o")
    b.wait(f"selector.part.what != '{first}'")
    b.press("O")
    b.wait(f"selector.part.what == '{first}'")
    b.press("w", "Home", "q")
    b.wait("!!selector.request")
    assert not b.value("selector.excerpt"), "the whole diagram has the first request"
    b.press("End", "Q")
    b.wait("!!selector.excerpt && !!document.querySelector('.path')")  # a band only counts this one
    b.press("w", "Home", "m", "ArrowRight", "ArrowRight", "m")
    b.wait("selector.part?.what == 'events=1-3'")
    b.value("selector.want({ what: 'outage=99' })")
    b.wait("$('notice').textContent.includes('no such outage')")
    assert not b.problems


@pytest.mark.slow
def test_a_selection_survives_the_loss_of_the_worker(t):
    b = playground(t, CUT)
    b.value("restartWorker(); selector.wantEvents(100, 200)")
    b.wait("selector.part?.what == 'events=100-200'")
    drawn = drawn_events(b.value(PICTURES))
    assert 100 <= min(drawn) < max(drawn) <= 200


@pytest.mark.slow
def test_a_read_only_page_has_the_cursor_the_clicks_and_the_outages(t):
    b = stored(t, is_read_only=True)
    b.click(SHOP)
    assert b.value(REASON).startswith("The outage") and b.value("selector.excerpt.pictures.length")
    drag(b, 1_000_000, 1_000_000)
    assert 950_000 < now_us(b) < 1_005_000
    drag(b, 1_600_000, 1_700_000)
    assert "read-only" in b.value("$('notice').textContent") and not b.problems


@pytest.mark.slow
@pytest.mark.parametrize("is_read_only", [True, False])
def test_a_phone_keeps_text_legible(t, is_read_only):
    b = stored(t, is_read_only=is_read_only, width=390)
    b.wait("!module || !busy")
    assert b.value(SMALLEST_TEXT) > 10.99
    b.click(SHOP)
    b.wait("!!selector.excerpt")
    assert b.value("$('pictures').scrollWidth > 400") == is_read_only
    for tab in ("diagram", "timeline", "ring", "logs"):
        b.click(f"#tab_{tab}")
        assert b.value(SMALLEST_TEXT) > 10.99, tab
        assert b.value("document.scrollingElement.scrollWidth") <= 390


@pytest.mark.slow
@pytest.mark.parametrize(
    "stop",
    [
        "waiting = { ...shownJob, id: ++id, msMax: 0 }; runNext()",
        "giveUp({ ...shownJob, id: ++id, eventsMax: 2000 })",
    ],
)
def test_a_run_that_is_stopped_for_time_shows_what_it_has(t, stop):
    b = playground(t, CUT)
    b.wait("!busy")
    whole = b.value("shown.events.words.length")
    b.value(stop)
    b.wait("$('why').textContent.includes('takes too long')")
    assert b.value(RESULT) == "stopped" and 0 < b.value("shown.events.words.length") < whole
    assert "cut short" in b.value(PICTURES) and not b.problems


@pytest.mark.slow
def test_a_narrower_window_keeps_the_selection_of_a_typed_run(t):
    b = playground(t, CUT)
    b.wait("!busy")
    b.click(SHOP)
    b.wait("!!selector.part")
    wide = b.value(PICTURES)
    b.size(390, 800, narrow=True)
    b.wait(f"!busy && !!selector.part && {PICTURES} !== {json.dumps(wide)}")
    assert "shop" in b.value("selector.part.name")


@pytest.mark.slow
def test_the_playground_exports_the_figure(t):
    text = 'cluster 3\npreset elected n1\nfigure "A write"\nhide AppendEntriesReply\n'
    b = playground(t, text + 'propose n1 "add 1"\nnote n2 "It copies."\nsettle\n')
    b.wait("!busy")
    assert "Not drawn" not in b.value(PICTURES) and "client asks" in b.value(PICTURES)
    picture = Path(downloaded(t, b, "Download as SVG", ".svg")).read_text("utf-8")
    for exported in picture, b.value("shown.plantuml[1]"), b.value("shown.mermaid[1]"):
        assert "Not drawn: 2 AppendEntriesReply" in exported and "It copies." in exported
        assert "client asks" not in exported
    assert not b.problems


@pytest.mark.slow
def test_the_download_is_the_figure(t):
    text = 'cluster 3\nfigure "An election"\nhide AppendEntriesReply\nelect n1\n'
    t.wavetank("run", "--html", t.write("a.scenario", text)).expect(0)
    b = window()
    b.open(t.path("out/html/a.html"))
    b.wait("!!shown")
    assert "Not drawn" not in b.value("shown.pictures.join('')")
    picture = Path(downloaded(t, b, "Download as SVG", ".svg")).read_text("utf-8")
    assert "Not drawn: 2 AppendEntriesReply" in picture and not b.problems


@pytest.mark.slow
def test_the_bars_of_two_leaders_do_not_cover_each_other(t):
    b = window()
    t.write("a.scenario", 'cluster 3\nelect n1\nload "add 1" every 100ms\nisolate n1\nadvance 2s\n')
    t.wavetank("run", "--html", "a.scenario").expect(0)
    b.open(t.path("out/html/a.html"))
    b.wait("!!shown")
    tops = b.value(
        "[...document.querySelectorAll('.leader > .bar')].map(x => x.getBoundingClientRect().top)"
    )
    assert len(tops) == 2 and tops[1] - tops[0] >= 15, tops
