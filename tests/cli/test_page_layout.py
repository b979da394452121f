"""The room that the web page gives to a stored run's diagram, and where that run opens."""

import re
import statistics

import pytest
from harness import ROOT
from page_outage import CUT, SHOP
from playground_page import (
    RESULT,
    close_the_browser,  # noqa: F401 (the fixture closes the shared browser)
    needs_wasm,
    playground,
    window,
)

pytestmark = pytest.mark.slow
FIVE = CUT.replace("cluster 3", "cluster 5").replace(
    "load audit", 'load batch "add 2" every 200ms\nload audit'
)
TEXT_SIZES = """[...$('pictures').querySelectorAll('text')].map(
    e => parseFloat(getComputedStyle(e).fontSize) * e.getScreenCTM().a)"""


def on_a_laptop(t, text):
    needs_wasm()
    b = window()
    t.write("a.scenario", text)
    report = t.wavetank("run", "--html", "a.scenario").expect(1).out
    b.size(1366, 768)
    b.open(t.path("out/html/a.html"))
    b.wait("!!shown")
    return b, report


def test_the_diagram_of_an_outage_gets_the_window(t):
    b, report = on_a_laptop(t, FIVE)
    outage = int(re.search(r"--at (\d+)", report)[1])
    assert b.value("at") == outage
    b.press("F")
    assert b.value("at") > outage
    b.press("f")
    assert b.value("at") == outage
    b.click(SHOP)
    b.wait("!!selector.excerpt")
    assert b.value("$('main').clientWidth * $('main').clientHeight") >= 0.55 * 1366 * 768
    assert statistics.median(b.value(TEXT_SIZES)) >= 11
    b.value("$('main').scrollTop = 250")
    b.wait("!$('names').hidden && /shop/.test($('names').textContent)")
    assert "n1n2n3n4n5" in b.value("$('names').textContent")


def test_an_event_without_a_row_shows_the_next_row(t):
    text = 'cluster 5\noption network tcp\npreset elected n1\nload a "add 1" every 100ms\n'
    b, _ = on_a_laptop(t, text + "advance 1s\nisolate n1\nadvance 3s\nexpect outage at most 1ms\n")
    stall = "shown.events.words.findIndex((x, i) => /stall/.test(x) && !moments[i])"
    assert b.value(f"shown.fault = {stall} + 1")
    b.press("End")
    bottom = b.value("$('main').scrollTop")
    b.press("f")
    assert 0 < b.value("$('main').scrollTop") < bottom - 200


def test_a_violation_opens_at_its_guilty_step(t):
    with open(f"{ROOT}/scenarios/bugs/snapshot_ack_early.scenario", encoding="utf-8") as file:
        b, _ = on_a_laptop(t, re.sub(r"(?m)^ *expect violation.*", "", file.read()))
    assert b.value("at === shown.fault && at < failureBehind(0)")


@pytest.mark.parametrize(
    ("panel", "key", "arrow"),
    [("left", "E", "ArrowRight"), ("help", "H", "ArrowUp"), ("nodes", "T", "ArrowUp")],
)
def test_a_panel_is_resized_and_folded(t, panel, key, arrow):
    b = playground(t, "cluster 3\nelect n1\n")
    b.wait(f"{RESULT} === 'passed' && commands.length && !!$('help').textContent")
    size = f"panels.{panel}.size()"
    b.value(f"panels.{panel}.resize(100); $('{panel}_edge').focus()")
    b.press(arrow)
    assert b.value(size) == 140
    b.press("Enter")
    assert b.value(size) == 0
    b.press(key)
    assert b.value(size) == 140
    b.click(f"#{panel}_edge")
    b.wait(f"{size} === 0")


def test_a_verdict_is_outdated_until_the_next_one_arrives(t):
    b, _ = on_a_laptop(t, CUT)
    assert b.value("$('outdated').hidden")
    edit = "$('text').value = 'cluster 3'; $('text').dispatchEvent(new Event('input'))"
    assert "outdated: failed" in b.value(f"{edit}; $('status').innerText")
    b.wait(f"{RESULT} === 'passed' && $('outdated').hidden")


@pytest.mark.parametrize("name", ["split", "two_sides"])
def test_a_diagram_fits_a_laptop_with_legible_text(t, name):
    with open(f"{ROOT}/docs/examples/{name}.scenario", encoding="utf-8") as file:
        b = playground(t, file.read())
    b.size(1280, 800)
    b.wait("shownJob.width === widthOfPictures()")
    if name == "two_sides":
        b.click('[aria-label^="outage of"]')
        b.wait("!!selector.excerpt")
    b.value("go(at)")
    assert min(b.value(TEXT_SIZES)) > 10.99
    assert b.value("$('pictures').scrollWidth <= $('pictures').clientWidth")
    assert b.value("$('main').clientHeight") > 320


def readme_scenario():
    with open(f"{ROOT}/README.md", encoding="utf-8") as file:
        return re.search(r"```scenario\n(.*?)```", file.read(), re.S)[1]


@pytest.mark.parametrize(
    ("right", "wrong"),
    [
        ("n3 follower", "n3 folower"),
        ("pause n2", "pause n7"),
        ("partition n3 | n1 n2", "partition n3 | n1"),
        ("  heal", "  haelth"),
        ("deliver n1 -> n2", "deliver n1 n2 n3"),
        ("as five\n", "as five\n  hold InstallSnapshot\n"),  # a line without effect
    ],
)
def test_a_mistake_and_its_hint_are_read_without_scrolling(t, right, wrong):
    b = playground(t, "cluster 1\n")
    b.size(1280, 800)
    text = readme_scenario().replace(right, wrong)
    done = t.wavetank("run", t.write("wrong.scenario", text))
    problem, hint = re.search(r"error: (.*)\n(?:.*\|.*\n)+ += (.*)", done.out + done.err).groups()
    b.value(f"$('text').focus(); replaceText({text!r})")
    b.wait("!$('remarks').hidden")
    shown = b.value("$('remarks').innerText")
    assert problem in shown and hint.split("'wavetank help")[0] in shown
    assert b.value("""(x => x.scrollWidth <= x.clientWidth && x.scrollHeight <= x.clientHeight &&
        x.getBoundingClientRect().bottom <= innerHeight)($('remarks'))""")
    b.value("putCaret(1)")
    b.click("#remarks button")
    assert shown.startswith(f"line {b.value('caret().line')}: ")


def test_the_line_numbers_stay_while_one_types(t):
    b = playground(t, "cluster 1\n")
    b.size(1280, 800)
    b.value("$('text').focus(); $('text').select()")
    first, *others = readme_scenario().splitlines()[:6]
    b.press(*first)
    assert b.value("$('edit').scrollLeft") > 44, "the line fits"
    assert b.value("getComputedStyle($('colours').firstChild, '::before').position") == "sticky"
    for line in others:
        b.press("Enter")
        assert b.value("$('edit').scrollLeft") == 0
        b.type(line)
