"""Runs a folder's scenarios and a short search under pytest. A whole test file is:

    from wavetank.testing import scenario_tests

    test_engine = scenario_tests(__file__, "main.py")

The program is $WAVETANK, or else `wavetank` on the PATH. `pytest --cov` also measures the engine.
"""

from __future__ import annotations

import contextlib
import itertools
import os
import shlex
import shutil
import subprocess
import sys
from collections.abc import Callable, Sequence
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
    and saves each new finding in found/.
    """
    folder = Path(test_file).resolve().parent

    @pytest.mark.parametrize("name", [*_scenario_names(folder), _SEARCH])
    def test(name: str, tmp_path: Path) -> None:
        engine = shlex.join([sys.executable, *_coverage_arguments(), *arguments])
        if name == _SEARCH:
            _search(folder, engine, os.environ.get("WAVETANK_SEEDS") or str(seeds), tmp_path)
        else:
            file = _SEARCH + _SUFFIX if name == _SEARCH + _SUFFIX else name + _SUFFIX
            _run_scenario(folder, engine, file, tmp_path)

    return test


def _scenario_names(folder: Path) -> list[str]:
    """The file search.scenario keeps its suffix, because the search has its name."""
    files = sorted(folder.glob("*" + _SUFFIX))
    for inner in ("scenarios", "found"):
        files += sorted((folder / inner).rglob("*" + _SUFFIX))
    paths = [file.relative_to(folder) for file in files if not file.is_dir()]
    names = [path.as_posix().removesuffix(_SUFFIX) for path in paths
             if not any(part.startswith(".") for part in path.parts)]
    return [name + _SUFFIX if name == _SEARCH else name for name in names]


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
                "the path of build/wavetank (docs/install.md).", pytrace=False)


def _wavetank(folder: Path, words: Sequence[str]) -> subprocess.CompletedProcess[str]:
    return subprocess.run([_program(), *words], cwd=folder, stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8",
                          errors="replace", check=False)


def _run_scenario(folder: Path, engine: str, file: str, out: Path) -> None:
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


def _search(folder: Path, engine: str, seeds: str, out: Path) -> None:
    if not (seeds.isascii() and seeds.isdigit() and int(seeds) > 0):
        pytest.fail(f"WAVETANK_SEEDS is '{seeds}', but must be a number of seeds, such as 10000",
                    pytrace=False)
    # A saved finding fails as a test of its own, so the search fails only for new ones.
    known = ["--known", "found"] if any((folder / "found").rglob("*" + _SUFFIX)) else []
    new = out / "found"
    done = _wavetank(
        folder, ["fuzz", "--engine", engine, "--seeds", f"1..{seeds}", "--found", str(new), *known])
    report = done.stdout or f"wavetank ended with code {done.returncode}"
    for finding in sorted(new.rglob("*" + _SUFFIX)):
        saved = _save(finding, folder / "found")
        report = report.replace(str(finding), f"found/{saved.name}")
    if done.returncode:
        pytest.fail(report, pytrace=False)
    print(report)


def _save(finding: Path, found: Path) -> Path:
    """Copies a finding to NAME.scenario, or NAME.2.scenario and so on, without replacing a file."""
    text = finding.read_bytes()
    found.mkdir(exist_ok=True)
    for number in itertools.count(1):
        path = found / (finding.name if number == 1 else f"{finding.stem}.{number}{_SUFFIX}")
        try:
            with path.open("xb") as file:
                file.write(text)
            break
        except FileExistsError:
            if path.is_file() and path.read_bytes() == text:
                break
    return path
