"""The VS Code extension with its real client library and server, on a stand-in for the editor.

It is installed as docs/writing/editors.md says."""

import json
import subprocess
from pathlib import Path

import pytest
from harness import PROGRAM, check
from installation import PATH, from_manual, install

pytestmark = pytest.mark.release


def use(t, folder, **settings):
    """What the extension has shown for x.scenario."""
    script = Path(__file__).with_name("vscode_stand_in.cjs")
    command = ["node", script, t.path(folder), t.path("x.scenario"), json.dumps(settings)]
    environment = t.environment(PATH=PATH, NODE_PATH=None)
    return json.loads(subprocess.check_output(command, cwd=t.folder, env=environment, timeout=120))


def install_with_library(t):
    install(t)
    subprocess.run(["sh", "-ec", from_manual(t, "sh")], check=True, stdout=subprocess.PIPE)


def test_the_extension_shows_what_the_server_finds(t):
    install_with_library(t)
    for settings in ({}, {"path": PROGRAM}):
        shown = use(t, "wavetank-vscode", **settings)
        check(not shown["messages"], shown)
        [message], after_repair = shown["diagnostics"]
        check(message.startswith("expected n1 term 2, found n1 term 1\nWhy it differs"), shown)
        check(after_repair == [], shown)
        wanted = ["# n1 leader T1 last 1@1 commit 1", "# old = n1", "# holds"]
        check(shown["hints"] == wanted, shown)
        completion = {"label": "old", "description": "line 4: let old = leader"}
        check("old = n1" in shown["hover"] and completion in shown["completions"], shown)
        check(shown["symbols"] == ["Élection 😀"], shown)


def test_a_missing_or_old_program_gives_one_warning(t):
    install_with_library(t)
    for program in (t.path("missing"), "false"):
        (message,) = use(t, "wavetank-vscode", path=program)["messages"]
        check(f'"{program} lsp" does not run. Set wavetank.path' in message, message)


def test_a_missing_library_gives_one_warning(t):
    install(t)
    (message,) = use(t, "editors/vscode")["messages"]
    check(f'Run "npm install" in {t.path("editors/vscode")}' in message, message)


def test_highlighting_is_declared_also_for_untrusted_folders(t):
    """VS Code disables an extension with code there, unless it says that it is safe."""
    install(t)
    package = json.loads(t.read("editors/vscode/package.json"))
    check(package["contributes"]["grammars"][0]["language"] == "wavetank", package)
    check(package["capabilities"]["untrustedWorkspaces"]["supported"] is True, package)
    setting = package["contributes"]["configuration"]["properties"]["wavetank.path"]
    check(setting["scope"] == "machine", "a folder's settings could choose the program")
