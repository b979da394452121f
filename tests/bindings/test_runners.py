"""One behavior for the test runners: C, Go, Rust, Python and Java take turns in its table."""

import functools
import os
import shlex
import shutil
import signal
import subprocess
import time
from dataclasses import dataclass, field
from pathlib import Path
from xml.etree import ElementTree

import pytest
from each_once import each_once
from harness import PROGRAM, ROOT, Case
from runner_projects import FOLDER, PATIENCE_S, C, Go, Java, Python, Rust

PASSES = 'scenario "Passes"\ncluster 1\n'
FAILS = PASSES + "expect n1 term 7\n"
NOT_APPLICABLE = 'scenario "Transfers"\ncluster 3\nelect n1\ntransfer n1 -> n2\n'
PARTLY_APPLICABLE = 'scenario "Varies"\nwith pre_vote on off\ncluster 1\n'
ELECTS = PASSES + "elect n1\n"  # and so it fails with FAULT
FAULT = {"FAULT": "1"}
PIPE = object()


@dataclass
class Link:
    target: str


@dataclass
class Row:
    """In names and texts, BUG stands for the name that `wavetank fuzz` gives FAULT's finding."""

    results: list  # each test's name and verdict, in order
    files: dict = field(default_factory=dict)
    only: str | None = None
    variables: dict = field(default_factory=dict)
    saved: tuple = ()  # the files that get the finding; all others must stay as they are
    output: tuple = ()
    results_in_c: list | None = None  # where it matters that scenarios need no program


ROWS = {
    "a_new_folder": Row(
        files={"first.scenario": Link(f"{ROOT}/sim/engines/new/first.scenario")},
        results=[("first", "passed"), ("search", "passed")]),
    "places_and_order": Row(
        files={"z.scenario": PASSES, "scenarios/a/b.c.scenario": PASSES,
               "scenarios/a-b.scenario": PASSES, "found/deep/x.scenario": PASSES,
               "-dash.scenario": PASSES, "other/left_out.scenario": FAILS, "notes.txt": FAILS,
               ".#hidden.scenario": FAILS, "scenarios/.old/x.scenario": FAILS,
               "found/.hidden.scenario": FAILS, "scenarios/x.scenario.bak": FAILS},
        results=[("-dash", "passed"), ("found/deep/x", "passed"), ("scenarios/a-b", "passed"),
                 ("scenarios/a/b.c", "passed"), ("z", "passed"), ("search", "passed")],
        output=("1 run in",)),
    "links_and_cycles": Row(
        files={"../shared/fails.scenario": FAILS, "../shared/back": Link("../my-tests/scenarios"),
               "scenarios/shared": Link("../../shared"), "scenarios/twice": Link("../../shared"),
               "scenarios/loop": Link("."), "scenarios/nowhere": Link("absent"),
               "scenarios/broken.scenario": Link("absent"), "scenarios/pipe.scenario": PIPE,
               "linked.scenario": Link("../shared/fails.scenario"),
               "other/left_out.scenario": FAILS, "top": Link("other")},
        results=[("linked", "failed"), ("scenarios/broken", "failed"),
                 ("scenarios/shared/fails", "failed"), ("scenarios/twice/fails", "failed"),
                 ("search", "passed")],
        output=("scenarios/shared/fails.scenario:3:", "broken.scenario: No such file")),
    "names": Row(
        files={"search.scenario": FAILS, "UPPER.SCENARIO": PASSES,
               "scenarios/a folder.scenario/x.scenario": PASSES},
        results=[("UPPER", "passed"), ("scenarios/a folder.scenario/x", "passed"),
                 ("search.scenario", "failed"), ("search", "passed")]),
    "verdicts": Row(
        files={"fails.scenario": FAILS, "mistake.scenario": PASSES + "elect n9\n",
               "partly.scenario": PARTLY_APPLICABLE, "transfer.scenario": NOT_APPLICABLE},
        results=[("fails", "failed"), ("mistake", "failed"), ("partly", "passed"),
                 ("transfer", "skipped"), ("search", "passed")],
        output=("fails.scenario:3:", "expect n1 term 7", "there is no node 'n9'",
                "the engine 'my-tests' cannot")),
    "lines_that_did_not_complete": Row(
        files={"x.scenario": "cluster 3\ntolerant\nresume n1\n"}, only="x",
        results=[("x", "passed")], output=("line 3 never ran",)),
    "waivers": Row(
        files={"x.scenario": 'cluster 3\noption waive "commit_falls"\n'},
        variables={"WAVETANK_WAIVE": "two_votes term_led_twice"},
        results=[("x", "passed"), ("search", "passed")],
        output=("the rule commit_falls was waived", "waived: two_votes, broken in 0 runs",
                "waived: term_led_twice")),
    "a_new_finding_is_saved": Row(
        variables=FAULT, results=[("search", "failed")], saved=("found/BUG.scenario",),
        output=("nobody leads", "found/BUG.scenario", "is a test from now on")),
    "a_stored_finding_fails_by_itself": Row(
        files={"found/stored.scenario": ELECTS}, variables=FAULT,
        results=[("found/stored", "failed"), ("search", "passed")],
        output=("nobody leads", "0 new findings, 1 known")),
    "a_stored_finding_passes_after_the_repair": Row(
        files={"found/stored.scenario": ELECTS, "other.scenario": FAILS}, only="found/stored",
        results=[("found/stored", "passed")]),
    "a_finding_replaces_no_file": Row(
        files={"found/BUG.scenario": PASSES}, only="search", variables=FAULT,
        results=[("search", "failed")], saved=("found/BUG.2.scenario",),
        output=("found/BUG.2.scenario",)),
    "the_number_of_seeds": Row(
        variables={"WAVETANK_SEEDS": "2"}, results=[("search", "passed")], output=("2 runs in",)),
    **{f"seeds_{seeds}": Row(variables={"WAVETANK_SEEDS": seeds}, results=[("search", "failed")],
                             output=(seeds, "must be a number of seeds"))
       for seeds in ("0", "1..5", "-3", "many")},
    "no_program_on_the_path": Row(
        files={"a.scenario": PASSES}, variables={"WAVETANK": None, "PATH": "/absent"},
        results=[("a", "failed"), ("search", "failed")],
        results_in_c=[("a", "passed"), ("search", "failed")],
        output=("on the PATH", "nstall Wavetank", "set WAVETANK to")),
    "no_program_in_the_variable": Row(
        variables={"WAVETANK": "./nothing"}, results=[("search", "failed")],
        output=("./nothing", "set WAVETANK to")),
}


KINDS = C, Go, Rust, Python, Java


def label(value):
    return getattr(value, "language", None)


def slow_cases(names, cases):
    return pytest.mark.parametrize(
        names, [pytest.param(*case, marks=pytest.mark.slow) for case in cases], ids=label)


def only_for(*kinds):
    return slow_cases("kind", zip(kinds))


in_each_language = pytest.mark.parametrize("kind", [
    pytest.param(kind, marks=[pytest.mark.slow, *[pytest.mark.long] * (kind in (Python, Java))])
    for kind in KINDS], ids=label)


@pytest.fixture(scope="module")
def build(tmp_path_factory):
    """Builds the project of a language once."""
    folder = tmp_path_factory.mktemp("runners")

    @functools.cache
    def project_of(kind):
        (folder / kind.language).mkdir()
        return kind(Case(str(folder / kind.language)))

    yield project_of
    shutil.rmtree(folder)


@pytest.fixture
def project(build, kind):
    built = build(kind)
    built.clear()
    shutil.rmtree(built.folder.parent / "shared", ignore_errors=True)
    return built


def steps(text):
    """A finding's comments name the library's version and its own checksum."""
    return [line for line in text.splitlines() if not line.startswith("#")]


@pytest.fixture(scope="module")
def finding(tmp_path_factory):
    """The name and the steps of FAULT's finding, from `wavetank fuzz` without any runner."""
    t = Case(str(tmp_path_factory.mktemp("finding")))
    python = Python(t)
    t.wavetank("fuzz", "--engine", shlex.join([python.words(None)[0], "-B", "main.py"]),
               "--seeds", "1..1", cwd=python.folder, env=FAULT).expect(1)
    (path,) = (python.folder / "found").iterdir()
    return path.stem, steps(path.read_text("utf-8"))


def make_files(folder, files):
    for name, content in files.items():
        path = folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        if content is PIPE:
            os.mkfifo(path)
        elif isinstance(content, Link):
            path.symlink_to(content.target)
        else:
            path.write_text(content, "utf-8")


def texts_in_found(project):
    return {str(path.relative_to(project.folder)): path.read_text("utf-8")
            for path in (project.folder / "found").rglob("*") if path.is_file()}


# The runners of Go, Python and Java once hid the lines that never ran.
@slow_cases(("row_name", "kind"), each_once(
    ROWS, KINDS, also=[("lines_that_did_not_complete", kind) for kind in (Go, Python, Java)]))
def test_names_verdicts_and_saved_files(project, finding, row_name):
    row = ROWS[row_name]
    bug, bug_steps = finding
    make_files(project.folder, {name.replace("BUG", bug): text for name, text in row.files.items()})
    top, stored = project.added_files(), texts_in_found(project)
    results, output = project.run(row.only, **row.variables)

    space = "_" if project.language == "go" else " "  # package testing replaces it
    wanted = (project.language == "c" and row.results_in_c) or row.results
    assert results == [(name.replace(" ", space), word) for name, word in wanted], output
    for text in row.output:
        assert text.replace("BUG", bug) in output
    now = texts_in_found(project)
    assert {name: now.pop(name) for name in stored} == stored
    assert {name: steps(text) for name, text in now.items()} == {
        name.replace("BUG", bug): bug_steps for name in row.saved}
    assert project.added_files() == top | ({project.folder / "found"} if row.saved else set())


@slow_cases(("ending", "kind"), each_once(["exit", "abort", "fault"], KINDS))
@pytest.mark.usefixtures("plugin_crashes")
def test_a_library_that_ends_the_process_fails_its_scenario_and_the_search(project, ending):
    make_files(project.folder, {"elects.scenario": ELECTS, "passes.scenario": PASSES})
    results, output = project.run(ENDING=ending)
    assert results == [("elects", "failed"), ("passes", "passed"), ("search", "failed")], output
    assert "is a test from now on" in output


@pytest.mark.parametrize("name", ["places_and_order", "links_and_cycles", "names"])
def test_the_table_has_what_wavetank_run_finds(t, name):
    row, folder = ROWS[name], Path(t.path(FOLDER))
    make_files(folder, row.files)
    paths = sorted(path.name for path in folder.iterdir()
                   if path.name in ("found", "scenarios")
                   or (path.suffix.lower() == ".scenario" and path.name[0] != "."))
    t.wavetank("run", "--no-trace", "--junit", t.path("all.xml"), "--", *paths, cwd=folder)
    files = [case.get("file") for case in ElementTree.parse(t.path("all.xml")).iter("testcase")]
    assert [name.removesuffix(".scenario") for name, _ in row.results[:-1]] == [
        file[:-len(".scenario")] for file in files]


def wait_for(condition, what):
    deadline = time.monotonic() + PATIENCE_S
    while not condition():
        assert time.monotonic() < deadline, what
        time.sleep(0.02)


def cut_a_search(t, project, finding, cut, **variables):
    """`cut` gets the runner's process ID when the finding is there."""
    saved = project.folder / "found" / f"{finding[0]}.scenario"
    wrapper = t.path(t.write("wrapper", f'#!/bin/sh\ntrap : INT\n{shlex.quote(PROGRAM)} "$@"\n'
                                        f': >{shlex.quote(t.path("ended"))}\n'))
    os.chmod(wrapper, 0o700)
    with project.start(WAVETANK=wrapper, WAVETANK_SEEDS=str(10**9), **FAULT,
                       **variables) as runner:
        wait_for(lambda: saved.exists() or runner.poll() is not None, "there is no finding")
        assert runner.poll() is None, runner.communicate()[0]
        cut(runner.pid)
        wait_for(lambda: t.exists("ended"), "the search is still running")
    assert [*saved.parent.iterdir()] == [saved]
    name = f"found/{saved.stem}"
    assert project.run(name, **FAULT)[0] == [(name, "failed")]


@in_each_language
def test_a_search_ends_with_its_killed_runner_and_keeps_its_finding(t, project, finding):
    cut_a_search(t, project, finding, lambda pid: os.kill(pid, signal.SIGKILL))


@in_each_language
def test_a_search_ends_at_ctrl_c_and_keeps_its_finding(t, project, finding):
    cut_a_search(t, project, finding, lambda pid: os.killpg(pid, signal.SIGINT))


# ---- what only one language has ------------------------------------------------------------------


@only_for(Go)
def test_a_suggested_command_names_what_go_build_writes(project):
    assert "--engine ./engine found/" in project.run(**FAULT)[1]


@only_for(Java)
@pytest.mark.long
def test_a_search_ends_when_junits_timeout_interrupts_its_thread(t, project, finding):
    cut_a_search(t, project, finding, lambda pid: os.kill(pid, signal.SIGTERM), TIMES_OUT="1")


@pytest.mark.long
@only_for(Rust)
def test_the_options_of_rusts_harness(project):
    def harness(*words, code=0):
        done = subprocess.run([project.program, *words], env=project.t.environment(), text=True,
                              capture_output=True, check=False)
        assert done.returncode == code, done
        return done.stdout + done.stderr

    make_files(project.folder, {"first.scenario": PASSES, "found/wrong.scenario": FAILS,
                                "scenarios/a b/deep.scenario": PASSES,
                                "scenarios/transfer.scenario": NOT_APPLICABLE})
    assert "test result: FAILED. 2 passed; 1 failed; 1 ignored; 0 measured; 1 filtered out;" in (
        harness("--skip", "search", code=101))
    assert "running 1 test\ntest scenarios/a b/deep ... ok" in harness("deep")
    assert "running 0 tests" in harness("--exact", "deep")
    assert "unknown option --fast" in harness("--fast", code=101)
    # nextest asks these two questions, and skips the tests of the second answer.
    names = ["first", "found/wrong", "scenarios/a b/deep", "scenarios/transfer", "search"]
    assert harness("--list", "--format", "terse") == "".join(f"{name}: test\n" for name in names)
    assert harness("--list", "--format", "terse", "--ignored") == "scenarios/transfer: test\n"


@in_each_language
def test_a_remark_is_shown_although_the_search_passes(t, project):
    """This program stands for a search that has a remark."""
    program = t.write("remarking", "#!/bin/sh\necho 'remark vote_is_kept: A node votes once.'\n")
    os.chmod(t.path(program), 0o755)
    verbose = "-v", "-test.v", "-rsP", "--show-output"
    quiet = [word for word in project.words("search") if word not in verbose]
    env = project.t.environment(WAVETANK=t.path(program), PYTEST_DISABLE_PLUGIN_AUTOLOAD="1")
    output = subprocess.check_output(quiet, cwd=project.folder, env=env, stderr=subprocess.STDOUT)
    assert b"remark vote_is_kept" in output
