"""Builds a bundled adapter against an edited scratch copy of its library.

The library comes from its package registry, in the version that the adapter pins.  The copies keep
their paths and unchanged files keep their times, so the compilers' caches serve all but the edit.
"""

import hashlib
import json
import re
import shutil
import subprocess
import zlib
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
ENGINES = ROOT / "sim/engines"
GO_MODULES = {"etcd": "go.etcd.io/raft/v3", "hashicorp": "github.com/hashicorp/raft"}
CRATES = {"tikv": ("raft", "libtikv.so"), "openraft": ("openraft", "libopenraft_adapter.so")}
DEFINITION = r"(?:func (?:\(.*?\) )?|[^/]*\bfn )(\w+)"  # of a function in Go or Rust
Files = dict[str, bytes]


class BenchmarkError(Exception):
    """The benchmark cannot give a result."""


class DoesNotCompile(BenchmarkError):
    """The compiler refuses an edit."""


def checksum(line: str) -> str:
    """Identifies a line of a library without quoting it."""
    return f"{zlib.crc32(line.encode()):08x}"


@dataclass(frozen=True)
class Edit:
    """Inserts `text` before a line, or replaces `anchor` in it; without `text`, deletes it."""

    file: str
    function: str
    line: int
    checksum: str
    anchor: str | None = None
    text: str | None = None

    def apply(self, line: str) -> str:
        """What stands in the place of the original line."""
        if checksum(line) != self.checksum or (self.anchor and self.anchor not in line):
            raise BenchmarkError(
                f"{self.file}:{self.line} has changed; find its place in {self.function} again "
                f"(the checksum of this line is {checksum(line)})"
            )
        if self.text is None:
            return ""
        return line.replace(self.anchor, self.text, 1) if self.anchor else f"{self.text}\n{line}"


def located(edit: Edit, source: str) -> Edit:
    """Another release may have the line elsewhere.  It must then be unique in its function."""
    function, places = "", []
    for number, line in enumerate(source.split("\n"), 1):
        function = found[1] if (found := re.match(DEFINITION, line)) else function
        if function == edit.function and checksum(line) == edit.checksum:
            places.append(number)
    return replace(edit, line=places[0]) if len(places) == 1 else edit


def edited(files: Files, edits: Sequence[Edit]) -> Files:
    """Line numbers are those of the original, whatever the order of the edits."""
    result = dict(files)
    edits = [located(edit, files.get(edit.file, b"").decode()) for edit in edits]
    for edit in sorted(edits, key=lambda edit: -edit.line):
        lines = result.get(edit.file, b"").decode().split("\n")
        if not 0 < edit.line <= len(lines):
            raise BenchmarkError(f"the library has no line {edit.file}:{edit.line}")
        lines[edit.line - 1] = edit.apply(lines[edit.line - 1])
        result[edit.file] = "\n".join(lines).encode()
    return result


def read_files(folder: Path) -> Files:
    """All files below a folder, without the products of a build."""
    paths = sorted(path.relative_to(folder) for path in folder.rglob("*") if path.is_file())
    products = {"target", "classes", "__pycache__"}
    return {
        str(path): (folder / path).read_bytes() for path in paths if not products & {*path.parts}
    }


def write_files(folder: Path, files: Files) -> None:
    """Makes the folder hold exactly these files, and touches only those that differ."""
    present = read_files(folder)
    for name in present.keys() - files.keys():
        (folder / name).unlink()
    for name, content in files.items():
        if present.get(name) != content:
            path = folder / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(content)


def digest(*parts: object) -> str:
    """A short name for these values."""
    return hashlib.sha256(repr(parts).encode()).hexdigest()[:12]


def tool(folder: Path, *command: str, error: type[BenchmarkError] = BenchmarkError) -> str:
    """The output of a compiler or package manager."""
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    if done.returncode:
        raise error(f"{' '.join(command)} failed:\n{done.stdout}{done.stderr}")
    return done.stdout


def download(name: str) -> Path:
    """The package manager's own copy of the library, which must not be changed."""
    if name in GO_MODULES:
        answer = tool(ENGINES / name, "go", "mod", "download", "-json", GO_MODULES[name])
        return Path(json.loads(answer)["Dir"])
    answer = tool(ENGINES / name, "cargo", "metadata", "--locked", "--format-version=1")
    crates = {crate["name"]: crate["manifest_path"] for crate in json.loads(answer)["packages"]}
    return Path(crates[CRATES[name][0]]).parent


class Library:
    """One of etcd, hashicorp, tikv and openraft, with its adapter."""

    def __init__(self, name: str, work: Path) -> None:
        self.name, self.work = name, work / name
        self.original = download(name)
        self.files = read_files(self.original)
        self.engines = read_files(ENGINES)
        language = "go" if name in GO_MODULES else "rust"
        used = (f"{name}/", f"sdk/{language}/", f"new/{language}/")
        self.adapter = digest([file for file in self.engines.items() if file[0].startswith(used)])

    def build(self, edits: Sequence[Edit] = ()) -> Path:
        """The engine, for `--engine`.  An earlier build of the same sources is used again."""
        # The adapter of hashicorp/raft runs only as a program.
        suffix = "" if self.name == "hashicorp" else ".so"
        engine = self.work / "built" / digest(self.adapter, list(edits)) / f"{self.name}{suffix}"
        if engine.exists():
            return engine
        library, adapter = self.work / "library", self.work / "engines" / self.name
        write_files(library, edited(self.files, edits))
        write_files(adapter.parent, self.engines)
        product = (self.build_go if self.name in GO_MODULES else self.build_rust)(adapter, library)
        engine.parent.mkdir(parents=True, exist_ok=True)
        shutil.move(product, engine)
        return engine

    def build_go(self, adapter: Path, library: Path) -> Path:
        tool(adapter, "go", "mod", "edit", f"-replace={GO_MODULES[self.name]}={library}")
        product = self.work / "product"
        if self.name == "hashicorp":
            command = ["bash", "deterministic_build", str(product)]
        else:
            command = ["go", "build", "-buildvcs=false", "-tags=wavetank_library"]
            command += ["-buildmode=c-shared", "-ldflags=-w", "-o", str(product), "."]
        tool(adapter, *command, error=DoesNotCompile)
        return product

    def build_rust(self, adapter: Path, library: Path) -> Path:
        crate, product = CRATES[self.name]
        patch = f"patch.crates-io.{crate}.path={json.dumps(str(library))}"
        target = self.work / "target"
        command = [
            "cargo",
            "build",
            "--release",
            "--lib",
            "--config",
            patch,
            f"--target-dir={target}",
        ]
        tool(adapter, *command, error=DoesNotCompile)
        return Path(shutil.copy(target / "release" / product, self.work / "product"))


class GoTemplate:
    """The small Raft of `wavetank new --engine go`, with the interface of a Library."""

    name = "template"

    def __init__(self, work: Path) -> None:
        self.work, self.original = work / self.name, ENGINES / "new/go"
        self.files = read_files(self.original)
        self.binding = read_files(ENGINES / "sdk/go")

    def build(self, edits: Sequence[Edit] = ()) -> Path:
        """The engine, for `--engine`.  An earlier build of the same sources is used again."""
        engine = self.work / "built" / digest(self.files, self.binding, list(edits)) / self.name
        if not engine.exists():
            folder = self.work / "engines/new/go"
            write_files(folder, edited(self.files, edits))
            write_files(self.work / "engines/sdk/go", self.binding)
            command = ["go", "build", "-buildvcs=false", "-ldflags=-w", "-o", str(engine)]
            tool(folder, *command, error=DoesNotCompile)
        return engine
