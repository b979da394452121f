"""A small repository with .ci/release and bench/run, and stand-ins for their scripts."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest
from harness import ROOT, Result

pytestmark = [pytest.mark.slow,
              pytest.mark.skipif(not shutil.which("git"), reason="git is not installed")]

SCRIPTS = (".ci/release", "tools/testing/release.py", "tools/testing/cpu_time.py",
           "tools/testing/builds.sh", "tools/testing/shared_builds.sh", "bench/run",
           "bench/figure_record.py", "bench/manual_figures.py")


class Checkout:
    """Each script notes its start in the ignored file build-results/started."""

    def __init__(self, t, soaks=None, benchmarks=None, **checks):
        self.t = t
        self.env = {"PATH": os.environ["PATH"], "HOME": t.folder,
                    "WAVETANK_CACHE": t.path("build-cache")}
        for path in SCRIPTS:
            shutil.copy(Path(ROOT, path), t.path(t.write(path, "")))
        t.write("tools/common.sh", Path(ROOT, "tools/common.sh").read_bytes() + b"need() { :; }\n")
        t.write(".gitignore", "/build*/\n")
        t.write(".gitconfig", "[user]\nname = test\nemail = test@wavetank.invalid\n")
        t.write("meson.build", "project('example', version: '1.2.3')\n")
        for folder, scripts in {"tests/release": checks, "tests/soaks": soaks or {},
                                "bench/benchmarks": benchmarks or {}}.items():
            os.makedirs(t.path(folder))
            for name, text in scripts.items():
                script = f"#!/bin/bash\necho {name} >>build-results/started\n{text}\n"
                os.chmod(t.path(t.write(f"{folder}/{name}", script)), 0o755)
        self.shell("git init -q")
        self.commit("true")

    def shell(self, command):
        return subprocess.check_output(["sh", "-ec", command], cwd=self.t.folder, env=self.env,
                                       text=True)

    def commit(self, edit):
        commit = "git add -A; git commit -q --allow-empty -m change; git rev-parse HEAD"
        return self.shell(f"{edit}; {commit}")[:8]

    def run(self, script, *words, **variables):
        done = subprocess.run([self.t.path(script), *words], env={**self.env, **variables},
                              capture_output=True, text=True, check=False)
        return Result(words, done.returncode, done.stdout, done.stderr, 0)

    def release(self, *words, **variables):
        return self.run(".ci/release", *words, **variables)

    def started(self):
        """The scripts that have started since the last call."""
        names = self.t.lines("build-results/started")
        self.t.write("build-results/started", "")
        return names
