""".ci/release, bench/run and what their scripts share, with stand-ins in a small repository."""

import os
import re
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from harness import ROOT, check_none
from stand_in_checks import (
    Checkout,
    pytestmark,  # noqa: F401 (it marks every case)
)

SHARED = 'source "$(dirname "$0")/../../tools/testing/shared_builds.sh"\n'


def verdict(result):
    return re.sub(r", in \d+ min$", "", result.out.splitlines()[-1])


def test_a_run_ends_with_one_verdict_and_the_next_runs_all_checks_again(t):
    c = Checkout(t, bad="echo log of bad; exit 3", good="echo log of good")
    for _ in range(2):
        r = c.release().expect(1, out="bad.log\nlog of bad\n", not_out="log of good")
        assert "\n1 passed, 1 failed, 0 skipped\n" in r.out
        assert verdict(r) == "FAILED: the release" and sorted(c.started()) == ["bad", "good"]
    assert verdict(c.release("good").expect(0)) == "passed: good"
    assert c.started() == ["good"]
    c.shell("rm -r tests/release/bad build-results")
    assert verdict(c.release().expect(0)) == "passed: the release"


def test_a_check_that_is_skipped_or_cannot_start_fails_the_release(t):
    c = Checkout(t, good="", unable="echo skipped: no Go; exit 77")
    r = c.release().expect(1, out="\n1 passed, 0 failed, 1 skipped\n")
    assert re.search(r"(?m)^skipped +unable .* no Go$", r.out)
    c.shell("chmod -x tests/release/unable")
    c.release().expect(1, out="\n1 passed, 1 failed")


def test_soaks_and_benchmarks_run_only_when_they_are_asked_for(t):
    c = Checkout(t, soaks={"long": "", "longer": "exit 1"}, benchmarks={"rate": ""}, check="")
    c.release().expect(0)
    assert c.started() == ["check"]
    assert verdict(c.release("--soak").expect(1)) == "FAILED: the soaks"
    assert sorted(c.started()) == ["long", "longer"]
    c.release("long").expect(0)
    c.run("bench/run", "rate").expect(0)
    assert c.started() == ["long", "rate"]
    assert c.release("--list").expect(0).out == "check\n"
    assert c.release("--soak", "--list").expect(0).out == "long\nlonger\n"
    assert c.run("bench/run").expect(0).out == "rate\n"


def test_an_unknown_word_runs_nothing(t):
    c = Checkout(t, benchmarks={"rate": ""}, a="")
    c.release("a", "b").expect(2, err="there is no check 'b'")
    c.release("--status").expect(2, err="there is no option '--status'")
    c.release("rate").expect(2, err="bench/run rate")
    c.run("bench/run", "a").expect(2, err="there is no benchmark 'a'")
    c.run("bench/run", "rate", "rate").expect(2)
    assert not t.exists("build-results/started")


@pytest.mark.parametrize("name", ["RUNS", "BLESS", "WAVETANK", "FIRST_SEED", "STORY_SEEDS"])
def test_a_variable_changes_only_a_check_that_is_named(t, name):
    c = Checkout(t, a=f'[ -z "${name}" ]')
    c.release(**{name: "1"}).expect(0)
    c.release("a", **{name: "1"}).expect(1)


def test_each_commit_gives_a_soak_other_seeds(t):
    soak = 'source "$(dirname "$0")/../systems/searches.sh"\nas_soak'
    c = Checkout(t, soaks={"a": soak})
    t.write("tests/systems/searches.sh", Path(ROOT, "tests/systems/searches.sh").read_bytes())
    for _ in range(2):
        first = int(c.commit("true")[:6], 16) * 10_000_000 + 1
        c.release("--soak").expect(0)
        assert f"The seeds begin at {first}." in t.read("build-results/soaks/a.log")


def test_the_two_longest_checks_start_first_and_run_side_by_side(t):
    meet = "# minutes: 5\ntimeout 60 sh -c '{} build-results/pipe'".format
    c = Checkout(t, a="# minutes: 1", b=meet("echo >"), c=meet("cat"))
    c.shell("mkdir build-results; mkfifo build-results/pipe")
    c.release().expect(0)
    assert c.started()[-1] == "a"


@pytest.mark.skipif(sys.platform != "linux", reason="there is no /proc")
@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
@pytest.mark.long
def test_an_interrupt_stops_every_child(t, number):
    c = Checkout(t, benchmarks={"rate": ""}, a="""
        trap 'echo >build-results/cleaned' EXIT
        (setsid sh -c 'exec sleep 600 3>build-results/pipe' &)
        read -r <build-results/never""")
    c.shell("mkdir build-results; mkfifo build-results/pipe build-results/never")
    with (subprocess.Popen([t.path(".ci/release")], env=c.env, stdout=subprocess.DEVNULL) as run,
          open(t.path("build-results/pipe"), "rb", buffering=0) as orphan):
        c.release().expect(4, err="is running in this checkout")
        c.run("bench/run", "rate").expect(4, err="is running in this checkout")
        run.send_signal(number)
        assert run.wait() == 128 + number
        os.set_blocking(orphan.fileno(), False)
        assert orphan.read() == b"", "the orphan still holds the pipe"
    assert t.exists("build-results/cleaned")


def test_a_shared_build_is_made_once_in_each_run(t):
    build = f"{SHARED}build() {{ echo built >>build-results/builds; }}\nonce thing build\n"
    c = Checkout(t, a=build, b=build, c=build)
    for builds in 1, 2:
        c.release().expect(0)
        assert len(t.lines("build-results/builds")) == builds


def test_a_shared_build_that_fails_halfway_fails_every_check_that_needs_it(t):
    build = f"{SHARED}build() {{ false; true; }}\nonce thing build\n"
    Checkout(t, a=build, b=build).release().expect(1, out="\n0 passed, 2 failed")


def test_a_check_that_changes_a_shared_build_fails_the_release(t):
    build = f"{SHARED}build() {{ mkdir -p build-x; touch build-x/file; }}\nonce build-x build\n"
    c = Checkout(t, reads=build, writes=f"{build}touch -d tomorrow build-x/file")
    c.release().expect(1, out=["2 passed", "A check has changed build-x/file"])
    c.release("reads").expect(0)


def scripts(*folders):
    return {path.name: path.read_text("utf-8") for x in folders for path in Path(ROOT, x).iterdir()}


def test_no_check_builds_the_shared_engines_without_the_lock():
    check_none(name for name, text in scripts("tests/release", "tests/soaks").items()
               if re.search(r"(?m)^tools/engines", text))


@pytest.mark.parametrize(("command", "folders"), [
    (".ci/release", ["tests/release", "tests/soaks"]), ("bench/run", ["bench/benchmarks"])])
def test_every_script_that_a_page_names_exists(command, folders):
    paths = [x for y in ("README.md", "*/README.md", "docs/**/*.md") for x in Path(ROOT).glob(y)]
    named = re.findall(rf"{command} ([a-z][\w-]+)", "".join(x.read_text("utf-8") for x in paths))
    assert named and not set(named) - scripts(*folders).keys()


def test_each_benchmark_has_a_published_figure():
    figures = Path(ROOT, "bench/manual_figures.json").read_text("utf-8")
    manual = "".join(path.read_text("utf-8") for path in Path(ROOT, "docs").rglob("*.md"))
    check_none(x for x in scripts("bench/benchmarks") if f"bench/run {x}" not in figures + manual)


def test_no_check_builds_an_old_release():
    releases = [f"(?<!frozen/){path.name}" for path in Path(ROOT, "tests/compat/frozen").iterdir()]
    old = re.compile("|".join([r"\bgit\b.* (?:checkout|archive|worktree)\b", *releases]))
    texts = scripts("tests/release", "tests/soaks", "bench/benchmarks")
    check_none(f"{name}: {found[0]}" for name, text in texts.items() if (found := old.search(text)))
