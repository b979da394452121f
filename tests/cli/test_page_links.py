"""A link of the playground shows its sender's verdict at its sender's event."""

import json
from pathlib import Path

import pytest
from harness import ROOT
from page_outage import CUT, SHOP
from playground_page import (
    AT_REST,
    RESULT,
    act,
    close_the_browser,  # noqa: F401 (the fixture closes the shared browser)
    downloaded,
    playground,
)

pytestmark = pytest.mark.slow
SEEN = f"[{RESULT}, at, shown.events.words, selector.names()]"
SPLIT = "cluster 4\npartition n1 n2 | n3 n4\ntimeout n1\ntimeout n3\nsettle\n"
SEEDED = "cluster 3\nawait leader within 5s\nexpect n1 leader or n2 leader\n"
TEXT = "$('text').value"
OWN_SEED = "cluster 3\nseed 42\ntimeout n1\n# it fails\nexpect n1 candidate\n"
SETTINGS = ["--seed", "7", "--bug", "vote_twice", "--option", "pre_vote=on"]
OLD_SETTINGS = "seed=7&bugs=vote_twice&options=pre_vote%3Don"  # as 0.15.0 wrote them
WHOLE = OWN_SEED.replace("seed 42", "option pre_vote on\nseed 7\nbug vote_twice")
OTHER = "cluster 3\nelect n1\nisolate n3\ntimeout n3\nexpect n3 candidate term 2\n"
TIMEOUT = "cluster 3\ntimeout n1\nexpect n1 candidate\nexpect n1 term 1\n"


def copy_link(b):
    b.value("navigator.clipboard.writeText = async text => { window.copied = text; }")
    b.click("#share")
    b.wait("!!window.copied")
    return "#" + b.value("copied").split("#")[1]


def show(t, b, page, link=""):
    b.open(t.path(page), link)
    b.wait(f"{RESULT} && !busy && !selector.wishes.length")


@pytest.mark.parametrize(
    ("text", "options"),
    [
        (SPLIT, ["--bug", "half_is_quorum"]),
        (SEEDED, ["--seed", "4"]),
        (SEEDED.replace("\n", "\nseed 1\n", 1), ["--seed", "4"]),
        (TIMEOUT, ["--keep-going", "--option", "pre_vote=on"]),
    ],
    ids=["bug", "seed", "replaced seed", "option"],
)
def test_a_link_and_a_draft_have_the_settings_of_their_run(t, text, options):
    b = playground(t, "cluster 1\n")
    t.scenario("a.scenario", text)
    t.wavetank("run", "--out", "good", "a.scenario").expect(0)
    t.wavetank("run", "--out", "bad", *options, "a.scenario").expect(1)
    traces = [f"{name}/json/a.trace.jsonl" for name in ("good", "bad")]
    t.wavetank("page", "--out", "both.html", *traces).expect(0)
    t.wavetank("page", "--out", "bad.html", traces[1]).expect(0)
    for place, other in (0, "bad.html"), (1, "page.html"):
        show(t, b, "both.html")
        b.value(f"choose({place}).then(() => go(2))")
        seen, link = b.value(SEEN), copy_link(b)
        assert (seen[0] == "passed") == (place == 0)
        for page in "both.html", other:
            show(t, b, page, link)
            assert b.value(SEEN) == seen
    b.value("$('text').focus(); $('text').setSelectionRange(1e6, 1e6)")
    b.type("# edited")
    show(t, b, "page.html")
    b.value("choose(drafts.list()[0].key)")
    b.wait(AT_REST)
    events = b.value("shown.events.words")
    if "--keep-going" in options:  # no line means that, so it ends with the first edit
        assert 2 < len(events) < len(seen[2]) and b.value(RESULT) == "failed"
    else:
        assert events == seen[2]
    show(t, b, "bad.html", "#" + b.value(f"linkOf({json.dumps(t.read('a.scenario'))})"))
    assert b.value(RESULT) == seen[0], "a link of 0.14.0 has only the text"
    b.click("#tab_ring")
    act(b, "#new", "3 nodes")
    assert b.value("[shown.bugs, shown.seed, shown.overrides ?? []]") == [[], "1", []]
    assert not b.problems


def test_a_link_has_the_event_inside_an_outage(t):
    b = playground(t, CUT)
    b.click(SHOP)
    b.wait("!!selector.excerpt")
    b.value("go(at + 40)")
    seen = b.value(SEEN)
    show(t, b, "page.html", copy_link(b))
    assert b.value(SEEN) == seen and not b.problems


def test_a_page_without_the_recording_shows_no_other_run(t):
    b = playground(t, "cluster 1\n")
    recording = f"{ROOT}/docs/examples/recording.trace.jsonl"
    t.wavetank("page", "--out", "recording.html", recording).expect(0)
    show(t, b, "recording.html")
    b.value("go(3)")
    link = copy_link(b)
    show(t, b, "recording.html", link)
    assert b.value("at") == 3
    show(t, b, "page.html", link)
    assert b.value(RESULT) == "cannot open" and not b.problems


def stored_run_with_settings(t):
    b = playground(t, "cluster 1\n")
    t.write("own.scenario", OWN_SEED)
    t.wavetank("run", *SETTINGS, "own.scenario").expect(1)
    t.wavetank("page", "--out", "trace.html", "out/json/own.trace.jsonl").expect(0)
    show(t, b, "trace.html")
    return b


@pytest.mark.parametrize("source", ["trace", "its link", "link", "old link", "old draft"])
def test_the_text_in_the_editor_is_the_whole_run(t, source):
    b = stored_run_with_settings(t)
    events = b.value("shown.events.words.slice(1)")  # the first has the file's name
    if source in ("its link", "link"):
        show(t, b, "page.html" if source == "link" else "trace.html", copy_link(b))
    elif source == "old link":
        show(t, b, "page.html", f"#{b.value(f'linkOf({OWN_SEED!r})')}&{OLD_SETTINGS}&at=3")
        assert b.value("at") == 3
    elif source == "old draft":
        old = json.dumps({"text": OWN_SEED, "settings": OLD_SETTINGS, "savedAt": 1})
        b.value(f"localStorage['wavetank.draft.1'] = {json.dumps(old)}")
        show(t, b, "page.html")
        b.value("choose(drafts.list()[0].key)")
        b.wait(AT_REST)
    assert b.value(TEXT) == WHOLE and b.value("shown.events.words.slice(1)") == events
    assert t.read(downloaded(t, b, "Download the scenario", ".scenario")) == WHOLE
    act(b, "#plant", "vote_twice")
    assert b.value("[shown.bugs, shown.seed]") == [[], "7"]
    b.value("$('text').focus(); $('text').select()")
    b.type(OTHER)
    b.wait(AT_REST)
    assert b.value(f"[{RESULT}, shown.seed]") == ["passed", "1"]
    b.wait("history.state.keptAt")  # the address has the text
    b.load("Page.reload")
    b.wait(RESULT)
    assert b.value(f"[{RESULT}, {TEXT}, drafts.list().length]") == ["passed", OTHER, 1]
    assert not b.problems


def test_a_stored_run_keeps_the_line_numbers_of_its_report(t):
    b = stored_run_with_settings(t)
    numbers = "[...$('colours').children].map(row => row.dataset.number).join('')"
    assert b.value(numbers) == "1+++3456"
    assert b.value("$('remarks').textContent").startswith("line 5: expected n1 candidate")
    failed = "document.querySelector('.row.here:has(.mark.bad)').textContent"
    assert b.value(failed).startswith("expect n1 candidate")
    assert "pre_candidate" in b.value("$('colours').children[4].textContent")
    b.click("#tab_ring")
    act(b, "server 2", "crash")
    assert b.value(TEXT) == WHOLE.replace("expect", "crash n3\nexpect")
    assert b.value(numbers) == "123456789"


def test_a_link_that_was_cut_short_says_so(t):
    b = stored_run_with_settings(t)
    packed = "#" + b.value(f"linkOf({OWN_SEED!r})")
    cut = [packed[:n] for n in (2, 3, 4, 21, 22, 23, 24, -1)]
    for link in [*cut, f"{packed}&{OLD_SETTINGS[:-8]}", "#seed=&sto", "#seed=&stored=1"]:
        show(t, b, "page.html", link)
        assert b.value("$('status').innerText").startswith("cannot open this link is incomplete")
    b.value("choose(0)")
    b.wait(f"{RESULT} === 'passed' && !$('scenario').hidden")


def test_a_link_of_release_0_16_opens_at_its_event(t):
    frozen = Path(ROOT, "tests/compat/frozen/90d6c579")
    b = playground(t, "cluster 1\n")
    show(t, b, "page.html", (frozen / "link.txt").read_text("ascii").strip())
    assert b.value(TEXT) == (frozen / "stale.scenario").read_text("utf-8")
    assert b.value(RESULT) == "violation"
    assert b.value("at") == 40
