"""A link of the playground shows its sender's verdict at its sender's event."""

import pytest
from harness import ROOT
from page_outage import CUT, SHOP
from playground_page import (
    AT_REST,
    RESULT,
    act,
    close_the_browser,  # noqa: F401 (the fixture closes the shared browser)
    playground,
)

pytestmark = pytest.mark.slow
SEEN = f"[{RESULT}, at, shown.events.words, selector.names()]"
SPLIT = "cluster 4\npartition n1 n2 | n3 n4\ntimeout n1\ntimeout n3\nsettle\n"
SEEDED = "cluster 3\nawait leader within 5s\nexpect n1 leader or n2 leader\n"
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
    assert b.value("shown.events.words") == seen[2]
    show(t, b, "bad.html", "#" + b.value("linkOf(subject.text.replace('# edited', ''))"))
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
