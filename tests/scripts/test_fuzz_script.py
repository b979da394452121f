"""tools/fuzz fails for undefined behavior, which the sanitizer by default only prints.

A small program stands in for the fuzz targets, and commands that do nothing for the build."""
import os
import shutil
import subprocess
from pathlib import Path

import pytest
from harness import ROOT

PLAYED = {"meson": "", "ninja": "", "apt-get": "exit 1", "dpkg": "echo amd64",
          "dpkg-query": "echo installed amd64"}


@pytest.mark.parametrize(("start", "code"), [("0", 0), ("__INT_MAX__", 1)])
@pytest.mark.slow
def test_undefined_behavior_fails_the_script(t, start, code):
    folder = Path(t.folder)
    for name in ("tools", "bin", "build-fuzz/tests"):
        (folder / name).mkdir(parents=True)
    for name in ("fuzz", "common.sh"):
        shutil.copy(Path(ROOT, "tools", name), folder / "tools")
    for name, text in PLAYED.items():
        (folder / "bin" / name).write_text(f"#!/bin/sh\n{text}\n")
        (folder / "bin" / name).chmod(0o755)
    (folder / "build-fuzz/build.ninja").touch()
    (folder / "target.c").write_text(
        f"int main(void) {{ volatile int n = {start}; n = n + 1; return 0; }}\n")
    if subprocess.run(["cc", "-fsanitize=undefined", "target.c", "-o", "build-fuzz/tests/fuzz-one"],
                      cwd=folder, capture_output=True, check=False).returncode:
        pytest.skip("the compiler has no UndefinedBehaviorSanitizer")

    env = {"PATH": f"{folder}/bin{os.pathsep}{os.environ['PATH']}"}
    done = subprocess.run([folder / "tools/fuzz", "1"], env=env, capture_output=True, text=True,
                          check=False)
    assert done.returncode == code, done.stdout + done.stderr
    assert ("signed integer overflow" in done.stdout) == bool(code)
