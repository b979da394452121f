"""`wavetank new --engine`: the folder's name, its .gitignore, and a write that fails."""

import os
import resource
import shutil
import subprocess
from pathlib import Path

import pytest
from harness import ROOT

SOLUTION = Path(ROOT, "tests/compat/frozen/5853071/lab/solution")
BUILD_OUTPUT = {
    "c": ["my-tests.so"],
    "go": ["engine", "engine.so", "engine.h", "engine.test", "cover.out"],
    "goroutines": ["engine", "engine.test", "cover.out"],
    "java": ["classes/Main.class", "target/site/index.html"],
    "python": ["wavetank/__pycache__/aio.pyc", ".pytest_cache/README.md", ".coverage"],
    "rust": ["target/debug/my-tests"],
    "lab": ["engine", "build_errors.txt", "scratch/1/log"],
}
USERS_FILES = ["found/a.scenario", "scenarios/out/a.scenario", "scenarios/target/a.scenario",
               "src/engine/a.go", "vendor/library.so", "Cargo.lock"]


def new(t, language, path="my-tests", **more):
    lab = ["--from", str(SOLUTION), "--field", "votedFor=Ballot"] if language == "lab" else []
    return t.wavetank("new", "--engine", language, *lab, path, **more)


def files_below(folder):
    return {str(path.relative_to(folder)) for path in folder.rglob("*") if path.is_file()}


@pytest.mark.parametrize("language", BUILD_OUTPUT)
@pytest.mark.slow
def test_git_ignores_build_output_and_nothing_else(t, language):
    if not shutil.which("git"):
        pytest.skip("git is not installed")
    new(t, language).expect(0)
    folder = Path(t.path("my-tests"))
    wanted = files_below(folder) | {*USERS_FILES}
    for path in (*USERS_FILES, *BUILD_OUTPUT[language], "out/json/a.trace.jsonl"):
        t.write(folder / path, "")
    subprocess.run(["git", "init", "-q"], cwd=folder, check=True, capture_output=True)
    listed = subprocess.run(["git", "ls-files", "--others", "--exclude-per-directory=.gitignore"],
                            cwd=folder, check=True, capture_output=True, text=True).stdout
    assert {*listed.splitlines()} == wanted


@pytest.mark.slow
def test_a_name_may_have_hyphens(t):
    """test_runners.py builds and runs such a folder in the other languages."""
    if not shutil.which("cc") or not shutil.which("make"):
        pytest.skip("cc and make are not both installed")
    new(t, "c").expect(0, out="./my-tests.so")
    subprocess.run(["make", "-sC", t.path("my-tests"), "CFLAGS="], check=True)
    t.scenario("a.scenario", "engine my-tests\ncluster 3\nelect n1\n")
    t.wavetank("run", "--engine", "my-tests/my-tests.so", "a.scenario").expect(0, out="1 passed")
    new(t, "c", "./-tests").expect(2, err="'-tests' is no name")


@pytest.mark.slow
@pytest.mark.parametrize("language", BUILD_OUTPUT)
def test_a_failed_write_leaves_nothing_and_can_be_repeated(t, language):
    def small_files():
        resource.setrlimit(resource.RLIMIT_FSIZE, (4000, 4000))

    new(t, language, "first").expect(0)  # a lab needs Go's cache, which could not grow later
    shutil.rmtree(t.path("first"))
    os.mkdir(t.path("empty"))
    new(t, language, "empty/a/b/mine", limits=small_files).expect(
        4, err=["cannot write empty/a/b/mine/", "File too large"], not_err=".wavetank-")
    assert [*Path(t.folder).rglob("*")] == [Path(t.path("empty"))]
    new(t, language, "empty/a/b/mine").expect(0)
    assert os.listdir(t.path("empty/a/b")) == ["mine"]


def test_what_is_in_the_way_of_a_folder_stays(t):
    t.write("file", "mine")
    os.symlink("absent", t.path("link"))
    new(t, "c", "file/mine").expect(4, err="cannot make the folder file")
    new(t, "c", "link").expect(4, err="cannot make the folder link")
    assert sorted(os.listdir(t.folder)) == ["file", "link"]
