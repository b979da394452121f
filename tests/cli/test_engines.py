"""./tools/engines says what each engine needs and goes on, but exits with 1 if a build fails."""
import os
import shutil
import subprocess

import pytest
from harness import ROOT, check

BASE = ("awk", "bash", "dirname", "env", "grep", "head", "mkdir", "mktemp", "rm", "sort")


def test_what_is_missing_is_named_with_its_version(t):
    done = with_stubs(t, {})
    check(done.returncode == 0, done.stdout + done.stderr)
    for engine, needs in (("etcd", "Go 1.27"), ("tikv", "Rust 1.100"), ("craft", "C-Raft 0.15"),
                          ("microraft", "JDK 25"), ("go", "Go 1.27"), ("java", "JDK 25"),
                          ("rust", "Rust 1."), ("python", "Python 3."), ("c", "GCC 16 or clang 22"),
                          ("hashicorp", "Go 1.27"), ("openraft", "Rust 1.100")):
        check(f"left out  {engine:9} it needs {needs}" in done.stdout, done.stdout + done.stderr)


def test_names_select_engines(t):
    def engines(*names):
        return subprocess.run([os.path.join(ROOT, "tools/engines"), *names], cwd=t.folder,
                              capture_output=True, text=True, check=False)
    one = engines("python")
    check(one.returncode == 0 and one.stdout.startswith("built     python"), one)
    check(one.stdout.count("\n") == 1, one)
    wrong = engines("python", "consul")
    check(wrong.returncode == 2 and not wrong.stdout, wrong)
    check("no engine 'consul'" in wrong.stderr and "hashicorp" in wrong.stderr, wrong)


def with_stubs(t, stubs, *names):
    """Runs a copy of the script, so that no stub replaces an engine that the developer has built."""
    os.mkdir(t.path("bin"))
    for tool in (*BASE, "cp", "sed", "tail", "touch", "uname"):
        os.symlink(shutil.which(tool), t.path(f"bin/{tool}"))
    for name, text in stubs.items():
        os.chmod(t.path(t.write(f"bin/{name}", f"#!/bin/sh\n{text}\n")), 0o755)
    os.mkdir(t.path("tools"))
    for script in ("engines", "common.sh"):
        shutil.copy(os.path.join(ROOT, "tools", script), t.path("tools"))
    os.symlink(os.path.join(ROOT, "sim"), t.path("sim"))
    return subprocess.run([t.path("tools/engines"), *names], capture_output=True, text=True,
                          env={"PATH": t.path("bin"), "HOME": t.folder}, check=False)


@pytest.mark.parametrize("named", [False, True])
@pytest.mark.parametrize(("engine", "tool", "version"), [
    ("go", "go", "go1.27.0"), ("rust", "cargo", "cargo 1.100.0"), ("java", "javac", "javac 25.0.1"),
    ("c", "cc", "cc 16.2.0 /usr/include")])
def test_a_build_that_fails_with_its_toolchain_exits_with_1(t, engine, tool, version, named):
    stubs = {tool: f'case $* in *version | env* | -E*) echo {version} ;; *) echo "no space"; exit 1 ;; esac',
             "python3": "echo Python 3.15.0"}
    done = with_stubs(t, stubs, *[engine, "python"] * named)
    assert done.returncode == 1, done
    assert f"failed    {engine:9} it has" in done.stdout and "no space" in done.stdout
    assert "built     python" in done.stdout


@pytest.mark.parametrize(("names", "code"), [([], 0), (["rust", "python"], 1)])
def test_a_toolchain_that_is_too_old_fails_only_a_named_engine(t, names, code):
    done = with_stubs(t, {"cargo": "echo cargo 1.50.0", "python3": "echo Python 3.15.0"}, *names)
    assert done.returncode == code, done
    assert "left out  rust      it needs Rust 1.100 or newer, and this is 1.50.0" in done.stdout


def test_the_rust_template_is_taken_by_the_name_of_its_library(t):
    cargo = """[ "$1" = build ] || { echo cargo 1.100.0; exit; }
        name=$(sed -n '/^.lib/,/^name/s/^name = "\\([a-z_]*\\)".*/\\1/p' sim/engines/new/rust/Cargo.toml)
        mkdir -p build/engines/rust/release && cd build/engines/rust/release || exit
        touch "lib$name.so" "lib$name.dylib"
    """
    done = with_stubs(t, {"cargo": cargo}, "rust")
    assert done.returncode == 0 and t.exists("build/engines/rust.so"), done
