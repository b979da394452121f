"""The scripts of tools/, on simulated systems: PATH holds only basic tools and stubs.

$TEST_BASH names the shell, for example a bash 3.2."""

import ast
import glob
import json
import os
import re
import shutil
import subprocess
import sys

import pytest
from harness import PROGRAM, ROOT, Result, check

BASH = os.environ.get("TEST_BASH") or shutil.which("bash")
BASIC = "awk basename cat dirname find grep head ln mkdir mv rm sed sort tail tee touch xargs"
SCENARIO = "partitions/partitioned_leader_steps_down"
STUBS = {
    "ar": "",
    "cc": "echo cc 16.2.0; echo ' /usr/include'",
    "python3": "echo Python 3.15.0",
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
    defaults = {"PATH": t.path("bin"), "WAVETANK": PROGRAM, "CC": None, "JAVA_HOME": None}
    env = t.environment(**defaults | variables)
    done = subprocess.run(
        [BASH, *args], cwd=t.folder, env=env, capture_output=True, text=True, check=False
    )
    return Result(args, done.returncode, done.stdout, done.stderr, 0)


OLD_GCC = "echo 'cc (Debian 12.2.0-14) 12.2.0'"
COMPILER = "Wavetank needs GCC 16 or clang 22, but "
PYTHON = "Wavetank needs Python 3.15, but "


@pytest.mark.parametrize(
    ("commands", "faults"),
    [
        ({"cc": OLD_GCC, "python3": "echo Python 3.11.2"}, ["GCC 12.2.0", "python3 is 3.11.2"]),
        ({"cc": "echo Debian clang version 19.1.7"}, ["cc is clang 19.1.7"]),
        ({"cc": "echo cc 16.2.0; echo ' /env/sysroot/usr/include'"}, ["the system's headers"]),
        ({"python3": "echo Python 3.9.2"}, ["python3 is 3.9.2"]),
        ({"python3": None}, ["there is no python3"]),
    ],
    ids=["Debian", "old clang", "own headers", "old Python", "no Python"],
)
def test_one_message_names_what_is_missing_before_anything_is_installed(t, commands, faults):
    if "the system's headers" in faults and not os.path.isdir("/usr/include"):
        pytest.skip("this system has no /usr/include")
    prepare(t, **{"apt-get": "touch installed", "dpkg-query": ""}, **commands)
    done = script(t, "tools/demo").expect(4, err=[*faults, "\n   ./tools/toolchain\n"])
    assert (COMPILER in done.err, PYTHON in done.err) == ("cc" in commands, "python3" in commands)
    assert not done.out
    assert not t.exists("installed")
    assert not t.exists("build")


@pytest.mark.slow
def test_the_compiler_is_that_of_the_variable_or_else_that_of_the_toolchain(t):
    prepare(t, cc=OLD_GCC, mine="echo clang version 22.1.8; echo ' /usr/include'")
    command = "source tools/common.sh; check_toolchain build"
    script(t, "-c", command, CC="mine -g").expect(0)
    stub(t, "build-toolchain/bin/cc", STUBS["cc"])
    script(t, "-c", command).expect(0)
    script(t, "-c", command, CC="gone").expect(4, err=["no gone", "   unset CC\n"],
                                               not_err="tools/toolchain")
    stub(t, "build-toolchain/bin/cc", OLD_GCC)
    script(t, "-c", command, CC="gone").expect(4, err="   unset CC\n   ./tools/toolchain\n")


def test_a_wrong_flag_is_not_taken_for_a_compiler_that_is_missing(t):
    prepare(t, cc='case $* in *-bogus*) exit 1 ;; esac; echo cc 16.2.0')
    script(t, "-c", "source tools/common.sh; check_toolchain build", CFLAGS="-bogus").expect(0)


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("meson"), reason="it needs Meson")
@pytest.mark.parametrize(
    ("tool", "now"),
    [("cc", None), ("cc", "echo cc 99.1.0"), ("python3", None), ("python3", "echo Python 3.11.2")],
)
def test_an_outdated_build_folder_is_renewed_with_its_options_and_engines(t, tool, now):
    t.write("tools/common.sh", t.read(f"{ROOT}/tools/common.sh"))
    t.write("meson.build", "project('x', 'c')\nfind_program('python3', version: '>=3.15')\n")
    for name in "cc", "python3":
        stub(t, f"old/{name}", f'exec "{shutil.which(name)}" "$@"')
    path = os.environ["PATH"]
    first = "source tools/common.sh; configure build -Doptimization=s"
    old = {"PATH": f"{t.path('old')}:{path}", "CC": t.path("old/cc"), "CFLAGS": "-DMINE='a b'"}
    script(t, "-c", first, **old).expect(0)
    t.write("build/engines/etcd.so", "")
    later = "source tools/common.sh; check_toolchain build; configure_product"
    script(t, "-c", later, PATH=path, CC="gone").expect(0, not_out="Renewing")

    os.remove(t.path(f"old/{tool}"))
    if now:
        stub(t, f"old/{tool}", now)
    script(t, "-c", later, PATH=path, CC="gone").expect(4, err="there is no gone")
    script(t, "-c", later, PATH=path).expect(0, out="Renewing build/")
    script(t, "-c", later, PATH=path).expect(0, not_out="Renewing")
    options = json.loads(t.read("build/meson-info/intro-buildoptions.json"))
    values = {option["name"]: option["value"] for option in options}
    assert (values["optimization"], values["c_args"]) == ("s", ["-DMINE=a b"])
    assert t.exists("build/engines/etcd.so")


@pytest.mark.skipif(not shutil.which("make"), reason="it needs make")
def test_the_c_template_names_the_compiler_that_it_needs(t):
    stub(t, "old", "echo 'unrecognized option' >&2; exit 1")
    t.write("mine/Makefile", t.read(f"{ROOT}/sim/engines/new/c/Makefile"))
    for name in "my_raft.c", "raft.c", "raft.h":
        t.write(f"mine/{name}", "")
    done = script(t, "-c", "make -C mine CC=../old", PATH=os.environ["PATH"])
    done.expect(2, out="This needs GCC 16 or clang 22.")


@pytest.mark.slow
def test_the_python_binding_names_the_python_that_it_needs(t):
    binding = f"{ROOT}/sim/engines/sdk/python"
    ast.parse(t.read(f"{binding}/wavetank/__init__.py"), feature_version=(3, 8))
    program = """import sys
sys.version_info = (3, 14, 2)
try:
    from wavetank import observed
finally:
    print([name for name in sys.modules if name.startswith("wavetank.")])
"""
    command = [sys.executable, "-Bc", program]
    done = subprocess.run(command, cwd=binding, capture_output=True, text=True, check=False)
    assert "binding needs Python 3.15" in done.stderr
    assert done.stdout == "[]\n"  # an older Python cannot parse the other modules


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
