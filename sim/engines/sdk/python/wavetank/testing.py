"""Runs a folder's scenarios and a short search under pytest. A whole test file is:

    from wavetank.testing import scenario_tests

    test_engine = scenario_tests(__file__, "main.py")

The program is $WAVETANK, or else `wavetank` on the PATH. `pytest --cov` also measures the engine.
"""

import contextlib
import os
import re
import shlex
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

# `python -m unittest` imports every test*.py of a project, also where pytest is not installed.
with contextlib.suppress(ImportError):
    import pytest

__all__ = ["scenario_tests"]

_SEARCH = "search"
_SUFFIX = ".scenario"


def scenario_tests(test_file: str | os.PathLike[str], *arguments: str,
                   seeds: int = 100) -> Callable[..., None]:
    """Returns a test function with a case for each scenario, and one named "search".

    The scenarios are those beside `test_file`, and below scenarios/ and found/ there. A case's
    name is the relative path without its suffix. The engine is this Python with `arguments`,
    started in that folder. The search runs the seeds from 1 to $WAVETANK_SEEDS, or else to `seeds`,
    and saves each new finding in found/. It fails only for these: a stored finding is a case of
    its own. It waives the rules in $WAVETANK_WAIVE.
    """
    folder = Path(test_file).resolve().parent
    files = _scenario_files(folder)

    @pytest.mark.parametrize("name", [*files, _SEARCH])
    def test(name: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
        engine = shlex.join([sys.executable, *_coverage_arguments(), *arguments])
        if name == _SEARCH:
            report = _search(folder, engine, os.environ.get("WAVETANK_SEEDS") or str(seeds))
        else:
            report = _run_scenario(folder, engine, files[name], tmp_path)
        # pytest hides the output of a test that passes, but a broken or waived rule must be seen.
        must_be_seen = re.search(r"(?m)^remark |\bwaived\b", report)
        with capsys.disabled() if must_be_seen else contextlib.nullcontext():
            if report:
                print(f"\n{report}")

    return test


def _scenario_files(folder: Path) -> dict[str, str]:
    """Returns the relative path of each test's scenario, in the order of these paths.

    They are those at the top, and those that `wavetank run` finds in the two folders.
    """
    paths = [*_scenarios_in(folder, deep=False)]
    for inner in (folder / "found", folder / "scenarios"):
        if inner.is_dir():
            paths += _scenarios_in(inner, deep=True)
    files: dict[str, str] = {}
    for file in sorted((str(path.relative_to(folder)) for path in paths), key=os.fsencode):
        name = file[:-len(_SUFFIX)]
        files[file if name == _SEARCH or name in files else name] = file
    return files


def _scenarios_in(folder: Path, *, deep: bool, above: Sequence[Path] = ()) -> Iterator[Path]:
    """Follows links, except those to a folder that the walk is inside of.

    It leaves out hidden names, pipes and devices. A broken link counts, so that its test reports
    it.
    """
    if any(map(folder.samefile, above)):
        return
    for path in folder.iterdir():
        if path.name.startswith("."):
            continue
        if os.path.isfile(path) or not os.path.exists(path):
            if path.name.lower().endswith(_SUFFIX):
                yield path
        elif deep and path.is_dir():
            yield from _scenarios_in(path, deep=True, above=[*above, folder])


def _coverage_arguments() -> list[str]:
    """While coverage.py measures the tests, the engine writes data files beside theirs."""
    module: Any = sys.modules.get("coverage")
    coverage = module and module.Coverage.current()
    if not coverage or "COV_CORE_DATAFILE" in os.environ:  # pytest-cov before 7 does it itself
        return []
    data_file = os.path.abspath(coverage.get_option("run:data_file"))
    words = ["-m", "coverage", "run", "--parallel-mode", f"--data-file={data_file}"]
    if coverage.config.config_file:
        words.append(f"--rcfile={os.path.abspath(coverage.config.config_file)}")
    if coverage.get_option("run:branch"):
        words.append("--branch")
    if sources := coverage.get_option("run:source"):
        paths = [os.path.abspath(source) if os.path.isdir(source) else source for source in sources]
        words.append("--source=" + ",".join(paths))
    return words


def _program() -> str:
    named = os.environ.get("WAVETANK")
    if found := shutil.which(named or "wavetank"):
        return os.path.abspath(found)
    problem = f"$WAVETANK is {named}, which is no program" if named else "it is not on the PATH"
    pytest.fail(f"These tests need the program wavetank, but {problem}.\n"
                "Install Wavetank's package, or run ./tools/demo in its source and set WAVETANK to "
                "the path of build/wavetank (docs/tutorial/install.md).", pytrace=False)


def _wavetank(folder: Path, words: Sequence[str]) -> subprocess.CompletedProcess[str]:
    # Both streams share one pipe. A search ends when that is closed, so it ends with this process.
    # After an exception, `with` closes it too, where subprocess.run() would kill the search in the
    # middle of writing a finding.
    with subprocess.Popen([_program(), *words], cwd=folder, stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8",
                          errors="replace") as process:
        output = process.communicate()[0]
    return subprocess.CompletedProcess(process.args, process.returncode, output)


def _run_scenario(folder: Path, engine: str, file: str, out: Path) -> str:
    """Returns the caveats of its pass, such as the lines that never ran."""
    results = out / "results.xml"
    done = _wavetank(
        folder, ["run", "--engine", engine, "--out", str(out), "--junit", str(results), "--", file])
    if done.returncode:
        pytest.fail(done.stdout or f"wavetank ended with code {done.returncode}", pytrace=False)
    # A scenario with `with` lines has several cases.
    skips = [case.find("skipped") for case in ElementTree.parse(results).iter("testcase")]
    reasons = [skip.get("message", "") for skip in skips if skip is not None]
    if reasons and len(reasons) == len(skips):
        pytest.skip(reasons[0])
    remarks = ElementTree.parse(results).iter("system-out")
    return "\n".join(f"{file}: {remark.text}" for remark in remarks)


def _search(folder: Path, engine: str, seeds: str) -> str:
    if not (seeds.isascii() and seeds.isdigit() and int(seeds) > 0):
        pytest.fail(f"WAVETANK_SEEDS is '{seeds}', but must be a number of seeds, such as 10000",
                    pytrace=False)
    more = ["--known", "found"] if (folder / "found").is_dir() else []
    if waived := os.environ.get("WAVETANK_WAIVE"):
        more += ["--waive", waived]
    done = _wavetank(
        folder, ["fuzz", "--engine", engine, "--seeds", f"1..{seeds}", "--found", "found", *more])
    report = done.stdout or f"wavetank ended with code {done.returncode}"
    if done.returncode == 1:
        report += "Each new finding in found/ is a test from now on."
    if done.returncode:
        pytest.fail(report, pytrace=False)
    return report
