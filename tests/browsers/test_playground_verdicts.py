"""In Chromium and in Firefox, a page says what the command line says."""

import json
import re
from pathlib import Path

import browser
import pytest
from firefox import Firefox
from harness import ROOT, needs_bugs
from playground_page import needs_wasm

REFUSED = 'cluster 3\nelect n1\npropose n2 "add 1"\nsettle\nexpect n1 leader\n'
RESULT, WHY, TEXT = "$('result').textContent", "$('why').textContent", "$('text').value"
CARET_LINE = f"{TEXT}.slice(0, $('text').selectionStart).split('\\n').length"
EVENT = "+$('slider').value"


class Page:
    """What both browsers can do.  Firefox shows a script only the document."""

    def __init__(self, driver):
        self.driver = driver
        self.value, self.wait, self.click = driver.value, driver.wait, driver.click
        self.is_firefox = isinstance(driver, Firefox)

    def open(self, path):
        self.driver.open("file://" * self.is_firefox + path)
        self.wait_for_run()

    def reload(self):
        self.open(self.value("location.pathname + location.hash"))

    def wait_for_run(self):
        self.wait(f"{RESULT} && $('outdated').hidden")

    def press(self, *keys):
        if not self.is_firefox:
            self.driver.press(*keys)
            return
        codes = [{"ArrowLeft": "\ue012", "Enter": "\ue007"}.get(key, key) for key in keys]
        strokes = [{"type": kind, "value": x} for x in codes for kind in ("keyDown", "keyUp")]
        keyboard = {"type": "key", "id": "keyboard", "actions": strokes}
        self.driver.call("WebDriver:PerformActions", actions=[keyboard])

    def write(self, text, start=0, end=10**6):
        """Replaces a part of the text, and leaves the editor.  Returns the verdict."""
        self.value(
            f"$('text').focus(), $('text').setSelectionRange({start}, {end}), "
            f"document.execCommand('insertText', false, {json.dumps(text)}), $('main').focus()"
        )
        self.wait_for_run()
        return self.value(RESULT)

    def answer(self, lines):
        before, behind = re.split("(?s)(?<=# your lines\n).*(?=\n# end of)", self.value(TEXT))
        end = len(self.value(TEXT)) - len(behind)
        return self.write(lines.replace("; ", "\n"), len(before), end)


@pytest.fixture(
    scope="module",
    params=[
        pytest.param("Chromium", marks=pytest.mark.slow),
        pytest.param("Firefox", marks=pytest.mark.release),
    ],
)
def page(request, tmp_path_factory):
    needs_wasm()
    profile = str(tmp_path_factory.mktemp("profile"))
    if request.param == "Firefox":
        with Firefox(profile) as driver:
            driver.call("WebDriver:SetWindowRect", width=1280, height=800)
            yield Page(driver)
    elif browser.find():
        with browser.Browser(profile) as driver:
            driver.size(1280, 800)
            yield Page(driver)
    else:
        pytest.skip("Chromium is not installed")


def open_playground(t, page, *paths):
    t.wavetank("page", "--out", "page.html", *paths).expect(0)
    page.open(t.path("page.html"))


def exercise(number):
    return str(next(Path(ROOT, "docs/exercises").glob(f"{number:02}_*.scenario")))


def why_of_run(t, name):
    return json.loads(t.lines(f"out/json/{name}.trace.jsonl")[-1])["why"]


def test_a_line_without_an_effect_fails_and_the_ring_goes_on(t, page):
    t.wavetank("run", t.write("a.scenario", REFUSED)).expect(1)
    open_playground(t, page, "a.scenario")
    assert page.value(f"[{RESULT}, {WHY}]") == ["failed", why_of_run(t, "a")]
    assert page.write(REFUSED.replace("cluster 3", "with cluster 3 5")) == "failed"
    held = "cluster 3\nelect n1\nhold n1 -> n2\n"
    assert page.write(held) == "failed" and page.value(WHY).startswith("line 3: ")
    assert "Why it waits" not in page.value("$('main').textContent")
    page.click("#tab_ring")
    page.click("[data-write^=advance]")
    page.wait(f"{RESULT} == 'passed'")
    assert page.value(TEXT) == held + "advance 100ms\n"


@pytest.mark.parametrize("command", ["run", "render"])
def test_a_stored_run_opens_at_its_idle_line(t, page, command):
    printed = t.wavetank("run", "--html", "--verbose", t.write("a.scenario", REFUSED)).expect(1).out
    if command == "render":
        t.wavetank("render", "--html", "out/json/a.trace.jsonl").expect(0)
    page.open(t.path("out/html/a.html"))
    assert page.value(CARET_LINE) == 3
    assert page.value("$('reason_text').textContent").startswith(why_of_run(t, "a"))
    assert "Why it waits" not in page.value("$('main').textContent + $('above').textContent")
    if command == "run":
        report = page.value("$('report').textContent")
        assert "a.scenario:3:" in report and report in printed
    assert page.write("#", 10**6) == "failed"


def test_the_stored_run_of_a_library_comes_back_with_its_text(t, page):
    plugin = Path(ROOT, "build/engines/etcd.so")
    if not plugin.exists():
        pytest.skip("the engine etcd is not built")
    t.write("a.scenario", "cluster 3\nelect n1\nexpect n2 commit 0\n")
    t.wavetank("run", "--html", "--engine", str(plugin), "a.scenario").expect(1)
    page.open(t.path("out/html/a.html"))
    assert page.write("#", 10**6) == "passed" and "built-in Raft" in page.value(WHY)
    page.press("u")
    page.wait("location.hash.includes('stored=')")
    for _ in range(2):
        assert page.value(f"[{RESULT}, {WHY}]") == ["failed", why_of_run(t, "a")]
        page.reload()
    page.value("$('command').focus(), $('command').value = 'print n1'")
    page.press("Enter")
    page.wait("!$('reply').hidden")
    assert "wavetank replay --step a.trace.jsonl" in page.value("$('reply').textContent")


def test_c_takes_the_steps_of_the_terminal(t, page):
    cut_off = 'cluster 3\nelect n3\npartition n3 | n1 n2\nelect n1\npropose n1 "add 5"\nsettle\n'
    t.wavetank("run", t.write("a.scenario", cut_off + "heal\nexpect n3 follower\n")).expect(1)
    shown = t.wavetank("replay", "--step", "out/json/a.trace.jsonl", stdin="f\n" + "c\n" * 6).out
    steps = [int(x) for x in re.findall(r"(?m)^event (\d+) of", shown)][-7:]
    steps = list(dict.fromkeys(steps))
    assert len(steps) >= 3
    for source in ("a.scenario", "out/json/a.trace.jsonl"):
        open_playground(t, page, source)
        page.value("$('main').focus()")
        page.press("F")
        for event in steps[1:]:
            page.press("c")
            page.wait(f"{EVENT} == {event}")
        assert "partition" in page.value("$('now').textContent")
        page.press("F", "c", "c", "b")  # faster than the answers come
        page.wait(f"{EVENT} == {steps[1]}")


@pytest.mark.parametrize(
    ("number", "answer", "verdict"),
    [
        (2, 'timeout n1; timeout n2; timeout n3; settle; section "Result"', "solved"),
        (2, 'timeout n1; timeout n2; timeout n3; drop all; section "x"; timeout n1', None),
        (3, 'propose n1 "add 5"; converge; figure "Result"', "solved"),
        (8, 'restart n1; elect n2; crash n1; section "x"; propose n2 "add 1"; converge', None),
        (9, 'partition n1 n2 | n3 n4; elect n1; section "Other side"; elect n3', "solved"),
    ],
)
def test_a_section_in_an_answer_changes_no_verdict(t, page, number, answer, verdict):
    needs_bugs(t)
    open_playground(t, page, exercise(number))
    assert page.answer(answer) == (verdict or "not solved yet")


def test_an_unsafe_step_is_named_by_its_own_line(t, page):
    needs_bugs(t)
    open_playground(t, page, exercise(9))
    page.answer("elect n1; elect n2")
    line = page.value(TEXT).splitlines().index("elect n1") + 1
    assert page.value(WHY).endswith(f"the violation in line {line}")
    assert page.value("$('report').textContent").startswith(f"In line {line}, ")


def test_the_lesson_of_an_exercise_fits_the_editor(t, page):
    open_playground(t, page, exercise(1))
    edge = "x => x.getBoundingClientRect().right"
    rights = page.value(f"[...document.querySelectorAll('#colours .comment')].map({edge})")
    assert max(rights) <= page.value("$('edit').clientWidth")


def test_the_keys_step_through_a_scenario_that_was_chosen(t, page):
    texts = {name: f"cluster 3\nelect {name}\n" for name in ("n1", "n2")}
    open_playground(t, page, *(t.write(f"{name}.scenario", x) for name, x in texts.items()))
    page.value(
        "$('documents').focus(), $('documents').value = 1, "
        "$('documents').dispatchEvent(new Event('change'))"
    )
    page.wait(f"{RESULT} && {TEXT}.includes('n2')")
    last = page.value(EVENT)
    page.press("ArrowLeft")
    assert page.value(EVENT) == last - 1
    page.value("$('documents').focus()")
    page.press("k")
    assert page.value(EVENT) < last - 1 and page.value(TEXT) == texts["n2"]


def test_a_text_with_a_mistake_exports_no_earlier_diagram(t, page):
    open_playground(t, page, t.write("a.scenario", "cluster 3\nelect n1\n"))
    assert page.write("cluster 3\nelct n2\n") == "mistakes"
    page.click("#export")
    offered = page.value("[...$('menu').querySelectorAll('button')].map(x => x.dataset.label)")
    assert offered == ["Download the scenario"] and "a mistake" in page.value("$('menu').innerText")


@pytest.mark.release
def test_a_measurement_names_the_limit_of_memory(t, page):
    endless = 'cluster 3\nelect n1\nload "add 1" every 1ms\nadvance 100h\n'
    open_playground(t, page, t.write("a.scenario", endless))
    page.click("#measure")
    page.wait("$('measures').innerText.includes('1 GiB of memory')")
