#!/usr/bin/env python3
"""Measures `wavetank fuzz --against` on edited libraries.

A neutral edit must make no difference.  Each bug of bugs.toml, put back into the current release,
should make one that is shrunk to a few commands.  The names `neutral` and `bugs` stand for all
edits of one kind.  The program is $WAVETANK, by default build-release/wavetank.
Needs Linux, Go and Cargo.
"""

import copy
import functools
import json
import re
import shutil
from collections.abc import Callable
from pathlib import Path
from typing import Any

from detection import COMMON_OPTIONS, argument_parser, exit_with, run, target
from edited_library import BenchmarkError, Library, digest
from real_bugs import read_bugs

from bench.figure_record import record

RUNS = 2000
COMMANDS_MAX = 15
REQUIRED_PERCENT = 90
FUNCTION = re.compile(r"^func [^\n]*\{\n.*?^\}\n", re.MULTILINE | re.DOTALL)
Json = dict[str, Any]


def renamed(source: str) -> str:
    names = "maybeSendAppend|stepLeader|becomeFollower|processRPC|runCandidate|dispatchLogs"
    return re.sub(rf"\b({names})\b", r"\1Renamed", source)


def moved(source: str) -> str:
    """The functions of the file in reverse order."""
    return FUNCTION.sub("", source) + "\n".join(reversed(FUNCTION.findall(source)))


def reformatted(source: str) -> str:
    return re.sub(r"(?m)^(\t+(?:if|for) .*\{)$", r"\1\n\n// a remark", source).replace("\t", "  ")


def with_other_logs(source: str) -> str:
    return re.sub(r'(ogger\.\w+f\(")', r"\1reworded: ", source)


NEUTRAL: dict[str, tuple[str, Callable[[str], str]]] = {
    "etcd_renamed": ("etcd", renamed),
    "etcd_moved": ("etcd", moved),
    "etcd_reformatted": ("etcd", reformatted),
    "etcd_other_logs": ("etcd", with_other_logs),
    "hashicorp_refactored": ("hashicorp", lambda source: reformatted(moved(renamed(source)))),
}


def build_neutral(library: Library, edit: Callable[[str], str]) -> Path:
    """Edits the files of the library's main package."""
    edited = copy.copy(library)
    edited.files = {
        name: edit(text.decode()).encode() if re.fullmatch(r"\w+\.go", name) else text
        for name, text in library.files.items()
    }
    if edited.files == library.files:
        raise BenchmarkError(f"a neutral edit no longer changes {library.name}")
    edited.adapter = digest(library.adapter, edited.files)
    return edited.build()


def compare(program: Path, new: Path, old: Path, seeds: range, folder: Path) -> list[Json]:
    """The findings, and then the summary."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    command = [str(program), "fuzz", *COMMON_OPTIONS, "--json", f"--engine={new}"]
    command += [f"--against={old}", f"--seeds={seeds[0]}..{seeds[-1]}"]
    process = run(command, folder)
    if process.code not in (0, 1):
        raise BenchmarkError(f"{' '.join(command)} has failed:\n{process.errors}")
    return [json.loads(line) for line in process.output.splitlines()]


def shortest(search: Callable[[range], list[Json]], runs: int) -> tuple[int, int]:
    """The commands of the shortest difference, or -1, and the runs that were made.

    The seeds come in growing portions, because some bugs alter nearly every run."""
    lengths: list[int] = []
    done = 0
    while done < runs and min(lengths, default=COMMANDS_MAX + 1) > COMMANDS_MAX:
        seeds = range(done + 1, min(runs, 2 * done + 5) + 1)
        lengths += [f["commands"] for f in search(seeds)[:-1] if f["title"] == "difference"]
        done = seeds[-1]
    return min(lengths, default=-1), done


def main() -> bool:
    parser = argument_parser(__doc__, {"each edit": RUNS}, "measure only these")
    options, bugs = parser.parse_args(), read_bugs()
    kinds = {"bugs": list(bugs), "neutral": list(NEUTRAL)}
    names = [name for word in options.names or kinds for name in kinds.get(word, [word])]
    if unknown := set(names) - bugs.keys() - NEUTRAL.keys():
        parser.error(f"there is no edit {', '.join(sorted(unknown))}")
    runs = options.search_runs or RUNS
    library_of = functools.cache(lambda name: Library(name, options.work))
    found, quiet = [], []
    for name in names:
        library = library_of(bugs[name].library if name in bugs else NEUTRAL[name][0])
        old, folder = library.build(), options.work / "against" / name
        if name in bugs:
            new = library.build(bugs[name].edits)
            search = functools.partial(compare, options.program, new, old, folder=folder)
            commands, made = shortest(search, runs)
            found.append(0 <= commands <= COMMANDS_MAX)
            result = f"{commands} commands" if commands >= 0 else "no difference"
            print(f"{name:38}{'' if found[-1] else 'MISSED: '}{result} in {made} runs", flush=True)
        else:
            new = build_neutral(library, NEUTRAL[name][1])
            *findings, summary = compare(options.program, new, old, range(1, runs + 1), folder)
            findings += summary["fixed"] + summary["undecided"]
            quiet.append(not findings and not summary["not_compared"])
            print(
                f"{name:38}{len(findings)} differences in {summary['runs']} runs, "
                f"{summary['not_compared']} not compared, {summary['seconds']:.0f} s",
                flush=True,
            )
    for figure, results in (("builds.historical", found), ("builds.neutral", quiet)):
        if results:
            record(figure, f"{sum(results)} of {len(results)}")
    is_met = not found or target(sum(found), len(found), REQUIRED_PERCENT, "bugs")
    if quiet:
        verdict = "met" if all(quiet) else "MISSED"
        print(f"{verdict:8}{sum(quiet)} of {len(quiet)} edits alter nothing")
    return is_met and all(quiet)


if __name__ == "__main__":
    exit_with(main)
