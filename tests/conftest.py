"""What all Python tests share: the fixture `t`, the folder of a failed test, skips and costs."""

import compileall
import os
import resource
import shlex
import shutil
import signal
import sys
import tempfile
from pathlib import Path

import pytest
from build_folder import PROGRAM, ROOT, has_planted_bugs
from harness import Case

# Set by a check that has provided all that its tests need.
NO_SKIPS = bool(os.environ.pop("WAVETANK_NO_SKIPS", ""))
os.environ.pop("WAVETANK_FIGURES", "")  # a test's short run of a benchmark gives no figure
QUICK_COMMANDS = {
    "java": "exec {} -XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
    "javac": "exec {} -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC",
    "go": "GOGC=400 exec {}",
}
FOLDER = pytest.StashKey[str]()
FAILED = pytest.StashKey[bool]()
CPU_AT_START = pytest.StashKey[float]()

os.environ["WAVETANK"] = PROGRAM  # for the benchmarks and test runners that the tests start
# Python would not notice an edit that a test makes within a second, if it had kept the bytecode.
os.environ["PYTHONDONTWRITEBYTECODE"] = "1"
sys.dont_write_bytecode = False  # the tests themselves are collected much faster with it
# pytest imports readline, which sets these.  The program would wrap its reports at that width.
for name in ("COLUMNS", "LINES"):
    os.environ.pop(name, None)
    os.unsetenv(name)
# nohup, or a script that starts the tests in the background, ignores these signals.  A program
# would inherit that, and a test that sends it one would wait forever.  A handler is not inherited.
for number in (signal.SIGHUP, signal.SIGINT, signal.SIGQUIT):
    if signal.getsignal(number) == signal.SIG_IGN:
        signal.signal(number, lambda *_: None)


@pytest.hookimpl(tryfirst=True)
def pytest_configure(config):
    """Meson names a file in its build folder, which a check of a release shares with others."""
    if path := os.environ.pop("WAVETANK_JUNIT", ""):
        config.option.xmlpath = path


def pytest_report_header():
    return f"program: {PROGRAM}"


def pytest_sessionstart(session):
    if not os.path.exists(PROGRAM):
        raise pytest.UsageError(f"{PROGRAM} is not built; see docs/CONTRIBUTING.md")
    if not hasattr(session.config, "workerinput"):  # once, before xdist starts its workers
        for folder in ("sdk", "new", "examples"):  # this halves the start of an engine
            compileall.compile_dir(f"{ROOT}/sim/engines/{folder}/python", quiet=2)


def pytest_collection_modifyitems(items):
    """A file runs in one process, so the longest starts first.  Otherwise it would end alone."""
    if path := os.environ.pop("WAVETANK_PASSED_CASES", ""):  # .ci/release every-case sets it
        passed = set(Path(path).read_text("utf-8").splitlines())
        items[:] = [item for item in items if item.nodeid not in passed]
    items.sort(key=lambda item: not item.nodeid.startswith("tests/compat/test_released.py"))


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_auto_num_workers():
    """One more than there are cores, because some cases only wait for a program that hangs."""
    cores = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count()
    return cores + 1


@pytest.fixture(scope="session", autouse=True)
def quick_tools():
    """`python3` in a command is the one that runs the tests.  The one in PATH may be a version
    manager's shell script, which would take most of an engine's time.  Java does without its
    optimizing compiler, which takes longer than the short programs here, and Go's compiler
    collects less garbage."""
    with tempfile.TemporaryDirectory(prefix="tools-") as folder:
        os.chmod(folder, 0o755)
        if sys.prefix == sys.base_prefix:  # a link would leave a virtual environment
            os.symlink(sys.executable, os.path.join(folder, "python3"))
        for name, command in QUICK_COMMANDS.items():
            if real := shutil.which(name):
                script = Path(folder, name)
                script.write_text(f'#!/bin/sh\n{command.format(shlex.quote(real))} "$@"\n', "utf-8")
                script.chmod(0o755)
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("PATH", folder, prepend=os.pathsep)
            yield


@pytest.fixture
def t(request):
    """A test's own folder, in which it runs the program.  It is kept if the test fails.

    pytest's `tmp_path` would not do: other users cannot enter it, and pytest removes it after three
    later sessions, which some of these tests start themselves."""
    folder = request.node.stash[FOLDER] = tempfile.mkdtemp(prefix="wavetank-")
    yield Case(folder)
    if not request.node.stash.get(FAILED, False):
        shutil.rmtree(folder, ignore_errors=True)


@pytest.fixture
def planted_bugs():
    if not has_planted_bugs():
        pytest.skip("built without bugs that could be planted")


def cpu_seconds():
    """Of this process, and of the child processes that have ended, with their own children."""
    usages = map(resource.getrusage, (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN))
    return sum(usage.ru_utime + usage.ru_stime for usage in usages)


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_protocol(item):
    item.stash[CPU_AT_START] = cpu_seconds()


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    if call.when == "teardown":  # for the JUnit file; a shared fixture counts for its first user
        spent = cpu_seconds() - item.stash[CPU_AT_START]
        item.user_properties.append(("cpu_seconds", f"{spent:.3f}"))
    report = (yield).get_result()
    if report.skipped and NO_SKIPS:
        report.outcome, report.longrepr = "failed", f"it must run here, but: {report.longrepr[2]}"
    if report.failed and FOLDER in item.stash:
        item.stash[FAILED] = True
        report.sections.append(("The folder of this test is kept", item.stash[FOLDER]))
        item.user_properties.append(("folder", item.stash[FOLDER]))  # for the JUnit file


@pytest.fixture
def plugin_crashes(monkeypatch):
    """ASan would report the memory of a plug-in that has aborted as leaked."""
    options = os.environ.get("ASAN_OPTIONS", "")
    monkeypatch.setenv("ASAN_OPTIONS", f"{options}:detect_leaks=0")
