"""Draws one-line mutants of Go libraries, and keeps a shrunk finding of each.

Building a mutant and searching for its finding take seconds, and explaining that finding takes
milliseconds.  So each mutant gets a folder with its engine and its finding, which later
measurements use again, also with another build of Wavetank.
"""

import json
import re
import shutil
from collections.abc import Iterator
from dataclasses import asdict
from pathlib import Path

import go_mutants
from detection import Detector
from edited_library import DoesNotCompile, GoTemplate, Library
from race_engines import LabWithLocks

from tools.testing.mutants import Mutant

# Elections, replication and commitment.  Snapshots, membership changes, transfers and the API are
# not in Figure 2.  The files of the template and the lab are taken whole.
FUNCTIONS = {
    "template": {"raft/raft.go": r"\w+"},
    "lab": {"raft/raft.go": r"\w+"},
    "hashicorp": {
        "raft.go": "runFollower|runCandidate|setupLeaderState|dispatchLogs|processLogs|quorumSize|"
        "appendEntries|requestVote|electSelf|persistVote|setCurrentTerm|setState|setLastContact",
        "replication.go": "replicateTo|setupAppendEntries|setPreviousLog|setNewLogs|"
        "handleStaleTerm|updateLastAppended",
        "commitment.go": "match|recalculate",
    },
}
# These only measure, or answer a caller of the API.
LINES_LEFT_OUT = r"metrics\.|mainThreadSaturation|didWarn|\.respond\(Err|[eE]rr != nil|ock\(\)"
type Source = GoTemplate | LabWithLocks | Library


def open_library(name: str, work: Path) -> Source:
    return GoTemplate(work) if name == GoTemplate.name else Library(name, work)


def function_of(library: Source, mutant: Mutant) -> str:
    lines = library.files[mutant.path].decode().split("\n")[: mutant.number]
    return next(found[1] for line in lines[::-1] if (found := re.match(go_mutants.FUNCTION, line)))


def draw(library: Source, seed: int) -> list[Mutant]:
    """One mutant of each line, in random order."""
    functions = FUNCTIONS[library.name]
    return [
        mutant
        for mutant in go_mutants.draw(library.original, list(functions), seed)
        if re.fullmatch(functions[mutant.path], function_of(library, mutant))
        and not re.search(LINES_LEFT_OUT, mutant.old)
    ]


class Findings:
    """A mutant's folder has `mutant.json`; if it was found, `engine` and `finding.scenario`."""

    def __init__(self, library: Source, program: Path, runs: int) -> None:
        self.library, self.runs = library, runs
        self.unchanged = library.build()
        self.detector = Detector(program, ["--engine", str(self.unchanged)], library.work, 2 * runs)

    def search(self, mutant: Mutant, folder: Path) -> None:
        try:
            built = self.library.build([go_mutants.edit_of(mutant)])
        except DoesNotCompile:
            return
        result = self.detector.fuzz(folder.name, ["--engine", str(built)], self.runs)
        if result.finding:
            shutil.copy(result.finding, folder / "finding.scenario")
            shutil.move(built, folder / "engine")
        shutil.rmtree(built.parent)

    def folder_of(self, mutant: Mutant) -> Path:
        folder = self.library.work / "mutants" / go_mutants.name_of(mutant)
        if not (folder / "mutant.json").exists():
            folder.mkdir(parents=True, exist_ok=True)
            self.search(mutant, folder)
            (folder / "mutant.json").write_text(json.dumps(asdict(mutant)), "utf-8")
        return folder

    def sample(self, mutants: list[Mutant], count: int) -> Iterator[tuple[Mutant, Path]]:
        """The first mutants that have a finding."""
        for mutant in mutants:
            if not count:
                return
            folder = self.folder_of(mutant)
            if (folder / "finding.scenario").exists():
                count -= 1
                yield mutant, folder
