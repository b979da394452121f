"""The playground keeps what was written, and takes changes back in one history."""

import json

import browser
import pytest
from harness import ROOT
from playground_page import (
    AT_REST,
    RESULT,
    act,
    ask,
    close_the_browser,  # noqa: F401 (the fixture closes the shared browser)
    playground,
)

pytestmark = pytest.mark.slow
TEXT = "$('text').value"
NOTICE = "$('notice').textContent"
STORED = "drafts.list().map(d => d.text)"
MINE = 'scenario "Mine"\ncluster 3\nelect n1\n'
FILL_STORAGE = "for (let n = 1 << 23; n; n >>= 1) withStorage(s => s.setItem(n, 'x'.repeat(n)))"
CONTROL, SHIFT = 2, 8


def choose(b, label):
    options = "[...$('documents').options].filter(o => !o.hidden)"
    b.value(
        f"$('documents').value = {options}.find(o => o.text.startsWith({label!r})).value;"
        "$('documents').onchange()"
    )
    b.wait(RESULT)


def paste_over_all(b, text):
    b.value("$('text').focus(); $('text').select()")
    b.type(text)


def reload(b):
    b.load("Page.reload")
    b.wait(RESULT)


def test_a_draft_survives_each_way_of_leaving_it(t):
    b = playground(t)
    link = b.value("linkOf('cluster 1')")
    paste_over_all(b, MINE)
    ways = [
        lambda: choose(b, "3. The first write"),
        lambda: (b.click("#tab_ring"), act(b, "#new", "5 nodes")),
        lambda: (b.value(f"location.hash = {link!r}"), b.wait(f"{TEXT} === 'cluster 1'")),
        lambda: b.open(t.path("page.html")),
    ]
    text = MINE
    for leave in ways:
        b.value("$('text').focus(); $('text').setSelectionRange(1e6, 1e6)")
        b.press(*"settle", "Enter")
        text += "settle\n"
        reload(b)
        assert b.value(TEXT) == text
        leave()
        reload(b)
        assert b.value(TEXT) != text
        choose(b, "Mine (edited")
        assert b.value(TEXT) == text
    choose(b, "A first look")
    b.value("history.back()")
    b.wait(f"{TEXT} === {json.dumps(text)}")
    act(b, "#delete", "Delete")
    reload(b)
    assert b.value(STORED) == ['scenario "My scenario"\ncluster 5\n'] and not b.problems


def test_an_exercise_keeps_its_answer_and_its_given_lines(t):
    b = playground(t)
    choose(b, "1. The first")
    b.type("timeout n2\nsettle")
    b.wait(f"{RESULT} === 'solved'")
    b.click("#next")
    b.wait(f"{RESULT} === 'not solved yet'")
    choose(b, "1. The first")
    assert b.value(RESULT) == "solved"
    b.value("$('text').setSelectionRange(0, 0)")
    b.press("x")
    assert "only the lines below" in b.value(NOTICE)
    paste_over_all(b, MINE)
    b.wait(f"{RESULT} === 'passed'")
    assert b.value(TEXT) == MINE and "new draft" in b.value(NOTICE)
    choose(b, "1. The first")
    assert b.value(RESULT) == "solved"
    act(b, "#delete", "Delete")
    assert b.value(RESULT) == "not solved yet" and b.value(STORED) == [MINE] and not b.problems


def test_an_own_copy_of_an_exercise_stays_editable_and_keeps_its_verdict(t):
    b = playground(t, "cluster 3\n")
    copy = "cluster 3\n# your lines\n\n# end of your lines\nexpect n1 leader\n"
    paste_over_all(b, copy)
    for _ in range(2):
        b.wait(AT_REST)
        assert b.value(RESULT) == "not solved yet"
        b.value("$('text').focus(); $('text').setSelectionRange(0, 0)")
        b.type("# mine\n")
        copy = "# mine\n" + copy
        assert b.value(TEXT) == copy
        reload(b)
    b.open(t.path("page.html"), "#" + b.value(f"linkOf({TEXT})"))
    b.wait(RESULT)
    b.value("$('text').focus()")
    b.type("elect n1")
    reload(b)
    b.value("$('text').focus(); $('text').setSelectionRange(0, 0)")
    b.press("x")
    assert "only the lines below" in b.value(NOTICE), "the reader of its link is a student"
    assert not b.problems


def test_the_menu_names_an_exercise_that_is_answered_from_a_link(t):
    b = playground(t)
    choose(b, "1. The first")
    b.open(t.path("page.html"), "#" + b.value(f"linkOf({TEXT})"))
    b.wait(RESULT)
    b.value("$('text').focus()")
    b.type("elect n2")
    assert b.value("$('documents').selectedOptions[0]?.text") == "1. The first election"


def test_a_reload_keeps_the_chosen_combination(t):
    b = playground(t, "cluster 3\nwith seed 1 2\n")
    for name in "seed=2", "seed=1", "":
        b.value(f"$('combination').value = {name!r}; $('combination').onchange()")
        b.wait(f"(new URLSearchParams(location.hash).get('with') ?? '') === {name!r}")
        reload(b)
        assert b.value("$('combination').value") == name


def test_two_tabs_keep_both_texts_when_the_browser_is_closed(t):
    playground(t, "cluster 3\n")
    with browser.Browser(t.path("profile")) as b:
        b.open(t.path("page.html"))
        b.wait(RESULT)
        paste_over_all(b, MINE)
        first = b.session
        b.open_tab()
        b.open(t.path("page.html"))
        b.wait(f"{RESULT} && {STORED}.length")
        choose(b, "Mine")
        paste_over_all(b, "cluster 5\n")
        b.wait(f"{STORED}.length === 2")
        b.session = first
        b.type("# more")
        b.quit()
    with browser.Browser(t.path("profile")) as b:
        b.open(t.path("page.html"))
        b.wait(RESULT)
        assert sorted(b.value(STORED)) == ["cluster 5\n", MINE + "# more"]


@pytest.mark.parametrize(
    "refusal",
    [
        FILL_STORAGE,
        "void Object.defineProperty(window, 'localStorage', { get() { throw new Error(); } })",
    ],
    ids=["full", "forbidden"],
)
def test_without_storage_the_page_says_so_and_works(t, refusal):
    b = playground(t, "cluster 3\n")
    b.value(refusal)
    paste_over_all(b, MINE)
    b.wait(AT_REST)
    assert "full or forbidden" in b.value("document.body.innerText")
    choose(b, "a")
    choose(b, "Mine")
    b.value("$('text').focus()")
    b.type("# more\n")
    b.wait("!!location.hash")
    reload(b)
    assert b.value(TEXT) == "# more\n" + MINE and not b.problems


def test_a_reload_keeps_the_address_if_the_storage_has_refused_its_text(t):
    b = playground(t, "cluster 3\n")
    paste_over_all(b, MINE)
    b.value(FILL_STORAGE)
    b.type("# newer\n")
    b.wait(f"textOfAddress(new URLSearchParams(location.hash.slice(1))).then(x => x === {TEXT})")
    reload(b)
    assert b.value(STORED) == [MINE + "# newer\n", MINE] and not b.value("$('unsaved').hidden")
    assert b.value(TEXT) == MINE + "# newer\n"


def test_a_reload_keeps_the_address_if_another_tab_has_changed_its_draft(t):
    b = playground(t, "cluster 3\n")
    paste_over_all(b, MINE)
    b.wait("!!location.hash")
    b.value("void drafts.save(draft, { ...draft, text: 'cluster 5', savedAt: Date.now() })")
    for _ in range(2):
        reload(b)
        assert b.value(STORED) == ["cluster 5", MINE] and b.value(TEXT) == "cluster 5"


def test_keys_the_ring_and_fix_share_one_history(t):
    b = playground(t, "cluster 1\n")
    texts = [b.value(TEXT), "cluster 3\nsleep 2s\nexpect one leader\n"]
    paste_over_all(b, texts[1])
    b.wait("!$('fix').hidden")
    b.click("#fix")
    b.wait("$('fix').hidden")
    texts.append("cluster 3\nadvance 2s\nexpect one leader\n")
    assert b.value(TEXT) == texts[-1]
    paste_over_all(b, "cluster 3\n")
    texts.append("cluster 3\n")
    b.wait(AT_REST)
    b.click("#tab_ring")
    act(b, "server 1", "crash")
    texts.append(texts[-1] + "crash n2\n")
    b.value("$('text').focus(); $('text').setSelectionRange(1e6, 1e6)")
    b.press(*"heal")
    texts.append(texts[-1] + "heal")
    b.click("#undo")
    for text in texts[-2::-1]:
        assert b.value(TEXT) == text
        b.press("z", modifiers=CONTROL)
    assert b.value(STORED) == []
    b.value("$('text').focus()")
    for text in texts[1:]:
        b.press("Z", modifiers=CONTROL | SHIFT)
        assert b.value(TEXT) == text
    choose(b, "a")
    b.value("$('text').focus()")
    b.press("z", modifiers=CONTROL)
    assert b.value(TEXT) == texts[0] and b.value(STORED) == texts[-1:] and not b.problems


def test_each_click_of_the_ring_writes_its_line_or_says_why_not(t):
    b = playground(t, "cluster 3\n")
    b.click("#tab_ring")
    b.click("[data-write^=advance]", times=2)
    b.value("for (const _ of [1, 2]) document.querySelector('[data-write=heal]').click()")
    b.wait(f"{AT_REST} && !waitingLines.length")
    assert b.value(TEXT).endswith("cluster 3\nadvance 100ms\nadvance 100ms\nheal\nheal\n")
    assert "write the command into the scenario" in ask(b, "do")
    assert "write 'crash n1' into the scenario" in ask(b, "do crash n1")
    with open(f"{ROOT}/docs/examples/real_etcd.scenario", encoding="utf-8") as file:
        text = file.read()
    paste_over_all(b, text)
    b.wait(f"{RESULT} === 'not applicable' && {AT_REST}")
    click = "dispatchEvent(new MouseEvent('click', {bubbles: true}))"
    for target in "[data-write=settle]", "[data-part='server 0']":
        # One step, because a notice goes away by itself.
        notice = b.value(f'{NOTICE} = ""; document.querySelector("{target}").{click}; {NOTICE}')
        assert "not applicable" in notice and b.value(TEXT) == text


def test_the_theme_stays(t):
    b = playground(t, "cluster 1\n")
    b.click("#theme")
    reload(b)
    assert b.value("document.documentElement.dataset.theme") == "dark"


def test_nothing_names_the_hidden_bug(t):
    b = playground(t)
    choose(b, "9. Find")
    b.type("partition n1 n2 | n3 n4\ntimeout n1\ntimeout n3\nsettle")
    b.wait(f"{RESULT} === 'solved'")
    b.value("selector.wantEvents(2, 20)")
    b.wait("!!selector.excerpt")
    texts = [ask(b, command) for command in ("goto 9999", "why", "frame", "info", "list")]
    b.value("keep(true)")
    seen = "[shown, selector.excerpt, document.body.textContent, location.hash]"
    assert "half_is_quorum" not in b.value(f"JSON.stringify({seen})") + "".join(texts)
