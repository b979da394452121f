"""tools/test, .ci/run and the long check every-case, in small example projects."""
import os
import re
import shutil
import signal
import subprocess
import sys
from pathlib import Path

from harness import ROOT, Result, Skipped, check, main, test

GOOD = "test('good', find_program('true'), suite: 'some')\n"
CI_TOOLS = ("lint", "determinism", "instructions", "docs")


def shell_test(name, script, protocol="tap", more=""):
    return (f"test('{name}', find_program('sh'), protocol: '{protocol}', suite: 'cli', {more}\n"
            f"  args: ['-c', '''{script}'''])\n")


def tap(name, *lines, code=0):
    return shell_test(name, "".join(f'echo "{line}"; ' for line in lines) + f"exit {code}")


def stub(t, path, text=""):
    os.chmod(t.path(t.write(path, f"#!/bin/sh\n{text}\n")), 0o755)


def checkout(t, tests, languages=""):
    """The real scripts, which install nothing here."""
    if not shutil.which("meson"):
        raise Skipped("meson is not in PATH")
    t.write("meson.build", f"project('example'{languages})\n{tests}")
    shutil.copytree(Path(ROOT, "tools/testing"), t.path("tools/testing"), dirs_exist_ok=True)
    for path in ("tools/test", ".ci/run", "tests/long/every-case", "tests/systems/long_check.sh"):
        shutil.copy(Path(ROOT, path), t.path(t.write(path, "")))
    t.write("tools/common.sh", Path(ROOT, "tools/common.sh").read_bytes() + b"need() { :; }\n")


def run(t, script, *args):
    env = t.environment(PATH=f"{t.path('bin')}:{os.environ['PATH']}", WAVETANK_CACHE=t.path("kept"))
    done = subprocess.run([t.path(script), *args], env=env, capture_output=True, text=True,
                          check=False)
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


@test
def cases_are_counted_and_each_skip_is_named(t):
    r = run_tests(t, GOOD + "".join([
        tap("mixed", "1..3", "ok 1 - runs", "ok 2 - needs Go # SKIP no Go", r"ok 3 - a \# SKIP"),
        tap("only skips", "1..2", "ok 1 - one # SKIP no Java", "ok 2 - two # skip"),
        tap("plan at the end", "ok 1 - unit", "ok 2 - unit", "1..2"),
        tap("no plan", "1..0 # SKIP no nm"),
        shell_test("page", "echo skipped: no jq; exit 77", "exitcode"),
    ]))
    expect_end(r, 0, "5 passed, 0 failed, 5 skipped")
    check(sorted(section(r, "Skipped")) == [f"{line} [build-test]" for line in [
        "mixed: needs Go: no Go", "no plan: no nm", "only skips: one: no Java",
        "only skips: two: no reason given", "page: no jq"]], r.story())
    r.expect(0, not_out="== Failures")


@test
def failed_cases_are_repeated_before_the_counts(t):
    r = run_tests(t, GOOD + "".join([
        tap("cases", "1..3", "ok 1 - first", "not ok 2 - second", "# too wide", "not ok 3 - third",
            code=1),
        shell_test("program", "echo last words >&2; exit 3", "exitcode"),
    ]))
    expect_end(r, 1, "2 passed, 3 failed, 0 skipped")
    failures = "\n".join(section(r, "Failures"))
    for text in ("build-test: cases: second\n    # too wide\nbuild-test: cases: third",
                 "build-test: program\n    last words\n"):
        check(text in failures, r.story())


@test
def a_failure_outside_the_cases_counts(t):
    r = run_tests(t, "".join([
        tap("leaks at the exit", "1..1", "ok 1 - fine", code=99),
        tap("ends early", "1..3", "not ok 1 - bad", code=1),
        shell_test("hangs", "echo 1..1; exec sleep 600", more="timeout: 1,"),
    ]))
    expect_end(r, 1, "1 passed, 4 failed, 0 skipped")
    r.expect(1, out="Meson's result: TIMEOUT")


@test
def a_failed_build_is_named(t):
    r = run_tests(t, GOOD + "error('broken')\n")
    expect_end(r, 1, "0 passed, 1 failed, 0 skipped")
    check(section(r, "Failures")[0] == "Building without sanitizers (build-test)", r.story())


@test
def a_project_without_tests_fails(t):
    expect_end(run_tests(t, ""), 1, "0 passed, 1 failed, 0 skipped")


def ci_checkout(t, **scripts):
    # The nested run must see no trace of the outer one.
    checkout(t, shell_test("good", 'test -z "$WAVETANK_STAGES"', "exitcode") +
             "configure_file(input: 'program', output: 'wavetank', copy: true)\n", ", 'c'")
    stub(t, "program", scripts.get("storm", ""))
    stub(t, "bin/npm", "exit 1")
    for name in CI_TOOLS:
        stub(t, f"tools/{name}", scripts.get(name, ""))


@test
def ci_prints_the_time_of_each_stage_and_counts_failed_ones(t):
    ci_checkout(t, instructions="exit 4", docs="exit 1", storm="exit 1")
    r = run(t, ".ci/run")
    expect_end(r, 1, "2 passed, 2 failed, 1 skipped")
    check(stages(r) == [
        "Linters", "Comparing builds", "Counting instructions (skipped)",
        "Documentation site (failed)", "Packages", "Fetching Mermaid",
        "Building without sanitizers (build-test)", "Testing without sanitizers",
        "Random runs (findings go to build-test/found) (failed)",
        "Building with ASan and UBSan (build-sanitize)", "Testing with ASan and UBSan", "in total",
    ], r.story())


@test
def too_many_instructions_alone_fail_ci(t):
    ci_checkout(t, instructions="exit 1")
    expect_end(run(t, ".ci/run"), 1, "2 passed, 1 failed, 0 skipped")


@test
def ci_ends_with_the_summary_after_an_early_failure(t):
    ci_checkout(t, determinism="exit 3")
    r = run(t, ".ci/run")
    expect_end(r, 1, "0 passed, 1 failed, 0 skipped")
    check(stages(r) == ["Linters", "Comparing builds (failed)", "in total"], r.story())


@test
def a_cancelled_ci_names_the_stage(t):
    ci_checkout(t, lint="echo started; exec sleep 600")
    with subprocess.Popen([t.path(".ci/run")], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                          text=True, start_new_session=True) as ci:
        check("started\n" in ci.stdout, "the linters did not start")
        os.killpg(ci.pid, signal.SIGTERM)
        r = Result([".ci/run"], ci.wait(), ci.stdout.read(), "", 0)
    check(r.code != 0 and r.out.endswith("\n0 passed, 1 failed, 0 skipped\n"), r.story())
    check(stages(r) == ["Linters (failed)", "in total"], r.story())


def every_case(t, tests):
    """The test 'wavetank plant' runs only in the second build."""
    checkout(t, tests + """test('wavetank plant', find_program('sh'), args: ['-c',
        'exit ' + ('-DRAFT_PLANTED_BUGS=0' in get_option('c_args') ? '0' : '77')])""", ", 'c'")
    for tool in ("go", "cargo", "javac", "mvn", "vim", "npm"):
        stub(t, f"bin/{tool}")
    stub(t, "tools/engines", 'mkdir -p build/engines && cd build/engines && touch "$@"')
    return run(t, "tests/long/every-case")


@test
def the_long_check_builds_each_engine_that_a_test_asks_for(t):
    wanted = {name for path in Path(ROOT, "tests/cli").glob("test_*.py")
              for name in re.findall(r'built_engine\("(\w+)"', path.read_text(encoding="utf-8"))}
    check(len(wanted) >= 3, wanted)
    tests = [shell_test(name, f"test -f ../build/engines/{name} || exit 77", "exitcode")
             for name in wanted]
    every_case(t, "".join(tests)).expect(0, out=f"{len(wanted) + 1} cases ran, 0 never ran")


@test
def the_long_check_fails_for_any_case_that_never_runs(t):
    every_case(t, tap("new test", "1..2", "ok 1 - one", "ok 2 - two # SKIP no Zig")).expect(
        1, out=["never ran: new test: two: no Zig", "1 never ran"])


@test
def the_long_check_fails_for_a_failed_case(t):
    every_case(t, tap("new test", "1..1", "not ok 1 - one")).expect(1, out=", 0 never ran")


SKIPPING = ("from harness import Skipped, main, test\n"
            "@test\ndef lazy(t):\n    raise Skipped('no Go')\nmain()\n")


@test
def a_long_check_can_forbid_skips_in_one_file(t):
    t.write("skips.py", SKIPPING)
    for value, code, line in (("", 0, "\nok 1 - lazy # SKIP no Go"), ("1", 1, "\nnot ok 1 - lazy")):
        done = subprocess.run(
            [sys.executable, "-B", t.path("skips.py")], capture_output=True, text=True, check=False,
            env=t.environment(PYTHONPATH=f"{ROOT}/tests/cli", WAVETANK_NO_SKIPS=value))
        check(done.returncode == code and line in done.stdout and "no Go" in done.stdout, done)


@test
def tests_that_nothing_starts_are_named(t):
    t.write("build/meson-info/intro-targets.json", "[]")
    t.write("build/meson-info/intro-tests.json", f'["{t.path("tests/cli/test_late.py")}"]')
    t.write("tests/long/slow", "python3 tests/cli/long_used.py\n")
    t.write("tests/cli/long_used.py", SKIPPING)
    unstarted = {
        "tests/cli/long_unused.py": SKIPPING.replace("main()", "if __name__:\n    main()"),
        "tests/cli/test_without_main.py": SKIPPING.replace("main()", ""),
        "tests/cli/test_late.py": SKIPPING + "@test\ndef after_main(t): pass\n",
        "a/b/c/test/deep.c": "int main(void) {}\n",
    }
    for name, text in unstarted.items():
        t.write(name, text)
    done = subprocess.run([sys.executable, f"{ROOT}/tests/found/found.py", "--in", t.path("build")],
                          env=t.environment(ROOT=t.folder), capture_output=True, text=True,
                          check=False)
    named = re.findall(r"^#   (\S+)", done.stdout, re.M)
    check(done.returncode == 1 and sorted(named) == sorted(unstarted), done)


main(at_once=2)
