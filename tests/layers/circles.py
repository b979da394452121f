"""circles.py - the files of a folder use each other in one direction only.

Reads from each library which file defines what, and which file uses it, and says which files use
each other in a circle.  The folders of traces/, of its model and of the program are
checked in the same way.
"""
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from build_folder import introspection
from harness import ROOT, check_none

pytestmark = pytest.mark.skipif(not shutil.which("nm"), reason="nm is not installed")


def static_libraries():
    return {target["name"]: target["filename"][0] for target in introspection("targets")
            if target["type"] == "static library"}


def symbols_of(*files):
    """The file, the kind and the name of each symbol."""
    listed = subprocess.run(["nm", "-A", *files], capture_output=True, text=True, check=True).stdout
    return re.findall(r"(?m)([^:/\n]+)\.o:\s*[0-9a-f]* ([A-Za-z]) (\S+)$", listed)


def uses(symbols):
    """For each file or folder of these symbols the others that it uses."""
    defined, wanted = {}, {}
    for file, kind, symbol in symbols:
        wanted.setdefault(file, set())
        if kind == "U":
            wanted[file].add(symbol)
        elif kind.isupper():
            defined[symbol] = file
    return {file: {defined[s] for s in names if s in defined} - {file}
            for file, names in wanted.items()}


def circles(graph):
    """What is left when files that use no other, or that no other uses, are taken away."""
    left = {file: set(used) for file, used in graph.items()}
    while True:
        used = set().union(*left.values()) if left else set()
        ends = {file for file in left if not left[file] or file not in used}
        if not ends:
            return sorted(left)
        left = {file: others - ends for file, others in left.items() if file not in ends}


def check_no_circle(graph):
    assert sum(map(len, graph.values())) > len(graph)
    found = circles(graph)
    check_none(f"{file} uses {' '.join(sorted(graph[file] & set(found)))}" for file in found)


@pytest.mark.parametrize("name", ["scenario", "search", "sim", "trace_data"])
def test_no_circle_among_the_files_of(name):
    libraries = static_libraries()
    # A release build joins the files of libsim.a into one, and keeps them apart in libsim_files.a.
    graph = uses(symbols_of(libraries.get(name + "_files") or libraries[name]))
    # libsim.a also has a copy of the core, which is no part of that folder.
    check_no_circle({file: used for file, used in graph.items() if not file.startswith("raft_")})


def program_objects(folder):
    (program,) = (target["filename"][0] for target in introspection("targets")
                  if target["name"] == "wavetank" and target["type"] == "executable")
    # The sources name the objects, because the build folder also keeps those of deleted files.
    return [Path(program + ".p", "_".join(source.relative_to(ROOT).parts) + ".o")
            for source in Path(ROOT, folder).rglob("*.c")]


@pytest.mark.parametrize("folder", ["tools/wavetank/run", "tools/wavetank/fuzz"])
def test_no_circle_among_the_files_of_the_program_in(folder):
    check_no_circle(uses(symbols_of(*program_objects(folder))))


def test_a_folder_of_the_program_uses_only_those_below_it_in_its_readme():
    table = Path(ROOT, "tools/wavetank/README.md").read_text("utf-8")
    rows = [re.findall(r"`(\w+)/`", cell) for cell in re.findall(r"(?m)^\| (`.*?) \|", table)]
    row_of = {folder: number for number, row in enumerate(rows) for folder in row}
    symbols = []
    for folder in row_of:
        # The playground's own files, and those that tests in C share, have no object there.
        objects = [x for x in program_objects(f"tools/wavetank/{folder}") if x.exists()]
        symbols += [(folder, *rest) for _, *rest in symbols_of(*objects)]
    graph = uses(symbols)
    assert {"fuzz", "replay"} <= graph["run"]
    check_none(f"{folder}/ uses {other}/" for folder, used in graph.items() for other in used
               if row_of[other] < row_of[folder])


@pytest.mark.slow
def test_no_circle_among_the_folders_of_traces():
    libraries = static_libraries()
    # Meson names the object of model/steps.c "model_steps.c.o".
    symbols = [(file.partition("_")[0], *rest) for file, *rest in symbols_of(libraries["trace"])]
    folders = {path.parent.name for path in Path(ROOT, "traces").glob("*/*.c")} - {"test", "import"}
    if "log_import" in libraries:
        folders.add("import")
        symbols += [("import", *rest) for _, *rest in symbols_of(libraries["log_import"])]
    graph = uses(symbol for symbol in symbols if symbol[0] not in {"sim", "raft"})
    assert set(graph) == folders and not graph["model"]
    check_no_circle(graph)


def test_a_circle_of_folders_is_found_although_their_files_have_none():
    symbols = [("text", "T", "print"), ("text", "U", "why"), ("text", "T", "quote"),
               ("waiting", "T", "why"), ("waiting", "U", "quote"), ("picture", "U", "print")]
    assert circles(uses(symbols)) == ["text", "waiting"]


def test_no_circle_among_the_folders_of_the_model():
    # Meson names the object of model/paths/path_legs.c "model_paths_path_legs.c.o".
    folder_of = {
        "_".join(path.relative_to(Path(ROOT, "traces")).parts): path.parent.name
        for path in Path(ROOT, "traces/model").rglob("*.c")
    }
    symbols = symbols_of(static_libraries()["trace_data"])
    graph = uses((folder_of[file], *rest) for file, *rest in symbols if file in folder_of)
    assert "elections" in graph["paths"] and not graph["model"]
    check_no_circle(graph)
