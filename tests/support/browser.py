"""browser.py - a headless Chromium that is driven by keys and clicks, for tests of pages.

    with Browser(t.path("profile")) as b:
        b.open(t.path("page.html"))
        b.click("#share")
        b.type("cluster 3")
        b.wait("document.title == 'x'")

It speaks the browser's own protocol through a pair of pipes: nothing has to be installed but
Chromium, which is found on PATH or named by $CHROMIUM."""
import base64
import contextlib
import json
import os
import shutil
import signal
import subprocess
import time

PATIENCE_S = 60  # for a busy machine; what is waited for ends the waiting
QUIET = ["--headless=new", "--disable-gpu", "--disable-quic", "--no-first-run",
         "--disable-background-networking", "--disable-component-update", "--disable-sync",
         "--disable-dev-shm-usage", "--remote-debugging-pipe"]
KEYS = {"Enter": 13, "Escape": 27, "Tab": 9, "Backspace": 8, "Delete": 46, "Home": 36, "End": 35,
        "ArrowLeft": 37, "ArrowUp": 38, "ArrowRight": 39, "ArrowDown": 40}


def find():
    named = os.environ.get("CHROMIUM")
    return named or next(filter(None, map(shutil.which, ("chromium", "chromium-browser",
                                                          "google-chrome"))), None)


class Browser:
    def __init__(self, profile):
        to_browser, self.out = os.pipe()
        self.back, from_browser = os.pipe()
        root = ["--no-sandbox"] if os.geteuid() == 0 else []  # it does not start as root otherwise
        script = f'exec "$@" 3<&{to_browser} 4>&{from_browser}'
        self.process = subprocess.Popen(
            ["bash", "-c", script, "sh", find(), *QUIET, *root, f"--user-data-dir={profile}",
             "about:blank"], pass_fds=(to_browser, from_browser), stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL, start_new_session=True)
        os.close(to_browser)
        os.close(from_browser)
        self.last, self.rest, self.session = 0, b"", None
        self.loads = 0  # documents that have finished loading
        self.problems = []  # what the page logged as an error, and what its policy refused
        self.open_tab()  # the browser can answer before its first tab exists

    def open_tab(self):
        """Goes on in a new tab. Setting `session` to its earlier value goes back."""
        self.session = None
        target = self.call("Target.createTarget", url="about:blank")["targetId"]
        attached = self.call("Target.attachToTarget", targetId=target, flatten=True)
        self.session = attached["sessionId"]
        for domain in ("Page", "Runtime", "Log"):
            self.call(f"{domain}.enable")
        self.size(1500, 1000)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        with contextlib.suppress(ProcessLookupError):  # after quit()
            os.killpg(self.process.pid, signal.SIGKILL)  # its own group: all that it started
        self.process.wait()
        os.close(self.out)
        os.close(self.back)

    def quit(self):
        """As a user does, so that the profile is written."""
        self.session = None
        with contextlib.suppress(EOFError):
            self.call("Browser.close")
        self.process.wait(PATIENCE_S)

    def read(self):
        while b"\0" not in self.rest:
            piece = os.read(self.back, 1 << 20)
            if not piece:
                raise EOFError("the browser is gone")
            self.rest += piece
        message, self.rest = self.rest.split(b"\0", 1)
        message = json.loads(message)
        self.loads += message.get("method") == "Page.loadEventFired"
        if message.get("method") == "Runtime.exceptionThrown":
            details = message["params"]["exceptionDetails"]
            self.problems.append(details.get("exception", {}).get("description", details["text"]))
        if message.get("method") == "Log.entryAdded":
            entry = message["params"]["entry"]
            self.problems += [entry["text"]] if entry["level"] == "error" else []
        return message

    def call(self, method, **params):
        self.last += 1
        message = {"id": self.last, "method": method, "params": params}
        if self.session:
            message["sessionId"] = self.session
        data = json.dumps(message).encode() + b"\0"
        while data:
            data = data[os.write(self.out, data):]
        while True:
            answer = self.read()
            if answer.get("id") == self.last:
                if "error" in answer:
                    raise RuntimeError(f"{method}: {answer['error']}")
                return answer["result"]

    def size(self, width, height, narrow=False):
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=height,
                  deviceScaleFactor=1, mobile=narrow)

    def prefers(self, theme):
        self.call("Emulation.setEmulatedMedia",
                  features=[{"name": "prefers-color-scheme", "value": theme}])

    def load(self, method, **params):
        """Navigates, and waits for the new document. Until then, scripts can reach the old one."""
        before = self.loads
        self.call(method, **params)
        while self.loads == before:
            self.read()

    def open(self, path, link=""):
        self.load("Page.navigate", url="about:blank")
        self.load("Page.navigate", url="file://" + path + link)
        self.wait("document.readyState == 'complete'")

    def value(self, script):
        """What an expression of JavaScript is in the page."""
        r = self.call("Runtime.evaluate", expression=script, returnByValue=True, awaitPromise=True)
        if "exceptionDetails" in r:
            raise RuntimeError(f"{script}: {r['exceptionDetails']}")
        return r["result"].get("value")

    def wait(self, condition):
        until = time.monotonic() + PATIENCE_S
        while not self.value(condition):
            if time.monotonic() > until:
                raise TimeoutError(f"not in {PATIENCE_S} s: {condition}\n{self.problems}")
            time.sleep(0.02)

    def click(self, selector, times=1):
        x, y = self.value(f"(() => {{ const x = document.querySelector({json.dumps(selector)});"
                          "x.scrollIntoView({ block: 'nearest' });"
                          "const r = x.getBoundingClientRect();"
                          "return [r.x + r.width / 2, r.y + r.height / 2]; })()")
        for count in range(1, times + 1):
            for kind in ("mousePressed", "mouseReleased"):
                self.call("Input.dispatchMouseEvent", type=kind, x=x, y=y, button="left",
                          clickCount=count)

    def type(self, text):
        self.call("Input.insertText", text=text)

    def press(self, *keys, modifiers=0):
        """Names as in KeyboardEvent.key; modifiers: 2 is Control, 8 Shift."""
        for key in keys:
            code = KEYS.get(key) or ord(key.upper())
            text = "\r" if key == "Enter" else key if len(key) == 1 and not modifiers & 2 else ""
            same = {"key": key, "windowsVirtualKeyCode": code, "modifiers": modifiers,
                    "code": key if key in KEYS else "Key" + key.upper()}
            more = {"text": text} if text else {}
            self.call("Input.dispatchKeyEvent", type="keyDown", **same, **more)
            self.call("Input.dispatchKeyEvent", type="keyUp", **same)

    def screenshot(self, path):
        data = self.call("Page.captureScreenshot", format="png")["data"]
        with open(path, "wb") as f:
            f.write(base64.b64decode(data))
