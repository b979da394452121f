"""Runs the linters of each language on the new files. tools/lint installs them and calls this."""

import argparse
import functools
import os
import re
import shutil
import subprocess
import sys
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from itertools import chain
from pathlib import Path

from analyzed import mark_of
from new_files import new_files

LANGUAGES = {
    ".c": "c", ".h": "c", ".cc": "c++", ".cpp": "c++", ".hpp": "c++", ".py": "python",
    ".sh": "shell", ".bash": "shell", ".js": "javascript", ".mjs": "javascript",
    ".cjs": "javascript", ".go": "go", ".rs": "rust", ".java": "java",
    ".yml": "yaml", ".yaml": "yaml",
}
# Toolchains that the project does not install. Without one, its checks are reported as skipped.
OPTIONAL = {"go", "gofmt", "cargo"}
# These take longer to start than to check a file. The file is the last word of their commands.
SLOW_STARTERS = {"checkstyle", "clang-format", "eslint", "mypy", "ruff", "tsc"}
# Meson defines these paths for some tests.
C_FLAGS = ["-I.", "-D_GNU_SOURCE", '-DGOLDEN=""', '-DSCENARIOS=""', "-Wall", "-Wextra",
           "-Wno-missing-field-initializers"]
# A Go file is checked with the first of these build tags that includes it.
GO_TAGS = ("", "wavetank_library", "wavetank_goroutines", "wavetank_goroutines,faketime")
GO_BUILDS = (*(("", tags) for tags in GO_TAGS), ("darwin", ""))  # "" is this system
OVERLAY_VET = Path(__file__).resolve().with_name("overlay_vet")
# All crates get the same settings, so that they share what is compiled. The adapter of openraft
# needs the flag.
CARGO_SETTINGS = {"RUSTFLAGS": "--cfg tokio_unstable", "CARGO_INCREMENTAL": "0",
                  "CARGO_PROFILE_DEV_DEBUG": "false"}
NO_ANALYZER = "--checks=-clang-analyzer-*"
# The analyzer's own limit for the paths of a function takes four times as long.
FEWER_PATHS = ["-Xclang", "-analyzer-config", "-Xclang", "max-nodes=50000"]


@dataclass
class Check:
    """One command. A tool that reads a whole package also reports on old files, so the check
    of such a tool fails when its output matches `fails_on`, whatever its exit code is.

    A compiler stops at an error, perhaps before it has read the check's file. So if such a tool
    `stops_at_errors` and reports only other files, the check is skipped and has not passed."""

    command: list[str]
    folder: Path = Path()
    fails_on: str = ""
    analyzes: bool = False
    stops_at_errors: bool = False
    impossible: str = ""  # why the command would not check the file


def language_of(path: str) -> str:
    if language := LANGUAGES.get(Path(path).suffix.lower()):
        return language
    with open(path, "rb") as file:
        interpreter = re.match(rb"#!.*\b(python|bash|sh\b)", file.readline(200))
    if not interpreter:
        return ""
    return "python" if interpreter[1] == b"python" else "shell"


def is_source(path: str) -> bool:
    """Tests and the configuration of tools need no type annotations."""
    return not re.search(r"(^|/)(tests?/|test_)|\.config\.", path)


def rust_checks(path: str) -> Iterator[Check]:
    crate = next((p for p in Path(path).parents if (p / "Cargo.toml").exists()), Path())
    target = str(Path("build-lint/cargo").resolve())
    named = re.escape(str(Path(path).relative_to(crate))) + "|^error"
    yield Check(["cargo", "fmt", "--check"], crate, named)
    yield Check(["cargo", "clippy", "-q", "--all-targets", "--all-features",
                 "--target-dir", target], crate, named, stops_at_errors=True)


@functools.cache
def go_files_left_out(folder: Path, system: str, tags: str) -> list[str]:
    """The files that `go vet` would pass over in silence."""
    if not shutil.which("go"):
        return []
    command = ["env", f"GOOS={system}", "go", "list", "-e", "-find", f"-tags={tags}",
               "-f", '{{join .IgnoredGoFiles " "}}']
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    return done.stdout.split()


def go_vet(path: Path) -> Check:
    builds = (b for b in GO_BUILDS if path.name not in go_files_left_out(path.parent, *b))
    build = next(builds, None)
    if build is None:
        return Check(["go", "vet", str(path)], impossible=f"no known build tags include {path}")
    system, tags = build
    command = ["env", f"GOOS={system}", "go", "vet"] if system else ["go", "vet"]
    if "wavetank_goroutines" in tags:
        command = ["go", "run", "-C", str(OVERLAY_VET), ".", str(path.parent.resolve())]
    return Check([*command, f"-tags={tags}", "."], path.parent,
                 rf"\b{re.escape(path.name)}:|^go: (?!downloading)", stops_at_errors=True)


def checks_of(path: str, tidy: list[str]) -> Iterator[Check]:
    language = language_of(path)
    if language in ("c", "c++"):
        header = ["-Wno-unused-function", "-Wno-unused-const-variable"] * path.endswith(".h")
        yield Check(["clang-format", "--dry-run", "--Werror", path])
        yield Check([*tidy, path, "--", "-x", language, f"-std={language}23", *C_FLAGS, *header],
                    analyzes=NO_ANALYZER not in tidy)
    elif language == "python":
        yield Check(["ruff", "check", "--quiet", "--no-cache", path])
        if is_source(path):
            yield Check(["mypy", "--strict", "--follow-imports=silent", path])
    elif language == "shell":
        yield Check(["shellcheck", "--external-sources", "--source-path=SCRIPTDIR:tools", path])
    elif language == "javascript":
        yield Check(["eslint", "--max-warnings=0", "-c", "tools/linters/eslint.config.cjs", path])
        if is_source(path):
            yield Check(["tsc", "--noEmit", "--allowJs", "--checkJs", "--strict", "--skipLibCheck",
                         "--target", "esnext", "--module", "nodenext",
                         "--typeRoots", "build-lint/node_modules/@types", "--types", "node", path],
                        fails_on=f"^({re.escape(path)}|error)")
    elif language == "go":
        yield Check(["gofmt", "-d", path], fails_on=".")
        # Such a file only names packages for `go mod vendor`, so it need not compile.
        # An example has no module: its test copies it into a template, and builds that.
        if not (Path(path).read_text().startswith("//go:build never_compiled\n")
                or Path(path).resolve().is_relative_to(Path("docs/examples").resolve())):
            yield go_vet(Path(path))
    elif language == "rust":
        yield from rust_checks(path)
    elif language == "java":
        yield Check(["checkstyle", "-c", "/google_checks.xml", path],
                    fails_on=r"^\[(WARN|ERROR)\]|Exception", stops_at_errors=True)
    elif language == "yaml":
        yield Check(["yamllint", "--strict", "-d",
                     "{extends: relaxed, rules: {line-length: {max: 100}}}", path])


def verdict_of(check: Check, code: int, output: str) -> tuple[str, str]:
    tool = check.command[0]
    if re.search(check.fails_on, output, re.M) if check.fails_on else code:
        return "failed", f"== {tool}\n{output}"
    if code and check.stops_at_errors:
        return "skipped", f"lint: {tool} has not finished in {check.folder}\n{output}"
    return "passed", ""


def run(checks: list[Check]) -> list[tuple[str, str]]:
    """Runs the command that these checks share, such as `go vet` for all files of a package.
    Returns for each check "passed", "failed" or "skipped", and the text to print."""
    command, folder = checks[0].command, checks[0].folder
    tool = command[0]
    if not shutil.which(tool):
        verdict = "skipped" if tool in OPTIONAL else "failed"
        return [(verdict, f"lint: {tool} is not installed\n")] * len(checks)
    if checks[0].impossible:
        return [("skipped", f"lint: {checks[0].impossible}\n")] * len(checks)
    mark = mark_of(command) if checks[0].analyzes else None
    if mark and mark.exists():
        return [("passed", "")] * len(checks)
    # A cache saves mypy most of its time, but two of its processes cannot share one.
    env = {**os.environ, "MYPY_CACHE_DIR": f"build-lint/mypy/{threading.current_thread().name}"}
    env.update(CARGO_SETTINGS, GOGC="400")  # go vet is short, and would mostly collect garbage
    env.update(GLIBC_TUNABLES="glibc.malloc.hugetlb=1")  # huge pages speed clang-tidy up
    if "examples/python" in command[-1]:  # its wavetank.py only loads the binding at run time
        env["MYPYPATH"] = "sim/engines/sdk/python"
    done = subprocess.run(command, cwd=folder, env=env, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, errors="replace", check=False)
    results = [verdict_of(check, done.returncode, done.stdout) for check in checks]
    if mark and all(verdict == "passed" for verdict, _ in results):
        mark.touch()
    return results


def run_group(checks: list[Check]) -> list[tuple[str, str]]:
    """A slow starter gets all files at once. Only if that fails, each is checked alone."""
    first = checks[0]
    if first.command[0] not in SLOW_STARTERS:
        return run(checks)
    together = replace(first, command=[*first.command[:-1], *(c.command[-1] for c in checks)],
                       fails_on="|".join(c.fails_on for c in checks if c.fails_on))
    if len(checks) > 1 and run([together]) == [("passed", "")]:
        return [("passed", "")] * len(checks)
    return [result for check in checks for result in run([check])]


def in_groups(checks: list[Check]) -> list[list[Check]]:
    """A group has the same command, or a slow starter's for the files of one folder. The
    slowest starter, checkstyle, gets all its files at once."""
    groups: dict[tuple[str, ...], list[Check]] = {}
    for check in checks:
        *words, last = check.command
        where = str(Path(last).parent) if words[0] in SLOW_STARTERS else last
        where = "" if words[0] == "checkstyle" else where
        groups.setdefault((str(check.folder), *words, where), []).append(check)
    return list(groups.values())


def run_groups(groups: list[list[Check]]) -> list[tuple[str, str]]:
    return [result for group in groups for result in run_group(group)]


def in_jobs(groups: list[list[Check]]) -> list[list[list[Check]]]:
    """Cargo locks its target folder, so a second thread would only wait. Its groups are one job,
    which starts first because it is the longest."""
    cargo = [group for group in groups if group[0].command[0] == "cargo"]
    return [cargo, *([group] for group in groups if group[0].command[0] != "cargo")]


def main() -> int:
    parser = argparse.ArgumentParser(prog="lint")
    parser.add_argument("--analyze", action="store_true")
    parser.add_argument("--list", action="store_true")
    parser.add_argument("paths", nargs="*", type=Path, default=[Path()])
    args = parser.parse_args()
    for path in args.paths:
        if not path.exists():
            parser.error(f"there is no {path}; paths begin at the top of the tree")
    try:
        new = [path for path in new_files() if language_of(path)]
    except subprocess.CalledProcessError as error:
        print(f"lint: only a git clone can list its files\n{error.stderr}", file=sys.stderr)
        return 4
    wanted = {path.resolve() for path in args.paths}
    files = [f for f in new if wanted & {Path(f).resolve(), *Path(f).resolve().parents}]
    if args.list:
        print(*files, sep="\n")
        return 0

    headers = "|".join(re.escape(path) for path in new if path.endswith((".h", ".hpp")))
    tidy = ["clang-tidy", "--quiet", "--warnings-as-errors=*",
            f"--header-filter=(^|/)({headers})$" if headers else "--header-filter=^$"]
    if not args.analyze:
        tidy.append(NO_ANALYZER)
    else:
        tidy += [f"--extra-arg={word}" for word in FEWER_PATHS]
    counts = {"passed": 0, "failed": 0, "skipped": 0}
    printed: set[str] = set()
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        groups = in_groups([check for file in files for check in checks_of(file, tidy)])
        for verdict, text in chain.from_iterable(pool.map(run_groups, in_jobs(groups))):
            counts[verdict] += 1
            if text not in printed:  # the files of a package share one output
                print(text, end="", flush=True)
                printed.add(text)
    print(f"Checks of {len(files)} new files:", ", ".join(f"{n} {v}" for v, n in counts.items()))
    return 1 if counts["failed"] else 0


if __name__ == "__main__":
    sys.exit(main())
