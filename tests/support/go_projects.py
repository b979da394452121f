"""Writes and builds Go projects for the tests of the Go binding."""

import shutil
import subprocess
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT, check

BINDING = Path(ROOT, "sim/engines/sdk/go")
# With -trimpath, Go compiles the builder once for the folders of all cases.
BUILD = ("run", "-trimpath", "wavetank/goroutines/builder", "-ldflags=-w")
SHARED = ["-tags", "wavetank_library", "-buildmode=c-shared"]


def go(t, folder, *args, code=0, **env):
    """Returns all output. The proxy is off unless `env` says otherwise."""
    if not shutil.which("go"):
        pytest.skip("Go is not installed")
    env = {"GOPROXY": "off", "GOFLAGS": "-buildvcs=false", "WAVETANK": PROGRAM, **env}
    done = subprocess.run(
        ["go", *args],
        cwd=t.path(folder),
        env=t.environment(**env),
        text=True,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        check=False,
    )
    check(done.returncode == code, f"go {' '.join(args)}: {done.returncode}\n{done.stdout}")
    return done.stdout


def template(t):
    t.wavetank("new", "--engine", "go", "mine").expect(0)
    return "mine"


def replace(t, path, old, new):
    text = t.read(path)
    check(text.count(old) == 1, f"{path} has {text.count(old)} times {old!r}")
    t.write(path, text.replace(old, new))


def copy_module(t, adapter, module):
    """Copies a library to library/, and returns the options that build the adapter with it."""
    if not shutil.which("go"):
        pytest.skip("Go is not installed")
    if subprocess.run(["go", "mod", "download"], cwd=adapter, check=False).returncode:
        pytest.skip("Go cannot fetch the modules")
    source = Path(go(t, adapter, "list", "-m", "-f", "{{.Dir}}", module).strip())
    for path in source.rglob("*"):  # the module cache is read-only, and so is a plain copy
        if path.suffix in (".go", ".mod"):
            t.write(f"library/{path.relative_to(source)}", path.read_bytes())
    t.write("go.mod", t.read(adapter / "go.mod") + f'replace {module} => "{t.path("library")}"\n')
    shutil.copy(adapter / "go.sum", t.folder)
    return f"-modfile={t.path('go.mod')}"
