"""tools/test, .ci/run and the check every-case, in small example projects."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT, Result, check

GOOD = "test('good', find_program('true'), suite: 'some')\n"
MESON_BUILD = Path(ROOT, "tests/found/meson.build").read_text(encoding="utf-8")
SETUPS = "".join(re.findall(r"add_test_setup\(.*?\)\n", MESON_BUILD, re.S))


def shell_test(name, script, protocol="tap", more=""):
    return (
        f"test('{name}', find_program('sh'), protocol: '{protocol}', suite: 'cli', {more}\n"
        f"  args: ['-c', '''{script}'''])\n"
    )


def tap(name, *lines, code=0):
    return shell_test(name, "".join(f'echo "{line}"; ' for line in lines) + f"exit {code}")


def stub(t, path, text=""):
    os.chmod(t.path(t.write(path, f"#!/bin/sh\n{text}\n")), 0o755)


def checkout(t, tests, languages=""):
    """The real scripts, which install nothing here."""
    if not shutil.which("meson"):
        pytest.skip("meson is not in PATH")
    t.write("meson.build", f"project('example'{languages})\n{SETUPS}{tests}")
    shutil.copytree(Path(ROOT, "tools/testing"), t.path("tools/testing"), dirs_exist_ok=True)
    for path in (
        "tools/test",
        ".ci/run",
        "tests/release/every-case",
        "tests/soaks/coverage",
    ):
        shutil.copy(Path(ROOT, path), t.path(t.write(path, "")))
    stubs = b"need() { :; }\nneed_python_packages() { :; }\nmissing_packages() { :; }\n"
    t.write("tools/common.sh", Path(ROOT, "tools/common.sh").read_bytes() + stubs)


def run(t, script, *args, **variables):
    env = t.environment(
        PATH=f"{t.path('bin')}:{os.environ['PATH']}", WAVETANK_CACHE=t.path("kept"), **variables
    )
    done = subprocess.run(
        [t.path(script), *args], env=env, capture_output=True, text=True, check=False
    )
    return Result((script, *args), done.returncode, done.stdout, done.stderr, 0)


def run_tests(t, tests):
    checkout(t, tests)
    return run(t, "tools/test", "--quick")


def section(result, heading):
    return result.out.partition(f"\n== {heading}\n")[2].partition("\n\n")[0].splitlines()


def expect_end(result, code, counts):
    check(result.code == code and result.out.endswith(f"\n{counts}\n"), result.story())


def stages(result):
    return [re.fullmatch(r" *\d+ s  (.*)", line)[1] for line in section(result, "Times")]


@pytest.mark.slow
def test_cases_are_counted_and_each_skip_is_named(t):
    r = run_tests(
        t,
        GOOD
        + "".join(
            [
                tap(
                    "mixed",
                    "1..3",
                    "ok 1 - runs",
                    "ok 2 - needs Go # SKIP no Go",
                    r"ok 3 - a \# SKIP",
                ),
                tap("only skips", "1..2", "ok 1 - one # SKIP no Java", "ok 2 - two # skip"),
                tap("plan at the end", "ok 1 - unit", "ok 2 - unit", "1..2"),
                tap("no plan", "1..0 # SKIP no nm"),
                shell_test("page", "echo skipped: no jq; exit 77", "exitcode"),
            ]
        ),
    )
    expect_end(r, 0, "5 passed, 0 failed, 5 skipped")
    check(
        sorted(section(r, "Skipped"))
        == [
            f"{line} [build-test]"
            for line in [
                "mixed: needs Go: no Go",
                "no plan: no nm",
                "only skips: one: no Java",
                "only skips: two: no reason given",
                "page: no jq",
            ]
        ],
        r.story(),
    )
    r.expect(0, not_out="== Failures")


@pytest.mark.slow
@pytest.mark.long
def test_failed_cases_are_repeated_before_the_counts(t):
    r = run_tests(
        t,
        GOOD
        + "".join(
            [
                tap(
                    "cases",
                    "1..3",
                    "ok 1 - first",
                    "not ok 2 - second",
                    "# too wide",
                    "not ok 3 - third",
                    code=1,
                ),
                shell_test("program", "echo last words >&2; exit 3", "exitcode"),
            ]
        ),
    )
    expect_end(r, 1, "2 passed, 3 failed, 0 skipped")
    failures = "\n".join(section(r, "Failures"))
    for text in (
        "build-test: cases: second\n    # too wide\nbuild-test: cases: third",
        "build-test: program\n    last words\n",
    ):
        check(text in failures, r.story())


@pytest.mark.slow
def test_a_failure_outside_the_cases_counts(t):
    checkout(
        t,
        "".join(
            [
                tap("leaks at the exit", "1..1", "ok 1 - fine", code=99),
                tap("ends early", "1..3", "not ok 1 - bad", code=1),
                shell_test("hangs", "echo 1..1; exec sleep 600", more="timeout: 1,"),
            ]
        ),
    )
    t.write("meson.build", re.sub(r"multiplier: \d+", "multiplier: 1", t.read("meson.build")))
    r = run(t, "tools/test", "--quick")
    expect_end(r, 1, "1 passed, 4 failed, 0 skipped")
    r.expect(1, out="Meson's result: TIMEOUT")


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("user", [0, 1000])
def test_a_package_that_cannot_be_installed_is_named_and_the_other_cases_run(t, user):
    """apt has no tmux here.  Only root can install perl."""
    checkout(t, GOOD + shell_test("screen", "echo skipped: no tmux; exit 77", "exitcode"))
    shutil.copytree(Path(ROOT, "tools/install"), t.path("tools/install"))
    t.write(
        "tools/common.sh",
        Path(ROOT, "tools/common.sh").read_bytes()
        + b"""
installed() { case $1 in tmux | perl) [ -f "has-$1" ] ;; esac; }
again() { "$@"; }
""",
    )
    stub(t, "bin/id", f"echo {user}")
    stub(t, "bin/sudo", "exit 1")
    stub(t, "bin/dpkg-query")
    stub(t, "bin/apt-get", 'case "$*" in *tmux*) exit 100 ;; *perl) touch has-perl ;; esac')
    r = run(t, "tools/test")
    expect_end(r, 0, "1 passed, 0 failed, 1 skipped")
    missing = "perl tmux" if user else "tmux"
    check(section(r, "Left out")[1].endswith(f"which are not installed: {missing}"), r.story())


@pytest.mark.slow
@pytest.mark.long
def test_a_failed_build_is_named(t):
    r = run_tests(t, GOOD + "error('broken')\n")
    expect_end(r, 1, "0 passed, 1 failed, 0 skipped")
    check(section(r, "Failures")[0] == "Building without sanitizers (build-test)", r.story())


@pytest.mark.slow
@pytest.mark.long
def test_a_project_without_tests_fails(t):
    expect_end(run_tests(t, ""), 1, "0 passed, 1 failed, 0 skipped")


def ci_checkout(t, lint="", storm=""):
    # The nested run must see no trace of the outer one.
    checkout(
        t,
        shell_test("good", 'test -z "$WAVETANK_STAGES"', "exitcode")
        + "configure_file(input: 'program', output: 'wavetank', copy: true)\n",
        ", 'c'",
    )
    stub(t, "program", storm)
    stub(t, "bin/npm", "exit 1")
    stub(t, "tools/lint", lint)


@pytest.mark.slow
@pytest.mark.long
def test_ci_prints_the_time_of_each_stage_and_counts_failed_ones(t):
    ci_checkout(t, storm="exit 1")
    r = run(t, ".ci/run")
    expect_end(r, 1, "2 passed, 1 failed, 0 skipped")
    check(
        stages(r)
        == [
            "Linters",
            "Packages",
            "Fetching Mermaid",
            "Building without sanitizers (build-test)",
            "Testing without sanitizers",
            "Random runs (findings go to build-test/found) (failed)",
            "Building with ASan and UBSan (build-sanitize)",
            "Testing with ASan and UBSan",
            "in total",
        ],
        r.story(),
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    ("part", "titles"),
    [
        ("lint", ["Linters"]),
        (
            "plain",
            [
                "Packages",
                "Fetching Mermaid",
                "Building without sanitizers (build-test)",
                "Testing without sanitizers",
                "Random runs (findings go to build-test/found)",
            ],
        ),
        (
            "sanitizers",
            [
                "Packages",
                "Building with ASan and UBSan (build-sanitize)",
                "Testing with ASan and UBSan",
            ],
        ),
    ],
)
def test_ci_runs_one_part_alone(t, part, titles):
    ci_checkout(t)
    r = run(t, ".ci/run", part).expect(0)
    assert stages(r) == [*titles, "in total"]
    assert len(section(r, "Left out")) == (part != "lint")


def test_ci_refuses_an_unknown_part(t):
    ci_checkout(t)
    run(t, ".ci/run", "fast").expect(2, err="there is no option 'fast'", not_out="Linters")
    run(t, ".ci/run", "lint", "plain").expect(2, not_out="Linters")


COSTS = "Costliest test files (CPU time, with child processes)"
# It takes a fixed CPU time, however busy the machine is.
BURN = "import time\nwhile time.process_time() < {}: pass\n"


@pytest.mark.slow
def test_the_summary_has_the_twenty_costliest_files_with_their_child_processes(t):
    python = f"{sys.executable} -S {t.path(t.write('burn.py', BURN.format(0.3)))}"
    cases = f"import os\ndef test_a(): os.system({python!r})\ndef test_b(): test_a()\n"
    cheap = "".join(GOOD.replace("good", f"good {number}") for number in range(20))
    unit = shell_test("unit", f"{python}; echo 1..2; echo ok 1; echo ok 2")
    r = run_tests(t, cheap + unit + python_tests(t, cases)).expect(0)
    rows = [re.fullmatch(r" *([\d.]+) s  (.*)", line).groups() for line in section(r, COSTS)]
    assert len(rows) == 21 and rows[-1][1] == "all 22 files"
    costs = {name: float(seconds) for seconds, name in rows[:2]}
    assert list(costs) == ["tests/cli/test_example.py", "unit"]
    assert costs["tests/cli/test_example.py"] >= 0.6 and costs["unit"] >= 0.3


@pytest.mark.slow
def test_ci_ends_with_the_summary_after_an_early_failure(t):
    ci_checkout(t, lint="exit 3")
    r = run(t, ".ci/run")
    expect_end(r, 1, "0 passed, 1 failed, 0 skipped")
    check(stages(r) == ["Linters (failed)", "in total"], r.story())


def gate_checkout(t, tests):
    """The case test_plant runs only in the second build."""
    plant = """import os, pytest
def test_plant():
    if "no-bugs" not in os.environ["BUILD"]: pytest.skip("built with bugs")
"""
    checkout(t, tests + python_tests(t, plant, "test_plant.py"), ", 'c'")
    for tool in ("go", "cargo", "javac", "mvn", "vim", "npm"):
        stub(t, f"bin/{tool}")
    stub(t, "tools/engines", 'mkdir -p build/engines && cd build/engines && touch "$@"')


def every_case(t, tests):
    gate_checkout(t, tests)
    return run(t, "tests/release/every-case")


@pytest.mark.slow
@pytest.mark.long
def test_every_case_fails_for_any_case_that_never_runs(t):
    every_case(t, tap("new test", "1..2", "ok 1 - one", "ok 2 - two # SKIP no Zig")).expect(
        1, out=["never ran: new test: two: no Zig", "1 never ran"]
    )


@pytest.mark.slow
@pytest.mark.long
def test_every_case_fails_for_a_failed_case(t):
    r = every_case(t, tap("new test", "1..1", "not ok 1 - one")).expect(1, out=", 0 never ran")
    assert {"new test", "tests/cli/test_plant.py"} < {x.split("  ")[-1] for x in section(r, COSTS)}


@pytest.mark.slow
def test_the_soak_fails_if_the_run_with_coverage_fails(t):
    gate_checkout(t, GOOD)
    stub(t, "tools/coverage", "echo below its figure; exit 1")
    run(t, "tests/soaks/coverage").expect(1, out="below its figure")


@pytest.mark.slow
@pytest.mark.long
def test_every_case_fails_for_a_collected_case_without_a_result(t):
    t.write(
        "tests/cli/test_lost.py",
        'import os\nif "BUILD" not in os.environ:\n    def test_lost(): pass\n',
    )
    every_case(t, GOOD).expect(1, out="test_lost.py::test_lost: it has no result")


@pytest.mark.slow
@pytest.mark.long
def test_every_case_repeats_no_case_that_has_passed_in_ci(t):
    gate_checkout(t, shell_test("unit", f"echo unit >>{t.path('ran')}", "exitcode"))
    case = 'def test_{0}(): print("{0}", file=open("ran", "a"))\n'.format
    t.write(
        "tests/cli/test_some.py",
        f"import pytest\n{case('fast')}@pytest.mark.slow\n"
        f"{case('slow')}@pytest.mark.slow\n@pytest.mark.long\n{case('long')}",
    )
    run(t, "tools/test", "--all").expect(0)
    for expected in (["long"], ["fast", "long", "slow", "unit"]):
        t.write("ran", "")
        run(t, "tests/release/every-case").expect(0, out=", 0 never ran")
        assert sorted(t.lines("ran")) == expected
        for log in Path(t.folder).glob("build-*/meson-logs/testlog*"):
            log.unlink()


CASES = """
import pytest
def test_fast(t): t.write("note.txt", "fast")
@pytest.mark.slow
def test_slow(): pass
@pytest.mark.slow
@pytest.mark.long
def test_long(): assert False
@pytest.mark.release
def test_release(): assert False
def test_lazy(): pytest.skip("no Go")
"""
UNIT_TEST = """
#include "tests/suite.h"
START_TEST(passes) { ck_assert(true); } END_TEST
int main(void)
{
    Suite *suite = suite_create("unit");
    TCase *fast = tcase_create("fast");
    tcase_add_test(fast, passes);
    suite_add_tcase(suite, fast);
    tcase_add_test(suite_slow_cases(suite), passes);
    return suite_main(suite);
}
"""


def python_tests(t, cases, name="test_example.py"):
    """Writes one test file with our configuration, and returns the Meson test that runs it."""
    for path in (
        ".pytest.ini",
        "tests/conftest.py",
        "tests/support/harness.py",
        "tests/support/build_folder.py",
    ):
        t.write(path, Path(ROOT, path).read_bytes())
    t.write(f"tests/cli/{name}", cases)
    return f"""test('pytest', find_program('{sys.executable}'),
        workdir: meson.project_source_root(),
        env: {{'WAVETANK': '{PROGRAM}', 'TMPDIR': '{t.folder}',
        'PYTEST_DISABLE_PLUGIN_AUTOLOAD': '1', 'BUILD': meson.project_build_root()}},
        args: ['-m', 'pytest', '--junitxml',
        meson.project_build_root() / 'meson-logs/pytest.junit.xml'])\n"""


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize(
    ("options", "counts", "left_out"),
    [
        ([], "2 passed, 0 failed, 1 skipped", "The cases that are marked slow, and sanitizers"),
        (["--quick"], "4 passed, 0 failed, 1 skipped", "Sanitizers"),
        (["--mermaid"], "4 passed, 0 failed, 1 skipped", "Sanitizers"),
        (["--all"], "4 passed, 0 failed, 1 skipped", None),
    ],
    ids=["default", "quick", "mermaid", "all"],
)
def test_the_options_choose_the_cases_and_what_is_left_out_is_named(t, options, counts, left_out):
    if subprocess.run(["pkg-config", "--exists", "check"], check=False).returncode:
        pytest.skip("Check is not installed")
    t.write("unit.c", UNIT_TEST)
    t.write("tests/suite.h", Path(ROOT, "tests/suite.h").read_bytes())
    stub(t, "bin/npm", "exit 1")
    checkout(
        t,
        python_tests(t, CASES)
        + """test('unit', executable('unit', 'unit.c',
        dependencies: dependency('check')), protocol: 'tap',
        env: ['CK_TAP_LOG_FILE_NAME=-', 'CK_VERBOSITY=silent'])""",
        ", 'c'",
    )
    r = run(t, "tools/test", *options)
    expect_end(r, 0, counts)
    sentences = [f"{left_out}. To run them: ./tools/test --all"] if left_out else []
    assert section(r, "Left out") == sentences
    assert section(r, "Skipped")[0].startswith("tests/cli/test_example.py::test_lazy: no Go [")
    folder = "build" if not options else "build-test" if left_out else "build-sanitize"
    assert section(r, "Skipped")[0].endswith(f"[{folder}]")


@pytest.mark.slow
def test_after_the_demo_the_product_is_not_compiled_again(t):
    t.write("main.c", "int main(void) { int unused; return 0; }\n")
    targets = "program = executable('wavetank', 'main.c')\nalias_target('libraries', program)\n"
    checkout(t, targets + "test('runs', program)\n", ", 'c'")
    shutil.copy(Path(ROOT, "tools/demo"), t.path("tools/demo"))
    run(t, "tools/demo").expect(0)

    def objects():
        return {path: path.stat().st_mtime_ns for path in Path(t.folder).rglob("main.c.o")}

    compiled = objects()
    os.utime(t.path("meson.build"))  # as after packages were installed
    expect_end(run(t, "tools/test"), 0, "1 passed, 0 failed, 0 skipped")
    assert compiled and objects() == compiled
    run(t, "tools/test", "--quick").expect(1, out="-Werror")


@pytest.mark.slow
def test_the_demo_chooses_a_level_of_optimization_only_for_a_new_folder(t):
    t.write("main.c", "int main(void) { return 0; }\n")
    targets = "program = executable('wavetank', 'main.c')\nalias_target('libraries', program)\n"
    checkout(t, targets, ", 'c'")
    shutil.copy(Path(ROOT, "tools/demo"), t.path("tools/demo"))
    run(t, "tools/demo").expect(0)
    assert " -Og " in t.read("build/compile_commands.json")
    subprocess.run(["meson", "configure", t.path("build"), "--buildtype=release"], check=True)
    run(t, "tools/demo").expect(0)
    assert " -O3 " in t.read("build/compile_commands.json")


@pytest.mark.slow
@pytest.mark.long
def test_a_failed_python_case_is_named_and_only_its_folder_is_kept(t):
    failing = 'def test_wide(t):\n    t.write("note.txt", "wide")\n    assert False, "too wide"\n'
    r = run_tests(t, python_tests(t, CASES + failing))
    expect_end(r, 1, "2 passed, 1 failed, 1 skipped")
    (kept,) = Path(t.folder).glob("wavetank-*")
    assert (kept / "note.txt").read_text() == "wide"
    failures = section(r, "Failures")
    assert failures[0] == "build-test: tests/cli/test_example.py::test_wide"
    assert "too wide" in failures[1] and failures[-1] == f"    its folder is kept: {kept}"


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize(
    ("cases", "named"),
    [
        ("import nothing_of_this_name\n", "build-test: tests/cli/test_example.py"),
        ("import os\ndef test_exits(): os._exit(3)\n", "build-test: pytest"),
        ("", "build-test: pytest"),
    ],
    ids=["cannot be imported", "ends pytest", "has no case"],
)
def test_a_broken_python_file_counts_as_a_failure(t, cases, named):
    r = run_tests(t, GOOD + python_tests(t, cases))
    expect_end(r, 1, "1 passed, 1 failed, 0 skipped")
    assert section(r, "Failures")[0] == named


def run_pytest(t, *args, **variables):
    env = t.environment(PYTEST_DISABLE_PLUGIN_AUTOLOAD="1", ROOT=None, TMPDIR=t.folder, **variables)
    done = subprocess.run(
        [sys.executable, "-m", "pytest", "-rs", *args],
        cwd=t.folder,
        env=env,
        capture_output=True,
        text=True,
        check=False,
    )
    return Result(args, done.returncode, done.stdout, done.stderr, 0)


@pytest.mark.slow
@pytest.mark.long
def test_a_check_can_forbid_skips_in_one_file(t):
    python_tests(t, CASES)
    run_pytest(t).expect(0, out=["no Go", "1 skipped"])
    run_pytest(t, WAVETANK_NO_SKIPS="1").expect(1, out=["it must run here", "no Go", "1 failed"])


@pytest.mark.slow
@pytest.mark.long
def test_one_case_runs_against_the_newest_build_and_names_its_folder(t):
    python_tests(t, 'def test_which(t): t.wavetank().expect(0, out="this is build-work")\n')
    case = "tests/cli/test_example.py::test_which"
    run_pytest(t, case, WAVETANK=None).expect(4, err="build/wavetank is not built")
    for age, folder in enumerate(["build-work", "build", "build-test"]):
        stub(t, f"{folder}/wavetank", f"echo this is {folder}")
        os.utime(t.path(f"{folder}/wavetank"), (0, 1000 - age))
    run_pytest(t, case, WAVETANK=None).expect(0, out=["build-work/wavetank", "1 passed"])
    failed = run_pytest(t, case, WAVETANK="build/wavetank").expect(1, out="this is build\n")
    (kept,) = Path(t.folder).glob("wavetank-*")
    assert str(kept) in failed.out
