"""The playground's drafts, links and downloads in Firefox."""

import pytest
from firefox import Firefox

pytestmark = pytest.mark.release

TEXT = "$('text').value"
RESULT = "$('result').textContent"
CONTROL_V = "\ue009v\ue000"
CONTROL_Z = "\ue009z\ue000"


def test_drafts_survive_a_reload_another_tab_and_closing_the_browser(t):
    t.write("a.scenario", "cluster 3\n")
    t.wavetank("page", "--out", "page.html", "a.scenario").expect(0)
    page = "file://" + t.path("page.html")
    with Firefox(t.path("profile")) as b:
        b.open(page)
        b.wait(RESULT)
        b.type("#text", "# abcdef\nheal" + CONTROL_Z)
        b.call("WebDriver:Refresh")
        b.wait(RESULT)
        first = b.value(TEXT)
        assert "# abcdef" in first and "heal" not in first and b.value("$('unsaved').hidden")
        b.type("#text", "# one\n")
        first = b.value(TEXT)
        tab = b.call("WebDriver:NewWindow", type="tab")
        b.call("WebDriver:SwitchToWindow", handle=tab["handle"])
        b.open(page)
        b.wait(f"{RESULT} && $('drafts').children.length")
        b.click("#drafts option")
        b.type("#text", "# two\n")
        second = b.value(TEXT)
        b.wait("$('drafts').children.length === 2")
    with Firefox(t.path("profile")) as b:
        b.open(page)
        b.wait(RESULT)
        for text in second, first:
            b.click("#drafts option")
            assert b.value(TEXT) == text
            b.click("#delete")
            b.click("#menu button")
        assert b.value("$('drafts').hidden")


def test_a_link_shows_the_verdict_and_the_event_in_another_playground(t):
    t.write("a.scenario", "cluster 3\nawait leader within 5s\nexpect n1 leader or n2 leader\n")
    t.wavetank("run", "--html", "--seed", "4", "a.scenario").expect(1)
    t.wavetank("page", "--out", "page.html", "a.scenario").expect(0)
    seen = f"[{RESULT}, $('position').textContent, $('now').textContent]"
    with Firefox(t.path("profile")) as b:
        b.open("file://" + t.path("out/html/a.html"))
        b.wait(RESULT)
        b.click("[data-key=ArrowLeft]")
        sent = b.value(seen)
        b.click("#share")
        b.wait("location.hash")
        b.open("file://" + t.path("page.html") + b.value("location.hash"))
        b.wait(RESULT)
        assert b.value(seen) == sent and sent[0] == "failed"


def test_a_copied_link_and_a_download_have_the_settings_in_their_text(t):
    t.write("a.scenario", 'scenario "Seven"\ncluster 3\nseed 42\ntimeout n1\nexpect n1 candidate\n')
    t.wavetank("run", "--html", "--seed", "7", "--option", "pre_vote=on", "a.scenario").expect(1)
    t.wavetank("page", "--out", "page.html", t.write("b.scenario", "cluster 1\n")).expect(0)
    whole = t.read("a.scenario").replace("seed 42", "option pre_vote on\nseed 7")
    page = "file://" + t.path("page.html")
    with Firefox(t.path("profile")) as b:
        b.open("file://" + t.path("out/html/a.html"))
        b.wait(RESULT)
        b.click("#share")
        b.wait("$('share').textContent === 'Copied'")
        b.type("#command", CONTROL_V)
        b.wait("$('command').value.startsWith('file://')")
        link = b.value("$('command').value").split("#")[1]
        b.open(f"{page}#{link}")
        b.wait(RESULT)
        assert b.value(f"[{TEXT}, {RESULT}]") == [whole, "failed"]
        for label in "Download the scenario", "Download as SVG":
            b.click("#export")
            b.click(f"#menu [data-label='{label}']")
        assert b.downloaded("seven.scenario") == whole and "</svg>" in b.downloaded("seven.svg")
        packed = link.split("&")[0]
        b.open(f"{page}#{packed}&seed=9&bugs=vote_twice")  # as 0.15.0 wrote its links
        b.wait(RESULT)
        assert b.value(TEXT) == whole.replace("seed 7", "seed 9\nbug vote_twice")
        for length in 2, 22, len(packed) - 1:
            b.open(f"{page}#{packed[:length]}")
            b.wait(RESULT)
            assert "this link is incomplete" in b.value("$('why').textContent")
