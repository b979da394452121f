"""tools/lint checks new files, also staged ones, and leaves old and frozen files alone."""

import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from harness import ROOT, Case, check


def git(t, *args):
    subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.org", *args],
                   cwd=t.folder, check=True, capture_output=True)


def lint(t, *args):
    return subprocess.run([sys.executable, ROOT + "/tools/linters/run_linters.py", *args],
                          cwd=t.folder, check=False, capture_output=True, text=True)


def release(t, *tools):
    for tool in ("git", *tools):
        if not shutil.which(tool):
            pytest.skip(f"{tool} is not installed")
    git(t, "init")
    t.write("old.h", "#define TWICE(x)   x + x\n")
    t.write("tools/linters/old_files.txt", "old.h\n")
    shutil.copy(ROOT + "/.clang-tidy", t.folder)
    git(t, "add", ".")
    git(t, "commit", "-m", "Release")


def test_only_new_files_are_checked(t):
    release(t)
    git(t, "add", t.write("committed", "#!/bin/sh\n"), t.write("tests/compat/frozen/x.c", "x"))
    git(t, "commit", "-m", "Add")
    git(t, "add", t.write("old.h", "int rewritten;\n"), t.write("staged.c", "int x;\n"))
    t.write("untracked.go", "package main\n")
    listed = lint(t, "--list").stdout.split()
    check(listed == ["committed", "staged.c", "untracked.go"], listed)


def test_a_committed_warning_fails_in_a_clone_of_depth_1(t):
    release(t, "shellcheck")
    git(t, "add", t.write("script", "#!/bin/sh\nls $1\n"))
    git(t, "commit", "-m", "Plant a warning")
    git(t, "clone", "--depth=1", f"file://{t.folder}", "clone")
    done = lint(Case(t.path("clone")))
    assert done.returncode == 1 and "SC2086" in done.stdout, done.stdout
    assert "Checks of 1 new files" in done.stdout


@pytest.mark.slow
def test_a_warning_fails_unless_an_old_header_causes_it(t):
    release(t, "clang-tidy", "clang-format", "shellcheck")
    t.write("good.c", '#include "old.h"\n\nint four(void) { return TWICE(2); }\n')
    check(lint(t).returncode == 0, lint(t).stdout)
    for name, text, finding in [("new.h", "#define HALF(x) x / 2\n", "macro-parentheses"),
                                ("ugly.c", "int   x;\n", "clang-format"),
                                ("script", "#!/bin/sh\nls $1\n", "SC2086")]:
        done = lint(t, t.write(name, text))
        check(done.returncode == 1 and finding in done.stdout, done.stdout)


@pytest.mark.slow
def test_only_the_wrong_file_of_a_folder_fails(t):
    release(t, "clang-tidy", "clang-format")
    t.write("a.c", "int a;\n")
    t.write("b.c", "int   b;\n")
    done = lint(t)
    assert "3 passed, 1 failed" in done.stdout, done.stdout


@pytest.mark.slow
@pytest.mark.long
def test_the_analyzer_looks_again_after_a_header_has_changed(t):
    release(t, "clang", "clang-tidy", "clang-format")
    t.write("old.h", "enum { PARTS = 2 };\n")
    body = "  int n = PARTS;\n  return all / n;\n"
    t.write("a.c", '#include "old.h"\n\nint part(int all) {\n' + body + "}\n")
    assert lint(t, "--analyze").returncode == 0
    assert len(list(Path(t.path("build-lint/analyzed")).iterdir())) == 1
    t.write("old.h", "enum { PARTS = 0 };\n")
    for _ in range(2):
        assert "Division by zero" in lint(t, "--analyze").stdout


GO_TYPE_ERROR = '\nvar _ int = "planted"\n'
RUST_TYPE_ERROR = '\npub const PLANTED: u8 = "planted";\n'


def copy_sources(t, *folders):
    for folder in folders:
        shutil.copytree(Path(ROOT, folder), t.path(folder), ignore=shutil.ignore_patterns("target"))


def expect_planted_error(t, path, error):
    done = lint(t, path)
    assert done.returncode == 0 and "2 passed, 0 failed, 0 skipped" in done.stdout, done.stdout
    t.write(path, t.read(path) + error)
    done = lint(t, path)
    assert done.returncode == 1 and "1 passed, 1 failed" in done.stdout, done.stdout
    assert '"planted"' in done.stdout, done.stdout


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("tags", ["wavetank_library", "wavetank_goroutines && !faketime"])
def test_a_type_error_behind_a_build_tag_fails(t, tags):
    release(t, "go", "gofmt")
    t.write("go.mod", "module mine\n\ngo 1.22\n")
    t.write("plain.go", "package mine\n")
    path = t.write("tagged.go", f"//go:build {tags}\n\npackage mine\n")
    expect_planted_error(t, path, GO_TYPE_ERROR)


@pytest.mark.slow
@pytest.mark.long
def test_a_type_error_in_each_tagged_file_of_the_go_binding_fails(t):
    release(t, "go", "gofmt")
    copy_sources(t, "sim/engines/sdk/go")
    tagged = [path for path in Path(t.folder).rglob("*.go")
              if path.read_text("utf-8").startswith("//go:build")
              and not path.read_text("utf-8").startswith("//go:build never_compiled\n")]
    assert len(tagged) >= 8
    for path in tagged:
        text = path.read_bytes()
        expect_planted_error(t, str(path.relative_to(t.folder)), GO_TYPE_ERROR)
        path.write_bytes(text)


@pytest.mark.slow
def test_a_go_file_that_was_not_checked_is_skipped(t):
    release(t, "go", "gofmt")
    t.write("go.mod", "module mine\n\ngo 1.22\n")
    t.write("plain.go", "package mine\n")
    done = lint(t, t.write("other.go", "//go:build unknown\n\npackage mine\n"))
    assert "no known build tags include other.go" in done.stdout, done.stdout
    assert "1 passed, 0 failed, 1 skipped" in done.stdout, done.stdout
    t.write("broken.go", "package mine\n" + GO_TYPE_ERROR)
    done = lint(t, "plain.go")
    assert "1 passed, 0 failed, 1 skipped" in done.stdout, done.stdout


@pytest.mark.slow
@pytest.mark.long
def test_a_type_error_in_a_crate_with_own_flags_or_behind_a_feature_fails(t):
    release(t, "cargo", "cargo-clippy", "cargo-fmt")
    t.write("mine/Cargo.toml", '[package]\nname = "mine"\nversion = "0.1.0"\nedition = "2021"\n'
                               "[features]\nextra = []\n")
    t.write("mine/.cargo/config.toml", '[build]\nrustflags = ["--cfg", "tokio_unstable"]\n')
    t.write("mine/src/lib.rs", '#[cfg(feature = "extra")]\npub mod extra;\n')
    path = t.write("mine/src/extra.rs", "pub const FINE: u8 = 1;\n")
    expect_planted_error(t, path, RUST_TYPE_ERROR)


@pytest.mark.slow
@pytest.mark.long
def test_a_type_error_in_the_adapter_of_openraft_fails(t):
    release(t, "cargo", "cargo-clippy", "cargo-fmt")
    copy_sources(t, "sim/engines/openraft", "sim/engines/sdk/rust")
    expect_planted_error(t, "sim/engines/openraft/src/lib.rs", RUST_TYPE_ERROR)
