"""Opens the web page in a shared browser, and does there what a person does."""

import contextlib
import os
import shutil
import tempfile
import time

import browser
import pytest
from harness import PROGRAM

WASM = os.path.join(os.path.dirname(PROGRAM), "tools/wavetank/page/wavetank.wasm")
shared = None
closing = contextlib.ExitStack()


@pytest.fixture(scope="module", autouse=True)
def close_the_browser():
    global shared
    with closing:
        yield
    shared = None


def window():
    """One browser for all tests, as wide as a desk."""
    global shared
    if not browser.find():
        pytest.skip("Chromium is not installed")
    if not shared:
        profile = tempfile.mkdtemp(prefix="wavetank-browser-")
        closing.callback(shutil.rmtree, profile, ignore_errors=True)
        shared = closing.enter_context(browser.Browser(profile))
    shared.size(1500, 1000)
    shared.prefers("light")
    shared.call("Storage.clearDataForOrigin", origin="file://", storageTypes="local_storage")
    shared.problems.clear()
    return shared


def needs_wasm():
    if not os.path.exists(WASM):
        pytest.skip("Wavetank was not built as WebAssembly")


def playground(t, text=None):
    """A page in which scenarios run: with this one, or with the catalogue."""
    needs_wasm()
    b = window()
    names = [t.scenario("a.scenario", text)] if text else []
    t.wavetank("page", "--quiet", "--out", "page.html", *names).expect(0)
    b.open(t.path("page.html"))
    b.wait(RESULT)
    return b


RESULT = "document.querySelector('#result').textContent"


def ask(b, command):
    """The answer to a command of the debugger."""
    b.value("$('main').focus()")
    b.press(":")
    b.type(command)
    b.press("Enter")
    b.wait("!busy")
    return b.value("$('reply').textContent")


AT_REST = "shown && shownText === $('text').value && !playing && !document.getAnimations().length"


def act(b, target, *labels):
    """Clicks a button or a part of the ring, and then these items of its menus."""
    b.click(target if target[0] in "#[" else f"[data-part='{target}']")
    for label in labels:
        b.click(f"#menu [data-label^='{label}']")
    b.wait(AT_REST)


def downloaded(t, b, label, ending):
    folder = tempfile.mkdtemp(dir=t.folder)
    b.call("Page.setDownloadBehavior", behavior="allow", downloadPath=folder)
    act(b, "#export", label)
    for _ in range(browser.PATIENCE_S * 20):
        names = os.listdir(folder)
        if len(names) == 1 and names[0].endswith(ending):
            return os.path.join(folder, names[0])
        time.sleep(0.05)
    raise TimeoutError(f"no download: {names} {b.problems}")
