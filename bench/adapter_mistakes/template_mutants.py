"""Draws one-line mutations of the templates, and builds them.

An adapter mostly passes values on, and has few operators. So besides the edits of
tools/testing/mutants.py, a number can be off by one, and a name can be confused with its neighbor.
"""

import re
import shlex
import shutil
import subprocess
import sys
import zlib
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from tools.testing import mutants
from tools.testing.mutants import TEXT_OR_COMMENT, Mutant, blank, expression_edits

ROOT = Path(__file__).resolve().parents[2]
TEMPLATES = ROOT / "sim/engines/new"
Edit = tuple[int, int, str]


@dataclass(frozen=True)
class Language:
    """How a template is mutated.  Patterns match whole lines without comments and literals."""

    adapter: str
    raft: str
    condition: str  # its first group is the condition
    constants: tuple[str, str]  # what replaces the condition, which stands for {}
    nothing: str  # what replaces a statement
    end: str  # of a statement


BRACED = r"\s*(?:\} else |else )?if \((.*)\)(?: \{)?"
LANGUAGES = {
    "c": Language("my_raft.c", "raft.c", BRACED, ("true", "false"), ";", ";"),
    "go": Language(
        "main.go",
        "raft/raft.go",
        r"\s*(?:\} else )?if (?:.*; )?(.*) \{",
        ("true || ({})", "false && ({})"),
        "",
        "",
    ),
    "java": Language("Main.java", "tinyraft/Raft.java", BRACED, ("true", "false"), ";", ";"),
    "python": Language("main.py", "raft.py", r"\s*(?:el)?if (.*):", ("True", "False"), "pass", ""),
    "rust": Language(
        "src/lib.rs",
        "src/raft.rs",
        r"\s*(?:\} else )?if (?!let )(.*) \{",
        ("true", "false"),
        "",
        ";",
    ),
}
LANGUAGES["goroutines"] = LANGUAGES["go"]
GO_BUILDS = {
    "go": ["build", "-buildvcs=false"],
    "goroutines": ["run", "-buildvcs=false", "wavetank/goroutines/builder"],
}

PYTHON_TEXT_OR_COMMENT = r'""".*?"""|#[^\n]*|"(?:\\.|[^"\\])*"'
RUST_TEXT_OR_COMMENT = r'//[^\n]*|"(?:\\.|[^"\\])*"'
# Declarations and imports, and statements without an effect on a result.
LEFT_OUT = (
    r"\s*(?:#|@|import |from |use |mod |def |class |fn |pub fn |func |impl |struct |type |"
    r"assert|\w*free\(|\(void\))"
)
# A call, or an assignment that declares nothing.  In Python, only an attribute is declared already.
STATEMENT = r"\s+(?!return\b)[\w*][\w.>\[\]:()-]*(?:\(.*\)|\+\+|--| [-+|]?= .*)"
PYTHON_DECLARATION = r"\s+\w+(?::| =)"
NUMBER = (
    r"(?<![\w.>&])(?:\w+(?:\(\))?(?:\.|->))*"
    r"(?:\w*(?:index|Index|term|Term)|[cC]ommit|save_from|saveFrom|From)\b(?:\(\))?"
    r"(?![\w.(:]| [-+:]?= |=|->)"
)
ATTRIBUTE = r"\w+\.\w+"
NEIGHBORS = [("index", "term"), ("vote", "leader"), ("election", "heartbeat"), ("to", "from")]
PYTHON_WORDS = {" and ": " or ", " or ": " and ", "not ": "", "True": "False", "False": "True"}


def value_edits(code: str, line: str) -> Iterator[Edit]:
    """A number is off by one, or a name is confused with its neighbor."""
    for found in re.finditer(NUMBER, code):
        yield from ((*found.span(), f"({found[0]} {sign} 1)") for sign in "+-")
    for pair in NEIGHBORS:
        for old, new in (pair, pair[::-1]):
            for spell in (str.lower, str.capitalize, str.upper):
                name = rf"(?:(?<=[.>\"])|(?<=::)|(?<=TIMER_)){spell(old)}\b"
                for found in re.finditer(name, line):
                    if code[found.start()] != " ":  # which is a comment
                        yield *found.span(), spell(new)


def edits(name: str, code: str, line: str) -> Iterator[Edit]:
    """The start, end and replacement of each possible edit of a line."""
    language = LANGUAGES[name]
    yield from expression_edits(code)
    yield from value_edits(code, line)
    for old, new in PYTHON_WORDS.items() if name == "python" else ():
        yield from ((*found.span(), new) for found in re.finditer(old, code))
    if sum(map(code.count, "([")) != sum(map(code.count, ")]")):
        return
    if condition := re.fullmatch(language.condition, code):
        start, end = condition.span(1)
        yield from ((start, end, new.format(line[start:end])) for new in language.constants)
    declares = name == "python" and re.match(PYTHON_DECLARATION, code)
    if re.fullmatch(STATEMENT + language.end, code) and not declares:
        yield len(code) - len(code.lstrip()), len(code), language.nothing


def by_line(path: str, source: str) -> Iterator[list[Mutant]]:
    """The mutants of each line that has any.  `path` begins with the language."""
    name = path.split("/", maxsplit=1)[0]
    hidden = {"python": PYTHON_TEXT_OR_COMMENT, "rust": RUST_TEXT_OR_COMMENT}
    codes = re.sub(hidden.get(name, TEXT_OR_COMMENT), blank, source, flags=re.DOTALL)
    for i, (line, code) in enumerate(zip(source.split("\n"), codes.split("\n"), strict=True)):
        bare = (code.split("@")[0] if name == "python" and " #" in line else code).rstrip()
        found = [] if re.match(LEFT_OUT, bare) else list(edits(name, bare, line))
        if found:
            yield [Mutant(path, i + 1, line, line[:a] + new + line[b:]) for a, b, new in found]


def draw(name: str, part: str, seed: int) -> list[Mutant]:
    """One mutant of each line of a template's "adapter" or "raft", in random order."""
    return mutants.draw(TEMPLATES, [f"{name}/{getattr(LANGUAGES[name], part)}"], seed, by_line)


def fingerprint(mutant: Mutant) -> str:
    """It stays the same when the line moves."""
    return f"{zlib.crc32(f'{mutant.path} {mutant.old} {mutant.new}'.encode()):08x}"


def name_of(mutant: Mutant) -> str:
    """The same for every seed that draws this mutant."""
    return f"{mutant.path.replace('/', '-')}-{mutant.number}-{zlib.crc32(mutant.new.encode()):08x}"


def succeeds(folder: Path, *command: str | Path) -> bool:
    return subprocess.run(command, cwd=folder, capture_output=True, check=False).returncode == 0


def compile_in(name: str, project: Path, file: str, out: Path) -> str | None:
    """Builds the project into `out`.  Returns the value of --engine, or None if that fails."""
    engine = out / "engine"
    if name == "c":
        built = succeeds(project, "make", "-B", "CFLAGS=-g -Werror=incompatible-pointer-types")
        return str(shutil.move(project / "my_raft.so", out / "engine.so")) if built else None
    if name in GO_BUILDS:
        built = succeeds(project, "go", *GO_BUILDS[name], "-ldflags=-w", "-o", engine)
        return str(engine) if built else None
    if name == "rust":
        flags = ["--offline", "--bins", "--config", "profile.dev.debug=1"]
        built = succeeds(project, "cargo", "build", *flags)
        return str(shutil.copy(project / "target/debug/my_raft", engine)) if built else None
    if name == "java":
        classes = project / "classes"
        flags = (project / "engine").read_text().split(" -cp ")[0].split()
        quick = [f"-J{flag}" for flag in flags]
        built = succeeds(project, "javac", *quick, "-cp", classes, "-d", out, file)
        return shlex.join(["java", *flags, "-cp", f"{out}:{classes}", "Main"]) if built else None
    shutil.copytree(project, out, dirs_exist_ok=True)
    built = succeeds(out, sys.executable, "-S", "-m", "py_compile", file)
    return shlex.join([sys.executable, "-S", str(out / "main.py")]) if built else None


def build(wavetank: str, mutant: Mutant, work: Path, out: Path) -> str | None:
    """Builds a mutant into `out`.  Returns the value of --engine; None: it does not compile."""
    name, file = mutant.path.split("/", maxsplit=1)
    project = work / name / "my_raft"
    if not project.exists():
        project.parent.mkdir(parents=True, exist_ok=True)
        assert succeeds(project.parent, wavetank, "new", "--engine", name, project.name)
        assert name != "java" or succeeds(project, "javac", "-d", "classes", "Main.java")
    original = (TEMPLATES / mutant.path).read_text()
    if name == "python" and any(used not in original for used in re.findall(ATTRIBUTE, mutant.new)):
        return None  # the other languages refuse an attribute that does not exist
    (project / file).write_text(mutant.apply(original))
    try:
        return compile_in(name, project, file, out)
    finally:
        (project / file).write_text(original)
