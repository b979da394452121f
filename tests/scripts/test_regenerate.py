"""tools/regenerate, in a copy of the scripts whose generators only say that they were called."""

import os
import subprocess
import sys

import pytest
from harness import ROOT, Result

LOG = 'echo "${BLESS:+BLESS }${WAVETANK_BLESS:+BLESS }$(basename "$0") $*" >>called'


@pytest.fixture
def regenerate(t):
    for path in ("tools/regenerate", "tools/common.sh", "tests/support/build_folder.py"):
        t.write(path, t.read(os.path.join(ROOT, path)))
    t.write("build/build.ninja", "")
    t.write("tests/a/test_with.py", 'def test_it():\n    golden("a.txt", "")\n')
    t.write("tests/a/test_without.py", "def test_it():\n    pass\n")
    python = f'[ "$1" = -B ] && exec {sys.executable} "$@"\n{LOG}'
    for name, text in {"ninja": LOG, "meson": LOG, "pytest": LOG, "python3": python}.items():
        os.chmod(t.path(t.write(f"bin/{name}", f"#!/bin/sh\n{text}\n")), 0o755)

    def run(*names):
        path = f"{t.path('bin')}:/usr/bin:/bin"
        env = t.environment(PATH=path, WAVETANK=None, ROOT=None, BLESS=None)
        command = ["bash", "tools/regenerate", *names]
        done = subprocess.run(
            command, cwd=t.folder, env=env, capture_output=True, text=True, check=False
        )
        return Result(names, done.returncode, done.stdout, done.stderr, 0)

    return run


def test_without_a_name_it_builds_and_then_regenerates_all(t, regenerate):
    regenerate().expect(0)
    called = t.lines("called")
    assert called[0] == f"ninja -C {t.path('build')} wavetank"
    for part in ("traits", "tests/thesis", "test_usage", "tests/schema", "pictures", "test_with"):
        assert any(part in line for line in called), part


def test_golden_runs_only_the_test_files_that_have_golden_files(t, regenerate):
    regenerate("golden").expect(0)
    assert t.lines("called")[1:] == [
        f"BLESS meson test -C {t.path('build')} trace sequence",
        "BLESS pytest -q tests/a/test_with.py",
    ]


def test_an_unknown_name_is_refused_before_anything_is_written(t, regenerate):
    regenerate("thesis", "goldne").expect(2, err="there is no option 'goldne'")
    assert not t.exists("called")


def test_each_test_that_it_names_exists(t):
    words = t.read(os.path.join(ROOT, "tools/regenerate")).split()
    named = [word.rstrip(";").split("::") for word in words if "::" in word]
    assert len(named) == 3
    for path, test in named:
        assert f"def {test}(" in t.read(os.path.join(ROOT, path))
