"""tools/test ends with the names of the failed tests, because CI may keep only the log's end."""
import shutil
import subprocess
from pathlib import Path

from harness import ROOT, Skipped, check, main, test

PROJECT = r"""project('example')
test('good', find_program('true'))
"""
FAILURES = r"""
test('cases', find_program('printf'), protocol: 'tap',
  args: '1..2\nok 1 - first\nnot ok 2 - second\n# too wide\n')
test('program', find_program('sh'), args: ['-c', 'echo last words >&2; exit 3'])
"""


def run_tests(t, project):
    if not shutil.which("meson"):
        raise Skipped("meson is not in PATH")
    t.write("meson.build", project)
    t.write("tools/common.sh", Path(ROOT, "tools/common.sh").read_bytes() + b"need() { :; }\n")
    script = shutil.copy(Path(ROOT, "tools/test"), t.path("tools"))
    done = subprocess.run([script, "--quick"], capture_output=True, text=True, check=False)
    return done.returncode, done.stdout


@test
def failed_tests_are_repeated_before_the_counts(t):
    code, out = run_tests(t, PROJECT + FAILURES)
    ending = out.partition("== Failures\n")[2]
    check("build-test: cases: FAIL\n    not ok 2 - second\n    # too wide\n" in ending, out)
    check("build-test: program: FAIL\n    last words\n" in ending, out)
    check(code == 1 and ending.endswith("\n1 passed, 2 failed, 0 skipped\n"), out)


@test
def a_failed_build_is_named(t):
    code, out = run_tests(t, PROJECT + "error('broken')\n")
    check(code == 1 and "== Failures\nbuild-test: the build failed\n" in out, out)


@test
def a_good_run_lists_no_failures(t):
    code, out = run_tests(t, PROJECT)
    check(code == 0 and "== Failures" not in out, out)
    check(out.endswith("\n1 passed, 0 failed, 0 skipped\n"), out)


main()
