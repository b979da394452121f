"""The scripts of tools/, on simulated systems: PATH holds only basic tools and stubs.

$TEST_BASH names the shell, for example a bash 3.2."""

import glob
import os
import re
import shutil
import subprocess

import pytest
from harness import PROGRAM, ROOT, Result, check

BASH = os.environ.get("TEST_BASH") or shutil.which("bash")
BASIC = "awk basename cat dirname find grep ln mkdir mv rm sed sort tail tee touch xargs"
SCENARIO = "partitions/partitioned_leader_steps_down"
STUBS = {
    "cc": "",
    "pkg-config": 'test "$2" != "$NO_LIBRARY"',
    "meson": 'mkdir -p "$2"; touch "$2/build.ninja"',
    "ninja": """awk 'BEGIN { for (i = 1; i <= 500; i++) printf "[%3d%%] Compiling\\n", i / 5 }'
ln -sf "$WAVETANK" "$2/wavetank"
""",
}


def stub(t, path, text):
    os.chmod(t.path(t.write(path, f"#!/bin/sh\n{text}\n")), 0o755)


def prepare(t, **commands):
    """A checkout on a system without apt. A command that is None is missing."""
    for path in ("tools/demo", "tools/common.sh", "tools/install/other_systems.sh"):
        t.write(path, t.read(os.path.join(ROOT, path)))
    t.write(f"scenarios/{SCENARIO}.scenario", t.read(f"{ROOT}/scenarios/{SCENARIO}.scenario"))
    for name, text in {**STUBS, **commands}.items():
        if text is not None:
            stub(t, f"bin/{name}", text)
    for name in BASIC.split():
        os.symlink(shutil.which(name), t.path(f"bin/{name}"))


def script(t, *args, **variables):
    env = t.environment(PATH=t.path("bin"), WAVETANK=PROGRAM, CC=None, JAVA_HOME=None, **variables)
    done = subprocess.run(
        [BASH, *args], cwd=t.folder, env=env, capture_output=True, text=True, check=False
    )
    return Result(args, done.returncode, done.stdout, done.stderr, 0)


@pytest.mark.slow
def test_each_package_manager_gets_the_line_for_what_is_missing(t):
    prepare(t, ninja=None)
    lines = [
        "dnf install ninja-build jansson-devel\n",
        "apk add samurai jansson-dev\n",
        "pacman -S --needed ninja jansson\n",
        "brew install ninja jansson\n",
    ]
    script(t, "tools/demo", NO_LIBRARY="jansson").expect(4, out=lines)
    for line in lines:
        manager = "bin/" + line.split()[0]
        stub(t, manager, "echo was called")
        others = [other for other in lines if other != line]
        script(t, "tools/demo", NO_LIBRARY="jansson").expect(
            4, out=line, not_out=[*others, "was called"], err="cannot build"
        )
        os.remove(t.path(manager))


def test_a_missing_optional_package_is_named_and_the_script_continues(t):
    prepare(t, dnf="")
    command = "source tools/common.sh; need meson check valgrind"
    done = script(t, "-c", command, NO_LIBRARY="check")
    done.expect(0, out="dnf install check-devel valgrind\n")


@pytest.mark.slow
def test_each_library_of_the_program_is_required(t):
    prepare(t, dnf="")
    for library, package in {
        "zlib": "zlib-devel",
        "libpcre2-8": "pcre2-devel",
        "libedit": "libedit-devel",
        "libcmark": "cmark-devel",
        "yaml-0.1": "libyaml-devel",
    }.items():
        script(t, "tools/demo", NO_LIBRARY=library).expect(4, out=package, err="cannot build")


@pytest.mark.slow
def test_the_demo_is_short_on_a_complete_system_and_can_run_again(t):
    prepare(t, dnf="")
    for _ in range(2):
        done = script(t, "tools/demo").expect(
            0, out=["90% 100%\n", "1 passed", "Java is not installed"], not_out="dnf"
        )
        check(len(done.out.splitlines()) < 40 and not done.err, done.story())


def test_the_demo_compiles_once(t):
    prepare(t, ninja='echo "$*" >>compiled\n' + STUBS["ninja"])
    script(t, "tools/demo").expect(0)
    check(t.lines("compiled") == ["-C build wavetank libraries"], t.read("compiled"))


@pytest.mark.slow
def test_the_demo_survives_java_without_plantuml(t):
    prepare(t, apk="", java="")
    script(t, "tools/demo", WAVETANK_PLANTUML_JAR="none.jar").expect(
        0, out=["apk add plantuml", "skipped: PlantUML"]
    )


def test_a_compiler_error_is_shown_and_ends_the_demo(t):
    prepare(t, ninja="echo '[ 50%] Compiling'; echo 'x.c:1: error: no'; exit 1")
    script(t, "tools/demo").expect(1, out=" 50%\nx.c:1: error: no\n", not_out="Running")


@pytest.mark.slow
def test_no_script_uses_syntax_of_bash_4(t):
    newer = re.compile(
        r"\b(mapfile|readarray|coproc|globstar|wait -n|(declare|local) -\w*[Ang])\b"
        r"|\$\{\w+(,|\^|@\w|\[-\d)|\|&|&>>|;&|\[ -v "
    )
    folders = ("tools", "tools/install", "tools/testing", ".ci", "tests/systems",
               "tests/release", "tests/soaks", "bench/benchmarks")
    paths = [p for f in folders for p in glob.glob(f"{ROOT}/{f}/*") if os.path.isfile(p)]
    scripts = [p for p in paths if p.endswith(".sh") or "env bash" in t.read(p)[:20]]
    check(len(scripts) > 20, scripts)
    for path in scripts:
        check(not newer.search(t.read(path)), f"{path}: {newer.search(t.read(path))}")
        script(t, "-n", path).expect(0)


@pytest.mark.parametrize(("name", "failing"), [("demo", "configure"), ("page", "--reconfigure")])
def test_an_error_of_meson_is_shown(t, name, failing):
    prepare(t, meson=f'case "$*" in *{failing}*) echo "ERROR: its reason"; exit 1 ;; esac')
    t.write("tools/page", t.read(f"{ROOT}/tools/page"))
    t.write("tools/install/other_systems.sh", "name_missing() { :; }\n")
    t.write("build/build.ninja", "")
    script(t, f"tools/{name}").expect(1, err="ERROR: its reason")


def test_no_script_discards_what_a_build_prints(t):
    """Meson and ninja print their errors on standard output."""
    patterns = ["tools/*", "tools/**/*.sh", ".ci/*", "tests/release/*", "tests/soaks/*",
                "bench/benchmarks/*", "tests/systems/*.sh"]
    paths = [path for each in patterns for path in glob.glob(f"{ROOT}/{each}", recursive=True)]
    discards = re.compile(r"\b(meson (setup|configure|install|compile)|ninja -C) .* >/dev/null")
    assert [path for path in paths if os.path.isfile(path) and discards.search(t.read(path))] == []
