"""The editors' files as `meson install` lays them out, and the manual's set-up for them."""

import os
import re
from pathlib import Path

from harness import PROGRAM, ROOT, version

SOURCES = Path(ROOT, "tools/editors")
PATH = os.path.dirname(PROGRAM) + os.pathsep + os.environ["PATH"]
SCENARIO = """cluster 3
section "Élection 😀"
  elect n1 # é😀
  let old = leader
  expect old term 2
"""


def install(t):
    for kind in ("ftdetect", "ftplugin"):
        t.write(f"editors/vim/{kind}/wavetank.vim", (SOURCES / f"{kind}.vim").read_text())
    t.write("editors/vim/syntax/wavetank.vim", t.wavetank("help", "--vim").expect(0).out)
    for name in ("extension.js", "language-configuration.json"):
        t.write(f"editors/vscode/{name}", (SOURCES / name).read_text())
    package = (SOURCES / "vscode-package.json").read_text().replace("@version@", version())
    t.write("editors/vscode/package.json", package)
    t.write("x.scenario", SCENARIO)


def from_manual(t, language):
    """The manual's block in this language, with its paths in the test's folder."""
    manual = Path(ROOT, "docs/writing/editors.md").read_text(encoding="utf-8")
    block = re.search(rf"```{language}\n(.*?)```", manual, re.S)[1]
    return block.replace("/usr/local/share/wavetank", t.folder).replace("~", t.folder)
