"""Builds the engines of races.py from a scratch copy of sim/engines, and keeps them."""

import hashlib
import json
import shutil
import sys
import tomllib
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from edited_library import (
    ENGINES,
    ROOT,
    BenchmarkError,
    DoesNotCompile,
    Edit,
    Files,
    digest,
    edited,
    read_files,
    tool,
    write_files,
)

sys.path.insert(0, str(ROOT))
from tests.bindings import write_habits

TEMPLATE = "new/goroutines"
# The folders of the correct engines, below sim/engines.
CORRECT = {"lab": "lab", "template": TEMPLATE, "parallel": TEMPLATE, "hashicorp": "hashicorp"}


@dataclass(frozen=True)
class Replacement:
    """Puts `new` in the place of the only occurrence of `old` in a file."""

    file: str
    old: str
    new: str


@dataclass(frozen=True)
class Mistake:
    name: str
    summary: str
    edits: tuple[Replacement, ...]


def read_mistakes(folder: Path) -> dict[str, Mistake]:
    """Each is a file NAME.toml, like those in lab_mistakes/."""
    mistakes = {}
    for path in sorted(folder.glob("*.toml")):
        try:
            table = tomllib.loads(path.read_text("utf-8"))
            edits = tuple(Replacement(**edit) for edit in table["edits"])
            mistakes[path.stem] = Mistake(path.stem, table["summary"], edits)
        except (tomllib.TOMLDecodeError, KeyError, TypeError) as error:
            raise BenchmarkError(
                f"{path} needs `summary`, and [[edits]] with `file`, `old` and `new`: {error}"
            ) from error
    if not mistakes:
        raise BenchmarkError(f"{folder} has no file NAME.toml")
    return mistakes


def replaced(files: Files, edits: Sequence[Replacement]) -> Files:
    result = dict(files)
    for edit in edits:
        text = result.get(edit.file, b"")
        if (count := text.count(edit.old.encode())) != 1:
            raise BenchmarkError(f"{edit.file} has this text {count} times, not once:\n{edit.old}")
        result[edit.file] = text.replace(edit.old.encode(), edit.new.encode())
    return result


def with_habit(engines: Files, habit: str) -> Files:
    """Gives the template one of the ways to write that the tests have."""
    added = {
        f"{TEMPLATE}/{name}": text.replace('os.Getenv("HABIT")', f'"{habit}"').encode()
        for name, text in write_habits.FILES.items()
    }
    edits = [Replacement(f"{TEMPLATE}/{name}", old, new) for name, old, new in write_habits.EDITS]
    return replaced({**engines, **added}, edits)


class Builder:
    """`build` names the program, the adapters and the lab's solution."""

    def __init__(self, program: Path, solution: Path, work: Path) -> None:
        self.work, self.solution = work, read_files(solution)
        used = tuple(f"{folder}/" for folder in ("sdk/go", *CORRECT.values()))
        self.engines = {
            name: text
            for name, text in read_files(ENGINES).items()
            if name.startswith(used) and "/found/" not in name
        }
        program_hash = hashlib.sha256(program.read_bytes()).hexdigest()
        self.build = digest(program_hash, self.engines, self.solution, write_habits.FILES)

    def engine(self, name: str, edits: Sequence[Replacement] = ()) -> Path:
        """One of CORRECT, for `--engine`. The edits are for the lab's solution."""
        engines = with_habit(self.engines, name) if name == "parallel" else self.engines
        solution = replaced(self.solution, edits) if name == "lab" else {}
        engine = self.work / "built" / f"{name}-{digest(engines, solution)}" / "engine"
        if engine.exists():
            return engine
        write_files(self.work / "engines", engines)
        folder = self.work / "engines" / CORRECT[name]
        builder = "wavetank/goroutines/builder"
        if name == "lab":
            write_files(self.work / "solution", solution)
            settings = {"name": "lab", "from": str(self.work / "solution")}
            (folder / "lab.json").write_text(json.dumps(settings))
            builder = "./builder"
        tool(folder, "go", "run", builder, error=DoesNotCompile)
        engine.parent.mkdir(parents=True, exist_ok=True)
        shutil.move(folder / "engine", engine)
        return engine


class LabWithLocks:
    """The tests' solution of the lab, with the interface of a Library."""

    name = "lab"

    def __init__(self, program: Path, work: Path) -> None:
        self.work, self.original = work / self.name, ROOT / "tests/engines/lab_with_locks"
        self.files = read_files(self.original)
        self.builder = Builder(program, self.original, self.work)

    def build(self, edits: Sequence[Edit] = ()) -> Path:
        """The engine, for `--engine`."""
        files = edited(self.files, edits)
        changed = {edit.file for edit in edits}
        whole = [Replacement(f, self.files[f].decode(), files[f].decode()) for f in changed]
        return self.builder.engine(self.name, whole)
