"""./tools/engines on a machine without toolchains: it says what each engine needs, and goes on."""
import os
import shutil
import subprocess

from harness import ROOT, check

BASE = ("awk", "bash", "dirname", "env", "grep", "head", "mkdir", "mktemp", "rm", "sort")


def test_what_is_missing_is_named_with_its_version(t):
    os.mkdir(t.path("bin"))
    for tool in BASE:
        os.symlink(shutil.which(tool), t.path(f"bin/{tool}"))
    done = subprocess.run([os.path.join(ROOT, "tools/engines")], capture_output=True, text=True,
                          env={"PATH": t.path("bin"), "HOME": t.folder}, check=False)
    check(done.returncode == 0, done.stdout + done.stderr)
    for engine, needs in (("etcd", "Go 1.26"), ("tikv", "Rust 1.78"), ("craft", "C-Raft 0.15"),
                          ("microraft", "JDK 17"), ("go", "Go 1.22"), ("java", "JDK 17"),
                          ("rust", "Rust 1."), ("python", "Python 3."), ("c", "gcc or clang"),
                          ("hashicorp", "Go 1.26"), ("openraft", "Rust 1.88")):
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
