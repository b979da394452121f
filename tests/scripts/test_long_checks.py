""".ci/long and what the long checks share, with stand-ins for the checks in a small repository."""

import json
import os
import re
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT, check_none, needs_bugs, seed_that_finds
from stand_in_checks import (
    CHECKED,
    Checkout,
    pytestmark,  # noqa: F401 (it marks every case)
)

sys.path.append(ROOT)
from bench.failing_seeds import repeat_fuzz

SHARED = 'source "$(dirname "$0")/../systems/long_check.sh"\n'


def test_a_run_is_summarized_and_the_next_repeats_only_what_has_not_passed(t):
    c = Checkout(t, bad="echo log of bad; exit 3", good="echo log of good",
                 unable="echo skipped: no Go; exit 77")
    assert set(c.status(1).values()) == {("never run", "")}
    for started in (["bad", "good", "unable"], ["bad", "unable"]):
        c.long().expect(1, out=["bad.log\nlog of bad\n", "\n1 passed, 1 failed, 1 skipped\n"],
                        not_out="log of good")
        assert sorted(c.started()) == started
    assert c.status(1) == {"good": ("passed", ""), "unable": ("skipped", "no Go"),
                           "bad": ("failed", "exit code 3 after: log of bad")}
    c.long("good").expect(0, out="\n1 passed, 0 failed, 0 skipped\n")
    assert c.started() == ["good"]


@pytest.mark.long
def test_a_release_waits_only_for_the_gates(t):
    c = Checkout(t, first="# purpose: gate", undeclared="", go="# purpose: area, for Go\nexit 1",
                 score="# purpose: benchmark\nexit 1")
    assert c.long("--release", "--list").expect(0).out.split() == ["first", "undeclared"]
    c.long("--release", "--status").expect(1, out="2 of 2 gates have not passed")
    c.long("--release").expect(0, out="\n2 passed, 0 failed")
    assert sorted(c.started()) == ["first", "undeclared"]
    c.long("--status", "--release").expect(0, out=CHECKED, not_out=["go ", "score"])
    rows = c.long("--status").expect(1, out=CHECKED).out.splitlines()[1:5]
    assert [row.split()[-1] for row in rows] == ["gate", "gate", "area", "benchmark"]
    c.long("--release", "go").expect(2, err="does not take 'go'")
    c.commit("echo '# purpose: gait' >>tests/long/undeclared")
    c.long("--release").expect(2, err="the purpose of undeclared must be one of gate, area")


def test_only_a_known_failure_of_a_soak_blocks_a_release(t):
    c = Checkout(t, gate="", search="# purpose: soak\ntest -f repaired")
    c.long("--release").expect(0)
    c.long("search").expect(1)
    c.commit("touch repaired")
    c.long("--release").expect(1, out=["blocked until this soak passes again: .ci/long search"])
    c.long("--release", "--status").expect(1, out="not checked: search has failed.")
    c.long("search").expect(0)
    c.long("--release", "--status").expect(0, out=CHECKED, not_out="search")


def test_soaks_run_one_at_a_time_with_the_seeds_of_their_commit(t):
    path = "tests/systems/searches.sh"
    t.write(path, Path(ROOT, path).read_bytes())
    soak = f"# purpose: soak\n# includes: soak\nmkdir build-busy || exit\nsource {path}\nas_soak"
    c = Checkout(t, a=f"{soak}\nrmdir build-busy", b=f"{soak}\nrmdir build-busy")
    for _ in range(2):
        first = int(c.commit("true")[:6], 16) * 10_000_000 + 1
        c.long("soak", WAVETANK_LONG_JOBS="2").expect(0, out="\n2 passed")
        assert f"The seeds begin at {first}." in t.read("build-long/a.log")


def test_a_name_also_runs_the_gate_that_was_split_from_it(t):
    c = Checkout(t, score="# purpose: benchmark", false="# includes: score", other="")
    c.long("score").expect(0, out="score also runs false.")
    assert sorted(c.started()) == ["false", "score"]


def test_each_check_declares_its_purpose():
    declared = re.compile(r"^# purpose: (gate|soak|benchmark|area, for .+)$", re.M)
    check_none(path.name for path in Path(ROOT, "tests/long").iterdir()
               if not declared.search(path.read_text("utf-8")))


def test_a_skipped_check_fails_no_run_but_leaves_the_release_unchecked(t):
    c = Checkout(t, unable="exit 77")
    c.long().expect(0)
    c.long("--release").expect(1, out="0 failed, 1 skipped")
    c.long("--status").expect(1, out="The release is not checked: 1 of 1 gates have not passed.")


@pytest.mark.long
def test_the_last_result_on_a_commit_decides_and_earlier_failures_are_told(t):
    c = Checkout(t, flaky='exit "$CODE"')
    for code, status in (0, ("passed", "")), (1, ("failed", "exit code 1")), (
            0, ("passed", "failures on this commit before: 1")):
        c.long("flaky", CODE=str(code))
        assert c.status(code) == {"flaky": status}


@pytest.mark.long
def test_a_result_outlasts_only_changes_to_the_manuals_text(t):
    c = Checkout(t, a="")
    c.long().expect(0)
    c.commit("echo more >>docs/page.md; echo new >README.md")
    assert c.status(0) == {
        "a": ("passed", f"on {c.first}; only the manual's text has changed since")}
    c.long().expect(0, out="\n1 passed")
    assert c.started() == ["a"]
    c.commit("git mv docs/examples/a.scenario docs/a.md")
    assert c.status(1) == {
        "a": ("ancestor",
              f"passed on {c.first}, 2 commits ago; docs/examples/a.scenario changed since")}
    c.long().expect(0)
    assert c.started() == ["a"]


@pytest.mark.long
def test_after_a_fix_the_status_tells_this_commit_from_its_ancestors(t):
    c = Checkout(t, again="", before="", broken="exit 3", new="", unable="exit 77")
    c.long("again", "before", "broken", "unable").expect(1)
    c.commit("echo fix >a.c")
    c.long("again").expect(0)
    since = f"on {c.first}, 1 commit ago; a.c changed since"
    assert c.status(1) == {"again": ("passed", ""), "before": ("ancestor", f"passed {since}"),
                           "broken": ("failed", f"failed {since}; exit code 3"),
                           "unable": ("skipped", f"skipped {since}"), "new": ("never run", "")}
    c.long("--status").expect(1, out=["1 passed, 1 ancestor, 1 failed, 1 skipped, 1 never run\n",
                                      "The release is not checked: 3 of 5 gates have not passed."])


@pytest.mark.long
def test_passes_on_an_ancestor_do_not_give_the_exit_code_of_a_complete_run(t):
    c = Checkout(t, a="", b="")
    c.long().expect(0)
    c.commit("echo fix >a.c")
    c.long("a").expect(0)
    c.long("--status").expect(1, out="1 of 2 gates have passed only on an ancestor. Run those that",
                              not_out="not checked")
    c.long("b").expect(0)
    c.status(0)


@pytest.mark.long
def test_the_nearest_ancestor_decides_and_another_branch_is_none(t):
    c = Checkout(t, a="test ! -e bug.c", b="")
    second, third = c.commit("echo >bug.c"), c.commit("echo >other.c")
    for commit in second, c.first:  # as in a bisection, the older commit runs last
        c.shell(f"git checkout -q {commit}")
        c.long("a")
    branch = c.commit("echo >branch.c")
    c.long().expect(0)
    c.shell(f"git checkout -q {third}")
    assert c.status(1) == {
        "a": ("failed", f"failed on {second}, 1 commit ago; other.c changed since; exit code 1"),
        "b": ("stale", f"passed on {branch}, which is no ancestor")}


def test_a_variable_that_changes_a_check_keeps_it_from_counting(t):
    c = Checkout(t, a='echo "${OWN_SIZE:-9}"')
    names = "BLESS, FIRST_SEED, OWN_SIZE, PYTEST_ADDOPTS, RUNS, SEEDS, WAVETANK, WAVETANK_PREFIX"
    objection = f"the environment sets {names}"
    c.long(**dict.fromkeys(names.split(", "), "1")).expect(0, out=f"not count, because {objection}")
    assert c.status(1) == {"a": ("not counted", f"passed on {c.first}, but {objection}")}


@pytest.mark.parametrize("path", ["docs/page.md", "new.c"])
@pytest.mark.long
def test_uncommitted_changes_do_not_count_and_hide_no_result(t, path):
    c = Checkout(t, a=f"! grep -q edit {path}", b="")
    c.long("a").expect(0)
    t.write(path, "edit")
    objection = f"the tree has uncommitted changes ({path})"
    c.long().expect(1, out=[f"will not count, because {objection}", "\n1 passed, 1 failed"])
    c.shell("git stash -qu")
    assert c.status(1) == {"a": ("passed", ""),
                           "b": ("not counted", f"passed on {c.first}, but {objection}")}
    c.long().expect(0)
    c.shell("git stash pop -q")
    c.long("--status").expect(1, out=f"The release is not checked: {objection}.")


@pytest.mark.parametrize(("edit", "what"), [
    ("git commit -q --allow-empty -m change", "the commit"),
    ("echo edit >>docs/page.md; git checkout -q .; touch -d 2001-01-01 docs/page.md",
     "docs/page.md"),
    ("echo edit >>meson.build", "meson.build"),
])
def test_a_change_during_a_check_keeps_it_from_counting(t, edit, what):
    c = Checkout(t, a=edit)
    c.long().expect(0)
    assert c.status(1) == {
        "a": ("not counted", f"passed on {c.first}, but {what} changed during the check")}


def test_installing_a_package_is_no_change(t):
    c = Checkout(t, a="touch -d 2001-01-01 meson.build")
    c.long().expect(0)
    c.status(0)


def test_nothing_counts_without_git(t):
    c = Checkout(t, a="")
    shutil.rmtree(t.path(".git"))
    c.long().expect(0)
    assert c.status(1) == {"a": ("not counted", "passed, but git knows no commit here")}


def test_times_are_added_up_and_a_line_that_was_cut_off_is_ignored(t):
    c = Checkout(t, a="", b="", c="")
    c.long().expect(0)
    rows = [row for row in map(json.loads, t.read("build-long/results.jsonl").strip().split("\n"))
            if row["verdict"] == "passed"]
    for row, (started, seconds) in zip(rows, ((0, 3600), (3000, 900), (9000, 61)), strict=True):
        row.update(started=started, seconds=seconds, cpu_seconds=20)
    t.write("build-long/results.jsonl", "\n".join(map(json.dumps, rows)) + '\n{"name": "a", "com')
    c.long("--status").expect(0, out=[" 1:00:00  gate\n", "add up to 1:16:01.",
                                      "they took 1:06:01,", "0:01:00 of CPU time"])


@pytest.mark.long
def test_the_longest_start_first_and_a_former_name_still_works(t):
    c = Checkout(t, a="# minutes: 1\n# includes: old older",
                 b="# minutes: 30\n# alone: it is timed", c="# minutes: 20", d="")
    c.long().expect(0)
    assert c.started() == ["c", "d", "a", "b"]
    c.long("older", "a").expect(0, out=["older is a part of a.", "\n1 passed"])
    assert c.started() == ["a"]
    assert c.long("--list").expect(0).out == "a\nb\nc\nd\n"
    for words in (["data"], ["--quick"], ["--status", "a"]):
        c.long(*words).expect(2, err=".ci/long --help")
    c.long(WAVETANK_LONG_JOBS="0").expect(2, err="positive number")


def test_checks_run_side_by_side_except_those_that_must_be_alone(t):
    meet = "timeout 60 sh -c '{} build-long/pipe'"
    alone = "# alone: it is timed\n"
    c = Checkout(t, a=meet.format("echo >"), b=meet.format("cat"), c=alone, d=alone)
    c.shell("mkdir build-long; mkfifo build-long/pipe")
    c.long(WAVETANK_LONG_JOBS="4").expect(0)
    rows = map(json.loads, t.read("build-long/results.jsonl").strip().split("\n"))
    starts = [row["verdict"] == "unfinished" for row in rows]
    assert starts == [True, True, False, False, True, False, True, False]


@pytest.mark.skipif(sys.platform != "linux", reason="there is no /proc")
@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
@pytest.mark.long
def test_an_interrupt_stops_every_child_and_the_next_run_continues(t, number):
    c = Checkout(t, a="# minutes: 99", c="# minutes: 1", b="""
        [ ! -e build-long/cleaned ] || exit 0
        trap 'echo >build-long/cleaned' EXIT
        (setsid sh -c 'exec sleep 600 3>build-long/pipe' &)
        read -r <build-long/never""")
    c.shell("mkdir build-long; mkfifo build-long/pipe build-long/never")
    with (subprocess.Popen([t.path(".ci/long")], env=c.env, stdout=subprocess.DEVNULL) as run,
          open(t.path("build-long/pipe"), "rb", buffering=0) as orphan):
        c.long().expect(4, err="another .ci/long is running")
        run.send_signal(number)
        assert run.wait() == 128 + number
        os.set_blocking(orphan.fileno(), False)
        assert orphan.read() == b"", "the orphan still holds the pipe"
    assert t.exists("build-long/cleaned") and c.started() == ["a", "b"]
    assert [state for state, _ in c.status(1).values()] == ["passed", "unfinished", "never run"]
    c.long().expect(0, out="\n3 passed")
    assert c.started() == ["b", "c"]


def test_a_shared_build_is_made_once_in_a_run_and_again_after_a_change(t):
    build = f"{SHARED}build() {{ echo built >>build-long/builds; }}\nonce thing build\n"
    c = Checkout(t, a=build, b=build, c=f"{build}git commit -q --allow-empty -m change",
                 d=f"# minutes: 0\n{build}")
    c.long("a", "b", WAVETANK_LONG_JOBS="2").expect(0)
    assert len(t.lines("build-long/builds")) == 1
    c.long("c", "d").expect(0)
    assert len(t.lines("build-long/builds")) == 3


def test_a_shared_build_that_fails_halfway_fails_every_check_that_needs_it(t):
    build = f"{SHARED}build() {{ false; true; }}\nonce thing build\n"
    Checkout(t, a=build, b=build).long().expect(1, out="\n0 passed, 2 failed")


def test_no_check_writes_to_a_shared_build_without_the_lock():
    unlocked = re.compile(r"^((configure|compile) build-release|tools/engines).*", re.M)
    check_none(f"{path.name}: use need_release or need_engines for: {found[0]}"
               for path in Path(ROOT, "tests/long").iterdir()
               if (found := unlocked.search(path.read_text("utf-8"))))


def real_checks():
    return {path.name: path.read_text("utf-8") for path in Path(ROOT, "tests/long").iterdir()}


def test_every_check_that_a_page_or_a_figure_names_exists():
    paths = *Path(ROOT, "docs").rglob("*.md"), *Path(ROOT, "bench").glob("*.md")
    texts = [path.read_text("utf-8") for path in (*paths, Path(ROOT, "bench/manual_figures.json"))]
    named = re.findall(r"\.ci/long ([a-z][\w-]+)", "".join(texts))
    assert named and not set(named) - {"soak", *real_checks()}


def test_a_new_check_replaces_an_old_one():
    assert len(real_checks()) <= 58


def test_each_benchmark_has_a_published_figure():
    figures = Path(ROOT, "bench/manual_figures.json").read_text("utf-8")
    manual = "".join(path.read_text("utf-8") for path in Path(ROOT, "docs").rglob("*.md"))
    check_none(name for name, text in real_checks().items()
               if "# purpose: benchmark" in text and f".ci/long {name}" not in figures + manual)


def test_the_recipes_are_tested_for_each_release():
    assert "# purpose: gate\n" in real_checks()["extending"]


def test_no_check_builds_an_old_release():
    releases = [f"(?<!frozen/){path.name}" for path in Path(ROOT, "tests/compat/frozen").iterdir()]
    old = re.compile("|".join([r"\bgit\b.* (?:checkout|archive|worktree)\b", *releases]))
    check_none(f"{name}: {found[0]}" for name, text in real_checks().items()
               if (found := old.search(text)))


# The real search of the core, which has a planted bug for as long as the file `bug` exists.
SEARCHING_SOAK = f"""# purpose: soak
export WAVETANK=$PWD/program FIRST_SEED=$(cat first) FINDINGS=build-long
python3 -B {ROOT}/bench/search_targets.py clean 100 && test ! -f other-failure"""
PROGRAM_WITH_BUG = f"""#!/bin/sh
echo "$*" >>build-long/calls
test -f other-runs && test "$1 $2" = "fuzz --json" && exec {PROGRAM} "$@"
test -f bug && set -- "$@" --bug read_unconfirmed
test -f bug || sed -i '/^bug /d' build-long/*.scenario # a library's finding has no such line
exec {PROGRAM} "$@"
"""


def failed_soak(t, edit="true"):
    """Returns the checkout, and the words for the failing seeds."""
    needs_bugs(t)
    if not shutil.which("time"):
        pytest.skip("GNU time is not installed")
    c = Checkout(t, gate="", search=SEARCHING_SOAK)
    os.chmod(t.path(t.write("program", PROGRAM_WITH_BUG)), 0o755)
    commit = c.commit(f"touch bug; echo 1 >first; {edit}")
    search = t.wavetank("fuzz", "--json", "--bug=read_unconfirmed", "--seeds=1..100",
                        "--found=build-found").expect(1)
    count = sum(json.loads(line)["runs"] for line in search.out.splitlines()[:-1])
    seeds = f"{count} failing seed{'s' * (count > 1)} of {commit}"
    c.long("search").expect(1, out=seeds)
    t.write("build-long/calls", "")
    return c, seeds


def test_a_failed_soak_counts_once_its_seeds_are_fixed(t):
    c, seeds = failed_soak(t)
    c.commit("echo 1000001 >first")
    c.long("search").expect(1, out=[f"runs only the {seeds} again", "neither known nor fixed"])
    c.commit("touch other-runs")  # the seeds pass, but the finding does not
    c.long("search").expect(1, out="neither known nor fixed")
    c.long("--release").expect(1, out="The release is blocked")
    c.commit("rm bug")
    c.long("search").expect(0)
    assert "1000001" not in t.read("build-long/calls")
    c.long("--release").expect(0)
    counts = f"search counts with {seeds}, now known or fixed.\n"
    c.long("--release", "--status").expect(0, out=counts + CHECKED)
    c.long("search").expect(0, not_out="runs only")
    assert "1000001" in t.read("build-long/calls")
    c.long("--status").expect(0, not_out="failing seed")


@pytest.mark.long
def test_seeds_do_not_excuse_another_failure_of_a_soak(t):
    c, _ = failed_soak(t, "touch other-failure")
    c.commit("rm bug other-failure")
    c.long("search").expect(1, out="but it has failed otherwise too")
    c.long("search").expect(0, not_out="runs only")


@pytest.mark.long
@pytest.mark.parametrize("code", [0, 77])
def test_a_soak_that_does_not_run_its_seeds_again_still_blocks(t, code):
    c, _ = failed_soak(t)
    c.commit(f"rm bug; sed -i '2i exit {code}' tests/long/search")
    c.long("search").expect(1, out="neither known nor fixed")
    c.long("--release").expect(1, out="The release is blocked")


@pytest.mark.long
def test_a_failing_seed_is_cleared_once_its_finding_is_stored(t):
    needs_bugs(t)
    seeds = seed_that_finds(t, "vote_twice")
    found = t.wavetank("fuzz", "--json", "--bug=vote_twice", f"--seeds={seeds}").expect(1)
    script = f"""from failing_seeds import *
if IS_REPEAT:
    repeat_fuzz("core", {PROGRAM!r}, lambda: ["--bug=vote_twice"], "build-found", Path("known"))
else:
    hand_over([seeds_of("core", json.loads({found.out.splitlines()[0]!r}), 0)])"""
    t.write("search.py", script)
    t.write("known/README", "")
    c = Checkout(t, search=f"# purpose: soak\nPYTHONPATH={ROOT}/bench python3 -B search.py")
    c.long("search").expect(1, out="1 failing seed of")
    c.long("search").expect(1, out="neither known nor fixed")
    c.commit("cp found/*.scenario known")
    c.long("search").expect(0, out="now known or fixed")


@pytest.mark.parametrize("bug, entries, state", [("", 200, "cleared"), ("bug no_noop", 1, "fails")])
def test_a_failure_is_cleared_only_if_it_is_no_finding(t, monkeypatch, bug, entries, state):
    """The correct core needs more than 5 s to send 200 entries one by one."""
    needs_bugs(t)
    story = f"""cluster 2; {bug}; option inflight_bytes_max 1; option latency 20ms; elect n1
        isolate n1; repeat {entries}; propose n1 "add 1"; end; step_down n1; heal
        timeout n1; advance 300ms
        read n1 "get" as probe; await not probe pending within 5s""".replace(";", "\n")
    t.wavetank("run", t.scenario("x.scenario", story)).expect(1, out="found probe pending")
    t.write("repeat", json.dumps({"search": "core", "first": 1, "last": 1, "scenario": story}))
    monkeypatch.setenv("WAVETANK_LONG_REPEAT", t.path("repeat"))
    monkeypatch.setenv("WAVETANK_LONG_SEEDS", t.path("seeds"))
    repeat_fuzz("core", PROGRAM, list, t.path("found"), None)
    assert json.loads(t.read("seeds"))["state"] == state
