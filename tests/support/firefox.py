"""A headless Firefox for tests of pages, driven by Marionette, its own protocol, on loopback."""

import json
import socket
import subprocess
import time
from pathlib import Path

from browser import PATIENCE_S

PREFERENCES = {
    "marionette.port": 0,
    "network.dns.disabled": True,
    "network.proxy.type": 0,
    "browser.download.folderList": 2,  # the folder of browser.download.dir
    "browser.download.alwaysOpenPanel": False,
}


def wait_for(find):
    until = time.monotonic() + PATIENCE_S
    while not (found := find()):
        if time.monotonic() > until:
            raise TimeoutError(f"not in {PATIENCE_S} s")
        time.sleep(0.02)
    return found


class Firefox:
    def __init__(self, profile):
        folder = Path(profile)
        folder.mkdir(exist_ok=True)
        self.downloads = folder / "downloads"
        self.downloads.mkdir(exist_ok=True)
        wanted = {**PREFERENCES, "browser.download.dir": str(self.downloads)}
        lines = [f'user_pref("{key}", {json.dumps(value)});' for key, value in wanted.items()]
        (folder / "user.js").write_text("\n".join(lines))
        port_file = folder / "MarionetteActivePort"
        port_file.unlink(missing_ok=True)
        self.process = subprocess.Popen(
            ["firefox-esr", "--headless", "--marionette", "--no-remote", "--profile", profile],
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
        )
        try:
            port = int(wait_for(lambda: port_file.exists() and port_file.read_text()))
            with socket.create_connection(("127.0.0.1", port), PATIENCE_S) as connection:
                self.stream = connection.makefile("rwb")
            self.read()  # its greeting
            self.call("WebDriver:NewSession")
        except BaseException:
            self.process.kill()
            raise

    def __enter__(self):
        return self

    def __exit__(self, *_):
        """Quits as a user does, so that the profile is written."""
        try:
            self.call("Marionette:Quit")
            self.process.wait(PATIENCE_S)
        finally:
            self.process.kill()
            self.stream.close()

    def read(self):
        digits = b""
        while (byte := self.stream.read(1)).isdigit():
            digits += byte
        return json.loads(self.stream.read(int(digits)))

    def call(self, method, **params):
        message = json.dumps([0, 1, method, params]).encode()
        self.stream.write(b"%d:%s" % (len(message), message))
        self.stream.flush()
        _, _, error, result = self.read()
        if error:
            raise RuntimeError(f"{method}: {error}")
        return result

    def open(self, url):
        for address in "about:blank", url:
            self.call("WebDriver:Navigate", url=address)

    def value(self, script):
        """An expression that sees the document, in which $ finds an element by its id."""
        body = f"const $ = id => document.getElementById(id); return ({script});"
        return self.call("WebDriver:ExecuteScript", script=body, args=[])["value"]

    def wait(self, condition):
        wait_for(lambda: self.value(condition))

    def find(self, selector):
        found = self.call("WebDriver:FindElement", using="css selector", value=selector)
        return next(iter(found["value"].values()))

    def click(self, selector):
        self.call("WebDriver:ElementClick", id=self.find(selector))

    def type(self, selector, text):
        self.call("WebDriver:ElementSendKeys", id=self.find(selector), text=text)

    def downloaded(self, name):
        """The text of this file, when it has arrived."""
        path = self.downloads / name
        return wait_for(lambda: path.exists() and path.read_text("utf-8"))
