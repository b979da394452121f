"""A small repository with .ci/long, and stand-ins for its checks."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest
from harness import ROOT, Result

pytestmark = [pytest.mark.slow,
              pytest.mark.skipif(not shutil.which("git"), reason="git is not installed")]

SCRIPTS = (".ci/long", "tools/testing/long_checks.py", "tools/testing/long_results.py",
           "tools/testing/cpu_time.py", "tools/testing/builds.sh",
           "tests/systems/long_check.sh")
CHECKED = "Every gate has passed.\n"


class Checkout:
    """Each check notes its start in the ignored file build-long/started."""

    def __init__(self, t, **checks):
        self.t = t
        self.env = {"PATH": os.environ["PATH"], "HOME": t.folder, "WAVETANK_LONG_JOBS": "1",
                    "WAVETANK_CACHE": t.path("build-cache")}
        for path in SCRIPTS:
            shutil.copy(Path(ROOT, path), t.path(t.write(path, "")))
        t.write("tools/common.sh", Path(ROOT, "tools/common.sh").read_bytes() + b"need() { :; }\n")
        t.write(".gitignore", "/build*/\n")
        t.write(".gitconfig", "[user]\nname = test\nemail = test@wavetank.invalid\n")
        for path in ("docs/page.md", "docs/examples/a.scenario", "meson.build", "tests/long/data"):
            t.write(path, f"{path}\n")
        for name, text in checks.items():
            script = f"#!/bin/bash\necho {name} >>build-long/started\n{text}\n"
            os.chmod(t.path(t.write(f"tests/long/{name}", script)), 0o755)
        self.shell("git init -q")
        self.first = self.commit("true")

    def shell(self, command):
        return subprocess.check_output(["sh", "-ec", command], cwd=self.t.folder, env=self.env,
                                       text=True)

    def commit(self, edit):
        commit = "git add -A; git commit -q --allow-empty -m change; git rev-parse HEAD"
        return self.shell(f"{edit}; {commit}")[:8]

    def long(self, *words, **variables):
        done = subprocess.run([self.t.path(".ci/long"), *words], env={**self.env, **variables},
                              capture_output=True, text=True, check=False)
        return Result(words, done.returncode, done.stdout, done.stderr, 0)

    def started(self):
        """The checks that have started since the last call."""
        names = self.t.lines("build-long/started")
        self.t.write("build-long/started", "")
        return names

    def status(self, code):
        """The state and the remarks of each check."""
        out = self.long("--status").expect(code).out
        assert out.endswith(CHECKED) == (code == 0), out
        rows = out.partition("\n\n")[0].splitlines()[1:]
        return {row[12:32].strip(): (row[:12].strip(), row[53:]) for row in rows}
